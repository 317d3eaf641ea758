//! A recursive-descent parser for EDN values.
//!
//! It also parses JSON, which differs from EDN in its colons and in `null`. So both notations keep
//! all digits of a number, and keep duplicate keys.

use std::fmt::{self, Display};

use super::{Value, number, quoted};

/// The maximum nesting depth of a value.
const DEPTH_MAX: usize = 128;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    Edn,
    Json,
}

/// Why a text does not begin with a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unreadable {
    /// The text ends before the value does.
    End,
    Unexpected(char),
    OddMap,
    TooDeep,
}

impl Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::End => f.write_str("does not end"),
            Self::Unexpected(found) => write!(f, "has an unexpected {}", quoted(found)),
            Self::OddMap => f.write_str("has a key without a value"),
            Self::TooDeep => write!(f, "has more than {DEPTH_MAX} levels"),
        }
    }
}

/// Returns `text` without its leading whitespace, commas and comments.
pub fn skip_blanks(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
        match text.strip_prefix(';') {
            Some(comment) => text = comment.trim_start_matches(|c| c != '\n'),
            None => return text,
        }
    }
}

/// Parses the first value of `text`, and returns it with the remaining text.
pub fn read(text: &str, notation: Notation) -> Result<(Value, &str), Unreadable> {
    let mut reader = Reader { rest: text, notation };
    Ok((reader.parse_value(0)?, reader.rest))
}

struct Reader<'t> {
    rest: &'t str,
    notation: Notation,
}

impl<'t> Reader<'t> {
    /// Consumes `start` if the remaining text begins with it, and returns whether it did.
    fn consume_prefix(&mut self, start: &str) -> bool {
        self.rest.strip_prefix(start).map(|rest| self.rest = rest).is_some()
    }

    fn take_bytes(&mut self, length: usize) -> &'t str {
        let taken;
        (taken, self.rest) = self.rest.split_at(length);
        taken
    }

    /// Skips whitespace, commas, comments, the colons of JSON, and the values that `#_` discards.
    fn skip_ignored(&mut self, depth: usize) -> Result<(), Unreadable> {
        loop {
            self.rest = skip_blanks(self.rest);
            if self.consume_prefix("#_") {
                self.parse_value(depth + 1)?;
            } else if !(self.notation == Notation::Json && self.consume_prefix(":")) {
                return Ok(());
            }
        }
    }

    fn parse_value(&mut self, depth: usize) -> Result<Value, Unreadable> {
        if depth > DEPTH_MAX {
            return Err(Unreadable::TooDeep);
        }
        self.skip_ignored(depth)?;
        if self.consume_prefix("[") {
            self.parse_elements("]", depth).map(Value::Sequence)
        } else if self.consume_prefix("(") {
            self.parse_elements(")", depth).map(Value::Sequence)
        } else if self.consume_prefix("#{") {
            let mut elements = self.parse_elements("}", depth)?;
            elements.sort();
            Ok(Value::Set(elements))
        } else if self.consume_prefix("{") {
            let mut parts = self.parse_elements("}", depth)?.into_iter();
            let mut members = Vec::new();
            while let Some(key) = parts.next() {
                members.push((key, parts.next().ok_or(Unreadable::OddMap)?));
            }
            members.sort();
            Ok(Value::Map(members))
        } else if self.consume_prefix("\"") {
            self.parse_string()
        } else if self.consume_prefix("#\"") {
            Ok(Value::Unknown(format!("#{}", self.parse_string()?)))
        } else if self.consume_prefix("\\") {
            let first = self.rest.chars().next().ok_or(Unreadable::End)?;
            Ok(parse_character(self.take_token(first.len_utf8())))
        } else {
            let token = self.take_token(0);
            if token.is_empty() {
                let next = self.rest.chars().next();
                return Err(next.map_or(Unreadable::End, Unreadable::Unexpected));
            }
            match token.strip_prefix('#').filter(|tag| !tag.starts_with(['#', '\''])) {
                Some(tag) => Ok(Value::Tagged(tag.to_owned(), self.parse_value(depth + 1)?.into())),
                None => Ok(self.parse_atom(token)),
            }
        }
    }

    /// Parses values up to and including the closing bracket `close`.
    fn parse_elements(&mut self, close: &str, depth: usize) -> Result<Vec<Value>, Unreadable> {
        let mut parts = Vec::new();
        loop {
            self.skip_ignored(depth)?;
            if self.consume_prefix(close) {
                return Ok(parts);
            }
            parts.push(self.parse_value(depth + 1)?);
        }
    }

    /// Consumes and returns the text up to the first delimiter after the first `least` bytes.
    fn take_token(&mut self, least: usize) -> &'t str {
        let is_json = self.notation == Notation::Json;
        let is_delimiter = |c: char| match c {
            ',' | ';' | '"' | '(' | ')' | '[' | ']' | '{' | '}' => true,
            ':' => is_json,
            _ => c.is_whitespace() || c.is_control(),
        };
        let length = self.rest[least..].find(is_delimiter);
        self.take_bytes(length.map_or(self.rest.len(), |length| least + length))
    }

    /// Converts `token` to `nil`, a keyword, a normalised number, another atom, or an unknown
    /// literal.
    fn parse_atom(&self, token: &str) -> Value {
        let unknown = || Value::Unknown(token.to_owned());
        let unsigned = token.strip_prefix(['+', '-']).unwrap_or(token);
        if token.contains(char::REPLACEMENT_CHARACTER) {
            unknown()
        } else if token == "nil" || token == "null" && self.notation == Notation::Json {
            Value::Nil
        } else if let Some(name) = token.strip_prefix(':') {
            Value::Keyword(name.to_owned())
        } else if unsigned.starts_with(|c: char| c.is_ascii_digit()) {
            number::normalise_number(token).map_or_else(unknown, Value::Atom)
        } else {
            Value::Atom(token.to_owned())
        }
    }

    /// Parses the rest of a string whose opening quote has been consumed.
    fn parse_string(&mut self) -> Result<Value, Unreadable> {
        let mut is_escaped = false;
        let is_end = |byte| {
            let is_end = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            is_end
        };
        let length = self.rest.bytes().position(is_end).ok_or(Unreadable::End)?;
        let text = self.take_bytes(length);
        self.consume_prefix("\"");
        Ok(unescape_string(text)
            .map_or_else(|| Value::Unknown(format!("\"{text}\"")), Value::String))
    }
}

/// Decodes the escape sequences in the contents of a string. Returns `None` for an invalid escape
/// or invalid UTF-8.
fn unescape_string(mut text: &str) -> Option<String> {
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return None;
    }
    // Two escapes may form a surrogate pair.
    let mut units = Vec::new();
    while let Some((plain, escape)) = text.split_once('\\') {
        units.extend(plain.encode_utf16());
        let (letter, rest) = escape.split_at_checked(1)?;
        text = rest;
        units.push(match letter {
            "\"" | "\\" | "/" => letter.as_bytes()[0].into(),
            "b" => 8,
            "t" => 9,
            "n" => 10,
            "f" => 12,
            "r" => 13,
            "u" => {
                let digits;
                (digits, text) = rest.split_at_checked(4)?;
                u16::from_str_radix(digits, 16).ok()?
            }
            _ => return None,
        });
    }
    Some(String::from_utf16(&units).ok()? + text)
}

/// Converts the `name` after the backslash of a character literal, such as `newline` or `u0041`, to
/// a normalised value.
fn parse_character(name: &str) -> Value {
    let found = match name {
        "backspace" => Some('\x08'),
        "tab" => Some('\t'),
        "newline" => Some('\n'),
        "formfeed" => Some('\x0c'),
        "return" => Some('\r'),
        "space" => Some(' '),
        _ => name.parse().ok().or_else(|| {
            u32::from_str_radix(name.strip_prefix('u')?, 16).ok().and_then(char::from_u32)
        }),
    };
    match found {
        None | Some(char::REPLACEMENT_CHARACTER) => Value::Unknown(format!("\\{name}")),
        Some(found) if found.is_ascii_graphic() => Value::Atom(format!("\\{found}")),
        Some(found) => Value::Atom(format!("\\u{:04x}", u32::from(found))),
    }
}
