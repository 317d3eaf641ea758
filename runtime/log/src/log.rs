//! The typed interface of a member. Each user's crate compiles this code, so it only encodes
//! commands and casts results, and leaves the work to a [`Handle`].

use std::marker::PhantomData;
use std::path::Path;
use std::sync::Arc;

use evc_net::{Config, ConfigError, Counters};

use crate::command::encode;
use crate::error::{CallError, ChangeError, Failure};
use crate::handle::{Handle, Outcome};
use crate::machine::StateMachine;
use crate::open::open;
use crate::request::RequestId;
use crate::settings::{Settings, Start};
use crate::status::Status;
use crate::streams::{Commands, Leaders};

/// A member of a cluster that replicates the state machine `M`. Clones share the member, which
/// stops when the last one is dropped.
pub struct Log<M: StateMachine> {
    member: Arc<Handle>,
    machine: PhantomData<fn() -> M>,
}

impl<M: StateMachine> Clone for Log<M> {
    fn clone(&self) -> Self {
        Self { member: Arc::clone(&self.member), machine: PhantomData }
    }
}

impl<M: StateMachine> Log<M> {
    /// Starts the member `name` of a configuration on the current tokio runtime. Its data folder is
    /// `data/name`. Returns when `machine` has been restored from that folder, without waiting for
    /// other members; calls wait for a majority. But if its snapshot or its commands on disk are
    /// damaged, it first fetches those of another member.
    ///
    /// The configuration needs only `[locations]`, and `[tls]` for mutual TLS. If the future is
    /// dropped, the start goes on and the member then stops; a further call waits for that.
    ///
    /// # Errors
    /// If the configuration or the address cannot be used, a file of the folder is damaged or
    /// missing and cannot be repaired, `machine` has commands that the folder lacks, or the member
    /// has [diverged](Failure::Diverged).
    pub async fn open(
        config: &Config,
        name: &str,
        data: impl AsRef<Path>,
        start: Start,
        machine: M,
    ) -> Result<Self, Failure> {
        Self::open_with(config, name, data, start, machine, &Settings::default()).await
    }

    /// Does the same as [`Log::open`] with other settings.
    ///
    /// # Errors
    /// As for [`Log::open`].
    pub async fn open_with(
        config: &Config,
        name: &str,
        data: impl AsRef<Path>,
        start: Start,
        machine: M,
        settings: &Settings,
    ) -> Result<Self, Failure> {
        let data = data.as_ref();
        let member = open(config, name, data, start, Box::new(machine), settings).await?;
        Ok(Self { member, machine: PhantomData })
    }

    /// Replicates a command, and returns its reply once this member has applied it. Any member
    /// takes commands. Each is applied at most once, also if the future is dropped.
    ///
    /// # Errors
    /// If there is no reply. The error says whether the command may have an effect.
    pub fn propose(
        &self,
        command: M::Command,
    ) -> impl Future<Output = Result<M::Reply, CallError>> + Send + use<M> {
        let version = M::required_version(&command);
        let encoded = encode(&command).map_err(CallError::Invalid);
        let sent = encoded.and_then(|item| self.member.propose(item, version));
        async move { Self::reply(sent?).await }
    }

    /// A new identifier for [`propose_once`](Self::propose_once). It takes a read, because the
    /// identifier of a member that lags could have expired already.
    ///
    /// # Errors
    /// As for [`read`](Self::read).
    pub async fn request_id(&self) -> Result<RequestId, CallError> {
        self.member.request_id().await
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
        let version = M::required_version(&command);
        let encoded = encode(&command).map_err(CallError::Invalid);
        let sent = encoded.map(|command| self.member.propose_once(id, command, version));
        async move { Self::reply(sent?.await?).await }
    }

    async fn reply(outcome: Outcome) -> Result<M::Reply, CallError> {
        let reply = outcome.await.unwrap_or(Err(CallError::Unknown))?;
        Ok(*reply.downcast().expect("the reply comes from an `M`"))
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
        self.member.read(|machine| read(machine.downcast_ref().expect("the log has an `M`"))).await
    }

    /// This member's view of its cluster.
    pub fn status(&self) -> Status {
        self.member.status()
    }

    /// The source of the pages `/metrics` and `/ready`, for a simulation, which has no HTTP.
    #[doc(hidden)]
    pub fn counters(&self) -> &Counters {
        &self.member.counters
    }

    /// The cluster ID, which is the same at all members and never changes. A restored cluster
    /// has a new ID, and gives the indices after its backup to other commands. So store the ID with
    /// an index, and compare it before you resume a [stream](Self::commands) there.
    ///
    /// # Errors
    /// As for [`read`](Self::read), but only if the member has not founded or joined a cluster yet.
    pub async fn cluster_id(&self) -> Result<u64, CallError> {
        self.member.cluster().await
    }

    /// The commands that this member has applied and will apply, from an index on. The first
    /// command of a cluster has the index 1. The member keeps at least those after its snapshot.
    pub fn commands(&self, from: u64) -> Commands<M> {
        Commands::new(&self.member, from)
    }

    /// The changes of the leader. Like [`status`](Self::status), they may be late, so two members
    /// may both take themselves for the leader, normally for up to six election timeouts.
    pub fn leaders(&self) -> Leaders {
        Leaders::new(&self.member)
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
        self.member.backup(path).await
    }

    /// Applies the addresses of a changed configuration, and reads the certificates again. Services
    /// call this at SIGHUP. It does not change the membership. A member that has joined moves with
    /// its host, but only until the next start; [`add`](Self::add) records the move for good.
    ///
    /// # Errors
    /// If the configuration lacks this member, or the certificates cannot be used. The old ones
    /// stay in use then.
    pub fn reload(&self, config: &Config) -> Result<(), ConfigError> {
        self.member.reload(config)
    }

    /// Adds a server that was started with [`Start::Join`](crate::Start::Join) under this name and
    /// at this address. It is a learner until it has caught up. Once it votes, returns its full
    /// name, such as `s3+7f3a09c2`. If the server has joined already, this records its new address.
    ///
    /// # Errors
    /// If it does not vote in time. The call can be repeated.
    pub async fn add(&self, name: &str, address: &str) -> Result<String, ChangeError> {
        self.member.add(name, address).await
    }

    /// Removes a member permanently. `name` has to be its full name, so that a repeated call cannot
    /// remove a later member on the same host. The leader delays the removal until a majority of
    /// the remaining voters answers. It needs up to four election timeouts to notice that a voter
    /// has crashed.
    ///
    /// # Errors
    /// If the member is not removed in time. The call can be repeated.
    pub async fn remove(&self, name: &str) -> Result<(), ChangeError> {
        self.member.remove(name).await
    }

    /// Transfers the leadership to a voter. `name` is its full name or the name of its host.
    /// Commands wait during the transfer.
    ///
    /// # Errors
    /// If it does not lead in time.
    pub async fn transfer(&self, name: &str) -> Result<(), ChangeError> {
        self.member.transfer(name).await
    }

    /// Stops the member, and waits until it has stopped. A leader first tries to transfer its
    /// leadership.
    ///
    /// # Errors
    /// If the member had failed.
    pub async fn stop(&self) -> Result<(), Failure> {
        self.member.stop().await
    }

    /// Waits until the member has stopped, and has released its folder and its address.
    ///
    /// # Errors
    /// If the member has failed. Once the cause is removed, it can restart from its folder.
    pub async fn stopped(&self) -> Result<(), Failure> {
        self.member.stopped().await
    }
}
