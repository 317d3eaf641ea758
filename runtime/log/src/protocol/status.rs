//! A member's view of its cluster, for programs and as metrics.

use evc_net::Directory;
use evc_net::counters::Figure;
use evc_runtime::{Loc, Sum};

use crate::protocol::from_protocol_int;
use crate::raft::Report;

/// A member's view of its cluster. It is a fraction of a second old, or older during a network
/// partition. Use [`Log::read`](crate::Log::read) for a linearizable result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Status {
    /// The name of this member.
    pub name: String,
    /// The member's current Raft term.
    pub term: u64,
    /// The leader of the current term, if the member is in contact with it.
    pub leader: Option<String>,
    /// The index of the last command that the member's state machine has applied.
    pub applied: u64,
    /// The [command version](crate::StateMachine::command_version) on which the cluster has agreed.
    pub command_version: u32,
    /// The members, sorted by name. The list is empty until this member is added to a cluster.
    pub members: Vec<Member>,
    /// The names of the former members.
    pub retired: Vec<String>,
    /// Whether the cluster has removed this member, or knows that it has lost data.
    pub is_removed: bool,
    /// The commit index of the member's node.
    pub(crate) commit: u64,
    /// The members in the node's newest membership, which may not be committed yet.
    pub(crate) newest_roster: Vec<Loc>,
}

/// A member of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// The member's full name.
    pub name: String,
    /// The member's address, if it is known.
    pub address: Option<String>,
    /// Whether the member counts towards a majority. A learner does not until it has caught up.
    pub votes: bool,
    /// How many entries of the leader's log the member lacks. Only the leader knows this, and only
    /// once the member has confirmed a part of that log in the leader's term.
    pub lag: Option<u64>,
    /// The member's address in the committed membership. It is empty for a founder.
    pub(crate) roster_address: String,
}

impl Status {
    /// Builds a status from the `report` of the node `at`. Fields that the node does not report
    /// keep their defaults.
    pub(crate) fn from_report(at: Loc, report: &Report, directory: &Directory) -> Self {
        let leader = match report.leader {
            Sum::Inl(leader) => Some(leader),
            Sum::Inr(()) => None,
        };
        let member = |(loc, roster_address): (&Loc, &String)| {
            let own = (leader == Some(at) && *loc == at).then_some(&report.last);
            let matched = report.matched.get(loc).or(own);
            Member {
                name: loc.name().to_owned(),
                address: directory.address(*loc),
                votes: report.members.voters.contains_key(loc),
                lag: matched.map(|matched| {
                    from_protocol_int(report.last).saturating_sub(from_protocol_int(*matched))
                }),
                roster_address: roster_address.clone(),
            }
        };
        Self {
            name: at.name().to_owned(),
            term: from_protocol_int(report.term),
            commit: from_protocol_int(report.commit),
            newest_roster: report.addresses.iter().map(|(loc, _)| *loc).collect(),
            leader: leader.map(|leader| leader.name().to_owned()),
            members: report.members.addresses.iter().map(member).collect(),
            retired: report.members.retired.iter().map(|(loc, ())| loc.to_string()).collect(),
            ..Self::default()
        }
    }

    /// Clears the leader and the lags of the members, for a member that does not know who leads.
    pub(crate) fn without_leader(mut self) -> Self {
        self.leader = None;
        for member in &mut self.members {
            member.lag = None;
        }
        self
    }

    /// Whether this member leads.
    pub fn is_leader(&self) -> bool {
        self.leader.as_ref() == Some(&self.name)
    }

    /// Returns whether `self` and `other` have the same leader in the same term, or both have no
    /// leader.
    pub(crate) fn has_same_leader(&self, other: &Self) -> bool {
        self.leader == other.leader && (self.leader.is_none() || self.term == other.term)
    }

    /// The member with exactly this name.
    pub fn member(&self, name: &str) -> Option<&Member> {
        self.members.iter().find(|member| member.name == name)
    }

    /// Converts the status to gauges for the `/metrics` endpoint.
    pub(crate) fn to_metrics(&self) -> Vec<Figure> {
        let own = |name, help, value| Figure { name, help, peer: None, value };
        let voters = self.members.iter().filter(|member| member.votes).count() as u64;
        let mut metrics = vec![
            own("log_term", "The term of the member.", self.term),
            own("log_is_leader", "1 while the member leads.", self.is_leader().into()),
            own("log_applied_commands", "Commands that the member has applied.", self.applied),
            own(
                "log_command_version",
                "The agreed version of commands.",
                self.command_version.into(),
            ),
            own("log_voters", "Members that count for a majority.", voters),
        ];
        let help = "Entries of the leader's log that a member lacks.";
        metrics.extend(self.members.iter().filter_map(|Member { name, lag, .. }| {
            Some(Figure {
                name: "log_lag_entries",
                help,
                peer: Some(Loc::new(name)),
                value: (*lag)?,
            })
        }));
        metrics
    }
}
