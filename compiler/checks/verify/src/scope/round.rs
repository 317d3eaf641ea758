//! Rounds: the searches of which a verification consists, each with its reason and its limits.

use std::fmt;

use evc_reference::Claim;
use evc_search::{Options, Strategy};

use crate::scope::bounds::Bounds;

/// One search.
#[derive(Clone, Debug)]
pub struct Round {
    pub(crate) question: Question,
    /// The claims that it judges.
    pub(crate) claims: Vec<Claim>,
    pub(crate) reason: Reason,
    pub(crate) method: Method,
    /// The state limit, if the round is a *trial*: a short search that is replaced by a round for
    /// large systems when it hits this limit.
    pub(crate) trial: Option<u64>,
    /// The number of equal messages that have to arrive in a complete run, if duplicates or
    /// Byzantine messages can stand in for further copies.
    pub(crate) due: u32,
}

/// The question that a round answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Question {
    /// Whether each run is also a run of another specification, or of a linearizable object.
    Refinement,
    /// Whether a step fails at run time, or violates a claim whatever follows.
    Safety,
    /// Whether a complete run violates a claim.
    Liveness,
    /// Whether a complete run violates a convergence.
    Convergence,
    /// Whether any run violates a claim that the other rounds cannot decide.
    Causal,
    /// Whether a step fails at run time or a run violates a claim, if states with the same view are
    /// treated as equal.
    Forgetting,
    /// Whether a Zeno run exists. Time stops in it, so the other rounds miss what would follow.
    Zeno,
    /// Whether an action with a deadline fails at run time, if such errors are allowed. A real node
    /// then handles nothing more.
    DeadlineFaults,
    /// Whether values have occurred that Byzantine nodes or instances of claims do not use yet.
    Values,
    /// Whether the reference interpreter finds a violation in random runs.
    RandomRuns,
}

/// Why a round is run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    /// It is the first for its question.
    First,
    /// Byzantine nodes or instances of claims have new values.
    NewValues,
    /// Byzantine nodes also use the values that occur only at other positions of messages.
    OtherPlaces,
    /// The last round had no marks for some violations.
    NewResiduals,
    /// The last round has found a run that is complete only because it has merged equal messages.
    MoreCopies,
    /// The last round was a trial, and has reached its limit of states.
    ManyStates,
    /// The local analysis has succeeded during the last round, with a higher limit.
    Analysed,
    /// A reduction of the last round was unsound or missing, and is corrected.
    Corrected,
    /// A reduced search has found a violation, which may have a shorter run.
    Shorter,
    /// There is a violation, but a limit ended the search for a shortest run to it.
    AnyRun,
    /// The reference interpreter has refuted a violation. Its claim is left out from now on.
    Refuted,
    /// A class that only claims observe has failed at run time. These claims are left out from now
    /// on.
    ObservedFault,
    /// The claims of the last round cannot be observed together, so each gets a round.
    OneClaimEach,
}

/// The order in which a round visits states, and the orders of steps that it explores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Method {
    /// Breadth first, with all reductions that the bounds allow.
    Reduced,
    /// Breadth first, with all orders of steps, so that the first violation has a shortest run.
    AllOrders,
    /// Along single runs, with the given strategy and seed.
    Strategy(Strategy, u64),
}

impl Round {
    /// Returns the search options for this round: those of `bounds`, with the state limit of a
    /// trial if it is one.
    pub(crate) fn search_options(&self, bounds: &Bounds) -> Options {
        Options { states_max: self.trial.or(bounds.states_max), ..bounds.options() }
    }
}

/// Prints the question and the reason of the round, as part of a sentence.
impl fmt::Display for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.question {
            Question::Refinement => "refinement or linearizability",
            Question::Safety => "faults and safety properties",
            Question::Liveness => "liveness properties",
            Question::Convergence => "convergence properties",
            Question::Causal => "one property, with the causes of events",
            Question::Forgetting => {
                "faults and properties, without the data that `[verify.forget]` drops"
            }
            Question::Zeno => "runs in which no time passes",
            Question::DeadlineFaults => "deadlines that fault",
            Question::Values => "whether new values need another search",
            Question::RandomRuns => "random runs",
        })?;
        if let Some(states) = self.trial {
            write!(f, ", in the first {states} states")?;
        }
        f.write_str(match self.reason {
            Reason::First => "",
            Reason::NewValues => "; again, with new values for Byzantine nodes or arguments",
            Reason::OtherPlaces => {
                "; again, with Byzantine messages that use the values of other fields"
            }
            Reason::NewResiduals => "; again, for violations that the last round could not see",
            Reason::MoreCopies => "; again, with more copies of equal messages",
            Reason::ManyStates => "; again, with the reductions for large systems",
            Reason::Analysed => "; again, with more local transitions",
            Reason::Corrected => "; again, with a corrected reduction",
            Reason::Shorter => "; again, for a shortest counterexample",
            Reason::AnyRun => "; again, for any counterexample",
            Reason::Refuted => "; again, without a property that needs the causes of events",
            Reason::ObservedFault => "; again, without a property whose class faults",
            Reason::OneClaimEach => "; again, for one property at a time",
        })
    }
}
