//! Stacks that hold whatever the compiler accepts, however deep that nests.

use std::thread;

/// The panic message if there is no room for a stack.
pub const NO_ROOM: &str =
    "not enough address space for another stack: allow more, as with `ulimit -v`";

/// Does something on a stack of its own that has `most` bytes, or less if there is no room for
/// that, but never less than `least`. It is told how many it has. The system provides only what is
/// used of them.
///
/// # Panics
/// With [`NO_ROOM`] if there is none, or if what it does panics.
pub fn within<T: Send>(most: usize, least: usize, act: impl FnOnce(usize) -> T + Send) -> T {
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

/// Ends what needs more stack than there is room for.
///
/// # Panics
/// Always, with [`NO_ROOM`].
pub fn no_room() -> ! {
    std::panic::panic_any(NO_ROOM)
}
