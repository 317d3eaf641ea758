//! Reads and validates the contents of a data folder.

use std::collections::BTreeMap;
use std::io::ErrorKind;

use crate::disk::Disk;
use crate::format::{self, Frame, START_BYTES, Start, Unusable};
use crate::note::Note;
use crate::problems::{Notice, StoreError, system_error};
use crate::watermark::{self, Watermark};

/// Returns the file name of the log that begins with the frame `number`.
pub(crate) fn log_file_name(number: u64) -> String {
    format!("log-{number:020}")
}

/// Returns the file name of the state that replaces all frames before `number`.
pub(crate) fn state_file_name(number: u64) -> String {
    format!("state-{number:020}")
}

/// Returns the sorted numbers of those file `names` that consist of the prefix `kind` and 20
/// digits.
pub(crate) fn file_numbers(names: &[String], kind: &str) -> Vec<u64> {
    let number = |name: &String| {
        let digits = name.strip_prefix(kind)?;
        (digits.len() == 20).then(|| digits.parse().ok()).flatten()
    };
    let mut numbers: Vec<u64> = names.iter().filter_map(number).collect();
    numbers.sort_unstable();
    numbers
}

/// A log as read from disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Log {
    /// The header that was passed to [`Store::begin_log`](crate::Store::begin_log).
    pub head: Vec<u8>,
    /// The batches, in order.
    pub batches: Vec<Vec<u8>>,
}

/// The contents of a folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Kept {
    /// The node's run ID; `None` if the folder is new.
    pub run: Option<u64>,
    /// The newest state.
    pub state: Option<Vec<u8>>,
    /// The logs since the newest state, or since the beginning if there is none.
    pub logs: Vec<Log>,
    /// The last content of each [note](crate::Notes::write).
    pub notes: BTreeMap<Note, Vec<u8>>,
    /// Notices for the user.
    pub notices: Vec<Notice>,
}

/// Reads the contents of a data folder without changing it, so another program may be writing
/// there. In that case, files may disappear or be incomplete while they are read, so a problem
/// counts only if it is still there when the folder is read again.
///
/// # Errors
/// If a file is damaged or missing, or an operating-system call fails.
pub fn read(files: &Disk) -> Result<Kept, StoreError> {
    Ok(read_until_stable(files, Extent::SinceState)?.kept)
}

/// All logs of a folder, with its newest state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct History {
    /// The contents of the folder, with all logs from the very first one.
    pub kept: Kept,
    /// The number of logs that precede the stored state.
    pub logs_before_state: usize,
}

/// Reads a data folder like [`read`], including the replaced logs that it has
/// [kept](crate::keep_history).
///
/// # Errors
/// As [`read`]. A log that is missing because it was not kept is an error, too.
pub fn read_history(files: &Disk) -> Result<History, StoreError> {
    let Reading { kept, logs_before_state, .. } = read_until_stable(files, Extent::Whole)?;
    Ok(History { kept, logs_before_state })
}

/// Reads the folder repeatedly, until there is no problem or the same problem appears twice in a
/// row.
fn read_until_stable(files: &Disk, extent: Extent) -> Result<Reading, StoreError> {
    let mut before = None;
    loop {
        let found = Reading::read_folder(files, extent);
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

/// The contents of a data folder, with the details that are needed to continue its log.
pub(crate) struct Reading {
    pub kept: Kept,
    /// The number of the last log, and the length of its intact part.
    pub last: Option<(u64, usize)>,
    /// The bytes at the end of the intact part that the watermark does not cover.
    pub unsynced: Vec<u8>,
    pub next: u64,
    /// The watermark; folders of format versions 1 to 4 have none.
    pub watermark: Option<Watermark>,
    /// The number of logs that precede the stored state.
    logs_before_state: usize,
    /// The newest version of the format among the files.
    version: u8,
}

impl Reading {
    /// Reads the state, notes and logs of a folder once, and checks that nothing is damaged or
    /// missing.
    pub fn read_folder(files: &Disk, extent: Extent) -> Result<Self, StoreError> {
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
        found.watermark = found.read_watermark(files)?;
        let names = files.file_names().map_err(system_error("read", files.display_path("")))?;
        let newest = file_numbers(&names, "state-").last().copied();
        let first = if extent == Extent::SinceState { newest.unwrap_or(0) } else { 0 };
        let mut logs = file_numbers(&names, "log-");
        logs.retain(|number| *number >= first);
        found.logs_before_state = logs.partition_point(|number| Some(*number) < newest);
        found.next = first;
        if let Some(number) = newest {
            found.kept.state =
                Some(found.read_single_frame_file(files, &state_file_name(number), number)?);
        }
        for note in Note::ALL.into_iter().filter(|note| names.iter().any(|it| it == note.name())) {
            let content = found.read_single_frame_file(files, note.name(), 0)?;
            found.kept.notes.insert(note, content);
        }
        let missing = |name: &str| StoreError::Missing { path: files.display_path(name) };
        let Watermark { log: newest_log, synced } = found.watermark.unwrap_or_default();
        // Notes are written only after a log has begun.
        if logs.is_empty() && newest.is_none() && found.kept.notes.is_empty() && synced == 0 {
            found.kept.run = None;
            return Ok(found);
        }
        if logs.first() != Some(&first) {
            // A state, which has the number of its log, may have replaced the first logs.
            let name = match logs.first() {
                Some(number) if newest.is_none() => state_file_name(*number),
                _ => log_file_name(first),
            };
            return Err(missing(&name));
        }
        let last = logs.last().copied();
        for number in logs {
            if number != found.next {
                return Err(missing(&log_file_name(found.next)));
            }
            found.read_log(files, number, last == Some(number))?;
        }
        let (last, place) = found.last.expect("a log was read");
        if last < newest_log {
            return Err(missing(&log_file_name(newest_log)));
        }
        if found.next < synced {
            return Err(StoreError::Damaged {
                path: files.display_path(&log_file_name(last)),
                place,
            });
        }
        if found.watermark.is_none() && found.version >= watermark::SINCE_VERSION {
            return Err(missing(watermark::NAME));
        }
        Ok(found)
    }

    /// Reads the watermark of the folder, if it has one.
    fn read_watermark(&mut self, files: &Disk) -> Result<Option<Watermark>, StoreError> {
        let (start, frames) = match self.read_file(files, watermark::NAME) {
            Err(StoreError::System { source, .. }) if source.kind() == ErrorKind::NotFound => {
                return Ok(None);
            }
            opened => opened?,
        };
        let damaged =
            StoreError::Damaged { path: files.display_path(watermark::NAME), place: START_BYTES };
        Watermark::read(start, &frames).map(Some).ok_or(damaged)
    }

    /// Reads the file `name`, and returns its header and the bytes after it. The file must have the
    /// same run ID as the other files.
    fn read_file(&mut self, files: &Disk, name: &str) -> Result<(Start, Vec<u8>), StoreError> {
        let path = files.display_path(name);
        let mut bytes = files.read(name).map_err(system_error("read", path.clone()))?;
        let start = match Start::read(&bytes) {
            Ok(start) if *self.kept.run.get_or_insert(start.run) == start.run => start,
            Err(Unusable::Version(found)) => return Err(StoreError::Version { path, found }),
            Ok(_) | Err(Unusable::Broken) => return Err(StoreError::Damaged { path, place: 0 }),
        };
        self.version = self.version.max(start.version);
        bytes.drain(..START_BYTES);
        Ok((start, bytes))
    }

    /// Returns the content of the file `name`, which must consist of a single frame with this
    /// `number`.
    fn read_single_frame_file(
        &mut self,
        files: &Disk,
        name: &str,
        number: u64,
    ) -> Result<Vec<u8>, StoreError> {
        let (start, bytes) = self.read_file(files, name)?;
        match start.read_frame(number, &bytes) {
            Some(Frame { content, rest: [], .. }) => Ok(content.into_owned()),
            _ => Err(StoreError::Damaged { path: files.display_path(name), place: START_BYTES }),
        }
    }

    /// Reads the log `number` and adds it to the result. Only the last log may end in a torn write,
    /// which is cut off.
    fn read_log(&mut self, files: &Disk, number: u64, is_last: bool) -> Result<(), StoreError> {
        let name = log_file_name(number);
        let (start, bytes) = self.read_file(files, &name)?;
        let mut rest = &bytes[..];
        let mut unsynced = rest;
        let mut contents = Vec::new();
        while let Some(frame) = start.read_frame(self.next, rest) {
            contents.push(frame.content.into_owned());
            rest = frame.rest;
            self.next += 1;
            if self.watermark.is_some_and(|watermark| self.next <= watermark.synced) {
                unsynced = rest;
            }
        }
        self.unsynced = unsynced.split_at(unsynced.len() - rest.len()).0.to_vec();
        let path = files.display_path(&name);
        let place = START_BYTES + bytes.len() - rest.len();
        let rest = format::trim_trailing_zeros(rest);
        let is_whole = rest.is_empty();
        let is_torn = is_last && !contents.is_empty() && !start.has_proof_of_sync(self.next, rest);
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
