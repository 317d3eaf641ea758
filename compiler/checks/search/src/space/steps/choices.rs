//! The choices in a state, as far as the cache of steps determines them.

use std::sync::Arc;

use evc_runtime::{Loc, Process};

use super::ahead::Job;
use super::{Offers, Outcome, Route, TransitionCache};
use crate::flight::DeliveryConstraint;
use crate::ids::{IdVec, MessageId, NodeId, OutcomeId, ProcessId};
use crate::model::{Links, Network};
use crate::observer::Observer;
use crate::space::kind::{Chosen, Kind};
use crate::space::packed::PackedState;
use crate::space::step_table::StepTable;

/// A view of a cache without its processes and messages, which several threads can read.
pub(crate) struct Choices<'a> {
    network: Network,
    /// The nodes that may crash while the budget lasts.
    crashing: Vec<NodeId>,
    listens: &'a IdVec<ProcessId, bool>,
    routes: &'a IdVec<MessageId, Route>,
    offers: &'a IdVec<ProcessId, Option<Arc<Offers>>>,
    steps: &'a StepTable,
    outcomes: &'a IdVec<OutcomeId, Outcome>,
}

impl<P: Process> TransitionCache<'_, P> {
    /// Returns a read-only view with which several threads can list the choices in states.
    pub(crate) fn choices_view(&self) -> Choices<'_> {
        let Self { listens, routes, offers, steps, outcomes, .. } = self;
        let network = self.system.network;
        let crashes = |node: &NodeId| network.crash > 0 && self.may_crash(*node);
        let crashing = self.locs.ids().filter(crashes).collect();
        Choices { network, crashing, listens, routes, offers, steps, outcomes }
    }

    /// Computes and caches `entry`, which is either one step, or the offered actions of a process
    /// without their steps.
    pub(crate) fn compute_entry(&mut self, entry: Job, observer: &mut dyn Observer<P>) {
        match entry {
            Job::Actions(node, process) => drop(self.get_or_compute_offers(node, process)),
            Job::Step(process, pending) => {
                let step = self.step_outcome(process, pending, observer);
                step.expect("a message is only delivered to a process that listens");
            }
        }
    }
}

impl Choices<'_> {
    /// The sender of a message on a FIFO link.
    pub(crate) fn link_sender(&self, pending: MessageId) -> Option<Loc> {
        self.routes[pending].link_sender()
    }

    /// Replaces `moves` by the boots, deliveries, duplications, losses and crashes that are
    /// possible in `state`, in this order.
    pub(crate) fn list_non_action_choices(&self, state: &PackedState, moves: &mut Vec<Chosen>) {
        moves.clear();
        let boots = state.nodes.entries().filter(|(_, node)| node.awaits_boot());
        moves.extend(boots.map(|(node, _)| (Kind::Boot, MessageId::boot(node))));
        let network = self.network;
        let ready =
            |to: NodeId| !state.nodes[to].awaits_boot() && self.listens[state.nodes[to].process()];
        let is_next =
            |at: usize| network.links == Links::Unordered || self.is_first_on_link(state, at);
        let flights = || {
            let flights = state.flights.iter().enumerate().filter(|(at, _)| is_next(*at));
            flights.map(|(_, (flight, _))| (*flight, self.routes[*flight]))
        };
        let arriving = flights().filter(|(_, route)| ready(route.to));
        moves.extend(arriving.map(|(flight, _)| (Kind::Deliver, flight)));
        let [lost, duplicated, crashed, _] = state.spent;
        if network.duplicate != Network::ANY && duplicated < network.duplicate {
            let repeats = |route: &Route| !route.is_local && route.turn == DeliveryConstraint::Free;
            let passing = flights().filter(|(_, route)| repeats(route) && ready(route.to));
            moves.extend(passing.map(|(flight, _)| (Kind::Duplicate, flight)));
        }
        let passing = flights()
            .filter(|(_, route)| route.is_lossy || lost < network.drop && route.can_be_lost());
        moves.extend(passing.map(|(flight, route)| (route.loss_kind(), flight)));
        if crashed < network.crash {
            moves.extend(self.crashing.iter().map(|node| (Kind::Crash, MessageId::boot(*node))));
        }
    }

    /// Appends to `moves` the actions that the processes of `state` offer. Returns false if some
    /// process failed while it computed its actions, and an error with the job if they are not
    /// cached.
    pub(crate) fn append_action_choices(
        &self,
        state: &PackedState,
        moves: &mut Vec<Chosen>,
    ) -> Result<bool, Job> {
        let mut is_determined = true;
        for (node, local) in state.nodes.entries().filter(|(_, node)| !node.awaits_boot()) {
            let offers = self.offers.get(local.process()).and_then(Option::as_ref);
            let offers = offers.ok_or(Job::Actions(node, local.process()))?;
            moves.extend(offers.actions.iter().map(|action| (Kind::Act, *action)));
            is_determined &= offers.fault.is_none();
        }
        Ok(is_determined)
    }

    /// Whether a message is the request of a client.
    pub(crate) fn is_request(&self, pending: MessageId) -> bool {
        self.routes[pending].turn.is_request()
    }

    /// Whether the delivery of a message changes nothing: it stays in flight, and the messages that
    /// its receiver sends are in flight already.
    pub(crate) fn changes_nothing(
        &self,
        state: &PackedState,
        pending: MessageId,
    ) -> Result<bool, Job> {
        if !self.stays_in_flight(pending) {
            return Ok(false);
        }
        let process = state.nodes[self.routes[pending].to].process();
        let step = self.steps.get(process, pending);
        let step = step.ok_or(Job::Step(process, pending))?;
        let Outcome { process: after, effect } = &self.outcomes[step];
        let is_there = |sent: &MessageId| {
            self.stays_in_flight(*sent) && state.flights.iter().any(|(flight, _)| flight == sent)
        };
        Ok(*after == process && effect.labels.is_empty() && effect.flights.iter().all(is_there))
    }

    /// Whether a message stays in flight after it is delivered.
    fn stays_in_flight(&self, pending: MessageId) -> bool {
        let Route { is_local, turn, .. } = self.routes[pending];
        self.network.keeps_after_delivery(is_local, turn)
    }

    /// Returns whether the message at index `at` of `state` is first on its FIFO link, or is on no
    /// link.
    fn is_first_on_link(&self, state: &PackedState, at: usize) -> bool {
        let link = |at: usize| {
            let (flight, _) = state.flights[at];
            let route = self.routes[flight];
            Some((route.to, route.link_sender()?))
        };
        let current = link(at);
        current.is_none() || at.checked_sub(1).and_then(link) != current
    }
}
