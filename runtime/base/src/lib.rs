//! Spans, source texts and diagnostics, which every phase of the compiler shares.
//!
//! Reading order: [`span`] and [`source`] say where something is, [`diagnostic`] says what is wrong
//! there, [`codes`] lists every finding the compiler can report, [`similar()`] guesses what a
//! misspelt name was meant to be, and [`alternatives()`] words the suggestion. [`stack`] is for
//! phases that recurse over nested text. [`digest()`] tells versions of a text apart. An
//! [`Embedding`] leads from a text back into the Rust file that contains it.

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

pub use alternatives::{alternatives, counted, joined, listed};
pub use codes::Code;
pub use diagnostic::{Diagnostic, Edit, Label, Severity};
pub use digest::digest;
pub use embedding::Embedding;
pub use similar::similar;
pub use source::{Position, Source, SourceMap};
pub use span::{FileId, Span};
