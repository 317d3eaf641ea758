//! The types of message bodies, parsed from their textual descriptions in a schema.

use std::collections::BTreeMap;

use evc_runtime::Header;
use evc_runtime::upgrade::{Declaration, Table, Ty};

/// A declared message.
pub(crate) struct Message {
    pub header: Header,
    /// The type of its body.
    pub ty: Ty,
    /// The type in evml syntax.
    pub text: String,
}

/// A constructor of a data type.
pub(crate) struct Constructor {
    pub name: String,
    pub argument: Ty,
}

/// The messages of a specification, and the definitions of the names in their types.
pub(crate) struct Types {
    pub messages: Vec<Message>,
    /// The data types that occur in messages.
    pub data: BTreeMap<String, Vec<Constructor>>,
    /// The type parameters that the configuration sets.
    pub parameters: BTreeMap<String, Ty>,
    /// Whether the program instantiates the type parameters with Rust types.
    pub has_rust_types: bool,
}

impl Types {
    pub fn new(table: &Table, parameters: &BTreeMap<String, String>) -> Self {
        let messages = table.messages.iter().map(|message| Message {
            header: message.header.clone(),
            ty: parse_type(message.ty()),
            text: message.ty().to_owned(),
        });
        let declarations = table.messages.iter().flat_map(Declaration::data_types);
        let data = declarations.map(|(name, constructors)| {
            let typed = |(name, argument): (&str, &str)| Constructor {
                name: name.to_owned(),
                argument: parse_type(argument),
            };
            (name.to_owned(), constructors.into_iter().map(typed).collect())
        });
        Self {
            messages: messages.collect(),
            data: data.collect(),
            has_rust_types: table.rust_types().is_some(),
            parameters: parameters
                .iter()
                .map(|(name, ty)| (name.clone(), parse_type(ty)))
                .collect(),
        }
    }
}

/// Parses `text` as a type. Invalid text is treated as the name of an unknown type, so only
/// requests with a value of that type are rejected.
pub(crate) fn parse_type(text: &str) -> Ty {
    let spaced = text.replace('*', " * ").replace('+', " + ");
    Ty::parse(&spaced).unwrap_or_else(|| Ty::Named(text.to_owned()))
}
