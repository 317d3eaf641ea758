//! The catalog of an archive: a list of its files, which lets other threads read them while the
//! applier writes.

use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::base::error::Failure;
use crate::base::files::corruption_error;
use crate::batch::Batch;
use crate::storage::{segment, snapshot};

/// How many bytes of a snapshot are verified between two checks for cancellation.
const CHECK_BYTES: u64 = 1 << 20;

/// The path of the snapshot in a member's folder.
pub(crate) fn snapshot_path(folder: &Path) -> PathBuf {
    folder.join("snapshot")
}

/// The path of a snapshot that is being fetched.
pub(crate) fn incoming_path(folder: &Path) -> PathBuf {
    folder.join("snapshot.part")
}

/// The files of an archive at one moment.
#[derive(Clone, Debug)]
pub(crate) struct Catalog {
    pub folder: PathBuf,
    /// The header of the snapshot, if there is one.
    pub snapshot: Option<snapshot::Header>,
    /// The first positions of the segments, ascending.
    pub segments: Vec<u64>,
    /// The position of the last batch.
    pub position: u64,
}

impl Catalog {
    /// The position of the snapshot; 0 without one.
    pub fn snapshot_position(&self) -> u64 {
        self.snapshot.map_or(0, |header| header.position)
    }

    /// Passes each batch of segment number `index` to `visit`. Fails if a batch is missing.
    pub fn read_segment(
        &self,
        index: usize,
        mut visit: impl FnMut(u64, &Batch) -> io::Result<()>,
    ) -> io::Result<()> {
        let first = self.segments.get(index).expect("the caller counts the segments");
        // The applier may be writing the batch after the last one.
        let end = self.segments.get(index + 1).map_or(self.position + 1, |next| *next);
        let mut reader = segment::Reader::open(&self.folder, *first)?;
        while reader.position < end {
            let next = reader.next_batch()?;
            let (position, batch) =
                next.ok_or_else(|| corruption_error("batches after it are missing"))?;
            visit(position, &batch)?;
        }
        Ok(())
    }

    /// Reads the snapshot, if there is one. Fails if it is damaged, or if its header differs from
    /// the header in the catalog.
    pub fn check_snapshot(&self, is_cancelled: &AtomicBool) -> io::Result<()> {
        let Some(header) = self.snapshot else { return Ok(()) };
        let mut reader = snapshot::Reader::open(&snapshot_path(&self.folder))?;
        if reader.cursor.header != header {
            return Err(corruption_error("it is outdated"));
        }
        while !is_cancelled.load(Ordering::Relaxed)
            && io::copy(&mut reader.by_ref().take(CHECK_BYTES), &mut io::sink())? > 0
        {}
        reader.into_checkpoint().map(drop)
    }

    /// Reads the snapshot and all segments, and fails at the first file that is not intact. Stops
    /// early if `is_cancelled` is set.
    pub fn check_files(&self, is_cancelled: &AtomicBool) -> Result<(), Failure> {
        self.check_snapshot(is_cancelled)
            .map_err(Failure::for_file(snapshot_path(&self.folder)))?;
        let segments = self.segments.iter().enumerate();
        for (index, first) in segments.take_while(|_| !is_cancelled.load(Ordering::Relaxed)) {
            let path = segment::path(&self.folder, *first);
            self.read_segment(index, |_, _| Ok(())).map_err(Failure::for_file(path))?;
        }
        Ok(())
    }
}
