//! The search for values with which a formula is certainly false.

use evc_runtime::Value;

use super::world::Bindings;
use crate::model::{Found, Model, Symbols, search_for_model};
use crate::term::{Op, Term};

/// The number of comprehension orders to try. A formula counts as false only if it is false in all
/// of them.
const ORDERS: usize = 4;

/// The values that make a formula false, each with the source name of its variable.
pub(super) type Instance = Vec<(String, Value)>;

/// Searches for values of the leading universal variables that make `formula` false, regardless of
/// the values that the run leaves undefined. Gives up when `fuel` is used up.
pub(super) fn find_false_instance(
    symbols: &dyn Symbols,
    bindings: &Bindings,
    formula: &Term,
    fuel: &mut u64,
) -> Option<Instance> {
    let (variables, body) = match formula.op() {
        Op::Forall => (formula.bound_variables(), formula.body()),
        _ => (&[][..], formula),
    };
    let mut model = Model::new(symbols, Vec::new());
    model.fuel = *fuel;
    let mut instance = None;
    bindings.run_in_model(&mut model, |model| {
        model.visit_solutions(variables, body, false, &mut |model| {
            let values = model.evaluate_all(variables);
            let all = bindings.clone().extended_with(variables, &values);
            // Use a fresh model to find out whether this particular instance depends on an
            // undefined value.
            let found = search_for_model(symbols, ORDERS, &mut |own| {
                own.fuel = model.fuel.max(1);
                let may_hold = all.run_in_model(own, |own| own.holds(body)) || own.is_doubtful();
                model.fuel = own.fuel;
                may_hold
            });
            let names = variables.iter().map(|variable| variable.variable_name().to_owned());
            instance = (found != Found::Model).then(|| names.zip(values).collect());
            instance.is_some()
        })
    });
    *fuel = model.fuel;
    instance
}
