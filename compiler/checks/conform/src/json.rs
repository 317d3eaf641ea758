//! Converts JSON to patterns. The JSON has the form in which traces write values.
//!
//! Programs log less than a trace contains, and use other types. So the conversion is lenient: an
//! object may omit fields, a value may be quoted, and a location or a token may be a number. `null`
//! is a wildcard, unless it is a value of the expected type.

use evc_base::quoted_list;
use evc_deployment::contrast::shortened;
use evc_ir::Ty;
use evc_runtime::payload::Payload;
use evc_runtime::{Tok, Value};
use serde_json::Value as Json;

use crate::model::{Model, TypeDefinition};
use crate::pattern::{Collection, Pattern, Tag};

/// The maximum width of a value that an error message quotes.
const QUOTED_COLUMNS_MAX: usize = 60;

/// Returns a JSON scalar as text, without quotes, or `None` for an array or an object.
pub fn scalar_text(json: &Json) -> Option<String> {
    match json {
        Json::String(text) => Some(text.clone()),
        Json::Array(_) | Json::Object(_) => None,
        Json::Null | Json::Bool(_) | Json::Number(_) => Some(json.to_string()),
    }
}

/// Returns the value at a dot-separated `path` in `json`. A field name may itself contain dots.
pub fn value_at_path<'j>(json: &'j Json, path: &str) -> Option<&'j Json> {
    let child = |name: &str| match json {
        Json::Array(elements) => elements.get(name.parse::<usize>().ok()?),
        _ => json.get(name),
    };
    if path.is_empty() {
        return Some(json);
    }
    let inside = |(at, _)| value_at_path(child(path.get(..at)?)?, path.get(at + 1..)?);
    child(path).or_else(|| path.match_indices('.').find_map(inside))
}

/// Parses an integer in base 16, 8 or 2, such as `0x1f`, `-0o17` or `0b11`.
pub fn parse_prefixed_integer(text: &str) -> Option<i128> {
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
fn parse_integer(text: &str, json: &Json) -> Result<i64, String> {
    /// Above this bound, a floating-point number may have been rounded.
    const EXACT_MAX: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
    let too_large = || mismatch_message("an integer that fits 64 bits with a sign", json);
    if let Some(number) = parse_prefixed_integer(text) {
        return number.try_into().map_err(|_| too_large());
    }
    text.parse().or_else(|_| match text.parse::<f64>().ok().filter(|real| real.fract() == 0.0) {
        Some(real) if real.abs() < EXACT_MAX => Ok(real as i64),
        Some(_) if json.is_f64() => {
            Err(mismatch_message("an integer without a fraction or exponent", json))
        }
        Some(_) => Err(too_large()),
        None => Err(mismatch_message("an integer", json)),
    })
}

/// Returns the error message `expected …, found …`, with `found` shortened.
pub fn mismatch_message(expected: &str, found: &Json) -> String {
    format!("expected {expected}, found {}", shortened(&found.to_string(), QUOTED_COLUMNS_MAX))
}

/// Converts `json` to a pattern that matches the values of type `ty` that it may denote.
///
/// # Errors
/// If the JSON does not have this type. The message says what was expected and found.
pub fn pattern_from_json(model: &Model, json: &Json, ty: &Ty) -> Result<Pattern, String> {
    let ty = model.resolve_type(ty);
    let text = if json.is_null() { None } else { scalar_text(json) };
    let is = |value: Option<Value>, expected| {
        value.map(Pattern::Is).ok_or_else(|| mismatch_message(expected, json))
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
            pattern_from_json(model, &inner, ty)
        }
        Ty::Unit => is(json.is_null().then_some(Value::Unit), "null"),
        Ty::Bool => is(text.and_then(|it| it.parse().ok()).map(Value::Bool), "true or false"),
        Ty::Int => {
            parse_integer(text.as_deref().unwrap_or(""), json).map(|n| Pattern::Is(Value::Int(n)))
        }
        Ty::Real => is(text.map(|it| Value::Real(it.into())), "a real number"),
        Ty::Str => {
            let text = text.or_else(|| payload_text(json));
            is(text.map(|it| Value::Str(it.into())), "a string")
        }
        Ty::Tok => is(text.map(|it| Value::Tok(Tok::new(&it))), "a token as a string"),
        Ty::Loc => parse_location(model, json).map(|loc| Pattern::Is(Value::Loc(loc))),
        Ty::Tuple(types) => tuple_pattern(model, json, &types.iter().collect::<Vec<_>>()),
        Ty::Record(fields, types) => {
            let expected =
                || mismatch_message(&format!("an object with {}", quoted_list(fields)), json);
            let members = json.as_object().ok_or_else(expected)?;
            if members.keys().any(|name| !fields.iter().any(|field| field == name)) {
                return Err(expected());
            }
            let parts = fields.iter().zip(types.iter()).map(|(field, ty)| {
                let Some(member) = members.get(field.as_str()) else { return Ok(Pattern::any(ty)) };
                pattern_from_json(model, member, ty)
                    .map_err(|error| format!("in `{field}`, {error}"))
            });
            Ok(Pattern::product(ty, parts.collect::<Result<_, _>>()?))
        }
        Ty::List(ty) => collection_pattern(json, Collection::List, |element| {
            pattern_from_json(model, element, ty)
        }),
        Ty::Bag(ty) => collection_pattern(json, Collection::Bag, |element| {
            pattern_from_json(model, element, ty)
        }),
        Ty::Map(key, value) => map_pattern(model, json, key, value),
        Ty::Sum(left, right) => match only_field(json) {
            Some(("inl", inner)) => tagged_pattern(model, Tag::Inl, inner, left),
            Some(("inr", inner)) => tagged_pattern(model, Tag::Inr, inner, right),
            _ if json.is_null() && **right == Ty::Unit => {
                tagged_pattern(model, Tag::Inr, json, right)
            }
            _ if **right == Ty::Unit => tagged_pattern(model, Tag::Inl, json, left),
            _ => Err(mismatch_message("an object with one member, `inl` or `inr`", json)),
        },
        Ty::Signed(ty) => match (json.get("signer"), json.get("content")) {
            (Some(signer), Some(content)) => {
                tagged_pattern(model, Tag::Signed(parse_location(model, signer)?), content, ty)
            }
            _ => Err(mismatch_message("an object with `signer` and `content`", json)),
        },
        Ty::Named(name) if let TypeDefinition::Data(constructors) = model.type_definition(name) => {
            let member = only_field(json).or(json.as_str().map(|name| (name, &Json::Null)));
            let found = member.and_then(|(name, inner)| {
                constructors
                    .iter()
                    .find(|(known, _)| known == name)
                    .map(|(_, ty)| (name, inner, ty))
            });
            let Some((name, inner, ty)) = found else {
                let names: Vec<_> = constructors.iter().map(|(name, _)| name).collect();
                return Err(mismatch_message(
                    &format!("one of the constructors {}", quoted_list(&names)),
                    json,
                ));
            };
            tagged_pattern(model, Tag::Data(Tok::new(name)), inner, ty)
        }
        Ty::Named(_) | Ty::Msg | Ty::Digest | Ty::Function(..) => Ok(Pattern::Opaque(json.clone())),
    }
}

/// Returns the text of a payload in the runtime's JSON encoding: `{"json":"[1]"}` gives `[1]`. This
/// is needed because a configuration types payloads as `String`.
fn payload_text(json: &Json) -> Option<String> {
    let (constructor, text) = only_field(json)?;
    let is_payload =
        [Payload::Bytes, Payload::Json].iter().any(|it| it.constructor() == constructor);
    if is_payload { text.as_str().map(str::to_owned) } else { None }
}

/// Returns the location that `json` names, or an error that lists the known locations.
pub fn parse_location(model: &Model, json: &Json) -> Result<evc_runtime::Loc, String> {
    let name = scalar_text(json).ok_or_else(|| mismatch_message("a location", json))?;
    model
        .find_location(&name)
        .map_err(|hint| format!("{}: {hint}", mismatch_message("a location", json)))
}

/// Converts `json` to a pattern of type `ty`, and wraps it in the constructor `tag`.
fn tagged_pattern(model: &Model, tag: Tag, json: &Json, ty: &Ty) -> Result<Pattern, String> {
    Ok(Pattern::Tagged(tag, pattern_from_json(model, json, ty)?.into()))
}

/// Converts a JSON array with one element for each of `types` to a tuple pattern.
fn tuple_pattern(model: &Model, json: &Json, types: &[&Ty]) -> Result<Pattern, String> {
    let parts = json.as_array().filter(|parts| parts.len() == types.len());
    let parts = parts
        .ok_or_else(|| mismatch_message(&format!("an array of {} elements", types.len()), json))?;
    let parts = parts.iter().zip(types).map(|(part, ty)| pattern_from_json(model, part, ty));
    Ok(Pattern::Product(None, parts.collect::<Result<_, _>>()?))
}

/// Converts an array of pairs, or an object, to a map pattern. A set may also be an array of its
/// elements.
fn map_pattern(model: &Model, json: &Json, key: &Ty, value: &Ty) -> Result<Pattern, String> {
    let pair = |first: &Json, other: &Json| {
        Ok(Pattern::Product(
            None,
            vec![pattern_from_json(model, first, key)?, pattern_from_json(model, other, value)?],
        ))
    };
    if let Some(members) = json.as_object() {
        let entries = members.iter().map(|(name, member)| pair(&name.as_str().into(), member));
        let entries: Result<_, String> = entries.collect();
        return Ok(Pattern::collection(Collection::Map, entries?));
    }
    collection_pattern(json, Collection::Map, |entry| {
        match tuple_pattern(model, entry, &[key, value]) {
            Err(_) if *value == Ty::Unit => pair(entry, &Json::Null),
            found => found,
        }
    })
}

/// Converts a JSON array to a collection pattern, applying `element` to each item. `null` counts as
/// empty, because Go writes an empty collection that way.
fn collection_pattern(
    json: &Json,
    kind: Collection,
    element: impl Fn(&Json) -> Result<Pattern, String>,
) -> Result<Pattern, String> {
    let all = match json {
        Json::Array(all) => &all[..],
        Json::Null => &[],
        _ => return Err(mismatch_message("an array", json)),
    };
    Ok(Pattern::collection(kind, all.iter().map(element).collect::<Result<_, _>>()?))
}

/// Returns the name and the value of the field, if `json` is an object with exactly one field.
fn only_field(json: &Json) -> Option<(&str, &Json)> {
    let members = json.as_object().filter(|members| members.len() == 1)?;
    members.iter().next().map(|(name, member)| (name.as_str(), member))
}
