//! The transition system of a specification, with the terms of its predicates in each state.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;

use evc_ir::Ty;
use evc_solver::Solver;

use super::cube::{Cube, Literal};
use super::predicates::{Kind, Predicate};
use crate::claim::Claim;
use crate::induction::Induction;
use crate::induction::method::selection::SELECTION;
use crate::invariants::candidates::{Candidate, CandidateGenerator};
use crate::logic::symbols::{AxiomGroup, Declared};
use crate::logic::term::{Term, Variable};
use crate::logic::value::parts_of_type;
use crate::proof::{check_value_at_uses, encode_assumptions};
use crate::theory::Theory;
use crate::theory::problem::{Conjecture, Problem};
use crate::theory::state::When;

/// A value for the initial state, the pre-state and each post-state.
#[derive(Clone)]
pub(super) struct PerState<T> {
    pub(super) start: T,
    pub(super) before: T,
    /// The value after each step.
    pub(super) after: Vec<T>,
}

impl<T> PerState<T> {
    pub(super) fn at(&self, when: When) -> &T {
        match when {
            When::Start => &self.start,
            When::Before => &self.before,
            When::After(step) => &self.after[step],
        }
    }
}

/// A term that is represented by a variable in the cube (diagram) of a counterexample.
#[derive(Clone)]
pub(super) struct Element {
    pub(super) ty: Ty,
    pub(super) term: Term,
}

/// A step of the transition system.
pub(super) struct Transition {
    /// The index of its message; `None` for the boot message.
    message: Option<usize>,
    /// Whether the step can happen although no process has sent its message.
    pub(super) is_spontaneous: bool,
    /// The condition under which it can happen.
    pub(super) guard: Term,
    /// The facts about its event.
    pub(super) event: Term,
    /// The step's location, followed by the parts of its message.
    pub(super) elements: Vec<Element>,
}

impl Transition {
    /// Returns whether `kind` is the kind of the `was-sent` predicates for the message that this
    /// step receives.
    pub(super) fn receives_message_of(&self, kind: &Kind) -> bool {
        matches!(kind, Kind::Sent(message) if self.message == Some(*message))
    }
}

/// A claim of the specification.
pub(super) struct NamedTarget {
    pub(super) name: String,
    /// The states that violate the claim.
    pub(super) target: Target,
}

/// A set of states that a search tries to exclude: a cube, or the negation of a claim.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) constants: Vec<Variable>,
    /// For a cube, its variables in index order. For a claim, the values and locations that it
    /// mentions.
    pub(super) elements: Vec<Element>,
    /// The formula that defines the set, in terms of `constants`.
    pub(super) formula: PerState<Term>,
    /// The cube, if the target is a cube rather than a claim.
    pub(super) cube: Option<Cube>,
}

/// The predicate abstraction of a specification: the input of a search.
pub(super) struct Abstraction {
    /// The commands that declare the symbols, and assert the known invariants of the pre-state.
    pub(super) background: String,
    /// The assumptions at the start.
    pub(super) assumed_at_start: Term,
    pub(super) transitions: Vec<Transition>,
    /// The predicates, with duplicates of the same meaning removed.
    pub(super) predicates: Vec<Predicate>,
    /// The parameters of each predicate.
    pub(super) params: Vec<Vec<Variable>>,
    /// The symbols of each predicate.
    symbols: Vec<PerState<String>>,
    pub(super) claims: Vec<NamedTarget>,
}

impl Abstraction {
    /// Builds the abstraction for the `claims` of `problem`. The last lemmas of the problem state
    /// the `predicates`, and the `proved` claims are assumed. Returns `None` if a predicate applies
    /// `value-at` to a class that is not a state.
    pub(super) fn new(
        problem: &Problem,
        predicates: &[Predicate],
        claims: &[String],
        proved: &[String],
        solver: &mut Solver,
    ) -> io::Result<Option<Self>> {
        let Problem { system, conjectures, .. } = problem;
        let lowered = problem.lowered_claims();
        let theory = &mut problem.new_theory();
        let (transitions, _) = &problem.encode_transitions(theory);
        if check_value_at_uses(problem, transitions).is_err() {
            return Ok(None);
        }
        let assumptions =
            &encode_assumptions(theory, lowered, transitions, &problem.negated_assumptions);
        let mut generator = CandidateGenerator { theory, lowered, transitions, made: Vec::new() };
        generator.add_state_guesses();
        generator.add_location_guesses();
        generator.add_receipt_guesses();
        let guesses = &std::mem::take(&mut generator.made);

        let mut this = Self {
            background: String::new(),
            assumed_at_start: assumptions.start.clone(),
            transitions: Vec::new(),
            predicates: Vec::new(),
            params: Vec::new(),
            symbols: Vec::new(),
            claims: Vec::new(),
        };
        let lemmas: Vec<&Conjecture> =
            conjectures.iter().filter(|conjecture| conjecture.is_lemma).collect();
        for (conjecture, predicate) in
            lemmas[lemmas.len() - predicates.len()..].iter().zip(predicates)
        {
            // A predicate that the theory cannot express is left out. At worst, the search then
            // fails sooner.
            if let Ok(claim) = &conjecture.claim {
                // The variables of a claim are numbered in source order.
                let mut claim = claim.without_assumptions();
                claim.variables.sort();
                let candidate = past_view_candidate(&mut generator, &claim);
                this.add_predicate(generator.theory, predicate, candidate);
            }
        }
        for conjecture in conjectures.iter().filter(|conjecture| claims.contains(&conjecture.name))
        {
            if let Ok(claim) = &conjecture.claim {
                let target = this.target_of_claim(&mut generator, claim);
                this.claims.push(NamedTarget { name: conjecture.name.clone(), target });
            }
        }
        let proved = conjectures.iter().filter(|conjecture| proved.contains(&conjecture.name));
        let proved = proved.filter_map(|conjecture| conjecture.claim.as_ref().ok());
        let proved: Vec<Candidate> =
            proved.map(|claim| past_view_candidate(&mut generator, claim)).collect();
        for (step, assumed) in transitions.steps.iter().zip(&assumptions.after) {
            let mut elements = this.elements_of_value(theory, &Ty::Loc, &step.loc);
            if let Some((id, body)) = step.message.zip(step.body.as_ref()) {
                elements.extend(this.elements_of_value(theory, &system[id].ty, body));
            }
            this.transitions.push(Transition {
                message: step.message.map(|id| id.index()),
                is_spontaneous: step.message.is_none_or(|id| theory.is_spontaneous(id)),
                guard: step.guard.and(assumed),
                event: step.event.clone(),
                elements,
            });
        }

        let mut induction = Induction::new(theory, transitions, assumptions, guesses, solver);
        induction.add_inductive_subset(&(0..guesses.len()).collect(), &|_| &SELECTION, false)?;
        let known = induction.invariants.iter().map(|number| &guesses[*number]).chain(&proved);
        let known = known.map(|guess| Term::forall(&guess.variables, &guess.before));
        let known = Term::all(known.chain([assumptions.before.clone()]));
        let terms = this.terms_needed_by_queries();
        let sizes = theory
            .context
            .symbols
            .optional_axioms_in(AxiomGroup::Sizes, terms.iter().chain([&known]));
        let known = known.and(&Term::all(sizes));
        let commands = theory
            .context
            .symbols
            .declaration_commands(terms.iter().chain([&known]), &mut Declared::default());
        this.background = format!("{commands}(assert {known})\n");
        Ok(Some(this))
    }

    /// Defines the symbols of `predicate` in every state from its encoding `candidate`, and adds it
    /// unless an equivalent predicate is known.
    fn add_predicate(
        &mut self,
        theory: &mut Theory<'_>,
        predicate: &Predicate,
        candidate: Candidate,
    ) {
        let Candidate { variables, start, before, after, .. } = candidate;
        let mut define =
            |term| theory.context.define_function("predicate", &variables, &Ty::Bool, term);
        let symbols = PerState {
            start: define(&start),
            before: define(&before),
            after: after.iter().map(define).collect(),
        };
        if self.symbols.iter().all(|known| known.before != symbols.before) {
            self.predicates.push(predicate.clone());
            self.params.push(variables);
            self.symbols.push(symbols);
        }
    }

    /// Returns the parts of the value `whole` that can be arguments of predicates.
    fn elements_of_value(&self, theory: &mut Theory<'_>, ty: &Ty, whole: &Term) -> Vec<Element> {
        let types: BTreeSet<&Ty> = self.params.iter().flatten().map(|param| &param.ty).collect();
        let mut found = Vec::new();
        for wanted in types {
            let parts = parts_of_type(&mut theory.context, ty, whole, wanted).into_iter();
            found.extend(parts.map(|part| Element { ty: wanted.clone(), term: part.term }));
        }
        found
    }

    /// Returns the target that consists of the states that violate `claim`.
    fn target_of_claim(&self, generator: &mut CandidateGenerator<'_, '_>, claim: &Claim) -> Target {
        let Candidate { variables, start, before, after, .. } =
            past_view_candidate(generator, claim);
        let CandidateGenerator { theory, lowered, .. } = generator;
        let ids = lowered.fresh_smt_variables(theory, &claim.variables, &BTreeMap::new());
        let mut elements = Vec::new();
        for ((id, _), variable) in ids.iter().zip(&variables) {
            if lowered.translation.locations.contains_key(id) {
                let location = theory.event_location(&variable.name);
                elements.extend(self.elements_of_value(theory, &Ty::Loc, &location));
            } else {
                elements.extend(self.elements_of_value(theory, &variable.ty, &variable.name));
            }
        }
        let formula = PerState {
            start: start.not(),
            before: before.not(),
            after: after.iter().map(Term::not).collect(),
        };
        Target { constants: variables, elements, formula, cube: None }
    }

    /// Returns terms that together mention all symbols that the queries of a search need.
    fn terms_needed_by_queries(&self) -> Vec<Term> {
        let mut terms = vec![self.assumed_at_start.clone()];
        for PerState { start, before, after } in &self.symbols {
            terms.extend([start, before].into_iter().chain(after).map(Term::new));
        }
        for Transition { guard, event, elements, .. } in &self.transitions {
            terms.extend([guard.clone(), event.clone()]);
            terms.extend(elements.iter().map(|element| element.term.clone()));
        }
        for Target { constants, elements, formula, .. } in
            self.claims.iter().map(|claim| &claim.target)
        {
            let PerState { start, before, after } = formula;
            terms.extend([start, before].into_iter().chain(after).cloned());
            terms.extend(constants.iter().map(|constant| constant.sort.clone()));
            terms.extend(elements.iter().map(|element| element.term.clone()));
        }
        terms
    }

    /// Returns the term for `literal` in the state `when`, with `elements` as the values of its
    /// variables.
    pub(super) fn literal_term(&self, literal: &Literal, when: When, elements: &[Element]) -> Term {
        let args = literal.args.iter().map(|arg| &elements[*arg].term);
        let atom = Term::apply(self.symbols[literal.predicate].at(when), args);
        if literal.is_positive { atom } else { atom.not() }
    }

    /// Returns whether `step` may change the truth value of `predicate`.
    pub(super) fn may_change(&self, predicate: usize, step: usize) -> bool {
        self.symbols[predicate].after[step] != self.symbols[predicate].before
    }

    /// Returns whether `step` may change any predicate.
    pub(super) fn may_change_any_predicate(&self, step: usize) -> bool {
        (0..self.predicates.len()).any(|predicate| self.may_change(predicate, step))
    }

    /// Returns all well-typed atoms of `predicate` whose arguments are indices of `elements` within
    /// `range`.
    pub(super) fn atoms_over_elements(
        &self,
        predicate: usize,
        elements: &[Element],
        range: Range<usize>,
    ) -> Vec<Literal> {
        let mut tuples = vec![Vec::new()];
        for param in &self.params[predicate] {
            let choices = range.clone().filter(|at| elements[*at].ty == param.ty);
            let longer =
                choices.flat_map(|at| tuples.iter().map(move |tuple| [tuple, &[at][..]].concat()));
            tuples = longer.collect();
        }
        tuples.into_iter().map(|args| Literal { predicate, args, is_positive: true }).collect()
    }

    /// Returns the target that consists of the states in which `cube` holds. The cube must be
    /// normalised.
    pub(super) fn target_of_cube(&self, cube: &Cube) -> Target {
        let mut constants = BTreeMap::new();
        for literal in &cube.0 {
            for (arg, param) in literal.args.iter().zip(&self.params[literal.predicate]) {
                let make =
                    || Variable { name: Term::new(format_args!("arg!{arg}")), ..param.clone() };
                constants.entry(*arg).or_insert_with(make);
            }
        }
        assert!(constants.keys().copied().eq(0..constants.len()), "the cube is normalised");
        let constants: Vec<Variable> = constants.into_values().collect();
        let element =
            |constant: &Variable| Element { ty: constant.ty.clone(), term: constant.name.clone() };
        let elements: Vec<Element> = constants.iter().map(element).collect();
        let at = |when| {
            Term::all(cube.0.iter().map(|literal| self.literal_term(literal, when, &elements)))
        };
        let after = (0..self.transitions.len()).map(When::After).map(at).collect();
        let formula = PerState { start: at(When::Start), before: at(When::Before), after };
        Target { constants, elements, formula, cube: Some(cube.clone()) }
    }
}

/// Returns the candidate for `claim` in which all event variables range over past events.
fn past_view_candidate(generator: &mut CandidateGenerator<'_, '_>, claim: &Claim) -> Candidate {
    generator.add_claim(0, claim);
    generator.made.pop().expect("the claim itself follows its other views")
}
