//! Evaluates global invariants: what the values of several nodes satisfy at every moment.
//!
//! A node has the values of its current state: those of the class after its last event. A node that
//! is down keeps them until its next event. A moment is a *cut*: for each node, a number of
//! changes, such that no later change is known to precede one of these.
//!
//! The cuts of a simulated run form one sequence. A log leaves the order of some events open, so
//! its run may have taken several paths through the cuts. It violates an invariant if each path has
//! a cut that does, and the verdict is unknown if only some do (R. Cooper, K. Marzullo, "Consistent
//! detection of global predicates", 1991).

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Property, PropertyKind};
use evc_runtime::{Loc, Value};

use super::convergence::element;
use super::{Applied, Tally};
use crate::equality::structure;
use crate::judge::false_part::Assignment;
use crate::judge::{Claim, Decided, Judge, Obstacle, Trouble, Violation, WORK_MAX};
use crate::meaning::{Bag, Env, Meaning, Part};
use crate::partial::Gap;
use crate::past::Past;
use crate::run::Run;
use crate::{Reference, stack};

/// The cost of visiting a cut, for each node.
const WORK_OF_CUT: u64 = 20;

/// The values that a node has, one after the other.
struct Timeline {
    node: Loc,
    changes: Vec<Change>,
}

/// The values of a node from some time on.
struct Change {
    /// The event that has led to them; `None` for the first values.
    event: Option<usize>,
    values: Bag,
}

/// A change of a node: the index of its timeline, and its index there.
type Position = (usize, usize);

/// For each timeline, the index of its current change.
type Cut = Vec<usize>;

/// A value of a node in a cut.
#[derive(Clone)]
struct Chosen {
    node: Loc,
    /// The event since which the node has it.
    event: Option<usize>,
    value: Meaning,
}

/// Values for which the body is false.
struct Clash {
    chosen: Vec<Chosen>,
    assignment: Assignment,
}

/// The changes that were judged together, each group with its clash, if it has one.
type Judged = BTreeMap<Vec<Position>, Option<Clash>>;

impl Judge<'_> {
    /// The body for the values of the nodes in each cut.
    pub(super) fn moments(&mut self, applied: &Applied, tally: &mut Tally) -> Decided<()> {
        let timelines = self.timelines(applied)?;
        let mut judged = Judged::new();
        let mut cuts = BTreeSet::from([vec![0; timelines.len()]]);
        let mut is_possible = false;
        while !cuts.is_empty() {
            let mut next = BTreeSet::new();
            let mut violating = None;
            let mut has_path = false;
            for cut in &cuts {
                stack::spend(WORK_OF_CUT * cut.len() as u64);
                if stack::is_spent() {
                    return Err(Trouble::Spent);
                }
                match self.violating(applied, &timelines, cut, &mut judged, tally)? {
                    Some(group) => violating = violating.or(Some(group)),
                    None => {
                        has_path = true;
                        next.extend(self.successors(&timelines, cut));
                    }
                }
            }
            if let Some(group) = violating {
                if !has_path {
                    let clash = judged.remove(&group).flatten().expect("the group has a clash");
                    self.blame_values(applied, clash, tally);
                    return Ok(());
                }
                is_possible = true;
            }
            cuts = next;
        }
        if is_possible { Err(Gap::Time.into()) } else { Ok(()) }
    }

    /// The cuts with one more change.
    fn successors(&self, timelines: &[Timeline], cut: &Cut) -> Vec<Cut> {
        let coming =
            |(timeline, index): (&Timeline, &usize)| timeline.changes.get(index + 1)?.event;
        let coming: Vec<Option<usize>> = timelines.iter().zip(cut).map(coming).collect();
        let is_next = |event: usize| {
            !coming
                .iter()
                .flatten()
                .any(|other| *other != event && self.run.is_earlier(*other, event))
        };
        let next = coming.iter().enumerate().filter(|(_, event)| event.is_some_and(is_next));
        let advanced = |node: usize| {
            cut.iter()
                .enumerate()
                .map(|(other, index)| index + usize::from(other == node))
                .collect()
        };
        next.map(|(node, _)| advanced(node)).collect()
    }

    /// The first group of the changes in a cut whose values make the body false.
    fn violating(
        &mut self,
        applied: &Applied,
        timelines: &[Timeline],
        cut: &Cut,
        judged: &mut Judged,
        tally: &mut Tally,
    ) -> Decided<Option<Vec<Position>>> {
        let positions: Vec<Position> = cut.iter().copied().enumerate().collect();
        let groups = match applied.property.kind {
            PropertyKind::MapInvariant => vec![positions],
            _ => {
                let others = |first: Position| positions.iter().filter(move |it| **it != first);
                let pairs = |first: &Position| {
                    others(*first).map(|it| vec![*first, *it]).collect::<Vec<_>>()
                };
                positions.iter().flat_map(pairs).collect()
            }
        };
        for group in groups {
            if !judged.contains_key(&group) {
                let clash = self.clash(applied, timelines, &group, tally)?;
                judged.insert(group.clone(), clash);
            }
            if judged.get(&group).is_some_and(Option::is_some) {
                return Ok(Some(group));
            }
        }
        Ok(None)
    }

    /// A choice of one value of each change for which the body is false. A map leaves out the nodes
    /// without a value.
    fn clash(
        &mut self,
        applied: &Applied,
        timelines: &[Timeline],
        group: &[Position],
        tally: &mut Tally,
    ) -> Decided<Option<Clash>> {
        let Applied { property, env, .. } = applied;
        let is_map = property.kind == PropertyKind::MapInvariant;
        let mut choices: Vec<Vec<Chosen>> = vec![Vec::new()];
        for (timeline, index) in group {
            let Timeline { node, changes } = timelines.get(*timeline).expect("it is in a cut");
            let Change { event, values } = changes.get(*index).expect("it is in a cut");
            if is_map && values.is_empty() {
                continue;
            }
            stack::spend((choices.len() * values.len()) as u64);
            if stack::is_spent() {
                return Err(Trouble::Spent);
            }
            let chosen =
                |value: &Meaning| Chosen { node: *node, event: *event, value: value.clone() };
            let longer = choices.iter().flat_map(|earlier| {
                values.iter().map(|value| [&earlier[..], &[chosen(value)]].concat())
            });
            choices = longer.collect();
        }
        for chosen in choices {
            let entry = |it: &Chosen| {
                (Value::Loc(it.node), (Meaning::Atom(Value::Loc(it.node)), it.value.clone()))
            };
            let values = match is_map {
                true => vec![Meaning::Map(chosen.iter().map(entry).collect())],
                false => chosen.iter().map(|it| it.value.clone()).collect(),
            };
            let mut env = env.clone();
            for (pattern, value) in
                [&property.first].into_iter().chain(&property.second).zip(values)
            {
                env = self.reference.bind(pattern, value, env)?;
            }
            if self.is_violated(property, &env, tally)? {
                let assignment = Assignment { env, quantified: self.counterexample.clone() };
                return Ok(Some(Clash { chosen, assignment }));
            }
        }
        Ok(None)
    }

    /// The timeline of each node of an invariant.
    fn timelines(&mut self, applied: &Applied) -> Decided<Vec<Timeline>> {
        let first = |(node, values): &(Loc, Bag)| Timeline {
            node: *node,
            changes: vec![Change { event: None, values: values.clone() }],
        };
        if let Some(states) = &self.states {
            return Ok(states.iter().map(first).collect());
        }
        let Applied { property, class, .. } = applied;
        let is_memory = self.reference.hir().state_of_memory(&property.class).is_some();
        let mut timelines = Vec::new();
        for node in self.nodes_of(property)? {
            let mut timeline = first(&(node, self.after(class, node, &[])?));
            for at in self.run.events_of(node) {
                let values = match is_memory {
                    true => self.remembered_after(class, at)?,
                    false => self.observed(class, at)?,
                };
                let last = timeline.changes.last().expect("it has its first values");
                if !are_equal(&last.values, &values) {
                    timeline.changes.push(Change { event: Some(at), values });
                }
            }
            timelines.push(timeline);
        }
        Ok(timelines)
    }

    /// The nodes of an invariant: the honest ones after its `@`, or else all with a process.
    fn nodes_of(&self, property: &Property) -> Decided<BTreeSet<Loc>> {
        let mut nodes = BTreeSet::new();
        if let Some(listed) = &property.nodes {
            let bag = self.reference.eval(listed, &Env::default())?;
            let listed = self.reference.leave(&bag, listed.ty, listed.span);
            let Some(Value::Bag(listed)) = listed else { panic!("`@` takes a bag") };
            for node in listed.iter() {
                let Value::Loc(node) = node else { panic!("`@` takes locations") };
                nodes.extend((!self.run.is_liar(*node)).then_some(*node));
            }
            return Ok(nodes);
        }
        for node in self.run.nodes() {
            let has_halted = Past::new(node).install(self.reference)?;
            nodes.extend((!has_halted).then_some(node));
        }
        Ok(nodes)
    }

    /// The values of a `Memory` after an event: those that it has at the next event.
    fn remembered_after(&mut self, class: &Part, at: usize) -> Decided<Bag> {
        let run = self.run;
        let event = run.event(at);
        let seen = self.history(class, event.life)?;
        match (seen.bags.get(event.place + 1), &seen.fault) {
            (Some(values), _) => Ok(values.clone()),
            (None, Some(fault)) => Err(fault.clone().into()),
            (None, None) => {
                let life = run.lives().get(event.life).expect("each event has a life");
                self.after(class, event.loc, &life.received)
            }
        }
    }

    /// Stores a violation by the values of some nodes. Each value is shown at the event that has
    /// led to it, unless it is the node's first one.
    fn blame_values(&self, applied: &Applied, clash: Clash, tally: &mut Tally) {
        let Applied { property, env, .. } = applied;
        let bound = property.variables.iter();
        let bound = bound.filter_map(|id| Some(self.variable(*id, &env.get(*id)?)));
        let mut violation = Violation { variables: bound.collect(), ..Violation::default() };
        for (index, Chosen { node, event, value }) in clash.chosen.iter().enumerate() {
            let text = &property.text;
            let is_map = property.kind == PropertyKind::MapInvariant;
            let name = if index == 0 || is_map { &text.first } else { &text.second };
            let placed = format!("{name} at {node}");
            match event {
                Some(at) => {
                    let name = if is_map { &placed } else { name };
                    violation.sightings.push(self.sighting(*at, name, value, &property.class));
                }
                None => {
                    let shown = self.shown(value, element(self, &property.class), property.span);
                    violation.variables.push((placed, shown));
                }
            }
        }
        let quantified = clash.assignment.quantified.iter();
        violation.variables.extend(quantified.map(|(id, value)| self.variable(*id, value)));
        let last = clash.chosen.iter().filter_map(|chosen| chosen.event).max();
        tally.violation = Some((last.unwrap_or(0), violation));
        tally.assignment = clash.assignment;
    }
}

/// Whether two bags are known to have the same values, in the same order.
fn are_equal(one: &Bag, other: &Bag) -> bool {
    let is_equal = |(one, other)| structure(one).is_some_and(|one| Some(one) == structure(other));
    one.len() == other.len() && one.iter().zip(other.iter()).all(is_equal)
}

impl Reference {
    /// The nodes of a global invariant, each with the values that its class has before any event.
    /// `nodes` are the honest nodes of the system. Must run inside [`Reference::at_ease`].
    ///
    /// # Errors
    /// If these values cannot be computed.
    ///
    /// # Panics
    /// If the claim is no global invariant, or has variables.
    pub fn first_values(
        &self,
        claim: Claim,
        nodes: impl Iterator<Item = Loc>,
        liars: &[Loc],
    ) -> Result<Vec<(Loc, Vec<Value>)>, Obstacle> {
        assert!(self.is_global_invariant(claim), "other claims have no nodes");
        let Claim::Property(id) = claim else { unreachable!("it is a property") };
        let property = &self.program.hir[id];
        stack::allow(WORK_MAX);
        let run = Run::without_events(liars).among(nodes);
        let mut judge = Judge::new(self, &run);
        let class = judge.class(&property.class, &Env::default())?;
        let ty = element(&judge, &property.class);
        let first = |node: Loc| {
            let values = judge.after(&class, node, &[])?;
            let values = values.iter().map(|value| self.leave(value, ty, property.class.span));
            Ok((node, values.collect::<Option<_>>().ok_or(Obstacle::Functions)?))
        };
        judge.nodes_of(property)?.into_iter().map(first).collect()
    }
}
