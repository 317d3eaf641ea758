//! Messages whose signatures a node verifies only if they have an effect.
//!
//! Where three of four votes are enough, the last one changes nothing, and to verify it would take
//! longer than to handle it. So a copy of the process handles a message with a few signatures. If
//! the copy is then as before and sends nothing, the signatures do not matter. Otherwise the node
//! verifies them, and takes over the copy. If to copy a process takes longer than a signature, the
//! node verifies all for a while.
//!
//! To verify several signatures together takes less time for each. So a busy node that has to
//! verify one also verifies those of messages that wait.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use evc_runtime::{Effects, Fault, Process};
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::signing::values::Claim;
use crate::signing::{SignatureError, Signers};

/// How long it may take to copy a process.
const COPY_TIME_MAX: Duration = Duration::from_micros(10);

/// For how many messages a process is not copied if that took longer.
const PAUSE: u32 = 1000;

/// Copies a process, unless that takes too long.
#[derive(Default)]
pub(crate) struct ProcessCopier {
    /// For how many messages it does not.
    pub pause: u32,
}

impl ProcessCopier {
    fn copy<P: Process>(&mut self, process: &P) -> Option<P> {
        if self.pause > 0 {
            self.pause -= 1;
            return None;
        }
        let start = Instant::now();
        let copy = process.clone();
        if start.elapsed() > COPY_TIME_MAX {
            self.pause = PAUSE;
        }
        Some(copy)
    }
}

/// A connection, as far as the node has to tell it about the messages that it brought.
#[derive(Default)]
pub(crate) struct ConnectionState {
    /// How many messages with signatures to verify the node has not handled.
    waiting: AtomicUsize,
    /// Why the node has refused one.
    refused: OnceLock<SignatureError>,
    /// Notifies the connection of that.
    refusal: Notify,
    /// Notifies the connection that no such message waits.
    done: Notify,
}

impl ConnectionState {
    /// The signatures that the node still has to verify for a message, perhaps none. The node
    /// ignores the message if it has refused one before it.
    pub fn unverified(self: &Arc<Self>, claims: Vec<Claim>) -> Unverified {
        if !claims.is_empty() {
            self.waiting.fetch_add(1, Ordering::Relaxed);
        }
        Unverified { claims, origin: Arc::clone(self) }
    }

    /// Waits until the node has refused a message.
    pub async fn refusal(&self) -> SignatureError {
        loop {
            if let Some(error) = self.refused.get() {
                return *error;
            }
            self.refusal.notified().await;
        }
    }

    /// Waits until the node has handled all messages with signatures to verify.
    ///
    /// # Errors
    /// If it has refused one.
    pub async fn handled(&self) -> Result<(), SignatureError> {
        loop {
            // Before the check, so that no notification is missed.
            let done = self.done.notified();
            if self.waiting.load(Ordering::Acquire) == 0 {
                return self.refused.get().map_or(Ok(()), |error| Err(*error));
            }
            done.await;
        }
    }
}

/// The signatures of a message that remain to be verified.
pub(crate) struct Unverified {
    claims: Vec<Claim>,
    origin: Arc<ConnectionState>,
}

impl Unverified {
    /// Whether the node has refused an earlier message of the same connection.
    pub fn is_refused(&self) -> bool {
        self.origin.refused.get().is_some()
    }

    /// The signatures to verify.
    pub fn claims(&self) -> &[Claim] {
        &self.claims
    }

    /// Lets a process handle the message. `None` if the node refuses the message, which has then no
    /// effect. If it verifies signatures, it also takes some `ahead`, of messages that wait.
    pub fn step<'c, P: Process>(
        &'c self,
        signers: &Signers,
        ahead: impl Iterator<Item = &'c Claim>,
        copier: &mut ProcessCopier,
        process: &mut P,
        msg: P::Msg,
        fx: &mut Effects<P::Msg>,
    ) -> Option<Result<(), Fault>> {
        if signers.know(&self.claims) {
            return Some(process.step(msg, fx));
        }
        let Some(mut next) = copier.copy(process) else {
            return self.verify(signers, ahead).then(|| process.step(msg, fx));
        };
        let stepped = next.step(msg, fx);
        if stepped.is_ok() && fx.sends().is_empty() && next == *process {
            return Some(Ok(()));
        }
        if !self.verify(signers, ahead) {
            fx.clear();
            return None;
        }
        if stepped.is_ok() {
            *process = next;
        }
        Some(stepped)
    }

    /// Verifies the signatures. If one is invalid, tells the connection.
    fn verify<'c>(&'c self, signers: &Signers, ahead: impl Iterator<Item = &'c Claim>) -> bool {
        signers.verify_ahead(self.claims.iter().chain(ahead));
        let Err(error) = signers.verify_here(&self.claims) else { return true };
        // There is no earlier one: after that, no message of this connection is handled.
        self.origin.refused.get_or_init(|| error);
        self.origin.refusal.notify_one();
        false
    }
}

impl Drop for Unverified {
    fn drop(&mut self) {
        let is_waited_for = !self.claims.is_empty();
        if is_waited_for && self.origin.waiting.fetch_sub(1, Ordering::Release) == 1 {
            self.origin.done.notify_waiters();
        }
    }
}
