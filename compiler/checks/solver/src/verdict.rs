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
    /// It holds in every run.
    Proved,
    /// Its induction fails.
    NotProved(Box<Counterexample>),
    /// Its induction fails, perhaps only because the lemma with this name failed earlier.
    Dependent(String),
    /// It is a contract that does not follow from the body of the function with this name; `None`
    /// for a fold.
    NotEnsured(Option<String>),
    /// Its assumptions contradict each other.
    Vacuous,
    /// It holds only because no message can be received.
    NoStep,
    /// The prover cannot translate it.
    NotEvaluated(Refusal),
}

/// A claim with its verdict.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The keyword of its declaration.
    pub kind: &'static str,
    /// Its name.
    pub name: String,
    /// Whether it belongs to the proof, not to the specification.
    pub is_lemma: bool,
    /// Whether a search can check it: it uses none of the functions that only proof files have,
    /// such as `was-sent`.
    pub is_about_runs: bool,
    /// The verdict.
    pub verdict: Verdict,
    /// The name of each `assume` on which it rests, if it is proved or vacuous.
    pub assumed: Vec<String>,
    /// The messages and actions that only its own assumptions exclude.
    pub impossible: Vec<String>,
}

impl Judgement {
    /// The judgement on a contract, or on the stability of a predicate.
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
    /// The assumptions of the judgement with an index.
    ///
    /// # Panics
    /// If there is no such judgement.
    pub fn assumed_by(&self, index: usize) -> Vec<Assumption> {
        let judgement = self.judgements.get(index).expect("the index is that of a judgement");
        let is_used = |assumption: &&Assumption| match assumption {
            Assumption::Declared { name, .. } => judgement.assumed.contains(name),
            Assumption::OneProcess => judgement.kind == REFINES,
            _ => true,
        };
        self.assumed.iter().filter(is_used).cloned().collect()
    }
}

/// Why there are no verdicts.
#[derive(Debug)]
pub enum ProveError {
    /// The specification or its proof cannot be lowered.
    NotLowered(Vec<Diagnostic>),
    /// A selected claim does not exist.
    UnknownClaim {
        /// Its name.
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
