//! Placeholders for the parts of a state or a message that code has not read yet.
//!
//! The step of a process depends on few parts of its state. To find out which, a search first runs
//! code with *open* parts: placeholders that only say which part they stand for. Code may pass them
//! on. If the code inspects one, it stops with a run-time error, and runs again with the real value
//! of that part.

use std::cell::Cell;
use std::sync::LazyLock;

use evc_runtime::{Fault, FaultKind, Function, Map, Site, Value};

/// The maximum number of parts of a state that can be open.
pub(crate) const OPEN_MAX: usize = 64;

/// The maximum number of parts of a message that can be open.
pub(crate) const UNKNOWN_MAX: usize = 64;

/// The values that stand for open parts. No value of the specification is equal to one of them,
/// because functions are equal only to themselves.
static OPEN: LazyLock<Vec<Function<Value, Value>>> = LazyLock::new(|| {
    let part = |_| Function::new(|_| Err(Fault::new(FaultKind::IllTyped, Site::UNKNOWN)));
    (0..OPEN_MAX + UNKNOWN_MAX).map(part).collect()
});

thread_local! {
    /// The open part that code last tried to inspect.
    static WANTED: Cell<Option<usize>> = const { Cell::new(None) };
}

/// What a value contains besides plain data.
#[derive(Clone, Copy, Default)]
pub(crate) struct Contents {
    /// An open part.
    pub open: Option<usize>,
    /// Whether there is a function, which may have captured open parts.
    pub has_function: bool,
}

/// Returns the placeholder for open part number `part`. The parts of a message are numbered after
/// the parts of a state.
pub(crate) fn placeholder(part: usize) -> Value {
    Value::Function(OPEN.get(part).expect("few parts are open").clone())
}

/// If `value` is a placeholder, returns the number of the open part that it stands for.
pub(crate) fn as_open_part(value: &Value) -> Option<usize> {
    if let Value::Function(function) = value { placeholder_number(function) } else { None }
}

/// If `function` is a placeholder, returns the number of the open part that it stands for.
fn placeholder_number(function: &Function<Value, Value>) -> Option<usize> {
    OPEN.iter().position(|open| open == function)
}

/// Searches `value` for an open part, and for functions.
pub(crate) fn scan_contents(value: &Value) -> Contents {
    let mut found = Contents::default();
    scan_into(value, &mut found);
    found
}

/// Searches `value` recursively, and records in `found` the first open part and whether there is a
/// function.
fn scan_into(value: &Value, found: &mut Contents) {
    if found.open.is_some() {
        return;
    }
    if let Value::Function(function) = value {
        found.open = placeholder_number(function);
        found.has_function = true;
    }
    value.each_inside(&mut |inner| scan_into(inner, found));
}

/// Returns the entries of `map` in key order. Among keys with the same signer, keys with open parts
/// come last, in the order of these parts. Keys that are entirely open come after all others.
pub(crate) fn ordered_entries(map: &Map<Value, Value>) -> Vec<(&Value, &Value)> {
    let mut entries: Vec<_> = map.iter().collect();
    entries.sort_by_key(|(key, _)| {
        let signer = if let Value::Signed(signed) = key { Some(*signed.signer()) } else { None };
        (as_open_part(key).is_some(), signer, scan_contents(key).open)
    });
    entries
}

/// If `value` contains an open part, records that the code needs that part. Returns whether it
/// contains one.
pub(crate) fn request_open_part(value: &Value) -> bool {
    let part = scan_contents(value).open;
    if part.is_some() {
        WANTED.set(part);
    }
    part.is_some()
}

/// Returns the error for code that cannot use `value`, because it is open or has the wrong type. An
/// open part is recorded as needed.
pub(crate) fn unusable_value_error(value: &Value, ill_typed: &Fault) -> Fault {
    request_open_part(value);
    ill_typed.clone()
}

/// Returns the error for code that expected `what` but got the open `value`, and records that part
/// as needed.
///
/// # Panics
/// If `value` is not open, because the verifier guarantees its type.
pub(crate) fn open_value_error(what: &str, value: &Value) -> Fault {
    assert!(request_open_part(value), "verified IR computes {what} here, not {value}");
    Fault::new(FaultKind::IllTyped, Site::UNKNOWN)
}

/// Returns the open part that code last tried to inspect, and clears the record.
pub(crate) fn take_wanted() -> Option<usize> {
    WANTED.take()
}

/// Wraps the parameter `value`, if it is a function, so that it is applied only to fully known
/// values. Code with open parts uses the wrapped parameter.
pub(crate) fn guard_parameter(value: Value) -> Value {
    let Value::Function(function) = value else { return value };
    Value::Function(Function::new(move |argument| {
        require_fully_known(&argument)?;
        match function.call(argument)? {
            result @ Value::Function(_) => Ok(guard_parameter(result)),
            result => require_fully_known(&result).map(|()| result),
        }
    }))
}

/// Fails unless `value` has no open part and no function. A function may have captured any open
/// part, or receive one as its argument.
fn require_fully_known(value: &Value) -> Result<(), Fault> {
    let contents = scan_contents(value);
    if contents.open.is_none() && !contents.has_function {
        return Ok(());
    }
    WANTED.set(contents.open.or(Some(0)));
    Err(Fault::new(FaultKind::IllTyped, Site::UNKNOWN))
}
