//! Visited states on disk, for searches that outgrow the memory.
//!
//! The rows and parents of a shard's oldest states move to a file, in the order of their indices.
//! The hash index stays in memory, with two more bytes of each state's hash. So a search rarely
//! reads the file unless it has visited the state before, and still compares the whole row. States
//! keep their IDs and marks, so the verdict is the same as with enough memory.

use std::fmt::Debug;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::sync::{Mutex, PoisonError};

use crate::space::hash_index::hash_row;

/// A source of temporary files. The caller provides it, because this crate has no I/O of its own.
pub trait Disk: Debug + Send + Sync {
    /// Creates an empty file that is deleted when it is dropped.
    ///
    /// # Errors
    /// If the file system reports an error.
    fn create(&self) -> io::Result<Box<dyn File>>;
}

/// A file of a [`Disk`].
pub trait File: Read + Write + Seek + Send {}

impl<T: Read + Write + Seek + Send> File for T {}

/// The number of records that are read or written together.
const RECORDS: usize = 1 << 11;

/// The states of a shard that are on disk. Each record consists of a state's row and its parent.
#[derive(Default)]
pub(crate) struct Spilled {
    width: usize,
    file: Option<Mutex<Box<dyn File>>>,
    fingerprints: Vec<u16>,
}

/// Returns 16 bits of `hash` that are used neither to select a shard nor by a large hash index.
fn fingerprint(hash: u64) -> u16 {
    (hash >> 6) as u16
}

impl Spilled {
    /// Creates an empty store for rows of `width` numbers.
    pub(crate) const fn new(width: usize) -> Self {
        Self { width, file: None, fingerprints: Vec::new() }
    }

    /// The number of states.
    pub(crate) const fn len(&self) -> usize {
        self.fingerprints.len()
    }

    /// The memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        size_of_val(&self.fingerprints[..]) as u64
    }

    /// Returns the position in the file of the record of the state `number`.
    fn record_offset(&self, number: usize) -> SeekFrom {
        SeekFrom::Start(number as u64 * ((self.width + 1) * size_of::<u32>()) as u64)
    }

    /// Writes `rows` and their `parents` to the end of the file, which is created on first use.
    /// After an error, none of the states is added.
    pub(crate) fn append(
        &mut self,
        disk: &dyn Disk,
        rows: &[u32],
        parents: &[u32],
    ) -> io::Result<()> {
        let end = self.record_offset(self.len());
        let file = match &mut self.file {
            Some(file) => file,
            none => none.insert(Mutex::new(disk.create()?)),
        };
        let file = file.get_mut().unwrap_or_else(PoisonError::into_inner);
        file.seek(end)?;
        let mut bytes = Vec::new();
        for (rows, parents) in rows.chunks(RECORDS * self.width).zip(parents.chunks(RECORDS)) {
            bytes.clear();
            for (row, parent) in rows.chunks_exact(self.width).zip(parents) {
                bytes.extend(row.iter().chain([parent]).flat_map(|number| number.to_le_bytes()));
            }
            file.write_all(&bytes)?;
        }
        self.fingerprints.reserve_exact(parents.len());
        self.fingerprints
            .extend(rows.chunks_exact(self.width).map(|row| fingerprint(hash_row(row))));
        Ok(())
    }

    /// Reads the records of `count` states from the file, starting with the state `first`.
    ///
    /// # Panics
    /// If the file cannot be read. No verdict is possible without the states.
    fn read_records(&self, first: usize, count: usize) -> Vec<u32> {
        let file = self.file.as_ref().expect("states on disk have a file");
        let mut file = file.lock().unwrap_or_else(PoisonError::into_inner);
        let mut bytes = vec![0; count * (self.width + 1) * size_of::<u32>()];
        if let Err(error) =
            file.seek(self.record_offset(first)).and_then(|_| file.read_exact(&mut bytes))
        {
            panic!("the visited states cannot be read from disk: {error}");
        }
        bytes.as_chunks().0.iter().map(|number| u32::from_le_bytes(*number)).collect()
    }

    /// Reads the row of the state `number` from the file.
    pub(crate) fn read_row(&self, number: usize) -> Vec<u32> {
        let mut record = self.read_records(number, 1);
        record.truncate(self.width);
        record
    }

    /// Reads the parent of the state `number` from the file.
    pub(crate) fn read_parent(&self, number: usize) -> u32 {
        self.read_records(number, 1)[self.width]
    }

    /// Returns whether the state `number` has this `row`. The file is read only if the stored
    /// fingerprint matches `hash`.
    #[cold]
    pub(crate) fn has_row(&self, number: usize, row: &[u32], hash: u64) -> bool {
        self.fingerprints[number] == fingerprint(hash) && self.read_row(number) == row
    }

    /// Calls a function with the row of each state, in order.
    pub(crate) fn for_each_row(&self, visit: &mut impl FnMut(&[u32])) {
        for first in (0..self.len()).step_by(RECORDS) {
            let records = self.read_records(first, RECORDS.min(self.len() - first));
            records.chunks_exact(self.width + 1).for_each(|record| visit(&record[..self.width]));
        }
    }
}
