//! The time limit of a proof.

use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use evc_api::Answer;

use crate::failure::{Outcome, environment_error};
use crate::output::print;

/// The extra time after the limit in which a running solver is stopped.
const GRACE: Duration = Duration::from_secs(1);

/// A time limit that ends the program, unless this value is dropped in time. A solver must be given
/// its [`end`](Self::end), so that it is idle by then.
pub struct Deadline {
    /// When the limit expires, or `None` if that is too far in the future to represent.
    pub end: Option<Instant>,
    /// The limit as the user has given it.
    pub seconds: u64,
    _alive: Sender<()>,
}

impl Deadline {
    /// Starts a time limit of `seconds` from now. If it expires, the program prints `last_words`
    /// and exits.
    #[expect(clippy::disallowed_methods, reason = "the user has asked for a limit in real time")]
    pub fn after(seconds: u64, last_words: String) -> Outcome<Self> {
        let time = Duration::from_secs(seconds);
        let end = Instant::now().checked_add(time);
        let (alive, dropped) = mpsc::channel();
        let watch = move || {
            if dropped.recv_timeout(time.saturating_add(GRACE)) == Err(RecvTimeoutError::Timeout) {
                // The program ends even if printing fails.
                let _ = print(&last_words);
                std::process::exit(Answer::Unknown.exit_status().into());
            }
        };
        thread::Builder::new().spawn(watch).map_err(environment_error)?;
        Ok(Self { end, seconds, _alive: alive })
    }
}
