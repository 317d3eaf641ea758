//! The reader of values, by recursive descent.
//!
//! It also reads JSON, which differs from EDN in its colons and in `null`. So both notations keep
//! all digits of a number, and both members with the same name.

use std::fmt::{self, Display};

use super::{Value, number, quoted};

/// The greatest depth of a value.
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

/// A text without the blanks, commas and comments at its start.
pub fn blank(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
        match text.strip_prefix(';') {
            Some(comment) => text = comment.trim_start_matches(|c| c != '\n'),
            None => return text,
        }
    }
}

/// The first value of a text, and the text behind it.
pub fn read(text: &str, notation: Notation) -> Result<(Value, &str), Unreadable> {
    let mut reader = Reader { rest: text, notation };
    Ok((reader.value(0)?, reader.rest))
}

struct Reader<'t> {
    rest: &'t str,
    notation: Notation,
}

impl<'t> Reader<'t> {
    fn eat(&mut self, start: &str) -> bool {
        self.rest.strip_prefix(start).map(|rest| self.rest = rest).is_some()
    }

    fn take(&mut self, length: usize) -> &'t str {
        let taken;
        (taken, self.rest) = self.rest.split_at(length);
        taken
    }

    /// Passes over blanks, the colons of JSON, and the values that `#_` discards.
    fn skip(&mut self, depth: usize) -> Result<(), Unreadable> {
        loop {
            self.rest = blank(self.rest);
            if self.eat("#_") {
                self.value(depth + 1)?;
            } else if !(self.notation == Notation::Json && self.eat(":")) {
                return Ok(());
            }
        }
    }

    fn value(&mut self, depth: usize) -> Result<Value, Unreadable> {
        if depth > DEPTH_MAX {
            return Err(Unreadable::TooDeep);
        }
        self.skip(depth)?;
        if self.eat("[") {
            self.parts("]", depth).map(Value::Sequence)
        } else if self.eat("(") {
            self.parts(")", depth).map(Value::Sequence)
        } else if self.eat("#{") {
            let mut elements = self.parts("}", depth)?;
            elements.sort();
            Ok(Value::Set(elements))
        } else if self.eat("{") {
            let mut parts = self.parts("}", depth)?.into_iter();
            let mut members = Vec::new();
            while let Some(key) = parts.next() {
                members.push((key, parts.next().ok_or(Unreadable::OddMap)?));
            }
            members.sort();
            Ok(Value::Map(members))
        } else if self.eat("\"") {
            self.string()
        } else if self.eat("#\"") {
            Ok(Value::Unknown(format!("#{}", self.string()?)))
        } else if self.eat("\\") {
            let first = self.rest.chars().next().ok_or(Unreadable::End)?;
            Ok(character(self.token(first.len_utf8())))
        } else {
            let token = self.token(0);
            if token.is_empty() {
                let next = self.rest.chars().next();
                return Err(next.map_or(Unreadable::End, Unreadable::Unexpected));
            }
            match token.strip_prefix('#').filter(|tag| !tag.starts_with(['#', '\''])) {
                Some(tag) => Ok(Value::Tagged(tag.to_owned(), self.value(depth + 1)?.into())),
                None => Ok(self.atom(token)),
            }
        }
    }

    /// The values up to a closing bracket.
    fn parts(&mut self, close: &str, depth: usize) -> Result<Vec<Value>, Unreadable> {
        let mut parts = Vec::new();
        loop {
            self.skip(depth)?;
            if self.eat(close) {
                return Ok(parts);
            }
            parts.push(self.value(depth + 1)?);
        }
    }

    /// The text up to the first delimiter behind `least` bytes.
    fn token(&mut self, least: usize) -> &'t str {
        let is_json = self.notation == Notation::Json;
        let is_delimiter = |c: char| match c {
            ',' | ';' | '"' | '(' | ')' | '[' | ']' | '{' | '}' => true,
            ':' => is_json,
            _ => c.is_whitespace() || c.is_control(),
        };
        let length = self.rest[least..].find(is_delimiter);
        self.take(length.map_or(self.rest.len(), |length| least + length))
    }

    fn atom(&self, token: &str) -> Value {
        let unknown = || Value::Unknown(token.to_owned());
        let unsigned = token.strip_prefix(['+', '-']).unwrap_or(token);
        if token.contains(char::REPLACEMENT_CHARACTER) {
            unknown()
        } else if token == "nil" || token == "null" && self.notation == Notation::Json {
            Value::Nil
        } else if let Some(name) = token.strip_prefix(':') {
            Value::Keyword(name.to_owned())
        } else if unsigned.starts_with(|c: char| c.is_ascii_digit()) {
            number::normal(token).map_or_else(unknown, Value::Atom)
        } else {
            Value::Atom(token.to_owned())
        }
    }

    /// The string whose first quote has been read.
    fn string(&mut self) -> Result<Value, Unreadable> {
        let mut is_escaped = false;
        let is_end = |byte| {
            let is_end = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            is_end
        };
        let length = self.rest.bytes().position(is_end).ok_or(Unreadable::End)?;
        let text = self.take(length);
        self.eat("\"");
        Ok(unescaped(text).map_or_else(|| Value::Unknown(format!("\"{text}\"")), Value::String))
    }
}

/// The characters for which the inside of a string stands.
fn unescaped(mut text: &str) -> Option<String> {
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return None;
    }
    // Two escapes may be the halves of one character.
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

/// The character with a name, which follows a backslash.
fn character(name: &str) -> Value {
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
