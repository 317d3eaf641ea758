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
use super::instrumented::{Instrumented, mixed_run_network};
use super::policy::Headers;
use super::reaching::Reaching;
use super::refutation::Refutation;
use super::runner::Alarm;
use super::triage::Finding;
use super::worker::{Ended, RunKind, Worker};
use crate::confirm::copies::needs_dropped_copy;
use crate::error::Outcome;
use crate::scope::budget::EXPRESSIONS_OF_RUN_FOR_STATE;
use crate::scope::mixing::{Mixing, Origin, RunCounts};
use crate::scope::shortcuts::{Feature, Shortcut};
use crate::system::task::Task;

/// The budget of the reference interpreter in a block, in evaluated expressions: an initial amount,
/// plus an amount for each step. Judging then takes about as long as the steps themselves.
const FIRST_WORK: u64 = 1_000_000;
const WORK_FOR_STEP: u64 = 80;

/// The work of replaying one step in the simulator.
const REPLAY_WORK: u64 = 600;

/// How many independent runs and how many resumed runs of a block are checked for false lemmas.
/// Only the first `LEMMA_STEPS` steps count. Resumed runs have more new features, but make less
/// progress. Checking one run takes as long as making a hundred.
const LEMMA_RUNS: [usize; 2] = [3, 1];
const LEMMA_STEPS: usize = 400;

/// One in this many runs of a mixed search is judged with the causes of its events.
const RUNS_FOR_CAUSES: u64 = 64;

/// Returns whether monitors that read `before` as "earlier" suffice for the run with index
/// `number`. They can miss a violation, and following causes takes longer than the run. So it is
/// left to the exhaustive search if there is one, and only a simulation, which reports on every
/// run, always does it.
fn may_read_earlier(mixing: &Mixing, number: u64) -> bool {
    let needs_verdict =
        mixing.is_simulation() || mixing.is_alone() && number.is_multiple_of(RUNS_FOR_CAUSES);
    !(needs_verdict && Feature::MixedRuns.excludes(Shortcut::Earlier))
}

/// A run on which lemmas may be checked.
struct Candidate {
    /// The number of features that the run has added to the corpus, per `LEMMA_STEPS` steps.
    novelty: usize,
    choices: Vec<Choice<Message>>,
}

/// The result of judging a claim on runs that do not violate it. Later variants take precedence.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Judged {
    /// No run has decided the claim, for the given reason.
    Never(String),
    /// At least one run has decided the claim.
    Sometimes,
    /// On some run, evaluating the claim fails or takes too much work.
    Failed(String),
}

/// The results of some runs.
#[derive(Default)]
pub(super) struct Block {
    pub(super) counts: RunCounts,
    pub(super) reached: Reached,
    /// The result for each claim that a monitor or the reference interpreter has tried to decide.
    pub(super) judged: BTreeMap<Claim, Judged>,
    /// The finding that has ended the block, with the origin of its run.
    pub(super) finding: Option<(Origin, Finding)>,
    /// The number of runs on which lemmas were checked.
    pub(super) lemma_runs: u64,
    /// The corpus after its runs.
    pub(super) corpus: Corpus,
    /// All work for its runs, as a number of states.
    pub(super) work: u64,
    /// The number of expressions that the reference interpreter has evaluated so far.
    judge_work: u64,
}

impl Block {
    /// Makes the runs with the indices `numbers`, until a run has a finding or `is_wanted` returns
    /// `false`.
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
        // A prefix in the corpus is meaningful only for the program that produced it.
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
            let is_resumed = learns && worker.is_resumed_run(number);
            // A guided run also depends on its index, so only repeating the whole series reproduces
            // it.
            let own_origin = if extent.is_some() { Origin::Corpus } else { Origin::Seed(seed) };
            let mut origin = if is_resumed { Origin::Corpus } else { own_origin };
            let known = block.corpus.len();
            let kind = match origin {
                _ if !learns => without_corpus(),
                Origin::Corpus => RunKind::Resumed(&mut block.corpus),
                Origin::Seed(_) => RunKind::Independent(Some(&mut block.corpus)),
            };
            if learns {
                worker.monitors.pause_costly_monitors(block.counts.steps);
            }
            // A simulation reports on every run, and only a monitor can detect that a run repeats.
            if mixing.is_simulation() {
                worker.monitors.enable_all();
            }
            let mut run = worker.make_run(seed, headers, kind);
            let mut finding = None;
            while let Some(alarm) = run.alarm {
                finding = worker.triage_alarm(&run)?;
                match alarm.claim() {
                    _ if finding.is_some() || !is_wanted() => break,
                    Some(claim) => worker.monitors.disable_monitor(claim),
                    // The run-time error is in a class that only claims observe.
                    None if worker.observes() => {
                        worker = Worker::new(task, &instrumented.without_monitors(), 0)?;
                        has_first_program = false;
                    }
                    // The run-time error needs a dropped copy, so the run is none of the scope.
                    None if task.may_add_violations(mixed_run_network(task)) => {
                        run.choices.clear();
                        break;
                    }
                    None => panic!("the simulator replays each fault of a walk"),
                }
                origin = own_origin;
                run = worker.make_run(seed, headers, without_corpus());
            }
            let may_read_earlier = may_read_earlier(mixing, number);
            let (decided, undecided): (Vec<Claim>, Vec<Claim>) = (instrumented.claims.iter())
                .partition(|claim| worker.monitors.can_decide(**claim, may_read_earlier));
            block.count_run(&worker, &decided, &run);
            if let Some(reaching) = &mut reaching {
                reaching.count_run(&run.choices);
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
                finding = block.judge_unmonitored_claims(&mut worker, undecided, run)?;
            }
            block.finding = finding.map(|finding| (origin, finding));
            if block.finding.is_some() {
                break;
            }
        }
        worker.check_evaluation_errors()?;
        block.reached = reaching.map(Reaching::into_reached).unwrap_or_default();
        block.work += worker.work_for_program() + worker.monitors.work();
        block.work += block.judge_work / EXPRESSIONS_OF_RUN_FOR_STATE;
        let candidates: Vec<Candidate> = candidates.into_iter().flatten().collect();
        if block.finding.is_none() && !candidates.is_empty() && is_wanted() {
            block.check_lemmas(task, &candidates, is_wanted)?;
        }
        Ok(block)
    }

    /// Evaluates the lemmas on `candidates`, and stores the first refutation as the block's
    /// finding, after shortening it.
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
            if let Some(refutation) = Refutation::find_in_run(task, &judge, choices)? {
                self.finding =
                    Some((Origin::Corpus, refutation.into_shortened_finding(task, lemmas)?));
                break;
            }
        }
        Ok(())
    }

    /// Records the result of judging `claim`, unless a result with higher precedence is already
    /// recorded.
    pub(super) fn record_judgement(&mut self, claim: Claim, judged: Judged) {
        if self.judged.get(&claim).is_none_or(|known| *known < judged) {
            self.judged.insert(claim, judged);
        }
    }

    /// Adds `run` to the block's counts and work, and records which claims the monitors have
    /// decided on it.
    fn count_run(&mut self, worker: &Worker<'_>, decided: &[Claim], run: &Ended) {
        let calm = run.calm_from.is_some();
        self.work += (run.choices.len() as u64 + run.tries) * worker.work_for_message();
        self.counts +=
            RunCounts { runs: 1, steps: run.choices.len() as u64, calm: calm.into(), judged: 0 };
        for claim in decided {
            if calm || !worker.monitors.is_liveness(*claim) {
                self.record_judgement(*claim, Judged::Sometimes);
            }
        }
    }

    /// Has the reference interpreter judge `run` for the claims that no monitor decides, if the
    /// budget allows. A simulation has no budget, because it reports on every run.
    fn judge_unmonitored_claims(
        &mut self,
        worker: &mut Worker<'_>,
        undecided: Vec<Claim>,
        run: Ended,
    ) -> Outcome<Option<Finding>> {
        let task = worker.task;
        // Only a run with a calm phase is complete, and a convergence claim says nothing about
        // incomplete runs.
        let is_convergence = |claim: Claim| task.reference.is_convergence(claim);
        let applies = |claim: &Claim| run.calm_from.is_some() || !is_convergence(*claim);
        let claims: Vec<Claim> = undecided.into_iter().filter(applies).collect();
        let is_spent = self.judge_work > FIRST_WORK + WORK_FOR_STEP * self.counts.steps;
        if claims.is_empty() || is_spent && !task.bounds.mixing.is_simulation() {
            return Ok(None);
        }
        let replayed = task.setup(mixed_run_network(task)).replay_possible(&run.choices)?;
        let prefix = task.run_of_trace(&replayed.trace)?.with_cut(true);
        let mut judgement = task.reference.judge_measured(&prefix, &claims);
        let is_violated = |verdict: &Verdict| matches!(verdict, Verdict::Violated(_));
        // A run that has ended also violates a claim that later events could have fulfilled.
        let judges_end = run.calm_from.is_some()
            && task.waiting_nodes(&replayed).iter().all(|node| run.stopped.contains(node))
            && !judgement.verdicts.iter().any(is_violated);
        if judges_end {
            self.judge_work += judgement.work;
            let ended = prefix.with_cut(false).ended(run.stopped.iter().copied());
            judgement = task.reference.judge_measured(&ended, &claims);
        }
        self.judge_work += judgement.work + REPLAY_WORK * run.choices.len() as u64;
        self.counts.judged += 1;
        let mut violated = None;
        for (claim, verdict) in claims.into_iter().zip(judgement.verdicts) {
            match verdict {
                Verdict::Held(_) | Verdict::Vacuous(_) => {
                    self.record_judgement(claim, Judged::Sometimes)
                }
                Verdict::NotEvaluated(reason @ (Obstacle::Fault(_) | Obstacle::TooMuchWork)) => {
                    self.record_judgement(claim, Judged::Failed(reason.to_string()));
                }
                Verdict::NotEvaluated(reason) => {
                    self.record_judgement(claim, Judged::Never(reason.to_string()))
                }
                Verdict::Violated(_) => violated = violated.or(Some(claim)),
            }
        }
        let Some(claim) = violated else { return Ok(None) };
        worker.monitors.unpause_monitor(claim);
        let is_end = judges_end || is_convergence(claim);
        let alarm = if is_end { Alarm::End(claim) } else { Alarm::Violation(claim) };
        let finding = worker.triage_alarm(&Ended { alarm: Some(alarm), ..run })?;
        if finding.is_none() && task.may_add_violations(mixed_run_network(task)) {
            self.record_judgement(claim, Judged::Failed(needs_dropped_copy().to_string()));
        }
        Ok(finding)
    }
}
