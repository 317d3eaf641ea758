//! The socket at which Redis clients connect.

use std::io::Write;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep};
use tracing::{debug, warn};

use crate::backend::Backend;
use crate::connection::{Next, Session};
use crate::limits::Limits;
use crate::trouble::Trouble;

/// The least time between two warnings of one kind, because clients can cause many.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// The pause after a failure to accept a connection.
const RETRY_AFTER: Duration = Duration::from_millis(50);

/// The error of Redis, which client libraries recognise.
const TOO_MANY: &[u8] = b"-ERR max number of clients reached\r\n";

/// Listens for the clients of a replica, at so many ports behind that of `address`.
///
/// # Errors
/// If the address is none, or not free.
pub async fn listen(address: &str, number: usize) -> Result<TcpListener, Trouble> {
    let failed = |source| Trouble::Listen { address: address.to_owned(), source };
    let wrong =
        || std::io::Error::other("expected HOST:PORT, such as 127.0.0.1:7381 or [::1]:7381");
    let (host, port) = host_and_port(address, number).ok_or_else(|| failed(wrong()))?;
    let socket = TcpListener::bind((host, port)).await.map_err(failed)?;
    let port = socket.local_addr().map_err(failed)?.port();
    // Standard output may be closed.
    drop(writeln!(std::io::stdout(), "redis-cli -h {host} -p {port}"));
    Ok(socket)
}

/// The host of an address, without the brackets of IPv6, and the port so many behind its own.
fn host_and_port(address: &str, number: usize) -> Option<(&str, u16)> {
    let (host, port) = address.rsplit_once(':')?;
    let host = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    Some((host, port.parse::<u16>().ok()?.checked_add(u16::try_from(number).ok()?)?))
}

/// Answers clients until the replica is gone.
pub async fn serve(socket: TcpListener, backend: Backend, limits: Limits) {
    let browsers = Arc::new(Warning::default());
    let refusals = Warning::default();
    let failures = Warning::default();
    loop {
        let accepted = tokio::select! {
            () = backend.closed() => return,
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
            refuse(stream).unwrap_or_else(|error| debug!("{peer}: {error}"));
            continue;
        };
        let session = Session::serve(stream, backend.clone(), limits.clone());
        let browsers = Arc::clone(&browsers);
        tokio::spawn(async move {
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
}

/// Tells a client that there are too many, and closes its connection without waiting.
fn refuse(stream: TcpStream) -> std::io::Result<()> {
    stream.into_std()?.write_all(TOO_MANY)
}

/// The time of the last warning of one kind.
#[derive(Default)]
struct Warning(Mutex<Option<Instant>>);

impl Warning {
    /// Whether it is time for another warning, which is given then.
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
        assert_eq!(host_and_port("localhost:7381", 2), Some(("localhost", 7383)));
        assert_eq!(host_and_port("[::1]:7381", 0), Some(("::1", 7381)));
        for wrong in ["7381", "[::1]", "localhost:", "localhost:65535"] {
            assert_eq!(host_and_port(wrong, 1), None, "{wrong}");
        }
    }
}
