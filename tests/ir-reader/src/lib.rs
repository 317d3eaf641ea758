//! A parser for the [text form](evc_ir::text) of the IR, and the tests of the IR, which use it.
//!
//! Parsing a printed system gives the same system, except for what [`kept()`] removes. Frame
//! conditions are checked if a text contains them.

mod kept;
mod parse;
mod resolve;
#[cfg(test)]
mod tests;
mod token;
mod tree;

use std::fmt;

use evc_base::{FileId, Position, SourceMap, Span};
use evc_ir::System;
use evc_ir::text::ample;

pub use kept::kept;

/// The maximum height of expressions in a parsed text: passes and engines recurse over them on the
/// stacks that threads have.
const HEIGHT_MAX: usize = 400;

/// An error in a text, with its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The source range of the error.
    pub span: Span,
    /// The line and column where it begins.
    pub position: Position,
    /// The message.
    pub message: String,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.position.line, self.position.column, self.message)
    }
}

impl std::error::Error for Error {}

/// Parses a system. Its source locations refer to the text as the first file of a [`SourceMap`].
///
/// This resolves names and checks types. [`verify`](evc_ir::verify::verify) checks the other rules
/// that engines rely on.
///
/// # Errors
/// All errors in the text, in source order.
pub fn parse(text: &str) -> Result<System, Vec<Error>> {
    let read = ample(|| read(text));
    read.map_err(|problems| {
        let mut sources = SourceMap::new();
        sources.add("", text);
        let error = |(span, message)| Error { span, position: sources.position(span), message };
        let mut errors: Vec<_> = problems.into_iter().map(error).collect();
        errors.sort_by_key(|error| error.span);
        errors
    })
}

fn read(text: &str) -> Result<System, Vec<parse::Problem>> {
    let file = FileId(0);
    let (tree, is_complete, mut problems) = parse::parse(file, text);
    if is_complete {
        match resolve::resolve(&tree, Span::new(file, 0, 0)) {
            Ok(system) if problems.is_empty() => return Ok(system),
            Ok(_) => {}
            Err(more) => problems.extend(more),
        }
    }
    Err(problems)
}
