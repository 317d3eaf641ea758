//! The reports of running nodes: outputs, logs, traces, metrics and states.

pub mod counters;
pub(crate) mod http;
pub mod inspect;
pub mod instruments;
pub mod metrics;
pub mod observe;
pub(crate) mod printable;
pub(crate) mod readiness;
pub(crate) mod recorder;
pub(crate) mod spool;
pub(crate) mod streams;
