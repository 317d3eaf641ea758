//! The search for values with which a formula is certainly false.

use evc_runtime::Value;

use super::world::Bindings;
use crate::model::{Found, Model, Symbols, search};
use crate::term::{Op, Term};

/// The number of the orders of comprehensions with which a formula has to be false.
const ORDERS: usize = 4;

/// The variables of a false formula, each with its name in the text.
pub(super) type Instance = Vec<(String, Value)>;

/// Values for the universal variables in front of a formula that make it false, whatever the values
/// are that the run leaves open. The search gives up when it has used its fuel.
pub(super) fn false_instance(
    symbols: &dyn Symbols,
    bindings: &Bindings,
    formula: &Term,
    fuel: &mut u64,
) -> Option<Instance> {
    let (variables, body) = match formula.op() {
        Op::Forall => (formula.bound(), formula.body()),
        _ => (&[][..], formula),
    };
    let mut model = Model::new(symbols, Vec::new());
    model.fuel = *fuel;
    let mut instance = None;
    bindings.around(&mut model, |model| {
        model.solve(variables, body, false, &mut |model| {
            let values = model.values(variables);
            let all = bindings.clone().and(variables, &values);
            // A model of its own tells whether this very instance rests on an open value.
            let found = search(symbols, ORDERS, &mut |own| {
                own.fuel = model.fuel.max(1);
                let may_hold = all.around(own, |own| own.holds(body)) || own.is_doubtful();
                model.fuel = own.fuel;
                may_hold
            });
            let names = variables.iter().map(|variable| variable.hint().to_owned());
            instance = (found != Found::Model).then(|| names.zip(values).collect());
            instance.is_some()
        })
    });
    *fuel = model.fuel;
    instance
}
