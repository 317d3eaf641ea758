//! Objects: the keys and values of a log line, together with the parts that evc could not parse.
//!
//! A key that a line lacks matches any value. So a key that evc has failed to parse must never
//! appear to be missing. [`Object::get`] is the only source of the values that are compared, and it
//! has three results: a value, no value, or the reason why the value is unknown.

use std::collections::BTreeSet;
use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value as Json};

use crate::hiding::{Place, find_key_occurrences, is_index, last_key};
use crate::json::{scalar_text, value_at_path};
use crate::text;

/// The first fix for a value that a line has only within some text.
pub const HOW_TO_EXTRACT: &str =
    "to read it, set `pattern` in the mapping to a regular expression that captures it";

/// The fix for a nested key that only shares its name with a key of the mapping.
pub const HOW_TO_IGNORE: &str = "to ignore it, set `objects = \"nested\"`";

/// The values of a line, or of a part of it. A payload may also be an array or a scalar.
#[derive(Clone, Debug)]
pub struct Object {
    json: Json,
    /// The paths whose values are unknown.
    doubts: Vec<(String, Doubt)>,
    /// The text of the line that was not parsed as a key or a value.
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
    /// The key occurs only inside the value of another key, in a notation that evc does not parse.
    Inside,
    /// The line ends within the value.
    Cut,
    /// journald has written `null` for a long value.
    Omitted,
}

/// Which value wins if two merged objects have different values for a key.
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
    /// Returns the value at `path`, or `None` if the line certainly lacks it.
    ///
    /// # Errors
    /// If the value or a part of it is unknown, or may be in text that was not read.
    pub fn get(&self, path: &str) -> Result<Option<&Json>, String> {
        self.check_known(|doubtful| is_within(path, doubtful) || is_within(doubtful, path))?;
        let found = value_at_path(&self.json, path);
        if found.is_none() {
            self.check_missing(path)?;
        }
        Ok(found)
    }

    /// Returns the value at `path` as an object of its own, which keeps the marks on its unknown
    /// parts.
    ///
    /// # Errors
    /// If the part as a whole is unknown.
    pub fn sub_object(&self, path: &str) -> Result<Option<Self>, String> {
        self.check_known(|doubtful| is_within(path, doubtful))?;
        let inner = |(doubtful, doubt): &(String, Doubt)| {
            Some((doubtful.strip_prefix(path)?.strip_prefix('.')?.to_owned(), *doubt))
        };
        let doubts = self.doubts.iter().filter_map(inner).collect();
        Ok(value_at_path(&self.json, path).map(|json| Self { doubts, ..json.clone().into() }))
    }

    /// Returns the JSON without checking for unknown values. It serves to classify the line, and
    /// must not be used for comparison.
    pub fn unchecked_json(&self) -> &Json {
        &self.json
    }

    /// Returns whether the object has a value at `path`, even if that value is unknown.
    pub fn has_path(&self, path: &str) -> bool {
        value_at_path(&self.json, path).is_some()
    }

    /// Returns whether this is a JSON object without keys.
    pub fn is_empty(&self) -> bool {
        self.json.as_object().is_some_and(Map::is_empty)
    }

    /// Returns the text that was not parsed as a key or a value.
    pub fn unread(&self) -> &str {
        &self.unread
    }

    /// Returns whether the line is truncated: it ends within a string or within braces.
    pub fn is_cut(&self) -> bool {
        self.is_cut
    }

    /// Returns whether a missing key may be in a part of the line that was truncated or not parsed.
    pub fn may_hide_keys(&self) -> bool {
        self.is_cut || self.unread.contains([':', '='])
    }

    /// Returns a copy without the unparsed text and the truncation mark. It is meant for lines that
    /// the mapping does not list.
    pub fn as_complete(&self) -> Self {
        Self { doubts: self.doubts.clone(), ..self.json.clone().into() }
    }

    /// Adds `key` with `value`. If the key already has a different value, marks it as unknown.
    pub fn add(&mut self, key: &str, value: Self) {
        if self.json.get(key).is_some_and(|known| !is_same_value(known, &value.json)) {
            self.mark_unknown(key, Doubt::Twice);
        }
        self.doubts.extend(prefix_doubt_paths(key, value.doubts));
        self.keys_mut().insert(key.to_owned(), value.json);
    }

    /// Adds each key `k` of `other` under the name `prefix.k`.
    pub fn add_with_prefix(&mut self, prefix: &str, other: &Self) {
        for (key, value) in other.json.as_object().into_iter().flatten() {
            self.add(&format!("{prefix}.{key}"), value.clone().into());
        }
        self.doubts.extend(prefix_doubt_paths(prefix, other.doubts.clone()));
    }

    /// Sets `key` to `value`, replacing any known or unknown value. Does nothing if `self` is an
    /// array or a scalar.
    pub fn set(&mut self, key: &str, value: Json) {
        if let Some(keys) = self.json.as_object_mut() {
            keys.insert(key.to_owned(), value);
            self.doubts.retain(|(path, _)| !is_within(path, key));
        }
    }

    /// Marks the value of `key` as unknown, with `doubt` as the reason.
    pub fn mark_unknown(&mut self, key: &str, doubt: Doubt) {
        self.doubts.push((key.to_owned(), doubt));
    }

    /// Marks a missing `key` as unknown if some value contains it in brackets, as
    /// `a=Ack { seq: 2 }` contains `seq`.
    pub fn mark_unknown_if_nested(&mut self, key: &str) {
        let mut values = self.json.as_object().into_iter().flat_map(Map::values);
        if !self.has_path(key) && values.any(|value| has_key_in_brackets(value, key)) {
            self.mark_unknown(key, Doubt::Inside);
        }
    }

    /// Returns whether `key` occurs in the unparsed text, or hidden in a value: within a string, or
    /// deeper than a direct field. The value of `except` is not searched.
    pub fn has_hidden_key(&self, key: &str, except: &str) -> bool {
        let mut pairs = self.json.as_object().into_iter().flatten();
        let is_hiding =
            |value: &Json| find_key_occurrences(value, key).iter().any(|place| place.path != key);
        text::has_key(&self.unread, key)
            || pairs.any(|(name, value)| !is_within(name, except) && is_hiding(value))
    }

    /// Returns where else the missing `path` occurs. Searches only the value at the longest prefix
    /// of `path` that the object has.
    pub fn nested_occurrences(&self, path: &str) -> Vec<Place> {
        let Some((json, rest)) = self.value_at_longest_prefix(path) else {
            return find_key_occurrences(&self.json, path);
        };
        let outer = &path[..path.len() - rest.len() - 1];
        find_key_occurrences(json, rest)
            .into_iter()
            .map(|place| place.with_path_prefix(outer))
            .collect()
    }

    /// Appends `text` to the text that was not parsed as a key or a value.
    pub fn add_unread_text(&mut self, text: &str) {
        self.unread.push_str(text);
    }

    /// Reduces the unparsed text to the last keys of `paths` that occur in it. Each event of a line
    /// gets a copy of this text, so its length must not grow with the number of events.
    pub fn shorten_unread(&mut self, paths: &[&str]) {
        let keys: BTreeSet<&str> = paths.iter().map(|path| last_key(path)).collect();
        let keys = keys.into_iter().filter(|key| text::has_key(&self.unread, key));
        self.unread = keys.flat_map(|key| [" ", key, "=_ "]).collect();
    }

    /// Records that the line ends within a string or within braces.
    pub fn mark_truncated(&mut self) {
        self.is_cut = true;
    }

    /// Merges the keys, unknown values and unparsed text of `second` into `self`. `winner` resolves
    /// the keys for which the values differ.
    pub fn merged_with(mut self, mut second: Self, winner: impl Fn(&str) -> Winner) -> Self {
        for (key, value) in std::mem::take(second.keys_mut()) {
            match self.json.get(&key).map(|known| (is_same_value(known, &value), winner(&key))) {
                None | Some((true, _)) => drop(self.keys_mut().insert(key, value)),
                Some((false, Winner::First)) => {
                    second.doubts.retain(|(path, _)| !is_within(path, &key));
                }
                Some((false, Winner::Second)) => self.set(&key, value),
                Some((false, Winner::Neither)) => self.mark_unknown(&key, Doubt::Around),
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

    /// Fails with an explanation if the path of some unknown value satisfies `is_affected`.
    fn check_known(&self, is_affected: impl Fn(&str) -> bool) -> Result<(), String> {
        let Some((key, doubt)) = self.doubts.iter().find(|(path, _)| is_affected(path)) else {
            return Ok(());
        };
        Err(match doubt {
            Doubt::Twice => {
                format!("this line has the key `{key}` twice, with different values: rename one")
            }
            Doubt::Around => format!(
                "this line has different values for `{key}` inside and outside an object; in the \
                 mapping, write `objects = \"merged\"` to use the inner value, or `\"nested\"` \
                 to use the outer one"
            ),
            Doubt::Inside => format!(
                "this line has `{key}` only inside a value that is not JSON; {HOW_TO_EXTRACT}; \
                 {HOW_TO_IGNORE}"
            ),
            Doubt::Cut => format!("this line ends in the middle of the value of `{key}`"),
            Doubt::Omitted => format!(
                "`{key}` is null, which is how `journalctl` omits a long value; export the log \
                 with `journalctl --all`"
            ),
        })
    }

    /// Returns the value at the longest proper prefix of `path` that exists, and the rest of the
    /// path.
    fn value_at_longest_prefix<'p>(&self, path: &'p str) -> Option<(&Json, &'p str)> {
        let mut splits = path.rmatch_indices('.').map(|(at, _)| (&path[..at], &path[at + 1..]));
        splits.find_map(|(outer, rest)| Some((value_at_path(&self.json, outer)?, rest)))
    }

    /// Fails if `path`, which has no value, may be in text that was truncated or not parsed.
    fn check_missing(&self, path: &str) -> Result<(), String> {
        let key = last_key(path);
        let is_unread = match self.value_at_longest_prefix(path) {
            Some((Json::String(text), rest)) => {
                text.contains('{') && text::has_key(text, key)
                    || text.starts_with('[') && is_index(rest)
            }
            Some(_) => false,
            None if self.is_cut => {
                return Err(format!(
                    "this line has an unclosed string or brace, so evc cannot read `{path}`"
                ));
            }
            None => text::has_key(&self.unread, key),
        };
        if is_unread {
            return Err(format!(
                "this line has no key `{path}`, but its value may be in the line's free text; \
                 {HOW_TO_EXTRACT}; to leave a state variable unchecked, list the variable under \
                 `[uncompared]`"
            ));
        }
        Ok(())
    }
}

/// Returns whether `path` equals `outer` or is nested in it, as `a.b` is nested in `a`.
pub fn is_within(path: &str, outer: &str) -> bool {
    let is_rest = |rest: &str| rest.is_empty() || rest.starts_with('.');
    outer.is_empty() || path.strip_prefix(outer).is_some_and(is_rest)
}

/// Returns whether `value` is a string that contains `key` as a key after an opening bracket.
fn has_key_in_brackets(value: &Json, key: &str) -> bool {
    let split = value.as_str().and_then(|text| text.split_once(['{', '[', '(']));
    split.is_some_and(|(_, inner)| text::has_key(inner, key))
}

/// Returns whether two values are equal. Plain-text logs have only strings, so `"5"` equals `5`.
fn is_same_value(one: &Json, other: &Json) -> bool {
    one == other || scalar_text(one).is_some_and(|text| Some(text) == scalar_text(other))
}

/// Prepends `key` and a dot to the path of each of `doubts`.
fn prefix_doubt_paths(
    key: &str,
    doubts: Vec<(String, Doubt)>,
) -> impl Iterator<Item = (String, Doubt)> {
    doubts.into_iter().map(move |(path, doubt)| (format!("{key}.{path}"), doubt))
}

/// Detects duplicate keys, which JSON allows and loggers do write. [`Json`] would keep only the
/// last value.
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
                doubts.extend(prefix_doubt_paths(&items.len().to_string(), item.doubts));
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
