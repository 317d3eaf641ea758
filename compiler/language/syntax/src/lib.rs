//! Lexer, parser and syntax tree of evml.
//!
//! [`parse`] turns source text into a [`Program`](ast::Program) and diagnostics. It never panics
//! and never stops at the first error. Read the modules in this order:
//!
//! - [`ast`] defines the result.
//! - `token` and `lexer` split the text into tokens. `literal` handles escapes, `contextual` finds
//!   words that are not always reserved, `reading` finds the symbols of records, and `relaxed`
//!   accepts syntax that EventML lacks.
//! - `nesting` limits the height of trees.
//! - `grammar.lalrpop` defines the language, `actions` constructs the tree, and [`fixity`] groups
//!   infix operators.
//! - `parser` calls these modules and recovers from errors. `traps` and `expected` word the errors.
//! - `dump` prints trees for tests. [`format()`] and [`print()`] convert a tree to text, and
//!   [`Fragments`] converts parts of a tree.

#![allow(
    clippy::large_enum_variant,
    reason = "a text has few declarations, and boxes in the tree would be in every reader's way"
)]

mod actions;
pub mod ast;
mod contextual;
mod dump;
mod expected;
pub mod fixity;
#[allow(clippy::all, clippy::unwrap_used, clippy::indexing_slicing, unused, missing_docs)]
#[rustfmt::skip]
mod grammar;
mod lexer;
mod literal;
mod nesting;
mod parser;
pub mod parts;
mod printer;
mod reading;
mod relaxed;
#[cfg(test)]
mod tests;
mod token;
mod traps;

pub use dump::{dump_ast, dump_tokens};
pub use lexer::classify_tokens;
pub use parser::{
    Entry, is_unfinished, parse, parse_entries, parse_expr, parse_expr_within, parse_including,
    parse_type,
};
pub use printer::{Fragments, format, format_including, print};
pub use reading::{Fields, find_tight_cons};
pub use relaxed::negative_sign_offsets;
