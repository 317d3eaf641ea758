//! The archive of a member: a snapshot, and the segments with all batches after it.
//!
//! The node stores each batch before the archive gets it. After a crash, the node replays the
//! batches since its last stored state. So the archive is synced only before the node drops
//! batches, and may end in a torn record. A damaged record counts as torn only if the node can
//! still replay its batch; any other damage is an error.
//!
//! The archive keeps the segments since the previous snapshot, because a member may still be
//! fetching that snapshot, and needs them next.

#[cfg(test)]
mod tests;

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use crate::batch::Batch;
use crate::error::Failure;
use crate::files::{self, damaged, if_found, is_damage};
use crate::segment;
use crate::snapshot::{self, Header, SYNC_BYTES};

/// The files of an archive at one moment.
#[derive(Clone, Debug)]
pub(crate) struct Catalog {
    pub folder: PathBuf,
    /// The first positions of the segments, ascending.
    pub segments: Vec<u64>,
    /// The position of the last batch.
    pub position: u64,
}

/// The path of the snapshot in a member's folder.
pub(crate) fn snapshot_path(folder: &Path) -> PathBuf {
    folder.join("snapshot")
}

/// The path of a snapshot that is being fetched.
pub(crate) fn incoming_path(folder: &Path) -> PathBuf {
    folder.join("snapshot.part")
}

/// Truncates a segment at `offset`, and opens it for appending.
fn truncate(path: &Path, offset: u64) -> io::Result<File> {
    let file = OpenOptions::new().append(true).open(path)?;
    file.set_len(offset)?;
    Ok(file)
}

/// An open archive.
pub(crate) struct Archive {
    catalog: Catalog,
    /// The position of the snapshot and its length; 0 without one.
    snapshot_position: u64,
    snapshot_bytes: u64,
    /// The length of the batches since the last snapshot was begun.
    tail_bytes: u64,
    /// The minimum of `tail_bytes` at which a snapshot is due.
    threshold_bytes: u64,
    /// The last segment and its length; `None` if the next batch begins a new segment.
    open: Option<(BufWriter<File>, u64)>,
}

impl Archive {
    /// The snapshot in a member's folder, if it has one.
    pub fn snapshot(folder: &Path) -> Result<Option<snapshot::Reader>, Failure> {
        let path = snapshot_path(folder);
        if_found(snapshot::Reader::open(&path)).map_err(Failure::of_own_file(path))
    }

    /// Opens the archive in a member's folder, and passes the batches after its snapshot to
    /// `replay`. Fails if the archive ends before the position `synced`, because the node cannot
    /// replay the batches up to there.
    pub fn open(
        folder: &Path,
        synced: u64,
        threshold_bytes: u64,
        mut replay: impl FnMut(&Batch) -> Result<(), Failure>,
    ) -> Result<Self, Failure> {
        let path = snapshot_path(folder);
        let position = Self::snapshot(folder)?.map_or(0, |reader| reader.cursor.header.position);
        let metadata = if_found(fs::metadata(&path)).map_err(Failure::of_file(&path))?;
        files::remove(&files::temporary(&path)).map_err(Failure::of_file(&path))?;
        let segments = segment::list(folder).map_err(Failure::of_file(folder))?;
        let start = segments.iter().rposition(|first| *first <= position + 1).unwrap_or(0);
        let mut archive = Self {
            catalog: Catalog { folder: folder.to_owned(), segments: segments.clone(), position },
            snapshot_position: position,
            snapshot_bytes: metadata.map_or(0, |metadata| metadata.len()),
            tail_bytes: 0,
            threshold_bytes,
            open: None,
        };
        let mut last = None;
        for &first in segments.iter().skip(start) {
            if first > archive.catalog.position + 1 {
                // Blame the missing segment or, if no segment precedes the gap, the snapshot.
                let next = segment::path(folder, archive.catalog.position + 1);
                let blamed = if last.is_some() { next } else { path };
                return Err(Failure::of_own_file(blamed)(archive.gap(first)));
            }
            let reader = archive.replay(first, segments.last() == Some(&first), &mut replay)?;
            last = Some((segment::path(folder, first), reader));
        }
        if archive.catalog.position < synced {
            let lost = damaged(format!(
                "the batches {} to {synced} are lost, because this file is damaged, truncated, \
                 outdated or missing, or because a later segment is missing",
                archive.catalog.position + 1
            ));
            return Err(Failure::of_own_file(last.map_or(path, |(path, _)| path))(lost));
        }
        match last {
            Some((path, reader)) if reader.position > position => {
                let file = truncate(&path, reader.offset).map_err(Failure::of_file(&path))?;
                archive.open = Some((BufWriter::with_capacity(1 << 16, file), reader.offset));
            }
            // A crash has interrupted the installation of a fetched snapshot.
            Some(_) => archive.remove_segments(u64::MAX)?,
            None => {}
        }
        Ok(archive)
    }

    /// Replays a segment, and returns its reader, positioned after the last intact record. Only the
    /// last segment may end in a damaged record.
    fn replay(
        &mut self,
        first: u64,
        is_last: bool,
        replay: &mut impl FnMut(&Batch) -> Result<(), Failure>,
    ) -> Result<segment::Reader, Failure> {
        let path = segment::path(&self.catalog.folder, first);
        let failed = |error| Failure::of_own_file(&path)(error);
        let mut reader = segment::Reader::open(&self.catalog.folder, first).map_err(failed)?;
        loop {
            match reader.next() {
                Ok(Some((position, _))) if position <= self.catalog.position => {}
                Ok(Some((position, batch))) => {
                    replay(&batch)?;
                    self.catalog.position = position;
                    self.tail_bytes += batch.bytes().len() as u64;
                }
                Err(error) if !(is_last && is_damage(&error)) => return Err(failed(error)),
                Ok(None) | Err(_) => return Ok(reader),
            }
        }
    }

    fn gap(&self, next: u64) -> io::Error {
        let missing = self.catalog.position + 1;
        damaged(format!(
            "the batches {missing} to {} are missing, so this file or a segment beside it is \
             missing, truncated or outdated",
            next - 1
        ))
    }

    pub fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    fn failure(&self, error: io::Error) -> Failure {
        Failure::of_file(&self.catalog.folder)(error)
    }

    /// Appends the batch with the next position.
    pub fn append(&mut self, position: u64, batch: &Batch) -> Result<(), Failure> {
        if position != self.catalog.position + 1 {
            return Err(Failure::of_own_file(&self.catalog.folder)(self.gap(position)));
        }
        if self
            .open
            .as_ref()
            .is_none_or(|(_, length)| *length >= SYNC_BYTES.min(self.threshold_bytes))
        {
            self.sync()?;
            let path = segment::path(&self.catalog.folder, position);
            let file =
                File::create(&path).and_then(|file| files::sync_parent(&path).map(|()| file));
            let file = file.map_err(Failure::of_file(path))?;
            self.open = Some((BufWriter::with_capacity(1 << 16, file), 0));
            self.catalog.segments.retain(|first| *first != position);
            self.catalog.segments.push(position);
        }
        let (out, length) = self.open.as_mut().expect("a segment was just opened");
        let written = segment::write_record(out, position, batch.bytes());
        *length += written.map_err(Failure::of_file(&self.catalog.folder))?;
        self.catalog.position = position;
        self.tail_bytes += batch.bytes().len() as u64;
        Ok(())
    }

    /// Makes all batches durable.
    pub fn sync(&mut self) -> Result<(), Failure> {
        let Some((out, _)) = &mut self.open else { return Ok(()) };
        out.flush().and_then(|()| out.get_ref().sync_data()).map_err(|error| self.failure(error))
    }

    /// Whether a new snapshot is due. Waiting until the batches are longer than the last snapshot
    /// keeps snapshots to about half of the written bytes, or less.
    pub fn is_snapshot_due(&self) -> bool {
        self.tail_bytes > self.threshold_bytes.max(self.snapshot_bytes)
    }

    /// Prepares for a snapshot of the current state, and returns the path at which to write it.
    pub fn begin_snapshot(&mut self) -> Result<PathBuf, Failure> {
        self.sync()?;
        self.tail_bytes = 0;
        Ok(files::temporary(&snapshot_path(&self.catalog.folder)))
    }

    /// Makes a complete file the archive's snapshot, unless the current one is at least as new. If
    /// the file is ahead of all batches, removes all segments.
    pub fn install_snapshot(&mut self, file: &Path, header: Header) -> Result<(), Failure> {
        if header.position <= self.snapshot_position {
            return files::remove(file).map_err(Failure::of_file(file));
        }
        self.sync()?;
        let length = fs::metadata(file).map_err(Failure::of_file(file))?.len();
        files::rename(file, &snapshot_path(&self.catalog.folder))
            .map_err(Failure::of_file(file))?;
        let before = std::mem::replace(&mut self.snapshot_position, header.position);
        self.snapshot_bytes = length;
        if header.position <= self.catalog.position {
            let kept = self.catalog.segments.iter().rfind(|first| **first <= before + 1);
            return self.remove_segments(kept.copied().unwrap_or(0));
        }
        self.catalog.position = header.position;
        self.tail_bytes = 0;
        self.remove_segments(u64::MAX)
    }

    /// Removes the segments that begin before a position, from the oldest.
    fn remove_segments(&mut self, position: u64) -> Result<(), Failure> {
        let count = self.catalog.segments.partition_point(|first| *first < position);
        if count == self.catalog.segments.len() {
            self.open = None;
        }
        for first in self.catalog.segments.drain(..count) {
            let path = segment::path(&self.catalog.folder, first);
            files::remove(&path).map_err(Failure::of_file(path))?;
        }
        files::sync_parent(&snapshot_path(&self.catalog.folder))
            .map_err(|error| self.failure(error))
    }
}
