//! A log with states in a folder.

use std::collections::BTreeSet;

use crate::cause::Cause;
use crate::disk::Disk;
use crate::folder::{Folder, NEW};
use crate::format::{self, CONTENT_BYTES_MAX};
use crate::fs::Geometry;
use crate::history;
use crate::note::Note;
use crate::problems::{Notice, StoreError, system};
use crate::reading::{Extent, Kept, Reading, log, numbers, state};
use crate::watermark::{self, Watermark};

/// A folder to which batches are appended. The store gives each batch its place, and a
/// [`BatchWriter`] writes the batch. Several writers can write at the same time.
#[derive(Debug)]
pub struct Store {
    folder: Folder,
    /// The log that is being written, and its length.
    log: String,
    length: u64,
    /// Its bytes since the start of the last block.
    last_block: Vec<u8>,
    /// The length of its file, which contains zeros behind the log.
    space: u64,
    /// The number of the next frame.
    next: u64,
    /// The numbers of the frames that are being written.
    under_way: BTreeSet<u64>,
}

/// A batch with its place in the log.
#[derive(Debug)]
pub struct Placed {
    log: String,
    number: u64,
    place: u64,
    /// The frame, in whole blocks of the file.
    blocks: Vec<u8>,
}

impl Placed {
    /// Its number, which is greater than those of the batches before it.
    pub fn number(&self) -> u64 {
        self.number
    }
}

/// A folder that has been read, and is still as it was.
#[derive(Debug)]
pub struct Untouched {
    files: Disk,
    run: Option<u64>,
    /// The last log, and the length of its intact part.
    last: Option<(u64, usize)>,
    /// The end of that part which may not be synced.
    unsynced: Vec<u8>,
    /// The number of the next frame.
    next: u64,
    has_watermark: bool,
}

impl Untouched {
    /// Reads a folder that no other program writes, and returns what it contains.
    ///
    /// # Errors
    /// If something is damaged or missing, or the system refuses something.
    pub fn read(files: Disk) -> Result<(Self, Kept), StoreError> {
        let Reading { kept, last, unsynced, next, watermark, .. } =
            Reading::of(&files, Extent::SinceState)?;
        // A new folder gets a new run, so a watermark that a crash has left there is void.
        let has_watermark = watermark.is_some() && kept.run.is_some();
        Ok((Self { files, run: kept.run, last, unsynced, next, has_watermark }, kept))
    }

    /// Opens the folder for writing. A new folder gets the run `run`. Incomplete writes at the end
    /// of the log are cut off. [`Store::begin`] has to follow.
    ///
    /// # Errors
    /// If the system refuses something.
    pub fn open(self, run: u64) -> Result<Store, StoreError> {
        let Self { mut files, run: stored_run, last, unsynced, next, has_watermark } = self;
        // A program that was killed may have created or written more than it had synced.
        files.sync_folder().map_err(system("sync", files.path("")))?;
        let mut folder = Folder::new(files, stored_run.unwrap_or(run));
        for name in folder.names()?.iter().filter(|name| name.ends_with(NEW)) {
            folder.remove(name)?;
        }
        let (name, length) = last.map_or((String::new(), 0), |(number, end)| (log(number), end));
        if !unsynced.is_empty() {
            // After a failed sync, Linux keeps the bytes in its cache, but no later sync writes
            // them.
            folder.overwrite(&name, (length - unsynced.len()) as u64, &unsynced)?;
        }
        let length = length as u64;
        let mut store = Store {
            folder,
            log: name,
            length,
            last_block: Vec::new(),
            space: length,
            next,
            under_way: BTreeSet::new(),
        };
        if last.is_some() {
            store.end()?;
        }
        // A folder with a log of this version always has a watermark, also after a crash.
        if !has_watermark {
            store.renew_watermark(last.map_or(0, |(number, _)| number))?;
        }
        Ok(store)
    }
}

impl Store {
    /// [Reads](Untouched::read) a folder and [opens](Untouched::open) it.
    ///
    /// # Errors
    /// As for those two functions.
    pub fn open(files: Disk, run: u64) -> Result<(Self, Kept), StoreError> {
        let (folder, kept) = Untouched::read(files)?;
        Ok((folder.open(run)?, kept))
    }

    /// The number by which others recognise the node.
    pub fn run(&self) -> u64 {
        self.folder.run
    }

    /// The notices for the user since the last call.
    pub fn notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.folder.notices)
    }

    /// A writer of states, which works while this one continues the log.
    pub fn states(&self) -> States {
        States(self.folder.another())
    }

    /// A writer of notes, which works while this one continues the log.
    pub fn notes(&self) -> Notes {
        Notes(self.folder.another())
    }

    /// A writer of batches that have a place. Each thread needs its own.
    pub fn batch_writer(&self) -> BatchWriter {
        BatchWriter(self.folder.another())
    }

    /// Whether no batch is being written. Only then can another log begin.
    pub fn is_idle(&self) -> bool {
        self.under_way.is_empty()
    }

    /// Every batch with a number before this one would survive a crash.
    pub fn synced(&self) -> u64 {
        self.under_way.first().copied().unwrap_or(self.next)
    }

    /// Truncates the file to the length of the log, and syncs the file.
    fn end(&mut self) -> Result<(), StoreError> {
        let Self { folder: Folder { files, .. }, log, length, .. } = self;
        let path = files.path(log);
        files.cut(log, *length).map_err(system("shorten", path.clone()))?;
        files.sync(log).map_err(system("sync", path))
    }

    /// Replaces the watermark by a synced one. `log` is the number of the newest log.
    fn renew_watermark(&mut self, log: u64) -> Result<(), StoreError> {
        let file = Watermark { log, synced: self.synced() }.file(self.folder.run);
        self.folder.replace(watermark::NAME, &file)
    }

    /// Begins another log, and returns its number; `head` describes who writes it. The store must
    /// be [idle](Self::is_idle).
    ///
    /// # Errors
    /// If the system refuses something.
    pub fn begin(&mut self, head: &[u8]) -> Result<u64, StoreError> {
        assert!(self.is_idle(), "a log ends when everything in it is written");
        self.folder.reserve()?;
        if self.space > self.length {
            self.end()?;
        }
        let number = self.next;
        let name = log(self.next);
        let bytes = self.folder.place(&name, number, head)?;
        self.length = bytes.len() as u64;
        (self.log, self.space) = (name, self.length);
        self.last_block = last_block(&bytes, self.folder.files.geometry.block_bytes);
        self.next += 1;
        self.renew_watermark(number)?;
        Ok(number)
    }

    /// Gives a batch its place behind all others. It has to be [written](BatchWriter::write), and
    /// the store has to be [told](Self::written).
    ///
    /// Returns nothing if the file has to grow first, for which the store must be
    /// [idle](Self::is_idle).
    ///
    /// # Errors
    /// If the system refuses something.
    pub fn place(&mut self, batch: &[u8]) -> Result<Option<Placed>, StoreError> {
        if batch.len() > CONTENT_BYTES_MAX {
            let path = self.folder.files.path(&self.log);
            return Err(StoreError::TooLong(batch.len(), path));
        }
        let block_bytes = self.folder.files.geometry.block_bytes;
        // A block that is being written must not be written again.
        let is_alone = self.is_idle();
        let begun = if is_alone { self.last_block.len() } else { 0 };
        let place = self.length.next_multiple_of(block_bytes as u64);
        let place = if begun > 0 { self.length - begun as u64 } else { place };
        let mut blocks = self.last_block.get(..begun).unwrap_or_default().to_vec();
        format::put(self.folder.run, self.next, self.synced(), batch, &mut blocks);
        let length = blocks.len();
        let last_block = last_block(&blocks, block_bytes);
        blocks.resize(length.next_multiple_of(block_bytes), 0);
        let end = place + blocks.len() as u64;
        if end > self.space {
            if !is_alone {
                return Ok(None);
            }
            self.grow(end)?;
        }
        (self.length, self.last_block) = (place + length as u64, last_block);
        let number = self.next;
        self.under_way.insert(number);
        self.next += 1;
        Ok(Some(Placed { log: self.log.clone(), number, place, blocks }))
    }

    /// Notes that a batch is written, and raises the watermark.
    ///
    /// # Errors
    /// If the system refuses something.
    pub fn written(&mut self, placed: &Placed) -> Result<(), StoreError> {
        self.under_way.remove(&placed.number);
        let update = Watermark::update(self.folder.run, self.synced());
        self.folder.overwrite(watermark::NAME, watermark::PLACE as u64, &update)
    }

    /// Provides space up to that place of the file, and more if the disk has it.
    fn grow(&mut self, least: u64) -> Result<(), StoreError> {
        let path = self.folder.files.path(&self.log);
        let Geometry { block_bytes, space_bytes: (shortest, longest), .. } =
            self.folder.files.geometry;
        let more = usize::try_from(self.length).map_or(longest, |log| log.clamp(shortest, longest));
        let mut end = (least + more as u64).next_multiple_of(block_bytes as u64);
        loop {
            let zeros = vec![0; (end - self.space) as usize];
            let files = &mut self.folder.files;
            let written = files.write(&self.log, self.space, &zeros);
            let Err(error) = written.and_then(|()| files.sync(&self.log)) else {
                self.space = end;
                return Ok(());
            };
            let may_fit = Cause::of(&error) == Cause::Full && end > least;
            if !may_fit && !self.folder.makes_room(&error)? {
                return Err(system("write to", path)(error));
            }
            end = least;
            let cut = self.folder.files.cut(&self.log, self.space);
            cut.map_err(system("shorten", path.clone()))?;
        }
    }
}

/// The bytes since the start of the last block, if it is not whole.
fn last_block(bytes: &[u8], block_bytes: usize) -> Vec<u8> {
    let start = bytes.len() - bytes.len() % block_bytes;
    bytes.get(start..).unwrap_or_default().to_vec()
}

/// A writer of the batches of a [`Store`].
#[derive(Debug)]
pub struct BatchWriter(Folder);

impl BatchWriter {
    /// Writes a batch. It would survive a crash as soon as all before it are written, too.
    ///
    /// # Errors
    /// If the system refuses something. The store must then not be used any more, because it is
    /// unknown what the file contains.
    pub fn write(&mut self, placed: &Placed) -> Result<(), StoreError> {
        let Placed { log, place, blocks, .. } = placed;
        while let Err(error) = self.0.files.fill(log, *place, blocks) {
            // Some file systems need free space even to overwrite bytes.
            if !self.0.makes_room(&error)? {
                return Err(system("write to", self.0.files.path(log))(error));
            }
        }
        Ok(())
    }

    /// The notices for the user since the last call.
    pub fn notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.0.notices)
    }
}

/// A writer of the [notes](Note) of a [`Store`].
#[derive(Debug)]
pub struct Notes(Folder);

impl Notes {
    /// Replaces a note. After a crash, the folder has the old one or the new one.
    ///
    /// # Errors
    /// If the system refuses something.
    pub fn write(&mut self, note: Note, content: &[u8]) -> Result<(), StoreError> {
        self.0.place(note.name(), 0, content).map(drop)
    }
}

/// A writer of the states of a [`Store`].
#[derive(Debug)]
pub struct States(Folder);

impl States {
    /// Replaces everything before the log of that number by a state. The log must have begun.
    ///
    /// # Errors
    /// If the system refuses something. Everything that the store contains is still there.
    pub fn keep(&mut self, number: u64, content: &[u8]) -> Result<(), StoreError> {
        self.0.place(&state(number), number, content)?;
        let names = self.0.names()?;
        let keeps_history = names.iter().any(|name| name == history::MARKER);
        let is_dropped = |log: &u64| *log < number && !keeps_history;
        let logs = numbers(&names, "log-").into_iter().filter(is_dropped).map(log);
        let states = numbers(&names, "state-").into_iter().filter(|state| *state < number);
        for name in states.map(state).chain(logs) {
            self.0.remove(&name)?;
        }
        Ok(())
    }

    /// The notices for the user since the last call.
    pub fn notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.0.notices)
    }
}
