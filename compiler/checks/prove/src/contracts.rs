//! Contracts: facts about the results of folds and recursive functions that are proved by
//! induction.
//!
//! Symbolic evaluation proposes a contract where the types suggest one, and a proof file may state
//! more. A contract becomes an axiom only if the solver proves its verification condition.

use std::collections::BTreeMap;
use std::io;
use std::slice::from_ref;

use evc_hir::LocalId;
use evc_solver::Solver;

use crate::claim::{Atom, EnsuresClause, Formula, Translated, refuse};
use crate::context::{Context, Contract, ListFold, Recursive};
use crate::encoding::{FormulaEncoder, LoweredClaims};
use crate::postcondition::{Conjunct, Postcondition};
use crate::problem::WrittenContract;
use crate::query::{Answer, Effort, Query};
use crate::state::GlobalState;
use crate::symbols::AxiomGroup;
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::triggers::with_triggers;

/// Turns a contract into an axiom if its condition holds. Returns whether it does.
pub(crate) fn establish(
    contract: Contract,
    context: &mut Context<'_>,
    solver: &mut Solver,
    efforts: &[Effort],
) -> io::Result<bool> {
    let Contract { constants, condition, facts: conclusions } = contract;
    let mut facts = vec![with_triggers(context, &condition.not())];
    for kind in [AxiomGroup::Unfolding, AxiomGroup::Induction, AxiomGroup::Membership] {
        facts.extend(context.symbols.optional_axioms_in(kind, &facts));
    }
    let query = Query { constants, facts, ..Query::default() };
    for effort in efforts {
        if let Answer::Unsat(_) = query.ask(solver, &context.symbols, *effort)? {
            conclusions.into_iter().for_each(|(symbol, fact)| context.symbols.axiom(&symbol, fact));
            return Ok(true);
        }
    }
    Ok(false)
}

/// The alternative inductions that could prove a contract of the proof file. Also returns the name
/// of its function; `None` for a fold.
pub(crate) fn stated(
    written: &WrittenContract,
    theory: &mut Theory<'_>,
    lowered: LoweredClaims<'_>,
    state: &GlobalState,
) -> Translated<(Vec<Contract>, Option<String>)> {
    let EnsuresClause { arguments, call, result, body } = written.ensures.clone()?;
    let views = &BTreeMap::new();
    let mut named = lowered.variables(theory, &arguments, views);
    let call = FormulaEncoder::new(theory, lowered, state, views).result(&named, call);
    let call = call.unfolded(&mut theory.context.symbols).unwrap_or(call);
    let Context { recursive, list_folds, .. } = &theory.context;
    let function = recursive.values().find(|function| function.symbol == call.function());
    let fold = list_folds.iter().find(|fold| fold.symbol == call.function());
    let subject = function.cloned().map(Subject::Function).or(fold.cloned().map(Subject::Fold));
    let mut passed = call.args().to_vec();
    let mut variables: Vec<Term> = named.iter().map(|(_, it)| it.name.clone()).collect();
    passed.sort();
    variables.sort();
    let Some(subject) = subject.filter(|_| passed == variables) else {
        return refuse(
            written.span,
            "`ensures` needs a recursive function or a fold over a list, whose arguments are the \
             quantified variables",
        );
    };
    let (params, ty) = match &subject {
        Subject::Function(function) => (function.params.clone(), &function.result),
        Subject::Fold(fold) => (fold.params(), &fold.state.ty),
    };
    for (_, variable) in &mut named {
        let position = call.args().iter().position(|arg| *arg == variable.name);
        *variable = params[position.expect("each variable is passed")].clone();
    }

    let value: Variable = theory.context.variable("result", ty);
    named.push((result, value.clone()));
    let part = |formula: &Formula| {
        let conclusion = conclusion(formula, theory, lowered, state, &named);
        let formula = FormulaEncoder::new(theory, lowered, state, views).open(&named, formula);
        Conjunct { formula, conclusion }
    };
    let postcondition =
        Postcondition { result: value, parts: body.operands(true).into_iter().map(part).collect() };
    let context = &mut theory.context;
    match subject {
        Subject::Fold(fold) => Ok((vec![postcondition.by_list_induction(context, &fold)], None)),
        Subject::Function(function) => {
            let needed = context.symbols.needed_by([&postcondition.formula()]);
            let calls_itself = needed.has(&Term::new(&function.symbol));
            let by_recursion =
                (!calls_itself).then(|| postcondition.by_recursion(context, &function));
            let ways: Vec<Contract> = by_recursion
                .into_iter()
                .chain(postcondition.by_natural_induction(context, &function))
                .collect();
            if ways.is_empty() {
                let reason = "a contract can call its own function only if that function has an \
                              integer parameter, and either returns a boolean or is called only \
                              by claims";
                return refuse(written.span, reason);
            }
            Ok((ways, Some(function.name.to_string())))
        }
    }
}

/// The symbol of `P`, if `formula` has the form `… => P r` for a stable predicate `P` and the
/// result `r`, which is the last variable in `named`.
fn conclusion(
    formula: &Formula,
    theory: &mut Theory<'_>,
    lowered: LoweredClaims<'_>,
    state: &GlobalState,
    named: &[(LocalId, Variable)],
) -> Option<String> {
    let [_, .., last @ Formula::Literal(Atom::Stable { .. }, true)] = formula.operands(false)[..]
    else {
        return None;
    };
    let atom = FormulaEncoder::new(theory, lowered, state, &BTreeMap::new()).open(named, last);
    (atom.args() == from_ref(&named.last()?.1.name)).then(|| atom.function().to_owned())
}

/// The code that a contract is about.
enum Subject {
    Function(Recursive),
    Fold(ListFold),
}
