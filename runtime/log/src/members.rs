//! Changes of the members and of the leader. A member repeats each until its status shows it.

use std::time::Duration;

use evc_net::directory::INCARNATION;
use evc_net::{Directory, DirectoryError};
use evc_runtime::Loc;
use tokio::time::{Instant, sleep};

use crate::driver::Call;
use crate::error::{ChangeError, Failure};
use crate::log::Log;
use crate::machine::StateMachine;
use crate::raft::Change;
use crate::status::{Member, Status};
use crate::transfer::fetch::Source;

/// How often a member repeats a change.
const REPEAT_AFTER: Duration = Duration::from_millis(50);

/// How long a leader that stops waits for its successor.
const HANDOVER_TIME_MAX: Duration = Duration::from_millis(500);

fn no_member(status: &Status, name: &str) -> ChangeError {
    let members = status.members.iter().map(|member| member.name.clone()).collect();
    ChangeError::NoMember { name: name.to_owned(), members }
}

/// The member with a name, or else the only one on the machine of that name.
fn resolve<'s>(status: &'s Status, name: &str) -> Result<&'s Member, ChangeError> {
    let is_there = |member: &&Member| member.name.split(INCARNATION).next() == Some(name);
    let there: Vec<&Member> = status.members.iter().filter(is_there).collect();
    match (status.member(name), &there[..]) {
        (Some(member), _) | (None, &[member]) => Ok(member),
        (None, _) => Err(no_member(status, name)),
    }
}

impl<M: StateMachine> Log<M> {
    /// Adds the server that was started with [`Start::Join`](crate::Start::Join) under a name and
    /// at an address. It is a learner until it has caught up. Returns its whole name when it votes.
    ///
    /// # Errors
    /// If it does not vote in time. The call can be repeated.
    pub async fn add(&self, name: &str, address: &str) -> Result<String, ChangeError> {
        let deadline = Instant::now() + self.0.limits.timeout;
        let peer = Directory::check(name, address)?;
        // Only a member knows the number of its cluster.
        self.read(|_| ()).await?;
        let cluster = self.cluster(deadline).await?;
        let dialer = self.0.dialer.clone();
        let source =
            Source { dialer, peer, address: address.to_owned(), alive: self.0.alive.clone() };
        let enlisted = source.enlist(cluster).await;
        let name = enlisted.map_err(|error| ChangeError::Unreachable {
            name: name.to_owned(),
            address: address.to_owned(),
            reason: error.to_string(),
        })?;
        let loc = Directory::check(&name, address)?;
        if self.status().retired.contains(&name) {
            return Err(DirectoryError::Retired(loc).into());
        }
        let votes = |status: &Status| status.member(&name).is_some_and(|member| member.votes);
        match self.change(Change::Join((loc, address.to_owned())), deadline, votes).await {
            Err(ChangeError::Unknown) if self.status().member(&name).is_some() => {
                Err(ChangeError::CatchingUp(name))
            }
            changed => changed.map(|()| name),
        }
    }

    /// Removes a member for good. This takes its whole name, so a repeated call cannot remove its
    /// successor. The leader waits while half of the remaining voters are silent. It notices a
    /// crash only after up to four election timeouts.
    ///
    /// # Errors
    /// If the member is not removed in time. The call can be repeated.
    pub async fn remove(&self, name: &str) -> Result<(), ChangeError> {
        let deadline = Instant::now() + self.0.limits.timeout;
        let status = self.current().await?;
        if status.retired.iter().any(|retired| retired == name) {
            return Ok(());
        }
        let member = status.member(name).ok_or_else(|| no_member(&status, name))?;
        if status.members.iter().all(|other| other == member || !other.votes) {
            return Err(ChangeError::LastVoter(member.name.clone()));
        }
        let is_gone = |status: &Status| {
            status.retired.contains(&member.name) || status.is_removed && status.name == member.name
        };
        self.change(Change::Leave(Loc::new(&member.name)), deadline, is_gone).await
    }

    /// Makes a voter the leader; the name of its machine is enough. Commands wait in the meantime.
    ///
    /// # Errors
    /// If it does not lead in time.
    pub async fn transfer(&self, name: &str) -> Result<(), ChangeError> {
        let deadline = Instant::now() + self.0.limits.timeout;
        match resolve(&self.current().await?, name)? {
            heir if heir.votes => self.hand_over(heir, deadline).await,
            learner => Err(ChangeError::Learner(learner.name.clone())),
        }
    }

    /// Stops the member, and waits for that. A leader first tries to hand over.
    ///
    /// # Errors
    /// If the member had failed.
    pub async fn stop(&self) -> Result<(), Failure> {
        let status = self.status();
        let others = status.members.iter().filter(|it| it.votes && it.name != status.name);
        if let Some(heir) = others.min_by_key(|member| member.lag).filter(|_| status.is_leader()) {
            // If this fails, the others elect a leader after their timeout.
            drop(self.hand_over(heir, Instant::now() + HANDOVER_TIME_MAX).await);
        }
        self.0.stopper.stop();
        self.stopped().await
    }

    /// The number of the cluster. A founder has it a moment after it has met all the others.
    async fn cluster(&self, deadline: Instant) -> Result<u64, ChangeError> {
        loop {
            let cluster = self.0.server.identity().cluster;
            match cluster {
                0 if Instant::now() >= deadline => return Err(ChangeError::Unknown),
                0 => sleep(REPEAT_AFTER).await,
                _ => return Ok(cluster),
            }
        }
    }

    async fn hand_over(&self, heir: &Member, deadline: Instant) -> Result<(), ChangeError> {
        let leads = |status: &Status| status.leader.as_ref() == Some(&heir.name);
        self.change(Change::Transfer(Loc::new(&heir.name)), deadline, leads).await
    }

    /// A status with all changes that were committed before this call.
    async fn current(&self) -> Result<Status, ChangeError> {
        self.read(|_| ()).await?;
        let mut status = self.0.status.clone();
        status.mark_unchanged();
        // If the driver has ended, so has the member, and the next call says that.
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
