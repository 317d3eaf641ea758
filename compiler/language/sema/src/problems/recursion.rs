//! Diagnostics about recursive definitions and `typeof`.

use evc_base::{Diagnostic, Span, codes};

/// How the body of a `classrec` deviates from `X || Y >>= F`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotRecursive {
    /// The outermost operator of the body is not `||`.
    NoParallel,
    /// The right operand of `||` is not a `>>=`.
    NoDelegation,
    /// The right side of `>>=` is not the class itself.
    OtherClass,
}

/// Builds the error for a `classrec` whose body does not have the form `X || Y >>= F`.
pub fn bad_class_recursion(span: Span, name: &str, wrong: NotRecursive) -> Diagnostic {
    let title = format!("`classrec {name}` does not have the shape of a recursive class");
    Diagnostic::error(codes::BAD_RECURSION, span, title)
        .here(match wrong {
            NotRecursive::NoParallel => "this is not two classes with `||` between them".to_owned(),
            NotRecursive::NoDelegation => {
                format!("this is right of `||` and must be `Y >>= {name}`")
            }
            NotRecursive::OtherClass => format!("this is right of `>>=` and must be `{name}`"),
        })
        .help(format!("write `classrec {name} p = X || Y >>= {name}`"))
}

/// Builds the error for a `classrec F p = X || Y >>= F` that also refers to `F` inside `X` or `Y`.
pub fn class_recursion_elsewhere(span: Span, name: &str) -> Diagnostic {
    let title = format!("`{name}` refers to itself before the end of its `classrec`");
    Diagnostic::error(codes::BAD_RECURSION, span, title)
        .here("a recursive class may name itself only after the last `>>=`")
        .help(format!("in `X || Y >>= {name}`, neither `X` nor `Y` may name `{name}`"))
}

/// Builds the informational diagnostic that answers `typeof (name)` with the type `ty`.
pub fn typeof_answer(span: Span, name: &str, ty: &str) -> Diagnostic {
    Diagnostic::answer(codes::TYPE_OF, span, format!("`{name}` is `{ty}`"))
        .here(format!("this is `{ty}`"))
        .help("remove `typeof` when you no longer need it")
}
