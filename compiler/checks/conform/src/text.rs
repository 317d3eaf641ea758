//! Finds the JSON objects in a line of text, and recognises data that is not in an object.
//!
//! Container runtimes and syslog put text before an object, and loggers colour it. Programs also
//! print banners and stack traces, which say nothing.

use std::borrow::Cow;

use serde_json::{Deserializer, Value as Json};

/// Why a line cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// The line is only the beginning of one, as a program leaves it when it is killed.
    #[error("this line ends within its JSON object")]
    Cut,
    /// It has no meaning, for this reason.
    #[error("{0}")]
    Meaningless(String),
}

impl From<String> for Unreadable {
    fn from(reason: String) -> Self {
        Self::Meaningless(reason)
    }
}

/// The parts of a line.
pub struct Parts {
    pub objects: Vec<Json>,
    /// The line with `{}` in the place of each object.
    pub rest: String,
}

/// A line without colour codes, zero bytes, a byte order mark and outer blanks.
pub fn plain(text: &str) -> Cow<'_, str> {
    let text = text.trim_start_matches('\u{feff}').trim();
    if !text.contains(['\0', '\x1b']) {
        return text.into();
    }
    anstream::adapter::strip_str(text).to_string().trim().to_owned().into()
}

/// Takes a [plain] line apart.
pub fn parts(text: &str) -> Result<Parts, Unreadable> {
    let mut parts = Parts { objects: Vec::new(), rest: String::new() };
    let mut done = 0;
    for (start, _) in text.match_indices('{') {
        let from = text.split_at(start).1;
        let has_member = from.split_at(1).1.trim_start().starts_with('"');
        if start < done || start > 0 && !has_member {
            continue;
        }
        let mut stream = Deserializer::from_str(from).into_iter();
        let object = stream.next().expect("the text begins with a brace");
        parts.objects.push(object.map_err(|error| match error.is_eof() {
            true => Unreadable::Cut,
            false => format!("this line is not JSON at column {}", start + error.column()).into(),
        })?);
        parts.rest.extend([text.split_at(start).0.split_at(done).1, "{}"]);
        done = start + stream.byte_offset();
    }
    parts.rest.push_str(text.split_at(done).1);
    Ok(parts)
}

/// Whether a text has a member of a JSON object, such as `"sum":5`. Its quotes may be escaped.
pub fn has_member(text: &str) -> bool {
    let text = text.replace('\\', "");
    text.match_indices("\":").any(|(at, separator)| {
        let (before, after) = text.split_at(at);
        let value = after.split_at(separator.len()).1.trim_start();
        let is_value = value.starts_with(|c: char| c.is_ascii_digit() || "\"{[-".contains(c))
            || ["true", "false", "null"].iter().any(|word| value.starts_with(word));
        let before = before.rsplit_once('"').map(|(before, _)| before.trim_end());
        is_value && before.is_some_and(|it| it.is_empty() || it.ends_with(['{', ',']))
    })
}

/// Whether a word is the value of a key in a text, as in `key=word` or `'key': 'word'`.
pub fn has_value(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        let (before, after) = text.split_at(at);
        let is_whole =
            !after.split_at(word.len()).1.starts_with(|c: char| c.is_alphanumeric() || c == '_');
        let unquoted = before.trim_end_matches(['"', '\'', '\\']);
        let is_quoted = unquoted.len() < before.len();
        let has_key = match is_quoted {
            true => unquoted.trim_end().ends_with(['=', ':', '>']),
            false => before.ends_with('='),
        };
        is_whole && has_key
    })
}

/// Whether a line is binary data: it has bytes that are not UTF-8, and control characters that
/// text does not have.
pub fn is_binary(text: &str) -> bool {
    let is_control = |c: char| c.is_ascii_control() && !"\0\t\n\r\x1b".contains(c);
    text.contains(char::REPLACEMENT_CHARACTER) && text.contains(is_control)
}
