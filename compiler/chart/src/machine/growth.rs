//! Finds the variables that grow if a process has too many states.

use evc_runtime::Value;

use crate::machine::states::Variable;

/// Returns the size of `value`: the maximum of the magnitudes of its numbers and the lengths of its
/// strings and collections.
pub fn value_size(value: &Value) -> u64 {
    let largest = |parts: &[Value]| parts.iter().map(value_size).max().unwrap_or(0);
    match value {
        Value::Int(integer) => integer.unsigned_abs(),
        Value::Str(text) => text.len() as u64,
        Value::Tuple(parts) => largest(parts),
        Value::Record(record) => largest(record.values()),
        Value::List(parts) | Value::Bag(parts) => largest(parts).max(parts.len() as u64),
        Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => value_size(inner),
        Value::Map(entries) => {
            let parts = entries.iter().map(|(key, value)| value_size(key).max(value_size(value)));
            parts.max().unwrap_or(0).max(entries.len() as u64)
        }
        Value::Msg(message) => value_size(&message.body),
        Value::Signed(signed) => value_size(signed.content()),
        Value::Unit
        | Value::Bool(_)
        | Value::Tok(_)
        | Value::Loc(_)
        | Value::Real(_)
        | Value::Digest(_)
        | Value::Function(_) => 0,
    }
}

/// Returns the variables that are larger in the later half of `states` than in the earlier half,
/// each with its maximum size. `states` must be ordered by distance from the initial state.
pub fn growing_variables(states: &[Vec<Variable>]) -> Vec<(String, u64)> {
    let (early, late) = states.split_at(states.len() / 2);
    let greatest = |states: &[Vec<Variable>], name: &str| {
        let values = states.iter().flatten().filter(|variable| variable.name == name);
        values.map(|variable| value_size(&variable.value)).max().unwrap_or(0)
    };
    let names = states.last().into_iter().flatten().map(|variable| &variable.name);
    let grown = names.filter_map(|name| {
        let size = greatest(late, name);
        (size > greatest(early, name)).then(|| (name.clone(), size))
    });
    grown.collect()
}
