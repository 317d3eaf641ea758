//! Reads a folder.

use std::collections::BTreeMap;
use std::io::ErrorKind;

use crate::disk::Disk;
use crate::format::{self, Frame, START_BYTES, Start, Unusable};
use crate::note::Note;
use crate::problems::{Notice, StoreError, system};
use crate::watermark::{self, Watermark};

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
pub fn read(files: &Disk) -> Result<Kept, StoreError> {
    Ok(read_until_stable(files, Extent::SinceState)?.kept)
}

/// All logs of a folder, with its newest state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct History {
    /// The contents of the folder. Its logs begin with the very first one.
    pub kept: Kept,
    /// How many of these logs the state comprises.
    pub logs_before_state: usize,
}

/// Like [`read`], also with the logs that a folder has [kept](crate::keep_history).
///
/// # Errors
/// As [`read`]. A log that is missing because it was not kept is an error, too.
pub fn read_history(files: &Disk) -> Result<History, StoreError> {
    let Reading { kept, logs_before_state, .. } = read_until_stable(files, Extent::Whole)?;
    Ok(History { kept, logs_before_state })
}

fn read_until_stable(files: &Disk, extent: Extent) -> Result<Reading, StoreError> {
    let mut before = None;
    loop {
        let found = Reading::of(files, extent);
        let problem = match &found {
            Ok(reading) if reading.kept.notices.is_empty() => return found,
            Ok(reading) => format!("{:?}", reading.kept.notices),
            Err(error) => error.to_string(),
        };
        if before.as_ref() == Some(&problem) {
            return found;
        }
        before = Some(problem);
    }
}

/// Which logs are read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    SinceState,
    Whole,
}

/// The contents of a folder.
pub(crate) struct Reading {
    pub kept: Kept,
    /// The last log, and the length of its intact part.
    pub last: Option<(u64, usize)>,
    /// The end of that part which the watermark does not cover.
    pub unsynced: Vec<u8>,
    pub next: u64,
    /// The watermark; folders of the versions 1 to 4 have none.
    pub watermark: Option<Watermark>,
    /// How many of the logs the state comprises.
    logs_before_state: usize,
    /// The newest version of the format among the files.
    version: u8,
}

impl Reading {
    pub fn of(files: &Disk, extent: Extent) -> Result<Self, StoreError> {
        let mut found = Self {
            kept: Kept::default(),
            last: None,
            unsynced: Vec::new(),
            next: 0,
            watermark: None,
            logs_before_state: 0,
            version: 0,
        };
        // The watermark comes first, because another program may make the log longer.
        found.watermark = found.watermark(files)?;
        let names = files.names().map_err(system("read", files.path("")))?;
        let newest = numbers(&names, "state-").last().copied();
        let first = newest.filter(|_| extent == Extent::SinceState).unwrap_or(0);
        let mut logs = numbers(&names, "log-");
        logs.retain(|number| *number >= first);
        found.logs_before_state = logs.partition_point(|number| Some(*number) < newest);
        found.next = first;
        if let Some(number) = newest {
            found.kept.state = Some(found.single(files, &state(number), number)?);
        }
        for note in Note::ALL.into_iter().filter(|note| names.iter().any(|it| it == note.name())) {
            let content = found.single(files, note.name(), 0)?;
            found.kept.notes.insert(note, content);
        }
        let missing = |name: &str| StoreError::Missing { path: files.path(name) };
        let Watermark { log: newest_log, synced } = found.watermark.unwrap_or_default();
        // Notes are written only after a log has begun.
        if logs.is_empty() && newest.is_none() && found.kept.notes.is_empty() && synced == 0 {
            found.kept.run = None;
            return Ok(found);
        }
        if logs.first() != Some(&first) {
            // A state, which has the number of its log, may have replaced the first logs.
            let replaced = logs.first().filter(|_| newest.is_none());
            return Err(missing(&replaced.map_or_else(|| log(first), |number| state(*number))));
        }
        let last = logs.last().copied();
        for number in logs {
            if number != found.next {
                return Err(missing(&log(found.next)));
            }
            found.log(files, number, last == Some(number))?;
        }
        let (last, place) = found.last.expect("a log was read");
        if last < newest_log {
            return Err(missing(&log(newest_log)));
        }
        if found.next < synced {
            return Err(StoreError::Damaged { path: files.path(&log(last)), place });
        }
        if found.watermark.is_none() && found.version >= watermark::SINCE_VERSION {
            return Err(missing(watermark::NAME));
        }
        Ok(found)
    }

    /// The watermark of a folder, if it has one.
    fn watermark(&mut self, files: &Disk) -> Result<Option<Watermark>, StoreError> {
        let (start, frames) = match self.open(files, watermark::NAME) {
            Err(StoreError::System { source, .. }) if source.kind() == ErrorKind::NotFound => {
                return Ok(None);
            }
            opened => opened?,
        };
        let damaged = StoreError::Damaged { path: files.path(watermark::NAME), place: START_BYTES };
        Watermark::read(start, &frames).map(Some).ok_or(damaged)
    }

    /// The start of a file, and the bytes behind it. The file must have the same run as the other
    /// files.
    fn open(&mut self, files: &Disk, name: &str) -> Result<(Start, Vec<u8>), StoreError> {
        let path = files.path(name);
        let mut bytes = files.read(name).map_err(system("read", path.clone()))?;
        let start = match Start::read(&bytes) {
            Ok(start) if *self.kept.run.get_or_insert(start.run) == start.run => start,
            Err(Unusable::Version(found)) => return Err(StoreError::Version { path, found }),
            Ok(_) | Err(Unusable::Broken) => return Err(StoreError::Damaged { path, place: 0 }),
        };
        self.version = self.version.max(start.version);
        bytes.drain(..START_BYTES);
        Ok((start, bytes))
    }

    /// The content of a file with one frame of that number.
    fn single(&mut self, files: &Disk, name: &str, number: u64) -> Result<Vec<u8>, StoreError> {
        let (start, bytes) = self.open(files, name)?;
        match start.take(number, &bytes) {
            Some(Frame { content, rest: [], .. }) => Ok(content.into_owned()),
            _ => Err(StoreError::Damaged { path: files.path(name), place: START_BYTES }),
        }
    }

    fn log(&mut self, files: &Disk, number: u64, is_last: bool) -> Result<(), StoreError> {
        let name = log(number);
        let (start, bytes) = self.open(files, &name)?;
        let mut rest = &bytes[..];
        let mut unsynced = rest;
        let mut contents = Vec::new();
        while let Some(frame) = start.take(self.next, rest) {
            contents.push(frame.content.into_owned());
            rest = frame.rest;
            self.next += 1;
            if self.watermark.is_some_and(|watermark| self.next <= watermark.synced) {
                unsynced = rest;
            }
        }
        self.unsynced = unsynced.split_at(unsynced.len() - rest.len()).0.to_vec();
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
