//! The messages of two versions, compared by their headers.

use std::fmt;

use super::crossing::Crossing;
use super::growth::Appendable;
use crate::datum::Datum;
use crate::header::{Header, Tok};
use crate::rust_type::TypeNames;
use crate::schema::Schema;
use crate::schema::declaration::Declaration;
use crate::ty::Codec;
use crate::wire::{self, Reader, WireError};

/// The header of the pseudo-message that ends an encoded table and holds the names of Rust types.
const NAMES: &str = "evc names of types";

/// The messages of a version, in the order of their numbers on the wire.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// The [fingerprint](Schema::fingerprint) of the messages.
    pub fingerprint: u128,
    /// The messages; none if the schema does not list them.
    pub messages: Vec<Declaration>,
    /// The names of the program's Rust types.
    pub type_names: TypeNames,
    /// The codecs of the type parameters. They are only available for this program's own table.
    pub codecs: Vec<Codec>,
}

/// How a message is translated for another version.
#[derive(Clone, Debug)]
pub struct Translation {
    /// The wire number of the message in the other version.
    pub number: u32,
    /// The conversion of the body, or `None` if both versions have the same body type.
    pub crossing: Option<Crossing>,
}

impl Table {
    /// Creates a table that lists no messages and has only a `fingerprint`.
    pub fn unlisted(fingerprint: u128) -> Self {
        let type_names = TypeNames::default();
        Self { fingerprint, messages: Vec::new(), type_names, codecs: Vec::new() }
    }

    /// Builds the table of the messages of `schema`.
    pub fn of(schema: &impl Schema) -> Self {
        Self {
            fingerprint: schema.fingerprint(),
            messages: Declaration::all_of(schema),
            type_names: schema.type_names(),
            codecs: schema.codecs(),
        }
    }

    /// The labels of the Rust types that the program has for type parameters, if it has any.
    pub fn rust_types(&self) -> Option<&str> {
        self.messages.first()?.rust_types()
    }

    /// Returns a copy of the table in which the Rust types have the labels that `other` uses.
    fn with_labels_of(&self, other: &Self) -> Self {
        let translated = |message: &Declaration| Declaration {
            header: message.header.clone(),
            body: self.type_names.translate(&message.body, &other.type_names),
        };
        let messages = self.messages.iter().map(translated).collect();
        Self { messages, type_names: other.type_names.clone(), ..Self::unlisted(self.fingerprint) }
    }

    /// Returns the declaration of the message with `header`.
    pub fn find(&self, header: &Header) -> Option<&Declaration> {
        self.messages.iter().find(|message| message.header == *header)
    }

    /// Returns, for each message, its wire number in `other`, if `other` has that message with the
    /// same body type. [`Self::translations`] also finds the messages whose types have been
    /// extended.
    pub fn numbers_in(&self, other: &Self) -> Vec<Option<u32>> {
        let number = |found: Translation| found.crossing.is_none().then_some(found.number);
        self.translations(other).into_iter().map(|found| found.and_then(number)).collect()
    }

    /// Returns, for each message, its translation for `other`. An entry is `None` unless `other`
    /// has the message with a body type that differs at most in appended constructors and fields.
    pub fn translations(&self, other: &Self) -> Vec<Option<Translation>> {
        let these = self.with_labels_of(other);
        let other = other.with_labels_of(other);
        let appendable = these.allowed_extensions(&other);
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

    /// Returns the conversion of the body of the message `header` to the version `other`, if the
    /// types differ only in appended constructors and fields. Rust types are ignored, because
    /// values do not depend on them.
    pub fn crossing(&self, header: &Header, other: &Self) -> Option<Crossing> {
        Crossing::between(self.find(header)?, other.find(header)?, self.allowed_extensions(other))
    }

    /// Returns which type extensions are allowed between this version and `other`. Digests rule out
    /// new fields, because a field changes the digest of its record. Bodies that contain a `Msg`
    /// rule out all extensions, because nested messages are not converted.
    fn allowed_extensions(&self, other: &Self) -> Appendable {
        let mention =
            |name| self.messages.iter().chain(&other.messages).any(|it| it.mentions_type(name));
        match () {
            () if mention("Msg") => Appendable::Nothing,
            () if mention("Digest") => Appendable::Constructors,
            () => Appendable::All,
        }
    }

    /// Compares these messages with those of another version.
    pub fn compare(&self, other: &Self) -> Comparison {
        self.with_labels_of(self).compare_with_same_labels(&other.with_labels_of(self))
    }

    /// Compares two tables that have the same labels for the same Rust types.
    fn compare_with_same_labels(&self, other: &Self) -> Comparison {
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
        let appendable = self.allowed_extensions(other);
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
            let rest = other.strip_unknown_prefix(&here.header)?;
            let there =
                only_there.iter().find(|it| self.strip_unknown_prefix(&it.header) == Some(rest));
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

    /// If the first token of `header` is a specification name that this table does not use, returns
    /// the remaining tokens.
    fn strip_unknown_prefix<'h>(&self, header: &'h Header) -> Option<&'h [Tok]> {
        let (name, rest) = header.tokens().split_first().filter(|(_, rest)| !rest.is_empty())?;
        let mut headers = self.messages.iter().map(|message| message.header.tokens());
        (!headers.any(|tokens| matches!(tokens, [first, _, ..] if first == name))).then_some(rest)
    }

    /// Appends the wire encoding of the table to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.fingerprint.to_be_bytes());
        let names = (!self.type_names.is_empty()).then(|| Declaration {
            header: Header::new([NAMES]),
            body: self.type_names.to_lines(),
        });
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
    /// The messages that only the other version has.
    pub only_there: Vec<Declaration>,
    /// The reasons why nodes of the two versions reject each other.
    pub conflicts: Vec<Conflict>,
}

impl Comparison {
    /// Whether the messages differ at most in their order.
    pub fn is_same(&self) -> bool {
        [&self.grown, &self.only_here, &self.only_there].iter().all(|messages| messages.is_empty())
            && self.conflicts.is_empty()
    }
}

/// A reason why nodes of two versions reject each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conflict {
    /// The same header has incompatible body types in the two versions.
    Body {
        /// The message in this version.
        here: Declaration,
        /// The message in the other version.
        there: Declaration,
    },
    /// The specifications have different names. The headers of internal messages begin with the
    /// name.
    Name {
        /// A header in this version.
        here: Header,
        /// The header of the same message in the other version.
        there: Header,
    },
    /// The two versions have no message in common.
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
                let (one, other) = if here.ty() == there.ty() {
                    (here.type_text_with_bars(), there.type_text_with_bars())
                } else {
                    (here.ty().to_owned(), there.ty().to_owned())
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
