//! Arranges states in a grid.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Value;

use crate::machine::automaton::StateMachine;
use crate::machine::states::{Variable, words};

/// The minimum number of values of the counter that determines the columns.
const COLUMNS_MIN: usize = 3;

/// The maximum number of grid cells per state.
const PLACES_MAX: usize = 6;

/// An arrangement of a machine's states in rows and columns.
pub struct Grid {
    /// The name of the variable that determines the column, in words.
    pub counter: String,
    /// The values of that variable, one per column.
    pub columns: Vec<String>,
    /// The rows.
    pub rows: Vec<Row>,
    /// For each state, the indices of its row and column.
    pub places: Vec<(usize, usize)>,
}

/// A row.
pub struct Row {
    /// The value of the second counter, if this is the first row with that value.
    pub band: Option<String>,
    /// A description of the values that all states of the row share.
    pub label: String,
}

/// The values that determine a row: the value of the second counter, and the other values.
type Key<'a> = (Option<&'a Value>, Vec<&'a Value>);

impl Grid {
    /// Arranges the states of `machine` in a grid. Returns `None` if no variable is a counter, or
    /// if most cells would be empty.
    pub fn for_machine(machine: &StateMachine) -> Option<Self> {
        let states = &machine.states;
        let mut counters = find_counters(states);
        // If several counters have equally many values, the first one determines the columns.
        counters.sort_by_key(|(_, values)| std::cmp::Reverse(values.len()));
        let (counter, values) = counters.first()?;
        let second = counters.get(1).map(|(at, _)| *at);
        let key = |state: &'_ Vec<Variable>| -> (Option<Value>, Vec<Value>) {
            let others = state.iter().enumerate();
            let others = others.filter(|(at, _)| at != counter && Some(*at) != second);
            let band = second.and_then(|second| state.get(second));
            (band.map(|var| var.value.clone()), others.map(|(_, var)| var.value.clone()).collect())
        };
        let keys: Vec<_> = states.iter().map(key).collect();
        let sorted: BTreeSet<Key<'_>> =
            keys.iter().map(|(band, others)| (band.as_ref(), others.iter().collect())).collect();
        let columns = values.len();
        let rows = sorted.len();
        if columns < COLUMNS_MIN || columns * rows > PLACES_MAX * states.len() {
            return None;
        }
        let numbers: BTreeMap<&Key<'_>, usize> =
            sorted.iter().enumerate().map(|(at, key)| (key, at)).collect();
        let columns: Vec<&Value> = values.iter().collect();
        let place = |(state, (band, others)): (&Vec<Variable>, &(Option<Value>, Vec<Value>))| {
            let row = numbers.get(&(band.as_ref(), others.iter().collect()))?;
            let column = columns.binary_search(&&state.get(*counter)?.value).ok()?;
            Some((*row, column))
        };
        let places: Vec<_> = states.iter().zip(&keys).map(place).collect::<Option<_>>()?;
        if places.iter().collect::<BTreeSet<_>>().len() < places.len() {
            return None;
        }
        let names: Vec<String> = states.first()?.iter().map(|var| words(&var.name)).collect();
        let own = states.first()?.iter().enumerate();
        let own = own.filter(|(at, _)| at != counter && Some(*at) != second);
        let own: Vec<&Variable> = own.map(|(_, variable)| variable).collect();
        let mut last = None;
        let mut rows = Vec::new();
        for (band, others) in &sorted {
            let is_new = *band != last;
            last = *band;
            let name = second.and_then(|second| names.get(second));
            let heading = name.zip(*band).map(|(name, value)| format!("{name}: {value:#}"));
            rows.push(Row { band: heading.filter(|_| is_new), label: row_label(&own, others) });
        }
        Some(Self {
            counter: names.get(*counter)?.clone(),
            columns: columns.iter().map(|value| format!("{value:#}")).collect(),
            rows,
            places,
        })
    }
}

/// Returns the index and the values of each integer variable that takes more than one value in
/// `states`.
fn find_counters(states: &[Vec<Variable>]) -> Vec<(usize, BTreeSet<Value>)> {
    let count = states.first().map_or(0, Vec::len);
    let counter = |at: usize| {
        let values: BTreeSet<Value> =
            states.iter().filter_map(|state| Some(state.get(at)?.value.clone())).collect();
        let counts = values.iter().all(|value| matches!(value, Value::Int(_)));
        (counts && values.len() > 1).then_some((at, values))
    };
    (0..count).filter_map(counter).collect()
}

/// Builds the label of a row: the names of the true Boolean `variables`, and the non-Boolean ones
/// with their `values`.
fn row_label(variables: &[&Variable], values: &[&Value]) -> String {
    let part = |(var, value): (&&Variable, &&Value)| match value {
        Value::Bool(false) => None,
        Value::Bool(true) => Some(words(&var.name)),
        value => Some(format!("{}: {}", words(&var.name), var.spelling.write(value))),
    };
    let parts: Vec<String> = variables.iter().zip(values).filter_map(part).collect();
    if parts.is_empty() { "–".to_owned() } else { parts.join(", ") }
}
