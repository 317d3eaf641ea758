//! The header of a log, which identifies the node that writes the log, its specification and its
//! parameters.

use evc_runtime::rust_type::TypeNames;
use evc_runtime::upgrade::{Conflict, Description, Table};
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Loc, Process, Schema, saved};
use evc_store::Log;
use sha2::{Digest, Sha256};

use crate::config::Parameter;
use crate::versions::lineage::{self, UNKNOWN};

/// The header at the start of each log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Head {
    /// The name of the location.
    pub at: String,
    /// The fingerprint of the node's message types.
    pub messages: u128,
    /// A digest of the specification's source texts.
    pub behaviour: String,
    /// A digest of the parameters, and of whether the node signs.
    pub parameters: String,
    /// The parts of the node's state; empty if the state cannot be stored.
    pub shape: Vec<String>,
    /// The details for other versions; folders of formats 1 and 2 lack it.
    pub details: Option<Details>,
}

/// The part of a log header that other versions need to migrate the state.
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

/// Returns the hexadecimal digest of `parameters` and `signs`, by which logs without [`Details`]
/// identify their parameters.
pub(crate) fn digest_parameters(parameters: &[Parameter], signs: bool) -> String {
    let mut digest = Sha256::new();
    for parameter in parameters {
        digest.update(format!("{} = {}\n", parameter.name, parameter.text));
    }
    digest.update([u8::from(signs)]);
    evc_runtime::digest::hexadecimal(&digest.finalize())
}

impl Head {
    /// Creates the log header for a node whose `process` was just installed. The header lists no
    /// earlier versions.
    pub fn for_new_process(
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
        // A Rust type may occur only in the state, and in no message.
        if let Some(it) = &storage.description {
            table.type_names.include(&it.type_names());
        }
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
            parameters: digest_parameters(parameters, signs),
            shape: storage.shape.unwrap_or_default(),
            details: Some(details),
        }
    }

    /// Encodes the header for the log file.
    pub fn to_bytes(&self) -> Vec<u8> {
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

    /// Decodes a header from `bytes`.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, WireError> {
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

    /// Decodes the headers of `logs`. Type names are copied from later headers to earlier ones,
    /// because a Rust type may have been named only after the first logs were written.
    pub fn read_all(logs: &[Log]) -> Result<Vec<Self>, WireError> {
        let heads = logs.iter().map(|log| Self::from_bytes(&log.head));
        let mut heads: Vec<Self> = heads.collect::<Result<_, _>>()?;
        let mut later = TypeNames::default();
        for details in heads.iter_mut().rev().filter_map(|head| head.details.as_mut()) {
            details.table.type_names.adopt_later_names(&later);
            later.clone_from(&details.table.type_names);
        }
        Ok(heads)
    }

    /// Returns the labels of the Rust types in the messages or, if the messages have none, in the
    /// state.
    pub fn rust_types(&self) -> Option<&str> {
        let in_messages = self.details.as_ref().and_then(|details| details.table.rust_types());
        in_messages.or_else(|| saved::rust_types(&self.shape))
    }

    /// Returns whether the header has the same messages as `table`, in the same order, ignoring
    /// Rust types.
    pub fn has_same_messages(&self, table: &Table) -> bool {
        let Some(details) = &self.details else { return self.messages == table.fingerprint };
        let stored = details.table.messages.iter().map(|it| (&it.header, it.evml()));
        stored.eq(table.messages.iter().map(|it| (&it.header, it.evml())))
    }

    /// Returns a conflict between the Rust types in the messages of this header and of `other`, if
    /// there is one.
    pub fn type_conflict(&self, other: &Self) -> Option<Conflict> {
        let comparison = self.details.as_ref()?.table.compare(&other.details.as_ref()?.table);
        comparison.conflicts.into_iter().find(Conflict::is_of_rust_types)
    }

    /// Returns the header's details, if they describe the parts of the state.
    pub fn details_with_description(&self) -> Option<&Details> {
        self.details.as_ref().filter(|details| !details.description.is_empty())
    }

    /// The digest of the specification's version, or [`UNKNOWN`].
    pub fn version(&self) -> u128 {
        let lines = self
            .details_with_description()
            .map(|details| details.description.get(..1).unwrap_or_default());
        let version = lines.and_then(|lines| Description::new(lines, &[]).version().ok());
        version.unwrap_or(UNKNOWN)
    }

    /// Returns whether this header and `other` come from the same version of the specification.
    pub fn has_same_version(&self, other: &Self) -> bool {
        match (self.details_with_description(), other.details_with_description()) {
            (Some(_), Some(_)) => self.version() == other.version(),
            _ => self.behaviour == other.behaviour,
        }
    }

    /// Returns whether the parameter `name` certainly has the same value in both headers. Earlier
    /// parameters that its value mentions must agree, too.
    pub fn agrees_on_parameter(&self, other: &Self, name: &str) -> bool {
        let (Some(these), Some(those)) = (&self.details, &other.details) else {
            return self.parameters == other.parameters;
        };
        let text = these.parameter_text(name);
        let named = these
            .parameters
            .iter()
            .map(|(earlier, _)| earlier)
            .take_while(|earlier| *earlier != name);
        let mut named =
            named.filter(|earlier| text.is_some_and(|text| text.contains(earlier.as_str())));
        text == those.parameter_text(name)
            && named.all(|earlier| self.agrees_on_parameter(other, earlier))
    }

    /// Returns whether both headers have the same parameter values, and agree on whether the node
    /// signs.
    pub fn has_same_parameters(&self, other: &Self) -> bool {
        let (Some(these), Some(those)) = (&self.details, &other.details) else {
            return self.parameters == other.parameters;
        };
        // Ignore a parameter that is in only one header. Programs get the whole configuration, so
        // both versions cannot be using it.
        let is_same = |(name, text): &(String, String)| {
            those.parameter_text(name).is_none_or(|it| it == text)
        };
        these.signs == those.signs && these.parameters.iter().all(is_same)
    }

    /// Iterates over the parameters that have another value in the header `now`. Formats 1 and 2 do
    /// not list them.
    pub fn changed_parameters<'h>(&'h self, now: &'h Self) -> impl Iterator<Item = &'h str> {
        let both = self.details.as_ref().zip(now.details.as_ref());
        both.into_iter().flat_map(|(these, those)| {
            let changed = these.parameters.iter().filter(|(name, text)| {
                those.parameter_text(name).is_some_and(|other| other != text)
            });
            changed.map(|(name, _)| name.as_str())
        })
    }

    /// Describes how the header `now` differs from this one, if the difference could change the
    /// effects of replaying this log's events.
    pub fn replay_difference(&self, now: &Self) -> Option<&'static str> {
        let has_messages = match (&self.details, &now.details) {
            _ if self.messages == now.messages => true,
            (Some(these), Some(those)) => these.table.compare(&those.table).is_same(),
            _ => false,
        };
        match () {
            () if !has_messages => Some("other messages"),
            () if !self.has_same_version(now) => Some("another version of the specification"),
            () if !self.has_same_parameters(now) => Some("other parameters or keys"),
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

    /// Rewrites `lines` of this header so that they use the labels that `to` has for the Rust
    /// types.
    pub fn translate_type_labels(&self, lines: &[String], to: &TypeNames) -> Vec<String> {
        lines.iter().map(|line| self.table.type_names.translate(line, to)).collect()
    }

    /// Returns the source text of the value of the parameter `name`.
    fn parameter_text(&self, name: &str) -> Option<&str> {
        self.parameters.iter().find(|(known, _)| known == name).map(|(_, text)| text.as_str())
    }
}
