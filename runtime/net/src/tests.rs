//! Nodes over real sockets: a small hand-written specification, run on the loopback interface.
//!
//! No test depends on timing. Each waits for the expected result, with a limit that only a faulty
//! program reaches.

mod actions;
mod barriers;
#[cfg(feature = "tls")]
mod certified;
mod copies;
#[cfg(feature = "tls")]
mod cut;
pub mod data;
mod embedded;
#[cfg(feature = "tls")]
mod expiry;
mod faults;
mod hostile;
mod inputs;
pub mod kit;
mod layouts;
mod link_failures;
mod reconnection;
mod remote;
mod runs;
#[cfg(feature = "signing")]
mod signed;
#[cfg(unix)]
mod unix;
#[cfg(feature = "signing")]
mod values;

pub use kit::{Messages, Players, config_with, player};
