//! Candidates for invariants: the claims in all their views, and facts that the types suggest.
//!
//! A wrong candidate costs only time, because `induction` drops it.

use std::collections::BTreeMap;
use std::slice::from_ref;

use evc_hir::LocalId;
use evc_ir::{Direction, MessageId, Ty};

use crate::claim::{Atom, Claim, Formula, Section};
use crate::homes::Home;
use crate::instances::Key;
use crate::moment::{Moment, Runs, Step};
use crate::script::Count;
use crate::statement::{Statement, View, Vocabulary};
use crate::term::{Term, Variable, names};
use crate::theory::Theory;
use crate::triggers::with_triggers;
use crate::value::{Part, parts};

/// The maximum number of combinations of views of one claim.
const VIEWS_MAX: usize = 32;

/// A formula that may be an invariant: its matrix holds for all values of its variables.
pub(crate) struct Candidate {
    pub(crate) variables: Vec<Variable>,
    /// The matrix at the start.
    pub(crate) start: Term,
    /// The matrix at any moment.
    pub(crate) before: Term,
    /// The formula at any moment, with triggers by rule.
    pub(crate) clauses: Term,
    /// The matrix after each step from that moment.
    pub(crate) after: Vec<Term>,
    /// For each step, a true formula that helps the solver to compare cardinalities.
    pub(crate) hints: Vec<Term>,
    pub(crate) origin: Origin,
    pub(crate) section: Section,
    /// The proof that it belongs to, unless it is a guess of the prover.
    pub(crate) home: Option<Home>,
    /// Whether its claim has an existential quantifier, for which an event may be the witness.
    pub(crate) needs_witness: bool,
    /// The views of the events of its claim, other than the past.
    pub(crate) views: BTreeMap<LocalId, View>,
    /// Whether it has to hold if a claim does. Otherwise it is a guess.
    pub(crate) is_expected: bool,
    /// The variables on which its cardinalities depend; `None` if it has no cardinality.
    pub(crate) counted: Option<Vec<Variable>>,
}

impl Candidate {
    /// Whether it only has a condition for each step, as a refinement does. Nothing follows from
    /// it.
    pub(crate) fn is_about_steps(&self) -> bool {
        self.before.is(true)
    }

    /// Whether it is about values alone.
    pub(crate) fn is_timeless(&self) -> bool {
        self.start == self.before
    }

    /// The formula at any moment, with some of its variables left free.
    pub(crate) fn open(&self, free: &[Variable]) -> Term {
        let bound = self.variables.iter().filter(|variable| !free.contains(variable));
        Term::forall(&bound.cloned().collect::<Vec<_>>(), &self.before)
    }
}

/// The source of a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// It is the claim with this index.
    Claim(usize),
    /// It is that claim with other views of its events.
    View(usize),
    /// It is that claim without its assumptions, in any views.
    Stronger(usize),
    /// It says that the predicate with this index holds of the values in some place. That predicate
    /// has to be stable.
    Place(usize),
    /// It is no invariant, but the atom of the stable predicate with this index.
    Stable(usize),
    /// It is about the state of one process.
    States,
    /// It says which locations receive a message, occur in one, or have a state.
    Locations,
    /// It says that a message was sent before it was received.
    Receipts,
    /// It says that a message is never sent, or never received. Only the search for vacuity has it.
    Silence,
}

/// Makes the candidates of a theory.
pub(crate) struct Generator<'g, 'a> {
    pub(crate) theory: &'g mut Theory<'a>,
    pub(crate) vocabulary: Vocabulary<'g>,
    pub(crate) runs: &'g Runs,
    pub(crate) made: Vec<Candidate>,
}

impl Generator<'_, '_> {
    pub(crate) fn add(
        &mut self,
        origin: Origin,
        variables: &[Variable],
        mut matrix: impl FnMut(&mut Theory<'_>, &Moment) -> Term,
    ) {
        let mut at = |moment| {
            self.theory.script.counts.clear();
            let term = matrix(self.theory, moment);
            let term = self.theory.script.named(variables, &Ty::Bool, term);
            (term, std::mem::take(&mut self.theory.script.counts))
        };
        let (start, _) = at(&self.runs.start);
        let (before, counts) = at(&self.runs.before);
        let mut after = Vec::new();
        let mut hints = Vec::new();
        for step in &self.runs.steps {
            let (term, later) = at(&step.after);
            after.push(term);
            hints.push(Term::all(
                counts.iter().zip(&later).map(|(one, other)| hint(variables, one, other)),
            ));
        }
        let is_counted =
            |variable: &&Variable| counts.iter().any(|count| count.params.contains(variable));
        let counted =
            (!counts.is_empty()).then(|| variables.iter().filter(is_counted).cloned().collect());
        let is_expected = matches!(origin, Origin::Claim(_));
        let clauses = with_triggers(&mut self.theory.script, &Term::forall(variables, &before));
        let candidate = Candidate {
            clauses,
            home: None,
            needs_witness: false,
            section: match origin {
                Origin::Place(_) | Origin::Stable(_) => Section::Claims,
                _ => Section::Plain,
            },
            variables: variables.to_vec(),
            start,
            before,
            after,
            origin,
            hints,
            views: BTreeMap::new(),
            is_expected,
            counted,
        };
        self.made.push(candidate);
    }

    /// Spares the latest guess some steps, which keep it because the rest of it only grows.
    pub(crate) fn spare(&mut self, is_spared: impl Fn(&Step) -> bool) {
        let guess = self.made.last_mut().expect("it has just been added");
        for (step, after) in self.runs.steps.iter().zip(&mut guess.after) {
            if is_spared(step) {
                after.clone_from(&guess.before);
            }
        }
    }

    /// Adds the atom of each stable predicate.
    pub(crate) fn stable_atoms(&mut self) {
        let vocabulary = self.vocabulary;
        for (index, predicate) in vocabulary.translation.predicates.iter().enumerate() {
            let variable = |id: &LocalId| {
                let ty = vocabulary.ty(self.theory, *id);
                self.theory.script.variable(&vocabulary.translation.hir[*id].name, ty)
            };
            let params: Vec<Variable> = predicate.params.iter().map(variable).collect();
            self.add(Origin::Stable(index), &params, |theory, moment| {
                Term::apply(vocabulary.predicate(theory, moment, index), names(&params))
            });
        }
    }

    /// Adds an action of a refinement, which has a condition for each step.
    pub(crate) fn refinement(&mut self, index: usize, conditions: &[Term]) {
        self.claim(index, &Claim::of_steps());
        self.made.last_mut().expect("it has just been added").after = conditions.to_vec();
    }

    /// Adds a claim without its assumptions. It may help the claims that have fewer assumptions.
    pub(crate) fn unconditional(&mut self, index: usize, claim: &Claim) {
        let first = self.made.len();
        self.claim(index, &claim.unconditional());
        self.made[first..].iter_mut().for_each(|added| added.origin = Origin::Stronger(index));
    }

    /// Adds a claim with each combination of the views of its events.
    pub(crate) fn claim(&mut self, index: usize, claim: &Claim) {
        let mut combinations = vec![BTreeMap::new()];
        for event in &claim.variables {
            let Some(view) = self.other_view(*event, &claim.body) else { continue };
            let mut others = combinations.clone();
            others.iter_mut().for_each(|views| _ = views.insert(*event, view));
            combinations.extend(others);
            combinations.truncate(VIEWS_MAX);
        }
        let vocabulary = self.vocabulary;
        let matrix = claim.matrix();
        for views in combinations.iter().rev() {
            let origin = if views.is_empty() { Origin::Claim(index) } else { Origin::View(index) };
            let named = vocabulary.variables(self.theory, &claim.variables, views);
            let variables: Vec<Variable> =
                named.iter().map(|(_, variable)| variable.clone()).collect();
            self.add(origin, &variables, |theory, moment| {
                Statement::new(theory, vocabulary, moment, views).open(&named, &matrix)
            });
            // A claim about one event can only hold if it also holds for the next event.
            let events = claim
                .variables
                .iter()
                .filter(|id| vocabulary.translation.locations.contains_key(id));
            let added = self.made.last_mut().expect("it has just been added");
            added.is_expected |= events.count() == 1;
            added.views.clone_from(views);
            added.section = claim.section;
            added.needs_witness = claim.body.needs_witness();
        }
    }

    /// The view besides the past that fits all classes that a formula observes at an event.
    fn other_view(&self, event: LocalId, formula: &Formula) -> Option<View> {
        let mut views = Vec::new();
        let mut left = vec![formula];
        while let Some(formula) = left.pop() {
            match formula {
                Formula::Literal(Atom::Observes { class, event: observed, .. }, _)
                    if *observed == event =>
                {
                    views.push(self.view_of(*class)?);
                }
                Formula::Literal(..) => {}
                Formula::All(parts) | Formula::Any(parts) => left.extend(parts),
                Formula::Forall(_, body) | Formula::Exists(_, body) => left.push(body),
            }
        }
        views.first().copied().filter(|first| views.iter().all(|view| view == first))
    }

    fn has_past(&self, class: usize) -> bool {
        !self.theory.timeless.contains(&class)
    }

    fn view_of(&self, class: usize) -> Option<View> {
        match self.vocabulary.translation.classes[class].base() {
            Some(message) => {
                let id = MessageId(message.0);
                (!self.theory.is_spontaneous(id)).then_some(View::InFlight(id))
            }
            None => self.runs.before.is_steady(class).then_some(View::Current),
        }
    }

    /// Adds that only events change a state, and that no number in a state falls below its initial
    /// value or its value at any past event. A number that is absent from the initial state is
    /// never negative.
    pub(crate) fn states(&mut self) {
        let loc = self.theory.script.variable("loc", &Ty::Loc);
        for (index, variable) in self.theory.machine.vars.iter().enumerate() {
            let first = self.runs.start.variable(index, &loc.name);
            self.add(Origin::States, from_ref(&loc), |_, moment| {
                moment.has_begun(&loc.name).or(&moment.variable(index, &loc.name).equals(&first))
            });
            let before = &self.runs.before;
            self.spare(|step| step.after.variables[index] == before.variables[index]);
            for (at, first) in
                parts(&mut self.theory.script, &variable.ty, &first, &Ty::Int).iter().enumerate()
            {
                let least = if first.guard.is(true) { first.term.clone() } else { Term::int(0) };
                self.add(Origin::States, from_ref(&loc), |theory, moment| {
                    let whole = moment.variable(index, &loc.name);
                    let now =
                        parts(&mut theory.script, &variable.ty, &whole, &Ty::Int).swap_remove(at);
                    now.guard.implies(&least.at_most(&now.term))
                });
            }
        }
        for (class, ty) in self.theory.classes().into_iter().enumerate() {
            if self.runs.before.values[class].is_none() || !self.has_past(class) {
                continue;
            }
            let event = self.theory.script.variable("event", &Ty::Int);
            let earlier = self.theory.script.variable("earlier", ty);
            let numbers =
                parts(&mut self.theory.script, ty, &earlier.name, &Ty::Int).into_iter().enumerate();
            for (at, then) in numbers.filter(|(_, part)| part.guard.is(true)) {
                self.add(Origin::States, &[event.clone(), earlier.clone()], |theory, moment| {
                    let observes = theory.observes(class, &event.name, &earlier.name);
                    let state =
                        moment.values[class].as_ref().expect("it is a state at every moment");
                    let whole = Term::apply(state, [&theory.location(&event.name)]);
                    let now = parts(&mut theory.script, ty, &whole, &Ty::Int).swap_remove(at);
                    moment
                        .has_happened(&event.name)
                        .and(&observes)
                        .implies(&then.term.at_most(&now.term))
                });
            }
        }
    }

    /// Adds, for each spawned machine, that there was an event where it was spawned, and that each
    /// flag of the root machine is set there.
    pub(crate) fn spawns(&mut self) {
        let system = self.theory.script.system;
        let loc = self.theory.script.variable("loc", &Ty::Loc);
        for id in self.runs.start.instances.keys() {
            let key = Key::new(&mut self.theory.script, &system[*id]);
            self.add(Origin::States, &key.after(&loc), |_, moment| {
                let is_spawned = key.at(&moment.instances[id].spawned, &loc.name);
                is_spawned.implies(&moment.has_begun(&loc.name))
            });
            let before = &self.runs.before;
            self.spare(|step| step.after.instances[id].spawned == before.instances[id].spawned);
        }
        let flags = self
            .theory
            .machine
            .vars
            .iter()
            .enumerate()
            .filter(|(_, variable)| variable.ty == Ty::Bool);
        for (flag, _) in flags {
            for id in self.runs.start.instances.keys() {
                let key = Key::new(&mut self.theory.script, &system[*id]);
                self.add(Origin::Locations, &key.after(&loc), |_, moment| {
                    let is_spawned = key.at(&moment.instances[id].spawned, &loc.name);
                    is_spawned.implies(&moment.variable(flag, &loc.name))
                });
            }
        }
    }

    /// Adds that a message which a claim observes was sent before it was received.
    pub(crate) fn receipts(&mut self) {
        for (class, ty) in self.theory.classes().into_iter().enumerate() {
            let Some(View::InFlight(message)) =
                self.view_of(class).filter(|_| self.has_past(class))
            else {
                continue;
            };
            let event = self.theory.script.variable("event", &Ty::Int);
            let body = self.theory.script.variable("body", ty);
            self.add(Origin::Receipts, &[event.clone(), body.clone()], |theory, moment| {
                let is_received = moment.has_happened(&event.name).and(&theory.observes(
                    class,
                    &event.name,
                    &body.name,
                ));
                is_received.implies(&moment.sent(
                    message,
                    &theory.location(&event.name),
                    &body.name,
                ))
            });
            self.spare(|step| step.message != Some(message));
        }
    }

    /// Adds that no message is ever sent, and that none is ever received.
    pub(crate) fn silence(&mut self) {
        let system = self.theory.script.system;
        let loc = self.theory.script.variable("loc", &Ty::Loc);
        for id in self.theory.messages() {
            let body = self.theory.script.variable("body", &system[id].ty);
            let variables = [loc.clone(), body.clone()];
            self.add(Origin::Silence, &variables, |_, moment| {
                moment.sent(id, &loc.name, &body.name).not()
            });
            let classes = self.vocabulary.translation.classes.iter();
            let mut bases = classes.map(|class| class.base().map(|base| MessageId(base.0)));
            let class = bases.position(|base| base == Some(id));
            let Some(class) = class.filter(|class| self.has_past(*class)) else { continue };
            self.add(Origin::Silence, &variables, |_, moment| {
                Term::apply(&moment.observed[class], names(&variables)).not()
            });
        }
    }

    /// Adds, for each parameter that names locations, that only these locations occur in a message
    /// or change a state variable.
    pub(crate) fn locations(&mut self) {
        let system = self.theory.script.system;
        let loc = self.theory.script.variable("loc", &Ty::Loc);
        for (number, param) in system.params.iter().enumerate() {
            if param.ty != Ty::Loc && param.ty.element() != Some(&Ty::Loc) {
                continue;
            }
            let named = self.theory.scope(&[]).parameter(number, &param.ty);
            let is_named = |theory: &mut Theory<'_>, loc: &Term| match param.ty {
                Ty::Loc => loc.equals(&named),
                _ => theory.script.member(&param.ty, &named, loc),
            };
            let is_sent = |id: &MessageId| {
                matches!(system[*id].direction, Direction::Internal | Direction::Output)
            };
            for id in self.theory.messages().filter(is_sent) {
                let body = self.theory.script.variable("body", &system[id].ty);
                let receiver = Part { guard: Term::new(true), term: loc.name.clone() };
                let mentioned =
                    parts(&mut self.theory.script, &system[id].ty, &body.name, &Ty::Loc);
                for Part { guard, term } in [receiver].iter().chain(&mentioned) {
                    self.add(Origin::Locations, &[loc.clone(), body.clone()], |theory, moment| {
                        moment
                            .sent(id, &loc.name, &body.name)
                            .and(guard)
                            .implies(&is_named(theory, term))
                    });
                }
            }
            for index in 0..self.theory.machine.vars.len() {
                let first = self.runs.start.variable(index, &loc.name);
                self.add(Origin::Locations, from_ref(&loc), |theory, moment| {
                    moment
                        .variable(index, &loc.name)
                        .equals(&first)
                        .or(&is_named(theory, &loc.name))
                });
            }
        }
    }
}

/// A true formula that gives the solver a cardinality after a step for each one before it. Without
/// this formula, a quantifier around the cardinality has no trigger.
fn hint(free: &[Variable], before: &Count, after: &Count) -> Term {
    let inner = |count: &Count| -> Vec<Variable> {
        count.params.iter().filter(|param| !free.contains(param)).cloned().collect()
    };
    let these = inner(before);
    let those = inner(after);
    if these.is_empty()
        || !these.iter().map(|param| &param.ty).eq(those.iter().map(|param| &param.ty))
    {
        return Term::new(true);
    }
    let size = after.size.with(&those, &names(&these).cloned().collect::<Vec<_>>());
    Term::triggered(&these, &[&before.size], &Term::int(0).at_most(&size))
}
