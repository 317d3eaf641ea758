//! The logical time of a table, in which lifetimes are measured. It is replicated state.
//!
//! Each member counts milliseconds on its [clock](super::clock), and reports its count through the
//! log. The time is the greatest count that a majority has reached. No count is more than [`LEAD`]
//! ahead of the time, so in any interval the time gains at most that much on real time, unless a
//! majority of the clocks is fast. A lifetime is longer by the same amount, so it never ends early.
//!
//! `lifetimes.evml` specifies this protocol, and `lifetimes.proof` proves the claim.

use std::num::NonZero;

use imbl::OrdMap;
use serde::{Deserialize, Serialize};

/// The milliseconds by which a count may be ahead of the time. All members must have the same
/// value, so a change needs a new version of commands.
pub const LEAD: u64 = 500;

/// The version of commands that has reports.
pub const REPORTS_VERSION: u32 = 1;

/// The length of a lifetime from before the first report, which snapshots of that time do not
/// store. Without a lead, no more than the length is ever left, so no reply depends on it.
pub const UNKNOWN_LENGTH: u64 = u64::MAX;

/// A message with the count of a member.
#[derive(Clone, Serialize, Deserialize)]
pub struct Report {
    /// The name of the member.
    pub member: String,
    /// Its count.
    pub count: u64,
    /// The names of the voters, which a state machine cannot get from the log.
    pub voters: Vec<String>,
}

/// The lifetime of a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Lifetime {
    /// The time at which it ends.
    pub expiry: NonZero<u64>,
    /// The milliseconds that the client has asked for, or [`UNKNOWN_LENGTH`].
    pub length: u64,
}

/// The time, and the counts from which it follows.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Time {
    /// The time in milliseconds. It never goes back.
    pub now: u64,
    /// The greatest count that each member has reported.
    pub counts: OrdMap<String, u64>,
}

impl Time {
    /// Whether reports advance the time. Before the first one, [timestamps](super::timestamps) do.
    pub fn is_counted(&self) -> bool {
        !self.counts.is_empty()
    }

    /// Applies the timestamp of a script.
    pub fn apply_timestamp(&mut self, timestamp: u64) {
        if !self.is_counted() {
            self.now = self.now.max(timestamp);
        }
    }

    /// Applies a report, and forgets the counts of other members that do not vote.
    pub fn apply_report(&mut self, report: Report) {
        let Report { member, count, voters } = report;
        let stays = |(name, _): &(String, u64)| *name == member || voters.contains(name);
        self.counts = std::mem::take(&mut self.counts).into_iter().filter(stays).collect();
        self.counts.entry(member).and_modify(|old| *old = count.max(*old)).or_insert(count);
        let mut counts: Vec<_> = voters.iter().filter_map(|voter| self.counts.get(voter)).collect();
        counts.sort_unstable();
        if let Some(reached) = counts.into_iter().nth_back(voters.len() / 2) {
            self.now = self.now.max(*reached);
        }
    }

    /// A lifetime of so many milliseconds that begins now.
    pub fn lifetime(&self, length: u64) -> Lifetime {
        let lead = if self.is_counted() { LEAD } else { 0 };
        let expiry = self.now.saturating_add(lead).saturating_add(length);
        let length = if self.is_counted() { length } else { UNKNOWN_LENGTH };
        Lifetime { expiry: NonZero::new(expiry).expect("commands have no empty lifetime"), length }
    }

    /// The milliseconds that are left of a lifetime that has not ended; at most its length.
    pub fn left_of(&self, lifetime: Lifetime) -> u64 {
        lifetime.length.min(lifetime.expiry.get() - self.now)
    }
}
