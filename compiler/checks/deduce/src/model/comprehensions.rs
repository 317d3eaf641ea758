//! The values of comprehensions.
//!
//! The guard of a clause alone says which values its variables take. The sources say how often, and
//! in which order. An axiom is also about arguments for which a source lacks such a value: it then
//! comes once, at the end.

use std::collections::BTreeMap;

use evc_runtime::Value;

use super::values::{list, select};
use super::{Model, Outcome};
use crate::sort::Sort;
use crate::term::Term;

impl Model<'_> {
    pub(super) fn comprehension(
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
        let all: Vec<Value> = self.with_outcomes(template.bound(), args.into_iter(), |this| {
            clauses.iter().flat_map(|clause| this.elements(clause)).collect()
        });
        let value = match term.sort().entry() {
            Some((key, value)) => {
                self.map(&Sort::pair(key.clone(), value.clone()), &all, is_ordered)
            }
            None if is_ordered => list(term.sort(), all),
            None => list(term.sort(), self.permuted(all)),
        };
        if !is_ordered {
            self.chosen
                .insert(call, Outcome { value: value.clone(), is_arbitrary: self.is_arbitrary });
        }
        value
    }

    /// The elements of a clause, in order.
    fn elements(&mut self, clause: &Term) -> Vec<Value> {
        let [guard, element, sources @ ..] = clause.body().args() else { panic!("it is a clause") };
        let mut found = BTreeMap::new();
        self.solve(clause.bound(), guard, true, &mut |this| {
            let mut places: Vec<Vec<(usize, Value)>> = vec![Vec::new()];
            for (variable, source) in clause.bound().iter().zip(sources) {
                let value = this.value(variable);
                let positions = positions(&this.value(source), &value);
                let longer =
                    |place: &Vec<_>, at: &usize| [&place[..], &[(*at, value.clone())]].concat();
                places = places
                    .iter()
                    .flat_map(|place| positions.iter().map(move |at| longer(place, at)))
                    .collect();
            }
            let element = this.value(element);
            found.extend(places.into_iter().map(|place| (place, element.clone())));
            false
        });
        found.into_values().collect()
    }

    /// The map with some entries. The last one for a key counts, or any one if they have no order.
    fn map(&mut self, entry: &Sort, all: &[Value], is_ordered: bool) -> Value {
        let mut values: BTreeMap<Value, Vec<Value>> = BTreeMap::new();
        for pair in all.iter().rev() {
            let known = values.entry(select(entry, pair, 0, 0)).or_default();
            let value = select(entry, pair, 0, 1);
            if known.is_empty() || !is_ordered && !known.contains(&value) {
                known.push(value);
            }
        }
        let chosen = |(key, all): (Value, Vec<Value>)| (key, all[self.choose(all.len())].clone());
        Value::Map(values.into_iter().map(chosen).collect())
    }

    /// Any permutation. One choice suffices for the reverse, which a fold that prepends makes.
    fn permuted(&mut self, mut rest: Vec<Value>) -> Vec<Value> {
        if rest.iter().any(|it| *it != rest[0]) && self.choose(2) == 1 {
            rest.reverse();
        }
        let mut all = Vec::new();
        while !rest.is_empty() {
            let firsts: Vec<usize> =
                (0..rest.len()).filter(|at| !rest[..*at].contains(&rest[*at])).collect();
            all.push(rest.remove(firsts[self.choose(firsts.len())]));
        }
        all
    }
}

/// The places of a value in a source. A map has its keys in their own order.
fn positions(source: &Value, value: &Value) -> Vec<usize> {
    let (Value::List(all) | Value::Bag(all)) = source else { return vec![0] };
    let found: Vec<usize> = (0..all.len()).filter(|at| all[*at] == *value).collect();
    if found.is_empty() { vec![all.len()] } else { found }
}
