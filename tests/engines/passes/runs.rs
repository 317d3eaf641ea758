//! Runs of one process in the interpreter, which another system can repeat.

use evc_interp::{Machine, Message, Program};
use evc_ir::System;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Loc, Process, Send, Value};

/// The most events of a run.
const EVENTS_MAX: usize = 12;

/// Of how many values a state may consist for a run to go on: some double at every event.
const STATE_MAX: usize = 200;

/// The messages that a process gets at a location.
#[derive(Debug)]
pub struct History {
    pub loc: Loc,
    pub messages: Vec<Message>,
}

/// What a process does at an event. Faults are `None`: if several parts of an event fault, a pass
/// may change which one is reported.
#[derive(Debug, PartialEq)]
pub struct Reaction {
    pub sends: Option<Vec<Send<Message>>>,
    /// The actions that it offers afterwards.
    pub offers: Option<Vec<Send<Message>>>,
    pub halted: bool,
}

/// An event, or the installation of a process.
#[derive(Debug)]
pub struct Step {
    pub reaction: Reaction,
    /// The variables and groups afterwards, by their names.
    pub state: Vec<(String, Value)>,
}

/// What comes of a history.
#[derive(Debug)]
pub enum Run {
    /// The installation faults.
    Fault,
    /// The location has no process.
    Absent,
    /// The installation, and each event.
    Steps(Vec<Step>),
}

impl History {
    /// Draws a history. Besides messages from `draw`, the process gets the actions that it offers
    /// and the messages that it sends, which take a protocol further than random ones do.
    pub fn random(
        program: &Program,
        loc: Loc,
        rng: &mut Rng,
        draw: &dyn Fn(&mut Rng) -> Message,
    ) -> Self {
        let mut messages = Vec::new();
        let Ok(Some(mut process)) = program.at(loc) else { return Self { loc, messages } };
        let mut sent: Vec<Send<Message>> = Vec::new();
        let size = |value: &Value| evc_random::size(value);
        while messages.len() < EVENTS_MAX
            && process.state().iter().map(|(_, value)| size(value)).sum::<usize>() <= STATE_MAX
        {
            let known =
                if rng.below(2) == 0 { &sent } else { &offers(&process).unwrap_or_default() };
            let msg = match known.get(rng.below(known.len() as u64 + 1) as usize) {
                Some(send) if size(&send.msg.body) <= STATE_MAX => send.msg.clone(),
                _ => draw(rng),
            };
            sent.extend(sends(&mut process, &msg).into_iter().flatten());
            messages.push(msg);
        }
        Self { loc, messages }
    }

    /// Gives the messages to a new process.
    pub fn run(&self, program: &Program) -> Run {
        let mut process = match program.at(self.loc) {
            Ok(Some(process)) => process,
            Ok(None) => return Run::Absent,
            Err(_) => return Run::Fault,
        };
        let step = |process: &Machine, sends| {
            let reaction = Reaction { sends, offers: offers(process), halted: process.halted() };
            Step { reaction, state: process.state() }
        };
        let mut steps = vec![step(&process, Some(Vec::new()))];
        for msg in &self.messages {
            let sent = sends(&mut process, msg);
            steps.push(step(&process, sent));
        }
        Run::Steps(steps)
    }
}

fn sends(process: &mut Machine, msg: &Message) -> Option<Vec<Send<Message>>> {
    let mut fx = Effects::new();
    process.step(msg.clone(), &mut fx).ok().map(|()| fx.drain().collect())
}

fn offers(process: &Machine) -> Option<Vec<Send<Message>>> {
    let mut fx = Effects::new();
    process.offer(&mut fx).ok().map(|()| fx.drain().collect())
}

impl Run {
    /// The first difference from a run of the same history before a pass, if there is one.
    pub fn difference(&self, before: &Self, change: Change<'_>) -> Option<String> {
        match (before, self) {
            (Self::Fault, Self::Fault) | (Self::Absent, Self::Absent) => None,
            (Self::Steps(before), Self::Steps(after)) => {
                let mut pairs = before.iter().zip(after).enumerate();
                let (at, (before, after)) = pairs.find(|(_, (before, after))| {
                    before.reaction != after.reaction || !change.keeps(&before.state, &after.state)
                })?;
                Some(format!("at event {at}\nbefore: {before:?}\nafter: {after:?}"))
            }
            _ => Some(format!("at the installation\nbefore: {before:?}\nafter: {self:?}")),
        }
    }
}

/// A system before and after a pass.
#[derive(Clone, Copy)]
pub struct Change<'s> {
    pub before: &'s System,
    pub after: &'s System,
}

impl Change<'_> {
    /// Whether two states are the same. A pass may remove variables and machines, or store the only
    /// element of a bag. Then the remaining variables of the location count, and the number of
    /// machines in each of its groups.
    fn keeps(self, before: &[(String, Value)], after: &[(String, Value)]) -> bool {
        let Self { before: old, after: new } = self;
        let is_group = |name: &str| new[new.root].groups.iter().any(|group| group.name == name);
        let has_same_variables = variables(old).eq(variables(new));
        after.iter().all(|(name, value)| {
            let mut same_name = before.iter().filter(|(other, _)| other == name);
            same_name.any(|(_, old)| match (old, value) {
                // Functions are not equal to themselves, but their texts are.
                _ if old == value || old.to_string() == value.to_string() => true,
                _ if has_same_variables => false,
                (Value::List(old), Value::List(new)) if is_group(name) => old.len() == new.len(),
                (Value::Bag(old), _) => {
                    matches!(&old[..], [it] if it.to_string() == value.to_string())
                }
                _ => false,
            })
        })
    }
}

/// The names of all machines, each with the types of its variables.
fn variables(system: &System) -> impl Iterator<Item = (&str, Vec<&evc_ir::Ty>)> {
    let machines = system.machines.iter();
    machines.map(|machine| (&*machine.name, machine.vars.iter().map(|var| &var.ty).collect()))
}
