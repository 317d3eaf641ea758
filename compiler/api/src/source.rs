//! Reads the lines of a file that another program has written. The file may be compressed, and
//! larger than memory.

use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

use evc_config::encoding::decoded;
use evc_conform::LINE_BYTES_MAX;
use evc_driver::Files;
use flate2::bufread::MultiGzDecoder;

use crate::error::{Error, Result};

/// The maximum sizes of a compressed file and of its decompressed contents.
const COMPRESSED_BYTES_MAX: u64 = 128 << 20;
const EXPANDED_BYTES_MAX: u64 = 512 << 20;

const GZIP: &[u8] = b"\x1f\x8b";

/// The magic bytes at the start of compressed files, each with the name of the compression program.
const COMPRESSIONS: [(&[u8], &str); 6] = [
    (GZIP, "gzip"),
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"\xfd7zXZ\0", "xz"),
    (b"BZh", "bzip2"),
    (b"\x04\x22\x4d\x18", "lz4"),
    (b"PK\x03\x04", "zip"),
];

/// The error for a file that cannot be read.
pub fn unreadable(path: &Path, error: &io::Error) -> Error {
    Error::environment(format!("cannot read `{}`: {error}", path.display()))
}

/// Fails if `start`, the first bytes of the file `path`, shows that the file is compressed.
pub fn check_plain(path: &Path, start: &[u8]) -> Result {
    match COMPRESSIONS.iter().find(|(magic, _)| start.starts_with(magic)) {
        Some((_, program)) => {
            let error = Error::input(format!("`{}` is compressed with {program}", path.display()));
            Err(error.help("decompress it: a log is text"))
        }
        None => Ok(()),
    }
}

/// Reads up to and including the next newline, and appends the bytes to `line`, which may already
/// hold the start of the line.
///
/// # Errors
/// If reading fails, or the line is too long.
pub fn read_line(input: &mut impl BufRead, line: &mut Vec<u8>) -> io::Result<()> {
    let room = (LINE_BYTES_MAX + 1).saturating_sub(line.len());
    input.take(room as u64).read_until(b'\n', line)?;
    if line.len() > LINE_BYTES_MAX {
        Err(io::Error::new(
            io::ErrorKind::FileTooLarge,
            format!("a line has more than {} MiB", LINE_BYTES_MAX >> 20),
        ))
    } else {
        Ok(())
    }
}

/// Calls `each` with the number and the text of each line of the file `path`, including the
/// newline. A gzip file is decompressed. Invalid UTF-8 is replaced, because logs may quote
/// arbitrary input.
pub fn for_each_line(
    files: &dyn Files,
    path: &Path,
    mut each: impl FnMut(usize, &str) -> Result,
) -> Result {
    let failed = |error: io::Error| unreadable(path, &error);
    let mut input = files.reader(path).map_err(failed)?;
    if input.fill_buf().map_err(failed)?.starts_with(GZIP) {
        input = decompress_gzip(path, input)?;
    }
    check_plain(path, input.fill_buf().map_err(failed)?)?;
    let mut input = BufReader::new(decoded(input));
    let mut line = Vec::new();
    for number in 1.. {
        line.clear();
        read_line(&mut input, &mut line).map_err(|error| match error.kind() {
            io::ErrorKind::FileTooLarge => {
                Error::input(format!("{}:{number}: {error}", path.display()))
                    .help("write each object on a line of its own")
            }
            _ => failed(error),
        })?;
        if line.is_empty() {
            break;
        }
        each(number, &String::from_utf8_lossy(&line))?;
    }
    Ok(())
}

/// Returns a reader that decompresses the gzip file `input`. A first pass decompresses it and
/// discards the output, so that a damaged or oversized file is rejected at once.
fn decompress_gzip(path: &Path, input: Box<dyn BufRead>) -> Result<Box<dyn BufRead>> {
    let name = path.display();
    let too_large = |what: &str, bytes: u64| {
        let error = Error::input(format!("`{name}` {what} more than {} MiB", bytes >> 20));
        error.help("decompress it first, if it is a log")
    };
    let mut bytes = Vec::new();
    let read = input.take(COMPRESSED_BYTES_MAX + 1).read_to_end(&mut bytes);
    if read.map_err(|error| unreadable(path, &error))? as u64 > COMPRESSED_BYTES_MAX {
        return Err(too_large("is compressed, and has", COMPRESSED_BYTES_MAX));
    }
    let mut text = MultiGzDecoder::new(&bytes[..]).take(EXPANDED_BYTES_MAX + 1);
    let length = io::copy(&mut text, &mut io::sink()).map_err(|error| {
        let error = Error::input(format!("`{name}` is compressed with gzip, and damaged: {error}"));
        error.help("`gzip -dc` extracts the undamaged part")
    })?;
    if length > EXPANDED_BYTES_MAX {
        return Err(too_large("expands to", EXPANDED_BYTES_MAX));
    }
    Ok(Box::new(BufReader::new(MultiGzDecoder::new(io::Cursor::new(bytes)))))
}
