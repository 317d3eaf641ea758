//! The handle of a running member, for any type of state machine.

pub(crate) mod members;

use std::any::Any;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use evc_net::config::Place;
use evc_net::{Certificates, Config, ConfigError, Counters, Stopper};
use evc_runtime::Loc;
use tokio::sync::{SetOnce, mpsc, oneshot, watch};
use tokio::time::Instant;

use crate::applier::Job;
use crate::applier::backup::Destinations;
use crate::applier::erased::{AnyReply, BoxFuture, box_future};
use crate::base::calls::{Limits, PendingRead, Waiter};
use crate::base::error::{CallError, Failure};
use crate::base::item::Item;
use crate::base::request::RequestId;
use crate::driver::Call;
use crate::driver::proposals::Proposal;
use crate::protocol::application_loc;
use crate::protocol::hosts::Hosts;
use crate::protocol::status::Status;
use crate::transfer::fetch::Peers;
use crate::transfer::serve::Server;

/// The channel for the result of a proposal.
pub(crate) type Outcome = oneshot::Receiver<Result<AnyReply, CallError>>;

/// The state that all clones of a [`Log`](crate::Log) share.
pub(crate) struct Handle {
    /// The name of the member's host, and the member's own location.
    pub host: String,
    pub at: Loc,
    pub hosts: Arc<Hosts>,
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

/// Derives the configuration of a member's node from `config`. The result has the same nodes, with
/// the location `at` in place of `host`, and the driver as the only external location.
pub(crate) fn config_for_node(config: &Config, host: &str, at: Loc) -> Result<Config, ConfigError> {
    let own = config.place(at).map_or_else(|| config.named(host), Ok)?.clone();
    let is_other =
        |place: &&Place| !place.external && ![host, at.name()].contains(&place.loc.name());
    let mut places: Vec<Place> = config.places.iter().filter(is_other).cloned().collect();
    // The driver runs inside the member, so nothing connects to its address.
    let own_address = own.address.clone();
    places.push(Place { loc: at, ..own });
    places.push(Place { loc: application_loc(), address: own_address, external: true });
    Ok(Config {
        places,
        boot: false,
        // Raft repeats its messages, and takes a member without its state as a new one.
        has_lossy_links: true,
        forgetful: Vec::new(),
        parameters: Vec::new(),
        type_parameters: Vec::new(),
        messages: Vec::new(),
        signers: Vec::new(),
        ..config.clone()
    })
}

impl Handle {
    /// Proposes the encoded `item`, which requires the command version `version`, and returns the
    /// channel for its result.
    pub fn propose_item(&self, item: Vec<u8>, version: u32) -> Result<Outcome, CallError> {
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
        let waiter = Waiter { permit: self.limits.admit_call(item.len())?, reply };
        self.send_to_driver(Call::Propose(Proposal { item, version, waiter }))?;
        Ok(result)
    }

    /// Proposes `command` as the request `id`, and returns the channel for its result. The command
    /// is proposed at once, unless the member must first learn its cluster ID; then the returned
    /// future proposes it.
    pub fn propose_once(
        self: &Arc<Self>,
        id: RequestId,
        command: Vec<u8>,
        version: u32,
    ) -> BoxFuture<'static, Result<Outcome, CallError>> {
        let requests_max = self.limits.requests_max;
        let item = move |cluster| {
            Item::Request { id: id.adapted_to_cluster(cluster), requests_max, command: &command }
                .to_bytes()
        };
        let cluster = self.server.identity().cluster;
        if cluster != 0 || !id.has_cluster() {
            return box_future(std::future::ready(self.propose_item(item(cluster), version)));
        }
        let member = Arc::clone(self);
        box_future(
            async move { member.propose_item(item(member.await_cluster_id().await?), version) },
        )
    }

    /// Returns the cluster ID. A new member that does not know it yet first waits for a read.
    pub fn await_cluster_id(&self) -> BoxFuture<'_, Result<u64, CallError>> {
        box_future(async move {
            let deadline = Instant::now() + self.limits.timeout;
            if self.server.identity().cluster == 0 {
                self.read(|_| ()).await?;
            }
            self.poll_cluster_id(deadline).await.map_err(|_| CallError::NotSent)
        })
    }

    /// Performs a read, and then returns a new random request identifier with the applied index.
    pub fn new_request_id(&self) -> BoxFuture<'_, Result<RequestId, CallError>> {
        box_future(async move {
            self.read(|_| ()).await?;
            let cluster = self.await_cluster_id().await?;
            Ok(RequestId::random(cluster, *self.server.jobs.progress.index.borrow()))
        })
    }

    /// Runs `read` on the state machine as a linearizable read, and returns its result.
    pub async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Any) -> T + Send + 'static,
    ) -> Result<T, CallError> {
        let (reply, result) = oneshot::channel();
        let permit = self.limits.admit_call(0)?;
        let read = Box::new(move |machine: Result<&dyn Any, CallError>, permit| {
            Waiter { permit, reply }.answer(machine.map(read));
        });
        self.send_to_driver(Call::Read(PendingRead { permit, read }))?;
        result.await.unwrap_or(Err(CallError::Stopped))
    }

    /// Queues `call` for the driver. Fails if the member has been removed or has stopped.
    pub fn send_to_driver(&self, call: Call) -> Result<(), CallError> {
        if self.status.borrow().is_removed {
            return Err(CallError::Removed);
        }
        self.calls.send(call).map_err(|_| CallError::Stopped)
    }

    pub fn status(&self) -> Status {
        self.status.borrow().clone()
    }

    /// Writes the current state to the file `path`, and returns the index of its last command.
    pub fn write_backup(&self, path: PathBuf) -> BoxFuture<'_, Result<u64, Failure>> {
        box_future(async move {
            let _open = self.limits.begin_long_call();
            let destination = self.backups.get_or_create(&path);
            self.server.await_audit().await.map_err(Failure::for_file(&path))?;
            let failed = |why: String| Failure::for_file(&path)(std::io::Error::other(why));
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
    pub fn reload_config(&self, config: &Config) -> Result<(), ConfigError> {
        let mut node_config = config_for_node(config, &self.host, self.at)?;
        // This comes first, so that the node never dials a new host that is not a member.
        self.hosts.follow_config(config);
        // A founder whose listed address is unchanged stays where `add` has moved it.
        for place in node_config.places.iter_mut().filter(|place| place.loc != self.at) {
            if self.hosts.peers().contains(&place.loc)
                && let Some(in_use) = self.peers.directory.address(place.loc)
            {
                place.address = in_use;
            }
        }
        self.peers.directory.change(&node_config);
        self.certificates.reload().into_iter().next().map_or(Ok(()), Err)
    }

    /// Waits until the member has stopped.
    pub async fn wait_until_stopped(&self) -> Result<(), Failure> {
        self.end.wait().await.clone()
    }
}
