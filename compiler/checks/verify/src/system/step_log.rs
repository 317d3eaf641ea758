//! Records the steps that the processes of a search take, each with a history that leads to it.
//!
//! A step log keeps the histories with the smallest digests (a bottom-k sample; E. Cohen, H.
//! Kaplan, 2007). The sample is uniform, and does not depend on the order in which threads take
//! steps. It would miss rare branches, so the step log also keeps the first step that takes each
//! branch.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_interp::{Branches, Message, Program};
use evc_runtime::{Fault, Loc};

use crate::system::history::History;

/// The maximum size of a sample.
const SAMPLE_MAX: usize = 1 << 14;

/// The maximum number of steps that are kept because they fail at run time.
const FAULTS_MAX: usize = 64;

/// The recorded steps of some programs. A step is the last message of a history.
pub(crate) struct StepLog {
    /// The branch counters of the programs.
    branches: Vec<Branches>,
    /// The number of branches that the programs had before their first step.
    pub(crate) program_size: u64,
    /// The largest digest that can still enter the sample.
    threshold: AtomicU64,
    entries: Mutex<Entries>,
}

#[derive(Default)]
struct Entries {
    sample: BTreeMap<u64, History>,
    new_branches: Vec<History>,
    faults: Vec<History>,
}

/// The part of a process that records its steps. Comparisons of processes ignore it, so a state
/// keeps the history by which a search first reached it.
#[derive(Clone)]
pub(crate) struct Recorder {
    step_log: Arc<StepLog>,
    history: History,
}

/// A step that has begun.
pub(crate) struct Pending {
    /// The history that ends with the step.
    pub(crate) history: History,
    /// The number of distinct branches that had been reached before the step.
    branches: usize,
}

impl StepLog {
    /// An empty step log for processes that run these programs, which must count their branches.
    pub(crate) fn new<'p>(programs: impl IntoIterator<Item = &'p Program>) -> Arc<Self> {
        let counter = |program: &Program| program.branches().expect("it counts them").clone();
        let branches: Vec<Branches> = programs.into_iter().map(counter).collect();
        Arc::new(Self {
            program_size: branches.iter().map(Branches::total_count).sum(),
            branches,
            threshold: AtomicU64::new(u64::MAX),
            entries: Mutex::default(),
        })
    }

    /// The sample, in the order of the digests. Each of its prefixes is a uniform sample, too.
    pub(crate) fn sample(&self) -> Vec<History> {
        self.lock_entries().sample.values().cloned().collect()
    }

    /// Whether the sample has every step.
    pub(crate) fn is_whole(&self) -> bool {
        self.threshold.load(Ordering::Relaxed) == u64::MAX
    }

    /// Returns the steps needed for branch coverage: the first step or offer that took each branch,
    /// and the first steps that failed at run time. With several threads, any step that takes a
    /// branch may be the first.
    pub(crate) fn branch_coverage(&self) -> Vec<History> {
        let entries = self.lock_entries();
        entries.new_branches.iter().chain(&entries.faults).cloned().collect()
    }

    /// Runs `analyse`, and removes its steps from the sample again if it gives up, because no
    /// verdict then depends on them.
    pub(crate) fn with_rollback<T, E>(
        &self,
        analyse: impl FnOnce() -> Result<T, E>,
    ) -> Result<T, E> {
        let sample = self.lock_entries().sample.clone();
        let threshold = self.threshold.load(Ordering::Relaxed);
        let result = analyse();
        if result.is_err() {
            self.lock_entries().sample = sample;
            self.threshold.store(threshold, Ordering::Relaxed);
        }
        result
    }

    fn reached_branch_count(&self) -> usize {
        self.branches.iter().map(Branches::taken_count).sum()
    }

    /// Keeps `history` for branch coverage if the number of reached branches has grown beyond
    /// `before`.
    fn record_if_new_branch(&self, history: &History, before: usize) {
        if self.reached_branch_count() > before {
            self.lock_entries().new_branches.push(history.clone());
        }
    }

    fn record_fault(&self, history: History) {
        let faults = &mut self.lock_entries().faults;
        faults.extend((faults.len() < FAULTS_MAX).then_some(history));
    }

    /// Adds `history` to the sample if its digest is small enough, evicting the largest digest if
    /// the sample is full.
    fn add_to_sample(&self, history: &History) {
        if history.digest() > self.threshold.load(Ordering::Relaxed) {
            return;
        }
        let sample = &mut self.lock_entries().sample;
        sample.entry(history.digest()).or_insert_with(|| history.clone());
        if sample.len() > SAMPLE_MAX {
            let (greatest, _) = sample.pop_last().expect("it is full");
            self.threshold.fetch_min(greatest - 1, Ordering::Relaxed);
        }
    }

    fn lock_entries(&self) -> MutexGuard<'_, Entries> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Recorder {
    /// The recorder of a process that was just installed.
    pub(crate) fn new(loc: Loc, step_log: &Arc<StepLog>) -> Self {
        Self { step_log: Arc::clone(step_log), history: History::empty(loc) }
    }

    /// Begins the step in which the process handles a message.
    pub(crate) fn begin_step(&self, msg: &Message) -> Pending {
        Pending {
            history: self.history.extended_with(msg.clone()),
            branches: self.step_log.reached_branch_count(),
        }
    }

    /// Records a finished step. A step that fails at run time does not become part of later
    /// histories.
    pub(crate) fn end_step(&mut self, Pending { history, branches }: Pending, faults: bool) {
        self.step_log.add_to_sample(&history);
        self.step_log.record_if_new_branch(&history, branches);
        if faults { self.step_log.record_fault(history) } else { self.history = history }
    }

    /// Runs `offer`, which computes the enabled actions, and records the history if that reaches a
    /// new branch or fails.
    pub(crate) fn record_offer(
        &self,
        offer: impl FnOnce() -> Result<(), Fault>,
    ) -> Result<(), Fault> {
        let branches = self.step_log.reached_branch_count();
        let offered = offer();
        self.step_log.record_if_new_branch(&self.history, branches);
        offered.inspect_err(|_| self.step_log.record_fault(self.history.clone()))
    }
}
