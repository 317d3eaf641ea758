//! Unfinished frames over connections in memory, with a simulated clock.

use std::sync::Arc;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::io::{AsyncWriteExt, BufReader, DuplexStream, duplex};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use super::{BUDGET_BYTES, Budget, PIECE_BYTES, Reassembly};
use crate::frame::{PAYLOAD_BYTES_MAX, frame};
use crate::socket::PEER_TIMEOUT;

const NAMES: [&str; 6] = ["a", "b", "c", "d", "e", "f"];

fn budget() -> Arc<Budget> {
    Arc::new(Budget::new())
}

fn framed(length: usize) -> Vec<u8> {
    frame(|out| out.resize(out.len() + length, 7)).unwrap()
}

/// A connection on which one frame is read: its sending end, and the length of the payload or the
/// error.
struct Peer {
    stream: DuplexStream,
    read: JoinHandle<Result<usize, String>>,
}

impl Peer {
    fn new(budget: &Arc<Budget>, from: &str) -> Self {
        let (stream, input) = duplex(1024);
        let budget = Arc::clone(budget);
        let from = Loc::new(from);
        let read = tokio::spawn(async move {
            let reassembly = Reassembly { budget: &budget, from, is_local: false };
            let mut payload = Vec::new();
            let read = reassembly.read_frame(&mut BufReader::new(input), &mut payload).await;
            read.map(|_| payload.len()).map_err(|error| error.to_string())
        });
        Self { stream, read }
    }

    /// A peer that announces the longest frame and sends none of it.
    async fn stalled(budget: &Arc<Budget>, from: &str) -> Self {
        let mut peer = Self::new(budget, from);
        peer.stream.write_u32(PAYLOAD_BYTES_MAX.try_into().unwrap()).await.unwrap();
        sleep(Duration::from_millis(1)).await;
        peer
    }

    /// Sends a frame, and returns how long that took.
    async fn send(mut self, length: usize) -> Duration {
        let start = Instant::now();
        self.stream.write_all(&framed(length)).await.unwrap();
        assert_eq!(self.read.await.unwrap(), Ok(length));
        start.elapsed()
    }
}

#[tokio::test(start_paused = true)]
async fn a_peer_that_stalls_anywhere_in_a_frame_is_disconnected() {
    for (length, sent) in [(100, 1), (100, 4), (100, 103), (3 * PIECE_BYTES, 2 * PIECE_BYTES)] {
        let mut peer = Peer::new(&budget(), "a");
        peer.stream.write_all(&framed(length)[..sent]).await.unwrap();
        let error = peer.read.await.unwrap().unwrap_err();
        assert!(error.ends_with("has stalled within a frame for 10 s"), "{sent}: {error}");
    }
}

#[tokio::test(start_paused = true)]
async fn idle_and_slow_peers_stay_connected() {
    let mut peer = Peer::new(&budget(), "a");
    sleep(100 * PEER_TIMEOUT).await;
    for piece in framed(10 * PIECE_BYTES).chunks(PIECE_BYTES / 2) {
        peer.stream.write_all(piece).await.unwrap();
        sleep(PEER_TIMEOUT / 3).await;
    }
    assert_eq!(peer.read.await.unwrap(), Ok(10 * PIECE_BYTES));
}

#[tokio::test(start_paused = true)]
async fn one_location_cannot_exhaust_the_budget() {
    let budget = budget();
    let mut stalled = Vec::new();
    for _ in 0..60 {
        stalled.push(Peer::stalled(&budget, "a").await);
    }
    assert_eq!(budget.bytes.available_permits(), BUDGET_BYTES - PAYLOAD_BYTES_MAX);
    assert_eq!(Peer::new(&budget, "b").send(2 * PIECE_BYTES).await, Duration::ZERO);
}

#[tokio::test(start_paused = true)]
async fn only_long_frames_wait_for_an_exhausted_budget() {
    let budget = budget();
    let mut stalled = Vec::new();
    for from in &NAMES[..4] {
        stalled.push(Peer::stalled(&budget, from).await);
    }
    assert_eq!(Peer::new(&budget, "e").send(PIECE_BYTES).await, Duration::ZERO);
    let waited = Peer::new(&budget, "f").send(PIECE_BYTES + 1).await;
    assert!(PEER_TIMEOUT / 2 < waited && waited <= PEER_TIMEOUT, "{waited:?}");
}
