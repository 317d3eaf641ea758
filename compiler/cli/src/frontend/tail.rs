//! Reads the lines of a file that grows and is rotated.
//!
//! After a rotation, a program writes to the old file until it opens the path again. So the old
//! file stays open, and its lines come before the lines of the new file.

use std::fs::File;
use std::io::{self, BufReader, Seek};
use std::path::PathBuf;

use evc_api::conform::read_line;
use same_file::Handle;

/// The number of idle polls after which an old file is closed, counted once a newer file has had a
/// line. Until then, another process may still write to it. With the pauses of `follow`, this is 10
/// s.
const IDLE_CALLS_MAX: u32 = 500;

/// A line with its number in its file.
type Numbered = (usize, Vec<u8>);

/// A reader that follows a path across rotations.
pub struct Tail {
    path: PathBuf,
    /// The open files, the oldest first.
    files: Vec<OpenFile>,
}

struct OpenFile {
    identity: Handle,
    reader: BufReader<File>,
    /// The part of the next line that has been read so far.
    line: Vec<u8>,
    /// The number of lines that were taken.
    count: usize,
    /// The number of polls since this file's last line, counted while a newer file is in use.
    idle_calls: u32,
}

impl OpenFile {
    fn new(file: File) -> io::Result<Self> {
        let identity = Handle::from_file(file.try_clone()?)?;
        let reader = BufReader::new(file);
        Ok(Self { identity, reader, line: Vec::new(), count: 0, idle_calls: 0 })
    }

    /// Reads more of the next line, and returns whether that line is complete.
    fn fill_line(&mut self) -> io::Result<bool> {
        if !self.line.ends_with(b"\n") {
            read_line(&mut self.reader, &mut self.line)?;
        }
        Ok(self.line.ends_with(b"\n"))
    }

    /// Removes and returns the buffered line with its number, even if it is incomplete. Returns
    /// `None` if it is empty.
    fn take_line(&mut self) -> Option<Numbered> {
        self.count += 1;
        self.idle_calls = 0;
        Some((self.count, std::mem::take(&mut self.line))).filter(|(_, line)| !line.is_empty())
    }
}

impl Tail {
    /// Creates a reader that begins with `file`, which was opened at `path`.
    pub fn new(file: File, path: PathBuf) -> io::Result<Self> {
        Ok(Self { path, files: vec![OpenFile::new(file)?] })
    }

    /// The next line, if one is complete. A file that is truncated is read again from its start.
    pub fn next_line(&mut self) -> io::Result<Option<Numbered>> {
        // Read the newest file first. If it has a line, the older files then contain all lines that
        // were written before it.
        let mut oldest = None;
        for file in self.files.iter_mut().rev() {
            if file.fill_line()? {
                oldest = Some(file);
            }
        }
        if let Some(file) = oldest {
            return Ok(file.take_line());
        }
        if self.open_successor()? {
            return self.next_line();
        }
        for file in &mut self.files {
            if file.reader.get_ref().metadata()?.len() < file.reader.stream_position()? {
                file.reader.rewind()?;
                let rest = file.take_line();
                file.count = 0;
                return Ok(rest);
            }
        }
        let in_use = self.files.iter().rposition(|file| file.count > 0).unwrap_or(0);
        for file in self.files.iter_mut().take(in_use) {
            file.idle_calls += 1;
        }
        let idle = self.files.iter().position(|file| file.idle_calls > IDLE_CALLS_MAX);
        Ok(idle.and_then(|at| self.files.remove(at).take_line()))
    }

    /// Opens the file that is currently at the path, and returns whether it is a new file.
    fn open_successor(&mut self) -> io::Result<bool> {
        // During a rotation, there may be no file for a moment.
        if !self.path.is_file() {
            return Ok(false);
        }
        let named = match File::open(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
            opened => OpenFile::new(opened?)?,
        };
        let is_new = self.files.iter().all(|file| file.identity != named.identity);
        self.files.extend(is_new.then_some(named));
        Ok(is_new)
    }
}

#[cfg(test)]
mod tests;
