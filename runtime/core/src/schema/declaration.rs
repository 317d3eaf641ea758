//! The declaration of a message, in the form that nodes of different versions exchange.

use std::fmt;

use crate::header::Header;
use crate::schema::{Schema, sections, split_labels};

/// A declared message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Declaration {
    /// The header of the message.
    pub header: Header,
    /// The type of the body as evml text, followed by the data types that it uses, each after a
    /// `;`.
    pub body: String,
}

impl Declaration {
    /// Returns the declarations of the messages of `schema`, in the order of their wire numbers.
    pub(crate) fn all_of(schema: &impl Schema) -> Vec<Self> {
        let declared = schema.headers().into_iter().zip(schema.bodies());
        declared.map(|(header, body)| Self { header: header.clone(), body }).collect()
    }

    /// Returns the type of the body, without the declarations of data types.
    pub fn ty(&self) -> &str {
        sections(&self.body).next().unwrap_or_default()
    }

    /// Returns the evml part of the body's type description, without the labels of Rust types.
    pub fn evml(&self) -> &str {
        split_labels(&self.body).0
    }

    /// The labels of the Rust types that the program has for type parameters, if it has any.
    pub fn rust_types(&self) -> Option<&str> {
        split_labels(&self.body).1
    }

    /// Iterates over the data types that the body uses. Each item is the type's name, and its
    /// constructors with their argument types as text.
    pub fn data_types(&self) -> impl Iterator<Item = (&str, Vec<(&str, &str)>)> {
        sections(self.evml()).filter_map(parse_data_type)
    }

    /// Returns whether the body's type description mentions the type called `name`.
    pub(crate) fn mentions_type(&self, name: &str) -> bool {
        self.evml().split(|c: char| !c.is_alphanumeric() && !"_-'".contains(c)).any(|it| it == name)
    }

    /// Returns the body's type description with `|` between constructors, for display. For example,
    /// `T = A of Int B of Loc` becomes `T = A of Int | B of Loc`.
    pub(crate) fn type_text_with_bars(&self) -> String {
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

/// Parses a `declaration` such as `Name = A of Int B of Loc * Int` into the type's name and its
/// constructors with their argument types.
fn parse_data_type(declaration: &str) -> Option<(&str, Vec<(&str, &str)>)> {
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
