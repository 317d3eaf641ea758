//! Attacks on a claim of a simulation, with one seed or with many.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;

use evc_base::count_with_noun;
use evc_claims::Refused;
use evc_deployment::install_interpreted;
use evc_hir::ExprKind;
use evc_reference::judge::Obstacle;
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::sim::{Delay, Effect, Schedule};

use super::attacker::Limits;
use super::obligation::Target;
use super::plan::{Plan, attack};
use super::report::{Report, Success};
use crate::error::{Outcome, SimError};
use crate::seeds::{self, Seeds};
use crate::simulation::{Run, Simulation, Start};
use crate::verdicts::Claims;

/// Why an attack has no result.
#[derive(Debug)]
pub enum NoAttack {
    /// The attacker does not support the claim.
    Refused(Refused),
    /// The run cannot be simulated.
    Failed(SimError),
}

impl<E: Into<SimError>> From<E> for NoAttack {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

/// A claim under attack.
pub struct Attacked<'a> {
    simulation: &'a Simulation<'a>,
    reference: Reference,
    claim: Claim,
    /// The number of random steps before the attack begins.
    random_steps: u64,
}

/// The results of attacks with many seeds.
#[derive(Clone, Debug)]
pub struct Series {
    /// The number of runs with each kind of result.
    pub counts: BTreeMap<Success, u64>,
    /// The seed of the run that is worst for the protocol.
    pub worst_seed: u64,
}

impl<'a> Attacked<'a> {
    /// Prepares attacks on the claim `name`. The first `random_steps` steps of each run are chosen
    /// at random.
    pub fn new(simulation: &'a Simulation<'a>, name: &str, random_steps: u64) -> Outcome<Self> {
        check_network(simulation)?;
        let reference = simulation.deployment.reference()?;
        let claim = reference.claim(name)?;
        Ok(Self { simulation, reference, claim, random_steps })
    }

    /// Returns whether the claim has assumptions, which the run of an attack has to satisfy.
    pub fn has_assumptions(&self) -> bool {
        !self.reference.assumptions(self.claim).is_empty()
    }

    /// Runs one attack with `seed`. If `keeps_schedule` is true, the report includes the steps.
    pub fn attack(&self, seed: u64, keeps_schedule: bool) -> Result<Report, NoAttack> {
        // The IDs of residual formulas depend on earlier runs, so each run has its own target.
        let mut target = self.new_target()?;
        let simulation = Simulation { seed, ..self.simulation.clone() };
        let settings = simulation.settings;
        let program = target.program();
        let nodes = install_interpreted(program, simulation.process_locations())?;
        let Start { world, network, .. } = simulation.initial_world(program.schema(), nodes)?;
        let plan = Plan {
            network,
            is_timed: settings.schedule == Schedule::Timed,
            limits: Limits { steps: settings.steps, duration_ms: settings.duration_ms },
            random_steps: self.random_steps,
            seed,
            keeps_schedule,
        };
        attack(&mut target, &world, &plan).map_err(NoAttack::Refused)
    }

    /// Runs `runs` attacks with consecutive seeds, starting at the seed of the simulation, and
    /// summarises their results.
    ///
    /// # Panics
    /// If `runs` is 0.
    pub fn attack_with_many_seeds(&self, runs: u64) -> Result<Series, NoAttack> {
        const UNPOISONED: &str = "a panic of a thread ends the series";
        let reports = Mutex::new(Vec::new());
        let work = |seeds: &Seeds<'_>| -> Result<(), NoAttack> {
            while let Some(seed) = seeds.take_next_seed() {
                let report = self.attack(seed, false)?;
                reports.lock().expect(UNPOISONED).push((seed, report));
            }
            Ok(())
        };
        seeds::run_seeds_in_parallel(
            self.simulation.seed,
            runs,
            &self.simulation.resources,
            &work,
        )?;
        let reports = reports.into_inner().expect(UNPOISONED);
        let mut counts = BTreeMap::new();
        for (_, report) in &reports {
            *counts.entry(report.success()).or_default() += 1;
        }
        let worst = reports.iter().max_by_key(|(seed, report)| {
            let fails = report.faults > 0 && !self.simulation.settings.allows_faults;
            (fails, report.success(), report.time_ms, report.steps, Reverse(*seed))
        });
        let (worst_seed, _) = worst.expect("there is at least one run");
        Ok(Series { counts, worst_seed: *worst_seed })
    }

    /// Checks that the run of an attack satisfies the assumptions of the claim.
    pub fn check_assumptions(&self, run: &Run) -> Result<(), NoAttack> {
        let name = self.reference.name(self.claim);
        let claims = Claims::select(self.simulation.deployment, &[name], true)?;
        let verdicts = claims.expect("a claim is named").verdicts(run)?;
        let reason = match verdicts.first().expect("the claim has a verdict") {
            Verdict::Vacuous(vacuity) => format!("in the run of the attacker, {vacuity}"),
            Verdict::NotEvaluated(Obstacle::Unfinished(_))
            | Verdict::Held(_)
            | Verdict::Violated(_) => return Ok(()),
            Verdict::NotEvaluated(obstacle) => obstacle.to_string(),
        };
        Err(NoAttack::Refused(Refused::new(reason)))
    }

    /// Prepares a fresh attack target for the claim without its assumptions.
    fn new_target(&self) -> Result<Target, NoAttack> {
        // The attacker ignores assumptions: a step that violates an assumption would fulfil the
        // claim.
        let claim = match self.reference.proposition(self.claim).map(|expr| &expr.kind) {
            Some(ExprKind::Global(id, _)) => Claim::Definition(*id),
            _ => self.claim,
        };
        Target::new(self.simulation.deployment, &self.reference, claim).map_err(NoAttack::Refused)
    }
}

/// Checks that the network only delays messages, and by a bounded time.
fn check_network(simulation: &Simulation<'_>) -> Outcome {
    let is_timed = simulation.settings.schedule == Schedule::Timed;
    let layers = simulation.environment.network.layers().iter();
    let mut unusable = layers.filter_map(|layer| match &layer.effect {
        Effect::Loss(share) if share.share() > 0.0 => Some("loses messages"),
        Effect::Duplication(share) if share.share() > 0.0 => Some("duplicates messages"),
        Effect::Partition(_) => Some("has a partition"),
        Effect::Delay(Delay::Exponential(_)) | Effect::Reordering(_, Delay::Exponential(_)) => {
            is_timed.then_some("has delays without a bound")
        }
        _ => None,
    });
    let has_crashes = !simulation.environment.crashes.is_empty();
    let effect = unusable.next().or(has_crashes.then_some("has crashes"));
    effect.map_or(Ok(()), |effect| Err(SimError::Unattackable(effect)))
}

/// Writes two lines: how the runs end, and the seed of the worst run.
impl fmt::Display for Series {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let runs: u64 = self.counts.values().sum();
        let counts = self.counts.iter().rev();
        let counts: Vec<_> =
            counts.map(|(end, count)| format!("{} in {count}", end.word())).collect();
        writeln!(f, "{}: the claim is {}", count_with_noun(runs, "attack"), counts.join(", "))?;
        writeln!(f, "the worst run for the protocol has --seed {}", self.worst_seed)
    }
}
