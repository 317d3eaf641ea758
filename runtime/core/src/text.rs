//! Values as evml text, for display and for configurations.
//!
//! A generated program contains no compiler, but its parameters are written in evml. So this module
//! evaluates the closed expressions of evml (everything but declarations, classes and types):
//! enough for any parameter, and small enough for every node. [`eval`] can read back every value
//! that has a text form. [`Written`] prints a value as a specification writes it.

use std::fmt;

use crate::value::Value;

mod eval;
mod lexer;
mod loc;
mod parser;
mod predefined;
mod print;
mod spelling;
#[cfg(test)]
mod tests;

pub use eval::function;
pub use lexer::LocForm;
pub use loc::{RESERVED, named};
pub(crate) use predefined::predefined;
pub use predefined::signed;
pub use print::Written;
pub use spelling::{Spelling, Spellings};

/// The file name that run-time errors report for the expressions in a configuration.
pub const CONFIGURATION: &str = "configuration";

/// An error in parsing or evaluating an expression, with its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextError {
    /// Line in the text, from 1.
    pub line: u32,
    /// Column in characters, from 1.
    pub column: u32,
    /// The message, with the expected and the found text.
    pub message: String,
}

impl fmt::Display for TextError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.line, self.column, self.message)
    }
}

impl std::error::Error for TextError {}

/// A line and a column in the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Position {
    line: u32,
    column: u32,
}

impl Position {
    fn error(self, message: impl Into<String>) -> TextError {
        TextError { line: self.line, column: self.column, message: message.into() }
    }
}

/// Parses and evaluates the expression `text`. `names` resolves the names in scope, which are
/// locations and earlier parameters.
///
/// `LOC(n)` is looked up first as `LOC(n)` and then as `n`, so that it denotes a location even if a
/// parameter has the same name. If a name `C` resolves to a function and `C ()` to a value of a
/// data type, then `C` is that value, which can still be applied like a [`function`].
///
/// Types are checked where the value is used, not here. A run-time error in a function is reported
/// in the file [`CONFIGURATION`], with its line and column in `text`.
///
/// # Errors
/// If `text` is not an expression, uses an unknown name, or has no value. The depth of expressions
/// and of recursion is limited, so that no text exhausts the stack. Time is not limited: the text
/// is as trusted as the program.
pub fn eval(text: &str, names: &dyn Fn(&str) -> Option<Value>) -> Result<Value, TextError> {
    let expression = parser::parse(text, names)?;
    eval::evaluate(&expression)
}

/// Checks that `text` parses as an expression and that `names` resolves all its free names. Does
/// not evaluate it.
///
/// # Errors
/// As for [`eval`], except for errors that only evaluation finds.
pub fn check(text: &str, names: &dyn Fn(&str) -> Option<Value>) -> Result<(), TextError> {
    parser::parse(text, names).map(|_| ())
}
