//! Steps that all threads compute in bulk, before the cache needs them.
//!
//! The threads step processes, hash the results, and look them up in the read-only tables. New
//! values receive their IDs later, when the cache needs their step. So the IDs, and the order in
//! which an observer sees steps, are the same as in a search that computes nothing ahead.

use evc_runtime::{Effects, Fault, Process, Send};
use foldhash::fast::FixedState;
use hashbrown::HashMap;

use super::TransitionCache;
use crate::ids::{EffectId, MessageId, NodeId, ProcessId};
use crate::offers::offered_actions;
use crate::space::digest::{Digest, digest};
use crate::space::interned::{Interned, Pending, Sent};
use crate::threads::map_chunks;

/// The number of chunks of jobs for each thread. There are many, because steps differ greatly in
/// cost.
const CHUNKS_FOR_THREAD: usize = 32;

/// The minimum number of jobs that a thread takes at a time.
const CHUNK_MIN: usize = 4;

/// The result of a look-up: the ID of an interned value, or else the new value with its digest.
pub(super) enum Found<I, T> {
    Known(I),
    New(Digest, T),
}

/// The result of a step that did not fail.
pub(super) struct Stepped<P: Process> {
    pub(super) process: Found<ProcessId, P>,
    pub(super) effect: Found<EffectId, Vec<Send<P::Msg>>>,
}

/// An entry that a cache will need.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Job {
    /// The actions that a process offers at its node, and their steps.
    Actions(NodeId, ProcessId),
    /// The step of a process with a message.
    Step(ProcessId, MessageId),
}

/// Entries that were computed and not yet used.
pub(super) struct Computed<P: Process> {
    pub(super) steps: HashMap<(ProcessId, MessageId), Result<Stepped<P>, Fault>, FixedState>,
    pub(super) offers: HashMap<ProcessId, Result<Vec<P::Msg>, Fault>, FixedState>,
}

/// The type of the function [`run_jobs_in_parallel`]. It is stored as a pointer because most users
/// of a cache lack the `Sync` bounds that it needs.
type Compute<P> = fn(&Interned<'_, P>, &[Job], usize) -> Vec<Computed<P>>;

/// The threads that compute entries ahead.
pub(super) struct Workers<P: Process> {
    threads: usize,
    compute: Compute<P>,
}

impl<P: Process> Computed<P> {
    pub(super) fn new() -> Self {
        Self { steps: HashMap::default(), offers: HashMap::default() }
    }

    /// Computes the entries for `job`, and stores them in `self`. Steps that are already cached are
    /// skipped.
    fn run_job(&mut self, job: Job, interned: &Interned<'_, P>) {
        match job {
            Job::Step(process, pending) => {
                if interned.steps.get(process, pending).is_none() {
                    self.steps
                        .insert((process, pending), run_process_step(interned, process, pending));
                }
            }
            Job::Actions(node, process) => {
                let offered = offered_actions(interned.process(process), interned.locs[node]);
                // An action that is not interned yet is rare. Its step is computed later, once it
                // has an ID.
                for action in offered.iter().flatten() {
                    let known = interned.pending.find(&Pending::Act(node, action.clone()));
                    if let Some(it) = known {
                        self.run_job(Job::Step(process, it), interned);
                    }
                }
                self.offers.insert(process, offered);
            }
        }
    }
}

/// Lets a copy of `process` handle `pending`, and looks up the resulting process and effect in
/// `interned` without adding them.
pub(super) fn run_process_step<P: Process>(
    interned: &Interned<'_, P>,
    process: ProcessId,
    pending: MessageId,
) -> Result<Stepped<P>, Fault> {
    let mut after = interned.process(process).clone();
    let mut fx = Effects::new();
    after.step(interned.message(pending), &mut fx)?;
    let hashed = digest(&Some(&after));
    let known = interned.processes.find_by_digest(hashed, |known| known.as_ref() == Some(&after));
    let process = known.map_or(Found::New(hashed, after), Found::Known);
    let hashed = digest(&(pending, fx.sends()));
    let is_it = |known: &Sent<P::Msg>| known.0 == pending && known.1 == fx.sends();
    let known = interned.effects.find_by_digest(hashed, is_it);
    let effect = known.map_or_else(|| Found::New(hashed, fx.drain().collect()), Found::Known);
    Ok(Stepped { process, effect })
}

/// Runs `jobs` in chunks on up to `threads` threads, and returns the results of each chunk.
fn run_jobs_in_parallel<P: Process<Msg: Sync> + Sync>(
    interned: &Interned<'_, P>,
    jobs: &[Job],
    threads: usize,
) -> Vec<Computed<P>> {
    let chunk_size = CHUNK_MIN.max(jobs.len() / threads.max(1) / CHUNKS_FOR_THREAD);
    map_chunks(threads, jobs, chunk_size, |jobs| {
        let mut computed = Computed::new();
        computed.steps.reserve(jobs.len());
        for job in jobs {
            computed.run_job(*job, interned);
        }
        computed
    })
}

impl<P: Process<Msg: Sync> + Sync> TransitionCache<'_, P> {
    /// Enables computing entries ahead on `threads` threads. A single thread computes the same
    /// entries as many, because processes may record their steps.
    pub(crate) fn enable_workers(&mut self, threads: usize) {
        self.workers = Some(Workers { threads, compute: run_jobs_in_parallel });
    }
}

impl<P: Process> TransitionCache<'_, P> {
    /// The number of threads that compute entries.
    pub(crate) fn threads(&self) -> usize {
        self.workers.as_ref().map_or(1, |workers| workers.threads)
    }

    /// Returns whether `job` still has to be run: its process can take steps, and its entry is
    /// neither cached nor precomputed.
    pub(crate) fn lacks_entry(&self, job: Job) -> bool {
        match job {
            Job::Actions(_, process) => {
                self.listens(process)
                    && self.offers.get(process).is_none_or(Option::is_none)
                    && !self.ahead.offers.contains_key(&process)
            }
            Job::Step(process, pending) => {
                self.listens(process)
                    && self.cached_outcome(process, pending).is_none()
                    && !self.ahead.steps.contains_key(&(process, pending))
            }
        }
    }

    /// Returns a job for the step of each action that `process` offers, or a single job that
    /// computes its offers if they are unknown.
    pub(crate) fn action_jobs(
        &self,
        node: NodeId,
        process: ProcessId,
    ) -> impl Iterator<Item = Job> {
        let known = self.offers.get(process).and_then(Option::as_ref);
        let actions = known.into_iter().flat_map(|offers| &offers.actions);
        let steps = actions.map(move |action| Job::Step(process, *action));
        steps.chain(known.is_none().then_some(Job::Actions(node, process)))
    }

    /// Precomputes, on all threads, the entries of `jobs` that are missing. Does nothing unless
    /// workers are enabled.
    pub(crate) fn compute_ahead(&mut self, jobs: Vec<Job>) {
        let Some(Workers { threads, compute }) = self.workers else { return };
        let mut jobs: Vec<Job> = jobs.into_iter().filter(|job| self.lacks_entry(*job)).collect();
        jobs.sort_unstable();
        jobs.dedup();
        for Computed { steps, offers } in compute(&self.interned(), &jobs, threads) {
            self.ahead.steps.extend(steps);
            self.ahead.offers.extend(offers);
        }
    }
}
