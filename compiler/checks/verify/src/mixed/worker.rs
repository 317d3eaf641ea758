//! Workers: the processes and monitors with which one thread makes mixed runs.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_deployment::MessageFilter;
use evc_interp::{Branches, Message, Messages};
use evc_reference::{Claim, Reference};
use evc_runtime::rng::Rng;
use evc_runtime::{Header, Loc, Schema};
use evc_search::{Choice, Keeping, System};

use super::calm::{Calm, Latency};
use super::corpus::Corpus;
use super::guide::{Extent, Guide};
use super::instrumented::{Instrumented, mixed_run_network};
use super::monitors::{Monitor, Monitors};
use super::policy::patience::is_patient;
use super::policy::{Headers, Mode, Policy, pick_one};
use super::runner::{Alarm, Impossible, Operation, Runner};
use super::scheduler::{Continuation, Scheduler};
use crate::error::{Outcome, other_error};
use crate::scope::budget::{BRANCHES_FOR_STATE, STATES_FOR_COMPILED_BRANCH, STATES_FOR_MIXED_STEP};
use crate::scope::fairness;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The lengths of the random phase of a run that ends calmly.
const LENGTHS_BEFORE_CALM: [u32; 4] = [25, 100, 200, 400];

/// The possible numbers of operations at the end of a prefix whose messages do not become stale.
const RECENT_OPERATIONS: [usize; 4] = [0, 0, 4, 16];

/// How a run relates to other runs.
pub(super) enum RunKind<'a> {
    /// The run collects headers for the policies of later runs.
    Pilot(&'a mut Headers),
    /// It depends only on its seed. A corpus may learn from it.
    Independent(Option<&'a mut Corpus>),
    /// It begins with a prefix from a corpus, which also learns from it.
    Resumed(&'a mut Corpus),
    /// It begins with this part of the guide.
    Guided(Extent),
}

/// A run that has ended.
pub(super) struct Ended {
    pub(super) seed: u64,
    pub(super) choices: Vec<Choice<Message>>,
    /// The number of choices before the calm phase, if there is one.
    pub(super) calm_from: Option<usize>,
    /// The nodes that have stopped for good.
    pub(super) stopped: Vec<Loc>,
    pub(super) alarm: Option<Alarm>,
    /// The number of trial deliveries that were made only to find out a node's reaction.
    pub(super) tries: u64,
}

/// The processes and the monitors of one thread. Threads that shared a program would wait for each
/// other's reference counts.
pub(super) struct Worker<'a> {
    pub(super) task: &'a Task<'a>,
    system: System<DifferentialProcess>,
    filter: Option<Arc<MessageFilter>>,
    /// The branches of its program, if it has a program of its own.
    branches: Option<Branches>,
    pub(super) monitors: Monitors,
    /// Whether its processes observe classes, for claims or for the bound.
    observes: bool,
    /// The run that follows the advice of the task, if there is advice.
    guide: Option<Guide>,
    schema: Messages,
    /// The headers of the fair actions.
    fair: BTreeSet<Header>,
    /// Whether half of the runs are made for a calm phase.
    has_calm_runs: bool,
    /// The number of steps of a calm phase; 0 if these runs end before it.
    pub(super) calm_steps: u32,
}

impl<'a> Worker<'a> {
    pub(super) fn new(
        task: &'a Task<'a>,
        instrumented: &Instrumented,
        calm_steps: u32,
    ) -> Outcome<Self> {
        let Task { deployment, bounds, .. } = task;
        let reference: Reference = deployment.reference().map_err(other_error)?;
        let messages = task.input_messages()?;
        let monitor = |claim: &Claim| {
            Monitor::new(task, &reference, &messages, *claim).expect("it has had a monitor before")
        };
        let monitors = instrumented.monitored.iter().map(monitor).collect();
        let mut branches = None;
        let (mut system, filter) = match &instrumented.lowered {
            Some(lowered) => {
                let program = deployment.counting_program(&lowered.system)?;
                branches = program.branches().cloned();
                task.system_for_walks(lowered, &program, mixed_run_network(task))?
            }
            None => task.setup(mixed_run_network(task)).build_uncached_system()?,
        };
        let schema = task.plain.schema();
        let declared = deployment.analysis.hir.messages.len();
        let external = deployment.config.external().filter(|it| !deployment.liars.contains(it));
        let first = deployment.messages(&schema)?;
        let monitors = Monitors::new(
            monitors,
            schema.clone(),
            declared,
            external.collect(),
            first,
            task.bound.as_ref(),
        );
        let invariants = monitors.observed_invariants();
        system.update_initial_processes(|loc, process| {
            process.track_invariant_values(&invariants, loc)
        });
        // One run cannot show that no continuation fulfils a property.
        let has_calm_runs = bounds.keeping == Keeping::Always
            && bounds.mixing.calm_steps > 0
            && monitors.may_stay_open()
            && bounds.depth_max.is_none()
            && task.obstacle_to_liveness().is_none();
        let fair = fairness::fair_action_headers(&reference);
        let guide = task
            .advice
            .map(|advice| Guide::new(task, advice, &system, &|msg| monitors.is_observation(msg)));
        let has_bound = task.bound.is_some() && instrumented.lowered.is_some();
        Ok(Self {
            observes: has_bound || !monitors.is_empty(),
            task,
            system,
            filter,
            branches,
            monitors,
            guide,
            schema,
            fair,
            has_calm_runs,
            calm_steps,
        })
    }

    /// Whether its processes make observations.
    pub(super) fn observes(&self) -> bool {
        self.observes
    }

    /// Returns whether the run with index `number` resumes another run. Three in four do, because
    /// resumed runs are short. If runs can have a calm phase, only half do.
    pub(super) fn is_resumed_run(&self, number: u64) -> bool {
        !number.is_multiple_of(if self.has_calm_runs { 2 } else { 4 })
    }

    /// Returns the cost of handling one message, in units of one visited state.
    pub(super) fn work_for_message(&self) -> u64 {
        STATES_FOR_MIXED_STEP + self.program_size() / BRANCHES_FOR_STATE
    }

    /// Returns the cost of compiling the worker's program, in units of one visited state.
    pub(super) fn work_for_program(&self) -> u64 {
        self.program_size() * STATES_FOR_COMPILED_BRANCH
    }

    fn program_size(&self) -> u64 {
        self.branches.as_ref().map_or(0, Branches::total_count)
    }

    /// Returns an error if evaluating the bound, or a condition of `[verify.only]`, has failed.
    pub(super) fn check_evaluation_errors(&self) -> Outcome {
        self.task.bound.iter().try_for_each(|bound| bound.check_evaluation_errors())?;
        Ok(self.filter.iter().try_for_each(|filter| filter.check_no_failure())?)
    }

    /// Makes the mixed run for `seed`. `known` has the headers that its policy may slow down.
    pub(super) fn make_run(&mut self, seed: u64, known: &Headers, kind: RunKind<'_>) -> Ended {
        let bounds = &self.task.bounds;
        let rng = &mut Rng::new(seed);
        let is_calm = rng.below(2) == 0 && self.has_calm_runs;
        let mode = if is_calm {
            Mode::Calm
        } else if is_patient(seed) && !matches!(kind, RunKind::Pilot(_)) {
            Mode::Patient
        } else {
            Mode::Usual
        };
        let mut stopped = Vec::new();
        let (met, prefix, corpus): (_, Option<Vec<Operation>>, _) = match kind {
            RunKind::Pilot(met) => (Some(met), None, None),
            RunKind::Independent(corpus) => (None, None, corpus),
            RunKind::Resumed(corpus) => {
                (None, corpus.prefixes(mode).choose(rng).map(Vec::from), Some(corpus))
            }
            RunKind::Guided(extent) => {
                let guide = self.guide.as_ref().expect("only advice makes guided runs");
                if is_calm && extent == Extent::Whole {
                    stopped.clone_from(&guide.stopped);
                }
                (None, Some(guide.prefix(extent, bounds.depth_max, rng)), None)
            }
        };
        let draw = if prefix.is_some() { Policy::random_for_resumed_run } else { Policy::random };
        let policy = draw(rng, known, mode);
        let (continuation, length) = match bounds.depth_max {
            Some(depth) => (Continuation::Nothing, depth),
            None if !is_calm => (Continuation::Drain, policy.length),
            None if prefix.is_some() => (Continuation::Calm(&bounds.stops), policy.length),
            None => {
                let most = pick_one(&LENGTHS_BEFORE_CALM, rng);
                // An outage can come at any step, also before a short protocol has ended.
                let length = policy.outage.map_or(most, |_| rng.within(1, most.into()) as u32);
                (Continuation::Calm(&bounds.stops), length)
            }
        };
        let branches = self.branches.clone();
        let first_phase = |runner: &mut Runner<'_>| {
            if let Some(prefix) = prefix {
                runner.resume_prefix(&prefix, pick_one(&RECENT_OPERATIONS, rng), is_calm)?;
                runner.stopped = stopped;
            }
            if corpus.is_some() {
                runner.extract_features(branches, mode);
            }
            Scheduler::new(runner, rng, &policy, continuation, met).run(length)?;
            if let Some((corpus, extractor)) = corpus.zip(runner.extractor.take()) {
                corpus.prefixes(mode).add(&runner.operations, &extractor.features);
            }
            Ok(())
        };
        self.run_phases(seed, first_phase, is_calm.then_some(Latency::Random))
    }

    /// Replays those of `choices` that are possible, and then stops the nodes `stopped`. `calm` is
    /// the latency of the calm phase that follows, if there is one.
    pub(super) fn rerun(
        &mut self,
        seed: u64,
        choices: &[Choice<Message>],
        impossible: Impossible,
        stopped: &[Loc],
        calm: Option<Latency>,
    ) -> Ended {
        let replay = |runner: &mut Runner<'_>| {
            runner.replay_choices(choices, impossible)?;
            runner.stopped =
                stopped.iter().filter_map(|loc| runner.walk.node_index(*loc)).collect();
            Ok(())
        };
        self.run_phases(seed, replay, calm)
    }

    /// Replays `choices` without stopping at alarms. Returns, for each of `claims`, whether its
    /// monitor has seen a violation, or `None` if no monitor has followed the whole run.
    pub(super) fn find_violated(
        &mut self,
        claims: &[Claim],
        choices: &[Choice<Message>],
    ) -> Vec<Option<bool>> {
        let mut runner = Runner::new(&self.system, &mut self.monitors, self.task.bounds.faults);
        let mut alarm = runner.begin_run().err();
        let mut is_whole = true;
        for choice in choices {
            if runner.monitors.are_all_violated() {
                break;
            }
            // A run-time error ends a run. If the original run went on, the error is only in an
            // observed class.
            let transition =
                if alarm == Some(Alarm::Fault) { None } else { runner.walk.transition_for(choice) };
            let Some(transition) = transition else {
                is_whole = false;
                break;
            };
            alarm = runner.take_transition(transition).err();
        }
        let is_violated = |claim: &Claim| {
            self.monitors.is_violated(*claim).filter(|is_violated| *is_violated || is_whole)
        };
        claims.iter().map(is_violated).collect()
    }

    /// Makes a run that consists of `first_phase` and, if `calm` is set and no alarm was raised, a
    /// calm phase.
    fn run_phases(
        &mut self,
        seed: u64,
        first_phase: impl FnOnce(&mut Runner<'_>) -> Result<(), Alarm>,
        calm: Option<Latency>,
    ) -> Ended {
        let mut runner = Runner::new(&self.system, &mut self.monitors, self.task.bounds.faults);
        let mut alarm = runner.begin_run().and_then(|()| first_phase(&mut runner)).err();
        let mut calm_from = None;
        if alarm.is_none()
            && self.calm_steps > 0
            && let Some(latency) = calm
        {
            calm_from = Some(runner.choices.len());
            let is_fair = &|action: &Message| self.fair.contains(self.schema.header(action));
            alarm = Calm { steps: self.calm_steps, latency, seed, is_fair }.run(&mut runner).err();
        }
        if alarm.take_if(|alarm| *alarm == Alarm::Cut).is_some() {
            // A run that has left the bound is not complete.
            calm_from = None;
        }
        let stopped = runner.stopped.iter().map(|node| runner.locs()[*node]).collect();
        let tries = runner.tries.get();
        Ended { seed, choices: runner.choices, calm_from, stopped, alarm, tries }
    }
}
