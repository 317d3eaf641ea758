//! Messages of an interpreted specification.

use crate::value::Value;

/// A message whose kind and body are only known at run time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Message {
    /// The index of the message's declaration, or `None` for the boot message.
    pub index: Option<u32>,
    /// The body of the message.
    pub body: Value,
    /// Whether a process has signed the message.
    pub authentic: bool,
}
