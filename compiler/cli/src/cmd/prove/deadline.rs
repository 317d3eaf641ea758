//! The time limit of a proof.

use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use evc_base::counted;

use super::report;
use crate::answer::Answer;
use crate::failure::{Outcome, environment};

/// The time after the limit in which a solver that is at work is ended.
const GRACE: Duration = Duration::from_secs(1);

/// A limit that ends the program, unless it is dropped in time. A solver has to know its
/// [`end`](Self::end), so that it is idle by then.
pub struct Deadline {
    /// The time of the limit; `None` if the clock never gets there.
    pub end: Option<Instant>,
    /// The reason for giving up at that time.
    pub reason: String,
    _alive: Sender<()>,
}

impl Deadline {
    /// A limit of some seconds from now.
    #[expect(clippy::disallowed_methods, reason = "the user has asked for a limit in real time")]
    pub fn after(seconds: u64) -> Outcome<Self> {
        let time = Duration::from_secs(seconds);
        let end = Instant::now().checked_add(time);
        let reason = format!("the limit of {} was reached", counted(seconds, "second"));
        let (alive, dropped) = mpsc::channel();
        let last_line = reason.clone();
        let watch = move || {
            if dropped.recv_timeout(time.saturating_add(GRACE)) == Err(RecvTimeoutError::Timeout) {
                // The program ends even if printing fails.
                let _ = report::given_up(&last_line);
                std::process::exit(Answer::Unknown.status().into());
            }
        };
        thread::Builder::new().spawn(watch).map_err(environment)?;
        Ok(Self { end, reason, _alive: alive })
    }
}
