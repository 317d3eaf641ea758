//! Visits the states of a process.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::table::{Effect, State, Step, Table};
use super::visited::Visited;
use crate::effects::{Effects, Send};
use crate::process::Process;

/// How many steps an exploration may take on average for each of the states that it may visit.
pub const STEPS_MAX: usize = 10;

/// The messages that a process can get. Its actions need not be among them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Alphabet<M> {
    /// The message that it gets first and only once, if there is one.
    pub boot: Option<M>,
    /// The messages that it can get at any time.
    pub messages: Vec<M>,
}

/// The states of a process.
#[derive(Clone, Debug)]
pub struct Explored<P: Process> {
    /// Their transitions.
    pub table: Table<P::Msg>,
    /// For each state of the table, the process in this state.
    pub processes: Vec<P>,
}

/// There are more states than the limit allows.
#[derive(Clone, Debug)]
pub struct Unfinished<P> {
    /// The processes in the states that were visited, the nearest first.
    pub processes: Vec<P>,
}

/// Visits all states that a process can reach with these messages.
///
/// States outside a bound are not visited: a step to a process for which `within` is false leads to
/// [`Step::BEYOND`].
///
/// # Errors
/// If there are more than `states_max` states, or so many messages that trying each message in each
/// state would take more than [`STEPS_MAX`] times `states_max` steps.
pub fn explore<P: Process>(
    process: P,
    alphabet: Alphabet<P::Msg>,
    states_max: usize,
    within: impl Fn(&P) -> bool,
) -> Result<Explored<P>, Unfinished<P>> {
    let mut search = Search {
        visited: Visited::hiding(0),
        processes: Vec::new(),
        messages: BTreeMap::new(),
        effects: BTreeMap::from([(Effect::NONE, 0)]),
        states: Vec::new(),
        steps: Vec::new(),
        effect: Effects::new(),
        within,
    };
    search.begin(process, alphabet.boot);
    let always: Vec<(P::Msg, u32)> = alphabet
        .messages
        .into_iter()
        .map(|message| (message.clone(), search.number(message)))
        .collect();
    while search.states.len() < search.processes.len() {
        let tried = search.states.len().saturating_mul(search.messages.len());
        if search.processes.len() > states_max || tried > states_max.saturating_mul(STEPS_MAX) {
            return Err(Unfinished { processes: search.processes });
        }
        search.visit(&always);
    }
    Ok(search.explored())
}

struct Search<P: Process, W> {
    visited: Visited,
    processes: Vec<P>,
    /// The numbers of the messages, in the order in which they were found.
    messages: BTreeMap<P::Msg, u32>,
    /// The numbers of the effects.
    effects: BTreeMap<Effect<P::Msg>, u32>,
    states: Vec<State>,
    steps: Vec<Step>,
    /// The effects of the last step.
    effect: Effects<P::Msg>,
    within: W,
}

impl<P: Process, W: Fn(&P) -> bool> Search<P, W> {
    /// Lets the process handle its first message. If this changes or sends something, the state
    /// before the message is a separate state, in which no other message can arrive.
    fn begin(&mut self, process: P, boot: Option<P::Msg>) {
        let boot = boot.map(|boot| (boot.clone(), self.number(boot)));
        if let Some((boot, number)) = boot {
            let mut next = process.clone();
            let effect = self.step(&mut next, boot);
            if effect != 0 || next != process {
                self.visited = Visited::hiding(1);
                self.states.push(State { end: 1, offers: 0, halted: false });
                self.processes.push(process);
                let next = self.reach(next);
                self.steps.push(Step { message: number, effect, next });
                return;
            }
        }
        self.visited.place(&process, &self.processes);
        self.processes.push(process);
    }

    /// Determines the steps of the next state.
    fn visit(&mut self, always: &[(P::Msg, u32)]) {
        let at = self.states.len();
        let process = self.processes.get(at).expect("a state has a process").clone();
        self.effect.clear();
        let offered = process.offer(&mut self.effect);
        let sends: Vec<Send<P::Msg>> = self.effect.drain().collect();
        let actions: BTreeMap<u32, P::Msg> =
            sends.iter().map(|send| (self.number(send.msg.clone()), send.msg.clone())).collect();
        let offers = match offered {
            Ok(()) => self.effect_number(Effect { sends, fault: None }),
            Err(fault) => self.effect_number(Effect { sends: Vec::new(), fault: Some(fault) }),
        };
        let actions: Vec<(P::Msg, u32)> =
            actions.into_iter().map(|(number, message)| (message, number)).collect();
        for (message, number) in always.iter().chain(&actions) {
            let mut next = process.clone();
            let effect = self.step(&mut next, message.clone());
            if effect != 0 || next != process {
                let next = if next == process { at as u32 } else { self.reach(next) };
                self.steps.push(Step { message: *number, effect, next });
            }
        }
        let end = self.steps.len() as u32;
        self.states.push(State { end, offers, halted: process.halted() });
    }

    /// Lets a process handle a message, and returns the number of the effect.
    fn step(&mut self, process: &mut P, message: P::Msg) -> u32 {
        self.effect.clear();
        match process.step(message, &mut self.effect) {
            Ok(()) if self.effect.sends().is_empty() => 0,
            Ok(()) => {
                let sends = self.effect.drain().collect();
                self.effect_number(Effect { sends, fault: None })
            }
            Err(fault) => self.effect_number(Effect { sends: Vec::new(), fault: Some(fault) }),
        }
    }

    /// The index of the state of a process.
    fn reach(&mut self, process: P) -> u32 {
        if !(self.within)(&process) {
            return Step::BEYOND;
        }
        let (place, is_new) = self.visited.place(&process, &self.processes);
        if is_new {
            self.processes.push(process);
        }
        place
    }

    fn number(&mut self, message: P::Msg) -> u32 {
        let next = self.messages.len() as u32;
        *self.messages.entry(message).or_insert(next)
    }

    fn effect_number(&mut self, effect: Effect<P::Msg>) -> u32 {
        let next = self.effects.len() as u32;
        *self.effects.entry(effect).or_insert(next)
    }

    /// The table, with the messages in their order.
    fn explored(mut self) -> Explored<P> {
        let mut places = vec![0; self.messages.len()];
        for (place, number) in self.messages.values().enumerate() {
            *places.get_mut(*number as usize).expect("messages have consecutive numbers") =
                place as u32;
        }
        for step in &mut self.steps {
            let place = places.get(step.message as usize);
            step.message = *place.expect("steps are for numbered messages");
        }
        let mut first = 0;
        for state in &self.states {
            let end = state.end as usize;
            let steps = self.steps.get_mut(first..end);
            steps.into_iter().for_each(|steps| steps.sort_unstable_by_key(|step| step.message));
            first = end;
        }
        let mut effects: Vec<(Effect<P::Msg>, u32)> = self.effects.into_iter().collect();
        effects.sort_unstable_by_key(|(_, number)| *number);
        let table = Table {
            messages: self.messages.into_keys().collect(),
            effects: effects.into_iter().map(|(effect, _)| effect).collect(),
            states: Cow::Owned(self.states),
            steps: Cow::Owned(self.steps),
        };
        Explored { table, processes: self.processes }
    }
}
