//! Membership changes and leadership transfers. A member repeats each request until its status
//! shows the result.

use std::io;
use std::sync::atomic::Ordering;
use std::time::Duration;

use evc_net::directory::INCARNATION;
use evc_net::{Directory, DirectoryError};
use evc_runtime::Loc;
use tokio::time::{Instant, sleep};

use crate::driver::Call;
use crate::erased::{BoxFuture, boxed};
use crate::error::{ChangeError, Failure};
use crate::handle::Handle;
use crate::raft::Change;
use crate::status::{Member, Status};

/// How often a member repeats a change.
const REPEAT_AFTER: Duration = Duration::from_millis(50);

/// How long a leader that stops or abdicates waits for its successor.
pub(crate) const HANDOVER_TIME_MAX: Duration = Duration::from_millis(500);

fn no_member(status: &Status, name: &str) -> ChangeError {
    let members = status.members.iter().map(|member| member.name.clone()).collect();
    ChangeError::NoMember { name: name.to_owned(), members }
}

/// The member with this name, or else the only member on the host with this name.
fn resolve<'s>(status: &'s Status, name: &str) -> Result<&'s Member, ChangeError> {
    let is_on_host = |member: &&Member| member.name.split(INCARNATION).next() == Some(name);
    let on_host: Vec<&Member> = status.members.iter().filter(is_on_host).collect();
    match (status.member(name), &on_host[..]) {
        (Some(member), _) | (None, &[member]) => Ok(member),
        (None, _) => Err(no_member(status, name)),
    }
}

impl Handle {
    /// Adds a server, and returns its full name once it votes.
    pub fn add<'a>(
        &'a self,
        name: &'a str,
        address: &'a str,
    ) -> BoxFuture<'a, Result<String, ChangeError>> {
        boxed(async move {
            let deadline = Instant::now() + self.limits.timeout;
            let peer = Directory::check(name, address)?;
            // The read confirms that this server is a member. Only members know the cluster ID.
            self.read(|_| ()).await?;
            let cluster = self.cluster_id(deadline).await?;
            let client = self.peers.client_at(peer, address.to_owned());
            let unreachable = |error: io::Error| ChangeError::Unreachable {
                name: name.to_owned(),
                address: address.to_owned(),
                reason: error.to_string(),
            };
            // The cluster may be about to agree on this member's version, so the agreed one is too
            // low.
            let required = self.server.command_version;
            if required > 0 || self.server.jobs.progress.has_ledger.load(Ordering::Relaxed) {
                let is_outdated = match client.command_version().await {
                    // Version 0.1.0 closes the connection at this request.
                    Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => true,
                    version => version.map_err(unreachable)? < required,
                };
                if is_outdated {
                    return Err(ChangeError::Outdated { name: name.to_owned(), required });
                }
            }
            let name = client.assign_cluster(cluster).await.map_err(unreachable)?;
            let loc = Directory::check(&name, address)?;
            if self.status().retired.contains(&name) {
                return Err(DirectoryError::Retired(loc).into());
            }
            let is_added = |member: &Member| member.roster_address == address;
            let votes =
                |status: &Status| status.member(&name).is_some_and(|it| is_added(it) && it.votes);
            match self.change(Change::Join((loc, address.to_owned())), deadline, votes).await {
                Err(ChangeError::Unknown) if self.status().member(&name).is_some_and(is_added) => {
                    Err(ChangeError::CatchingUp(name))
                }
                changed => changed.map(|()| name),
            }
        })
    }

    /// Removes the member with this full name.
    pub fn remove<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), ChangeError>> {
        boxed(async move {
            let deadline = Instant::now() + self.limits.timeout;
            let status = self.current().await?;
            if status.retired.iter().any(|retired| retired == name) {
                return Ok(());
            }
            let member = status.member(name).ok_or_else(|| no_member(&status, name))?;
            if status.members.iter().all(|other| other == member || !other.votes) {
                return Err(ChangeError::LastVoter(member.name.clone()));
            }
            let is_gone = |status: &Status| {
                status.retired.contains(&member.name)
                    || status.is_removed && status.name == member.name
            };
            self.change(Change::Leave(Loc::new(&member.name)), deadline, is_gone).await
        })
    }

    /// Transfers the leadership to a voter.
    pub fn transfer<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), ChangeError>> {
        boxed(async move {
            let deadline = Instant::now() + self.limits.timeout;
            match resolve(&self.current().await?, name)? {
                successor if successor.votes => self.hand_over(successor, deadline).await,
                learner => Err(ChangeError::Learner(learner.name.clone())),
            }
        })
    }

    /// Stops the member. A leader first tries to transfer its leadership.
    pub fn stop(&self) -> BoxFuture<'_, Result<(), Failure>> {
        boxed(async move {
            let status = self.status();
            let others = status.members.iter().filter(|it| it.votes && it.name != status.name);
            // A member with an unknown lag has not answered this leader, and may be down.
            let nearest = others.min_by_key(|member| (member.lag.is_none(), member.lag));
            if let Some(successor) = nearest.filter(|_| status.is_leader()) {
                // If this fails, the others elect a leader after their timeout.
                drop(self.hand_over(successor, Instant::now() + HANDOVER_TIME_MAX).await);
            }
            self.stopper.stop();
            self.stopped().await
        })
    }

    /// Waits for the cluster ID. A founder stores it shortly after it has met all other founders.
    pub async fn cluster_id(&self, deadline: Instant) -> Result<u64, ChangeError> {
        loop {
            let cluster = self.server.identity().cluster;
            match cluster {
                0 if Instant::now() >= deadline => return Err(ChangeError::Unknown),
                0 => sleep(REPEAT_AFTER).await,
                _ => return Ok(cluster),
            }
        }
    }

    pub async fn hand_over(
        &self,
        successor: &Member,
        deadline: Instant,
    ) -> Result<(), ChangeError> {
        let leads = |status: &Status| status.leader.as_ref() == Some(&successor.name);
        self.change(Change::Transfer(Loc::new(&successor.name)), deadline, leads).await
    }

    /// A status with all changes that were committed before this call.
    async fn current(&self) -> Result<Status, ChangeError> {
        self.read(|_| ()).await?;
        let mut status = self.status.clone();
        status.mark_unchanged();
        // This fails only if the member has stopped, which the caller's next call reports.
        drop(status.changed().await);
        Ok(self.status())
    }

    /// Repeats a change until a condition holds.
    async fn change(
        &self,
        change: Change,
        deadline: Instant,
        is_done: impl Fn(&Status) -> bool,
    ) -> Result<(), ChangeError> {
        while !is_done(&self.status()) {
            if Instant::now() >= deadline {
                return Err(ChangeError::Unknown);
            }
            self.call(Call::Change(change.clone()))?;
            sleep(REPEAT_AFTER).await;
        }
        Ok(())
    }
}
