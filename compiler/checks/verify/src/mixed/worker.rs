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
use super::instrumented::{Instrumented, network};
use super::monitors::{Monitor, Monitors};
use super::policy::patience::is_patient;
use super::policy::{Headers, Mode, Policy, any};
use super::runner::{Alarm, Impossible, Operation, Runner};
use super::scheduler::{Continuation, Scheduler};
use crate::budget::{BRANCHES_FOR_STATE, STATES_FOR_COMPILED_BRANCH, STATES_FOR_MIXED_STEP};
use crate::error::{Outcome, input};
use crate::scope::fairness;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The lengths of the random phase of a run that ends calmly.
const LENGTHS_BEFORE_CALM: [u32; 4] = [25, 100, 200, 400];

/// The numbers of operations at the end of a prefix whose messages do not become stale.
const RECENT_OPERATIONS: [usize; 4] = [0, 0, 4, 16];

/// The relation of a run to the others.
pub(super) enum RunKind<'a> {
    /// It collects headers for their policies.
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
    /// The number of messages that nodes have handled only to show their reaction.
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
    pub(super) guide: Option<Guide>,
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
        let reference: Reference = deployment.reference().map_err(input)?;
        let messages = task.messages()?;
        let monitor = |claim: &Claim| {
            Monitor::new(task, &reference, &messages, *claim).expect("it has had a monitor before")
        };
        let monitors = instrumented.monitored.iter().map(monitor).collect();
        let mut branches = None;
        let (mut system, filter) = match &instrumented.lowered {
            Some(lowered) => {
                let program = deployment.counting_program(&lowered.system)?;
                branches = program.branches().cloned();
                task.walked(lowered, &program, network(task))?
            }
            None => task.setup(network(task)).walked_system()?,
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
        let invariants = monitors.invariants();
        system.prepare(|loc, process| process.observe(&invariants, loc));
        // One run cannot show that no continuation fulfils a property.
        let has_calm_runs = bounds.keeping == Keeping::Always
            && bounds.mixing.calm_steps > 0
            && monitors.may_stay_open()
            && bounds.depth_max.is_none()
            && task.cuts_runs().is_none();
        let fair = fairness::actions(&reference);
        let guide = task.advice.map(|advice| Guide::new(task, advice, &system, &monitors));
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

    /// Whether the run with a number resumes another. Most do, because they are short, unless a
    /// calm phase follows.
    pub(super) fn resumes(&self, number: u64) -> bool {
        !number.is_multiple_of(if self.has_calm_runs { 2 } else { 4 })
    }

    /// The work of a node that handles one message, as a number of states.
    pub(super) fn work_for_message(&self) -> u64 {
        STATES_FOR_MIXED_STEP + self.program_size() / BRANCHES_FOR_STATE
    }

    /// The work of compiling its program, as a number of states.
    pub(super) fn work_for_program(&self) -> u64 {
        self.program_size() * STATES_FOR_COMPILED_BRANCH
    }

    fn program_size(&self) -> u64 {
        self.branches.as_ref().map_or(0, Branches::total)
    }

    /// Checks that the bound, and each condition of `[verify.only]`, had a value.
    pub(super) fn check(&self) -> Outcome {
        self.task.bound.iter().try_for_each(|bound| bound.check())?;
        Ok(self.filter.iter().try_for_each(|filter| filter.check())?)
    }

    /// Makes the run with a seed. `known` are the headers that its policy may slow down.
    pub(super) fn run(&mut self, seed: u64, known: &Headers, kind: RunKind<'_>) -> Ended {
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
        let draw = if prefix.is_some() { Policy::resuming } else { Policy::draw };
        let policy = draw(rng, known, mode);
        let (continuation, length) = match bounds.depth_max {
            Some(depth) => (Continuation::Nothing, depth),
            None if !is_calm => (Continuation::Drain, policy.length),
            None if prefix.is_some() => (Continuation::Calm(&bounds.stops), policy.length),
            None => {
                let most = any(&LENGTHS_BEFORE_CALM, rng);
                // An outage can come at any step, also before a short protocol has ended.
                let length = policy.outage.map_or(most, |_| rng.within(1, most.into()) as u32);
                (Continuation::Calm(&bounds.stops), length)
            }
        };
        let branches = self.branches.clone();
        let first_phase = |runner: &mut Runner<'_>| {
            if let Some(prefix) = prefix {
                runner.resume(&prefix, any(&RECENT_OPERATIONS, rng), is_calm)?;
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
        self.make(seed, first_phase, is_calm.then_some(Latency::Random))
    }

    /// Makes the run with those of some choices that are possible, and then stops some nodes.
    /// `calm` is the latency in its calm phase, if it has one.
    pub(super) fn rerun(
        &mut self,
        seed: u64,
        choices: &[Choice<Message>],
        impossible: Impossible,
        stopped: &[Loc],
        calm: Option<Latency>,
    ) -> Ended {
        let replay = |runner: &mut Runner<'_>| {
            runner.replay(choices, impossible)?;
            runner.stopped = stopped.iter().filter_map(|loc| runner.walk.node(*loc)).collect();
            Ok(())
        };
        self.make(seed, replay, calm)
    }

    /// Repeats the choices of a run in spite of all alarms. Returns for each of some claims whether
    /// its monitor has seen a violation, or `None` if no monitor has followed the whole run.
    pub(super) fn find_violated(
        &mut self,
        claims: &[Claim],
        choices: &[Choice<Message>],
    ) -> Vec<Option<bool>> {
        let mut runner = Runner::new(&self.system, &mut self.monitors, self.task.bounds.faults);
        let mut alarm = runner.begin().err();
        let mut is_whole = true;
        for choice in choices {
            if runner.monitors.are_all_violated() {
                break;
            }
            // A fault ends a run. If the run goes on, only an observed class has faulted.
            let transition = runner.walk.transition(choice).filter(|_| alarm != Some(Alarm::Fault));
            let Some(transition) = transition else {
                is_whole = false;
                break;
            };
            alarm = runner.make(transition).err();
        }
        let is_violated = |claim: &Claim| {
            self.monitors.is_violated(*claim).filter(|is_violated| *is_violated || is_whole)
        };
        claims.iter().map(is_violated).collect()
    }

    fn make(
        &mut self,
        seed: u64,
        first_phase: impl FnOnce(&mut Runner<'_>) -> Result<(), Alarm>,
        calm: Option<Latency>,
    ) -> Ended {
        let mut runner = Runner::new(&self.system, &mut self.monitors, self.task.bounds.faults);
        let mut alarm = runner.begin().and_then(|()| first_phase(&mut runner)).err();
        let mut calm_from = None;
        if let Some(latency) = calm.filter(|_| alarm.is_none() && self.calm_steps > 0) {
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
