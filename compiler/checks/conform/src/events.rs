//! The events in the parts of a line: one object for each, with the keys that belong to it.
//!
//! Either the pairs and groups name the line, and its objects give further keys. Or each object is
//! an event, and the text around it is a prefix that a logger has added.

use serde_json::Value as Json;

use crate::guess::Reading;
use crate::mapping::{Mapping, Naming, Objects};
use crate::model::Model;
use crate::object::{Object, Winner, is_within};
use crate::parts::{InnerObject, Parts};
use crate::text::Unreadable;

/// The context in which the parts of a line become events.
pub struct Grouping<'a> {
    pub model: &'a Model,
    pub mapping: &'a Mapping,
    /// The path from an event to its payload.
    pub path: &'a str,
    /// The guesses so far.
    pub readings: &'a mut Vec<Reading>,
}

impl<'a> Grouping<'a> {
    /// The events of a line, each with the number of line breaks before it.
    ///
    /// # Errors
    /// If the line has a malformed object, and no name outside it.
    pub fn events(&mut self, parts: Parts) -> Result<Vec<(usize, Object)>, Unreadable> {
        let Parts { mut around, objects, flaw, is_described, .. } = parts;
        let naming = if around.is_empty() { Naming::Nameless } else { self.naming(&around) };
        match (flaw, &naming) {
            (None, _) | (_, Naming::Listed { .. }) => {}
            (_, Naming::Unlisted) if is_described => {}
            (Some(flaw), _) => return Err(flaw),
        }
        if objects.len() > 1 {
            self.shorten(&mut around, &naming);
        }
        let objects = self.without_values(objects, &around, &naming);
        if let Naming::Listed { paths, state } = &naming
            && self.mapping.objects != Some(Objects::Nested)
        {
            let is_given = |path: &str| objects.iter().any(|inner| inner.object.has(path));
            let missing = paths.iter().chain(state).filter(|path| !is_given(path));
            missing.for_each(|path| around.suspect(path));
        }
        if objects.is_empty() {
            return Ok(Vec::from_iter((is_described || !around.is_empty()).then_some((0, around))));
        }
        let Naming::Listed { paths, .. } = naming else {
            return Ok(self.prefixed(&around, objects));
        };
        let joined = |around: Object, inner: InnerObject| {
            around.merged(inner.object, |key| self.winner(key))
        };
        let is_in_each = |path: &&str| {
            !around.has(path) && objects.iter().all(|inner| inner.is_item && inner.object.has(path))
        };
        let is_several = objects.len() > 1
            && match self.mapping.objects {
                Some(setting) => setting == Objects::Merged,
                None => paths.iter().any(is_in_each),
            };
        let is_guess = objects.len() > 1 && self.mapping.objects.is_none();
        let events = if is_several {
            objects.into_iter().map(|inner| (inner.breaks, joined(around.clone(), inner))).collect()
        } else {
            vec![(0, objects.into_iter().fold(around, joined))]
        };
        if is_guess {
            self.readings.push(if is_several { Reading::SeveralEvents } else { Reading::OneEvent });
        }
        Ok(events)
    }

    /// Removes from the text around several objects what grows with their number, since each event
    /// gets a copy: the unread text, and an array of events that the mapping does not read.
    fn shorten(&self, around: &mut Object, naming: &Naming<'_>) {
        let paths = self.mapping.paths();
        around.shorten_unread(&paths);
        if matches!(naming, Naming::Listed { .. }) || self.mapping.skips(around) {
            return;
        }
        let is_read = |key: &str| paths.iter().any(|path| is_within(path, key));
        let keys = around.outline().as_object().into_iter().flatten();
        let arrays = keys.filter(|(key, value)| value.is_array() && !is_read(key));
        for key in Vec::from_iter(arrays.map(|(key, _)| key.clone())) {
            around.set(&key, Json::Array(Vec::new()));
        }
    }

    /// The events of objects that name themselves.
    fn prefixed(&self, around: &Object, objects: Vec<InnerObject>) -> Vec<(usize, Object)> {
        // Loggers put a context beside the object of an event. Its keys do not go to the event.
        let mut context = Object::default();
        for inner in objects.iter().filter(|inner| objects.len() > 1 && !inner.is_item) {
            if matches!(self.naming(&inner.object), Naming::Nameless) {
                context.leave_unread(&inner.object.outline().to_string());
            }
        }
        if !context.unread().is_empty() {
            context.shorten_unread(&self.mapping.paths());
        }
        let winner = |key: &str| {
            let is_heading = self.mapping.heading().iter().any(|path| is_within(path, key));
            if is_heading { Winner::Second } else { self.winner(key) }
        };
        let event = |inner: InnerObject| {
            let mut event = around.clone().merged(inner.object, winner);
            event.leave_unread(context.unread());
            (inner.breaks, event)
        };
        objects.into_iter().map(event).collect()
    }

    /// The winner if the text around an object and that object differ in a key.
    fn winner(&self, key: &str) -> Winner {
        match self.mapping.objects {
            // A container runtime or syslog adds a later time of its own.
            _ if key == "time" || self.mapping.is_time(key) => Winner::Second,
            Some(Objects::Merged) => Winner::Second,
            Some(Objects::Nested) => Winner::First,
            None => Winner::Neither,
        }
    }

    /// Removes the objects that are only the values of their pairs. Unless the mapping decides,
    /// these are all that do not give the name of the line or a missing key that it compares.
    fn without_values(
        &mut self,
        mut objects: Vec<InnerObject>,
        around: &Object,
        naming: &Naming<'_>,
    ) -> Vec<InnerObject> {
        match self.mapping.objects {
            _ if objects.iter().all(|inner| inner.key.is_none()) => return objects,
            Some(Objects::Merged) => return objects,
            Some(Objects::Nested) => {
                objects.retain(|inner| inner.key.is_none());
                return objects;
            }
            None => {}
        }
        let read = if self.path.is_empty() { self.mapping.paths() } else { Vec::new() };
        let is_read = |key: &str| read.iter().chain([&self.path]).any(|path| is_within(path, key));
        let gives_name = |inner: &InnerObject| {
            let both = around.clone().merged(inner.object.clone(), |_| Winner::Second);
            match self.naming(&both) {
                Naming::Listed { .. } => true,
                Naming::Unlisted => matches!(naming, Naming::Nameless),
                Naming::Nameless => false,
            }
        };
        let is_named = objects.iter().any(|inner| inner.key.is_none() && gives_name(inner));
        let mut readings = Vec::new();
        let is_given = |path: &str, at: usize| {
            let mut earlier = objects.iter().take(at).filter(|inner| inner.key.is_none());
            around.has(path) || earlier.any(|inner| inner.object.has(path))
        };
        let is_hidden = |path: &str, except: &str| {
            let keyless = objects.iter().filter(|inner| inner.key.is_none());
            keyless.map(|inner| &inner.object).chain([around]).any(|it| it.hides(path, except))
        };
        let is_kept = |(at, inner): (usize, &InnerObject)| {
            let Some(key) = &inner.key else { return true };
            let is_merged = match naming {
                Naming::Listed { .. } if is_read(key) => false,
                Naming::Listed { paths, state } => paths.iter().chain(state).any(|path| {
                    inner.object.has(path) && !is_given(path, at) && !is_hidden(path, key)
                }),
                Naming::Unlisted | Naming::Nameless => !is_named && gives_name(inner),
            };
            let paths = read.iter().filter(|path| inner.object.has(path));
            let paths: Vec<String> = paths.map(|path| (*path).to_owned()).collect();
            // In evc's own form, the fields of `value` may be named like the keys of a line.
            let is_value = self.mapping.is_native() && is_read(key);
            if is_merged {
                readings.push(Reading::Merged(key.clone()));
            } else if !paths.is_empty() && !is_value {
                readings.push(Reading::Nested { key: key.clone(), paths });
            }
            is_merged
        };
        let kept: Vec<bool> = objects.iter().enumerate().map(is_kept).collect();
        self.readings.extend(readings);
        objects.into_iter().zip(kept).filter_map(|(it, is_kept)| is_kept.then_some(it)).collect()
    }

    fn naming(&self, object: &Object) -> Naming<'a> {
        if self.path.is_empty() {
            return self.mapping.naming(self.model, object);
        }
        let mut keys = object.outline().as_object().into_iter().flatten();
        if keys.any(|(key, _)| is_within(self.path, key)) {
            Naming::Listed { paths: self.mapping.heading(), state: Vec::new() }
        } else {
            Naming::Nameless
        }
    }
}
