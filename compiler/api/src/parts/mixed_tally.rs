//! The results of mixed runs, in the form in which `evc join` adds them up.

use evc_base::counted;
use evc_deployment::reached::Reached;
use evc_runtime::trace::Trace;
use evc_sim::Counterexample;
use evc_verify::{Findings, RunCounts, Status};
use serde::{Deserialize, Serialize};

use crate::answer::Answer;
use crate::verify::{Report, mixed_coverage};

/// The results of some mixed runs of one system.
#[derive(Default, Deserialize, Serialize)]
pub struct MixedTally {
    mixed_runs: u64,
    steps: u64,
    calm: u64,
    judged: u64,
    /// Whether the runs answer the question unless they find something, as those of `evc sim` do.
    suffices: bool,
    /// The conditions and the handlers that the runs have reached. Older parts lack them.
    #[serde(default, skip_serializing_if = "Reached::is_empty")]
    pub(super) reached: Reached,
    /// The shortest run with a violation or a fault.
    pub worst: Option<Counterexample>,
    /// The beginning of the shortest run that seems to stall.
    pub stall: Option<Counterexample>,
}

impl MixedTally {
    /// The results in a report on mixed runs, which has that answer.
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
        // A part without runs leaves the answer to the others.
        sum.suffices |= sum.mixed_runs == 0;
        sum
    }

    /// Whether there are runs, and they answer the question unless they find something.
    pub(crate) fn suffices(&self) -> bool {
        self.suffices && self.mixed_runs > 0
    }

    /// Adds the results of other runs.
    pub fn join(&mut self, other: Self) {
        self.mixed_runs += other.mixed_runs;
        self.steps += other.steps;
        self.calm += other.calm;
        self.judged += other.judged;
        self.reached.join(other.reached);
        self.suffices &= other.suffices;
        self.worst = Counterexample::shorter(self.worst.take(), other.worst);
        self.stall = Counterexample::shorter(self.stall.take(), other.stall);
    }

    /// The results as text.
    pub fn text(&self) -> String {
        let &Self { mixed_runs: runs, steps, calm, judged, .. } = self;
        let verdict = match (&self.worst, &self.stall) {
            (Some(Counterexample { events, seed, .. }), _) => {
                let events = counted(*events, "event");
                format!("the shortest run with a violation has {events}: --seed {seed}")
            }
            (None, Some(Counterexample { seed, .. })) => {
                format!("incomplete: a stall is suspected: --seed {seed}")
            }
            (None, None) if self.suffices() => "no mixed run has a violation".to_owned(),
            (None, None) => "incomplete: no mixed run has a violation".to_owned(),
        };
        let coverage = mixed_coverage(RunCounts { runs, steps, calm, judged });
        format!("{coverage}\n{}{verdict}\n", self.reached.text())
    }
}
