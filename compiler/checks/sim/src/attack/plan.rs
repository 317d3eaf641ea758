//! Runs an attack: takes the initial steps, tries one aim after another, and finishes the run.

use evc_claims::Refused;
use evc_interp::{Machine, Messages};
use evc_runtime::Loc;
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Network, World};

use super::aim::Aim;
use super::attacker::{Attacker, Limits, Run};
use super::continuation::{Continuation, HORIZON};
use super::obligation::{Obligation, Target};
use super::report::{Defeat, End, Report};
use super::state::State;

/// The aims for runs that cannot stay bivalent.
const FURTHER_AIMS: [Aim; 2] = [Aim::Far(7), Aim::Far(5)];

/// The conditions of an attack.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The delays and the order of links. The attacker uses no failures of the network.
    pub network: Network,
    /// Whether messages take the network's delays, and timers are exact. Otherwise any message in
    /// flight may arrive next.
    pub is_timed: bool,
    /// The limits that end the run.
    pub limits: Limits,
    /// The number of random steps before the attack, after the nodes have booted.
    pub random_steps: u64,
    /// The seed for the random steps.
    pub seed: u64,
    /// Whether the report includes the steps of the run.
    pub keeps_schedule: bool,
}

/// Tries to keep the claim of `target` unfulfilled by ordering the deliveries, and reports the
/// longest run found. `world` has the processes of [`Target::program`], and has taken no step.
///
/// # Errors
/// If it is unknown whether the claim is open after some step, for example after a run-time error
/// in a class that only the claim observes.
pub fn attack(
    target: &mut Target,
    world: &World<Machine, Messages>,
    plan: &Plan,
) -> Result<Report, Refused> {
    let had_faults = target.has_faults;
    match attempt_attack(target, world, plan) {
        // Distinguishing errors of the protocol from errors of observations needs a second process
        // at each node, so the attack is repeated with it.
        Err(_) if target.has_faults && !had_faults => attempt_attack(target, world, plan),
        report => report,
    }
}

/// Runs one whole attack from the first step: first with the aim of bivalence, and then with the
/// further aims.
fn attempt_attack(
    target: &mut Target,
    world: &World<Machine, Messages>,
    plan: &Plan,
) -> Result<Report, Refused> {
    let state = State::from_world(world, &plan.network, plan.is_timed, target)?;
    let mut start = Run::new(state, plan.limits, plan.keeps_schedule);
    take_initial_steps(&mut start, plan, target)?;
    if start.is_cut || !matches!(start.state.obligation, Obligation::Open(_)) {
        return Ok(report_for_run(start, None));
    }
    let mut longest = start.clone();
    let defeat = match Attacker::new(&mut longest, target, Aim::Bivalent).attack_until_limit()? {
        Ok(period) => return Ok(Report { period, ..report_for_run(longest, None) }),
        Err(defeat) => defeat,
    };
    deliver_as_late_as_possible(&mut longest, target)?;
    for aim in FURTHER_AIMS {
        if longest.state.outcome().is_none() {
            break;
        }
        let mut run = start.clone();
        if let Ok(period) = Attacker::new(&mut run, target, aim).attack_until_limit()? {
            return Ok(Report { period, ..report_for_run(run, None) });
        }
        deliver_as_late_as_possible(&mut run, target)?;
        if run.state.outcome().is_none() || run.state.totals.now_ms > longest.state.totals.now_ms {
            longest = run;
        }
    }
    let essential = essential_nodes(&start.state, target)?;
    Ok(Report { essential, ..report_for_run(longest, Some(defeat)) })
}

/// Takes the steps before the attack: the boots, the random steps, and further steps until the
/// claim has an obligation.
fn take_initial_steps(run: &mut Run, plan: &Plan, target: &mut Target) -> Result<(), Refused> {
    while !run.is_cut && run.state.is_booting(target) {
        run.deliver(0, target)?;
    }
    let mut rng = Rng::new(plan.seed);
    for _ in 0..plan.random_steps {
        let enabled: Vec<usize> = run.state.deliverable_messages().collect();
        if run.is_cut || enabled.is_empty() || run.state.outcome().is_some() {
            break;
        }
        run.deliver(enabled[rng.below(enabled.len() as u64) as usize], target)?;
    }
    while !run.is_cut
        && let Obligation::Absent(_) = run.state.obligation
        && let Some(urgent) = run.state.most_urgent_message()
    {
        run.deliver(urgent, target)?;
    }
    Ok(())
}

/// Delivers each message as late as the network allows, until the obligation is fulfilled.
fn deliver_as_late_as_possible(run: &mut Run, target: &mut Target) -> Result<(), Refused> {
    while !run.is_cut
        && run.state.outcome().is_none()
        && let Some(urgent) = run.state.most_urgent_message()
    {
        run.deliver_at(urgent, run.state.latest_ms(), target)?;
    }
    Ok(())
}

/// Returns each node that `state` needs to reach an outcome: it has no outcome if that node stops,
/// although it has one with all nodes.
fn essential_nodes(state: &State, target: &mut Target) -> Result<Vec<Loc>, Refused> {
    let mut state = state.clone();
    state.is_timed = false;
    let mut essential = Vec::new();
    if Continuation::Oldest.run_to_outcome(&state, HORIZON, target)?.is_some() {
        for (node, loc) in state.locations().enumerate() {
            if Continuation::Stopped(node).run_to_outcome(&state, HORIZON, target)?.is_none() {
                essential.push(loc);
            }
        }
    }
    Ok(essential)
}

fn report_for_run(Run { state, schedule, .. }: Run, defeat: Option<Defeat>) -> Report {
    let end = match &state.obligation {
        Obligation::Absent(_) => End::NoObligation,
        Obligation::Open(_) if state.flights.is_empty() => End::Violated,
        Obligation::Open(_) => End::Open,
        Obligation::Fulfilled(outcome) => End::Fulfilled(outcome.clone()),
    };
    Report {
        end,
        steps: state.totals.steps,
        time_ms: state.is_timed.then_some(state.totals.now_ms),
        longest_wait: state.longest_wait(),
        faults: state.totals.faults,
        period: None,
        defeat,
        essential: Vec::new(),
        schedule,
    }
}
