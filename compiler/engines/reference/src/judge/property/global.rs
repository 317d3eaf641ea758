//! Evaluates global invariants: what the values of several nodes satisfy at every moment.
//!
//! A node has the values of its current states: the first ones, and then those after its last
//! event. A node that is down keeps them until it restarts. A moment is a *cut*: for each node, a
//! number of changes, such that no later change is known to precede one of these.
//!
//! The cuts of a simulated run form one sequence. A log leaves the order of some events open, so
//! its run may have taken several paths through the cuts. It violates an invariant if each path has
//! a cut that does, and the verdict is unknown if only some do (R. Cooper, K. Marzullo, "Consistent
//! detection of global predicates", 1991).
//!
//! A composition may include a *foreign* state: one that a node does not run, although the node
//! handles its messages. Such a state is computed from these messages. A reader may also expect it
//! to keep its initial value, so a run gets a verdict only if both meanings give the same one.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::{Property, PropertyKind};
use evc_runtime::{Header, Loc, Value};

use super::convergence::element;
use super::{Applied, Tally};
use crate::equality::structure;
use crate::judge::false_part::Assignment;
use crate::judge::{Claim, Decided, Judge, Obstacle, Trouble, Violation, WORK_MAX, WORK_OF_CLASS};
use crate::meaning::{Bag, Env, Form, Meaning, Part};
use crate::partial::Gap;
use crate::past::{Here, Past};
use crate::placement::{ForeignStates, Placement, Presence};
use crate::run::Run;
use crate::{Reference, stack};

/// The cost of visiting a cut, for each node.
const WORK_OF_CUT: u64 = 20;

/// The values that a node has, one after the other.
struct Timeline {
    node: Loc,
    changes: Vec<Change>,
}

impl Timeline {
    /// The timeline of a node whose values never change.
    fn constant(node: Loc, values: &Bag) -> Self {
        let first = Change { event: None, time: Time::default(), values: values.clone() };
        Self { node, changes: vec![first] }
    }
}

/// The values of a node from some time on.
struct Change {
    /// The event that has led to them; `None` for the first values.
    event: Option<usize>,
    time: Time,
    values: Bag,
}

/// The time of a change. A log orders only events, and a restart need not be one.
#[derive(Clone, Copy, Default)]
struct Time {
    /// The step in the trace.
    step: u64,
    /// The last event of the node that is not later, and the first one that is not earlier.
    from: Option<usize>,
    until: Option<usize>,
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

/// The nodes of an invariant, each with the placement of its class.
type Nodes = BTreeMap<Loc, Placement>;

/// The changes that were judged together, each group with its clash, if it has one.
type Judged = BTreeMap<Vec<Position>, Option<Clash>>;

impl Judge<'_> {
    /// The body for the values of the nodes at each moment.
    pub(super) fn moments(&mut self, applied: &Applied, tally: &mut Tally) -> Decided<()> {
        if let Some(states) = &self.states {
            let timelines = states.iter().map(|(node, values)| Timeline::constant(*node, values));
            return self.judge_cuts(applied, timelines.collect(), tally);
        }
        let nodes = self.nodes_of(applied.property, &applied.class)?;
        let timelines = self.timelines(&applied.class, &nodes)?;
        self.judge_cuts(applied, timelines, tally)?;

        let Some(foreign) = self.reference.foreign_states_of(applied.property, &nodes) else {
            return Ok(());
        };
        let timelines = self.timelines_without_foreign_states(&applied.class, &nodes)?;
        let mut if_frozen = Tally::new();
        let outcome = self.judge_cuts(applied, timelines, &mut if_frozen);
        if outcome.is_ok() && if_frozen.violation.is_some() == tally.violation.is_some() {
            return Ok(());
        }
        tally.violation = None;
        outcome?;
        Err(Trouble::Unplaced(foreign.refusal()))
    }

    /// Judges the body for the values of the nodes in each cut.
    fn judge_cuts(
        &mut self,
        applied: &Applied,
        timelines: Vec<Timeline>,
        tally: &mut Tally,
    ) -> Decided<()> {
        let mut judged = Judged::new();
        // Each cut comes with the only timeline in which it differs from one without a clash.
        let mut cuts = BTreeMap::from([(vec![0; timelines.len()], None)]);
        let mut is_possible = false;
        while !cuts.is_empty() {
            let mut next = BTreeMap::new();
            let mut violating = None;
            let mut has_path = false;
            for (cut, changed) in &cuts {
                stack::spend(WORK_OF_CUT * cut.len() as u64);
                if stack::is_spent() {
                    return Err(Trouble::Spent);
                }
                let groups = groups(applied.property, cut, *changed);
                match self.violating(applied, &timelines, groups, &mut judged, tally)? {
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

    /// The cuts with one more change, each with the timeline of that change.
    fn successors(&self, timelines: &[Timeline], cut: &Cut) -> Vec<(Cut, Option<usize>)> {
        let time = |(node, (timeline, index)): (usize, (&Timeline, &usize))| {
            Some((node, timeline.changes.get(index + 1)?.time))
        };
        let mut coming: Vec<_> = timelines.iter().zip(cut).enumerate().filter_map(time).collect();
        coming.sort_by_key(|(_, time)| time.step);
        let is_next = |(node, time): &&(usize, Time)| {
            !coming.iter().any(|(other, then)| other != node && self.precedes(*then, *time))
        };
        let advanced = |node: usize| {
            let indexes = cut.iter().enumerate();
            indexes.map(|(other, index)| index + usize::from(other == node)).collect()
        };
        coming.iter().filter(is_next).map(|(node, _)| (advanced(*node), Some(*node))).collect()
    }

    /// Whether a change is certainly earlier than one of another node.
    fn precedes(&self, one: Time, other: Time) -> bool {
        if !self.run.is_partially_ordered() {
            return one.step < other.step;
        }
        one.until.zip(other.from).is_some_and(|(until, from)| self.run.is_earlier(until, from))
    }

    /// The first group of changes whose values make the body false.
    fn violating(
        &mut self,
        applied: &Applied,
        timelines: &[Timeline],
        groups: Vec<Vec<Position>>,
        judged: &mut Judged,
        tally: &mut Tally,
    ) -> Decided<Option<Vec<Position>>> {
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
            let Change { event, values, .. } = changes.get(*index).expect("it is in a cut");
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
    fn timelines(&mut self, class: &Part, nodes: &Nodes) -> Decided<Vec<Timeline>> {
        nodes.keys().map(|node| self.timeline(class, *node)).collect()
    }

    /// Like [`Self::timelines`], if foreign states keep their initial values.
    fn timelines_without_foreign_states(
        &mut self,
        class: &Part,
        nodes: &Nodes,
    ) -> Decided<Vec<Timeline>> {
        let freeze = |past: &Past| match nodes.get(&past.loc) {
            Some(placed) => {
                past.with_frozen_states(placed.foreign_states.keys().copied().collect())
            }
            None => past.clone(),
        };
        let frozen = self.pasts.iter().map(freeze).collect();
        let pasts = std::mem::replace(&mut self.pasts, frozen);
        let timelines = self.timelines(class, nodes);
        self.pasts = pasts;
        timelines
    }

    fn timeline(&mut self, class: &Part, node: Loc) -> Decided<Timeline> {
        let run = self.run;
        let first = self.first_values(class, node)?;
        let start = |time| Change { event: None, time, values: first.clone() };
        let mut changes = vec![start(Time::default())];
        let mut fresh_starts = run.fresh_starts(node).peekable();
        let mut last = None;
        for at in run.events_of(node) {
            let event = run.event(at);
            let past = self.pasts.get_mut(event.life).expect("each event has a life");
            let order = past.order();
            while let Some(step) = fresh_starts.next_if(|step| *step < event.step) {
                // In a log, one line stands for a restart and its boot.
                let boots = past.info(&order, 0).is_some_and(|msg| msg.header == Header::boot());
                let from = if boots { Some(at) } else { last };
                changes.push(start(Time { step, from, until: Some(at) }));
            }
            stack::spend(WORK_OF_CLASS);
            let mut here = Here { reference: self.reference, past };
            let values = match &class.form {
                Form::State(_, state) => here.after(state, class, &order, event.place)?,
                _ => here.class(class, &order, event.place)?,
            };
            last = Some(at);
            let time = Time { step: event.step, from: last, until: last };
            changes.push(Change { event: last, time, values });
        }
        changes.extend(fresh_starts.map(|step| start(Time { step, from: last, until: None })));
        changes.dedup_by(|later, earlier| are_equal(&earlier.values, &later.values));
        Ok(Timeline { node, changes })
    }

    /// The values of a class while each of its states is `i loc`.
    fn first_values(&self, class: &Part, node: Loc) -> Decided<Bag> {
        let past = &mut Past::new(node);
        let order = past.order();
        Ok(Here { reference: self.reference, past }.class(class, &order, 0)?)
    }

    /// The nodes of an invariant: the honest ones after its `@`, or else all that have its class.
    fn nodes_of(&self, property: &Property, class: &Part) -> Decided<Nodes> {
        let name = self.reference.spelled(&property.text.class, &property.class);
        let mut placement = self.reference.placement(class, self.run.nodes())?;
        placement.retain(|_, placed| placed.presence != Presence::Absent);
        let nodes: BTreeSet<Loc> = match &property.nodes {
            Some(listed) => {
                let bag = self.reference.eval(listed, &Env::default())?;
                let bag = bag.as_bag().expect("`@` takes a bag");
                let listed = bag.iter().map(|node| node.as_loc().expect("`@` takes locations"));
                listed.filter(|node| !self.run.is_liar(*node)).collect()
            }
            None if placement.is_empty() => {
                return Err(Trouble::Unplaced(format!("no honest node runs `{name}`")));
            }
            None => placement.keys().copied().collect(),
        };
        for node in &nodes {
            return Err(Trouble::Unplaced(match placement.get(node).map(|it| it.presence) {
                Some(Presence::Present) => continue,
                Some(Presence::Absent) | None => format!(
                    "`{node}` does not run `{name}`: leave it out after `@`, or state the claim \
                     about the messages that it receives"
                ),
                Some(Presence::External) => format!(
                    "`{name}` records outputs, and their clients have no state: state the claim \
                     about events, with `observes`"
                ),
                Some(Presence::Doubtful) => format!(
                    "evc cannot tell whether `{node}` runs `{name}` with these arguments: name \
                     each function or class among them, and use these names in `main`, too"
                ),
                Some(Presence::Transient) => format!(
                    "`{node}` does not run `{name}` from its first event to its last: keep the \
                     value outside `>>=`, `until`, `Once` and `Local`, or state the claim about events"
                ),
            }));
        }
        placement.retain(|node, _| nodes.contains(node));
        Ok(placement)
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

/// The groups of changes in a cut that the body is about: all together, or each pair. If only one
/// timeline has `changed`, only its pairs are new.
fn groups(property: &Property, cut: &Cut, changed: Option<usize>) -> Vec<Vec<Position>> {
    let positions = || cut.iter().copied().enumerate();
    if property.kind == PropertyKind::MapInvariant {
        return vec![positions().collect()];
    }
    let mut pairs = BTreeSet::new();
    for one in positions().filter(|(timeline, _)| changed.is_none_or(|it| it == *timeline)) {
        for other in positions().filter(|other| *other != one) {
            pairs.extend([[one, other], [other, one]]);
        }
    }
    pairs.into_iter().map(Vec::from).collect()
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
            let values = judge.first_values(&class, node)?;
            let values = values.iter().map(|value| self.leave(value, ty, property.class.span));
            Ok((node, values.collect::<Option<_>>().ok_or(Obstacle::Functions)?))
        };
        judge.nodes_of(property, &class)?.into_keys().map(first).collect()
    }

    /// Returns the states that a global invariant reads at nodes that do not run them, if there are
    /// any. `nodes` are the honest nodes of the system.
    ///
    /// # Errors
    /// If the invariant cannot be evaluated on these nodes.
    ///
    /// # Panics
    /// If the claim is no global invariant, or has variables.
    pub fn foreign_states(
        &self,
        claim: Claim,
        nodes: &[Loc],
        liars: &[Loc],
    ) -> Result<Option<ForeignStates>, Obstacle> {
        assert!(self.is_global_invariant(claim), "other claims have no nodes");
        let Claim::Property(id) = claim else { unreachable!("it is a property") };
        let property = &self.program.hir[id];
        stack::ample(|| {
            stack::allow(WORK_MAX);
            let run = Run::without_events(liars).among(nodes.iter().copied());
            let mut judge = Judge::new(self, &run);
            let class = judge.class(&property.class, &Env::default())?;
            Ok(self.foreign_states_of(property, &judge.nodes_of(property, &class)?))
        })
    }

    fn foreign_states_of(&self, property: &Property, nodes: &Nodes) -> Option<ForeignStates> {
        let mut places: BTreeMap<Span, BTreeSet<Loc>> = BTreeMap::new();
        for (node, placement) in nodes {
            for place in placement.foreign_states.values() {
                places.entry(*place).or_default().insert(*node);
            }
        }
        let class = self.spelled(&property.text.class, &property.class).to_string();
        (!places.is_empty()).then_some(ForeignStates { class, places })
    }
}
