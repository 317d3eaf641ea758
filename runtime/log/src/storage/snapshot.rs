//! The file format of snapshots. A backup has the same format.
//!
//! ```text
//! offset  bytes  what
//!      0      8  the characters `evcsnap`, and the format: 1 or 2
//!      8      8  the position of the last batch that it contains
//!     16      8  the index of the last command
//! |     24      8  a random number, which distinguishes snapshots of the same state
//!     32      4  the CRC-32 of these bytes
//!     36         chunks of the state machine's bytes, of at most 1 MiB; the last one is empty
//! ```
//!
//! A chunk is a [record](crate::storage::segment) whose key is the sum of the random number and its
//! offset in the file. So each chunk can be checked on its own, and a transfer resumes after the
//! last valid one.
//!
//! In format 2, the [ledger](crate::applier::ledger) precedes the state machine's bytes, and the
//! bits of each key are inverted. A cluster has no ledger, and writes format 1, until it uses
//! request identifiers or command versions.
//!
//! The *trailer* after the last chunk is one more such record. It has the origin and the hash of
//! the [chain](crate::storage::chain) at the snapshot's position. Backups lack it, and so do
//! the snapshots of version 0.1.0.

#[cfg(test)]
mod tests;

use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use evc_net::handshake::MessageId;
use evc_store::Cause;
use evc_store::fs::File;
use serde::{Deserialize, Serialize};

use crate::base::files::{self, SYNC_BYTES, corruption_error};
use crate::base::machine::WriteTo;
use crate::storage::chain::Checkpoint;
use crate::storage::headroom::Headroom;
use crate::storage::segment::{read_record, write_record};

const MAGIC: [u8; 8] = *b"evcsnap\x01";
const MAGIC_WITH_LEDGER: [u8; 8] = *b"evcsnap\x02";

/// The length of the header, which is the offset of the first chunk.
pub(crate) const HEADER_BYTES: u64 = 36;

/// The length of the trailer's record.
const TRAILER_BYTES: u64 = 24;

const CHUNK_BYTES: usize = 1 << 20;

/// The header of a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Header {
    pub position: u64,
    pub index: u64,
    pub nonce: u64,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_ledger: bool,
}

impl Header {
    /// Creates the header for a new snapshot, with a fresh random nonce.
    pub fn new(position: u64, index: u64) -> Self {
        Self { position, index, nonce: MessageId::begin().run, has_ledger: false }
    }

    pub fn to_bytes(self) -> Vec<u8> {
        let numbers = [self.position, self.index, self.nonce].map(u64::to_be_bytes);
        let magic = if self.has_ledger { MAGIC_WITH_LEDGER } else { MAGIC };
        let mut bytes = [&magic, numbers.as_flattened()].concat();
        bytes.extend(crc32fast::hash(&bytes).to_be_bytes());
        bytes
    }

    /// Reads a header from `input`, and checks its magic bytes and its checksum.
    fn read(input: &mut impl Read) -> io::Result<Self> {
        let mut bytes = Vec::new();
        input.take(HEADER_BYTES).read_to_end(&mut bytes)?;
        let [magic @ (MAGIC | MAGIC_WITH_LEDGER), position, index, nonce] = *bytes.as_chunks().0
        else {
            return Err(corruption_error("it does not begin like a snapshot of evc-log"));
        };
        let [position, index, nonce] = [position, index, nonce].map(u64::from_be_bytes);
        let header = Self { position, index, nonce, has_ledger: magic == MAGIC_WITH_LEDGER };
        let is_valid = header.to_bytes() == bytes && i64::try_from(position).is_ok();
        if is_valid { Ok(header) } else { Err(corruption_error("its header is damaged")) }
    }
}

/// The offset of the next chunk in a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Cursor {
    #[serde(rename = "head")]
    pub header: Header,
    pub offset: u64,
}

impl Cursor {
    /// Returns a cursor at the first chunk of the snapshot with `header`.
    pub fn at_first_chunk(header: Header) -> Self {
        Self { header, offset: HEADER_BYTES }
    }

    /// Returns the key that goes into the checksum of the chunk at the cursor.
    fn chunk_key(self) -> u64 {
        let key = self.header.nonce.wrapping_add(self.offset);
        if self.header.has_ledger { !key } else { key }
    }

    /// Reads the chunk at the cursor, and advances the cursor.
    pub fn read_chunk(&mut self, input: &mut impl Read, chunk: &mut Vec<u8>) -> io::Result<()> {
        let read =
            read_record(input, self.chunk_key(), chunk).map_err(|error| match error.kind() {
                io::ErrorKind::UnexpectedEof => {
                    io::Error::new(error.kind(), "the snapshot ends early")
                }
                _ => error,
            });
        self.offset += read?;
        Ok(())
    }

    /// Writes the chunk at the cursor, and advances the cursor.
    pub fn write_chunk(&mut self, out: &mut impl Write, chunk: &[u8]) -> io::Result<()> {
        self.offset += write_record(out, self.chunk_key(), chunk)?;
        Ok(())
    }

    /// Does the same for a file, which it syncs from time to time. Fails before the chunk would
    /// take some of the disk's `headroom`.
    pub fn write_chunk_and_sync(
        &mut self,
        file: &mut File,
        headroom: &Headroom,
        chunk: &[u8],
    ) -> io::Result<()> {
        headroom.check(chunk.len())?;
        let before = self.offset;
        self.write_chunk(file, chunk)?;
        if before / SYNC_BYTES == self.offset / SYNC_BYTES { Ok(()) } else { file.sync() }
    }

    /// Reads the trailer at the cursor, and returns its checkpoint. Returns `None` if the trailer
    /// is missing or corrupt.
    pub fn read_trailer(mut self, input: &mut impl Read) -> io::Result<Option<Checkpoint>> {
        let mut content = Vec::new();
        match self.read_chunk(input, &mut content) {
            Err(error) if Cause::of(&error) == Cause::Corrupt => return Ok(None),
            read => read?,
        }
        let [origin, hash] = *content.as_chunks().0 else { return Ok(None) };
        let [origin, hash] = [origin, hash].map(u64::from_be_bytes);
        Ok(Some(Checkpoint { origin, position: self.header.position, hash }))
    }

    /// Writes the trailer at the cursor, if there is a checkpoint.
    pub fn write_trailer(
        &mut self,
        out: &mut impl Write,
        checkpoint: Option<Checkpoint>,
    ) -> io::Result<()> {
        let Some(Checkpoint { origin, hash, .. }) = checkpoint else { return Ok(()) };
        self.write_chunk(out, [origin, hash].map(u64::to_be_bytes).as_flattened())
    }
}

/// A reader for the state machine's bytes in a snapshot. A read fails at the first damaged chunk.
pub(crate) struct Reader {
    input: BufReader<File>,
    pub cursor: Cursor,
    chunk: io::Cursor<Vec<u8>>,
    has_ended: bool,
}

impl Reader {
    pub fn open(path: &Path) -> io::Result<Self> {
        let mut input = BufReader::new(File::open(path)?);
        let cursor = Cursor::at_first_chunk(Header::read(&mut input)?);
        Ok(Self { input, cursor, chunk: io::Cursor::default(), has_ended: false })
    }

    /// Verifies the checksums of the remaining chunks. After an error, the cursor is at the first
    /// invalid chunk.
    pub fn verify_remaining_chunks(&mut self) -> io::Result<()> {
        io::copy(self, &mut io::sink()).map(drop)
    }

    /// Goes back to the first chunk.
    pub fn rewind(&mut self) -> io::Result<()> {
        self.cursor.offset = self.input.seek(SeekFrom::Start(HEADER_BYTES))?;
        self.chunk = io::Cursor::default();
        self.has_ended = false;
        Ok(())
    }

    /// Returns the checkpoint in the trailer. Without an intact trailer, returns the origin of a
    /// new chain at the snapshot's position.
    pub fn into_checkpoint(mut self) -> io::Result<Checkpoint> {
        let length = self.input.seek(SeekFrom::End(0))?;
        let offset = self.input.seek(SeekFrom::Start(length.saturating_sub(TRAILER_BYTES)))?;
        let trailer = Cursor { offset, ..self.cursor }.read_trailer(&mut self.input)?;
        Ok(trailer.unwrap_or(Checkpoint::at_origin(self.cursor.header.position)))
    }

    /// Verifies the chunks from `cursor` on and the trailer, and copies them to `out`.
    pub fn copy_chunks(mut self, mut cursor: Cursor, out: &mut impl Write) -> io::Result<()> {
        self.input.seek(SeekFrom::Start(cursor.offset))?;
        let mut chunk = Vec::new();
        loop {
            { cursor }.read_chunk(&mut self.input, &mut chunk)?;
            cursor.write_chunk(out, &chunk)?;
            if chunk.is_empty() {
                let checkpoint = cursor.read_trailer(&mut self.input)?;
                return cursor.write_trailer(out, checkpoint);
            }
        }
    }
}

impl Read for Reader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.chunk.position() == self.chunk.get_ref().len() as u64 && !self.has_ended {
            let mut chunk = std::mem::take(&mut self.chunk).into_inner();
            self.cursor.read_chunk(&mut self.input, &mut chunk)?;
            self.has_ended = chunk.is_empty();
            self.chunk = io::Cursor::new(chunk);
        }
        self.chunk.read(buffer)
    }
}

/// Splits the state machine's bytes into chunks.
struct Writer<'c> {
    file: File,
    headroom: Headroom,
    cursor: Cursor,
    chunk: Vec<u8>,
    is_cancelled: &'c AtomicBool,
}

impl Write for Writer<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.chunk.len() == CHUNK_BYTES {
            self.flush()?;
        }
        let room = CHUNK_BYTES - self.chunk.len();
        self.chunk.write(bytes.get(..room).unwrap_or(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.is_cancelled.load(Ordering::Relaxed) {
            return Err(io::Error::other("the snapshot is cancelled"));
        }
        if !self.chunk.is_empty() {
            self.cursor.write_chunk_and_sync(&mut self.file, &self.headroom, &self.chunk)?;
            self.chunk.clear();
        }
        Ok(())
    }
}

/// Writes `state` as a snapshot to `path`, syncs it, and returns its length. After an error, the
/// file is removed.
pub(crate) fn write_file(
    path: &Path,
    header: Header,
    checkpoint: Option<Checkpoint>,
    state: impl WriteTo,
    is_cancelled: &AtomicBool,
) -> io::Result<u64> {
    let write = || {
        let mut file = files::create_temporary(path)?;
        file.write_all(&header.to_bytes())?;
        let mut out = Writer {
            file,
            headroom: Headroom::for_file(path, 0),
            cursor: Cursor::at_first_chunk(header),
            chunk: Vec::new(),
            is_cancelled,
        };
        state.write_to(&mut out)?;
        out.flush()?;
        out.cursor.write_chunk(&mut out.file, &[])?;
        out.cursor.write_trailer(&mut out.file, checkpoint)?;
        out.file.sync()?;
        Ok(out.cursor.offset)
    };
    write().or_else(|error| files::remove_if_exists(path).and(Err(error)))
}
