//! Configurations with addresses that are free.

#[cfg(test)]
mod tests;

use std::io;
use std::net::TcpListener;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicUsize, Ordering};

/// How addresses in configurations begin.
const LOOPBACK: &str = "\"127.0.0.1:";

/// How many candidates this program has tried.
static TRIED: AtomicUsize = AtomicUsize::new(0);

/// The ports that this program may use; `EVC_PORTS=FIRST-LAST` names others. They are below those
/// that systems give to outgoing connections: one of these could take the port of a server that is
/// being started again.
fn candidates() -> io::Result<RangeInclusive<u16>> {
    let Ok(text) = std::env::var("EVC_PORTS") else { return Ok(10_000..=29_999) };
    let range = |(first, last): (&str, &str)| Some(first.parse().ok()?..=last.parse().ok()?);
    let wrong = || io::Error::other(format!("EVC_PORTS is `{text}`, not FIRST-LAST"));
    text.split_once('-').and_then(range).ok_or_else(wrong)
}

/// Listens at the next candidate that is free now.
fn bind_next_port() -> io::Result<TcpListener> {
    let ports = candidates()?;
    // Programs that run at the same time start with different ports.
    let start = std::process::id() as usize % 200 * 100;
    let mut last = io::ErrorKind::AddrInUse.into();
    for _ in ports.clone() {
        let next = (start + TRIED.fetch_add(1, Ordering::Relaxed)) % ports.len();
        let port = ports.clone().nth(next).expect("the range is longer");
        match TcpListener::bind(("127.0.0.1", port)) {
            Ok(socket) => return Ok(socket),
            Err(error) => last = error,
        }
    }
    Err(last)
}

/// A port of the loopback interface that is free, and that no other test of this program gets.
///
/// # Panics
/// If the system has no free ports.
pub fn free_port() -> u16 {
    let address = bind_next_port().and_then(|socket| socket.local_addr());
    address.expect("a test needs a free port").port()
}

/// The text of a configuration on the loopback interface, with addresses of its own.
#[derive(Clone, Debug)]
pub struct Addresses {
    text: String,
}

impl Addresses {
    /// A configuration with the addresses that it has.
    pub fn new(text: &str) -> Self {
        Self { text: text.to_owned() }
    }

    /// Gives every address of `text` that is a string `127.0.0.1:PORT` a port that is free now.
    ///
    /// # Errors
    /// If the system has no free ports.
    pub fn fresh(text: &str) -> io::Result<Self> {
        let mut parts = text.split(LOOPBACK);
        let mut fresh = parts.next().unwrap_or_default().to_owned();
        // All are held until all are known, so that no two are the same.
        let mut held = Vec::new();
        for part in parts {
            let socket = bind_next_port()?;
            let rest = part.trim_start_matches(|c: char| c.is_ascii_digit());
            fresh.push_str(&format!("{LOOPBACK}{}{rest}", socket.local_addr()?.port()));
            held.push(socket);
        }
        Ok(Self { text: fresh })
    }

    /// The configuration.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The address of a location.
    pub fn of(&self, location: &str) -> Option<&str> {
        self.text.lines().find_map(|line| {
            let (name, rest) = line.split_once('=')?;
            let (address, _) = rest.trim().strip_prefix('"')?.split_once('"')?;
            (name.trim().trim_matches('"') == location).then_some(address)
        })
    }

    /// The configuration of who is to reach `location` at another address, that of a
    /// [`Proxy`](crate::Proxy) say.
    pub fn with(&self, location: &str, address: &str) -> Self {
        let text = match self.of(location) {
            Some(old) => self.text.replace(&format!("\"{old}\""), &format!("\"{address}\"")),
            None => self.text.clone(),
        };
        Self { text }
    }
}
