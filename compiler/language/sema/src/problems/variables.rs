//! Diagnostics about explicit type variables, declared types and overloaded constants.

use evc_base::{Diagnostic, Span, codes};

use crate::mismatch::Mismatch;

/// Builds the error for the type variable `name`, written at `place`, which stands for every type
/// but would have to be `other`.
pub fn variable_not_general(
    span: Span,
    name: &str,
    place: Span,
    other: &str,
    mismatch: &Mismatch,
    reason: Option<(Span, String)>,
) -> Diagnostic {
    let expected = &mismatch.expected;
    let found = &mismatch.found;
    let title = format!("`{name}` stands for every type, but here it would be `{other}`");
    let mut error = Diagnostic::error(codes::EXPLICIT_TYPE_VARIABLE, span, title)
        .here(format!("this is `{found}`"))
        .label(place, format!("`{name}` is written here"))
        .expected(format!("`{expected}`"), format!("`{found}`"));
    if let Some((place, why)) = reason {
        error = error.label(place, why);
    }
    error.help(format!("write the type that is meant instead of `{name}`, or no annotation"))
}

/// Builds the error for two distinct written type variables that would have to be the same type.
pub fn variables_differ(
    span: Span,
    first: &str,
    first_place: Span,
    second: &str,
    second_place: Span,
    mismatch: &Mismatch,
) -> Diagnostic {
    let expected = &mismatch.expected;
    let found = &mismatch.found;
    let title = format!("`{first}` and `{second}` need not be the same type");
    Diagnostic::error(codes::EXPLICIT_TYPE_VARIABLE, span, title)
        .here(format!("this is `{found}`"))
        .label(first_place, format!("`{first}` stands for every type"))
        .label(second_place, format!("so does `{second}`"))
        .expected(format!("`{expected}`"), format!("`{found}`"))
        .help(format!("write `{first}` in both places"))
}

/// Builds the error for a written type variable that would escape the definition that it belongs
/// to.
pub fn variable_escapes(span: Span, name: &str, place: Span) -> Diagnostic {
    let title =
        format!("`{name}` stands for every type, but the surrounding definition fixes its type");
    Diagnostic::error(codes::EXPLICIT_TYPE_VARIABLE, span, title)
        .here(format!("this would give `{name}` the type of a variable of the outer definition"))
        .label(place, format!("`{name}` belongs to the inner definition"))
        .help(format!("leave `{name}` out here, or annotate that outer variable with `{name}`"))
}

/// Builds the error for a type variable in a type's definition that is not one of the type's
/// parameters.
pub fn undeclared_variable(span: Span, name: &str) -> Diagnostic {
    let title = format!("unknown type variable `{name}`");
    Diagnostic::error(codes::UNKNOWN_TYPE, span, title)
        .here("not a type variable of this declaration")
        .help(format!(
            "only `type` takes type variables, before its name: `type {name} T = {name} List`"
        ))
}

/// Builds the error for a type variable of a message or parameter that the program does not
/// determine. `known` is the part of its type that is determined.
pub fn unsolved_variable(span: Span, name: &str, known: Option<String>) -> Diagnostic {
    let title = format!("nothing determines the type `{name}`");
    Diagnostic::error(codes::UNSOLVED_TYPE, span, title)
        .here(match known {
            Some(known) => format!("its uses determine only `{known}`"),
            None => "stands for one type in the whole program, inferred from its uses".to_owned(),
        })
        .help("write the type that is meant")
}

/// Builds the error for a type parameter or type constant whose declared type is not `Type`.
pub fn not_declared_as_type(span: Span, name: &str) -> Diagnostic {
    let title = format!("`{name}` is declared as a type, but not of type `Type`");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("this is not `Type`")
        .help(format!("a declared type with variables is written `'a {name} : Type`"))
}

/// Builds the error for a type with a decider that is not declared as `Type * T Deq`.
pub fn wrong_decider_type(span: Span, name: &str) -> Diagnostic {
    let title = "this does not declare a type with its decider";
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("expected `Type` and the type of the decider")
        .help(format!("write `Type * {name} Deq`"))
}

/// Builds the error for a constraint on a type parameter, since only value parameters can have one.
pub fn constraint_of_type(span: Span, name: &str) -> Diagnostic {
    let title = format!("`{name}` is a type, and a type cannot be constrained");
    Diagnostic::error(codes::NOT_A_PROPOSITION, span, title)
        .here("only parameters that are values have constraints")
        .help("remove the constraint, or write it on a parameter of this type")
}

/// Builds the error for an alternative of an overloaded constant that has the wrong number of
/// types.
pub fn wrong_choice_size(span: Span, expected: usize, found: usize) -> Diagnostic {
    let title = "an alternative must have one type for each variable";
    Diagnostic::error(codes::BAD_OVERLOADING, span, title)
        .here(format!("{found} given"))
        .expected(expected.to_string(), found.to_string())
        .help(
            "write one type for each variable after `with`, as in `with ('a, 'b) in {(Int, Bool)}`",
        )
}

/// Builds the error for an alternative of an overloaded constant that is a bare type variable.
pub fn choice_is_variable(span: Span) -> Diagnostic {
    let title = "an alternative for any type cannot be distinguished from the others";
    Diagnostic::error(codes::BAD_OVERLOADING, span, title)
        .here("a type variable")
        .help("write a type constructor, as in `'a List`")
}

/// Builds the error for two alternatives of an overloaded constant with the same outermost type
/// constructors.
pub fn indistinguishable_choices(span: Span, first: Span) -> Diagnostic {
    let title = "two alternatives cannot be distinguished";
    Diagnostic::error(codes::BAD_OVERLOADING, span, title)
        .here("has the same outermost type constructors as the first")
        .label(first, "the first")
        .help(
            "alternatives must differ in their outermost type constructors: remove one of the two",
        )
}

/// Builds the error for a constant that is overloaded in a variable `var` that does not occur in
/// its type.
pub fn overloading_unused(span: Span, var: &str) -> Diagnostic {
    let title =
        format!("the type of this constant lacks `{var}`, so no use can choose an alternative");
    Diagnostic::error(codes::BAD_OVERLOADING, span, title)
        .here("overloaded in a variable that its type does not have")
        .help(format!("write `{var}` in the constant's type, or leave it out after `with`"))
}

/// Builds the error for a use of an overloaded constant that several alternatives fit.
pub fn unresolved_overloading(span: Span, name: &str, choices: &[String]) -> Diagnostic {
    let title = format!("this use of the overloaded `{name}` is ambiguous");
    Diagnostic::error(codes::UNRESOLVED_OVERLOADING, span, title)
        .here(format!("could be the one for {}", quoted_alternatives(choices)))
        .help("annotate it or an operand with its type, as in `(x : Int)`")
}

/// Builds the error for a use of an overloaded constant that no alternative fits.
pub fn no_matching_overload(
    span: Span,
    name: &str,
    declared: Span,
    choices: &[String],
    found: &str,
) -> Diagnostic {
    let title = format!("there is no `{name}` for `{found}`");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here(format!("used with `{found}`"))
        .label(declared, "declared here")
        .expected(quoted_alternatives(choices), format!("`{found}`"))
        .help("use it with one of the types it is declared for")
}

/// Formats `choices` as alternatives for a message, each in backticks: "`A`, `B` or `C`".
pub fn quoted_alternatives(choices: &[String]) -> String {
    let quoted: Vec<_> = choices.iter().map(|choice| format!("`{choice}`")).collect();
    if quoted.is_empty() { "nothing".to_owned() } else { evc_base::join_with_or(&quoted) }
}
