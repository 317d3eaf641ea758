//! The transition system of a specification, with its claims and the guesses as formulas.

use std::collections::BTreeMap;
use std::io;
use std::slice::from_ref;

use evc_guess::{Guess, Literal, Predicate};
use evc_ir::Ty;
use evc_solver::Solver;

use crate::claim::Claim;
use crate::induction::Induction;
use crate::induction::method::selection::SELECTION;
use crate::invariants::candidates::{Candidate, CandidateGenerator};
use crate::logic::context::Count;
use crate::logic::symbols::{AxiomGroup, Declared};
use crate::logic::term::{Term, Variable};
use crate::proof::{check_value_at_uses, encode_assumptions};
use crate::theory::Theory;
use crate::theory::problem::{Conjecture, Problem};

/// A formula about some variables, for the initial state, the pre-state and each post-state.
pub(super) struct Formula {
    pub(super) variables: Vec<Variable>,
    pub(super) start: Term,
    pub(super) before: Term,
    /// The formula after each step.
    pub(super) after: Vec<Term>,
    /// For each step, a valid formula that makes the solver consider the sizes of sets after that
    /// step.
    pub(super) hints: Vec<Term>,
    /// Whether the formula depends on the size of a set. For a guess, only its premises are
    /// considered.
    pub(super) counts: bool,
}

/// A claim or a guess. It states that `formula` is true for all values of its variables.
pub(super) struct Statement {
    pub(super) formula: Formula,
    pub(super) origin: Origin,
}

/// The source of a statement.
pub(super) enum Origin {
    /// The statement is a claim.
    Claim,
    /// The statement is the guess with this index and size.
    Guess { index: usize, size: usize },
}

/// A step of the system.
pub(super) struct Transition {
    /// The condition under which it can happen.
    pub(super) guard: Term,
    /// The facts about its event.
    pub(super) event: Term,
    /// The location of its event.
    pub(super) location: Term,
}

/// The input of a search.
pub(super) struct Abstraction {
    /// The commands that declare the symbols, and assert the known invariants of the pre-state.
    pub(super) background: String,
    /// The axioms about the sizes of sets, if any formula mentions such a size.
    pub(super) axioms_of_sizes: Option<Term>,
    /// The assumptions at the start.
    pub(super) assumed_at_start: Term,
    pub(super) transitions: Vec<Transition>,
    /// The symbol that [`define_successor_triggers`] defines.
    pub(super) mention_successors: Term,
    /// The claims, followed by the guesses that the theory can express, smallest first.
    pub(super) statements: Vec<Statement>,
}

impl Abstraction {
    /// Returns the abstraction for the `claims` of a problem. The last lemmas of the problem state
    /// the `predicates`, and the `proved` claims are assumed. Returns `None` if a predicate applies
    /// `value-at` to a class that is not a state.
    pub(super) fn new(
        problem: &Problem,
        predicates: &[&Predicate],
        guesses: &[Guess],
        claims: &[String],
        proved: &[String],
        solver: &mut Solver,
    ) -> io::Result<Option<Self>> {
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
        let usual = &std::mem::take(&mut generator.made);

        let symbols = define_predicates(problem, predicates, &mut generator);
        let mut named = |names: &[String]| -> Vec<Statement> {
            let named = problem.conjectures.iter().filter(|it| names.contains(&it.name));
            let statement = |Conjecture { claim, .. }: &Conjecture| {
                let formula = encode_claim(&mut generator, claim.as_ref().ok()?);
                Some(Statement { formula, origin: Origin::Claim })
            };
            named.filter_map(statement).collect()
        };
        let proved = named(proved);
        let mut statements = named(claims);
        let steps = transitions.steps.iter().zip(&assumptions.after);
        let steps = steps.map(|(step, assumed)| Transition {
            guard: step.guard.and(assumed),
            event: step.event.clone(),
            location: step.loc.clone(),
        });
        let steps: Vec<Transition> = steps.collect();

        let mention_successors = define_successor_triggers(generator.theory);

        // The background declares the symbols of these terms.
        let mut terms = vec![assumptions.start.clone(), mention_successors.clone()];
        terms.extend(steps.iter().flat_map(|step| [step.guard.clone(), step.event.clone()]));
        for formula in symbols.values().chain(statements.iter().map(|it| &it.formula)) {
            terms.extend(
                [&formula.start, &formula.before].into_iter().chain(&formula.after).cloned(),
            );
            terms.extend(formula.hints.iter().cloned());
            terms.extend(formula.variables.iter().map(|variable| variable.sort.clone()));
        }
        let mut induction = Induction::new(theory, transitions, assumptions, usual, solver);
        induction.add_inductive_subset(&(0..usual.len()).collect(), &|_| &SELECTION, false)?;
        let known = induction.invariants.iter().map(|number| &usual[*number]);
        let known = known.map(|invariant| Term::forall(&invariant.variables, &invariant.before));
        let known =
            known.chain(proved.iter().map(|claim| claim.formula.closed_pre_state_formula()));
        let known = Term::all(known.chain([assumptions.before.clone()]));
        terms.push(known.clone());
        let declared = &theory.context.symbols;
        let mut axioms = Vec::new();
        for group in [AxiomGroup::Sizes, AxiomGroup::Subsets] {
            axioms.extend(declared.optional_axioms_in(group, terms.iter().chain(&axioms)));
        }
        let commands =
            declared.declaration_commands(terms.iter().chain(&axioms), &mut Declared::default());

        let mut guesses: Vec<(usize, &Guess)> = guesses.iter().enumerate().collect();
        guesses.sort_by_key(|(_, guess)| guess.size);
        for (index, guess) in guesses {
            let origin = Origin::Guess { index, size: guess.size };
            statements
                .extend(encode_guess(guess, &symbols).map(|formula| Statement { formula, origin }));
        }
        Ok(Some(Self {
            background: format!("{commands}(assert {known})\n"),
            axioms_of_sizes: (!axioms.is_empty()).then(|| Term::all(axioms)),
            assumed_at_start: assumptions.start.clone(),
            transitions: steps,
            mention_successors,
            statements,
        }))
    }
}

impl Formula {
    /// Returns the formula in the pre-state, universally quantified over its variables.
    pub(super) fn closed_pre_state_formula(&self) -> Term {
        Term::forall(&self.variables, &self.before)
    }
}

/// Defines a predicate on a location that constrains nothing, but applies each parameter of type
/// `Loc -> Loc` to that location, and returns its symbol. These applications trigger the facts
/// about the members of a ring.
fn define_successor_triggers(theory: &mut Theory<'_>) -> Term {
    let variable = theory.context.fresh_variable("loc", &Ty::Loc);
    let successor = Ty::Function(Ty::Loc.into(), Ty::Loc.into());
    let params = theory.context.system.params.iter().enumerate();
    let mut mentions = Vec::new();
    for (index, _) in params.filter(|(_, param)| param.ty == successor) {
        let function = theory.scope(&[]).parameter_term(index, &successor);
        let apply = theory.context.operation_symbol("apply", &[&successor, &Ty::Loc], &Ty::Loc);
        let next = Term::apply(apply, [&function, &variable.name]);
        mentions.push(theory.context.keep_relevant(&next.equals(&variable.name)));
    }
    Term::new(theory.context.define_function(
        "successors",
        &[variable],
        &Ty::Bool,
        &Term::all(mentions),
    ))
}

/// Defines a symbol for each predicate in each state. Returns a `Formula` for each predicate whose
/// terms are those symbols, without arguments. A predicate that the theory cannot express is left
/// out.
fn define_predicates<'p>(
    problem: &Problem,
    predicates: &[&'p Predicate],
    generator: &mut CandidateGenerator<'_, '_>,
) -> BTreeMap<&'p Predicate, Formula> {
    let lemmas: Vec<&Conjecture> = problem.conjectures.iter().filter(|it| it.is_lemma).collect();
    let mut symbols = BTreeMap::new();
    for (lemma, predicate) in lemmas[lemmas.len() - predicates.len()..].iter().zip(predicates) {
        let Ok(claim) = &lemma.claim else { continue };
        // The variables of a claim are numbered in source order.
        let mut claim = claim.without_assumptions();
        claim.variables.sort();
        let Formula { variables, start, before, after, hints, counts } =
            encode_claim(generator, &claim);
        let context = &mut generator.theory.context;
        let mut define =
            |term| Term::new(context.define_function("predicate", &variables, &Ty::Bool, term));
        let start = define(&start);
        let before = define(&before);
        let after = after.iter().map(&mut define).collect();
        let hints = hints.iter().map(define).collect();
        symbols.insert(*predicate, Formula { variables, start, before, after, hints, counts });
    }
    symbols
}

/// Encodes `claim` in every state, with all its event variables ranging over past events.
fn encode_claim(generator: &mut CandidateGenerator<'_, '_>, claim: &Claim) -> Formula {
    generator.add_claim(0, claim);
    let Candidate { variables, start, before, after, mut hints, counts_after, counted, .. } =
        generator.made.pop().expect("the claim itself follows its other views");
    // If a claim says that some node has a majority, the node of the step is a likely witness.
    for ((hint, counts), step) in
        hints.iter_mut().zip(counts_after).zip(&generator.transitions.steps)
    {
        for Count { mut params, size } in counts {
            params.retain(|param| !variables.contains(param));
            if matches!(&params[..], [only] if only.ty == Ty::Loc) {
                *hint = hint
                    .and(&Term::int(0).at_most(&size.with_values(&params, from_ref(&step.loc))));
            }
        }
    }
    let counts = counted.is_some();
    Formula { variables, start, before, after, hints, counts }
}

/// Encodes `guess` in every state as the negated conjunction of its literals. Returns `None` if one
/// of its predicates is missing from `symbols`.
fn encode_guess(guess: &Guess, symbols: &BTreeMap<&Predicate, Formula>) -> Option<Formula> {
    let defined =
        guess.literals.iter().map(|literal| Some((literal, symbols.get(&literal.predicate)?)));
    let defined: Vec<_> = defined.collect::<Option<_>>()?;
    let mut variables = BTreeMap::new();
    for (literal, symbols) in &defined {
        for (argument, parameter) in literal.arguments.iter().zip(&symbols.variables) {
            let name = Term::new(format_args!("arg!{argument}"));
            variables.insert(*argument, Variable { name, ..parameter.clone() });
        }
    }
    let atom = |literal: &Literal, symbol: &Term| {
        Term::apply(symbol, literal.arguments.iter().map(|argument| &variables[argument].name))
    };
    let in_state = |symbol_of: &dyn Fn(&Formula) -> &Term| {
        let literals = defined.iter().map(|(literal, symbols)| {
            let atom = atom(literal, symbol_of(symbols));
            if literal.is_positive { atom } else { atom.not() }
        });
        Term::all(literals).not()
    };
    let start = in_state(&|symbols| &symbols.start);
    let before = in_state(&|symbols| &symbols.before);
    let steps = 0..defined.first()?.1.after.len();
    let after = steps.clone().map(|step| in_state(&|symbols| &symbols.after[step])).collect();
    let counting = defined.iter().filter(|(_, symbols)| symbols.counts);
    let hint = |step: usize| {
        Term::all(counting.clone().map(|(literal, symbols)| atom(literal, &symbols.hints[step])))
    };
    let hints = steps.map(hint).collect();
    let counts = counting.clone().any(|(literal, _)| literal.is_positive);
    let variables = variables.into_values().collect();
    Some(Formula { variables, start, before, after, hints, counts })
}
