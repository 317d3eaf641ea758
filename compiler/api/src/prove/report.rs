//! The report of a proof, which grows while the prover works.

use std::fmt;

use evc_base::SourceMap;
use evc_chart::sequence::Chart;
use evc_prove::Sameness;
use evc_runtime::trace::Trace;
use evc_solver::Findings;

use super::compiled::{self, Compared};
use super::interim::Outcome;
use super::runs::FalseLemma;
use super::verdicts::Verdicts;
use super::{omissions, text};
use crate::answer::Answer;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::style::Style;
use crate::verify::Case;

/// The results of a proof.
pub struct Report {
    /// The path of the specification.
    pub(super) path: String,
    /// The source files of the specification.
    pub(super) sources: SourceMap,
    /// Whether the interpreter's automaton does what the classes define. If another
    /// [system](Self::systems) differs from the classes, this is that difference instead. It is
    /// `None` if the solver timed out.
    pub sameness: Option<Sameness>,
    /// The comparison result for each system, starting with the interpreter's.
    pub(super) systems: Vec<Compared>,
    /// The lemmas that evc has found. The caller may store them.
    pub learned: Option<Learned>,
    /// Lemmas that evc suggests appending to a written proof. Without a written proof, these are
    /// lemmas that evc has proved although no claim follows from them.
    pub guessed: Option<Learned>,
    /// Whether the verdicts already rely on the guessed lemmas.
    pub(super) has_used_guesses: bool,
    pub(super) verdicts: Option<Verdicts>,
    /// The search that found a run that violates an unproved claim.
    pub(super) violation: Option<Case>,
    /// Why the proof has given up, if it has.
    pub(super) given_up: Option<String>,
    /// The provisional results at the time when the proof gave up, if it had no verdicts yet.
    pub(super) interim: Vec<Outcome>,
    /// The names of the claims that the settings do not ask for.
    pub(super) unselected: Vec<String>,
    /// Whether the only question is whether the specification is compiled correctly.
    pub(super) is_only_sameness: bool,
}

/// Lemmas that evc has found.
#[derive(Clone, Debug)]
pub struct Learned {
    /// The file in which later proofs look for them.
    pub path: String,
    /// The source text of the lemmas.
    pub text: String,
}

/// A section of the text report. The variants are in the order in which the sections become
/// available.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    /// Whether the specification is compiled correctly.
    Sameness,
    /// The note that lemmas were learned.
    Learned,
    /// The verdicts on the claims, and their conditions.
    Verdicts,
    /// The lemmas that a written proof lacks.
    Guessed,
    /// The last line, or a run that violates a claim.
    Conclusion,
}

impl Report {
    /// Returns [`Answer::Yes`] if all claims are proved, and [`Answer::No`] if a run violates one.
    /// Without verdicts on claims, the answer says whether the specification is compiled
    /// correctly.
    pub fn answer(&self) -> Answer {
        let is_refuted = self.search().is_some_and(|search| search.answer() == Answer::No)
            || matches!(self.sameness, Some(Sameness::Differs(_)));
        if is_refuted && self.given_up.is_none() { Answer::No } else { self.left_out().answer() }
    }

    /// Returns what was not proved. The list is empty if the report has a counterexample.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        let claims = |which, reason: &str| Omission::described(OmissionKind::Claim, which, reason);
        match (&self.given_up, self.search(), &self.verdicts, &self.sameness) {
            (Some(reason), ..) => left_out.add(claims("the rest of the proof", reason)),
            (None, Some(search), ..) if search.answer() == Answer::No => {}
            (None, Some(_), ..) => {
                left_out.add(claims("all claims", "the specification is not compiled correctly"));
            }
            (None, None, Some(verdicts), _) => {
                left_out = omissions::proof_omissions(verdicts, &self.unselected);
            }
            (None, None, None, Some(Sameness::Equal | Sameness::Differs(_))) => {}
            (None, None, None, Some(Sameness::Undecided(_) | Sameness::NotChecked(_))) => {
                let which = "the claim that the specification is compiled correctly";
                left_out.add(claims(which, omissions::NO_PROOF));
            }
            (None, None, None, None) => unreachable!("a proof gives up, or compares the automaton"),
        }
        // If the interpreter's system is undecided, the `compiled correctly` line already gives
        // the reason.
        if matches!(self.sameness, Some(Sameness::Equal)) && self.search().is_none() {
            for omission in
                self.systems.iter().filter_map(|it| it.omission_if_undecided(&self.sources))
            {
                left_out.add(omission);
            }
        }
        left_out
    }

    /// Returns the result for each compiled system that was compared with the classes.
    pub fn systems(&self) -> &[Compared] {
        &self.systems
    }

    /// Adds the result for a system, or replaces an earlier one.
    pub(super) fn add_system(&mut self, compared: Compared) {
        self.systems.retain(|known| known.lowering != compared.lowering);
        self.systems.push(compared);
        self.sameness = compiled::decisive_result(&self.systems).map(|it| it.sameness.clone());
    }

    /// Returns the answer and the text that follows `compiled correctly:`, or `None` if no system
    /// has been compared.
    pub(super) fn verdict_on_systems(&self) -> Option<(Answer, String)> {
        (!self.systems.is_empty()).then(|| compiled::combined_verdict(&self.systems, &self.sources))
    }

    /// Returns the verdicts of the prover. The [`search`](Self::search) may overturn them.
    pub fn findings(&self) -> Option<&Findings> {
        self.verdicts.as_ref().map(|verdicts| &verdicts.findings)
    }

    /// The first query that the solver has not refuted, in SMT-LIB.
    pub fn failed_query(&self) -> Option<&str> {
        let Verdicts { deduction, failed, .. } = self.verdicts.as_ref()?;
        match deduction {
            Some(deduction) => Some(&deduction.failures.first()?.query),
            None => Some(&failed.first()?.query),
        }
    }

    fn false_lemma(&self) -> Option<&FalseLemma> {
        self.verdicts.as_ref()?.false_lemma.as_ref()
    }

    /// Returns the search that found a violation or a miscompilation, if any.
    pub fn search(&self) -> Option<&Case> {
        let refuting = self.verdicts.as_ref().and_then(|verdicts| verdicts.trial.refuting_search());
        refuting.or(self.violation.as_ref())
    }

    /// Returns the run that violates a claim, or else the run that violates a lemma.
    pub fn trace(&self) -> Option<&Trace> {
        self.search().map_or_else(|| Some(&self.false_lemma()?.trace), Case::trace)
    }

    /// Returns the chart of the run that violates a claim or a lemma.
    pub fn chart(&self) -> Option<Chart> {
        self.search().map_or_else(|| Some(self.false_lemma()?.chart.clone()), Case::chart)
    }

    /// The text of all sections.
    pub fn text(&self, style: &Style) -> String {
        let all = [
            Section::Sameness,
            Section::Learned,
            Section::Verdicts,
            Section::Guessed,
            Section::Conclusion,
        ];
        all.map(|section| self.section(section, style)).concat()
    }

    /// Renders one `section` of the report. The result is empty if the report has no such section.
    pub fn section(&self, section: Section, style: &Style) -> String {
        let palette = &style.palette;
        let text = match section {
            Section::Sameness => self.verdict_on_systems().map(|(answer, words)| {
                let line = format!(
                    "compiled correctly: {}\n",
                    text::colour_verdict(answer, &words, palette)
                );
                if self.is_only_sameness { self.left_out().text(style) + &line } else { line }
            }),
            Section::Learned => self
                .learned
                .as_ref()
                .map(|learned| format!("learned lemmas: written to `{}`\n", learned.path)),
            Section::Verdicts => {
                self.verdicts.as_ref().map(|verdicts| text::render_verdicts(verdicts, style))
            }
            Section::Guessed => self.guessed.as_ref().map(|Learned { path, text }| {
                let help = if self.has_used_guesses {
                    format!(
                        "evc has found these lemmas; save them as `{path}`, and add the lemmas \
                         that are still missing"
                    )
                } else {
                    format!("with these lines at the end of `{path}`, evc proves more")
                };
                format!("help: {help}:\n\n{text}\n")
            }),
            Section::Conclusion => self
                .render_conclusion(style)
                .map(|text| self.left_out().above_last_line(&text, style)),
        };
        text.unwrap_or_default()
    }

    /// Renders the report's last line, or the run that violates a claim. Returns `None` if only the
    /// compiled automata were compared.
    fn render_conclusion(&self, style: &Style) -> Option<String> {
        let palette = &style.palette;
        match (&self.given_up, self.search()) {
            (Some(reason), _) => Some(text::render_given_up(reason, &self.interim, palette)),
            (None, Some(search)) => Some(format!("\n{}", search.text(style))),
            (None, None) => {
                let words = text::conclusion_line(self.verdicts.as_ref()?);
                Some(text::colour_verdict(self.answer(), &words, palette))
            }
        }
    }

    /// Creates an empty report for the specification at `path`.
    pub(super) fn new(path: &str, sources: SourceMap) -> Self {
        Self {
            path: path.to_owned(),
            sources,
            sameness: None,
            systems: Vec::new(),
            learned: None,
            guessed: None,
            has_used_guesses: false,
            verdicts: None,
            violation: None,
            given_up: None,
            interim: Vec::new(),
            unselected: Vec::new(),
            is_only_sameness: false,
        }
    }

    /// Creates the report for a proof that the host killed after `seconds` seconds.
    pub fn abandoned(path: &str, seconds: u64) -> Self {
        let given_up = Some(text::limit(seconds));
        Self { given_up, ..Self::new(path, SourceMap::new()) }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
