//! The format of the files.
//!
//! A folder contains these files, where `N` is a number of 20 digits:
//!
//! | name | contains |
//! |---|---|
//! | `log-N` | the frames from the number N on; the first one describes who writes the log |
//! | `state-N` | one frame, which replaces all frames before the number N |
//! | `watermark` | frame 0 with the number of the newest log, and an empty frame 1 |
//! | the [name](crate::Note::name) of a note | that note in the frame 0 |
//! | `history` | nothing; while it exists, the logs that a state replaces are not removed |
//! | `reserve` | pseudo-random bytes, which are given up when the disk is full |
//! | `lock` | nothing; locked by the program that uses the folder |
//!
//! A file whose name ends in `.new` is incomplete, and ignored. Every file with frames starts
//! with the same 16 bytes, followed by frames. Numbers are big-endian:
//!
//! ```text
//! offset  bytes  what
//!      0      7  the characters `evcdata`
//!      7      1  version of the format, now 5
//!      8      8  run: a random number that the node keeps as long as it has its folder
//! ```
//!
//! ```text
//! offset  bytes  what
//!      0      1  the character `f`, or `z` if the content is compressed
//!      1      4  length n of the content as it is here
//!      5      8  number of the frame; in a log, each has the next number
//!     13      8  synced: all frames before this number were synced when this one was written
//!     21      8  the first 8 bytes of the SHA-256 digest of run, the bytes before, and content
//!     29      n  content
//! ```
//!
//! A compressed content is its length in 4 bytes, followed by one block of the format LZ4.
//!
//! In a log, any number of zeros may precede and follow a frame: a frame starts in a new block of
//! the disk if the previous frame was still being written, and the last frame is followed by space
//! for further frames.
//!
//! Several frames may be written at the same time. So after a crash, the last frames of the last
//! log can be incomplete, and intact frames can follow them. The node has not relied on any of
//! these frames. But if a frame of the watermark or the log says that a damaged frame was already
//! synced, the disk is damaged.
//!
//! Version 4 has no watermark, and version 3 only the note `note`. A program that does not renew
//! these files must not use the folder, so they need versions of their own. Version 2 has the same
//! frames, but no note, and nodes have put less into its frames. In version 1, frames have neither
//! a character nor `synced`, and are not compressed. Each frame was synced before the next was
//! written, and the next follows it directly.

use std::borrow::Cow;

use lz4_flex::block;
use sha2::{Digest, Sha256};

/// The version of the format that is written. Older ones are read.
pub const VERSION: u8 = 5;

/// The first bytes of a file.
const MAGIC: [u8; 7] = *b"evcdata";

/// The number of bytes before the first frame.
pub const START_BYTES: usize = 16;

/// The first byte of an uncompressed frame.
const PLAIN: u8 = b'f';

/// The first byte of a frame whose content is compressed.
const COMPRESSED: u8 = b'z';

/// The number of bytes before the content of a frame.
pub const HEAD_BYTES: usize = 29;

/// The length in bytes of the digest, which directly precedes the content.
const DIGEST_BYTES: usize = 8;

/// The maximum length of a frame's content.
pub const CONTENT_BYTES_MAX: usize = u32::MAX as usize;

/// The maximum number of damaged frames after which an intact frame is still found.
const DAMAGED_MAX: u64 = 1 << 16;

/// The header of an intact file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Start {
    /// The version of the format, which this program reads.
    pub version: u8,
    /// The node's run ID.
    pub run: u64,
}

/// The reason why the header of a file cannot be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unusable {
    /// The file has a format version that this program cannot read.
    Version(u8),
    /// The header is incomplete, or the file is not one of evc's data files.
    Broken,
}

/// An intact frame that was read from a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame<'b> {
    /// The content of the frame, decompressed.
    pub content: Cow<'b, [u8]>,
    /// All frames before this number were synced when this frame was written.
    pub synced: u64,
    /// The bytes after the frame.
    pub rest: &'b [u8],
}

impl Start {
    /// Reads the header at the start of `file`.
    ///
    /// # Errors
    /// If the file cannot be used.
    pub fn read(file: &[u8]) -> Result<Self, Unusable> {
        let (magic, rest) = file.split_first_chunk().ok_or(Unusable::Broken)?;
        let (version, rest) = rest.split_first().ok_or(Unusable::Broken)?;
        let run = rest.first_chunk().ok_or(Unusable::Broken)?;
        match *version {
            _ if *magic != MAGIC => Err(Unusable::Broken),
            1..=VERSION => Ok(Self { version: *version, run: u64::from_be_bytes(*run) }),
            other => Err(Unusable::Version(other)),
        }
    }

    /// Returns the header of a new file for the run ID `run`.
    pub fn encode_for_run(run: u64) -> Vec<u8> {
        let mut bytes = MAGIC.to_vec();
        bytes.push(VERSION);
        bytes.extend(run.to_be_bytes());
        bytes
    }

    /// Reads the frame with this `number` at the start of `bytes`, skipping leading zeros. Returns
    /// `None` if it is incomplete or damaged.
    pub fn read_frame(self, number: u64, bytes: &[u8]) -> Option<Frame<'_>> {
        // Version 1 has no mark.
        let (mark_bytes, head_bytes, bytes) = match self.version {
            1 => (0, 12, bytes),
            _ => (1, HEAD_BYTES - DIGEST_BYTES, trim_leading_zeros(bytes)),
        };
        let (head, rest) = bytes.split_at_checked(head_bytes)?;
        let (sum, rest) = rest.split_at_checked(DIGEST_BYTES)?;
        let (mark, numbers) = head.split_at_checked(mark_bytes)?;
        let (length, numbers) = numbers.split_first_chunk()?;
        let (found, synced) = numbers.split_first_chunk()?;
        if u64::from_be_bytes(*found) != number {
            return None;
        }
        let synced = synced.first_chunk().map_or(number, |synced| u64::from_be_bytes(*synced));
        let (content, rest) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
        if frame_checksum(self.run, head, content) != sum {
            return None;
        }
        let content = match mark {
            [COMPRESSED] => Cow::Owned(decompress(content)?),
            _ => Cow::Borrowed(content),
        };
        Some(Frame { content, synced, rest })
    }

    /// Returns whether an intact frame anywhere in `bytes` says that the frame with this `number`
    /// was synced.
    pub fn has_proof_of_sync(self, number: u64, bytes: &[u8]) -> bool {
        // The offset of the frame number within a frame.
        let place = if self.version == 1 { 4 } else { 5 };
        (0..bytes.len()).any(|start| {
            let rest = bytes.get(start..).unwrap_or_default();
            let found = rest.get(place..).and_then(|found| found.first_chunk());
            let found = found.map(|found| u64::from_be_bytes(*found));
            let later = number + 1..number + DAMAGED_MAX;
            let found = found.filter(|found| later.contains(found));
            let frame = found.and_then(|found| self.read_frame(found, rest));
            frame.is_some_and(|frame| frame.synced > number)
        })
    }
}

fn frame_checksum(run: u64, head: &[u8], content: &[u8]) -> [u8; DIGEST_BYTES] {
    let digest = Sha256::new().chain_update(run.to_be_bytes()).chain_update(head);
    let digest = digest.chain_update(content).finalize();
    *digest.first_chunk().expect("a digest has 32 bytes")
}

fn decompress(content: &[u8]) -> Option<Vec<u8>> {
    let (length, block) = content.split_first_chunk()?;
    block::decompress(block, u32::from_be_bytes(*length) as usize).ok()
}

/// Appends to `out` the frame with this `number` and `content`, and records in it that all frames
/// before `synced` are synced. The content is compressed if that makes it shorter.
pub fn put(run: u64, number: u64, synced: u64, content: &[u8], out: &mut Vec<u8>) {
    let length = u32::try_from(content.len()).expect("callers check the length");
    let compressed = [&length.to_be_bytes(), &*block::compress(content)].concat();
    let (mark, content) = if compressed.len() < content.len() {
        (COMPRESSED, &*compressed)
    } else {
        (PLAIN, content)
    };
    let length = content.len() as u32;
    let head = out.len();
    out.push(mark);
    out.extend(length.to_be_bytes());
    out.extend(number.to_be_bytes());
    out.extend(synced.to_be_bytes());
    let sum = frame_checksum(run, out.get(head..).unwrap_or_default(), content);
    out.extend(sum);
    out.extend(content);
}

fn trim_leading_zeros(bytes: &[u8]) -> &[u8] {
    let start = bytes.iter().position(|byte| *byte != 0).unwrap_or(bytes.len());
    bytes.get(start..).unwrap_or_default()
}

/// Returns `bytes` without the trailing zeros, which are preallocated space.
pub fn trim_trailing_zeros(bytes: &[u8]) -> &[u8] {
    let end = bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    bytes.get(..end).unwrap_or_default()
}
