//! Finds where a key occurs inside a JSON value, at any depth, as a field or within a string.

use serde_json::Value as Json;

use crate::json::value_at_path;
use crate::text;

/// An occurrence of a key inside a JSON value.
pub struct Place {
    /// The path of the field, or of the string that contains the key.
    pub path: String,
    /// Whether the key occurs within a string, such as a URL, rather than as a field.
    pub is_text: bool,
}

/// Returns the fields of `json`, at any depth, whose paths end with `path`, and the strings that
/// contain the last key of `path`.
pub fn find_key_occurrences(json: &Json, path: &str) -> Vec<Place> {
    let mut found = Vec::new();
    match json {
        _ if is_index(last_key(path)) => {}
        Json::String(text) if text::has_key(text, last_key(path)) => {
            found.push(Place { path: String::new(), is_text: true });
        }
        Json::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                found.extend(
                    find_key_occurrences(item, path)
                        .into_iter()
                        .map(|it| it.with_path_prefix(&index.to_string())),
                );
            }
        }
        Json::Object(members) => {
            found.extend(
                value_at_path(json, path).map(|_| Place { path: path.into(), is_text: false }),
            );
            for (name, value) in members {
                // Go's `slog` writes the key of a group as `state.sum`.
                if name.strip_suffix(path).is_some_and(|group| group.ends_with('.')) {
                    found.push(Place { path: name.clone(), is_text: false });
                }
                found.extend(
                    find_key_occurrences(value, path)
                        .into_iter()
                        .map(|place| place.with_path_prefix(name)),
                );
            }
        }
        _ => {}
    }
    found
}

impl Place {
    /// Returns this occurrence with `outer` and a dot prepended to its path.
    pub fn with_path_prefix(self, outer: &str) -> Self {
        let dot = if self.path.is_empty() { "" } else { "." };
        Self { path: [outer, dot, &self.path].concat(), ..self }
    }
}

/// Returns whether `key` is an array index or the wildcard `*`.
pub fn is_index(key: &str) -> bool {
    key == "*" || key.parse::<usize>().is_ok()
}

/// Returns the last segment of `path` that is not an array index. For example, `log.0.term` gives
/// `term`, and `log.*` gives `log`.
pub fn last_key(path: &str) -> &str {
    path.rsplit('.').find(|key| !is_index(key)).unwrap_or(path)
}
