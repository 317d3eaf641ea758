//! Limits how deeply functions of a specification can nest their calls.
//!
//! The engines recurse where the specification does. When a recursion has used up its share of the
//! caller's stack, it continues on a new stack. More than [`CALLS_MAX`] nested calls of recursive
//! functions are a run-time error. So no specification can exhaust the caller's stack. All engines
//! count the same calls.
//!
//! A *tail call* is a function's call of itself whose value is the function's result. It does not
//! nest, but starts the next iteration of a loop. More than [`TAIL_CALLS_MAX`] tail calls in a row
//! are also a run-time error, so that every step terminates.

use std::cell::Cell;

use crate::fault::{Fault, FaultKind, Site};
use crate::stack::{self, Floor};

#[cfg(test)]
mod tests;

/// The maximum nesting depth of calls of recursive functions.
pub const CALLS_MAX: u32 = 10_000;

/// The maximum number of consecutive tail calls. Each may copy a list or nest a value more deeply,
/// so an infinite loop must be stopped before it takes hours or exhausts the stack.
pub const TAIL_CALLS_MAX: u32 = 100_000;

/// The nesting limit for function values, which can recurse without a name. A recursive function
/// may call itself through several function values.
const VALUES_MAX: u32 = 40_000;

/// The nesting depth at which checks of the remaining stack space begin. Shallower calls skip the
/// check, because it costs time.
const CALLS_UNMEASURED: u32 = 24;

/// The current call depth of a thread.
#[derive(Clone)]
struct Depth {
    /// The number of nested calls of recursive functions.
    calls: Cell<u32>,
    /// The number of nested calls of function values.
    values: Cell<u32>,
    /// The number of all calls on the stack, including calls of non-recursive functions.
    stacked: Cell<u32>,
    /// The address at which the stack is nearly full. It is set when the depth reaches
    /// [`CALLS_UNMEASURED`].
    floor: Cell<Floor>,
}

thread_local! {
    static DEPTH: Depth = const {
        Depth {
            calls: Cell::new(0),
            values: Cell::new(0),
            stacked: Cell::new(0),
            floor: Cell::new(Floor::UNKNOWN),
        }
    };
}

/// Counts the consecutive tail calls within one function call.
#[derive(Clone, Copy, Debug, Default)]
pub struct Turns(u32);

impl Turns {
    /// Creates a counter at zero.
    pub const fn new() -> Self {
        Self(0)
    }

    /// Counts one more tail call, made at the source location `site`.
    ///
    /// # Errors
    /// If there have been more than `TAIL_CALLS_MAX` tail calls.
    #[inline]
    pub fn next(&mut self, site: Site) -> Result<(), Fault> {
        self.0 += 1;
        if self.0 <= TAIL_CALLS_MAX {
            Ok(())
        } else {
            Err(too_deep_error(site.file, site.line, site.column))
        }
    }
}

/// Creates a `TooDeep` error. The source location is passed as separate arguments, so that callers
/// build no `Site` unless the error occurs.
#[cold]
#[inline(never)]
fn too_deep_error(file: &'static str, line: u32, column: u32) -> Fault {
    Fault::new(FaultKind::TooDeep, Site::new(file, line, column))
}

/// Runs `apply`, the call of a recursive function at `site`, and counts it against the recursion
/// limit.
///
/// # Errors
/// If `apply` fails, or if the recursion is too deep.
///
/// # Panics
/// As [`within`].
#[inline]
pub fn deeper<T: Send>(
    site: Site,
    apply: impl FnOnce() -> Result<T, Fault> + Send,
) -> Result<T, Fault> {
    within(apply).unwrap_or_else(|| Err(too_deep_error(site.file, site.line, site.column)))
}

/// Runs `apply`, the call of a recursive function, and counts it against the recursion limit.
/// Returns `None` if the recursion is too deep.
///
/// # Panics
/// If there is no address space for another stack, or if the function panics.
#[inline]
pub fn within<T: Send>(apply: impl FnOnce() -> T + Send) -> Option<T> {
    DEPTH.with(|depth| depth.call_within_limit(&depth.calls, CALLS_MAX, apply))
}

/// Runs `apply`, the call of a function value, and counts it against the nesting limit for function
/// values. Returns `None` if that limit is reached.
///
/// # Panics
/// As [`within`].
#[inline]
pub fn within_value<T: Send>(apply: impl FnOnce() -> T + Send) -> Option<T> {
    DEPTH.with(|depth| depth.call_within_limit(&depth.values, VALUES_MAX, apply))
}

/// Runs `apply`, the call of a non-recursive function, on a new stack if the current stack is
/// nearly full. No nesting limit applies.
///
/// # Panics
/// As [`within`].
#[inline]
pub fn beneath<T: Send>(apply: impl FnOnce() -> T + Send) -> T {
    DEPTH.with(|depth| depth.call_with_stack_check(apply))
}

impl Depth {
    /// Runs `apply` with `count` incremented for the duration of the call. Returns `None` without
    /// running it if `count` has reached `limit`.
    #[inline(always)]
    fn call_within_limit<T: Send>(
        &self,
        count: &Cell<u32>,
        limit: u32,
        apply: impl FnOnce() -> T + Send,
    ) -> Option<T> {
        let outside = count.get();
        if outside >= limit {
            return None;
        }
        count.set(outside + 1);
        let result = self.call_with_stack_check(apply);
        count.set(outside);
        Some(result)
    }

    /// Runs `apply` as one more nested call, on a new stack if the current stack is nearly full.
    #[inline(always)]
    fn call_with_stack_check<T: Send>(&self, apply: impl FnOnce() -> T + Send) -> T {
        let stacked = self.stacked.get() + 1;
        self.stacked.set(stacked);
        let has_room = stacked < CALLS_UNMEASURED
            || stacked > CALLS_UNMEASURED && !self.floor.get().is_reached()
            || stacked == CALLS_UNMEASURED && self.start_measuring_stack();
        let result = if has_room { apply() } else { self.call_on_new_stack(apply) };
        self.stacked.set(stacked - 1);
        result
    }

    /// Records the address at which the current stack is nearly full, and returns whether there is
    /// still room.
    #[cold]
    #[inline(never)]
    fn start_measuring_stack(&self) -> bool {
        self.floor.set(Floor::of_current_stack());
        !self.floor.get().is_reached()
    }

    /// Runs `apply` on a sufficiently large stack. That stack may belong to another thread, so the
    /// depth counters are copied to it.
    #[cold]
    #[inline(never)]
    fn call_on_new_stack<T: Send>(&self, apply: impl FnOnce() -> T + Send) -> T {
        let outside = self.clone();
        stack::elsewhere(move |floor| {
            DEPTH.with(|depth| {
                depth.calls.set(outside.calls.get());
                depth.values.set(outside.values.get());
                depth.stacked.set(outside.stacked.get());
                depth.floor.set(floor);
            });
            apply()
        })
    }
}
