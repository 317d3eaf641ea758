//! The signals that end a run or change it.
//!
//! A separate thread receives the signals. So they take effect also during a long step, while a
//! data folder is read, and while the reader of the output does not read.

use std::io;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep;
use tracing::warn;

use crate::cluster::background::Background;
use crate::cluster::stop::Stopper;
use crate::host::lock;

/// The time limit for the program to end by itself after the first signal, not counting the time in
/// which nodes store their state. Links need most of this time.
const STOP_TIME_MAX: Duration = Duration::from_millis(1400);

/// The time limit after a second signal.
const EXIT_TIME_MAX: Duration = Duration::from_millis(200);

/// The interval at which the thread checks whether nodes are storing their state.
const TICK: Duration = Duration::from_millis(100);

/// The signals that the program has received since this was created: for
/// [`Cluster::run_with_signals`](crate::Cluster::run_with_signals), or for a program that
/// [handles them itself](Self::next).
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

/// The way in which the thread ends a program that stops too slowly.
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
        let start = || Ok(forward(Source::new()?, sender, for_thread));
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

    /// Lets further signals stop a run, even if its thread is blocked.
    pub(crate) fn stop(&self, stopper: Stopper) {
        assert!(self.shared.stopper.set(stopper).is_ok(), "signals belong to one run");
    }

    /// Waits for the next signal. Cancelling the future loses nothing.
    pub async fn next(&mut self) -> Signal {
        self.received.recv().await.expect("the thread runs until this is dropped")
    }
}

/// Passes signals on. Stops the run and forces the exit itself, because the thread of the nodes may
/// be blocked.
async fn forward(mut source: Source, sender: mpsc::UnboundedSender<Signal>, shared: Arc<Shared>) {
    loop {
        forward_until_stop(&mut source, &sender).await;
        shared.stopper.get().inspect(|stopper| stopper.stop());
        let has_timed_out = tokio::select! {
            () = forward_until_stop(&mut source, &sender) => {
                sleep(EXIT_TIME_MAX).await;
                false
            }
            () = stop_time(&shared) => true,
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

/// Passes signals on, up to the next one that ends a run.
async fn forward_until_stop(source: &mut Source, sender: &mpsc::UnboundedSender<Signal>) {
    loop {
        let signal = source.next().await;
        let is_received = sender.send(signal).is_ok();
        if is_received && matches!(signal, Signal::Stop(_)) {
            return;
        }
    }
}

/// Waits for the time limit, not counting the time in which a node stores its state.
async fn stop_time(shared: &Shared) {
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

/// The signals of the system.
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

/// The signals of the system: only Ctrl-C on this platform.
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
