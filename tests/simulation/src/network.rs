//! Simulated links between machines. Each direction has a delay and a rate, and may be cut.
//!
//! As with TCP, a connection delivers its bytes in order. Across a cut they wait, until the cut
//! ends or the connection times out.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_net::bulk::Stream;
use evc_net::host::{Incoming, lock};
use evc_net::link::PEER_TIMEOUT;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, ReadHalf, WriteHalf, duplex, split};
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio::time::{Instant, sleep, sleep_until};

use crate::dice::Dice;

/// The size of the buffer at each end of a connection, and of a packet.
const BUFFER_BYTES: usize = 1 << 14;

/// How many packets of a connection may be on their way.
const PACKETS_MAX: usize = 16;

/// The time after which a packet tries again to cross a cut.
const RETRY_AFTER: Duration = Duration::from_millis(200);

/// One direction between two machines.
#[derive(Default)]
pub struct Link {
    pub delay: Duration,
    /// The bytes per second, if they are limited.
    pub rate: Option<u64>,
    pub is_cut: bool,
    /// When it has sent all packets so far.
    free: Option<Instant>,
}

impl Link {
    /// Whether packets wait for it.
    pub fn is_busy(&self) -> bool {
        self.free > Some(Instant::now())
    }

    /// Whether it has a longer delay or a limited rate, or still sends packets from such a time.
    pub fn is_slower_than(&self, delay: Duration) -> bool {
        self.delay > delay || self.rate.is_some() || self.is_busy()
    }
}

/// The task that carries the bytes of a connection, with its two machines.
struct Connection {
    ends: [String; 2],
    task: AbortHandle,
}

/// The state of all links.
#[derive(Default)]
pub struct Links {
    links: BTreeMap<(String, String), Link>,
    listeners: BTreeMap<String, mpsc::UnboundedSender<Box<dyn Stream>>>,
    connections: Vec<Connection>,
    /// The machines that are off.
    off: Vec<String>,
    /// The number of all bytes that have been sent.
    pub bytes: u64,
}

impl Links {
    pub fn link(&mut self, from: &str, to: &str) -> &mut Link {
        self.links.entry((from.to_owned(), to.to_owned())).or_default()
    }

    /// Ends the connections of a machine, and loses their bytes.
    pub fn reset(&mut self, machine: &str) {
        let gone = self.connections.extract_if(.., |it| it.ends.iter().any(|end| end == machine));
        for connection in gone {
            connection.task.abort();
        }
        let own = self.links.iter_mut().filter(|((from, to), _)| from == machine || to == machine);
        for (_, link) in own {
            link.free = None;
        }
    }

    /// Lets a machine neither make nor accept connections, or lets it do so again.
    pub fn set_off(&mut self, machine: &str, is_off: bool) {
        self.off.retain(|other| other != machine);
        if is_off {
            self.off.push(machine.to_owned());
            self.reset(machine);
        }
    }
}

/// The network. Clones share it.
#[derive(Clone)]
pub struct Network {
    links: Arc<Mutex<Links>>,
    dice: Dice,
}

impl Network {
    pub fn new(dice: Dice) -> Self {
        Self { links: Arc::default(), dice }
    }

    pub fn links(&self) -> MutexGuard<'_, Links> {
        lock(&self.links)
    }

    pub fn listen(&self, address: &str) -> io::Result<Incoming> {
        let listeners = &mut self.links().listeners;
        if listeners.get(address).is_some_and(|listener| !listener.is_closed()) {
            return Err(ErrorKind::AddrInUse.into());
        }
        let (sender, incoming) = mpsc::unbounded_channel();
        listeners.insert(address.to_owned(), sender);
        Ok(incoming)
    }

    /// Connects a machine to an address, whose host is a machine.
    pub async fn connect(self, from: String, address: String) -> io::Result<Box<dyn Stream>> {
        let (to, _) = address.split_once(':').expect("an address has a port");
        let ends = [from.clone(), to.to_owned()];
        for (from, to) in [(&*from, to), (to, &*from)] {
            let arrival = self.send(from, to, &[]).await?;
            sleep_until(arrival).await;
        }
        let (client, near) = duplex(BUFFER_BYTES);
        let (server, far) = duplex(BUFFER_BYTES);
        let mut links = self.links();
        let is_on = ends.iter().all(|end| !links.off.contains(end));
        let listener = links.listeners.get(&address).filter(|_| is_on);
        listener
            .and_then(|it| it.send(Box::new(server)).ok())
            .ok_or(ErrorKind::ConnectionRefused)?;
        let network = self.clone();
        let [from, to] = ends.clone();
        let task = tokio::spawn(async move {
            let (from_client, to_client) = split(near);
            let (from_server, to_server) = split(far);
            // An error ends the connection, which both ends notice.
            drop(tokio::try_join!(
                network.carry(&from, &to, from_client, to_server),
                network.carry(&to, &from, from_server, to_client),
            ));
        });
        links.connections.retain(|connection| !connection.task.is_finished());
        links.connections.push(Connection { ends, task: task.abort_handle() });
        Ok(Box::new(client))
    }

    /// Waits until a link has taken a packet, and returns the time of its arrival.
    async fn send(&self, from: &str, to: &str, packet: &[u8]) -> io::Result<Instant> {
        let deadline = Instant::now() + PEER_TIMEOUT;
        while self.links().link(from, to).is_cut {
            if Instant::now() >= deadline {
                return Err(ErrorKind::TimedOut.into());
            }
            sleep(RETRY_AFTER).await;
        }
        self.dice.record((from, to, packet));
        let mut links = self.links();
        links.bytes += packet.len() as u64;
        let link = links.link(from, to);
        let micros = link.rate.map_or(0, |rate| packet.len() as u64 * 1_000_000 / rate);
        let begin = link.free.map_or(Instant::now(), |free| free.max(Instant::now()));
        let sent = *link.free.insert(begin + Duration::from_micros(micros));
        // A new connection does not wait behind the bytes of others, which a reset may discard.
        let sent = if packet.is_empty() { Instant::now() } else { sent };
        Ok(sent + link.delay + self.dice.millis(1))
    }

    /// Carries one direction of a connection, until its sender has closed it.
    async fn carry(
        &self,
        from: &str,
        to: &str,
        mut source: ReadHalf<DuplexStream>,
        mut sink: WriteHalf<DuplexStream>,
    ) -> io::Result<()> {
        let (depart, mut arrive) = mpsc::channel::<(Instant, Vec<u8>)>(PACKETS_MAX);
        let sending = async move {
            loop {
                let mut packet = Vec::with_capacity(BUFFER_BYTES);
                let is_end = source.read_buf(&mut packet).await? == 0;
                let arrival = self.send(from, to, &packet).await?;
                depart.send((arrival, packet)).await.map_err(|_| ErrorKind::BrokenPipe)?;
                if is_end {
                    return io::Result::Ok(());
                }
            }
        };
        let receiving = async {
            while let Some((arrival, packet)) = arrive.recv().await {
                sleep_until(arrival).await;
                sink.write_all(&packet).await?;
            }
            sink.shutdown().await
        };
        tokio::try_join!(sending, receiving).map(drop)
    }
}
