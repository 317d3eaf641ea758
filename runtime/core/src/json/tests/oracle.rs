//! The JSON parser.

use std::fmt;

/// A parsed JSON text. It may be nested as deeply as values are.
///
/// The order of the fields of an object does not affect equality.
#[derive(Debug)]
pub enum Json {
    /// `null`
    Null,
    /// `true` or `false`
    Bool(bool),
    /// A number, as it is written.
    Number(String),
    /// A string.
    Str(String),
    /// An array.
    Array(Vec<Json>),
    /// An object, with its fields in the order in which they are written.
    Object(Vec<(String, Json)>),
}

/// Why a text is not JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JsonError {
    /// The input ends too early.
    End,
    /// An invalid character.
    Unexpected(char),
}

impl fmt::Display for JsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::End => f.write_str("it ends too early"),
            Self::Unexpected(c) => write!(f, "unexpected {c:?}"),
        }
    }
}

impl std::error::Error for JsonError {}

impl Json {
    /// Reads a text that is one JSON value.
    ///
    /// # Errors
    /// If the text is not one JSON value.
    pub fn parse(text: &str) -> Result<Self, JsonError> {
        let mut reader = Reader { rest: text };
        let value = reader.parse_value()?;
        reader.expect_end()?;
        Ok(value)
    }

    /// Returns the value of the first field called `name`, if this is an object with such a field.
    pub fn get(&self, name: &str) -> Option<&Json> {
        let Self::Object(members) = self else { return None };
        members.iter().find(|(member, _)| member == name).map(|(_, value)| value)
    }

    /// The number, if it is an unsigned 64-bit integer.
    pub fn as_u64(&self) -> Option<u64> {
        if let Self::Number(digits) = self { digits.parse().ok() } else { None }
    }

    /// Returns the contents if this is a JSON string.
    pub fn as_str(&self) -> Option<&str> {
        if let Self::Str(text) = self { Some(text) } else { None }
    }
}

/// Splits the JSON object in `text` into its fields. Returns each name with the unparsed text of
/// its value.
///
/// # Errors
/// If `text` is not a JSON object.
pub fn members(text: &str) -> Result<Vec<(String, &str)>, JsonError> {
    let mut reader = Reader { rest: text };
    reader.expect('{')?;
    let mut found = Vec::new();
    let mut next = reader.parse_field_name('{')?;
    while let Some(name) = next {
        reader.peek_non_space();
        let start = reader.rest;
        drop(reader.parse_value()?);
        let length = start.len() - reader.rest.len();
        found.push((name, start.get(..length).unwrap_or_default()));
        next = reader.parse_field_name(',')?;
    }
    reader.expect_end()?;
    Ok(found)
}

/// Splits the JSON array in `text` into the unparsed texts of its elements.
///
/// # Errors
/// If `text` is not a JSON array.
pub fn elements(text: &str) -> Result<Vec<&str>, JsonError> {
    let mut reader = Reader { rest: text };
    reader.expect('[')?;
    let mut found = Vec::new();
    while reader.peek_non_space() != Some(']') {
        if !found.is_empty() {
            reader.expect(',')?;
            reader.peek_non_space();
        }
        let start = reader.rest;
        drop(reader.parse_value()?);
        let length = start.len() - reader.rest.len();
        found.push(start.get(..length).unwrap_or_default());
    }
    reader.expect(']')?;
    reader.expect_end()?;
    Ok(found)
}

/// Returns whether `one` and `other` are identical strings, or parse to equal JSON values.
pub fn same(one: &str, other: &str) -> bool {
    let equal = || Some(Json::parse(one).ok()? == Json::parse(other).ok()?);
    one == other || equal().unwrap_or(false)
}

impl PartialEq for Json {
    fn eq(&self, other: &Self) -> bool {
        // A work list holds the pairs that must be equal, because values may be nested too deeply
        // for recursion.
        let mut left = vec![(self, other)];
        while let Some(pair) = left.pop() {
            let is_equal = match pair {
                (Self::Null, Self::Null) => true,
                (Self::Bool(this), Self::Bool(that)) => this == that,
                (Self::Number(this), Self::Number(that)) | (Self::Str(this), Self::Str(that)) => {
                    this == that
                }
                (Self::Array(these), Self::Array(those)) => {
                    left.extend(these.iter().zip(those));
                    these.len() == those.len()
                }
                (Self::Object(these), Self::Object(those)) => {
                    let same =
                        these.iter().map_while(|(name, this)| Some((this, pair.1.get(name)?)));
                    let before = left.len();
                    left.extend(same);
                    these.len() == those.len() && left.len() - before == these.len()
                }
                _ => false,
            };
            if !is_equal {
                return false;
            }
        }
        true
    }
}

impl Eq for Json {}

/// Drops nested values iteratively, so that no stack overflows.
impl Drop for Json {
    fn drop(&mut self) {
        let mut left = Vec::new();
        self.move_children_to(&mut left);
        while let Some(mut inner) = left.pop() {
            inner.move_children_to(&mut left);
        }
    }
}

impl Json {
    /// Moves the children of this array or object to the work list `left`.
    fn move_children_to(&mut self, left: &mut Vec<Self>) {
        match self {
            Self::Array(elements) => left.append(elements),
            Self::Object(members) => left.extend(members.drain(..).map(|(_, value)| value)),
            Self::Null | Self::Bool(_) | Self::Number(_) | Self::Str(_) => {}
        }
    }
}

/// An unfinished array or object.
enum Open {
    Array(Vec<Json>),
    /// The fields parsed so far, and the name of the next field.
    Object(Vec<(String, Json)>, String),
}

/// A JSON parser that holds the remaining input.
struct Reader<'t> {
    rest: &'t str,
}

impl Reader<'_> {
    /// The next character, without consuming it.
    fn peek(&self) -> Option<char> {
        self.rest.chars().next()
    }

    fn next(&mut self) -> Option<char> {
        let mut chars = self.rest.chars();
        let next = chars.next();
        self.rest = chars.as_str();
        next
    }

    fn next_if(&mut self, wanted: impl FnOnce(char) -> bool) -> Option<char> {
        if self.peek().is_some_and(wanted) { self.next() } else { None }
    }

    /// Skips white space, and returns the next character without consuming it.
    fn peek_non_space(&mut self) -> Option<char> {
        self.rest = self.rest.trim_start_matches([' ', '\t', '\n', '\r']);
        self.peek()
    }

    /// Skips white space, then consumes and returns the next character.
    fn next_non_space(&mut self) -> Option<char> {
        self.peek_non_space()?;
        self.next()
    }

    /// Skips white space and consumes the character `wanted`, or fails.
    fn expect(&mut self, wanted: char) -> Result<(), JsonError> {
        match self.next_non_space() {
            Some(c) if c == wanted => Ok(()),
            Some(c) => Err(JsonError::Unexpected(c)),
            None => Err(JsonError::End),
        }
    }

    /// Fails unless the remaining input is only white space.
    fn expect_end(&mut self) -> Result<(), JsonError> {
        self.next_non_space().map_or(Ok(()), |c| Err(JsonError::Unexpected(c)))
    }

    /// Parses one JSON value. It keeps the open arrays and objects on an explicit stack, so that
    /// deep nesting needs no recursion.
    fn parse_value(&mut self) -> Result<Json, JsonError> {
        let mut open = Vec::new();
        loop {
            let mut value = match self.peek_non_space().ok_or(JsonError::End)? {
                '{' => {
                    self.expect('{')?;
                    match self.parse_field_name('{')? {
                        Some(name) => {
                            open.push(Open::Object(Vec::new(), name));
                            continue;
                        }
                        None => Json::Object(Vec::new()),
                    }
                }
                '[' => {
                    self.expect('[')?;
                    if self.peek_non_space() != Some(']') {
                        open.push(Open::Array(Vec::new()));
                        continue;
                    }
                    self.expect(']')?;
                    Json::Array(Vec::new())
                }
                '"' => self.parse_string().map(Json::Str)?,
                't' => self.parse_literal("true", Json::Bool(true))?,
                'f' => self.parse_literal("false", Json::Bool(false))?,
                'n' => self.parse_literal("null", Json::Null)?,
                '-' | '0'..='9' => self.parse_number()?,
                c => return Err(JsonError::Unexpected(c)),
            };
            // This value may complete its parent, which may complete its own parent, and so on.
            loop {
                value = match open.pop() {
                    None => return Ok(value),
                    Some(Open::Array(mut elements)) => {
                        elements.push(value);
                        match self.next_non_space().ok_or(JsonError::End)? {
                            ',' => {
                                open.push(Open::Array(elements));
                                break;
                            }
                            ']' => Json::Array(elements),
                            c => return Err(JsonError::Unexpected(c)),
                        }
                    }
                    Some(Open::Object(mut members, name)) => {
                        members.push((name, value));
                        match self.parse_field_name(',')? {
                            Some(name) => {
                                open.push(Open::Object(members, name));
                                break;
                            }
                            None => Json::Object(members),
                        }
                    }
                };
            }
        }
    }

    /// Parses the name and the colon of an object's next field, or consumes the closing `}` and
    /// returns `None`. `before` is `{` for the first field, and `,` for later fields, whose comma
    /// is consumed here.
    fn parse_field_name(&mut self, before: char) -> Result<Option<String>, JsonError> {
        if self.peek_non_space() == Some('}') {
            self.expect('}')?;
            return Ok(None);
        }
        if before == ',' {
            self.expect(',')?;
        }
        match self.peek_non_space().ok_or(JsonError::End)? {
            '"' => {}
            c => return Err(JsonError::Unexpected(c)),
        }
        let name = self.parse_string()?;
        self.expect(':')?;
        Ok(Some(name))
    }

    /// Consumes the characters of `word`, such as `true`, and returns `value`.
    fn parse_literal(&mut self, word: &str, value: Json) -> Result<Json, JsonError> {
        for wanted in word.chars() {
            match self.next() {
                Some(c) if c == wanted => {}
                Some(c) => return Err(JsonError::Unexpected(c)),
                None => return Err(JsonError::End),
            }
        }
        Ok(value)
    }

    fn parse_number(&mut self) -> Result<Json, JsonError> {
        let mut text = String::new();
        text.extend(self.next_if(|c| c == '-'));
        if let Some(zero) = self.next_if(|c| c == '0') {
            text.push(zero);
        } else {
            self.parse_digits(&mut text)?;
        }
        if let Some(point) = self.next_if(|c| c == '.') {
            text.push(point);
            self.parse_digits(&mut text)?;
        }
        if let Some(exponent) = self.next_if(|c| matches!(c, 'e' | 'E')) {
            text.push(exponent);
            text.extend(self.next_if(|c| matches!(c, '+' | '-')));
            self.parse_digits(&mut text)?;
        }
        Ok(Json::Number(text))
    }

    /// Consumes one or more digits, and appends them to `text`.
    fn parse_digits(&mut self, text: &mut String) -> Result<(), JsonError> {
        match self.next() {
            Some(c) if c.is_ascii_digit() => text.push(c),
            Some(c) => return Err(JsonError::Unexpected(c)),
            None => return Err(JsonError::End),
        }
        while let Some(digit) = self.next_if(|c| c.is_ascii_digit()) {
            text.push(digit);
        }
        Ok(())
    }

    fn parse_string(&mut self) -> Result<String, JsonError> {
        self.expect('"')?;
        let mut text = String::new();
        loop {
            match self.next().ok_or(JsonError::End)? {
                '"' => return Ok(text),
                '\\' => text.push(self.parse_escape()?),
                c @ '\0'..='\u{1f}' => return Err(JsonError::Unexpected(c)),
                c => text.push(c),
            }
        }
    }

    /// Parses the escape sequence after a backslash, and returns the character that it denotes.
    fn parse_escape(&mut self) -> Result<char, JsonError> {
        Ok(match self.next().ok_or(JsonError::End)? {
            c @ ('"' | '\\' | '/') => c,
            'b' => '\u{8}',
            'f' => '\u{c}',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'u' => {
                let first = self.parse_code_unit()?;
                let code = if (0xd800..0xdc00).contains(&first) {
                    // A high surrogate must be followed by a second escape with the low surrogate.
                    self.parse_literal("\\u", Json::Null)?;
                    let second = self.parse_code_unit()?;
                    let low = second.checked_sub(0xdc00).filter(|low| *low < 0x400);
                    let low = low.ok_or(JsonError::Unexpected('u'))?;
                    0x1_0000 + ((first - 0xd800) << 10) + low
                } else {
                    first
                };
                char::from_u32(code).ok_or(JsonError::Unexpected('u'))?
            }
            c => return Err(JsonError::Unexpected(c)),
        })
    }

    /// Parses the four hexadecimal digits of a `\u` escape into a UTF-16 code unit.
    fn parse_code_unit(&mut self) -> Result<u32, JsonError> {
        let mut unit = 0;
        for _ in 0..4 {
            let c = self.next().ok_or(JsonError::End)?;
            unit = unit * 16 + c.to_digit(16).ok_or(JsonError::Unexpected(c))?;
        }
        Ok(unit)
    }
}
