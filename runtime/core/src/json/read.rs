//! The JSON parser.

use std::fmt;

/// A parsed JSON text. It may be nested as deeply as values are.
///
/// The order of the members of an object does not affect equality.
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
    /// An object, its members in the order they are written.
    Object(Vec<(String, Json)>),
}

/// Why a text is not JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JsonError {
    /// It ends too early.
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
        let value = reader.value()?;
        reader.end()?;
        Ok(value)
    }

    /// The first member of that name, if this is an object that has one.
    pub fn get(&self, name: &str) -> Option<&Json> {
        let Self::Object(members) = self else { return None };
        members.iter().find(|(member, _)| member == name).map(|(_, value)| value)
    }

    /// The number, if it is an unsigned 64-bit integer.
    pub fn as_u64(&self) -> Option<u64> {
        if let Self::Number(digits) = self { digits.parse().ok() } else { None }
    }

    /// The string, if it is one.
    pub fn as_str(&self) -> Option<&str> {
        if let Self::Str(text) = self { Some(text) } else { None }
    }
}

/// The members of an object: their names with the text of their values.
///
/// # Errors
/// If the text is no object.
pub fn members(text: &str) -> Result<Vec<(String, &str)>, JsonError> {
    let mut reader = Reader { rest: text };
    reader.expect('{')?;
    let mut found = Vec::new();
    let mut next = reader.after('{')?;
    while let Some(name) = next {
        reader.peek_solid();
        let start = reader.rest;
        drop(reader.value()?);
        let length = start.len() - reader.rest.len();
        found.push((name, start.get(..length).unwrap_or_default()));
        next = reader.after(',')?;
    }
    reader.end()?;
    Ok(found)
}

/// The texts of the elements of an array.
///
/// # Errors
/// If the text is no array.
pub fn elements(text: &str) -> Result<Vec<&str>, JsonError> {
    let mut reader = Reader { rest: text };
    reader.expect('[')?;
    let mut found = Vec::new();
    while reader.peek_solid() != Some(']') {
        if !found.is_empty() {
            reader.expect(',')?;
            reader.peek_solid();
        }
        let start = reader.rest;
        drop(reader.value()?);
        let length = start.len() - reader.rest.len();
        found.push(start.get(..length).unwrap_or_default());
    }
    reader.expect(']')?;
    reader.end()?;
    Ok(found)
}

/// Whether two texts are equal, or JSON with the same meaning.
pub fn same(one: &str, other: &str) -> bool {
    let equal = || Some(Json::parse(one).ok()? == Json::parse(other).ok()?);
    one == other || equal().unwrap_or(false)
}

impl PartialEq for Json {
    fn eq(&self, other: &Self) -> bool {
        // Pairs that must be equal: values may be nested too deeply for recursion.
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
        self.empty(&mut left);
        while let Some(mut inner) = left.pop() {
            inner.empty(&mut left);
        }
    }
}

impl Json {
    /// Moves the nested values to `left`.
    fn empty(&mut self, left: &mut Vec<Self>) {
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
    /// The members so far, and the name of the next one.
    Object(Vec<(String, Json)>, String),
}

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

    /// The next character that is not a space, without consuming it.
    fn peek_solid(&mut self) -> Option<char> {
        self.rest = self.rest.trim_start_matches([' ', '\t', '\n', '\r']);
        self.peek()
    }

    fn next_solid(&mut self) -> Option<char> {
        self.peek_solid()?;
        self.next()
    }

    fn expect(&mut self, wanted: char) -> Result<(), JsonError> {
        match self.next_solid() {
            Some(c) if c == wanted => Ok(()),
            Some(c) => Err(JsonError::Unexpected(c)),
            None => Err(JsonError::End),
        }
    }

    /// Only spaces may follow.
    fn end(&mut self) -> Result<(), JsonError> {
        self.next_solid().map_or(Ok(()), |c| Err(JsonError::Unexpected(c)))
    }

    fn value(&mut self) -> Result<Json, JsonError> {
        let mut open = Vec::new();
        loop {
            let mut value = match self.peek_solid().ok_or(JsonError::End)? {
                '{' => {
                    self.expect('{')?;
                    match self.after('{')? {
                        Some(name) => {
                            open.push(Open::Object(Vec::new(), name));
                            continue;
                        }
                        None => Json::Object(Vec::new()),
                    }
                }
                '[' => {
                    self.expect('[')?;
                    if self.peek_solid() != Some(']') {
                        open.push(Open::Array(Vec::new()));
                        continue;
                    }
                    self.expect(']')?;
                    Json::Array(Vec::new())
                }
                '"' => self.string().map(Json::Str)?,
                't' => self.word("true", Json::Bool(true))?,
                'f' => self.word("false", Json::Bool(false))?,
                'n' => self.word("null", Json::Null)?,
                '-' | '0'..='9' => self.number()?,
                c => return Err(JsonError::Unexpected(c)),
            };
            // This value may complete its parent, which may complete its own parent, and so on.
            loop {
                value = match open.pop() {
                    None => return Ok(value),
                    Some(Open::Array(mut elements)) => {
                        elements.push(value);
                        match self.next_solid().ok_or(JsonError::End)? {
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
                        match self.after(',')? {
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

    /// The name and colon of the next member of an object, after `{` or a required `,`; `None` at
    /// the end of the object.
    fn after(&mut self, before: char) -> Result<Option<String>, JsonError> {
        if self.peek_solid() == Some('}') {
            self.expect('}')?;
            return Ok(None);
        }
        if before == ',' {
            self.expect(',')?;
        }
        match self.peek_solid().ok_or(JsonError::End)? {
            '"' => {}
            c => return Err(JsonError::Unexpected(c)),
        }
        let name = self.string()?;
        self.expect(':')?;
        Ok(Some(name))
    }

    fn word(&mut self, word: &str, value: Json) -> Result<Json, JsonError> {
        for wanted in word.chars() {
            match self.next() {
                Some(c) if c == wanted => {}
                Some(c) => return Err(JsonError::Unexpected(c)),
                None => return Err(JsonError::End),
            }
        }
        Ok(value)
    }

    fn number(&mut self) -> Result<Json, JsonError> {
        let mut text = String::new();
        text.extend(self.next_if(|c| c == '-'));
        if let Some(zero) = self.next_if(|c| c == '0') {
            text.push(zero);
        } else {
            self.digits(&mut text)?;
        }
        if let Some(point) = self.next_if(|c| c == '.') {
            text.push(point);
            self.digits(&mut text)?;
        }
        if let Some(exponent) = self.next_if(|c| matches!(c, 'e' | 'E')) {
            text.push(exponent);
            text.extend(self.next_if(|c| matches!(c, '+' | '-')));
            self.digits(&mut text)?;
        }
        Ok(Json::Number(text))
    }

    /// One digit or more.
    fn digits(&mut self, text: &mut String) -> Result<(), JsonError> {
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

    fn string(&mut self) -> Result<String, JsonError> {
        self.expect('"')?;
        let mut text = String::new();
        loop {
            match self.next().ok_or(JsonError::End)? {
                '"' => return Ok(text),
                '\\' => text.push(self.escape()?),
                c @ '\0'..='\u{1f}' => return Err(JsonError::Unexpected(c)),
                c => text.push(c),
            }
        }
    }

    fn escape(&mut self) -> Result<char, JsonError> {
        Ok(match self.next().ok_or(JsonError::End)? {
            c @ ('"' | '\\' | '/') => c,
            'b' => '\u{8}',
            'f' => '\u{c}',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'u' => {
                let first = self.unit()?;
                let code = if (0xd800..0xdc00).contains(&first) {
                    self.word("\\u", Json::Null)?;
                    let second = self.unit()?;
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

    /// The four digits of an escape.
    fn unit(&mut self) -> Result<u32, JsonError> {
        let mut unit = 0;
        for _ in 0..4 {
            let c = self.next().ok_or(JsonError::End)?;
            unit = unit * 16 + c.to_digit(16).ok_or(JsonError::Unexpected(c))?;
        }
        Ok(unit)
    }
}
