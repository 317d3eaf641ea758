//! Shows the progress of many runs, on one line of a terminal.

use std::io::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::limits::now;
use crate::terminal;

/// The interval between updates.
const PERIOD: Duration = Duration::from_millis(500);

/// The line with the number of runs that have been started.
pub struct RunCounter {
    /// The state of the line; `None` if standard error is not a terminal.
    line: Option<Mutex<Line>>,
}

struct Line {
    updated: Instant,
    is_shown: bool,
}

impl Default for RunCounter {
    fn default() -> Self {
        let line = || Mutex::new(Line { updated: now(), is_shown: false });
        Self { line: terminal::rewrites_lines().then(line) }
    }
}

impl RunCounter {
    /// Updates the line, if that is due.
    pub fn show(&self, started: u64, runs: u64) {
        let Some(line) = &self.line else { return };
        let mut line = line.lock().unwrap_or_else(PoisonError::into_inner);
        if now().duration_since(line.updated) >= PERIOD {
            *line = Line { updated: now(), is_shown: true };
            let percent = u128::from(started) * 100 / u128::from(runs);
            // If standard error is closed, progress is not shown, but the runs continue.
            let _ = write!(std::io::stderr(), "\r{started} of {runs} runs ({percent}%)\x1b[K");
        }
    }

    /// Removes the line, if it is shown.
    pub fn clear(&self) {
        let Some(line) = &self.line else { return };
        if std::mem::take(&mut line.lock().unwrap_or_else(PoisonError::into_inner).is_shown) {
            let _ = write!(std::io::stderr(), "\r\x1b[K");
        }
    }
}
