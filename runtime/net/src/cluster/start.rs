//! The starting state of a node, which is either fresh or recovered from its data folder.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::path::Path;

use evc_runtime::{Loc, Process, Schema};
use evc_store::Notes;
use tokio::time::Instant;

use crate::handshake::MessageId;
use crate::journal::restart_notes::RestartNotes;
use crate::journal::restore::Restorer;
use crate::journal::snapshot::{MessageCounts, Timer, Unacknowledged};
use crate::journal::{self, DataError, Journal, Opening, Reopened};
use crate::node::actions::instant_after;
use crate::node::timers::{Delayed, Queues};
use crate::versions::lineage::Lineage;

/// The state in which a node starts.
pub(crate) struct Start<P: Process> {
    pub process: Option<P>,
    /// The ID of the next message that the node receives from itself.
    pub message_id: MessageId,
    /// The number of events that the node has handled so far.
    pub events: u64,
    pub queues: Queues<P::Msg>,
    pub counts: MessageCounts,
    /// The messages that its reliable links have to send again.
    pub unacknowledged: BTreeMap<Loc, Unacknowledged<P::Msg>>,
    /// Whether the node has handled events before, and continues with the same version and
    /// parameters.
    pub has_restarted: bool,
    /// The initial messages that the node has not handled yet.
    pub first: Vec<P::Msg>,
    /// Its journal, if it has a data folder.
    pub journal: Option<Journal<P::Msg>>,
    /// The states and messages that clients in this program have to restore.
    pub recovery: ClientRecovery<P::Msg>,
    /// The versions recorded in the data folder, and the writer that stores the node's upgrade
    /// agreements.
    pub lineage: Option<(Lineage, Notes)>,
    /// The data with which the node and its peers detect stale copies of data folders, if the node
    /// has a data folder.
    pub restart_notes: Option<RestartNotes>,
}

/// The data that clients in this program have to restore: their last states, and the messages since
/// then.
pub(crate) struct ClientRecovery<M> {
    /// Whether the node has run before.
    pub has_run: bool,
    /// How many messages the node had sent to each location before it started.
    pub sent: BTreeMap<Loc, u64>,
    pub states: BTreeMap<Loc, Vec<u8>>,
    pub messages: BTreeMap<Loc, VecDeque<M>>,
}

impl<P: Process> Start<P> {
    /// Returns the state of a node that starts for the first time, without a data folder.
    pub fn new(process: Option<P>, first: Vec<P::Msg>, message_id: MessageId) -> Self {
        let sent = BTreeMap::new();
        let states = BTreeMap::new();
        let messages = BTreeMap::new();
        Self {
            process,
            message_id,
            events: 0,
            queues: Queues::new(),
            counts: MessageCounts::default(),
            unacknowledged: BTreeMap::new(),
            has_restarted: false,
            first,
            journal: None,
            recovery: ClientRecovery { has_run: false, sent, states, messages },
            lineage: None,
            restart_notes: None,
        }
    }

    /// Recovers the node from its data folder, or creates the folder.
    ///
    /// # Errors
    /// If its folder cannot be used.
    pub fn open<S: Schema<Msg = P::Msg>>(
        folder: &Path,
        restorer: Restorer<'_, P, S>,
        first: Vec<P::Msg>,
        opening: Opening<'_>,
    ) -> Result<Self, DataError> {
        let Reopened {
            journal,
            snapshot,
            run,
            is_new,
            has_taken_over,
            lineage,
            notes,
            restart_notes,
        } = journal::open_and_recover(folder, restorer, opening)?;
        let now = Instant::now();
        let timers = snapshot.timers.into_iter().map(|(number, Timer { due, to, msg, sent })| {
            // The time during which the node was down does not count towards a timer.
            let due = instant_after(now, due.saturating_sub(snapshot.age));
            Reverse(Delayed { due, number, to, msg, sent })
        });
        let sent = snapshot.counts.sent.clone();
        let own = snapshot.own;
        let delayed = timers.collect();
        let delays = snapshot.delays;
        Ok(Self {
            process: Some(snapshot.process),
            message_id: MessageId { run, number: snapshot.received },
            events: snapshot.events,
            queues: Queues { own, delayed, delays, ..Queues::new() },
            first: first.into_iter().skip(snapshot.counts.initial).collect(),
            has_restarted: snapshot.events > 0 && !has_taken_over,
            counts: snapshot.counts,
            unacknowledged: snapshot.unacknowledged,
            journal: Some(journal),
            recovery: ClientRecovery {
                has_run: !is_new,
                sent,
                states: snapshot.clients,
                messages: snapshot.outputs,
            },
            lineage: Some((lineage, notes)),
            restart_notes: Some(restart_notes),
        })
    }
}
