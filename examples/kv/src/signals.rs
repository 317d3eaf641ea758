//! The signals that stop or reconfigure a server on Raft.

use std::io;

#[cfg(unix)]
use tokio::signal::unix::{self, SignalKind};

/// A signal to the program.
pub enum Signal {
    /// SIGTERM or Ctrl-C.
    End,
    /// SIGHUP: files have changed.
    #[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has it"))]
    Hangup,
}

/// The signals since this was created.
pub struct Signals {
    #[cfg(unix)]
    streams: [unix::Signal; 3],
}

#[cfg(unix)]
impl Signals {
    /// Begins to receive signals.
    ///
    /// # Errors
    /// If the system provides none.
    pub fn new() -> io::Result<Self> {
        let kinds = [SignalKind::terminate(), SignalKind::interrupt(), SignalKind::hangup()];
        let [terminate, interrupt, hangup] = kinds.map(unix::signal);
        Ok(Self { streams: [terminate?, interrupt?, hangup?] })
    }

    /// The next signal.
    pub async fn next(&mut self) -> Signal {
        let [terminate, interrupt, hangup] = &mut self.streams;
        tokio::select! {
            _ = terminate.recv() => Signal::End,
            _ = interrupt.recv() => Signal::End,
            _ = hangup.recv() => Signal::Hangup,
        }
    }
}

/// Other systems have only Ctrl-C.
#[cfg(not(unix))]
impl Signals {
    /// Begins to receive signals.
    pub fn new() -> io::Result<Self> {
        Ok(Self {})
    }

    /// The next signal.
    pub async fn next(&mut self) -> Signal {
        match tokio::signal::ctrl_c().await {
            Ok(()) => Signal::End,
            Err(_) => std::future::pending().await,
        }
    }
}
