//! Finds the conditions and the handlers that simulated runs reach.

use evc_deployment::Deployment;
use evc_deployment::reached::{Counter, Reached};
use evc_reference::{Claim, Reference, Verdict};

use crate::error::Outcome;
use crate::simulation::Run;
use crate::verdicts::Claims;

/// Counts the conditions and the handlers that the runs of one thread reach.
pub(crate) struct Reaching {
    /// For each condition, the claim that no run reaches it; `None` if there are no conditions.
    conditions: Option<Claims>,
    counter: Counter,
}

impl Reaching {
    /// Creates a counter for all handlers of `deployment`, and for its conditions unless
    /// `skips_conditions` is true.
    pub(crate) fn new(deployment: &Deployment, skips_conditions: bool) -> Outcome<Self> {
        let reference: Reference = deployment.reference()?;
        let all: Vec<Claim> = if skips_conditions { Vec::new() } else { reference.conditions() };
        let names = all.iter().map(|condition| reference.name(*condition)).collect();
        let counter = Counter::new(deployment, &reference, names);
        let conditions = (!all.is_empty()).then(|| Claims::new(deployment, reference, all));
        Ok(Self { conditions: conditions.transpose()?, counter })
    }

    /// Counts the handlers and the conditions that `run` has reached.
    pub(crate) fn count_run(&mut self, run: &Run) -> Outcome {
        let verdicts = self.conditions.as_ref().map(|claims| claims.verdicts(run)).transpose()?;
        let is_reached = |verdict: &Verdict| match verdict {
            Verdict::Violated(_) => Some(true),
            Verdict::NotEvaluated(_) if verdict.is_refusal() => None,
            Verdict::Held(_) | Verdict::Vacuous(_) | Verdict::NotEvaluated(_) => Some(false),
        };
        let conditions: Vec<_> = verdicts.iter().flatten().map(is_reached).collect();
        let handled = run.trace.records().iter().filter(|record| !record.halted);
        self.counter.count_run(handled.map(|record| (record.loc, &record.header)), &conditions);
        Ok(())
    }

    pub(crate) fn into_reached(self) -> Reached {
        self.counter.into_reached()
    }
}
