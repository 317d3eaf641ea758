//! Computes which sights always occur before others.
//!
//! If every way in which a process can get into a state, or a message can be sent, includes an
//! event, then that event has always happened before. So a claim that one thing never occurs
//! without another before it can often be proved on the [`LocalReachability`], without exploring
//! orders of messages. This is a data-flow analysis that computes the greatest solution, starting
//! with all sights (G. Kildall, "A unified approach to global program optimization", 1973).

use std::collections::BTreeSet;

use evc_runtime::Process;
use fixedbitset::FixedBitSet;

use crate::ids::{IdVec, MessageId, NodeId, SightId};
use crate::reduce::reachability::LocalReachability;
use crate::space::steps::Outcome;

/// Each offence is a sight with the sights that excuse it. Returns the sights that only occur after
/// a sight that excuses them: at the same location, or at an event that led to the message being
/// sent.
pub fn excused<P: Process>(
    reachability: &LocalReachability<P>,
    offences: &[(SightId, &BTreeSet<SightId>)],
) -> BTreeSet<SightId> {
    PrecedenceAnalysis::new(reachability, offences).excused()
}

/// The excused offences, by index.
type Excused = FixedBitSet;

/// A point for which the analysis records what has always happened before.
#[derive(Clone, Copy)]
enum Place {
    /// A node reaches its process with that index.
    Process(NodeId, usize),
    /// A message is sent.
    Message(MessageId),
}

/// The events that always precede a state of a process, or the sending of a message.
pub(crate) struct PrecedenceAnalysis<'s, P: Process> {
    reachability: &'s LocalReachability<P>,
    /// Sights, each with those that excuse it.
    offences: &'s [(SightId, &'s BTreeSet<SightId>)],
    /// For each node, the sets of its processes.
    processes: IdVec<NodeId, Vec<Excused>>,
    /// For each message, its set.
    messages: IdVec<MessageId, Excused>,
}

impl<'s, P: Process> PrecedenceAnalysis<'s, P> {
    pub(crate) fn new(
        reachability: &'s LocalReachability<P>,
        offences: &'s [(SightId, &'s BTreeSet<SightId>)],
    ) -> Self {
        let none = FixedBitSet::with_capacity(offences.len());
        let mut all = none.clone();
        all.insert_range(..);
        let mut processes: IdVec<NodeId, Vec<Excused>> = IdVec::new();
        for rows in reachability.processes.iter() {
            let mut pasts = vec![all.clone(); rows.all.len()];
            pasts[0].clone_from(&none);
            processes.push(pasts);
        }
        let mut messages: IdVec<_, _> =
            reachability.cache.messages().map(|_| all.clone()).collect();
        for message in &reachability.origins {
            messages[*message].clone_from(&none);
        }
        let mut past = Self { reachability, offences, processes, messages };
        while past.follow() {}
        past
    }

    /// The sights that never occur without an earlier one that excuses them.
    pub(crate) fn excused(&self) -> BTreeSet<SightId> {
        let mut excused: BTreeSet<SightId> =
            self.offences.iter().map(|(sight, _)| *sight).collect();
        self.each_step(&mut |_, outcome, before| {
            for (at, (sight, _)) in self.offences.iter().enumerate() {
                if outcome.effect.sights.contains(sight) && !before.contains(at) {
                    excused.remove(sight);
                }
            }
        });
        excused
    }

    /// Propagates the sets along all steps. Returns whether any set changed.
    fn follow(&mut self) -> bool {
        let mut news: Vec<(Place, Excused)> = Vec::new();
        self.each_step(&mut |node, outcome, before| {
            let mut after = before.clone();
            for (at, (_, excuses)) in self.offences.iter().enumerate() {
                if outcome.effect.sights.iter().any(|sight| excuses.contains(sight)) {
                    after.insert(at);
                }
            }
            let place = self.reachability.next(node, outcome);
            if !self.processes[node][place].is_subset(&after) {
                news.push((Place::Process(node, place), after.clone()));
            }
            for sent in &outcome.effect.flights {
                if !self.messages[*sent].is_subset(&after) {
                    news.push((Place::Message(*sent), after.clone()));
                }
            }
        });
        for (place, after) in &news {
            let past = match *place {
                Place::Process(node, process) => &mut self.processes[node][process],
                Place::Message(message) => &mut self.messages[message],
            };
            past.intersect_with(after);
        }
        !news.is_empty()
    }

    /// Calls `look` for each possible step with the set of what has always happened before it.
    fn each_step(&self, look: &mut dyn FnMut(NodeId, &Outcome, &Excused)) {
        for (node, rows) in self.reachability.processes.entries() {
            for (process, past) in rows.all.iter().zip(&self.processes[node]) {
                for message in &self.reachability.messages[node].all {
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
