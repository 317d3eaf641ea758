//! Reads PEM files in any text encoding.

use std::io;
use std::path::Path;

use evc_runtime::encoding::decode;

use crate::config::read_bytes;

/// Reads the PEM file at `path`, and converts it to UTF-8 if possible. Tools write names around
/// keys and certificates, possibly in a legacy encoding; such bytes are kept as they are.
pub(super) fn read(path: &Path) -> io::Result<Vec<u8>> {
    let bytes = read_bytes(path)?;
    Ok(decode(bytes.clone()).map_or(bytes, |saved| saved.text.into_bytes()))
}
