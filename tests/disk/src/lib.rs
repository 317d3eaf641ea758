//! The simulated disk behind [`evc_store::fs`].
//!
//! The simulation of `evc-log` gives [`Disks`] its own [`Environment`]. The tests of the store and
//! of the archive use a single [`Machine`].

mod content;
mod disk;
mod environment;
mod machine;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use disk::{Disk, Disks};
pub use environment::Environment;
pub use machine::{FOLDER, Machine, path};

/// Takes a lock, also after a failed test has panicked with it.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
