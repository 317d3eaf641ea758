//! Finds out whether a process reacts to a message in any state.
//!
//! Byzantine nodes can send countless messages, most of which every process ignores: a message
//! without a valid signature, for example. To find the ignored messages, code runs with an open
//! state and a partly known message. If the code reads nothing else and does nothing, all messages
//! with these parts are ignored.

use evc_runtime::Value;
use evc_runtime::dynamic::Message;

use super::change::Change;
use super::evaluation::{Evaluation, FAULT};
use super::place::{Needed, Places, Seen};
use super::{Memoized, Shared};
use crate::execution::open::{self, OPEN_MAX, UNKNOWN_MAX};
use crate::execution::plan::Code;

/// The reaction of a process to a message that may contain [unknown] parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reaction {
    /// The process does nothing, whatever its state and the unknown parts are.
    Never,
    /// The reaction depends first on the unknown part with this number.
    Unknown(usize),
    /// The reaction depends on the state, or the process always does something.
    Perhaps,
}

/// Returns the placeholder for the unknown part of a message with this `number`, or `None` if the
/// number exceeds the limit on unknown parts. A placeholder must not stand for a tuple, because
/// code destructures tuples without noticing it.
pub fn unknown(number: usize) -> Option<Value> {
    (number < UNKNOWN_MAX).then(|| open::placeholder(OPEN_MAX + number))
}

impl Memoized {
    /// Determines whether the process can react to `message` in any state, or which unknown part of
    /// the message decides that.
    pub fn reaction_to(&self, message: &Message) -> Reaction {
        let Some(action) = self.shared.plan().action_for(message) else { return Reaction::Never };
        if !action.factors.is_empty() {
            return Reaction::Perhaps;
        }
        for is_first in [false, true] {
            let evaluation =
                Evaluation { is_first, is_vague: true, ..self.new_evaluation(message, 0) };
            for part in action.guard.iter().chain(&action.parts) {
                let result =
                    match evaluation.try_run_part((action, part), Seen::Only(&Places::new())) {
                        Ok(result) => result,
                        Err(Needed(place)) => {
                            return place.as_unknown().map_or(Reaction::Perhaps, Reaction::Unknown);
                        }
                    };
                match part.code {
                    Code::Test(_) if result == 0 => break,
                    Code::Test(_) if result == 1 => {}
                    Code::Effects(..) if self.shared.does_nothing(result) => {}
                    Code::Test(_) | Code::Effects(..) => return Reaction::Perhaps,
                }
            }
        }
        Reaction::Never
    }
}

impl Shared {
    /// Returns whether `result` is the ID of the empty change, which sets nothing, sends nothing
    /// and does not halt.
    fn does_nothing(&self, result: u32) -> bool {
        result != FAULT && self.changes.with_value(result, |change| **change == Change::default())
    }
}
