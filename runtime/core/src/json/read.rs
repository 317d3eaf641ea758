//! Reads JSON with `serde_json`.

use std::collections::BTreeMap;
use std::fmt;

use serde_core::de::{self, DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;

use crate::stack::Floor;

/// A parsed JSON text. Unlike the tree of `serde_json`, it keeps the order of fields and their
/// repetitions, which a gateway refuses. The order does not affect equality.
#[derive(Debug)]
pub enum Json {
    /// `null`
    Null,
    /// `true` or `false`
    Bool(bool),
    /// A number. It has a fraction or an exponent unless it was written as an integer of 64 bits.
    Number(String),
    /// A string.
    Str(String),
    /// An array.
    Array(Vec<Json>),
    /// An object, with its fields in the order in which they are written.
    Object(Vec<(String, Json)>),
}

/// Why a text is not JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JsonError(String);

/// The start of the error for a text with too many levels.
const TOO_DEEP: &str = "it is nested too deeply";

impl JsonError {
    /// Whether the text has more levels than are allowed, or than fit on the stack.
    pub fn is_too_deep(&self) -> bool {
        self.0.starts_with(TOO_DEEP)
    }
}

impl From<serde_json::Error> for JsonError {
    fn from(error: serde_json::Error) -> Self {
        if error.is_eof() {
            return Self("it ends too early".to_owned());
        }
        // The text is one line of a file, whose number the caller knows.
        Self(error.to_string().replace(" at line 1 column ", " at column "))
    }
}

impl fmt::Display for JsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for JsonError {}

impl Json {
    /// Reads a text that is one JSON value. Deep values need an [ample](crate::stack::ample) stack.
    ///
    /// # Errors
    /// If the text is not one JSON value, or is nested too deeply for the stack.
    pub fn parse(text: &str) -> Result<Self, JsonError> {
        Self::parse_shallow(text, usize::MAX)
    }

    /// Reads a text that is one JSON value with at most `levels` arrays and objects in each other.
    ///
    /// # Errors
    /// If it is not.
    pub fn parse_shallow(text: &str, levels: usize) -> Result<Self, JsonError> {
        // After an error, `from_str` would count the lines again at each level, in quadratic time.
        let mut input = serde_json::Deserializer::from_reader(text.as_bytes());
        input.disable_recursion_limit();
        let json = Room { levels, floor: Floor::of_current_stack() }.deserialize(&mut input)?;
        input.end()?;
        Ok(json)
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

/// Splits the JSON object in `text` into its fields. Returns the unparsed text of each value.
///
/// # Errors
/// If `text` is not a JSON object.
pub fn members(text: &str) -> Result<BTreeMap<String, &str>, JsonError> {
    let members: BTreeMap<String, &RawValue> = serde_json::from_str(text)?;
    Ok(members.into_iter().map(|(name, value)| (name, value.get())).collect())
}

/// Splits the JSON array in `text` into the unparsed texts of its elements.
///
/// # Errors
/// If `text` is not a JSON array.
pub fn elements(text: &str) -> Result<Vec<&str>, JsonError> {
    let elements: Vec<&RawValue> = serde_json::from_str(text)?;
    Ok(elements.into_iter().map(RawValue::get).collect())
}

/// Returns whether `one` and `other` are identical strings, or parse to equal JSON values.
pub fn same(one: &str, other: &str) -> bool {
    let equal = || Some(Json::parse(one).ok()? == Json::parse(other).ok()?);
    one == other || equal().unwrap_or(false)
}

impl PartialEq for Json {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Null, Self::Null) => true,
            (Self::Bool(this), Self::Bool(that)) => this == that,
            (Self::Number(this), Self::Number(that)) | (Self::Str(this), Self::Str(that)) => {
                this == that
            }
            (Self::Array(these), Self::Array(those)) => these == those,
            (Self::Object(these), Self::Object(those)) => {
                these.len() == those.len()
                    && these.iter().all(|(name, this)| other.get(name) == Some(this))
            }
            _ => false,
        }
    }
}

impl Eq for Json {}

/// How much deeper a value may be nested. It builds the tree from what `serde_json` reads.
#[derive(Clone, Copy)]
struct Room {
    levels: usize,
    floor: Floor,
}

impl Room {
    /// Returns the room inside an array or an object.
    fn inside<E: de::Error>(self) -> Result<Self, E> {
        match self.levels.checked_sub(1) {
            Some(levels) if !self.floor.is_reached() => Ok(Self { levels, ..self }),
            _ => Err(E::custom(TOO_DEEP)),
        }
    }
}

impl<'t> DeserializeSeed<'t> for Room {
    type Value = Json;

    fn deserialize<D: de::Deserializer<'t>>(self, input: D) -> Result<Json, D::Error> {
        input.deserialize_any(self)
    }
}

impl<'t> Visitor<'t> for Room {
    type Value = Json;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Json, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, truth: bool) -> Result<Json, E> {
        Ok(Json::Bool(truth))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Json, E> {
        Ok(Json::Number(number.to_string()))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Json, E> {
        Ok(Json::Number(number.to_string()))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Json, E> {
        // The library reads the integer `-0` as a fraction. `Display` would write `1.0` as `1`.
        let is_negative_zero = number == 0.0 && number.is_sign_negative();
        Ok(Json::Number(if is_negative_zero { "-0".to_owned() } else { format!("{number:?}") }))
    }

    fn visit_str<E>(self, text: &str) -> Result<Json, E> {
        Ok(Json::Str(text.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'t>>(self, mut input: A) -> Result<Json, A::Error> {
        let inside = self.inside()?;
        let mut elements = Vec::new();
        while let Some(element) = input.next_element_seed(inside)? {
            elements.push(element);
        }
        Ok(Json::Array(elements))
    }

    fn visit_map<A: MapAccess<'t>>(self, mut input: A) -> Result<Json, A::Error> {
        let inside = self.inside()?;
        let mut members = Vec::new();
        while let Some(name) = input.next_key()? {
            members.push((name, input.next_value_seed(inside)?));
        }
        Ok(Json::Object(members))
    }
}
