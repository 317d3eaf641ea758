//! The clock of a member, from which its scripts get their times.
//!
//! The time of the table never goes back, so one script from a wall clock that is ahead would end
//! all lifetimes. A member therefore agrees on the time with the others before a lifetime depends
//! on it, and then counts on with its monotonic clock. It agrees again if its wall clock jumps,
//! because the machine may have been suspended, and the monotonic clock with it.
//!
//! The clock is no part of the replicated state. Each script still has one time, which all members
//! use.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The difference in milliseconds up to which two clocks count as equal.
const TOLERANCE: i128 = 1000;

/// A reading of the two clocks of a machine, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub struct Reading {
    /// The time since some moment of this run.
    pub monotonic: u64,
    /// The time since 1970.
    pub wall: u64,
}

impl Reading {
    /// The offset of a time from the monotonic clock. It stays the same while both go on.
    fn offset_of(self, time: u64) -> i128 {
        i128::from(time) - i128::from(self.monotonic)
    }

    fn wall_offset(self) -> i128 {
        self.offset_of(self.wall)
    }
}

/// A message about the time. It travels in a script, and has no effect on the table.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Inquiry {
    /// A member asks all for their clocks.
    Question,
    /// A member answers the question in the script with the index `question`.
    Answer {
        /// The index.
        question: u64,
        /// The name of the member.
        member: String,
        /// Its wall clock.
        wall: u64,
        /// Whether it has agreed on the time of this script.
        is_agreed: bool,
    },
}

/// The last answer of a member, with the offset of its wall clock.
struct Answer {
    question: u64,
    wall: i128,
    is_agreed: bool,
}

/// A member's attempt to agree on the time.
pub struct Round<'r> {
    /// The moment before the member asked.
    pub began: Reading,
    /// The index of a question that was committed after that. Answers to earlier ones may be old.
    pub question: u64,
    /// The name of the member.
    pub member: &'r str,
    /// The names of the voters.
    pub voters: &'r [String],
    /// Whether the member waits for no more answers. Members of version 0.1.0 give none.
    pub is_over: bool,
}

/// A member's estimate of the time of its cluster.
#[derive(Default)]
pub struct Clock {
    /// The offset of the estimate. It never falls.
    offset: i128,
    /// The offset of the wall clock at the last agreement.
    agreed: Option<i128>,
    /// The index of the last question.
    pub question: u64,
    answers: BTreeMap<String, Answer>,
    /// Whether a key of the table has an expiry.
    pub has_expiries: bool,
}

impl Clock {
    /// The time for a script. Without an agreement it may be too early, but is never too late.
    pub fn time(&self, now: Reading) -> u64 {
        u64::try_from(self.offset + i128::from(now.monotonic)).unwrap_or(u64::MAX)
    }

    /// Whether the member has agreed on the time, and its wall clock has not jumped since.
    pub fn is_agreed(&self, now: Reading) -> bool {
        self.agreed.is_some_and(|offset| (now.wall_offset() - offset).abs() <= TOLERANCE)
    }

    /// Notes that the table has reached a time. So lifetimes also run out in a table whose time is
    /// ahead of all clocks.
    pub fn reach(&mut self, time: u64, now: Reading) {
        self.offset = self.offset.max(now.offset_of(time));
    }

    /// Notes the inquiry in the script with an index.
    pub fn hear(&mut self, index: u64, inquiry: Inquiry, now: Reading) {
        match inquiry {
            Inquiry::Question => self.question = index,
            Inquiry::Answer { question, member, wall, is_agreed } => {
                let wall = now.offset_of(wall);
                self.answers.insert(member, Answer { question, wall, is_agreed });
            }
        }
    }

    /// The answer of this member to the last question.
    pub fn answer(&self, member: String, now: Reading) -> Inquiry {
        let is_agreed = self.is_agreed(now);
        Inquiry::Answer { question: self.question, member, wall: now.wall, is_agreed }
    }

    /// Agrees on the time if the answers suffice, and returns whether the member has agreed.
    pub fn agree(&mut self, round: &Round<'_>, now: Reading) -> bool {
        if self.is_agreed(now) {
            return true;
        }
        let Some(offset) = self.offset_from(round, now) else { return false };
        // The answers are late by at most the time of the round, so a wall clock within that is
        // better. But a round that has waited for a leader must not excuse a wrong clock.
        let delay = i128::from(now.monotonic - round.began.monotonic).min(TOLERANCE);
        let is_exact = (offset..=offset + delay).contains(&now.wall_offset());
        self.offset = self.offset.max(if is_exact { now.wall_offset() } else { offset });
        self.agreed = Some(now.wall_offset());
        true
    }

    /// The latest time that the wall clocks of a majority of the voters have reached. It is enough
    /// that one voter has agreed on a time, unless this member's clock says that it is too early.
    fn offset_from(&self, round: &Round<'_>, now: Reading) -> Option<i128> {
        let mut walls = Vec::new();
        // The script of such an answer has brought the estimate up to date.
        let mut has_agreed_voter = false;
        for voter in round.voters {
            let answer = self.answers.get(voter).filter(|answer| answer.question >= round.question);
            if voter == round.member {
                walls.push(now.wall_offset());
            } else if let Some(answer) = answer {
                walls.push(answer.wall);
                has_agreed_voter |= answer.is_agreed;
            }
        }
        if has_agreed_voter && now.wall_offset() <= self.offset + TOLERANCE {
            return Some(self.offset);
        }
        walls.sort_unstable_by(|one, other| other.cmp(one));
        if let Some((latest, reached)) = walls.first().zip(walls.get(round.voters.len() / 2)) {
            let is_clear = latest - reached <= TOLERANCE;
            let is_complete = walls.len() == round.voters.len();
            return (is_clear || is_complete || round.is_over).then_some(*reached);
        }
        if !round.is_over {
            return None;
        }
        // Without a majority, an estimate from an agreement is better than a few wall clocks.
        if has_agreed_voter || self.agreed.is_some() {
            return Some(self.offset);
        }
        Some(walls.last().copied().unwrap_or_else(|| now.wall_offset()))
    }
}
