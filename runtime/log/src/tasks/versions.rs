//! The agreement on a command version. A leader that supports a newer version than the agreed
//! version queries all members for their versions, and writes the lowest into the log.
//!
//! An answer can be outdated when that item is applied, because the operator has gone back to an
//! older program in between. That member then stops at the item, before any command that needs it.

use std::collections::BTreeSet;
use std::io;
use std::sync::Weak;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::sync::{oneshot, watch};
use tokio::time::{sleep, timeout};
use tracing::debug;

use crate::base::calls::Waiter;
use crate::base::item::Item;
use crate::driver::Call;
use crate::driver::proposals::Proposal;
use crate::handle::Handle;
use crate::protocol::status::Status;
use crate::transfer::fetch::Peers;

/// The pause between two attempts, and the time that each member has for its answer.
const INTERVAL: Duration = Duration::from_secs(1);
const ANSWER_TIME_MAX: Duration = Duration::from_secs(5);

/// The state of the task that negotiates the command version.
pub(crate) struct Negotiation {
    /// The newest command version that this member supports.
    pub own: u32,
    pub status: watch::Receiver<Status>,
    pub peers: Peers,
    pub member: Weak<Handle>,
}

impl Negotiation {
    /// Raises the agreed command version whenever this member leads and all members support a newer
    /// version. Runs until the member has stopped.
    pub async fn run(mut self) {
        let own = self.own;
        let is_due = |status: &Status| status.is_leader() && status.command_version < own;
        while let Ok(status) = self.status.wait_for(is_due).await.map(|status| status.clone()) {
            match self.highest_common_version(&status).await {
                Ok(lowest) if lowest > status.command_version => {
                    let Some(member) = self.member.upgrade() else { return };
                    // The item has no reply. If it is lost, the next attempt repeats it.
                    let waiter = Waiter {
                        permit: member.limits.exempt_permit(),
                        reply: oneshot::channel().0,
                    };
                    let item = Item::Version(lowest).to_bytes();
                    drop(member.send_to_driver(Call::Propose(Proposal {
                        item,
                        version: 0,
                        waiter,
                    })));
                }
                Ok(_) => {}
                // A member is down.
                Err(error) => debug!("{}: lacks the version of a member: {error}", status.name),
            }
            sleep(INTERVAL).await;
        }
    }

    /// Queries all members, and returns the newest command version that they all support. This
    /// includes a member whose addition a new leader has yet to commit.
    async fn highest_common_version(&self, status: &Status) -> io::Result<u32> {
        let mut lowest = self.own;
        let mut members: BTreeSet<_> = status.members.iter().map(|it| Loc::new(&it.name)).collect();
        members.extend(&status.newest_roster);
        for member in members.into_iter().filter(|member| member.name() != status.name) {
            let client = self.peers.client(member);
            let client = client.ok_or(io::ErrorKind::AddrNotAvailable)?;
            lowest = lowest.min(timeout(ANSWER_TIME_MAX, client.request_command_version()).await??);
        }
        Ok(lowest)
    }
}
