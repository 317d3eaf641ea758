//! Limits on recursion and work, and the place where the library was called.
//!
//! The evaluator recurses where the specification does. It runs on its own stacks, and switches to
//! a new stack when the current one is full. As in all engines, applications of recursive functions
//! can nest up to [`CALLS_MAX`] times; more are a fault, so that no specification exhausts the
//! memory. Outside of runs, the work can also be limited.

use std::cell::Cell;

use evc_base::Span;
use evc_runtime::Loc;
use evc_runtime::depth::CALLS_MAX;
use evc_runtime::stack::Floor;

/// How many nested evaluations of expressions are allowed. Only functions that recur through values
/// approach this limit.
const LEVELS_MAX: u32 = 1_000_000;

/// How many nested evaluations fit on the stack of a caller from outside.
const LEVELS_HERE: u32 = 64;

/// The state of the evaluation. Functions from outside call back without it, so it cannot be an
/// argument.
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

fn change(change: impl FnOnce(&mut Depth)) {
    let mut depth = DEPTH.get();
    change(&mut depth);
    DEPTH.set(depth);
}

/// Runs an evaluation on a sufficiently large stack.
pub(crate) fn ample<T: Send>(evaluate: impl FnOnce() -> T + Send) -> T {
    elsewhere(Depth::NONE, evaluate)
}

/// Runs the computation of the process of a location on a large stack.
pub(crate) fn ample_at<T: Send>(own: Loc, evaluate: impl FnOnce() -> T + Send) -> T {
    elsewhere(Depth { own: Some(own), ..Depth::NONE }, evaluate)
}

/// The location of the process under evaluation.
pub(crate) fn own_location() -> Option<Loc> {
    DEPTH.get().own
}

fn elsewhere<T: Send>(depth: Depth, evaluate: impl FnOnce() -> T + Send) -> T {
    evc_runtime::stack::elsewhere(|floor| {
        // The thread may be the caller's.
        let outside = DEPTH.replace(Depth { floor, ..depth });
        let result = evaluate();
        DEPTH.set(outside);
        result
    })
}

/// Continues an evaluation, on another stack if this one is full.
pub(crate) fn go_on<T: Send>(evaluate: impl FnOnce() -> T + Send) -> T {
    let depth = DEPTH.get();
    let is_full = match depth.floor {
        Floor::UNKNOWN => depth.levels.is_multiple_of(LEVELS_HERE),
        floor => floor.is_reached(),
    };
    if !is_full {
        return evaluate();
    }
    let (result, work) = elsewhere(depth, || (evaluate(), DEPTH.get().work));
    change(|depth| depth.work = work);
    result
}

/// Applies a recursive function; `None` if the nesting is too deep.
pub(crate) fn recur<T>(apply: impl FnOnce() -> T) -> Option<T> {
    if DEPTH.get().calls == CALLS_MAX {
        return None;
    }
    change(|depth| depth.calls += 1);
    let result = apply();
    change(|depth| depth.calls -= 1);
    Some(result)
}

/// Limits the number of expressions that this thread may evaluate. Further evaluations fault.
pub(crate) fn allow(work: u64) {
    change(|depth| depth.work = work);
}

/// The number of expressions that this thread may still evaluate.
pub(crate) fn allowed() -> u64 {
    DEPTH.get().work
}

/// Counts as the evaluation of this number of expressions.
pub(crate) fn spend(work: u64) {
    change(|depth| depth.work = depth.work.saturating_sub(work));
}

/// Whether the limit of this thread is reached.
pub(crate) fn is_spent() -> bool {
    DEPTH.get().work == 0
}

/// The innermost expression under evaluation outside the library.
pub(crate) fn entered() -> Option<Span> {
    DEPTH.get().entered
}

/// Applies a function at a place outside the library.
pub(crate) fn applied_at<T>(place: Span, apply: impl FnOnce() -> T) -> T {
    let outside = entered();
    change(|depth| depth.entered = Some(place));
    let result = apply();
    change(|depth| depth.entered = outside);
    result
}

/// One level of evaluation; ends when it is dropped.
pub(crate) struct Level {
    /// The previous value of [`entered`].
    outside: Option<Span>,
}

impl Level {
    /// Enters a level, if that is allowed.
    pub fn enter() -> Option<Self> {
        let depth = DEPTH.get();
        (depth.levels < LEVELS_MAX && depth.work > 0).then(|| {
            DEPTH.set(Depth { levels: depth.levels + 1, work: depth.work - 1, ..depth });
            Self { outside: depth.entered }
        })
    }

    /// Enters the level of an expression outside the library.
    pub fn at(place: Span) -> Option<Self> {
        let level = Self::enter()?;
        change(|depth| depth.entered = Some(place));
        Some(level)
    }
}

impl Drop for Level {
    fn drop(&mut self) {
        change(|depth| {
            depth.levels -= 1;
            depth.entered = self.outside;
        });
    }
}
