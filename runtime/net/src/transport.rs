//! The transport: connections between locations, from the socket up to the frames of messages.

pub mod bulk;
pub(crate) mod certificates;
pub(crate) mod connection;
#[doc(hidden)]
pub mod frame;
#[doc(hidden)]
pub mod handshake;
#[doc(hidden)]
pub mod link;
#[doc(hidden)]
pub mod listener;
pub(crate) mod queue;
pub(crate) mod security;
pub(crate) mod socket;
#[cfg(feature = "tls")]
pub mod tls;
