//! Series of mixed runs: blocks on all threads, added up in their order.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use evc_deployment::advice::Followed;
use evc_interp::Message;
use evc_liars::Liars;
use evc_reference::Claim;
use evc_runtime::value::Msg;
use evc_search::{Choice, Coverage, Lies, Limit};

use super::block::{Block, Judged};
use super::corpus::Corpus;
use super::guide::advised_lies;
use super::instrumented::{Counted, Instrumented, network};
use super::policy::Headers;
use super::triage::Finding;
use super::worker::{RunKind, Worker};
use crate::budget;
use crate::confirm::counterexample::{Found, Stall, with_stops};
use crate::error::Outcome;
use crate::mixed::lemmas::FalseLemma;
use crate::parallel;
use crate::plan::findings::{Findings, Status};
use crate::scope::mixing::{Mixing, Origin, Share, SingleRun};
use crate::scope::supervisor::Meter;
use crate::system::observations::reference_message;
use crate::system::task::Task;

/// The number of runs that find out which headers and values there are. Their seeds are fixed, so
/// that the later runs do not depend on each other.
const PILOT_RUNS: u64 = 24;

/// The number of times that the pilot runs are repeated with the values that liars have learned
/// from them.
const PILOTS_FOR_LIARS: usize = 2;

/// The numbers of runs of the first block, and of the largest. The size doubles after every second
/// block: a short series still keeps two threads busy, and a long one has warm caches.
const FIRST_BLOCK: u64 = 32;
const LARGEST_BLOCK: u64 = 512;

/// The least number of runs of a generation: the blocks that begin with the same corpus, and so
/// can run at once. Later generations are longer, and keep more threads busy.
const GENERATION_MIN: u64 = 2 * LARGEST_BLOCK;

/// Why a liveness property is not evaluated.
const INCOMPLETE_RUNS: &str = "no mixed run went on without failures";

/// The same with a bound on states.
const CUT_RUNS: &str = "no mixed run went on without failures and stayed inside the bound";

/// Why a claim is not evaluated if a limit comes early.
const NO_RUN: &str = "no mixed run was made";

/// How far a series goes: until its runs have at least so many steps and so much work in all.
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
    /// The messages of the pilot runs, if there are liars.
    heard: BTreeSet<Msg>,
    /// The steps of the advice that are possible, if there is advice.
    followed: Option<Followed>,
    mixing: Mixing,
    /// The number of the next run.
    next: u64,
    /// The finished blocks from there on, each with the number after its last run. A block counts
    /// only when it is due, so that the result is that of one thread.
    ahead: VecDeque<(u64, Outcome<Block>)>,
    /// The corpus at the beginning of the current generation.
    corpus: Corpus,
    /// The lies with which these blocks and the corpus were made.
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
    /// Makes the pilot runs.
    pub(super) fn new(task: &Task<'_>, claims: &[Claim]) -> Outcome<Self> {
        let instrumented = Instrumented::new(task, claims)?;
        let mut worker = Worker::new(task, &instrumented, 0)?;
        let schema = task.plain.schema();
        let mut headers = Headers::default();
        let mut heard = BTreeSet::new();
        let mut steps = 0;
        for seed in (0..PILOT_RUNS).take_while(|_| !task.supervisor.is_over()) {
            let run = worker.run(!seed, &Headers::default(), RunKind::Pilot(&mut headers));
            steps += run.choices.len() as u64;
            for choice in run.choices.iter().filter(|_| task.bounds.lies.is_some()) {
                if let Choice::Deliver(flight) = choice {
                    heard.insert(reference_message(&flight.msg, &schema));
                }
            }
        }
        let mixing = task.bounds.mixing;
        let sum = Block::default();
        let followed = worker.guide.take().map(|guide| guide.followed);
        Ok(Self {
            instrumented,
            headers,
            heard,
            followed,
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
    pub(super) fn has_found(&self) -> bool {
        self.found.is_some()
    }

    /// Returns the run with a violation or a fault, if one was found.
    pub(super) fn counterexample(&self) -> Option<&Found> {
        self.found.as_ref().map(|(_, found)| found)
    }

    /// Makes runs until they have used an allowance, or the series is over.
    pub(super) fn go_on(
        &mut self,
        task: &Task<'_>,
        allowance: Allowance,
        meter: &mut dyn Meter,
    ) -> Outcome {
        let is_due = |series: &Self| {
            let is_over = series.has_found() || series.stall.is_some() && series.mixing.is_alone();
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
        let bytes_max = share.of(task.bounds.memory_max_bytes);
        let bytes_max = usize::try_from(bytes_max).unwrap_or(usize::MAX);
        while is_due(self) {
            if self.ahead.is_empty() && meter.poll().is_continue() {
                // Each block of a wave has a clone of the corpus.
                let clones = bytes_max / self.corpus.bytes_of_clone().max(1);
                let wave = self.wave(task.bounds.threads.min(clones.max(1)), allowance);
                let blocks = self.blocks(task, &wave);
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
            self.sum.reached.join(block.reached);
            self.sum.work += block.work;
            self.sum.lemma_runs += block.lemma_runs;
            block.judged.into_iter().for_each(|(claim, judged)| self.sum.note(claim, judged));
            if let Some((origin, finding)) = block.finding {
                if matches!(finding, Finding::Stall(_)) && !self.mixing.is_alone() {
                    meter.stalls();
                }
                self.keep(origin, finding);
                // The later blocks may have ended early.
                self.ahead.clear();
            }
            meter.runs(&self.sum.counts);
        }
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

    fn keep(&mut self, origin: Origin, finding: Finding) {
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
                // One suspicion is enough.
                self.mixing.calm_steps = 0;
            }
        }
    }

    /// The numbers of the runs of the next blocks, at most one for each thread. The search may
    /// end before later turns, so no block begins far beyond the allowance.
    fn wave(&self, threads: usize, allowance: Allowance) -> Vec<Range<u64>> {
        let missing = self.missing_steps(allowance);
        let missing = missing.saturating_add(missing.saturating_add(self.sum.counts.steps) / 2);
        let last_start = self.next.saturating_add(missing / self.steps_for_run);
        let end = self.mixing.runs.filter(|_| self.mixing.is_alone()).unwrap_or(u64::MAX);
        let end = end.min(self.generation_end());
        let block = |first: u64| {
            let size = ((first + 1).next_power_of_two() / 4).clamp(FIRST_BLOCK, LARGEST_BLOCK);
            (first < end && first <= last_start).then(|| first..end.min(first + size))
        };
        std::iter::successors(block(self.next), |last| block(last.end)).take(threads).collect()
    }

    /// Makes some blocks at once. Those after the first with a finding may end early.
    fn blocks(&self, task: &Task<'_>, wave: &[Range<u64>]) -> Vec<Outcome<Block>> {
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

    /// Adds the results to the findings of other searches.
    pub(super) fn report(self, findings: &mut Findings) {
        findings.is_resumed = self.origin == Some(Origin::Corpus);
        findings.followed = self.followed;
        findings.reached = self.sum.reached;
        findings.lemma_runs = self.sum.lemma_runs;
        findings.false_lemma = self.false_lemma.filter(|_| findings.found.is_none());
        findings.record_mixed(self.sum.counts, self.found, self.stall);
    }

    /// The first run, as the simulator replays it.
    fn single(&self, task: &Task<'_>) -> Outcome<SingleRun> {
        let mut worker = Worker::new(task, &self.instrumented, self.mixing.calm_steps)?;
        let run = worker.run(self.mixing.seed, &self.headers, RunKind::Independent(None));
        worker.check()?;
        let replayed = task.setup(network(task)).try_replay(&run.choices, &[])?;
        let is_complete = run.calm_from.is_some() && task.may_end(&replayed);
        let is_cut = !is_complete && !task.waiting(&replayed).is_empty();
        let calm_step = replayed.step_of(run.calm_from.unwrap_or(usize::MAX));
        let trace = with_stops(&replayed.trace, &run.stopped, calm_step).with_cut(is_cut);
        Ok(SingleRun { trace, journal: replayed.journal })
    }
}

/// The findings of mixed runs without another search. The task gets the lies of the liars.
pub(crate) fn without_search(
    task: &mut Task<'_>,
    mut liars: Option<Liars<'_>>,
    claims: &[Claim],
    meter: &mut dyn Meter,
) -> Outcome<Findings> {
    task.bounds.lies = liars.as_ref().map(Liars::lies);
    let mut series = Series::new(task, claims)?;
    for _ in 0..PILOTS_FOR_LIARS {
        let Some(liars) = &mut liars else { break };
        liars.hear(&series.heard)?;
        liars.try_more();
        task.bounds.lies = Some(liars.lies_with(&advised_lies(task)));
        series = Series::new(task, claims)?;
    }
    // The versions of an upgrade have other handlers.
    if series.mixing.share == Share::All && task.upgrade.is_none() {
        series.instrumented.counted = Some(Counted::new(task)?);
    }
    let mut findings = Findings::new(claims);
    if series.mixing.share == Share::Single {
        findings.single_run = Some(series.single(task)?);
    } else {
        let usual = (!task.supervisor.has_deadline()).then_some(Mixing::RUNS);
        series.mixing.runs = series.mixing.runs.or(usual);
        series.go_on(task, Allowance::UNLIMITED, meter)?;
    }
    for claim in claims {
        *findings.status(*claim) = match series.sum.judged.get(claim) {
            Some(Judged::Sometimes) => Status::Covered,
            Some(Judged::Never(why) | Judged::Failed(why)) => Status::NotEvaluated(why.clone()),
            None if series.sum.counts.runs == 0 => Status::NotEvaluated(NO_RUN.into()),
            None if series.has_found() => Status::Unasked,
            None if task.bound.is_some() => Status::NotEvaluated(CUT_RUNS.into()),
            None => Status::NotEvaluated(INCOMPLETE_RUNS.into()),
        };
    }
    let runs = series.sum.counts.runs;
    let is_cut = meter.poll().is_break() && series.mixing.runs != Some(runs);
    let limit = if is_cut { meter.reason(Limit::Stopped) } else { Limit::Runs(runs) };
    meter.end(&Coverage::default());
    findings.limit.hit(Some(limit), Coverage::default());
    findings.lying = liars.map(|liars| liars.lying());
    findings.lies.clone_from(&task.bounds.lies);
    series.report(&mut findings);
    Ok(findings)
}
