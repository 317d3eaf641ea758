//! Contracts: facts about the results of folds and recursive functions that are proved by
//! induction.
//!
//! The evaluation proposes a contract where the types suggest one, and a proof may write further
//! ones. A contract becomes an axiom only if the solver shows its condition from the code.

use std::collections::BTreeMap;
use std::io;

use crate::claim::{Built, Postcondition, refuse};
use crate::dialogue::{Answer, Effort, Question};
use crate::moment::Moment;
use crate::postcondition;
use crate::problem::WrittenContract;
use crate::process::Solver;
use crate::script::{Contract, Recursive, Script};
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
) -> io::Result<bool> {
    let Contract { symbol, constants, condition, fact } = contract;
    let mut facts = vec![with_triggers(script, &condition.not())];
    for kind in [Costly::Induction, Costly::Parts] {
        facts.extend(script.symbols.costly_in(kind, &facts));
    }
    let question = Question { constants, facts, ..Question::default() };
    let answer = question.ask(solver, &script.symbols, Effort::GUESS)?;
    let holds = matches!(answer, Answer::Contradiction(_));
    if holds {
        script.symbols.axiom(&symbol, fact);
    }
    Ok(holds)
}

/// The contract that a proof has written, with the function that it is about.
pub(crate) fn stated(
    written: &WrittenContract,
    theory: &mut Theory<'_>,
    vocabulary: Vocabulary<'_>,
    moment: &Moment,
) -> Built<(Contract, Recursive)> {
    let Postcondition { arguments, call, result, body } = written.postcondition.clone()?;
    let views = &BTreeMap::new();
    let mut named = vocabulary.variables(theory, &arguments, views);
    let call = Tree::of(&Statement::new(theory, vocabulary, moment, views).result(&named, call));
    let call = call.unfolded(&mut theory.script.symbols).unwrap_or(call);
    let mut functions = theory.script.recursive.values();
    let function = functions.find(|function| function.symbols[0] == call.function()).cloned();
    let mut passed = call.args().to_vec();
    let mut variables: Vec<Tree> = named.iter().map(|(_, it)| Tree::of(&it.name)).collect();
    passed.sort();
    variables.sort();
    let Some(function) = function.filter(|_| passed == variables) else {
        return refuse(
            written.span,
            "`ensures` needs a recursive function whose arguments are the quantified variables",
        );
    };
    for (_, variable) in &mut named {
        let place = call.args().iter().position(|arg| *arg == Tree::of(&variable.name));
        *variable = function.params[place.expect("each variable is passed")].clone();
    }

    let value: Variable = theory.script.variable("result", &function.result);
    named.push((result, value.clone()));
    let holds = Statement::new(theory, vocabulary, moment, views).open(&named, &body);
    if theory.script.symbols.needed_by([&holds]).has(&Term::new(&function.symbols[0])) {
        return refuse(written.span, "a contract cannot call its own function");
    }
    let contract = postcondition::contract(&mut theory.script, &function, &value, &holds);
    Ok((contract, function))
}
