//! Paths with a `*`, which stands for each item of an array, as in `changes.*.id`.

use serde_json::Value as Json;

use crate::json::value_at_path;

/// Returns the prefixes of `path` that are followed by a `*`, shortest first. For example,
/// `a.*.b.*` gives `a` and `a.*.b`.
pub fn wildcard_arrays(path: &str) -> impl Iterator<Item = &str> {
    let is_key = |at: &usize| matches!(path[at + 2..].chars().next(), None | Some('.'));
    path.match_indices(".*").map(|(at, _)| at).filter(is_key).map(|at| &path[..at])
}

/// One item of an array.
pub struct Item {
    /// The path of the array, which has no `*`.
    pub array: String,
    pub index: usize,
}

impl Item {
    /// Replaces the first `*` of `path` with this item's index, if that `*` follows this item's
    /// array. For item 2 of `changes`, `changes.*.id` becomes `changes.2.id`.
    pub fn substitute_index(&self, path: &str) -> String {
        let Self { array, index } = self;
        if wildcard_arrays(path).next() == Some(array) {
            path.replacen(&format!("{array}.*"), &format!("{array}.{index}"), 1)
        } else {
            path.to_owned()
        }
    }
}

/// Returns all paths that result from replacing each `*` in `path` with the indices of the
/// corresponding array in `json`.
pub fn expand_wildcards(json: &Json, path: &str) -> Vec<String> {
    let Some(array) = wildcard_arrays(path).next() else { return vec![path.to_owned()] };
    let length = value_at_path(json, array).and_then(Json::as_array).map_or(0, Vec::len);
    let items = (0..length).map(|index| Item { array: array.to_owned(), index });
    items.flat_map(|item| expand_wildcards(json, &item.substitute_index(path))).collect()
}
