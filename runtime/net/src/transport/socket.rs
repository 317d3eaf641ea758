//! Sockets: [TCP](tcp) between machines, or [Unix sockets](unix) within one.
//!
//! Both carry the same bytes. A Unix socket costs about a third of the processor time, and the
//! permissions of its file say who may connect.

mod tcp;
#[cfg(unix)]
mod unix;

use std::fmt::{self, Display, Formatter};
use std::io;
use std::net::{Ipv4Addr, SocketAddr};

use evc_config::unix_socket;
use evc_runtime::Loc;
#[cfg(unix)]
use tokio::net::UnixStream;
use tokio::net::{TcpListener, lookup_host};
use tokio::sync::Mutex;
use tracing::debug;

use crate::host;
use crate::transport::connection::Connection;

pub use tcp::PEER_TIMEOUT;
pub(crate) use tcp::bind as bind_tcp;

/// Connects a location to an address of a configuration.
pub(crate) async fn connect(from: Loc, address: &str) -> io::Result<Connection> {
    if let Some(host) = host::simulated() {
        return host.connect(from, address).await.map(Connection::over);
    }
    match unix_socket(address) {
        #[cfg(unix)]
        Some(path) => UnixStream::connect(path).await.map(Connection::over),
        #[cfg(not(unix))]
        Some(_) => Err(without_unix_sockets()),
        None => tcp::connect(address).await.map(Connection::over),
    }
}

#[cfg(not(unix))]
fn without_unix_sockets() -> io::Error {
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
    /// Binds an address of a configuration.
    pub async fn bind(address: &str) -> io::Result<Self> {
        if let Some(host) = host::simulated() {
            return Ok(Self::Simulated(Mutex::new(host.listen(address)?), address.into()));
        }
        match unix_socket(address) {
            #[cfg(unix)]
            Some(path) => unix::Acceptor::bind(path).await.map(Self::Unix),
            #[cfg(not(unix))]
            Some(_) => Err(without_unix_sockets()),
            None => {
                let listener = tcp::bind(address).await?;
                let here = listener.local_addr()?;
                Ok(Self::Tcp(listener, here))
            }
        }
    }

    /// The next connection.
    pub async fn accept(&self) -> io::Result<(Connection, Peer)> {
        match self {
            Self::Tcp(listener, _) => loop {
                let (stream, peer) = listener.accept().await?;
                match tcp::prepare(&stream) {
                    Ok(()) => return Ok((Connection::over(stream), Peer::Tcp(peer))),
                    Err(error) => debug!("the connection from {peer} has ended: {error}"),
                }
            },
            #[cfg(unix)]
            Self::Unix(acceptor) => Ok((Connection::over(acceptor.accept().await?), self.here())),
            Self::Simulated(incoming, _) => {
                let stream =
                    incoming.lock().await.recv().await.ok_or(io::ErrorKind::NotConnected)?;
                Ok((Connection::over(stream), self.here()))
            }
        }
    }

    /// The address at which it accepts connections.
    pub fn here(&self) -> Peer {
        match self {
            Self::Tcp(_, here) => Peer::Tcp(*here),
            #[cfg(unix)]
            Self::Unix(acceptor) => Peer::Unix(acceptor.path().into()),
            Self::Simulated(_, address) => Peer::Simulated(address.clone()),
        }
    }
}

/// Where a peer is, as far as this end knows.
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
    /// Its address. Peers without a port have port 0 of this machine.
    pub fn address(&self) -> SocketAddr {
        match self {
            Self::Tcp(address) => *address,
            Self::Unix(_) | Self::Simulated(_) => SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
        }
    }

    /// Whether an address of a configuration is this one.
    pub async fn is_at(&self, address: &str) -> io::Result<bool> {
        Ok(match (self, unix_socket(address)) {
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
