//! The oracle of the rule for deadlines: each run of a timed simulation, with drifting clocks,
//! slow links and crashes, is a run of the checker, which has no clocks.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_deployment::install_interpreted;
use evc_interp::{Machine, Message};
use evc_random::{Protocol, add_leases};
use evc_runtime::rng::Rng;
use evc_runtime::sim::{
    self, Crash, Delay, Effect, Options, Recovery, Schedule, Step, When, World,
};
use evc_runtime::trace::Happening;
use evc_runtime::{Header, Loc, Schema, Value};
use evc_search::{Choice, Deadlines, Model, Network, System};

use super::case::{Case, Compared};
use super::input::Input;
use super::verification::{Verification, told};

/// The number of simulations of each protocol, and their greatest number of steps.
const RUNS: u64 = 30;
const STEPS_MAX: usize = 60;

/// The word for a protocol on which the rule has forbidden a step.
pub const RESTRICTED: &str = "the rule forbids a step";

/// The word for a protocol with a run that is none of the checker's if the drift is left out.
pub const NEEDS_DRIFT: &str = "a run needs the drift";

/// A random protocol with deadlines.
pub fn protocol(rng: &mut Rng) -> Protocol {
    let mut protocol = Input::new(evc_random::protocol(rng)).plain().protocol;
    add_leases(&mut protocol, rng);
    protocol
}

/// Follows timed simulations of a protocol in the transition system of the checker.
pub fn simulations(case: &Case) -> Compared<Vec<String>> {
    let verification = Verification::new(case, &[])?;
    let deployment = &verification.scope.deployment;
    let config = &deployment.config;
    let program = verification.program()?;
    let schema = program.schema();
    let nodes =
        install_interpreted(&program, config.internal()).map_err(|error| told(error.into()))?;
    let locs: Vec<Loc> = config.internal().collect();
    let go = |n| schema.message(&Header::new(["go"]), &Value::Int(n));
    let inputs = [0, 1].map(|n| go(n).expect("each protocol has this input"));
    let drift = case.input.option("--drift").and_then(|it| it.parse().ok()).expect("it is drawn");

    let mut words = Vec::new();
    let rng = &mut Rng::new(case.seed);
    for seed in 0..RUNS {
        let node = |rng: &mut Rng| locs[rng.below(locs.len() as u64) as usize];
        let initial: Vec<_> = (0..3).map(|n| (node(rng), inputs[n % 2].clone())).collect();
        let crash = |_| {
            let recovery = [Recovery::Kept, Recovery::Fresh][rng.below(2) as usize];
            let when = When::Time(rng.below(40));
            Crash { loc: node(rng), when, recovery: Some((rng.below(30), recovery)) }
        };
        let crashes: Vec<_> = (0..seed % 3).map(crash).collect();
        // The checker has one kind of recovery. Beside a fresh one, a kept one counts as a pause.
        let is_kept = |crash: &Crash| matches!(crash.recovery, Some((_, Recovery::Kept)));
        let recovery = if crashes.iter().all(is_kept) { Recovery::Kept } else { Recovery::Fresh };
        let delay = Delay::Uniform(0, [0, 2, 15][rng.below(3) as usize]);
        let network = sim::Network::PERFECT.with(Effect::Delay(delay));
        let options = Options { seed, schedule: Schedule::Timed, network, crashes, boot: false };
        let external = config.external().collect();
        let mut world = World::drifting(program.schema(), nodes.clone(), external, options, drift);
        for (to, msg) in &initial {
            world.post_after(rng.below(25), *to, msg.clone());
        }
        let steps: Vec<Step> = std::iter::from_fn(|| world.step()).take(STEPS_MAX).collect();

        let system = |drift| {
            let network = Network { crash: 2, recovery, drift, ..Network::RELIABLE };
            let nodes = nodes.clone();
            let initial = initial.clone();
            let model = Model { nodes, initial, boot: None, network };
            let schema = program.schema();
            let is_deadline = Arc::new(move |action: &Message| schema.is_deadline(action));
            let deadlines = Deadlines { is_deadline, takeover: None };
            System::new(model).expect("the model is valid").with_deadlines(deadlines)
        };
        let choices = follow(&system(Some(drift)), &schema, &steps).map_err(|step| {
            let before = steps.iter().take_while(|other| !std::ptr::eq(*other, step));
            let before: String = before.map(|step| format!("\n  {step:?}")).collect();
            format!("simulation {seed}: the checker does not allow {step:?} after{before}")
        })?;
        let unruled = follow(&system(None), &schema, &steps).map_err(|step| format!("{step:?}"))?;
        words.extend((choices < unruled).then_some(RESTRICTED));
        words.extend(follow(&system(Some(0)), &schema, &steps).is_err().then_some(NEEDS_DRIFT));
    }
    words.sort_unstable();
    words.dedup();
    Ok(words.into_iter().map(str::to_owned).collect())
}

/// Takes the steps of a simulation. Returns the number of all choices on the way, or the first step
/// that the system does not have.
fn follow<'s>(
    system: &System<Machine>,
    schema: &impl Schema<Msg = Message>,
    steps: &'s [Step],
) -> Result<usize, &'s Step> {
    let mut state = system.initial().clone();
    let mut count = 0;
    let mut nodes = BTreeMap::new();
    for step in steps {
        let choices = system.choices(&state);
        count += choices.len();
        let choice = match step {
            // The message stays in flight.
            Step::Event(record) if record.halted => continue,
            Step::Event(record) => {
                let is = |msg: &Message| {
                    *schema.header(msg) == record.header && schema.body(msg) == record.value
                };
                // A crash loses the messages that a node has sent to itself, and no equal ones.
                let is_local = record.cause.is_some_and(|cause| nodes[&cause.event] == record.loc);
                nodes.insert(record.event, record.loc);
                choices.into_iter().find(|choice| {
                    choice.loc() == record.loc
                        && match choice {
                            Choice::Act(_, action) => is(action),
                            Choice::Deliver(flight) => is(&flight.msg) && flight.local == is_local,
                            _ => false,
                        }
                })
            }
            Step::Incident(incident) => match incident.happening {
                Happening::Recovered(node, recovery) if recovery == system.recovery(node) => {
                    Some(Choice::Crash(node))
                }
                _ => continue,
            },
        };
        state = choice.and_then(|choice| system.take_choice(&state, &choice)).ok_or(step)?.state;
    }
    Ok(count)
}
