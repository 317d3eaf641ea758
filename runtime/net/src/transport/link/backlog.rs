//! Limits the backlog of a reliable link.
//!
//! While a window is long and its peer works it off, the node takes no input from clients. It goes
//! on with the messages of peers, so two nodes never wait for each other. A peer that does not
//! acknowledge holds nobody up, because a majority has to go on without it. After [`PEER_TIMEOUT`],
//! the link keeps only the newest [`QUEUE_BYTES_MAX`] for such a peer. Timers can outrun even a
//! peer that does acknowledge, so no window keeps more than [`WINDOW_BYTES_MAX`].

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::status::LinkStatus;
use super::window::Window;
use super::{PEER_TIMEOUT, QUEUE_BYTES_MAX};
use crate::queue::Loss;
use crate::report::observe::Reporter;

/// How long the clients of a node wait for a peer that acknowledges nothing.
const SILENCE_MAX: Duration = Duration::from_secs(1);

/// The size beyond which a window drops messages, however hard its peer works.
const WINDOW_BYTES_MAX: usize = 8 * QUEUE_BYTES_MAX;

/// How much a peer that may be Byzantine has to acknowledge to count as working.
const LIAR_PROGRESS_BYTES: u64 = 1 << 20;

/// The time between two looks at a long window.
const INTERVAL: Duration = Duration::from_millis(20);

/// The number of a node's links for which its clients have to wait.
#[derive(Clone, Debug, Default)]
pub(crate) struct Congestion(watch::Sender<usize>);

/// Keeps the clients of a node waiting until it is dropped.
struct Hold<'c>(&'c Congestion);

impl Congestion {
    /// Waits until no link holds the clients back.
    pub async fn wait_until_clear(&self) {
        if *self.0.borrow() > 0 {
            let mut links = self.0.subscribe();
            drop(links.wait_for(|links| *links == 0).await.expect("this is the sender"));
        }
    }

    fn hold(&self) -> Hold<'_> {
        self.0.send_modify(|links| *links += 1);
        Hold(self)
    }
}

impl Drop for Hold<'_> {
    fn drop(&mut self) {
        self.0.0.send_modify(|links| *links -= 1);
    }
}

/// How the reliable links of a node react to a long window.
#[derive(Clone, Debug)]
pub(crate) struct Backpressure {
    pub congestion: Congestion,
    /// Whether peers may be Byzantine. Such a peer could acknowledge just enough to keep the
    /// clients waiting, so it has to acknowledge more.
    pub has_liars: bool,
}

/// Watches the `window` of the link to `to`. Never completes.
pub(super) async fn limit(
    window: Arc<Window>,
    status: Arc<LinkStatus>,
    Backpressure { congestion, has_liars }: Backpressure,
    reporter: Reporter,
    to: Loc,
) {
    let progress_bytes = if has_liars { LIAR_PROGRESS_BYTES } else { 1 };
    loop {
        window.wait_until_long().await;
        let mut last_progress = Instant::now();
        let mut removed = window.removed_bytes();
        let mut hold = None;
        while window.is_long() {
            if window.removed_bytes() >= removed + progress_bytes {
                removed = window.removed_bytes();
                last_progress = Instant::now();
            }
            let silence = last_progress.elapsed();
            if silence < SILENCE_MAX && status.is_connected() {
                hold.get_or_insert_with(|| congestion.hold());
            } else {
                hold = None;
            }
            let size_max = if silence < PEER_TIMEOUT { WINDOW_BYTES_MAX } else { QUEUE_BYTES_MAX };
            let dropped = window.drop_oldest(size_max);
            (0..dropped).for_each(|_| reporter.report_loss(to, &Loss::Away));
            if dropped > 0 {
                // That is no progress of the peer.
                removed = window.removed_bytes();
            }
            sleep(INTERVAL).await;
        }
    }
}
