//! The readiness probe: a member performs a read periodically, and is ready while these reads
//! succeed.
//!
//! A read depends on everything that other calls depend on: the node with its disk, the audit, a
//! leader, a majority, and a state machine that keeps up. So the probe also detects problems that
//! no component reports, such as a link that works in only one direction.

use std::sync::{Arc, Weak};
use std::time::Duration;

use evc_net::{Counters, Unready};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

use crate::base::calls::PendingRead;
use crate::driver::Call;
use crate::handle::Handle;

/// Performs reads periodically until `member` has stopped. Marks it as stalled in `counters` while
/// a read fails or takes longer than `stall_timeout`.
pub(crate) async fn probe_readiness(
    member: Weak<Handle>,
    counters: Arc<Counters>,
    stall_timeout: Duration,
) {
    while let Some(mut answer) = start_probe_read(&member) {
        let in_time = timeout(stall_timeout, &mut answer).await;
        counters.readiness().set(Unready::Stalled, in_time != Ok(Ok(true)));
        if in_time.is_ok() {
            sleep(stall_timeout / 2).await;
        } else {
            // A late answer does not make the member ready; it only means that the next read is
            // worth trying.
            drop(answer.await);
        }
    }
}

/// Starts a read, and returns a channel that reports whether it succeeded. Returns `None` if the
/// member no longer accepts calls.
fn start_probe_read(member: &Weak<Handle>) -> Option<oneshot::Receiver<bool>> {
    let member = member.upgrade()?;
    let (sender, answer) = oneshot::channel();
    let read = PendingRead {
        permit: member.limits.exempt_permit(),
        // The probe may have ended.
        read: Box::new(move |machine, _| _ = sender.send(machine.is_ok())),
    };
    member.send_to_driver(Call::Read(read)).ok()?;
    Some(answer)
}
