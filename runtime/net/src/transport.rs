//! The transport: connections between locations, from the socket up to the frames of messages.

pub mod bulk;
pub(crate) mod certificates;
pub(crate) mod guest_links;
#[doc(hidden)]
pub mod link;
#[doc(hidden)]
pub mod listener;
pub(crate) mod routes;
pub(crate) mod security;
#[cfg(feature = "tls")]
pub mod tls;
