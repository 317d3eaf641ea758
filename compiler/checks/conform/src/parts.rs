//! Splits a log line into its parts: logfmt `key=value` pairs, JSON objects, and other text.
//!
//! A single left-to-right pass assigns each character to one part. So text inside a value never
//! becomes a pair of the line, and a malformed part does not affect the others.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::{Deserializer, Value as Json};

use crate::object::{Doubt, Object};
use crate::text::{self, Unreadable, compile_regex};

/// The maximum nesting depth of values that are scanned for `key=value` pairs.
const VALUES_DEPTH_MAX: usize = 4;
/// The maximum nesting depth up to which braces are matched; `BRACKETS_DEPTH_MAX` is the limit for
/// other brackets. The scan resumes after an unmatched bracket, so it may read each character this
/// many times.
const BRACES_DEPTH_MAX: usize = 256;
const BRACKETS_DEPTH_MAX: usize = 16;

/// The parts of a line.
#[derive(Default)]
pub struct Parts {
    /// The `key=value` pairs and the remaining text, in which `{}` replaces each object.
    pub around: Object,
    /// The objects in the line and in the values of its pairs.
    pub objects: Vec<InnerObject>,
    /// The error for the first part that begins like a JSON object but is not valid JSON.
    pub flaw: Option<Unreadable>,
    /// Whether the line has a JSON object.
    pub has_json: bool,
    /// Whether `around` has keys that were not guessed, such as the capture groups of a regular
    /// expression.
    pub is_described: bool,
}

/// An object in a line: JSON, or pairs in brackets as in `old=State{ sum=7 }`.
pub struct InnerObject {
    pub object: Object,
    /// The key of the `key=value` pair whose value contains the object, if any.
    pub key: Option<String>,
    /// Whether it is an element of an array.
    pub is_item: bool,
    /// The number of line breaks before it.
    pub breaks: usize,
}

impl Parts {
    /// Splits a [plain](text::to_plain_text) line.
    pub fn of(text: &str) -> Self {
        Scanner::new(text, 0..text.len(), 0, 0).scan()
    }
}

/// A scanner that splits a line, or the value of a `key=value` pair, into parts.
struct Scanner<'t> {
    /// The line up to the end of the range that is scanned.
    text: &'t str,
    start: usize,
    /// The end of the text that is already assigned to parts. `breaks` counts the line breaks
    /// before it.
    done: usize,
    breaks: usize,
    /// The number of values in which the scanned range is nested.
    depth: usize,
    parts: Parts,
}

impl<'t> Scanner<'t> {
    fn new(text: &'t str, range: Range<usize>, breaks: usize, depth: usize) -> Self {
        let start = range.start;
        Self {
            text: &text[..range.end],
            start,
            done: start,
            breaks,
            depth,
            parts: Parts::default(),
        }
    }

    /// Scans the whole range and returns its parts.
    fn scan(mut self) -> Parts {
        let mut at = self.start;
        while let Some(offset) = self.text[at..].find(['{', '=']) {
            at += offset;
            at = if self.text[at..].starts_with('{') {
                self.scan_brace(at)
            } else {
                self.scan_pair(at)
            };
        }
        self.parts.around.add_unread_text(&self.text[self.done..]);
        self.parts
    }

    /// Marks `range` as consumed. The unconsumed text before it, followed by `mark`, is added to
    /// the unparsed text.
    fn consume_range(&mut self, range: Range<usize>, mark: &str) {
        self.parts.around.add_unread_text(&self.text[self.done..range.start]);
        self.parts.around.add_unread_text(mark);
        self.breaks = self.breaks_before(range.end);
        self.done = range.end;
    }

    /// Adds `text`, a piece of a value, to the unparsed text, followed by a space as a separator.
    fn add_unread_text(&mut self, text: &str) {
        self.parts.around.add_unread_text(text);
        self.parts.around.add_unread_text(" ");
    }

    fn breaks_before(&self, at: usize) -> usize {
        self.breaks + self.text[self.done..at].matches('\n').count()
    }

    /// Scans the text at the opening brace `at`, and adds it as an object if it is JSON. Returns
    /// the position at which to resume.
    fn scan_brace(&mut self, at: usize) -> usize {
        let from = &self.text[at..];
        let before = &self.text[self.done..at];
        let is_quoted = has_quoted_key(from);
        let is_first = self.depth == 0 && begins_object(before, from);
        if !is_quoted && !is_first {
            if !self.parts.around.is_cut() && bracketed_length(from).is_none() {
                self.parts.around.mark_truncated();
            }
            return at + 1;
        }
        let error = match parse_json_prefix(from) {
            Ok((object, length)) => {
                let is_item = self.text[..at].trim_end().ends_with(['[', ',']);
                let breaks = self.breaks_before(at);
                self.parts.objects.push(InnerObject { object, key: None, is_item, breaks });
                self.parts.has_json = true;
                self.consume_range(at..at + length, "{}");
                return at + length;
            }
            Err(error) => error,
        };
        let length = bracketed_length(from);
        // Rust and Python print a set of strings as `{"a", "b"}`.
        let is_set = at > 0 && length.is_some_and(|length| !text::has_json_field(&from[..length]));
        if !is_set && self.parts.flaw.is_none() {
            self.parts.flaw = Some(describe_json_error(&error, at, self.breaks_before(at)));
        }
        if length.is_none() {
            self.parts.around.mark_truncated();
        }
        at + length.unwrap_or(from.len())
    }

    /// Scans the `key=value` pair around the equals sign at `sign`, if there is such a pair.
    /// Returns the position at which to resume.
    fn scan_pair(&mut self, sign: usize) -> usize {
        let is_of_key = |c: char| c.is_ascii_alphanumeric() || "_.@/-".contains(c);
        let before = self.text[self.done..sign].trim_end_matches(is_of_key);
        let start = self.done + before.len();
        let key = &self.text[start..sign];
        if !key.starts_with(|c: char| c.is_ascii_alphabetic() || "_@".contains(c))
            || start != self.start && !before.ends_with(is_blank)
        {
            return sign + 1;
        }
        let from = &self.text[sign + 1..];
        let length = value_length(from);
        let range = sign + 1..sign + 1 + length.unwrap_or(from.len());
        let end = range.end;
        self.consume_range(start..range.start, " ");
        if length.is_none() {
            self.parts.around.mark_truncated();
            self.parts.around.mark_unknown(key, Doubt::Cut);
        }
        self.add_pair(key, range);
        self.consume_range(sign + 1..end, "");
        end
    }

    /// Adds the pair of `key` and the value in `range`, as well as the objects within that value.
    fn add_pair(&mut self, key: &str, range: Range<usize>) {
        let mut text = &self.text[range.clone()];
        if self.depth > 0 {
            text = text.trim_end_matches([',', ';']);
        }
        if text.starts_with('"') && !is_quoted_object(text) {
            // In `dir="C:\" sum=9 who="x"`, the last quote of the string begins another value.
            let is_apart = self.text[range.end..].chars().next().is_none_or(is_blank);
            if text.contains("\\\" ") && (!is_apart || text.ends_with("=\"")) {
                self.add_unread_text(text);
            }
            let unquoted =
                serde_json::from_str(text).unwrap_or_else(|_| text.trim_matches('"').to_owned());
            return self.parts.around.add(key, Json::String(unquoted).into());
        }
        let open = if self.depth < VALUES_DEPTH_MAX { text.find(['{', '[', '(']) } else { None };
        let Some(open) = open else {
            // Logfmt separates pairs by blanks, so `a=1,b=2` is one pair. A single quote may be an
            // apostrophe, which does not join pairs.
            if text.contains('=') && (text.contains([',', ';']) || text.starts_with('\'')) {
                self.add_unread_text(text);
            }
            return self.parts.around.add(key, Json::from(text).into());
        };
        let from = &text[open..];
        let is_json = has_quoted_key(from);
        let inside = match bracketed_length(from) {
            _ if is_json => open..text.len(),
            Some(length) => open + 1..open + length - 1,
            None => open + 1..text.len(),
        };
        let behind = &text[inside.end..];
        let inside = range.start + inside.start..range.start + inside.end;
        let Parts { around, mut objects, flaw, has_json, .. } =
            Scanner::new(self.text, inside, self.breaks, self.depth + 1).scan();
        self.add_unread_text(&text[..open]);
        self.add_unread_text(if is_json { around.unread() } else { behind });
        objects.retain(|inner| inner.key.is_none());
        if !around.is_empty() {
            let object = around.as_complete();
            objects.push(InnerObject { object, key: None, is_item: false, breaks: self.breaks });
        }
        let whole = if has_json { parse_json_prefix(text).ok() } else { None };
        if let Some((whole, _)) = whole.filter(|(_, length)| open == 0 && *length == text.len()) {
            self.parts.around.add(key, whole);
        } else {
            self.parts.around.add(key, Json::from(text).into());
            for inner in &objects {
                self.parts.around.add_with_prefix(key, &inner.object);
            }
        }
        if flaw.is_some() {
            self.add_unread_text(text);
        }
        self.parts.flaw = self.parts.flaw.take().or(flaw);
        self.parts.has_json |= has_json;
        let keyed = |inner| InnerObject { key: Some(key.to_owned()), ..inner };
        self.parts.objects.extend(objects.into_iter().map(keyed));
    }
}

fn is_blank(c: char) -> bool {
    c.is_ascii_whitespace()
}

/// Returns whether `text` begins with an opening brace that is followed by a double quote.
fn has_quoted_key(text: &str) -> bool {
    text.strip_prefix('{').is_some_and(|after| after.trim_start().starts_with('"'))
}

/// Returns whether `text` begins with a JSON object in double quotes whose inner quotes are not
/// escaped, as in `"{"a":1}"`.
fn is_quoted_object(text: &str) -> bool {
    text.starts_with("\"{\"") && parse_json_prefix(&text[1..]).is_ok()
}

/// Returns whether the brace at the start of `from_brace` begins a JSON object. It does if a quoted
/// key follows, if `before` is empty, or if it ends a line that otherwise has only `[` and `,`.
fn begins_object(before: &str, from_brace: &str) -> bool {
    let is_item = || before.chars().all(|c| c.is_whitespace() || "[,".contains(c));
    has_quoted_key(from_brace) || before.is_empty() || from_brace.trim_end() == "{" && is_item()
}

/// Returns the suffix of a [plain](text::to_plain_text) line that starts at its first JSON object,
/// or `""` if it has none.
pub fn suffix_from_first_object(text: &str) -> &str {
    let mut splits = text.match_indices('{').map(|(start, _)| text.split_at(start));
    splits.find(|(before, from)| begins_object(before, from)).map_or("", |(_, from)| from)
}

/// Returns the length of the logfmt value at the start of `text`, or `None` if the text ends within
/// the value.
fn value_length(text: &str) -> Option<usize> {
    if text.starts_with('"') && !is_quoted_object(text) {
        return string_length(text);
    }
    if let Some((inside, after)) = text.strip_prefix('\'').and_then(|rest| rest.split_once('\''))
        && (after.is_empty() || after.starts_with(is_blank))
        && !inside.ends_with('=')
    {
        return Some(inside.len() + 2);
    }
    let mut at = 0;
    while let Some(offset) = text[at..].find(|c: char| is_blank(c) || "{[(".contains(c)) {
        at += offset;
        let (before, from) = text.split_at(at);
        // Rust prints a struct as `State { sum: 7 }`.
        let is_struct = from.starts_with(" { ")
            && !has_quoted_key(&from[1..])
            && before.starts_with(char::is_uppercase)
            && before.contains(char::is_lowercase)
            && before.chars().all(char::is_alphanumeric);
        at += match from.chars().next() {
            Some('{') => bracketed_length(from)?,
            // An interval such as `[0,5)` is never closed.
            Some('[' | '(') => bracketed_length(from).unwrap_or(1),
            _ if is_struct => 1,
            _ => return Some(at),
        };
    }
    Some(text.len())
}

/// Returns the length of the double-quoted string at the start of `text`, or `None` if it is
/// unterminated.
fn string_length(text: &str) -> Option<usize> {
    let mut bytes = text.bytes().enumerate().skip(1);
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'"' => return Some(at + 1),
            b'\\' => drop(bytes.next()),
            _ => {}
        }
    }
    None
}

/// Returns the length of the bracketed group at the start of `text`, or `None` if it is not closed.
/// Within braces, only braces have to be balanced.
fn bracketed_length(text: &str) -> Option<usize> {
    let signs = if text.starts_with('{') { "\"{}" } else { "\"{}[]()" };
    let depth_max = if text.starts_with('{') { BRACES_DEPTH_MAX } else { BRACKETS_DEPTH_MAX };
    let mut expected = Vec::new();
    let mut at = 0;
    while expected.len() < depth_max {
        at += text[at..].find(|c| signs.contains(c))?;
        match text[at..].chars().next()? {
            '"' => at += string_length(&text[at..])? - 1,
            '{' => expected.push('}'),
            '[' => expected.push(']'),
            '(' => expected.push(')'),
            closing if expected.pop() != Some(closing) => return None,
            _ if expected.is_empty() => return Some(at + 1),
            _ => {}
        }
        at += 1;
    }
    None
}

/// Parses the JSON value at the start of `text`, and returns it with its length. Accepts Python's
/// extensions of JSON.
fn parse_json_prefix(text: &str) -> serde_json::Result<(Object, usize)> {
    let strict = |text: &str| {
        let mut stream = Deserializer::from_str(text).into_iter::<Object>();
        let object = stream.next().expect("the text is not empty")?;
        Ok((object, stream.byte_offset()))
    };
    strict(text).or_else(|error| {
        let text = &text[..bracketed_length(text).unwrap_or(text.len())];
        match without_python_extensions(text) {
            Cow::Owned(changed) if changed != text => Ok((strict(&changed)?.0, text.len())),
            _ => Err(error),
        }
    })
}

/// Converts the JSON `error` of an object that begins at offset `start`, after `breaks` line
/// breaks, to an error about the log line.
fn describe_json_error(error: &serde_json::Error, start: usize, breaks: usize) -> Unreadable {
    match breaks + error.line() {
        _ if error.is_eof() => Unreadable::Cut,
        1 => format!("this line has invalid JSON at column {}", start + error.column()).into(),
        line => format!("the object that begins here has invalid JSON in its line {line}").into(),
    }
}

/// Turns Python's extensions into valid JSON. `NaN` and `Infinity` become strings, and a lone
/// surrogate becomes the replacement character.
fn without_python_extensions(text: &str) -> Cow<'_, str> {
    static WORDS: LazyLock<Regex> =
        LazyLock::new(|| compile_regex(r#""(?:[^"\\]|\\.)*"|-?(?:NaN|Infinity)"#));
    static ESCAPES: LazyLock<Regex> = LazyLock::new(|| {
        compile_regex(r"(?i)\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}|(\\ud[89a-f][0-9a-f]{2})|\\.")
    });
    let escape = |found: &Captures<'_>| {
        if found.get(1).is_some() { r"\ufffd" } else { &found[0] }.to_owned()
    };
    WORDS.replace_all(text, |found: &Captures<'_>| match &found[0] {
        string if string.starts_with('"') => ESCAPES.replace_all(string, escape).into_owned(),
        word => format!("\"{word}\""),
    })
}
