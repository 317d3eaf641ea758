//! Payloads: the parts of an object that a mapping reads. They may be nested in strings and arrays.

use std::borrow::Cow;

use serde_json::{Map, Value as Json};

use crate::json::member;
use crate::text::{self, Unreadable};

/// The payloads of an object: the values at `path`, which is the mapping's key `event`, or else the
/// log records of an OpenTelemetry export.
///
/// # Errors
/// If a string on the path contains malformed JSON.
pub fn payloads<'j>(object: &'j Json, path: &str) -> Result<Vec<Cow<'j, Json>>, Unreadable> {
    let mut found = Vec::new();
    match object.get("resourceLogs") {
        Some(resources) if path.is_empty() => {
            for resource in items(Some(resources)) {
                let scopes = items(resource.get("scopeLogs"));
                let records = scopes.flat_map(|scope| items(scope.get("logRecords")));
                found.extend(records.map(|record| Cow::Owned(flattened(resource, record))));
            }
        }
        _ => walk(object, path, &mut found)?,
    }
    Ok(found)
}

fn walk<'j>(json: &'j Json, path: &str, found: &mut Vec<Cow<'j, Json>>) -> Result<(), Unreadable> {
    if let Some(inner) = member(json, path).filter(|_| !path.is_empty()) {
        return walk(inner, "", found);
    }
    match json {
        Json::String(text) if let objects @ [_, ..] = &within(text)?[..] => {
            for object in objects {
                let mut inner = Vec::new();
                walk(object, path, &mut inner)?;
                found.extend(inner.into_iter().map(|payload| Cow::Owned(payload.into_owned())));
            }
        }
        // An array of anything but objects is one payload. A mapping addresses its elements by
        // index.
        Json::Array(items) if !path.is_empty() || items.iter().all(Json::is_object) => {
            items.iter().try_for_each(|item| walk(item, path, found))?;
        }
        _ if path.is_empty() => found.push(Cow::Borrowed(json)),
        _ => {
            let mut splits = path.match_indices('.').map(|(at, _)| path.split_at(at));
            let inner = splits.find_map(|(first, rest)| Some((json.get(first)?, &rest[1..])));
            inner.into_iter().try_for_each(|(inner, rest)| walk(inner, rest, found))?;
        }
    }
    Ok(())
}

/// The objects in a string: JSON, or else logfmt.
fn within(text: &str) -> Result<Vec<Json>, Unreadable> {
    let text = text::plain(text);
    // The enclosing line is complete, so a truncated object in the string is not `Unreadable::Cut`.
    let parts = text::parts(&text).map_err(|error| format!("in a string: {error}"))?;
    if !parts.objects.is_empty() {
        return Ok(parts.objects.into_iter().map(|(_, object)| object).collect());
    }
    let pairs = text::pairs(&text);
    Ok(Vec::from_iter((!pairs.is_empty()).then(|| pairs.into())))
}

fn items(array: Option<&Json>) -> impl Iterator<Item = &Json> {
    array.and_then(Json::as_array).into_iter().flatten()
}

/// Flattens an OpenTelemetry log record into one object. Its attributes and those of its resource
/// become members, and so do the members of its body if that is an object.
fn flattened(resource: &Json, record: &Json) -> Json {
    let mut members = attributes(resource.pointer("/resource/attributes"));
    let own = record.as_object().into_iter().flatten().filter(|(name, _)| *name != "attributes");
    members.extend(own.map(|(name, value)| (name.clone(), untagged(value))));
    members.extend(attributes(record.get("attributes")));
    let body = match members.get("body") {
        Some(Json::String(text)) => serde_json::from_str(text).ok(),
        body => body.and_then(Json::as_object).cloned(),
    };
    members.extend(body.into_iter().flatten());
    members.into()
}

fn attributes(all: Option<&Json>) -> Map<String, Json> {
    let attribute =
        |it: &Json| Some((it.get("key")?.as_str()?.to_owned(), untagged(it.get("value")?)));
    items(all).filter_map(attribute).collect()
}

/// A value of OpenTelemetry without the name of its type.
fn untagged(value: &Json) -> Json {
    match value.as_object().and_then(|members| members.iter().next()) {
        Some((tag, inner)) if tag == "arrayValue" => {
            items(inner.get("values")).map(untagged).collect()
        }
        Some((tag, inner)) if tag == "kvlistValue" => attributes(inner.get("values")).into(),
        Some((tag, inner)) if tag.ends_with("Value") => inner.clone(),
        _ => value.clone(),
    }
}
