//! The types that all parts of a member share: errors, settings, requests and the state machine.

pub(crate) mod blocking;
pub(crate) mod calls;
pub(crate) mod error;
pub(crate) mod files;
pub(crate) mod incidents;
pub(crate) mod item;
pub(crate) mod machine;
pub(crate) mod nesting;
pub(crate) mod request;
pub(crate) mod settings;
