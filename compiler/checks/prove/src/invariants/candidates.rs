//! Generates candidate invariants: each claim in all its views, and guesses derived from the types
//! of messages and state variables.
//!
//! A wrong candidate costs only time, because `induction` drops it.

use std::collections::BTreeMap;
use std::slice::from_ref;

use evc_hir::LocalId;
use evc_ir::{Direction, MessageId, Ty};

use crate::claim::visibility::Visibility;
use crate::claim::{Atom, Claim, Formula, Section};
use crate::logic::context::Count;
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::triggers::with_triggers;
use crate::logic::value::{Part, parts_of_type};
use crate::symbolic::instances::Key;
use crate::theory::Theory;
use crate::theory::encoding::{FormulaEncoder, LoweredClaims, View};
use crate::theory::state::{GlobalState, Step, Transitions};

/// The maximum number of combinations of views of one claim.
const VIEWS_MAX: usize = 32;

/// A candidate invariant. It states that its matrix (the body under the quantifier) holds for all
/// values of its variables.
pub(crate) struct Candidate {
    pub(crate) variables: Vec<Variable>,
    /// The matrix in the initial state.
    pub(crate) start: Term,
    /// The matrix in the pre-state.
    pub(crate) before: Term,
    /// The closed formula in the pre-state, with explicit triggers.
    pub(crate) clauses: Term,
    /// The matrix in the post-state of each step.
    pub(crate) after: Vec<Term>,
    /// For each step, a true formula that helps the solver to compare cardinalities.
    pub(crate) hints: Vec<Term>,
    /// The cardinalities in the post-state of each step.
    pub(crate) counts_after: Vec<Vec<Count>>,
    pub(crate) origin: Origin,
    pub(crate) section: Section,
    /// Determines which lemmas the candidate's claim may assume; `None` if the candidate comes from
    /// no claim.
    pub(crate) visibility: Option<Visibility>,
    /// Whether its claim has an existential quantifier, for which an event may be the witness.
    pub(crate) needs_witness: bool,
    /// The view of each event variable of the claim. Variables that range over past events are left
    /// out.
    pub(crate) views: BTreeMap<LocalId, View>,
    /// Whether the candidate must hold for its claim to be true. Otherwise it is a guess.
    pub(crate) is_required: bool,
    /// The variables that the candidate's cardinality terms depend on; `None` if it has no such
    /// term.
    pub(crate) counted: Option<Vec<Variable>>,
}

impl Candidate {
    /// Returns whether the candidate belongs to a refinement. Such a candidate has a goal for each
    /// step but says nothing about a state, so it is useless as a premise.
    pub(crate) fn is_about_steps(&self) -> bool {
        self.before.is_literal(true)
    }

    /// Whether the candidate is rigid: it does not depend on the state.
    pub(crate) fn is_rigid(&self) -> bool {
        self.start == self.before
    }

    /// Returns the formula in the pre-state, universally quantified over all its variables except
    /// those in `free`.
    pub(crate) fn quantified_except(&self, free: &[Variable]) -> Term {
        let bound = self.variables.iter().filter(|variable| !free.contains(variable));
        Term::forall(&bound.cloned().collect::<Vec<_>>(), &self.before)
    }
}

/// The source of a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The claim with this index.
    Claim(usize),
    /// The claim with this index, with some of its events in a view other than the past.
    View(usize),
    /// The claim with this index without its assumptions, in any combination of views.
    Stronger(usize),
    /// The guess that the predicate with this index holds of the values at an access path. The
    /// predicate has to be stable.
    AccessPath(usize),
    /// The atom of the stable predicate with this index. It is not an invariant: only its stability
    /// is proved.
    Stable(usize),
    /// A guess about the state of one process.
    States,
    /// A guess about which locations receive a message, occur in one, or change their state.
    Locations,
    /// The guess that a message was sent before it was received.
    Receipts,
    /// A guess that links the receipts, states and sends of past events. Such guesses are made only
    /// for a proof with a ranking. The guess is inductive alone, or together with the link that has
    /// this index.
    Link(Option<usize>),
    /// The guess that a message is never sent, or never received. Only the vacuity check uses it.
    NeverSent,
}

/// The generator of the candidates for a theory.
pub(crate) struct CandidateGenerator<'g, 'a> {
    pub(crate) theory: &'g mut Theory<'a>,
    pub(crate) lowered: LoweredClaims<'g>,
    pub(crate) transitions: &'g Transitions,
    pub(crate) made: Vec<Candidate>,
}

impl CandidateGenerator<'_, '_> {
    /// Adds the candidate that `matrix` holds for all values of `variables`. `matrix` is evaluated
    /// in the initial state, in the pre-state and after each step.
    pub(crate) fn add_candidate(
        &mut self,
        origin: Origin,
        variables: &[Variable],
        mut matrix: impl FnMut(&mut Theory<'_>, &GlobalState) -> Term,
    ) {
        let mut at = |state| {
            self.theory.context.counts.clear();
            let term = matrix(self.theory, state);
            let term = self.theory.context.name_if_large(variables, &Ty::Bool, term);
            (term, std::mem::take(&mut self.theory.context.counts))
        };
        let (start, _) = at(&self.transitions.start);
        let (before, counts) = at(&self.transitions.before);
        let mut after = Vec::new();
        let mut hints = Vec::new();
        let mut counts_after = Vec::new();
        for step in &self.transitions.steps {
            let (term, later) = at(&step.after);
            after.push(term);
            hints.push(Term::all(
                counts
                    .iter()
                    .zip(&later)
                    .map(|(one, other)| cardinality_hint(variables, one, other)),
            ));
            counts_after.push(later);
        }
        let is_counted =
            |variable: &&Variable| counts.iter().any(|count| count.params.contains(variable));
        let counted =
            (!counts.is_empty()).then(|| variables.iter().filter(is_counted).cloned().collect());
        let is_required = matches!(origin, Origin::Claim(_));
        let clauses = with_triggers(&mut self.theory.context, &Term::forall(variables, &before));
        let candidate = Candidate {
            clauses,
            visibility: None,
            needs_witness: false,
            section: match origin {
                Origin::AccessPath(_) | Origin::Stable(_) => Section::Claims,
                _ => Section::Plain,
            },
            variables: variables.to_vec(),
            start,
            before,
            after,
            origin,
            hints,
            counts_after,
            views: BTreeMap::new(),
            is_required,
            counted,
        };
        self.made.push(candidate);
    }

    /// Drops the consecution conditions of the most recently added guess for the steps that satisfy
    /// `is_skipped`. The caller must have a frame argument for them: such a step leaves one part of
    /// the guess unchanged, and is monotone in the rest.
    pub(crate) fn skip_steps(&mut self, is_skipped: impl Fn(&Step) -> bool) {
        let guess = self.made.last_mut().expect("it has just been added");
        for (step, after) in self.transitions.steps.iter().zip(&mut guess.after) {
            if is_skipped(step) {
                after.clone_from(&guess.before);
            }
        }
    }

    /// Adds the atom of each stable predicate as a candidate, so that its stability is proved.
    pub(crate) fn add_stable_atoms(&mut self) {
        let lowered = self.lowered;
        for (index, predicate) in lowered.translation.predicates.iter().enumerate() {
            let variable = |id: &LocalId| {
                let ty = lowered.variable_type(self.theory, *id);
                self.theory.context.fresh_variable(&lowered.translation.hir[*id].name, ty)
            };
            let params: Vec<Variable> = predicate.params.iter().map(variable).collect();
            self.add_candidate(Origin::Stable(index), &params, |theory, state| {
                Term::apply(lowered.predicate_symbol(theory, state, index), variable_names(&params))
            });
        }
    }

    /// Adds the candidate for one action of a refinement. `conditions` contains its goal for each
    /// step.
    pub(crate) fn add_refinement_action(&mut self, index: usize, conditions: &[Term]) {
        self.add_claim(index, &Claim::refinement_placeholder());
        self.made.last_mut().expect("it has just been added").after = conditions.to_vec();
    }

    /// Adds a claim without its assumptions. It may help the claims that have fewer assumptions.
    pub(crate) fn add_unconditional_claim(&mut self, index: usize, claim: &Claim) {
        let first = self.made.len();
        self.add_claim(index, &claim.without_assumptions());
        for added in &mut self.made[first..] {
            added.origin = Origin::Stronger(index);
        }
    }

    /// Adds one candidate for each combination of views of the event variables of `claim`, up to
    /// `VIEWS_MAX`.
    pub(crate) fn add_claim(&mut self, index: usize, claim: &Claim) {
        let mut combinations = vec![BTreeMap::new()];
        for event in &claim.variables {
            let Some(view) = self.other_view(*event, &claim.body) else { continue };
            let mut others = combinations.clone();
            for views in &mut others {
                views.insert(*event, view);
            }
            combinations.extend(others);
            combinations.truncate(VIEWS_MAX);
        }
        let lowered = self.lowered;
        let matrix = claim.matrix();
        for views in combinations.iter().rev() {
            let origin = if views.is_empty() { Origin::Claim(index) } else { Origin::View(index) };
            let named = lowered.fresh_smt_variables(self.theory, &claim.variables, views);
            let variables: Vec<Variable> =
                named.iter().map(|(_, variable)| variable.clone()).collect();
            self.add_candidate(origin, &variables, |theory, state| {
                FormulaEncoder::new(theory, lowered, state, views)
                    .encode_open_formula(&named, &matrix)
            });
            // A claim about one event can only hold if it also holds for the next event.
            let events =
                claim.variables.iter().filter(|id| lowered.translation.locations.contains_key(id));
            let added = self.made.last_mut().expect("it has just been added");
            added.is_required |= events.count() == 1;
            added.views.clone_from(views);
            added.section = claim.section;
            added.needs_witness = claim.body.needs_witness();
        }
    }

    /// Returns the view, other than the past, that fits every class that `formula` observes at
    /// `event`, if there is one.
    fn other_view(&self, event: LocalId, formula: &Formula) -> Option<View> {
        let mut views = Vec::new();
        let mut left = vec![formula];
        while let Some(formula) = left.pop() {
            match formula {
                Formula::Literal(Atom::Observes { class, event: observed, .. }, _)
                    if *observed == event =>
                {
                    views.push(self.view_of_class(*class)?);
                }
                Formula::Literal(..) => {}
                Formula::All(parts) | Formula::Any(parts) => left.extend(parts),
                Formula::Forall(_, body) | Formula::Exists(_, body) => left.push(body),
            }
        }
        views.first().copied().filter(|first| views.iter().all(|view| view == first))
    }

    fn has_history(&self, class: usize) -> bool {
        !self.theory.without_history.contains(&class)
    }

    /// Returns the view, other than the past, in which `class` can be observed: in flight for the
    /// base class of a message that is not spontaneous, or current for a class with a current
    /// value.
    fn view_of_class(&self, class: usize) -> Option<View> {
        match self.lowered.translation.classes[class].base_message() {
            Some(message) => {
                let id = MessageId(message.0);
                (!self.theory.is_spontaneous(id)).then_some(View::InFlight(id))
            }
            None => self.transitions.before.has_current_value(class).then_some(View::Current),
        }
    }

    /// Adds guesses about state variables: only events change them, and no integer in them falls
    /// below its initial value or its value at any past event. For an integer that is absent from
    /// the initial state, the lower bound is 0.
    pub(crate) fn add_state_guesses(&mut self) {
        let loc = self.theory.context.fresh_variable("loc", &Ty::Loc);
        for (index, variable) in self.theory.machine.vars.iter().enumerate() {
            let first = self.transitions.start.variable_at(index, &loc.name);
            self.add_candidate(Origin::States, from_ref(&loc), |_, state| {
                state.has_begun(&loc.name).or(&state.variable_at(index, &loc.name).equals(&first))
            });
            let before = &self.transitions.before;
            self.skip_steps(|step| step.after.variables[index] == before.variables[index]);
            for (at, first) in
                parts_of_type(&mut self.theory.context, &variable.ty, &first, &Ty::Int)
                    .iter()
                    .enumerate()
            {
                let least =
                    if first.guard.is_literal(true) { first.term.clone() } else { Term::int(0) };
                self.add_candidate(Origin::States, from_ref(&loc), |theory, state| {
                    let whole = state.variable_at(index, &loc.name);
                    let now = parts_of_type(&mut theory.context, &variable.ty, &whole, &Ty::Int)
                        .swap_remove(at);
                    now.guard.implies(&least.at_most(&now.term))
                });
            }
        }
        for (class, ty) in self.theory.observed_class_types().into_iter().enumerate() {
            if self.transitions.before.values[class].is_none() || !self.has_history(class) {
                continue;
            }
            let event = self.theory.context.fresh_variable("event", &Ty::Int);
            let earlier = self.theory.context.fresh_variable("earlier", ty);
            let numbers = parts_of_type(&mut self.theory.context, ty, &earlier.name, &Ty::Int)
                .into_iter()
                .enumerate();
            for (at, then) in numbers.filter(|(_, part)| part.guard.is_literal(true)) {
                self.add_candidate(
                    Origin::States,
                    &[event.clone(), earlier.clone()],
                    |theory, state| {
                        let observes = theory.observes_formula(class, &event.name, &earlier.name);
                        let symbol =
                            state.values[class].as_ref().expect("a state always has one value");
                        let whole = Term::apply(symbol, [&theory.event_location(&event.name)]);
                        let now = parts_of_type(&mut theory.context, ty, &whole, &Ty::Int)
                            .swap_remove(at);
                        state
                            .has_happened(&event.name)
                            .and(&observes)
                            .implies(&then.term.at_most(&now.term))
                    },
                );
            }
        }
    }

    /// Adds guesses about each spawned machine: its location has had an event, and each boolean
    /// variable of the root machine is true at that location.
    pub(crate) fn add_spawn_guesses(&mut self) {
        let system = self.theory.context.system;
        let loc = self.theory.context.fresh_variable("loc", &Ty::Loc);
        for id in self.transitions.start.instances.keys() {
            let key = Key::new(&mut self.theory.context, &system[*id]);
            self.add_candidate(Origin::States, &key.variables_with_location(&loc), |_, state| {
                let is_spawned = key.apply_at(&state.instances[id].spawned, &loc.name);
                is_spawned.implies(&state.has_begun(&loc.name))
            });
            let before = &self.transitions.before;
            self.skip_steps(|step| {
                step.after.instances[id].spawned == before.instances[id].spawned
            });
        }
        let flags = self
            .theory
            .machine
            .vars
            .iter()
            .enumerate()
            .filter(|(_, variable)| variable.ty == Ty::Bool);
        for (flag, _) in flags {
            for id in self.transitions.start.instances.keys() {
                let key = Key::new(&mut self.theory.context, &system[*id]);
                self.add_candidate(
                    Origin::Locations,
                    &key.variables_with_location(&loc),
                    |_, state| {
                        let is_spawned = key.apply_at(&state.instances[id].spawned, &loc.name);
                        is_spawned.implies(&state.variable_at(flag, &loc.name))
                    },
                );
            }
        }
    }

    /// Adds, for each message that a claim observes, the guess that it is sent before it is
    /// received.
    pub(crate) fn add_receipt_guesses(&mut self) {
        for (class, ty) in self.theory.observed_class_types().into_iter().enumerate() {
            if !self.has_history(class) {
                continue;
            }
            let Some(View::InFlight(message)) = self.view_of_class(class) else { continue };
            let event = self.theory.context.fresh_variable("event", &Ty::Int);
            let body = self.theory.context.fresh_variable("body", ty);
            self.add_candidate(
                Origin::Receipts,
                &[event.clone(), body.clone()],
                |theory, state| {
                    let is_received = state
                        .has_happened(&event.name)
                        .and(&theory.observes_formula(class, &event.name, &body.name));
                    is_received.implies(&state.was_sent(
                        message,
                        &theory.event_location(&event.name),
                        &body.name,
                    ))
                },
            );
            self.skip_steps(|step| step.message != Some(message));
        }
    }

    /// Adds, for each message, the guesses that it is never sent and that it is never received.
    pub(crate) fn add_never_sent_guesses(&mut self) {
        let system = self.theory.context.system;
        let loc = self.theory.context.fresh_variable("loc", &Ty::Loc);
        for id in self.theory.declared_messages() {
            let body = self.theory.context.fresh_variable("body", &system[id].ty);
            let variables = [loc.clone(), body.clone()];
            self.add_candidate(Origin::NeverSent, &variables, |_, state| {
                state.was_sent(id, &loc.name, &body.name).not()
            });
            let Some(class) = self.lowered.translation.base_with_history(id) else { continue };
            self.add_candidate(Origin::NeverSent, &variables, |_, state| {
                Term::apply(&state.observed[class], variable_names(&variables)).not()
            });
        }
    }

    /// Adds, for each parameter that names locations, the guesses that only these locations occur
    /// in a message or change a state variable.
    pub(crate) fn add_location_guesses(&mut self) {
        let system = self.theory.context.system;
        let loc = self.theory.context.fresh_variable("loc", &Ty::Loc);
        for (number, param) in system.params.iter().enumerate() {
            if param.ty != Ty::Loc && param.ty.element_type() != Some(&Ty::Loc) {
                continue;
            }
            let named = self.theory.scope(&[]).parameter_term(number, &param.ty);
            let is_named = |theory: &mut Theory<'_>, loc: &Term| match param.ty {
                Ty::Loc => loc.equals(&named),
                _ => theory.context.member_term(&param.ty, &named, loc),
            };
            let is_sent = |id: &MessageId| {
                matches!(system[*id].direction, Direction::Internal | Direction::Output)
            };
            for id in self.theory.declared_messages().filter(is_sent) {
                let body = self.theory.context.fresh_variable("body", &system[id].ty);
                let receiver = Part { guard: Term::new(true), term: loc.name.clone() };
                let mentioned =
                    parts_of_type(&mut self.theory.context, &system[id].ty, &body.name, &Ty::Loc);
                for Part { guard, term } in [receiver].iter().chain(&mentioned) {
                    self.add_candidate(
                        Origin::Locations,
                        &[loc.clone(), body.clone()],
                        |theory, state| {
                            state
                                .was_sent(id, &loc.name, &body.name)
                                .and(guard)
                                .implies(&is_named(theory, term))
                        },
                    );
                }
            }
            for index in 0..self.theory.machine.vars.len() {
                let first = self.transitions.start.variable_at(index, &loc.name);
                self.add_candidate(Origin::Locations, from_ref(&loc), |theory, state| {
                    state
                        .variable_at(index, &loc.name)
                        .equals(&first)
                        .or(&is_named(theory, &loc.name))
                });
            }
        }
    }
}

/// Returns a valid formula that makes the solver instantiate the cardinality `after` (post-state)
/// wherever it has the cardinality `before` (pre-state). Without this formula, a quantifier around
/// the cardinality has no trigger.
fn cardinality_hint(free: &[Variable], before: &Count, after: &Count) -> Term {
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
    let size = after.size.with_values(&those, &variable_names(&these).cloned().collect::<Vec<_>>());
    Term::forall_with_trigger(&these, &[&before.size], &Term::int(0).at_most(&size))
}
