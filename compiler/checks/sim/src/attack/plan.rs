//! The course of an attack: the steps before it, one aim after the other, and the end of the run.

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
    /// Whether messages take the time of the network, and timers are exact. Otherwise any message
    /// in flight may come next.
    pub is_timed: bool,
    /// The limits that end the run.
    pub limits: Limits,
    /// The number of random steps before the attack, after the nodes have booted.
    pub random_steps: u64,
    /// The seed of these steps.
    pub seed: u64,
    /// Whether the report has the steps of the run.
    pub keeps_schedule: bool,
}

/// Attacks a claim. `world` has the processes of [`Target::program`], and has taken no step.
///
/// # Errors
/// If it is unknown whether the claim is open after some step, as after a fault in a class that
/// only the claim observes.
pub fn attack(
    target: &mut Target,
    world: &World<Machine, Messages>,
    plan: &Plan,
) -> Result<Report, Refused> {
    let had_faults = target.has_faults;
    match attempt(target, world, plan) {
        // Telling the two kinds of fault apart takes a second process at each node.
        Err(_) if target.has_faults && !had_faults => attempt(target, world, plan),
        report => report,
    }
}

/// Attacks from the first step on.
fn attempt(
    target: &mut Target,
    world: &World<Machine, Messages>,
    plan: &Plan,
) -> Result<Report, Refused> {
    let state = State::of(world, &plan.network, plan.is_timed, target)?;
    let mut start = Run::new(state, plan.limits, plan.keeps_schedule);
    begin(&mut start, plan, target)?;
    if start.is_cut || !matches!(start.state.obligation, Obligation::Open(_)) {
        return Ok(report(start, None));
    }
    let mut longest = start.clone();
    let defeat = match Attacker::new(&mut longest, target, Aim::Bivalent).hold_out()? {
        Ok(period) => return Ok(Report { period, ..report(longest, None) }),
        Err(defeat) => defeat,
    };
    drag(&mut longest, target)?;
    for aim in FURTHER_AIMS {
        if longest.state.outcome().is_none() {
            break;
        }
        let mut run = start.clone();
        if let Ok(period) = Attacker::new(&mut run, target, aim).hold_out()? {
            return Ok(Report { period, ..report(run, None) });
        }
        drag(&mut run, target)?;
        if run.state.outcome().is_none() || run.state.totals.now_ms > longest.state.totals.now_ms {
            longest = run;
        }
    }
    let essential = essential(&start.state, target)?;
    Ok(Report { essential, ..report(longest, Some(defeat)) })
}

/// Takes the steps before the attack: the boots, the random steps, and further steps until the
/// claim has an obligation.
fn begin(run: &mut Run, plan: &Plan, target: &mut Target) -> Result<(), Refused> {
    while !run.is_cut && run.state.is_booting(target) {
        run.deliver(0, target)?;
    }
    let mut rng = Rng::new(plan.seed);
    for _ in 0..plan.random_steps {
        let enabled: Vec<usize> = run.state.enabled().collect();
        if run.is_cut || enabled.is_empty() || run.state.outcome().is_some() {
            break;
        }
        run.deliver(enabled[rng.below(enabled.len() as u64) as usize], target)?;
    }
    while !run.is_cut
        && let Obligation::Absent(_) = run.state.obligation
        && let Some(urgent) = run.state.urgent()
    {
        run.deliver(urgent, target)?;
    }
    Ok(())
}

/// Delivers each message as late as it may come, until the obligation is fulfilled.
fn drag(run: &mut Run, target: &mut Target) -> Result<(), Refused> {
    while !run.is_cut
        && run.state.outcome().is_none()
        && let Some(urgent) = run.state.urgent()
    {
        run.deliver_at(urgent, run.state.latest_ms(), target)?;
    }
    Ok(())
}

/// The nodes without which a state has no outcome, although it has one with all nodes.
fn essential(state: &State, target: &mut Target) -> Result<Vec<Loc>, Refused> {
    let mut state = state.clone();
    state.is_timed = false;
    let mut essential = Vec::new();
    if Continuation::Oldest.outcome(&state, HORIZON, target)?.is_some() {
        for (node, loc) in state.locations().enumerate() {
            if Continuation::Stopped(node).outcome(&state, HORIZON, target)?.is_none() {
                essential.push(loc);
            }
        }
    }
    Ok(essential)
}

fn report(Run { state, schedule, .. }: Run, defeat: Option<Defeat>) -> Report {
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
