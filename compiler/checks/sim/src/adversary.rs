//! Nodes that lie, in simulated runs.
//!
//! A *liar* sends any message that it can make, if the message affects the receiving node. A *twin*
//! runs its process twice, with one name and one key. Each copy gets some of the node's messages,
//! so the copies may contradict each other. The other nodes cannot distinguish twins from liars,
//! and neither does a trace: it contains the messages that twins and liars sent.

use std::sync::Arc;

use evc_deployment::Deployment;
use evc_ir::System;
use evc_liars::simulated::{Knowledge, Lie, Lies, answers};
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Step, World};
use evc_runtime::value::Msg;
use evc_runtime::{Effects, Fixed, Loc, Process, Schema};

use crate::error::Outcome;
use crate::liars::twins;
use crate::settings::Settings;

/// How many lies are tried to find one that affects its receiver, while the other nodes go on.
const TRIES: usize = 20;

/// The behaviour of liars and twins in every run.
#[derive(Debug)]
pub struct Scheme {
    /// The twins.
    pub twins: Vec<Loc>,
    /// The messages that the other liars can send.
    lies: Fixed<Lies>,
    /// The greatest number of lies in a run.
    lies_max: u64,
    /// Whether nodes boot.
    boots: bool,
    /// The first messages to twins.
    first: Vec<(Loc, Msg)>,
}

impl Scheme {
    /// The behaviour of the liars of a deployment with that lowered specification.
    pub fn new(
        settings: &Settings,
        deployment: &Deployment,
        system: &System,
    ) -> Outcome<Arc<Self>> {
        let honest = deployment.without_liars();
        let twins = twins(settings, &honest)?;
        let tellers = deployment.liars.iter().copied().filter(|liar| !twins.contains(liar));
        let lies = Lies::new(deployment, system, &tellers.collect::<Vec<_>>())?;
        let schema = deployment.program(system)?.schema();
        let msg = |msg| Msg {
            header: schema.header(&msg).clone(),
            body: schema.body(&msg),
            authentic: schema.authentic(&msg),
        };
        let first = honest.inputs(&schema)?.into_iter();
        let first = first.filter(|(to, _)| twins.contains(to)).map(|(to, input)| (to, msg(input)));
        let first = first.collect();
        Ok(Arc::new(Self {
            twins,
            lies,
            lies_max: settings.lies,
            boots: honest.config.boot,
            first,
        }))
    }
}

/// One of the two copies of a node.
struct Twin<P: Process> {
    at: Loc,
    process: P,
    /// The messages that it has not handled.
    inbox: Vec<P::Msg>,
}

/// The liars and twins of a run.
pub struct Adversary<P: Process> {
    scheme: Arc<Scheme>,
    rng: Rng,
    /// The number of lies so far.
    told: u64,
    knowledge: Knowledge,
    twins: Vec<Twin<P>>,
    /// The messages that twins have sent, each with its sender and its destination.
    outbox: Vec<(Loc, Loc, P::Msg)>,
}

impl<P: Process> Adversary<P> {
    /// The liars and twins at the beginning of a run. `twins` are the processes of the latter.
    pub fn new(
        scheme: &Arc<Scheme>,
        seed: u64,
        schema: &impl Schema<Msg = P::Msg>,
        twins: impl Iterator<Item = (Loc, P)>,
    ) -> Self {
        let boot: Vec<_> = scheme.boots.then(|| schema.boot()).into_iter().collect();
        let both = twins.flat_map(|(at, process)| {
            let twin = Twin { at, process, inbox: boot.clone() };
            [Twin { process: twin.process.clone(), inbox: twin.inbox.clone(), at }, twin]
        });
        let mut adversary = Self {
            scheme: Arc::clone(scheme),
            // Otherwise liars would draw the same numbers as the network.
            rng: Rng::new(!seed),
            told: 0,
            knowledge: Knowledge::new(&scheme.lies),
            twins: both.collect(),
            outbox: Vec::new(),
        };
        for (to, msg) in &scheme.first {
            adversary.receive(*to, msg, schema);
        }
        adversary
    }

    /// The next step of the world, which may be a lie.
    pub fn step<S: Schema<Msg = P::Msg>>(&mut self, world: &mut World<P, S>) -> Option<Step> {
        let is_turn = !world.boots() && !world.has_due_deadline() && self.rng.below(2) == 0;
        let lie = if is_turn { self.lie(world) } else { None };
        let step = lie.or_else(|| world.step());
        // The run only ends when no lie changes any process.
        let step = step.or_else(|| self.lie(world)).or_else(|| self.last_lie(world))?;
        if let Step::Event(record) = &step {
            // Clients sign, too.
            self.knowledge.learn(&record.header, &record.value);
            record.sends.iter().for_each(|send| self.knowledge.learn(&send.header, &send.value));
            for send in record.sends.iter().filter(|send| send.external) {
                let header = send.header.clone();
                let body = send.value.clone();
                self.receive(
                    send.to,
                    &Msg { header, body, authentic: send.signed },
                    world.schema(),
                );
            }
        }
        Some(step)
    }

    /// Gives a message to one copy of a node, or to both.
    fn receive(&mut self, to: Loc, msg: &Msg, schema: &impl Schema<Msg = P::Msg>) {
        let share = self.rng.below(3);
        let copies = self.twins.iter_mut().filter(|twin| twin.at == to).enumerate();
        for (_, twin) in copies.filter(|(copy, _)| share != *copy as u64) {
            let message = schema.message(&msg.header, &msg.body);
            let message = message.expect("all nodes have the same messages");
            twin.inbox.push(schema.mark(message, msg.authentic));
        }
    }

    /// Sends something, if there is anything that affects its receiver.
    fn lie<S: Schema<Msg = P::Msg>>(&mut self, world: &mut World<P, S>) -> Option<Step> {
        self.run_twins();
        // A message to a client or another liar is no event of a node.
        let nodes = world.nodes();
        self.outbox.retain(|(_, to, _)| nodes.iter().any(|(node, _)| node == to));
        if !self.outbox.is_empty() {
            let next = self.rng.below(self.outbox.len() as u64) as usize;
            let (by, to, msg) = self.outbox.swap_remove(next);
            return world.lie(by, to, msg).ok();
        }
        if self.told == self.scheme.lies_max {
            return None;
        }
        let lies = std::iter::repeat_with(|| self.knowledge.any(&mut self.rng)).take(TRIES);
        let lies = lies.map_while(|lie| lie);
        let (by, to, msg) = first(world, lies, |effect| effect != Effect::Nothing)?;
        self.told += 1;
        world.lie(by, to, msg).ok()
    }

    /// Tries all lies, and tells one that changes its receiver. Others could be repeated forever.
    fn last_lie<S: Schema<Msg = P::Msg>>(&mut self, world: &mut World<P, S>) -> Option<Step> {
        if self.told == self.scheme.lies_max {
            return None;
        }
        let lies = self.knowledge.all(&mut self.rng);
        let (by, to, msg) = first(world, lies, |effect| effect == Effect::Change)?;
        self.told += 1;
        world.lie(by, to, msg).ok()
    }

    /// Lets twins handle what they have received.
    fn run_twins(&mut self) {
        for twin in &mut self.twins {
            if twin.inbox.is_empty() {
                continue;
            }
            // The boot message comes first.
            let msg = twin.inbox.remove(0);
            for send in answers(&mut twin.process, msg) {
                match send.to == twin.at {
                    true => twin.inbox.push(send.msg),
                    false => self.outbox.push((twin.at, send.to, send.msg)),
                }
            }
        }
    }
}

/// The first lie whose effect on its receiver satisfies `is_wanted`: the liar, the receiver and the
/// message.
fn first<'l, P: Process, S: Schema<Msg = P::Msg>>(
    world: &World<P, S>,
    mut lies: impl Iterator<Item = &'l Lie>,
    is_wanted: impl Fn(Effect) -> bool,
) -> Option<(Loc, Loc, P::Msg)> {
    lies.find_map(|Lie { by, to, msg, .. }| {
        let message = world.schema().message(&msg.header, &msg.body);
        let message = message.expect("lies are messages of the specification");
        let message = world.schema().mark(message, msg.authentic);
        is_wanted(effect(world, *to, &message)).then_some((*by, *to, message))
    })
}

/// The effect of a message on its receiver.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    Nothing,
    /// The receiver only answers.
    Answer,
    /// The receiver changes its state, or faults.
    Change,
}

fn effect<P: Process, S: Schema<Msg = P::Msg>>(
    world: &World<P, S>,
    to: Loc,
    msg: &P::Msg,
) -> Effect {
    let Some(before) = world.process(to).filter(|process| !process.halted()) else {
        return Effect::Nothing;
    };
    let mut after = before.clone();
    let mut fx = Effects::new();
    if after.step(msg.clone(), &mut fx).is_err() || after != *before {
        Effect::Change
    } else if fx.sends().is_empty() {
        Effect::Nothing
    } else {
        Effect::Answer
    }
}
