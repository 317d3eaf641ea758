//! The watermark: how far the log is synced, in a file of its own.
//!
//! A log alone cannot show that its end is lost: a damaged last frame looks like a write that a
//! crash has interrupted, and a missing last log like one that was never begun. The watermark is a
//! lower bound for the end, so a log that does not reach it is damaged.
//!
//! The file has two frames. The first is synced whenever a log begins. The second is overwritten
//! after each batch, before the batch counts as written, and is never synced: that would double the
//! time of a write. So it survives a kill, but after a power loss it may be older, or torn.

use crate::format::{self, Frame, HEAD_BYTES, START_BYTES, Start};

/// The name of the file.
pub(crate) const NAME: &str = "watermark";

/// The first version of the format in which each folder has the file.
pub(crate) const SINCE_VERSION: u8 = 5;

/// The place of the second frame.
pub(crate) const PLACE: usize = START_BYTES + HEAD_BYTES + size_of::<u64>();

/// A lower bound for the end of the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Watermark {
    /// The number of the newest log.
    pub log: u64,
    /// All frames before this number are synced.
    pub synced: u64,
}

impl Watermark {
    /// The whole file.
    pub fn file(self, run: u64) -> Vec<u8> {
        let mut bytes = Start::bytes(run);
        format::put(run, 0, self.synced, &self.log.to_be_bytes(), &mut bytes);
        assert_eq!(bytes.len(), PLACE, "compression does not shorten 8 bytes");
        bytes.extend(Self::update(run, self.synced));
        bytes
    }

    /// The second frame.
    pub fn update(run: u64, synced: u64) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(HEAD_BYTES);
        format::put(run, 1, synced, &[], &mut bytes);
        bytes
    }

    /// Reads the frames of the file; `None` if the first one is damaged.
    pub fn read(start: Start, frames: &[u8]) -> Option<Self> {
        let Frame { content, synced, rest } = start.take(0, frames)?;
        let log = u64::from_be_bytes((*content).try_into().ok()?);
        let synced = start.take(1, rest).map_or(synced, |update| update.synced);
        Some(Self { log, synced })
    }
}
