//! Network addresses of locations. The [directory](crate::directory) stores the current addresses.

pub use evc_config::is_of_this_machine;

pub use crate::directory::{Directory as Addresses, Moves};
