//! The fetcher: it lets a lagging member download the batches that the leader's node has discarded.
//!
//! Each heartbeat of the leader causes a new request, so the fetcher may drop any of them.

use std::time::Duration;

use evc_runtime::Loc;
use tokio::task::JoinSet;

use crate::applier::Jobs;
use crate::protocol::{FetchRequest, from_protocol_int};
use crate::transfer::fetch::{Client, Peers, catch_up};

/// The part of the driver that downloads missing batches from peers.
pub(crate) struct Fetcher {
    at: Loc,
    peers: Peers,
    jobs: Jobs,
    /// The initial time for which a peer may be silent before the fetcher tries another peer.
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

    /// Starts a transfer for `request`, unless a transfer is running. A request from a new term
    /// cancels a running transfer whose source is not the new leader: the cluster may now need this
    /// member, and that source may be slow.
    pub fn start_transfer(&mut self, request: FetchRequest) {
        let earlier = self.latest.replace(request.clone()).filter(|it| it.term != request.term);
        let source = earlier.map(|earlier| self.peers.source.borrow().unwrap_or(earlier.leader));
        if source.is_some_and(|source| source != request.leader) {
            self.peers.source.send_replace(None);
        } else if !self.transfer.is_empty() {
            return;
        }
        let Self { at, patience, .. } = *self;
        let sources = self.source_clients(&request);
        let jobs = self.jobs.clone();
        self.transfer = JoinSet::new();
        self.transfer.spawn(async move {
            let wanted = from_protocol_int(request.snapshot.count);
            let (_, reached) = catch_up(at, &sources, &jobs, wanted, patience).await?;
            Some((request, reached))
        });
    }

    /// Returns clients for the peers to fetch from: first the leader, then the other members. Any
    /// archive will do, because archives contain only committed batches.
    fn source_clients(&self, request: &FetchRequest) -> Vec<Client> {
        let members = request.snapshot.members.addresses.iter().map(|(member, _)| *member);
        let mut sources = vec![request.leader];
        sources.extend(members.filter(|member| ![self.at, request.leader].contains(member)));
        sources.into_iter().filter_map(|source| self.peers.client(source)).collect()
    }

    /// Waits for the running transfer, and returns the newest request whose position the archive
    /// has reached. Returns `None` if there is no transfer, or if it fails.
    pub async fn next_completed(&mut self) -> Option<FetchRequest> {
        let ended = self.transfer.join_next().await?;
        let latest = self.latest.clone();
        let (request, reached) = ended.expect("a transfer does not panic")?;
        latest
            .into_iter()
            .chain([request])
            .find(|it| from_protocol_int(it.snapshot.count) <= reached)
    }
}
