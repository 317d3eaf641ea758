//! Stops a run: a cancellation token that is set once and observed by every task.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use evc_runtime::Loc;
use tokio::sync::watch;

use crate::host;

/// Stops the nodes of a run. Clones stop the same run.
#[derive(Clone, Debug)]
pub struct Stopper(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    /// Notifies the waiting tasks.
    stopped: watch::Sender<bool>,
    /// The same signal as a flag, for a quick check at every event.
    is_stopped: Arc<AtomicBool>,
    /// The number of nodes that have stopped and are storing their state.
    storing: AtomicUsize,
}

/// A guard that a stopped node holds while it stores its state.
pub(crate) struct Storing(Stopper);

impl Drop for Storing {
    fn drop(&mut self) {
        self.0.0.storing.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Stopper {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Shared {
            stopped: watch::Sender::new(false),
            is_stopped: Arc::default(),
            storing: AtomicUsize::new(0),
        }))
    }

    /// Asks the nodes to stop: they accept no more messages, write queued ones, and end.
    pub fn stop(&self) {
        self.0.is_stopped.store(true, Ordering::Release);
        self.0.stopped.send_replace(true);
    }

    /// Records that a node is storing its state, until the returned guard is dropped.
    pub(crate) fn begin_storing(&self) -> Storing {
        self.0.storing.fetch_add(1, Ordering::Relaxed);
        Storing(self.clone())
    }

    /// Returns whether a node is storing its state, in which case a stop has to wait.
    pub(crate) fn is_storing(&self) -> bool {
        self.0.storing.load(Ordering::Relaxed) > 0
    }

    /// Returns a receiver with which a task learns that the run stops.
    pub(crate) fn stop_signal(&self) -> Stopping {
        let is_stopped = Arc::clone(&self.0.is_stopped);
        Stopping { stopped: self.0.stopped.subscribe(), is_stopped }
    }
}

/// The receiver with which one task learns that the run stops.
#[derive(Clone, Debug)]
pub(crate) struct Stopping {
    stopped: watch::Receiver<bool>,
    is_stopped: Arc<AtomicBool>,
}

impl Stopping {
    /// Whether the run was stopped.
    #[inline]
    pub fn is_set(&self) -> bool {
        self.is_stopped.load(Ordering::Acquire)
    }

    /// Runs `work`, in which file operations [wait for a free file
    /// descriptor](host::waiting_for_files). They give up when the run is stopped or all stoppers
    /// are dropped.
    pub fn waiting_for_files<T>(&self, at: Loc, work: impl FnOnce() -> T) -> T {
        let run = self.clone();
        host::waiting_for_files(
            at,
            move || run.is_set() || run.stopped.has_changed().is_err(),
            work,
        )
    }

    /// Waits until the run is stopped, or all stoppers are dropped. May be cancelled and called
    /// again.
    pub async fn wait(&mut self) {
        // An error means that all stoppers are dropped, so the task is no longer needed.
        drop(self.stopped.wait_for(|stop| *stop).await);
    }
}
