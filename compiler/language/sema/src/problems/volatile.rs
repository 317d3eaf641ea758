//! Diagnostics about volatile state and restarts.

use evc_base::{Diagnostic, Span, codes};
use evc_syntax::ast::Name;

/// Builds the error for a message that has the reserved header of a restart but is not an input
/// with a `Unit` body.
pub fn bad_restart_declaration(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::RESERVED_HEADER, span, "the header ``evc restarted`` is reserved")
        .here("a node receives this message when it restarts")
        .help(format!("declare it as `input {name}, ``evc restarted`` : Unit`"))
}

/// Builds the error for a name after `volatile` that is not a process, a `State` or a `Memory`.
pub fn volatile_without_state(name: &Name) -> Diagnostic {
    let title = format!("`{}` has no state of its own", name.text);
    Diagnostic::error(codes::BAD_VOLATILE, name.span, title)
        .expected("a process, or a class defined as `State (…)` or `Memory (…)`", "another value")
        .help(
            "after `volatile`, name the state that this value uses; to end a sub-process at a \
             restart, use `until`",
        )
}

/// Builds the error for a field after `volatile` that the state does not have.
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
