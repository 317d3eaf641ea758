//! Diagnostics about volatile state and restarts.

use evc_base::{Diagnostic, Span, codes};
use evc_syntax::ast::Name;

/// A message with the header of a restart that is no input without a body.
pub fn restart_is_input(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::RESERVED_HEADER, span, "the header ``evc restarted`` is reserved")
        .here("a node receives this message when it restarts")
        .help(format!("declare it as `input {name}, ``evc restarted`` : Unit`"))
}

/// A name after `volatile` that is not defined as a state.
pub fn volatile_without_state(name: &Name) -> Diagnostic {
    let title = format!("`{}` has no state of its own", name.text);
    Diagnostic::error(codes::BAD_VOLATILE, name.span, title)
        .expected("a process, or a class defined as `State (…)` or `Memory (…)`", "another value")
        .help("name the state that it uses; to end a sub-process at a restart, use `until`")
}

/// A field after `volatile` that the state does not have.
pub fn no_volatile_field(
    class: &Name,
    field: &Name,
    ty: &str,
    similar: Option<&str>,
) -> Diagnostic {
    let title = format!("the state of `{}` has no field `{}`", class.text, field.text);
    let found = Diagnostic::error(codes::BAD_VOLATILE, field.span, title)
        .label(class.span, format!("its state has the type `{ty}`"));
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("write `volatile {} ;;` to forget the whole state", class.text)),
    }
}

/// A volatile `Memory` that a class reads at a restart.
pub fn forgotten_read(span: Span, restart: Span, name: &str) -> Diagnostic {
    let title = format!("a node cannot read `{name}` at a restart");
    let help = match name.strip_suffix("'memory") {
        Some(process) => format!("read `{process}'state`, the state after the restart"),
        None => {
            "read a `State (…)` with the same transitions, and make it volatile, too".to_owned()
        }
    };
    Diagnostic::error(codes::BAD_VOLATILE, span, title)
        .here("this is the state before the restart, of which a part is forgotten")
        .label(restart, "the composition produces at a restart")
        .help(help)
}

/// A handler of a volatile state for a class that produces at a restart, but is not its base class.
pub fn shared_restart(span: Span, volatile: Span) -> Diagnostic {
    let title = "a restart needs a handler of its own in a volatile state";
    Diagnostic::error(codes::BAD_VOLATILE, span, title)
        .here("this class produces at a restart, but is more than its base class")
        .label(volatile, "a restart resets this state")
        .help("handle the restart separately, and let both handlers call one function")
}
