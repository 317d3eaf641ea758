//! The backlog of a gateway, which queues the messages from nodes until the subscriber reads them.
//!
//! Nodes never wait for the subscriber. If the backlog is full, it drops the message and reports
//! the loss to the subscriber at that position in the stream.

use std::collections::VecDeque;

use super::reply::Reply;

/// The maximum total length of the queued lines, in bytes. A single line may be longer.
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
    /// Appends the `line` of a message. Returns `false` if the backlog is full and the line is
    /// dropped.
    pub fn push(&mut self, line: String) -> bool {
        if !self.lines.is_empty() && self.bytes + line.len() > BACKLOG_BYTES_MAX {
            self.lost += 1;
            return false;
        }
        if let Some(gap) = self.take_loss_report() {
            self.append(gap);
        }
        self.append(line);
        true
    }

    /// Removes and returns the oldest line. If the queue is empty, returns the pending report of
    /// dropped messages, if any.
    pub fn pop(&mut self) -> Option<String> {
        let Some(line) = self.lines.pop_front() else { return self.take_loss_report() };
        self.bytes -= line.len();
        Some(line.into())
    }

    fn append(&mut self, line: String) {
        self.bytes += line.len();
        self.lines.push_back(line.into());
    }

    /// Returns a `lost` line for the messages dropped since the last such line, if there are any,
    /// and resets their count.
    fn take_loss_report(&mut self) -> Option<String> {
        let count = std::mem::take(&mut self.lost);
        (count > 0).then(|| Reply::Lost { count }.to_json_line())
    }
}
