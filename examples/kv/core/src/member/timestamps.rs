//! Timestamps, by which versions 0.1.0 and 0.1.1 advance the time of a table.
//!
//! These versions know no reports. So a member uses timestamps, too, until all members are
//! upgraded. From its first report on, a table ignores them.

use serde::{Deserialize, Serialize};

use super::clock::Clock;

/// A message between the clocks of version 0.1.1, which stored scripts still have. It has no effect
/// on the table, and a member that asks does without an answer.
#[derive(Clone, Serialize, Deserialize)]
pub enum Inquiry {
    /// A member asks all for their clocks.
    Question,
    /// A member answers.
    Answer {
        /// The question that it answers.
        question: u64,
        /// Its name.
        member: String,
        /// The reading of its wall clock.
        wall: u64,
        /// Whether it has agreed with the others on the time.
        is_agreed: bool,
    },
}

/// The timestamp of a script that begins a lifetime. An old member may advance the time to its wall
/// clock at any moment, so a lifetime must not begin before that.
pub fn for_lifetime(clock: &Clock) -> u64 {
    clock.timestamp().max(clock.wall())
}
