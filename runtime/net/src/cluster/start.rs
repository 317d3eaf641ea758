//! How a node starts: for the first time, or from the state in which it ended.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::path::Path;

use evc_runtime::{Loc, Process, Schema};
use evc_store::{Disk, Notes};
use tokio::time::Instant;

use crate::actions::after;
use crate::directory::Directory;
use crate::handshake::MessageId;
use crate::journal::credentials::Credentials;
use crate::journal::past::{Contacts, Timer};
use crate::journal::restore::Restorer;
use crate::journal::{self, DataError, Journal, Reopened};
use crate::lineage::Lineage;
use crate::timers::{Delayed, Queues};

/// The state in which a node starts.
pub(crate) struct Start<P: Process> {
    pub process: Option<P>,
    /// The next message that it receives from itself.
    pub message_id: MessageId,
    /// How many events there have been.
    pub events: u64,
    pub queues: Queues<P::Msg>,
    pub contacts: Contacts,
    /// Its initial messages that it has not handled.
    pub first: Vec<P::Msg>,
    /// Its journal, if it has a data folder.
    pub journal: Option<Journal<P::Msg>>,
    /// The states and messages that clients in this program have to restore.
    pub forgotten: Forgotten<P::Msg>,
    /// The versions in its folder, and the writer of its agreements.
    pub lineage: Option<(Lineage, Notes<Disk>)>,
    /// The data by which it and its peers recognise old copies, if it has a data folder.
    pub credentials: Option<Credentials>,
}

/// The data that clients in this program have to restore: their last states, and the messages since
/// then.
pub(crate) struct Forgotten<M> {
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
            contacts: Contacts::default(),
            first,
            journal: None,
            forgotten: Forgotten { has_run: false, sent, states, messages },
            lineage: None,
            credentials: None,
        }
    }

    /// Goes on where the node ended, if it has run before.
    ///
    /// # Errors
    /// If its folder cannot be used.
    pub fn open<S: Schema<Msg = P::Msg>>(
        folder: &Path,
        restorer: Restorer<'_, P, S>,
        first: Vec<P::Msg>,
        directory: &Directory,
        is_founder: bool,
    ) -> Result<Self, DataError> {
        let Reopened { journal, past, run, is_new, lineage, notes, credentials } =
            journal::open(folder, restorer, directory, is_founder)?;
        let now = Instant::now();
        let timers = past.timers.into_iter().map(|(number, Timer { due, to, msg, sent })| {
            // The time in which the node did not run does not count.
            let due = after(now, due.saturating_sub(past.age));
            Reverse(Delayed { due, number, to, msg, sent })
        });
        let sent = past.contacts.sent.clone();
        let own = past.own;
        let delayed = timers.collect();
        let delays = past.delays;
        Ok(Self {
            process: Some(past.process),
            message_id: MessageId { run, number: past.received },
            events: past.events,
            queues: Queues { own, delayed, delays, ..Queues::new() },
            first: first.into_iter().skip(past.contacts.initial).collect(),
            contacts: past.contacts,
            journal: Some(journal),
            forgotten: Forgotten {
                has_run: !is_new,
                sent,
                states: past.clients,
                messages: past.outputs,
            },
            lineage: Some((lineage, notes)),
            credentials: Some(credentials),
        })
    }
}
