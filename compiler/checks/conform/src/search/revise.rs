//! Replaces a guessed input whose value has reached other nodes before a line contradicts it.
//!
//! Editing the history of one node does not help then. The search tries each other input in place
//! of the guess, and replays the later events with the same choices. The input is accepted if these
//! events still match their lines, and lead to the state that the next line logs. The search then
//! undoes everything that depends on the guess, and continues from there.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use super::Search;
use crate::candidates::{known_inputs, matches_state};
use crate::line::Line;
use crate::model::Kind;
use crate::run::Run;
use crate::run::entry::{Entry, NodeState, Trigger};
use crate::run::envelope::Envelope;

/// The number of guessed inputs that are considered.
const GUESSES_MAX: usize = 30;

/// The maximum number of actions that may be taken to reach the state that a line logs.
/// `OFFERS_MAX` limits the actions that are tried in each state.
const ACTIONS_MAX: usize = 2;
const OFFERS_MAX: usize = 8;

/// An event of the run, with its node and the state before it.
struct PastEvent {
    node: Loc,
    before: NodeState,
    entry: Rc<Entry>,
}

impl Search<'_> {
    /// Replaces a guessed input if the state that `line` logs is unreachable with the guess, but
    /// reachable with another input. Returns whether an input was replaced.
    pub(super) fn revise_input(&mut self, line: &Line) -> bool {
        let run = &self.run;
        if can_reach_logged_state(run, line, run.state(line.node), ACTIONS_MAX) {
            return false;
        }
        let past = self.past_events();
        let guesses =
            past.iter().enumerate().rev().filter(|(_, event)| is_guessed_input(&event.entry));
        let guesses: Vec<_> = guesses.take(GUESSES_MAX).collect();
        // The earliest guess is tried first, because its value has had the most time to spread.
        for (at, guess) in guesses.into_iter().rev() {
            for input in known_inputs(&self.run, &self.options.omits, guess.node) {
                let since = past.iter().skip(at);
                let state = replay_with_input(&self.run, since, &input, line.node);
                let helps = state.is_some_and(|state| {
                    can_reach_logged_state(&self.run, line, &state, ACTIONS_MAX)
                });
                if helps && self.revisions.insert((line.origin.order, at, input.clone())) {
                    self.replace_guessed_input(guess, input);
                    return true;
                }
            }
        }
        false
    }

    /// Returns the events of the run in a causal order, each with the state before it.
    fn past_events(&self) -> Vec<PastEvent> {
        let first = |(node, history): (&Loc, &Vec<Rc<Entry>>)| {
            Some((*node, history.first()?.state.clone()))
        };
        let mut states: BTreeMap<_, _> = self.run.histories.iter().filter_map(first).collect();
        let past = |(node, entry): (Loc, &Rc<Entry>)| {
            let before =
                states.insert(node, entry.state.clone()).expect("each node has a first entry");
            PastEvent { node, before, entry: Rc::clone(entry) }
        };
        self.explanation().events().map(past).collect()
    }

    /// Undoes the event `guess` and all events that depend on it, and infers the receipt of `input`
    /// in its place.
    fn replace_guessed_input(&mut self, guess: &PastEvent, input: Message) {
        let node = guess.node;
        let position =
            self.run.history(node).iter().rposition(|entry| Rc::ptr_eq(entry, &guess.entry));
        // The first entry stays: it holds the state before all entries that can be revised.
        let position = position.expect("the history has its events").max(1);
        for line in self.run.roll_back_from(node, position) {
            let queue = self.queue_mut(line.node);
            queue.lines.push_front(line);
            queue.is_deferred = false;
        }
        let entry =
            self.run.evaluate_inferred_event(node, self.run.state(node), Trigger::Input(input));
        self.run.push(node, entry);
        self.unblock_all_queues();
    }
}

fn is_guessed_input(entry: &Entry) -> bool {
    let is_input =
        entry.event.as_ref().is_some_and(|event| matches!(event.trigger, Trigger::Input(_)));
    is_input && entry.line.as_ref().is_none_or(|line| line.is_optional)
}

/// Returns whether the state that `line` logs can be reached from `state` with at most `actions`
/// actions.
fn can_reach_logged_state(run: &Run<'_>, line: &Line, state: &NodeState, actions: usize) -> bool {
    let after = |action: &Message| {
        run.evaluate_event(line.node, state, Trigger::Action(action.clone())).state
    };
    matches_state(line, state)
        || actions > 0 && {
            let offers = run.offered_actions(line.node, state);
            let changing =
                offers.iter().filter(|action| may_change_state(run, action)).take(OFFERS_MAX);
            changing.map(after).any(|state| can_reach_logged_state(run, line, &state, actions - 1))
        }
}

fn may_change_state(run: &Run<'_>, action: &Message) -> bool {
    Kind::of(action).is_some_and(|kind| run.model.declaration(kind).summary.may_change)
}

/// Replays `events` with `input` in place of the first event. Returns the final state of the node
/// `last`, if the change affects that node and no replayed event contradicts its line.
fn replay_with_input<'p>(
    run: &Run<'_>,
    events: impl Iterator<Item = &'p PastEvent>,
    input: &Message,
    last: Loc,
) -> Option<NodeState> {
    let mut input = Some(Trigger::Input(input.clone()));
    let mut states: BTreeMap<Loc, NodeState> = BTreeMap::new();
    let mut messages: BTreeMap<u64, Rc<Envelope>> = BTreeMap::new();
    for PastEvent { node, before, entry } in events {
        let event = entry.event.as_ref().expect("the past consists of events");
        let other = entry.received().and_then(|received| messages.get(&received.id)).cloned();
        let other = input.take().or(other.map(Trigger::Receipt));
        if other.is_none() && !states.contains_key(node) {
            continue;
        }
        let state = states.get(node).unwrap_or(before);
        if let Trigger::Action(action) = &event.trigger
            && may_change_state(run, action)
            && !run.offered_actions(*node, state).contains(action)
        {
            return None;
        }
        let trigger = other.unwrap_or_else(|| event.trigger.clone());
        let new = if entry.line.is_some() {
            run.evaluate_event(*node, state, trigger)
        } else {
            run.evaluate_inferred_event(*node, state, trigger)
        };
        let is_contradicted =
            entry.line.as_ref().is_some_and(|line| !matches_state(line, &new.state));
        if is_contradicted || new.fault().is_some() {
            return None;
        }
        let changed = event
            .sent
            .iter()
            .zip(new.sent())
            .filter(|(old, new)| !old.has_same_content_and_target(new));
        messages.extend(changed.map(|(old, new)| (old.id, Rc::clone(new))));
        states.insert(*node, new.state);
    }
    states.remove(&last)
}
