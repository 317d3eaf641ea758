//! Provides stacks that are large enough for the most deeply nested source that the compiler
//! accepts.

use std::thread;

/// The panic message for a stack that cannot be allocated.
pub const NO_ROOM: &str =
    "not enough address space for another stack: allow more, as with `ulimit -v`";

/// Calls `act` on a new stack of `most` bytes, and passes it the actual size. If that much cannot
/// be allocated, the stack is smaller, but has at least `least` bytes. The operating system commits
/// memory only for the part that is used. WebAssembly has no threads, so there `act` runs on the
/// current stack.
///
/// # Panics
/// With [`NO_ROOM`] if there is no room for `least` bytes. Also if `act` panics.
pub fn within<T: Send>(most: usize, least: usize, act: impl FnOnce(usize) -> T + Send) -> T {
    if cfg!(target_family = "wasm") {
        return act(most);
    }
    let mut act = Some(act);
    let mut bytes = most;
    while bytes >= least {
        let done = thread::scope(|scope| {
            let thread = thread::Builder::new().stack_size(bytes);
            let thread = thread.spawn_scoped(scope, || act.take().map(|act| act(bytes)));
            thread.ok()?.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        if let Some(done) = done {
            return done;
        }
        bytes /= 2;
    }
    panic_out_of_stack()
}

/// Panics to report that a computation needs more stack than can be allocated.
///
/// # Panics
/// Always, with [`NO_ROOM`].
pub fn panic_out_of_stack() -> ! {
    std::panic::panic_any(NO_ROOM)
}
