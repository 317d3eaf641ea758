//! Sockets: [TCP](tcp) between machines, or [Unix sockets](unix) within one.
//!
//! Both carry the same bytes. A Unix socket costs about a third of the processor time, and the
//! permissions of its file say who may connect.

pub(crate) mod local;
mod tcp;
#[cfg(unix)]
mod unix;

use std::fmt::{self, Display, Formatter};
use std::io;
use std::net::{Ipv4Addr, SocketAddr};

use evc_config::unix_socket_path;
use evc_runtime::Loc;
#[cfg(unix)]
use tokio::net::UnixStream;
use tokio::net::{TcpListener, lookup_host};
use tokio::sync::Mutex;
use tracing::debug;

use crate::connection::Connection;
use crate::host;

pub use tcp::PEER_TIMEOUT;
pub use tcp::{bind as bind_tcp, check_address as check_tcp_address};

/// Opens a socket from the location `from` to `address`, which is written as in a configuration.
pub(crate) async fn connect(from: Loc, address: &str) -> io::Result<Connection> {
    if let Some(host) = host::simulated_host() {
        return host.connect(from, address).await.map(Connection::plain);
    }
    match unix_socket_path(address) {
        #[cfg(unix)]
        Some(path) => UnixStream::connect(path).await.map(Connection::plain),
        #[cfg(not(unix))]
        Some(_) => Err(no_unix_sockets_error()),
        None => tcp::connect(address).await.map(Connection::plain),
    }
}

#[cfg(not(unix))]
fn no_unix_sockets_error() -> io::Error {
    io::Error::new(io::ErrorKind::Unsupported, "this system has no Unix sockets")
}

/// Accepts connections at an address.
#[derive(Debug)]
pub(crate) enum Acceptor {
    Tcp(TcpListener, SocketAddr),
    #[cfg(unix)]
    Unix(unix::Acceptor),
    Simulated(Mutex<host::Incoming>, Box<str>),
}

impl Acceptor {
    /// Binds `address`, which is written as in a configuration.
    pub async fn bind(address: &str) -> io::Result<Self> {
        if let Some(host) = host::simulated_host() {
            return Ok(Self::Simulated(Mutex::new(host.listen(address)?), address.into()));
        }
        match unix_socket_path(address) {
            #[cfg(unix)]
            Some(path) => unix::Acceptor::bind(path, false).await.map(Self::Unix),
            #[cfg(not(unix))]
            Some(_) => Err(no_unix_sockets_error()),
            None => {
                let listener = tcp::bind(address).await?;
                let here = listener.local_addr()?;
                Ok(Self::Tcp(listener, here))
            }
        }
    }

    /// Waits for the next connection, and returns it with the peer's address.
    pub async fn accept(&self) -> io::Result<(Connection, Peer)> {
        match self {
            Self::Tcp(listener, _) => loop {
                let (stream, peer) = listener.accept().await?;
                match tcp::set_socket_options(&stream) {
                    Ok(()) => return Ok((Connection::plain(stream), Peer::Tcp(peer))),
                    Err(error) => debug!("the connection from {peer} has ended: {error}"),
                }
            },
            #[cfg(unix)]
            Self::Unix(acceptor) => {
                Ok((Connection::plain(acceptor.accept().await?), self.local_address()))
            }
            Self::Simulated(incoming, _) => {
                let stream =
                    incoming.lock().await.recv().await.ok_or(io::ErrorKind::NotConnected)?;
                Ok((Connection::plain(stream), self.local_address()))
            }
        }
    }

    /// Returns the address at which this socket accepts connections.
    pub fn local_address(&self) -> Peer {
        match self {
            Self::Tcp(_, here) => Peer::Tcp(*here),
            #[cfg(unix)]
            Self::Unix(acceptor) => Peer::Unix(acceptor.path().into()),
            Self::Simulated(_, address) => Peer::Simulated(address.clone()),
        }
    }
}

/// The address of a peer, as far as this end knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Peer {
    Tcp(SocketAddr),
    /// On this machine, at the other end of the Unix socket with this path.
    #[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has such sockets"))]
    Unix(Box<str>),
    /// At the other end of a connection to this simulated address.
    Simulated(Box<str>),
}

impl Peer {
    /// Returns the peer's socket address. A peer without a port gets port 0 of this machine.
    pub fn address(&self) -> SocketAddr {
        match self {
            Self::Tcp(address) => *address,
            Self::Unix(_) | Self::Simulated(_) => SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
        }
    }

    /// Returns whether `address`, written as in a configuration, refers to this address.
    pub async fn matches_address(&self, address: &str) -> io::Result<bool> {
        Ok(match (self, unix_socket_path(address)) {
            (Self::Unix(bound), Some(path)) => **bound == *path,
            (Self::Tcp(bound), None) => lookup_host(address).await?.any(|found| found == *bound),
            (Self::Simulated(bound), _) => **bound == *address,
            _ => false,
        })
    }
}

impl Display for Peer {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tcp(address) => write!(f, "{address}"),
            Self::Unix(path) => write!(f, "unix:{path}"),
            Self::Simulated(address) => f.write_str(address),
        }
    }
}
