//! The transition system of a specification, with the terms of its predicates in each state.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;

use evc_ir::Ty;
use evc_solver::Solver;

use super::cube::{Cube, Literal};
use super::predicates::{Kind, Predicate};
use crate::candidates::{Candidate, CandidateGenerator};
use crate::claim::Claim;
use crate::induction::Induction;
use crate::method::selection::SELECTION;
use crate::problem::{Conjecture, Problem};
use crate::proof::{assumptions, check_states};
use crate::state::When;
use crate::symbols::{AxiomGroup, Declared};
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::value::parts;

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

/// A term for which a diagram has a variable.
#[derive(Clone)]
pub(super) struct Element {
    pub(super) ty: Ty,
    pub(super) term: Term,
}

/// A step.
pub(super) struct Transition {
    /// The index of its message; `None` for the boot message.
    message: Option<usize>,
    /// Whether the step can happen although no process has sent its message.
    pub(super) is_spontaneous: bool,
    /// The condition under which it can happen.
    pub(super) guard: Term,
    /// The facts about its event.
    pub(super) event: Term,
    /// Its location, and then the parts of its message.
    pub(super) elements: Vec<Element>,
}

impl Transition {
    /// Whether `kind` is that of the `was-sent` predicates for the step's message.
    pub(super) fn receives(&self, kind: &Kind) -> bool {
        matches!(kind, Kind::Sent(message) if self.message == Some(*message))
    }
}

/// A claim of the specification.
pub(super) struct NamedTarget {
    pub(super) name: String,
    /// Its negation.
    pub(super) target: Target,
}

/// A set of states that a search tries to exclude: a cube, or the negation of a claim.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) constants: Vec<Variable>,
    /// The variables of a cube by their indices, or the values and locations in a claim.
    pub(super) elements: Vec<Element>,
    /// The formula about the constants.
    pub(super) formula: PerState<Term>,
    /// The cube, if it is one.
    pub(super) cube: Option<Cube>,
}

/// The predicate abstraction of a specification: the input of a search.
pub(super) struct Abstraction {
    /// The commands that declare the symbols, and assert the known invariants of the pre-state.
    pub(super) background: String,
    /// The assumptions at the start.
    pub(super) assumed_at_start: Term,
    pub(super) transitions: Vec<Transition>,
    /// The predicates, without those that mean the same as another.
    pub(super) predicates: Vec<Predicate>,
    /// The parameters of each predicate.
    pub(super) params: Vec<Vec<Variable>>,
    /// The symbols of each predicate.
    symbols: Vec<PerState<String>>,
    pub(super) claims: Vec<NamedTarget>,
}

impl Abstraction {
    /// The abstraction for the `claims` of a problem. The last lemmas of the problem state the
    /// `predicates`, and the `proved` claims are assumed. Returns `None` if a predicate applies
    /// `value-at` to a class that is not a state.
    pub(super) fn new(
        problem: &Problem,
        predicates: &[Predicate],
        claims: &[String],
        proved: &[String],
        solver: &mut Solver,
    ) -> io::Result<Option<Self>> {
        let Problem { system, conjectures, .. } = problem;
        let lowered = problem.lowered();
        let theory = &mut problem.theory();
        let (transitions, _) = &problem.transitions(theory);
        if check_states(problem, transitions).is_err() {
            return Ok(None);
        }
        let assumptions = &assumptions(theory, lowered, transitions, &problem.negated_assumptions);
        let mut generator = CandidateGenerator { theory, lowered, transitions, made: Vec::new() };
        generator.states();
        generator.locations();
        generator.receipts();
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
            // A predicate that the theory cannot state is left out. At worst, the search then fails
            // sooner.
            if let Ok(claim) = &conjecture.claim {
                // The variables of a claim are numbered in the order of the text.
                let mut claim = claim.unconditional();
                claim.variables.sort();
                let candidate = stated(&mut generator, &claim);
                this.add_predicate(generator.theory, predicate, candidate);
            }
        }
        for conjecture in conjectures.iter().filter(|conjecture| claims.contains(&conjecture.name))
        {
            if let Ok(claim) = &conjecture.claim {
                let target = this.negation(&mut generator, claim);
                this.claims.push(NamedTarget { name: conjecture.name.clone(), target });
            }
        }
        let proved = conjectures.iter().filter(|conjecture| proved.contains(&conjecture.name));
        let proved = proved.filter_map(|conjecture| conjecture.claim.as_ref().ok());
        let proved: Vec<Candidate> = proved.map(|claim| stated(&mut generator, claim)).collect();
        for (step, assumed) in transitions.steps.iter().zip(&assumptions.after) {
            let mut elements = this.elements(theory, &Ty::Loc, &step.loc);
            if let Some((id, body)) = step.message.zip(step.body.as_ref()) {
                elements.extend(this.elements(theory, &system[id].ty, body));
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
        induction.extend(&(0..guesses.len()).collect(), &|_| &SELECTION, false)?;
        let known = induction.invariants.iter().map(|number| &guesses[*number]).chain(&proved);
        let known = known.map(|guess| Term::forall(&guess.variables, &guess.before));
        let known = Term::all(known.chain([assumptions.before.clone()]));
        let terms = this.terms();
        let sizes = theory
            .context
            .symbols
            .optional_axioms_in(AxiomGroup::Sizes, terms.iter().chain([&known]));
        let known = known.and(&Term::all(sizes));
        let commands =
            theory.context.symbols.commands(terms.iter().chain([&known]), &mut Declared::default());
        this.background = format!("{commands}(assert {known})\n");
        Ok(Some(this))
    }

    fn add_predicate(
        &mut self,
        theory: &mut Theory<'_>,
        predicate: &Predicate,
        candidate: Candidate,
    ) {
        let Candidate { variables, start, before, after, .. } = candidate;
        let mut define = |term| theory.context.define("predicate", &variables, &Ty::Bool, term);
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

    /// The parts of a value that can be arguments of predicates.
    fn elements(&self, theory: &mut Theory<'_>, ty: &Ty, whole: &Term) -> Vec<Element> {
        let types: BTreeSet<&Ty> = self.params.iter().flatten().map(|param| &param.ty).collect();
        let mut found = Vec::new();
        for wanted in types {
            let parts = parts(&mut theory.context, ty, whole, wanted).into_iter();
            found.extend(parts.map(|part| Element { ty: wanted.clone(), term: part.term }));
        }
        found
    }

    fn negation(&self, generator: &mut CandidateGenerator<'_, '_>, claim: &Claim) -> Target {
        let Candidate { variables, start, before, after, .. } = stated(generator, claim);
        let CandidateGenerator { theory, lowered, .. } = generator;
        let ids = lowered.variables(theory, &claim.variables, &BTreeMap::new());
        let mut elements = Vec::new();
        for ((id, _), variable) in ids.iter().zip(&variables) {
            if lowered.translation.locations.contains_key(id) {
                let location = theory.location(&variable.name);
                elements.extend(self.elements(theory, &Ty::Loc, &location));
            } else {
                elements.extend(self.elements(theory, &variable.ty, &variable.name));
            }
        }
        let formula = PerState {
            start: start.not(),
            before: before.not(),
            after: after.iter().map(Term::not).collect(),
        };
        Target { constants: variables, elements, formula, cube: None }
    }

    /// Terms that together depend on all symbols that the queries of a search need.
    fn terms(&self) -> Vec<Term> {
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

    /// The term of a literal, with elements for its variables.
    pub(super) fn term(&self, literal: &Literal, when: When, elements: &[Element]) -> Term {
        let args = literal.args.iter().map(|arg| &elements[*arg].term);
        let atom = Term::apply(self.symbols[literal.predicate].at(when), args);
        if literal.is_positive { atom } else { atom.not() }
    }

    /// Whether a step may change a predicate.
    pub(super) fn changes(&self, predicate: usize, step: usize) -> bool {
        self.symbols[predicate].after[step] != self.symbols[predicate].before
    }

    /// Whether a step may change some predicate.
    pub(super) fn changes_any(&self, step: usize) -> bool {
        (0..self.predicates.len()).any(|predicate| self.changes(predicate, step))
    }

    /// The atoms of a predicate whose arguments are among the elements in a range.
    pub(super) fn atoms(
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

    /// The states in which a normalised cube holds.
    pub(super) fn target(&self, cube: &Cube) -> Target {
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
        let at = |when| Term::all(cube.0.iter().map(|literal| self.term(literal, when, &elements)));
        let after = (0..self.transitions.len()).map(When::After).map(at).collect();
        let formula = PerState { start: at(When::Start), before: at(When::Before), after };
        Target { constants, elements, formula, cube: Some(cube.clone()) }
    }
}

/// The candidate for a claim, with all its events in the past.
fn stated(generator: &mut CandidateGenerator<'_, '_>, claim: &Claim) -> Candidate {
    generator.claim(0, claim);
    generator.made.pop().expect("the claim itself follows its other views")
}
