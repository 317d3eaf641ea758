//! The audit: a member compares its [hash chain](crate::chain) with those of its peers.
//!
//! Raft compares only terms and indices, so it can miss that a loss of data has left members with
//! different commands. The audit asks each peer on its own, so that one that hangs delays no other,
//! and derives the member's [standing](crate::standing) from the answers. The member stops only if
//! a majority of the voters has one and the same other chain. No timeout decides a tie, because it
//! would stop the right member as often as the wrong one.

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
use crate::blocking::outlast_shortage;
use crate::chain::{Chain, Checkpoint};
use crate::error::Failure;
use crate::folder::{store_dispute, store_verdict};
use crate::standing::{Answer, DISPUTE_ADVICE, Standing, Tally};
use crate::status::{Member, Status};
use crate::transfer::Whereabouts;
use crate::transfer::fetch::Peers;

/// The pause between two questions to a peer.
const INTERVAL: Duration = Duration::from_secs(1);

/// The same pause while the member is not confirmed.
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// How long a member waits for the answer of a peer.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(10);

/// How long it waits for a peer without which it can go on.
const GRACE_PERIOD: Duration = Duration::from_secs(2);

/// The checkpoint of a peer; `None` if the position is too old for that peer.
type Response = io::Result<Option<Checkpoint>>;

/// The state of the task.
pub(crate) struct Audit {
    pub at: Loc,
    pub folder: PathBuf,
    pub chain: Chain,
    pub jobs: Jobs,
    pub status: watch::Receiver<Status>,
    pub peers: Peers,
    pub standing: watch::Sender<Standing>,
    pub tally: Tally,
    /// Whether too many open files have kept it from storing the dispute.
    pub owes_dispute: bool,
}

impl Audit {
    /// Compares the chains until the member has stopped, or fails if it has to.
    pub async fn run(mut self) -> Result<(), Failure> {
        let begun = Instant::now();
        let mut last_round = None;
        let mut questions = JoinSet::new();
        let mut awaited = BTreeSet::new();
        // The address of this member that each peer was last told.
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
                    self.record(peer, response).await;
                }
                () = sleep_until(last_round.map_or(begun, |last| last + pause)) => {
                    self.arbitrate().await?;
                    last_round = Some(Instant::now());
                    let end = self.chain.last().position;
                    let address = self.whereabouts().map(|own| own.address);
                    for &peer in &self.tally.peers {
                        // An idle member asks no more.
                        let is_current = self.tally.answers.get(&peer) == Some(&Answer::Agrees(end))
                            && told.get(&peer) == Some(&address);
                        if !is_current && awaited.insert(peer) {
                            told.insert(peer, address.clone());
                            questions.spawn(self.question(peer, end, ANSWER_TIME_MAX));
                        }
                    }
                }
                Ok(()) = self.status.changed(), if !is_confirmed => {}
            }
        }
    }

    /// Takes the roster of the status, once the node has reported one.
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
            self.owes_dispute = failure.is_shortage();
            if !(was_owed && self.owes_dispute) {
                error!("{}: cannot store the state of its dispute: {failure}", self.at);
            }
        }
        let before = *self.standing.borrow();
        let now = self.tally.standing(before, is_late);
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
    async fn record(&mut self, peer: Loc, response: Response) {
        let answer = match response {
            Ok(Some(theirs)) => {
                if theirs.origin < self.chain.first().origin {
                    self.adopt(theirs.position).await;
                }
                match self.chain.agrees_with(theirs) {
                    Some(true) => Answer::Agrees(theirs.position),
                    Some(false) => Answer::Differs(theirs),
                    None if theirs.origin == self.chain.first().origin => Answer::Behind,
                    None => Answer::Abstains,
                }
            }
            Ok(None) => Answer::Ahead,
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
                match self.tally.answers.get(&peer) {
                    Some(Answer::Closed | Answer::Abstains) => Answer::Abstains,
                    _ => Answer::Closed,
                }
            }
            Err(_) => Answer::Unreachable,
        };
        if let Answer::Differs(theirs) = answer
            && !self.tally.differs(&peer)
        {
            warn!("{}: has applied other commands than {peer}", self.at);
            self.tally.position = self.tally.position.max(theirs.position);
        }
        self.tally.answers.insert(peer, answer);
    }

    /// Adopts the chain with the earliest origin, unless the peers that have it differ. It does so
    /// at its own first position if it can, because it then still compares its later batches.
    async fn adopt(&self, common_position: u64) {
        let own = self.chain.first();
        for position in [own.position, common_position] {
            let answers = self.ask(position, |_| true, GRACE_PERIOD).await.into_values();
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

    /// Stores the verdict and fails, if the member is outvoted. Answers for different positions do
    /// not show whether the peers agree with each other, so it asks them all for the same one.
    async fn arbitrate(&self) -> Result<(), Failure> {
        for position in self.tally.contested_positions() {
            let mut others = self.ask(position, |it| self.tally.differs(it), ANSWER_TIME_MAX).await;
            others.retain(|_, theirs| self.chain.agrees_with(*theirs) == Some(false));
            if let Some(peer) = self.tally.winner(&others) {
                // This blocks the task, so that a stop cannot release the folder in between.
                if let Err(failure) = outlast_shortage(|| store_verdict(&self.folder, peer)).await {
                    error!("{}: cannot store that it has diverged: {failure}", self.at);
                }
                return Err(Failure::Diverged { peer: peer.to_string() });
            }
        }
        Ok(())
    }

    /// The checkpoints of those of some peers that give one in time.
    async fn ask(
        &self,
        position: u64,
        is_asked: impl Fn(&Loc) -> bool,
        patience: Duration,
    ) -> BTreeMap<Loc, Checkpoint> {
        let peers = self.tally.peers.iter().filter(|peer| is_asked(peer));
        let questions: JoinSet<_> =
            peers.map(|it| self.question(*it, position, patience)).collect();
        let responses = questions.join_all().await.into_iter();
        responses.filter_map(|(peer, response)| Some((peer, response.ok()??))).collect()
    }

    /// Asks a peer for its checkpoint at a position, or at the end of a shorter chain.
    fn question(
        &self,
        peer: Loc,
        position: u64,
        patience: Duration,
    ) -> impl Future<Output = (Loc, Response)> + use<> {
        let at = self.at;
        let client = self.peers.client(peer).ok_or(ErrorKind::AddrNotAvailable);
        let sender = self.whereabouts();
        async move {
            let response: Response =
                async { timeout(patience, client?.checkpoint(position, sender)).await? }.await;
            if let Err(error) = &response {
                debug!("{at}: cannot compare its commands with {peer}: {error}");
            }
            (peer, response)
        }
    }

    /// The address of this member in its committed roster, if it has one there.
    fn whereabouts(&self) -> Option<Whereabouts> {
        let status = self.status.borrow();
        let address = status.member(&status.name)?.roster_address.clone();
        (!address.is_empty()).then_some(Whereabouts { address, commit: status.commit })
    }
}
