//! Decides the verification conditions of one case with the solver.
//!
//! A fold is an uninterpreted function of its step, so two loops are equal once their steps are
//! known to be equal. Such lemmas are proved for pairs of loops, inner loops first, as in the
//! sweeping of equivalence checkers (Kuehlmann and Krohm 1997).

use std::io;

use evc_solver::Solver;

use crate::logic::query::{Answer, Effort, Query};
use crate::logic::symbols::Symbols;
use crate::logic::term::Term;
use crate::same::conditions::{Condition, Conditions};
use crate::same::symbolic::{Encoder, Loop};

/// The effort for a condition. Conditions have no quantifiers.
const EFFORT: Effort = Effort { work: 3_000_000, ..Effort::MBQI };

/// A solver with the symbols and facts of one case.
struct Prover<'c> {
    solver: &'c mut Solver,
    symbols: &'c Symbols,
    facts: Vec<Term>,
}

impl<'c> Prover<'c> {
    fn new(solver: &'c mut Solver, encoder: &'c Encoder<'_>) -> Self {
        Self { solver, symbols: &encoder.context.symbols, facts: encoder.assumptions.clone() }
    }

    /// Asks the solver whether `formula` can be false, given the facts.
    fn check_negation(&mut self, formula: &Term) -> io::Result<Answer> {
        let facts = [&self.facts[..], &[formula.not()]].concat();
        Query { facts, ..Query::default() }.solve(self.solver, self.symbols, EFFORT)
    }

    fn can_prove(&mut self, formula: &Term) -> io::Result<bool> {
        Ok(formula.is_literal(true) || matches!(self.check_negation(formula)?, Answer::Unsat(_)))
    }
}

/// Returns the first of `conditions` that the solver cannot prove. After the first failure, it
/// tries to prove corresponding loops equal, and retries.
pub(super) fn first_unproved_condition<'c>(
    solver: &mut Solver,
    encoder: &Encoder<'_>,
    conditions: &'c Conditions,
) -> io::Result<Option<&'c Condition>> {
    let mut prover = Prover::new(solver, encoder);
    let mut is_swept = false;
    for condition in &conditions.all {
        if prover.can_prove(&condition.formula)? {
            continue;
        }
        if is_swept {
            return Ok(Some(condition));
        }
        is_swept = true;
        add_loop_equalities(&mut prover, &conditions.defined, &conditions.compiled)?;
        if !prover.can_prove(&condition.formula)? {
            return Ok(Some(condition));
        }
    }
    Ok(None)
}

/// Returns the first of `conditions` for which the solver finds a definite counterexample.
pub(super) fn first_refuted_condition<'c>(
    solver: &mut Solver,
    encoder: &Encoder<'_>,
    conditions: &'c Conditions,
) -> io::Result<Option<&'c Condition>> {
    let mut prover = Prover::new(solver, encoder);
    for condition in &conditions.all {
        if let Answer::Model { is_certain: true, .. } = prover.check_negation(&condition.formula)? {
            return Ok(Some(condition));
        }
    }
    Ok(None)
}

/// For each pair of a `defined` and a `compiled` loop whose bodies are provably equal when both are
/// reached, adds the fact that their step functions are then equal.
///
/// The variables of a loop occur neither in its path condition nor in an assumption, and the lemmas
/// about inner loops hold for all their values. So the bodies are equal for all these values.
fn add_loop_equalities(
    prover: &mut Prover<'_>,
    defined: &[Loop],
    compiled: &[Loop],
) -> io::Result<()> {
    for one in defined {
        for other in compiled {
            let has_same_variables = one.is_closure == other.is_closure
                && one.depth == other.depth
                && one.ty == other.ty;
            if !has_same_variables || one.step == other.step {
                continue;
            }
            let both = one.path.and(&other.path);
            if prover.can_prove(&both.implies(&one.body.equals(&other.body)))? {
                prover.facts.push(both.implies(&one.step.equals(&other.step)));
            }
        }
    }
    Ok(())
}
