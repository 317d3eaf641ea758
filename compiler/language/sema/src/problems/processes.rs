//! Diagnostics about processes.

use evc_base::{Diagnostic, Span, codes};
use evc_syntax::ast::Name;

/// Builds the error for a name after `on` that is neither a message nor a class.
pub fn unknown_handled_message(name: &Name, similar: Option<&str>) -> Diagnostic {
    let title = format!("unknown message `{}`", name.text);
    let found = Diagnostic::error(codes::UNKNOWN_NAME, name.span, title)
        .here("no message, action or class above has this name");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("declare it above, as in `input {} : Int`", name.text)),
    }
}

/// Builds the error for a handler with more than three arguments.
pub fn too_many_handler_arguments(span: Span, count: usize) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, "this handler has too many arguments")
        .expected("3: the location, the message and the state", count.to_string())
        .help("take the parts of a message with one pattern, as in `on ask slf (a, b) s = …`")
}

/// Builds the error for a branch of a handler that returns a bag which could be either the next
/// state or the messages to send.
pub fn ambiguous_branch(span: Span) -> Diagnostic {
    Diagnostic::error(
        codes::TYPE_MISMATCH,
        span,
        "this bag is ambiguous: it could be the next state or the messages to send",
    )
    .here("the state of the process is a bag, too")
    .expected("a pair of the next state and the messages", "a bag")
    .help("write `(s, {})` to keep the state `s`, or `({}, {})` to empty it")
}

/// Builds the error for a handler that returns neither a state, nor a bag, nor a pair of both.
pub fn wrong_handler_result(span: Span, state: &str, bag: &str, found: &str) -> Diagnostic {
    let help = if found == "Interface" || found.ends_with("* Interface") {
        "a handler sends a bag of instructions: write `{m'send l value}`, with braces"
    } else if found.ends_with("Interface List") {
        "a handler sends a bag of instructions: write braces instead of brackets"
    } else if found.contains("->") {
        "take the location, the message and the state, as in `on ask slf m s = …`"
    } else {
        "return the next state, a bag of instructions, or the pair of both, in this order"
    };
    let title = "a handler must return the next state, a bag of instructions, or both";
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here(format!("this is `{found}`"))
        .expected(format!("`{state}`, `{bag}`, or a pair of the two"), format!("`{found}`"))
        .help(help)
}

/// Builds the error for two handlers of the same message that both return a next state.
pub fn duplicate_state_handler(span: Span, message: &str, first: Span) -> Diagnostic {
    let title = format!("two handlers of `{message}` return a next state");
    Diagnostic::error(codes::DUPLICATE_HANDLER, span, title)
        .label(first, "the first one")
        .help("join them in one handler, and tell the cases apart with `if` or `case`")
}
