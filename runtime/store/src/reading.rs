//! Reads a folder.

use std::collections::BTreeMap;

use crate::files::Files;
use crate::format::{self, Frame, START_BYTES, Start, Unusable};
use crate::note::Note;
use crate::problems::{Notice, StoreError, system};

/// The name of the log from the frame of that number on.
pub(crate) fn log(number: u64) -> String {
    format!("log-{number:020}")
}

/// The name of the state before the frame of that number.
pub(crate) fn state(number: u64) -> String {
    format!("state-{number:020}")
}

/// The numbers in the names that start with `kind`, in order.
pub(crate) fn numbers(names: &[String], kind: &str) -> Vec<u64> {
    let number = |name: &String| {
        let digits = name.strip_prefix(kind)?;
        (digits.len() == 20).then(|| digits.parse().ok()).flatten()
    };
    let mut numbers: Vec<u64> = names.iter().filter_map(number).collect();
    numbers.sort_unstable();
    numbers
}

/// A log, as it comes back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Log {
    /// The argument of [`Store::begin`](crate::Store::begin).
    pub head: Vec<u8>,
    /// The batches, in order.
    pub batches: Vec<Vec<u8>>,
}

/// The contents of a folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Kept {
    /// The run of the node; `None` if the folder is new.
    pub run: Option<u64>,
    /// The newest state.
    pub state: Option<Vec<u8>>,
    /// The logs since then, or since the beginning.
    pub logs: Vec<Log>,
    /// The last content of each [note](crate::Notes::write).
    pub notes: BTreeMap<Note, Vec<u8>>,
    /// Notices for the user.
    pub notices: Vec<Notice>,
}

/// Reads the contents of a folder and changes nothing, so another program may be writing there. In
/// that case, files may disappear or be incomplete while they are read. So a problem only counts if
/// it is still there when the folder is read again.
///
/// # Errors
/// If something is damaged or missing, or the system refuses something.
pub fn read<F: Files>(files: &F) -> Result<Kept, StoreError> {
    let mut before = None;
    loop {
        let found = Reading::of(files).map(|reading| reading.kept);
        let problem = match &found {
            Ok(kept) if kept.notices.is_empty() => return found,
            Ok(kept) => format!("{:?}", kept.notices),
            Err(error) => error.to_string(),
        };
        if before.as_ref() == Some(&problem) {
            return found;
        }
        before = Some(problem);
    }
}

/// The contents of a folder.
pub(crate) struct Reading {
    pub kept: Kept,
    /// The last log, and the length of its intact part.
    pub last: Option<(u64, usize)>,
    pub next: u64,
}

impl Reading {
    pub fn of<F: Files>(files: &F) -> Result<Self, StoreError> {
        let names = files.names().map_err(system("read", files.path("")))?;
        let newest = numbers(&names, "state-").last().copied();
        let first = newest.unwrap_or(0);
        let mut logs = numbers(&names, "log-");
        logs.retain(|number| *number >= first);
        let mut found = Self { kept: Kept::default(), last: None, next: first };
        if let Some(number) = newest {
            found.kept.state = Some(found.single(files, &state(number), number)?);
        }
        for note in Note::ALL.into_iter().filter(|note| names.iter().any(|it| it == note.name())) {
            let content = found.single(files, note.name(), 0)?;
            found.kept.notes.insert(note, content);
        }
        if logs.is_empty() && newest.is_none() {
            return Ok(found);
        }
        if logs.first() != Some(&first) {
            return Err(StoreError::Missing { path: files.path(&log(first)) });
        }
        let last = logs.last().copied();
        for number in logs {
            if number != found.next {
                return Err(StoreError::Missing { path: files.path(&log(found.next)) });
            }
            found.log(files, number, last == Some(number))?;
        }
        Ok(found)
    }

    /// The start of a file, and the bytes behind it. The file must have the same run as the other
    /// files.
    fn open<F: Files>(&mut self, files: &F, name: &str) -> Result<(Start, Vec<u8>), StoreError> {
        let path = files.path(name);
        let mut bytes = files.read(name).map_err(system("read", path.clone()))?;
        let start = match Start::read(&bytes) {
            Ok(start) if *self.kept.run.get_or_insert(start.run) == start.run => start,
            Err(Unusable::Version(found)) => return Err(StoreError::Version { path, found }),
            Ok(_) | Err(Unusable::Broken) => return Err(StoreError::Damaged { path, place: 0 }),
        };
        bytes.drain(..START_BYTES);
        Ok((start, bytes))
    }

    /// The content of a file with one frame of that number.
    fn single<F: Files>(
        &mut self,
        files: &F,
        name: &str,
        number: u64,
    ) -> Result<Vec<u8>, StoreError> {
        let (start, bytes) = self.open(files, name)?;
        match start.take(number, &bytes) {
            Some(Frame { content, rest: [], .. }) => Ok(content.into_owned()),
            _ => Err(StoreError::Damaged { path: files.path(name), place: START_BYTES }),
        }
    }

    fn log<F: Files>(&mut self, files: &F, number: u64, is_last: bool) -> Result<(), StoreError> {
        let name = log(number);
        let (start, bytes) = self.open(files, &name)?;
        let mut rest = &bytes[..];
        let mut contents = Vec::new();
        while let Some(frame) = start.take(self.next, rest) {
            contents.push(frame.content.into_owned());
            rest = frame.rest;
            self.next += 1;
        }
        let path = files.path(&name);
        let place = START_BYTES + bytes.len() - rest.len();
        let rest = format::without_space(rest);
        let is_whole = rest.is_empty();
        let is_torn = is_last && !contents.is_empty() && !start.knows(self.next, rest);
        if !is_whole && !is_torn || contents.is_empty() {
            return Err(StoreError::Damaged { path, place });
        }
        if !is_whole {
            self.kept.notices.push(Notice::Cut { path, bytes: rest.len() });
        }
        self.last = Some((number, place));
        let head = contents.remove(0);
        self.kept.logs.push(Log { head, batches: contents });
        Ok(())
    }
}
