//! Runs in which nodes turn from an older version to this one.
//!
//! The classes of this text range over all events of a location, also those that the old version
//! has handled. That is exact for the classes that both versions have. For the others, two things
//! differ: they produce nothing at the events of the old version, and at the takeover their states
//! get the values that the new process has. A class that replaces one of the old version does
//! produce at the boot event, so that claims cover the values with which a new node begins.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::Span;
use evc_hir::DefId;
use evc_runtime::Value;

/// The values of states, by the places of their `State` or `Memory`.
pub type States = Arc<BTreeMap<Span, Value>>;

/// The facts about an upgrade that a trace lacks. Events have their numbers in the trace.
#[derive(Clone, Debug, Default)]
pub struct Upgrade {
    /// The classes that the old version lacks, or has in another form.
    pub changed: BTreeSet<DefId>,
    /// Those of them that it has in another form.
    pub altered: BTreeSet<DefId>,
    /// The records that no process has handled, and that are no events.
    pub unhandled: BTreeSet<u64>,
    /// The takeovers: the node's states at each, by the number of the record that follows it.
    pub takeovers: BTreeMap<u64, States>,
}

/// The takeover in the history of a location.
#[derive(Clone, Debug)]
pub(crate) struct Takeover {
    /// The number of the events before it.
    pub place: usize,
    pub states: States,
}
