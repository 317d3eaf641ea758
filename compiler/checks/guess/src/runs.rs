//! Random runs of the interpreter, with the network that a proof assumes: any input may arrive at
//! any time, and a message that was sent may arrive any number of times.
//!
//! Each run has its own weights for the kinds of message, so that some runs have no timeouts and
//! others many (A. Groce and others, 2012, "Swarm testing").

use evc_hir::{Direction, Hir, Selection};
use evc_interp::{Machine, Message, Program};
use evc_lower::observe::Observation;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Loc, Process, Send, Value};
use evc_spec::Analysis;

use crate::generator::{NODE_COUNT, node};
use crate::instance::{self, Instance};
use crate::probes::Probes;
use crate::symbols::Vocabulary;

/// The number of instances. Each has its own copy of the specification, which takes megabytes.
const INSTANCES: usize = 64;
const RUNS_OF_INSTANCE: usize = 28;

/// The number of steps with an effect after which a run ends, and the number of all its steps.
const EFFECTS_MAX: usize = 40;
const STEPS_MAX: usize = 200;

/// The factor by which a message that has not arrived yet is preferred. Such messages lead deep
/// into a protocol.
const FIRST_ARRIVAL: u64 = 4;

/// The instances, and their runs.
pub(crate) struct Runs {
    pub(crate) instances: Vec<Instance>,
    pub(crate) all: Vec<Run>,
}

/// A run, as its steps that have an effect.
pub(crate) struct Run {
    /// The index of its instance.
    pub(crate) instance: usize,
    /// The effects of each step. The first step is the boot of all nodes.
    pub(crate) steps: Vec<Vec<Effect>>,
}

/// A change that lemmas can speak of.
#[derive(Clone, PartialEq)]
pub(crate) enum Effect {
    /// The state class with an index has a new value at the node with an index.
    State { class: usize, node: usize, value: Value },
    /// The message with an index is sent with this body for the first time.
    Sent { message: usize, to: Loc, body: Value },
    /// The observed class with an index has this value for the first time.
    Observed { class: usize, at: Loc, value: Value },
}

/// Makes the runs. Returns `None` if the specification cannot run, or no instance is found.
pub(crate) fn simulate(plain: &Analysis, vocabulary: &Vocabulary, probes: &Probes) -> Option<Runs> {
    let generators: Vec<_> =
        vocabulary.parameters.iter().map(Option::as_ref).collect::<Option<_>>()?;
    let classes = vocabulary.states.iter().map(|state| &state.expr).chain(&vocabulary.observed);
    let observe = |class| Observation { class, before: false, selection: &Selection::Whole };
    let system = evc_spec::lower_observed(plain, &Vec::from_iter(classes.map(observe))).ok()?;
    let rng = &mut Rng::new(0);
    let mut runs = Runs { instances: Vec::new(), all: Vec::new() };
    for _ in 0..INSTANCES {
        let Some(instance) = instance::draw(&probes.analysis, &generators, rng) else { continue };
        let Ok(program) = Program::new(&system, instance.values.clone(), &plain.sources) else {
            continue;
        };
        for _ in 0..RUNS_OF_INSTANCE {
            let network = Network::boot(&plain.hir, vocabulary, &instance, &program);
            let steps = network.map(|network| network.run(rng));
            runs.all.extend(steps.map(|steps| Run { instance: runs.instances.len(), steps }));
        }
        runs.instances.push(instance);
    }
    (!runs.all.is_empty()).then_some(runs)
}

/// The state of a run.
struct Network<'n> {
    hir: &'n Hir,
    vocabulary: &'n Vocabulary,
    instance: &'n Instance,
    machines: Vec<Machine>,
    /// The value of each state class at each node.
    states: Vec<[Option<Value>; NODE_COUNT]>,
    /// The messages to nodes that have not arrived yet, and those that have, by their receivers.
    pending: Vec<(usize, Message)>,
    arrived: Vec<(usize, Message)>,
    steps: Vec<Vec<Effect>>,
}

/// A step that a run can take.
enum Move {
    /// The pending message with this index arrives.
    Arrival(usize),
    Repetition,
    /// The input with this index in the vocabulary arrives.
    Input(usize),
    Action(usize, Message),
}

impl<'n> Network<'n> {
    /// Boots all nodes. Returns `None` if one has a fault.
    fn boot(
        hir: &'n Hir,
        vocabulary: &'n Vocabulary,
        instance: &'n Instance,
        program: &Program,
    ) -> Option<Self> {
        let machines = (0..NODE_COUNT).map(|index| program.at(node(index)).ok().flatten());
        let mut network = Self {
            hir,
            vocabulary,
            instance,
            machines: machines.collect::<Option<_>>()?,
            states: vec![Default::default(); vocabulary.states.len()],
            pending: Vec::new(),
            arrived: Vec::new(),
            steps: Vec::new(),
        };
        let boot = Message { index: None, body: Value::Unit, authentic: false };
        let effects = (0..NODE_COUNT).map(|index| network.deliver(index, boot.clone()));
        network.steps = vec![effects.collect::<Option<Vec<_>>>()?.concat()];
        Some(network)
    }

    fn run(mut self, rng: &mut Rng) -> Vec<Vec<Effect>> {
        let variety = rng.next_u64();
        let mut draw_weight = || [1, 4, 16, 16, 16, 64][rng.below(6) as usize];
        let weights: Vec<u64> = self.hir.messages.iter().map(|_| draw_weight()).collect();
        let repetition = draw_weight();
        for _ in 0..STEPS_MAX {
            let moves = self.weighted_moves(&weights, repetition);
            let total: u64 = moves.iter().map(|(_, weight)| weight).sum();
            if total == 0 || self.steps.len() > EFFECTS_MAX {
                break;
            }
            let mut left = rng.below(total);
            let mut chosen = moves.into_iter().skip_while(|(_, weight)| {
                let is_passed = left >= *weight;
                left -= if is_passed { *weight } else { 0 };
                is_passed
            });
            let (chosen, _) = chosen.next().expect("the weights add up to the total");
            let (receiver, message) = self.prepare(chosen, variety, rng);
            // A step with a fault has no effect.
            let effects = self.deliver(receiver, message);
            self.steps.extend(effects.filter(|effects| !effects.is_empty()));
        }
        self.steps
    }

    fn weighted_moves(&self, weights: &[u64], repetition: u64) -> Vec<(Move, u64)> {
        let weight = |message: &Message| weights[message.index.expect("it is no boot") as usize];
        let mut moves = Vec::new();
        for (index, (_, message)) in self.pending.iter().enumerate() {
            moves.push((Move::Arrival(index), FIRST_ARRIVAL * weight(message)));
        }
        moves.extend((!self.arrived.is_empty()).then_some((Move::Repetition, repetition)));
        for (index, (message, _)) in self.vocabulary.inputs.iter().enumerate() {
            moves.push((Move::Input(index), NODE_COUNT as u64 * weights[message.0 as usize]));
        }
        for (index, machine) in self.machines.iter().enumerate() {
            let mut offers = Effects::new();
            if machine.offer(&mut offers).is_ok() {
                let weighted = |Send { msg, .. }| (weight(&msg), Move::Action(index, msg));
                moves.extend(offers.drain().map(weighted).map(|(weight, own)| (own, weight)));
            }
        }
        moves
    }

    /// Returns the receiver and the message of a move.
    fn prepare(&mut self, chosen: Move, variety: u64, rng: &mut Rng) -> (usize, Message) {
        match chosen {
            Move::Arrival(index) => {
                let arrival = self.pending.swap_remove(index);
                self.arrived.push(arrival.clone());
                arrival
            }
            Move::Repetition => self.arrived[rng.below(self.arrived.len() as u64) as usize].clone(),
            Move::Input(index) => {
                let (message, generator) = &self.vocabulary.inputs[index];
                let body = generator.draw(variety, rng);
                let receiver = rng.below(NODE_COUNT as u64) as usize;
                (receiver, Message { index: Some(message.0), body, authentic: false })
            }
            Move::Action(receiver, message) => (receiver, message),
        }
    }

    /// Gives a message to a node, and returns the effects that are new.
    fn deliver(&mut self, receiver: usize, message: Message) -> Option<Vec<Effect>> {
        let mut sends = Effects::new();
        self.machines[receiver].step(message, &mut sends).ok()?;
        let mut effects = Vec::new();
        for Send { to, msg, .. } in sends.drain() {
            let index = msg.index.expect("no process sends a boot") as usize;
            // The observations follow the declared messages, with those of the states first.
            let effect = match index.checked_sub(self.hir.messages.len()) {
                None => Effect::Sent { message: index, to, body: msg.body.clone() },
                Some(class) if class < self.states.len() => {
                    effects.extend(self.update_state(class, receiver, msg.body));
                    continue;
                }
                Some(class) => {
                    let class = class - self.states.len();
                    Effect::Observed { class, at: node(receiver), value: msg.body.clone() }
                }
            };
            if effects.contains(&effect) || self.steps.iter().any(|step| step.contains(&effect)) {
                continue;
            }
            effects.push(effect);
            let declared = self.hir.messages.get(index);
            if declared.is_some_and(|declared| declared.direction != Direction::Output) {
                let receiver = (0..NODE_COUNT).find(|index| node(*index) == to);
                self.pending.extend(receiver.map(|receiver| (receiver, msg)));
            }
        }
        Some(effects)
    }

    /// Notes the value of a state class at a node. Returns the effect, if lemmas can see a change.
    fn update_state(&mut self, class: usize, at: usize, value: Value) -> Option<Effect> {
        let only_node = self.vocabulary.states[class].only_node;
        let is_seen = only_node
            .is_none_or(|param| self.instance.values[param.0 as usize] == Value::Loc(node(at)));
        let known = &mut self.states[class][at];
        if !is_seen || known.as_ref() == Some(&value) {
            return None;
        }
        *known = Some(value.clone());
        Some(Effect::State { class, node: at, value })
    }
}
