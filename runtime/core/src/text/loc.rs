//! How values name locations.
//!
//! A location may have any name, also one that is a number or a word of evml. `LOC(name)` is a
//! location whatever its name is.

use super::lexer::{LocForm, is_name};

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

/// How a value names a location: by its name alone if that is a valid name in evml, and as
/// `LOC(name)` otherwise.
pub fn named(location: &str) -> String {
    let is_name = location.starts_with(|c: char| c.is_ascii_alphabetic())
        && location.chars().all(is_name)
        && !RESERVED.contains(&location);
    if is_name {
        return location.to_owned();
    }
    let form = format!("LOC({location})");
    let is_read = LocForm::at_start(&form).is_some_and(|read| read.name == location);
    if is_read { form } else { format!("LOC({})", crate::Value::Str(location.into())) }
}
