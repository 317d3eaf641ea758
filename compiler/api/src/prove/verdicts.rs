//! The verdicts of a proof, with all that their text needs.

use evc_base::SourceMap;
use evc_deduce::Deduction;
use evc_prove::Findings;

use super::trial::Trial;

/// The verdicts of the prover, and their trial.
pub struct Verdicts {
    pub findings: Findings,
    /// The further results of a proof by symbolic execution.
    pub deduction: Option<Deduction>,
    pub trial: Trial,
    /// The texts of the specification and its proof.
    pub sources: SourceMap,
    /// The path of the file for lemmas.
    pub proof: String,
}

impl Verdicts {
    /// Whether the proof covers nodes that lie.
    pub fn has_liars(&self) -> bool {
        self.deduction.as_ref().is_some_and(|deduction| deduction.has_liars)
    }
}
