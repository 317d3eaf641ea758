//! Tracks whether the peers of a node admit it or exclude it.
//!
//! A node is *admitted* after its `inquiry`, and handles nothing before. It is *excluded* when a
//! peer shows that the node has lost its state, or is retired. Then it neither handles nor sends a
//! message again. If its data folder has a state, it marks that folder for its later starts.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use evc_store::Note;
use tokio::sync::SetOnce;
use tracing::{error, warn};

use crate::config::Config;
use crate::handshake::RETIRED;
use crate::note_writer::NoteWriter;
use crate::report::counters::Counters;
use crate::report::observe::{DialError, Reporter};
use crate::report::readiness::Unready;
use crate::starts::Starts;
use crate::stop::Stopping;

/// The data folder of a node.
pub(crate) struct DataFolder {
    pub path: PathBuf,
    pub note_writer: NoteWriter,
    pub starts: Starts,
    /// Why all peers must confirm the data folder, and the content to write to its file `origin`
    /// once they have.
    pub unconfirmed: Option<(Unconfirmed, Vec<u8>)>,
    /// The reason why the node was excluded in an earlier start.
    pub refusal: Option<String>,
}

/// The reason why a node waits until all its peers have confirmed its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unconfirmed {
    /// The folder is a copy, so it may be an old one.
    Copy,
    /// The folder of a founder is new, so it may replace a lost one.
    Founder,
    /// A node with a closed directory has no state, in memory or in a new folder. It may have had
    /// one before.
    New,
}

/// How a starting node asks its peers whether it has lost state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Inquiry {
    /// The node does not ask, because it cannot lose state, or may do so.
    None,
    /// The node asks each peer once, and goes on without those that are down.
    Once,
    /// The node waits for all peers, for this reason.
    All(Unconfirmed),
}

/// The admission state of one node.
pub(crate) struct Admission {
    at: Loc,
    counters: Arc<Counters>,
    folder: Option<DataFolder>,
    /// The starts of a node without a data folder.
    single_start: Starts,
    inquiry: Inquiry,
    /// The number of peers that must report a lost state before the node is excluded.
    witnesses_needed: usize,
    answers: Mutex<Answers>,
    admitted: Arc<SetOnce<()>>,
    exclusion: SetOnce<String>,
}

#[derive(Default)]
struct Answers {
    /// For each peer that has answered the last handshake, whether it has accepted the node.
    accepts: BTreeMap<Loc, bool>,
    /// The retired peers. Their links keep dialling for a moment, and their answers are ignored.
    retired: BTreeSet<Loc>,
    /// The peers that have reported that the node has lost its state.
    witnesses: BTreeSet<Loc>,
    /// The reason for the node's exclusion, as soon as there are enough witnesses.
    exclusion_reason: Option<String>,
}

/// Returns how many nodes of `config` may be Byzantine: fewer than a third, if nodes sign their
/// messages.
pub(crate) fn liars_max(config: &Config) -> usize {
    let is_node = |loc| config.internal().any(|node| node == loc);
    let signs = config.signers.iter().any(|signer| is_node(signer.loc));
    if signs { config.internal().count().saturating_sub(1) / 3 } else { 0 }
}

impl Admission {
    /// Creates the admission state of a starting node.
    pub fn new(
        config: &Config,
        reporter: &Reporter,
        folder: Option<DataFolder>,
        has_process: bool,
    ) -> Self {
        let inquiry = match &folder {
            Some(DataFolder { unconfirmed: Some((reason, _)), .. }) => Inquiry::All(*reason),
            Some(_) => Inquiry::Once,
            None if !has_process || config.forgetful.contains(&reporter.at) => Inquiry::None,
            None => Inquiry::All(Unconfirmed::New),
        };
        let admission = Self {
            at: reporter.at,
            counters: Arc::clone(&reporter.counters),
            admitted: Arc::new(SetOnce::new_with((inquiry == Inquiry::None).then_some(()))),
            folder,
            single_start: Starts::single(),
            inquiry,
            // The reports of Byzantine nodes alone must not exclude an honest one.
            witnesses_needed: liars_max(config) + 1,
            answers: Mutex::default(),
            exclusion: SetOnce::new(),
        };
        admission.counters.readiness().set(Unready::Unconfirmed, inquiry != Inquiry::None);
        if let Some(reason) = admission.folder().and_then(|folder| folder.refusal.as_ref()) {
            admission.exclude(reason);
        }
        admission
    }

    /// The node's data folder, if it has one.
    pub fn folder(&self) -> Option<&DataFolder> {
        self.folder.as_ref()
    }

    /// Returns the record of the node's starts.
    pub fn starts(&self) -> &Starts {
        self.folder().map_or(&self.single_start, |folder| &folder.starts)
    }

    /// How the node asks its peers.
    pub fn inquiry(&self) -> Inquiry {
        self.inquiry
    }

    /// Returns whether the node starts without a state, and its peers have not admitted it yet. If
    /// they exclude it, it has nothing to keep, and its program ends.
    pub fn is_new(&self) -> bool {
        self.inquiry == Inquiry::All(Unconfirmed::New) && !self.admitted.initialized()
    }

    /// Returns why the node is excluded, if it is.
    pub fn exclusion_reason(&self) -> Option<&str> {
        self.exclusion.get().map(String::as_str)
    }

    /// Returns a cell that is set when the node is admitted.
    pub fn admission_signal(&self) -> Arc<SetOnce<()>> {
        Arc::clone(&self.admitted)
    }

    /// Waits for the node's admission; `false` if the node is excluded or stopped first.
    pub async fn wait_until_admitted(&self, stopping: &mut Stopping) -> bool {
        tokio::select! {
            biased;
            () = self.wait_until_excluded() => false,
            () = self.admitted.wait() => true,
            () = stopping.wait() => false,
        }
    }

    #[inline]
    pub fn is_excluded(&self) -> bool {
        self.exclusion.initialized()
    }

    /// Waits until the node is excluded.
    pub async fn wait_until_excluded(&self) {
        self.exclusion.wait().await;
    }

    /// Admits the node at the end of its start-up inquiry, unless its peers have excluded it.
    pub async fn admit(&self) {
        // The inquiry may have timed out while the refusal was still being written to the data
        // folder.
        if let Some(reason) = self.lock_answers().exclusion_reason.as_deref() {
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

    /// Records the `result` of a handshake with `peer`, and excludes the node once enough peers
    /// have reported that it lost its state.
    pub async fn record_handshake(&self, peer: Loc, result: Result<(), &DialError>) {
        let refusal = match result {
            Err(DialError::Handshake(error)) if !error.is_passing() => Some(error),
            Ok(()) | Err(_) => None,
        };
        let lost_state = refusal.and_then(|error| error.lost_state_reason());
        let reason = {
            let mut answers = self.lock_answers();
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
        if !self.is_excluded()
            && !self.is_new()
            && let Some(folder) = self.folder.as_ref()
            && let Err(error) = folder.note_writer.write(Note::Refusal, reason.clone().into()).await
        {
            error!("{}: cannot mark its folder as refused: {error}", self.at);
        }
        self.exclude(&reason);
    }

    /// Forgets the answer of the retired `peer`, and ignores its later answers.
    pub fn forget_retired_peer(&self, peer: Loc) {
        let mut answers = self.lock_answers();
        answers.retired.insert(peer);
        answers.accepts.remove(&peer);
        self.update_readiness(&answers);
    }

    /// Marks the node as not ready if a majority of the peers that answered have rejected it. A
    /// majority is needed because one misconfigured peer rejects all other nodes, which must stay
    /// ready.
    fn update_readiness(&self, answers: &Answers) {
        let accepting = answers.accepts.values().filter(|accepts| **accepts).count();
        self.counters.readiness().set(Unready::Refused, 2 * accepting < answers.accepts.len());
    }

    fn lock_answers(&self) -> MutexGuard<'_, Answers> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Excludes the node, and reports that once.
    fn exclude(&self, reason: &str) {
        if self.exclusion.set(reason.to_owned()).is_ok() {
            let readiness = self.counters.readiness();
            let is_retired = reason.contains(RETIRED);
            readiness.set(if is_retired { Unready::Retired } else { Unready::LostState }, true);
            readiness.set(Unready::Unconfirmed, false);
            if self.is_new() {
                // The error with which the program ends has the reason.
                return;
            }
            let remedy = match self.folder.as_ref() {
                Some(folder) if !is_retired => {
                    let mark = folder.path.join(Note::Refusal.name());
                    format!(
                        ". If the folder of that peer was the wrong one, remove `{}`",
                        mark.display()
                    )
                }
                _ => String::new(),
            };
            error!("{}: handles no messages: {reason}{remedy}", self.at);
        }
    }
}
