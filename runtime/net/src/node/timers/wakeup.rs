//! The one system timer that wakes a node.
//!
//! Whenever a new timer is due before all others, the runtime has to interrupt its wait for the OS.
//! A node starts a new wait after each event, so it keeps a single timer, and resets it only when
//! it has fired or would fire too late.

use std::pin::Pin;

use tokio::time::{Instant, Sleep, sleep_until};

/// A timer that fires at a given time, or earlier.
#[derive(Default)]
pub(crate) struct Wakeup(Option<Pin<Box<Sleep>>>);

impl Wakeup {
    /// Completes at `due` or earlier, and never if `due` is `None`. May be cancelled and called
    /// again.
    pub async fn wait_until(&mut self, due: Option<Instant>) {
        let Some(due) = due else { return std::future::pending().await };
        let sleep = self.0.get_or_insert_with(|| Box::pin(sleep_until(due)));
        if sleep.is_elapsed() || due < sleep.deadline() {
            sleep.as_mut().reset(due);
        }
        sleep.as_mut().await;
    }
}
