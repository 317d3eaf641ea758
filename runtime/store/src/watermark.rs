//! The watermark is a separate file that records how far the log is synced.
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

/// The first format version in which every folder has a watermark.
pub(crate) const SINCE_VERSION: u8 = 5;

/// The offset of the second frame in the file.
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
    /// Encodes the whole watermark file for the run ID `run`.
    pub fn encode_file(self, run: u64) -> Vec<u8> {
        let mut bytes = Start::encode_for_run(run);
        format::put(run, 0, self.synced, &self.log.to_be_bytes(), &mut bytes);
        assert_eq!(bytes.len(), PLACE, "compression does not shorten 8 bytes");
        bytes.extend(Self::encode_update(run, self.synced));
        bytes
    }

    /// Encodes the file's second frame, which says that all frames before `synced` are synced.
    pub fn encode_update(run: u64, synced: u64) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(HEAD_BYTES);
        format::put(run, 1, synced, &[], &mut bytes);
        bytes
    }

    /// Decodes the watermark from the `frames` of its file; returns `None` if the first frame is
    /// damaged.
    pub fn read(start: Start, frames: &[u8]) -> Option<Self> {
        let Frame { content, synced, rest } = start.read_frame(0, frames)?;
        let log = u64::from_be_bytes((*content).try_into().ok()?);
        let synced = start.read_frame(1, rest).map_or(synced, |update| update.synced);
        Some(Self { log, synced })
    }
}
