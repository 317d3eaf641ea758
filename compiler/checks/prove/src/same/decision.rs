//! Asks the solver about the conditions of one case.
//!
//! A fold is an uninterpreted function of its step, so two loops are equal once their steps are
//! known to be equal. Such lemmas are proved for pairs of loops, inner loops first, as in the
//! sweeping of equivalence checkers (Kuehlmann and Krohm 1997).

use std::io;

use evc_solver::Solver;

use crate::query::{Answer, Effort, Query};
use crate::same::conditions::{Condition, Conditions};
use crate::same::symbolic::{Encoder, Loop};
use crate::symbols::Symbols;
use crate::term::Term;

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

    /// Asks whether a formula can be false.
    fn ask(&mut self, formula: &Term) -> io::Result<Answer> {
        let facts = [&self.facts[..], &[formula.not()]].concat();
        Query { facts, ..Query::default() }.ask(self.solver, self.symbols, EFFORT)
    }

    fn follows(&mut self, formula: &Term) -> io::Result<bool> {
        Ok(formula.is(true) || matches!(self.ask(formula)?, Answer::Unsat(_)))
    }
}

/// The first condition that the solver does not prove.
pub(super) fn unproved<'c>(
    solver: &mut Solver,
    encoder: &Encoder<'_>,
    conditions: &'c Conditions,
) -> io::Result<Option<&'c Condition>> {
    let mut prover = Prover::new(solver, encoder);
    let mut is_swept = false;
    for condition in &conditions.all {
        if prover.follows(&condition.formula)? {
            continue;
        }
        if is_swept {
            return Ok(Some(condition));
        }
        is_swept = true;
        sweep(&mut prover, &conditions.defined, &conditions.compiled)?;
        if !prover.follows(&condition.formula)? {
            return Ok(Some(condition));
        }
    }
    Ok(None)
}

/// The first condition that is false in a model.
pub(super) fn refuted<'c>(
    solver: &mut Solver,
    encoder: &Encoder<'_>,
    conditions: &'c Conditions,
) -> io::Result<Option<&'c Condition>> {
    let mut prover = Prover::new(solver, encoder);
    for condition in &conditions.all {
        if let Answer::Model { is_certain: true, .. } = prover.ask(&condition.formula)? {
            return Ok(Some(condition));
        }
    }
    Ok(None)
}

/// If two loops have equal bodies where both are reached, adds that their steps are equal there.
///
/// The variables of a loop occur neither in its path condition nor in an assumption, and the lemmas
/// about inner loops hold for all their values. So the bodies are equal for all these values.
fn sweep(prover: &mut Prover<'_>, defined: &[Loop], compiled: &[Loop]) -> io::Result<()> {
    for one in defined {
        for other in compiled {
            let has_same_variables = one.is_closure == other.is_closure
                && one.depth == other.depth
                && one.ty == other.ty;
            if !has_same_variables || one.step == other.step {
                continue;
            }
            let both = one.path.and(&other.path);
            if prover.follows(&both.implies(&one.body.equals(&other.body)))? {
                prover.facts.push(both.implies(&one.step.equals(&other.step)));
            }
        }
    }
    Ok(())
}
