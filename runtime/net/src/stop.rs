//! Stops a run: a switch that is triggered once and observed by every task.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use tokio::sync::watch;

/// Stops the nodes of a run. Clones share the switch.
#[derive(Clone, Debug)]
pub struct Stopper(Arc<Switch>);

#[derive(Debug)]
struct Switch {
    /// Notifies the waiting tasks.
    thrown: watch::Sender<bool>,
    /// The same signal as a flag, for a quick check at every event.
    is_thrown: Arc<AtomicBool>,
    /// The number of nodes that have stopped and are storing their state.
    storing: AtomicUsize,
}

/// The period in which a node that has stopped stores its state.
pub(crate) struct Storing(Stopper);

impl Drop for Storing {
    fn drop(&mut self) {
        self.0.0.storing.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Stopper {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Switch {
            thrown: watch::Sender::new(false),
            is_thrown: Arc::default(),
            storing: AtomicUsize::new(0),
        }))
    }

    /// Asks the nodes to stop: they accept no more messages, write queued ones, and end.
    pub fn stop(&self) {
        self.0.is_thrown.store(true, Ordering::Release);
        self.0.thrown.send_replace(true);
    }

    pub(crate) fn storing(&self) -> Storing {
        self.0.storing.fetch_add(1, Ordering::Relaxed);
        Storing(self.clone())
    }

    /// Whether a node is storing its state, for which a stop has to wait.
    pub(crate) fn is_storing(&self) -> bool {
        self.0.storing.load(Ordering::Relaxed) > 0
    }

    pub(crate) fn stopping(&self) -> Stopping {
        let is_thrown = Arc::clone(&self.0.is_thrown);
        Stopping { thrown: self.0.thrown.subscribe(), is_thrown }
    }
}

/// One task's view of the switch.
#[derive(Clone, Debug)]
pub(crate) struct Stopping {
    thrown: watch::Receiver<bool>,
    is_thrown: Arc<AtomicBool>,
}

impl Stopping {
    /// Whether the run was stopped.
    #[inline]
    pub fn is_set(&self) -> bool {
        self.is_thrown.load(Ordering::Acquire)
    }

    /// Waits until the run is stopped, or all stoppers are dropped. May be cancelled and called
    /// again.
    pub async fn wait(&mut self) {
        // An error means that all stoppers are dropped, so the task is no longer needed.
        drop(self.thrown.wait_for(|stop| *stop).await);
    }
}
