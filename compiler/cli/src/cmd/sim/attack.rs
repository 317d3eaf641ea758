//! `evc sim --attack`: lets an attacker choose the deliveries, and prints what it achieves.

use std::collections::BTreeMap;
use std::sync::Mutex;

use evc_attack::{End, Limits, Plan, Report, Target};
use evc_chart::Palette;
use evc_claims::Refused;
use evc_deployment::machines;
use evc_hir::ExprKind;
use evc_ir::System;
use evc_reference::judge::Obstacle;
use evc_reference::{Claim, Reference, Verdict as Judged};
use evc_runtime::sim::{Delay, Effect};
use serde_json::json;

use super::arguments::{Arguments, Order};
use super::seeds::{self, Seeds};
use super::shown::Finished;
use super::simulation::{Run, Simulation, Start};
use super::verdicts::Claims;
use super::{engine, verdicts};
use crate::failure::{Failure, Outcome, environment, input, write};
use crate::output::{Output, print};
use crate::terminal;

/// A claim that the command line names.
struct Attacked<'a> {
    reference: &'a Reference,
    claim: Claim,
    name: &'a str,
}

/// Makes the requested attacks on a claim, and prints the results.
pub fn run(
    simulation: &Simulation<'_>,
    system: Option<&System>,
    name: &str,
    output: &Output,
) -> Outcome {
    let arguments = simulation.arguments;
    check_network(simulation)?;
    let reference = &simulation.deployment.reference().map_err(input)?;
    let claim = reference.claim(name).map_err(verdicts::unknown)?;
    let attacked = Attacked { reference, claim, name };
    let mut target = attacked.target(simulation)?;
    let seed = match arguments.runs {
        Some(runs) => attacked.survey(simulation, runs)?,
        None => simulation.seed,
    };
    let simulation = Simulation { seed, ..simulation.clone() };
    let is_assumed = !reference.assumptions(claim).is_empty();
    let report =
        attacked.attack(&simulation, &mut target, arguments.wants_records() || is_assumed)?;
    if let Some(deliveries) = &report.schedule {
        let simulation = &Simulation { deliveries: Some(deliveries), ..simulation.clone() };
        let run = &engine::run(simulation, system, output)?;
        if let Some(path) = &arguments.trace {
            write(path, &run.trace.to_json_lines())?;
        }
        if arguments.wants_records() {
            Finished { simulation, system, run, verdicts: None }.show()?;
        }
        if is_assumed && matches!(report.end, End::Open | End::Violated) {
            attacked.check_assumptions(simulation, run)?;
        }
    }
    print(&if arguments.json { attacked.json(&report) } else { attacked.text(&report) })?;
    if let End::Violated = report.end { Err(Failure::Reported) } else { Ok(()) }
}

/// Checks that the network only delays messages, and by a bounded time.
fn check_network(simulation: &Simulation<'_>) -> Outcome {
    let is_timed = simulation.arguments.schedule == Order::Timed;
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
    match unusable.next().or(has_crashes.then_some("has crashes")) {
        None => Ok(()),
        Some(what) => Err(environment(format!(
            "the attacker only delays messages within bounds, but the network {what}"
        ))
        .help("remove that from the file, or use `--delay 1..20` instead of `--network`")),
    }
}

impl Attacked<'_> {
    fn target(&self, simulation: &Simulation<'_>) -> Outcome<Target> {
        // The attacker does not know assumptions: a step that violates one would fulfil the claim.
        let claim = match self.reference.proposition(self.claim).map(|expr| &expr.kind) {
            Some(ExprKind::Global(id, _)) => Claim::Definition(*id),
            _ => self.claim,
        };
        let target = Target::new(simulation.deployment, self.reference, claim);
        target.map_err(|reason| self.refusal(simulation.arguments, &reason))
    }

    /// Checks that the run of an attack satisfies the assumptions of the claim.
    fn check_assumptions(&self, simulation: &Simulation<'_>, run: &Run) -> Outcome {
        let claims = Claims::of(simulation.deployment, &[self.name.to_owned()], true)?;
        let verdicts = claims.expect("a claim is named").verdicts(run)?;
        let reason = match verdicts.first().expect("the claim has a verdict") {
            Judged::Vacuous(vacuity) => format!("in the run of the attacker, {vacuity}"),
            Judged::NotEvaluated(Obstacle::Unfinished(_))
            | Judged::Held(_)
            | Judged::Violated(_) => {
                return Ok(());
            }
            Judged::NotEvaluated(obstacle) => obstacle.to_string(),
        };
        Err(self.refusal(simulation.arguments, &Refused::new(reason)))
    }

    /// Prints why the claim cannot be attacked, and returns the failure.
    fn refusal(&self, arguments: &Arguments, reason: &Refused) -> Failure {
        let name = self.name;
        let text = match arguments.json {
            true => {
                let reason = reason.to_string();
                format!("{}\n", json!({"claim": name, "attack": "not evaluated", "reason": reason}))
            }
            false => format!("attack on {name}: not evaluated: {reason}\n"),
        };
        print(&text).err().unwrap_or(Failure::Incomplete)
    }

    fn attack(
        &self,
        simulation: &Simulation<'_>,
        target: &mut Target,
        keeps_schedule: bool,
    ) -> Outcome<Report> {
        let arguments = simulation.arguments;
        let program = target.program();
        let nodes = machines(program, simulation.places())?;
        let Start { world, network, .. } = simulation.start(program.schema(), nodes)?;
        let plan = Plan {
            network,
            is_timed: arguments.schedule == Order::Timed,
            limits: Limits { steps: arguments.steps, duration_ms: arguments.duration },
            random_steps: arguments.attack_after,
            seed: simulation.seed,
            keeps_schedule,
        };
        evc_attack::attack(target, &world, &plan).map_err(|reason| self.refusal(arguments, &reason))
    }

    /// Attacks with many seeds, and prints how the runs end. Returns the seed of the worst one.
    fn survey(&self, simulation: &Simulation<'_>, runs: u64) -> Outcome<u64> {
        let reports = Mutex::new(Vec::new());
        seeds::share(simulation.seed, runs, &|seeds: &Seeds| {
            while let Some(seed) = seeds.take() {
                // The numbers of residuals depend on earlier runs, so each run has its own target.
                let simulation = Simulation { seed, ..simulation.clone() };
                let report = self.attack(&simulation, &mut self.target(&simulation)?, false)?;
                let mut reports =
                    reports.lock().map_err(|_| input("another thread has panicked"))?;
                reports.push((seed, report));
            }
            Ok(())
        })?;
        let reports = reports.into_inner().map_err(|_| input("another thread has panicked"))?;
        let mut counts: BTreeMap<Verdict, u64> = BTreeMap::new();
        for (_, report) in &reports {
            *counts.entry(Verdict::of(report)).or_default() += 1;
        }
        let counted =
            counts.iter().rev().map(|(verdict, count)| format!("{} in {count}", verdict.word()));
        let worst = reports.iter().max_by_key(|(seed, report)| {
            (Verdict::of(report), report.time_ms, report.steps, std::cmp::Reverse(*seed))
        });
        let (seed, _) = worst.expect("there is at least one run");
        let counted = counted.collect::<Vec<_>>().join(", ");
        print(&format!("{runs} attacks: {counted}\nthe worst run has --seed {seed}\n"))?;
        Ok(*seed)
    }

    fn text(&self, report: &Report) -> String {
        let palette = terminal::output_palette();
        let style = match report.end {
            End::Fulfilled(_) => palette.good,
            End::NoObligation | End::Open => palette.unsure,
            End::Violated => palette.bad,
        };
        format!("attack on {}: {}\n", self.name, Palette::led(style, &report.to_string()))
    }

    fn json(&self, report: &Report) -> String {
        let essential: Vec<&str> = report.essential.iter().map(|loc| loc.name()).collect();
        let line = json!({
            "claim": self.name,
            "attack": Verdict::of(report).word(),
            "steps": report.steps,
            "time_ms": report.time_ms,
            "longest_wait": report.longest_wait,
            "period": report.period,
            "reason": report.defeat.as_ref().map(ToString::to_string),
            "essential": essential,
        });
        format!("{line}\n")
    }
}

/// The kinds of end of a run, from the best for the protocol to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    NeverOpen,
    Fulfilled,
    Open,
    Violated,
}

impl Verdict {
    fn of(report: &Report) -> Self {
        match report.end {
            End::NoObligation => Self::NeverOpen,
            End::Fulfilled(_) => Self::Fulfilled,
            End::Open => Self::Open,
            End::Violated => Self::Violated,
        }
    }

    fn word(self) -> &'static str {
        match self {
            Self::NeverOpen => "never open",
            Self::Fulfilled => "fulfilled",
            Self::Open => "open",
            Self::Violated => "violated",
        }
    }
}
