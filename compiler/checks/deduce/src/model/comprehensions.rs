//! The values of comprehensions.
//!
//! The guard of a clause alone determines which values its variables take. The sources determine
//! how often, and in which order. Axioms also cover arguments for which a value satisfies the guard
//! but is missing from the source. Such a value is taken once, at the end.

use std::collections::BTreeMap;

use evc_runtime::Value;

use super::values::{make_list_or_bag, select_field};
use super::{Model, Outcome};
use crate::sort::Sort;
use crate::term::Term;

impl Model<'_> {
    /// Evaluates the comprehension `term`, whose clauses are `template` applied to `args`. If the
    /// clauses do not determine the order, equal arguments get the same chosen order.
    pub(super) fn evaluate_comprehension(
        &mut self,
        term: &Term,
        template: &Term,
        args: Vec<Outcome>,
    ) -> Value {
        let (order, clauses) = template.body().args().split_first().expect("the order comes first");
        let is_ordered = order.sort().is_unit();
        let call = (term.op().clone(), args.iter().map(|arg| arg.value.clone()).collect());
        if !is_ordered && let Some(known) = self.chosen.get(&call) {
            self.is_arbitrary |= known.is_arbitrary || args.iter().any(|arg| arg.is_arbitrary);
            return known.value.clone();
        }
        let all: Vec<Value> =
            self.with_outcomes(template.bound_variables(), args.into_iter(), |this| {
                clauses.iter().flat_map(|clause| this.clause_elements(clause)).collect()
            });
        let value = match term.sort().key_and_value() {
            Some((key, value)) => {
                self.build_map(&Sort::pair(key.clone(), value.clone()), &all, is_ordered)
            }
            None if is_ordered => make_list_or_bag(term.sort(), all),
            None => make_list_or_bag(term.sort(), self.choose_permutation(all)),
        };
        if !is_ordered {
            self.chosen
                .insert(call, Outcome { value: value.clone(), is_arbitrary: self.is_arbitrary });
        }
        value
    }

    /// Returns the elements that `clause` yields, in order.
    fn clause_elements(&mut self, clause: &Term) -> Vec<Value> {
        let [guard, element, sources @ ..] = clause.body().args() else { panic!("it is a clause") };
        let mut found = BTreeMap::new();
        self.visit_solutions(clause.bound_variables(), guard, true, &mut |this| {
            let mut places: Vec<Vec<(usize, Value)>> = vec![Vec::new()];
            for (variable, source) in clause.bound_variables().iter().zip(sources) {
                let value = this.evaluate(variable);
                let positions = positions_in_source(&this.evaluate(source), &value);
                let longer =
                    |place: &Vec<_>, at: &usize| [&place[..], &[(*at, value.clone())]].concat();
                places = places
                    .iter()
                    .flat_map(|place| positions.iter().map(move |at| longer(place, at)))
                    .collect();
            }
            let element = this.evaluate(element);
            found.extend(places.into_iter().map(|place| (place, element.clone())));
            false
        });
        found.into_values().collect()
    }

    /// Builds a map from the entries in `all`. The last entry for a key wins if `is_ordered` is
    /// set; otherwise the model chooses one.
    fn build_map(&mut self, entry: &Sort, all: &[Value], is_ordered: bool) -> Value {
        let mut values: BTreeMap<Value, Vec<Value>> = BTreeMap::new();
        for pair in all.iter().rev() {
            let known = values.entry(select_field(entry, pair, 0, 0)).or_default();
            let value = select_field(entry, pair, 0, 1);
            if known.is_empty() || !is_ordered && !known.contains(&value) {
                known.push(value);
            }
        }
        let chosen = |(key, all): (Value, Vec<Value>)| {
            (key, all[self.choose_alternative(all.len())].clone())
        };
        Value::Map(values.into_iter().map(chosen).collect())
    }

    /// Chooses a permutation of `rest`. The reverse order, which a fold that prepends produces,
    /// takes only one choice.
    fn choose_permutation(&mut self, mut rest: Vec<Value>) -> Vec<Value> {
        if rest.iter().any(|it| *it != rest[0]) && self.choose_alternative(2) == 1 {
            rest.reverse();
        }
        let mut all = Vec::new();
        while !rest.is_empty() {
            let firsts: Vec<usize> =
                (0..rest.len()).filter(|at| !rest[..*at].contains(&rest[*at])).collect();
            all.push(rest.remove(firsts[self.choose_alternative(firsts.len())]));
        }
        all
    }
}

/// Returns the positions of `value` in the list or bag `source`, or the position after the end if
/// it is absent. For a map the position is 0, so its keys come in their own order.
fn positions_in_source(source: &Value, value: &Value) -> Vec<usize> {
    let (Value::List(all) | Value::Bag(all)) = source else { return vec![0] };
    let found: Vec<usize> = (0..all.len()).filter(|at| all[*at] == *value).collect();
    if found.is_empty() { vec![all.len()] } else { found }
}
