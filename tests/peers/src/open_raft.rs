//! Three servers of `openraft` on one thread of tokio. They call each other directly, and keep
//! their logs in memory. The library always batches what waits.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;
use std::io::Cursor;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use openraft::error::{InstallSnapshotError, RPCError, RaftError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, ClientWriteResult, InstallSnapshotRequest,
    InstallSnapshotResponse, VoteRequest, VoteResponse,
};
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    BasicNode, Config, Entry, EntryPayload, LogId, LogState, Raft, RaftLogReader, RaftNetwork,
    RaftNetworkFactory, RaftSnapshotBuilder, ServerState, Snapshot, SnapshotMeta, SnapshotPolicy,
    StorageError, StoredMembership, Vote,
};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::oneshot;

use crate::cluster::Cluster;

openraft::declare_raft_types!(pub Types: D = i64, R = i64);

type Stored<T> = Result<T, StorageError<u64>>;
type Answer<T, E = RaftError<u64>> = Result<T, RPCError<u64, BasicNode, E>>;

const NO_SNAPSHOTS: &str = "the policy makes no snapshots";

/// The log and the state machine of a server.
#[derive(Clone, Default)]
struct Store(Arc<Mutex<Data>>);

#[derive(Default)]
struct Data {
    vote: Option<Vote<u64>>,
    /// The entries by their indices, which begin at 0.
    entries: Vec<Entry<Types>>,
}

impl Store {
    fn data(&self) -> MutexGuard<'_, Data> {
        self.0.lock().expect("nothing panics")
    }
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R>(&mut self, range: R) -> Stored<Vec<Entry<Types>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        let place = |index: &u64| *index as usize;
        let range = (range.start_bound().map(place), range.end_bound().map(place));
        Ok(self.data().entries.get(range).expect("it asks for entries that it has").to_vec())
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let last_log_id = self.data().entries.last().map(|entry| entry.log_id);
        Ok(LogState { last_purged_log_id: None, last_log_id })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Stored<()> {
        self.data().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote<u64>>> {
        Ok(self.data().vote)
    }

    async fn append<I>(&mut self, entries: I, flushed: LogFlushed<Types>) -> Stored<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        self.data().entries.extend(entries);
        flushed.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, from: LogId<u64>) -> Stored<()> {
        self.data().entries.truncate(from.index as usize);
        Ok(())
    }

    async fn purge(&mut self, _: LogId<u64>) -> Stored<()> {
        unreachable!("{NO_SNAPSHOTS}")
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        unreachable!("{NO_SNAPSHOTS}")
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotBuilder = Self;

    /// It is asked only at the start.
    async fn applied_state(
        &mut self,
    ) -> Stored<(Option<LogId<u64>>, StoredMembership<u64, BasicNode>)> {
        Ok((None, StoredMembership::default()))
    }

    async fn apply<I>(&mut self, entries: I) -> Stored<Vec<i64>>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let reply = |entry: Entry<Types>| match entry.payload {
            EntryPayload::Normal(cmd) => cmd,
            EntryPayload::Blank | EntryPayload::Membership(_) => 0,
        };
        Ok(entries.into_iter().map(reply).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        unreachable!("{NO_SNAPSHOTS}")
    }

    async fn install_snapshot(
        &mut self,
        _: &SnapshotMeta<u64, BasicNode>,
        _: Box<Cursor<Vec<u8>>>,
    ) -> Stored<()> {
        unreachable!("{NO_SNAPSHOTS}")
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        Ok(None)
    }
}

/// All servers, and the one that is called.
#[derive(Clone, Default)]
struct Link(Arc<OnceLock<Vec<Raft<Types>>>>, u64);

impl Link {
    fn target(&self) -> &Raft<Types> {
        self.0.get().and_then(|all| all.get(self.1 as usize)).expect("all servers are made first")
    }
}

impl RaftNetworkFactory<Types> for Link {
    type Network = Self;

    async fn new_client(&mut self, target: u64, _: &BasicNode) -> Self {
        Self(Arc::clone(&self.0), target)
    }
}

impl RaftNetwork<Types> for Link {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Answer<AppendEntriesResponse<u64>> {
        Ok(self.target().append_entries(request).await.expect("the server runs"))
    }

    async fn install_snapshot(
        &mut self,
        _: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Answer<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>> {
        unreachable!("{NO_SNAPSHOTS}")
    }

    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Answer<VoteResponse<u64>> {
        Ok(self.target().vote(request).await.expect("the server runs"))
    }
}

/// The servers, of which the first leads.
pub struct OpenRaft {
    leader: Link,
    /// The commands that are not handed over, and the replies that are due.
    commands: Vec<i64>,
    replies: VecDeque<oneshot::Receiver<ClientWriteResult<Types>>>,
    runtime: Runtime,
}

impl OpenRaft {
    pub fn new() -> Self {
        let runtime =
            Builder::new_current_thread().enable_time().build().expect("there is a clock");
        let leader = Link::default();
        runtime.block_on(async {
            let snapshot_policy = SnapshotPolicy::Never;
            let config =
                Arc::new(Config { snapshot_policy, enable_tick: false, ..Config::default() });
            let mut servers = Vec::new();
            for id in 0..3 {
                let store = Store::default();
                let server =
                    Raft::new(id, Arc::clone(&config), leader.clone(), store.clone(), store);
                servers.push(server.await.expect("the store is empty"));
            }
            assert!(leader.0.set(servers).is_ok(), "they are made once");
            let members: BTreeMap<_, _> = (0..3).map(|id| (id, BasicNode::default())).collect();
            leader.target().initialize(members).await.expect("the cluster is new");
            let waiting = leader.target().wait(None);
            waiting.state(ServerState::Leader, "the election").await.expect("it has no rival");
        });
        Self { leader, commands: Vec::new(), replies: VecDeque::new(), runtime }
    }
}

impl Cluster for OpenRaft {
    fn propose(&mut self, cmd: i64) {
        self.commands.push(cmd);
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        self.runtime.block_on(async {
            for cmd in self.commands.drain(..) {
                self.replies
                    .push_back(self.leader.target().client_write_ff(cmd).await.expect("it runs"));
            }
            let mut reply = self.replies.pop_front().expect("something is outstanding").await.ok();
            while let Some(written) = reply {
                decided.push(written.expect("it leads").data);
                reply = self.replies.front_mut().and_then(|next| next.try_recv().ok());
                reply.iter().for_each(|_| drop(self.replies.pop_front()));
            }
        });
    }
}
