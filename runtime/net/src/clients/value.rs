//! Values from JSON: the inverse of [`evc_runtime::json::write_value`], which needs their types.

use std::sync::Arc;

use evc_base::{alternatives, listed};
use evc_runtime::digest::DIGEST_BYTES;
use evc_runtime::json::Json;
use evc_runtime::payload::Payload;
use evc_runtime::record::Fields;
use evc_runtime::upgrade::Ty;
use evc_runtime::{Loc, Map, Signed, Tok, Value, text};

use crate::clients::types::{Constructor, Types};

/// The greatest depth of a value, which limits the recursion.
const DEPTH_MAX: u32 = 100;

/// How many characters of a client's text an error repeats.
const QUOTED_MAX: usize = 40;

/// A part of a JSON value that does not have its type.
pub(super) struct Mismatch {
    /// The path to the part, such as `[1].inl`.
    pub path: String,
    /// The message, with the expected and the found value.
    pub problem: String,
}

impl Mismatch {
    fn new(problem: String) -> Self {
        Self { path: String::new(), problem }
    }

    fn expected(expected: &str, found: &Json) -> Self {
        Self::new(format!("expected {expected}, found {}", describe(found)))
    }

    fn in_element(self, index: usize) -> Self {
        Self { path: format!("[{index}]{}", self.path), ..self }
    }

    fn in_member(self, name: &str) -> Self {
        Self { path: format!(".{name}{}", self.path), ..self }
    }
}

/// A reader of the values at one depth.
#[derive(Clone, Copy)]
pub(super) struct Reader<'a> {
    types: &'a Types,
    source: Source<'a>,
    depth: u32,
}

/// Who has written the JSON.
#[derive(Clone, Copy)]
pub(super) enum Source<'a> {
    /// A client. It may name only these locations, so that no others are created for it.
    Client(&'a [Loc]),
    /// evc, for a stand-in. Its specification has other locations, and types of its own for the
    /// type parameters. The function reads the value of the type parameter with a name.
    StandIn(&'a dyn Fn(&str, &Json) -> Option<Value>),
}

impl<'a> Reader<'a> {
    pub fn new(types: &'a Types, source: Source<'a>) -> Self {
        Self { types, source, depth: 0 }
    }

    /// The value of a type that a JSON value denotes.
    pub fn read(self, json: &Json, ty: &Ty) -> Result<Value, Mismatch> {
        if self.depth > DEPTH_MAX {
            let problem = format!("expected at most {DEPTH_MAX} levels of nesting, found more");
            return Err(Mismatch::new(problem));
        }
        let inner = Self { depth: self.depth + 1, ..self };
        match ty {
            Ty::Named(name) => inner.named(json, name),
            Ty::Tuple(types) => inner.components(json, &flat(types)).map(Value::tuple),
            Ty::Record(fields, types) => inner.record(json, fields, types),
            Ty::List(ty) => elements(json, |json| inner.read(json, ty)).map(Value::list),
            Ty::Bag(ty) => elements(json, |json| inner.read(json, ty)).map(Value::bag),
            Ty::Map(key, value) => inner.map(json, key, value),
            Ty::Signed(ty) => inner.signed(json, ty),
            Ty::Sum(left, right) => match only_member(json) {
                Some(("inl", json)) => inner.member("inl", json, left).map(Value::Inl),
                Some(("inr", json)) => inner.member("inr", json, right).map(Value::Inr),
                _ => Err(Mismatch::expected("an object with one member, `inl` or `inr`", json)),
            },
        }
    }

    fn named(self, json: &Json, name: &str) -> Result<Value, Mismatch> {
        let expect =
            |value: Option<Value>, what| value.ok_or_else(|| Mismatch::expected(what, json));
        let string = json.as_str();
        match name {
            "Unit" => expect(matches!(json, Json::Null).then_some(Value::Unit), "null"),
            "Bool" => expect(boolean(json), "true or false"),
            "Int" | "Nat" => expect(integer(json), "an integer of 64 bits"),
            "Real" => expect(string.and_then(real), "a real number in a string, such as \"1.5\""),
            "String" => expect(string.map(|text| Value::Str(text.into())), "a string"),
            "Tok" => expect(string.map(|text| Value::Tok(Tok::new(text))), "a token as a string"),
            "Digest" => expect(string.and_then(digest), "a string of 64 hexadecimal digits"),
            "Loc" => self.location(json).map(Value::Loc),
            _ => match (self.types.data.get(name), self.types.parameters.get(name)) {
                (Some(constructors), _) => self.data(json, constructors),
                (None, _) if let Source::StandIn(read_parameter) = self.source => {
                    expect(read_parameter(name, json), "a value for the Rust type of a parameter")
                }
                (None, _)
                    if self.types.has_rust_types
                        && let Some(value) = payload(json) =>
                {
                    Ok(value)
                }
                (None, Some(ty)) => self.read(json, ty),
                (None, None) => Err(Mismatch::new(format!(
                    "values of the type `{name}` cannot be read from JSON; a type parameter needs \
                     its type in [parameters], made of built-in types and those of messages, \
                     or is written as {{\"bytes\":\"…\"}} or {{\"json\":\"…\"}} for `Bytes` or `Encoded`"
                ))),
            },
        }
    }

    fn location(self, json: &Json) -> Result<Loc, Mismatch> {
        match self.source {
            Source::Client(known) => location(json, known, ("location", "locations")),
            Source::StandIn(_) => {
                json.as_str().map(Loc::new).ok_or_else(|| Mismatch::expected("a location", json))
            }
        }
    }

    fn member(self, name: &str, json: &Json, ty: &Ty) -> Result<Arc<Value>, Mismatch> {
        self.read(json, ty).map(Arc::new).map_err(|mismatch| mismatch.in_member(name))
    }

    fn components(self, json: &Json, types: &[&Ty]) -> Result<Vec<Value>, Mismatch> {
        match json {
            Json::Array(parts) if parts.len() == types.len() => {
                let typed = parts.iter().zip(types).enumerate();
                let read = |(index, (part, ty)): (usize, (&Json, &&Ty))| {
                    self.read(part, ty).map_err(|mismatch| mismatch.in_element(index))
                };
                typed.map(read).collect()
            }
            _ => Err(Mismatch::expected(&format!("an array of {} elements", types.len()), json)),
        }
    }

    fn record(self, json: &Json, fields: &[String], types: &[Ty]) -> Result<Value, Mismatch> {
        let expected = || Mismatch::expected(&format!("an object with {}", listed(fields)), json);
        if !matches!(json, Json::Object(members) if members.len() == fields.len()) {
            return Err(expected());
        }
        let read = |(field, ty): (&String, &Ty)| {
            let member = json.get(field).ok_or_else(expected)?;
            self.read(member, ty).map_err(|mismatch| mismatch.in_member(field))
        };
        let values: Result<Vec<Value>, Mismatch> = fields.iter().zip(types).map(read).collect();
        Ok(Fields::new(fields).with(values?))
    }

    fn map(self, json: &Json, key: &Ty, value: &Ty) -> Result<Value, Mismatch> {
        let mut entries = Map::EMPTY;
        elements(json, |entry| {
            let pair = <[Value; 2]>::try_from(self.components(entry, &[key, value])?);
            let [key, value] = pair.expect("there is a component for each type");
            match entries.insert(key, value) {
                None => Ok(()),
                Some(_) => Err(Mismatch::new("expected a new key, found a duplicate".into())),
            }
        })?;
        Ok(Value::Map(entries))
    }

    fn signed(self, json: &Json, ty: &Ty) -> Result<Value, Mismatch> {
        let has_two = matches!(json, Json::Object(members) if members.len() == 2);
        let (true, Some(signer), Some(content)) =
            (has_two, json.get("signer"), json.get("content"))
        else {
            return Err(Mismatch::expected("an object with `signer` and `content`", json));
        };
        let signer = self.location(signer);
        let signer = signer.map_err(|mismatch| mismatch.in_member("signer"))?;
        let content = self.read(content, ty).map_err(|mismatch| mismatch.in_member("content"))?;
        Ok(Value::Signed(Signed::new(signer, content)))
    }

    fn data(self, json: &Json, constructors: &[Constructor]) -> Result<Value, Mismatch> {
        let found = only_member(json).and_then(|(name, json)| {
            Some((constructors.iter().find(|constructor| constructor.name == name)?, json))
        });
        let Some((Constructor { name, argument }, json)) = found else {
            let names: Vec<_> = constructors.iter().map(|constructor| &constructor.name).collect();
            let expected = format!("an object with one of the members {}", listed(&names));
            return Err(Mismatch::expected(&expected, json));
        };
        Ok(Value::Data(Tok::new(name), self.member(name, json, argument)?))
    }
}

/// The components of a product: `A * (B * C)` has three.
fn flat(types: &[Ty]) -> Vec<&Ty> {
    match types.split_last() {
        Some((Ty::Tuple(last), first)) => first.iter().chain(flat(last)).collect(),
        _ => types.iter().collect(),
    }
}

fn elements<T>(
    json: &Json,
    mut read: impl FnMut(&Json) -> Result<T, Mismatch>,
) -> Result<Vec<T>, Mismatch> {
    let Json::Array(elements) = json else { return Err(Mismatch::expected("an array", json)) };
    let read = |(index, element)| read(element).map_err(|mismatch| mismatch.in_element(index));
    elements.iter().enumerate().map(read).collect()
}

fn only_member(json: &Json) -> Option<(&str, &Json)> {
    let Json::Object(members) = json else { return None };
    let [(name, value)] = members.as_slice() else { return None };
    Some((name, value))
}

fn boolean(json: &Json) -> Option<Value> {
    if let Json::Bool(truth) = json { Some(Value::Bool(*truth)) } else { None }
}

fn integer(json: &Json) -> Option<Value> {
    if let Json::Number(digits) = json { digits.parse().ok().map(Value::Int) } else { None }
}

fn real(digits: &str) -> Option<Value> {
    // The evaluator trusts its input, so it gets only the characters of a literal.
    let is_literal = digits.chars().all(|c| c.is_ascii_digit() || ".eE~".contains(c));
    let value = Value::Real(digits.into());
    (is_literal && text::eval(digits, &|_| None).is_ok_and(|read| read == value)).then_some(value)
}

fn digest(digits: &str) -> Option<Value> {
    let digits: Vec<u32> = digits.chars().map(|c| c.to_digit(16)).collect::<Option<_>>()?;
    let (pairs, []) = digits.as_chunks() else { return None };
    let bytes: Vec<u8> = pairs.iter().map(|[high, low]| (high * 16 + low) as u8).collect();
    Some(Value::Digest(<[u8; DIGEST_BYTES]>::try_from(bytes).ok()?.into()))
}

/// The location among `known` that a string names. `nouns` has the singular and the plural by which
/// an error refers to these locations.
pub(super) fn location(json: &Json, known: &[Loc], nouns: (&str, &str)) -> Result<Loc, Mismatch> {
    let found = known.iter().find(|loc| Some(loc.name()) == json.as_str());
    found.copied().ok_or_else(|| {
        let names: Vec<_> = known.iter().map(|loc| loc.name()).collect();
        unknown_name(json, &names, nouns)
    })
}

/// The mismatch of a JSON value that is not one of `names`.
pub(super) fn unknown_name(json: &Json, names: &[&str], (one, many): (&str, &str)) -> Mismatch {
    let help = alternatives(&shortened(json.as_str().unwrap_or_default()), one, many, names);
    Mismatch::new(format!("expected a known {one}, found {}; {help}", describe(json)))
}

/// A short description of a JSON value, for errors.
pub(super) fn describe(json: &Json) -> String {
    match json {
        Json::Null => "null".to_owned(),
        Json::Bool(truth) => truth.to_string(),
        Json::Number(digits) => format!("the number {}", shortened(digits)),
        Json::Str(text) => format!("the string `{}`", shortened(text)),
        Json::Array(elements) if elements.len() == 1 => "an array of 1 element".to_owned(),
        Json::Array(elements) => format!("an array of {} elements", elements.len()),
        Json::Object(members) if members.is_empty() => "an empty object".to_owned(),
        Json::Object(members) => {
            let names: Vec<_> = members.iter().map(|(name, _)| shortened(name)).collect();
            format!("an object with {}", listed(&names))
        }
    }
}

/// The start of a client's text, for errors.
pub(super) fn shortened(text: &str) -> String {
    let start: String = text.chars().take(QUOTED_MAX).collect();
    if start.len() < text.len() { start + "…" } else { start }
}

/// The payload that an object with the one member `bytes` or `json` denotes.
fn payload(json: &Json) -> Option<Value> {
    let (constructor, text) = only_member(json)?;
    Some(Payload::constructed(constructor)?.value(text.as_str()?.into()))
}
