//! Helpers that run blocking or deeply recursive work on another thread, or retry a write.

use evc_net::host;
use evc_runtime::stack;
use evc_store::fs;
use tokio::runtime::Handle;
use tokio::time::sleep;

use crate::base::error::Failure;

/// Runs the blocking `work` on a separate thread. A panic becomes `Failure::Panicked`.
pub(crate) async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    host::blocking(work).await.ok_or(Failure::Panicked)?
}

/// Calls `write`, which writes a whole file, and retries it for as long as it fails because too
/// many files are open.
pub(crate) async fn retry_during_shortage(
    write: impl Fn() -> Result<(), Failure>,
) -> Result<(), Failure> {
    loop {
        match write() {
            Err(failure) if failure.is_file_shortage() => sleep(host::SHORTAGE_PAUSE).await,
            written => return written,
        }
    }
}

/// Runs `work`, which calls the user's code, on a stack of 256 MiB, and blocks. Versions up to
/// 0.1.1 stored any command that the proposer could decode on its own stack, so a member needs a
/// much larger stack.
pub(crate) fn run_on_large_stack<T: Send>(work: impl FnOnce() -> T + Send) -> T {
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
