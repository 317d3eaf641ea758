//! The standing of a member: what the answers of its peers in the [audit](crate::audit) allow it.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Loc;

use crate::chain::Checkpoint;

/// The advice for the operator of a disputed member.
pub(crate) const DISPUTE_ADVICE: &str = "start all members. If the tie stays, stop those that \
    you distrust; then delete the file `disputed` in the folders of the others, and restart them";

/// The result of a member's audit so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    /// The member has just started, and its peers have not had the time to answer.
    Unchecked,
    /// The member has an [opponent](Tally::opponents).
    Disputed,
    /// The member has no opponent, but too few peers have answered.
    Undisputed,
    /// The member may answer calls.
    Confirmed,
}

impl Standing {
    /// Whether backups, streams and peers may get the member's data. They cannot wait for a
    /// majority: the member may be the last one that has these data.
    pub fn allows_copies(&self) -> bool {
        matches!(self, Self::Undisputed | Self::Confirmed)
    }
}

/// The last answer of a peer, compared with the member's chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The peer has the same chain up to this position.
    Agrees(u64),
    /// The peer has this checkpoint, and the member has another one.
    Differs(Checkpoint),
    /// The peer cannot compare: its chain has another origin, or it runs version 0.1.0.
    Abstains,
    /// The peer's chain begins after the end of the member's, so the member has to catch up first.
    Ahead,
    /// The peer's chain ends before the beginning of the member's.
    Behind,
    /// The peer has closed the connection, as version 0.1.0 does, but also a peer that stops.
    Closed,
    Unreachable,
}

/// The part of a [`Tally`] that outlasts a restart.
#[derive(Default)]
pub(crate) struct Dispute {
    pub position: u64,
    pub opponents: BTreeSet<Loc>,
}

/// The answers of a member's peers, with the roster by which they count.
pub(crate) struct Tally {
    pub at: Loc,
    pub peers: Vec<Loc>,
    pub voters: Vec<Loc>,
    pub leader: Option<Loc>,
    /// Whether the member itself has left the cluster. It then has no peers, but keeps its
    /// opponents.
    pub is_removed: bool,
    /// The position up to which peers have to confirm the chain: its end at the member's start, or
    /// the position of a later dispute.
    pub position: u64,
    pub answers: BTreeMap<Loc, Answer>,
    /// The peers that have differed, and have not agreed since, while no majority has confirmed the
    /// member. A silent peer stays an opponent, because it may be the one that is right.
    pub opponents: BTreeSet<Loc>,
}

impl Tally {
    /// The tally of a member that starts with a chain up to `end`, and does not know the voters
    /// yet.
    pub fn new(at: Loc, peers: Vec<Loc>, end: u64, dispute: Dispute) -> Self {
        Self {
            at,
            peers,
            voters: Vec::new(),
            leader: None,
            is_removed: false,
            // A crash can shorten the chain to the part on which the opponents agree.
            position: end.max(dispute.position),
            answers: BTreeMap::new(),
            opponents: dispute.opponents,
        }
    }

    pub fn dispute(&self) -> Dispute {
        Dispute { position: self.position, opponents: self.opponents.clone() }
    }

    fn is_majority(&self, counts: impl Fn(&Loc) -> bool) -> bool {
        2 * self.voters.iter().filter(|voter| counts(voter)).count() > self.voters.len()
    }

    pub fn differs(&self, peer: &Loc) -> bool {
        matches!(self.answers.get(peer), Some(Answer::Differs(_)))
    }

    fn confirms(&self, member: &Loc) -> bool {
        match self.answers.get(member) {
            Some(Answer::Agrees(end)) => *end >= self.position,
            _ => *member == self.at,
        }
    }

    /// Updates the opponents from the answers and the roster. Returns whether they have changed.
    pub fn update_opponents(&mut self) -> bool {
        let is_confirmed = self.is_majority(|voter| self.confirms(voter));
        let has_roster = !self.voters.is_empty() && !self.is_removed;
        let has_left = |peer: &Loc| has_roster && !self.peers.contains(peer);
        let mut opponents = self.opponents.clone();
        opponents.extend(self.peers.iter().filter(|peer| self.differs(peer)));
        opponents.retain(|peer| !is_confirmed && !self.confirms(peer) && !has_left(peer));
        std::mem::replace(&mut self.opponents, opponents) != self.opponents
    }

    /// The standing that follows `before`. With `is_late`, the member no longer waits for the first
    /// answer of each peer.
    pub fn standing(&self, before: Standing, is_late: bool) -> Standing {
        let has_answered = |peer| self.answers.get(peer).is_some_and(|it| *it != Answer::Ahead);
        let accepts = |member: &Loc| {
            self.confirms(member) || self.answers.get(member) == Some(&Answer::Abstains)
        };
        // A member that reaches neither a majority nor the leader could answer no call anyway.
        let is_accepted = self.is_majority(accepts)
            || self.leader.is_some_and(|leader| leader != self.at && accepts(&leader));
        if self.is_majority(|voter| self.confirms(voter)) {
            Standing::Confirmed
        } else if !self.opponents.is_empty() {
            Standing::Disputed
        } else if before == Standing::Unchecked && !is_late && !self.peers.iter().all(has_answered)
        {
            Standing::Unchecked
        } else if before == Standing::Confirmed || is_accepted {
            Standing::Confirmed
        } else {
            Standing::Undisputed
        }
    }

    /// The positions at which peers differ, if a majority does.
    pub fn contested_positions(&self) -> BTreeSet<u64> {
        let is_contested = self.is_majority(|voter| self.differs(voter));
        let position = |answer: &Answer| match answer {
            Answer::Differs(theirs) if is_contested => Some(theirs.position),
            _ => None,
        };
        self.answers.values().filter_map(position).collect()
    }

    /// A peer whose checkpoint is that of a majority. Voters that also differ from each other
    /// outvote nobody, because the member may be the only one that is right.
    pub fn winner(&self, checkpoints: &BTreeMap<Loc, Checkpoint>) -> Option<Loc> {
        let wins = |theirs| self.is_majority(|voter| checkpoints.get(voter) == Some(theirs));
        checkpoints.iter().find_map(|(peer, theirs)| wins(theirs).then_some(*peer))
    }
}
