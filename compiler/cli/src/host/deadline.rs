//! The time limit of a proof.

use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use evc_api::Answer;

use crate::failure::{Outcome, environment};
use crate::output::print;

/// The time after the limit in which a solver that is at work is ended.
const GRACE: Duration = Duration::from_secs(1);

/// A limit that ends the program, unless it is dropped in time. A solver has to know its
/// [`end`](Self::end), so that it is idle by then.
pub struct Deadline {
    /// The time of the limit; `None` if the clock never gets there.
    pub end: Option<Instant>,
    /// The limit as the user has given it.
    pub seconds: u64,
    _alive: Sender<()>,
}

impl Deadline {
    /// A limit of some seconds from now. The program ends with the text `last_words`.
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
        thread::Builder::new().spawn(watch).map_err(environment)?;
        Ok(Self { end, seconds, _alive: alive })
    }
}
