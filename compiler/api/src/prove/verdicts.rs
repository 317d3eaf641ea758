//! The verdicts of a proof, with the context that is needed to render them.

use std::collections::BTreeSet;

use evc_base::{SourceMap, Span};
use evc_deduce::Deduction;
use evc_driver::Analysis;
use evc_solver::{Assumption, Counterexample, Findings, Judgement, Verdict};

use super::interim::Failed;
use super::runs::FalseLemma;
use super::trial::Trial;

/// The prover's verdicts, and the result of the search that cross-checks them.
pub struct Verdicts {
    pub findings: Findings,
    /// The further results of a proof by symbolic execution.
    pub deduction: Option<Deduction>,
    /// The location of the proof keyword that selected symbolic execution, if any.
    pub choosing_word: Option<Span>,
    /// The claims that the proof leaves to searches.
    pub searched: Vec<String>,
    /// The lemma that a run has shown to be false.
    pub false_lemma: Option<FalseLemma>,
    /// Whether the text includes the chart of the run with the false lemma. It does not if earlier
    /// output has shown the chart.
    pub shows_run: bool,
    /// The inductions over whole steps that have failed.
    pub failed: Vec<Failed>,
    pub trial: Trial,
    /// The path of the specification.
    pub path: String,
    /// The source files of the specification and its proof.
    pub sources: SourceMap,
    /// The path of the file for lemmas.
    pub proof: String,
}

impl Verdicts {
    /// Builds the verdicts, without a solver, after a run has refuted `lemma`. Each of `claims`, a
    /// keyword and a name, is marked as possibly depending on that lemma.
    pub fn from_false_lemma(
        lemma: FalseLemma,
        claims: Vec<(&'static str, String)>,
        path: &str,
        proof: &Analysis,
        proof_path: &str,
    ) -> Self {
        let judgement = |kind, name, is_lemma, verdict| Judgement {
            kind,
            name,
            is_lemma,
            is_about_runs: !is_lemma,
            verdict,
            assumed: Vec::new(),
            impossible: Vec::new(),
        };
        let dependent =
            |(kind, name)| judgement(kind, name, false, Verdict::Dependent(lemma.name.clone()));
        let mut judgements = vec![judgement("guarantee", lemma.name.clone(), true, not_proved())];
        judgements.extend(claims.into_iter().map(dependent));
        Self {
            findings: Findings { judgements, ..Findings::default() },
            deduction: None,
            choosing_word: evc_deduce::choosing_word(&proof.hir, &proof.sources),
            searched: Vec::new(),
            false_lemma: Some(lemma),
            shows_run: true,
            failed: Vec::new(),
            trial: Trial::Skipped("a lemma is false".to_owned()),
            path: path.to_owned(),
            sources: proof.sources.clone(),
            proof: proof_path.to_owned(),
        }
    }

    /// Returns the false lemma if `judgement` is about that lemma.
    pub fn false_lemma_for(&self, judgement: &Judgement) -> Option<&FalseLemma> {
        self.false_lemma.as_ref().filter(|lemma| lemma.is_subject_of(judgement))
    }

    /// Returns a description of each assumption of the proof. `describe` formats those that the
    /// prover has recorded.
    pub fn describe_assumptions(&self, describe: fn(&Assumption) -> String) -> Vec<String> {
        let mut all: Vec<String> = self.findings.assumed.iter().map(describe).collect();
        if self.deduction.as_ref().is_some_and(|deduction| deduction.has_digests) {
            all.push("that digests never collide".to_owned());
        }
        all
    }

    /// Returns whether the proof covers Byzantine nodes.
    pub fn has_liars(&self) -> bool {
        self.deduction.as_ref().is_some_and(|deduction| deduction.has_liars)
    }
}

impl FalseLemma {
    /// Returns whether `judgement` is the prover's judgement on this lemma.
    fn is_subject_of(&self, judgement: &Judgement) -> bool {
        judgement.is_lemma && judgement.name == self.name
    }
}

/// Marks the false `lemma` as not proved in `findings`. If the prover had proved it, either the run
/// or the prover is wrong, so all other proofs are withdrawn too.
pub fn withdraw_false_lemma(findings: &mut Findings, lemma: &FalseLemma) {
    let is_proved = |judgement: &Judgement| matches!(judgement.verdict, Verdict::Proved);
    let is_contradicted =
        findings.judgements.iter().any(|it| lemma.is_subject_of(it) && is_proved(it));
    for judgement in &mut findings.judgements {
        if lemma.is_subject_of(judgement) {
            judgement.verdict = not_proved();
        } else if is_contradicted && is_proved(judgement) {
            judgement.verdict = Verdict::Dependent(lemma.name.clone());
        }
    }
}

fn not_proved() -> Verdict {
    Verdict::NotProved(
        Counterexample { message: None, change: None, unknown: BTreeSet::new() }.into(),
    )
}
