//! Findings about properties, assumptions and guarantees.

use evc_base::{Diagnostic, Span, codes};

use crate::hir::{Direction, Message};
use crate::past::{Present, PresentKind};

/// Two properties with one name.
pub fn property_twice(span: Span, name: &str, first: Span) -> Diagnostic {
    let title = format!("two properties have the name `{name}`");
    Diagnostic::error(codes::SEVERAL_NAMES, span, title)
        .here("the second")
        .label(first, "the first")
        .help("give one of the two another name")
}

/// A class in a property with too many argument patterns.
pub fn too_many_patterns(span: Span, name: &str, takes: usize, given: usize) -> Diagnostic {
    let title = format!("`{name}` is given too many arguments");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("has no argument to match")
        .expected(count(takes), given.to_string())
        .help("remove the surplus patterns: values of the class are matched after `on`")
}

fn count(arguments: usize) -> String {
    match arguments {
        0 => "no arguments".to_owned(),
        1 => "1 argument".to_owned(),
        _ => format!("{arguments} arguments"),
    }
}

/// A property of a value that is not a class, or of a function without all its arguments.
pub fn observes_no_class(span: Span, name: &str, found: &str, lacking: bool) -> Diagnostic {
    let title = match lacking {
        true => format!("`{name}` needs more arguments to be a class"),
        false => format!("`{name}` is not an event class"),
    };
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here(format!("this is `{found}`"))
        .expected("an event class", format!("`{found}`"))
        .help(match lacking {
            true => format!("add a variable for each argument, as in `in {name} x`"),
            false => "a property observes a class: name one defined with `class`".to_owned(),
        })
}

/// A global invariant of a class that shows the effect of an event only at the next event.
pub fn lags_behind(span: Span, name: &str, part: &Present) -> Diagnostic {
    let title = format!("`{name}` does not show the current state");
    let found = Diagnostic::error(codes::NOT_A_STATE, span, title).here("lags one event behind");
    let found = match part.inside {
        Some(inside) => found.label(inside, "this is the value before the last event"),
        None => found,
    };
    found.help("compose it of states after the event: `State (…)`, or `P'state` of a process `P`")
}

/// A property about states, of a class that has values only at certain events. `form` is the
/// property's kind, with its article.
pub fn has_no_last_value(span: Span, name: &str, form: &str, part: &Present) -> Diagnostic {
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
    found.help(format!("{form} is about states: remember the value in a `State (…)`"))
}

/// An assumption or guarantee that is not a `Prop`.
pub fn no_named_proposition(span: Span, name: &str, found: &str, is_bool: bool) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_PROPOSITION, span, format!("`{name}` is not a proposition"))
        .here(format!("this is `{found}`"))
        .expected("`Prop`", format!("`{found}`"))
        .help(if is_bool {
            format!("define `{name}` as a statement with `forall`, or as `assert (…)`")
        } else {
            format!("define it as a statement, as in `let {name} : Prop = forall …`")
        })
}

/// `m'undelivered` for a message that nodes do not send to nodes.
pub fn undelivered_is_not_internal(span: Span, message: &Message) -> Diagnostic {
    let name = &message.name;
    let (kind, fix) = match message.direction {
        Direction::Output => ("an output", "state the claim about its events, with `observes`"),
        Direction::Action => ("an action", "state the claim about the state that enables it"),
        _ => ("an input", "count in a state what has arrived, or declare the message `internal`"),
    };
    Diagnostic::error(codes::NOT_A_STATE, span, format!("`{name}` is never undelivered"))
        .label(message.span, format!("this is {kind}"))
        .expected("an `internal` message", kind)
        .help(format!("`'undelivered` is for messages between nodes: {fix}"))
}

/// `m'undelivered @ nodes`.
pub fn undelivered_at_nodes(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_STATE, span, format!("`{name}` takes no `@`"))
        .help("select the receivers in the body, as in `forall (to, body) in w : to = leader => …`")
}

/// `m'undelivered` anywhere but in a head with `all`.
pub fn undelivered_outside_head(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_STATE, span, format!("`{name}` is not a class"))
        .here("no node knows these messages")
        .help(format!(
            "bind it in the head of an invariant, a convergence or a condition: `on all w in {name}`"
        ))
}
