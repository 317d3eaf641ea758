//! Segments: the files that store the batches of an archive. The name of a segment contains the
//! position of its first batch. Each batch is a *record*, whose key is its position:
//!
//! ```text
//! offset  bytes  what
//!      0      4  the length n of the content
//!      4      4  the CRC-32 of the key in 8 bytes, the length and the content
//!      8      n  the content
//! ```

use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use evc_store::fs::{self, File};

use crate::base::files::corruption_error;
use crate::batch::Batch;

const PREFIX: &str = "batches-";

/// The maximum length of a record's content.
const CONTENT_BYTES_MAX: u32 = 16 << 20;

fn record_checksum(key: u64, length: u32, content: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&key.to_be_bytes());
    hasher.update(&length.to_be_bytes());
    hasher.update(content);
    hasher.finalize()
}

/// Writes a record, and returns its length.
pub(crate) fn write_record(out: &mut impl Write, key: u64, content: &[u8]) -> io::Result<u64> {
    let length = u32::try_from(content.len()).expect("batches and chunks are short");
    out.write_all(
        [length, record_checksum(key, length, content)].map(u32::to_be_bytes).as_flattened(),
    )?;
    out.write_all(content)?;
    Ok(8 + u64::from(length))
}

/// Reads a record into `content`, verifies its checksum with `key`, and returns the record's length
/// including its header.
pub(crate) fn read_record(
    input: &mut impl Read,
    key: u64,
    content: &mut Vec<u8>,
) -> io::Result<u64> {
    let mut header = [[0; 4]; 2];
    input.read_exact(header.as_flattened_mut())?;
    let [length, expected] = header.map(u32::from_be_bytes);
    if length <= CONTENT_BYTES_MAX {
        content.resize(length as usize, 0);
        input.read_exact(content)?;
        if record_checksum(key, length, content) == expected {
            return Ok(8 + u64::from(length));
        }
    }
    Err(corruption_error("it is damaged: a checksum is wrong"))
}

/// Returns the path of the segment in `folder` that begins at position `first`.
pub(crate) fn path(folder: &Path, first: u64) -> PathBuf {
    folder.join(format!("{PREFIX}{first:020}"))
}

/// Returns the first position of each segment in `folder`, in ascending order.
pub(crate) fn list_first_positions(folder: &Path) -> io::Result<Vec<u64>> {
    let first = |name: &String| name.strip_prefix(PREFIX)?.parse().ok();
    let mut all: Vec<u64> = fs::names(folder)?.iter().filter_map(first).collect();
    all.sort_unstable();
    Ok(all)
}

/// A reader's position in a segment, saved so that the file can be closed and reopened.
#[derive(Clone, Copy)]
pub(crate) struct Bookmark {
    first: u64,
    position: u64,
    offset: u64,
}

/// A reader for the batches of one segment.
pub(crate) struct Reader {
    input: BufReader<File>,
    first: u64,
    /// The position of the next batch, and its offset in the file.
    pub position: u64,
    pub offset: u64,
    content: Vec<u8>,
}

impl Reader {
    pub fn open(folder: &Path, first: u64) -> io::Result<Self> {
        Self::from_bookmark(folder, Bookmark { first, position: first, offset: 0 })
    }

    pub fn from_bookmark(folder: &Path, bookmark: Bookmark) -> io::Result<Self> {
        let Bookmark { first, position, offset } = bookmark;
        let mut input = BufReader::with_capacity(1 << 16, File::open(&path(folder, first))?);
        input.seek(SeekFrom::Start(offset))?;
        Ok(Self { input, first, position, offset, content: Vec::new() })
    }

    pub fn into_bookmark(self) -> Bookmark {
        Bookmark { first: self.first, position: self.position, offset: self.offset }
    }

    /// Reads the next batch with its position, or returns `None` at the end of the file.
    pub fn next_batch(&mut self) -> io::Result<Option<(u64, Batch)>> {
        if self.input.fill_buf()?.is_empty() {
            return Ok(None);
        }
        let length = read_record(&mut self.input, self.position, &mut self.content);
        let length = length.map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => corruption_error("it ends within a batch"),
            _ => error,
        })?;
        let batch = Batch::from_bytes(&self.content)?;
        self.offset += length;
        self.position += 1;
        Ok(Some((self.position - 1, batch)))
    }
}
