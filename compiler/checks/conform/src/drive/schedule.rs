//! The random scheduler: it chooses which message arrives next, and which failures happen.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_interp::Message;
use evc_ir::Direction;
use evc_runtime::Loc;
use evc_runtime::rng::{Probability, Rng};
use evc_runtime::trace::Recovery;

use crate::run::Run;
use crate::run::entry::Envelope;

/// The mean number of steps between two restarts.
const RESTART_GAP: u64 = 15;

/// How much likelier the arrival of a message is than an action, a request or a timer.
const MESSAGE_WEIGHT: u64 = 4;

/// The failures and the clients of the simulated runs.
#[derive(Clone, Debug)]
pub struct Environment {
    /// The probability that a message is lost.
    pub loss: Probability,
    /// The probability that a message is duplicated.
    pub duplication: Probability,
    /// Whether messages from one node to another arrive in order, and once.
    pub is_ordered: bool,
    /// The greatest number of restarts in a run.
    pub restarts: u32,
    /// The nodes that may restart, and whether each keeps its state.
    pub restarting: Vec<(Loc, Recovery)>,
    /// The clients, each with its greatest number of requests and the requests that it may send.
    pub clients: Vec<(u32, Vec<(Loc, Message)>)>,
}

/// A step of the environment. It identifies messages by their content, so it keeps its meaning when
/// shrinking removes earlier steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A message arrives; without a sender, it comes from outside.
    Deliver {
        from: Option<Loc>,
        to: Loc,
        message: Message,
    },
    /// A simulated node takes an action.
    Act(Loc, Message),
    /// The program may take an action.
    Time,
    Restart(Loc, Recovery),
}

/// The random choices of one run.
pub struct Schedule {
    /// The environment, with the remaining numbers of restarts and requests.
    left: Environment,
    rng: Rng,
    /// The node of the program.
    driven: Loc,
    /// For each message that was seen in flight, the number of its remaining deliveries.
    arrivals: BTreeMap<u64, u32>,
}

impl Schedule {
    pub fn new(environment: &Environment, driven: Loc, seed: u64) -> Self {
        Self { left: environment.clone(), rng: Rng::new(seed), driven, arrivals: BTreeMap::new() }
    }

    /// The next step; `None` if nothing can happen.
    pub fn next(&mut self, run: &Run<'_>) -> Option<Step> {
        let in_flight = self.in_flight(run);
        let has_actions =
            run.model.messages.iter().any(|message| message.direction == Direction::Action);
        let acting = run.model.nodes().filter(|node| {
            if *node == self.driven {
                has_actions
            } else {
                !run.offers(*node, run.state(*node)).is_empty()
            }
        });
        let acting: Vec<Loc> = acting.collect();
        let clients = self.left.clients.iter().filter(|(times, _)| *times > 0).count();
        let weight = |envelope: &Envelope| if envelope.is_local() { 1 } else { MESSAGE_WEIGHT };
        let total = in_flight.iter().map(|envelope| weight(envelope)).sum::<u64>()
            + (acting.len() + clients) as u64;
        if total == 0 {
            return None;
        }
        if self.left.restarts > 0 && self.rng.below(RESTART_GAP) == 0 {
            self.left.restarts -= 1;
            let (node, recovery) = *any(&self.left.restarting, &mut self.rng);
            return Some(Step::Restart(node, recovery));
        }
        let mut chosen = self.rng.below(total);
        for envelope in in_flight {
            let Some(rest) = chosen.checked_sub(weight(&envelope)) else {
                *self.arrivals.get_mut(&envelope.id).expect("it was seen") -= 1;
                let message = envelope.message.clone();
                return Some(Step::Deliver { from: envelope.from, to: envelope.to, message });
            };
            chosen = rest;
        }
        Some(match acting.get(chosen as usize) {
            Some(node) if *node == self.driven => Step::Time,
            Some(node) => {
                Step::Act(*node, any(&run.offers(*node, run.state(*node)), &mut self.rng).clone())
            }
            None => {
                let mut clients = self.left.clients.iter_mut().filter(|(times, _)| *times > 0);
                let (times, requests) =
                    clients.nth(chosen as usize - acting.len()).expect("it was counted");
                *times -= 1;
                let (to, message) = any(requests, &mut self.rng).clone();
                Step::Deliver { from: None, to, message }
            }
        })
    }

    /// The messages that may arrive next. Decides whether each new message is lost or duplicated.
    fn in_flight(&mut self, run: &Run<'_>) -> Vec<Rc<Envelope>> {
        let Self { left, rng, arrivals, .. } = self;
        let all = run.model.nodes().flat_map(|node| run.inbox(node).all());
        let mut links = BTreeSet::new();
        let mut found = Vec::new();
        for envelope in all.filter(|envelope| run.is_deliverable(envelope)) {
            let is_linked = envelope.from.is_some() && !envelope.is_local();
            let count = *arrivals.entry(envelope.id).or_insert_with(|| {
                if is_linked && rng.chance(left.loss) {
                    0
                } else if is_linked && !left.is_ordered && rng.chance(left.duplication) {
                    2
                } else {
                    1
                }
            });
            if count > 0
                && (!left.is_ordered || !is_linked || links.insert((envelope.from, envelope.to)))
            {
                found.push(Rc::clone(envelope));
            }
        }
        found
    }
}

fn any<'t, T>(all: &'t [T], rng: &mut Rng) -> &'t T {
    all.get(rng.below(all.len() as u64) as usize).expect("there is something to choose")
}
