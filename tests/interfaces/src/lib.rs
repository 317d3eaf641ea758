//! Finds the changes of public items that can break a program written for a release.
//! `.ci/interfaces` runs it.
//!
//! [`list()`] turns the JSON of rustdoc into a [`Listing`], a text with one fact on each line.
//! [`breaks`] compares the listing of a release with today's. The JSON changes with the version of
//! Rust and the listing does not, so the repository stores listings.
//!
//! - The *promised* crates are those whose paths programs may name.
//! - An item is *exposed* if it has a public path in a promised crate, or occurs in the signature
//!   of an exposed item. A listing describes the exposed items of all crates whose JSON it is
//!   given. Of the types of other crates, it has only the names.
//!
//! `cargo semver-checks` does not compare the types of parameters and fields, and neither it nor
//! `cargo public-api` follows an item into another crate.
//!
//! The JSON does not say whether an `impl Trait` or the future of an `async fn` is `Send`, and a
//! listing has only the name of a macro. So `.ci/interfaces` also compiles released programs.
//!
//! Review has to find three further breaks: an item that moves behind a cargo feature, a new major
//! version of a dependency whose types are exposed, and a new `Drop` for a type with public fields.
//!
//! Reading order: `listing` is the format and `compare` has the rules. `crates` reads the JSON,
//! `names` names its items, `signature` prints types, and `list` collects the facts.

mod compare;
mod crates;
mod list;
mod listing;
mod names;
mod signature;
#[cfg(test)]
mod tests;

pub use compare::breaks;
pub use crates::Crates;
pub use list::list;
pub use listing::Listing;
