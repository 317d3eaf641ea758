//! Limits how deeply functions of a specification can nest their calls.
//!
//! Engines recurse where the specification does. A recursion that has filled its share of the
//! caller's stack continues on a new one, and more than [`CALLS_MAX`] nested applications of
//! recursive functions are a fault, so that no specification exhausts the caller's stack. All
//! engines count the same applications.
//!
//! A *tail call* is an application of a function in its own body whose value is the function's
//! result. It does not nest, but begins the next turn of a loop. More than [`TAIL_CALLS_MAX`] in a
//! row are a fault too, so that every step ends.

use std::cell::Cell;

use crate::fault::{Fault, FaultKind, Site};
use crate::stack::{self, Floor};

#[cfg(test)]
mod tests;

/// How many applications of recursive functions can nest.
pub const CALLS_MAX: u32 = 10_000;

/// How many tail calls can follow one application. Each may copy a list or nest a value deeper, so
/// an endless loop has to end before that takes hours, or more stack than there is.
pub const TAIL_CALLS_MAX: u32 = 100_000;

/// The nesting limit for function values, which can recurse without a name. A recursive function
/// may call itself through several function values.
const VALUES_MAX: u32 = 40_000;

/// How many applications nest before their use of the stack is measured, which costs time.
const CALLS_UNMEASURED: u32 = 24;

/// The nested applications of a thread.
#[derive(Clone)]
struct Depth {
    /// Those of recursive functions.
    calls: Cell<u32>,
    /// Those of function values.
    values: Cell<u32>,
    /// All applications on the stack, including those of other functions.
    stacked: Cell<u32>,
    /// The address at which the stack is nearly full. It is set at [`CALLS_UNMEASURED`].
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

/// A counter of the tail calls of one application.
#[derive(Clone, Copy, Debug, Default)]
pub struct Turns(u32);

impl Turns {
    /// Before the first turn.
    pub const fn new() -> Self {
        Self(0)
    }

    /// Counts a tail call; `site` is its place.
    ///
    /// # Errors
    /// If there were too many.
    #[inline]
    pub fn next(&mut self, site: Site) -> Result<(), Fault> {
        self.0 += 1;
        match self.0 <= TAIL_CALLS_MAX {
            true => Ok(()),
            false => Err(too_deep(site.file, site.line, site.column)),
        }
    }
}

/// The fault at a place. The place is passed in parts, which are only combined if needed.
#[cold]
#[inline(never)]
fn too_deep(file: &'static str, line: u32, column: u32) -> Fault {
    Fault::new(FaultKind::TooDeep, Site::new(file, line, column))
}

/// Applies a function one level deeper; `site` is the place of the call.
///
/// # Errors
/// The fault of the function, or that the recursion is too deep.
///
/// # Panics
/// As [`within`].
#[inline]
pub fn deeper<T: Send>(
    site: Site,
    apply: impl FnOnce() -> Result<T, Fault> + Send,
) -> Result<T, Fault> {
    within(apply).unwrap_or_else(|| Err(too_deep(site.file, site.line, site.column)))
}

/// Applies a recursive function one level deeper; `None` if that is too deep.
///
/// # Panics
/// If there is no address space for another stack, or if the function panics.
#[inline]
pub fn within<T: Send>(apply: impl FnOnce() -> T + Send) -> Option<T> {
    DEPTH.with(|depth| depth.counted(&depth.calls, CALLS_MAX, apply))
}

/// Applies a function value; `None` if too many are nested.
///
/// # Panics
/// As [`within`].
#[inline]
pub fn within_value<T: Send>(apply: impl FnOnce() -> T + Send) -> Option<T> {
    DEPTH.with(|depth| depth.counted(&depth.values, VALUES_MAX, apply))
}

/// Applies a function that cannot call itself.
///
/// # Panics
/// As [`within`].
#[inline]
pub fn beneath<T: Send>(apply: impl FnOnce() -> T + Send) -> T {
    DEPTH.with(|depth| depth.inside(apply))
}

impl Depth {
    /// Applies a function and counts the application, unless the count has reached its limit.
    #[inline(always)]
    fn counted<T: Send>(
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
        let result = self.inside(apply);
        count.set(outside);
        Some(result)
    }

    /// Applies a function, and counts one more application on the stack.
    #[inline(always)]
    fn inside<T: Send>(&self, apply: impl FnOnce() -> T + Send) -> T {
        let stacked = self.stacked.get() + 1;
        self.stacked.set(stacked);
        let has_room = stacked < CALLS_UNMEASURED
            || stacked > CALLS_UNMEASURED && !self.floor.get().is_reached()
            || stacked == CALLS_UNMEASURED && self.begins_to_measure();
        let result = if has_room { apply() } else { self.elsewhere(apply) };
        self.stacked.set(stacked - 1);
        result
    }

    /// Sets the floor, and returns whether the stack has room above it.
    #[cold]
    #[inline(never)]
    fn begins_to_measure(&self) -> bool {
        self.floor.set(Floor::of_this_stack());
        !self.floor.get().is_reached()
    }

    /// Applies a function on a sufficiently large stack, which may be that of another thread.
    #[cold]
    #[inline(never)]
    fn elsewhere<T: Send>(&self, apply: impl FnOnce() -> T + Send) -> T {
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
