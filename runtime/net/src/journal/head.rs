//! The head of a log: the node that writes it, its specification and its parameters.

use evc_runtime::rust_type::TypeNames;
use evc_runtime::upgrade::{Conflict, Description, Table};
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Loc, Process, Schema, saved};
use evc_store::Log;
use sha2::{Digest, Sha256};

use crate::config::Parameter;
use crate::versions::lineage::{self, UNKNOWN};

/// The description at the start of each log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Head {
    /// The name of the location.
    pub at: String,
    /// The fingerprint of its messages.
    pub messages: u128,
    /// A digest of the texts of the specification.
    pub behaviour: String,
    /// A digest of the parameters, and of whether the node signs.
    pub parameters: String,
    /// The parts of its state; none if states cannot be stored.
    pub shape: Vec<String>,
    /// The details for other versions; folders of formats 1 and 2 lack it.
    pub details: Option<Details>,
}

/// The details of a head that other versions need.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Details {
    pub table: Table,
    /// The parameters in order, each with the text of its value.
    pub parameters: Vec<(String, String)>,
    /// Whether the node signs its messages.
    pub signs: bool,
    /// The lines of the [`Description`]; none for the modules of an older evc.
    pub description: Vec<String>,
    /// The state with which the process was installed.
    pub initial: Vec<u8>,
    /// The version before this one at this node, or [`UNKNOWN`].
    pub predecessor: u128,
    /// The fingerprints for which values in the state may have been signed.
    pub signed_for: Vec<u128>,
    /// The other versions that the node has run before.
    pub former: Vec<u128>,
}

/// The digest of parameters in folders without [`Details`].
pub(crate) fn digest(parameters: &[Parameter], signs: bool) -> String {
    let mut digest = Sha256::new();
    for parameter in parameters {
        digest.update(format!("{} = {}\n", parameter.name, parameter.text));
    }
    digest.update([u8::from(signs)]);
    evc_config::hexadecimal(&digest.finalize())
}

impl Head {
    /// The description of a node whose process was just installed, without its history.
    pub fn of(
        at: Loc,
        parameters: &[Parameter],
        signs: bool,
        schema: &impl Schema,
        process: &impl Process,
    ) -> Self {
        let storage = process.storage();
        let mut initial = Vec::new();
        if storage.shape.is_ok() {
            process.save(&mut initial);
        }
        let mut table = Table::of(schema);
        // A type may occur in the state only.
        storage.description.iter().for_each(|it| table.type_names.include(&it.type_names()));
        let details = Details {
            table,
            parameters: parameters.iter().map(|it| (it.name.clone(), it.text.clone())).collect(),
            signs,
            description: storage.description.map(|described| described.lines).unwrap_or_default(),
            initial,
            predecessor: UNKNOWN,
            signed_for: Vec::new(),
            former: Vec::new(),
        };
        Self {
            at: at.name().to_owned(),
            messages: schema.fingerprint(),
            behaviour: format!("{:032x}", storage.behaviour),
            parameters: digest(parameters, signs),
            shape: storage.shape.unwrap_or_default(),
            details: Some(details),
        }
    }

    /// Its bytes in the file.
    pub fn bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        let messages = format!("{:032x}", self.messages);
        for part in [&self.at, &messages, &self.behaviour, &self.parameters] {
            wire::put_str(part, &mut out);
        }
        self.shape.encode(&mut out);
        if let Some(details) = &self.details {
            details.table.encode(&mut out);
            details.parameters.encode(&mut out);
            details.signs.encode(&mut out);
            details.description.encode(&mut out);
            wire::put_len(details.initial.len(), &mut out);
            out.extend(&details.initial);
            out.extend(details.predecessor.to_be_bytes());
            lineage::put_digests(&details.signed_for, &mut out);
            lineage::put_last_digests(&details.former, &mut out);
        }
        out
    }

    /// Reads it from a file.
    pub fn read(bytes: &[u8]) -> Result<Self, WireError> {
        let mut input = Reader::trusting(bytes);
        let at = String::decode(&mut input)?;
        let messages =
            u128::from_str_radix(input.take_str()?, 16).map_err(|_| WireError::Overlong)?;
        let behaviour = String::decode(&mut input)?;
        let parameters = String::decode(&mut input)?;
        let shape = Datum::decode(&mut input)?;
        let details = (input.remaining() > 0).then(|| Details::read(&mut input)).transpose()?;
        input.finish()?;
        Ok(Self { at, messages, behaviour, parameters, shape, details })
    }

    /// Reads the heads of a folder's logs. A Rust type may have got its name after the first ones.
    pub fn read_all(logs: &[Log]) -> Result<Vec<Self>, WireError> {
        let heads = logs.iter().map(|log| Self::read(&log.head));
        let mut heads: Vec<Self> = heads.collect::<Result<_, _>>()?;
        let mut later = TypeNames::default();
        for details in heads.iter_mut().rev().filter_map(|head| head.details.as_mut()) {
            details.table.type_names.include(&later);
            later.clone_from(&details.table.type_names);
        }
        Ok(heads)
    }

    /// The labels of the Rust types in its messages, or else in its state, if there are any.
    pub fn rust_types(&self) -> Option<&str> {
        let in_messages = self.details.as_ref().and_then(|details| details.table.rust_types());
        in_messages.or_else(|| saved::rust_types(&self.shape))
    }

    /// Whether its messages are those of a table, in that order, apart from Rust types.
    pub fn has_messages(&self, table: &Table) -> bool {
        let Some(details) = &self.details else { return self.messages == table.fingerprint };
        let stored = details.table.messages.iter().map(|it| (&it.header, it.evml()));
        stored.eq(table.messages.iter().map(|it| (&it.header, it.evml())))
    }

    /// The conflict between the Rust types in its messages and those of another head, if any.
    pub fn type_conflict(&self, other: &Self) -> Option<Conflict> {
        let comparison = self.details.as_ref()?.table.compare(&other.details.as_ref()?.table);
        comparison.conflicts.into_iter().find(Conflict::is_of_rust_types)
    }

    /// The details of a head that describes the parts of its state.
    pub fn described(&self) -> Option<&Details> {
        self.details.as_ref().filter(|details| !details.description.is_empty())
    }

    /// The digest of the specification's version, or [`UNKNOWN`].
    pub fn version(&self) -> u128 {
        let lines =
            self.described().map(|details| details.description.get(..1).unwrap_or_default());
        let version = lines.and_then(|lines| Description::new(lines, &[]).version().ok());
        version.unwrap_or(UNKNOWN)
    }

    /// Whether both are of one version of the specification.
    pub fn is_version_of(&self, other: &Self) -> bool {
        match (self.described(), other.described()) {
            (Some(_), Some(_)) => self.version() == other.version(),
            _ => self.behaviour == other.behaviour,
        }
    }

    /// Whether the parameter `name` certainly has the same value in both heads. A value can name
    /// other parameters.
    pub fn agrees_on(&self, other: &Self, name: &str) -> bool {
        let (Some(these), Some(those)) = (&self.details, &other.details) else {
            return self.parameters == other.parameters;
        };
        let text = these.parameter(name);
        let named = these
            .parameters
            .iter()
            .map(|(earlier, _)| earlier)
            .take_while(|earlier| *earlier != name);
        let mut named =
            named.filter(|earlier| text.is_some_and(|text| text.contains(earlier.as_str())));
        text == those.parameter(name) && named.all(|earlier| self.agrees_on(other, earlier))
    }

    /// Whether both have the same parameters and keys.
    pub fn has_parameters_of(&self, other: &Self) -> bool {
        let (Some(these), Some(those)) = (&self.details, &other.details) else {
            return self.parameters == other.parameters;
        };
        // A parameter in only one head is not used by both versions: programs get the whole
        // configuration.
        let is_same =
            |(name, text): &(String, String)| those.parameter(name).is_none_or(|it| it == text);
        these.signs == those.signs && these.parameters.iter().all(is_same)
    }

    /// How the head `now` differs from this one, if that would change the effects of this log's
    /// events.
    pub fn difference(&self, now: &Self) -> Option<&'static str> {
        let has_messages = match (&self.details, &now.details) {
            _ if self.messages == now.messages => true,
            (Some(these), Some(those)) => these.table.compare(&those.table).is_same(),
            _ => false,
        };
        match () {
            () if !has_messages => Some("other messages"),
            () if !self.is_version_of(now) => Some("another version of the specification"),
            () if !self.has_parameters_of(now) => Some("other parameters or keys"),
            () => None,
        }
    }
}

impl Details {
    fn read(input: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(Self {
            table: Table::decode(input)?,
            parameters: Datum::decode(input)?,
            signs: Datum::decode(input)?,
            description: Datum::decode(input)?,
            initial: {
                let length = input.take_len()?;
                input.take_bytes(length)?.to_vec()
            },
            predecessor: lineage::take_digest(input)?,
            signed_for: lineage::take_digests(input)?,
            former: lineage::take_last_digests(input)?,
        })
    }

    /// Lines of its head, with the labels that another program has for the Rust types.
    pub fn translated(&self, lines: &[String], to: &TypeNames) -> Vec<String> {
        lines.iter().map(|line| self.table.type_names.translate(line, to)).collect()
    }

    /// The text of a parameter's value.
    fn parameter(&self, name: &str) -> Option<&str> {
        self.parameters.iter().find(|(known, _)| known == name).map(|(_, text)| text.as_str())
    }
}
