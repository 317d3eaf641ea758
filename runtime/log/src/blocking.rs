//! Work on files, which must not block the runtime.

use evc_net::host;

use crate::error::Failure;

/// Does work that blocks on a thread of its own.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    host::blocking(work).await.ok_or(Failure::Panicked)?
}
