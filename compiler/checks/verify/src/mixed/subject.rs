//! The subject of mixed runs: the processes, the network and the claims.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_deployment::MessageFilter;
use evc_interp::{Message, Messages};
use evc_reference::datum::Universe;
use evc_reference::{Claim, Reference};
use evc_runtime::rng::Rng;
use evc_runtime::{Header, Loc, Schema};
use evc_search::{Choice, Keeping, Network, System};

use super::calm::{Calm, Latency};
use super::monitors::{Monitor, Monitors};
use super::policy::{Headers, Policy, any};
use super::runner::{Alarm, Runner};
use super::turbulence::{Sequel, Turbulence};
use crate::error::{Outcome, input};
use crate::fairness;
use crate::process::DifferentialProcess;
use crate::task::{Lowered, Task};

/// The number of duplicates and of lies in a run, if the scope allows any number.
const REPETITIONS_MAX: u32 = 1_000;

/// The lengths of the turbulent part of a run that ends calmly.
const LENGTHS_BEFORE_CALM: [u32; 4] = [25, 100, 200, 400];

/// The claims of mixed runs, and the specification with the observations of their monitors.
pub(super) struct Subject {
    /// All claims that runs can violate.
    pub(super) claims: Vec<Claim>,
    /// Those that have monitors.
    monitored: Vec<Claim>,
    lowered: Option<Lowered>,
}

impl Subject {
    /// The subject in which as many claims as possible have monitors.
    pub(super) fn new(task: &Task<'_>, claims: &[Claim]) -> Outcome<Self> {
        let universe = task.universe()?;
        let mut claims = claims.to_vec();
        claims.retain(|claim| !task.reference.is_convergence(*claim));
        let has_automaton = |claim: &&Claim| !matches!(claim, Claim::Refinement(_));
        let monitor = |claim: &Claim| {
            Some((*claim, Monitor::new(&task.reference, universe.clone(), *claim).ok()?))
        };
        let mut all: Vec<_> = claims.iter().filter(has_automaton).filter_map(monitor).collect();
        let lower = |all: &[(Claim, Monitor)]| {
            let observed: Vec<_> = all.iter().flat_map(|(_, it)| it.observed().to_vec()).collect();
            // An observed class may have no initial state.
            task.lower(&observed).ok().filter(|it| task.walked(it, network(task)).is_ok())
        };
        let mut lowered = lower(&all);
        if lowered.is_none() {
            all.retain(|one| lower(std::slice::from_ref(one)).is_some());
            lowered = lower(&all);
        }
        let monitored = all.iter().map(|(claim, _)| *claim).filter(|_| lowered.is_some()).collect();
        Ok(Self { claims, monitored, lowered })
    }

    /// The same claims without monitors.
    pub(super) fn unmonitored(&self) -> Self {
        Self { claims: self.claims.clone(), monitored: Vec::new(), lowered: None }
    }
}

/// The network of mixed runs. All its runs are in the scope, and so are its complete runs.
pub(super) fn network(task: &Task<'_>) -> Network {
    let given = task.bounds.given;
    Network {
        duplicate: given.duplicate.min(REPETITIONS_MAX),
        lies: given.lies.min(REPETITIONS_MAX),
        expects: true,
        ..given
    }
}

/// A run that has ended.
pub(super) struct Ended {
    pub(super) seed: u64,
    pub(super) choices: Vec<Choice<Message>>,
    /// The number of choices before the calm part, if there is one.
    pub(super) calm_from: Option<usize>,
    /// The nodes that have stopped for good.
    pub(super) stopped: Vec<Loc>,
    pub(super) alarm: Option<Alarm>,
}

/// The processes and the monitors of a subject, for one thread. Threads that shared a program would
/// wait for each other's reference counts.
pub(super) struct Rig<'a> {
    pub(super) task: &'a Task<'a>,
    system: System<DifferentialProcess>,
    filter: Option<Arc<MessageFilter>>,
    pub(super) monitors: Monitors,
    schema: Messages,
    /// The headers of the fair actions.
    fair: BTreeSet<Header>,
    /// Whether half of the runs are made for a calm part.
    has_calm_runs: bool,
    /// The number of steps of a calm part; 0 if these runs end before it.
    calm_steps: u32,
}

impl<'a> Rig<'a> {
    pub(super) fn new(task: &'a Task<'a>, subject: &Subject, calm_steps: u32) -> Outcome<Self> {
        let Task { deployment, bounds, .. } = task;
        let reference: Reference = deployment.reference().map_err(input)?;
        let universe = Universe::new(&reference, &task.messages()?);
        let monitor = |claim: &Claim| {
            Monitor::new(&reference, universe.clone(), *claim).expect("the subject has tried it")
        };
        let monitors = subject.monitored.iter().map(monitor).collect();
        let (system, filter) = match &subject.lowered {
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

    /// Makes the run with a seed. If there is `met`, it gets the headers of the run.
    pub(super) fn run(&mut self, seed: u64, known: &Headers, met: Option<&mut Headers>) -> Ended {
        let bounds = &self.task.bounds;
        let rng = &mut Rng::new(seed);
        let is_calm = rng.below(2) == 0 && self.has_calm_runs;
        let policy = Policy::draw(rng, known, is_calm);
        let (sequel, length) = match bounds.depth_max {
            Some(depth) => (Sequel::Nothing, depth),
            None if is_calm => (Sequel::Calm(&bounds.stops), any(&LENGTHS_BEFORE_CALM, rng)),
            None => (Sequel::Release, policy.length),
        };
        let turbulence = |runner: &mut Runner<'_>| {
            Turbulence::new(runner, rng, &policy, sequel, met).run(length)
        };
        self.make(seed, turbulence, is_calm.then_some(Latency::Random))
    }

    /// Makes the run with those of some choices that are possible, and then stops some nodes.
    /// `calm` is the latency in its calm part, if it has one.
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
        first_part: impl FnOnce(&mut Runner<'_>) -> Result<(), Alarm>,
        calm: Option<Latency>,
    ) -> Ended {
        let mut runner = Runner::new(&self.system, &mut self.monitors, self.task.bounds.faults);
        let mut alarm = runner.begin().and_then(|()| first_part(&mut runner)).err();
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
