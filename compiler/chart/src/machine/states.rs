//! Names states as the specification names their variables.

use std::collections::BTreeSet;

use evc_deployment::Remembered;
use evc_interp::Machine;
use evc_runtime::text::{Spelling, Written};
use evc_runtime::{Loc, Process, Value};

/// The maximum length of a state name that is built from the state's values.
const NAME_MAX: usize = 40;

/// A part of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// Its name: the name of the class, followed by the name of the component for part of a tuple.
    pub name: String,
    /// Its value. If several states were merged, this is the value in the first of them.
    pub value: Value,
    /// The part of the value that all merged states share, with a wildcard wherever they differ.
    pub common: Value,
    /// How its values are written.
    pub spelling: Spelling,
}

impl Variable {
    /// Returns whether the variable has different values in the merged states.
    pub fn varies(&self) -> bool {
        self.common != self.value
    }

    /// Returns whether the variable's values in the merged states have nothing in common.
    pub fn is_unconstrained(&self) -> bool {
        self.common == wildcard()
    }
}

/// Returns the wildcard that replaces a part of a value in which merged states differ. It is the
/// only value printed as `*`.
fn wildcard() -> Value {
    Value::Real("*".into())
}

/// Returns the structure that `one` and `other` share, with a wildcard wherever they differ. For
/// example, `(1, 2)` and `(1, 3)` give `(1, *)`.
fn common_part(one: &Value, other: &Value) -> Value {
    let all = |these: &[Value], those: &[Value]| {
        let parts = these.iter().zip(those).map(|(one, other)| common_part(one, other));
        (these.len() == those.len()).then(|| parts.collect())
    };
    let joined = match (one, other) {
        _ if one == other => return one.clone(),
        (Value::Tuple(these), Value::Tuple(those)) => all(these, those).map(Value::Tuple),
        (Value::Record(this), Value::Record(that)) => {
            let values: Option<std::sync::Arc<[Value]>> = all(this.values(), that.values());
            values.map(|values| this.fields().with(values.iter().cloned()))
        }
        (Value::List(these), Value::List(those)) => all(these, those).map(Value::List),
        (Value::Inl(one), Value::Inl(other)) => Some(Value::Inl(common_part(one, other).into())),
        (Value::Inr(one), Value::Inr(other)) => Some(Value::Inr(common_part(one, other).into())),
        (Value::Data(name, one), Value::Data(other_name, other)) if name == other_name => {
            Some(Value::Data(name.clone(), common_part(one, other).into()))
        }
        _ => None,
    };
    joined.unwrap_or_else(wildcard)
}

/// Returns the state variables, with their current values, that `process` can change at `loc`.
pub fn process_variables(remembered: &Remembered, loc: Loc, process: &Machine) -> Vec<Variable> {
    let state = remembered.shown(loc, process.state());
    let variable = |(name, value): (String, Value)| {
        let spelling = remembered.spellings.variable(&name).clone();
        Variable { common: value.clone(), name, value, spelling }
    };
    state.into_iter().map(variable).collect()
}

/// Returns the variables of each merged state. `classes` gives the index of the merged state for
/// each of `processes`.
pub fn merged_state_variables(
    remembered: &Remembered,
    loc: Loc,
    processes: &[Machine],
    classes: &[u32],
) -> Vec<Vec<Variable>> {
    let mut states: Vec<Vec<Variable>> = Vec::new();
    for (process, class) in processes.iter().zip(classes) {
        let vars = process_variables(remembered, loc, process);
        match states.get_mut(*class as usize) {
            Some(first) => {
                for (first, var) in first.iter_mut().zip(vars) {
                    first.common = common_part(&first.common, &var.value);
                }
            }
            // Classes are numbered in the order of their first processes.
            None => states.push(vars),
        }
    }
    states
}

/// Returns whether the user-supplied `name` refers to `variable`. For `Class.component`, the whole
/// name, `Class` and `component` all match.
pub fn matches_name(variable: &str, name: &str) -> bool {
    let parts = variable.split_once('.');
    variable == name || parts.is_some_and(|(class, component)| class == name || component == name)
}

/// Replaces the underscores and hyphens in `name` with spaces.
pub fn words(name: &str) -> String {
    name.replace(['_', '-'], " ")
}

/// Removes the prefix `Class.` from the variable names if all variables have the same prefix.
pub fn strip_common_class_name(states: &mut [Vec<Variable>]) {
    let class =
        |variable: &Variable| variable.name.split_once('.').map(|(class, _)| class.to_owned());
    let Some(Some(first)) = states.first().and_then(|state| state.first()).map(class) else {
        return;
    };
    if !states.iter().flatten().all(|variable| class(variable).as_ref() == Some(&first)) {
        return;
    }
    for variable in states.iter_mut().flatten() {
        variable.name.drain(..=first.len());
    }
}

/// Returns a name for each state: its values, as in `T/3`, if they are short and distinct, or else
/// its index.
pub fn state_names(states: &[Vec<Variable>]) -> Vec<String> {
    let common = |variable: &Variable| abbreviate_value(variable.spelling.write(&variable.common));
    let first = |variable: &Variable| abbreviate_value(variable.spelling.write(&variable.value));
    let numbers = || (0..states.len()).map(|number| number.to_string()).collect();
    names_from_values(states, common)
        .or_else(|| names_from_values(states, first))
        .unwrap_or_else(numbers)
}

/// Formats `value` for a state name, with Booleans abbreviated to `T` and `F`.
fn abbreviate_value(value: Written<'_>) -> String {
    match value.value() {
        Value::Bool(true) => "T".to_owned(),
        Value::Bool(false) => "F".to_owned(),
        _ => value.to_string(),
    }
}

/// Names each state by joining `part` of each of its variables with `/`. Returns `None` unless the
/// names are short and distinct.
fn names_from_values(
    states: &[Vec<Variable>],
    part: impl Fn(&Variable) -> String,
) -> Option<Vec<String>> {
    let name = |state: &Vec<Variable>| state.iter().map(&part).collect::<Vec<_>>().join("/");
    let named: Vec<String> = states.iter().map(name).collect();
    let is_short = named.iter().all(|name| !name.is_empty() && name.chars().count() <= NAME_MAX);
    let distinct: BTreeSet<&String> = named.iter().collect();
    (is_short && distinct.len() == named.len()).then_some(named)
}
