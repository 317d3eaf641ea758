//! The backlog of a gateway: the messages of nodes that wait for its subscriber.
//!
//! Nodes never wait for the subscriber. If the backlog has no room for a message, it drops the
//! message and tells the subscriber so at the place of the gap.

use std::collections::VecDeque;

use super::reply::Reply;

/// The total length of the waiting lines in bytes. A single line may be longer.
pub(super) const BACKLOG_BYTES_MAX: usize = 16 << 20;

/// A bounded queue of lines.
#[derive(Default)]
pub(super) struct Backlog {
    lines: VecDeque<Box<str>>,
    /// The total length of the lines.
    bytes: usize,
    /// The number of messages that were dropped after the last line.
    lost: u64,
}

impl Backlog {
    /// Adds the line of a message; `false` if it is dropped.
    pub fn push(&mut self, line: String) -> bool {
        if !self.lines.is_empty() && self.bytes + line.len() > BACKLOG_BYTES_MAX {
            self.lost += 1;
            return false;
        }
        if let Some(gap) = self.gap() {
            self.append(gap);
        }
        self.append(line);
        true
    }

    /// Removes the oldest line.
    pub fn pop(&mut self) -> Option<String> {
        let Some(line) = self.lines.pop_front() else { return self.gap() };
        self.bytes -= line.len();
        Some(line.into())
    }

    fn append(&mut self, line: String) {
        self.bytes += line.len();
        self.lines.push_back(line.into());
    }

    /// The line that reports the messages dropped since the last such line, if there are any.
    fn gap(&mut self) -> Option<String> {
        let count = std::mem::take(&mut self.lost);
        (count > 0).then(|| Reply::Lost { count }.text())
    }
}
