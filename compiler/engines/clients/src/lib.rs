//! Generates typed clients for a gateway, in Python, TypeScript and Go.
//!
//! Only inputs and outputs get types, and their values are sent as the gateway's JSON. `interface`
//! gives a name to each record and each sum in these messages. The module for each language writes
//! these types, followed by client code that is the same for all specifications.

mod go;
mod interface;
mod names;
mod python;
mod typescript;

use interface::Interface;
pub use interface::{Messages, NamedRecord};

/// A language for which there is a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// Python 3.10 or newer.
    Python,
    /// TypeScript, for Node.js.
    TypeScript,
    /// Go 1.18 or newer.
    Go,
}

impl Language {
    /// Generates the source file with the types of `messages` and the client.
    pub fn generate_client(self, messages: &Messages<'_>) -> String {
        let interface = |style| Interface::new(messages, style);
        match self {
            Self::Python => python::generate_file(&interface(python::STYLE)),
            Self::TypeScript => typescript::generate_file(&interface(typescript::STYLE)),
            Self::Go => go::generate_file(&interface(go::STYLE)),
        }
    }
}
