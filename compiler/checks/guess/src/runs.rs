//! Random runs of the interpreter, with the network that a proof assumes: any input may arrive at
//! any time, and a message that was sent may arrive any number of times.
//!
//! Each run has its own weights for the kinds of message, so that some runs have no timeouts and
//! others many (A. Groce and others, 2012, "Swarm testing").

use evc_hir::{Direction, Hir, Selection};
use evc_interp::{Machine, Message, Program};
use evc_lower::observe::Observation;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, FaultKind, Loc, Process, Send, Value};
use evc_spec::Analysis;

use crate::generator::{NODE_COUNT, node_location};
use crate::instance::{self, Instance};
use crate::probes::Probes;
use crate::symbols::Vocabulary;

/// The number of instances. Each has its own copy of the specification, which takes megabytes.
const INSTANCES: usize = 64;
const RUNS_OF_INSTANCE: usize = 28;

/// A run ends after `EFFECTS_MAX` steps with an effect, or after `STEPS_MAX` steps in total.
const EFFECTS_MAX: usize = 40;
const STEPS_MAX: usize = 200;

/// The extra weight factor for a message that has not arrived yet. Such messages lead deep into a
/// protocol.
const FIRST_ARRIVAL: u64 = 4;

/// A run ends if a state or a message has more parts than this. A list that doubles at each step
/// would otherwise fill the memory.
const PARTS_MAX: usize = 200;

/// No further runs are made after this many steps have diverged. Each such step takes as long as
/// many runs.
const DIVERGENCES_MAX: usize = 100;

/// The instances, and their runs.
pub(crate) struct Runs {
    pub(crate) instances: Vec<Instance>,
    pub(crate) all: Vec<Run>,
}

/// A run, recorded as the list of its steps that have an effect.
pub(crate) struct Run {
    /// The index of the instance whose parameter values the run uses.
    pub(crate) instance: usize,
    /// The effects of each step. The first step is the boot of all nodes.
    pub(crate) steps: Vec<Vec<Effect>>,
}

/// A change that lemmas can refer to.
#[derive(Clone, PartialEq)]
pub(crate) enum Effect {
    /// The state class `class` has a new value at the node `node`. Both are indices.
    State { class: usize, node: usize, value: Value },
    /// The message with the index `message` is sent to `to` with this body for the first time.
    Sent { message: usize, to: Loc, body: Value },
    /// The observed class with the index `class` produces this value at `at` for the first time.
    Observed { class: usize, at: Loc, value: Value },
}

/// Generates random instances, and simulates runs of each. Returns `None` if the specification
/// cannot run, or no instance is found.
pub(crate) fn simulate_runs(
    plain: &Analysis,
    vocabulary: &Vocabulary,
    probes: &Probes,
) -> Option<Runs> {
    let generators: Vec<_> =
        vocabulary.parameters.iter().map(Option::as_ref).collect::<Option<_>>()?;
    let classes = vocabulary.states.iter().map(|state| &state.expr).chain(&vocabulary.observed);
    let observe = |class| Observation { class, before: false, selection: &Selection::Whole };
    let system = evc_spec::lower_observed(plain, &Vec::from_iter(classes.map(observe))).ok()?;
    let rng = &mut Rng::new(0);
    let mut runs = Runs { instances: Vec::new(), all: Vec::new() };
    let mut divergences = 0;
    for instance in instance::generate_instances(&probes.analysis, &generators, INSTANCES, rng) {
        let Ok(program) = Program::new(&system, instance.values.clone(), &plain.sources) else {
            continue;
        };
        for _ in 0..RUNS_OF_INSTANCE {
            if divergences >= DIVERGENCES_MAX {
                break;
            }
            let mut network = Network::new(&plain.hir, vocabulary, &instance);
            let end = network.boot(&program).and_then(|()| network.take_random_steps(rng));
            divergences += usize::from(end == Err(Failure::Divergence));
            if !network.steps.is_empty() {
                runs.all.push(Run { instance: runs.instances.len(), steps: network.steps });
            }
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
    /// The messages in flight (`pending`) and those already delivered (`arrived`), each with the
    /// index of its receiver.
    pending: Vec<(usize, Message)>,
    arrived: Vec<(usize, Message)>,
    steps: Vec<Vec<Effect>>,
}

/// The reason why a step has no effects.
#[derive(PartialEq, Eq)]
enum Failure {
    /// The step has a run-time error that costs little time, such as a division by zero.
    Fault,
    /// A recursion has reached its limit.
    Divergence,
    /// A value has become too large.
    Growth,
}

impl From<Fault> for Failure {
    fn from(fault: Fault) -> Self {
        if fault.kind == FaultKind::TooDeep { Self::Divergence } else { Self::Fault }
    }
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
    fn new(hir: &'n Hir, vocabulary: &'n Vocabulary, instance: &'n Instance) -> Self {
        Self {
            hir,
            vocabulary,
            instance,
            machines: Vec::new(),
            states: vec![Default::default(); vocabulary.states.len()],
            pending: Vec::new(),
            arrived: Vec::new(),
            steps: Vec::new(),
        }
    }

    /// Boots all nodes, as the first step.
    fn boot(&mut self, program: &Program) -> Result<(), Failure> {
        let mut effects = Vec::new();
        for index in 0..NODE_COUNT {
            self.machines.push(program.at(node_location(index))?.ok_or(Failure::Fault)?);
            let boot = Message { index: None, body: Value::Unit, authentic: false };
            effects.extend(self.deliver(index, boot)?);
        }
        self.steps.push(effects);
        Ok(())
    }

    /// Takes random steps until the run reaches its limit. After a failure, the steps taken so far
    /// are still a valid run.
    fn take_random_steps(&mut self, rng: &mut Rng) -> Result<(), Failure> {
        let variety = rng.next_u64();
        let mut draw_weight = || [1, 4, 16, 16, 16, 64][rng.below(6) as usize];
        let weights: Vec<u64> = self.hir.messages.iter().map(|_| draw_weight()).collect();
        let repetition = draw_weight();
        for _ in 0..STEPS_MAX {
            let moves = self.weighted_moves(&weights, repetition)?;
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
            let (receiver, message) = self.prepare_move(chosen, variety, rng);
            match self.deliver(receiver, message) {
                Ok(effects) => self.steps.extend((!effects.is_empty()).then_some(effects)),
                // A step that fails at run time has no effect.
                Err(Failure::Fault) => {}
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    }

    /// Returns all possible moves with their weights. `weights` has a weight for each kind of
    /// message, and `repetition` is the weight of delivering a message again.
    fn weighted_moves(
        &self,
        weights: &[u64],
        repetition: u64,
    ) -> Result<Vec<(Move, u64)>, Failure> {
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
            match machine.offer(&mut offers).map_err(Failure::from) {
                Ok(()) => {}
                Err(Failure::Fault) => continue,
                Err(failure) => return Err(failure),
            }
            for Send { msg, .. } in offers.drain() {
                let weight = weight(&msg);
                moves.push((Move::Action(index, msg), weight));
            }
        }
        Ok(moves)
    }

    /// Returns the receiver and the message for the move `chosen`. It marks a pending message as
    /// arrived, and generates the body of an input.
    fn prepare_move(&mut self, chosen: Move, variety: u64, rng: &mut Rng) -> (usize, Message) {
        match chosen {
            Move::Arrival(index) => {
                let arrival = self.pending.swap_remove(index);
                self.arrived.push(arrival.clone());
                arrival
            }
            Move::Repetition => self.arrived[rng.below(self.arrived.len() as u64) as usize].clone(),
            Move::Input(index) => {
                let (message, generator) = &self.vocabulary.inputs[index];
                let body = generator.generate(variety, rng);
                let receiver = rng.below(NODE_COUNT as u64) as usize;
                (receiver, Message { index: Some(message.0), body, authentic: false })
            }
            Move::Action(receiver, message) => (receiver, message),
        }
    }

    /// Delivers `message` to the node `receiver`, and returns the effects that are new in this run.
    fn deliver(&mut self, receiver: usize, message: Message) -> Result<Vec<Effect>, Failure> {
        let mut sends = Effects::new();
        self.machines[receiver].step(message, &mut sends)?;
        let mut effects = Vec::new();
        for Send { to, msg, .. } in sends.drain() {
            if count_parts(&msg.body) > PARTS_MAX {
                return Err(Failure::Growth);
            }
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
                    Effect::Observed { class, at: node_location(receiver), value: msg.body.clone() }
                }
            };
            if effects.contains(&effect) || self.steps.iter().any(|step| step.contains(&effect)) {
                continue;
            }
            effects.push(effect);
            let declared = self.hir.messages.get(index);
            if declared.is_some_and(|declared| declared.direction != Direction::Output) {
                let receiver = (0..NODE_COUNT).find(|index| node_location(*index) == to);
                self.pending.extend(receiver.map(|receiver| (receiver, msg)));
            }
        }
        Ok(effects)
    }

    /// Stores `value` as the state of `class` at the node `at`. Returns the effect if this is a
    /// change that lemmas can see.
    fn update_state(&mut self, class: usize, at: usize, value: Value) -> Option<Effect> {
        let only_node = self.vocabulary.states[class].only_node;
        let is_seen = only_node.is_none_or(|param| {
            self.instance.values[param.0 as usize] == Value::Loc(node_location(at))
        });
        let known = &mut self.states[class][at];
        if !is_seen || known.as_ref() == Some(&value) {
            return None;
        }
        *known = Some(value.clone());
        Some(Effect::State { class, node: at, value })
    }
}

/// Counts a value and all values inside it. Each character of a string is a part, too.
fn count_parts(value: &Value) -> usize {
    let mut count = if let Value::Str(text) = value { 1 + text.len() } else { 1 };
    value.each_inside(&mut |part| count += count_parts(part));
    count
}
