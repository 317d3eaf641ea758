//! Series of mixed runs: blocks of runs are made on all threads, and their results are combined in
//! order.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use evc_deployment::advice::{Advice, Followed};
use evc_interp::Message;
use evc_liars::Liars;
use evc_reference::Claim;
use evc_runtime::trace::End;
use evc_runtime::value::Msg;
use evc_search::{Choice, Coverage, Lies, Limit};

use super::block::{Block, Judged};
use super::corpus::Corpus;
use super::guide::advised_lies;
use super::instrumented::{Counted, Instrumented, mixed_run_network};
use super::policy::Headers;
use super::recorded::RecordedRun;
use super::triage::Finding;
use super::worker::{RunKind, Worker};
use crate::confirm::counterexample::{Found, Stall, with_stops};
use crate::error::Outcome;
use crate::parallel;
use crate::scope::budget;
use crate::scope::mixing::{Mixing, Origin, Share, SingleRun};
use crate::scope::supervisor::Meter;
use crate::system::lemmas::FalseLemma;
use crate::system::observations::reference_message;
use crate::system::task::Task;
use crate::verdicts::findings::{Findings, Status};

/// The number of runs that find out which headers and values there are. Their seeds are fixed, so
/// that the later runs do not depend on each other.
const PILOT_RUNS: u64 = 24;

/// The number of times that the pilot runs are repeated with the values that Byzantine nodes have
/// learned from them.
const PILOTS_FOR_LIARS: usize = 2;

/// The numbers of runs of the first block, and of the largest. The size doubles after every second
/// block: a short series still keeps two threads busy, and a long one has warm caches.
const FIRST_BLOCK: u64 = 32;
const LARGEST_BLOCK: u64 = 512;

/// The minimum number of runs in a generation. A generation consists of the blocks that start with
/// the same corpus, and so can run in parallel. Later generations are longer, and keep more threads
/// busy.
const GENERATION_MIN: u64 = 2 * LARGEST_BLOCK;

/// Why a liveness property is not evaluated.
const INCOMPLETE_RUNS: &str =
    "it needs a run that ends with a period without failures, and no mixed run did";

/// Why a liveness property is not evaluated if there is a bound on states.
const CUT_RUNS: &str = "it needs a run that stays inside the bound and ends with a period without \
                        failures, and no mixed run did both";

/// Why a claim is not evaluated if a limit is hit before the first run.
const NO_RUN: &str = "no mixed run was made";

/// The total steps and the total work that the runs of a series must both reach before it pauses.
#[derive(Clone, Copy)]
pub(super) struct Allowance {
    pub(super) steps: u64,
    pub(super) work: u64,
}

impl Allowance {
    pub(super) const UNLIMITED: Self = Self { steps: u64::MAX, work: 0 };
}

/// The mixed runs of a verification so far.
pub(super) struct Series {
    instrumented: Instrumented,
    headers: Headers,
    /// The messages that were delivered in the pilot runs, if there are Byzantine nodes.
    heard: BTreeSet<Msg>,
    /// The steps of the advice that are possible, if there is advice.
    followed: Option<Followed>,
    mixing: Mixing,
    /// The number of the next run.
    next: u64,
    /// The blocks that are finished but not yet counted, each with the index after its last run. A
    /// block is counted only when it is due, so that the result is the same as on one thread.
    ahead: VecDeque<(u64, Outcome<Block>)>,
    /// The corpus at the beginning of the current generation.
    corpus: Corpus,
    /// The Byzantine messages with which the blocks in `ahead` and the corpus were made.
    lies: Option<Arc<Lies<Message>>>,
    /// The mean number of steps of the pilot runs, rounded up.
    steps_for_run: u64,
    /// The sum of all blocks, without their findings.
    sum: Block,
    /// The counterexample, with the seed of its run.
    found: Option<(u64, Found)>,
    stall: Option<Stall>,
    /// The lemma that the counterexample violates, if it violates one.
    false_lemma: Option<FalseLemma>,
    /// The origin of the run with the last finding.
    origin: Option<Origin>,
}

impl Series {
    /// Creates a series for `claims`, and makes its pilot runs.
    pub(super) fn new(task: &Task<'_>, claims: &[Claim]) -> Outcome<Self> {
        let instrumented = Instrumented::new(task, claims)?;
        let mut worker = Worker::new(task, &instrumented, 0)?;
        let schema = task.plain.schema();
        let mut headers = Headers::default();
        let mut heard = BTreeSet::new();
        let mut steps = 0;
        for seed in (0..PILOT_RUNS).take_while(|_| !task.supervisor.is_over()) {
            let run = worker.make_run(!seed, &Headers::default(), RunKind::Pilot(&mut headers));
            steps += run.choices.len() as u64;
            if task.bounds.lies.is_some() {
                for choice in &run.choices {
                    if let Choice::Deliver(flight) = choice {
                        heard.insert(reference_message(&flight.msg, &schema));
                    }
                }
            }
        }
        let mixing = task.bounds.mixing;
        let sum = Block::default();
        Ok(Self {
            instrumented,
            headers,
            heard,
            followed: None,
            mixing,
            next: 0,
            ahead: VecDeque::new(),
            corpus: Corpus::default(),
            lies: None,
            steps_for_run: steps / PILOT_RUNS + 1,
            sum,
            found: None,
            stall: None,
            false_lemma: None,
            origin: None,
        })
    }

    /// Whether a run has a violation.
    pub(super) fn has_counterexample(&self) -> bool {
        self.found.is_some()
    }

    /// Returns the run with a violation or a run-time error, if one was found.
    pub(super) fn counterexample(&self) -> Option<&Found> {
        self.found.as_ref().map(|(_, found)| found)
    }

    /// Makes runs until `allowance` is used up or the series is over.
    pub(super) fn run_within(
        &mut self,
        task: &Task<'_>,
        allowance: Allowance,
        meter: &mut dyn Meter,
    ) -> Outcome {
        let is_due = |series: &Self| {
            let is_over =
                series.has_counterexample() || series.stall.is_some() && series.mixing.is_alone();
            !is_over && series.missing_steps(allowance) > 0
        };
        let lies = &task.bounds.lies;
        if self.lies.as_ref().map(Arc::as_ptr) != lies.as_ref().map(Arc::as_ptr) {
            self.lies.clone_from(lies);
            self.corpus = Corpus::default();
            self.sum.corpus = Corpus::default();
            self.ahead.clear();
        }
        let share = if self.mixing.is_alone() { budget::CORPUS_ALONE } else { budget::CORPUS };
        let bytes_max = share.allowance_for(task.bounds.memory_max_bytes);
        let bytes_max = usize::try_from(bytes_max).unwrap_or(usize::MAX);
        while is_due(self) {
            if self.ahead.is_empty() && meter.poll().is_continue() {
                // Each block of a wave has a clone of the corpus.
                let clones = bytes_max / self.corpus.bytes_of_clone().max(1);
                let wave = self.plan_wave(task.bounds.threads.min(clones.max(1)), allowance);
                let blocks = self.run_blocks(task, &wave);
                self.ahead = wave.iter().map(|numbers| numbers.end).zip(blocks).collect();
            }
            let Some((end, block)) = self.ahead.pop_front() else { break };
            let block = block?;
            self.sum.corpus.merge(&block.corpus, &self.corpus);
            self.sum.corpus.shrink_to(bytes_max);
            if end == self.generation_end() {
                self.corpus = self.sum.corpus.clone();
            }
            self.next = end;
            self.sum.counts += block.counts;
            self.sum.reached.merge(block.reached);
            self.sum.work += block.work;
            self.sum.lemma_runs += block.lemma_runs;
            for (claim, judged) in block.judged {
                self.sum.record_judgement(claim, judged);
            }
            if let Some((origin, finding)) = block.finding {
                if matches!(finding, Finding::Stall(_)) && !self.mixing.is_alone() {
                    meter.stalls();
                }
                self.store_finding(origin, finding);
                // The later blocks may have ended early.
                self.ahead.clear();
            }
            meter.runs(&self.sum.counts);
        }
        Ok(())
    }

    /// Makes all runs, and judges the run of `advice` itself. Its end is judged first, because no
    /// mixed run repeats a given cycle. Its steps are judged last, because monitors shorten a long
    /// counterexample faster.
    fn follow(&mut self, task: &Task<'_>, advice: &Advice, meter: &mut dyn Meter) -> Outcome {
        let claims = self.instrumented.claims.clone();
        let mut recorded = RecordedRun::new(task, advice)?;
        let mut found = recorded.find_violation_at_end(&claims)?;
        if found.is_none() {
            self.run_within(task, Allowance::UNLIMITED, meter)?;
        }
        if found.is_none() && !self.has_counterexample() {
            found = recorded.find_violation_by_steps(&claims)?;
        }
        if let Some(found) = found {
            self.store_finding(Origin::Corpus, Finding::Violation(found.into()));
        }
        self.followed = Some(recorded.followed);
        Ok(())
    }

    /// Estimates the number of further steps after which the runs have used an allowance.
    fn missing_steps(&self, Allowance { steps, work }: Allowance) -> u64 {
        let Block { counts, work: done, .. } = self.sum;
        let work_for_step = (done / counts.steps.max(1)).max(budget::STATES_FOR_MIXED_STEP);
        steps.saturating_sub(counts.steps).max(work.saturating_sub(done).div_ceil(work_for_step))
    }

    /// The number of the first run of the next generation.
    fn generation_end(&self) -> u64 {
        let length = GENERATION_MIN.max((self.next + 1).next_power_of_two() / 8);
        let first = self.next.max(self.mixing.first_learning_run());
        (first - first % length).saturating_add(length)
    }

    /// Stores `finding` together with the seed that reproduces it.
    fn store_finding(&mut self, origin: Origin, finding: Finding) {
        self.origin = Some(origin);
        let seed = match origin {
            Origin::Seed(seed) => seed,
            Origin::Corpus => self.mixing.seed,
        };
        match finding {
            Finding::Violation(found) => self.found = Some((seed, *found)),
            Finding::FalseLemma(found, lemma) => {
                self.found = Some((seed, *found));
                self.false_lemma = Some(lemma);
            }
            Finding::Stall(stall) => {
                self.stall = Some(Stall { seed, ..*stall });
                // One suspected stall is enough, so later runs have no calm phase.
                self.mixing.calm_steps = 0;
            }
        }
    }

    /// Returns the ranges of run indices for the next blocks, at most one per thread. The search
    /// may end before later turns, so no block starts far beyond `allowance`.
    fn plan_wave(&self, threads: usize, allowance: Allowance) -> Vec<Range<u64>> {
        let missing = self.missing_steps(allowance);
        let missing = missing.saturating_add(missing.saturating_add(self.sum.counts.steps) / 2);
        let last_start = self.next.saturating_add(missing / self.steps_for_run);
        let runs = if self.mixing.is_alone() { self.mixing.runs } else { None };
        let end = runs.unwrap_or(u64::MAX).min(self.generation_end());
        let block = |first: u64| {
            let size = ((first + 1).next_power_of_two() / 4).clamp(FIRST_BLOCK, LARGEST_BLOCK);
            (first < end && first <= last_start).then(|| first..end.min(first + size))
        };
        std::iter::successors(block(self.next), |last| block(last.end)).take(threads).collect()
    }

    /// Runs the blocks of `wave` in parallel. Blocks after the first one with a finding may end
    /// early.
    fn run_blocks(&self, task: &Task<'_>, wave: &[Range<u64>]) -> Vec<Outcome<Block>> {
        let Self { instrumented, headers, mixing, corpus, .. } = self;
        let first_finding = AtomicUsize::new(usize::MAX);
        let make = |index: usize| {
            let is_wanted =
                || index < first_finding.load(Ordering::Relaxed) && !task.supervisor.is_over();
            let block = Block::new(
                task,
                instrumented,
                headers,
                mixing,
                corpus,
                wave[index].clone(),
                &is_wanted,
            );
            if !matches!(block, Ok(Block { finding: None, .. })) {
                first_finding.fetch_min(index, Ordering::Relaxed);
            }
            block
        };
        parallel::map(task.bounds.threads, 0..wave.len(), make)
    }

    /// Adds the results of the series to `findings`.
    pub(super) fn add_to_findings(self, findings: &mut Findings) {
        findings.is_resumed = self.origin == Some(Origin::Corpus);
        findings.followed = self.followed;
        findings.reached = self.sum.reached;
        findings.lemma_runs = self.sum.lemma_runs;
        findings.false_lemma = if findings.found.is_none() { self.false_lemma } else { None };
        findings.record_mixed(self.sum.counts, self.found, self.stall);
    }

    /// Makes the first run of the series, and returns its replay in the simulator.
    fn replay_first_run(&self, task: &Task<'_>) -> Outcome<SingleRun> {
        let mut worker = Worker::new(task, &self.instrumented, self.mixing.calm_steps)?;
        let run = worker.make_run(self.mixing.seed, &self.headers, RunKind::Independent(None));
        worker.check_evaluation_errors()?;
        let replayed = task.setup(mixed_run_network(task)).replay_possible(&run.choices)?;
        let is_complete = run.calm_from.is_some()
            && task.waiting_nodes(&replayed).iter().all(|node| run.stopped.contains(node));
        let is_cut = !is_complete && !task.waiting_nodes(&replayed).is_empty();
        let calm_step = replayed.first_step_of_choice(run.calm_from.unwrap_or(usize::MAX));
        let trace = with_stops(&replayed.trace, &run.stopped, calm_step).with_cut(is_cut);
        let ends_early = is_complete && trace.summary().pending > 0;
        let trace = if ends_early { trace.with_end(End::Complete) } else { trace };
        Ok(SingleRun { trace, journal: replayed.journal })
    }
}

/// Checks `claims` with mixed runs only, without an exhaustive search. Stores the messages that the
/// Byzantine nodes can send in `task`.
pub(crate) fn check_with_mixed_runs_only(
    task: &mut Task<'_>,
    mut liars: Option<Liars<'_>>,
    claims: &[Claim],
    meter: &mut dyn Meter,
) -> Outcome<Findings> {
    if let Some(liars) = &liars {
        task.set_lies(liars.lies());
    }
    let mut series = Series::new(task, claims)?;
    for _ in 0..PILOTS_FOR_LIARS {
        let Some(liars) = &mut liars else { break };
        liars.add_observed_messages(&series.heard)?;
        liars.use_all_known_lies();
        task.set_lies(liars.lies_with(&advised_lies(task)));
        series = Series::new(task, claims)?;
    }
    // The two versions of an upgrade have different handlers, so these are not counted.
    if series.mixing.share == Share::All && task.upgrade.is_none() {
        series.instrumented.counted = Some(Counted::new(task)?);
    }
    let mut findings = Findings::new(claims);
    if series.mixing.share == Share::Single {
        findings.single_run = Some(series.replay_first_run(task)?);
    } else {
        let usual = (!task.supervisor.has_deadline()).then_some(Mixing::RUNS);
        series.mixing.runs = series.mixing.runs.or(usual);
        match task.advice {
            Some(advice) => series.follow(task, advice, meter)?,
            None => series.run_within(task, Allowance::UNLIMITED, meter)?,
        }
    }
    for claim in claims {
        *findings.status_mut(*claim) = match series.sum.judged.get(claim) {
            Some(Judged::Sometimes) => Status::Covered,
            Some(Judged::Never(why) | Judged::Failed(why)) => Status::NotEvaluated(why.clone()),
            None if series.has_counterexample() => Status::Unasked,
            None if series.sum.counts.runs == 0 => Status::NotEvaluated(NO_RUN.into()),
            None if task.bound.is_some() => Status::NotEvaluated(CUT_RUNS.into()),
            None => Status::NotEvaluated(INCOMPLETE_RUNS.into()),
        };
    }
    let runs = series.sum.counts.runs;
    let is_cut = meter.poll().is_break() && series.mixing.runs != Some(runs);
    let limit = if is_cut { meter.reason(Limit::Stopped) } else { Limit::Runs(runs) };
    meter.end(&Coverage::default());
    findings.limit.record_hit(Some(limit), Coverage::default());
    findings.lying = liars.map(|liars| liars.summary());
    findings.lies.clone_from(&task.bounds.lies);
    series.add_to_findings(&mut findings);
    Ok(findings)
}
