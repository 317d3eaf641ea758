//! The handle of a running member.

use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use evc_net::config::Place;
use evc_net::directory::INCARNATION;
use evc_net::{Certificates, Config, ConfigError, Stopper, host};
use evc_runtime::Loc;
use tokio::sync::{SetOnce, mpsc, oneshot, watch};
use tracing::warn;

use crate::applier::Job;
use crate::backup::Destinations;
use crate::calls::{Limits, PendingRead, Waiter};
use crate::command::encode;
use crate::driver::Call;
use crate::error::{CallError, Failure};
use crate::item::Item;
use crate::machine::StateMachine;
use crate::proposals::Proposal;
use crate::protocol::application;
use crate::request::RequestId;
use crate::status::Status;
use crate::transfer::fetch::Peers;
use crate::transfer::serve::Server;

/// A member of a cluster that replicates the state machine `M`. Clones share the member, which
/// stops when the last one is dropped.
pub struct Log<M: StateMachine>(pub(crate) Arc<Shared<M>>);

/// The state that all clones of a [`Log`] share.
pub(crate) struct Shared<M: StateMachine> {
    /// The name of the member's host, and the member's own location.
    pub host: String,
    pub at: Loc,
    /// The last configuration of its node.
    pub config: Mutex<Config>,
    pub limits: Limits,
    pub backups: Destinations,
    pub calls: mpsc::UnboundedSender<Call<M>>,
    pub status: watch::Receiver<Status>,
    pub server: Arc<Server<M>>,
    pub peers: Peers,
    pub certificates: Certificates,
    pub stopper: Stopper,
    pub end: Arc<SetOnce<Result<(), Failure>>>,
}

impl<M: StateMachine> Clone for Log<M> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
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

impl<M: StateMachine> Log<M> {
    /// Replicates a command, and returns its reply once this member has applied it. Any member
    /// takes commands. Each is applied at most once, also if the future is dropped.
    ///
    /// # Errors
    /// If there is no reply. The error says whether the command may have an effect.
    pub fn propose(
        &self,
        command: M::Command,
    ) -> impl Future<Output = Result<M::Reply, CallError>> + Send + use<M> {
        self.submit(encode(&command), M::required_version(&command))
    }

    /// A new identifier for [`propose_once`](Self::propose_once). It takes a read, because the
    /// identifier of a member that lags could have expired already.
    ///
    /// # Errors
    /// As for [`read`](Self::read).
    pub async fn request_id(&self) -> Result<RequestId, CallError> {
        self.read(|_| ()).await?;
        Ok(RequestId::random(*self.0.server.jobs.progress.index.borrow()))
    }

    /// Does the same as [`propose`](Self::propose), unless a command with this identifier is
    /// already applied. So after any error, you can repeat the call at any member. A retry gets the
    /// first reply if the state machine [keeps replies](StateMachine::replies).
    ///
    /// # Errors
    /// If there is no reply. [`AlreadyApplied`](CallError::AlreadyApplied) is a success whose reply
    /// is gone. After [`Expired`](CallError::Expired), give up the request.
    pub fn propose_once(
        &self,
        id: RequestId,
        command: M::Command,
    ) -> impl Future<Output = Result<M::Reply, CallError>> + Send + use<M> {
        let requests_max = self.0.limits.requests_max;
        let item = |command: Vec<u8>| Item::Request { id, requests_max, command: &command }.bytes();
        self.submit(encode(&command).map(item), M::required_version(&command))
    }

    /// Proposes an item that needs a version of commands, unless its encoding has failed.
    fn submit(
        &self,
        item: Result<Vec<u8>, String>,
        version: u32,
    ) -> impl Future<Output = Result<M::Reply, CallError>> + Send + use<M> {
        let (reply, result) = oneshot::channel();
        let sent = item.map_err(CallError::Invalid).and_then(|item| {
            let own = self.0.server.command_version;
            if version > own {
                return Err(CallError::Invalid(format!(
                    "its `required_version` is {version}, but `command_version` is only {own}"
                )));
            }
            // Commands that wait for a version must leave room for the others.
            let agreed = self.0.server.jobs.progress.command_version.load(Ordering::Relaxed);
            if version > agreed && self.0.limits.are_half_used() {
                return Err(CallError::Unsupported { required: version, agreed });
            }
            let waiter = Waiter { permit: self.0.limits.admit(item.len())?, reply };
            self.call(Call::Propose(Proposal { item, version, waiter }))
        });
        async move {
            sent?;
            result.await.unwrap_or(Err(CallError::Unknown))
        }
    }

    /// A linearizable read: runs a function on this member's state machine. The state then contains
    /// every command that any member had answered before this call. Commands wait while the
    /// function runs.
    ///
    /// # Errors
    /// If the member cannot confirm in time that it is up to date.
    pub async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Result<T, CallError> {
        let (reply, result) = oneshot::channel();
        let permit = self.0.limits.admit(0)?;
        let read = Box::new(move |machine: Result<&M, CallError>, permit| {
            Waiter { permit, reply }.answer(machine.map(read));
        });
        self.call(Call::Read(PendingRead { permit, read }))?;
        result.await.unwrap_or(Err(CallError::Stopped))
    }

    pub(crate) fn call(&self, call: Call<M>) -> Result<(), CallError> {
        if self.0.status.borrow().is_removed {
            return Err(CallError::Removed);
        }
        self.0.calls.send(call).map_err(|_| CallError::Stopped)
    }

    /// This member's view of its cluster.
    pub fn status(&self) -> Status {
        self.0.status.borrow().clone()
    }

    /// Writes the state of this member to a file, from which a new cluster can
    /// [begin](crate::Start::Restore), and returns the index of its last command. After a
    /// successful [`read`](Self::read), the file has all earlier commands.
    ///
    /// The path always has a whole file, the old one or a new one, also if the future is dropped.
    /// If calls at this member overlap, the newest of their states stays.
    ///
    /// A backup normally needs no majority. The exception is a member that has applied no command
    /// of its cluster. It may be new or have lost its disk, so it first does a read, which confirms
    /// that it has missed nothing.
    ///
    /// # Errors
    /// If the file cannot be written, the member has stopped, a peer disputes its commands, or it
    /// needs a majority and reaches none. An existing file at `path` is then unchanged.
    pub async fn backup(&self, path: impl AsRef<Path>) -> Result<u64, Failure> {
        let path = path.as_ref().to_owned();
        let destination = self.0.backups.at(&path);
        self.0.server.await_audit().await.map_err(Failure::of_file(&path))?;
        let failed = |why: String| Failure::of_file(&path)(std::io::Error::other(why));
        let current_state = || {
            let (sender, receiver) = oneshot::channel();
            self.0.server.jobs.send(Job::Backup(sender));
            receiver
        };
        let stopped = |_| failed(CallError::Stopped.to_string());
        let mut image = current_state().await.map_err(stopped)?;
        let inherited = self.0.server.identity().inherited;
        if image.header.index == 0 || image.header.position == inherited {
            let unconfirmed = |error| {
                failed(format!(
                    "this member has applied no command of its cluster, and cannot confirm that \
                     there is none: {error}"
                ))
            };
            self.read(|_| ()).await.map_err(unconfirmed)?;
            image = current_state().await.map_err(stopped)?;
        }
        destination.write(image.header, image).await
    }

    /// Applies the addresses of a changed configuration, and reads the certificates again. Services
    /// call this at SIGHUP. It does not change the membership. A member that has joined moves with
    /// its host, but only until the next start; [`add`](Self::add) records the move for good.
    ///
    /// # Errors
    /// If the configuration lacks this member, or the certificates cannot be used. The old ones
    /// stay in use then.
    pub fn reload(&self, config: &Config) -> Result<(), ConfigError> {
        let new = for_node(config, &self.0.host, self.0.at)?;
        self.0.peers.directory.change(&new);
        let mut old = host::lock(&self.0.config);
        self.move_with_hosts(&old, &new);
        *old = new;
        self.0.certificates.reload().into_iter().next().map_or(Ok(()), Err)
    }

    /// Gives each member that has joined the address of its host, if that has changed. An unchanged
    /// one may be that of an earlier member with this host name.
    fn move_with_hosts(&self, old: &Config, new: &Config) {
        for member in self.status().members {
            let Some((host, _)) = member.name.split_once(INCARNATION) else { continue };
            let [before, now] = [old, new].map(|it| it.place(Loc::new(host)).map(|it| &it.address));
            if let Some(address) = now.filter(|_| now != before)
                && let Err(error) = self.0.peers.directory.add(&member.name, address)
            {
                warn!("{}: cannot move the member {}: {error}", self.0.at, member.name);
            }
        }
    }

    /// Waits until the member has stopped, and has released its folder and its address.
    ///
    /// # Errors
    /// If the member has failed. Once the cause is removed, it can restart from its folder.
    pub async fn stopped(&self) -> Result<(), Failure> {
        self.0.end.wait().await.clone()
    }
}
