//! The results of random searches, in the form in which `evc join` adds them up.

use evc_base::counted;
use evc_verify::Findings;
use serde::{Deserialize, Serialize};

use crate::part::{Counterexample, shorter};

/// The results of some searches of one system.
#[derive(Default, Deserialize, Serialize)]
pub struct Tally {
    /// The sum of the states that each has visited.
    states: u64,
    /// Whether one of them has covered all states, and found no violation.
    pub is_complete: bool,
    /// The shortest run with a violation or a fault.
    pub worst: Option<Counterexample>,
}

impl Tally {
    /// Adds the findings of a search with a seed.
    pub(super) fn add(&mut self, findings: &Findings, seed: u64) {
        let worst = findings.found.as_ref().map(|found| Counterexample {
            events: found.trace.summary().events,
            seed,
            trace: found.trace.to_json_lines(),
        });
        self.join(Self { states: findings.coverage.states, is_complete: false, worst });
    }

    /// Adds the results of other searches.
    pub fn join(&mut self, other: Self) {
        self.states += other.states;
        self.is_complete |= other.is_complete;
        self.worst = shorter(self.worst.take(), other.worst);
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
