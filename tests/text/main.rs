//! What the compiler makes of texts, compared with committed texts.
//!
//! `UPDATE_EXPECT=1 cargo test --test text` renews them. This program compiles none of them, so it
//! can renew a Rust module that no longer compiles.

mod codegen;
mod damage;
mod determinism;
mod goldens;
mod language;
mod library;
mod rust_files;
mod specs;
mod spelling;
