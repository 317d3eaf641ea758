//! The results of random searches, in the form that `evc join` combines.

use evc_base::count_with_noun;
use evc_sim::Counterexample;
use evc_verify::Found;
use serde::{Deserialize, Serialize};

use super::report::Report;
use crate::answer::Answer;

/// The combined results of several searches of one system.
#[derive(Default, Deserialize, Serialize)]
pub struct Tally {
    /// The sum of the numbers of states that the searches visited.
    states: u64,
    /// Whether one of the searches covered all states and found no violation.
    pub is_complete: bool,
    /// Whether a complete search left something out, such as a claim.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_omissions: bool,
    /// The shortest run with a violation or a run-time error.
    pub worst: Option<Counterexample>,
}

impl Tally {
    /// Extracts the totals and any counterexample from the `report` of a verification that used
    /// `seed`.
    pub fn of(report: &Report, seed: u64) -> Self {
        let found = report.last().findings.found.as_ref();
        let worst = found.map(|Found { trace, .. }| Counterexample {
            events: trace.summary().events,
            seed,
            trace: trace.to_json_lines(),
        });
        let states = report.cases().iter().map(|case| case.findings.coverage.states).sum();
        let is_complete = report.answer() == Answer::Yes;
        let has_omissions = is_complete && !report.left_out().is_empty();
        Self { states, is_complete, has_omissions, worst }
    }

    /// Adds the results of other searches.
    pub fn join(&mut self, other: Self) {
        self.states += other.states;
        self.is_complete |= other.is_complete;
        self.has_omissions |= other.has_omissions;
        self.worst = Counterexample::shorter(self.worst.take(), other.worst);
    }

    /// The results as text.
    pub fn text(&self) -> String {
        let states = count_with_noun(self.states, "state");
        let verdict = match &self.worst {
            Some(Counterexample { events, seed, .. }) => {
                let events = count_with_noun(*events, "event");
                format!("the shortest run with a violation has {events}: --seed {seed}")
            }
            None if self.is_complete => {
                "one part has covered all states: see its output for the verdict".to_owned()
            }
            None => "incomplete: no part has found a violation, and none has covered all states"
                .to_owned(),
        };
        format!("{states} in total; several parts may have counted the same state\n{verdict}\n")
    }
}
