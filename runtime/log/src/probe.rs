//! The readiness probe: a member reads from time to time, and is ready while that succeeds.
//!
//! A read needs all that other calls need: the node with its disk, the audit, a leader, a majority,
//! and a state machine that keeps up. So the probe also notices causes that no part reports, such
//! as a link that works in only one direction.

use std::sync::{Arc, Weak};
use std::time::Duration;

use evc_net::{Counters, Unready};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

use crate::calls::PendingRead;
use crate::driver::Call;
use crate::handle::Handle;

/// Reads until the member has stopped. The member is stalled if a read fails, or takes longer than
/// `stall_timeout`.
pub(crate) async fn run(member: Weak<Handle>, counters: Arc<Counters>, stall_timeout: Duration) {
    while let Some(mut answer) = read(&member) {
        let in_time = timeout(stall_timeout, &mut answer).await;
        counters.readiness().set(Unready::Stalled, in_time != Ok(Ok(true)));
        if in_time.is_ok() {
            sleep(stall_timeout / 2).await;
        } else {
            // A late answer says only that the next read is worth a try.
            drop(answer.await);
        }
    }
}

/// Begins a read, and returns the channel that tells whether it has succeeded. `None` if the member
/// takes no more calls.
fn read(member: &Weak<Handle>) -> Option<oneshot::Receiver<bool>> {
    let member = member.upgrade()?;
    let (sender, answer) = oneshot::channel();
    let read = PendingRead {
        permit: member.limits.exempt(),
        // The probe may have ended.
        read: Box::new(move |machine, _| _ = sender.send(machine.is_ok())),
    };
    member.call(Call::Read(read)).ok()?;
    Some(answer)
}
