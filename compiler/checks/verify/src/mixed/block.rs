//! Blocks: consecutive runs on one thread, which share the caches of their monitors.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use evc_deployment::reached::Reached;
use evc_interp::Message;
use evc_reference::judge::Obstacle;
use evc_reference::{Claim, Verdict};
use evc_search::Choice;

use super::corpus::Corpus;
use super::guide::Extent;
use super::instrumented::{Instrumented, network};
use super::policy::Headers;
use super::reaching::Reaching;
use super::refutation::Refutation;
use super::runner::Alarm;
use super::triage::Finding;
use super::worker::{Ended, RunKind, Worker};
use crate::budget::EXPRESSIONS_OF_RUN_FOR_STATE;
use crate::error::Outcome;
use crate::scope::mixing::{Mixing, Origin, RunCounts};
use crate::system::task::Task;

/// The budget of the definition in a block: an initial amount, and an amount for each step, in
/// evaluated expressions. Judging then takes about as long as the steps themselves.
const FIRST_WORK: u64 = 1_000_000;
const WORK_FOR_STEP: u64 = 80;

/// The work of replaying one step in the simulator.
const REPLAY_WORK: u64 = 600;

/// The numbers of independent and of resumed runs of a block on which lemmas are checked, and the
/// number of their steps that count. Resumed runs have more new features, but make less progress.
/// The check of one run takes as long as a hundred runs.
const LEMMA_RUNS: [usize; 2] = [3, 1];
const LEMMA_STEPS: usize = 400;

/// A run on which lemmas may be checked.
struct Candidate {
    /// The number of features that it has added to the corpus, in `LEMMA_STEPS` steps.
    novelty: usize,
    choices: Vec<Choice<Message>>,
}

/// The result of judging a claim on runs that do not violate it. Later variants take precedence.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Judged {
    /// No run has decided it, for this reason.
    Never(String),
    /// Some run has decided it.
    Sometimes,
    /// On some run it faults, or takes too much work.
    Failed(String),
}

/// The results of some runs.
#[derive(Default)]
pub(super) struct Block {
    pub(super) counts: RunCounts,
    pub(super) reached: Reached,
    /// The result for each claim that a monitor or the definition has tried.
    pub(super) judged: BTreeMap<Claim, Judged>,
    /// The finding that has ended the block, with the origin of its run.
    pub(super) finding: Option<(Origin, Finding)>,
    /// The number of runs on which lemmas were checked.
    pub(super) lemma_runs: u64,
    /// The corpus after its runs.
    pub(super) corpus: Corpus,
    /// All work for its runs, as a number of states.
    pub(super) work: u64,
    /// The expressions that the definition has evaluated so far.
    judge_work: u64,
}

impl Block {
    /// Makes the runs with some numbers, until one has a finding or `is_wanted` is false.
    pub(super) fn new(
        task: &Task<'_>,
        instrumented: &Instrumented,
        headers: &Headers,
        mixing: &Mixing,
        corpus: &Corpus,
        numbers: Range<u64>,
        is_wanted: &dyn Fn() -> bool,
    ) -> Outcome<Self> {
        let mut block = Self { corpus: corpus.clone(), ..Self::default() };
        // A prefix has a meaning only for the program that has made it.
        let mut has_first_program = true;
        let mut worker = Worker::new(task, instrumented, mixing.calm_steps)?;
        let counted = instrumented.counted.as_ref();
        let mut reaching = counted.map(|counted| Reaching::new(task, counted)).transpose()?;
        let mut candidates = [Vec::new(), Vec::new()];
        for number in numbers.take_while(|_| is_wanted()) {
            let seed = mixing.seed.wrapping_add(number.wrapping_mul(mixing.seed_gap));
            let extent = task.advice.map(|_| Extent::of_run(number));
            let learns =
                has_first_program && extent.is_none() && number >= mixing.first_learning_run();
            let without_corpus = || extent.map_or(RunKind::Independent(None), RunKind::Guided);
            let is_resumed = learns && worker.resumes(number);
            // A guided run also depends on its number, so only its series repeats it.
            let own_origin = if extent.is_some() { Origin::Corpus } else { Origin::Seed(seed) };
            let mut origin = if is_resumed { Origin::Corpus } else { own_origin };
            let known = block.corpus.len();
            let kind = match origin {
                _ if !learns => without_corpus(),
                Origin::Corpus => RunKind::Resumed(&mut block.corpus),
                Origin::Seed(_) => RunKind::Independent(Some(&mut block.corpus)),
            };
            if learns {
                worker.monitors.ration(block.counts.steps);
            }
            // A simulation answers for each run, and only a monitor detects that a run repeats.
            if mixing.is_simulation() {
                worker.monitors.revive();
            }
            let mut run = worker.run(seed, headers, kind);
            let mut finding = None;
            while let Some(alarm) = run.alarm {
                finding = worker.triage(&run)?;
                match alarm.claim() {
                    _ if finding.is_some() || !is_wanted() => break,
                    Some(claim) => worker.monitors.give_up(claim),
                    // Only a class that claims observe has faulted.
                    None if worker.observes() => {
                        worker = Worker::new(task, &instrumented.unmonitored(), 0)?;
                        has_first_program = false;
                    }
                    None => panic!("the simulator replays each fault of a walk"),
                }
                origin = own_origin;
                run = worker.run(seed, headers, without_corpus());
            }
            block.count(&worker, instrumented, &run);
            if let Some(reaching) = &mut reaching {
                reaching.count(&run.choices);
            }
            if learns && task.lemmas.is_some() {
                let choices = run.choices.iter().take(LEMMA_STEPS).cloned().collect();
                let novelty =
                    (block.corpus.len() - known) * LEMMA_STEPS / run.choices.len().max(LEMMA_STEPS);
                let candidates = &mut candidates[usize::from(is_resumed)];
                candidates.push(Candidate { novelty, choices });
                candidates.sort_by_key(|candidate| Reverse(candidate.novelty));
                candidates.truncate(LEMMA_RUNS[usize::from(is_resumed)]);
            }
            if finding.is_none() {
                finding = block.judge(&mut worker, instrumented, run)?;
            }
            block.finding = finding.map(|finding| (origin, finding));
            if block.finding.is_some() {
                break;
            }
        }
        worker.check()?;
        block.reached = reaching.map(Reaching::into_reached).unwrap_or_default();
        block.work += worker.work_for_program() + worker.monitors.work();
        block.work += block.judge_work / EXPRESSIONS_OF_RUN_FOR_STATE;
        let candidates: Vec<Candidate> = candidates.into_iter().flatten().collect();
        if block.finding.is_none() && !candidates.is_empty() && is_wanted() {
            block.check_lemmas(task, &candidates, is_wanted)?;
        }
        Ok(block)
    }

    fn check_lemmas(
        &mut self,
        task: &Task<'_>,
        candidates: &[Candidate],
        is_wanted: &dyn Fn() -> bool,
    ) -> Outcome {
        let lemmas = task.lemmas.expect("there are candidates only for lemmas");
        let Some(judge) = lemmas.judge(None) else { return Ok(()) };
        for Candidate { choices, .. } in candidates.iter().take_while(|_| is_wanted()) {
            self.lemma_runs += 1;
            if let Some(refutation) = Refutation::find(task, &judge, choices)? {
                self.finding = Some((Origin::Corpus, refutation.shortened(task, lemmas)?));
                break;
            }
        }
        Ok(())
    }

    /// Records that a claim was judged, or why it was not.
    pub(super) fn note(&mut self, claim: Claim, judged: Judged) {
        if self.judged.get(&claim).is_none_or(|known| *known < judged) {
            self.judged.insert(claim, judged);
        }
    }

    fn count(&mut self, worker: &Worker<'_>, instrumented: &Instrumented, run: &Ended) {
        let calm = run.calm_from.is_some();
        self.work += (run.choices.len() as u64 + run.tries) * worker.work_for_message();
        self.counts +=
            RunCounts { runs: 1, steps: run.choices.len() as u64, calm: calm.into(), judged: 0 };
        for claim in instrumented.claims.iter().filter(|claim| worker.monitors.decide(**claim)) {
            if calm || !worker.monitors.is_liveness(*claim) {
                self.note(*claim, Judged::Sometimes);
            }
        }
    }

    /// Lets the definition judge the claims that no monitor decides, if the budget allows that. A
    /// simulation has no budget, because its answer is about each of its runs.
    fn judge(
        &mut self,
        worker: &mut Worker<'_>,
        instrumented: &Instrumented,
        run: Ended,
    ) -> Outcome<Option<Finding>> {
        let task = worker.task;
        let undecided = instrumented.claims.iter().filter(|claim| !worker.monitors.decide(**claim));
        // Only a calm run is complete, and a convergence says nothing about other runs.
        let is_convergence = |claim: Claim| task.reference.is_convergence(claim);
        let applies = |claim: &Claim| run.calm_from.is_some() || !is_convergence(*claim);
        let claims: Vec<Claim> = undecided.copied().filter(applies).collect();
        let is_spent = self.judge_work > FIRST_WORK + WORK_FOR_STEP * self.counts.steps;
        if claims.is_empty() || is_spent && !task.bounds.mixing.is_simulation() {
            return Ok(None);
        }
        let replayed = task.setup(network(task)).try_replay(&run.choices, &[])?;
        let prefix = task.run(&replayed.trace)?.with_cut(true);
        let judgement = task.reference.judge_measured(&prefix, &claims);
        self.judge_work += judgement.work + REPLAY_WORK * run.choices.len() as u64;
        self.counts.judged += 1;
        let mut violated = None;
        for (claim, verdict) in claims.into_iter().zip(judgement.verdicts) {
            match verdict {
                Verdict::Held(_) | Verdict::Vacuous(_) => self.note(claim, Judged::Sometimes),
                Verdict::NotEvaluated(reason @ (Obstacle::Fault(_) | Obstacle::TooMuchWork)) => {
                    self.note(claim, Judged::Failed(reason.to_string()));
                }
                Verdict::NotEvaluated(reason) => {
                    self.note(claim, Judged::Never(reason.to_string()))
                }
                Verdict::Violated(_) => violated = violated.or(Some(claim)),
            }
        }
        let Some(claim) = violated else { return Ok(None) };
        worker.monitors.wake(claim);
        let alarm = if is_convergence(claim) { Alarm::End(claim) } else { Alarm::Violation(claim) };
        worker.triage(&Ended { alarm: Some(alarm), ..run })
    }
}
