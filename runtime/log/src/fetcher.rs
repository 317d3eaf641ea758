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
    /// The running transfer, if any.
    transfer: JoinSet<Option<Fetched>>,
    /// The latest request since that transfer began.
    latest: Option<FetchRequest>,
    /// The source of the last successful transfer, with the term of its request.
    favourite: Option<(i64, Loc)>,
}

/// The result of a transfer.
struct Fetched {
    request: FetchRequest,
    source: Loc,
    /// The position that the archive has reached.
    reached: u64,
}

impl Fetcher {
    pub fn new(at: Loc, peers: Peers, jobs: Jobs, patience: Duration) -> Self {
        Self { at, peers, jobs, patience, transfer: JoinSet::new(), latest: None, favourite: None }
    }

    /// Starts a transfer, unless one runs for the same leader. One for an earlier leader is
    /// cancelled, because that leader may have lost its office for being slow.
    pub fn request(&mut self, request: FetchRequest) {
        let earlier = self.latest.replace(request.clone());
        if earlier.is_some_and(|earlier| earlier.leader == request.leader) {
            return;
        }
        let Self { at, patience, .. } = *self;
        let sources = self.sources(&request);
        let jobs = self.jobs.clone();
        self.transfer = JoinSet::new();
        self.transfer.spawn(async move {
            let wanted = natural(request.snapshot.count);
            let (source, reached) = catch_up(at, &sources, &jobs, wanted, patience).await?;
            Some(Fetched { request, source, reached })
        });
    }

    /// The peers in the order in which to ask them. Any archive will do, because it has only
    /// committed batches. The leader's is the longest, but if each transfer first waited for a
    /// leader whose state machine hangs, the member would never catch up with steady writes.
    fn sources(&self, request: &FetchRequest) -> Vec<Client> {
        let members = request.snapshot.members.addresses.iter().map(|(member, _)| *member);
        let mut sources = vec![request.leader];
        sources.extend(members.filter(|member| ![self.at, request.leader].contains(member)));
        sources.sort_by_key(|source| self.favourite != Some((request.term, *source)));
        sources.into_iter().filter_map(|source| self.peers.client(source)).collect()
    }

    /// Waits for the running transfer, and returns the newest request whose position the archive
    /// has reached. `None` if there is no transfer, or it fails.
    pub async fn next(&mut self) -> Option<FetchRequest> {
        let ended = self.transfer.join_next().await?;
        let latest = self.latest.take();
        let Fetched { request, source, reached } = ended.expect("a transfer does not panic")?;
        self.favourite = Some((request.term, source));
        latest.into_iter().chain([request]).find(|it| natural(it.snapshot.count) <= reached)
    }
}
