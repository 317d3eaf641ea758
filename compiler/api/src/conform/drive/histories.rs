//! Generates the histories (event sequences) that make a program take the steps found by a search.
//!
//! The program takes each transition after a shortest history that leads to it. The program may
//! distinguish two histories that end in the same state of the specification, so each further
//! history to a state is extended by each step of that state (T. Chow's W-method, 1978). Any step
//! may fail to persist its result, so each transition is also followed by a restart, and then by
//! each possible step.

use std::collections::BTreeSet;

use evc_conform::drive::Event;
use evc_interp::Message;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;
use evc_verify::{Cover, Transition};

use crate::verify::NodeSteps;

/// A sequence of events that is sent to a freshly started program.
pub(super) struct History {
    pub(super) node: Loc,
    pub(super) events: Vec<Event>,
    pub(super) purpose: Purpose,
}

/// What a history tests.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    Transition,
    /// Repeats a transition with another sender of its message.
    OtherSender,
    SecondStep,
    AfterRestart,
}

/// Generates the test histories for one node.
pub(super) struct NodeHistories<'a> {
    node: Loc,
    cover: &'a Cover,
    searched: &'a NodeSteps,
    /// The message that signals a restart with the state kept, if the specification reacts to such
    /// restarts.
    restart_message: Option<&'a Message>,
}

impl<'a> NodeHistories<'a> {
    /// Creates a history generator for each node whose steps the search recorded.
    pub(super) fn for_all_nodes(
        searched: &'a NodeSteps,
        restart_message: Option<&'a Message>,
    ) -> Vec<Self> {
        let covers = searched.steps.covers.iter();
        covers.map(|(&node, cover)| Self { node, cover, searched, restart_message }).collect()
    }

    pub(super) fn node(&self) -> Loc {
        self.node
    }

    /// Returns the number of events of the longest history.
    pub(super) fn length_max(&self) -> usize {
        // A restart and a further step may follow the last transition.
        self.cover.transitions.last().map_or(0, |longest| longest.history.len() + 2)
    }

    /// Whether any history has a restart.
    pub(super) fn has_restarts(&self) -> bool {
        (0..self.cover.steps.len()).any(|state| self.restart_outcome(state).is_some())
    }

    /// Returns the histories that have exactly `length` events. There may be millions, so they are
    /// generated lazily.
    pub(super) fn histories_of_length(&self, length: usize) -> impl Iterator<Item = History> {
        let after_first_restart = self.histories_after_restart(&[], 0);
        let continuations = self.cover.transitions.iter().filter(move |transition| {
            (transition.history.len()..=transition.history.len() + 2).contains(&length)
        });
        let later = continuations.flat_map(|transition| self.histories_for_transition(transition));
        after_first_restart.into_iter().chain(later).filter(move |it| it.events.len() == length)
    }

    /// Returns the history that ends with `transition`, its variants with other senders, and its
    /// extensions by a second step or a restart.
    fn histories_for_transition(&self, transition: &Transition) -> Vec<History> {
        let Transition { history, target, is_merging } = transition;
        let events: Vec<Event> =
            history.iter().map(|message| self.event_for_message(message)).collect();
        let mut all = vec![self.build_history(&events, [], Purpose::Transition)];
        let (last, earlier) = history.split_last().expect("a transition has a message");
        for sender in self.senders_of(last).skip(1) {
            let receipt = Event::Receipt { message: last.clone(), from: Some(sender) };
            let (earlier, _) = events.split_at(earlier.len());
            all.push(self.build_history(earlier, [receipt], Purpose::OtherSender));
        }
        if *is_merging {
            let second_step = |second| self.build_history(&events, [second], Purpose::SecondStep);
            all.extend(self.enabled_events(*target).map(second_step));
        }
        all.extend(self.histories_after_restart(&events, *target));
        all
    }

    /// Returns the histories that extend `events`, which lead to `state`, with a restart and then
    /// each possible step.
    fn histories_after_restart(&self, events: &[Event], state: usize) -> Vec<History> {
        let Some((recovery, restarted)) = self.restart_outcome(state) else { return Vec::new() };
        let restart = || Event::Restart(recovery);
        let continued = |step| self.build_history(events, [restart(), step], Purpose::AfterRestart);
        let mut all: Vec<History> = self.enabled_events(restarted).map(continued).collect();
        if all.is_empty() {
            // The answer to the restart can still show the state.
            all.push(self.build_history(events, [restart()], Purpose::AfterRestart));
        }
        all
    }

    /// Returns how the node recovers from a restart in `state`, and its state afterwards. Returns
    /// `None` if a restart is a step of the specification and the search has not taken that step in
    /// `state`.
    fn restart_outcome(&self, state: usize) -> Option<(Recovery, usize)> {
        if self.searched.forgetful_nodes.contains(&self.node) {
            return Some((Recovery::Fresh, 0));
        }
        let restarted = match self.restart_message {
            Some(message) => *self.cover.steps.get(state)?.get(message)?,
            None => state,
        };
        Some((Recovery::Kept, restarted))
    }

    /// Returns an event for each step that the node can take in `state`.
    fn enabled_events(&self, state: usize) -> impl Iterator<Item = Event> {
        let steps = self.cover.steps.get(state).expect("each state has its steps");
        steps.keys().map(|message| self.event_for_message(message))
    }

    /// Returns the event that delivers `message`: a restart for the restart message, otherwise a
    /// receipt from its first sender.
    fn event_for_message(&self, message: &Message) -> Event {
        if Some(message) == self.restart_message {
            return Event::Restart(Recovery::Kept);
        }
        Event::Receipt { message: message.clone(), from: self.senders_of(message).next() }
    }

    /// Returns the locations that sent `message` to this node during the search.
    fn senders_of(&self, message: &Message) -> impl Iterator<Item = Loc> {
        let senders = self.searched.steps.senders.get(&(self.node, message.clone()));
        senders.into_iter().flat_map(BTreeSet::iter).copied()
    }

    /// Builds the history that consists of the events `earlier` followed by `later`.
    fn build_history(
        &self,
        earlier: &[Event],
        later: impl IntoIterator<Item = Event>,
        purpose: Purpose,
    ) -> History {
        History { node: self.node, events: earlier.iter().cloned().chain(later).collect(), purpose }
    }
}
