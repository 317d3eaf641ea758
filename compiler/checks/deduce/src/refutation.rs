//! Checks the lemmas of a proof on simulated runs, without a solver.
//!
//! The reference interpreter evaluates each event again, and logs its calls and messages. From this
//! log, `replay` updates the ghost state as the theory does, and `model` evaluates the lemmas. A
//! lemma counts as false only if `falsity` finds a counterexample that depends on no guess and on
//! no undefined value. So no proof of such a lemma can succeed.
//!
//! The work limit counts evaluated terms, so a result does not depend on the machine's speed.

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
use falsity::{Instance, find_false_instance};
use replay::{FalseCondition, Halt, Replay};
use rules::Rules;
use world::{Universe, World};

use crate::model::Model;
use crate::model::values::expect_elements;
use crate::outline::applies;
use crate::sort::Sort;
use crate::theory::Part;

/// The work limit for one conjunct of a lemma in one run, in evaluated terms.
const PART_FUEL: u64 = 4_000;

/// The work limit for one conjunct in one state of a run, once the run has shown that some lemma is
/// false.
const CLOSER_FUEL: u64 = 40_000;

/// Checks the lemmas of a proof on simulated runs, for given values of the parameters.
pub struct Refuter {
    rules: Rules,
}

/// A lemma that is false in a run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Refutation {
    /// The name of the lemma.
    pub name: String,
    /// The number of the false conjunct, counted from 1, if there are several.
    pub conjunct: Option<usize>,
    /// The number of events after which the lemma is false.
    pub events: usize,
    /// The point inside the last event, such as ``after the call of `commit` ``; `None` if the
    /// lemma is false after that event.
    pub place: Option<String>,
    /// The variables of the lemma, with the values that make it false.
    pub values: Vec<(String, Value)>,
}

/// The ghost state and the node states after an event.
struct Moment {
    world: World,
    /// The number of the events so far.
    events: usize,
    /// The location of the last event.
    loc: Option<Loc>,
}

impl Refuter {
    /// Creates a refuter for the selected lemmas of `task`, or for all lemmas if none is selected.
    /// Returns `None` if a run can check none of them.
    pub fn new(task: &Task<'_>, params: &[Value]) -> Option<Self> {
        if !Self::covers(task, params) {
            return None;
        }
        Some(Self { rules: Rules::new(task, params)? })
    }

    /// Returns whether runs with `params` satisfy the assumptions that a prover may add on its own:
    /// that no parameter lists a value twice, and that a refinement has one node.
    pub fn covers(Task { hir, sources, .. }: &Task<'_>, params: &[Value]) -> bool {
        let repeats = |value: &Value| {
            matches!(value, Value::List(_) | Value::Bag(_))
                && BTreeSet::from_iter(expect_elements(value)).len() < expect_elements(value).len()
        };
        !params.iter().any(repeats) && (hir.refinements.is_empty() || applies(hir, sources))
    }

    /// Returns whether the proof covers Byzantine nodes.
    pub fn has_liars(&self) -> bool {
        self.rules.has_liars
    }

    /// Returns the names of the lemmas that the refuter checks.
    pub fn lemmas(&self) -> impl Iterator<Item = &str> {
        self.rules.tried.iter().map(|at| self.rules.lemmas[*at].name.as_str())
    }

    /// Returns the assumptions that the refuter cannot evaluate. A refutation counts only if its
    /// run satisfies them.
    pub fn unchecked_assumptions(&self) -> &[Expr] {
        &self.rules.unstated
    }

    /// Searches `trace` for the first lemma that is false in it. `nodes` are the honest nodes, and
    /// `others` are the clients and the Byzantine nodes.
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
        // If the proof covers Byzantine nodes, a client counts as one. A proof for `evc-prove`
        // gives classes different values at a client, so outputs are left undelivered.
        let followed = if rules.has_liars || rules.is_plain { nodes } else { &all };
        let mut replay = Replay::new(rules, universe, followed)?;
        let mut moments = vec![Moment { world: replay.world.clone(), events: 0, loc: None }];
        let mut inside = None;
        for (record, events) in events_before_state_loss(trace).zip(1..) {
            // The theory treats such a message as lost.
            if record.fault.is_some() || is_down(trace, record) {
                continue;
            }
            match self.replay_record(&mut replay, record, events, &mut moments) {
                Ok(()) => continue,
                Err(Halt::Unknown) => {}
                Err(Halt::False(condition)) => inside = Some((events, condition)),
            }
            break;
        }
        let refutation = self.refute_between_events(&mut replay, &moments).or_else(|| {
            let (events, condition) = inside?;
            let FalseCondition { lemma, conjunct, place, instance } = *condition;
            let name = rules.lemmas[lemma].name.clone();
            let conjunct = conjunct.map(|at| at + 1);
            Some(Refutation { name, conjunct, events, place: Some(place), values: instance })
        })?;
        self.meets_assumptions(&replay.universe).then_some(refutation)
    }

    /// Returns whether the parameters and the Byzantine nodes of a run certainly satisfy the
    /// assumptions. The locations of the configuration count as all locations, since nothing
    /// happens at the others.
    fn meets_assumptions(&self, universe: &Universe<'_>) -> bool {
        let mut model = Model::new(universe, Vec::new());
        model.fuel = CLOSER_FUEL;
        model.has_all_locations = true;
        self.rules.assumptions.iter().all(|assumption| model.holds(assumption))
            && !model.is_doubtful()
    }

    /// Replays the event of `record` and the deliveries of its outputs, and appends the state after
    /// each to `moments`.
    fn replay_record(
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
                replay.replay_receipt(
                    loc,
                    id(header),
                    Msg { header: header.clone(), body: body.clone(), authentic },
                )?;
                moments.push(Moment { world: replay.world.clone(), events, loc: Some(loc) });
            }
        }
        Ok(())
    }

    /// Searches `moments`, the states between events, for the earliest in which a lemma is false.
    /// Returns the first lemma that is false there.
    fn refute_between_events(
        &self,
        replay: &mut Replay<'_>,
        moments: &[Moment],
    ) -> Option<Refutation> {
        let lemmas = self.rules.tried.iter().map(|at| &self.rules.lemmas[*at]);
        let parts = lemmas.flat_map(|lemma| (0..lemma.parts.len()).map(move |at| (lemma, at)));
        let mut earliest = None;
        for (lemma, at) in parts.clone() {
            let earlier = &moments[..earliest.unwrap_or(moments.len())];
            earliest = self.find_false_moment(replay, &lemma.parts[at], earlier).or(earliest);
        }
        let moment = &moments[earliest?];
        parts.into_iter().find_map(|(lemma, at)| {
            let values =
                self.find_counterexample(replay, &lemma.parts[at], moment, None, &mut {
                    CLOSER_FUEL
                })?;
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

    /// Searches `moments` for a state in which the conjunct `part` has just become false, and
    /// returns its index.
    fn find_false_moment(
        &self,
        replay: &mut Replay<'_>,
        part: &Part,
        moments: &[Moment],
    ) -> Option<usize> {
        let last = moments.len().checked_sub(1)?;
        // Try the last moment first, since it has the most ghost state. Then try moments that are
        // spread evenly over the run.
        let mut order: Vec<usize> = (0..last).collect();
        order.sort_by_key(|at| at.reverse_bits());
        order.insert(0, last);
        let mut fuel = PART_FUEL;
        let is_rigid = part.statement.is_closed() && !self.rules.is_plain;
        let mut late =
            order.into_iter().take(if is_rigid { 1 } else { usize::MAX }).find(|at| {
                let only = if *at == last { None } else { moments[*at].loc };
                fuel = fuel.saturating_sub(self.rules.ghosts.len() as u64);
                fuel > 0
                    && self
                        .find_counterexample(replay, part, &moments[*at], only, &mut fuel)
                        .is_some()
            })?;
        let mut early = 0;
        while early < late {
            let middle = usize::midpoint(early, late);
            match self
                .find_counterexample(replay, part, &moments[middle], None, &mut { CLOSER_FUEL })
            {
                Some(_) => late = middle,
                None => early = middle + 1,
            }
        }
        Some(late)
    }

    /// Searches for values of the variables that make the conjunct `part` false at a moment. A
    /// conjunct about a node is checked at the location `only`, or at all locations if that is
    /// `None`.
    fn find_counterexample(
        &self,
        replay: &mut Replay<'_>,
        part: &Part,
        Moment { world, .. }: &Moment,
        only: Option<Loc>,
        fuel: &mut u64,
    ) -> Option<Instance> {
        replay.universe.states = world.states.clone();
        let bindings = replay.ghost_bindings(&world.history);
        if !part.is_about_node {
            return find_false_instance(&replay.universe, &bindings, &part.statement, fuel);
        }
        let node = &self.rules.node;
        let mut nodes =
            world.states.iter().filter(|(loc, _)| only.is_none_or(|only| only == **loc));
        nodes.find_map(|(loc, states)| {
            let loc = Value::Loc(*loc);
            let bindings = bindings
                .clone()
                .extended_with(from_ref(&node.location), from_ref(&loc))
                .extended_with(&node.states, states);
            let instance = find_false_instance(&replay.universe, &bindings, &part.statement, fuel)?;
            Some([("the node".to_owned(), loc)].into_iter().chain(instance).collect())
        })
    }
}

/// Returns the events of `trace` up to the first restart at which a node loses its state.
fn events_before_state_loss(trace: &Trace) -> impl Iterator<Item = &Record> {
    let mut incidents = trace.incidents().iter();
    let fresh =
        incidents.find(|it| matches!(it.happening, Happening::Recovered(_, Recovery::Fresh)));
    trace
        .records()
        .iter()
        .take_while(move |record| fresh.is_none_or(|fresh| record.step < fresh.step))
}

/// Returns whether the node of `record` has crashed before that event and has not yet recovered.
fn is_down(trace: &Trace, record: &Record) -> bool {
    let earlier = trace.incidents().iter().filter(|incident| incident.step < record.step);
    earlier.fold(false, |is_down, incident| match incident.happening {
        Happening::Crashed(loc) if loc == record.loc => true,
        Happening::Recovered(loc, _) if loc == record.loc => false,
        _ => is_down,
    })
}
