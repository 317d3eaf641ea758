//! The contract that a formula holds of each call of a recursive function.

use crate::script::{Contract, Recursive, Script};
use crate::term::{Term, Variable, names};
use crate::triggers::with_triggers;

/// The contract for a formula about the parameters of a function and a variable for its result. The
/// body has to show the formula, given that the calls in it do.
///
/// The formula has to hold of the function's default, too, or the contracts of a function that does
/// not always end could contradict each other.
pub(crate) fn contract(
    script: &mut Script<'_>,
    function: &Recursive,
    result: &Variable,
    formula: &Term,
) -> Contract {
    let Recursive { symbols, params, body, default, .. } = function;
    let holds =
        |value: &Term| formula.with(std::slice::from_ref(result), std::slice::from_ref(value));
    let [fact, other] = symbols.each_ref().map(|symbol| {
        let call = Term::apply(symbol, names(params));
        Term::triggered(params, &[&call], &with_triggers(script, &holds(&call)))
    });
    let condition = holds(default).and(&fact.and(&other).implies(&holds(body)));
    Contract { symbol: symbols[0].clone(), constants: params.clone(), condition, fact }
}
