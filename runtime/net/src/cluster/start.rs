//! How a node starts: for the first time, or from the state in which it ended.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::path::Path;

use evc_runtime::{Loc, Process, Schema};
use evc_store::Notes;
use tokio::time::Instant;

use crate::cluster::stop::Stopping;
use crate::directory::Directory;
use crate::journal::restart_notes::RestartNotes;
use crate::journal::restore::Restorer;
use crate::journal::snapshot::{MessageCounts, Timer};
use crate::journal::{self, DataError, Journal, Reopened};
use crate::node::actions::after;
use crate::node::timers::{Delayed, Queues};
use crate::transport::handshake::MessageId;
use crate::versions::lineage::Lineage;

/// The state in which a node starts.
pub(crate) struct Start<P: Process> {
    pub process: Option<P>,
    /// The next message that it receives from itself.
    pub message_id: MessageId,
    /// How many events there have been.
    pub events: u64,
    pub queues: Queues<P::Msg>,
    pub counts: MessageCounts,
    /// Whether it has handled events before, and goes on with the same version and parameters.
    pub has_restarted: bool,
    /// Its initial messages that it has not handled.
    pub first: Vec<P::Msg>,
    /// Its journal, if it has a data folder.
    pub journal: Option<Journal<P::Msg>>,
    /// The states and messages that clients in this program have to restore.
    pub recovery: ClientRecovery<P::Msg>,
    /// The versions in its folder, and the writer of its agreements.
    pub lineage: Option<(Lineage, Notes)>,
    /// The data by which it and its peers recognise old copies, if it has a data folder.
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
    /// Starts for the first time, without a data folder.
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
        directory: &Directory,
        is_founder: bool,
        stopping: Stopping,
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
        } = journal::open(folder, restorer, directory, is_founder, stopping)?;
        let now = Instant::now();
        let timers = snapshot.timers.into_iter().map(|(number, Timer { due, to, msg, sent })| {
            // The time in which the node did not run does not count.
            let due = after(now, due.saturating_sub(snapshot.age));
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
