//! Membership changes and leadership transfers. A member repeats each request until its status
//! shows the result.

use std::io;
use std::time::Duration;

use evc_net::{Directory, DirectoryError};
use evc_runtime::Loc;
use tokio::time::{Instant, sleep};

use crate::applier::erased::{BoxFuture, box_future};
use crate::base::error::{CallError, ChangeError, Failure};
use crate::base::settings::STOP_WAIT_MAX;
use crate::driver::Call;
use crate::handle::Handle;
use crate::protocol::hosts::members_on;
use crate::protocol::status::{Member, Status};
use crate::raft::Change;

/// How often a member resends a membership change that has not taken effect.
const REPEAT_AFTER: Duration = Duration::from_millis(50);

/// How long a leader that stops or steps down waits for its successor to take over.
pub(crate) const HANDOVER_TIME_MAX: Duration = Duration::from_millis(500);

fn no_member_error(status: &Status, name: &str) -> ChangeError {
    let members = status.members.iter().map(|member| member.name.clone()).collect();
    ChangeError::NoMember { name: name.to_owned(), members }
}

/// Returns the member whose full name is `name`, or else the only member on the host `name`.
fn resolve_member<'s>(status: &'s Status, name: &str) -> Result<&'s Member, ChangeError> {
    match (status.member(name), &members_on(status, name)[..]) {
        (Some(member), _) | (None, &[member]) => Ok(member),
        (None, _) => Err(no_member_error(status, name)),
    }
}

/// Answers the removal of a name that no member has. Only the repetition of a removal succeeds, and
/// only if the caller cannot have meant another member.
fn check_already_removed(status: &Status, name: &str) -> Result<(), ChangeError> {
    let is_retired = status.retired.iter().any(|retired| retired == name);
    match &members_on(status, name)[..] {
        [] if is_retired => Ok(()),
        [] => Err(no_member_error(status, name)),
        successors => Err(ChangeError::FullNameNeeded {
            host: name.to_owned(),
            members: successors.iter().map(|member| member.name.clone()).collect(),
            is_founder_removed: is_retired,
        }),
    }
}

impl Handle {
    /// Adds the server `name` at `address` to the cluster, and returns its full name once it is a
    /// voter.
    pub fn add_member<'a>(
        &'a self,
        name: &'a str,
        address: &'a str,
    ) -> BoxFuture<'a, Result<String, ChangeError>> {
        box_future(async move {
            let _open = self.limits.begin_long_call();
            let deadline = Instant::now() + self.limits.timeout;
            let peer = Directory::check(name, address)?;
            // The read confirms that this server is a member. Only members know the cluster ID.
            self.read(|_| ()).await?;
            let cluster = self.poll_cluster_id(deadline).await?;
            let client = self.peers.client_at(peer, address.to_owned());
            let unreachable = |error: io::Error| ChangeError::Unreachable {
                name: name.to_owned(),
                address: address.to_owned(),
                reason: error.to_string(),
            };
            // The cluster may be about to agree on this member's version, so it is not enough to
            // require the agreed version.
            let required = self.server.command_version;
            if client.request_command_version().await.map_err(unreachable)? < required {
                return Err(ChangeError::Outdated { name: name.to_owned(), required });
            }
            let name = client.assign_cluster(cluster).await.map_err(unreachable)?;
            let loc = Directory::check(&name, address)?;
            if self.status().retired.contains(&name) {
                return Err(DirectoryError::Retired(loc).into());
            }
            let is_added = |member: &Member| member.roster_address == address;
            let votes =
                |status: &Status| status.member(&name).is_some_and(|it| is_added(it) && it.votes);
            match self
                .repeat_change_until(Change::Join((loc, address.to_owned())), deadline, votes)
                .await
            {
                Err(ChangeError::Unknown) if self.status().member(&name).is_some_and(is_added) => {
                    Err(ChangeError::CatchingUp(name))
                }
                changed => changed.map(|()| name),
            }
        })
    }

    /// Removes the member whose full name is `name`. Succeeds at once if it is already removed.
    pub fn remove_member<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), ChangeError>> {
        box_future(async move {
            let _open = self.limits.begin_long_call();
            let deadline = Instant::now() + self.limits.timeout;
            let status = self.up_to_date_status().await?;
            let Some(member) = status.member(name) else {
                return check_already_removed(&status, name);
            };
            if status.members.iter().all(|other| other == member || !other.votes) {
                return Err(ChangeError::LastVoter(member.name.clone()));
            }
            let is_gone = |status: &Status| {
                status.retired.contains(&member.name)
                    || status.is_removed && status.name == member.name
            };
            self.repeat_change_until(Change::Leave(Loc::new(&member.name)), deadline, is_gone).await
        })
    }

    /// Transfers the leadership to the voter `name`, which is a full name or a host name.
    pub fn transfer_leadership<'a>(
        &'a self,
        name: &'a str,
    ) -> BoxFuture<'a, Result<(), ChangeError>> {
        box_future(async move {
            let _open = self.limits.begin_long_call();
            let deadline = Instant::now() + self.limits.timeout;
            match resolve_member(&self.up_to_date_status().await?, name)? {
                successor if successor.votes => self.hand_over(successor, deadline).await,
                learner => Err(ChangeError::Learner(learner.name.clone())),
            }
        })
    }

    /// Stops the member when its open calls have ended. A leader then first tries to transfer its
    /// leadership.
    pub fn stop(&self) -> BoxFuture<'_, Result<(), Failure>> {
        box_future(async move {
            let _closed = self.limits.close(STOP_WAIT_MAX).await;
            let status = self.status();
            let others = status.members.iter().filter(|it| it.votes && it.name != status.name);
            // A member with an unknown lag has not answered this leader, and may be down.
            let nearest = others.min_by_key(|member| (member.lag.is_none(), member.lag));
            if status.is_leader()
                && let Some(successor) = nearest
            {
                // If this fails, the others elect a leader after their timeout.
                drop(self.hand_over(successor, Instant::now() + HANDOVER_TIME_MAX).await);
            }
            self.stopper.stop();
            self.wait_until_stopped().await
        })
    }

    /// Polls until the member has stored its cluster ID, and fails at `deadline`. A founder stores
    /// the ID shortly after it has met all other founders.
    pub async fn poll_cluster_id(&self, deadline: Instant) -> Result<u64, ChangeError> {
        loop {
            let cluster = self.server.identity().cluster;
            match cluster {
                0 if Instant::now() >= deadline => return Err(ChangeError::Unknown),
                0 => sleep(REPEAT_AFTER).await,
                _ => return Ok(cluster),
            }
        }
    }

    /// Requests a leadership transfer to `successor`, and repeats it until `successor` leads or
    /// `deadline` passes.
    pub async fn hand_over(
        &self,
        successor: &Member,
        deadline: Instant,
    ) -> Result<(), ChangeError> {
        let leads = |status: &Status| status.leader.as_ref() == Some(&successor.name);
        self.repeat_change_until(Change::Transfer(Loc::new(&successor.name)), deadline, leads).await
    }

    /// Returns a status that includes all changes that were committed before this call.
    async fn up_to_date_status(&self) -> Result<Status, ChangeError> {
        self.read(|_| ()).await?;
        let mut status = self.status.clone();
        status.mark_unchanged();
        // This fails only if the member has stopped, which the caller's next call reports.
        drop(status.changed().await);
        Ok(self.status())
    }

    /// Sends `change` to the node repeatedly until the status satisfies `is_done`. Fails with
    /// `Unknown` at `deadline`.
    async fn repeat_change_until(
        &self,
        change: Change,
        deadline: Instant,
        is_done: impl Fn(&Status) -> bool,
    ) -> Result<(), ChangeError> {
        let mut is_sent = false;
        while !is_done(&self.status()) {
            if Instant::now() >= deadline {
                return Err(ChangeError::Unknown);
            }
            match self.send_to_driver(Call::Change(change.clone())) {
                // `Stopped` would tell the caller that the change has no effect.
                Err(CallError::Stopped) if is_sent => return Err(ChangeError::Unknown),
                sent => sent?,
            }
            is_sent = true;
            sleep(REPEAT_AFTER).await;
        }
        Ok(())
    }
}
