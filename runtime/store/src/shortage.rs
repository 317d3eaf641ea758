//! Waits for a free file descriptor when the program has too many open files.
//!
//! The clients of a program can use up its open files. A thread that writes a data folder cannot
//! give up in the middle of a change, so it repeats the one step that needs a descriptor. On other
//! threads that step fails, and with it only one call.

use std::cell::RefCell;
use std::io;
use std::rc::Rc;

use crate::cause::Cause;

/// A callback that pauses after a failed attempt. It receives the error and the number of earlier
/// attempts, and returns whether to try again.
pub type Pause = Rc<dyn Fn(&io::Error, u64) -> bool>;

thread_local! {
    static PAUSE: RefCell<Option<Pause>> = const { RefCell::new(None) };
}

/// A guard: while it lives, the operations of [`fs`](crate::fs) on this thread wait for a
/// descriptor.
#[must_use = "the thread waits only while the guard lives"]
pub struct Patience {
    outer: Option<Pause>,
}

impl Patience {
    /// Installs `pause` for this thread, until the guard is dropped.
    pub fn new(pause: Pause) -> Self {
        Self { outer: PAUSE.replace(Some(pause)) }
    }
}

impl Drop for Patience {
    fn drop(&mut self) {
        PAUSE.set(self.outer.take());
    }
}

/// Runs `operation`, and repeats it while it fails for lack of a file descriptor and this thread
/// has [`Patience`].
pub fn retry<T>(mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    let mut attempts = 0;
    loop {
        let waits = |error: &io::Error| {
            PAUSE.with_borrow(Clone::clone).is_some_and(|it| it(error, attempts))
        };
        match operation() {
            Err(error) if Cause::of(&error) == Cause::Shortage && waits(&error) => attempts += 1,
            result => return result,
        }
    }
}
