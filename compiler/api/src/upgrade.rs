//! Loads older versions of a specification, and determines what upgraded nodes take over from them.

mod comparison;
mod old_version;

pub use comparison::Comparison;
pub use old_version::OldVersion;
