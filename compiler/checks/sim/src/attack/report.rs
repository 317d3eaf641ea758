//! The result of an attack, and its text.

use std::fmt;

use evc_runtime::Loc;

use super::obligation::Outcome;
use crate::simulation::Delivery;

/// The maximum number of messages that are listed to explain why the attacker gave up.
const CHOICES_MAX: usize = 6;

/// The result of an attack: the longest run that the attacker has found.
#[derive(Clone, Debug)]
pub struct Report {
    /// The state of the oldest obligation at the end of the run.
    pub end: End,
    /// The number of steps.
    pub steps: u64,
    /// The time of the last step, if there is a clock.
    pub time_ms: Option<u64>,
    /// The longest wait of a message: in milliseconds with a clock, otherwise in steps.
    pub longest_wait: u64,
    /// The number of steps that have failed at run time.
    pub faults: u64,
    /// The number of steps after which the attack repeats itself, if it does so at the end.
    pub period: Option<usize>,
    /// Why the attacker has given up.
    pub defeat: Option<Defeat>,
    /// If the attacker has given up, the nodes without which it has seen no outcome.
    pub essential: Vec<Loc>,
    /// The steps, if the plan keeps them.
    pub schedule: Option<Vec<Delivery>>,
}

/// The state of the oldest obligation at the end of a run.
#[derive(Clone, Debug)]
pub enum End {
    /// No step has left the claim open.
    NoObligation,
    /// The obligation is open, and a limit has ended the run.
    Open,
    /// The obligation is open, and nothing more can happen.
    Violated,
    /// The last step has fulfilled the obligation.
    Fulfilled(Outcome),
}

/// The kinds of [`End`], from the best for the protocol to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Success {
    /// No step has left the claim open.
    NeverOpen,
    /// The claim is fulfilled.
    Fulfilled,
    /// The claim is open at a limit.
    Open,
    /// The claim is open, and nothing more can happen.
    Violated,
}

impl Success {
    /// Returns the word for this result in reports and in JSON.
    pub fn word(self) -> &'static str {
        match self {
            Self::NeverOpen => "never open",
            Self::Fulfilled => "fulfilled",
            Self::Open => "open",
            Self::Violated => "violated",
        }
    }
}

impl Report {
    /// Returns how successful the attack was: the kind of `end`, without its details.
    pub fn success(&self) -> Success {
        match self.end {
            End::NoObligation => Success::NeverOpen,
            End::Fulfilled(_) => Success::Fulfilled,
            End::Open => Success::Open,
            End::Violated => Success::Violated,
        }
    }
}

/// Why the attacker cannot keep two outcomes possible.
#[derive(Clone, Debug)]
pub enum Defeat {
    /// From the start, the continuations lead to this single outcome, or to none.
    Univalent(Option<Outcome>),
    /// In some state, each of these messages may come next, and settles the outcome.
    Cornered(Vec<Settling>),
}

/// A message after whose delivery the continuations have at most one outcome.
#[derive(Clone, Debug)]
pub struct Settling {
    /// The name of the message.
    pub message: String,
    /// Its sender; `None` if it comes from outside.
    pub from: Option<Loc>,
    /// Its destination.
    pub to: Loc,
    /// The outcome.
    pub outcome: Option<Outcome>,
}

/// The verdict, with details on further lines.
impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = self.time_ms.map(|ms| format!(" and {ms} ms"));
        let length = format_step_count(self.steps) + time.as_deref().unwrap_or("");
        match &self.end {
            End::NoObligation => write!(
                f,
                "never open in {length}: the claim never waits for an event, so there is nothing \
                 to delay"
            )?,
            End::Open => write!(
                f,
                "open for {length}: the claim is still unfulfilled when a limit ends the run"
            )?,
            End::Violated => {
                write!(f, "violated after {length}: the run ends without fulfilling the claim")?;
            }
            End::Fulfilled(outcome) => {
                write!(f, "fulfilled after {length}: the attack could not prevent {outcome}")?;
            }
        }
        if let End::Open = self.end {
            let wait = self.longest_wait;
            let wait =
                if self.time_ms.is_some() { format!("{wait} ms") } else { format_step_count(wait) };
            write!(f, "\n  the longest wait of a message is {wait}")?;
        }
        if let Some(period) = self.period {
            write!(f, "\n  the attack repeats itself after {}", format_step_count(period as u64))?;
        }
        if let Some(defeat) = &self.defeat {
            write!(f, "\n  the attacker tries to keep two outcomes possible, but {defeat}")?;
        }
        if let [first, ..] = self.essential[..] {
            let names: Vec<String> = self.essential.iter().map(|loc| format!("`{loc}`")).collect();
            let names = names.join(", ");
            let which = if self.essential.len() == 1 { "node" } else { "any one of" };
            write!(
                f,
                "\n  with {which} {names} stopped, a trial run did not fulfil the claim: try \
                 `--crash-at {first}@0`"
            )?;
        }
        if self.faults > 0 {
            write!(
                f,
                "\n  a run-time error occurs in {} of the steps: `--chart` shows where",
                self.faults
            )?;
        }
        Ok(())
    }
}

impl fmt::Display for Defeat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Univalent(None) => {
                f.write_str("none of the runs that it tried fulfils the claim")
            }
            Self::Univalent(Some(only)) => {
                write!(f, "in the runs that it tried, only {only} fulfils the claim")
            }
            Self::Cornered(choices) => {
                f.write_str(
                    "the run reaches a state in which each possible next message decides the \
                     outcome",
                )?;
                for choice in choices.iter().take(CHOICES_MAX) {
                    write!(f, "\n    {choice}")?;
                }
                match choices.len().saturating_sub(CHOICES_MAX) {
                    0 => Ok(()),
                    more => write!(f, "\n    and {more} more"),
                }
            }
        }
    }
}

impl fmt::Display for Settling {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}`", self.message)?;
        if let Some(from) = self.from.filter(|from| *from != self.to) {
            write!(f, " from {from}")?;
        }
        match &self.outcome {
            Some(outcome) => write!(f, " to {} leads to {outcome}", self.to),
            None => write!(f, " to {} leads to no outcome", self.to),
        }
    }
}

/// Formats `count` as "1 step" or "N steps".
fn format_step_count(count: u64) -> String {
    format!("{count} step{}", if count == 1 { "" } else { "s" })
}
