//! Refutations of lemmas: finds a mixed run in which a lemma is false, and shortens it.

use evc_interp::Message;
use evc_search::Choice;

use super::instrumented::mixed_run_network;
use super::triage::Finding;
use crate::confirm::counterexample::{End, Found, Length};
use crate::confirm::replay::Replayed;
use crate::error::{Outcome, VerifyError};
use crate::system::lemmas::{FalseLemma, LemmaJudge, Lemmas};
use crate::system::task::Task;

/// The number of steps that are judged to shorten one run. Each takes about a millisecond.
const SHORTENING_STEPS: usize = 20_000;

/// A run that ends with the event at which a lemma becomes false.
pub(super) struct Refutation {
    choices: Vec<Choice<Message>>,
    lemma: FalseLemma,
}

impl Refutation {
    /// Replays those of `choices` that are possible. If `judge` finds a false lemma, returns the
    /// prefix of the run that refutes it.
    pub(super) fn find_in_run(
        task: &Task<'_>,
        judge: &LemmaJudge<'_>,
        choices: &[Choice<Message>],
    ) -> Outcome<Option<Self>> {
        let replayed = task.setup(mixed_run_network(task)).replay_possible(choices)?;
        Ok(judge(&replayed.trace).map(|lemma| {
            let last = replayed.trace.records()[..lemma.events].last();
            let is_needed =
                |at: &usize| last.is_some_and(|it| replayed.first_step_of_choice(*at) <= it.step);
            let length = (0..).take_while(is_needed).count();
            Self { choices: replayed.choices[..length].to_vec(), lemma }
        }))
    }

    /// Shortens the run while the same lemma stays false, and returns it as a finding.
    pub(super) fn into_shortened_finding(
        mut self,
        task: &Task<'_>,
        lemmas: &dyn Lemmas,
    ) -> Outcome<Finding> {
        let judge = lemmas.judge(Some(&self.lemma.name)).expect("a run has checked this lemma");
        let mut steps = 0;
        evc_deployment::shorten_run(self.choices.clone(), |choices| {
            steps += choices.len();
            if steps > SHORTENING_STEPS || task.supervisor.is_over() {
                return Ok(None);
            }
            let Some(shorter) = Self::find_in_run(task, &judge, choices)? else { return Ok(None) };
            self = shorter;
            Ok::<_, VerifyError>(Some(self.choices.clone()))
        })?;
        let network = mixed_run_network(task);
        let Replayed { trace, journal, .. } = task.setup(network).replay(&self.choices)?;
        let found = Found {
            network,
            choices: self.choices,
            trace: trace.with_cut(true),
            journal,
            // The judge has limited work, and may have missed the lemma in a shorter run.
            length: Length::Any,
            end: End::Any,
            stopped: Vec::new(),
            claim: None,
        };
        Ok(Finding::FalseLemma(found.into(), self.lemma))
    }
}
