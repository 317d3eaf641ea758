//! The parts of a line: pairs of logfmt, JSON objects, and other text.
//!
//! One pass from left to right assigns each character to one part. So the inside of a value gives
//! no pair of the line, and a part that is malformed does not affect the others.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::{Deserializer, Value as Json};

use crate::object::{Doubt, Object};
use crate::text::{self, Unreadable, regex};

/// The greatest depth of values in which pairs are read.
const VALUES_DEPTH_MAX: usize = 4;
/// The greatest depth of braces that count as closed, and of other brackets. The pass goes on after
/// an open bracket, so it may read each character this number of times.
const BRACES_DEPTH_MAX: usize = 256;
const BRACKETS_DEPTH_MAX: usize = 16;

/// The parts of a line.
#[derive(Default)]
pub struct Parts {
    /// The pairs, with the remaining text. That text has `{}` in the place of each object.
    pub around: Object,
    /// The objects in the line and in the values of its pairs.
    pub objects: Vec<InnerObject>,
    /// The error of the first part that begins like a JSON object, and is none.
    pub flaw: Option<Unreadable>,
    /// Whether the line has a JSON object.
    pub has_json: bool,
    /// Whether `around` has keys that are no guess, such as the groups of a regular expression.
    pub is_described: bool,
}

/// An object in a line: JSON, or pairs in brackets as in `old=State{ sum=7 }`.
pub struct InnerObject {
    pub object: Object,
    /// The key of the pair in whose value it is.
    pub key: Option<String>,
    /// Whether it is an element of an array.
    pub is_item: bool,
    /// The number of line breaks before it.
    pub breaks: usize,
}

impl Parts {
    /// Splits a [plain](text::plain) line.
    pub fn of(text: &str) -> Self {
        Scanner::new(text, 0..text.len(), 0, 0).parts()
    }
}

/// The state of the pass over a line, or over the value of a pair.
struct Scanner<'t> {
    /// The line up to the end of the range that is scanned.
    text: &'t str,
    start: usize,
    /// The end of the text that is assigned to a part, and the number of line breaks before it.
    done: usize,
    breaks: usize,
    /// The number of values around the range.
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

    fn parts(mut self) -> Parts {
        let mut at = self.start;
        while let Some(offset) = self.text[at..].find(['{', '=']) {
            at += offset;
            at = if self.text[at..].starts_with('{') { self.brace(at) } else { self.pair(at) };
        }
        self.parts.around.leave_unread(&self.text[self.done..]);
        self.parts
    }

    /// Assigns a range to a part. The text before it stays unread, followed by `mark`.
    fn assign(&mut self, range: Range<usize>, mark: &str) {
        self.parts.around.leave_unread(&self.text[self.done..range.start]);
        self.parts.around.leave_unread(mark);
        self.breaks = self.breaks_before(range.end);
        self.done = range.end;
    }

    /// Leaves a part of a value unread, apart from the text after it.
    fn leave_unread(&mut self, text: &str) {
        self.parts.around.leave_unread(text);
        self.parts.around.leave_unread(" ");
    }

    fn breaks_before(&self, at: usize) -> usize {
        self.breaks + self.text[self.done..at].matches('\n').count()
    }

    /// Reads what begins with a brace, and returns the position at which the pass goes on.
    fn brace(&mut self, at: usize) -> usize {
        let from = &self.text[at..];
        let before = &self.text[self.done..at];
        let is_quoted = has_quoted_key(from);
        let is_first = self.depth == 0 && begins_object(before, from);
        if !is_quoted && !is_first {
            if !self.parts.around.is_cut() && closed_length(from).is_none() {
                self.parts.around.cut();
            }
            return at + 1;
        }
        let error = match json(from) {
            Ok((object, length)) => {
                let is_item = self.text[..at].trim_end().ends_with(['[', ',']);
                let breaks = self.breaks_before(at);
                self.parts.objects.push(InnerObject { object, key: None, is_item, breaks });
                self.parts.has_json = true;
                self.assign(at..at + length, "{}");
                return at + length;
            }
            Err(error) => error,
        };
        let length = closed_length(from);
        // Rust and Python print a set of strings as `{"a", "b"}`.
        let is_set = at > 0 && length.is_some_and(|length| !text::has_member(&from[..length]));
        if !is_set && self.parts.flaw.is_none() {
            self.parts.flaw = Some(flaw(&error, at, self.breaks_before(at)));
        }
        if length.is_none() {
            self.parts.around.cut();
        }
        at + length.unwrap_or(from.len())
    }

    /// Reads the pair around an equals sign if there is one, and returns the position at which the
    /// pass goes on.
    fn pair(&mut self, sign: usize) -> usize {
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
        self.assign(start..range.start, " ");
        if length.is_none() {
            self.parts.around.cut();
            self.parts.around.doubt(key, Doubt::Cut);
        }
        self.value(key, range);
        self.assign(sign + 1..end, "");
        end
    }

    /// Adds a pair, and the objects in its value.
    fn value(&mut self, key: &str, range: Range<usize>) {
        let mut text = &self.text[range.clone()];
        if self.depth > 0 {
            text = text.trim_end_matches([',', ';']);
        }
        if text.starts_with('"') && !is_quoted_object(text) {
            // In `dir="C:\" sum=9 who="x"`, the last quote of the string begins another value.
            let is_apart = self.text[range.end..].chars().next().is_none_or(is_blank);
            if text.contains("\\\" ") && (!is_apart || text.ends_with("=\"")) {
                self.leave_unread(text);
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
                self.leave_unread(text);
            }
            return self.parts.around.add(key, Json::from(text).into());
        };
        let from = &text[open..];
        let is_json = has_quoted_key(from);
        let inside = match closed_length(from) {
            _ if is_json => open..text.len(),
            Some(length) => open + 1..open + length - 1,
            None => open + 1..text.len(),
        };
        let behind = &text[inside.end..];
        let inside = range.start + inside.start..range.start + inside.end;
        let Parts { around, mut objects, flaw, has_json, .. } =
            Scanner::new(self.text, inside, self.breaks, self.depth + 1).parts();
        self.leave_unread(&text[..open]);
        self.leave_unread(if is_json { around.unread() } else { behind });
        objects.retain(|inner| inner.key.is_none());
        if !around.is_empty() {
            let object = around.as_complete();
            objects.push(InnerObject { object, key: None, is_item: false, breaks: self.breaks });
        }
        let whole = if has_json { json(text).ok() } else { None };
        if let Some((whole, _)) = whole.filter(|(_, length)| open == 0 && *length == text.len()) {
            self.parts.around.add(key, whole);
        } else {
            self.parts.around.add(key, Json::from(text).into());
            objects.iter().for_each(|inner| self.parts.around.add_inside(key, &inner.object));
        }
        if flaw.is_some() {
            self.leave_unread(text);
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

/// Whether a text begins with a brace and a quote.
fn has_quoted_key(text: &str) -> bool {
    text.strip_prefix('{').is_some_and(|after| after.trim_start().starts_with('"'))
}

/// Whether a text begins with a JSON object in quotes, whose own quotes are not escaped.
fn is_quoted_object(text: &str) -> bool {
    text.starts_with("\"{\"") && json(&text[1..]).is_ok()
}

/// Whether a brace begins a JSON object. It does if a quoted key follows, if it is first in the
/// text, or if it ends a line that otherwise has only `[` and `,`.
fn begins_object(before: &str, from_brace: &str) -> bool {
    let is_item = || before.chars().all(|c| c.is_whitespace() || "[,".contains(c));
    has_quoted_key(from_brace) || before.is_empty() || from_brace.trim_end() == "{" && is_item()
}

/// A [plain](text::plain) line from its first object on.
pub fn from_object(text: &str) -> &str {
    let mut splits = text.match_indices('{').map(|(start, _)| text.split_at(start));
    splits.find(|(before, from)| begins_object(before, from)).map_or("", |(_, from)| from)
}

/// The length of the value of a pair at the start of a text; `None` if the text ends within it.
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
            Some('{') => closed_length(from)?,
            // An interval such as `[0,5)` is never closed.
            Some('[' | '(') => closed_length(from).unwrap_or(1),
            _ if is_struct => 1,
            _ => return Some(at),
        };
    }
    Some(text.len())
}

/// The length of the string in double quotes at the start of a text, if it ends.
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

/// The length of a text from its first character, a bracket, to the bracket that closes it. Within
/// braces, only braces have to be balanced.
fn closed_length(text: &str) -> Option<usize> {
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

/// The JSON value at the start of a text, with its length.
fn json(text: &str) -> serde_json::Result<(Object, usize)> {
    let strict = |text: &str| {
        let mut stream = Deserializer::from_str(text).into_iter::<Object>();
        let object = stream.next().expect("the text is not empty")?;
        Ok((object, stream.byte_offset()))
    };
    strict(text).or_else(|error| {
        let text = &text[..closed_length(text).unwrap_or(text.len())];
        match without_python_extensions(text) {
            Cow::Owned(changed) if changed != text => Ok((strict(&changed)?.0, text.len())),
            _ => Err(error),
        }
    })
}

/// The error of an object that begins at the offset `start`, after some line breaks.
fn flaw(error: &serde_json::Error, start: usize, breaks: usize) -> Unreadable {
    match breaks + error.line() {
        _ if error.is_eof() => Unreadable::Cut,
        1 => format!("this line is not JSON at column {}", start + error.column()).into(),
        line => format!("the object that begins here has invalid JSON in its line {line}").into(),
    }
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
