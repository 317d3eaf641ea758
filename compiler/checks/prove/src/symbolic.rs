//! Runs the IR on symbolic values, to find the effects of a step.

pub(crate) mod effects;
pub(crate) mod evaluation;
pub(crate) mod execution;
pub(crate) mod instances;
