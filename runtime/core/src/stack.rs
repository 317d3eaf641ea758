//! Separate stacks for deep recursion.
//!
//! The system reserves address space for a whole stack, but provides memory only for the used part.
//! If there is no space for a large stack, several smaller ones are used, one after the other.
//!
//! Values are read, written, compared and dropped by recursion, so the size of the stack limits how
//! deep they may be nested. The usual stack of a thread is enough for a few hundred levels. The
//! command and generated programs run on an [`ample`] stack, which is enough for every value that a
//! specification builds.
//!
//! WebAssembly has no threads, so all code runs on the stack of the module. The limits are the
//! same, and a module whose stack is too small traps.

use std::cell::Cell;
use std::sync::OnceLock;
use std::thread;

#[cfg(test)]
mod tests;

/// The panic message if there is not even space for a small stack.
pub const NO_ROOM: &str =
    "not enough address space for another stack: allow more, as with `ulimit -v`";

/// The size of the largest stack, in bytes. Deeper recursion continues on another one.
const BYTES_MAX: usize = 1 << 28;

/// The size of the smallest stack, in bytes.
const BYTES_MIN: usize = 1 << 24;

/// The number of stacks of the largest size that must fit into the address space, besides the other
/// memory of the process.
const STACKS_MAX: usize = 16;

/// How many bytes a recursion may use on a stack that this module has not created, and whose size
/// is therefore unknown. Rust gives a thread 2 MiB, and the main thread has 1 MiB on Windows. This
/// budget holds about a thousand calls, which take as long as starting a thread.
const BORROWED_BYTES: usize = 256 << 10;

/// The address at which a stack counts as nearly full, because only a quarter of it is left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Floor(usize);

impl Floor {
    /// A placeholder for a limit that has not been determined yet.
    pub const UNKNOWN: Self = Self(0);

    /// Returns the limit of the current stack, for a recursion that begins at the caller's frame.
    pub(crate) fn of_current_stack() -> Self {
        match OWN.get() {
            Some(stack) => stack.floor(),
            None => Self(stack_pointer().saturating_sub(BORROWED_BYTES)),
        }
    }

    /// Returns whether the stack has grown past this limit. The caller must be running on the stack
    /// to which the limit belongs.
    #[inline]
    pub fn is_reached(self) -> bool {
        stack_pointer() < self.0
    }
}

/// Returns the approximate stack pointer of this thread. The stack grows downwards.
#[inline]
fn stack_pointer() -> usize {
    let mark = 0_u8;
    std::ptr::from_ref(&mark).addr()
}

thread_local! {
    static IS_AMPLE: Cell<bool> = const { Cell::new(false) };
    static OWN: Cell<Option<Stack>> = const { Cell::new(None) };
}

/// A stack that this module has created for a thread.
#[derive(Clone, Copy)]
struct Stack {
    /// The address at which the stack begins.
    top: usize,
    /// The size of the stack in bytes.
    bytes: usize,
}

impl Stack {
    /// The address at which the stack is three quarters full.
    fn floor(self) -> Floor {
        Floor(self.top.saturating_sub(self.bytes / 4 * 3))
    }

    /// Returns whether less than an eighth of the stack is used, so that a new stack would not hold
    /// much more.
    fn is_nearly_empty(self) -> bool {
        self.top.saturating_sub(stack_pointer()) < self.bytes / 8
    }
}

/// Runs `act` on a new stack of the largest size, an *ample* stack. If the system has no room for
/// that size, the stack is smaller and does not count as ample.
///
/// # Panics
/// As [`elsewhere`].
pub fn ample<T: Send>(act: impl FnOnce() -> T + Send) -> T {
    run_on_new_stack(|bytes| {
        IS_AMPLE.set(bytes == BYTES_MAX);
        act()
    })
}

/// Runs `act` on a large stack like [`ample`], but stays on the current stack if this module has
/// created it.
///
/// # Panics
/// As [`elsewhere`].
pub fn ample_once<T: Send>(act: impl FnOnce() -> T + Send) -> T {
    if OWN.get().is_some() { act() } else { ample(act) }
}

/// Selects the nesting limit for recursive code: returns `ample` if this thread runs on an ample
/// stack, and `usual` otherwise.
pub fn limit(usual: u32, ample: u32) -> u32 {
    if IS_AMPLE.get() { ample } else { usual }
}

/// Runs `act` on a nearly empty stack, and passes it the address at which that stack is nearly
/// full, so that it can move on to another stack in time. Creating a stack takes longer than most
/// evaluations, so the caller's stack is reused if it is nearly empty.
///
/// # Panics
/// With [`NO_ROOM`] if there is no space for a stack, or if the function panics.
pub fn elsewhere<T: Send>(act: impl FnOnce(Floor) -> T + Send) -> T {
    match OWN.get().filter(|stack| stack.is_nearly_empty()) {
        Some(stack) => act(stack.floor()),
        None => run_on_new_stack(|bytes| act(Stack { top: stack_pointer(), bytes }.floor())),
    }
}

/// Returns the size in bytes of the largest stack to create. If the user limits the address space
/// of the process, the first stacks must leave room for later ones.
fn max_stack_bytes() -> usize {
    static BYTES: OnceLock<usize> = OnceLock::new();
    *BYTES.get_or_init(|| {
        // Other systems have no such file, and no such limit that matters.
        let limits = std::fs::read_to_string("/proc/self/limits").unwrap_or_default();
        stack_bytes_for_limit(parse_address_space_limit(&limits))
    })
}

/// Parses `limits`, the content of `/proc/self/limits`, and returns the limit on the address space
/// in bytes, if any. Thread stacks also count towards the data limit, so the smaller of the two is
/// returned.
fn parse_address_space_limit(limits: &str) -> Option<usize> {
    let limit = |name| {
        let line = limits.lines().find_map(|line| line.strip_prefix(name))?;
        line.split_whitespace().next()?.parse().ok()
    };
    ["Max address space", "Max data size"].into_iter().filter_map(limit).min()
}

/// Returns the largest stack size of which `STACKS_MAX` stacks fit into the address-space `limit`,
/// but at least `BYTES_MIN`.
fn stack_bytes_for_limit(limit: Option<usize>) -> usize {
    let mut bytes = BYTES_MAX;
    while bytes > BYTES_MIN && limit.is_some_and(|limit| bytes > limit / STACKS_MAX) {
        bytes /= 2;
    }
    bytes
}

/// Runs `act` on a new stack, and passes it the size of that stack in bytes.
fn run_on_new_stack<T: Send>(act: impl FnOnce(usize) -> T + Send) -> T {
    if cfg!(target_family = "wasm") {
        return act(BYTES_MAX);
    }
    let mut act = Some(act);
    let mut result = None;
    run_on_new_thread(&mut |bytes| result = act.take().map(|act| act(bytes)));
    result.expect("the thread has called the function")
}

/// Calls `act` once, on a new thread with the largest stack that fits. It is not generic, because
/// generated modules have many callers, and each would otherwise compile the thread-spawning code
/// again.
fn run_on_new_thread(act: &mut (dyn FnMut(usize) + Send)) {
    let mut bytes = max_stack_bytes();
    while bytes >= BYTES_MIN {
        let ended = thread::scope(|scope| {
            let thread = thread::Builder::new().name("main".to_owned()).stack_size(bytes);
            let thread = thread.spawn_scoped(scope, || {
                OWN.set(Some(Stack { top: stack_pointer(), bytes }));
                act(bytes);
            });
            thread.map(|thread| thread.join())
        });
        if let Ok(ended) = ended {
            return ended.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        }
        bytes /= 2;
    }
    std::panic::panic_any(NO_ROOM)
}
