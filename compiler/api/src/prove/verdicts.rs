//! The verdicts of a proof, with all that their text needs.

use std::collections::BTreeSet;

use evc_base::{SourceMap, Span};
use evc_deduce::Deduction;
use evc_driver::Analysis;
use evc_prove::{Counterexample, Findings, Judgement, Verdict};

use super::interim::Failed;
use super::runs::FalseLemma;
use super::trial::Trial;

/// The verdicts of the prover, and their trial.
pub struct Verdicts {
    pub findings: Findings,
    /// The further results of a proof by symbolic execution.
    pub deduction: Option<Deduction>,
    /// The word of the proof that has chosen symbolic execution, if one has.
    pub choosing_word: Option<Span>,
    /// The claims that the proof leaves to searches.
    pub searched: Vec<String>,
    /// The lemma that a run has shown to be false.
    pub false_lemma: Option<FalseLemma>,
    /// Whether the text has the chart of that run. Earlier verdicts may have shown it.
    pub shows_run: bool,
    /// The inductions over whole steps that have failed.
    pub failed: Vec<Failed>,
    pub trial: Trial,
    /// The path of the specification.
    pub path: String,
    /// The texts of the specification and its proof.
    pub sources: SourceMap,
    /// The path of the file for lemmas.
    pub proof: String,
}

impl Verdicts {
    /// The verdicts without a solver: on a false lemma, and on some claims, which may need it. Each
    /// claim has its keyword and its name.
    pub fn refuted(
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

    /// The false lemma, if a judgement is about it.
    pub fn falsity(&self, judgement: &Judgement) -> Option<&FalseLemma> {
        self.false_lemma.as_ref().filter(|lemma| lemma.has(judgement))
    }

    /// The assumptions, in words.
    pub fn assumptions(&self) -> Vec<String> {
        let mut all: Vec<String> = self.findings.assumed.iter().map(ToString::to_string).collect();
        if self.deduction.as_ref().is_some_and(|deduction| deduction.has_digests) {
            all.push("that digests never collide".to_owned());
        }
        all
    }

    /// Whether the proof covers nodes that lie.
    pub fn has_liars(&self) -> bool {
        self.deduction.as_ref().is_some_and(|deduction| deduction.has_liars)
    }
}

impl FalseLemma {
    fn has(&self, judgement: &Judgement) -> bool {
        judgement.is_lemma && judgement.name == self.name
    }
}

/// Replaces the prover's verdict on a false lemma. If that was `proved`, the run or the prover is
/// wrong, and no other proof stands either.
pub fn withdraw(findings: &mut Findings, lemma: &FalseLemma) {
    let is_proved = |judgement: &Judgement| matches!(judgement.verdict, Verdict::Proved);
    let is_contradicted = findings.judgements.iter().any(|it| lemma.has(it) && is_proved(it));
    for judgement in &mut findings.judgements {
        if lemma.has(judgement) {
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
