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

/// A payload, together with the event that contains it.
#[derive(Clone)]
pub struct Payload {
    /// The number of the line in which the event begins.
    pub number: usize,
    pub event: Rc<Object>,
    /// The part that the mapping reads; `None` if the event has none.
    pub part: Option<Rc<Object>>,
}

/// Extracts the payloads from one log record.
pub struct Finder<'a> {
    model: &'a Model,
    mapping: &'a Mapping,
    /// The guesses made so far about how to interpret the record.
    pub readings: Vec<Reading>,
}

impl<'a> Finder<'a> {
    pub fn new(model: &'a Model, mapping: &'a Mapping) -> Self {
        Self { model, mapping, readings: Vec::new() }
    }

    /// Returns the payloads of the record that begins at line `number`: the values at the mapping's
    /// `event` path, or else the log records of an OpenTelemetry export.
    ///
    /// # Errors
    /// If the record or a string on the path has a malformed object, or a payload is unknown.
    pub fn find_payloads(&mut self, number: usize, parts: Parts) -> Result<Vec<Payload>, Unread> {
        let path = &self.mapping.format.payload_path;
        let mut payloads = Vec::new();
        for (breaks, mut event) in
            self.group_into_events(parts, path).map_err(|it| it.at_line(number))?
        {
            decode_journal(&mut event);
            let number = number + breaks;
            let event = Rc::new(event);
            let mut found = Vec::new();
            let walked = if path.is_empty() && event.has_path("resourceLogs") {
                self.collect_otel_records(&event, &mut found)
            } else {
                self.collect_payloads(Rc::clone(&event), path, &mut found)
            };
            match walked {
                Err(_) if self.mapping.skips(&event) => found.clear(),
                _ => walked.map_err(|error| error.into_fatal().at_line(number))?,
            }
            let payload = |part| Payload { number, event: Rc::clone(&event), part };
            payloads.extend(found.is_empty().then(|| payload(None)));
            payloads.extend(found.into_iter().map(Some).map(payload));
        }
        Ok(payloads)
    }

    /// Groups `parts` into events whose payloads are at `path`. Returns each event with the number
    /// of line breaks before it.
    fn group_into_events(
        &mut self,
        parts: Parts,
        path: &str,
    ) -> Result<Vec<(usize, Object)>, Unreadable> {
        let Self { model, mapping, readings } = self;
        Grouping { model, mapping, path, readings }.group_into_events(parts)
    }

    /// Adds the payloads at `path` in `object` to `found`, descending into arrays and into strings
    /// that contain events.
    fn collect_payloads(
        &mut self,
        object: Rc<Object>,
        path: &str,
        found: &mut Vec<Rc<Object>>,
    ) -> Result<(), Unreadable> {
        if !path.is_empty()
            && let Some(inner) = object.sub_object(path)?
        {
            return self.collect_payloads(inner.into(), "", found);
        }
        match object.unchecked_json() {
            Json::String(text)
                if let events @ [_, ..] = &self.events_in_string(text, path)?[..] =>
            {
                events
                    .iter()
                    .try_for_each(|event| self.collect_payloads(Rc::clone(event), path, found))?;
            }
            // An array of anything but objects is one payload. A mapping addresses its elements by
            // index.
            Json::Array(items) if !path.is_empty() || items.iter().all(Json::is_object) => {
                for at in 0..items.len() {
                    let item =
                        object.sub_object(&at.to_string())?.expect("the array has this index");
                    self.collect_payloads(item.into(), path, found)?;
                }
            }
            _ if path.is_empty() => found.push(Rc::clone(&object)),
            json => {
                let mut splits = path.match_indices('.').map(|(at, _)| path.split_at(at));
                if let Some((first, rest)) = splits.find(|(first, _)| json.get(first).is_some()) {
                    let inner = object.sub_object(first)?.expect("the object has this key");
                    self.collect_payloads(inner.into(), &rest[1..], found)?;
                }
            }
        }
        Ok(())
    }

    /// Parses the string `text` like a log line, and returns the events in it.
    fn events_in_string(&mut self, text: &str, path: &str) -> Result<Vec<Rc<Object>>, Unreadable> {
        let text = text::to_plain_text(text);
        let repeat = Repeat::parse(&text)?.unwrap_or(Repeat { count: 1, line: Some(text.into()) });
        let line = repeat.line.ok_or_else(|| {
            "a string has syslog's `message repeated` notice instead of the message; configure \
             syslog to log repeated messages in full"
                .to_owned()
        })?;
        let events = self.group_into_events(Parts::of(&line), path);
        let events = events.map_err(|error| format!("in a string: {error}"))?;
        let events: Vec<_> = events.into_iter().map(|(_, event)| Rc::new(event)).collect();
        Ok(std::iter::repeat_n(events, repeat.count).flatten().collect())
    }

    /// Adds the log records of an OpenTelemetry export to `found`. The keys of a record are its
    /// attributes, the attributes of its resource, and the keys of its body if the body is an
    /// object.
    fn collect_otel_records(
        &mut self,
        export: &Object,
        found: &mut Vec<Rc<Object>>,
    ) -> Result<(), Unreadable> {
        for resource in array_items(export.get("resourceLogs")?) {
            let scopes = array_items(resource.get("scopeLogs"));
            for record in scopes.flat_map(|scope| array_items(scope.get("logRecords"))) {
                let mut keys = flatten_otel_record(resource, record);
                let body = match keys.unchecked_json().get("body") {
                    Some(Json::String(text)) => text.trim().to_owned(),
                    Some(object @ Json::Object(_)) => object.to_string(),
                    _ => String::new(),
                };
                let mut parts = Parts::default();
                if body.starts_with('{') {
                    parts = Parts::of(&body);
                } else {
                    keys.add_unread_text(&body);
                }
                let around = keys.merged_with(parts.around, |_| Winner::Neither);
                let events =
                    self.group_into_events(Parts { around, is_described: true, ..parts }, "");
                let events = events.map_err(|error| format!("in a body: {error}"))?;
                found.extend(events.into_iter().map(|(_, event)| Rc::new(event)));
            }
        }
        Ok(())
    }
}

/// Returns the items of `array`, or nothing if it is missing or not an array.
fn array_items(array: Option<&Json>) -> impl Iterator<Item = &Json> {
    array.and_then(Json::as_array).into_iter().flatten()
}

/// Returns an OpenTelemetry log record as one flat object. The attributes of `record` override
/// those of `resource`.
fn flatten_otel_record(resource: &Json, record: &Json) -> Object {
    let mut keys: Map<_, _> = otel_attributes(resource.pointer("/resource/attributes")).collect();
    let own = record.as_object().into_iter().flatten().filter(|(name, _)| *name != "attributes");
    keys.extend(own.map(|(name, value)| (name.clone(), strip_type_tags(value))));
    let mut own = Object::default();
    for (key, value) in otel_attributes(record.get("attributes")) {
        own.add(&key, value.into());
    }
    Object::from(Json::Object(keys)).merged_with(own, |_| Winner::Second)
}

/// Converts an OpenTelemetry array of `{"key": …, "value": …}` objects to pairs of keys and plain
/// JSON values.
fn otel_attributes(all: Option<&Json>) -> impl Iterator<Item = (String, Json)> {
    let attribute =
        |it: &Json| Some((it.get("key")?.as_str()?.to_owned(), strip_type_tags(it.get("value")?)));
    array_items(all).filter_map(attribute)
}

/// Converts an OpenTelemetry value to plain JSON by removing its type tags. For example,
/// `{"stringValue":"a"}` becomes `"a"`.
fn strip_type_tags(value: &Json) -> Json {
    match value.as_object().and_then(|members| members.iter().next()) {
        Some((tag, inner)) if tag == "arrayValue" => {
            array_items(inner.get("values")).map(strip_type_tags).collect()
        }
        Some((tag, inner)) if tag == "kvlistValue" => {
            otel_attributes(inner.get("values")).collect()
        }
        Some((tag, inner)) if tag.ends_with("Value") => inner.clone(),
        _ => value.clone(),
    }
}
