//! Random runs of the interpreter, with one liar.

use std::collections::BTreeMap;

use evc_deployment::Deployment;
use evc_hir::Direction;
use evc_interp::{Machine, Message, Program};
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Loc, Process, Signed, Value};

use crate::model::values::random_index;

/// A message with its destination.
pub(super) type Letter = (Loc, Message);

/// A step of a node that does not lie.
pub(super) struct Step {
    pub(super) loc: Loc,
    pub(super) message: Message,
    pub(super) is_lie: bool,
    pub(super) sent: Vec<Letter>,
}

/// A node that lies.
#[derive(Clone, Copy)]
pub(super) struct Liar {
    pub(super) name: &'static str,
    /// Whether it sends only forgeries. The others replace such a primary.
    pub(super) is_silent: bool,
}

struct Node {
    machine: Machine,
    offers: Vec<Letter>,
}

/// A run. Its liar follows the protocol or is silent, and also forges earlier messages.
pub(super) struct Run<'d> {
    deployment: &'d Deployment,
    liar: Option<Loc>,
    is_silent: bool,
    nodes: BTreeMap<Loc, Node>,
    /// The boot messages, which come first: the theory sends the values of `Output` in their steps.
    boots: Vec<Letter>,
    /// The messages in flight, each with its weight. A delayed one has less.
    flight: Vec<(Letter, usize)>,
    /// The internal messages that were sent.
    heard: Vec<Letter>,
    /// A factor for the weight of each kind of action. Some are rare in each run, so that others
    /// get far (Groce et al. 2012, "Swarm testing").
    eagerness: Vec<usize>,
}

/// The weight of a message without a delay. An action has at most a tenth of it.
const PROMPT: usize = 200;

impl Node {
    fn new(machine: Machine) -> Self {
        let mut offered = Effects::new();
        machine.offer(&mut offered).expect("no offer faults");
        Self { offers: offered.drain().map(|it| (it.to, it.msg)).collect(), machine }
    }
}

impl<'d> Run<'d> {
    pub(super) fn new(
        deployment: &'d Deployment,
        program: &Program,
        liar: Option<Liar>,
        rng: &mut Rng,
    ) -> Self {
        let node = |loc| Some((loc, Node::new(program.at(loc).expect("no first state faults")?)));
        let nodes: BTreeMap<Loc, Node> = deployment.config.internal().filter_map(node).collect();
        let boot = Message { index: None, body: Value::Unit, authentic: false };
        let inputs = deployment.inputs(&program.schema()).expect("the messages fit");
        let flight = inputs.into_iter().map(|input| (input, 5)).collect();
        let boots = nodes.keys().map(|loc| (*loc, boot.clone())).collect();
        let messages = deployment.analysis.hir.messages.iter();
        let eagerness = messages.map(|_| [1, 4, 20][random_index(rng, 3)]).collect();
        let is_silent = liar.is_some_and(|liar| liar.is_silent);
        let liar = liar.map(|liar| Loc::new(liar.name));
        Self { deployment, liar, is_silent, nodes, boots, flight, heard: Vec::new(), eagerness }
    }

    /// The next step of a node that does not lie. It leaves out the steps that fault.
    pub(super) fn step(&mut self, rng: &mut Rng) -> Step {
        loop {
            let may_lie = self.liar.is_some() && self.boots.is_empty() && !self.heard.is_empty();
            let is_lie = may_lie && random_index(rng, 8) == 0;
            let (loc, message) = if is_lie { self.lie(rng) } else { self.next(rng) };
            let Some(node) = self.nodes.get_mut(&loc) else { continue };
            let mut effects = Effects::new();
            if node.machine.step(message.clone(), &mut effects).is_err() {
                continue;
            }
            *node = Node::new(node.machine.clone());
            if self.is_silent && Some(loc) == self.liar {
                continue;
            }
            let mut sent = Vec::new();
            for send in effects.drain() {
                let letter = (send.to, send.msg);
                let declared = &self.deployment.analysis.hir.messages[kind(&letter)];
                if declared.direction == Direction::Internal {
                    self.heard.push(letter.clone());
                }
                if declared.direction != Direction::Output {
                    self.flight.push((letter.clone(), if send.delay_ms == 0 { PROMPT } else { 4 }));
                }
                sent.push(letter);
            }
            if Some(loc) != self.liar {
                return Step { loc, message, is_lie, sent };
            }
        }
    }

    /// A message in flight, an action, or a copy of an earlier message.
    fn next(&mut self, rng: &mut Rng) -> Letter {
        if let Some(boot) = self.boots.pop() {
            return boot;
        }
        let offers = self.nodes.values().flat_map(|node| &node.offers);
        let offers = offers.map(|offer| (offer, self.eagerness[kind(offer)]));
        let copy = self.heard.get(random_index(rng, self.heard.len().max(1))).map(|old| (old, 10));
        let flight = self.flight.iter().map(|(letter, weight)| (letter, *weight));
        let all: Vec<(&Letter, usize)> = flight.chain(offers).chain(copy).collect();
        let mut rest = random_index(rng, all.iter().map(|(_, weight)| weight).sum());
        let mut at = 0;
        while rest >= all[at].1 {
            rest -= all[at].1;
            at += 1;
        }
        let letter = all[at].0.clone();
        if at < self.flight.len() {
            self.flight.swap_remove(at);
        }
        letter
    }

    /// A forgery of one of the latest messages, for any node.
    fn lie(&self, rng: &mut Rng) -> Letter {
        let (_, message) =
            &self.heard[self.heard.len() - 1 - random_index(rng, self.heard.len().min(30))];
        let to = *self.nodes.keys().nth(random_index(rng, self.nodes.len())).unwrap();
        (to, Message { body: forged(&message.body, self.liar.unwrap(), rng), ..message.clone() })
    }
}

fn kind((_, message): &Letter) -> usize {
    message.index.expect("no process sends the boot message") as usize
}

/// A value with other numbers, and without some entries. The liar signs each part that it changes.
fn forged(value: &Value, liar: Loc, rng: &mut Rng) -> Value {
    let mut all =
        |parts: &[Value]| parts.iter().map(|it| forged(it, liar, rng)).collect::<Vec<_>>();
    match value {
        Value::Tuple(parts) => Value::tuple(all(parts)),
        Value::List(parts) => Value::list(all(parts)),
        Value::Record(record) => record.fields().with(all(record.values())),
        Value::Int(number) => Value::Int(number + [-1, 0, 0, 0, 1][random_index(rng, 5)]),
        Value::Inl(inner) => Value::Inl(forged(inner, liar, rng).into()),
        Value::Signed(signed) if *signed.signer() == liar || random_index(rng, 3) > 0 => {
            Value::Signed(Signed::new(liar, forged(signed.content(), liar, rng)))
        }
        Value::Map(map) => {
            let entry = |(key, value): (&Value, &Value)| match random_index(rng, 6) {
                0 => None,
                1 => Some((forged(key, liar, rng), forged(value, liar, rng))),
                _ => Some((key.clone(), value.clone())),
            };
            Value::Map(map.iter().filter_map(entry).collect())
        }
        _ => value.clone(),
    }
}
