//! The results of rounds, and the verdicts that follow from them.

pub(crate) mod evidence;
pub(crate) mod findings;
mod first_limit;
pub(crate) mod unreached;
