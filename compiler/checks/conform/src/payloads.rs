//! Payloads: the parts of an object that a mapping reads. They may be nested in strings and arrays.

use std::rc::Rc;

use serde_json::{Map, Value as Json};

use crate::events::Grouping;
use crate::guess::Reading;
use crate::mapping::Mapping;
use crate::model::Model;
use crate::object::{Object, Winner};
use crate::parts::Parts;
use crate::syslog::{Repeat, decode_journal};
use crate::text::{self, Unread, Unreadable};

/// A payload with the event that has it.
#[derive(Clone)]
pub struct Payload {
    /// The number of the line in which the event begins.
    pub number: usize,
    pub event: Rc<Object>,
    /// The part that the mapping reads; `None` if the event has none.
    pub part: Option<Rc<Object>>,
}

/// The search for the payloads of one record.
pub struct Finder<'a> {
    model: &'a Model,
    mapping: &'a Mapping,
    /// The guesses so far.
    pub readings: Vec<Reading>,
}

impl<'a> Finder<'a> {
    pub fn new(model: &'a Model, mapping: &'a Mapping) -> Self {
        Self { model, mapping, readings: Vec::new() }
    }

    /// The payloads of the record that begins in the line `number`: the values at the mapping's key
    /// `event`, or else the log records of an OpenTelemetry export.
    ///
    /// # Errors
    /// If the record or a string on the path has a malformed object, or a payload is unknown.
    pub fn payloads(&mut self, number: usize, parts: Parts) -> Result<Vec<Payload>, Unread> {
        let path = &self.mapping.format.payload_path;
        let mut payloads = Vec::new();
        for (breaks, mut event) in self.events(parts, path).map_err(|it| it.at(number))? {
            decode_journal(&mut event);
            let number = number + breaks;
            let event = Rc::new(event);
            let mut found = Vec::new();
            let walked = if path.is_empty() && event.has("resourceLogs") {
                self.export(&event, &mut found)
            } else {
                self.walk(Rc::clone(&event), path, &mut found)
            };
            match walked {
                Err(_) if self.mapping.skips(&event) => found.clear(),
                _ => walked.map_err(|error| error.certain().at(number))?,
            }
            let payload = |part| Payload { number, event: Rc::clone(&event), part };
            payloads.extend(found.is_empty().then(|| payload(None)));
            payloads.extend(found.into_iter().map(Some).map(payload));
        }
        Ok(payloads)
    }

    fn events(&mut self, parts: Parts, path: &str) -> Result<Vec<(usize, Object)>, Unreadable> {
        let Self { model, mapping, readings } = self;
        Grouping { model, mapping, path, readings }.events(parts)
    }

    fn walk(
        &mut self,
        object: Rc<Object>,
        path: &str,
        found: &mut Vec<Rc<Object>>,
    ) -> Result<(), Unreadable> {
        if !path.is_empty()
            && let Some(inner) = object.part(path)?
        {
            return self.walk(inner.into(), "", found);
        }
        match object.outline() {
            Json::String(text) if let events @ [_, ..] = &self.within(text, path)?[..] => {
                events.iter().try_for_each(|event| self.walk(Rc::clone(event), path, found))?;
            }
            // An array of anything but objects is one payload. A mapping addresses its elements by
            // index.
            Json::Array(items) if !path.is_empty() || items.iter().all(Json::is_object) => {
                for at in 0..items.len() {
                    let item = object.part(&at.to_string())?.expect("the array has this index");
                    self.walk(item.into(), path, found)?;
                }
            }
            _ if path.is_empty() => found.push(Rc::clone(&object)),
            json => {
                let mut splits = path.match_indices('.').map(|(at, _)| path.split_at(at));
                if let Some((first, rest)) = splits.find(|(first, _)| json.get(first).is_some()) {
                    let inner = object.part(first)?.expect("the object has this key");
                    self.walk(inner.into(), &rest[1..], found)?;
                }
            }
        }
        Ok(())
    }

    /// The events in a string, which is read like a line.
    fn within(&mut self, text: &str, path: &str) -> Result<Vec<Rc<Object>>, Unreadable> {
        let text = text::plain(text);
        let repeat = Repeat::of(&text)?.unwrap_or(Repeat { count: 1, line: Some(text.into()) });
        let line = repeat.line.ok_or_else(|| {
            "a string repeats the previous message: turn off that reduction in syslog".to_owned()
        })?;
        let events = self.events(Parts::of(&line), path);
        let events = events.map_err(|error| format!("in a string: {error}"))?;
        let events: Vec<_> = events.into_iter().map(|(_, event)| Rc::new(event)).collect();
        Ok(std::iter::repeat_n(events, repeat.count).flatten().collect())
    }

    /// Adds the log records of an OpenTelemetry export. The attributes of a record and of its
    /// resource are its keys, and so are the keys of its body if that is an object.
    fn export(&mut self, export: &Object, found: &mut Vec<Rc<Object>>) -> Result<(), Unreadable> {
        for resource in items(export.get("resourceLogs")?) {
            let scopes = items(resource.get("scopeLogs"));
            for record in scopes.flat_map(|scope| items(scope.get("logRecords"))) {
                let mut keys = flattened(resource, record);
                let body = match keys.outline().get("body") {
                    Some(Json::String(text)) => text.trim().to_owned(),
                    Some(object @ Json::Object(_)) => object.to_string(),
                    _ => String::new(),
                };
                let mut parts = Parts::default();
                if body.starts_with('{') {
                    parts = Parts::of(&body);
                } else {
                    keys.leave_unread(&body);
                }
                let around = keys.merged(parts.around, |_| Winner::Neither);
                let events = self.events(Parts { around, is_described: true, ..parts }, "");
                let events = events.map_err(|error| format!("in a body: {error}"))?;
                found.extend(events.into_iter().map(|(_, event)| Rc::new(event)));
            }
        }
        Ok(())
    }
}

fn items(array: Option<&Json>) -> impl Iterator<Item = &Json> {
    array.and_then(Json::as_array).into_iter().flatten()
}

/// The keys of an OpenTelemetry log record. Its attributes override those of its resource.
fn flattened(resource: &Json, record: &Json) -> Object {
    let mut keys: Map<_, _> = attributes(resource.pointer("/resource/attributes")).collect();
    let own = record.as_object().into_iter().flatten().filter(|(name, _)| *name != "attributes");
    keys.extend(own.map(|(name, value)| (name.clone(), untagged(value))));
    let mut own = Object::default();
    attributes(record.get("attributes")).for_each(|(key, value)| own.add(&key, value.into()));
    Object::from(Json::Object(keys)).merged(own, |_| Winner::Second)
}

fn attributes(all: Option<&Json>) -> impl Iterator<Item = (String, Json)> {
    let attribute =
        |it: &Json| Some((it.get("key")?.as_str()?.to_owned(), untagged(it.get("value")?)));
    items(all).filter_map(attribute)
}

/// A value of OpenTelemetry without the name of its type.
fn untagged(value: &Json) -> Json {
    match value.as_object().and_then(|members| members.iter().next()) {
        Some((tag, inner)) if tag == "arrayValue" => {
            items(inner.get("values")).map(untagged).collect()
        }
        Some((tag, inner)) if tag == "kvlistValue" => attributes(inner.get("values")).collect(),
        Some((tag, inner)) if tag.ends_with("Value") => inner.clone(),
        _ => value.clone(),
    }
}
