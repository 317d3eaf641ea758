//! Contracts: facts about the results of folds and recursive functions that are proved by
//! induction.
//!
//! The evaluation proposes a contract where the types suggest one, and a proof may write further
//! ones. A contract becomes an axiom only if the solver shows its condition from the code.

use std::collections::BTreeMap;
use std::io;

use evc_hir::LocalId;

use crate::claim::{Atom, Built, Formula, Postcondition, refuse};
use crate::dialogue::{Answer, Effort, Question};
use crate::moment::Moment;
use crate::problem::WrittenContract;
use crate::process::Solver;
use crate::promise::{Part, Promise};
use crate::script::{Contract, ListFold, Recursive, Script};
use crate::statement::{Statement, Vocabulary};
use crate::symbols::Costly;
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::tree::Tree;
use crate::triggers::with_triggers;

/// Turns a contract into an axiom if its condition holds. Returns whether it does.
pub(crate) fn establish(
    contract: Contract,
    script: &mut Script<'_>,
    solver: &mut Solver,
    efforts: &[Effort],
) -> io::Result<bool> {
    let Contract { constants, condition, facts: conclusions } = contract;
    let mut facts = vec![with_triggers(script, &condition.not())];
    for kind in [Costly::Unfolding, Costly::Induction, Costly::Parts] {
        facts.extend(script.symbols.costly_in(kind, &facts));
    }
    let question = Question { constants, facts, ..Question::default() };
    for effort in efforts {
        if let Answer::Contradiction(_) = question.ask(solver, &script.symbols, *effort)? {
            conclusions.into_iter().for_each(|(symbol, fact)| script.symbols.axiom(&symbol, fact));
            return Ok(true);
        }
    }
    Ok(false)
}

/// The ways to prove the contract that a proof has written, with the name of its function unless
/// that is a fold.
pub(crate) fn stated(
    written: &WrittenContract,
    theory: &mut Theory<'_>,
    vocabulary: Vocabulary<'_>,
    moment: &Moment,
) -> Built<(Vec<Contract>, Option<String>)> {
    let Postcondition { arguments, call, result, body } = written.postcondition.clone()?;
    let views = &BTreeMap::new();
    let mut named = vocabulary.variables(theory, &arguments, views);
    let call = Tree::of(&Statement::new(theory, vocabulary, moment, views).result(&named, call));
    let call = call.unfolded(&mut theory.script.symbols).unwrap_or(call);
    let Script { recursive, list_folds, .. } = &theory.script;
    let function = recursive.values().find(|function| function.symbol == call.function());
    let fold = list_folds.iter().find(|fold| fold.symbol == call.function());
    let subject = function.cloned().map(Subject::Function).or(fold.cloned().map(Subject::Fold));
    let mut passed = call.args().to_vec();
    let mut variables: Vec<Tree> = named.iter().map(|(_, it)| Tree::of(&it.name)).collect();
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
        let place = call.args().iter().position(|arg| *arg == Tree::of(&variable.name));
        *variable = params[place.expect("each variable is passed")].clone();
    }

    let value: Variable = theory.script.variable("result", ty);
    named.push((result, value.clone()));
    let part = |formula: &Formula| {
        let conclusion = conclusion(formula, theory, vocabulary, moment, &named);
        let formula = Statement::new(theory, vocabulary, moment, views).open(&named, formula);
        Part { formula, conclusion }
    };
    let promise =
        Promise { result: value, parts: body.operands(true).into_iter().map(part).collect() };
    let script = &mut theory.script;
    match subject {
        Subject::Fold(fold) => Ok((vec![promise.by_lists(script, &fold)], None)),
        Subject::Function(function) => {
            let needed = script.symbols.needed_by([&promise.formula()]);
            let calls_itself = needed.has(&Term::new(&function.symbol));
            let by_calls = (!calls_itself).then(|| promise.by_calls(script, &function));
            let ways: Vec<Contract> =
                by_calls.into_iter().chain(promise.by_numbers(script, &function)).collect();
            if ways.is_empty() {
                let reason = "a contract can call its own function only if the code does not, and \
                              if it has an integer parameter";
                return refuse(written.span, reason);
            }
            Ok((ways, Some(function.name.to_string())))
        }
    }
}

/// The stable predicate that an implication concludes of the last of some variables alone.
fn conclusion(
    formula: &Formula,
    theory: &mut Theory<'_>,
    vocabulary: Vocabulary<'_>,
    moment: &Moment,
    named: &[(LocalId, Variable)],
) -> Option<String> {
    let [_, .., last @ Formula::Literal(Atom::Stable { .. }, true)] = formula.operands(false)[..]
    else {
        return None;
    };
    let atom = Statement::new(theory, vocabulary, moment, &BTreeMap::new()).open(named, last);
    let atom = Tree::of(&atom);
    (atom.args() == [Tree::of(&named.last()?.1.name)]).then(|| atom.function().to_owned())
}

/// The code that a contract is about.
enum Subject {
    Function(Recursive),
    Fold(ListFold),
}
