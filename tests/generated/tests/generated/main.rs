//! Generated Rust against the other engines. The build script compiles the examples, the
//! specifications of the tests and of the manual, and random ones.

mod copies;
mod examples;
mod memory;
mod random;
mod specs;
mod twins;
mod untouched;
