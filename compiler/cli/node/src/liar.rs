//! A Byzantine node, for a cluster of test nodes.
//!
//! It runs two copies of its process. Mostly both copies receive the same messages, so they send
//! what the other nodes expect; when their inputs differ, they contradict each other. The node
//! withholds some of their messages, repeats some, and changes some for one receiver. It also
//! forwards messages that it has received, and sends the Byzantine messages of `evc sim`. It sends
//! about as many messages as an honest node.
//!
//! So it never sends a message that it could not construct: a changed message consists of parts of
//! messages that the node has received or sent, and the node signs the changed parts with its own
//! key.

use std::collections::{BTreeMap, VecDeque};

use evc_deployment::{Deployment, DeploymentError};
use evc_interp::{Machine, Message, Messages};
use evc_ir::System;
use evc_runtime::effects::Send;
use evc_runtime::rng::Rng;
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Effects, Fault, Fixed, Loc, Process, Schema, Signed, Storage, Value};

use evc_liars::simulated::{Knowledge, Lies, step_and_collect_sends};

/// How many messages per header a Byzantine node remembers.
const REMEMBERED: usize = 32;

/// The process of a node, which is either honest or Byzantine.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Actor {
    /// The node follows its specification.
    Honest(Machine),
    /// The node is Byzantine.
    Liar(Box<Liar>),
}

/// The constant data of a Byzantine node.
#[derive(Debug)]
struct Setting {
    /// The location of the Byzantine node.
    at: Loc,
    /// The locations of the honest nodes.
    honest: Vec<Loc>,
    schema: Messages,
    seed: u64,
}

/// Wraps the process of each of `nodes` in an `Actor`, which is Byzantine if its location is in
/// `liars`. Fails if one of `liars` does not run in this program.
pub fn build_actors(
    deployment: &Deployment,
    system: &System,
    nodes: Vec<(Loc, Option<Machine>)>,
    liars: &[Loc],
    seed: u64,
) -> Result<Vec<(Loc, Option<Actor>)>, DeploymentError> {
    if let Some(absent) = liars.iter().find(|liar| nodes.iter().all(|(loc, _)| loc != *liar)) {
        return Err(DeploymentError::Liars(format!(
            "`{absent}` does not run in this program, so it cannot lie"
        )));
    }
    let schema = deployment.program(system)?.schema();
    let lying = deployment.with_liars(liars);
    let honest: Vec<Loc> = lying.config.internal().collect();
    let actor = |(at, process): (Loc, Option<Machine>)| {
        if !liars.contains(&at) {
            return Ok((at, process.map(Actor::Honest)));
        }
        let lies = Lies::new(&lying, system, &[at])?;
        let setting = Setting { at, honest: honest.clone(), schema: schema.clone(), seed };
        Ok((at, Some(Actor::Liar(Liar::new(setting, &lies, process).into()))))
    };
    nodes.into_iter().map(actor).collect()
}

/// The process of a Byzantine node.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Liar {
    setting: Fixed<Setting>,
    /// How many messages the node has handled. Together with the seed, this determines its next
    /// random choices.
    events: u64,
    /// The two copies of the node's honest process.
    copies: Vec<Machine>,
    /// The messages that the copies have sent to their own location, such as timers.
    own: BTreeMap<Message, usize>,
    /// The bodies of the latest messages between nodes that this node has seen, by the message's
    /// index in the specification.
    heard: BTreeMap<u32, VecDeque<Value>>,
    knowledge: Knowledge,
}

impl Liar {
    /// Creates a Byzantine node that has received nothing. `process` is the honest process for its
    /// location, if there is one.
    fn new(setting: Setting, lies: &Fixed<Lies>, process: Option<Machine>) -> Self {
        Self {
            setting: Fixed::new(setting),
            events: 0,
            copies: process.into_iter().flat_map(|process| [process.clone(), process]).collect(),
            own: BTreeMap::new(),
            heard: BTreeMap::new(),
            knowledge: Knowledge::new(lies),
        }
    }

    /// Delivers `msg` to one or both copies of the process, and returns the messages that they
    /// send, without duplicates to other nodes.
    fn step_copies(&mut self, msg: &Message, rng: &mut Rng) -> Vec<Send<Message>> {
        let is_own = self.take_own_message(msg);
        let is_action = self.setting.schema.is_action(msg);
        // Pick the copy that does not receive the message. A message that a copy has sent to itself
        // goes to only one copy, because timers would otherwise multiply.
        let left_out = if is_own { rng.below(2) } else { rng.below(8) };
        let mut said: Vec<Send<Message>> = Vec::new();
        for (number, copy) in self.copies.iter_mut().enumerate() {
            let gets_it = if is_action {
                offers_action(copy, msg)
            } else {
                number as u64 != left_out || msg.index.is_none()
            };
            if !gets_it {
                continue;
            }
            for send in step_and_collect_sends(copy, msg.clone()) {
                if send.to == self.setting.at || !said.contains(&send) {
                    said.push(send);
                }
            }
        }
        said
    }

    /// Returns whether `msg` is pending as a message that a copy has sent to its own location. If
    /// so, removes one occurrence of it.
    fn take_own_message(&mut self, msg: &Message) -> bool {
        let Some(count) = self.own.get_mut(msg) else { return false };
        *count -= 1;
        if *count == 0 {
            self.own.remove(msg);
        }
        true
    }

    /// Records `msg` as material for later Byzantine messages, unless it is an action.
    fn remember_message(&mut self, msg: &Message) {
        let Some(index) = msg.index else { return };
        if self.setting.schema.is_action(msg) {
            return;
        }
        self.knowledge.learn_signatures(self.setting.schema.header(msg), &msg.body);
        let known = self.heard.entry(index).or_default();
        if known.len() == REMEMBERED {
            known.pop_front();
        }
        known.push_back(msg.body.clone());
    }

    /// Returns `msg` with a random part replaced by the same part of a remembered message with the
    /// same header.
    fn mutate_message(&self, msg: &Message, rng: &mut Rng) -> Message {
        let known = msg.index.and_then(|index| self.heard.get(&index));
        let other = known.and_then(|known| pick_random(known, rng));
        let mixed = other.map(|other| splice_value(&msg.body, other, self.setting.at, rng));
        Message { body: mixed.unwrap_or_else(|| msg.body.clone()), ..msg.clone() }
    }

    /// Generates an unexpected message and its receiver: a remembered message, unchanged or
    /// mutated, or a Byzantine message as in `evc sim`.
    fn invent_message(&self, rng: &mut Rng) -> Option<(Loc, Message)> {
        if rng.below(4) == 0
            && let Some(lie) = self.knowledge.random_enabled_lie(rng)
        {
            let schema = &self.setting.schema;
            let msg = schema.message(&lie.msg.header, &lie.msg.body);
            let msg = msg.expect("lies are messages of the specification");
            return Some((lie.to, schema.mark(msg, lie.msg.authentic)));
        }
        let kinds: Vec<_> = self.heard.iter().collect();
        let (index, known) = pick_random(&kinds, rng)?;
        let body = pick_random(*known, rng)?.clone();
        let authentic = self.setting.schema.authenticates() && rng.below(2) == 0;
        let msg = Message { index: Some(**index), body, authentic };
        let to = pick_random(&self.setting.honest, rng)?;
        Some((*to, if rng.below(2) == 0 { self.mutate_message(&msg, rng) } else { msg }))
    }
}

// `inline(never)` keeps this code out of the loop of honest nodes.
impl Process for Liar {
    type Msg = Message;

    #[inline(never)]
    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let mut rng = Rng::new(self.setting.seed.wrapping_add(self.events));
        self.events += 1;
        let said = self.step_copies(&msg, &mut rng);
        self.remember_message(&msg);
        for Send { delay_ms, to, msg } in said {
            if to == self.setting.at {
                *self.own.entry(msg.clone()).or_default() += 1;
                fx.send_after(delay_ms, to, msg);
                continue;
            }
            let times = match rng.below(16) {
                0 => 0,
                1 => 2,
                _ => 1,
            };
            for _ in 0..times {
                let is_changed = rng.below(8) == 0;
                let msg =
                    if is_changed { self.mutate_message(&msg, &mut rng) } else { msg.clone() };
                fx.send_after(delay_ms, to, msg);
            }
            if self.setting.honest.contains(&to) {
                self.remember_message(&msg);
            }
        }
        if rng.below(4) == 0
            && let Some((to, msg)) = self.invent_message(&mut rng)
        {
            fx.send(to, msg);
        }
        Ok(())
    }

    #[inline(never)]
    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        for copy in &self.copies {
            let mut offered = Effects::new();
            // A copy that fails while computing its offers takes no action.
            if copy.offer(&mut offered).is_ok() {
                fx.append(offered);
            }
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

impl Process for Actor {
    type Msg = Message;

    #[inline]
    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        match self {
            Self::Honest(process) => process.step(msg, fx),
            Self::Liar(process) => process.step(msg, fx),
        }
    }

    #[inline]
    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        match self {
            Self::Honest(process) => process.offer(fx),
            Self::Liar(process) => process.offer(fx),
        }
    }

    #[inline]
    fn halted(&self) -> bool {
        match self {
            Self::Honest(process) => process.halted(),
            Self::Liar(process) => process.halted(),
        }
    }

    fn storage(&self) -> Storage {
        match self {
            Self::Honest(process) => process.storage(),
            Self::Liar(process) => process.storage(),
        }
    }

    fn save(&self, out: &mut Vec<u8>) {
        match self {
            Self::Honest(process) => process.save(out),
            Self::Liar(process) => process.save(out),
        }
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        match self {
            Self::Honest(process) => process.restore(input),
            Self::Liar(process) => process.restore(input),
        }
    }

    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
        match self {
            Self::Honest(process) => process.carry(number, old),
            Self::Liar(process) => process.carry(number, old),
        }
    }

    fn state(&self) -> Vec<(String, Value)> {
        match self {
            Self::Honest(process) => process.state(),
            Self::Liar(process) => process.state(),
        }
    }
}

/// Returns whether `process` currently offers `action`.
fn offers_action(process: &Machine, action: &Message) -> bool {
    let mut fx = Effects::new();
    process.offer(&mut fx).is_ok() && fx.sends().iter().any(|send| send.msg == *action)
}

/// Picks a random element of `all`, or returns `None` if it is empty.
fn pick_random<'a, T: 'a>(
    all: impl IntoIterator<Item = &'a T, IntoIter: ExactSizeIterator>,
    rng: &mut Rng,
) -> Option<&'a T> {
    let mut all = all.into_iter();
    let next = rng.below(all.len() as u64) as usize;
    all.nth(next)
}

/// Returns `value` with a random part replaced by the corresponding part of `other`, which has the
/// same type. `at` signs any signed value that is rebuilt.
fn splice_value(value: &Value, other: &Value, at: Loc, rng: &mut Rng) -> Value {
    if rng.below(4) == 0 {
        return other.clone();
    }
    let mut inner = |value: &Value, other: &Value| splice_value(value, other, at, rng).into();
    match (value, other) {
        (Value::Inl(value), Value::Inl(other)) => Value::Inl(inner(value, other)),
        (Value::Inr(value), Value::Inr(other)) => Value::Inr(inner(value, other)),
        (Value::Data(name, value), Value::Data(same, other)) if name == same => {
            Value::Data(name.clone(), inner(value, other))
        }
        (Value::Signed(value), Value::Signed(other)) => {
            let content = splice_value(value.content(), other.content(), at, rng);
            Value::Signed(Signed::new(at, content))
        }
        _ if let (Some(parts @ [_, ..]), Some(others)) =
            (value.components(), other.components()) =>
        {
            let place = rng.below(parts.len() as u64) as usize;
            let mut parts = parts.to_vec();
            if let (Some(part), Some(other)) = (parts.get_mut(place), others.get(place)) {
                *part = splice_value(part, other, at, rng);
            }
            Value::product(value.fields().as_ref(), parts)
        }
        (Value::List(all), Value::List(others)) => {
            Value::list(splice_elements(all, others, at, rng))
        }
        (Value::Bag(all), Value::Bag(others)) => Value::bag(splice_elements(all, others, at, rng)),
        _ => other.clone(),
    }
}

/// Returns the elements of `all`, with one random element spliced with a random element of
/// `others`.
fn splice_elements(all: &[Value], others: &[Value], at: Loc, rng: &mut Rng) -> Vec<Value> {
    let mut all = all.to_vec();
    let place = rng.below(all.len() as u64) as usize;
    if let (Some(part), Some(other)) = (all.get_mut(place), pick_random(others, rng)) {
        *part = splice_value(part, other, at, rng);
    }
    all
}
