//! Stacks that are large enough for any text that the compiler accepts, however deeply nested.

use std::thread;

/// The panic message if there is no room for a stack.
pub const NO_ROOM: &str =
    "not enough address space for another stack: allow more, as with `ulimit -v`";

/// Calls `act` on a new stack of `most` bytes. If there is no room for that, the stack is smaller,
/// but has at least `least` bytes. `act` receives the size. The system provides memory only for the
/// part that is used. WebAssembly has no threads, and calls `act` on the stack of the module.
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
    no_room()
}

/// Ends a computation that needs more stack than there is room for.
///
/// # Panics
/// Always, with [`NO_ROOM`].
pub fn no_room() -> ! {
    std::panic::panic_any(NO_ROOM)
}
