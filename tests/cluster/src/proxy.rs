//! Links that can be cut, delayed and narrowed.

#[cfg(test)]
mod tests;

use std::io::{self, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{sleep, spawn};
use std::time::{Duration, Instant};

use crate::history::now;

/// How many bytes are passed on at a time.
const CHUNK_BYTES: usize = 1 << 16;

/// Stands between programs that talk over TCP: whoever connects to it is connected to somebody
/// else. It ends when it is dropped, and its connections with it.
#[derive(Debug)]
pub struct Proxy {
    address: SocketAddr,
    link: Arc<Link>,
}

#[derive(Debug)]
struct Link {
    /// Who is behind the proxy.
    target: String,
    weather: Mutex<Weather>,
}

#[derive(Debug, Default)]
struct Weather {
    cut: bool,
    ended: bool,
    delay: Duration,
    /// The time that a connection takes for each byte.
    byte_time: Duration,
    /// How many more bytes pass before the link is cut, if that is planned.
    bytes_left: Option<usize>,
    /// Both ends of all connections there have been since the last cut.
    open: Vec<TcpStream>,
}

impl Link {
    fn weather(&self) -> MutexGuard<'_, Weather> {
        // Nothing that happens under the lock leaves half of it done.
        self.weather.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn cut(&self) {
        let mut weather = self.weather();
        weather.cut = true;
        weather.bytes_left = None;
        for stream in weather.open.drain(..) {
            // It may have ended by itself.
            drop(stream.shutdown(Shutdown::Both));
        }
    }

    /// Connects who has come with the target.
    fn join(self: &Arc<Self>, near: TcpStream) -> io::Result<()> {
        if self.weather().cut {
            return Ok(());
        }
        let far = TcpStream::connect(&self.target)?;
        near.set_nodelay(true)?;
        far.set_nodelay(true)?;
        let mut weather = self.weather();
        // It may have been cut meanwhile.
        if !weather.cut {
            weather.open.extend([near.try_clone()?, far.try_clone()?]);
            drop(weather);
            self.pass(near.try_clone()?, far.try_clone()?);
            self.pass(far, near);
        }
        Ok(())
    }

    /// Passes on what comes from one end to the other, when its time has come.
    fn pass(self: &Arc<Self>, from: TcpStream, to: TcpStream) {
        let (chunks, late) = channel();
        let link = Arc::clone(self);
        spawn(move || link.read(from, &chunks));
        spawn(move || write(to, &late));
    }

    fn read(&self, mut from: TcpStream, chunks: &Sender<(Instant, Vec<u8>)>) {
        let mut buffer = vec![0; CHUNK_BYTES];
        let mut sent = now();
        while let Ok(count @ 1..) = from.read(&mut buffer) {
            let mut weather = self.weather();
            sent = sent.max(now()) + weather.byte_time * count as u32;
            let due = sent + weather.delay;
            let is_last = weather.bytes_left.is_some_and(|left| left < count);
            weather.bytes_left = weather.bytes_left.map(|left| left.saturating_sub(count));
            drop(weather);
            if is_last {
                return self.cut();
            }
            let chunk = buffer.get(..count).unwrap_or_default().to_vec();
            if chunks.send((due, chunk)).is_err() {
                return;
            }
        }
    }
}

fn write(mut to: TcpStream, chunks: &Receiver<(Instant, Vec<u8>)>) {
    for (due, chunk) in chunks {
        sleep(due.saturating_duration_since(now()));
        if to.write_all(&chunk).is_err() {
            return;
        }
    }
    // Whoever is there may be gone.
    drop(to.shutdown(Shutdown::Write));
}

impl Proxy {
    /// A proxy of `target`, which is `host:port` and need not be there yet.
    ///
    /// # Errors
    /// If there is no free port.
    pub fn start(target: &str) -> io::Result<Self> {
        let socket = TcpListener::bind("127.0.0.1:0")?;
        let address = socket.local_addr()?;
        let link = Arc::new(Link { target: target.to_owned(), weather: Mutex::default() });
        let proxy = Self { address, link: Arc::clone(&link) };
        spawn(move || {
            for near in socket.incoming() {
                if link.weather().ended {
                    return;
                }
                // If the target is not there, whoever has come is sent away.
                drop(near.and_then(|near| link.join(near)));
            }
        });
        Ok(proxy)
    }

    /// Where to connect.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Ends all connections, and those that are tried until the link is [mended](Proxy::mend).
    pub fn cut(&self) {
        self.link.cut();
    }

    /// Cuts the link when more than so many further bytes come, in the middle of a write if that is
    /// long.
    pub fn cut_after(&self, bytes: usize) {
        self.link.weather().bytes_left = Some(bytes);
    }

    /// Whether the link is cut.
    pub fn is_cut(&self) -> bool {
        self.link.weather().cut
    }

    /// Lets connections through again.
    pub fn mend(&self) {
        self.link.weather().cut = false;
    }

    /// Has all bytes that come from now on arrive later by so much, in both directions.
    pub fn delay(&self, delay: Duration) {
        self.link.weather().delay = delay;
    }

    /// Limits each direction of each connection to so many bytes a second.
    pub fn narrow(&self, rate: u32) {
        self.link.weather().byte_time = Duration::from_secs(1) / rate;
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.link.weather().ended = true;
        self.link.cut();
        // Wakes who waits for connections.
        drop(TcpStream::connect(self.address));
    }
}
