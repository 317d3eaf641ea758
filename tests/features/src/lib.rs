//! A package without code, whose manifest unifies the features of shared dependencies.
//!
//! Cargo compiles a dependency, and all crates that use it, once for each set of features. The set
//! depends on the selected packages, and on whether a program or a build script uses the
//! dependency. With this package among the selected ones, `cargo test` and `.ci/run` share all that
//! they compile, and the compiler is compiled once. `tests/tidy/features.rs` names a feature that
//! is missing here.
