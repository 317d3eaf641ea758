//! Diagnostics about types.

use evc_base::{Diagnostic, Span, codes};

use crate::mismatch::Mismatch;

/// Builds the error for an expression whose type differs from the expected type. `reason` labels
/// where the expectation comes from.
pub fn type_mismatch(
    span: Span,
    mismatch: &Mismatch,
    reason: Option<(Span, String)>,
) -> Diagnostic {
    let expected = &mismatch.expected;
    let found = &mismatch.found;
    let mut error = Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .expected(format!("`{expected}`"), format!("`{found}`"));
    error = match reason {
        // A source range that encloses the expression needs no label of its own.
        Some((place, why)) if place.file == span.file && place.to(span) == place => {
            error.here(format!("this is `{found}`, but {why}"))
        }
        Some((place, why)) => error.here(format!("this is `{found}`")).label(place, why),
        None => error.here(format!("this is `{found}`")),
    };
    if let Some((expected, found)) = &mismatch.parts {
        error = error
            .note(format!("the types differ in a part: expected `{expected}`, found `{found}`"));
    }
    match mismatch.hint {
        Some(hint) => error.help(hint),
        None => error.help(format!("write an expression of type `{expected}` here")),
    }
}

/// Builds the error for a class declaration whose value is not an event class.
pub fn not_a_class(span: Span, found: &str) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_CLASS, span, "this is not an event class")
        .here(format!("this is `{found}`"))
        .expected("an event class", format!("`{found}`"))
        .help("define it with `let`, or compose a function with a class, as in `f o (X)`")
}

/// Builds the error for a type that exceeds the size limit.
pub fn type_too_large(span: Span) -> Diagnostic {
    let title = "the type of this expression is too large";
    Diagnostic::error(codes::TYPE_TOO_LARGE, span, title)
        .here("its type has more parts than the compiler can check")
        .help("use smaller tuples, or annotate an operand with a simpler type")
}

/// Builds the error for a type that would contain itself (a failed occurs check).
pub fn infinite_type(span: Span) -> Diagnostic {
    Diagnostic::error(codes::INFINITE_TYPE, span, "this expression would need an infinite type")
        .here("its type would contain itself")
        .help("a value cannot be applied to itself or be a part of itself")
}

/// Builds the error for applying an equality decider as if it were a function. `is_builtin` is set
/// for `(op =)`.
pub fn decider_applied(span: Span, found: &str, argument: Span, is_builtin: bool) -> Diagnostic {
    let help = if is_builtin {
        "write `=` between the two, as in `x = y`, or `eqof (op =) x y`"
    } else {
        "`eqof` gives the function of a decider, as in `eqof d x y`"
    };
    Diagnostic { help: Some(help.to_owned()), ..not_a_function(span, found, argument) }
}

/// Builds the error for `a mod b`, which parses as `a` applied to `mod`.
pub fn infix_remainder(span: Span, found: &str, argument: Span) -> Diagnostic {
    Diagnostic { help: Some("write `mod a b`".to_owned()), ..not_a_function(span, found, argument) }
}

/// Builds the error for applying a value that is not a function.
pub fn not_a_function(span: Span, found: &str, argument: Span) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, "only a function can be given an argument")
        .here(format!("this is `{found}`"))
        .label(argument, "the argument")
        .expected("a function", format!("`{found}`"))
        .help("remove the argument, or write the operator that is missing before it")
}

/// Builds the error for a type constructor with the wrong number of arguments.
pub fn wrong_type_arity(span: Span, name: &str, expected: usize, found: usize) -> Diagnostic {
    let title = format!("`{name}` is given the wrong number of types");
    Diagnostic::error(codes::TYPE_ARITY, span, title)
        .here(format!("takes {}", format_type_count(expected)))
        .expected(format_type_count(expected), format_type_count(found))
        .help("type arguments come before the name, as in `Int List` or `(Int, Bool) pair`")
}

/// Formats a number of types: "no types", "1 type", "2 types".
fn format_type_count(types: usize) -> String {
    match types {
        0 => "no types".to_owned(),
        1 => "1 type".to_owned(),
        _ => format!("{types} types"),
    }
}
