//! The calls that a member makes to its replicated log.

use evc_log::{CallError, Log, Status};

use super::machine::{Machine, Script};
use crate::order::Replies;

/// A replicated log of scripts. A server has a `Log<Machine>`. The simulation has a log whose state
/// machine contains a [`Machine`].
pub trait ScriptLog {
    /// Replicates `script` and returns its replies, like [`Log::propose`].
    fn propose(
        &self,
        script: Script,
    ) -> impl Future<Output = Result<Option<Replies>, CallError>> + Send;

    /// Runs `read` on the state machine as a linearizable read, like [`Log::read`].
    fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Machine) -> T + Send + 'static,
    ) -> impl Future<Output = Result<T, CallError>> + Send;

    /// Returns the member's view of its cluster, like [`Log::status`].
    fn status(&self) -> Status;
}

impl ScriptLog for Log<Machine> {
    async fn propose(&self, script: Script) -> Result<Option<Replies>, CallError> {
        Log::propose(self, script).await
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Machine) -> T + Send + 'static,
    ) -> Result<T, CallError> {
        Log::read(self, read).await
    }

    fn status(&self) -> Status {
        Log::status(self)
    }
}
