//! The fetcher: it gets the batches that the leader's node has discarded, for a member that lags.
//!
//! Each heartbeat of the leader causes a new request, so the fetcher may drop any of them.

use std::time::Duration;

use evc_runtime::Loc;
use tokio::task::JoinSet;

use crate::applier::Jobs;
use crate::protocol::{FetchRequest, natural};
use crate::transfer::fetch::{Client, Peers, catch_up};

/// The transfers of a member's driver.
pub(crate) struct Fetcher {
    at: Loc,
    peers: Peers,
    jobs: Jobs,
    /// How long a peer may be silent before the fetcher first tries another one.
    patience: Duration,
    /// The running transfer, if any. It returns its request, and the position that it has reached.
    transfer: JoinSet<Option<(FetchRequest, u64)>>,
    /// The latest request.
    latest: Option<FetchRequest>,
}

impl Fetcher {
    pub fn new(at: Loc, peers: Peers, jobs: Jobs, patience: Duration) -> Self {
        Self { at, peers, jobs, patience, transfer: JoinSet::new(), latest: None }
    }

    /// Starts a transfer, unless one runs. A new term cancels a transfer from any other source than
    /// its leader: the cluster may now need this member, and that source may be slow.
    pub fn request(&mut self, request: FetchRequest) {
        let earlier = self.latest.replace(request.clone()).filter(|it| it.term != request.term);
        let source = earlier.map(|earlier| self.peers.source.borrow().unwrap_or(earlier.leader));
        if source.is_some_and(|source| source != request.leader) {
            self.peers.source.send_replace(None);
        } else if !self.transfer.is_empty() {
            return;
        }
        let Self { at, patience, .. } = *self;
        let sources = self.sources(&request);
        let jobs = self.jobs.clone();
        self.transfer = JoinSet::new();
        self.transfer.spawn(async move {
            let wanted = natural(request.snapshot.count);
            let (_, reached) = catch_up(at, &sources, &jobs, wanted, patience).await?;
            Some((request, reached))
        });
    }

    /// The leader, and then the other members. Any archive will do, because it has only committed
    /// batches.
    fn sources(&self, request: &FetchRequest) -> Vec<Client> {
        let members = request.snapshot.members.addresses.iter().map(|(member, _)| *member);
        let mut sources = vec![request.leader];
        sources.extend(members.filter(|member| ![self.at, request.leader].contains(member)));
        sources.into_iter().filter_map(|source| self.peers.client(source)).collect()
    }

    /// Waits for the running transfer, and returns the newest request whose position the archive
    /// has reached. `None` if there is no transfer, or it fails.
    pub async fn next(&mut self) -> Option<FetchRequest> {
        let ended = self.transfer.join_next().await?;
        let latest = self.latest.clone();
        let (request, reached) = ended.expect("a transfer does not panic")?;
        latest.into_iter().chain([request]).find(|it| natural(it.snapshot.count) <= reached)
    }
}
