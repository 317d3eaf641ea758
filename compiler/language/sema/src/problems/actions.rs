//! Diagnostics about actions.

use evc_base::{Diagnostic, Span, codes};

use crate::hir::Message;
use crate::past::{Present, PresentKind};

/// Builds the error for an action that is not declared.
pub fn unknown_action(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let found = Diagnostic::error(codes::UNKNOWN_NAME, span, format!("unknown action `{name}`"))
        .here("not declared above");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("declare it above, as in `action {name} : Unit`")),
    }
}

/// Builds the error for an `enable` that names an ordinary message instead of an action.
pub fn enable_of_non_action(span: Span, message: &Message, declared: Span) -> Diagnostic {
    let name = &message.name;
    let title = format!("`{name}` is a message, not an action");
    Diagnostic::error(codes::NOT_AN_ACTION, span, title)
        .here("happens when it is received")
        .label(declared, "declared here")
        .help(format!("declare `action {name} : …` if the process takes this step by itself"))
}

/// Builds the error for an attempt to send an action: `used` is one of its sending or
/// authenticating components, or a `MSG` with its header.
pub fn action_is_never_sent(span: Span, used: &str, message: &Message) -> Diagnostic {
    let name = &message.name;
    let title = format!("`{used}` does not exist: an action cannot be sent");
    Diagnostic::error(codes::ACTION_IS_NEVER_SENT, span, title)
        .here("cannot be sent")
        .label(message.span, format!("`{name}` is an action"))
        .help(format!(
            "observe the action with `{name}'base`, and say when it may happen with \
             `enable {name} from …`"
        ))
}

/// Builds the error for a `part` of the class in `enable action from …` that depends on the current
/// event and not only on earlier events.
pub fn depends_on_event(part: &Present, action: &str) -> Diagnostic {
    let title = format!("the class that enables `{action}` may depend only on earlier events");
    let found = Diagnostic::error(codes::DEPENDS_ON_EVENT, part.span, title);
    let (what, help) = match &part.kind {
        PresentKind::Message(class) => (
            format!("`{class}` observes the event itself"),
            format!("keep the value in a `Memory (…)`, or write `Prior({class})`"),
        ),
        PresentKind::State => (
            "a `State` has its value after the event".to_owned(),
            "write `Memory (…)` with the same arguments: its value before the event".to_owned(),
        ),
        PresentKind::Earlier => unreachable!("it depends only on earlier events"),
        PresentKind::Recursive => (
            "a class that refers to itself is evaluated at events only".to_owned(),
            "keep the values that enable the action in a `Memory (…)`".to_owned(),
        ),
        PresentKind::Other => (
            "this class depends on the event itself".to_owned(),
            "build the class from `Memory (…)`, `Prior(…)` and compositions of them".to_owned(),
        ),
    };
    let found = match part.inside {
        Some(inside) => found.here("is not known before the event").label(inside, what),
        None => found.here(what),
    };
    found.help(help)
}

/// Builds the warning for an action that no `enable` declaration enables.
pub fn never_enabled(message: &Message) -> Diagnostic {
    let name = &message.name;
    let title = format!("the action `{name}` never happens");
    Diagnostic::warning(codes::NEVER_ENABLED, message.span, title)
        .here("nothing enables it")
        .help(format!("say when it may happen: `enable {name} from … ;;`"))
}

/// Builds the warning for an action that no class observes, so that it has no effect.
pub fn action_without_effect(message: &Message) -> Diagnostic {
    let name = &message.name;
    let title = format!("the action `{name}` has no effect");
    Diagnostic::warning(codes::NEVER_RECEIVED, message.span, title)
        .here("no class observes it")
        .help(format!("use `{name}'base` in a class, or remove the action"))
}

/// Builds the error for a second `enable` of an action, if either of the two has a deadline
/// (`within`).
pub fn deadline_enabled_twice(span: Span, name: &str, first: Span) -> Diagnostic {
    Diagnostic::error(codes::BAD_DEADLINE, span, format!("the deadline `{name}` has two `enable`s"))
        .here("enabled again")
        .label(first, "first enabled here")
        .help("join the two classes with `||` in one `enable`, or declare a second action")
}

/// Builds the error for a `refines` whose target specification has a deadline (`within`).
pub fn deadline_in_refined_spec(span: Span, file: &str, deadline: Span) -> Diagnostic {
    Diagnostic::error(codes::BAD_DEADLINE, span, format!("`{file}` has a deadline"))
        .here("a refinement compares no times")
        .label(deadline, "enabled with `within`")
        .help("refine a specification without `within`")
}
