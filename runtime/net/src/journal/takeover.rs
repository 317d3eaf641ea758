//! Loads a stored state into a process. The [rules for upgrades](evc_runtime::upgrade) apply if the
//! state was written by another version or with other parameters; otherwise it is used as it is.

use std::collections::BTreeSet;
use std::fmt;

use evc_runtime::takeover::Takeover;
use evc_runtime::upgrade::{Change, Codec, Description, Plan};
use evc_runtime::value::Msg;
use evc_runtime::wire::Reader;
use evc_runtime::{Header, Process, Schema, SchemaError};

use crate::journal::error::DataError;
use crate::journal::head::Head;
use crate::journal::snapshot::{Snapshot, Stored};

/// The report of a takeover, in which a stored state is migrated to another version or other
/// parameters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The name or a description of the version that wrote the state.
    pub from: String,
    /// How many events the old version has replayed.
    pub repeated: u64,
    /// How each part of the state has changed.
    pub changes: Vec<Change>,
    /// The classes that act only at a node's first event, which this node is already past. Empty if
    /// the specification reacts to the takeover instead.
    pub missed: Vec<String>,
}

impl Report {
    /// Returns a warning for each class that has missed the node's first event.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        self.missed.iter().map(|class| {
            format!(
                "`{class}` acts at the first event, which this node has already handled; to act \
                 after a takeover, declare `input upgraded, ``evc upgraded`` : Unit`"
            )
        })
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "takes over from {}: ", self.from)?;
        match self.repeated {
            0 => {}
            1 => f.write_str("1 event repeated; ")?,
            events => write!(f, "{events} events repeated; ")?,
        }
        // The takeover has succeeded, so the conditions of its changes are no longer reported.
        let done = self.changes.iter().filter_map(|change| match change {
            Change::Gone(part) => Some(Change::Dropped(part.clone())),
            Change::Narrowed { .. } => None,
            Change::Grown { part, growth } if growth.filled.is_empty() => {
                Some(Change::Kept(part.clone()))
            }
            change => Some(change.clone()),
        });
        f.write_str(&Change::summary(&done.collect::<Vec<_>>()))
    }
}

/// The node into which a stored state is loaded.
pub(super) struct Successor<'h, S> {
    pub folder: &'h str,
    /// The log header that describes the node.
    pub head: &'h Head,
    pub schema: &'h S,
    /// The parts of the state that may be dropped.
    pub drop: &'h [String],
    /// The codecs of the version that `--from` names.
    pub codecs: &'h [Codec],
}

/// The version and parameters with which a stored state was written.
pub(super) struct StateOrigin {
    pub head: Head,
    /// Whether the state was written by the same version that loads it.
    pub is_same_version: bool,
    /// Whether the writer is known to have had the parameters that `head` lists.
    pub knows_parameters: bool,
}

/// A snapshot, with the report of a takeover if one was needed.
pub(super) type Loaded<P> = (Snapshot<P, <P as Process>::Msg>, Option<Report>);

impl<S: Schema> Successor<'_, S> {
    /// Loads the encoded `state` into a freshly installed `process`, and migrates it if `origin`
    /// differs from this version.
    pub fn load_state<P: Process<Msg = S::Msg>>(
        &self,
        origin: &StateOrigin,
        state: &[u8],
        mut process: P,
    ) -> Result<Loaded<P>, DataError> {
        let unreadable = |error| DataError::unreadable(self.folder, error);
        let mut stored = Stored::from_bytes(state).map_err(unreadable)?;
        if !origin.is_same_version {
            // One `evc upgraded` message is enough, and only a version that declares it gets one.
            stored.own.retain(|msg| msg.header != Header::upgraded());
        }
        let mut reasons = self.explain_message_mismatches(origin, &stored);
        let mut report = None;
        if self.needs_upgrade_rules(origin) {
            match self.migrate_state(origin, stored.process, &mut process) {
                Ok(done) => report = Some(done),
                Err(refusals) => drop(reasons.splice(..0, refusals)),
            }
        } else {
            let mut input = Reader::trusting(stored.process);
            process.restore(&mut input).and_then(|()| input.finish()).map_err(unreadable)?;
        }
        if !reasons.is_empty() {
            return Err(DataError::Refused { folder: self.folder.to_owned(), reasons });
        }
        let mut snapshot =
            stored.convert_with(process, |msg| self.convert_message(origin, &msg).ok());
        if let Some(report) = &mut report
            && !origin.is_same_version
            && let Ok(msg) = self.schema.message(&Header::upgraded(), &evc_runtime::Value::Unit)
        {
            snapshot.own.push_front(msg);
            report.missed.clear();
        }
        Ok((snapshot, report))
    }

    /// Returns whether the stored bytes could mean something else in this version, so that the
    /// upgrade rules must be applied. If a header has no description, no rules apply, and the
    /// caller has compared the shapes.
    fn needs_upgrade_rules(&self, origin: &StateOrigin) -> bool {
        let (Some(old), Some(new)) =
            (origin.head.details_with_description(), self.head.details_with_description())
        else {
            return false;
        };
        let parts = |lines: &[String]| {
            let is_part = |line: &&String| {
                !["  from ", "data ", "first "].iter().any(|word| line.starts_with(word))
            };
            lines.iter().filter(is_part).cloned().collect::<Vec<_>>()
        };
        let names = &new.table.type_names;
        !(origin.is_same_version
            && origin.knows_parameters
            && origin.head.has_same_parameters(self.head)
            && old.translate_type_labels(&origin.head.shape, names) == self.head.shape
            && parts(&old.translate_type_labels(&old.description, names))
                == parts(&new.description))
    }

    /// Migrates the encoded `state` into `process` by the upgrade rules. Returns a report, or the
    /// reasons why the state is rejected.
    fn migrate_state(
        &self,
        origin: &StateOrigin,
        state: &[u8],
        process: &mut impl Process,
    ) -> Result<Report, Vec<String>> {
        let details = origin
            .head
            .details_with_description()
            .expect("`needs_upgrade_rules` has found both descriptions");
        let new = process
            .storage()
            .description
            .expect("`needs_upgrade_rules` has found both descriptions");
        let codecs = self.codecs.iter().chain(&new.codecs).cloned().collect();
        let mut old = Description { lines: Vec::new(), codecs };
        old.lines = details.translate_type_labels(&details.description, &old.type_names());
        let old = old.layout().map_err(|problem| vec![format!("in the old version, {problem}")])?;
        let new = new.layout().map_err(|problem| vec![format!("in this version, {problem}")])?;
        let plan = Plan::new(&old, &new, self.drop);
        let takeover = Takeover {
            plan: &plan,
            initial: origin.knows_parameters.then_some(&details.initial[..]),
            is_unchanged: &|name| {
                origin.knows_parameters && origin.head.agrees_on_parameter(self.head, name)
            },
        };
        match takeover.apply(state, process) {
            Ok(()) => {
                let missed = plan.missed().map(str::to_owned).collect();
                Ok(Report { changes: plan.changes(), missed, ..Report::default() })
            }
            Err(refusals) => Err(refusals.iter().map(ToString::to_string).collect()),
        }
    }

    /// Converts a stored message to a message of this version, or says why it does not fit.
    fn convert_message(&self, origin: &StateOrigin, msg: &Msg) -> Result<S::Msg, Mismatch> {
        if msg.header == Header::boot() {
            return Ok(self.schema.boot());
        }
        // The message is stored as a value, so the bytes of Rust types do not matter.
        let declared =
            |head: &Head| Some(head.details.as_ref()?.table.find(&msg.header)?.evml().to_owned());
        let old = declared(&origin.head);
        let new = declared(self.head);
        let crossed = match (&origin.head.details, &self.head.details) {
            (Some(from), Some(to)) if old.is_some() && new.is_some() && old != new => {
                let crossing = from.table.crossing(&msg.header, &to.table).ok_or(Mismatch::Body)?;
                Some(crossing.value(&msg.body).ok_or(Mismatch::Value)?)
            }
            _ => None,
        };
        match self.schema.message(&msg.header, crossed.as_ref().unwrap_or(&msg.body)) {
            Ok(read) => Ok(self.schema.mark(read, msg.authentic)),
            Err(SchemaError::UnknownHeader(_)) => Err(Mismatch::Gone),
            Err(SchemaError::BodyType { .. }) => Err(Mismatch::Body),
        }
    }

    /// Returns an explanation for each pending message in `stored` that this version cannot read.
    /// An output that this version no longer declares is not an error: clients just do not receive
    /// it.
    fn explain_message_mismatches(&self, origin: &StateOrigin, stored: &Stored<'_>) -> Vec<String> {
        let timers = stored.timers.values().map(|timer| ("a pending timer carries", &timer.msg));
        let own = stored.own.iter().map(|msg| ("the node has sent itself", msg));
        let outputs = stored.outputs.values().flatten().map(|msg| (OUTPUT, msg));
        let reasons = timers.chain(own).chain(outputs).filter_map(|(what, msg)| {
            let table = origin.head.details.as_ref().map(|details| &details.table);
            let declaration = table.and_then(|table| table.find(&msg.header));
            let name = declaration.map_or_else(|| msg.header.to_string(), ToString::to_string);
            let why = match self.convert_message(origin, msg).err()? {
                Mismatch::Gone if what == OUTPUT => return None,
                Mismatch::Gone => "does not have. Keep the message for one more version",
                Mismatch::Value => {
                    "cannot read: it lacks a constructor or field. Keep that for one more version"
                }
                Mismatch::Body => "has with another body. Declare a second message beside it",
            };
            Some(format!("{what} `{name}`, which this version {why}"))
        });
        reasons.collect::<BTreeSet<_>>().into_iter().collect()
    }
}

/// The start of the error text for a stored output that this version cannot read.
const OUTPUT: &str = "a client in the program may still need";

/// Why a stored message does not fit a version.
enum Mismatch {
    Gone,
    Body,
    /// The type of the body has shrunk, and cannot express the stored value.
    Value,
}
