//! Steps that handle Byzantine messages. Of the messages that a process cannot distinguish, a
//! search tries only one.

use std::collections::BTreeMap;

use evc_runtime::{Process, Send};

use super::ahead::Job;
use super::{Outcome, TransitionCache};
use crate::ids::{LabelId, MessageId, NodeId, ProcessId};
use crate::lies::{Fact, Lie};
use crate::model::Network;
use crate::observer::Observer;
use crate::space::interned::Pending;

/// All effects of a step: the resulting process, the messages sent, the facts that Byzantine nodes
/// learn, the labels and the run-time error.
type Effects = (ProcessId, Vec<MessageId>, Vec<Fact>, Vec<LabelId>, Option<String>);

/// A Byzantine message, as its interned ID and its index in the system's `Lies`.
type Numbered = (MessageId, usize);

/// The Byzantine messages to each node.
#[derive(Default)]
pub(super) struct KnownLies {
    all: BTreeMap<NodeId, Vec<Numbered>>,
    /// For each process at a node, the Byzantine messages that have distinct effects on it.
    distinct: BTreeMap<(NodeId, ProcessId), Vec<Numbered>>,
}

impl<P: Process> TransitionCache<'_, P> {
    /// Interns all Byzantine messages of the system.
    pub(super) fn intern_lies(&mut self) {
        for (index, (lie, _)) in self.system.lies.clone().all().iter().enumerate() {
            let to = self.node_at(lie.to).expect("lies go to nodes");
            let number = self.intern_input(Pending::Lie(to, lie.clone()));
            self.lies.all.entry(to).or_default().push((number, index));
        }
    }

    /// Returns whether the system has any Byzantine messages.
    pub(crate) fn has_lies(&self) -> bool {
        !self.lies.all.is_empty()
    }

    /// Returns whether states must record the number of Byzantine messages sent, or the facts that
    /// Byzantine nodes know.
    pub(crate) fn remembers_lies(&self) -> bool {
        let is_counted = self.system.network.lies != Network::ANY;
        self.has_lies() && (is_counted || self.system.lies.need_facts())
    }

    /// Returns all Byzantine messages to `node`.
    pub(crate) fn lies_to(&self, node: NodeId) -> impl Iterator<Item = MessageId> {
        self.lies.all.get(&node).into_iter().flatten().map(|(lie, _)| *lie)
    }

    /// Returns the Byzantine message with the ID `pending`.
    pub(super) fn lie(&self, pending: MessageId) -> Lie<P::Msg> {
        match &**self.pending.get(pending) {
            Pending::Lie(_, lie) => lie.clone(),
            Pending::Boot(_) | Pending::Flight(..) | Pending::Act(..) => {
                unreachable!("only lies are told")
            }
        }
    }

    /// Returns the Byzantine messages that have an effect on `process` at `node`, each with the
    /// facts that it requires. Of several messages with the same effect, only those with minimal
    /// sets of facts are returned.
    pub(crate) fn distinct_lies(
        &mut self,
        node: NodeId,
        process: ProcessId,
        observer: &mut dyn Observer<P>,
    ) -> Vec<(MessageId, Vec<Fact>)> {
        if !self.lies.distinct.contains_key(&(node, process)) {
            let distinct = self.compute_distinct_lies(node, process, observer);
            self.lies.distinct.insert((node, process), distinct);
        }
        let lies = self.system.lies.all();
        let needs = |(lie, index): &Numbered| (*lie, lies[*index].1.iter().copied().collect());
        self.lies.distinct[&(node, process)].iter().map(needs).collect()
    }

    /// Steps `process` with every Byzantine message to `node`, and keeps the messages that have an
    /// effect. Among messages with equal effects, it keeps those with minimal sets of required
    /// facts.
    fn compute_distinct_lies(
        &mut self,
        node: NodeId,
        process: ProcessId,
        observer: &mut dyn Observer<P>,
    ) -> Vec<Numbered> {
        let all = self.system.lies.clone();
        let mut kept: BTreeMap<Effects, Vec<Numbered>> = BTreeMap::new();
        let mut distinct = Vec::new();
        let lies = self.lies.all.get(&node).cloned().unwrap_or_default();
        self.compute_ahead(lies.iter().map(|(lie, _)| Job::Step(process, *lie)).collect());
        for (lie, index) in lies {
            let Some(step) = self.step_outcome(process, lie, observer) else { continue };
            if !all.may_merge {
                distinct.push((lie, index));
                continue;
            }
            let effects = comparable_effects(self.outcome(step));
            if effects == (process, Vec::new(), Vec::new(), Vec::new(), None) {
                continue;
            }
            let alike = kept.entry(effects).or_default();
            let needs = |index: usize| &all.all()[index].1;
            if !alike.iter().any(|(_, other)| needs(*other).is_subset(needs(index))) {
                alike.retain(|(_, other)| !needs(index).is_subset(needs(*other)));
                alike.push((lie, index));
            }
        }
        distinct.extend(kept.into_values().flatten());
        distinct.sort_unstable();
        distinct
    }

    /// Returns the facts that Byzantine nodes learn from `sends`, sorted and without duplicates.
    pub(super) fn facts_learned_from(&self, sends: &[Send<P::Msg>]) -> Vec<Fact> {
        let lies = &self.system.lies;
        let mut facts = Vec::new();
        if lies.need_facts() {
            facts.extend(sends.iter().flat_map(|send| lies.facts_learned_from(&send.msg)));
            facts.sort_unstable();
            facts.dedup();
        }
        facts
    }
}

/// Collects all effects of an outcome into a value that can be compared.
fn comparable_effects(Outcome { process, effect }: &Outcome) -> Effects {
    let fault = effect.fault.as_ref().map(ToString::to_string);
    let flights = effect.flights.clone();
    (*process, flights, effect.facts.clone(), effect.labels.clone(), fault)
}
