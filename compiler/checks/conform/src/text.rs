//! Finds the JSON objects in a line of text, and recognises data that is not in an object.
//!
//! Container runtimes and syslog put text before an object, and loggers colour it. Programs also
//! print banners and stack traces, which are irrelevant.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::{Deserializer, Map, Value as Json};

/// Why a line cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// The line is truncated, for example because the program was killed while writing it.
    #[error("this line ends within its JSON object")]
    Cut,
    /// The line is malformed, or the mapping cannot be applied to it. Holds the reason.
    #[error("{0}")]
    Meaningless(String),
}

/// An error in a line: its number, and the reason why it cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unread {
    /// Its number in its file.
    pub number: usize,
    /// The reason.
    pub reason: Unreadable,
}

impl Unreadable {
    /// Adds the line number to this reason.
    pub(crate) fn at(self, number: usize) -> Unread {
        Unread { number, reason: self }
    }
}

impl From<String> for Unreadable {
    fn from(reason: String) -> Self {
        Self::Meaningless(reason)
    }
}

/// The parts of a line.
pub struct Parts {
    /// The objects, each with the number of line breaks before it.
    pub objects: Vec<(usize, Json)>,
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

/// Whether a brace begins a JSON object. It does if a quoted key follows, if it is first in the
/// text, or if it ends a line that otherwise has only `[` and `,`.
fn begins_object(before: &str, from_brace: &str) -> bool {
    let after = from_brace.split_at(1).1.trim_start();
    let is_item = before.chars().all(|c| c.is_whitespace() || "[,".contains(c));
    after.starts_with('"') || before.is_empty() || after.is_empty() && is_item
}

/// A [plain] line from its first object on.
pub fn from_object(text: &str) -> &str {
    let mut splits = text.match_indices('{').map(|(start, _)| text.split_at(start));
    splits.find(|(before, from)| begins_object(before, from)).map_or("", |(_, from)| from)
}

/// Splits a [plain] line into its objects and the remaining text.
pub fn parts(text: &str) -> Result<Parts, Unreadable> {
    strict_parts(text).or_else(|error| match without_python_extensions(text) {
        Cow::Owned(changed) if changed != text => strict_parts(&changed),
        _ => Err(error),
    })
}

fn strict_parts(text: &str) -> Result<Parts, Unreadable> {
    let mut parts = Parts { objects: Vec::new(), rest: String::new() };
    let mut done = 0;
    let mut breaks = 0;
    for (start, _) in text.match_indices('{') {
        let Some(before) = text.get(done..start) else { continue };
        let from = text.split_at(start).1;
        if !begins_object(before, from) {
            continue;
        }
        let mut stream = Deserializer::from_str(from).into_iter();
        let object = stream.next().expect("the text begins with a brace");
        breaks += before.matches('\n').count();
        let object = object.map_err(|error| match error.line() {
            _ if error.is_eof() => Unreadable::Cut,
            1 if breaks == 0 => {
                format!("this line is not JSON at column {}", start + error.column()).into()
            }
            line => format!(
                "the object that begins here has invalid JSON in its line {}",
                breaks + line
            )
            .into(),
        })?;
        parts.objects.push((breaks, object));
        parts.rest.extend([before, "{}"]);
        done = start + stream.byte_offset();
        breaks += text[start..done].matches('\n').count();
    }
    parts.rest.push_str(text.split_at(done).1);
    Ok(parts)
}

/// Turns Python's extensions into valid JSON. `NaN` and `Infinity` become strings, and a lone
/// surrogate becomes the replacement character.
fn without_python_extensions(text: &str) -> Cow<'_, str> {
    static WORDS: LazyLock<Regex> =
        LazyLock::new(|| regex(r#""(?:[^"\\]|\\.)*"|-?(?:NaN|Infinity)"#));
    static ESCAPES: LazyLock<Regex> = LazyLock::new(|| {
        regex(r"(?i)\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}|(\\ud[89a-f][0-9a-f]{2})|\\.")
    });
    let escape = |found: &Captures<'_>| {
        if found.get(1).is_some() { r"\ufffd" } else { &found[0] }.to_owned()
    };
    WORDS.replace_all(text, |found: &Captures<'_>| match &found[0] {
        string if string.starts_with('"') => ESCAPES.replace_all(string, escape).into_owned(),
        word => format!("\"{word}\""),
    })
}

fn regex(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

/// How many more braces a line of JSON opens than it closes; `None` if it ends within a string.
pub fn braces(line: &str) -> Option<isize> {
    let mut depth = 0;
    let mut is_in_string = false;
    let mut bytes = line.bytes();
    while let Some(byte) = bytes.next() {
        match (byte, is_in_string) {
            (b'"', _) => is_in_string = !is_in_string,
            (b'\\', true) => drop(bytes.next()),
            (b'{', false) => depth += 1,
            (b'}', false) => depth -= 1,
            _ => {}
        }
    }
    (!is_in_string).then_some(depth)
}

/// The pairs of logfmt in a text, such as `seq=1 msg="sent entry"`. All values are strings.
pub fn pairs(text: &str) -> Map<String, Json> {
    static PAIRS: LazyLock<Regex> = LazyLock::new(|| {
        regex(r#"(?:^|[ \t])([A-Za-z_@][A-Za-z0-9_.@/-]*)=("(?:[^"\\]|\\.)*"|[^ \t]*)"#)
    });
    if !text.contains('=') {
        return Map::new();
    }
    let pair = |found: Captures<'_>| {
        let unquoted = serde_json::from_str(&found[2])
            .unwrap_or_else(|_| found[2].trim_matches('"').to_owned());
        (found[1].to_owned(), Json::String(unquoted))
    };
    PAIRS.captures_iter(text).map(pair).collect()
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
        let has_key = if is_quoted {
            unquoted.trim_end().ends_with(['=', ':', '>'])
        } else {
            before.ends_with('=')
        };
        is_whole && has_key
    })
}

/// Whether a text contains `word` as a whole word.
pub fn has_word(text: &str, word: &str) -> bool {
    let is_letter = |c: char| c.is_alphanumeric() || c == '_';
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(is_letter) && !text[at + word.len()..].starts_with(is_letter)
    })
}

/// Whether a line is binary data: it has bytes that are not UTF-8, and control characters that
/// text does not have.
pub fn is_binary(text: &str) -> bool {
    let is_control = |c: char| c.is_ascii_control() && !"\0\t\n\r\x1b".contains(c);
    text.contains(char::REPLACEMENT_CHARACTER) && text.contains(is_control)
}
