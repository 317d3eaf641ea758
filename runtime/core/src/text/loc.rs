//! The syntax of locations in values.
//!
//! A location may have any name, even a number or a reserved word of evml. `LOC(name)` denotes a
//! location whatever its name is.

use super::lexer::{LocForm, is_name_char};

/// The reserved words of evml (`types.md` of the manual).
pub const RESERVED: &[&str] = &[
    "abstype",
    "and",
    "any",
    "assume",
    "case",
    "class",
    "classrec",
    "condition",
    "consistency",
    "constant",
    "data",
    "else",
    "exists",
    "export",
    "fn",
    "forall",
    "guarantee",
    "if",
    "import",
    "in",
    "include",
    "infix",
    "infixr",
    "input",
    "interface",
    "internal",
    "invariant",
    "let",
    "letrec",
    "Local",
    "main",
    "memory",
    "Memory",
    "MSG",
    "Null",
    "o",
    "O",
    "observes",
    "of",
    "on",
    "Once",
    "OnLoc",
    "oo",
    "op",
    "options",
    "or",
    "ordering",
    "output",
    "Output",
    "overload",
    "parameter",
    "Prior",
    "progress",
    "self",
    "Skip",
    "specification",
    "State",
    "struct",
    "then",
    "type",
    "typeof",
    "variable",
    "wait",
    "where",
    "with",
];

/// Formats `location` as an evml expression: the bare name if that is a valid identifier, and
/// `LOC(name)` otherwise.
pub fn named(location: &str) -> String {
    let is_name = location.starts_with(|c: char| c.is_ascii_alphabetic())
        && location.chars().all(is_name_char)
        && !RESERVED.contains(&location);
    if is_name {
        return location.to_owned();
    }
    let form = format!("LOC({location})");
    let is_read = LocForm::at_start(&form).is_some_and(|read| read.name == location);
    if is_read { form } else { format!("LOC({})", crate::Value::Str(location.into())) }
}
