//! Spans, source texts and diagnostics, which every phase of the compiler shares.
//!
//! Reading order: [`span`] and [`source`] define source locations, [`diagnostic`] describes the
//! problem at a location, and [`codes`] lists every diagnostic that the compiler can report.
//! [`closest_name`] guesses what a misspelt name was meant to be, and [`unknown_name_hint`] formats
//! the suggestion. [`stack`] provides large stacks for phases that recurse over nested source text.
//! [`digest()`] distinguishes versions of a source text. An [`Embedding`] maps a specification back
//! to the Rust file that contains it.

mod alternatives;
pub mod codes;
pub mod diagnostic;
mod digest;
mod embedding;
mod position;
mod similar;
pub mod source;
pub mod span;
pub mod stack;

pub use alternatives::{
    count_with_noun, join_with_and, join_with_or, quoted_list, unknown_name_hint,
};
pub use codes::Code;
pub use diagnostic::{Diagnostic, Edit, Label, Severity};
pub use digest::digest;
pub use embedding::Embedding;
pub use similar::closest_name;
pub use source::{Position, Source, SourceMap};
pub use span::{FileId, Span};
