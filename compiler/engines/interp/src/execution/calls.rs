//! The cached results of functions for signed values.
//!
//! A search gives the same messages to many processes, which then check the same signed values: a
//! certificate, for example. The check does not depend on the state of a process, so it is done
//! once.

use std::sync::{Mutex, PoisonError};

use evc_ir::FunctionId;
use evc_runtime::{Loc, Value};

use super::open::contents;

/// How many calls are remembered. Later ones replace earlier ones.
const CALLS: usize = 1 << 12;

/// Calls with one argument.
pub(crate) struct Calls(Vec<Mutex<Option<Call>>>);

struct Call {
    function: FunctionId,
    loc: Loc,
    argument: Value,
    result: Value,
}

impl Calls {
    pub fn new() -> Self {
        Self((0..CALLS).map(|_| Mutex::default()).collect())
    }

    /// The cached result of a function for an argument at a location, if there is one.
    pub fn result(&self, function: FunctionId, loc: Loc, argument: &Value) -> Option<Value> {
        let place = place(argument)?;
        let call = self.slot(function, place).lock().unwrap_or_else(PoisonError::into_inner);
        // The cache keeps the argument alive, so no other value can have its address.
        let is_it = |call: &&Call| {
            call.function == function
                && call.loc == loc
                && self::place(&call.argument) == Some(place)
        };
        call.as_ref().filter(is_it).map(|call| call.result.clone())
    }

    /// Remembers a call. Its result must depend on nothing else.
    pub fn remember(&self, function: FunctionId, loc: Loc, argument: Value, result: &Value) {
        let Some(place) = place(&argument) else { return };
        let is_known = |value: &Value| {
            let contents = contents(value);
            contents.open.is_none() && !contents.has_function
        };
        if is_known(&argument) && is_known(result) {
            let call = Call { function, loc, argument, result: result.clone() };
            let mut slot =
                self.slot(function, place).lock().unwrap_or_else(PoisonError::into_inner);
            *slot = Some(call);
        }
    }

    fn slot(&self, function: FunctionId, place: usize) -> &Mutex<Option<Call>> {
        // Allocations are at least 16 bytes apart.
        let at = (place / 16 + function.index() * 61) % CALLS;
        self.0.get(at).expect("the rest is smaller")
    }
}

/// Where a signed value is in memory. Clones are at the same place.
fn place(value: &Value) -> Option<usize> {
    let Value::Signed(signed) = value else { return None };
    Some(std::ptr::from_ref(signed.content()).addr())
}
