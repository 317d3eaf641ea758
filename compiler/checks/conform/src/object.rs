//! Objects: the keys and values of a line, together with what evc could not read of it.
//!
//! A key that a line lacks may have any value. So a key that evc has failed to read must never look
//! like one that is missing. [`Object::get`] is the only source of the values that are compared,
//! and it has three results: a value, no value, or the reason why evc cannot tell.

use std::collections::BTreeSet;
use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value as Json};

use crate::hiding::{Place, is_index, last_key, places};
use crate::json::{member, scalar};
use crate::text;

/// The values of a line, or of a part of it. A payload may also be an array or a scalar.
#[derive(Clone, Debug)]
pub struct Object {
    json: Json,
    /// The paths whose values are unknown.
    doubts: Vec<(String, Doubt)>,
    /// The text of the line that has become no key and no value.
    unread: String,
    /// Whether the line ends within a string or within braces, so that any key may be lost.
    is_cut: bool,
}

/// The reason why the value of a key is unknown.
#[derive(Clone, Copy, Debug)]
pub enum Doubt {
    /// The key has two different values.
    Twice,
    /// The key has one value in an object, and another in the text around it.
    Around,
    /// The key is only within the value of another one, in a notation that evc does not read.
    Inside,
    /// The line ends within the value.
    Cut,
    /// journald has written `null` for a long value.
    Omitted,
}

/// The value that counts if two objects differ in a key.
#[derive(Clone, Copy)]
pub enum Winner {
    First,
    Second,
    Neither,
}

impl Default for Object {
    fn default() -> Self {
        Json::Object(Map::new()).into()
    }
}

impl From<Json> for Object {
    fn from(json: Json) -> Self {
        Self { json, doubts: Vec::new(), unread: String::new(), is_cut: false }
    }
}

impl Object {
    /// The value at a path; `None` if the line certainly lacks it.
    ///
    /// # Errors
    /// If the value or a part of it is unknown, or may be in text that was not read.
    pub fn get(&self, path: &str) -> Result<Option<&Json>, String> {
        self.check(|doubtful| is_within(path, doubtful) || is_within(doubtful, path))?;
        let found = member(&self.json, path);
        if found.is_none() {
            self.check_missing(path)?;
        }
        Ok(found)
    }

    /// The part at a path, with the doubts about its own parts.
    ///
    /// # Errors
    /// If the part as a whole is unknown.
    pub fn part(&self, path: &str) -> Result<Option<Self>, String> {
        self.check(|doubtful| is_within(path, doubtful))?;
        let inner = |(doubtful, doubt): &(String, Doubt)| {
            Some((doubtful.strip_prefix(path)?.strip_prefix('.')?.to_owned(), *doubt))
        };
        let doubts = self.doubts.iter().filter_map(inner).collect();
        Ok(member(&self.json, path).map(|json| Self { doubts, ..json.clone().into() }))
    }

    /// The values without the doubts. They tell what kind of line this is, and are not compared.
    pub fn outline(&self) -> &Json {
        &self.json
    }

    /// Whether it has a path, whatever the value.
    pub fn has(&self, path: &str) -> bool {
        member(&self.json, path).is_some()
    }

    /// Whether it has no key.
    pub fn is_empty(&self) -> bool {
        self.json.as_object().is_some_and(Map::is_empty)
    }

    /// The text that has become no key and no value.
    pub fn unread(&self) -> &str {
        &self.unread
    }

    /// Whether its line ends within a string or within braces.
    pub fn is_cut(&self) -> bool {
        self.is_cut
    }

    /// Whether a missing key may be in a part of the line that was not read.
    pub fn is_partial(&self) -> bool {
        self.is_cut || self.unread.contains([':', '='])
    }

    /// A copy that takes its line for complete. It is for lines that the mapping does not list.
    pub fn as_complete(&self) -> Self {
        Self { doubts: self.doubts.clone(), ..self.json.clone().into() }
    }

    /// Adds a key. If it has another value already, its value is unknown.
    pub fn add(&mut self, key: &str, value: Self) {
        if self.json.get(key).is_some_and(|known| !is_same(known, &value.json)) {
            self.doubt(key, Doubt::Twice);
        }
        self.doubts.extend(inside(key, value.doubts));
        self.keys_mut().insert(key.to_owned(), value.json);
    }

    /// Adds the keys of another object, each after `prefix` and a dot.
    pub fn add_inside(&mut self, prefix: &str, other: &Self) {
        for (key, value) in other.json.as_object().into_iter().flatten() {
            self.add(&format!("{prefix}.{key}"), value.clone().into());
        }
        self.doubts.extend(inside(prefix, other.doubts.clone()));
    }

    /// Gives a key a value, whatever it had. An array or a scalar does not change.
    pub fn set(&mut self, key: &str, value: Json) {
        if let Some(keys) = self.json.as_object_mut() {
            keys.insert(key.to_owned(), value);
            self.doubts.retain(|(path, _)| !is_within(path, key));
        }
    }

    /// Makes the value of a key unknown.
    pub fn doubt(&mut self, key: &str, doubt: Doubt) {
        self.doubts.push((key.to_owned(), doubt));
    }

    /// Makes a missing key unknown if a value has it in brackets, as `a=Ack { seq: 2 }` has `seq`.
    pub fn suspect(&mut self, key: &str) {
        let mut values = self.json.as_object().into_iter().flat_map(Map::values);
        if !self.has(key) && values.any(|value| has_in_brackets(value, key)) {
            self.doubt(key, Doubt::Inside);
        }
    }

    /// Whether a key is in unread text, or within another value than that of `except` without
    /// being a member of that value.
    pub fn hides(&self, key: &str, except: &str) -> bool {
        let mut pairs = self.json.as_object().into_iter().flatten();
        let is_hiding = |value: &Json| places(value, key).iter().any(|place| place.path != key);
        text::has_key(&self.unread, key)
            || pairs.any(|(name, value)| !is_within(name, except) && is_hiding(value))
    }

    /// The other places that have a missing path. They are within the longest part of the path
    /// that the object has.
    pub fn hiding_places(&self, path: &str) -> Vec<Place> {
        let Some((json, rest)) = self.longest_part(path) else { return places(&self.json, path) };
        let outer = &path[..path.len() - rest.len() - 1];
        places(json, rest).into_iter().map(|place| place.under(outer)).collect()
    }

    /// Adds text that has become no key and no value.
    pub fn leave_unread(&mut self, text: &str) {
        self.unread.push_str(text);
    }

    /// Reduces the unread text to the keys of some paths that it has. Each event of a line gets a
    /// copy of that text, so its length must not grow with their number.
    pub fn shorten_unread(&mut self, paths: &[&str]) {
        let keys: BTreeSet<&str> = paths.iter().map(|path| last_key(path)).collect();
        let keys = keys.into_iter().filter(|key| text::has_key(&self.unread, key));
        self.unread = keys.flat_map(|key| [" ", key, "=_ "]).collect();
    }

    /// Records that the line ends within a string or within braces.
    pub fn cut(&mut self) {
        self.is_cut = true;
    }

    /// The keys and the doubts of two objects. `winner` decides the keys in which they differ.
    pub fn merged(mut self, mut second: Self, winner: impl Fn(&str) -> Winner) -> Self {
        for (key, value) in std::mem::take(second.keys_mut()) {
            match self.json.get(&key).map(|known| (is_same(known, &value), winner(&key))) {
                None | Some((true, _)) => drop(self.keys_mut().insert(key, value)),
                Some((false, Winner::First)) => {
                    second.doubts.retain(|(path, _)| !is_within(path, &key));
                }
                Some((false, Winner::Second)) => self.set(&key, value),
                Some((false, Winner::Neither)) => self.doubt(&key, Doubt::Around),
            }
        }
        self.doubts.extend(second.doubts);
        self.unread.push_str(&second.unread);
        self.is_cut |= second.is_cut;
        self
    }

    fn keys_mut(&mut self) -> &mut Map<String, Json> {
        self.json.as_object_mut().expect("only an object gets further keys")
    }

    fn check(&self, is_affected: impl Fn(&str) -> bool) -> Result<(), String> {
        let Some((key, doubt)) = self.doubts.iter().find(|(path, _)| is_affected(path)) else {
            return Ok(());
        };
        Err(match doubt {
            Doubt::Twice => {
                format!("this line has the key `{key}` twice, with different values: rename one")
            }
            Doubt::Around => format!(
                "this line has the key `{key}` in an object, and with another value outside it: \
                 choose with `objects = \"merged\"` or `\"nested\"` in the mapping"
            ),
            Doubt::Inside => format!(
                "this line has `{key}` only within a value that is no JSON: capture it with a \
                 group of `pattern`, or write `objects = \"nested\"` in the mapping"
            ),
            Doubt::Cut => format!("this line ends within the value of `{key}`"),
            Doubt::Omitted => format!(
                "`{key}` is null, which `journalctl` writes for a long value: give it `--all`"
            ),
        })
    }

    /// The value at the longest proper prefix of a path that has one, and the rest of the path.
    fn longest_part<'p>(&self, path: &'p str) -> Option<(&Json, &'p str)> {
        let mut splits = path.rmatch_indices('.').map(|(at, _)| (&path[..at], &path[at + 1..]));
        splits.find_map(|(outer, rest)| Some((member(&self.json, outer)?, rest)))
    }

    /// Fails if a path that has no value may be in text that was not read.
    fn check_missing(&self, path: &str) -> Result<(), String> {
        let key = last_key(path);
        let is_unread = match self.longest_part(path) {
            Some((Json::String(text), rest)) => {
                text.contains('{') && text::has_key(text, key)
                    || text.starts_with('[') && is_index(rest)
            }
            Some(_) => false,
            None if self.is_cut => {
                return Err(format!(
                    "this line ends within a string or braces, so evc cannot read `{path}`"
                ));
            }
            None => text::has_key(&self.unread, key),
        };
        if is_unread {
            return Err(format!(
                "this line has `{path}` in a part that evc does not read: capture it with a \
                 group of `pattern`, or list its state under `[uncompared]`"
            ));
        }
        Ok(())
    }
}

/// Whether a path is another one, or leads into it.
pub fn is_within(path: &str, outer: &str) -> bool {
    let is_rest = |rest: &str| rest.is_empty() || rest.starts_with('.');
    outer.is_empty() || path.strip_prefix(outer).is_some_and(is_rest)
}

/// Whether a value is a string that has a key after a bracket.
fn has_in_brackets(value: &Json, key: &str) -> bool {
    let split = value.as_str().and_then(|text| text.split_once(['{', '[', '(']));
    split.is_some_and(|(_, inner)| text::has_key(inner, key))
}

/// Whether two values are equal. Text has only strings, so `"5"` equals `5`.
fn is_same(one: &Json, other: &Json) -> bool {
    one == other || scalar(one).is_some_and(|text| Some(text) == scalar(other))
}

/// The doubts about a value, as doubts about the object that has it under a key.
fn inside(key: &str, doubts: Vec<(String, Doubt)>) -> impl Iterator<Item = (String, Doubt)> {
    doubts.into_iter().map(move |(path, doubt)| (format!("{key}.{path}"), doubt))
}

/// JSON allows a key twice, and loggers write it so. [`Json`] would keep only the last value.
impl<'de> Deserialize<'de> for Object {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ObjectVisitor)
    }
}

struct ObjectVisitor;

impl<'de> Visitor<'de> for ObjectVisitor {
    type Value = Object;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Object, E> {
        Ok(Json::Null.into())
    }

    fn visit_bool<E>(self, value: bool) -> Result<Object, E> {
        Ok(Json::from(value).into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Object, E> {
        Ok(Json::from(value).into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Object, E> {
        Ok(Json::from(value).into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Object, E> {
        Ok(Json::from(value).into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Object, E> {
        Ok(Json::from(value).into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut access: A) -> Result<Object, A::Error> {
        let mut items = Vec::new();
        let mut doubts = Vec::new();
        while let Some(item) = access.next_element::<Object>()? {
            if !item.doubts.is_empty() {
                doubts.extend(inside(&items.len().to_string(), item.doubts));
            }
            items.push(item.json);
        }
        Ok(Object { doubts, ..Json::Array(items).into() })
    }

    fn visit_map<A: MapAccess<'de>>(self, mut access: A) -> Result<Object, A::Error> {
        let mut object = Object::default();
        while let Some((key, value)) = access.next_entry::<String, Object>()? {
            object.add(&key, value);
        }
        Ok(object)
    }
}
