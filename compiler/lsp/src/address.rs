//! Identifies documents by normalised URIs.
//!
//! Editors differ in which characters of a path they encode, so URIs are never compared literally:
//! a document is identified by its [`Address`].

use std::path::Path;

#[cfg(test)]
mod tests;

/// A normalised URI that identifies a document. All URIs of the same file have the same address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Address(String);

impl Address {
    /// Normalises `uri`. A URI that is not a `file` URI stays unchanged.
    pub fn from_uri(uri: &str) -> Self {
        Self(
            uri_to_path(uri)
                .map_or_else(|| uri.to_owned(), |path| self::path_to_uri(&normalise_path(&path))),
        )
    }

    /// Returns the normalised `file` URI of `path`.
    pub fn from_path(path: &Path) -> Self {
        Self(path_to_uri(&normalise_path(&path.to_string_lossy())))
    }

    /// Returns the address as a URI.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// If the document is inside the directory with the URI `folder`, returns a URI for it that
    /// begins with `folder` as written.
    pub fn uri_within_folder(&self, folder: &str) -> Option<String> {
        let rest = self.0.strip_prefix(Self::from_uri(folder).0.trim_end_matches('/'))?;
        rest.starts_with('/').then(|| format!("{}{rest}", folder.trim_end_matches('/')))
    }
}

/// Returns whether the name of a source file is a URI. The editor's documents have URIs, and the
/// library's files do not.
pub fn is_uri(name: &str) -> bool {
    name.contains(':')
}

/// Returns the local path of a `file` URI, or `None` for other URIs.
pub fn uri_to_path(uri: &str) -> Option<String> {
    let whole = uri.strip_prefix("file:")?;
    let local = whole.strip_prefix("//localhost/").or_else(|| whole.strip_prefix("///"));
    // Otherwise the URI begins with the name of another machine, as in Windows.
    let path = percent_decode(&local.map_or_else(|| whole.to_owned(), |rest| format!("/{rest}")))?;
    // A drive follows a slash that is not part of the path: `/c:/specs`.
    let drive = path.strip_prefix('/').filter(|path| path.get(1..2) == Some(":"));
    Some(drive.map(str::to_owned).unwrap_or(path))
}

/// Returns the percent-encoded `file` URI of `path`.
fn path_to_uri(path: &str) -> String {
    let root = match path {
        _ if path.starts_with("//") => "file:",
        _ if path.starts_with('/') => "file://",
        _ => "file:///",
    };
    format!("{root}{}", percent_encode(path))
}

/// Returns `path` with slashes as separators, without `.` and `..`, and with a lower-case drive
/// letter.
fn normalise_path(path: &str) -> String {
    let path = path.replace('\\', "/");
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "." => {}
            ".." if parts.last().is_some_and(|last| !last.is_empty()) => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    let mut path = parts.join("/");
    if path.get(1..2) == Some(":")
        && let Some(drive) = path.get_mut(..1)
    {
        drive.make_ascii_lowercase();
    }
    path
}

/// Percent-decodes `text`. Returns `None` if the result is not UTF-8.
fn percent_decode(text: &str) -> Option<String> {
    let mut rest = text.as_bytes();
    let mut bytes = Vec::new();
    while let Some((first, after)) = rest.split_first() {
        let code = if *first == b'%' { rest.get(1..3) } else { None };
        let code = code.and_then(|code| std::str::from_utf8(code).ok());
        match code.and_then(|code| u8::from_str_radix(code, 16).ok()) {
            Some(byte) => {
                bytes.push(byte);
                rest = rest.get(3..).unwrap_or_default();
            }
            None => {
                bytes.push(*first);
                rest = after;
            }
        }
    }
    String::from_utf8(bytes).ok()
}

/// Percent-encodes `path` for use in a URI, leaving slashes unchanged.
fn percent_encode(path: &str) -> String {
    let mut text = String::new();
    for byte in path.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'/' | b'-' | b'_' | b'.' | b'~' => {
                text.push(byte as char);
            }
            _ => text.push_str(&format!("%{byte:02X}")),
        }
    }
    text
}
