//! The typed interface of a member. Each user's crate compiles this code, so it only encodes
//! commands and casts results, and leaves the work to a [`Handle`].

pub(crate) mod streams;

use std::marker::PhantomData;
use std::path::Path;
use std::sync::Arc;

use evc_net::{Config, ConfigError, Counters};

use crate::base::error::{CallError, ChangeError, Failure};
use crate::base::machine::StateMachine;
use crate::base::request::RequestId;
use crate::base::settings::{Settings, Start};
use crate::handle::{Handle, Outcome};
use crate::open::open_member;
use crate::protocol::status::Status;
use crate::storage::command::encode;
use streams::{Commands, Leaders};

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
    /// Starts the member `name` of `config` on the current tokio runtime. Its data folder is
    /// `data/name`. Returns when `machine` has been restored from that folder, without waiting for
    /// other members; later calls wait for a majority. If the snapshot or the commands on disk are
    /// damaged, first fetches a copy from another member.
    ///
    /// The configuration needs only `[locations]`, and `[tls]` for mutual TLS. If the future is
    /// dropped, the start still completes and the member then stops; a further call to `open` waits
    /// for that.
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

    /// Starts a member like [`Log::open`], but with `settings` instead of the defaults.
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
        let member = open_member(config, name, data, start, Box::new(machine), settings).await?;
        Ok(Self { member, machine: PhantomData })
    }

    /// Replicates `command`, and returns its reply once this member has applied it. Any member
    /// accepts commands. Each command is applied at most once, even if the future is dropped.
    ///
    /// # Errors
    /// If there is no reply. The error says whether the command may have an effect.
    pub fn propose(
        &self,
        command: M::Command,
    ) -> impl Future<Output = Result<M::Reply, CallError>> + Send + use<M> {
        let version = M::required_version(&command);
        let encoded = encode(&command).map_err(CallError::Invalid);
        let sent = encoded.and_then(|item| self.member.propose_item(item, version));
        async move { Self::await_reply(sent?).await }
    }

    /// Returns a new identifier for [`propose_once`](Self::propose_once). This costs a linearizable
    /// read, because an identifier from a lagging member could be expired from the start.
    ///
    /// # Errors
    /// As for [`read`](Self::read).
    pub async fn request_id(&self) -> Result<RequestId, CallError> {
        self.member.new_request_id().await
    }

    /// Replicates `command` like [`propose`](Self::propose), unless a command with the identifier
    /// `id` is already applied. So after any error, you can repeat the call at any member. A retry
    /// receives the first reply if the state machine [keeps replies](StateMachine::replies).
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
        async move { Self::await_reply(sent?.await?).await }
    }

    /// Waits for the result of a proposal, and downcasts it to the state machine's reply type.
    async fn await_reply(outcome: Outcome) -> Result<M::Reply, CallError> {
        let reply = outcome.await.unwrap_or(Err(CallError::Unknown))?;
        Ok(*reply.downcast().expect("the reply comes from an `M`"))
    }

    /// Runs `read` on this member's state machine as a linearizable read. The state then contains
    /// every command that any member had answered before this call. Commands wait while `read`
    /// runs.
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

    /// Returns the counters behind the HTTP endpoints `/metrics` and `/ready`, for use in a
    /// simulation, which has no HTTP.
    #[doc(hidden)]
    pub fn counters(&self) -> &Counters {
        &self.member.counters
    }

    /// Returns the cluster ID, which is the same at all members and never changes. A restored
    /// cluster has a new ID, and reuses the indices after its backup for different commands. So
    /// store the ID together with an index, and compare it before you resume a
    /// [stream](Self::commands) at that index.
    ///
    /// # Errors
    /// As for [`read`](Self::read), but only if the member has not founded or joined a cluster yet.
    pub async fn cluster_id(&self) -> Result<u64, CallError> {
        self.member.await_cluster_id().await
    }

    /// Returns a stream of the commands that this member has applied and will apply, starting at
    /// index `from`. The first command of a cluster has the index 1. The member keeps at least the
    /// commands after its snapshot.
    pub fn commands(&self, from: u64) -> Commands<M> {
        Commands::new(&self.member, from)
    }

    /// Returns a stream of leader changes. Like [`status`](Self::status), it may be late, so two
    /// members may both believe that they lead, normally for up to six election timeouts.
    pub fn leaders(&self) -> Leaders {
        Leaders::new(&self.member)
    }

    /// Writes the state of this member to a file, from which a new cluster can
    /// [begin](crate::Start::Restore), and returns the index of its last command. The file has all
    /// commands that were answered before the call, at any member.
    ///
    /// `path` always holds a complete file, either the old or a new backup, even if the future is
    /// dropped. If calls at this member overlap, the newest of their states is kept.
    ///
    /// # Errors
    /// If the file cannot be written, the member has stopped, a peer disputes its commands, or it
    /// reaches no majority. An existing file at `path` is then unchanged.
    pub async fn backup(&self, path: impl AsRef<Path>) -> Result<u64, Failure> {
        let path = path.as_ref().to_owned();
        let read = self.member.read(|_| ()).await;
        read.map_err(|error| {
            let why = format!("this member cannot confirm that it has all commands: {error}");
            Failure::for_file(&path)(std::io::Error::other(why))
        })?;
        self.member.write_backup(path).await
    }

    /// Writes a [backup](Self::backup) of what this member has applied, which may lack answered
    /// commands. This is for a cluster that has lost its majority.
    ///
    /// Only a member that has applied no command of its cluster needs a majority. It may be new or
    /// have lost its disk, so it first does a read, which confirms that it has missed nothing.
    ///
    /// # Errors
    /// As for [`backup`](Self::backup).
    pub async fn local_backup(&self, path: impl AsRef<Path>) -> Result<u64, Failure> {
        self.member.write_backup(path.as_ref().to_owned()).await
    }

    /// Applies the addresses of a changed configuration, and reads the certificates again. Services
    /// call this at SIGHUP. It does not change the membership. A member that has joined moves with
    /// its host.
    ///
    /// # Errors
    /// If the configuration lacks this member, or the certificates cannot be used. The old
    /// certificates then stay in use.
    pub fn reload(&self, config: &Config) -> Result<(), ConfigError> {
        self.member.reload_config(config)
    }

    /// Adds a server that was started with [`Start::Join`](crate::Start::Join) under this name and
    /// at this address. It is a learner until it has caught up. Once it votes, returns its full
    /// name, such as `s3+7f3a09c2`. If the server has joined already, this records its new address.
    ///
    /// # Errors
    /// If the server does not become a voter in time. The call can be repeated.
    pub async fn add(&self, name: &str, address: &str) -> Result<String, ChangeError> {
        self.member.add_member(name, address).await
    }

    /// Removes a member permanently. `name` has to be its full name, so that a repeated call cannot
    /// remove a later member on the same host. The leader delays the removal until a majority of
    /// the remaining voters answers. It needs up to four election timeouts to notice that a voter
    /// has crashed.
    ///
    /// # Errors
    /// If `name` is only the member's host, or the member is not removed in time. The call can be
    /// repeated.
    pub async fn remove(&self, name: &str) -> Result<(), ChangeError> {
        self.member.remove_member(name).await
    }

    /// Transfers the leadership to a voter. `name` is its full name or the name of its host.
    /// Commands wait during the transfer.
    ///
    /// # Errors
    /// If that voter does not become the leader in time.
    pub async fn transfer(&self, name: &str) -> Result<(), ChangeError> {
        self.member.transfer_leadership(name).await
    }

    /// Stops the member, and waits until it has stopped. New calls fail with
    /// [`Stopped`](CallError::Stopped) at once, and open ones get their results if these come
    /// within [`STOP_WAIT_MAX`](crate::STOP_WAIT_MAX). A leader then tries to transfer its
    /// leadership, for at most half a second.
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
        self.member.wait_until_stopped().await
    }
}
