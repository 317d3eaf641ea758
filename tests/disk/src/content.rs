//! The bytes of a simulated file, in the system's cache and on the disk.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::environment::Environment;

/// The bytes of a file.
#[derive(Default)]
pub struct Content {
    /// The unit in which bytes reach the disk, or do not.
    sector_bytes: usize,
    cached: Vec<u8>,
    /// Those that survive a power loss.
    synced: Vec<u8>,
    /// The sectors that a sync has to write, each with the number of its last change.
    dirty: BTreeMap<usize, u64>,
    /// The sectors that cannot be read until they are written completely, or cut off.
    bad: BTreeSet<usize>,
    changes: u64,
    /// The number of the last change that a finished sync has covered.
    last_synced: u64,
    /// The number of syncs that have failed.
    pub failures: u64,
    is_damaged: bool,
}

/// The work of a sync: the changes before its beginning.
pub struct Flush {
    last_change: u64,
    length: usize,
    sectors: Vec<(usize, Vec<u8>)>,
}

/// Does what `Vec::resize` does, but fast also without optimisation.
fn resize(bytes: &mut Vec<u8>, length: usize) {
    bytes.truncate(length);
    bytes.append(&mut vec![0; length - bytes.len()]);
}

fn overwrite(file: &mut [u8], offset: usize, bytes: &[u8]) {
    let part = file.get_mut(offset..offset + bytes.len());
    part.expect("the file is long enough").copy_from_slice(bytes);
}

impl Content {
    pub fn new(sector_bytes: usize) -> Self {
        Self { sector_bytes, ..Self::default() }
    }

    pub fn bytes(&self) -> &[u8] {
        &self.cached
    }

    fn mark(&mut self, start: usize, end: usize) {
        self.changes += 1;
        let sectors = start / self.sector_bytes..end.div_ceil(self.sector_bytes);
        self.dirty.extend(sectors.map(|sector| (sector, self.changes)));
    }

    pub fn set_len(&mut self, length: usize) {
        self.mark(self.cached.len().min(length), length);
        resize(&mut self.cached, length);
        self.bad.retain(|sector| sector * self.sector_bytes < length);
    }

    pub fn write(&mut self, offset: usize, bytes: &[u8]) {
        assert!(offset <= self.cached.len() || self.is_damaged, "a write leaves a hole");
        let end = offset + bytes.len();
        self.mark(offset.min(self.cached.len()), end);
        let length = end.max(self.cached.len());
        resize(&mut self.cached, length);
        overwrite(&mut self.cached, offset, bytes);
        let rewritten = offset.div_ceil(self.sector_bytes)..end / self.sector_bytes;
        self.bad.retain(|sector| !rewritten.contains(sector));
    }

    /// The bytes from an offset up to the next bad sector; `None` if the offset is in one.
    pub fn readable(&self, offset: usize) -> Option<&[u8]> {
        let rest = self.cached.get(offset..).unwrap_or_default();
        let Some(bad) = self.bad.range(offset / self.sector_bytes..).next() else {
            return Some(rest);
        };
        let length = (bad * self.sector_bytes).saturating_sub(offset);
        (length > 0 || rest.is_empty()).then(|| rest.get(..length).unwrap_or(rest))
    }

    /// Makes the sectors with some bytes unreadable.
    pub fn spoil(&mut self, part: Range<usize>) {
        self.bad.extend(part.start / self.sector_bytes..part.end.div_ceil(self.sector_bytes));
    }

    /// Changes both copies, as a faulty disk does.
    pub fn damage(&mut self, change: impl Fn(&mut Vec<u8>)) {
        self.is_damaged = true;
        change(&mut self.cached);
        change(&mut self.synced);
    }

    /// Syncs some whole sectors within the synced length, and nothing else.
    pub fn sync_part(&mut self, part: Range<usize>) {
        self.dirty.retain(|sector, _| !part.contains(&(sector * self.sector_bytes)));
        overwrite(
            &mut self.synced,
            part.start,
            self.cached.get(part).expect("the part is written"),
        );
    }

    pub fn begin_sync(&self) -> Flush {
        let copy = |sector: &usize| {
            Some((*sector, self.cached.chunks(self.sector_bytes).nth(*sector)?.to_vec()))
        };
        let sectors = self.dirty.keys().filter_map(copy).collect();
        Flush { last_change: self.changes, length: self.cached.len(), sectors }
    }

    /// Ends a sync. As in Linux, its sectors count as written also if it fails.
    pub fn end_sync(&mut self, flush: Flush, has_failed: bool) {
        self.dirty.retain(|_, change| *change > flush.last_change);
        if !has_failed && flush.last_change >= self.last_synced {
            self.last_synced = flush.last_change;
            resize(&mut self.synced, flush.length);
            for (sector, bytes) in flush.sectors {
                overwrite(&mut self.synced, sector * self.sector_bytes, &bytes);
            }
        }
    }

    /// Keeps the synced bytes, and any of the changed sectors.
    pub fn lose_power(&mut self, dice: &dyn Environment) {
        let length = if dice.one_in(2) { self.cached.len() } else { self.synced.len() };
        // A sector that was cut off may be empty, although the file has kept its old length.
        self.set_len(length.max(self.cached.len()));
        let mut flush = self.begin_sync();
        match dice.below(4) {
            0 => flush.sectors.clear(),
            1 => {}
            _ => flush.sectors.retain(|_| dice.one_in(2)),
        }
        self.end_sync(flush, false);
        self.synced.truncate(length);
        self.cached.clone_from(&self.synced);
    }
}
