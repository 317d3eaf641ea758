//! The results of a prover.

use std::io;

use evc_base::{Diagnostic, Span};

use crate::assumption::Assumption;
use crate::counterexample::Counterexample;

/// The keyword of a refinement.
pub const REFINES: &str = "refines";

/// The reason why the prover cannot translate a claim or a class.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// The span of the unsupported text.
    pub span: Span,
    /// The reason.
    pub reason: String,
}

/// The result for one claim.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// The claim holds in every run.
    Proved,
    /// The induction for the claim fails.
    NotProved(Box<Counterexample>),
    /// The induction for the claim fails, perhaps only because the lemma with this name failed
    /// earlier.
    Dependent(String),
    /// The claim is a contract that does not follow from the body of the function with this name;
    /// `None` for a fold.
    NotEnsured(Option<String>),
    /// The assumptions of the claim contradict each other.
    Vacuous,
    /// The claim holds only because no message can be received.
    NoStep,
    /// The prover cannot translate the claim.
    NotEvaluated(Refusal),
}

/// A claim with its verdict.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The keyword of the claim's declaration.
    pub kind: &'static str,
    /// The name of the claim.
    pub name: String,
    /// Whether the claim belongs to the proof rather than to the specification.
    pub is_lemma: bool,
    /// Whether a state-space search can check the claim, because it uses none of the functions that
    /// only proof files have, such as `was-sent`.
    pub is_about_runs: bool,
    /// The verdict.
    pub verdict: Verdict,
    /// The name of each `assume` that the claim relies on, if it is proved or vacuous.
    pub assumed: Vec<String>,
    /// The messages and actions that only the claim's own assumptions rule out.
    pub impossible: Vec<String>,
}

impl Judgement {
    /// Returns whether the verdict lists `assumption` by its [name](Assumption::name).
    pub fn lists(&self, assumption: &Assumption) -> bool {
        self.assumed.iter().any(|name| Some(name.as_str()) == assumption.name())
    }

    /// Creates the judgement on a contract, or on the stability of a predicate.
    pub fn auxiliary(name: String, verdict: Verdict) -> Self {
        Self {
            kind: "guarantee",
            name,
            is_lemma: true,
            is_about_runs: false,
            verdict,
            assumed: Vec::new(),
            impossible: Vec::new(),
        }
    }
}

/// The results for a specification.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// The lemmas that were tried, then the selected claims.
    pub judgements: Vec<Judgement>,
    /// The assumptions of all claims that are proved or vacuous.
    pub assumed: Vec<Assumption>,
    /// The messages and actions that no process can ever receive.
    pub impossible: Vec<String>,
}

impl Findings {
    /// Returns the assumptions that the judgement with this `index` relies on.
    ///
    /// # Panics
    /// If there is no such judgement.
    pub fn assumed_by(&self, index: usize) -> Vec<Assumption> {
        let judgement = self.judgements.get(index).expect("the index is that of a judgement");
        let is_used = |assumption: &&Assumption| match assumption {
            _ if assumption.name().is_some() => judgement.lists(assumption),
            Assumption::OneProcess => judgement.kind == REFINES,
            _ => true,
        };
        self.assumed.iter().filter(is_used).cloned().collect()
    }
}

/// An error that prevents the prover from reaching any verdict.
#[derive(Debug)]
pub enum ProveError {
    /// The specification or its proof cannot be lowered.
    NotLowered(Vec<Diagnostic>),
    /// A selected claim does not exist.
    UnknownClaim {
        /// The name that was selected.
        name: String,
        /// The names of all claims.
        known: Vec<String>,
    },
    /// The solver has failed, or has not answered in time.
    Solver(io::Error),
}

impl From<io::Error> for ProveError {
    fn from(error: io::Error) -> Self {
        Self::Solver(error)
    }
}
