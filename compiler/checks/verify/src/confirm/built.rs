//! Confirms a built program by running it in lockstep with the reference interpreter on random
//! runs.
//!
//! The configuration of a real cluster has few initial messages or none, so most runs also receive
//! random messages. Engines must agree on any message, even one that no node would send.

mod values;

use std::collections::BTreeMap;

use evc_deployment::Deployment;
use evc_ir::{Direction, System};
use evc_reference::observing::Fuel;
use evc_runtime::remote::Remote;
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Header, Loc, Process, Schema, Send, Value};

use crate::error::{Outcome, other_error};
use crate::system::lockstep::{Definition, Difference, Lockstep, Miscompilation};
use crate::system::sent::message_content;
use values::{Given, Values};

/// The maximum number of runs.
const RUNS_MAX: u64 = 64;

/// The maximum number of steps of a run.
const STEPS_MAX: u64 = 400;

/// The budget for all runs together, in expressions that the reference interpreter evaluates. It
/// lasts about a second.
const WORK: u64 = 12_000_000;

/// The minimum number of runs that share the budget: one of each kind.
const RUNS_MIN: u64 = 4;

/// The cost of one step of the program, which may run in another process and be stepped over a
/// pipe.
const STEP_WORK: u64 = 1_000;

/// A run ends when a message or a state contains more values than this. Some data doubles at each
/// step, and the reference interpreter takes quadratic time to build a list.
const SIZE_MAX: usize = 2_000;

/// How many runs and steps of a built program agreed with the reference interpreter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Exercised {
    /// The number of runs.
    pub runs: u64,
    /// The total number of steps in the runs.
    pub steps: u64,
}

/// Compares the processes that `install` returns with the reference interpreter of `deployment`, on
/// random runs. The deployment must be able to install its own processes. `system` has the types of
/// the messages. The budget is divided by `shares`, the number of such comparisons.
///
/// # Errors
/// If the configuration does not describe a system.
pub fn confirm_built<P: Process, S: Schema<Msg = P::Msg>>(
    deployment: &Deployment,
    system: &System,
    schema: &S,
    install: &dyn Fn(Loc) -> Result<Option<P>, Fault>,
    shares: u64,
) -> Outcome<Result<Exercised, Miscompilation>> {
    let first = deployment.messages(schema)?;
    let clients = deployment.clients(schema)?;
    let requests: Vec<_> = clients.into_iter().flat_map(|client| client.requests).collect();
    let locs: Vec<Loc> = deployment.config.places.iter().map(|place| place.loc).collect();
    let given = Given::new(&deployment.configuration);
    let values = Values { types: &system.types, given: &given, locs: &locs };
    let headers = deployment.headers();
    let outside = Outside { schema, system, headers: &headers, values, requests: &requests };
    let boots: Vec<_> = if deployment.config.boot {
        deployment.config.internal().map(|loc| (loc, schema.boot())).collect()
    } else {
        Vec::new()
    };
    let mut exercised = Exercised::default();
    let mut left = WORK / shares;
    while exercised.runs < RUNS_MAX && left > STEP_WORK {
        // Each run gets a new evaluator, because the previous one may have run out of fuel in a
        // constant and cached that as the constant's error.
        let reference = deployment.reference().map_err(other_error)?;
        let definition = Definition { reference, observed: [].into() };
        let processes = deployment.config.internal().map(|loc| (loc, install(loc))).collect();
        let fuel = left.min(WORK / shares / RUNS_MIN);
        let mut run = Run::new(&outside, exercised.runs, Fuel(fuel));
        if let Err(miscompilation) = run.execute(&definition, processes, &boots, &first) {
            return Ok(Err(miscompilation));
        }
        exercised.runs += 1;
        exercised.steps += run.steps;
        left -= fuel - run.fuel.0;
    }
    Ok(Ok(exercised))
}

/// Calls [`confirm_built`] for a program that is stepped over a pipe. This function is not generic,
/// so it is optimised with this crate.
///
/// # Errors
/// As [`confirm_built`].
pub fn confirm_remote(
    deployment: &Deployment,
    system: &System,
    remote: &Remote,
    shares: u64,
) -> Outcome<Result<Exercised, Miscompilation>> {
    confirm_built(deployment, system, &remote.schema(), &|loc| remote.at(loc), shares)
}

/// The source of the messages that no process has sent.
struct Outside<'a, S: Schema> {
    schema: &'a S,
    system: &'a System,
    /// The header of each message of the system.
    headers: &'a [Header],
    values: Values<'a>,
    /// The requests of the clients.
    requests: &'a [(Loc, S::Msg)],
}

impl<S: Schema> Outside<'_, S> {
    /// Generates a random message with one of `directions`. Returns `None` if no body of its type
    /// can be generated.
    fn random_message(&self, directions: &[Direction], rng: &mut Rng) -> Option<S::Msg> {
        let messages = self.system.messages.iter().zip(self.headers);
        let messages: Vec<_> = messages.filter(|it| directions.contains(&it.0.direction)).collect();
        let (message, header) = values::pick_random(&messages, rng)?;
        // A program that has exited rejects every message, and the caller reports that.
        self.schema.message(header, &self.values.random_value(&message.ty, rng)?).ok()
    }
}

/// A random run.
struct Run<'a, P: Process, S: Schema> {
    outside: &'a Outside<'a, S>,
    /// The directions of the messages that are generated at random.
    drawn: &'static [Direction],
    nodes: BTreeMap<Loc, Node<P>>,
    flights: Vec<Send<P::Msg>>,
    rng: Rng,
    fuel: Fuel,
    steps: u64,
}

/// A node of a run.
struct Node<P: Process> {
    both: Lockstep<P>,
    received: Vec<Msg>,
    offers: Vec<Send<P::Msg>>,
}

impl<'a, P: Process, S: Schema<Msg = P::Msg>> Run<'a, P, S> {
    fn new(outside: &'a Outside<'a, S>, seed: u64, fuel: Fuel) -> Self {
        let drawn: &[Direction] = match seed % RUNS_MIN {
            0 => &[],
            1 | 2 => &[Direction::Input],
            _ => &[Direction::Input, Direction::Internal],
        };
        let rng = Rng::new(seed);
        Self { outside, drawn, nodes: BTreeMap::new(), flights: Vec::new(), rng, fuel, steps: 0 }
    }

    /// Installs and boots the processes, and takes random steps until a limit is reached.
    fn execute(
        &mut self,
        definition: &Definition,
        processes: Vec<(Loc, Result<Option<P>, Fault>)>,
        boots: &[(Loc, P::Msg)],
        first: &[(Loc, P::Msg)],
    ) -> Result<(), Miscompilation> {
        for (loc, process) in processes {
            let differs = |difference| Miscompilation { loc, received: Vec::new(), difference };
            let process =
                process.map_err(|fault| differs(Difference::of_faults(Some(&fault), None)))?;
            let both = Lockstep::new(loc, process, definition).map_err(differs)?;
            let offers =
                both.compare_offers(self.outside.schema, &mut self.fuel).map_err(differs)?;
            self.nodes.insert(loc, Node { both, received: Vec::new(), offers });
        }
        self.put_in_flight(first.iter().cloned().map(|(to, msg)| Send { delay_ms: 0, to, msg }));
        let mut boots = boots.iter().cloned();
        for _ in 0..STEPS_MAX {
            let Some((loc, msg)) = boots.next().or_else(|| self.pick_delivery()) else { continue };
            if self.fuel.is_spent() || !self.compare_step(loc, msg)? {
                break;
            }
        }
        Ok(())
    }

    /// Picks the next message and its receiver at random: a client request, a generated message, an
    /// enabled action or a message in flight. Returns `None` if there is none of the chosen kind.
    fn pick_delivery(&mut self) -> Option<(Loc, P::Msg)> {
        let Self { outside, nodes, flights, rng, .. } = self;
        match rng.below(if flights.is_empty() { 3 } else { 16 }) {
            0 => values::pick_random(outside.requests, rng).cloned(),
            1 => {
                let to = **values::pick_random(&nodes.keys().collect::<Vec<_>>(), rng)?;
                Some((to, outside.random_message(self.drawn, rng)?))
            }
            2 | 3 => {
                let offers: Vec<_> = nodes.values().flat_map(|node| &node.offers).collect();
                values::pick_random(&offers, rng).map(|offer| (offer.to, offer.msg.clone()))
            }
            kind => {
                // Timers fire seldom, so that a protocol gets beyond its timeouts.
                let is_due = |at: &usize| flights[*at].delay_ms == 0 || kind == 4;
                let due: Vec<usize> = (0..flights.len()).filter(is_due).collect();
                let at = *values::pick_random(&due, rng)?;
                let is_duplicated = kind == 5;
                let flight = if is_duplicated { flights[at].clone() } else { flights.remove(at) };
                Some((flight.to, flight.msg))
            }
        }
    }

    /// Delivers `msg` to both engines at `loc` and compares the step. Returns whether the data is
    /// still small enough for further steps.
    fn compare_step(&mut self, loc: Loc, msg: P::Msg) -> Result<bool, Miscompilation> {
        let schema = self.outside.schema;
        let Some(node) = self.nodes.get_mut(&loc) else { return Ok(true) };
        node.received.push(message_content(schema, &msg));
        let differs = |difference: Difference| Miscompilation {
            loc,
            received: node.received.clone(),
            difference,
        };
        let sends = node.both.step(schema, msg, &mut self.fuel).map_err(differs)?;
        node.offers = node.both.compare_offers(schema, &mut self.fuel).map_err(differs)?;
        self.steps += u64::from(!self.fuel.is_spent());
        self.fuel.0 = self.fuel.0.saturating_sub(STEP_WORK);
        let state = node.both.compiled.iter().flat_map(Process::state);
        let bodies = sends.iter().map(|send| schema.body(&send.msg));
        let is_small = state
            .map(|(_, value)| value)
            .chain(bodies)
            .all(|it| count_nested_values(&it) <= SIZE_MAX);
        self.put_in_flight(sends.into_iter());
        Ok(is_small)
    }

    /// Puts `sends` in flight, dropping those that are not addressed to a node.
    fn put_in_flight(&mut self, sends: impl Iterator<Item = Send<P::Msg>>) {
        self.flights.extend(sends.filter(|send| self.nodes.contains_key(&send.to)));
    }
}

/// Counts `value` and all values nested in it.
fn count_nested_values(value: &Value) -> usize {
    let mut total = 1;
    value.each_inside(&mut |part| total += count_nested_values(part));
    total
}
