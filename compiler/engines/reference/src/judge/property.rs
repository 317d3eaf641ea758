//! Evaluates the statements of properties (`properties.md` of the manual).
//!
//! An invariant is about the values of the class at one event. The other properties are about its
//! values at two events of one location, `e1 <loc e2`. Whether the body is true depends on the
//! values alone, so it is evaluated once for each distinct pair of values at a location: at the
//! first `e2` where the pair occurs. Pairs that are known not to make the body false are skipped
//! ([`Conflicts`]).

use std::collections::BTreeMap;
use std::ops::Range;

use evc_hir::{Expr, LocalId, Property, PropertyKind, StateKind, With};
use evc_runtime::Value;

use super::conflict::Conflicts;
use super::false_part::Assignment;
use super::proposition::Truth;
use super::{Decided, Judge, Obstacle, Sighting, Trouble, Vacuity, Verdict, Violation};
use crate::equality::structure;
use crate::meaning::{Bag, Env, Form, Meaning, Part};
use crate::partial::Gap;
use crate::past::Here;

mod convergence;
mod global;
mod moment;
mod placed;
mod timeline;

pub(super) use moment::Moment;
pub use moment::NodeValues;

/// The verdict on a property so far, while its events are checked.
struct Tally {
    /// Whether its hypotheses were ever true.
    applies: bool,
    /// Whether its body was always true, as far as it was decided.
    truth: Truth,
    /// Why it could not be decided everywhere.
    trouble: Option<Trouble>,
    /// The earliest violation, with the index of its last event.
    violation: Option<(usize, Violation)>,
    /// The values for which the body is false in that violation.
    assignment: Assignment,
}

impl Tally {
    /// The result before any event has been judged.
    fn new() -> Self {
        Self {
            applies: false,
            truth: Truth::certainly(true),
            trouble: None,
            violation: None,
            assignment: Assignment::default(),
        }
    }

    /// Records why a check was undecided. The first reason is kept, except that an unfinished run
    /// must not hide another reason.
    fn record_trouble(&mut self, trouble: Trouble) {
        if matches!(self.trouble, None | Some(Trouble::Unfinished(_))) {
            self.trouble = Some(trouble);
        }
    }
}

/// A property instantiated with values for the arguments of its class.
struct Applied<'p> {
    property: &'p Property,
    class: Part,
    with: Option<(&'p With, Part)>,
    /// The variables of the arguments.
    env: Env,
}

/// A value that the class produces, as a candidate for the first of a pair. `env` binds the
/// variables of the first pattern.
struct Sight {
    value: Meaning,
    /// For a memory property, the value of the class after `with` at the same event.
    input: Option<Meaning>,
    env: Env,
    /// The events that produced the value, as positions among the location's events.
    at: Vec<usize>,
}

/// The distinct candidates for the first value of a pair, in order of their first occurrence.
#[derive(Default)]
struct Sights<'p> {
    all: Vec<Sight>,
    known: BTreeMap<Value, usize>,
    /// The index of the values by the parts that the body compares, built on first use. The inner
    /// option is `None` if these parts do not determine which values make the body false.
    conflicts: Option<Option<Conflicts<'p>>>,
}

impl Judge<'_> {
    /// Returns the verdict on `property`, after checking its hypotheses.
    pub(super) fn judge_property(&mut self, property: &Property) -> Decided<Verdict> {
        let truth = Truth::certainly(true);
        // Hypotheses are about the events of a run, not about its last states.
        let supposed =
            if self.states.is_some() { Ok(truth) } else { self.check_hypotheses(property)? };
        let supposed = match supposed {
            Ok(truth) => truth,
            Err(vacuity) => return Ok(Verdict::Vacuous(vacuity)),
        };
        let mut tally = Tally::new();
        let outcome =
            self.check_all_instances(property, &property.variables, &Env::default(), &mut tally);
        let Tally { applies, truth, trouble, violation, assignment } = tally;
        let obstacle = outcome.err().or(trouble).map(Obstacle::from);
        Ok(match (violation, obstacle) {
            (Some((_, mut violation)), _) if supposed.certain => {
                // A search judges many excerpts, and shows none of them.
                // The body of a condition is true in a violation, so it has no false part.
                if !self.is_excerpt && property.is_claim() {
                    self.add_false_part(&mut violation, &property.body, &property.body, assignment);
                }
                Verdict::Violated(violation)
            }
            (None, Some(obstacle)) => Verdict::NotEvaluated(obstacle),
            (None, None) if truth.holds && applies => Verdict::Held(self.relevant_samples(truth)),
            (None, None) if truth.holds => {
                Verdict::Vacuous(Vacuity::Nothing(self.relevant_samples(truth)))
            }
            _ => {
                let truth = Truth { holds: false, certain: false };
                Verdict::NotEvaluated(Obstacle::Sample(self.relevant_samples(truth)))
            }
        })
    }

    /// Checks `property` for every value of `variables`, the variables in the arguments of its
    /// class. Stops at the first violation.
    fn check_all_instances(
        &mut self,
        property: &Property,
        variables: &[LocalId],
        env: &Env,
        tally: &mut Tally,
    ) -> Decided<()> {
        let Some((variable, others)) = variables.split_first() else {
            return self.check_instance(property, env, tally);
        };
        let range = self.range_of_argument(*variable, &property.body)?;
        tally.truth.certain &= range.complete;
        for value in range.values.iter() {
            let env = env.clone().with(*variable, value.clone());
            self.check_all_instances(property, others, &env, tally)?;
            if tally.violation.is_some() {
                break;
            }
        }
        Ok(())
    }

    /// Checks `property` for the class arguments in `env`, and records the result in `tally`.
    fn check_instance(&mut self, property: &Property, env: &Env, tally: &mut Tally) -> Decided<()> {
        let class = self.cached_class(&property.class, env)?;
        let with = match &property.with {
            Some(with) => Some((with, self.cached_class(&with.class, env)?)),
            None => None,
        };
        let applied = Applied { property, class, with, env: env.clone() };
        if property.kind == PropertyKind::Convergence {
            return self.check_convergence(&applied, tally);
        }
        if property.kind.is_global() {
            return self.check_global_property(&applied, tally);
        }
        let run = self.run;
        for events in run.events_by_location() {
            let outcome = match property.kind {
                PropertyKind::Invariant => self.check_each_event(&applied, events, tally),
                PropertyKind::Ordering
                | PropertyKind::Consistency
                | PropertyKind::Progress
                | PropertyKind::Memory => self.check_event_pairs(&applied, events, tally),
                PropertyKind::Convergence
                | PropertyKind::PairInvariant
                | PropertyKind::MapInvariant
                | PropertyKind::MapConvergence
                | PropertyKind::Condition => unreachable!("it is not about events"),
            };
            match outcome {
                Err(Trouble::Spent) => return Err(Trouble::Spent),
                // A run-time error at one location does not affect the other locations.
                Err(trouble) => tally.record_trouble(trouble),
                Ok(()) => {}
            }
        }
        if !property.variables.is_empty() {
            self.drop_cached_values(&applied.class);
        }
        Ok(())
    }

    /// Checks an invariant, `v1 ∈ C(e1) => P`, at each of one location's `events`.
    fn check_each_event(
        &mut self,
        applied: &Applied,
        events: &[usize],
        tally: &mut Tally,
    ) -> Decided<()> {
        let Applied { property, class, env, .. } = applied;
        let mut known = BTreeMap::new();
        for at in events {
            for value in self.values_at_event(class, *at)?.iter() {
                if structure(value).is_some_and(|value| known.insert(value, ()).is_some()) {
                    continue;
                }
                let env =
                    self.reference.bind_pattern(&property.first, value.clone(), env.clone())?;
                if self.is_violated(property, &env, tally)? {
                    let text = &property.text.first;
                    let sighting = self.make_sighting(*at, text, value, &property.class);
                    self.record_violation(applied, *at, vec![sighting], env, tally);
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Checks `e1 <loc e2 => v1 ∈ C(e1) => v2 ∈ C(e2) => R` for each pair of one location's
    /// `events`. Progress and memory properties have additional hypotheses.
    fn check_event_pairs(
        &mut self,
        applied: &Applied,
        events: &[usize],
        tally: &mut Tally,
    ) -> Decided<()> {
        let Applied { property, class, .. } = applied;
        if events.windows(2).any(|two| matches!(two, [a, b] if self.run.is_order_unknown(*a, *b))) {
            return Err(Trouble::Delayed);
        }
        if events
            .first()
            .is_some_and(|at| self.run.unordered_outputs(self.run.event(*at).loc).is_some())
        {
            return Err(Gap::Time.into());
        }
        let witnesses = self.progress_triggers(applied, events, tally)?;
        let mut witnesses = witnesses.iter().peekable();
        let mut witness = None;
        let mut firsts = Sights::default();
        // For each second value, the number of first values that it has been compared with.
        let mut compared: BTreeMap<Value, usize> = BTreeMap::new();
        for (place, at) in events.iter().enumerate() {
            let reach = place + usize::from(property.is_state);
            while let Some(next) = witnesses.next_if(|(witness, _)| *witness < reach) {
                witness = Some(next);
            }
            // The possible positions of `e1`.
            let end = match (property.kind, witness) {
                (PropertyKind::Progress, Some((witness, _))) => {
                    witness + usize::from(!property.is_state)
                }
                (PropertyKind::Progress, None) => 0,
                _ => place,
            };
            let values = self.values_at_event(class, *at)?;
            for value in values.iter() {
                let available = firsts.count_before(end);
                let from = structure(value).and_then(|value| compared.insert(value, available));
                let from = from.unwrap_or(0);
                if from >= available {
                    continue;
                }
                tally.applies = true;
                let second = property.second.as_ref().unwrap_or(&property.first);
                let known =
                    self.reference.bind_pattern(second, value.clone(), applied.env.clone())?;
                for first in self.conflict_candidates(applied, &mut firsts, &known, from..available)
                {
                    let first = firsts.all.get(first).expect("only those that are there conflict");
                    let env =
                        self.reference.bind_pattern(second, value.clone(), first.env.clone())?;
                    if self.is_violated(property, &env, tally)? {
                        let earlier = first.at.iter().rev().find(|place| **place < end);
                        let mut sightings =
                            self.first_event_sightings(applied, first, earlier, events);
                        sightings.extend(witness.and_then(|(place, input)| {
                            self.input_sighting(applied, *events.get(*place)?, input)
                        }));
                        let text = &property.text.second;
                        sightings.push(self.make_sighting(*at, text, value, &property.class));
                        self.record_violation(applied, *at, sightings, env, tally);
                        return Ok(());
                    }
                }
            }
            self.add_first_values(applied, place, *at, &values, &mut firsts)?;
        }
        Ok(())
    }

    /// Returns, in order, the indices in `range` of the first values that may make the body false
    /// together with the `second` value. Without a usable index, that is all of `range`.
    fn conflict_candidates<'p>(
        &self,
        applied: &Applied<'p>,
        firsts: &mut Sights<'p>,
        second: &Env,
        range: Range<usize>,
    ) -> Vec<usize> {
        // If the second value has no pattern of its own, it rebinds the variables of the first
        // value.
        let Property { body, second: Some(_), .. } = applied.property else {
            return range.collect();
        };
        let Sights { all, conflicts, .. } = firsts;
        let is_worth = !self.is_excerpt && !self.tries_all;
        let conflicts = conflicts.get_or_insert_with(|| {
            if !is_worth {
                return None;
            }
            let first = all.first()?;
            Conflicts::for_body(self.reference, body, &first.env, second)
        });
        let known = conflicts.as_mut().map(|conflicts| {
            let mut others = all.iter().take(range.end).skip(conflicts.len());
            others.try_for_each(|first| conflicts.add(self.reference, &first.env))
        });
        if known == Some(None) {
            *conflicts = None;
        }
        let found = conflicts.as_ref().and_then(|conflicts| {
            conflicts.candidates_against(self.reference, second, range.clone())
        });
        found.map_or_else(|| range.collect(), |found| found.into_iter().collect())
    }

    /// Returns the events that trigger a progress property, as positions in `events`, each with the
    /// value of the class after `with`. The condition, if there is one, is about the state before
    /// the event.
    fn progress_triggers(
        &mut self,
        applied: &Applied,
        events: &[usize],
        tally: &mut Tally,
    ) -> Decided<Vec<(usize, Meaning)>> {
        let Applied { property, class, with, env } = applied;
        let mut found = Vec::new();
        if property.kind != PropertyKind::Progress {
            return Ok(found);
        }
        let Some((with, inputs)) = with.as_ref() else { return Ok(found) };
        let mut before = None;
        for (place, at) in events.iter().enumerate() {
            let state_at = if property.is_state { before.replace(*at) } else { Some(*at) };
            let inputs = self.values_at_event(inputs, *at)?;
            let Some((state, condition)) = &with.condition else {
                found.extend(inputs.first().map(|input| (place, input.clone())));
                continue;
            };
            let Some(state_at) = state_at else { continue };
            for input in inputs.iter() {
                let env = match &with.pattern {
                    Some(pattern) => {
                        self.reference.bind_pattern(pattern, input.clone(), env.clone())?
                    }
                    None => env.clone(),
                };
                let states = if property.is_state && self.run.event(*at).place == 0 {
                    self.state_at_restart(class, *at)?
                } else {
                    self.values_at_event(class, state_at)?
                };
                for value in states.iter() {
                    let env = self.reference.bind_pattern(state, value.clone(), env.clone())?;
                    let truth = self.final_truth_value(true, condition, &env)?;
                    tally.truth.certain &= truth.certain;
                    if truth == Truth::certainly(true) {
                        found.push((place, input.clone()));
                    }
                }
            }
        }
        Ok(found)
    }

    /// Returns the value of a `State` before event `at`, the first event of a life. The node has
    /// lost the value that it had at its previous event.
    fn state_at_restart(&mut self, class: &Part, at: usize) -> Decided<Bag> {
        let Form::State(StateKind::State, state) = &class.form else {
            return Err(Trouble::Unknown);
        };
        let past = self.pasts.get_mut(self.run.event(at).life).ok_or(Trouble::Unknown)?;
        let order = past.full_order();
        Ok(Here { reference: self.reference, past }.states_before(state, class, &order, 0)?)
    }

    /// Adds `values`, which the class produced at event `at`, to the candidates for the first value
    /// of a pair.
    fn add_first_values(
        &mut self,
        applied: &Applied,
        place: usize,
        at: usize,
        values: &[Meaning],
        sights: &mut Sights,
    ) -> Decided<()> {
        let Applied { property, with, env, .. } = applied;
        let inputs = match with.as_ref() {
            Some((with, class)) if property.kind == PropertyKind::Memory => {
                let inputs = self.values_at_event(class, at)?;
                inputs.iter().map(|input| (with.pattern.as_ref(), Some(input.clone()))).collect()
            }
            _ => vec![(None, None)],
        };
        for (pattern, input) in inputs {
            let env = match pattern.zip(input.clone()) {
                Some((pattern, input)) => {
                    self.reference.bind_pattern(pattern, input, env.clone())?
                }
                None => env.clone(),
            };
            for value in values {
                let env =
                    self.reference.bind_pattern(&property.first, value.clone(), env.clone())?;
                sights.insert(Sight {
                    value: value.clone(),
                    input: input.clone(),
                    env,
                    at: vec![place],
                });
            }
        }
        Ok(())
    }

    /// Returns whether the body of `property` is certainly false in `env`. Any other outcome is
    /// recorded in `tally`.
    fn is_violated(&mut self, property: &Property, env: &Env, tally: &mut Tally) -> Decided<bool> {
        tally.applies = true;
        self.counterexample.clear();
        match self.final_truth_value(false, &property.body, env) {
            Ok(Truth { holds: false, certain: true }) => return Ok(true),
            Ok(truth) => {
                tally.truth.holds &= truth.holds;
                tally.truth.certain &= truth.certain;
            }
            Err(Trouble::Spent) => return Err(Trouble::Spent),
            Err(trouble) => tally.record_trouble(trouble),
        }
        Ok(false)
    }

    /// Returns the truth value of `expr`. If it is `violating` and later events could still change
    /// it, fails with `Trouble::Unfinished`.
    fn final_truth_value(&mut self, violating: bool, expr: &Expr, env: &Env) -> Decided {
        let truth = self.truth_value(expr, env)?;
        if truth == Truth::certainly(violating) && !self.is_final(violating, expr, env)? {
            return Err(Trouble::Unfinished(self.run.pending_messages()));
        }
        Ok(truth)
    }

    /// Returns the report entries for the first event of a violating pair: the `with` value, if
    /// any, and the class's value.
    fn first_event_sightings(
        &self,
        applied: &Applied,
        first: &Sight,
        place: Option<&usize>,
        events: &[usize],
    ) -> Vec<Sighting> {
        let Some(at) = place.and_then(|place| events.get(*place)) else { return Vec::new() };
        let input = first.input.as_ref().and_then(|input| self.input_sighting(applied, *at, input));
        let Property { class, text, .. } = applied.property;
        input
            .into_iter()
            .chain([self.make_sighting(*at, &text.first, &first.value, class)])
            .collect()
    }

    /// Returns the report entry for `value`, which the class after `with` produced at event `at`.
    fn input_sighting(&self, applied: &Applied, at: usize, value: &Meaning) -> Option<Sighting> {
        let (with, _) = applied.with.as_ref()?;
        let text = &applied.property.text;
        let class = self.reference.formatted_or_source(&text.with, &with.class);
        let name = if text.input.is_empty() { &class } else { &text.input };
        Some(self.make_sighting(at, name, value, &with.class))
    }

    /// Records a violation at event `at` in `tally`, unless a violation at or before that event is
    /// already known. The body is false in `env`.
    fn record_violation(
        &self,
        applied: &Applied,
        at: usize,
        sightings: Vec<Sighting>,
        env: Env,
        tally: &mut Tally,
    ) {
        if tally.violation.as_ref().is_some_and(|(known, _)| *known <= at) {
            return;
        }
        let bound = applied.property.variables.iter();
        let bound = bound.filter_map(|id| Some(self.show_variable(*id, &applied.env.get(*id)?)));
        let others = self.counterexample.iter().map(|(id, value)| self.show_variable(*id, value));
        let variables = bound.chain(others).collect();
        tally.violation = Some((at, Violation { sightings, variables, ..Violation::default() }));
        tally.assignment = Assignment { env, quantified: self.counterexample.clone() };
    }
}

impl Sights<'_> {
    /// The number of values that first occur before the position `end`.
    fn count_before(&self, end: usize) -> usize {
        self.all.partition_point(|sight| sight.at.first().is_some_and(|first| *first < end))
    }

    /// Adds `sight`, or merges it into an equal entry. A value that cannot be compared counts as
    /// different from all others.
    fn insert(&mut self, sight: Sight) {
        let input = sight.input.as_ref().map(structure);
        let key = match (input, structure(&sight.value)) {
            (None, Some(value)) => Some(value),
            (Some(Some(input)), Some(value)) => Some(Value::tuple([input, value])),
            _ => None,
        };
        let known = key.as_ref().and_then(|key| self.known.get(key));
        match known.and_then(|known| self.all.get_mut(*known)) {
            Some(known) => known.at.extend(sight.at),
            None => {
                self.known.extend(key.map(|key| (key, self.all.len())));
                self.all.push(sight);
            }
        }
    }
}
