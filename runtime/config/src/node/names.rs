//! The names of locations in file names and certificates.

use evc_runtime::Loc;
use evc_runtime::digest::hexadecimal;
use sha2::{Digest, Sha256};

/// The file name of the certificate authority, which no location may use.
const AUTHORITY: &str = "authority";

/// The prefix of names in hexadecimal.
const WRITTEN_OUT: &str = "x-";

/// The maximum length of a label of a DNS name.
const LABEL_BYTES_MAX: usize = 63;

/// The maximum length of a file name without its extension, `.pem` or `.key`.
const FILE_BYTES_MAX: usize = 251;

/// The prefix of names that are digests.
const DIGEST: &str = "x-sha256-";

/// The number of bytes of the digest in a name.
const DIGEST_BYTES: usize = 24;

/// Returns the name of the key and certificate files of `loc`, without an extension.
///
/// This is the location's name if it consists of lower-case letters, digits, `-` and `_` and starts
/// with a letter. Any other name is encoded as `x-` and its bytes in hexadecimal, with a dot after
/// every 30 bytes, because DNS names and some file systems ignore case. If that is too long, it is
/// `x-sha256-` and the first 24 bytes of the name's SHA-256 digest. Different locations have
/// different names.
pub fn file_name(loc: Loc) -> String {
    let name = loc.name();
    let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    let is_plain = name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.len() <= LABEL_BYTES_MAX
        && name.bytes().all(|byte| plain(byte) || byte == b'-')
        && !name.ends_with('-')
        && !name.starts_with(WRITTEN_OUT)
        && name != AUTHORITY;
    if is_plain {
        return name.to_owned();
    }
    let parts: Vec<String> = name.as_bytes().chunks(30).map(hexadecimal).collect();
    let written = format!("{WRITTEN_OUT}{}", parts.join("."));
    if written.len() <= FILE_BYTES_MAX { written } else { hashed_name(name) }
}

/// Returns the DNS name of `loc` in certificates. It is the [file name](file_name), unless the last
/// label of that name has only digits, like an IPv4 address. DNS names do not allow that, so the
/// digest form is used instead.
pub fn dns_name(loc: Loc) -> String {
    let name = file_name(loc);
    let last = name.rsplit('.').next().unwrap_or_default();
    if last.bytes().all(|byte| byte.is_ascii_digit()) { hashed_name(loc.name()) } else { name }
}

/// Returns `x-sha256-` followed by the first 24 bytes of the SHA-256 digest of `name`, in
/// hexadecimal.
fn hashed_name(name: &str) -> String {
    let digest = Sha256::digest(name);
    format!("{DIGEST}{}", hexadecimal(digest.get(..DIGEST_BYTES).unwrap_or(&digest)))
}
