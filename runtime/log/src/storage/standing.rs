//! The standing of a member: what it is allowed to do, given its peers' answers in the
//! [audit](crate::tasks::audit).

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Loc;

use crate::storage::chain::Checkpoint;

/// The advice for the operator of a disputed member.
pub(crate) const DISPUTE_ADVICE: &str = "start all members. If the tie stays, stop those that \
    you distrust; then delete the file `disputed` in the folders of the others, and restart them";

/// The result of a member's audit so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    /// The member has just started, and its peers have not had the time to answer.
    Unchecked,
    /// A peer has reported different commands, and so is an [opponent](Tally::opponents).
    Disputed,
    /// No peer has reported different commands, but too few peers have answered.
    Undisputed,
    /// The member may answer calls.
    Confirmed,
}

impl Standing {
    /// Returns whether backups, streams and peers may read the member's data. They cannot wait for
    /// a majority, because this member may hold the last copy.
    pub fn allows_copies(&self) -> bool {
        matches!(self, Self::Undisputed | Self::Confirmed)
    }
}

/// The last answer of a peer, compared with the member's chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The peer has the same chain up to this position.
    Agrees(u64),
    /// The peer has this checkpoint, and the member has a different checkpoint at the same
    /// position.
    Differs(Checkpoint),
    /// The peer cannot compare, because its chain has another origin.
    Abstains,
    /// The peer's chain begins after the end of the member's, so the member has to catch up first.
    Ahead,
    /// The peer's chain ends before the beginning of the member's.
    Behind,
    Unreachable,
}

/// The part of a [`Tally`] that survives a restart.
#[derive(Default)]
pub(crate) struct Dispute {
    pub position: u64,
    pub opponents: BTreeSet<Loc>,
}

/// The answers of a member's peers in the audit, and the membership against which majorities are
/// counted.
pub(crate) struct Tally {
    pub at: Loc,
    pub peers: Vec<Loc>,
    pub voters: Vec<Loc>,
    pub leader: Option<Loc>,
    /// Whether the member itself has left the cluster. It then has no peers, but keeps its
    /// opponents.
    pub is_removed: bool,
    /// The position up to which peers must confirm the chain: the end of the chain at the member's
    /// start, or the position of a later dispute.
    pub position: u64,
    pub answers: BTreeMap<Loc, Answer>,
    /// The peers that have reported a different chain and have not agreed since. A majority that
    /// confirms the member clears the set. A silent peer stays an opponent, because it may be
    /// right.
    pub opponents: BTreeSet<Loc>,
}

impl Tally {
    /// Creates the tally for a starting member, whose chain reaches position `end` and which does
    /// not know the voters yet.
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

    /// Returns the part of the tally that is stored on disk.
    pub fn dispute(&self) -> Dispute {
        Dispute { position: self.position, opponents: self.opponents.clone() }
    }

    /// Returns whether `counts` holds for more than half of the voters.
    fn holds_for_majority(&self, counts: impl Fn(&Loc) -> bool) -> bool {
        2 * self.voters.iter().filter(|voter| counts(voter)).count() > self.voters.len()
    }

    /// Returns whether the last answer of `peer` showed a different chain.
    pub fn has_different_chain(&self, peer: &Loc) -> bool {
        matches!(self.answers.get(peer), Some(Answer::Differs(_)))
    }

    /// Returns whether `member` has confirmed the chain up to `position`. This member always counts
    /// as confirming.
    fn has_confirmed(&self, member: &Loc) -> bool {
        match self.answers.get(member) {
            Some(Answer::Agrees(end)) => *end >= self.position,
            _ => *member == self.at,
        }
    }

    /// Updates the opponents from the answers and the membership. Returns whether they have
    /// changed.
    pub fn update_opponents(&mut self) -> bool {
        let is_confirmed = self.holds_for_majority(|voter| self.has_confirmed(voter));
        let has_roster = !self.voters.is_empty() && !self.is_removed;
        let has_left = |peer: &Loc| has_roster && !self.peers.contains(peer);
        let mut opponents = self.opponents.clone();
        opponents.extend(self.peers.iter().filter(|peer| self.has_different_chain(peer)));
        opponents.retain(|peer| !is_confirmed && !self.has_confirmed(peer) && !has_left(peer));
        std::mem::replace(&mut self.opponents, opponents) != self.opponents
    }

    /// Computes the member's new standing from the answers and the previous standing `before`. If
    /// `is_late`, the member no longer waits for the first answer of each peer.
    pub fn next_standing(&self, before: Standing, is_late: bool) -> Standing {
        let has_answered = |peer| self.answers.get(peer).is_some_and(|it| *it != Answer::Ahead);
        let accepts = |member: &Loc| {
            self.has_confirmed(member) || self.answers.get(member) == Some(&Answer::Abstains)
        };
        // A member that reaches neither a majority nor the leader could answer no call anyway.
        let is_accepted = self.holds_for_majority(accepts)
            || self.leader.is_some_and(|leader| leader != self.at && accepts(&leader));
        if self.holds_for_majority(|voter| self.has_confirmed(voter)) {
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

    /// Returns the positions at which peers have reported a different chain. The set is empty
    /// unless a majority of the voters differs.
    pub fn contested_positions(&self) -> BTreeSet<u64> {
        let is_contested = self.holds_for_majority(|voter| self.has_different_chain(voter));
        let position = |answer: &Answer| match answer {
            Answer::Differs(theirs) if is_contested => Some(theirs.position),
            _ => None,
        };
        self.answers.values().filter_map(position).collect()
    }

    /// Returns a peer whose entry in `checkpoints` is shared by a majority of the voters. Voters
    /// that also differ from each other outvote nobody, because this member may be the only correct
    /// one.
    pub fn peer_in_majority(&self, checkpoints: &BTreeMap<Loc, Checkpoint>) -> Option<Loc> {
        let wins = |theirs| self.holds_for_majority(|voter| checkpoints.get(voter) == Some(theirs));
        checkpoints.iter().find_map(|(peer, theirs)| wins(theirs).then_some(*peer))
    }
}
