//! The result of a search.

use std::fmt;

use evc_runtime::Fault;

use crate::observer::BadTransition;
use crate::system::Choice;

/// The verdict, and how much was explored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report<M> {
    /// The verdict.
    pub verdict: Verdict<M>,
    /// How much was explored.
    pub coverage: Coverage,
}

/// The verdict of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict<M> {
    /// Every reachable state was visited, and no violation was found.
    Verified,
    /// A violation was found, with a sequence of choices that leads to it.
    Violated(Counterexample<M>),
    /// No violation was found, but a limit ended the search before it had visited everything.
    Incomplete(Limit),
    /// There is a violation, but a limit ended the search for a sequence of choices that leads to
    /// it.
    Unshown(Violation, Limit),
}

/// A run that ends in a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample<M> {
    /// The violation.
    pub violation: Violation,
    /// The choices that lead from the initial state to the violation.
    /// [`System::take_choice`](crate::System::take_choice) replays them one by one.
    pub choices: Vec<Choice<M>>,
    /// Whether no shorter sequence leads to any violation.
    pub is_shortest: bool,
}

/// The violation at the end of a counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Violation {
    /// The invariant with that name does not hold in the last state.
    Invariant(String),
    /// The [judge](crate::Observer::state_judge) rejects the last state of the run. That is also
    /// the state that the judge rejected most recently.
    Illegitimate,
    /// The process step of the last choice fails at run time.
    Fault(Fault),
    /// The step of the last choice has a label that is a bad transition of the observer's monitor.
    BadTransition(BadTransition),
    /// The refined specification does not allow the steps that the last choice takes there.
    Refusal,
    /// No message is in flight after the last choice, but this mark is set, although it must not be
    /// at the end of a run.
    Due(usize),
}

/// Why a search ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// There are more distinct states than this.
    States(u64),
    /// Some states take more choices to reach than this.
    Depth(u32),
    /// The search needs more than this many bytes, according to its estimate.
    Memory(u64),
    /// The visited states cannot be written to disk, for this reason.
    Disk(std::io::ErrorKind),
    /// The search takes more seconds than this.
    Time(u64),
    /// The progress callback asked to stop.
    Stopped,
    /// The observer asked to stop.
    Observer,
    /// A reduction has proved unsound or too costly for this system, or another reduction has
    /// become worthwhile. The reductions are adjusted, and the caller must search again.
    Misled,
    /// The search has left out orders of steps that it needs for its result. The caller has to
    /// search again with all orders.
    Reduced,
    /// Every state was visited, but response properties were checked only on runs that end.
    Endless,
    /// Every state was visited, but in some run infinitely many steps take no time while messages
    /// wait for time to pass (a Zeno run).
    Standstill,
    /// A run has a run-time error, but only because the limit on copies has dropped a message.
    Copies,
    /// A random search found no new state in this many consecutive steps.
    Vain(u64),
    /// A search that stores no states has made this many runs.
    Runs(u64),
}

/// How much a search has explored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// Distinct states visited. Every invariant was evaluated in each of them, except perhaps in
    /// the last state of a counterexample.
    pub states: u64,
    /// Choices taken, in all states together.
    pub transitions: u64,
    /// The number of choices taken whose step failed at run time.
    pub faults: u64,
    /// States visited in which the environment has no choice left.
    pub quiescent: u64,
    /// States visited whose choices were not all taken: the frontier of the search. 0 if all states
    /// were covered.
    pub unexplored: u64,
    /// The distance of the farthest state visited, in choices.
    pub depth: u32,
    /// All states within this distance were visited.
    pub depth_covered: u32,
}

/// The progress of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// Different states visited so far.
    pub states: u64,
    /// Choices taken so far, in all states together.
    pub transitions: u64,
    /// The distance of the states that are being explored, in choices.
    pub depth: u32,
    /// States visited that have not been explored.
    pub waiting: u64,
    /// The estimated memory in use, in bytes.
    pub memory_bytes: u64,
    /// The [work](crate::Observer::work_done) of the observer, plus the work for Byzantine
    /// messages, long message queues and symmetry images.
    pub observer_work: u64,
}

impl Progress {
    /// Returns the work so far, as an equivalent number of states. Unlike time, it is the same on
    /// every machine.
    pub fn work(&self) -> u64 {
        self.states + self.observer_work
    }
}

/// A process is not deterministic: the same messages in the same order did not lead to the same
/// state again. So the search can neither report a path to the violation nor give a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a process is not deterministic: given the same messages again, it does something else")]
pub struct Unrepeatable;

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::States(1) => f.write_str("the search reached its limit of 1 state"),
            Self::States(max) => write!(f, "the search reached its limit of {max} states"),
            Self::Depth(1) => f.write_str("the search reached its depth limit of 1 step"),
            Self::Depth(max) => write!(f, "the search reached its depth limit of {max} steps"),
            Self::Memory(max) => write!(f, "the search reached its memory limit of {max} bytes"),
            Self::Disk(why) => write!(f, "the visited states cannot be written to disk: {why}"),
            Self::Time(1) => f.write_str("the search reached its time limit of 1 second"),
            Self::Time(max) => write!(f, "the search reached its time limit of {max} seconds"),
            Self::Endless => f.write_str("liveness properties were checked only on runs that end"),
            Self::Standstill => f.write_str(
                "nodes can exchange messages forever without time passing, and in such a run the \
                 search fires no waiting timer",
            ),
            Self::Copies => f.write_str(
                "a run has a run-time error, but it loses a message that exceeds `copies`, and no \
                 further loss is allowed: raise `--copies`",
            ),
            Self::Vain(steps) => {
                write!(f, "the search found no new state in {steps} steps in a row")
            }
            Self::Runs(1) => f.write_str("one random run does not cover all states"),
            Self::Runs(runs) => write!(f, "{runs} random runs do not cover all states"),
            Self::Stopped | Self::Observer | Self::Misled | Self::Reduced => {
                f.write_str("the search was stopped")
            }
        }
    }
}
