//! The messages of two versions, compared by their headers.

use std::fmt;

use super::crossing::Crossing;
use super::declaration::Declaration;
use super::growth::Appendable;
use super::ty::Codec;
use crate::datum::Datum;
use crate::header::{Header, Tok};
use crate::rust_type::TypeNames;
use crate::schema::{Schema, mentions_signed};
use crate::wire::{self, Reader, WireError};

/// The only token in the header of a last entry of an encoded table, which has the names of Rust
/// types. An older evc takes that entry for a message that only the other side has.
const NAMES: &str = "evc names of types";

/// The messages of a version, in the order of their numbers on the wire.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// Their [fingerprint](Schema::fingerprint).
    pub fingerprint: u128,
    /// The messages; none if the schema does not list them.
    pub messages: Vec<Declaration>,
    /// The names of the program's Rust types.
    pub type_names: TypeNames,
    /// The codecs of its type parameters, if it is a table of this program.
    pub codecs: Vec<Codec>,
}

/// The way in which a message reaches another version.
#[derive(Clone, Debug)]
pub struct Translation {
    /// Its number there.
    pub number: u32,
    /// The conversion of its body, unless the two versions have the same.
    pub crossing: Option<Crossing>,
}

impl Table {
    /// A table with only a fingerprint.
    pub fn unlisted(fingerprint: u128) -> Self {
        let type_names = TypeNames::default();
        Self { fingerprint, messages: Vec::new(), type_names, codecs: Vec::new() }
    }

    /// The messages of a schema.
    pub fn of(schema: &impl Schema) -> Self {
        let declared = schema.headers().into_iter().zip(schema.bodies());
        let messages = declared.map(|(header, body)| Declaration { header: header.clone(), body });
        Self {
            fingerprint: schema.fingerprint(),
            messages: messages.collect(),
            type_names: schema.type_names(),
            codecs: schema.codecs(),
        }
    }

    /// The labels of the Rust types that the program has for type parameters, if it has any.
    pub fn rust_types(&self) -> Option<&str> {
        self.messages.first()?.rust_types()
    }

    /// The same table with the labels that `other` has for the Rust types.
    fn labelled_as(&self, other: &Self) -> Self {
        let translated = |message: &Declaration| Declaration {
            header: message.header.clone(),
            body: self.type_names.translate(&message.body, &other.type_names),
        };
        let messages = self.messages.iter().map(translated).collect();
        Self { messages, type_names: other.type_names.clone(), ..Self::unlisted(self.fingerprint) }
    }

    /// The message with a header.
    pub fn find(&self, header: &Header) -> Option<&Declaration> {
        self.messages.iter().find(|message| message.header == *header)
    }

    /// Whether messages may contain signed values.
    pub fn has_signed_values(&self) -> bool {
        self.messages.iter().any(|message| mentions_signed(&message.body))
    }

    /// For each message, its number in `other`, if `other` has the message with the same body.
    /// [`Self::translations`] also finds the messages that have grown.
    pub fn numbers_in(&self, other: &Self) -> Vec<Option<u32>> {
        let number = |found: Translation| found.crossing.is_none().then_some(found.number);
        self.translations(other).into_iter().map(|found| found.and_then(number)).collect()
    }

    /// For each message, its translation for `other`, if `other` has the message with the same body
    /// or one that has only grown.
    pub fn translations(&self, other: &Self) -> Vec<Option<Translation>> {
        let these = self.labelled_as(other);
        let other = other.labelled_as(other);
        let appendable = these.appendable(&other);
        let translation = |here: &Declaration| {
            let number = other.messages.iter().position(|there| there.header == here.header)?;
            let crossing = match other.messages.get(number)? {
                there if there == here => None,
                there if there.rust_types() != here.rust_types() => return None,
                there => Some(Crossing::between(here, there, appendable)?),
            };
            Some(Translation { number: number as u32, crossing })
        };
        these.messages.iter().map(translation).collect()
    }

    /// The conversion of the values of a message for `other`, if its body has only grown. Values
    /// do not depend on Rust types.
    pub fn crossing(&self, header: &Header, other: &Self) -> Option<Crossing> {
        Crossing::between(self.find(header)?, other.find(header)?, self.appendable(other))
    }

    /// The parts that may be appended between two versions. A field changes the digest of its
    /// record, and no conversion reaches into a carried message.
    fn appendable(&self, other: &Self) -> Appendable {
        let mention =
            |name| self.messages.iter().chain(&other.messages).any(|it| it.mentions(name));
        match () {
            () if mention("Msg") => Appendable::Nothing,
            () if mention("Digest") => Appendable::Constructors,
            () => Appendable::All,
        }
    }

    /// Compares these messages with those of another version.
    pub fn compare(&self, other: &Self) -> Comparison {
        self.labelled_as(self).compare_texts(&other.labelled_as(self))
    }

    /// Compares two tables that have the same labels for the same Rust types.
    fn compare_texts(&self, other: &Self) -> Comparison {
        let only = |these: &Self, those: &Self| -> Vec<Declaration> {
            these
                .messages
                .iter()
                .filter(|message| those.find(&message.header).is_none())
                .cloned()
                .collect()
        };
        let only_here = only(self, other);
        let only_there = only(other, self);
        let appendable = self.appendable(other);
        let mut grown = Vec::new();
        let mut conflicts = Vec::new();
        for here in &self.messages {
            match other.find(&here.header) {
                None => {}
                Some(there) if there.body == here.body => {}
                Some(there)
                    if there.rust_types() == here.rust_types()
                        && Crossing::between(here, there, appendable).is_some() =>
                {
                    grown.push(here.clone());
                }
                Some(there) => {
                    conflicts.push(Conflict::Body { here: here.clone(), there: there.clone() });
                }
            }
        }
        let shared = self.messages.len() - only_here.len();
        let same = shared - grown.len() - conflicts.len();
        let renamed = only_here.iter().find_map(|here| {
            let rest = other.unknown_name(&here.header)?;
            let there = only_there.iter().find(|it| self.unknown_name(&it.header) == Some(rest));
            Some((here, there?))
        });
        if let Some((here, there)) = renamed {
            conflicts
                .push(Conflict::Name { here: here.header.clone(), there: there.header.clone() });
        } else if shared == 0 && self.fingerprint != other.fingerprint {
            conflicts.push(Conflict::Unrelated);
        }
        Comparison { same, grown, only_here, only_there, conflicts }
    }

    /// The tokens of a header after the first, if the first is a specification name that this table
    /// lacks.
    fn unknown_name<'h>(&self, header: &'h Header) -> Option<&'h [Tok]> {
        let (name, rest) = header.tokens().split_first().filter(|(_, rest)| !rest.is_empty())?;
        let mut headers = self.messages.iter().map(|message| message.header.tokens());
        (!headers.any(|tokens| matches!(tokens, [first, _, ..] if first == name))).then_some(rest)
    }

    /// Appends its bytes.
    pub fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.fingerprint.to_be_bytes());
        let names = (!self.type_names.is_empty())
            .then(|| Declaration { header: Header::new([NAMES]), body: self.type_names.text() });
        wire::put_len(self.messages.len() + names.iter().len(), out);
        for Declaration { header, body } in self.messages.iter().chain(&names) {
            header.tokens().to_vec().encode(out);
            wire::put_str(body, out);
        }
    }

    /// Reads a table.
    ///
    /// # Errors
    /// If the bytes are not those of a table.
    pub fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let bytes = input.take_bytes(size_of::<u128>())?;
        let fingerprint = u128::from_be_bytes(bytes.try_into().map_err(|_| WireError::Truncated)?);
        let messages = (0..input.take_len()?).map(|_| {
            let tokens = Vec::<Tok>::decode(input)?;
            let header = Header::new(tokens.iter().map(Tok::as_str));
            Ok(Declaration { header, body: input.take_str()?.to_owned() })
        });
        let mut messages: Vec<Declaration> = messages.collect::<Result<_, WireError>>()?;
        let type_names = match messages.pop_if(|last| last.header == Header::new([NAMES])) {
            Some(names) => TypeNames::parse(&names.body).ok_or(WireError::CarriedMessage)?,
            None => TypeNames::default(),
        };
        Ok(Self { fingerprint, messages, type_names, codecs: Vec::new() })
    }
}

/// The differences between the messages of this version and those of another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The number of messages with the same header and body.
    pub same: usize,
    /// The messages whose bodies differ only in appended constructors and fields.
    pub grown: Vec<Declaration>,
    /// The messages that only this version has.
    pub only_here: Vec<Declaration>,
    /// The messages that only the other one has.
    pub only_there: Vec<Declaration>,
    /// Why nodes of the two versions refuse each other.
    pub conflicts: Vec<Conflict>,
}

impl Comparison {
    /// Whether the messages differ at most in their order.
    pub fn is_same(&self) -> bool {
        [&self.grown, &self.only_here, &self.only_there].iter().all(|messages| messages.is_empty())
            && self.conflicts.is_empty()
    }
}

/// Why nodes of two versions refuse each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conflict {
    /// A header has two bodies.
    Body {
        /// The message in this version.
        here: Declaration,
        /// The message in the other one.
        there: Declaration,
    },
    /// The specifications have different names. The headers of internal messages begin with the
    /// name.
    Name {
        /// A header in this version.
        here: Header,
        /// Its header in the other version.
        there: Header,
    },
    /// No message is the same.
    Unrelated,
}

impl Conflict {
    /// Whether the specifications agree here, and only the Rust types of the programs differ.
    pub fn is_of_rust_types(&self) -> bool {
        matches!(self, Self::Body { here, there } if here.evml() == there.evml())
    }
}

impl fmt::Display for Conflict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Body { here, there } if self.is_of_rust_types() => {
                let types = |message: &Declaration| match message.rust_types() {
                    Some(labels) => format!("the Rust types `{labels}`"),
                    None => "the types of the configuration".to_owned(),
                };
                let help = match here.rust_types().zip(there.rust_types()) {
                    None => "Use programs with the same types",
                    Some((one, other)) if one.contains('@') || other.contains('@') => {
                        "A type needs the same `Datum::TYPE_NAME` and `TYPE_VERSION` in both"
                    }
                    Some(_) => {
                        "If a type has only moved, give it its old path as `Datum::TYPE_NAME`"
                    }
                };
                write!(f, "one program has {}, and the other {}. {help}", types(here), types(there))
            }
            Self::Body { here, there } => {
                let (one, other) = match here.ty() == there.ty() {
                    true => (here.declared_types(), there.declared_types()),
                    false => (here.ty().to_owned(), there.ty().to_owned()),
                };
                write!(
                    f,
                    "the message `{}` has the body `{one}` in one version and `{other}` in the \
                     other. Declare a second message beside it, and remove the old message in the \
                     next version",
                    here.header
                )
            }
            Self::Name { here, there } => write!(
                f,
                "the specifications have different names, so the message `{here}` is `{there}` in \
                 the other. Keep the name"
            ),
            Self::Unrelated => f.write_str("the two specifications have no message in common"),
        }
    }
}

impl std::error::Error for Conflict {}
