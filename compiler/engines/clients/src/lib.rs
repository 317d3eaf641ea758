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

use interface::{Interface, Style};
pub use interface::{Messages, NamedRecord};
pub use python::is_tagged;

/// A language for which there is a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// Python 3.10 or newer.
    Python,
    /// The same, with the names and the classes for options that evc 0.1.1 has written.
    TaggedPython,
    /// TypeScript, for Node.js.
    TypeScript,
    /// Go 1.18 or newer.
    Go,
}

impl Language {
    /// The file with the types of some messages and their client. Programs use the names of
    /// the first releases, so TypeScript and Go get the plain ones as aliases.
    pub fn client(self, messages: &Messages<'_>) -> String {
        let released = Interface::new(messages, Style::RELEASED);
        let plain = |style| Interface::new(messages, style);
        match self {
            Self::Python => python::file(&plain(python::STYLE)),
            Self::TaggedPython => python::file(&released),
            Self::TypeScript => {
                typescript::file(&released.with_aliases(&plain(typescript::STYLE), false))
            }
            Self::Go => go::file(&released.with_aliases(&plain(go::STYLE), true)),
        }
    }
}
