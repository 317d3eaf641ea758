//! Runs in which nodes are upgraded from an older version to this one.
//!
//! The classes of this specification range over all events of a location, including the events that
//! the old version has handled. That is exact for the classes that both versions have. The other
//! classes differ in two ways: they produce nothing at the events of the old version, and at the
//! takeover their states get the values that the new process has. A class that replaces a class of
//! the old version does produce at the boot event, so that claims cover the values with which a new
//! node begins.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::Span;
use evc_hir::DefId;
use evc_runtime::Value;

/// The values of states, by the span of their `State` or `Memory`.
pub type States = Arc<BTreeMap<Span, Value>>;

/// The facts about an upgrade that a trace lacks. Events have their numbers in the trace.
#[derive(Clone, Debug, Default)]
pub struct Upgrade {
    /// The classes that the old version lacks, or has in another form.
    pub changed: BTreeSet<DefId>,
    /// The classes in `changed` that the old version has in another form.
    pub altered: BTreeSet<DefId>,
    /// The records that no process has handled, which do not count as events.
    pub unhandled: BTreeSet<u64>,
    /// The node's states at each takeover, by the number of the first record after it.
    pub takeovers: BTreeMap<u64, States>,
}

/// The point in a location's history at which the new version takes over.
#[derive(Clone, Debug)]
pub(crate) struct Takeover {
    /// The number of the events before it.
    pub place: usize,
    pub states: States,
}
