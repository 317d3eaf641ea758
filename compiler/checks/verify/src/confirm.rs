//! The checks of the checker: the simulator and the definition of the language repeat its steps.

pub(crate) mod agreement;
pub(crate) mod built;
pub(crate) mod confirmation;
pub(crate) mod counterexample;
pub(crate) mod cover;
pub(crate) mod ends;
pub(crate) mod history;
pub(crate) mod lockstep;
pub(crate) mod random_runs;
pub(crate) mod replay;
pub(crate) mod sent;
pub(crate) mod step_log;
pub(crate) mod substitutes;
