//! Messages whose signatures a node verifies only if they have an effect.
//!
//! Where three of four votes are enough, the last one changes nothing, and verifying it would take
//! longer than handling it. So if a message has only a few signatures, a copy of the process
//! handles it first. If the copy is unchanged and sends nothing, the signatures do not matter.
//! Otherwise the node verifies them, and replaces the process by the copy. If copying the process
//! takes longer than verifying a signature, the node verifies all signatures for a while.
//!
//! Verifying several signatures together takes less time for each. So when a busy node has to
//! verify a signature, it also verifies the signatures of waiting messages.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use evc_runtime::{Effects, Fault, Process};
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::signing::values::ValueSignature;
use crate::signing::{SignatureError, Verifier};

/// How long it may take to copy a process.
const COPY_TIME_MAX: Duration = Duration::from_micros(10);

/// The number of messages for which copying is skipped after a copy took too long.
const PAUSE: u32 = 1000;

/// Copies a process, unless that takes too long.
#[derive(Default)]
pub(crate) struct ProcessCopier {
    /// The remaining number of messages for which copying is skipped.
    pub pause: u32,
}

impl ProcessCopier {
    /// Clones `process`, unless copying is paused because a recent copy was too slow.
    fn try_copy<P: Process>(&mut self, process: &P) -> Option<P> {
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

/// The shared state through which a node reports to a connection whether the connection's messages
/// passed signature verification.
#[derive(Default)]
pub(crate) struct ConnectionState {
    /// The number of unhandled messages that have signatures to verify.
    waiting: AtomicUsize,
    /// The reason why the node has rejected a message.
    refused: OnceLock<SignatureError>,
    /// Notifies the connection that a message was rejected.
    refusal: Notify,
    /// Notifies the connection that no message with unverified signatures is waiting.
    done: Notify,
}

impl ConnectionState {
    /// Registers the `signatures` of a message, perhaps none, for later verification by the node.
    /// The node ignores the message if it has rejected an earlier message of this connection.
    pub fn defer_verification(self: &Arc<Self>, signatures: Vec<ValueSignature>) -> Unverified {
        if !signatures.is_empty() {
            self.waiting.fetch_add(1, Ordering::Relaxed);
        }
        Unverified { signatures, origin: Arc::clone(self) }
    }

    /// Waits until the node has rejected a message, and returns the reason.
    pub async fn wait_for_rejection(&self) -> SignatureError {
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
    /// If the node has rejected one of them.
    pub async fn wait_until_handled(&self) -> Result<(), SignatureError> {
        loop {
            // Register before the check, so that no notification is missed.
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
    signatures: Vec<ValueSignature>,
    origin: Arc<ConnectionState>,
}

impl Unverified {
    /// Returns whether the node has rejected an earlier message of the same connection.
    pub fn is_refused(&self) -> bool {
        self.origin.refused.get().is_some()
    }

    /// The signatures to verify.
    pub fn signatures(&self) -> &[ValueSignature] {
        &self.signatures
    }

    /// Steps `process` with `msg`, and verifies the signatures unless the message has no effect.
    /// Returns `None`, with no effect, if a signature is invalid. Some signatures from `ahead`,
    /// which belong to waiting messages, are verified in the same batch.
    pub fn step_and_verify<'c, P: Process>(
        &'c self,
        verifier: &Verifier,
        ahead: impl Iterator<Item = &'c ValueSignature>,
        copier: &mut ProcessCopier,
        process: &mut P,
        msg: P::Msg,
        fx: &mut Effects<P::Msg>,
    ) -> Option<Result<(), Fault>> {
        if verifier.are_cached(&self.signatures) {
            return Some(process.step(msg, fx));
        }
        let Some(mut next) = copier.try_copy(process) else {
            return self.verify(verifier, ahead).then(|| process.step(msg, fx));
        };
        let stepped = next.step(msg, fx);
        if stepped.is_ok() && fx.sends().is_empty() && next == *process {
            return Some(Ok(()));
        }
        if !self.verify(verifier, ahead) {
            fx.clear();
            return None;
        }
        if stepped.is_ok() {
            *process = next;
        }
        Some(stepped)
    }

    /// Verifies the signatures together with some from `ahead`, and returns whether this message's
    /// are valid. If not, notifies the connection.
    fn verify<'c>(
        &'c self,
        verifier: &Verifier,
        ahead: impl Iterator<Item = &'c ValueSignature>,
    ) -> bool {
        verifier.verify_ahead(self.signatures.iter().chain(ahead));
        let Err(error) = verifier.verify_on_this_thread(&self.signatures) else { return true };
        // No earlier error is set, because no message of a connection is handled after a rejection.
        self.origin.refused.get_or_init(|| error);
        self.origin.refusal.notify_one();
        false
    }
}

impl Drop for Unverified {
    fn drop(&mut self) {
        let is_waited_for = !self.signatures.is_empty();
        if is_waited_for && self.origin.waiting.fetch_sub(1, Ordering::Release) == 1 {
            self.origin.done.notify_waiters();
        }
    }
}
