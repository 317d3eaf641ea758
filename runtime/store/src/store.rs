//! The store, which keeps an append-only log and the states that replace it in a data folder.

use std::collections::BTreeSet;

use crate::cause::Cause;
use crate::disk::Disk;
use crate::folder::{Folder, NEW};
use crate::format::{self, CONTENT_BYTES_MAX};
use crate::fs::Geometry;
use crate::history;
use crate::note::Note;
use crate::problems::{Notice, StoreError, system_error};
use crate::reading::{Extent, Kept, Reading, file_numbers, log_file_name, state_file_name};
use crate::watermark::{self, Watermark};

/// A data folder to whose log batches are appended. The store assigns each batch its position, and
/// a [`BatchWriter`] writes the batch. Several writers can write at the same time.
#[derive(Debug)]
pub struct Store {
    folder: Folder,
    /// The file name of the log that is being written. `length` is the log's length.
    log: String,
    length: u64,
    /// The bytes of the log since the start of its last block.
    last_block: Vec<u8>,
    /// The length of the log's file, which is padded with zeros after the log.
    space: u64,
    /// The number of the next frame.
    next: u64,
    /// The numbers of the frames that are being written.
    under_way: BTreeSet<u64>,
}

/// A batch that has been assigned its position in the log.
#[derive(Debug)]
pub struct Placed {
    log: String,
    number: u64,
    place: u64,
    /// The frame, in whole blocks of the file.
    blocks: Vec<u8>,
}

impl Placed {
    /// Returns the batch's number, which is greater than those of all earlier batches.
    pub fn number(&self) -> u64 {
        self.number
    }
}

/// A data folder that has been read but not changed yet.
#[derive(Debug)]
pub struct Untouched {
    files: Disk,
    run: Option<u64>,
    /// The number of the last log, and the length of its intact part.
    last: Option<(u64, usize)>,
    /// The bytes at the end of the intact part that may not be synced.
    unsynced: Vec<u8>,
    /// The number of the next frame.
    next: u64,
    has_watermark: bool,
}

impl Untouched {
    /// Reads a folder that no other program writes, and returns what it contains.
    ///
    /// # Errors
    /// If a file is damaged or missing, or an operating-system call fails.
    pub fn read(files: Disk) -> Result<(Self, Kept), StoreError> {
        let Reading { kept, last, unsynced, next, watermark, .. } =
            Reading::read_folder(&files, Extent::SinceState)?;
        // A new folder gets a new run ID, so a watermark that a crash has left there is void.
        let has_watermark = watermark.is_some() && kept.run.is_some();
        Ok((Self { files, run: kept.run, last, unsynced, next, has_watermark }, kept))
    }

    /// Opens the folder for writing, and cuts off incomplete writes at the end of the log. A new
    /// folder gets the run ID `run`. [`Store::begin_log`] must be called next.
    ///
    /// # Errors
    /// If an operating-system call fails.
    pub fn open(self, run: u64) -> Result<Store, StoreError> {
        let Self { mut files, run: stored_run, last, unsynced, next, has_watermark } = self;
        // A program that was killed may have created or written more than it had synced.
        files.sync_folder().map_err(system_error("sync", files.display_path("")))?;
        let mut folder = Folder::new(files, stored_run.unwrap_or(run));
        for name in folder.file_names()?.iter().filter(|name| name.ends_with(NEW)) {
            folder.remove(name)?;
        }
        let (name, length) =
            last.map_or((String::new(), 0), |(number, end)| (log_file_name(number), end));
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
            store.truncate_and_sync_log()?;
        }
        // A folder with a log of this version must always have a watermark, even after a crash.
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

    /// Returns the run ID, by which peers recognise the node.
    pub fn run(&self) -> u64 {
        self.folder.run
    }

    /// Takes the notices for the user that have accumulated since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.folder.notices)
    }

    /// Returns a writer of states, which can be used while this store continues the log.
    pub fn state_writer(&self) -> States {
        States(self.folder.new_handle())
    }

    /// Returns a writer of notes, which can be used while this store continues the log.
    pub fn note_writer(&self) -> Notes {
        Notes(self.folder.new_handle())
    }

    /// Returns a writer for batches that have been assigned a position. Each thread needs its own.
    pub fn batch_writer(&self) -> BatchWriter {
        BatchWriter(self.folder.new_handle())
    }

    /// Whether no batch is being written. Only then can another log begin.
    pub fn is_idle(&self) -> bool {
        self.under_way.is_empty()
    }

    /// Returns the number before which every batch would survive a crash.
    pub fn synced_up_to(&self) -> u64 {
        self.under_way.first().copied().unwrap_or(self.next)
    }

    /// Truncates the file to the length of the log, and syncs the file.
    fn truncate_and_sync_log(&mut self) -> Result<(), StoreError> {
        let Self { folder: Folder { files, .. }, log, length, .. } = self;
        let path = files.display_path(log);
        files.truncate(log, *length).map_err(system_error("shorten", path.clone()))?;
        files.sync(log).map_err(system_error("sync", path))
    }

    /// Replaces the watermark by a synced one. `log` is the number of the newest log.
    fn renew_watermark(&mut self, log: u64) -> Result<(), StoreError> {
        let file = Watermark { log, synced: self.synced_up_to() }.encode_file(self.folder.run);
        self.folder.replace_atomically(watermark::NAME, &file)
    }

    /// Begins a new log with the header `head`, which describes its writer, and returns its number.
    /// The store must be [idle](Self::is_idle).
    ///
    /// # Errors
    /// If an operating-system call fails.
    pub fn begin_log(&mut self, head: &[u8]) -> Result<u64, StoreError> {
        assert!(self.is_idle(), "a log ends when everything in it is written");
        self.folder.ensure_reserve()?;
        if self.space > self.length {
            self.truncate_and_sync_log()?;
        }
        let number = self.next;
        let name = log_file_name(self.next);
        let bytes = self.folder.write_single_frame_file(&name, number, head)?;
        self.length = bytes.len() as u64;
        (self.log, self.space) = (name, self.length);
        self.last_block = partial_last_block(&bytes, self.folder.files.geometry.block_bytes);
        self.next += 1;
        self.renew_watermark(number)?;
        Ok(number)
    }

    /// Assigns `batch` its position after all other batches. The caller must then
    /// [write](BatchWriter::write) the batch, and [tell](Self::mark_written) the store.
    ///
    /// Returns `None` if the file has to grow first, for which the store must be
    /// [idle](Self::is_idle).
    ///
    /// # Errors
    /// If the batch is too long, or an operating-system call fails.
    pub fn place_batch(&mut self, batch: &[u8]) -> Result<Option<Placed>, StoreError> {
        if batch.len() > CONTENT_BYTES_MAX {
            let path = self.folder.files.display_path(&self.log);
            return Err(StoreError::TooLong(batch.len(), path));
        }
        let block_bytes = self.folder.files.geometry.block_bytes;
        // A block that is being written must not be written again.
        let is_alone = self.is_idle();
        let begun = if is_alone { self.last_block.len() } else { 0 };
        let place = self.length.next_multiple_of(block_bytes as u64);
        let place = if begun > 0 { self.length - begun as u64 } else { place };
        let mut blocks = self.last_block.get(..begun).unwrap_or_default().to_vec();
        format::put(self.folder.run, self.next, self.synced_up_to(), batch, &mut blocks);
        let length = blocks.len();
        let last_block = partial_last_block(&blocks, block_bytes);
        blocks.resize(length.next_multiple_of(block_bytes), 0);
        let end = place + blocks.len() as u64;
        if end > self.space {
            if !is_alone {
                return Ok(None);
            }
            self.preallocate(end)?;
        }
        (self.length, self.last_block) = (place + length as u64, last_block);
        let number = self.next;
        self.under_way.insert(number);
        self.next += 1;
        Ok(Some(Placed { log: self.log.clone(), number, place, blocks }))
    }

    /// Records that the batch `placed` is written, and raises the watermark.
    ///
    /// # Errors
    /// If an operating-system call fails.
    pub fn mark_written(&mut self, placed: &Placed) -> Result<(), StoreError> {
        self.under_way.remove(&placed.number);
        let update = Watermark::encode_update(self.folder.run, self.synced_up_to());
        self.folder.overwrite(watermark::NAME, watermark::PLACE as u64, &update)
    }

    /// Extends the log's file with zeros to at least `least` bytes, and further if the disk has
    /// space.
    fn preallocate(&mut self, least: u64) -> Result<(), StoreError> {
        let path = self.folder.files.display_path(&self.log);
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
            if !may_fit && !self.folder.try_free_reserve(&error)? {
                return Err(system_error("write to", path)(error));
            }
            end = least;
            let cut = self.folder.files.truncate(&self.log, self.space);
            cut.map_err(system_error("shorten", path.clone()))?;
        }
    }
}

/// Returns the incomplete block at the end of `bytes`, which is empty if the last block is whole.
fn partial_last_block(bytes: &[u8], block_bytes: usize) -> Vec<u8> {
    let start = bytes.len() - bytes.len() % block_bytes;
    bytes.get(start..).unwrap_or_default().to_vec()
}

/// A writer of the batches of a [`Store`].
#[derive(Debug)]
pub struct BatchWriter(Folder);

impl BatchWriter {
    /// Writes the batch `placed`. It survives a crash as soon as all earlier batches are written,
    /// too.
    ///
    /// # Errors
    /// If an operating-system call fails. The store must then not be used any more, because the
    /// contents of the file are unknown.
    pub fn write(&mut self, placed: &Placed) -> Result<(), StoreError> {
        let Placed { log, place, blocks, .. } = placed;
        while let Err(error) = self.0.files.write_blocks_durably(log, *place, blocks) {
            // Some file systems need free space even to overwrite bytes.
            if !self.0.try_free_reserve(&error)? {
                return Err(system_error("write to", self.0.files.display_path(log))(error));
            }
        }
        Ok(())
    }

    /// Takes the notices for the user that have accumulated since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.0.notices)
    }
}

/// A writer of the [notes](Note) of a [`Store`].
#[derive(Debug)]
pub struct Notes(Folder);

impl Notes {
    /// Replaces `note` with `content`. After a crash, the folder has either the old or the new
    /// content.
    ///
    /// # Errors
    /// If an operating-system call fails.
    pub fn write(&mut self, note: Note, content: &[u8]) -> Result<(), StoreError> {
        self.0.write_single_frame_file(note.name(), 0, content).map(drop)
    }
}

/// A writer of the states of a [`Store`].
#[derive(Debug)]
pub struct States(Folder);

impl States {
    /// Stores `content` as the state that replaces everything before the log `number`, and removes
    /// the replaced files. That log must have begun.
    ///
    /// # Errors
    /// If an operating-system call fails. Everything that the store contains is still there.
    pub fn store_state(&mut self, number: u64, content: &[u8]) -> Result<(), StoreError> {
        self.0.write_single_frame_file(&state_file_name(number), number, content)?;
        let names = self.0.file_names()?;
        let keeps_history = names.iter().any(|name| name == history::MARKER);
        let is_dropped = |log: &u64| *log < number && !keeps_history;
        let logs = file_numbers(&names, "log-").into_iter().filter(is_dropped).map(log_file_name);
        let states = file_numbers(&names, "state-").into_iter().filter(|state| *state < number);
        for name in states.map(state_file_name).chain(logs) {
            self.0.remove(&name)?;
        }
        Ok(())
    }

    /// Takes the notices for the user that have accumulated since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.0.notices)
    }
}
