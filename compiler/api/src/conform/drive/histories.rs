//! The histories with which a program takes the steps of a search.
//!
//! The program takes each transition after a shortest history. It may distinguish two histories
//! that end in one state, so each further one is continued by each step of that state (T. Chow's
//! W-method, 1978). Any step may fail to store its result, so a restart follows each transition,
//! and then each step again.

use std::collections::BTreeSet;

use evc_conform::drive::Event;
use evc_interp::Message;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;
use evc_verify::{Cover, Transition};

use crate::verify::NodeSteps;

/// The events that the program gets after one start.
pub(super) struct History {
    pub(super) node: Loc,
    pub(super) events: Vec<Event>,
    pub(super) purpose: Purpose,
}

/// What a history tests.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    Transition,
    /// A transition once more, with a further sender of its message.
    OtherSender,
    SecondStep,
    AfterRestart,
}

/// The source of the histories of one node.
pub(super) struct NodeHistories<'a> {
    node: Loc,
    cover: &'a Cover,
    searched: &'a NodeSteps,
    /// The message of a restart with the state, if the specification notices such restarts.
    restart_message: Option<&'a Message>,
}

impl<'a> NodeHistories<'a> {
    pub(super) fn of_all_nodes(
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
        (0..self.cover.steps.len()).any(|state| self.restart_in(state).is_some())
    }

    /// Returns the histories with a number of events. There may be millions, so they are made on
    /// demand.
    pub(super) fn of_length(&self, length: usize) -> impl Iterator<Item = History> {
        let after_first_restart = self.after_restart(&[], 0);
        let continuations = self.cover.transitions.iter().filter(move |transition| {
            (transition.history.len()..=transition.history.len() + 2).contains(&length)
        });
        let later = continuations.flat_map(|transition| self.beginning_with(transition));
        after_first_restart.into_iter().chain(later).filter(move |it| it.events.len() == length)
    }

    /// Returns the history of a transition, and its continuations.
    fn beginning_with(&self, transition: &Transition) -> Vec<History> {
        let Transition { history, target, is_merging } = transition;
        let events: Vec<Event> = history.iter().map(|message| self.event(message)).collect();
        let mut all = vec![self.history(&events, [], Purpose::Transition)];
        let (last, earlier) = history.split_last().expect("a transition has a message");
        for sender in self.senders(last).skip(1) {
            let receipt = Event::Receipt { message: last.clone(), from: Some(sender) };
            let (earlier, _) = events.split_at(earlier.len());
            all.push(self.history(earlier, [receipt], Purpose::OtherSender));
        }
        if *is_merging {
            let second_step = |second| self.history(&events, [second], Purpose::SecondStep);
            all.extend(self.steps_of(*target).map(second_step));
        }
        all.extend(self.after_restart(&events, *target));
        all
    }

    /// Continues some events, which lead to a state, by a restart and each step that can follow it.
    fn after_restart(&self, events: &[Event], state: usize) -> Vec<History> {
        let Some((recovery, restarted)) = self.restart_in(state) else { return Vec::new() };
        let restart = || Event::Restart(recovery);
        let continued = |step| self.history(events, [restart(), step], Purpose::AfterRestart);
        let mut all: Vec<History> = self.steps_of(restarted).map(continued).collect();
        if all.is_empty() {
            // The answer to the restart can still show the state.
            all.push(self.history(events, [restart()], Purpose::AfterRestart));
        }
        all
    }

    /// Returns how the node restarts in a state, and its state afterwards. If a restart is a step
    /// of the specification, there is none unless the search has taken it.
    fn restart_in(&self, state: usize) -> Option<(Recovery, usize)> {
        if self.searched.forgetful_nodes.contains(&self.node) {
            return Some((Recovery::Fresh, 0));
        }
        let restarted = match self.restart_message {
            Some(message) => *self.cover.steps.get(state)?.get(message)?,
            None => state,
        };
        Some((Recovery::Kept, restarted))
    }

    fn steps_of(&self, state: usize) -> impl Iterator<Item = Event> {
        let steps = self.cover.steps.get(state).expect("each state has its steps");
        steps.keys().map(|message| self.event(message))
    }

    fn event(&self, message: &Message) -> Event {
        if Some(message) == self.restart_message {
            return Event::Restart(Recovery::Kept);
        }
        Event::Receipt { message: message.clone(), from: self.senders(message).next() }
    }

    fn senders(&self, message: &Message) -> impl Iterator<Item = Loc> {
        let senders = self.searched.steps.senders.get(&(self.node, message.clone()));
        senders.into_iter().flat_map(BTreeSet::iter).copied()
    }

    fn history(
        &self,
        earlier: &[Event],
        later: impl IntoIterator<Item = Event>,
        purpose: Purpose,
    ) -> History {
        History { node: self.node, events: earlier.iter().cloned().chain(later).collect(), purpose }
    }
}
