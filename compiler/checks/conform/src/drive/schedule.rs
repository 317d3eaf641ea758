//! The random scheduler: it chooses which message arrives next, and which failures happen.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_interp::Message;
use evc_ir::Direction;
use evc_runtime::Loc;
use evc_runtime::rng::{Probability, Rng};
use evc_runtime::trace::Recovery;

use crate::run::Run;
use crate::run::envelope::Envelope;

/// The mean number of steps between two restarts.
const RESTART_GAP: u64 = 15;

/// How much likelier the arrival of a message is than an action, a request or a timer.
const MESSAGE_WEIGHT: u64 = 4;

/// The maximum number of consecutive clock ticks for a program whose node offers no action. The
/// ticks check that the program stays silent, but more of them would only use up the steps of the
/// run.
const IDLE_TICKS_MAX: u32 = 20;

/// The failures and the clients of the simulated runs.
#[derive(Clone, Debug)]
pub struct Environment {
    /// The probability that a message is lost.
    pub loss: Probability,
    /// The probability that a message is duplicated.
    pub duplication: Probability,
    /// Whether messages from one node to another arrive in order, and once.
    pub is_ordered: bool,
    /// The maximum number of restarts in a run.
    pub restarts: u32,
    /// The nodes that may restart, and whether each keeps its state.
    pub restarting: Vec<(Loc, Recovery)>,
    /// The clients, each with its maximum number of requests and the requests that it may send.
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
    /// A message arrives at the program, although no node of this run has sent it.
    Inject {
        from: Option<Loc>,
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
    /// The environment, with the remaining number of restarts.
    left: Environment,
    rng: Rng,
    /// The node of the program.
    driven: Loc,
    /// For each message that was seen in flight, the number of its remaining deliveries.
    arrivals: BTreeMap<u64, u32>,
    /// For each client, the step numbers at which its remaining requests become due, in descending
    /// order.
    requests_due: Vec<Vec<u64>>,
    /// The number of the next step. It jumps ahead if only a later request can happen.
    now: u64,
    /// The number of clock ticks since the program's latest event during which its node offered no
    /// action.
    idle_ticks: u32,
}

impl Schedule {
    /// Creates the random schedule for `seed`, for a run of at most `steps_max` steps.
    pub fn new(environment: &Environment, driven: Loc, seed: u64, steps_max: usize) -> Self {
        let mut rng = Rng::new(seed);
        Self {
            requests_due: spread_requests(environment, steps_max as u64, &mut rng),
            left: environment.clone(),
            rng,
            driven,
            arrivals: BTreeMap::new(),
            now: 0,
            idle_ticks: 0,
        }
    }

    /// Picks the next step of `run` at random and advances the schedule. Returns `None` if nothing
    /// can happen.
    pub fn next_step(&mut self, run: &Run<'_>) -> Option<Step> {
        let step = self.choose_step(run)?;
        self.now += 1;
        match &step {
            Step::Time if !has_offers(run, self.driven) => self.idle_ticks += 1,
            Step::Deliver { to: node, .. } | Step::Restart(node, _) if *node == self.driven => {
                self.idle_ticks = 0;
            }
            _ => {}
        }
        Some(step)
    }

    /// Picks a restart, a delivery, an action, a clock tick or a client request at random. Returns
    /// `None` if nothing can happen.
    fn choose_step(&mut self, run: &Run<'_>) -> Option<Step> {
        let in_flight = self.deliverable_messages(run);
        let has_actions =
            run.model.messages.iter().any(|message| message.direction == Direction::Action);
        let may_idle = has_actions && self.idle_ticks < IDLE_TICKS_MAX;
        let may_act = |node: &Loc| has_offers(run, *node) || *node == self.driven && may_idle;
        let acting: Vec<Loc> = run.model.nodes().filter(may_act).collect();
        if in_flight.is_empty() && acting.is_empty() {
            let earliest = self.requests_due.iter().filter_map(|steps| steps.last()).min()?;
            self.now = self.now.max(*earliest);
        }
        let is_due = |steps: &Vec<u64>| steps.last().is_some_and(|step| *step <= self.now);
        let clients = self.requests_due.iter().enumerate().filter(|(_, steps)| is_due(steps));
        let clients: Vec<usize> = clients.map(|(client, _)| client).collect();
        if self.left.restarts > 0 && self.rng.below(RESTART_GAP) == 0 {
            self.left.restarts -= 1;
            let (node, recovery) = *pick_random(&self.left.restarting, &mut self.rng);
            return Some(Step::Restart(node, recovery));
        }
        let weight = |envelope: &Envelope| if envelope.is_local() { 1 } else { MESSAGE_WEIGHT };
        let total = in_flight.iter().map(|envelope| weight(envelope)).sum::<u64>()
            + (acting.len() + clients.len()) as u64;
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
            Some(node) => Step::Act(
                *node,
                pick_random(&run.offered_actions(*node, run.state(*node)), &mut self.rng).clone(),
            ),
            None => {
                let client = clients.get(chosen as usize - acting.len()).expect("it was counted");
                self.take_client_request(*client)
            }
        })
    }

    /// Uses up one of the due requests of `client`, and returns the delivery of a random request
    /// from its list.
    fn take_client_request(&mut self, client: usize) -> Step {
        self.requests_due.get_mut(client).expect("each client has its steps").pop();
        let (_, requests) = self.left.clients.get(client).expect("it is one of the clients");
        let (to, message) = pick_random(requests, &mut self.rng).clone();
        Step::Deliver { from: None, to, message }
    }

    /// Returns the messages that may arrive next. For each message not seen before, decides at
    /// random whether it is lost or duplicated.
    fn deliverable_messages(&mut self, run: &Run<'_>) -> Vec<Rc<Envelope>> {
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

/// Picks at random, for each request of each client, the step at which it becomes due. Half of the
/// requests become due together with the previous request, so that requests also overlap. The last
/// quarter of the run is left for their effects.
fn spread_requests(environment: &Environment, steps_max: u64, rng: &mut Rng) -> Vec<Vec<u64>> {
    let latest = steps_max - steps_max / 4;
    let mut previous = 0;
    let mut all = Vec::new();
    for (times, _) in &environment.clients {
        let mut steps = Vec::new();
        // A run has no room for more requests than steps.
        for _ in 0..u64::from(*times).min(steps_max) {
            if rng.below(2) == 0 {
                previous = rng.below(latest);
            }
            steps.push(previous);
        }
        steps.sort_unstable_by_key(|step| Reverse(*step));
        all.push(steps);
    }
    all
}

fn has_offers(run: &Run<'_>, node: Loc) -> bool {
    !run.offered_actions(node, run.state(node)).is_empty()
}

/// Returns a random element of `all`, which must not be empty.
fn pick_random<'t, T>(all: &'t [T], rng: &mut Rng) -> &'t T {
    all.get(rng.below(all.len() as u64) as usize).expect("there is something to choose")
}
