//! The socket at which Redis clients connect.

use std::io::Write;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use evc_net::{bind_tcp, check_tcp_address};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};
use tracing::{debug, warn};

use crate::backend::Backend;
use crate::connection::{Next, Session};
use crate::limits::Limits;
use crate::trouble::Trouble;

/// The minimum time between two warnings of one kind, because clients can cause many.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// The pause after a failure to accept a connection.
const RETRY_AFTER: Duration = Duration::from_millis(50);

/// The error of Redis, which client libraries recognise.
const TOO_MANY: &[u8] = b"-ERR max number of clients reached\r\n";

/// Listens for the clients of a replica, at `number` ports after that of `address`, and prints the
/// command that connects there.
///
/// # Errors
/// If the address is malformed, or not free.
pub async fn bind_client_socket(address: &str, number: usize) -> Result<TcpListener, Trouble> {
    let (host, port) = host_and_port(address, number)?;
    let own_address = join_host_and_port(host, port);
    let failed = |source| cannot_listen(&own_address, source);
    let socket = bind_tcp(&own_address).await.map_err(failed)?;
    // For the port 0, the system has chosen one.
    let port = socket.local_addr().map_err(failed)?.port();
    // Standard output may be closed.
    drop(writeln!(std::io::stdout(), "redis-cli -h {host} -p {port}"));
    Ok(socket)
}

/// Checks that `count` replicas can [`bind_client_socket`]. Each start adds a file to the data
/// folder, and a service manager repeats a failed start every second, so this comes before the
/// folder is opened. The ports do not open yet, because clients would then hang while the data are
/// read.
///
/// # Errors
/// As for [`bind_client_socket`].
pub async fn check_ports(address: &str, count: usize) -> Result<(), Trouble> {
    for number in 0..count {
        let (host, port) = host_and_port(address, number)?;
        let own_address = join_host_and_port(host, port);
        let failed = |source| cannot_listen(&own_address, source);
        check_tcp_address(&own_address).await.map_err(failed)?;
    }
    Ok(())
}

fn cannot_listen(address: &str, source: std::io::Error) -> Trouble {
    Trouble::Listen { address: address.to_owned(), source }
}

/// Splits `address` into its host, without IPv6 brackets, and its port plus `number`. For example,
/// `[::1]:7381` and 2 give `::1` and 7383. The port 0, with which the system chooses, stays 0.
pub fn host_and_port(address: &str, number: usize) -> Result<(&str, u16), Trouble> {
    let refuse = |reason: &str| cannot_listen(address, std::io::Error::other(reason));
    let malformed = || refuse("expected HOST:PORT, such as 127.0.0.1:7381 or [::1]:7381");
    let (host, first_port) = address.rsplit_once(':').ok_or_else(malformed)?;
    let host = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    let first_port = first_port.parse::<u16>().ok().ok_or_else(malformed)?;
    if first_port == 0 {
        return Ok((host, 0));
    }
    let Ok(port) = u16::try_from(usize::from(first_port) + number) else {
        return Err(refuse("further replicas would need ports above 65535: choose a lower port"));
    };
    Ok((host, port))
}

/// Writes `::1` and 7383 as `[::1]:7383`.
fn join_host_and_port(host: &str, port: u16) -> String {
    let is_ipv6 = host.contains(':');
    if is_ipv6 { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

/// Answers clients until the replica is gone, or until all connections have closed after a request
/// to shut down.
pub async fn serve(socket: TcpListener, backend: Backend, limits: Limits) {
    let browsers = Arc::new(Warning::default());
    let refusals = Warning::default();
    let failures = Warning::default();
    let mut sessions = JoinSet::new();
    loop {
        let accepted = tokio::select! {
            () = backend.closed() => break,
            () = limits.shutdown.requested() => break,
            // A session that has panicked has printed that, and harms no other.
            Some(_) = sessions.join_next() => continue,
            accepted = socket.accept() => accepted,
        };
        let (stream, peer) = match accepted {
            Ok(accepted) => accepted,
            Err(error) => {
                if failures.is_due() {
                    warn!("cannot accept clients: {error}");
                }
                sleep(RETRY_AFTER).await;
                continue;
            }
        };
        let Ok(permit) = Arc::clone(&limits.clients).try_acquire_owned() else {
            if refusals.is_due() {
                warn!("connection from {peer} refused: too many clients are connected");
            }
            reject_client(stream).unwrap_or_else(|error| debug!("{peer}: {error}"));
            continue;
        };
        let session = Session::serve(stream, backend.clone(), limits.clone());
        let browsers = Arc::clone(&browsers);
        sessions.spawn(async move {
            match session.await {
                Ok(Next::Abort) if browsers.is_due() => warn!(
                    "connection from {peer} closed: it sends requests of HTTP, by which a web page \
                     may try to reach the data"
                ),
                Ok(_) => {}
                Err(error) => debug!("{peer}: {error}"),
            }
            drop(permit);
        });
    }
    drop(socket);
    while sessions.join_next().await.is_some() {}
}

/// Sends the error for too many clients, and closes the connection without waiting.
fn reject_client(stream: TcpStream) -> std::io::Result<()> {
    stream.into_std()?.write_all(TOO_MANY)
}

/// The time of the last warning of one kind.
#[derive(Default)]
struct Warning(Mutex<Option<Instant>>);

impl Warning {
    /// Returns whether `WARNING_INTERVAL` has passed since the last warning. If so, restarts the
    /// interval, because the caller then warns.
    fn is_due(&self) -> bool {
        let mut warned = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let is_due = warned.is_none_or(|last| last.elapsed() >= WARNING_INTERVAL);
        if is_due {
            *warned = Some(Instant::now());
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::host_and_port;

    #[test]
    fn addresses_have_a_host_and_a_port() {
        assert_eq!(host_and_port("localhost:7381", 2).unwrap(), ("localhost", 7383));
        assert_eq!(host_and_port("[::1]:7381", 0).unwrap(), ("::1", 7381));
        assert_eq!(host_and_port("localhost:0", 2).unwrap(), ("localhost", 0));
        for wrong in ["7381", "[::1]", "localhost:", "localhost:65535"] {
            assert!(host_and_port(wrong, 1).is_err(), "{wrong}");
        }
    }
}
