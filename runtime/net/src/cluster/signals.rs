//! Handles the OS signals that stop a run or reload its configuration.
//!
//! A separate thread receives the signals, so they take effect even during a long step, while a
//! data folder is read, or while the output is blocked.

use std::io;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep;
use tracing::warn;

use crate::background::Background;
use crate::host::lock;
use crate::stop::Stopper;

/// The time limit for the program to end by itself after the first signal, not counting the time in
/// which nodes store their state. Links need most of this time.
const STOP_TIME_MAX: Duration = Duration::from_millis(1400);

/// The time limit after a second signal.
const EXIT_TIME_MAX: Duration = Duration::from_millis(200);

/// The interval at which the thread checks whether nodes are storing their state.
const TICK: Duration = Duration::from_millis(100);

/// The OS signals that the program has received since this value was created. Pass it to
/// [`Cluster::run_with_signals`](crate::Cluster::run_with_signals), or [handle the signals
/// yourself](Self::next).
pub struct Signals {
    received: mpsc::UnboundedReceiver<Signal>,
    shared: Arc<Shared>,
    _thread: Background,
}

/// The data that [`Signals`] shares with its thread.
struct Shared {
    stopper: OnceLock<Stopper>,
    forced_exit: Mutex<Option<ForcedExit>>,
}

/// The settings with which the signal thread terminates a program that stops too slowly.
#[derive(Clone, Copy)]
struct ForcedExit {
    /// The time limit after the first signal.
    limit: Duration,
    status: u8,
}

impl Signals {
    /// Installs the signal handlers. After [`Signal::Stop`], the program exits unless this value is
    /// dropped within 1.4 seconds, or within 0.2 seconds after a second such signal.
    ///
    /// # Errors
    /// If the system provides no signals or no thread.
    pub fn new() -> io::Result<Self> {
        let (sender, received) = mpsc::unbounded_channel();
        let forced_exit = Mutex::new(Some(ForcedExit { limit: STOP_TIME_MAX, status: 0 }));
        let shared = Arc::new(Shared { stopper: OnceLock::new(), forced_exit });
        let for_thread = Arc::clone(&shared);
        let start = || Ok(forward_signals(Source::new()?, sender, for_thread));
        Ok(Self { received, shared, _thread: Background::start("signals", start)? })
    }

    /// Sets the time limit after the first [`Signal::Stop`], and the status of a forced exit, which
    /// is otherwise 0. For example, a leader needs time to transfer its leadership.
    #[must_use]
    pub fn with_forced_exit(self, limit: Duration, status: u8) -> Self {
        *lock(&self.shared.forced_exit) = Some(ForcedExit { limit, status });
        self
    }

    /// Turns off the forced exit after [`Signal::Stop`]. Only a kill then ends a program whose disk
    /// hangs.
    #[must_use]
    pub fn without_forced_exit(self) -> Self {
        *lock(&self.shared.forced_exit) = None;
        self
    }

    /// Registers `stopper`, so that later signals stop the run even if the nodes' thread is
    /// blocked.
    pub(crate) fn set_stopper(&self, stopper: Stopper) {
        assert!(self.shared.stopper.set(stopper).is_ok(), "signals belong to one run");
    }

    /// Waits for the next signal. Cancelling the future loses nothing.
    pub async fn next(&mut self) -> Signal {
        self.received.recv().await.expect("the thread runs until this is dropped")
    }
}

/// Forwards signals to `sender`. On a stop signal, this task itself stops the run and later forces
/// the exit, because the nodes' thread may be blocked.
async fn forward_signals(
    mut source: Source,
    sender: mpsc::UnboundedSender<Signal>,
    shared: Arc<Shared>,
) {
    loop {
        forward_until_stop(&mut source, &sender).await;
        shared.stopper.get().inspect(|stopper| stopper.stop());
        let has_timed_out = tokio::select! {
            () = forward_until_stop(&mut source, &sender) => {
                sleep(EXIT_TIME_MAX).await;
                false
            }
            () = wait_for_stop_timeout(&shared) => true,
        };
        let Some(ForcedExit { status, .. }) = *lock(&shared.forced_exit) else { continue };
        if has_timed_out {
            warn!(
                "the program exits without a clean stop: a step, the start or a write takes too \
                 long"
            );
        }
        std::process::exit(status.into());
    }
}

/// Forwards signals to `sender`, up to and including the next stop signal.
async fn forward_until_stop(source: &mut Source, sender: &mpsc::UnboundedSender<Signal>) {
    loop {
        let signal = source.next().await;
        let is_received = sender.send(signal).is_ok();
        if is_received && matches!(signal, Signal::Stop(_)) {
            return;
        }
    }
}

/// Waits until the time limit for stopping has passed, not counting the time in which a node stores
/// its state.
async fn wait_for_stop_timeout(shared: &Shared) {
    let mut waited = Duration::ZERO;
    while lock(&shared.forced_exit).is_some_and(|exit| waited < exit.limit) {
        sleep(TICK).await;
        if !shared.stopper.get().is_some_and(Stopper::is_storing) {
            waited += TICK;
        }
    }
}

/// Makes a write beyond the file size limit fail with an error, instead of silently killing the
/// program.
///
/// # Errors
/// If the system provides no signals.
pub(crate) fn survive_file_size_limit() -> io::Result<()> {
    // The handler stays when its stream is dropped.
    #[cfg(unix)]
    drop(tokio::signal::unix::signal(libc::SIGXFSZ.into())?);
    Ok(())
}

/// A signal to the program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Signal {
    /// SIGTERM or SIGINT (Ctrl-C), with a word for the log: `terminated` or `interrupted`.
    Stop(&'static str),
    /// SIGHUP, on Unix: the configuration or the certificates have changed.
    Reload,
}

/// The source of OS signals on Unix.
#[cfg(unix)]
struct Source {
    terminate: tokio::signal::unix::Signal,
    interrupt: tokio::signal::unix::Signal,
    hangup: tokio::signal::unix::Signal,
}

#[cfg(unix)]
impl Source {
    fn new() -> io::Result<Self> {
        use tokio::signal::unix::{SignalKind, signal};
        let terminate = SignalKind::terminate();
        let interrupt = SignalKind::interrupt();
        let terminate = signal(terminate)?;
        let interrupt = signal(interrupt)?;
        Ok(Self { terminate, interrupt, hangup: signal(SignalKind::hangup())? })
    }

    async fn next(&mut self) -> Signal {
        tokio::select! {
            _ = self.terminate.recv() => Signal::Stop("terminated"),
            _ = self.interrupt.recv() => Signal::Stop("interrupted"),
            _ = self.hangup.recv() => Signal::Reload,
        }
    }
}

/// The source of OS signals, which is only Ctrl-C on this platform.
#[cfg(not(unix))]
struct Source;

#[cfg(not(unix))]
impl Source {
    fn new() -> io::Result<Self> {
        Ok(Self)
    }

    async fn next(&mut self) -> Signal {
        if let Err(error) = tokio::signal::ctrl_c().await {
            tracing::warn!("cannot listen for Ctrl-C: {error}");
            std::future::pending::<()>().await;
        }
        Signal::Stop("interrupted")
    }
}
