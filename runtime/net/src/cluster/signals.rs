//! The signals that end a run or change it.
//!
//! A separate thread receives the signals. So they take effect also during a long step, while a
//! data folder is read, and while the reader of the output does not read.

use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep;
use tracing::warn;

use crate::background::Background;
use crate::stop::Stopper;

/// The time limit for the program to end by itself after the first signal, not counting the time in
/// which nodes store their state. Links need most of this time.
const STOP_TIME_MAX: Duration = Duration::from_millis(1400);

/// The time limit after a second signal.
const EXIT_TIME_MAX: Duration = Duration::from_millis(200);

/// The interval at which the thread checks whether nodes are storing their state.
const TICK: Duration = Duration::from_millis(100);

/// The signals since this was created, for
/// [`Cluster::run_with_signals`](crate::Cluster::run_with_signals).
pub struct Signals {
    received: mpsc::UnboundedReceiver<Signal>,
    stopper: Arc<OnceLock<Stopper>>,
    _thread: Background,
}

impl Signals {
    /// Begins to receive signals. After a signal that ends the run, the program exits unless this
    /// value is dropped in time.
    ///
    /// # Errors
    /// If the system provides no signals or no thread.
    pub fn new() -> io::Result<Self> {
        let (sender, received) = mpsc::unbounded_channel();
        let stopper = Arc::new(OnceLock::new());
        let shared = Arc::clone(&stopper);
        let thread = Background::start("signals", || Ok(forward(Source::new()?, sender, shared)))?;
        Ok(Self { received, stopper, _thread: thread })
    }

    /// Lets further signals stop a run, even if its thread is blocked.
    pub(crate) fn stop(&self, stopper: Stopper) {
        assert!(self.stopper.set(stopper).is_ok(), "signals belong to one run");
    }

    /// The next signal.
    pub(crate) async fn next(&mut self) -> Signal {
        self.received.recv().await.expect("the thread runs until this is dropped")
    }
}

/// Passes signals on, and does what cannot wait for the thread of the nodes.
async fn forward(
    mut source: Source,
    sender: mpsc::UnboundedSender<Signal>,
    stopper: Arc<OnceLock<Stopper>>,
) {
    forward_until_end(&mut source, &sender).await;
    stopper.get().inspect(|stopper| stopper.stop());
    tokio::select! {
        () = forward_until_end(&mut source, &sender) => sleep(EXIT_TIME_MAX).await,
        () = stop_time(&stopper) => warn!(
            "the program exits without a clean stop: a step, the start or a write takes too long"
        ),
    }
    std::process::exit(0);
}

/// Passes signals on, up to the next one that ends a run.
async fn forward_until_end(source: &mut Source, sender: &mpsc::UnboundedSender<Signal>) {
    loop {
        let signal = source.next().await;
        let is_received = sender.send(signal).is_ok();
        if is_received && matches!(signal, Signal::End(_)) {
            return;
        }
    }
}

/// Waits for [`STOP_TIME_MAX`], not counting the time in which a node stores its state.
async fn stop_time(stopper: &OnceLock<Stopper>) {
    let mut left = STOP_TIME_MAX;
    while !left.is_zero() {
        sleep(TICK).await;
        if !stopper.get().is_some_and(Stopper::is_storing) {
            left = left.saturating_sub(TICK);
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

/// A signal to a run.
#[derive(Clone, Copy)]
pub(crate) enum Signal {
    /// A signal that ends the run, with its name for the log.
    End(&'static str),
    /// The configuration has changed.
    #[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has it"))]
    Hangup,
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
            _ = self.terminate.recv() => Signal::End("terminated"),
            _ = self.interrupt.recv() => Signal::End("interrupted"),
            _ = self.hangup.recv() => Signal::Hangup,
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
        Signal::End("interrupted")
    }
}
