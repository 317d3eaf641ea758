//! Reads the lines of a connection in bounded memory.

use std::io;

use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader, copy_buf, sink};

/// The maximum length of a line in bytes, without its line feed.
pub(super) const LINE_BYTES_MAX: usize = 1 << 20;

/// A line without its line feed.
#[derive(Default)]
pub(super) struct Line {
    /// The first bytes of the line, up to [`LINE_BYTES_MAX`].
    pub bytes: Vec<u8>,
    /// The full length of the line in bytes.
    pub length: usize,
}

impl Line {
    /// Returns whether the line is longer than [`LINE_BYTES_MAX`].
    pub fn is_too_long(&self) -> bool {
        self.length > self.bytes.len()
    }

    /// Returns whether the line contains only white space.
    pub fn is_blank(&self) -> bool {
        !self.is_too_long() && self.bytes.trim_ascii().is_empty()
    }

    /// Returns whether the line begins like a JSON object, which a browser's request never does.
    pub fn begins_an_object(&self) -> bool {
        self.bytes.trim_ascii_start().starts_with(b"{")
    }
}

/// A reader of lines.
pub(super) struct Lines<R> {
    input: BufReader<R>,
    /// The part of the next line that has arrived.
    begun: Line,
}

impl<R: AsyncRead + Unpin> Lines<R> {
    pub fn new(input: R) -> Self {
        Self { input: BufReader::new(input), begun: Line::default() }
    }

    /// Reads the next line; returns `None` at the end of the input. The last line needs no line
    /// feed. Cancelling the future loses nothing.
    pub async fn next(&mut self) -> io::Result<Option<Line>> {
        loop {
            let arrived = self.input.fill_buf().await?;
            if arrived.is_empty() {
                return Ok(Some(std::mem::take(&mut self.begun)).filter(|line| line.length > 0));
            }
            let end = arrived.iter().position(|byte| *byte == b'\n');
            let count = end.unwrap_or(arrived.len());
            let room = LINE_BYTES_MAX - self.begun.bytes.len();
            self.begun.bytes.extend(arrived.iter().take(count.min(room)));
            self.begun.length = self.begun.length.saturating_add(count);
            self.input.consume(count + usize::from(end.is_some()));
            if end.is_some() {
                return Ok(Some(std::mem::take(&mut self.begun)));
            }
        }
    }

    /// Discards the rest of the input.
    pub async fn discard_rest(&mut self) -> io::Result<()> {
        copy_buf(&mut self.input, &mut sink()).await.map(drop)
    }
}
