//! Reads keys and certificates in any encoding.

use std::io;
use std::path::Path;

use evc_runtime::encoding::decode;

/// The text of a PEM file. Tools write names around keys and certificates, possibly in an old
/// encoding; such bytes are kept as they are.
pub(super) fn read(path: &Path) -> io::Result<Vec<u8>> {
    let bytes = std::fs::read(path)?;
    Ok(decode(bytes.clone()).map_or(bytes, |saved| saved.text.into_bytes()))
}
