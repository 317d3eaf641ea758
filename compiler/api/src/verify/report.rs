//! The report of a verification, which covers all its sets of Byzantine nodes.

use std::fmt;

use evc_chart::Palette;
use evc_chart::sequence::Chart;
use evc_config::{Expected, ExpectedGoal};
use evc_runtime::trace::Trace;
use evc_search::{Coverage, Limit, Network};

use super::case::Case;
use super::comparison::Comparison;
use super::covered::{describe_limit, incomplete_verdict, verdict_for_all_liar_sets};
use super::omissions::{self, Demand};
use super::selection::Expectation;
use super::vacuity;
use super::vacuous::VacuousClaims;
use crate::answer::Answer;
use crate::error::Result;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::proof::proof_path;
use crate::style::Style;
use evc_driver::Files;
use evc_verify::Share;

/// The results of a verification.
pub struct Report {
    /// One search per set of Byzantine nodes, up to the first search that decides the question.
    pub(super) cases: Vec<Case>,
    /// The total number of sets of Byzantine nodes.
    pub(super) sets_of_liars: usize,
    /// The name of the scenario that was verified, if any.
    pub(super) scenario: Option<String>,
    /// The comparison with the expected verdicts. It is `None` if it adds nothing to the verdicts
    /// of the searches.
    pub(super) comparison: Option<Comparison>,
    pub(super) left_out: LeftOut,
    /// The last line, if the verification fails only because some claims are vacuous.
    pub(super) vacuity_line: Option<String>,
}

impl Report {
    /// Returns the contents of the files that the searches read besides the specification and its
    /// configuration. The only such file is the proof whose lemmas mixed runs check.
    ///
    /// # Errors
    /// If that file cannot be read any more.
    pub fn additional_input_texts(&self, files: &dyn Files) -> Result<Vec<String>> {
        let scope = &self.last().scope;
        if scope.bounds.mixing.share != Share::All {
            return Ok(Vec::new());
        }
        let analysis = &scope.deployment.analysis;
        match files.load(&proof_path(analysis.sources.source(analysis.file).path())) {
            Ok(proof) => Ok(vec![proof]),
            Err(error) if error.is_not_found() => Ok(Vec::new()),
            Err(error) => Err(error.into()),
        }
    }

    /// Returns one search per set of Byzantine nodes, up to the first search that decides the
    /// question. Without Byzantine nodes there is a single search. Each expected goal, and each
    /// claim that is expected to be violated, has additional searches, which come first.
    pub fn cases(&self) -> &[Case] {
        &self.cases
    }

    /// The last search. If there is a counterexample or a run to the goal, this search has it.
    pub fn last(&self) -> &Case {
        self.cases.last().expect("there is a set of liars, which may be empty")
    }

    /// The first search.
    pub(crate) fn into_first_case(self) -> Case {
        self.cases.into_iter().next().expect("there is a set of liars, which may be empty")
    }

    /// Compares the verdicts with `expectations` and `goals`, so that the report's answer says
    /// whether they are met.
    pub(super) fn apply_expectations(
        &mut self,
        expectations: &[Expectation],
        goals: &[ExpectedGoal],
    ) {
        let comparison =
            Comparison::check_expectations(expectations, goals, &self.cases, &self.left_out);
        let is_usual =
            goals.is_empty() && expectations.iter().all(|it| it.verdict == Expected::Held);
        if !is_usual || comparison.answer != omissions::combined_answer(&self.cases) {
            self.comparison = Some(comparison);
        }
    }

    /// Returns what the verification has not checked.
    pub fn left_out(&self) -> &LeftOut {
        &self.left_out
    }

    /// Adds omissions that the caller made outside this verification, such as skipped scenarios or
    /// files.
    pub fn leave_out(&mut self, more: &LeftOut) {
        self.left_out.add_all(more);
    }

    /// Lists the `vacuous` claims of a command that ends with this verification, and has no other
    /// reason to fail.
    pub fn leave_out_vacuous(&mut self, vacuous: &VacuousClaims) {
        if self.answer() == Answer::Yes {
            self.vacuity_line = vacuous.last_line();
            self.leave_out(&vacuous.left_out());
        }
    }

    /// Returns what the random runs have left out, when the user asked only for a fixed number of
    /// runs. Stopping at that number is then not an omission.
    pub(crate) fn left_out_of_sample(&self) -> LeftOut {
        omissions::search_omissions(&self.cases, Demand::Sample)
    }

    /// Returns [`Answer::Yes`] if all claims are verified, or a run reaches the goal. If the
    /// [settings](super::Settings) have expectations, the answer says whether all of them are met.
    pub fn answer(&self) -> Answer {
        let of_searches = match &self.comparison {
            Some(comparison) => comparison.answer,
            None => omissions::combined_answer(&self.cases),
        };
        of_searches.max(self.left_out.answer())
    }

    /// The counterexample or the run to the goal; otherwise the last run that seems to stall.
    pub fn trace(&self) -> Option<&Trace> {
        self.cases.iter().rev().find_map(Case::trace)
    }

    /// Returns the chart of the counterexample, the run to the goal, or the last run that seems to
    /// stall.
    pub fn chart(&self) -> Option<Chart> {
        self.cases.iter().rev().find_map(Case::chart)
    }

    /// Renders all cases except the last, followed by the [ending](Self::ending).
    pub fn text(&self, style: &Style) -> String {
        let earlier = self.cases.iter().filter(|case| !case.is_last());
        earlier.map(|case| case.text(style)).chain([self.ending(style)]).collect()
    }

    /// Renders the last case and the [conclusion](Self::conclusion), with the list of what was left
    /// out above the last line.
    pub fn ending(&self, style: &Style) -> String {
        self.left_out.above_last_line(&(self.last().text(style) + &self.conclusion(style)), style)
    }

    /// Renders the comparison with the expected verdicts, or the combined verdict for several sets
    /// of Byzantine nodes. The result is empty if the last case already gives the verdict.
    pub fn conclusion(&self, style: &Style) -> String {
        if let Some(line) = &self.vacuity_line {
            return Palette::led(style.palette.unsure, line);
        }
        if let Some(Comparison { answer, words }) = &self.comparison {
            return Palette::led(answer.style(&style.palette), &format!("{words}\n"));
        }
        if self.last().is_decisive() || self.sets_of_liars == 1 {
            return String::new();
        }
        let open = self.cases.iter().filter(|case| case.answer() == Answer::Unknown);
        let open: Vec<_> = open.map(|case| case.liars().to_vec()).collect();
        let line = verdict_for_all_liar_sets(self.answer(), self.sets_of_liars, &open);
        let line = format!("{line}{}\n", vacuity::vacuous_claim_clauses(&self.cases));
        format!("\n{}", Palette::led(self.answer().style(&style.palette), &line))
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}

/// A search that the host killed because it did not stop at a limit. The answer is
/// [`Answer::Unknown`].
pub struct Abandoned {
    /// The limit.
    pub limit: Limit,
    /// The network of the search.
    pub network: Network,
    /// The number of visited states.
    pub states: u64,
    /// The number of visited states whose successors were not visited.
    pub unexplored: u64,
    /// The claim that an unconfirmed run seems to violate.
    pub suspect: Option<String>,
    /// The configurations that were to be searched afterwards.
    pub unsearched: Vec<String>,
}

impl Abandoned {
    /// Returns what was not checked.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        left_out.add(Omission::described(
            OmissionKind::Run,
            "some runs",
            describe_limit(self.limit),
        ));
        let reason = "evc had to abort an earlier search";
        left_out.add(Omission::named(OmissionKind::Configuration, &self.unsearched, reason));
        left_out
    }
}

impl fmt::Display for Abandoned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let &Self { limit, network, states, unexplored, .. } = self;
        if let Some(claim) = &self.suspect {
            writeln!(f, "a run that may violate {claim} was found but not confirmed")?;
        }
        f.write_str(&self.left_out().text(&Style::PLAIN))?;
        let coverage = Coverage { states, unexplored, ..Coverage::default() };
        writeln!(f, "{}", incomplete_verdict(limit, &[], &coverage, network))
    }
}
