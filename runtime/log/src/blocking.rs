//! Work that needs another thread, because it blocks or recurses deeply, or another attempt.

use evc_net::host;
use evc_runtime::stack;
use evc_store::fs;
use tokio::runtime::Handle;
use tokio::time::sleep;

use crate::error::Failure;

/// Does work that blocks on a thread of its own.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    host::blocking(work).await.ok_or(Failure::Panicked)?
}

/// Repeats a task's write of a whole file while the program has too many open files.
pub(crate) async fn outlast_shortage(
    write: impl Fn() -> Result<(), Failure>,
) -> Result<(), Failure> {
    loop {
        match write() {
            Err(failure) if failure.is_shortage() => sleep(host::SHORTAGE_PAUSE).await,
            written => return written,
        }
    }
}

/// Runs the user's code on a stack of 256 MiB, and blocks. Versions up to 0.1.1 have stored any
/// command that the stack of its proposer could decode, so a member needs a much larger stack.
pub(crate) fn on_ample_stack<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    // The new thread would not belong to the simulation.
    if fs::is_simulated() {
        return work();
    }
    let runtime = Handle::try_current();
    stack::ample_once(|| {
        let _context = runtime.as_ref().map(Handle::enter);
        work()
    })
}
