//! Random runs against which verdicts are checked.
//!
//! A search judges claims by what it observes in single steps. Before a claim counts as verified,
//! the definition of the language judges it on complete random runs in the same environment. This
//! shares neither the observations nor the order of the search.

use std::collections::BTreeMap;

use evc_check::{Choice, Keeping, Network, System};
use evc_interp::Message;
use evc_reference::{Claim, Run, Verdict};
use evc_runtime::Schema;
use evc_runtime::rng::Rng;

use crate::findings::{End, Findings, Found, Status};
use crate::process::DifferentialProcess;
use crate::system::Setup;
use crate::task::{Suspect, Task};
use crate::trouble::{Outcome, input};

/// The number of random runs.
const RUNS: u64 = 50;

/// The maximum number of choices in a run. A longer run does not count, because it is not complete.
const LENGTH_MAX: usize = 200;

/// The maximum number of choices in all runs together, so that this takes little time beside the
/// search.
const CHOICES_MAX: usize = 1_000;

/// How many messages are duplicated if the network may duplicate any number.
const DUPLICATES: u32 = 2;

impl Task<'_> {
    /// Replaces the verdict on a claim that a random run violates.
    pub(crate) fn check_by_random_runs(&self, findings: &mut Findings) -> Outcome {
        if findings.found.is_some() || findings.limit.is_some() {
            return Ok(());
        }
        let claims: Vec<Claim> = findings.claims.iter().map(|(claim, _)| *claim).collect();
        let mut unsupposed = BTreeMap::new();
        let found = self.random_violation(&claims, &mut unsupposed)?;
        for (claim, status) in &mut findings.claims {
            if let (Status::Vacuous { .. }, Some(reason)) = (&*status, unsupposed.remove(claim)) {
                *status = Status::Unsupposed(reason);
            }
        }
        let Some(found) = found else { return Ok(()) };
        let violated = found.claim.as_ref().map(|(claim, _)| *claim);
        for (claim, status) in &mut findings.claims {
            if Some(*claim) == violated {
                findings.is_contradicted = match &*status {
                    Status::Held { is_strict, samples } => !*is_strict && samples.is_empty(),
                    status => matches!(status, Status::Vacuous { .. }),
                };
                *status = Status::Violated;
            }
        }
        findings.found = Some(found);
        Ok(())
    }

    /// A random run that violates one of the claims. Also determines which claims depend on an
    /// assumption that a run violates, with the reason.
    fn random_violation(
        &self,
        claims: &[Claim],
        unsupposed: &mut BTreeMap<Claim, String>,
    ) -> Outcome<Option<Found>> {
        let lossy = self.bounds.lossy();
        let duplicate = match lossy.duplicate {
            Network::ANY => DUPLICATES,
            duplicate => duplicate,
        };
        let network = Network { duplicate, ..lossy };
        let setup = Setup { lies: None, memory: None, ..self.setup(network) };
        let (system, followed) = setup.system(None)?;
        let mut left = CHOICES_MAX;
        for seed in 0..RUNS {
            if left == 0 || self.supervisor.is_over() {
                break;
            }
            let length_max = left.min(LENGTH_MAX);
            let (choices, is_complete) = self.random_run(&system, length_max, &mut Rng::new(seed));
            left -= choices.len();
            followed.iter().try_for_each(|followed| followed.check())?;
            if !is_complete {
                continue;
            }
            let trace = setup.trace(&choices)?;
            let run = Run::of(&trace).map_err(input)?;
            for (claim, verdict) in claims.iter().zip(self.reference.judge(&run, claims)) {
                match verdict {
                    Verdict::Violated(_) => {}
                    Verdict::Vacuous(reason) if reason.violation().is_some() => {
                        unsupposed.insert(*claim, reason.to_string());
                        continue;
                    }
                    _ => continue,
                }
                let of = (Some(*claim), End::Over);
                let suspect = Suspect { network, of, choices: &choices, is_nearest: false };
                if let Ok(found) = self.found(&suspect)? {
                    return Ok(Some(found));
                }
            }
        }
        Ok(None)
    }

    /// Random choices of the environment, and whether the run is complete: no message is in flight,
    /// and no fair action can happen.
    fn random_run(
        &self,
        system: &System<DifferentialProcess>,
        length_max: usize,
        rng: &mut Rng,
    ) -> (Vec<Choice<Message>>, bool) {
        let (fair, schema) = (self.fair(), self.plain.schema());
        let has_to_happen = |choice: &Choice<Message>| match choice {
            Choice::Boot(_) | Choice::Deliver(_) => true,
            Choice::Act(_, action) => fair.contains(schema.header(action)),
            Choice::Offer(_)
            | Choice::Duplicate(_)
            | Choice::Lose(_)
            | Choice::Crash(_)
            | Choice::Lie(_) => false,
        };
        let (mut state, mut choices) = (system.initial().clone(), Vec::new());
        while choices.len() < length_max {
            let mut possible = system.choices(&state);
            possible.retain(|choice| !matches!(choice, Choice::Offer(_)));
            let is_complete = !possible.iter().any(has_to_happen);
            // What can still happen may fulfil a property that only has to stay possible.
            let may_end = self.bounds.keeping == Keeping::Always && rng.below(2) == 0;
            if is_complete && (possible.is_empty() || may_end) {
                return (choices, true);
            }
            let choice = possible.swap_remove(rng.below(possible.len() as u64) as usize);
            let taken = system.take(&state, &choice).expect("the state has this choice");
            state = taken.state;
            choices.push(choice);
        }
        (choices, false)
    }
}
