//! The admission of a node: whether its peers accept it.
//!
//! A node with a data folder is *admitted* after its `inquiry`, and handles nothing before. It is
//! *excluded* when a peer shows that the node has lost its state, or is retired. Then it marks its
//! folder, and neither handles nor sends a message again, in this start or a later one.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use evc_store::Note;
use tokio::sync::SetOnce;
use tracing::{error, warn};

use crate::cluster::stop::Stopping;
use crate::config::Config;
use crate::journal::note_writer::NoteWriter;
use crate::journal::starts::Starts;
use crate::report::counters::Counters;
use crate::report::observe::{DialError, Reporter};
use crate::report::readiness::Unready;
use crate::transport::handshake::RETIRED;

/// The data folder of a node.
pub(crate) struct DataFolder {
    pub path: PathBuf,
    pub note_writer: NoteWriter,
    pub starts: Starts,
    /// Why all peers have to confirm the folder, and the new content of its note `origin`.
    pub unconfirmed: Option<(Unconfirmed, Vec<u8>)>,
    /// The reason for which an earlier start was excluded.
    pub refusal: Option<String>,
}

/// A reason for which a node waits for all its peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unconfirmed {
    /// The folder is a copy, so it may be an old one.
    Copy,
    /// The folder of a founder is new, so it may replace a lost one.
    New,
}

/// The admission state of one node.
pub(crate) struct Admission {
    at: Loc,
    counters: Arc<Counters>,
    folder: Option<DataFolder>,
    /// The number of peers that must report a lost state before the node is excluded.
    witnesses_needed: usize,
    answers: Mutex<Answers>,
    admitted: Arc<SetOnce<()>>,
    exclusion: SetOnce<()>,
}

#[derive(Default)]
struct Answers {
    /// For each peer that has answered the last handshake, whether it has accepted the node.
    accepts: BTreeMap<Loc, bool>,
    /// The retired peers. Their links go on dialling for a moment, and those answers do not count.
    retired: BTreeSet<Loc>,
    /// The peers that have reported that the node has lost its state.
    witnesses: BTreeSet<Loc>,
    /// The reason for the node's exclusion, as soon as there are enough witnesses.
    exclusion_reason: Option<String>,
}

impl Admission {
    /// The admission state of a node that starts.
    pub fn new(config: &Config, reporter: &Reporter, folder: Option<DataFolder>) -> Self {
        // Nodes that sign may lie. Fewer than a third of them do, and their reports alone must not
        // exclude an honest node.
        let signs =
            config.signers.iter().any(|signer| config.internal().any(|it| it == signer.loc));
        let liars_max = if signs { config.internal().count().saturating_sub(1) / 3 } else { 0 };
        let admission = Self {
            at: reporter.at,
            counters: Arc::clone(&reporter.counters),
            admitted: Arc::new(SetOnce::new_with(folder.is_none().then_some(()))),
            folder,
            witnesses_needed: liars_max + 1,
            answers: Mutex::default(),
            exclusion: SetOnce::new(),
        };
        if let Some(folder) = &admission.folder {
            admission.counters.readiness().set(Unready::Unconfirmed, true);
            folder.refusal.iter().for_each(|reason| admission.exclude(reason));
        }
        admission
    }

    /// The node's data folder, if it has one.
    pub fn folder(&self) -> Option<&DataFolder> {
        self.folder.as_ref()
    }

    /// The starts of the node, if it has a data folder.
    pub fn starts(&self) -> Option<&Starts> {
        self.folder().map(|folder| &folder.starts)
    }

    /// The signal of the node's admission.
    pub fn admitted(&self) -> Arc<SetOnce<()>> {
        Arc::clone(&self.admitted)
    }

    /// Waits for the node's admission; `false` if the node is excluded or stopped first.
    pub async fn wait_until_admitted(&self, stopping: &mut Stopping) -> bool {
        tokio::select! {
            biased;
            () = self.exclusion() => false,
            () = self.admitted.wait() => true,
            () = stopping.wait() => false,
        }
    }

    #[inline]
    pub fn is_excluded(&self) -> bool {
        self.exclusion.initialized()
    }

    /// Waits until the node is excluded.
    pub async fn exclusion(&self) {
        self.exclusion.wait().await;
    }

    /// Ends the inquiry: admits the node, unless its peers have excluded it.
    pub async fn admit(&self) {
        // The time for the inquiry may have ended while the note of the refusal was being written.
        if let Some(reason) = self.answers().exclusion_reason.as_deref() {
            return self.exclude(reason);
        }
        if let Some(DataFolder { unconfirmed: Some((_, origin)), note_writer, .. }) = &self.folder
            && let Err(error) = note_writer.write(Note::Origin, origin.clone()).await
        {
            warn!(
                "{}: cannot record that its folder is confirmed, so its next start waits for all \
                 peers again: {error}",
                self.at
            );
        }
        self.counters.readiness().set(Unready::Unconfirmed, false);
        self.admitted.set(()).expect("a start has one inquiry");
    }

    /// Records the result of a handshake with a peer.
    pub async fn record_handshake(&self, peer: Loc, result: Result<(), &DialError>) {
        let refusal = match result {
            Err(DialError::Handshake(error)) if !error.is_passing() => Some(error),
            Ok(()) | Err(_) => None,
        };
        let lost_state = refusal.and_then(|error| error.lost_state());
        let reason = {
            let mut answers = self.answers();
            if (result.is_ok() || refusal.is_some()) && !answers.retired.contains(&peer) {
                answers.accepts.insert(peer, result.is_ok());
            } else {
                answers.accepts.remove(&peer);
            }
            self.update_readiness(&answers);
            let Some(lost_state) = lost_state else { return };
            answers.witnesses.insert(peer);
            if answers.witnesses.len() < self.witnesses_needed {
                return;
            }
            answers.exclusion_reason.insert(format!("`{peer}` shows that {lost_state}")).clone()
        };
        // The note is written first, so a node that has reported its exclusion cannot forget it.
        if let Some(folder) = self.folder.as_ref().filter(|_| !self.is_excluded())
            && let Err(error) = folder.note_writer.write(Note::Refusal, reason.clone().into()).await
        {
            error!("{}: cannot mark its folder as refused: {error}", self.at);
        }
        self.exclude(&reason);
    }

    /// Forgets the answer of a peer that is retired.
    pub fn forget(&self, peer: Loc) {
        let mut answers = self.answers();
        answers.retired.insert(peer);
        answers.accepts.remove(&peer);
        self.update_readiness(&answers);
    }

    /// Updates the readiness by a majority of the answers. One peer with a wrong configuration
    /// refuses all other nodes, and these have to stay ready.
    fn update_readiness(&self, answers: &Answers) {
        let accepting = answers.accepts.values().filter(|accepts| **accepts).count();
        self.counters.readiness().set(Unready::Refused, 2 * accepting < answers.accepts.len());
    }

    fn answers(&self) -> MutexGuard<'_, Answers> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Excludes the node, and reports that once.
    fn exclude(&self, reason: &str) {
        if self.exclusion.set(()).is_ok() {
            let readiness = self.counters.readiness();
            let is_retired = reason.contains(RETIRED);
            readiness.set(if is_retired { Unready::Retired } else { Unready::LostState }, true);
            readiness.set(Unready::Unconfirmed, false);
            let remedy = self.folder.iter().filter(|_| !is_retired).map(|folder| {
                let mark = folder.path.join(Note::Refusal.name());
                format!(
                    ". If the folder of that peer was the wrong one, remove `{}`",
                    mark.display()
                )
            });
            error!("{}: handles no messages: {reason}{}", self.at, remedy.collect::<String>());
        }
    }
}
