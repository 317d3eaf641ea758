//! The audit: a task that compares the member's [hash chain](crate::storage::chain) with the chains
//! of its peers.
//!
//! Raft compares only terms and indices, so it can miss that data loss has left members with
//! different commands. The audit queries each peer separately, so that a peer that hangs delays no
//! other, and derives the member's [standing](crate::storage::standing) from the answers. The
//! member stops only if a majority of the voters share one chain that differs from its own. No
//! timeout breaks a tie, because it would stop the right member as often as the wrong one.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tracing::{debug, error, info, warn};

use crate::applier::{Job, Jobs};
use crate::base::blocking::retry_during_shortage;
use crate::base::error::Failure;
use crate::protocol::status::{Member, Status};
use crate::storage::chain::{Chain, Checkpoint};
use crate::storage::folder::{store_dispute, store_divergence};
use crate::storage::standing::{Answer, DISPUTE_ADVICE, Standing, Tally};
use crate::transfer::Whereabouts;
use crate::transfer::fetch::Peers;

/// The pause between two queries to a peer.
const INTERVAL: Duration = Duration::from_secs(1);

/// The pause between two queries to a peer while the member is not confirmed.
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// How long a member waits for the answer of a peer.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(10);

/// How long a member waits for a peer whose answer is not essential.
const GRACE_PERIOD: Duration = Duration::from_secs(2);

/// The checkpoint of a peer; `None` if the position is too old for that peer.
type Response = io::Result<Option<Checkpoint>>;

/// The state of the audit task.
pub(crate) struct Audit {
    pub at: Loc,
    pub folder: PathBuf,
    pub chain: Chain,
    pub jobs: Jobs,
    pub status: watch::Receiver<Status>,
    pub peers: Peers,
    pub standing: watch::Sender<Standing>,
    pub tally: Tally,
    /// Whether the dispute still has to be stored, because too many files were open at the last
    /// attempt.
    pub owes_dispute: bool,
}

impl Audit {
    /// Compares the hash chain with the chains of the peers for as long as the member runs. Fails
    /// if a majority of the voters has a different chain.
    pub async fn run(mut self) -> Result<(), Failure> {
        let begun = Instant::now();
        let mut last_round = None;
        let mut questions = JoinSet::new();
        let mut awaited = BTreeSet::new();
        // For each peer, the address of this member that was last sent to it.
        let mut told = BTreeMap::new();
        loop {
            self.update_roster();
            let is_confirmed = self.update_standing(begun.elapsed() >= GRACE_PERIOD);
            let pause = if is_confirmed { INTERVAL } else { RETRY_AFTER };
            tokio::select! {
                biased;
                Some(ended) = questions.join_next() => {
                    let (peer, response) = ended.expect("a question does not panic");
                    awaited.remove(&peer);
                    self.record_response(peer, response).await;
                }
                () = sleep_until(last_round.map_or(begun, |last| last + pause)) => {
                    self.fail_if_outvoted().await?;
                    last_round = Some(Instant::now());
                    let end = self.chain.last_checkpoint().position;
                    let address = self.own_whereabouts().map(|own| own.address);
                    for &peer in &self.tally.peers {
                        // Skip a peer that agrees up to the last batch and has the current address,
                        // so that an idle member sends no queries.
                        let is_current = self.tally.answers.get(&peer) == Some(&Answer::Agrees(end))
                            && told.get(&peer) == Some(&address);
                        if !is_current && awaited.insert(peer) {
                            told.insert(peer, address.clone());
                            questions.spawn(self.query_checkpoint(peer, end, ANSWER_TIME_MAX));
                        }
                    }
                }
                Ok(()) = self.status.changed(), if !is_confirmed => {}
            }
        }
    }

    /// Copies the membership and the leader from the status into the tally. The peers stay
    /// unchanged until the node has reported a membership.
    fn update_roster(&mut self) {
        let status = self.status.borrow();
        let Tally { peers, voters, leader, is_removed, answers, .. } = &mut self.tally;
        let loc = |member: &Member| Loc::new(&member.name);
        if status.is_removed {
            peers.clear();
        } else if !status.members.is_empty() {
            *peers = status.members.iter().map(loc).filter(|loc| *loc != self.at).collect();
        }
        *voters = status.members.iter().filter(|member| member.votes).map(loc).collect();
        *leader = status.leader.as_deref().map(Loc::new);
        *is_removed = status.is_removed;
        answers.retain(|peer, _| peers.contains(peer));
    }

    /// Stores the dispute, publishes the standing, and returns whether the member is confirmed.
    fn update_standing(&mut self, is_late: bool) -> bool {
        let was_owed = std::mem::take(&mut self.owes_dispute);
        // A member that cannot store its dispute keeps running, because a stop would forget it.
        if (self.tally.update_opponents() || was_owed)
            && let Err(failure) = store_dispute(&self.folder, &self.tally.dispute())
        {
            self.owes_dispute = failure.is_file_shortage();
            if !(was_owed && self.owes_dispute) {
                error!("{}: cannot store the state of its dispute: {failure}", self.at);
            }
        }
        let before = *self.standing.borrow();
        let now = self.tally.next_standing(before, is_late);
        if now != before {
            self.standing.send_replace(now);
            if now == Standing::Disputed {
                self.jobs.progress.incidents.disputes.increment();
                warn!(
                    "{}: answers no call until a majority confirms its commands; {DISPUTE_ADVICE}",
                    self.at
                );
            } else if before == Standing::Disputed {
                info!("{}: the dispute about its commands has ended", self.at);
            }
        }
        now == Standing::Confirmed
    }

    /// Compares the response of a peer with the chain, and enters the result in the tally.
    async fn record_response(&mut self, peer: Loc, response: Response) {
        let answer = match response {
            Ok(Some(theirs)) => {
                if theirs.origin < self.chain.first_checkpoint().origin {
                    self.adopt_earliest_chain(theirs.position).await;
                }
                match self.chain.agrees_with(theirs) {
                    Some(true) => Answer::Agrees(theirs.position),
                    Some(false) => Answer::Differs(theirs),
                    None if theirs.origin == self.chain.first_checkpoint().origin => Answer::Behind,
                    None => Answer::Abstains,
                }
            }
            Ok(None) => Answer::Ahead,
            Err(_) => Answer::Unreachable,
        };
        if let Answer::Differs(theirs) = answer
            && !self.tally.has_different_chain(&peer)
        {
            warn!("{}: has applied other commands than {peer}", self.at);
            self.tally.position = self.tally.position.max(theirs.position);
        }
        self.tally.answers.insert(peer, answer);
    }

    /// Adopts the peers' chain with the earliest origin, unless the peers with that origin
    /// disagree. Tries this member's first position before `common_position`, because then its
    /// later batches are still compared.
    async fn adopt_earliest_chain(&self, common_position: u64) {
        let own = self.chain.first_checkpoint();
        for position in [own.position, common_position] {
            let answers =
                self.collect_checkpoints(position, |_| true, GRACE_PERIOD).await.into_values();
            let is_offer = |it: &Checkpoint| it.position == position && it.origin < own.origin;
            let offers: Vec<Checkpoint> = answers.filter(is_offer).collect();
            let Some(earliest) = offers.iter().min_by_key(|offer| offer.origin) else { continue };
            let is_contested =
                offers.iter().any(|it| it.origin == earliest.origin && it != earliest);
            if !is_contested && self.chain.rebase_on_earlier_origin(*earliest) {
                // Otherwise each start would adopt again, and so forget a divergence.
                self.jobs.send(Job::Rewrite);
            }
            return;
        }
    }

    /// If a majority of the voters shares a different chain, records the divergence on disk and
    /// fails. Answers for different positions do not show whether the peers agree with each other,
    /// so all differing peers are queried for the same position.
    async fn fail_if_outvoted(&self) -> Result<(), Failure> {
        for position in self.tally.contested_positions() {
            let mut others = self
                .collect_checkpoints(
                    position,
                    |it| self.tally.has_different_chain(it),
                    ANSWER_TIME_MAX,
                )
                .await;
            others.retain(|_, theirs| self.chain.agrees_with(*theirs) == Some(false));
            if let Some(peer) = self.tally.peer_in_majority(&others) {
                // This blocks the task, so that a stop cannot release the folder in between.
                if let Err(failure) =
                    retry_during_shortage(|| store_divergence(&self.folder, peer)).await
                {
                    error!("{}: cannot store that it has diverged: {failure}", self.at);
                }
                return Err(Failure::Diverged { peer: peer.to_string() });
            }
        }
        Ok(())
    }

    /// Queries the peers that satisfy `is_asked` for their checkpoints at `position`, and returns
    /// the checkpoints that arrive within `patience`.
    async fn collect_checkpoints(
        &self,
        position: u64,
        is_asked: impl Fn(&Loc) -> bool,
        patience: Duration,
    ) -> BTreeMap<Loc, Checkpoint> {
        let peers = self.tally.peers.iter().filter(|peer| is_asked(peer));
        let questions: JoinSet<_> =
            peers.map(|it| self.query_checkpoint(*it, position, patience)).collect();
        let responses = questions.join_all().await.into_iter();
        responses.filter_map(|(peer, response)| Some((peer, response.ok()??))).collect()
    }

    /// Queries `peer` for its checkpoint at `position`, or at the end of its chain if that is
    /// shorter.
    fn query_checkpoint(
        &self,
        peer: Loc,
        position: u64,
        patience: Duration,
    ) -> impl Future<Output = (Loc, Response)> + use<> {
        let at = self.at;
        let client = self.peers.client(peer).ok_or(ErrorKind::AddrNotAvailable);
        let sender = self.own_whereabouts();
        async move {
            let response: Response =
                async { timeout(patience, client?.request_checkpoint(position, sender)).await? }
                    .await;
            if let Err(error) = &response {
                debug!("{at}: cannot compare its commands with {peer}: {error}");
            }
            (peer, response)
        }
    }

    /// Returns this member's address in the committed membership, with the commit index, or `None`
    /// if no address is recorded there.
    fn own_whereabouts(&self) -> Option<Whereabouts> {
        let status = self.status.borrow();
        let address = status.member(&status.name)?.roster_address.clone();
        (!address.is_empty()).then_some(Whereabouts { address, commit: status.commit })
    }
}
