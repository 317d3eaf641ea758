//! Timestamps, by which versions 0.1.0 and 0.1.1 advance the time of a table.
//!
//! These versions do not support clock reports. So a member also uses timestamps until all members
//! are upgraded. After its first report, a table ignores timestamps.

use serde::{Deserialize, Serialize};

use super::clock::Clock;

/// A message between the clocks of version 0.1.1, which stored scripts may still contain. It has no
/// effect on the table, and a member that sends a question carries on without an answer.
#[derive(Clone, Serialize, Deserialize)]
pub enum Inquiry {
    /// A member asks all members for their clocks.
    Question,
    /// A member answers.
    Answer {
        /// The ID of the question that is answered.
        question: u64,
        /// The name of the answering member.
        member: String,
        /// The reading of that member's wall clock.
        wall: u64,
        /// Whether that member has agreed with the others on the time.
        is_agreed: bool,
    },
}

/// Returns the timestamp for a script that sets a TTL: the later of the count and the wall clock.
/// An old member may advance the time to its wall clock at any moment, so a TTL must not begin
/// before that.
pub fn for_lifetime(clock: &Clock) -> u64 {
    clock.timestamp().max(clock.wall())
}
