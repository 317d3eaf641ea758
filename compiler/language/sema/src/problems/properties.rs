//! Diagnostics about properties, assumptions and guarantees.

use evc_base::{Diagnostic, Span, codes};

use crate::hir::{Direction, Message};
use crate::past::{Present, PresentKind};

/// Builds the error for two properties with the same name.
pub fn duplicate_property_name(span: Span, name: &str, first: Span) -> Diagnostic {
    let title = format!("two properties have the name `{name}`");
    Diagnostic::error(codes::SEVERAL_NAMES, span, title)
        .here("the second")
        .label(first, "the first")
        .help("give one of the two another name")
}

/// Builds the error for a property that gives its class more argument patterns than the class
/// takes.
pub fn too_many_patterns(span: Span, name: &str, takes: usize, given: usize) -> Diagnostic {
    let title = format!("`{name}` is given too many arguments");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("has no argument to match")
        .expected(format_argument_count(takes), given.to_string())
        .help("remove the surplus patterns: values of the class are matched after `on`")
}

/// Formats a number of arguments: "no arguments", "1 argument", "2 arguments".
fn format_argument_count(arguments: usize) -> String {
    match arguments {
        0 => "no arguments".to_owned(),
        1 => "1 argument".to_owned(),
        _ => format!("{arguments} arguments"),
    }
}

/// Builds the error for a property that observes something other than an event class. `lacking` is
/// set if it is a function that only needs more arguments.
pub fn observes_no_class(span: Span, name: &str, found: &str, lacking: bool) -> Diagnostic {
    let title = if lacking {
        format!("`{name}` needs more arguments to be a class")
    } else {
        format!("`{name}` is not an event class")
    };
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here(format!("this is `{found}`"))
        .expected("an event class", format!("`{found}`"))
        .help(if lacking {
            format!("add a variable for each argument, as in `in {name} x`")
        } else {
            "a property observes a class: name one defined with `class`".to_owned()
        })
}

/// Builds the error for a global property whose class reflects an event only at the next event, and
/// so lags behind the current state.
pub fn lags_behind(span: Span, name: &str, part: &Present) -> Diagnostic {
    let title = format!("`{name}` does not show the current state");
    let found = Diagnostic::error(codes::NOT_A_STATE, span, title).here("lags one event behind");
    let found = match part.inside {
        Some(inside) => found.label(inside, "this is the value before the last event"),
        None => found,
    };
    found.help(
        "build it from classes that give the state after the event: `State (…)`, or `P'state` of \
         a process `P`",
    )
}

/// Builds the error for a property about states whose class has values only at certain events.
/// `form` names the kind of property, as in "a convergence".
pub fn no_value_between_events(span: Span, name: &str, form: &str, part: &Present) -> Diagnostic {
    let title = format!("`{name}` has no value between events");
    let what = match &part.kind {
        PresentKind::Message(class) => format!("`{class}` observes an event"),
        _ => "this class depends on an event".to_owned(),
    };
    let found = Diagnostic::error(codes::NOT_A_STATE, span, title).here("is not a state");
    let found = match part.inside {
        Some(inside) => found.label(inside, what),
        None => found,
    };
    found.help(format!("{form} can only read states, so store the value in a `State (…)`"))
}

/// Builds the error for a name after `assume` or `guarantee` whose type is not `Prop`.
pub fn name_is_not_proposition(span: Span, name: &str, found: &str, is_bool: bool) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_PROPOSITION, span, format!("`{name}` is not a proposition"))
        .here(format!("this is `{found}`"))
        .expected("`Prop`", format!("`{found}`"))
        .help(if is_bool {
            format!("define `{name}` as a statement with `forall`, or as `assert (…)`")
        } else {
            format!("define it as a statement, as in `let {name} : Prop = forall …`")
        })
}

/// Builds the error for `m'undelivered` where `m` is not an internal message.
pub fn undelivered_is_not_internal(span: Span, message: &Message) -> Diagnostic {
    let name = &message.name;
    let (kind, fix) = match message.direction {
        Direction::Output => {
            ("an output", "write a claim about the output's events, with `observes`")
        }
        Direction::Action => ("an action", "write a claim about the state that enables the action"),
        _ => (
            "an input",
            "count the received messages in a state, or declare the message `internal`",
        ),
    };
    Diagnostic::error(
        codes::NOT_A_STATE,
        span,
        format!("`'undelivered` cannot be used with `{name}`"),
    )
    .label(message.span, format!("this is {kind}"))
    .expected("an `internal` message", kind)
    .help(format!("`'undelivered` applies only to messages between nodes; instead, {fix}"))
}

/// Builds the error for `m'undelivered @ nodes`, since undelivered messages cannot be restricted
/// with `@`.
pub fn undelivered_at_nodes(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_STATE, span, format!("`{name}` takes no `@`"))
        .help("select the receivers in the body, as in `forall (to, body) in w : to = leader => …`")
}

/// Builds the error for `m'undelivered` anywhere except after `on all … in` in the head of a
/// property.
pub fn undelivered_outside_head(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_STATE, span, format!("`{name}` is not a class"))
        .here("no node knows these messages")
        .help(format!(
            "use it only in the `on all` clause of an `invariant`, `convergence` or `condition`, \
             as in `on all w in {name}`"
        ))
}
