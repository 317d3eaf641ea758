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

/// The size of the smallest one.
const BYTES_MIN: usize = 1 << 24;

/// How many stacks of the largest size must fit at once, beside the other memory of the process.
const STACKS_MAX: usize = 16;

/// How many bytes a recursion may use of a stack that this module has not made, and whose size is
/// thus unknown. Rust gives a thread 2 MiB, and the main thread has 1 MiB on Windows. These bytes
/// hold about a thousand calls, which take as long as the start of a thread.
const BORROWED_BYTES: usize = 256 << 10;

/// The limit at which a stack counts as nearly full: a quarter of it is left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Floor(usize);

impl Floor {
    /// An unknown position.
    pub const UNKNOWN: Self = Self(0);

    /// The limit for a recursion that begins here.
    pub(crate) fn of_this_stack() -> Self {
        match OWN.get() {
            Some(stack) => stack.floor(),
            None => Self(here().saturating_sub(BORROWED_BYTES)),
        }
    }

    /// Whether the caller, running on the stack of this limit, has passed the limit.
    #[inline]
    pub fn is_reached(self) -> bool {
        here() < self.0
    }
}

/// The current end of this thread's stack, which grows downwards.
#[inline]
fn here() -> usize {
    let mark = 0_u8;
    std::ptr::from_ref(&mark).addr()
}

thread_local! {
    static IS_AMPLE: Cell<bool> = const { Cell::new(false) };
    static OWN: Cell<Option<Stack>> = const { Cell::new(None) };
}

/// A stack that this module has made for a thread.
#[derive(Clone, Copy)]
struct Stack {
    /// The address at which it begins.
    top: usize,
    /// Its size.
    bytes: usize,
}

impl Stack {
    /// The address at which the stack is three quarters full.
    fn floor(self) -> Floor {
        Floor(self.top.saturating_sub(self.bytes / 4 * 3))
    }

    /// Whether so little of it is used that a new one would not hold much more.
    fn is_nearly_empty(self) -> bool {
        self.top.saturating_sub(here()) < self.bytes / 8
    }
}

/// Runs a function on a stack of the largest size. If the system has no room for that size, the
/// stack is smaller and does not count as ample.
///
/// # Panics
/// As [`elsewhere`].
pub fn ample<T: Send>(act: impl FnOnce() -> T + Send) -> T {
    sized(|bytes| {
        IS_AMPLE.set(bytes == BYTES_MAX);
        act()
    })
}

/// Like [`ample`], but stays on the caller's stack if this module has made it.
///
/// # Panics
/// As [`elsewhere`].
pub fn ample_once<T: Send>(act: impl FnOnce() -> T + Send) -> T {
    if OWN.get().is_some() { act() } else { ample(act) }
}

/// The nesting limit for recursive code: `usual` on the stack that a thread usually has, and
/// `ample` on an ample stack.
pub fn limit(usual: u32, ample: u32) -> u32 {
    if IS_AMPLE.get() { ample } else { usual }
}

/// Runs a function on a nearly empty stack, and passes it the address at which that stack is nearly
/// full. The function can then continue on another stack. Creating a stack takes longer than most
/// evaluations, so the caller's stack is reused if it is nearly empty.
///
/// # Panics
/// With [`NO_ROOM`] if there is no space for a stack, or if the function panics.
pub fn elsewhere<T: Send>(act: impl FnOnce(Floor) -> T + Send) -> T {
    match OWN.get().filter(|stack| stack.is_nearly_empty()) {
        Some(stack) => act(stack.floor()),
        None => sized(|bytes| act(Stack { top: here(), bytes }.floor())),
    }
}

/// The size of the largest stack. If the user limits the address space of the process, the first
/// stacks must leave room for later ones.
fn largest() -> usize {
    static BYTES: OnceLock<usize> = OnceLock::new();
    *BYTES.get_or_init(|| {
        // Other systems have no such file, and no such limit that matters.
        let limits = std::fs::read_to_string("/proc/self/limits").unwrap_or_default();
        within(limited(&limits))
    })
}

/// The limit of the address space in bytes, if `limits` names one. The stacks of threads also count
/// towards the limit of data.
fn limited(limits: &str) -> Option<usize> {
    let limit = |name| {
        let line = limits.lines().find_map(|line| line.strip_prefix(name))?;
        line.split_whitespace().next()?.parse().ok()
    };
    ["Max address space", "Max data size"].into_iter().filter_map(limit).min()
}

/// The size of the largest stack within that limit.
fn within(limit: Option<usize>) -> usize {
    let mut bytes = BYTES_MAX;
    while bytes > BYTES_MIN && limit.is_some_and(|limit| bytes > limit / STACKS_MAX) {
        bytes /= 2;
    }
    bytes
}

/// Runs a function on a new stack, and passes it the size of that stack in bytes.
fn sized<T: Send>(act: impl FnOnce(usize) -> T + Send) -> T {
    if cfg!(target_family = "wasm") {
        return act(BYTES_MAX);
    }
    let mut act = Some(act);
    let mut result = None;
    on_new_thread(&mut |bytes| result = act.take().map(|act| act(bytes)));
    result.expect("the thread has called the function")
}

/// Calls a function once, on a thread with the largest stack that fits. It is not generic, because
/// generated modules have many callers, and each one would compile the start of a thread again.
fn on_new_thread(act: &mut (dyn FnMut(usize) + Send)) {
    let mut bytes = largest();
    while bytes >= BYTES_MIN {
        let ended = thread::scope(|scope| {
            let thread = thread::Builder::new().name("main".to_owned()).stack_size(bytes);
            let thread = thread.spawn_scoped(scope, || {
                OWN.set(Some(Stack { top: here(), bytes }));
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
