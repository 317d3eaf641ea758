//! Limits recursion and work, and tracks where the specification called the library.
//!
//! The evaluator recurses where the specification does. It runs on its own stacks, and switches to
//! a new stack when the current one is full. As in all engines, calls of recursive functions can
//! nest up to [`CALLS_MAX`] times; deeper nesting is a run-time error, so that no specification
//! exhausts the memory. Outside of runs, the work can also be limited.

use std::cell::Cell;

use evc_base::Span;
use evc_runtime::Loc;
use evc_runtime::depth::CALLS_MAX;
use evc_runtime::stack::Floor;

/// How many nested evaluations of expressions are allowed. Only functions that recur through values
/// approach this limit.
const LEVELS_MAX: u32 = 1_000_000;

/// How many nested evaluations fit on the stack of an external caller.
const LEVELS_HERE: u32 = 64;

/// The state of the evaluation. It is thread-local, not an argument, because external functions
/// call back without it.
#[derive(Clone, Copy)]
struct Depth {
    /// The number of nested evaluations.
    levels: u32,
    /// The number of nested applications of recursive functions.
    calls: u32,
    /// How many expressions may still be evaluated.
    work: u64,
    /// The innermost enclosing expression outside the library.
    entered: Option<Span>,
    /// The location of the process under evaluation; none for propositions.
    own: Option<Loc>,
    /// The address at which the stack is nearly full.
    floor: Floor,
}

impl Depth {
    const NONE: Self = Self {
        levels: 0,
        calls: 0,
        work: u64::MAX,
        entered: None,
        own: None,
        floor: Floor::UNKNOWN,
    };
}

thread_local! {
    static DEPTH: Cell<Depth> = const { Cell::new(Depth::NONE) };
}

fn update_depth(change: impl FnOnce(&mut Depth)) {
    let mut depth = DEPTH.get();
    change(&mut depth);
    DEPTH.set(depth);
}

/// Runs an evaluation on a sufficiently large stack.
pub(crate) fn with_large_stack<T: Send>(evaluate: impl FnOnce() -> T + Send) -> T {
    run_on_new_stack(Depth::NONE, evaluate)
}

/// Runs `evaluate` on a large stack, as the process at location `own`.
pub(crate) fn with_large_stack_at<T: Send>(own: Loc, evaluate: impl FnOnce() -> T + Send) -> T {
    run_on_new_stack(Depth { own: Some(own), ..Depth::NONE }, evaluate)
}

/// The location of the process under evaluation.
pub(crate) fn own_location() -> Option<Loc> {
    DEPTH.get().own
}

/// Runs `evaluate` on a large stack with the evaluation state `depth`, and then restores the
/// previous state.
fn run_on_new_stack<T: Send>(depth: Depth, evaluate: impl FnOnce() -> T + Send) -> T {
    evc_runtime::stack::elsewhere(|floor| {
        // Save and restore the state, because this may be the caller's thread.
        let outside = DEPTH.replace(Depth { floor, ..depth });
        let result = evaluate();
        DEPTH.set(outside);
        result
    })
}

/// Runs `evaluate` as part of the current evaluation, on a new stack if the current stack is full.
pub(crate) fn grow_if_needed<T: Send>(evaluate: impl FnOnce() -> T + Send) -> T {
    let depth = DEPTH.get();
    let is_full = match depth.floor {
        Floor::UNKNOWN => depth.levels.is_multiple_of(LEVELS_HERE),
        floor => floor.is_reached(),
    };
    if !is_full {
        return evaluate();
    }
    let (result, work) = run_on_new_stack(depth, || (evaluate(), DEPTH.get().work));
    update_depth(|depth| depth.work = work);
    result
}

/// Runs `apply` as one more nested call of a recursive function. Returns `None` if the nesting is
/// too deep.
pub(crate) fn with_nested_call<T>(apply: impl FnOnce() -> T) -> Option<T> {
    if DEPTH.get().calls == CALLS_MAX {
        return None;
    }
    update_depth(|depth| depth.calls += 1);
    let result = apply();
    update_depth(|depth| depth.calls -= 1);
    Some(result)
}

/// Sets the number of expressions that this thread may still evaluate. Evaluations beyond it fail.
pub(crate) fn set_work_limit(work: u64) {
    update_depth(|depth| depth.work = work);
}

/// The number of expressions that this thread may still evaluate.
pub(crate) fn remaining_work() -> u64 {
    DEPTH.get().work
}

/// Deducts `work` expressions from this thread's remaining work.
pub(crate) fn spend_work(work: u64) {
    update_depth(|depth| depth.work = depth.work.saturating_sub(work));
}

/// Returns whether this thread has reached its work limit.
pub(crate) fn is_out_of_work() -> bool {
    DEPTH.get().work == 0
}

/// Returns the span of the innermost expression under evaluation that is outside the library.
pub(crate) fn current_user_span() -> Option<Span> {
    DEPTH.get().entered
}

/// Runs `apply` with `place` recorded as the innermost span outside the library.
pub(crate) fn with_user_span<T>(place: Span, apply: impl FnOnce() -> T) -> T {
    let outside = current_user_span();
    update_depth(|depth| depth.entered = Some(place));
    let result = apply();
    update_depth(|depth| depth.entered = outside);
    result
}

/// A guard for one level of nested evaluation. The level ends when the guard is dropped.
pub(crate) struct Level {
    /// The previous value of [`current_user_span`].
    outside: Option<Span>,
}

impl Level {
    /// Enters a level and spends one unit of work. Returns `None` if the depth or work limit is
    /// reached.
    pub fn enter() -> Option<Self> {
        let depth = DEPTH.get();
        (depth.levels < LEVELS_MAX && depth.work > 0).then(|| {
            DEPTH.set(Depth { levels: depth.levels + 1, work: depth.work - 1, ..depth });
            Self { outside: depth.entered }
        })
    }

    /// Enters a level for the expression at `place`, which is outside the library. Returns `None`
    /// if the depth or work limit is reached.
    pub fn enter_at(place: Span) -> Option<Self> {
        let level = Self::enter()?;
        update_depth(|depth| depth.entered = Some(place));
        Some(level)
    }
}

impl Drop for Level {
    fn drop(&mut self) {
        update_depth(|depth| {
            depth.levels -= 1;
            depth.entered = self.outside;
        });
    }
}
