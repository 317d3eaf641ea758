//! Typed clients of a gateway, in Python, TypeScript and Go.
//!
//! Only inputs and outputs get types, and their values travel as the gateway's JSON. `interface`
//! gives a name to each record and each sum in these messages. The module of a language writes
//! these types, followed by a client that is the same for all specifications.

mod go;
mod interface;
mod names;
mod python;
mod typescript;

pub use interface::{Interface, NamedRecord};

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
    /// The file with the types of an interface and its client.
    pub fn client(self, interface: &Interface) -> String {
        match self {
            Self::Python => python::file(interface),
            Self::TypeScript => typescript::file(interface),
            Self::Go => go::file(interface),
        }
    }
}
