//! The sockets at which a program serves other programs of its machine, and who may use them.

use std::fmt::{self, Display, Formatter};
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;

use sha2::{Digest, Sha256};
use tokio::net::{TcpListener, TcpStream};

use super::Peer;
use crate::connection::Connection;

/// The least number of characters in a secret.
const SECRET_CHARS_MIN: usize = 16;

/// An address that only programs of this machine can reach.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LocalAddress {
    /// A port that all users of the machine can reach.
    Loopback(SocketAddr),
    /// The path of a Unix socket that only its owner can use.
    Unix(String),
}

impl LocalAddress {
    /// Parses `unix:PATH`, or a loopback address with a port. Host names are not resolved, because
    /// they could resolve to any address.
    pub fn parse(text: &str) -> Result<Self, String> {
        if let Some(path) = text.strip_prefix("unix:").filter(|path| !path.is_empty()) {
            return Ok(Self::Unix(path.to_owned()));
        }
        let port = text.strip_prefix("localhost:").and_then(|port| port.parse().ok());
        let local = port.map(|port| SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port));
        match local.or_else(|| text.parse().ok()) {
            Some(address) if address.ip().is_loopback() => Ok(Self::Loopback(address)),
            Some(address) => Err(format!(
                "{} is not a loopback address, and this connection has no TLS; use \
                 127.0.0.1:{port} or [::1]:{port}",
                address.ip(),
                port = address.port()
            )),
            None => Err(format!(
                "expected a Unix socket such as unix:evc.sock, or a loopback address such as \
                 127.0.0.1:7200, found `{text}`"
            )),
        }
    }

    /// Connects to the program that listens here.
    pub async fn connect(&self) -> io::Result<Connection> {
        match self {
            Self::Loopback(address) => TcpStream::connect(address).await.map(Connection::plain),
            #[cfg(unix)]
            Self::Unix(path) => tokio::net::UnixStream::connect(path).await.map(Connection::plain),
            #[cfg(not(unix))]
            Self::Unix(_) => Err(super::no_unix_sockets_error()),
        }
    }
}

impl Display for LocalAddress {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Loopback(address) => write!(f, "{address}"),
            Self::Unix(path) => write!(f, "unix:{path}"),
        }
    }
}

/// Accepts connections that, unlike those between nodes, may stay unread for any time.
#[derive(Debug)]
pub(crate) enum LocalSocket {
    Tcp(TcpListener),
    #[cfg(unix)]
    Unix(super::unix::Acceptor),
}

impl LocalSocket {
    /// Listens at `address`.
    pub async fn bind(address: &LocalAddress) -> io::Result<Self> {
        match address {
            LocalAddress::Loopback(address) => {
                super::bind_tcp(&address.to_string()).await.map(Self::Tcp)
            }
            #[cfg(unix)]
            LocalAddress::Unix(path) => {
                super::unix::Acceptor::bind(path, true).await.map(Self::Unix)
            }
            #[cfg(not(unix))]
            LocalAddress::Unix(_) => Err(super::no_unix_sockets_error()),
        }
    }

    /// Returns the address. The system has chosen its port if the given one was 0.
    pub fn address(&self) -> io::Result<LocalAddress> {
        match self {
            Self::Tcp(listener) => listener.local_addr().map(LocalAddress::Loopback),
            #[cfg(unix)]
            Self::Unix(acceptor) => Ok(LocalAddress::Unix(acceptor.path().to_owned())),
        }
    }

    /// Waits for the next connection, and returns it with the peer's address.
    pub async fn accept(&self) -> io::Result<(Connection, Peer)> {
        match self {
            Self::Tcp(listener) => {
                let (stream, peer) = listener.accept().await?;
                if let Err(error) = stream.set_nodelay(true) {
                    tracing::debug!("what is written to {peer} may be delayed: {error}");
                }
                Ok((Connection::plain(stream), Peer::Tcp(peer)))
            }
            #[cfg(unix)]
            Self::Unix(acceptor) => {
                let stream = acceptor.accept().await?;
                Ok((Connection::plain(stream), Peer::Unix(acceptor.path().into())))
            }
        }
    }
}

/// The secret that a program has to show at a TCP port.
#[derive(Clone)]
pub(crate) struct Secret(String);

impl Secret {
    /// Reads the secret from a file that only its owner can read.
    pub fn read(path: &Path) -> Result<Self, String> {
        let remedy =
            format!("make one with `(umask 077; openssl rand -hex 32 > {})`", path.display());
        let text =
            evc_config::node::read_text(path).map_err(|error| format!("{error}; {remedy}"))?;
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt;
            let metadata = std::fs::metadata(path).map_err(|error| error.to_string())?;
            if metadata.permissions().mode() & 0o077 != 0 {
                let path = path.display();
                return Err(format!("other users can read or write it; run `chmod 600 {path}`"));
            }
        }
        let secret = text.trim();
        if secret.len() < SECRET_CHARS_MIN || !secret.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(format!(
                "expected one word of at least {SECRET_CHARS_MIN} ASCII characters; {remedy}"
            ));
        }
        Ok(Self(secret.to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns whether `shown` is this secret. Comparing digests takes a time that reveals nothing
    /// about the secret.
    pub fn matches(&self, shown: &[u8]) -> bool {
        Sha256::digest(&self.0) == Sha256::digest(shown)
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(..)")
    }
}
