//! TCP, between machines: choosing an address of a host, and detecting unreachable peers.
//!
//! A machine that loses power or its network does not close its connections. The system would
//! retransmit for a quarter of an hour, and not notice at all if there is nothing to send. So every
//! connection between nodes is configured, on both sides, to be cut when the other machine does not
//! answer for [`PEER_TIMEOUT`]. The system sends probes on idle connections, so the protocol needs
//! no heartbeats. A machine answers the probes even if the program is busy or stopped.

#[cfg(test)]
mod tests;

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::net::{TcpListener, TcpSocket, TcpStream, lookup_host};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// The time after which a connection is cut if the other machine does not answer, or if the
/// system's buffers are full and the other program does not read.
pub const PEER_TIMEOUT: Duration = Duration::from_secs(10);

/// The idle time after which the system sends a probe, and the interval between probes.
const KEEPALIVE: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(1));

/// The time limit for resolving a host, and for connecting to an address.
const CONNECT_TIME_MAX: Duration = Duration::from_secs(5);

/// How long a connection attempt runs alone before the host's next address is tried in parallel.
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// How many connections the system keeps until the node accepts them.
pub(super) const BACKLOG: u32 = 1024;

/// Listens at `host:port`. The host `[::]` stands for all addresses of the machine, even if it has
/// only IPv4 or only IPv6.
///
/// # Errors
/// If the address is malformed, belongs to another machine, or is in use.
pub async fn bind(address: &str) -> io::Result<TcpListener> {
    bind_without_listening(address).await?.listen(BACKLOG)
}

/// Checks that a program could listen at `host:port` now. The check accepts no connection, so a
/// client that waits for the port cannot take the check for a program that is ready.
///
/// # Errors
/// If the address is malformed, belongs to another machine, or is in use.
pub async fn check_address(address: &str) -> io::Result<()> {
    bind_without_listening(address).await.map(drop)
}

/// Binds a socket to the first address of `host:port` that is free.
async fn bind_without_listening(address: &str) -> io::Result<TcpSocket> {
    let mut failures = Vec::new();
    for address in lookup_host(address).await? {
        match bind_to_address(address) {
            Ok(socket) => return Ok(socket),
            Err(error) => failures.push((address, error)),
        }
    }
    Err(combine_errors(failures))
}

/// Binds a socket to `address`. On a machine without IPv6, `[::]` stands for `0.0.0.0`.
fn bind_to_address(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = match address {
        SocketAddr::V4(_) => TcpSocket::new_v4()?,
        SocketAddr::V6(_) if address.ip().is_unspecified() => {
            let Ok(socket) = TcpSocket::new_v6() else {
                return bind_to_address((Ipv4Addr::UNSPECIFIED, address.port()).into());
            };
            SockRef::from(&socket).set_only_v6(false)?;
            socket
        }
        SocketAddr::V6(_) => TcpSocket::new_v6()?,
    };
    // On Windows, this option would let other programs take the port.
    #[cfg(unix)]
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    Ok(socket)
}

/// Connects to the first address of `host:port` that answers.
pub async fn connect(address: &str) -> io::Result<TcpStream> {
    let found = timeout(CONNECT_TIME_MAX, lookup_host(address)).await;
    let found = found.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))?;
    let stream = connect_to_first(found.collect(), TcpStream::connect).await?;
    set_socket_options(&stream)?;
    Ok(stream)
}

/// Sets the socket options of `stream`: no delay, because links batch messages themselves, and
/// keep-alive probes that cut the connection when the other machine is unreachable.
pub fn set_socket_options(stream: &TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let socket = SockRef::from(stream);
    let (begin, again) = KEEPALIVE;
    let count = (PEER_TIMEOUT - begin).as_secs() / again.as_secs();
    let keepalive = TcpKeepalive::new().with_time(begin).with_interval(again);
    socket.set_tcp_keepalive(&keepalive.with_retries(count as u32))?;
    // Other systems have fixed limits for unacknowledged data.
    #[cfg(any(target_os = "linux", target_os = "android"))]
    socket.set_tcp_user_timeout(Some(PEER_TIMEOUT))?;
    Ok(())
}

/// Returns the result of `connect` for the first of `addresses` that answers. Each attempt has the
/// full time limit. The next address is tried when an attempt has failed, or in parallel after a
/// while.
async fn connect_to_first<T: Send + 'static, Attempt>(
    addresses: Vec<SocketAddr>,
    connect: impl Fn(SocketAddr) -> Attempt,
) -> io::Result<T>
where
    Attempt: Future<Output = io::Result<T>> + Send + 'static,
{
    let mut attempts = JoinSet::new();
    let mut failures = Vec::new();
    let mut addresses = addresses.into_iter();
    loop {
        if let Some(address) = addresses.next() {
            let attempt = timeout(CONNECT_TIME_MAX, connect(address));
            attempts.spawn(async move { (address, attempt.await) });
        }
        tokio::select! {
            ended = attempts.join_next() => match ended {
                Some(Ok((_, Ok(Ok(connected))))) => return Ok(connected),
                Some(Ok((address, Ok(Err(error))))) => failures.push((address, error)),
                Some(Ok((address, Err(_)))) => {
                    failures.push((address, io::ErrorKind::TimedOut.into()));
                }
                Some(Err(error)) => return Err(io::Error::other(error)),
                None => return Err(combine_errors(failures)),
            },
            () = sleep(ATTEMPT_DELAY), if addresses.len() > 0 => {}
        }
    }
}

/// Combines the errors of all addresses of a host.
fn combine_errors(mut failures: Vec<(SocketAddr, io::Error)>) -> io::Error {
    match failures.len() {
        0 => io::Error::new(io::ErrorKind::NotFound, "the host has no address"),
        1 => failures.remove(0).1,
        _ => {
            let kind = failures.last().map_or(io::ErrorKind::Other, |(_, error)| error.kind());
            let lines = failures.iter().map(|(address, error)| format!("{address}: {error}"));
            io::Error::new(kind, lines.collect::<Vec<_>>().join("; "))
        }
    }
}
