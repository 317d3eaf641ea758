//! Checks the lemmas of a proof on simulated runs, without a solver.
//!
//! The definition of the language evaluates each event again, and notes its calls and messages.
//! From these notes, `replay` writes the history as the theory does, and the `model` gives the
//! terms of the lemmas their values. A lemma counts as false only if `falsity` finds an instance
//! that depends on no guess and on no undefined value. So no proof of it can succeed.
//!
//! The work is limited in evaluated terms, so a result does not depend on the machine's speed.

mod falsity;
mod replay;
mod rules;
mod world;

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_hir::{Direction, Expr, MessageId};
use evc_runtime::trace::{Happening, Record, Recovery, Trace};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Map, Value};
use evc_solver::Task;
use falsity::{Instance, false_instance};
use replay::{FalseCondition, Halt, Replay};
use rules::Rules;
use world::{Universe, World};

use crate::model::Model;
use crate::model::values::elements;
use crate::outline::applies;
use crate::sort::Sort;
use crate::theory::Part;

/// The work for one conjunct of a lemma in one run, in evaluated terms.
const PART_FUEL: u64 = 4_000;

/// The work for one conjunct in one world, once a run has shown that some lemma is false.
const CLOSER_FUEL: u64 = 40_000;

/// The lemmas of a proof, with values for its parameters.
pub struct Refuter {
    rules: Rules,
}

/// A lemma that is false in a run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Refutation {
    /// The name of the lemma.
    pub name: String,
    /// The number of the conjunct from 1, if the lemma has several there.
    pub conjunct: Option<usize>,
    /// The number of the events that it takes.
    pub events: usize,
    /// The place inside the last of them, such as ``after the call of `commit` ``; `None` if the
    /// lemma is false after that event.
    pub place: Option<String>,
    /// The variables of the lemma, with the values that make it false.
    pub values: Vec<(String, Value)>,
}

/// The world after an event.
struct Moment {
    world: World,
    /// The number of the events so far.
    events: usize,
    /// The location of the last one.
    loc: Option<Loc>,
}

impl Refuter {
    /// The refuter for the selected lemmas of a task, or for all of them; `None` if a run can check
    /// none.
    pub fn new(task: &Task<'_>, params: &[Value]) -> Option<Self> {
        if !Self::covers(task, params) {
            return None;
        }
        Some(Self { rules: Rules::new(task, params)? })
    }

    /// Whether the runs with some parameters meet the assumptions that a prover may make itself:
    /// that no parameter lists a value twice, and that a refinement has one node.
    pub fn covers(Task { hir, sources, .. }: &Task<'_>, params: &[Value]) -> bool {
        let repeats = |value: &Value| {
            matches!(value, Value::List(_) | Value::Bag(_))
                && BTreeSet::from_iter(elements(value)).len() < elements(value).len()
        };
        !params.iter().any(repeats) && (hir.refinements.is_empty() || applies(hir, sources))
    }

    /// Whether the proof covers nodes that lie.
    pub fn has_liars(&self) -> bool {
        self.rules.has_liars
    }

    /// The names of the lemmas that it checks.
    pub fn lemmas(&self) -> impl Iterator<Item = &str> {
        self.rules.tried.iter().map(|at| self.rules.lemmas[*at].name.as_str())
    }

    /// The assumptions that it cannot evaluate. A refutation counts only if its run meets them.
    pub fn unchecked_assumptions(&self) -> &[Expr] {
        &self.rules.unstated
    }

    /// The first lemma that is false in a run, if one is found. `nodes` do not lie, and `others`
    /// are the clients and the liars.
    pub fn refute(&self, trace: &Trace, nodes: &[Loc], others: &[Loc]) -> Option<Refutation> {
        let rules = &self.rules;
        let all = [nodes, others].concat();
        let mut universe = Universe {
            reference: &rules.reference,
            params: &rules.params,
            equations: &rules.equations,
            honest: rules.has_liars.then(|| nodes.iter().copied().collect()),
            versions: Vec::new(),
            seen: rules.quantified_sorts().into_iter().map(|sort| (sort, Vec::new())).collect(),
            states: Map::default(),
        };
        universe.seen.insert(Sort::loc(), all.iter().copied().map(Value::Loc).collect());
        // With liars, a client counts as one. A plain proof gives classes other values at a client,
        // so its outputs stay on their way.
        let followed = if rules.has_liars || rules.is_plain { nodes } else { &all };
        let mut replay = Replay::new(rules, universe, followed)?;
        let mut moments = vec![Moment { world: replay.world.clone(), events: 0, loc: None }];
        let mut inside = None;
        for (record, events) in with_states_kept(trace).zip(1..) {
            // To the theory, such a message is lost.
            if record.fault.is_some() || is_down(trace, record) {
                continue;
            }
            match self.follow(&mut replay, record, events, &mut moments) {
                Ok(()) => continue,
                Err(Halt::Unknown) => {}
                Err(Halt::False(condition)) => inside = Some((events, condition)),
            }
            break;
        }
        let refutation = self.between_events(&mut replay, &moments).or_else(|| {
            let (events, condition) = inside?;
            let FalseCondition { lemma, conjunct, place, instance } = *condition;
            let name = rules.lemmas[lemma].name.clone();
            let conjunct = conjunct.map(|at| at + 1);
            Some(Refutation { name, conjunct, events, place: Some(place), values: instance })
        })?;
        self.meets_assumptions(&replay.universe).then_some(refutation)
    }

    /// Whether the parameters and the liars of a run certainly meet the assumptions. The locations
    /// of the configuration count as all locations: nothing happens at the others.
    fn meets_assumptions(&self, universe: &Universe<'_>) -> bool {
        let mut model = Model::new(universe, Vec::new());
        model.fuel = CLOSER_FUEL;
        model.has_all_locations = true;
        self.rules.assumptions.iter().all(|assumption| model.holds(assumption))
            && !model.is_doubtful()
    }

    /// Takes the event of a record, and the events of its outputs.
    fn follow(
        &self,
        replay: &mut Replay<'_>,
        record: &Record,
        events: usize,
        moments: &mut Vec<Moment>,
    ) -> Result<(), Halt> {
        let reference = &self.rules.reference;
        let id = |header: &Header| {
            let mut ids = (0..).map(MessageId).zip(reference.headers());
            ids.find(|(_, own)| *own == header).map(|(id, _)| id)
        };
        let is_internal = |id: MessageId| reference.hir()[id].direction == Direction::Internal;
        let has_sender = record.cause.is_some() || record.action.is_some();
        let is_covered =
            id(&record.header).is_none_or(|id| replay.may_arrive(id, &record.value, has_sender));
        // A proof may assume that internal messages go only to nodes.
        let outputs = record.sends.iter().filter(|send| send.external);
        if !is_covered
            || !self.rules.has_liars
                && outputs.clone().any(|send| id(&send.header).is_some_and(is_internal))
        {
            return Err(Halt::Unknown);
        }
        let own = (record.loc, &record.header, &record.value, record.signed);
        let outputs = outputs.map(|send| (send.to, &send.header, &send.value, send.signed));
        for (loc, header, body, authentic) in [own].into_iter().chain(outputs) {
            if replay.world.states.contains_key(&loc) {
                replay.receive(
                    loc,
                    id(header),
                    Msg { header: header.clone(), body: body.clone(), authentic },
                )?;
                moments.push(Moment { world: replay.world.clone(), events, loc: Some(loc) });
            }
        }
        Ok(())
    }

    /// The first lemma that is false at the earliest moment at which one was found to be.
    fn between_events(&self, replay: &mut Replay<'_>, moments: &[Moment]) -> Option<Refutation> {
        let lemmas = self.rules.tried.iter().map(|at| &self.rules.lemmas[*at]);
        let parts = lemmas.flat_map(|lemma| (0..lemma.parts.len()).map(move |at| (lemma, at)));
        let mut earliest = None;
        for (lemma, at) in parts.clone() {
            let earlier = &moments[..earliest.unwrap_or(moments.len())];
            earliest = self.false_moment(replay, &lemma.parts[at], earlier).or(earliest);
        }
        let moment = &moments[earliest?];
        parts.into_iter().find_map(|(lemma, at)| {
            let values =
                self.instance(replay, &lemma.parts[at], moment, None, &mut { CLOSER_FUEL })?;
            let conjunct = (lemma.parts.len() > 1).then_some(at + 1);
            Some(Refutation {
                name: lemma.name.clone(),
                conjunct,
                events: moment.events,
                place: None,
                values,
            })
        })
    }

    /// The index of a moment at which a conjunct has just become false, if one is found.
    fn false_moment(
        &self,
        replay: &mut Replay<'_>,
        part: &Part,
        moments: &[Moment],
    ) -> Option<usize> {
        let last = moments.len().checked_sub(1)?;
        // The last moment has the most history. The others are spread evenly over the run.
        let mut order: Vec<usize> = (0..last).collect();
        order.sort_by_key(|at| at.reverse_bits());
        order.insert(0, last);
        let mut fuel = PART_FUEL;
        let is_rigid = part.statement.is_closed() && !self.rules.is_plain;
        let mut late =
            order.into_iter().take(if is_rigid { 1 } else { usize::MAX }).find(|at| {
                let only = moments[*at].loc.filter(|_| *at != last);
                fuel = fuel.saturating_sub(self.rules.ghosts.len() as u64);
                fuel > 0 && self.instance(replay, part, &moments[*at], only, &mut fuel).is_some()
            })?;
        let mut early = 0;
        while early < late {
            let middle = usize::midpoint(early, late);
            match self.instance(replay, part, &moments[middle], None, &mut { CLOSER_FUEL }) {
                Some(_) => late = middle,
                None => early = middle + 1,
            }
        }
        Some(late)
    }

    /// The values with which a conjunct is false at a moment. One about a node is checked for
    /// `only` that location, or else for all.
    fn instance(
        &self,
        replay: &mut Replay<'_>,
        part: &Part,
        Moment { world, .. }: &Moment,
        only: Option<Loc>,
        fuel: &mut u64,
    ) -> Option<Instance> {
        replay.universe.states = world.states.clone();
        let bindings = replay.bindings(&world.history);
        if !part.is_about_node {
            return false_instance(&replay.universe, &bindings, &part.statement, fuel);
        }
        let node = &self.rules.node;
        let mut nodes =
            world.states.iter().filter(|(loc, _)| only.is_none_or(|only| only == **loc));
        nodes.find_map(|(loc, states)| {
            let loc = Value::Loc(*loc);
            let bindings = bindings
                .clone()
                .and(from_ref(&node.location), from_ref(&loc))
                .and(&node.states, states);
            let instance = false_instance(&replay.universe, &bindings, &part.statement, fuel)?;
            Some([("the node".to_owned(), loc)].into_iter().chain(instance).collect())
        })
    }
}

/// The events of a run before a node first restarts without its state.
fn with_states_kept(trace: &Trace) -> impl Iterator<Item = &Record> {
    let mut incidents = trace.incidents().iter();
    let fresh =
        incidents.find(|it| matches!(it.happening, Happening::Recovered(_, Recovery::Fresh)));
    trace
        .records()
        .iter()
        .take_while(move |record| fresh.is_none_or(|fresh| record.step < fresh.step))
}

/// Whether the node of an event has crashed, and has not recovered.
fn is_down(trace: &Trace, record: &Record) -> bool {
    let earlier = trace.incidents().iter().filter(|incident| incident.step < record.step);
    earlier.fold(false, |is_down, incident| match incident.happening {
        Happening::Crashed(loc) if loc == record.loc => true,
        Happening::Recovered(loc, _) if loc == record.loc => false,
        _ => is_down,
    })
}
