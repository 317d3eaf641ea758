//! The language of the solver: terms, sorts and axioms, and the queries that consist of them.

pub(crate) mod context;
pub(crate) mod counting;
pub(crate) mod postcondition;
pub(crate) mod query;
mod substitution;
pub(crate) mod symbols;
pub(crate) mod term;
pub(crate) mod triggers;
pub(crate) mod value;
