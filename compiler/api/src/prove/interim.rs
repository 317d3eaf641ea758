//! Collects the provisional results that a prover reports before its final verdicts.

use std::cell::RefCell;

use evc_solver::Progress;

use crate::host::Host;

/// The result text for a lemma that was proved while the other lemmas were assumed.
pub const HOLDS: &str = "it holds if the other lemmas do";

/// The latest result for a lemma, a claim or a step.
#[derive(Clone, PartialEq, Eq)]
pub struct Outcome {
    /// The keyword and name of the lemma, claim or step.
    pub subject: String,
    /// The result, in words.
    pub words: String,
}

/// An induction that has failed.
pub struct Failed {
    /// The name of the lemma or claim.
    pub name: String,
    /// Whether no step can change the truth of the lemma or claim.
    pub is_rigid: bool,
    /// Whether the induction concerns the invariant of a ranking.
    pub is_ranked: bool,
    /// Whether the induction depends on a list or a size that the solver models only partially.
    pub is_vague: bool,
    /// The query that the solver has not refuted.
    pub query: String,
}

/// Collects the progress of a prover, and passes it on to a host.
pub struct Interim<'h> {
    host: &'h dyn Host,
    /// The results, in the order in which their subjects were first tried.
    pub results: RefCell<Vec<Outcome>>,
    pub failed: RefCell<Vec<Failed>>,
}

impl<'h> Interim<'h> {
    pub fn new(host: &'h dyn Host) -> Self {
        Self { host, results: RefCell::default(), failed: RefCell::default() }
    }

    /// Handles one progress event of the prover: forwards the current work to the host, or records
    /// a result or a failed induction.
    pub fn handle_progress(&self, progress: Progress<'_>) {
        match progress {
            Progress::Work(work) => self.host.proving(Some(work)),
            Progress::Holds(subject) => self.record_result(subject, HOLDS.to_owned()),
            Progress::Fails { subject, place } => {
                self.record_result(subject, format!("the solver cannot show it {place}"));
            }
            Progress::Failed { name, is_rigid, is_ranked, is_vague, query } => {
                let name = name.to_owned();
                let query = query.to_owned();
                self.failed.borrow_mut().push(Failed {
                    name,
                    is_rigid,
                    is_ranked,
                    is_vague,
                    query,
                });
            }
        }
    }

    /// Records the latest result for `subject`, and reports it to the host unless it repeats the
    /// previous one. Repeats occur because an induction tries a lemma in several rounds.
    fn record_result(&self, subject: &str, words: String) {
        let result = Outcome { subject: subject.to_owned(), words };
        let mut results = self.results.borrow_mut();
        if results.contains(&result) {
            return;
        }
        self.host.proving_result(&format!("{subject}: {}", result.words));
        match results.iter_mut().find(|known| known.subject == subject) {
            Some(known) => *known = result,
            None => results.push(result),
        }
    }
}
