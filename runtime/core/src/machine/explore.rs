//! Explores the reachable states of a process, and builds its transition table.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::table::{Effect, State, Step, Table};
use super::visited::Visited;
use crate::effects::{Effects, Send};
use crate::process::Process;

/// The step budget of an exploration, per state that it may visit.
pub const STEPS_MAX: usize = 10;

/// The messages that a process can receive. Its actions need not be listed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Alphabet<M> {
    /// The message that the process receives first and only once, if any.
    pub boot: Option<M>,
    /// The messages that the process can receive at any time.
    pub messages: Vec<M>,
}

/// The result of a complete exploration: all reachable states of a process.
#[derive(Clone, Debug)]
pub struct Explored<P: Process> {
    /// The transitions between the states.
    pub table: Table<P::Msg>,
    /// For each state of the table, the process in this state.
    pub processes: Vec<P>,
}

/// The result of an exploration that has exceeded its limit on states or steps.
#[derive(Clone, Debug)]
pub struct Unfinished<P> {
    /// The process in each state that was found, in breadth-first order.
    pub processes: Vec<P>,
}

/// Explores all states that `process` can reach with the messages of `alphabet`, and builds its
/// transition table.
///
/// `within` bounds the exploration: a state for which it returns false is not visited, and a step
/// to that state leads to [`Step::BEYOND`].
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
    search.add_initial_state(process, alphabet.boot);
    let always: Vec<(P::Msg, u32)> = alphabet
        .messages
        .into_iter()
        .map(|message| (message.clone(), search.intern_message(message)))
        .collect();
    while search.states.len() < search.processes.len() {
        let tried = search.states.len().saturating_mul(search.messages.len());
        if search.processes.len() > states_max || tried > states_max.saturating_mul(STEPS_MAX) {
            return Err(Unfinished { processes: search.processes });
        }
        search.expand_next_state(&always);
    }
    Ok(search.into_explored())
}

/// A breadth-first exploration in progress.
struct Search<P: Process, W> {
    visited: Visited,
    processes: Vec<P>,
    /// The ID of each message, assigned in the order of discovery.
    messages: BTreeMap<P::Msg, u32>,
    /// The ID of each distinct effect.
    effects: BTreeMap<Effect<P::Msg>, u32>,
    states: Vec<State>,
    steps: Vec<Step>,
    /// The effects of the last step.
    effect: Effects<P::Msg>,
    within: W,
}

impl<P: Process, W: Fn(&P) -> bool> Search<P, W> {
    /// Adds the initial state, and lets `process` handle the `boot` message, if any. If that
    /// message has any effect, the state before it is kept as a separate state, in which no other
    /// message can arrive.
    fn add_initial_state(&mut self, process: P, boot: Option<P::Msg>) {
        let boot = boot.map(|boot| (boot.clone(), self.intern_message(boot)));
        if let Some((boot, number)) = boot {
            let mut next = process.clone();
            let effect = self.run_step(&mut next, boot);
            if effect != 0 || next != process {
                self.visited = Visited::hiding(1);
                self.states.push(State { end: 1, offers: 0, halted: false });
                self.processes.push(process);
                let next = self.intern_state(next);
                self.steps.push(Step { message: number, effect, next });
                return;
            }
        }
        self.visited.place(&process, &self.processes);
        self.processes.push(process);
    }

    /// Computes the transitions of the first unexpanded state, for the messages in `always` and for
    /// the actions that the state offers.
    fn expand_next_state(&mut self, always: &[(P::Msg, u32)]) {
        let at = self.states.len();
        let process = self.processes.get(at).expect("a state has a process").clone();
        self.effect.clear();
        let offered = process.offer(&mut self.effect);
        let sends: Vec<Send<P::Msg>> = self.effect.drain().collect();
        let actions: BTreeMap<u32, P::Msg> = sends
            .iter()
            .map(|send| (self.intern_message(send.msg.clone()), send.msg.clone()))
            .collect();
        let offers = match offered {
            Ok(()) => self.intern_effect(Effect { sends, fault: None }),
            Err(fault) => self.intern_effect(Effect { sends: Vec::new(), fault: Some(fault) }),
        };
        let actions: Vec<(P::Msg, u32)> =
            actions.into_iter().map(|(number, message)| (message, number)).collect();
        for (message, number) in always.iter().chain(&actions) {
            let mut next = process.clone();
            let effect = self.run_step(&mut next, message.clone());
            if effect != 0 || next != process {
                let next = if next == process { at as u32 } else { self.intern_state(next) };
                self.steps.push(Step { message: *number, effect, next });
            }
        }
        let end = self.steps.len() as u32;
        self.states.push(State { end, offers, halted: process.halted() });
    }

    /// Lets `process` handle `message`, and returns the ID of the resulting effect. The ID 0 means
    /// no effect.
    fn run_step(&mut self, process: &mut P, message: P::Msg) -> u32 {
        self.effect.clear();
        match process.step(message, &mut self.effect) {
            Ok(()) if self.effect.sends().is_empty() => 0,
            Ok(()) => {
                let sends = self.effect.drain().collect();
                self.intern_effect(Effect { sends, fault: None })
            }
            Err(fault) => self.intern_effect(Effect { sends: Vec::new(), fault: Some(fault) }),
        }
    }

    /// Returns the index of the state of `process`, and adds the state if it is new. Returns
    /// `Step::BEYOND` if the state is outside the bound.
    fn intern_state(&mut self, process: P) -> u32 {
        if !(self.within)(&process) {
            return Step::BEYOND;
        }
        let (place, is_new) = self.visited.place(&process, &self.processes);
        if is_new {
            self.processes.push(process);
        }
        place
    }

    /// Returns the ID of `message`, and assigns one if the message is new.
    fn intern_message(&mut self, message: P::Msg) -> u32 {
        let next = self.messages.len() as u32;
        *self.messages.entry(message).or_insert(next)
    }

    /// Returns the ID of `effect`, and assigns one if the effect is new.
    fn intern_effect(&mut self, effect: Effect<P::Msg>) -> u32 {
        let next = self.effects.len() as u32;
        *self.effects.entry(effect).or_insert(next)
    }

    /// Builds the final table. Renumbers the messages in ascending order, and sorts each state's
    /// steps by message.
    fn into_explored(mut self) -> Explored<P> {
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
            if let Some(steps) = steps {
                steps.sort_unstable_by_key(|step| step.message);
            }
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
