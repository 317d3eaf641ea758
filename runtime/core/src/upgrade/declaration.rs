//! The declaration of a message, as versions tell it to each other.

use std::fmt;

use crate::header::Header;
use crate::schema::{sections, split_labels};

/// A declared message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Declaration {
    /// Its header.
    pub header: Header,
    /// The type of its body as evml text, followed by the data types in it, each after a `;`.
    pub body: String,
}

impl Declaration {
    /// The type of its body, without the declarations of data types.
    pub fn ty(&self) -> &str {
        sections(&self.body).next().unwrap_or_default()
    }

    /// Its body without the Rust types of the program.
    pub fn evml(&self) -> &str {
        split_labels(&self.body).0
    }

    /// The labels of the Rust types that the program has for type parameters, if it has any.
    pub fn rust_types(&self) -> Option<&str> {
        split_labels(&self.body).1
    }

    /// The data types in its body: the name of each, and its constructors with the texts of their
    /// types.
    pub fn data_types(&self) -> impl Iterator<Item = (&str, Vec<(&str, &str)>)> {
        sections(self.evml()).filter_map(data_type)
    }

    /// Whether its body contains the type with a name.
    pub(super) fn mentions(&self, name: &str) -> bool {
        self.evml().split(|c: char| !c.is_alphanumeric() && !"_-'".contains(c)).any(|it| it == name)
    }

    /// The body with bars between the constructors of its data types.
    pub(super) fn declared_types(&self) -> String {
        let mut words: Vec<&str> = Vec::new();
        for word in self.evml().split(' ') {
            if word == "of" && matches!(words[..], [.., before, _] if before != "=") {
                words.insert(words.len() - 1, "|");
            }
            words.push(word);
        }
        words.join(" ")
    }
}

impl fmt::Display for Declaration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} : {}", self.header, self.ty())
    }
}

/// The name and the constructors in a text of the form `Name = A of Int B of Loc * Int`.
fn data_type(declaration: &str) -> Option<(&str, Vec<(&str, &str)>)> {
    let (name, mut rest) = declaration.trim().split_once(" = ")?;
    let mut constructors = Vec::new();
    while let Some((before, argument)) = rest.rsplit_once(" of ") {
        let (earlier, word) = before.rsplit_once(' ').unwrap_or(("", before));
        constructors.push((word, argument));
        rest = earlier;
    }
    constructors.reverse();
    Some((name, constructors))
}
