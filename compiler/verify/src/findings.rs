//! The results of a search.

use std::sync::Arc;

use evc_chart::history::Journal;
use evc_check::{Choice, Coverage, Lies, Limit};
use evc_interp::Message;
use evc_reference::Claim;
use evc_reference::judge::Violation as Falsity;
use evc_runtime::Fault;
use evc_runtime::trace::Trace;

use crate::lying::Lying;
use crate::occurring::Occurring;

/// What the search has found out about a claim.
#[derive(Clone, Debug)]
pub enum Status {
    /// No run violates it.
    Held {
        /// The types of which only some values were tried, with their number.
        samples: Vec<(String, usize)>,
        /// Whether `before` was interpreted as "earlier in the run".
        is_strict: bool,
    },
    /// No explored run violates it, but not all runs were explored.
    Covered,
    /// No event of any run is of the kind that it is about.
    Vacuous {
        /// The types of which only some values were tried, with their number.
        samples: Vec<(String, usize)>,
    },
    /// An assumption on which it depends is violated, according to this reason.
    Unsupposed(String),
    /// The run that was found violates it.
    Violated,
    /// It is a liveness property that was not checked, because another claim is violated.
    Unasked,
    /// It could not be evaluated, for this reason.
    NotEvaluated(String),
}

/// How a violating run continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// In any way; it remains a violation.
    Any,
    /// It ends: no message is in flight.
    Over,
    /// Its last steps repeat for ever.
    Repeated {
        /// How many steps repeat.
        steps: usize,
        /// Whether other steps could fulfil the property at any time.
        could_keep: bool,
    },
}

/// How short a violating run is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// No shorter run violates anything.
    Shortest,
    /// Each of its steps is necessary for the violation.
    Needed,
    /// There was no time to remove unnecessary steps.
    Any,
}

/// A violating run, replayed by the simulator.
pub struct Found {
    /// The choices of the environment.
    pub choices: Vec<Choice<Message>>,
    /// The run.
    pub trace: Trace,
    /// The states of the processes during the run.
    pub journal: Journal,
    /// How short the run is.
    pub length: Length,
    /// How the run continues.
    pub end: End,
    /// The violated claim, with the reason; `None` if a step faults.
    pub claim: Option<(Claim, Falsity)>,
}

impl Found {
    /// The same run after a search for shorter ones with this coverage.
    pub(crate) fn beside(mut self, coverage: &Coverage) -> Self {
        if (coverage.depth_covered as usize) + 1 < self.choices.len() {
            self.length = Length::Any;
        }
        self
    }
}

/// The results of all searches together.
pub struct Findings {
    /// The claims with their status, in order.
    pub claims: Vec<(Claim, Status)>,
    /// A run that violates something, if one was found.
    pub found: Option<Found>,
    /// Whether the definition of the language found this run, although the search had verified the
    /// claim.
    pub is_contradicted: bool,
    /// The fault of a step in some run, if a limit ended the search for this run.
    pub unshown: Option<Fault>,
    /// The limit that made the search incomplete, if any, with the coverage at that point.
    pub limit: Option<(Limit, Coverage)>,
    /// The coverage of the last search.
    pub coverage: Coverage,
    /// Whether the verdicts on all safety properties hold on any network, because the analysis of
    /// single processes proved them.
    pub is_for_any_network: bool,
    /// The number of local transitions, if known.
    pub alone: Option<u64>,
    /// The interchangeable locations, or why there are none, if that is worth reporting.
    pub symmetry: Option<String>,
    /// The coverage of the liveness check, if there was one.
    pub survey: Option<Coverage>,
    /// The messages and class values that occur in some run.
    pub occurring: Occurring,
    /// Whether they come from the analysis of single processes, and so may include some that never
    /// occur.
    pub is_guess: bool,
    /// What liars have tried, if there are any.
    pub lying: Option<Lying>,
    /// What they can send.
    pub lies: Option<Arc<Lies<Message>>>,
}

impl Findings {
    /// The results of a search that ended with a violating run.
    pub(crate) fn of_run(
        claims: Vec<(Claim, Status)>,
        found: Option<Found>,
        coverage: Coverage,
    ) -> Self {
        Self {
            claims,
            found,
            is_contradicted: false,
            unshown: None,
            limit: None,
            coverage,
            is_for_any_network: false,
            alone: None,
            symmetry: None,
            survey: None,
            occurring: Occurring::default(),
            is_guess: false,
            lying: None,
            lies: None,
        }
    }
}
