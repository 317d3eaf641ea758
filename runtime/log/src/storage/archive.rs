//! The archive of a member: a snapshot, and the segments with all batches after it.
//!
//! The node stores each batch before the archive gets it. After a crash, the node replays the
//! batches since its last stored state. So the archive is synced only before the node drops
//! batches, and may end in a torn record. A corrupt record counts as torn only if the node can
//! still replay its batch; any other damage is an error, and so is any unreadable record.
//!
//! The archive keeps the segments since the previous snapshot, because a member may still be
//! fetching that snapshot, and needs them next.

#[cfg(test)]
mod tests;

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use evc_store::Cause;
use evc_store::fs::{self, File};

use crate::base::error::Failure;
use crate::base::files::{self, SYNC_BYTES, corruption_error, if_found};
use crate::batch::Batch;
use crate::storage::catalog::{Catalog, snapshot_path};
use crate::storage::chain::{Chain, Checkpoint};
use crate::storage::segment;
use crate::storage::snapshot::{self, Header};

/// An open archive.
pub(crate) struct Archive {
    catalog: Catalog,
    chain: Chain,
    /// The length of the snapshot; 0 without one.
    snapshot_bytes: u64,
    /// The length of the batches since the last snapshot was begun.
    tail_bytes: u64,
    /// The minimum of `tail_bytes` at which a snapshot is due.
    threshold_bytes: u64,
    /// The last segment and its length; `None` if the next batch begins a new segment.
    open: Option<(BufWriter<File>, u64)>,
    /// The position up to which the files may be damaged. It is set until a snapshot replaces them.
    condemned: Option<u64>,
    /// Whether the snapshot that replaces the damaged files has yet to be started.
    is_rewrite_due: bool,
}

impl Archive {
    /// Opens the snapshot in a member's `folder`, or returns `None` if there is no snapshot.
    pub fn open_snapshot(folder: &Path) -> Result<Option<snapshot::Reader>, Failure> {
        let path = snapshot_path(folder);
        if_found(snapshot::Reader::open(&path)).map_err(Failure::for_member_file(path))
    }

    /// Makes the files of a closed archive durable. After a kill, the end of its last segment and
    /// the name of its snapshot may be only in the system's cache.
    pub fn sync_files(folder: &Path) -> Result<(), Failure> {
        let sync = || {
            if let Some(first) = segment::list_first_positions(folder)?.last() {
                let path = segment::path(folder, *first);
                files::truncate_and_reopen(&path, fs::length(&path)?)?.sync()?;
            }
            fs::sync_folder(folder)
        };
        sync().map_err(Failure::for_file(folder))
    }

    /// Opens the archive in a member's folder, and passes the batches after its snapshot to
    /// `replay`. Fails if the archive ends before the position `synced`, because the node cannot
    /// replay the batches up to there.
    pub fn open(
        folder: &Path,
        synced: u64,
        threshold_bytes: u64,
        mut replay: impl FnMut(u64, &Batch) -> Result<(), Failure>,
    ) -> Result<Self, Failure> {
        let path = snapshot_path(folder);
        let reader = Self::open_snapshot(folder)?;
        let snapshot = reader.as_ref().map(|reader| reader.cursor.header);
        let checkpoint =
            reader.map_or(Ok(Checkpoint::at_origin(0)), snapshot::Reader::into_checkpoint);
        let checkpoint = checkpoint.map_err(Failure::for_file(&path))?;
        let position = checkpoint.position;
        let length = if_found(fs::length(&path)).map_err(Failure::for_file(&path))?;
        files::remove_if_exists(&files::temporary_path(&path)).map_err(Failure::for_file(&path))?;
        let segments = segment::list_first_positions(folder).map_err(Failure::for_file(folder))?;
        let start = segments.iter().rposition(|first| *first <= position + 1).unwrap_or(0);
        let mut archive = Self {
            catalog: Catalog {
                folder: folder.to_owned(),
                snapshot,
                segments: segments.clone(),
                position,
            },
            chain: Chain::new(checkpoint),
            snapshot_bytes: length.unwrap_or(0),
            tail_bytes: 0,
            threshold_bytes,
            open: None,
            condemned: None,
            is_rewrite_due: false,
        };
        let mut last = None;
        for &first in segments.iter().skip(start) {
            if first > archive.catalog.position + 1 {
                // Blame the missing segment or, if no segment precedes the gap, the snapshot.
                let next = segment::path(folder, archive.catalog.position + 1);
                let blamed = if last.is_some() { next } else { path };
                return Err(Failure::for_member_file(blamed)(archive.gap_error(first)));
            }
            let reader =
                archive.replay_segment(first, segments.last() == Some(&first), &mut replay)?;
            last = Some((segment::path(folder, first), reader));
        }
        if archive.catalog.position < synced {
            let lost = corruption_error(format!(
                "the batches {} to {synced} are lost, because this file is damaged, truncated, \
                 outdated or missing, or because a later segment is missing",
                archive.catalog.position + 1
            ));
            return Err(Failure::for_member_file(last.map_or(path, |(path, _)| path))(lost));
        }
        match last {
            Some((path, reader)) if reader.position > position => {
                let file = files::truncate_and_reopen(&path, reader.offset)
                    .map_err(Failure::for_file(&path))?;
                archive.open = Some((BufWriter::with_capacity(1 << 16, file), reader.offset));
            }
            // A crash has interrupted the installation of a fetched snapshot.
            Some(_) => archive.remove_segments_before(u64::MAX)?,
            None => {}
        }
        Ok(archive)
    }

    /// Passes the new batches in the segment that starts at `first` to `replay`, and returns the
    /// segment's reader, positioned after the last intact record. Only the last segment may end in
    /// a corrupt record.
    fn replay_segment(
        &mut self,
        first: u64,
        is_last: bool,
        replay: &mut impl FnMut(u64, &Batch) -> Result<(), Failure>,
    ) -> Result<segment::Reader, Failure> {
        let path = segment::path(&self.catalog.folder, first);
        let failed = |error| Failure::for_member_file(&path)(error);
        let mut reader = segment::Reader::open(&self.catalog.folder, first).map_err(failed)?;
        loop {
            match reader.next_batch() {
                Ok(Some((position, _))) if position <= self.catalog.position => {}
                Ok(Some((position, batch))) => {
                    replay(position, &batch)?;
                    self.chain.push(&batch);
                    self.catalog.position = position;
                    self.tail_bytes += batch.bytes().len() as u64;
                }
                Err(error) if !(is_last && Cause::of(&error) == Cause::Corrupt) => {
                    return Err(failed(error));
                }
                Ok(None) | Err(_) => return Ok(reader),
            }
        }
    }

    /// Returns the error for the missing batches between the end of the archive and position
    /// `next`.
    fn gap_error(&self, next: u64) -> io::Error {
        let missing = self.catalog.position + 1;
        corruption_error(format!(
            "the batches {missing} to {} are missing, so this file or a segment beside it is \
             missing, truncated or outdated",
            next - 1
        ))
    }

    pub fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    pub fn chain(&self) -> &Chain {
        &self.chain
    }

    /// Wraps `error` in a `Failure` that names the archive's folder.
    fn folder_failure(&self, error: io::Error) -> Failure {
        Failure::for_file(&self.catalog.folder)(error)
    }

    /// Appends `batch`, and starts a new segment if necessary. Fails unless `position` directly
    /// follows the last batch.
    pub fn append(&mut self, position: u64, batch: &Batch) -> Result<(), Failure> {
        if position != self.catalog.position + 1 {
            return Err(Failure::for_member_file(&self.catalog.folder)(self.gap_error(position)));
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
            let file = file.map_err(Failure::for_file(path))?;
            self.open = Some((BufWriter::with_capacity(1 << 16, file), 0));
            self.catalog.segments.retain(|first| *first != position);
            self.catalog.segments.push(position);
        }
        let (out, length) = self.open.as_mut().expect("a segment was just opened");
        let written = segment::write_record(out, position, batch.bytes());
        *length += written.map_err(Failure::for_file(&self.catalog.folder))?;
        self.chain.push(batch);
        self.catalog.position = position;
        self.tail_bytes += batch.bytes().len() as u64;
        Ok(())
    }

    /// Writes all buffered batches to the operating system, so that they survive a kill, but not
    /// yet a power loss.
    pub fn flush(&mut self) -> Result<(), Failure> {
        let Some((out, _)) = &mut self.open else { return Ok(()) };
        out.flush().map_err(|error| self.folder_failure(error))
    }

    /// Makes all batches durable.
    pub fn sync(&mut self) -> Result<(), Failure> {
        let Some((out, _)) = &mut self.open else { return Ok(()) };
        out.flush().and_then(|()| out.get_mut().sync()).map_err(|error| self.folder_failure(error))
    }

    /// Returns whether a new snapshot is due. Waiting until the batches are longer than the last
    /// snapshot keeps snapshots to about half of the written bytes, or less.
    pub fn is_snapshot_due(&self) -> bool {
        self.is_rewrite_due || self.tail_bytes > self.threshold_bytes.max(self.snapshot_bytes)
    }

    /// Marks the current files as possibly damaged, so that a snapshot is due at once and replaces
    /// them all. Further batches go to a new segment.
    pub fn schedule_rewrite(&mut self) -> Result<(), Failure> {
        self.sync()?;
        self.open = None;
        self.condemned = Some(self.catalog.position);
        self.is_rewrite_due = true;
        Ok(())
    }

    /// Prepares for a snapshot of the current state, and returns the path at which to write it.
    pub fn begin_snapshot(&mut self) -> Result<PathBuf, Failure> {
        self.sync()?;
        self.tail_bytes = 0;
        self.is_rewrite_due = false;
        Ok(files::temporary_path(&snapshot_path(&self.catalog.folder)))
    }

    /// Makes the complete `file` the archive's snapshot, unless the current snapshot is intact and
    /// at least as new. If `file` is ahead of all batches, removes all segments.
    pub fn install_snapshot(&mut self, file: &Path, header: Header) -> Result<(), Failure> {
        let before = self.catalog.snapshot_position();
        let condemned = self.condemned.take_if(|last| header.position >= before.max(*last));
        if header.position <= before && condemned.is_none() {
            return files::remove_if_exists(file).map_err(Failure::for_file(file));
        }
        self.sync()?;
        let length = fs::length(file).map_err(Failure::for_file(file))?;
        files::rename_durably(file, &snapshot_path(&self.catalog.folder))
            .map_err(Failure::for_file(file))?;
        self.catalog.snapshot = Some(header);
        self.snapshot_bytes = length;
        if header.position <= self.catalog.position {
            let kept = self.catalog.segments.iter().rfind(|first| **first <= before + 1);
            let kept = kept.copied().max(condemned.map(|last| last + 1));
            return self.remove_segments_before(kept.unwrap_or(0));
        }
        let path = snapshot_path(&self.catalog.folder);
        let checkpoint = snapshot::Reader::open(&path).and_then(snapshot::Reader::into_checkpoint);
        self.chain.reset(checkpoint.map_err(Failure::for_file(path))?);
        self.catalog.position = header.position;
        self.tail_bytes = 0;
        self.remove_segments_before(u64::MAX)
    }

    /// Removes the segments that begin before `position`, oldest first.
    fn remove_segments_before(&mut self, position: u64) -> Result<(), Failure> {
        let count = self.catalog.segments.partition_point(|first| *first < position);
        if count == self.catalog.segments.len() {
            self.open = None;
        }
        for first in self.catalog.segments.drain(..count) {
            let path = segment::path(&self.catalog.folder, first);
            files::remove_if_exists(&path).map_err(Failure::for_file(path))?;
        }
        files::sync_parent(&snapshot_path(&self.catalog.folder))
            .map_err(|error| self.folder_failure(error))
    }
}
