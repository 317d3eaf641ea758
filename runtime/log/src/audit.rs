//! The audit: a member compares its [hash chain](crate::chain) with those of its peers.
//!
//! Raft compares only terms and indices, so it can miss that a loss of data has left members with
//! different commands. If a peer differs, the member holds its calls back and asks the voters. It
//! goes on only if a majority of them confirms its own chain, or no answer differs any more.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::Ordering;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use tracing::{debug, warn};

use crate::applier::{Job, Jobs};
use crate::chain::{Chain, Checkpoint};
use crate::error::Failure;
use crate::machine::StateMachine;
use crate::status::Status;
use crate::transfer::Whereabouts;
use crate::transfer::fetch::Peers;

/// The pause between two comparisons.
const INTERVAL: Duration = Duration::from_secs(1);

/// The pause between two questions to the voters.
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// How long a member waits for the answer of a peer.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(2);

/// The state of the task.
pub(crate) struct Audit<M: StateMachine> {
    pub at: Loc,
    pub chain: Chain,
    pub jobs: Jobs<M>,
    pub status: watch::Receiver<Status>,
    pub peers: Peers,
    /// How long the member waits for a majority to confirm its chain.
    pub patience: Duration,
}

impl<M: StateMachine> Audit<M> {
    /// Compares the chains until the member has stopped, or fails if it has to.
    pub async fn run(mut self) -> Result<(), Failure> {
        // The checkpoint with which each peer has last agreed, and the address that it has heard
        // then. An idle member asks no more.
        let mut agreed = BTreeMap::new();
        let has_peers = |status: &Status| status.members.len() > 1 && !status.is_removed;
        while self.status.wait_for(has_peers).await.is_ok() {
            let last = self.chain.last();
            let address = self.whereabouts().map(|own| own.address);
            let is_due = |peer: &Loc| agreed.get(peer) != Some(&(last, address.clone()));
            for (peer, theirs) in self.ask(last.position, is_due).await {
                match self.chain.agrees_with(theirs) {
                    Some(true) => drop(agreed.insert(peer, (theirs, address.clone()))),
                    Some(false) => self.arbitrate(peer, theirs.position).await?,
                    None if theirs.origin < last.origin => self.adopt(theirs.position).await,
                    None => {}
                }
            }
            sleep(INTERVAL).await;
        }
        Ok(())
    }

    /// Adopts the chain with the earliest origin, unless the peers that have it differ. It does so
    /// at its own first position if it can, because it then still compares its later batches.
    async fn adopt(&self, common_position: u64) {
        let own = self.chain.first();
        for position in [own.position, common_position] {
            let answers = self.ask(position, |_| true).await.into_values();
            let is_offer = |it: &Checkpoint| it.position == position && it.origin < own.origin;
            let offers: Vec<Checkpoint> = answers.filter(is_offer).collect();
            let Some(earliest) = offers.iter().min_by_key(|offer| offer.origin) else { continue };
            let is_contested =
                offers.iter().any(|it| it.origin == earliest.origin && it != earliest);
            if !is_contested && self.chain.adopt(*earliest) {
                // Otherwise each start would adopt again, and so forget a divergence.
                self.jobs.send(Job::Rewrite);
            }
            return;
        }
    }

    /// Decides whether this member may go on, although a peer differs from it at a position.
    async fn arbitrate(&self, peer: Loc, position: u64) -> Result<(), Failure> {
        warn!("{}: has applied other commands than {peer}, and asks the voters", self.at);
        self.jobs.progress.is_in_doubt.store(true, Ordering::Relaxed);
        let deadline = Instant::now() + self.patience;
        loop {
            let answers = self.ask(position, |_| true).await;
            let members = self.status.borrow().members.clone();
            let voters = members.iter().filter(|member| member.votes);
            let voters: Vec<Loc> = voters.map(|member| Loc::new(&member.name)).collect();
            let differs = |theirs: &Checkpoint| self.chain.agrees_with(*theirs) == Some(false);
            let confirms = |theirs: &Checkpoint| {
                theirs.position == position && self.chain.agrees_with(*theirs) == Some(true)
            };
            let is_ally = |loc: &&Loc| **loc == self.at || answers.get(*loc).is_some_and(confirms);
            let is_opponent = |loc: &&Loc| answers.get(*loc).is_some_and(differs);
            let is_majority = |count: usize| 2 * count > voters.len();
            if !answers.values().any(differs) || is_majority(voters.iter().filter(is_ally).count())
            {
                self.jobs.progress.is_in_doubt.store(false, Ordering::Relaxed);
                return Ok(());
            }
            if is_majority(voters.iter().filter(is_opponent).count()) || Instant::now() >= deadline
            {
                return Err(Failure::Diverged { peer: peer.to_string() });
            }
            sleep(RETRY_AFTER).await;
        }
    }

    /// The checkpoints of some peers at a position, or at the end of a shorter chain.
    async fn ask(
        &self,
        position: u64,
        is_asked: impl Fn(&Loc) -> bool,
    ) -> BTreeMap<Loc, Checkpoint> {
        let members = self.status.borrow().members.clone();
        let peers = members.iter().map(|member| Loc::new(&member.name));
        let mut answers = BTreeMap::new();
        for peer in peers.filter(|peer| *peer != self.at && is_asked(peer)) {
            match self.ask_peer(peer, position).await {
                Ok(answer) => answers.extend(answer.map(|checkpoint| (peer, checkpoint))),
                // The peer is down, or runs version 0.1.0.
                Err(error) => {
                    debug!("{}: cannot compare its commands with {peer}: {error}", self.at)
                }
            }
        }
        answers
    }

    async fn ask_peer(&self, peer: Loc, position: u64) -> io::Result<Option<Checkpoint>> {
        let Some(client) = self.peers.client(peer) else { return Ok(None) };
        timeout(ANSWER_TIME_MAX, client.checkpoint(position, self.whereabouts())).await?
    }

    /// The address of this member in its committed roster, if it has one there.
    fn whereabouts(&self) -> Option<Whereabouts> {
        let status = self.status.borrow();
        let address = status.member(&status.name)?.roster_address.clone();
        (!address.is_empty()).then_some(Whereabouts { address, commit: status.commit })
    }
}
