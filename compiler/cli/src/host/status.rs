//! Shows the progress of many runs or of a proof, on one line of a terminal.

use std::fmt::Arguments;
use std::io::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::limits::now;
use crate::terminal;

/// The interval between updates.
const PERIOD: Duration = Duration::from_millis(500);

/// The line that says what the command is working on.
pub struct StatusLine {
    /// The state of the line; `None` if standard error is not a terminal.
    line: Option<Mutex<Line>>,
}

struct Line {
    updated: Instant,
    is_shown: bool,
}

impl Default for StatusLine {
    fn default() -> Self {
        let line = || Mutex::new(Line { updated: now(), is_shown: false });
        Self { line: terminal::can_rewrite_lines().then(line) }
    }
}

impl StatusLine {
    /// Replaces the status line with `text`, unless it was updated less than `PERIOD` ago.
    pub fn show(&self, text: Arguments<'_>) {
        let Some(line) = &self.line else { return };
        let mut line = line.lock().unwrap_or_else(PoisonError::into_inner);
        if now().duration_since(line.updated) >= PERIOD {
            *line = Line { updated: now(), is_shown: true };
            // If standard error is closed, progress is not shown, but the work continues.
            let _ = write!(std::io::stderr(), "\r{text}\x1b[K");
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
