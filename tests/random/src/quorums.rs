//! Random protocols with quorums, stale messages and restarts, and the truth about them.
//!
//! A protocol is a table of rules. The table is written as evml, and is also run directly by a
//! breadth-first search without reductions. So the truth depends on no part of evc.

use std::collections::BTreeSet;

use evc_runtime::rng::Rng;

use self::claims::Claim;
use self::explorer::{Graph, Ignored};
use self::model::{Kind, Local, Model};
use crate::Protocol;

mod claims;
mod drawing;
mod explorer;
mod model;
mod text;

/// The greatest number of states that the explorer visits.
const STATES_MAX: usize = 3_000;

/// The greatest number of process states that have an output of their own.
const SHOWN_MAX: usize = 24;

/// A protocol without claims.
pub struct Quorums(Model);

/// A protocol with claims, and the results that a search has to have.
pub struct Explored {
    /// The protocol.
    pub protocol: Protocol,
    /// The number of its states.
    pub states: usize,
    /// The claims of its text.
    pub claims: Vec<Expected>,
    /// The length of a shortest run that ends in a fault, if there is one.
    pub fault: Option<usize>,
    /// The names of the messages that occur. Some outputs stand for one process state each.
    pub occurring: BTreeSet<String>,
    /// Whether a node can restart.
    pub has_restarts: bool,
    /// Whether each run to a fault needs a message that its receiver would have ignored earlier.
    pub has_late_fault: bool,
}

/// A claim with its true verdict.
pub struct Expected {
    /// Its name in the text. That of a refinement is `g`.
    pub name: String,
    /// The words for its form.
    pub form: &'static str,
    /// Its verdict, if steps may fault.
    pub truth: Truth,
    /// Whether each violation needs a message that its receiver would have ignored earlier.
    pub is_late: bool,
}

/// The verdict on a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Truth {
    /// It applies to no run.
    Vacuous,
    /// It applies to some run, and none violates it.
    Held,
    /// A shortest run that violates it has this length.
    Violated(usize),
}

impl Truth {
    /// The length of a shortest violating run, if there is one.
    pub fn distance(self) -> Option<usize> {
        if let Self::Violated(distance) = self { Some(distance) } else { None }
    }
}

impl Quorums {
    /// A random protocol.
    pub fn draw(rng: &mut Rng) -> Self {
        Self(drawing::model(rng))
    }

    /// Its texts and options.
    pub fn protocol(&self) -> Protocol {
        text::protocol(&self.0, &[], &[])
    }

    /// Visits all states, and draws claims about them. Returns `None` if there are too many.
    pub fn explore(&self, rng: &mut Rng) -> Option<Explored> {
        let model = &self.0;
        let graph = Graph::explore(model, Ignored::Kept, STATES_MAX)?;
        let hasty = Graph::explore(model, Ignored::Dropped, STATES_MAX)?;
        let claims = claims::draw(model, &graph, &hasty, rng);
        let shown = if once_in(3, rng) { Vec::new() } else { shown_states(model, &graph, rng) };
        let expected = |(number, claim): (usize, &Claim)| {
            let truth = claim.truth(&graph);
            let is_late = truth.distance().is_some() && claim.truth(&hasty).distance().is_none();
            Expected { name: text::claim_name(number, claim), form: claim.form(), truth, is_late }
        };
        Some(Explored {
            protocol: text::protocol(model, &claims, &shown),
            states: graph.edges.len(),
            claims: claims.iter().enumerate().map(expected).collect(),
            fault: graph.nearest_fault(),
            occurring: occurring(model, &graph, &shown),
            has_restarts: model.has_restarts(),
            has_late_fault: graph.nearest_fault().is_some() && hasty.nearest_fault().is_none(),
        })
    }
}

/// Some process states that are reachable, and some that a message would lead to if it came at a
/// time when it cannot.
fn shown_states(model: &Model, graph: &Graph, rng: &mut Rng) -> Vec<Local> {
    let mut states = BTreeSet::from_iter(graph.steps.iter().map(|step| step.outcome.after));
    for step in &graph.steps {
        let other = &graph.steps[rng.below(graph.steps.len() as u64) as usize];
        states.insert(model.step(step.message, other.outcome.after).after);
    }
    let mut states = Vec::from_iter(states);
    while states.len() > SHOWN_MAX {
        states.swap_remove(rng.below(states.len() as u64) as usize);
    }
    states
}

/// The names of the messages that are given, sent or handled.
fn occurring(model: &Model, graph: &Graph, shown: &[Local]) -> BTreeSet<String> {
    let requests = model.clients.iter().flat_map(|client| client.requests());
    let given = model.first.iter().copied().chain(requests);
    let mut kinds: BTreeSet<Kind> = given.map(|message| message.kind).collect();
    let mut entered = BTreeSet::new();
    for step in graph.steps.iter().filter(|step| !step.outcome.faults) {
        kinds.insert(step.message.kind);
        kinds.extend(step.outcome.sends.iter().map(|message| message.kind));
        kinds.extend(step.outcome.outputs.iter().map(|(kind, _)| *kind));
        if step.outcome.before != step.outcome.after {
            entered.insert(step.outcome.after);
        }
    }
    let outputs = shown.iter().filter(|state| entered.contains(state)).map(text::output_name);
    kinds.into_iter().map(|kind| kind.name().to_owned()).chain(outputs).collect()
}

fn once_in(times: u64, rng: &mut Rng) -> bool {
    rng.below(times) == 0
}

fn pick<T: Clone>(all: &[T], rng: &mut Rng) -> T {
    all[rng.below(all.len() as u64) as usize].clone()
}
