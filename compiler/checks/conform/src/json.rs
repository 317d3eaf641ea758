//! Patterns from JSON, in the form in which traces write values.
//!
//! Programs log less than a trace contains, and use other types. So the conversion is lenient: an
//! object may omit fields, a value may be quoted, and a location or a token may be a number. `null`
//! is a wildcard, unless it is a value of the expected type.

use evc_base::listed;
use evc_deployment::contrast::shortened;
use evc_ir::Ty;
use evc_runtime::payload::Payload;
use evc_runtime::{Tok, Value};
use serde_json::Value as Json;

use crate::model::{Model, TypeDefinition};
use crate::pattern::{Collection, Pattern, Tag};

/// The greatest width of a value that an error repeats.
const QUOTED_COLUMNS_MAX: usize = 60;

/// The text of a scalar; `None` for an array or an object.
pub fn scalar(json: &Json) -> Option<String> {
    match json {
        Json::String(text) => Some(text.clone()),
        Json::Array(_) | Json::Object(_) => None,
        Json::Null | Json::Bool(_) | Json::Number(_) => Some(json.to_string()),
    }
}

/// The member at a path. The name of a member may contain dots itself.
pub fn member<'j>(json: &'j Json, path: &str) -> Option<&'j Json> {
    let child = |name: &str| match json {
        Json::Array(elements) => elements.get(name.parse::<usize>().ok()?),
        _ => json.get(name),
    };
    if path.is_empty() {
        return Some(json);
    }
    let inside = |(at, _)| member(child(path.get(..at)?)?, path.get(at + 1..)?);
    child(path).or_else(|| path.match_indices('.').find_map(inside))
}

/// Parses an integer in base 16, 8 or 2, such as `0x1f`, `-0o17` or `0b11`.
pub fn prefixed_integer(text: &str) -> Option<i128> {
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (prefix, digits) = text.split_at_checked(2)?;
    let radix = match prefix {
        "0x" | "0X" => 16,
        "0o" => 8,
        "0b" => 2,
        _ => return None,
    };
    if digits.starts_with(['+', '-']) {
        return None;
    }
    Some(sign * i128::from_str_radix(digits, radix).ok()?)
}

/// Parses an integer. Forms such as `5.0` and `0x5` are accepted, too.
fn integer(text: &str, json: &Json) -> Result<i64, String> {
    /// Beyond this, a number with a fraction may have been rounded.
    const EXACT_MAX: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
    let too_large = || mismatch("an integer that fits 64 bits with a sign", json);
    if let Some(number) = prefixed_integer(text) {
        return number.try_into().map_err(|_| too_large());
    }
    text.parse().or_else(|_| match text.parse::<f64>().ok().filter(|real| real.fract() == 0.0) {
        Some(real) if real.abs() < EXACT_MAX => Ok(real as i64),
        Some(_) if json.is_f64() => {
            Err(mismatch("an integer without a fraction or exponent", json))
        }
        Some(_) => Err(too_large()),
        None => Err(mismatch("an integer", json)),
    })
}

/// The message for a value that is not the expected one.
pub fn mismatch(expected: &str, found: &Json) -> String {
    format!("expected {expected}, found {}", shortened(&found.to_string(), QUOTED_COLUMNS_MAX))
}

/// The values of a type that a JSON value may denote.
///
/// # Errors
/// If the JSON does not have this type. The message says what was expected and found.
pub fn pattern(model: &Model, json: &Json, ty: &Ty) -> Result<Pattern, String> {
    let ty = model.resolved(ty);
    let text = scalar(json).filter(|_| !json.is_null());
    let is = |value: Option<Value>, expected| {
        value.map(Pattern::Is).ok_or_else(|| mismatch(expected, json))
    };
    let is_compound =
        matches!(ty, Ty::Tuple(_) | Ty::Record(..) | Ty::List(_) | Ty::Bag(_) | Ty::Map(..));
    match ty {
        Ty::Bool
        | Ty::Int
        | Ty::Real
        | Ty::Str
        | Ty::Tok
        | Ty::Loc
        | Ty::Tuple(_)
        | Ty::Record(..)
            if json.is_null() =>
        {
            Ok(Pattern::Any)
        }
        // Plain text and logfmt have only strings.
        _ if is_compound
            && let Some(Ok(inner @ (Json::Array(_) | Json::Object(_)))) =
                json.as_str().map(serde_json::from_str) =>
        {
            pattern(model, &inner, ty)
        }
        Ty::Unit => is(json.is_null().then_some(Value::Unit), "null"),
        Ty::Bool => is(text.and_then(|it| it.parse().ok()).map(Value::Bool), "true or false"),
        Ty::Int => integer(text.as_deref().unwrap_or(""), json).map(|n| Pattern::Is(Value::Int(n))),
        Ty::Real => is(text.map(|it| Value::Real(it.into())), "a real number"),
        Ty::Str => {
            let text = text.or_else(|| payload_text(json));
            is(text.map(|it| Value::Str(it.into())), "a string")
        }
        Ty::Tok => is(text.map(|it| Value::Tok(Tok::new(&it))), "a token as a string"),
        Ty::Loc => location(model, json).map(|loc| Pattern::Is(Value::Loc(loc))),
        Ty::Tuple(types) => tuple(model, json, &types.iter().collect::<Vec<_>>()),
        Ty::Record(fields, types) => {
            let expected = || mismatch(&format!("an object with {}", listed(fields)), json);
            let members = json.as_object().ok_or_else(expected)?;
            if members.keys().any(|name| !fields.iter().any(|field| field == name)) {
                return Err(expected());
            }
            let parts = fields.iter().zip(types.iter()).map(|(field, ty)| {
                let Some(member) = members.get(field.as_str()) else { return Ok(Pattern::any(ty)) };
                pattern(model, member, ty).map_err(|error| format!("in `{field}`, {error}"))
            });
            Ok(Pattern::product(ty, parts.collect::<Result<_, _>>()?))
        }
        Ty::List(ty) => elements(json, Collection::List, |element| pattern(model, element, ty)),
        Ty::Bag(ty) => elements(json, Collection::Bag, |element| pattern(model, element, ty)),
        Ty::Map(key, value) => map(model, json, key, value),
        Ty::Sum(left, right) => match only_member(json) {
            Some(("inl", inner)) => tagged(model, Tag::Inl, inner, left),
            Some(("inr", inner)) => tagged(model, Tag::Inr, inner, right),
            _ if json.is_null() && **right == Ty::Unit => tagged(model, Tag::Inr, json, right),
            _ if **right == Ty::Unit => tagged(model, Tag::Inl, json, left),
            _ => Err(mismatch("an object with one member, `inl` or `inr`", json)),
        },
        Ty::Signed(ty) => match (json.get("signer"), json.get("content")) {
            (Some(signer), Some(content)) => {
                tagged(model, Tag::Signed(location(model, signer)?), content, ty)
            }
            _ => Err(mismatch("an object with `signer` and `content`", json)),
        },
        Ty::Named(name) if let TypeDefinition::Data(constructors) = model.named(name) => {
            let member = only_member(json).or(json.as_str().map(|name| (name, &Json::Null)));
            let found = member.and_then(|(name, inner)| {
                constructors
                    .iter()
                    .find(|(known, _)| known == name)
                    .map(|(_, ty)| (name, inner, ty))
            });
            let Some((name, inner, ty)) = found else {
                let names: Vec<_> = constructors.iter().map(|(name, _)| name).collect();
                return Err(mismatch(&format!("one of the constructors {}", listed(&names)), json));
            };
            tagged(model, Tag::Data(Tok::new(name)), inner, ty)
        }
        Ty::Named(_) | Ty::Msg | Ty::Digest | Ty::Function(..) => Ok(Pattern::Opaque(json.clone())),
    }
}

/// Returns the text of a payload as the runtime writes it: `{"json":"[1]"}` gives `[1]`. A
/// configuration gives the type `String` to a payload.
fn payload_text(json: &Json) -> Option<String> {
    let (constructor, text) = only_member(json)?;
    let is_payload =
        [Payload::Bytes, Payload::Json].iter().any(|it| it.constructor() == constructor);
    text.as_str().filter(|_| is_payload).map(str::to_owned)
}

/// The location that a JSON value names.
pub fn location(model: &Model, json: &Json) -> Result<evc_runtime::Loc, String> {
    let name = scalar(json).ok_or_else(|| mismatch("a location", json))?;
    model.location(&name).map_err(|hint| format!("{}: {hint}", mismatch("a location", json)))
}

fn tagged(model: &Model, tag: Tag, json: &Json, ty: &Ty) -> Result<Pattern, String> {
    Ok(Pattern::Tagged(tag, pattern(model, json, ty)?.into()))
}

fn tuple(model: &Model, json: &Json, types: &[&Ty]) -> Result<Pattern, String> {
    let parts = json.as_array().filter(|parts| parts.len() == types.len());
    let parts =
        parts.ok_or_else(|| mismatch(&format!("an array of {} elements", types.len()), json))?;
    let parts = parts.iter().zip(types).map(|(part, ty)| pattern(model, part, ty));
    Ok(Pattern::Product(None, parts.collect::<Result<_, _>>()?))
}

/// A map from an array of pairs or from an object; a set also from an array of its elements.
fn map(model: &Model, json: &Json, key: &Ty, value: &Ty) -> Result<Pattern, String> {
    let pair = |first: &Json, other: &Json| {
        Ok(Pattern::Product(None, vec![pattern(model, first, key)?, pattern(model, other, value)?]))
    };
    if let Some(members) = json.as_object() {
        let entries = members.iter().map(|(name, member)| pair(&name.as_str().into(), member));
        let entries: Result<_, String> = entries.collect();
        return Ok(Pattern::collection(Collection::Map, entries?));
    }
    elements(json, Collection::Map, |entry| match tuple(model, entry, &[key, value]) {
        Err(_) if *value == Ty::Unit => pair(entry, &Json::Null),
        found => found,
    })
}

/// A collection from an array. Go writes an empty one as `null`.
fn elements(
    json: &Json,
    kind: Collection,
    element: impl Fn(&Json) -> Result<Pattern, String>,
) -> Result<Pattern, String> {
    let all = match json {
        Json::Array(all) => &all[..],
        Json::Null => &[],
        _ => return Err(mismatch("an array", json)),
    };
    Ok(Pattern::collection(kind, all.iter().map(element).collect::<Result<_, _>>()?))
}

fn only_member(json: &Json) -> Option<(&str, &Json)> {
    let members = json.as_object().filter(|members| members.len() == 1)?;
    members.iter().next().map(|(name, member)| (name.as_str(), member))
}
