//! Cross-checks of the model checker: the simulator and the reference interpreter repeat its steps.

pub(crate) mod agreement;
pub(crate) mod built;
pub(crate) mod copies;
pub(crate) mod counterexample;
pub(crate) mod cover;
pub(crate) mod ends;
pub(crate) mod replay;
pub(crate) mod substitutes;
