//! Parts of a state or of a message that code has not looked at.
//!
//! The step of a process depends on few parts of its state. To find out which these are, a search
//! first runs code with *open* parts: values that only say which part they stand for. Code may pass
//! them on. If the code looks at one, it ends with a fault, and runs again with the real value of
//! that part.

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
    /// The open part at which code has looked last.
    static WANTED: Cell<Option<usize>> = const { Cell::new(None) };
}

/// The parts of a value that are not data.
#[derive(Clone, Copy, Default)]
pub(crate) struct Contents {
    /// An open part.
    pub open: Option<usize>,
    /// Whether there is a function, which may have captured open parts.
    pub has_function: bool,
}

/// The value that stands for the open part with this number. The parts of a message are numbered
/// after those of a state.
pub(crate) fn open(part: usize) -> Value {
    Value::Function(OPEN.get(part).expect("few parts are open").clone())
}

/// The open part that a value stands for.
pub(crate) fn is_open(value: &Value) -> Option<usize> {
    if let Value::Function(function) = value { part(function) } else { None }
}

fn part(function: &Function<Value, Value>) -> Option<usize> {
    OPEN.iter().position(|open| open == function)
}

/// Looks for an open part in a value, and for functions.
pub(crate) fn contents(value: &Value) -> Contents {
    let mut found = Contents::default();
    look(value, &mut found);
    found
}

fn look(value: &Value, found: &mut Contents) {
    if found.open.is_some() {
        return;
    }
    if let Value::Function(function) = value {
        found.open = part(function);
        found.has_function = true;
    }
    value.each_inside(&mut |inner| look(inner, found));
}

/// The entries of a map in the order of their keys. Among keys with the same signer, those with
/// open parts come last, in the order of these parts. Keys that are entirely open come after all
/// others.
pub(crate) fn entries_of(map: &Map<Value, Value>) -> Vec<(&Value, &Value)> {
    let mut entries: Vec<_> = map.iter().collect();
    entries.sort_by_key(|(key, _)| {
        let signer = if let Value::Signed(signed) = key { Some(*signed.signer()) } else { None };
        (is_open(key).is_some(), signer, contents(key).open)
    });
    entries
}

/// Notes that code has to look at an open part in `value`. Returns whether `value` has one.
pub(crate) fn wants(value: &Value) -> bool {
    let part = contents(value).open;
    if part.is_some() {
        WANTED.set(part);
    }
    part.is_some()
}

/// The fault of code that cannot use a value: it is open, or not of the right type.
pub(crate) fn unusable(value: &Value, ill_typed: &Fault) -> Fault {
    wants(value);
    ill_typed.clone()
}

/// The fault of code that got an open value instead of what it needs.
///
/// # Panics
/// If it is not open: the verifier guarantees its type.
pub(crate) fn instead_of(what: &str, value: &Value) -> Fault {
    assert!(wants(value), "verified IR computes {what} here, not {value}");
    Fault::new(FaultKind::IllTyped, Site::UNKNOWN)
}

/// Forgets which part was looked at, and returns it.
pub(crate) fn take_wanted() -> Option<usize> {
    WANTED.take()
}

/// A parameter as code with open parts sees it: if it is a function, it is applied only to fully
/// known values.
pub(crate) fn guarded(value: Value) -> Value {
    let Value::Function(function) = value else { return value };
    Value::Function(Function::new(move |argument| {
        known(&argument)?;
        match function.call(argument)? {
            result @ Value::Function(_) => Ok(guarded(result)),
            result => known(&result).map(|()| result),
        }
    }))
}

/// Ensures that a value has no open part and no function. A function may have captured any open
/// part, or get one as its argument.
fn known(value: &Value) -> Result<(), Fault> {
    let contents = contents(value);
    if contents.open.is_none() && !contents.has_function {
        return Ok(());
    }
    WANTED.set(contents.open.or(Some(0)));
    Err(Fault::new(FaultKind::IllTyped, Site::UNKNOWN))
}
