//! The server of transfers: it sends a member's archive to its peers.

use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard};

use evc_net::bulk::Incoming;
use evc_net::{Directory, host};
use evc_runtime::Loc;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use tracing::info;

use super::{Connection, FetchResponse, Request, SILENCE_MAX, Shutdown, Whereabouts};
use crate::applier::Jobs;
use crate::base::error::{CallError, Failure};
use crate::base::files::{corruption_error, is_damage};
use crate::protocol::hosts::Hosts;
use crate::protocol::status::Status;
use crate::storage::catalog::{Catalog, snapshot_path};
use crate::storage::chain::Chain;
use crate::storage::identity::Identity;
use crate::storage::segment;
use crate::storage::snapshot::{self, Cursor};
use crate::storage::standing::{DISPUTE_ADVICE, Standing};

/// How many transfers a member serves at a time. Further transfers wait.
const TRANSFERS_MAX: usize = 8;

/// The transfer server of a member.
pub(crate) struct Server {
    pub folder: PathBuf,
    pub identity: Mutex<Identity>,
    /// The lock that serialises changes of the identity. It is held while the identity file is
    /// written.
    pub renewal: Mutex<()>,
    pub directory: Directory,
    pub hosts: Arc<Hosts>,
    pub jobs: Jobs,
    pub chain: Chain,
    /// The newest command version that the member supports.
    pub command_version: u32,
    pub status: watch::Receiver<Status>,
    pub standing: watch::Receiver<Standing>,
    /// The signal for the scrubber that a file may be damaged.
    pub suspicion: Arc<Notify>,
}

impl Server {
    /// Serves connections until the node has stopped.
    pub async fn serve_connections(self: Arc<Self>, mut incoming: Incoming, shutdown: Shutdown) {
        let mut transfers = JoinSet::new();
        loop {
            tokio::select! {
                Some(_) = transfers.join_next() => {}
                next = incoming.recv(), if transfers.len() < TRANSFERS_MAX => {
                    let Some((peer, stream)) = next else { return };
                    let server = Arc::clone(&self);
                    let answer = move |connection: &mut Connection| {
                        server.answer_request(peer, connection)
                    };
                    let served =
                        Connection::run_on_thread(stream, shutdown.clone(), SILENCE_MAX, answer);
                    transfers.spawn(async move {
                        if let Err(error) = served.await {
                            info!("a transfer to {peer} has ended early: {error}");
                        }
                    });
                }
            }
        }
    }

    /// The identity of the member.
    pub fn identity(&self) -> MutexGuard<'_, Identity> {
        host::lock(&self.identity)
    }

    /// Stores the cluster ID, unless the member already has one. Blocks.
    pub fn store_cluster_id(&self, cluster: u64) -> Result<(), Failure> {
        let _renewal = host::lock(&self.renewal);
        let identity = self.identity().clone();
        if identity.cluster == 0 {
            let numbered = Identity { cluster, ..identity };
            numbered.write(&self.folder)?;
            *self.identity() = numbered;
            self.directory.join(cluster);
        }
        Ok(())
    }

    /// Waits until the peers have had time to compare their hash chains. Fails if the member's
    /// commands are disputed.
    pub async fn await_audit(&self) -> io::Result<()> {
        match self.standing.clone().wait_for(|it| *it != Standing::Unchecked).await {
            Ok(standing) if standing.allows_copies() => Ok(()),
            Ok(_) => Err(io::Error::other(format!(
                "a peer has applied other commands, and no majority confirms those of this member; \
                 {DISPUTE_ADVICE}"
            ))),
            Err(_) => Err(io::Error::other(CallError::Stopped)),
        }
    }

    /// Reads one request of `peer` from `connection`, and sends the response.
    fn answer_request(&self, peer: Loc, connection: &mut Connection) -> io::Result<()> {
        match connection.receive()? {
            Request::AssignCluster { cluster } => connection.send(&self.assign_cluster(cluster)?),
            Request::Fetch { after, resume } => {
                // Send nothing during a dispute: a peer that copied wrong batches would help to
                // outvote the correct members.
                if let Err(reason) = host::block_on(self.await_audit()) {
                    return connection.send(&FetchResponse::Refused(reason.to_string()));
                }
                let catalog = self.jobs.sync_archive()?;
                let start = catalog.segments.iter().rposition(|first| *first - 1 <= after);
                let sent = match start {
                    _ if after >= catalog.position => {
                        connection.send(&FetchResponse::Batches { last: after })
                    }
                    Some(start) => send_batches(connection, &catalog, start, after),
                    None => send_snapshot(connection, &catalog, resume),
                };
                let is_suspect =
                    |error: &io::Error| is_damage(error) || error.kind() == ErrorKind::NotFound;
                if sent.as_ref().is_err_and(is_suspect) {
                    self.suspicion.notify_one();
                }
                sent
            }
            Request::CommandVersion => connection.send(&self.command_version),
            Request::Checkpoint { position, sender } => {
                if let Some(whereabouts) = sender {
                    self.update_peer_address(peer, &whereabouts);
                }
                connection.send(
                    &self.chain.checkpoint_at(position.min(self.chain.last_checkpoint().position)),
                )
            }
        }
    }

    /// Updates the address of `peer` in the directory, if `whereabouts` has a different address
    /// from a membership that this member has not committed yet.
    fn update_peer_address(&self, peer: Loc, whereabouts: &Whereabouts) {
        let status = self.status.borrow().clone();
        let known = status.member(peer.name()).map(|member| &member.roster_address);
        if whereabouts.commit > status.commit && known.is_some_and(|it| *it != whereabouts.address)
        {
            self.hosts.move_peer(peer, &whereabouts.address);
        }
    }

    /// Accepts a cluster ID if the member is waiting to join, and returns the member's name. Fails
    /// if the member belongs to another cluster.
    fn assign_cluster(&self, cluster: u64) -> io::Result<String> {
        let is_founder = self.identity().is_founder();
        if !is_founder {
            self.store_cluster_id(cluster).map_err(io::Error::other)?;
        }
        let identity = self.identity();
        if identity.cluster == cluster {
            Ok(identity.name.clone())
        } else {
            Err(io::Error::other("the peer belongs to another cluster"))
        }
    }
}

/// Sends the batches after the position `after`. `start` is the index of the segment that contains
/// the first such batch.
fn send_batches(
    connection: &mut Connection,
    catalog: &Catalog,
    start: usize,
    after: u64,
) -> io::Result<()> {
    connection.send(&FetchResponse::Batches { last: catalog.position })?;
    let mut out = BufWriter::with_capacity(1 << 16, connection);
    for index in start..catalog.segments.len() {
        catalog.read_segment(index, |position, batch| {
            if position > after {
                segment::write_record(&mut out, position, batch.bytes())?;
            }
            Ok(())
        })?;
    }
    out.flush()
}

/// Sends the snapshot, or only the part from `resume` on if the peer already has the beginning of
/// the same snapshot.
fn send_snapshot(
    connection: &mut Connection,
    catalog: &Catalog,
    resume: Option<Cursor>,
) -> io::Result<()> {
    let reader = snapshot::Reader::open(&snapshot_path(&catalog.folder))?;
    if reader.cursor.header.position < catalog.snapshot_position() {
        return Err(corruption_error("the snapshot is outdated"));
    }
    let cursor = resume.filter(|it| it.header == reader.cursor.header).unwrap_or(reader.cursor);
    connection.send(&FetchResponse::Snapshot(cursor))?;
    let mut out = BufWriter::new(connection);
    reader.copy_chunks(cursor, &mut out)?;
    out.flush()
}
