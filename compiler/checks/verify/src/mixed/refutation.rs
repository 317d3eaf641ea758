//! Refutations of lemmas: a mixed run in which one is false, shortened.

use evc_interp::Message;
use evc_search::Choice;

use super::instrumented::network;
use super::triage::Finding;
use crate::confirm::counterexample::{End, Found, Length};
use crate::confirm::replay::Replayed;
use crate::error::{Outcome, VerifyError};
use crate::mixed::lemmas::{FalseLemma, LemmaJudge, Lemmas};
use crate::system::task::Task;

/// The number of steps that are judged to shorten one run. Each takes about a millisecond.
const SHORTENING_STEPS: usize = 20_000;

/// A run that ends with the event at which a lemma becomes false.
pub(super) struct Refutation {
    choices: Vec<Choice<Message>>,
    lemma: FalseLemma,
}

impl Refutation {
    /// The refutation among those of some choices that are possible, if there is one.
    pub(super) fn find(
        task: &Task<'_>,
        judge: &LemmaJudge<'_>,
        choices: &[Choice<Message>],
    ) -> Outcome<Option<Self>> {
        let replayed = task.setup(network(task)).try_replay(choices, &[])?;
        Ok(judge(&replayed.trace).map(|lemma| {
            let last = replayed.trace.records()[..lemma.events].last();
            let is_needed = |at: &usize| last.is_some_and(|it| replayed.step_of(*at) <= it.step);
            let length = (0..).take_while(is_needed).count();
            Self { choices: replayed.choices[..length].to_vec(), lemma }
        }))
    }

    /// The finding, with a shorter run for the same lemma.
    pub(super) fn shortened(mut self, task: &Task<'_>, lemmas: &dyn Lemmas) -> Outcome<Finding> {
        let judge = lemmas.judge(Some(&self.lemma.name)).expect("a run has checked this lemma");
        let mut steps = 0;
        evc_search::shorten(self.choices.clone(), |choices| {
            steps += choices.len();
            if steps > SHORTENING_STEPS || task.supervisor.is_over() {
                return Ok(None);
            }
            let Some(shorter) = Self::find(task, &judge, choices)? else { return Ok(None) };
            self = shorter;
            Ok::<_, VerifyError>(Some(self.choices.clone()))
        })?;
        let network = network(task);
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
