//! Identifies texts by normalised URIs.
//!
//! Editors differ in which characters of a path they encode, so URIs are never compared literally:
//! a text is identified by its [`Address`].

use std::path::Path;

#[cfg(test)]
mod tests;

/// The identity of a text: equal for all URIs of the same file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Address(String);

impl Address {
    /// The address of a URI.
    pub fn of(uri: &str) -> Self {
        Self(path(uri).map_or_else(|| uri.to_owned(), |path| self::uri(&resolved(&path))))
    }

    /// The address of a path.
    pub fn of_path(path: &Path) -> Self {
        Self(uri(&resolved(&path.to_string_lossy())))
    }

    /// A URI for the address.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// If the text is inside a folder, a URI for it that begins with the folder's URI as written.
    pub fn within(&self, folder: &str) -> Option<String> {
        let rest = self.0.strip_prefix(Self::of(folder).0.trim_end_matches('/'))?;
        rest.starts_with('/').then(|| format!("{}{rest}", folder.trim_end_matches('/')))
    }
}

/// Whether the name of a text is a URI. The editor's texts have URIs, and the library's do not.
pub fn is_uri(name: &str) -> bool {
    name.contains(':')
}

/// The local path of a `file` URI; `None` for other URIs.
pub fn path(uri: &str) -> Option<String> {
    let whole = uri.strip_prefix("file:")?;
    let local = whole.strip_prefix("//localhost/").or_else(|| whole.strip_prefix("///"));
    // Otherwise the URI begins with the name of another machine, as in Windows.
    let path = decoded(&local.map_or_else(|| whole.to_owned(), |rest| format!("/{rest}")))?;
    // A drive follows a slash that is not part of the path: `/c:/specs`.
    let drive = path.strip_prefix('/').filter(|path| path.get(1..2) == Some(":"));
    Some(drive.map(str::to_owned).unwrap_or(path))
}

/// The `file` URI of a path.
fn uri(path: &str) -> String {
    let root = match path {
        _ if path.starts_with("//") => "file:",
        _ if path.starts_with('/') => "file://",
        _ => "file:///",
    };
    format!("{root}{}", encoded(path))
}

/// A path with slashes as separators, without `.` and `..`, and with a lower-case drive letter.
fn resolved(path: &str) -> String {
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

/// Decodes a part of a URI; `None` if the result is not UTF-8.
fn decoded(text: &str) -> Option<String> {
    let mut rest = text.as_bytes();
    let mut bytes = Vec::new();
    while let Some((first, after)) = rest.split_first() {
        let code = rest.get(1..3).filter(|_| *first == b'%');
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

/// Encodes a path for a URI.
fn encoded(path: &str) -> String {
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
