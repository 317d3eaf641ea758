//! The results of random searches, in the form in which `evc join` adds them up.

use evc_base::counted;
use evc_sim::Counterexample;
use evc_verify::Found;
use serde::{Deserialize, Serialize};

use super::report::Report;
use crate::answer::Answer;

/// The results of some searches of one system.
#[derive(Default, Deserialize, Serialize)]
pub struct Tally {
    /// The sum of the states that each has visited.
    states: u64,
    /// Whether one of them has covered all states, and found no violation.
    pub is_complete: bool,
    /// Whether such a complete search has left out something, such as a claim.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_omissions: bool,
    /// The shortest run with a violation or a fault.
    pub worst: Option<Counterexample>,
}

impl Tally {
    /// The results of a verification with a seed.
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
        let states = counted(self.states, "state");
        let verdict = match &self.worst {
            Some(Counterexample { events, seed, .. }) => {
                let events = counted(*events, "event");
                format!("the shortest run with a violation has {events}: --seed {seed}")
            }
            None if self.is_complete => {
                "one part has covered all states: its output has the verdict".to_owned()
            }
            None => "incomplete: no part has found a violation, or covered all states".to_owned(),
        };
        format!("{states}; parts may have visited the same ones\n{verdict}\n")
    }
}
