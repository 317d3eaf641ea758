//! What the stored scripts of versions 0.1.0 and 0.1.1 have instead of clock reports.
//!
//! Their timestamps advance the time of a table until its first report.

use serde::{Deserialize, Serialize};

/// A message between the clocks of version 0.1.1, which stored scripts may still contain. It has no
/// effect on the table.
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
