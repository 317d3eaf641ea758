//! Computes which labels always occur before others.
//!
//! If every way in which a process can get into a state, or a message can be sent, includes an
//! event, then that event has always happened before. So a claim that one event never occurs
//! without another before it can often be proved on the [`LocalReachability`], without exploring
//! orders of messages. This is a data-flow analysis that computes the greatest solution, starting
//! with all labels (G. Kildall, "A unified approach to global program optimization", 1973).

use std::collections::BTreeSet;

use evc_runtime::Process;
use fixedbitset::FixedBitSet;

use crate::ids::{IdVec, LabelId, MessageId, NodeId};
use crate::reduce::reachability::LocalReachability;
use crate::space::steps::Outcome;

/// A requirement is a label and its possible predecessors; one must precede it. Returns the labels
/// whose requirement is always met: by an earlier event at the same location, or by an event that
/// has led to the sending of the handled message.
pub fn always_preceded<P: Process>(
    reachability: &LocalReachability<P>,
    requirements: &[(LabelId, &BTreeSet<LabelId>)],
) -> BTreeSet<LabelId> {
    PrecedenceAnalysis::new(reachability, requirements).always_preceded()
}

/// The requirements that are met, by index.
type Met = FixedBitSet;

/// A program point, for which the analysis records the requirements that are met on all paths to
/// it.
#[derive(Clone, Copy)]
enum Point {
    /// A node reaches its process with that index.
    Process(NodeId, usize),
    /// A message is sent.
    Message(MessageId),
}

/// The events that always precede a state of a process, or the sending of a message.
pub(crate) struct PrecedenceAnalysis<'s, P: Process> {
    reachability: &'s LocalReachability<P>,
    /// Each label, with its possible predecessors. One of them has to precede it.
    requirements: &'s [(LabelId, &'s BTreeSet<LabelId>)],
    /// For each node, the sets of its processes.
    processes: IdVec<NodeId, Vec<Met>>,
    /// For each message, its set.
    messages: IdVec<MessageId, Met>,
}

impl<'s, P: Process> PrecedenceAnalysis<'s, P> {
    pub(crate) fn new(
        reachability: &'s LocalReachability<P>,
        requirements: &'s [(LabelId, &'s BTreeSet<LabelId>)],
    ) -> Self {
        let none = FixedBitSet::with_capacity(requirements.len());
        let mut all = none.clone();
        all.insert_range(..);
        let mut processes: IdVec<NodeId, Vec<Met>> = IdVec::new();
        for rows in reachability.processes.iter() {
            let mut pasts = vec![all.clone(); rows.len()];
            pasts[0].clone_from(&none);
            processes.push(pasts);
        }
        let mut messages: IdVec<_, _> =
            reachability.cache.messages().map(|_| all.clone()).collect();
        for message in &reachability.origins {
            messages[*message].clone_from(&none);
        }
        let mut past = Self { reachability, requirements, processes, messages };
        while past.follow() {}
        past
    }

    /// The labels whose requirement is met at each of their steps.
    pub(crate) fn always_preceded(&self) -> BTreeSet<LabelId> {
        let mut always_preceded: BTreeSet<LabelId> =
            self.requirements.iter().map(|(label, _)| *label).collect();
        self.each_step(&mut |_, outcome, before| {
            for (at, (label, _)) in self.requirements.iter().enumerate() {
                if outcome.effect.labels.contains(label) && !before.contains(at) {
                    always_preceded.remove(label);
                }
            }
        });
        always_preceded
    }

    /// Propagates the sets along all steps. Returns whether any set changed.
    fn follow(&mut self) -> bool {
        let mut news: Vec<(Point, Met)> = Vec::new();
        self.each_step(&mut |node, outcome, before| {
            let mut after = before.clone();
            for (at, (_, predecessors)) in self.requirements.iter().enumerate() {
                if outcome.effect.labels.iter().any(|label| predecessors.contains(label)) {
                    after.insert(at);
                }
            }
            let point = self.reachability.next(node, outcome);
            if !self.processes[node][point].is_subset(&after) {
                news.push((Point::Process(node, point), after.clone()));
            }
            for sent in &outcome.effect.flights {
                if !self.messages[*sent].is_subset(&after) {
                    news.push((Point::Message(*sent), after.clone()));
                }
            }
        });
        for (point, after) in &news {
            let past = match *point {
                Point::Process(node, process) => &mut self.processes[node][process],
                Point::Message(message) => &mut self.messages[message],
            };
            past.intersect_with(after);
        }
        !news.is_empty()
    }

    /// Calls `look` for each possible step with the requirements that are always met before it.
    fn each_step(&self, look: &mut dyn FnMut(NodeId, &Outcome, &Met)) {
        for (node, rows) in self.reachability.processes.entries() {
            for (process, past) in rows.iter().zip(&self.processes[node]) {
                for message in &self.reachability.messages[node] {
                    let Some(step) = self.reachability.cache.step_known(*process, *message) else {
                        continue;
                    };
                    let mut before = past.clone();
                    before.union_with(&self.messages[*message]);
                    look(node, self.reachability.cache.outcome(step), &before);
                }
            }
        }
    }
}
