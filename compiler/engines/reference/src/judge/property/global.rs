//! Evaluates global properties. They state what the values of several nodes and the undelivered
//! messages satisfy at every moment, at some moment, or at the end.
//!
//! A moment is a consistent *cut*: a prefix of each node's [timeline](Timeline), such that no
//! change outside the cut is known to precede a change inside it.
//!
//! The cuts of a simulated run form one sequence. A log leaves the order of some events open, so
//! its run may have taken several paths through the cuts. The run violates an invariant if every
//! path has a violating cut, and the verdict is unknown if only some paths do (R. Cooper, K.
//! Marzullo, "Consistent detection of global predicates", 1991).
//!
//! A composition may include a *foreign* state: a state that a node does not run, although the node
//! handles its messages. Such a state is computed from these messages. A reader may instead expect
//! it to keep its initial value, so a run gets a verdict only if both interpretations agree.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{BinderRef, Property, PropertyKind};
use evc_runtime::{Loc, Value};

use super::convergence::class_element_type;
use super::timeline::{Change, Time, Timeline, are_equal};
use super::{Applied, Tally};
use crate::boundary::import_value;
use crate::judge::false_part::Assignment;
use crate::judge::proposition::Truth;
use crate::judge::{Decided, Judge, Trouble, Violation};
use crate::meaning::{Env, Meaning};
use crate::partial::Gap;
use crate::stack;
use crate::traffic::{Addressed, Undelivered};

/// The cost of visiting a cut, for each node.
const WORK_OF_CUT: u64 = 20;

/// Why a log does not decide a property with `m'undelivered`.
const UNKNOWN_MESSAGES: &str = "a log does not show which messages were undelivered at each moment: \
                                check it with `evc sim` or `evc verify`";

/// Everything that a global property reads in a run.
struct History<'h> {
    timelines: Vec<Timeline>,
    /// The undelivered messages after each step that changes them. Empty if the property does not
    /// bind them.
    undelivered: &'h [Undelivered],
}

impl History<'_> {
    fn change_at(&self, (timeline, index): Position) -> (Loc, &Change) {
        let Timeline { node, changes } = self.timelines.get(timeline).expect("it is in a cut");
        (*node, changes.get(index).expect("it is in a cut"))
    }

    /// Returns the messages that are undelivered after the latest change in `group`.
    fn undelivered_after(&self, group: &[Position]) -> &[Addressed] {
        let times = group.iter().filter_map(|position| self.change_at(*position).1.time);
        let step = times.map(|time| time.step).max();
        let count = self.undelivered.partition_point(|undelivered| undelivered.since <= step);
        let latest = count.checked_sub(1).and_then(|index| self.undelivered.get(index));
        &latest.expect("a binder has the first messages").messages
    }

    /// Returns the event at which `binder` last changed its values, at or before the given
    /// position. Any changes in between concern other binders, or messages.
    fn last_changing_event(&self, (timeline, mut index): Position, binder: usize) -> Option<usize> {
        let values = |index| self.change_at((timeline, index)).1.values.get(binder);
        while index > 0 && values(index - 1).zip(values(index)).is_some_and(are_equal) {
            index -= 1;
        }
        self.change_at((timeline, index)).1.event
    }
}

/// Identifies a change of a node: the index of the timeline, and the index of the change in it.
type Position = (usize, usize);

/// For each timeline, the index of its current change.
type Cut = Vec<usize>;

/// A value that is chosen for one binder at one node in a cut.
#[derive(Clone)]
struct Chosen {
    /// The index of the binder among the property's state binders.
    binder: usize,
    node: Loc,
    position: Position,
    value: Meaning,
}

/// Values that violate a property: they make its body false, or true if the property is a
/// condition.
struct Clash {
    chosen: Vec<Chosen>,
    /// The bag of each binder that is about undelivered messages.
    bags: Vec<Meaning>,
    assignment: Assignment,
}

/// The groups of changes that have been checked, each with its violating values, if any.
type Judged = BTreeMap<Vec<Position>, Option<Clash>>;

impl Judge<'_> {
    /// Checks a global property on the values of the nodes at each moment, or only at the last
    /// moment for a convergence property.
    pub(super) fn check_global_property(
        &mut self,
        applied: &Applied,
        tally: &mut Tally,
    ) -> Decided<()> {
        if let Some(moment) = self.states.clone() {
            let nodes = moment.nodes.into_iter();
            let timelines = nodes.map(|(node, values)| Timeline::constant(node, values)).collect();
            let undelivered = &[Undelivered { since: None, messages: moment.undelivered }];
            return self.judge_cuts(applied, &History { timelines, undelivered }, tally);
        }
        let placed = self.resolve_binders(applied.property, &applied.env)?;
        let undelivered = &self.undelivered_history(applied.property)?;
        let steps: BTreeSet<u64> = undelivered.iter().filter_map(|it| it.since).collect();
        let timelines = self.build_timelines(&placed, &steps)?;
        self.judge_history(applied, History { timelines, undelivered }, tally)?;

        let Some(foreign) = self.reference.foreign_states_of(&placed) else { return Ok(()) };
        let timelines = self.timelines_without_foreign_states(&placed, &steps)?;
        let mut if_frozen = Tally::new();
        let outcome =
            self.judge_history(applied, History { timelines, undelivered }, &mut if_frozen);
        if outcome.is_ok() && if_frozen.violation.is_some() == tally.violation.is_some() {
            return Ok(());
        }
        tally.violation = None;
        outcome?;
        Err(Trouble::Unplaced(foreign.rejection_reason()))
    }

    /// Returns the undelivered messages that `property` reads, after each step that changes them.
    fn undelivered_history(&self, property: &Property) -> Decided<Vec<Undelivered>> {
        let headers = self.reference.undelivered_headers_of(property);
        if headers.is_empty() {
            return Ok(Vec::new());
        }
        let changes = if self.run.is_partially_ordered() {
            None
        } else {
            self.run.traffic().undelivered_snapshots(&headers)
        };
        let Some(changes) = changes else {
            return Err(Trouble::Unplaced(UNKNOWN_MESSAGES.to_owned()));
        };
        let mut all = Vec::new();
        for undelivered in changes {
            stack::spend_work(undelivered.messages.len() as u64);
            if stack::is_out_of_work() {
                return Err(Trouble::Spent);
            }
            all.push(undelivered);
        }
        Ok(all)
    }

    /// Checks the property on every cut of `history`, or only on the last cut for a convergence
    /// property.
    fn judge_history(
        &mut self,
        applied: &Applied,
        mut history: History<'_>,
        tally: &mut Tally,
    ) -> Decided<()> {
        if applied.property.kind != PropertyKind::MapConvergence {
            return self.judge_cuts(applied, &history, tally);
        }
        self.running_at_the_end()?;
        // A node that has stopped is left out of the maps, but its events still count for the
        // undelivered messages.
        for Timeline { node, changes } in &mut history.timelines {
            if self.run.has_stopped(*node) {
                changes.last_mut().expect("it has first values").values.fill([].into());
            }
        }
        let last_changes = history.timelines.iter().map(|timeline| timeline.changes.len() - 1);
        let end: Vec<Position> = last_changes.enumerate().collect();
        if let Some(clash) = self.find_clash(applied, &history, &end, tally)? {
            self.record_clash(applied, &history, clash, tally);
        }
        Ok(())
    }

    /// Checks the property on the cuts of `history`, breadth first. Records a violation if every
    /// path through the cuts violates it, and fails as undecided if only some paths do.
    fn judge_cuts(
        &mut self,
        applied: &Applied,
        history: &History<'_>,
        tally: &mut Tally,
    ) -> Decided<()> {
        let timelines = &history.timelines;
        let mut judged = Judged::new();
        // Each cut is stored with the one timeline in which it differs from a non-violating cut.
        let mut cuts = BTreeMap::from([(vec![0; timelines.len()], None)]);
        let mut is_possible = false;
        while !cuts.is_empty() {
            let mut next = BTreeMap::new();
            let mut violating = None;
            let mut has_path = false;
            for (cut, changed) in &cuts {
                stack::spend_work(WORK_OF_CUT * cut.len() as u64);
                if stack::is_out_of_work() {
                    return Err(Trouble::Spent);
                }
                let groups = groups_to_check(applied.property, cut, *changed);
                match self.first_violating_group(applied, history, groups, &mut judged, tally)? {
                    Some(group) => violating = violating.or(Some(group)),
                    None => {
                        has_path = true;
                        next.extend(self.successor_cuts(timelines, cut));
                    }
                }
            }
            if let Some(group) = violating {
                if !has_path {
                    let clash = judged.remove(&group).flatten().expect("the group has a clash");
                    self.record_clash(applied, history, clash, tally);
                    return Ok(());
                }
                is_possible = true;
            }
            cuts = next;
        }
        if is_possible { Err(Gap::Time.into()) } else { Ok(()) }
    }

    /// Returns the cuts that follow `cut` by one more change, each with the timeline of that
    /// change.
    fn successor_cuts(&self, timelines: &[Timeline], cut: &Cut) -> Vec<(Cut, Option<usize>)> {
        let time = |(node, (timeline, index)): (usize, (&Timeline, &usize))| {
            Some((node, timeline.changes.get(index + 1)?.time?))
        };
        let mut coming: Vec<_> = timelines.iter().zip(cut).enumerate().filter_map(time).collect();
        coming.sort_by_key(|(_, time)| time.step);
        let is_next = |(node, time): &&(usize, Time)| {
            !coming
                .iter()
                .any(|(other, then)| other != node && self.certainly_precedes(*then, *time))
        };
        let advanced = |node: usize| {
            let indexes = cut.iter().enumerate();
            indexes.map(|(other, index)| index + usize::from(other == node)).collect()
        };
        coming.iter().filter(is_next).map(|(node, _)| (advanced(*node), Some(*node))).collect()
    }

    /// Returns whether the change at time `one` is certainly earlier than another node's change at
    /// time `other`.
    fn certainly_precedes(&self, one: Time, other: Time) -> bool {
        if !self.run.is_partially_ordered() {
            return one.step < other.step;
        }
        one.until.zip(other.from).is_some_and(|(until, from)| self.run.is_earlier(until, from))
    }

    /// Returns the first of `groups` whose values violate the property. Results are cached in
    /// `judged`.
    fn first_violating_group(
        &mut self,
        applied: &Applied,
        history: &History<'_>,
        groups: Vec<Vec<Position>>,
        judged: &mut Judged,
        tally: &mut Tally,
    ) -> Decided<Option<Vec<Position>>> {
        for group in groups {
            if !judged.contains_key(&group) {
                let clash = self.find_clash(applied, history, &group, tally)?;
                judged.insert(group.clone(), clash);
            }
            if judged.get(&group).is_some_and(Option::is_some) {
                return Ok(Some(group));
            }
        }
        Ok(None)
    }

    /// Returns values of the changes in `group` that violate the property, if there are any. If a
    /// class has several values at a node, one choice is enough, both to violate a claim and to
    /// reach a condition.
    fn find_clash(
        &mut self,
        applied: &Applied,
        history: &History<'_>,
        group: &[Position],
        tally: &mut Tally,
    ) -> Decided<Option<Clash>> {
        let property = applied.property;
        let bags = self.undelivered_bags(property, history, group)?;
        for chosen in value_combinations(property, history, group)? {
            let env = self.bind_choice(applied, &chosen, &bags)?;
            let is_clash = if property.is_claim() {
                self.is_violated(property, &env, tally)?
            } else {
                self.satisfies_condition(property, &env, tally)?
            };
            if is_clash {
                let assignment = Assignment { env, quantified: self.counterexample.clone() };
                return Ok(Some(Clash { chosen, bags, assignment }));
            }
        }
        Ok(None)
    }

    /// Whether the body of a condition is certainly true for these values of its variables.
    fn satisfies_condition(
        &mut self,
        property: &Property,
        env: &Env,
        tally: &mut Tally,
    ) -> Decided<bool> {
        tally.applies = true;
        let truth = self.final_truth_value(true, &property.body, env);
        self.counterexample.clear();
        match truth {
            Ok(Truth { holds: true, certain: true }) => return Ok(true),
            Ok(truth) => {
                // The tally is about the claim that the condition is never true.
                tally.truth.holds &= !truth.holds;
                tally.truth.certain &= truth.certain;
            }
            Err(Trouble::Spent) => return Err(Trouble::Spent),
            Err(trouble) => tally.record_trouble(trouble),
        }
        Ok(false)
    }

    /// Returns the bag of receivers and bodies for each binder with `m'undelivered`.
    fn undelivered_bags(
        &self,
        property: &Property,
        history: &History<'_>,
        group: &[Position],
    ) -> Decided<Vec<Meaning>> {
        let mut bags = Vec::new();
        for message in property.binders().filter_map(|binder| binder.undelivered) {
            let header = self.reference.header(message);
            let ty = self.reference.hir()[message].ty;
            let mut elements = Vec::new();
            for it in history.undelivered_after(group).iter().filter(|it| it.header == *header) {
                stack::spend_work(1);
                let body = import_value(self.reference, &it.body, ty).ok_or(Trouble::Unknown)?;
                elements.push(Meaning::tuple(vec![Meaning::Atom(Value::Loc(it.to)), body]));
            }
            bags.push(Meaning::Bag(elements.into()));
        }
        Ok(bags)
    }

    /// Binds the patterns of a property to the `chosen` values, and to the `bags` of undelivered
    /// messages.
    fn bind_choice(&self, applied: &Applied, chosen: &[Chosen], bags: &[Meaning]) -> Decided<Env> {
        let property = applied.property;
        let mut env = applied.env.clone();
        if !property.kind.is_on_all() {
            for (pattern, it) in [&property.first].into_iter().chain(&property.second).zip(chosen) {
                env = self.reference.bind_pattern(pattern, it.value.clone(), env)?;
            }
            return Ok(env);
        }
        let entry = |it: &Chosen| {
            (Value::Loc(it.node), (Meaning::Atom(Value::Loc(it.node)), it.value.clone()))
        };
        for (index, binder) in property.state_binders().enumerate() {
            let map = chosen.iter().filter(|it| it.binder == index).map(entry).collect();
            env = self.reference.bind_pattern(binder.pattern, Meaning::Map(map), env)?;
        }
        for (binder, bag) in message_binders(property).zip(bags) {
            env = self.reference.bind_pattern(binder.pattern, bag.clone(), env)?;
        }
        Ok(env)
    }

    /// Records the values of `clash` as the violation in `tally`. Each value is shown at the event
    /// that produced it, unless it is the node's initial value.
    fn record_clash(
        &self,
        applied: &Applied,
        history: &History<'_>,
        clash: Clash,
        tally: &mut Tally,
    ) {
        let Applied { property, env, .. } = applied;
        let bound = property.variables.iter();
        let bound = bound.filter_map(|id| Some(self.show_variable(*id, &env.get(*id)?)));
        let mut violation = Violation { variables: bound.collect(), ..Violation::default() };
        let is_map = property.kind.is_on_all();
        let mut last_event = None;
        for (index, Chosen { binder, node, position, value }) in clash.chosen.iter().enumerate() {
            let event = history.last_changing_event(*position, *binder);
            let binder = property.state_binders().nth(*binder).expect("it has chosen a value");
            let name =
                if index == 0 || is_map { binder.pattern_text } else { &property.text.second };
            let placed = format!("{name} at {node}");
            match event {
                Some(at) => {
                    let name = if is_map { &placed } else { name };
                    violation.sightings.push(self.make_sighting(at, name, value, binder.class));
                }
                None => {
                    let shown = self.show_value(
                        value,
                        class_element_type(self, binder.class),
                        property.span,
                    );
                    violation.variables.push((placed, shown));
                }
            }
            last_event = last_event.max(event);
        }
        for (binder, bag) in message_binders(property).zip(&clash.bags) {
            let shown = self.show_value(bag, binder.pattern.ty, property.span);
            violation.variables.push((binder.pattern_text.to_owned(), shown));
        }
        let quantified = clash.assignment.quantified.iter();
        violation.variables.extend(quantified.map(|(id, value)| self.show_variable(*id, value)));
        tally.violation = Some((last_event.unwrap_or(0), violation));
        tally.assignment = clash.assignment;
    }
}

/// Returns the binders of a property that are about undelivered messages.
fn message_binders(property: &Property) -> impl Iterator<Item = BinderRef<'_>> {
    property.binders().filter(|binder| binder.undelivered.is_some())
}

/// Returns every way to choose one value for each binder at each change in `group`. In a property
/// `on all`, nodes without a value are left out.
fn value_combinations(
    property: &Property,
    history: &History<'_>,
    group: &[Position],
) -> Decided<Vec<Vec<Chosen>>> {
    let mut choices: Vec<Vec<Chosen>> = vec![Vec::new()];
    for binder in 0..property.state_binders().count() {
        for &position in group {
            let (node, change) = history.change_at(position);
            let values = change.values.get(binder).expect("a change has values for each binder");
            if property.kind.is_on_all() && values.is_empty() {
                continue;
            }
            stack::spend_work((choices.len() * values.len()) as u64);
            if stack::is_out_of_work() {
                return Err(Trouble::Spent);
            }
            let chosen = |value: &Meaning| Chosen { binder, node, position, value: value.clone() };
            let longer = choices.iter().flat_map(|earlier| {
                values.iter().map(|value| [&earlier[..], &[chosen(value)]].concat())
            });
            choices = longer.collect();
        }
    }
    Ok(choices)
}

/// Returns the groups of changes in `cut` on which the body is evaluated: all changes together for
/// a property `on all`, and otherwise each ordered pair. If only the timeline `changed` is new,
/// only its pairs are returned.
fn groups_to_check(property: &Property, cut: &Cut, changed: Option<usize>) -> Vec<Vec<Position>> {
    let positions = || cut.iter().copied().enumerate();
    if property.kind.is_on_all() {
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
