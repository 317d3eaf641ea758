//! Workers: the processes and monitors with which one thread makes mixed runs.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_deployment::MessageFilter;
use evc_interp::{Message, Messages};
use evc_reference::datum::Universe;
use evc_reference::{Claim, Reference};
use evc_runtime::rng::Rng;
use evc_runtime::{Header, Loc, Schema};
use evc_search::{Choice, Keeping, System};

use super::calm::{Calm, Latency};
use super::instrumented::{Instrumented, network};
use super::monitors::{Monitor, Monitors};
use super::policy::{Headers, Policy, any};
use super::runner::{Alarm, Runner};
use super::scheduler::{Continuation, Scheduler};
use crate::error::{Outcome, input};
use crate::fairness;
use crate::process::DifferentialProcess;
use crate::task::Task;

/// The lengths of the random phase of a run that ends calmly.
const LENGTHS_BEFORE_CALM: [u32; 4] = [25, 100, 200, 400];

/// A run that has ended.
pub(super) struct Ended {
    pub(super) seed: u64,
    pub(super) choices: Vec<Choice<Message>>,
    /// The number of choices before the calm phase, if there is one.
    pub(super) calm_from: Option<usize>,
    /// The nodes that have stopped for good.
    pub(super) stopped: Vec<Loc>,
    pub(super) alarm: Option<Alarm>,
}

/// The processes and the monitors of one thread. Threads that shared a program would wait for each
/// other's reference counts.
pub(super) struct Worker<'a> {
    pub(super) task: &'a Task<'a>,
    system: System<DifferentialProcess>,
    filter: Option<Arc<MessageFilter>>,
    pub(super) monitors: Monitors,
    schema: Messages,
    /// The headers of the fair actions.
    fair: BTreeSet<Header>,
    /// Whether half of the runs are made for a calm phase.
    has_calm_runs: bool,
    /// The number of steps of a calm phase; 0 if these runs end before it.
    calm_steps: u32,
}

impl<'a> Worker<'a> {
    pub(super) fn new(
        task: &'a Task<'a>,
        instrumented: &Instrumented,
        calm_steps: u32,
    ) -> Outcome<Self> {
        let Task { deployment, bounds, .. } = task;
        let reference: Reference = deployment.reference().map_err(input)?;
        let universe = Universe::new(&reference, &task.messages()?);
        let monitor = |claim: &Claim| {
            Monitor::new(&reference, universe.clone(), *claim).expect("it has had a monitor before")
        };
        let monitors = instrumented.monitored.iter().map(monitor).collect();
        let (system, filter) = match &instrumented.lowered {
            Some(lowered) => task.walked(lowered, network(task))?,
            None => task.setup(network(task)).walked_system()?,
        };
        let schema = task.plain.schema();
        let declared = deployment.analysis.hir.messages.len();
        let external = deployment.config.external().filter(|it| !deployment.liars.contains(it));
        let monitors = Monitors::new(monitors, schema.clone(), declared, external.collect());
        // One run cannot show that no continuation fulfils a property.
        let has_calm_runs = bounds.keeping == Keeping::Always
            && bounds.mixing.calm_steps > 0
            && monitors.may_stay_open()
            && bounds.depth_max.is_none()
            && task.cuts_runs().is_none();
        let fair = fairness::actions(&reference);
        Ok(Self { task, system, filter, monitors, schema, fair, has_calm_runs, calm_steps })
    }

    /// Whether its processes make observations.
    pub(super) fn observes(&self) -> bool {
        !self.monitors.is_empty()
    }

    /// Checks that each condition of `[verify.only]` had a value.
    pub(super) fn check(&self) -> Outcome {
        Ok(self.filter.iter().try_for_each(|filter| filter.check())?)
    }

    /// Makes the run with a seed. `known` are the headers that its policy may slow down. The
    /// headers of the run are added to `met`.
    pub(super) fn run(&mut self, seed: u64, known: &Headers, met: Option<&mut Headers>) -> Ended {
        let bounds = &self.task.bounds;
        let rng = &mut Rng::new(seed);
        let is_calm = rng.below(2) == 0 && self.has_calm_runs;
        let policy = Policy::draw(rng, known, is_calm);
        let (continuation, length) = match bounds.depth_max {
            Some(depth) => (Continuation::Nothing, depth),
            None if is_calm => (Continuation::Calm(&bounds.stops), any(&LENGTHS_BEFORE_CALM, rng)),
            None => (Continuation::Drain, policy.length),
        };
        let scheduler = |runner: &mut Runner<'_>| {
            Scheduler::new(runner, rng, &policy, continuation, met).run(length)
        };
        self.make(seed, scheduler, is_calm.then_some(Latency::Random))
    }

    /// Makes the run with those of some choices that are possible, and then stops some nodes.
    /// `calm` is the latency in its calm phase, if it has one.
    pub(super) fn rerun(
        &mut self,
        seed: u64,
        choices: &[Choice<Message>],
        stopped: &[Loc],
        calm: Option<Latency>,
    ) -> Ended {
        let replay = |runner: &mut Runner<'_>| {
            runner.replay(choices)?;
            runner.stopped = stopped.iter().filter_map(|loc| runner.walk.node(*loc)).collect();
            Ok(())
        };
        self.make(seed, replay, calm)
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
        let stopped = runner.stopped.iter().map(|node| runner.locs()[*node]).collect();
        Ended { seed, choices: runner.choices, calm_from, stopped, alarm }
    }
}
