//! Reads values from JSON, guided by their types. This is the inverse of
//! [`evc_runtime::json::write_value`].

use std::sync::Arc;

use evc_base::{quoted_list, unknown_name_hint};
use evc_runtime::digest::DIGEST_BYTES;
use evc_runtime::json::Json;
use evc_runtime::payload::Payload;
use evc_runtime::record::Fields;
use evc_runtime::upgrade::Ty;
use evc_runtime::{Loc, Map, Signed, Tok, Value, text};

use crate::inputs::types::{Constructor, Types};

/// The maximum depth of a value, which bounds the recursion.
pub(super) const DEPTH_MAX: u32 = 100;

/// The maximum number of characters of a client's input that an error quotes.
const QUOTED_MAX: usize = 40;

/// A part of a JSON value that does not match its expected type.
pub(super) struct Mismatch {
    /// The path to the part, such as `[1].inl`.
    pub path: String,
    /// The error message, which names the expected and the found value.
    pub problem: String,
}

impl Mismatch {
    fn new(problem: String) -> Self {
        Self { path: String::new(), problem }
    }

    fn expected(expected: &str, found: &Json) -> Self {
        Self::new(format!("expected {expected}, found {}", describe_json(found)))
    }

    /// Prefixes the path with `[index]`.
    fn in_element(self, index: usize) -> Self {
        Self { path: format!("[{index}]{}", self.path), ..self }
    }

    /// Prefixes the path with `.name`.
    fn in_field(self, name: &str) -> Self {
        Self { path: format!(".{name}{}", self.path), ..self }
    }
}

/// A reader of typed values from JSON, which tracks the nesting depth.
#[derive(Clone, Copy)]
pub(super) struct Reader<'a> {
    types: &'a Types,
    source: Source<'a>,
    depth: u32,
}

/// The origin of the JSON.
#[derive(Clone, Copy)]
pub(super) enum Source<'a> {
    /// A client. It may name only the listed locations, so that it cannot cause new locations to be
    /// created.
    Client(&'a [Loc]),
    /// evc, acting for a stand-in, whose specification has different locations and its own types
    /// for the type parameters. The function reads a value of the named type parameter.
    StandIn(&'a dyn Fn(&str, &Json) -> Option<Value>),
}

impl<'a> Reader<'a> {
    pub fn new(types: &'a Types, source: Source<'a>) -> Self {
        Self { types, source, depth: 0 }
    }

    /// Converts `json` to a value of type `ty`.
    pub fn read(self, json: &Json, ty: &Ty) -> Result<Value, Mismatch> {
        if self.depth > DEPTH_MAX {
            let problem = format!("expected at most {DEPTH_MAX} levels of nesting, found more");
            return Err(Mismatch::new(problem));
        }
        let inner = Self { depth: self.depth + 1, ..self };
        match ty {
            Ty::Named(name) => inner.read_named_type(json, name),
            Ty::Tuple(types) => {
                inner.read_components(json, &flatten_product(types)).map(Value::tuple)
            }
            Ty::Record(fields, types) => inner.read_record(json, fields, types),
            Ty::List(ty) => read_elements(json, |json| inner.read(json, ty)).map(Value::list),
            Ty::Bag(ty) => read_elements(json, |json| inner.read(json, ty)).map(Value::bag),
            Ty::Map(key, value) => inner.read_map(json, key, value),
            Ty::Signed(ty) => inner.read_signed(json, ty),
            Ty::Sum(left, right) => match single_field(json) {
                Some(("inl", json)) => inner.read_field("inl", json, left).map(Value::Inl),
                Some(("inr", json)) => inner.read_field("inr", json, right).map(Value::Inr),
                _ => Err(Mismatch::expected("an object with one member, `inl` or `inr`", json)),
            },
        }
    }

    /// Converts `json` to a value of the built-in type, data type or type parameter called `name`.
    fn read_named_type(self, json: &Json, name: &str) -> Result<Value, Mismatch> {
        let expect =
            |value: Option<Value>, what| value.ok_or_else(|| Mismatch::expected(what, json));
        let string = json.as_str();
        match name {
            "Unit" => expect(matches!(json, Json::Null).then_some(Value::Unit), "null"),
            "Bool" => expect(bool_from_json(json), "true or false"),
            "Int" | "Nat" => expect(int_from_json(json), "an integer of 64 bits"),
            "Real" => {
                expect(string.and_then(parse_real), "a real number in a string, such as \"1.5\"")
            }
            "String" => expect(string.map(|text| Value::Str(text.into())), "a string"),
            "Tok" => expect(string.map(|text| Value::Tok(Tok::new(text))), "a token as a string"),
            "Digest" => expect(string.and_then(parse_digest), "a string of 64 hexadecimal digits"),
            "Loc" => self.read_location(json).map(Value::Loc),
            _ => match (self.types.data.get(name), self.types.parameters.get(name)) {
                (Some(constructors), _) => self.read_constructor(json, constructors),
                (None, _) if let Source::StandIn(read_parameter) = self.source => {
                    expect(read_parameter(name, json), "a value for the Rust type of a parameter")
                }
                (None, _)
                    if self.types.has_rust_types
                        && let Some(value) = payload_from_json(json) =>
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

    fn read_location(self, json: &Json) -> Result<Loc, Mismatch> {
        match self.source {
            Source::Client(known) => find_location(json, known, ("location", "locations")),
            Source::StandIn(_) => {
                json.as_str().map(Loc::new).ok_or_else(|| Mismatch::expected("a location", json))
            }
        }
    }

    /// Reads `json`, the value of the field `name`, and adds `name` to the path of a mismatch.
    fn read_field(self, name: &str, json: &Json, ty: &Ty) -> Result<Arc<Value>, Mismatch> {
        self.read(json, ty).map(Arc::new).map_err(|mismatch| mismatch.in_field(name))
    }

    /// Reads a JSON array that has one element for each of `types`.
    fn read_components(self, json: &Json, types: &[&Ty]) -> Result<Vec<Value>, Mismatch> {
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

    fn read_record(self, json: &Json, fields: &[String], types: &[Ty]) -> Result<Value, Mismatch> {
        let expected =
            || Mismatch::expected(&format!("an object with {}", quoted_list(fields)), json);
        if !matches!(json, Json::Object(members) if members.len() == fields.len()) {
            return Err(expected());
        }
        let read = |(field, ty): (&String, &Ty)| {
            let member = json.get(field).ok_or_else(expected)?;
            self.read(member, ty).map_err(|mismatch| mismatch.in_field(field))
        };
        let values: Result<Vec<Value>, Mismatch> = fields.iter().zip(types).map(read).collect();
        Ok(Fields::new(fields).with(values?))
    }

    /// Reads a map from an array of pairs, such as `[[1,"a"],[2,"b"]]`. Duplicate keys are
    /// rejected.
    fn read_map(self, json: &Json, key: &Ty, value: &Ty) -> Result<Value, Mismatch> {
        let mut entries = Map::EMPTY;
        read_elements(json, |entry| {
            let pair = <[Value; 2]>::try_from(self.read_components(entry, &[key, value])?);
            let [key, value] = pair.expect("there is a component for each type");
            match entries.insert(key, value) {
                None => Ok(()),
                Some(_) => Err(Mismatch::new("expected a new key, found a duplicate".into())),
            }
        })?;
        Ok(Value::Map(entries))
    }

    /// Reads a signed value from an object such as `{"signer":"a","content":1}`.
    fn read_signed(self, json: &Json, ty: &Ty) -> Result<Value, Mismatch> {
        let has_two = matches!(json, Json::Object(members) if members.len() == 2);
        let (true, Some(signer), Some(content)) =
            (has_two, json.get("signer"), json.get("content"))
        else {
            return Err(Mismatch::expected("an object with `signer` and `content`", json));
        };
        let signer = self.read_location(signer);
        let signer = signer.map_err(|mismatch| mismatch.in_field("signer"))?;
        let content = self.read(content, ty).map_err(|mismatch| mismatch.in_field("content"))?;
        Ok(Value::Signed(Signed::new(signer, content)))
    }

    /// Reads a value of a data type from an object whose only field names the constructor, such as
    /// `{"Put":1}`.
    fn read_constructor(
        self,
        json: &Json,
        constructors: &[Constructor],
    ) -> Result<Value, Mismatch> {
        let found = single_field(json).and_then(|(name, json)| {
            Some((constructors.iter().find(|constructor| constructor.name == name)?, json))
        });
        let Some((Constructor { name, argument }, json)) = found else {
            let names: Vec<_> = constructors.iter().map(|constructor| &constructor.name).collect();
            let expected = format!("an object with one of the members {}", quoted_list(&names));
            return Err(Mismatch::expected(&expected, json));
        };
        Ok(Value::Data(Tok::new(name), self.read_field(name, json, argument)?))
    }
}

/// Returns the components of a product type, flattened on the right: `A * (B * C)` has three.
fn flatten_product(types: &[Ty]) -> Vec<&Ty> {
    match types.split_last() {
        Some((Ty::Tuple(last), first)) => first.iter().chain(flatten_product(last)).collect(),
        _ => types.iter().collect(),
    }
}

/// Applies `read` to each element of a JSON array.
fn read_elements<T>(
    json: &Json,
    mut read: impl FnMut(&Json) -> Result<T, Mismatch>,
) -> Result<Vec<T>, Mismatch> {
    let Json::Array(elements) = json else { return Err(Mismatch::expected("an array", json)) };
    let read = |(index, element)| read(element).map_err(|mismatch| mismatch.in_element(index));
    elements.iter().enumerate().map(read).collect()
}

/// Returns the name and value of the only field, if `json` is an object with exactly one field.
fn single_field(json: &Json) -> Option<(&str, &Json)> {
    let Json::Object(members) = json else { return None };
    let [(name, value)] = members.as_slice() else { return None };
    Some((name, value))
}

fn bool_from_json(json: &Json) -> Option<Value> {
    if let Json::Bool(truth) = json { Some(Value::Bool(*truth)) } else { None }
}

fn int_from_json(json: &Json) -> Option<Value> {
    if let Json::Number(digits) = json { digits.parse().ok().map(Value::Int) } else { None }
}

fn parse_real(digits: &str) -> Option<Value> {
    // The evaluator trusts its input, so it gets only the characters of a literal.
    let is_literal = digits.chars().all(|c| c.is_ascii_digit() || ".eE~".contains(c));
    let value = Value::Real(digits.into());
    (is_literal && text::eval(digits, &|_| None).is_ok_and(|read| read == value)).then_some(value)
}

/// Parses a digest from hexadecimal `digits`.
fn parse_digest(digits: &str) -> Option<Value> {
    let digits: Vec<u32> = digits.chars().map(|c| c.to_digit(16)).collect::<Option<_>>()?;
    let (pairs, []) = digits.as_chunks() else { return None };
    let bytes: Vec<u8> = pairs.iter().map(|[high, low]| (high * 16 + low) as u8).collect();
    Some(Value::Digest(<[u8; DIGEST_BYTES]>::try_from(bytes).ok()?.into()))
}

/// Returns the location in `known` that the JSON string `json` names. `nouns` holds the singular
/// and plural noun that an error uses for these locations.
pub(super) fn find_location(
    json: &Json,
    known: &[Loc],
    nouns: (&str, &str),
) -> Result<Loc, Mismatch> {
    let found = known.iter().find(|loc| Some(loc.name()) == json.as_str());
    found.copied().ok_or_else(|| {
        let names: Vec<_> = known.iter().map(|loc| loc.name()).collect();
        unknown_name(json, &names, nouns)
    })
}

/// Returns the error for a `json` value that is not one of `names`, with a hint at the
/// alternatives.
pub(super) fn unknown_name(json: &Json, names: &[&str], (one, many): (&str, &str)) -> Mismatch {
    let help =
        unknown_name_hint(&truncate_for_error(json.as_str().unwrap_or_default()), one, many, names);
    Mismatch::new(format!("expected a known {one}, found {}; {help}", describe_json(json)))
}

/// Describes `json` briefly for an error message, such as "an array of 2 elements".
pub(super) fn describe_json(json: &Json) -> String {
    match json {
        Json::Null => "null".to_owned(),
        Json::Bool(truth) => truth.to_string(),
        Json::Number(digits) => format!("the number {}", truncate_for_error(digits)),
        Json::Str(text) => format!("the string `{}`", truncate_for_error(text)),
        Json::Array(elements) if elements.len() == 1 => "an array of 1 element".to_owned(),
        Json::Array(elements) => format!("an array of {} elements", elements.len()),
        Json::Object(members) if members.is_empty() => "an empty object".to_owned(),
        Json::Object(members) => {
            let names: Vec<_> = members.iter().map(|(name, _)| truncate_for_error(name)).collect();
            format!("an object with {}", quoted_list(&names))
        }
    }
}

/// Truncates a client's `text` for quoting in an error message.
pub(super) fn truncate_for_error(text: &str) -> String {
    let start: String = text.chars().take(QUOTED_MAX).collect();
    if start.len() < text.len() { start + "…" } else { start }
}

/// Reads a payload from an object whose only field is `bytes` or `json`.
fn payload_from_json(json: &Json) -> Option<Value> {
    let (constructor, text) = single_field(json)?;
    Some(Payload::constructed(constructor)?.value(text.as_str()?.into()))
}
