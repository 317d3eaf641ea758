//! The standing of a node: whether its peers accept it.
//!
//! A node with a data folder is *admitted* after its `inquiry`, and handles nothing before. It is
//! *excluded* when a peer shows that it has forgotten what it did, or is retired. Then it marks its
//! folder, and neither handles nor sends a message again, in this start or a later one.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use evc_store::Note;
use tokio::sync::SetOnce;
use tracing::{error, warn};

use crate::config::Config;
use crate::counters::Counters;
use crate::handshake::RETIRED;
use crate::notebook::Notebook;
use crate::observe::{DialError, Watch};
use crate::readiness::Unready;
use crate::starts::Starts;
use crate::stop::Stopping;

/// The data folder of a node.
pub(crate) struct OwnFolder {
    pub path: PathBuf,
    pub notebook: Notebook,
    pub starts: Starts,
    /// Why all peers have to confirm the folder, and the new content of its note `origin`.
    pub doubt: Option<(Doubt, Vec<u8>)>,
    /// The reason for which an earlier start was excluded.
    pub refusal: Option<String>,
}

/// A reason for which a node waits for all its peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// The folder is a copy, so it may be an old one.
    Copy,
    /// The folder of a founder is new, so it may replace a lost one.
    New,
}

/// The standing of one node.
pub(crate) struct Standing {
    at: Loc,
    counters: Arc<Counters>,
    folder: Option<OwnFolder>,
    /// The number of peers whose word excludes the node.
    witnesses_needed: usize,
    answers: Mutex<Answers>,
    admission: Arc<SetOnce<()>>,
    exclusion: SetOnce<()>,
}

#[derive(Default)]
struct Answers {
    /// For each peer that has answered the last handshake, whether it has accepted the node.
    accepts: BTreeMap<Loc, bool>,
    /// The peers that know what the node has forgotten.
    witnesses: BTreeSet<Loc>,
    /// The reason for the node's exclusion, as soon as there are enough witnesses.
    verdict: Option<String>,
}

impl Standing {
    /// The standing of a node that starts.
    pub fn new(config: &Config, watch: &Watch, folder: Option<OwnFolder>) -> Self {
        // Nodes that sign may lie. Fewer than a third of them must not exclude the others.
        let signs =
            config.signers.iter().any(|signer| config.internal().any(|it| it == signer.loc));
        let liars_max = if signs { config.internal().count().saturating_sub(1) / 3 } else { 0 };
        let standing = Self {
            at: watch.at,
            counters: Arc::clone(&watch.counters),
            admission: Arc::new(SetOnce::new_with(folder.is_none().then_some(()))),
            folder,
            witnesses_needed: liars_max + 1,
            answers: Mutex::default(),
            exclusion: SetOnce::new(),
        };
        if let Some(folder) = &standing.folder {
            standing.counters.readiness().set(Unready::Unconfirmed, true);
            folder.refusal.iter().for_each(|reason| standing.exclude(reason));
        }
        standing
    }

    /// The node's data folder, if it has one.
    pub fn folder(&self) -> Option<&OwnFolder> {
        self.folder.as_ref()
    }

    /// The starts of the node, if it has a data folder.
    pub fn starts(&self) -> Option<&Starts> {
        self.folder().map(|folder| &folder.starts)
    }

    /// The signal of the node's admission.
    pub fn admission(&self) -> Arc<SetOnce<()>> {
        Arc::clone(&self.admission)
    }

    /// Waits for the node's admission; `false` if the node is excluded or stopped first.
    pub async fn is_admitted(&self, stopping: &mut Stopping) -> bool {
        tokio::select! {
            biased;
            () = self.exclusion() => false,
            () = self.admission.wait() => true,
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

    /// Ends the inquiry.
    pub async fn admit(&self) {
        // The time for the inquiry may have ended while the mark was being written.
        if let Some(reason) = self.answers().verdict.as_deref() {
            return self.exclude(reason);
        }
        if let Some(OwnFolder { doubt: Some((_, origin)), notebook, .. }) = &self.folder
            && let Err(error) = notebook.write(Note::Origin, origin.clone()).await
        {
            warn!(
                "{}: cannot record that its folder is confirmed, so its next start waits for all \
                 peers again: {error}",
                self.at
            );
        }
        self.counters.readiness().set(Unready::Unconfirmed, false);
        self.admission.set(()).expect("a start has one inquiry");
    }

    /// Records the result of a handshake with a peer.
    pub async fn hear(&self, peer: Loc, result: Result<(), &DialError>) {
        let refusal = match result {
            Err(DialError::Handshake(error)) if !error.is_passing() => Some(error),
            Ok(()) | Err(_) => None,
        };
        let lost_state = refusal.and_then(|error| error.lost_state());
        let reason = {
            let mut answers = self.answers();
            match result.is_ok() || refusal.is_some() {
                true => answers.accepts.insert(peer, result.is_ok()),
                false => answers.accepts.remove(&peer),
            };
            self.count(&answers);
            let Some(lost_state) = lost_state else { return };
            answers.witnesses.insert(peer);
            if answers.witnesses.len() < self.witnesses_needed {
                return;
            }
            answers.verdict.insert(format!("`{peer}` shows that {lost_state}")).clone()
        };
        // The mark comes first, so a node that has reported its exclusion cannot forget it.
        if let Some(folder) = self.folder.as_ref().filter(|_| !self.is_excluded())
            && let Err(error) = folder.notebook.write(Note::Refusal, reason.clone().into()).await
        {
            error!("{}: cannot mark its folder as refused: {error}", self.at);
        }
        self.exclude(&reason);
    }

    /// Forgets the answer of a peer that is retired.
    pub fn forget(&self, peer: Loc) {
        let mut answers = self.answers();
        answers.accepts.remove(&peer);
        self.count(&answers);
    }

    /// Updates the readiness. One peer with a wrong configuration refuses all others, which have to
    /// stay ready.
    fn count(&self, answers: &Answers) {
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
