//! The limits for the clients of all replicas in this program.

use std::sync::Arc;
use std::time::Duration;

use evc_net::Config;
use evc_net::listener::CONNECTIONS_MAX;
use kv_core::budget::Budget;
use tokio::sync::Semaphore;
use tracing::info;

use crate::gate::Gate;
use crate::shutdown::Shutdown;

/// How many clients may be connected if there are enough file descriptors.
const CLIENTS_MAX: usize = 10_000;

/// The file descriptors that the program needs apart from its nodes, mostly for connections that
/// read metrics.
const PROGRAM_FILES: usize = 96;

/// The file descriptors of a node apart from its connections: its folder, logs, states and sockets.
const NODE_FILES: usize = 16;

/// The memory for requests that have not been answered yet.
const REQUEST_BUDGET: usize = 128 << 20;

/// The memory for replies that clients have not read.
const REPLY_BUDGET: usize = 128 << 20;

/// The limits that all client connections share.
#[derive(Clone)]
pub struct Limits {
    /// One permit for each client that may connect.
    pub clients: Arc<Semaphore>,
    /// The memory for requests.
    pub requests: Budget,
    /// The memory for replies.
    pub replies: Budget,
    /// How long a connection waits for a quorum, and for its client to read.
    pub timeout: Duration,
    /// The password and the certificate.
    pub gate: Gate,
    /// The end of all connections.
    pub shutdown: Shutdown,
}

impl Limits {
    /// Computes the limits for a program that runs `nodes` of the nodes in `config`. Raises the
    /// limit on open files if necessary.
    pub fn new(config: &Config, nodes: usize, timeout: Duration, gate: Gate) -> Self {
        let locations = config.places.len();
        let accepted = CONNECTIONS_MAX.max(2 * locations);
        // A node and its companion each have a link to each location.
        let reserved = PROGRAM_FILES + nodes * (NODE_FILES + accepted + 2 * locations);
        let files = raise_open_file_limit(reserved + CLIENTS_MAX);
        // With very few file descriptors, clients still get an eighth, so nodes cannot accept all
        // their connections.
        let clients = files.saturating_sub(reserved).max(files / 8).min(CLIENTS_MAX);
        if clients < CLIENTS_MAX {
            info!("at most {clients} clients may connect, because the limit of files is {files}");
        }
        Self {
            clients: Arc::new(Semaphore::new(clients)),
            requests: Budget::new(REQUEST_BUDGET),
            replies: Budget::new(REPLY_BUDGET),
            timeout,
            gate,
            shutdown: Shutdown::default(),
        }
    }
}

/// Raises the limit of open files towards `wanted`, as far as the system allows, and returns it.
#[cfg(unix)]
fn raise_open_file_limit(wanted: usize) -> usize {
    use nix::sys::resource::{Resource, getrlimit, rlim_t, setrlimit};

    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE).expect("every Unix has this limit");
    let raised = hard.min(wanted as rlim_t).max(soft);
    let files = setrlimit(Resource::RLIMIT_NOFILE, raised, hard).map_or(soft, |()| raised);
    usize::try_from(files).unwrap_or(usize::MAX)
}

/// Returns `wanted`, because systems other than Unix have no such limit on open files.
#[cfg(not(unix))]
fn raise_open_file_limit(wanted: usize) -> usize {
    wanted
}
