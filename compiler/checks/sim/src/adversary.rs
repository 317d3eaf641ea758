//! Byzantine nodes in simulated runs.
//!
//! A *liar* sends any message that it can construct, if the message affects the receiving node. A
//! *twin* runs its process twice, with one name and one key. Each copy receives some of the node's
//! messages, so the copies may contradict each other. Neither the other nodes nor a trace can
//! distinguish twins from liars: a trace contains only the messages that they sent.

use std::sync::Arc;

use evc_deployment::Deployment;
use evc_ir::System;
use evc_liars::simulated::{Knowledge, Lie, Lies, step_and_collect_sends};
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Step, World};
use evc_runtime::value::Msg;
use evc_runtime::{Effects, Fixed, Loc, Process, Schema};

use crate::error::Outcome;
use crate::liars::twin_nodes;
use crate::settings::Settings;

/// The number of random Byzantine messages that are tried to find one that affects its receiver,
/// while the other nodes can still take steps.
const TRIES: usize = 20;

/// The behaviour of the Byzantine nodes, which is the same in every run.
#[derive(Debug)]
pub struct Scheme {
    /// The Byzantine nodes that run two copies of their process.
    pub twins: Vec<Loc>,
    /// The messages that the other Byzantine nodes can send.
    lies: Fixed<Lies>,
    /// The maximum number of arbitrary Byzantine messages in a run.
    lies_max: u64,
    /// Whether nodes boot.
    boots: bool,
    /// The initial messages that are addressed to twins.
    first: Vec<(Loc, Msg)>,
}

impl Scheme {
    /// Prepares the behaviour of the Byzantine nodes of `deployment`, whose lowered specification
    /// is `system`.
    pub fn new(
        settings: &Settings,
        deployment: &Deployment,
        system: &System,
    ) -> Outcome<Arc<Self>> {
        let honest = deployment.without_liars();
        let twins = twin_nodes(settings, &honest)?;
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
    /// The messages that this copy has received but not yet handled.
    inbox: Vec<P::Msg>,
}

/// The state of the Byzantine nodes during a run.
pub struct Adversary<P: Process> {
    scheme: Arc<Scheme>,
    rng: Rng,
    /// The number of arbitrary Byzantine messages sent so far.
    told: u64,
    knowledge: Knowledge,
    twins: Vec<Twin<P>>,
    /// The messages that twins have sent, each with its sender and its destination.
    outbox: Vec<(Loc, Loc, P::Msg)>,
}

impl<P: Process> Adversary<P> {
    /// Creates the Byzantine nodes at the start of a run. `twins` has the processes of the nodes
    /// that run twice.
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
            // Otherwise the Byzantine nodes would use the same random numbers as the network.
            rng: Rng::new(!seed),
            told: 0,
            knowledge: Knowledge::new(&scheme.lies),
            twins: both.collect(),
            outbox: Vec::new(),
        };
        for (to, msg) in &scheme.first {
            adversary.deliver_to_twins(*to, msg, schema);
        }
        adversary
    }

    /// Takes the next step of `world`, which may be the delivery of a Byzantine message. Returns
    /// `None` if the run has ended.
    pub fn step<S: Schema<Msg = P::Msg>>(&mut self, world: &mut World<P, S>) -> Option<Step> {
        let is_turn = !world.boots() && !world.has_due_deadline() && self.rng.below(2) == 0;
        let lie = if is_turn { self.send_byzantine_message(world) } else { None };
        let step = lie.or_else(|| world.step());
        // The run ends only when no Byzantine message changes any process.
        let step = step
            .or_else(|| self.send_byzantine_message(world))
            .or_else(|| self.send_state_changing_message(world))?;
        if let Step::Event(record) = &step {
            // Clients sign, too.
            self.knowledge.learn_signatures(&record.header, &record.value);
            for send in &record.sends {
                self.knowledge.learn_signatures(&send.header, &send.value);
            }
            for send in record.sends.iter().filter(|send| send.external) {
                let header = send.header.clone();
                let body = send.value.clone();
                self.deliver_to_twins(
                    send.to,
                    &Msg { header, body, authentic: send.signed },
                    world.schema(),
                );
            }
        }
        Some(step)
    }

    /// Puts `msg` in the inbox of one or both copies of the twin `to`, chosen at random.
    fn deliver_to_twins(&mut self, to: Loc, msg: &Msg, schema: &impl Schema<Msg = P::Msg>) {
        let share = self.rng.below(3);
        let copies = self.twins.iter_mut().filter(|twin| twin.at == to).enumerate();
        for (_, twin) in copies.filter(|(copy, _)| share != *copy as u64) {
            let message = schema.message(&msg.header, &msg.body);
            let message = message.expect("all nodes have the same messages");
            twin.inbox.push(schema.mark(message, msg.authentic));
        }
    }

    /// Delivers a message from a twin, or else a random Byzantine message that affects its
    /// receiver. Returns `None` if it finds neither.
    fn send_byzantine_message<S: Schema<Msg = P::Msg>>(
        &mut self,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        self.run_twins();
        // A message to a client or to another Byzantine node causes no event at a node.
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
        let lies =
            std::iter::repeat_with(|| self.knowledge.random_enabled_lie(&mut self.rng)).take(TRIES);
        let lies = lies.map_while(|lie| lie);
        let (by, to, msg) = find_lie_with_effect(world, lies, |effect| effect != Effect::Nothing)?;
        self.told += 1;
        world.lie(by, to, msg).ok()
    }

    /// Tries all Byzantine messages, and delivers one that changes the state of its receiver. A
    /// message that changes nothing could be repeated forever.
    fn send_state_changing_message<S: Schema<Msg = P::Msg>>(
        &mut self,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        if self.told == self.scheme.lies_max {
            return None;
        }
        let lies = self.knowledge.enabled_lies(&mut self.rng);
        let (by, to, msg) = find_lie_with_effect(world, lies, |effect| effect == Effect::Change)?;
        self.told += 1;
        world.lie(by, to, msg).ok()
    }

    /// Lets each copy of a twin handle the next message in its inbox.
    fn run_twins(&mut self) {
        for twin in &mut self.twins {
            if twin.inbox.is_empty() {
                continue;
            }
            // The boot message comes first.
            let msg = twin.inbox.remove(0);
            for send in step_and_collect_sends(&mut twin.process, msg) {
                if send.to == twin.at {
                    twin.inbox.push(send.msg)
                } else {
                    self.outbox.push((twin.at, send.to, send.msg))
                }
            }
        }
    }
}

/// Returns the first of `lies` whose effect on its receiver satisfies `is_wanted`, as its sender,
/// receiver and message.
fn find_lie_with_effect<'l, P: Process, S: Schema<Msg = P::Msg>>(
    world: &World<P, S>,
    mut lies: impl Iterator<Item = &'l Lie>,
    is_wanted: impl Fn(Effect) -> bool,
) -> Option<(Loc, Loc, P::Msg)> {
    lies.find_map(|Lie { by, to, msg, .. }| {
        let message = world.schema().message(&msg.header, &msg.body);
        let message = message.expect("lies are messages of the specification");
        let message = world.schema().mark(message, msg.authentic);
        is_wanted(effect_on_receiver(world, *to, &message)).then_some((*by, *to, message))
    })
}

/// The effect of a message on its receiver.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    Nothing,
    /// The receiver sends messages, but keeps its state.
    Answer,
    /// The receiver changes its state, or fails at run time.
    Change,
}

/// Returns what `msg` would do to the node `to`, by stepping a copy of its process.
fn effect_on_receiver<P: Process, S: Schema<Msg = P::Msg>>(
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
