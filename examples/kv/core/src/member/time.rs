//! The logical time of a table, in which TTLs are measured. It is replicated state.
//!
//! Each member counts milliseconds on its [clock](super::clock), and reports its count through the
//! log. The time is the highest count that a majority has reached. No count is more than [`LEAD`]
//! ahead of the time, so in any interval the time gains at most that much on real time, unless a
//! majority of the clocks is fast. Each TTL is extended by the same amount, so it never ends early.
//!
//! `lifetimes.evml` specifies this protocol, and `lifetimes.proof` proves the claim.

use std::num::NonZero;

use imbl::OrdMap;
use serde::{Deserialize, Serialize};

/// The milliseconds by which a member's clock may be ahead of the table's time. All members must
/// use the same value, so a change needs a new command version.
pub const LEAD: u64 = 500;

/// The command version that introduces clock reports.
pub const REPORTS_VERSION: u32 = 1;

/// The placeholder length of a TTL from before the first report, because snapshots of that time do
/// not store lengths. Such a TTL is not extended by `LEAD`, so the time left never exceeds its
/// length, and no reply depends on this value.
pub const UNKNOWN_LENGTH: u64 = u64::MAX;

/// A member's report of its clock, sent through the log.
#[derive(Clone, Serialize, Deserialize)]
pub struct Report {
    /// The name of the member.
    pub member: String,
    /// The count of the member's clock, in milliseconds.
    pub count: u64,
    /// The names of the voters, which a state machine cannot get from the log.
    pub voters: Vec<String>,
}

/// The TTL of a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Lifetime {
    /// The logical time at which the key expires.
    pub expiry: NonZero<u64>,
    /// The milliseconds that the client has asked for, or [`UNKNOWN_LENGTH`].
    pub length: u64,
}

/// The logical time of a table, and the members' clock counts from which it is computed.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Time {
    /// The time in milliseconds. It never goes back.
    pub now: u64,
    /// The highest count that each member has reported.
    pub counts: OrdMap<String, u64>,
}

impl Time {
    /// Returns whether clock reports advance the time. Before the first report,
    /// [timestamps](super::timestamps) do.
    pub fn is_counted(&self) -> bool {
        !self.counts.is_empty()
    }

    /// Advances the time to a script's `timestamp`, unless reports already drive the time.
    pub fn apply_timestamp(&mut self, timestamp: u64) {
        if !self.is_counted() {
            self.now = self.now.max(timestamp);
        }
    }

    /// Records `report`, and advances the time to the highest count that a majority of the voters
    /// has reached. Forgets the counts of other members that are not voters.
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

    /// Returns a TTL of `length` milliseconds that begins now.
    pub fn lifetime(&self, length: u64) -> Lifetime {
        let lead = if self.is_counted() { LEAD } else { 0 };
        let expiry = self.now.saturating_add(lead).saturating_add(length);
        let length = if self.is_counted() { length } else { UNKNOWN_LENGTH };
        Lifetime { expiry: NonZero::new(expiry).expect("commands have no empty lifetime"), length }
    }

    /// Returns the milliseconds left of the unexpired TTL `lifetime`, capped at its original
    /// length.
    pub fn left_of(&self, lifetime: Lifetime) -> u64 {
        lifetime.length.min(lifetime.expiry.get() - self.now)
    }
}
