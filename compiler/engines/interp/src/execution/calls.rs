//! Caches the results of functions whose argument is a signed value.
//!
//! A search gives the same messages to many processes, which then check the same signed values: a
//! certificate, for example. The check does not depend on the state of a process, so it is done
//! once.

use std::sync::{Mutex, PoisonError};

use evc_ir::FunctionId;
use evc_runtime::{Loc, Value};

use super::open::scan_contents;

/// The number of slots in the cache. A later call replaces an earlier call in the same slot.
const CALLS: usize = 1 << 12;

/// A direct-mapped cache of calls whose single argument is a signed value.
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

    /// Returns the cached result of `function` for `argument` at `loc`, if there is one.
    pub fn cached_result(&self, function: FunctionId, loc: Loc, argument: &Value) -> Option<Value> {
        let place = signed_address(argument)?;
        let call = self.slot(function, place).lock().unwrap_or_else(PoisonError::into_inner);
        // The cache keeps the argument alive, so no other value can have its address.
        let is_it = |call: &&Call| {
            call.function == function
                && call.loc == loc
                && self::signed_address(&call.argument) == Some(place)
        };
        call.as_ref().filter(is_it).map(|call| call.result.clone())
    }

    /// Caches the `result` of a call, if `argument` is a signed value and neither contains open
    /// parts or functions. The result must depend only on `function`, `loc` and `argument`.
    pub fn cache_result(&self, function: FunctionId, loc: Loc, argument: Value, result: &Value) {
        let Some(place) = signed_address(&argument) else { return };
        let is_known = |value: &Value| {
            let contents = scan_contents(value);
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

/// Returns the address of the content of `value`, if it is a signed value. Clones have the same
/// address.
fn signed_address(value: &Value) -> Option<usize> {
    let Value::Signed(signed) = value else { return None };
    Some(std::ptr::from_ref(signed.content()).addr())
}
