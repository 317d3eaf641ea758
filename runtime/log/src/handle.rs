//! The handle of a running member, for any type of state machine.

use std::any::Any;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use evc_net::config::Place;
use evc_net::directory::INCARNATION;
use evc_net::{Certificates, Config, ConfigError, Counters, Stopper, host};
use evc_runtime::Loc;
use tokio::sync::{SetOnce, mpsc, oneshot, watch};
use tokio::time::Instant;
use tracing::warn;

use crate::applier::Job;
use crate::backup::Destinations;
use crate::calls::{Limits, PendingRead, Waiter};
use crate::driver::Call;
use crate::erased::{AnyReply, BoxFuture, boxed};
use crate::error::{CallError, Failure};
use crate::item::Item;
use crate::proposals::Proposal;
use crate::protocol::application;
use crate::request::RequestId;
use crate::status::Status;
use crate::transfer::fetch::Peers;
use crate::transfer::serve::Server;

/// The channel for the result of a proposal.
pub(crate) type Outcome = oneshot::Receiver<Result<AnyReply, CallError>>;

/// The state that all clones of a [`Log`](crate::Log) share.
pub(crate) struct Handle {
    /// The name of the member's host, and the member's own location.
    pub host: String,
    pub at: Loc,
    /// The last configuration of its node.
    pub config: Mutex<Config>,
    pub limits: Limits,
    pub backups: Destinations,
    pub calls: mpsc::UnboundedSender<Call>,
    pub counters: Arc<Counters>,
    pub status: watch::Receiver<Status>,
    pub server: Arc<Server>,
    pub peers: Peers,
    pub certificates: Certificates,
    pub stopper: Stopper,
    pub end: Arc<SetOnce<Result<(), Failure>>>,
}

/// The configuration for a member's node. It has the nodes of `config`, with the location `at` in
/// place of `host`, and the driver as the only external location.
pub(crate) fn for_node(config: &Config, host: &str, at: Loc) -> Result<Config, ConfigError> {
    let own = config.place(at).map_or_else(|| config.named(host), Ok)?.clone();
    let is_other =
        |place: &&Place| !place.external && ![host, at.name()].contains(&place.loc.name());
    let mut places: Vec<Place> = config.places.iter().filter(is_other).cloned().collect();
    places.push(Place { loc: at, ..own });
    places.push(Place { loc: application(), address: String::new(), external: true });
    Ok(Config {
        places,
        boot: false,
        restart: false,
        parameters: Vec::new(),
        type_parameters: Vec::new(),
        messages: Vec::new(),
        signers: Vec::new(),
        ..config.clone()
    })
}

impl Handle {
    /// Proposes an item that needs a version of commands, and returns the channel of its result.
    pub fn propose(&self, item: Vec<u8>, version: u32) -> Result<Outcome, CallError> {
        let own = self.server.command_version;
        if version > own {
            return Err(CallError::Invalid(format!(
                "its `required_version` is {version}, but `command_version` is only {own}"
            )));
        }
        // Commands that wait for a version must leave room for the others.
        let agreed = self.server.jobs.progress.command_version.load(Ordering::Relaxed);
        if version > agreed && self.limits.are_half_used() {
            return Err(CallError::Unsupported { required: version, agreed });
        }
        let (reply, result) = oneshot::channel();
        let waiter = Waiter { permit: self.limits.admit(item.len())?, reply };
        self.call(Call::Propose(Proposal { item, version, waiter }))?;
        Ok(result)
    }

    /// Proposes the command of a request, and returns the channel of its result. Only a member that
    /// does not know its cluster yet leaves that to the future.
    pub fn propose_once(
        self: &Arc<Self>,
        id: RequestId,
        command: Vec<u8>,
        version: u32,
    ) -> BoxFuture<'static, Result<Outcome, CallError>> {
        let requests_max = self.limits.requests_max;
        let item = move |cluster| {
            Item::Request { id: id.in_cluster(cluster), requests_max, command: &command }.bytes()
        };
        let cluster = self.server.identity().cluster;
        if cluster != 0 || !id.has_cluster() {
            return boxed(std::future::ready(self.propose(item(cluster), version)));
        }
        let member = Arc::clone(self);
        boxed(async move { member.propose(item(member.cluster().await?), version) })
    }

    /// The cluster ID, for which a new member waits as for a read.
    pub fn cluster(&self) -> BoxFuture<'_, Result<u64, CallError>> {
        boxed(async move {
            let deadline = Instant::now() + self.limits.timeout;
            if self.server.identity().cluster == 0 {
                self.read(|_| ()).await?;
            }
            self.cluster_id(deadline).await.map_err(|_| CallError::NotSent)
        })
    }

    /// A new request identifier, after a read.
    pub fn request_id(&self) -> BoxFuture<'_, Result<RequestId, CallError>> {
        boxed(async move {
            self.read(|_| ()).await?;
            let cluster = self.cluster().await?;
            Ok(RequestId::random(cluster, *self.server.jobs.progress.index.borrow()))
        })
    }

    /// A linearizable read of the state machine.
    pub async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Any) -> T + Send + 'static,
    ) -> Result<T, CallError> {
        let (reply, result) = oneshot::channel();
        let permit = self.limits.admit(0)?;
        let read = Box::new(move |machine: Result<&dyn Any, CallError>, permit| {
            Waiter { permit, reply }.answer(machine.map(read));
        });
        self.call(Call::Read(PendingRead { permit, read }))?;
        result.await.unwrap_or(Err(CallError::Stopped))
    }

    pub fn call(&self, call: Call) -> Result<(), CallError> {
        if self.status.borrow().is_removed {
            return Err(CallError::Removed);
        }
        self.calls.send(call).map_err(|_| CallError::Stopped)
    }

    pub fn status(&self) -> Status {
        self.status.borrow().clone()
    }

    /// Writes the state to a file, and returns the index of its last command.
    pub fn backup(&self, path: PathBuf) -> BoxFuture<'_, Result<u64, Failure>> {
        boxed(async move {
            let destination = self.backups.at(&path);
            self.server.await_audit().await.map_err(Failure::of_file(&path))?;
            let failed = |why: String| Failure::of_file(&path)(std::io::Error::other(why));
            let current_state = || {
                let (sender, receiver) = oneshot::channel();
                self.server.jobs.send(Job::Backup(sender));
                receiver
            };
            let stopped = |_| failed(CallError::Stopped.to_string());
            let mut image = current_state().await.map_err(stopped)?;
            let inherited = self.server.identity().inherited;
            if image.header.index == 0 || image.header.position == inherited {
                let unconfirmed = |error| {
                    failed(format!(
                        "this member has applied no command of its cluster, and cannot confirm \
                         that there is none: {error}"
                    ))
                };
                self.read(|_| ()).await.map_err(unconfirmed)?;
                image = current_state().await.map_err(stopped)?;
            }
            destination.write(image.header, image).await
        })
    }

    /// Applies the addresses of a changed configuration, and reads the certificates again.
    pub fn reload(&self, config: &Config) -> Result<(), ConfigError> {
        let new = for_node(config, &self.host, self.at)?;
        self.peers.directory.change(&new);
        let mut old = host::lock(&self.config);
        self.move_with_hosts(&old, &new);
        *old = new;
        self.certificates.reload().into_iter().next().map_or(Ok(()), Err)
    }

    /// Gives each member that has joined the address of its host, if that has changed. An unchanged
    /// one may be that of an earlier member with this host name.
    fn move_with_hosts(&self, old: &Config, new: &Config) {
        for member in self.status().members {
            let Some((host, _)) = member.name.split_once(INCARNATION) else { continue };
            let [before, now] = [old, new].map(|it| it.place(Loc::new(host)).map(|it| &it.address));
            if let Some(address) = now.filter(|_| now != before)
                && let Err(error) = self.peers.directory.add(&member.name, address)
            {
                warn!("{}: cannot move the member {}: {error}", self.at, member.name);
            }
        }
    }

    /// Waits until the member has stopped.
    pub async fn stopped(&self) -> Result<(), Failure> {
        self.end.wait().await.clone()
    }
}
