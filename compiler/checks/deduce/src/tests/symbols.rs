//! The open symbols of the model in tests: constants, parameters, liars and recursive functions.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Value;

use crate::evaluation::probes::{Ending, Recursion};
use crate::model::values::{expect_map, sample_values};
use crate::model::{self, Model, apply_parameter};
use crate::sort::Sort;
use crate::term::{Op, Term};

/// The number of the values that a variable without a finite guard takes.
const GUESSES: usize = 12;

#[derive(Default)]
pub(super) struct Symbols {
    /// The constants, by their names or by the first words of these. A version of a ghost is a map
    /// from the lists of its keys.
    pub(super) constants: BTreeMap<String, Value>,
    /// The values of the parameters, in order.
    pub(super) params: Vec<Value>,
    pub(super) liars: Vec<Value>,
    pub(super) recursions: BTreeMap<Op, Recursion>,
    /// The versions of relations that a fact defines, each with its keys and its formula.
    pub(super) versions: RefCell<BTreeMap<Term, (Vec<Term>, Term)>>,
}

impl model::Symbols for Symbols {
    fn apply_symbol(&self, model: &mut Model<'_>, term: &Term, args: &[Value]) -> Option<Value> {
        let (Op::Function(name) | Op::Group(name)) = term.op() else { panic!("{term:?} is open") };
        let words: Vec<&str> = name.split(' ').collect();
        if let Some(value) = self.constants.get(name.as_str()).or(self.constants.get(words[0])) {
            return Some(value.clone());
        }
        match (&words[..], args) {
            ([_, "parameter", index], _) => {
                apply_parameter(&self.params[index.parse::<usize>().unwrap()], args)
            }
            (["recursion", _], _) => {
                let Recursion { params, endings } = &self.recursions[term.op()];
                model.with_bindings(params, args, |model| {
                    let at = ending(model, endings).expect("a function has a path for each call");
                    Some(model.evaluate(&endings[at].results[0]))
                })
            }
            (["lies"], [location]) => Some(Value::Bool(self.liars.contains(location))),
            (["fault", _], _) => None,
            _ => panic!("the model has no value for the function `{name}`"),
        }
    }

    fn read_ghost(
        &self,
        model: &mut Model<'_>,
        version: &Term,
        keys: &[Value],
        sort: &Sort,
    ) -> Option<Value> {
        let defined = self.versions.borrow().get(version).cloned();
        if let Some((variables, formula)) = defined {
            return Some(model.with_bindings(&variables, keys, |model| model.evaluate(&formula)));
        }
        let found = expect_map(&model.evaluate(version)).get(&Value::list(keys.to_vec())).cloned();
        found.or((*sort == Sort::bool()).then_some(Value::Bool(false)))
    }

    fn guess_values(&self, sort: &Sort) -> BTreeSet<Value> {
        sample_values(sort, GUESSES)
    }
}

/// The index of the first path whose conditions hold.
pub(super) fn ending(model: &mut Model<'_>, endings: &[Ending]) -> Option<usize> {
    endings.iter().position(|ending| ending.conditions.iter().all(|fact| model.holds(fact)))
}
