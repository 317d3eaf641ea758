//! Groups the parts of a log line into events. Each event becomes one object with the keys that
//! belong to it.
//!
//! There are two cases. Either the key-value pairs and the capture groups contain the name of the
//! line, and its objects supply further keys. Or each object is an event, and the text around it is
//! a prefix that a logger has added.

use serde_json::Value as Json;

use crate::guess::Reading;
use crate::mapping::{Mapping, Naming, Objects};
use crate::model::Model;
use crate::object::{Object, Winner, is_within};
use crate::parts::{InnerObject, Parts};
use crate::text::Unreadable;

/// The context for grouping the parts of a log line into events.
pub struct Grouping<'a> {
    pub model: &'a Model,
    pub mapping: &'a Mapping,
    /// The path from an event to its payload.
    pub path: &'a str,
    /// The guesses made so far about how to interpret the line.
    pub readings: &'a mut Vec<Reading>,
}

impl<'a> Grouping<'a> {
    /// Groups the `parts` of a log line into events. Returns each event with the number of line
    /// breaks before it.
    ///
    /// # Errors
    /// If the line has a malformed object, and no name outside it.
    pub fn group_into_events(&mut self, parts: Parts) -> Result<Vec<(usize, Object)>, Unreadable> {
        let Parts { mut around, objects, flaw, is_described, .. } = parts;
        let naming = if around.is_empty() { Naming::Nameless } else { self.look_up_name(&around) };
        match (flaw, &naming) {
            (None, _) | (_, Naming::Listed { .. }) => {}
            (_, Naming::Unlisted) if is_described => {}
            (Some(flaw), _) => return Err(flaw),
        }
        if objects.len() > 1 {
            self.shrink_shared_text(&mut around, &naming);
        }
        let objects = self.drop_value_objects(objects, &around, &naming);
        if let Naming::Listed { paths, state } = &naming
            && self.mapping.objects != Some(Objects::Nested)
        {
            let is_given = |path: &str| objects.iter().any(|inner| inner.object.has_path(path));
            let missing = paths.iter().chain(state).filter(|path| !is_given(path));
            for path in missing {
                around.mark_unknown_if_nested(path);
            }
        }
        if objects.is_empty() {
            return Ok(Vec::from_iter((is_described || !around.is_empty()).then_some((0, around))));
        }
        let Naming::Listed { paths, .. } = naming else {
            return Ok(self.events_with_prefix(&around, objects));
        };
        let joined = |around: Object, inner: InnerObject| {
            around.merged_with(inner.object, |key| self.conflict_winner(key))
        };
        let is_in_each = |path: &&str| {
            !around.has_path(path)
                && objects.iter().all(|inner| inner.is_item && inner.object.has_path(path))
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

    /// Shrinks `around`, the text around several objects, because each event gets a copy of it.
    /// Removes the parts that grow with the number of objects: the unparsed text, and arrays of
    /// events that the mapping does not read.
    fn shrink_shared_text(&self, around: &mut Object, naming: &Naming<'_>) {
        let paths = self.mapping.all_paths();
        around.shorten_unread(&paths);
        if matches!(naming, Naming::Listed { .. }) || self.mapping.skips(around) {
            return;
        }
        let is_read = |key: &str| paths.iter().any(|path| is_within(path, key));
        let keys = around.unchecked_json().as_object().into_iter().flatten();
        let arrays = keys.filter(|(key, value)| value.is_array() && !is_read(key));
        for key in Vec::from_iter(arrays.map(|(key, _)| key.clone())) {
            around.set(&key, Json::Array(Vec::new()));
        }
    }

    /// Turns each of `objects` into an event that also has the keys of `around`. This handles lines
    /// in which the objects, not the text around them, contain the event names.
    fn events_with_prefix(
        &self,
        around: &Object,
        objects: Vec<InnerObject>,
    ) -> Vec<(usize, Object)> {
        // Loggers write a context object next to the object of an event. The keys of the context
        // are not added to the event.
        let mut context = Object::default();
        for inner in objects.iter().filter(|inner| objects.len() > 1 && !inner.is_item) {
            if matches!(self.look_up_name(&inner.object), Naming::Nameless) {
                context.add_unread_text(&inner.object.unchecked_json().to_string());
            }
        }
        if !context.unread().is_empty() {
            context.shorten_unread(&self.mapping.all_paths());
        }
        let winner = |key: &str| {
            let is_heading =
                self.mapping.name_node_and_time_paths().iter().any(|path| is_within(path, key));
            if is_heading { Winner::Second } else { self.conflict_winner(key) }
        };
        let event = |inner: InnerObject| {
            let mut event = around.clone().merged_with(inner.object, winner);
            event.add_unread_text(context.unread());
            (inner.breaks, event)
        };
        objects.into_iter().map(event).collect()
    }

    /// Returns which value wins if `key` has one value in the text around an object (`First`) and
    /// another in the object (`Second`).
    fn conflict_winner(&self, key: &str) -> Winner {
        match self.mapping.objects {
            // A container runtime or syslog adds a later time of its own.
            _ if key == "time" || self.mapping.is_time_key(key) => Winner::Second,
            Some(Objects::Merged) => Winner::Second,
            Some(Objects::Nested) => Winner::First,
            None => Winner::Neither,
        }
    }

    /// Returns `objects` without those that are merely the value of a `key=value` pair. Unless the
    /// mapping sets `objects`, such an object is kept only if it supplies the name of the line, or
    /// a key that the mapping compares and that is otherwise missing.
    fn drop_value_objects(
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
        let read = if self.path.is_empty() { self.mapping.all_paths() } else { Vec::new() };
        let is_read = |key: &str| read.iter().chain([&self.path]).any(|path| is_within(path, key));
        let gives_name = |inner: &InnerObject| {
            let both = around.clone().merged_with(inner.object.clone(), |_| Winner::Second);
            match self.look_up_name(&both) {
                Naming::Listed { .. } => true,
                Naming::Unlisted => matches!(naming, Naming::Nameless),
                Naming::Nameless => false,
            }
        };
        let is_named = objects.iter().any(|inner| inner.key.is_none() && gives_name(inner));
        let mut readings = Vec::new();
        let is_given = |path: &str, at: usize| {
            let mut earlier = objects.iter().take(at).filter(|inner| inner.key.is_none());
            around.has_path(path) || earlier.any(|inner| inner.object.has_path(path))
        };
        let is_hidden = |path: &str, except: &str| {
            let keyless = objects.iter().filter(|inner| inner.key.is_none());
            keyless
                .map(|inner| &inner.object)
                .chain([around])
                .any(|it| it.has_hidden_key(path, except))
        };
        let is_kept = |(at, inner): (usize, &InnerObject)| {
            let Some(key) = &inner.key else { return true };
            let is_merged = match naming {
                Naming::Listed { .. } if is_read(key) => false,
                Naming::Listed { paths, state } => paths.iter().chain(state).any(|path| {
                    inner.object.has_path(path) && !is_given(path, at) && !is_hidden(path, key)
                }),
                Naming::Unlisted | Naming::Nameless => !is_named && gives_name(inner),
            };
            let paths = read.iter().filter(|path| inner.object.has_path(path));
            let paths: Vec<String> = paths.map(|path| (*path).to_owned()).collect();
            // In evc's native log format, the fields of `value` may have the same names as the keys
            // of a line.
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

    /// Returns whether `object` has a name that the mapping lists. If there is a payload path, any
    /// object that has the start of that path counts as listed.
    fn look_up_name(&self, object: &Object) -> Naming<'a> {
        if self.path.is_empty() {
            return self.mapping.look_up_name(self.model, object);
        }
        let mut keys = object.unchecked_json().as_object().into_iter().flatten();
        if keys.any(|(key, _)| is_within(self.path, key)) {
            Naming::Listed { paths: self.mapping.name_node_and_time_paths(), state: Vec::new() }
        } else {
            Naming::Nameless
        }
    }
}
