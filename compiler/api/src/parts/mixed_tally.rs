//! The results of mixed runs (randomised runs with injected failures), in the form that `evc join`
//! combines.

use evc_base::count_with_noun;
use evc_deployment::reached::Reached;
use evc_runtime::trace::Trace;
use evc_sim::Counterexample;
use evc_verify::{Findings, RunCounts, Status};
use serde::{Deserialize, Serialize};

use crate::answer::Answer;
use crate::verify::{Report, mixed_coverage};

/// The totals and counterexamples of a set of randomised runs with injected failures.
#[derive(Default, Deserialize, Serialize)]
pub struct MixedTally {
    mixed_runs: u64,
    steps: u64,
    calm: u64,
    judged: u64,
    /// Whether finding nothing in these runs counts as success, as it does for `evc sim`.
    suffices: bool,
    /// The conditions and handlers that the runs reached. Reports from older versions lack this
    /// field.
    #[serde(default, skip_serializing_if = "Reached::is_empty")]
    pub(super) reached: Reached,
    /// The shortest run with a violation or a run-time error.
    pub worst: Option<Counterexample>,
    /// The beginning of the shortest run that seems to stall.
    pub stall: Option<Counterexample>,
}

impl MixedTally {
    /// Extracts the totals and counterexamples from a `report` on mixed runs whose overall answer
    /// is `answer`.
    pub fn of(report: &Report, answer: Answer) -> Self {
        let mut sum = Self { suffices: answer == Answer::Yes, ..Self::default() };
        for case in report.cases() {
            let Findings { mixed, found, seed, stall, claims, reached, .. } = &case.findings;
            let RunCounts { runs, steps, calm, judged } = mixed.expect("the runs are mixed");
            let run = |trace: &Trace, seed| Counterexample {
                events: trace.summary().events,
                seed,
                trace: trace.to_json_lines(),
            };
            sum.join(Self {
                mixed_runs: runs,
                steps,
                calm,
                judged,
                suffices: claims.iter().all(|judgement| judgement.status == Status::Covered),
                reached: reached.clone(),
                worst: found.as_ref().zip(*seed).map(|(found, seed)| run(&found.trace, seed)),
                stall: stall.as_ref().map(|stall| run(&stall.found.trace, stall.seed)),
            });
        }
        // A part without runs must not affect the combined answer.
        sum.suffices |= sum.mixed_runs == 0;
        sum
    }

    /// Returns whether there is at least one run, and finding nothing in the runs counts as
    /// success.
    pub(crate) fn is_sufficient(&self) -> bool {
        self.suffices && self.mixed_runs > 0
    }

    /// Adds the results of other runs.
    pub fn join(&mut self, other: Self) {
        self.mixed_runs += other.mixed_runs;
        self.steps += other.steps;
        self.calm += other.calm;
        self.judged += other.judged;
        self.reached.merge(other.reached);
        self.suffices &= other.suffices;
        self.worst = Counterexample::shorter(self.worst.take(), other.worst);
        self.stall = Counterexample::shorter(self.stall.take(), other.stall);
    }

    /// Renders the coverage and the verdict as text.
    pub fn text(&self) -> String {
        let &Self { mixed_runs: runs, steps, calm, judged, .. } = self;
        let verdict = match (&self.worst, &self.stall) {
            (Some(Counterexample { events, seed, .. }), _) => {
                let events = count_with_noun(*events, "event");
                format!("the shortest run with a violation has {events}: --seed {seed}")
            }
            (None, Some(Counterexample { seed, .. })) => {
                format!("incomplete: the run with --seed {seed} seems to stall")
            }
            (None, None) if self.is_sufficient() => "no mixed run has a violation".to_owned(),
            (None, None) => "incomplete: no mixed run has a violation".to_owned(),
        };
        let coverage = mixed_coverage(RunCounts { runs, steps, calm, judged });
        format!("{coverage}\n{}{verdict}\n", self.reached.to_text())
    }
}
