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

use crate::claim::{Atom, EnsuresClause, Formula, Translated, reject_claim};
use crate::logic::context::{Context, Contract, ListFold, Recursive};
use crate::logic::postcondition::{Conjunct, Postcondition};
use crate::logic::query::{Answer, Effort, Query};
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::{Term, Variable};
use crate::logic::triggers::with_triggers;
use crate::theory::Theory;
use crate::theory::encoding::{FormulaEncoder, LoweredClaims};
use crate::theory::problem::WrittenContract;
use crate::theory::state::GlobalState;

/// Tries to prove the condition of `contract`, and adds its facts as axioms on success. Returns
/// whether the proof succeeded.
pub(crate) fn establish_contract(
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
        if let Answer::Unsat(_) = query.solve(solver, &context.symbols, *effort)? {
            for (symbol, fact) in conclusions {
                context.symbols.add_axiom(&symbol, fact);
            }
            return Ok(true);
        }
    }
    Ok(false)
}

/// Encodes a contract from the proof file as alternative proofs by induction; any one of them
/// suffices. Also returns the name of the contract's function, or `None` for a fold.
pub(crate) fn encode_written_contract(
    written: &WrittenContract,
    theory: &mut Theory<'_>,
    lowered: LoweredClaims<'_>,
    state: &GlobalState,
) -> Translated<(Vec<Contract>, Option<String>)> {
    let EnsuresClause { arguments, call, result, body } = written.ensures.clone()?;
    let views = &BTreeMap::new();
    let mut named = lowered.fresh_smt_variables(theory, &arguments, views);
    let call =
        FormulaEncoder::new(theory, lowered, state, views).encode_function_result(&named, call);
    let call = call.unfold_definition(&mut theory.context.symbols).unwrap_or(call);
    let Context { recursive, list_folds, .. } = &theory.context;
    let function = recursive.values().find(|function| function.symbol == call.head_symbol());
    let fold = list_folds.iter().find(|fold| fold.symbol == call.head_symbol());
    let subject = function.cloned().map(Subject::Function).or(fold.cloned().map(Subject::Fold));
    let mut passed = call.args().to_vec();
    let mut variables: Vec<Term> = named.iter().map(|(_, it)| it.name.clone()).collect();
    passed.sort();
    variables.sort();
    let Some(subject) = subject.filter(|_| passed == variables) else {
        return reject_claim(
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

    let value: Variable = theory.context.fresh_variable("result", ty);
    named.push((result, value.clone()));
    let part = |formula: &Formula| {
        let conclusion = concluded_predicate(formula, theory, lowered, state, &named);
        let formula =
            FormulaEncoder::new(theory, lowered, state, views).encode_open_formula(&named, formula);
        Conjunct { formula, conclusion }
    };
    let postcondition =
        Postcondition { result: value, parts: body.operands(true).into_iter().map(part).collect() };
    let context = &mut theory.context;
    match subject {
        Subject::Fold(fold) => {
            Ok((vec![postcondition.contract_by_list_induction(context, &fold)], None))
        }
        Subject::Function(function) => {
            let needed = context.symbols.symbols_needed_by([&postcondition.formula()]);
            let calls_itself = needed.contains_symbol_of(&Term::new(&function.symbol));
            let by_recursion =
                (!calls_itself).then(|| postcondition.contract_by_recursion(context, &function));
            let ways: Vec<Contract> = by_recursion
                .into_iter()
                .chain(postcondition.contract_by_natural_induction(context, &function))
                .collect();
            if ways.is_empty() {
                let reason = "a contract can call its own function only if that function has an \
                              integer parameter, and either returns a boolean or is called only \
                              by claims";
                return reject_claim(written.span, reason);
            }
            Ok((ways, Some(function.name.to_string())))
        }
    }
}

/// Returns the symbol of `P`, if `formula` has the form `… => P r` for a stable predicate `P` and
/// the result `r`, which is the last variable in `named`.
fn concluded_predicate(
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
    let atom = FormulaEncoder::new(theory, lowered, state, &BTreeMap::new())
        .encode_open_formula(named, last);
    (atom.args() == from_ref(&named.last()?.1.name)).then(|| atom.head_symbol().to_owned())
}

/// The code that a contract is about.
enum Subject {
    Function(Recursive),
    Fold(ListFold),
}
