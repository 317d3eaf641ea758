//! The signals that end a run or change it.
//!
//! A thread of their own receives them. So they take effect also during a long step, while a data
//! folder is read, and while the reader of the output does not read.

use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::background::Background;
use crate::stop::Stopper;

/// How long the program has after a second signal to end by itself.
const EXIT_TIME_MAX: Duration = Duration::from_millis(500);

/// The signals since this was created.
pub(crate) struct Signals {
    received: mpsc::UnboundedReceiver<Signal>,
    stopper: Arc<OnceLock<Stopper>>,
    _thread: Background,
}

impl Signals {
    /// Begins to receive signals. A second one that ends the run exits the program, unless this is
    /// dropped within [`EXIT_TIME_MAX`].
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
    pub fn stop(&self, stopper: Stopper) {
        assert!(self.stopper.set(stopper).is_ok(), "signals belong to one run");
    }

    /// The next signal.
    pub async fn next(&mut self) -> Signal {
        self.received.recv().await.expect("the thread runs until this is dropped")
    }
}

/// Passes signals on, and does what cannot wait for the thread of the nodes.
async fn forward(
    mut source: Source,
    sender: mpsc::UnboundedSender<Signal>,
    stopper: Arc<OnceLock<Stopper>>,
) {
    let mut is_ending = false;
    loop {
        let signal = source.next().await;
        if sender.send(signal).is_err() {
            return;
        }
        match signal {
            Signal::Hangup => {}
            Signal::End(_) if is_ending => {
                sleep(EXIT_TIME_MAX).await;
                std::process::exit(0);
            }
            Signal::End(_) => {
                is_ending = true;
                stopper.get().inspect(|stopper| stopper.stop());
            }
        }
    }
}

/// A signal to a run.
#[derive(Clone, Copy)]
pub(crate) enum Signal {
    /// It ends the run, and is called this.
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
        let (terminate, interrupt) = (SignalKind::terminate(), SignalKind::interrupt());
        let (terminate, interrupt) = (signal(terminate)?, signal(interrupt)?);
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

/// The signals of the system: here there is one.
#[cfg(not(unix))]
struct Source;

#[cfg(not(unix))]
impl Source {
    fn new() -> io::Result<Self> {
        Ok(Self)
    }

    async fn next(&mut self) -> Signal {
        if let Err(error) = tokio::signal::ctrl_c().await {
            tracing::warn!("a run cannot be interrupted: {error}");
            std::future::pending::<()>().await;
        }
        Signal::End("interrupted")
    }
}
