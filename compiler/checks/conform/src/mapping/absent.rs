//! Checks the keys that an entry of the mapping looks up in a line and does not find.
//!
//! An absent key matches any value. So the line must not contain the key anywhere else, unless the
//! mapping reads that occurrence for another purpose.

use super::fill::{Absent, Usage};
use super::{Mapping, Objects, Rule};
use crate::hiding::{Place, is_index, last_key};
use crate::object::{HOW_TO_EXTRACT, HOW_TO_IGNORE, Object, is_within};

/// A key of `[state]` that a line contains only as a field of a nested object, such as the `term`
/// of a replicated log entry. The field counts as an unrelated value if the key itself occurs in
/// the log, but only in lines with other names.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Namesake {
    /// The key of the line's entry in `[lines]`.
    entry: Vec<String>,
    /// The path that the mapping reads.
    pub path: String,
    /// The path of the nested field.
    pub member: String,
}

impl Mapping {
    /// Checks the keys that the latest lookups in `usage` did not find in `line`, whose entry in
    /// `[lines]` is `entry`. Returns the nested fields with the same names, for which only the
    /// whole log can show whether they are those keys.
    ///
    /// # Errors
    /// If the line has an absent key within a value.
    pub(super) fn check_absent_keys(
        &self,
        line: &Object,
        entry: &[String],
        usage: &mut Usage,
    ) -> Result<Vec<Namesake>, String> {
        let mut namesakes = Vec::new();
        if self.objects == Some(Objects::Nested) {
            return Ok(namesakes);
        }
        let rules = self.lines.get(entry).map_or(&[][..], Vec::as_slice);
        for Absent { written: path, indexed } in usage.end_lookups(entry) {
            let Some(place) = self.find_unread_occurrence(line, indexed) else { continue };
            if place.is_text {
                return Err(format!(
                    "this line has `{path}` only inside the value of `{}`; {HOW_TO_EXTRACT}; \
                     {HOW_TO_IGNORE}",
                    place.path
                ));
            }
            let namesake = Namesake { entry: entry.into(), path: path.into(), member: place.path };
            // A line without a statement can be listed only for the sake of its state.
            let is_stated = |rule: &Rule| self.rule_paths(rule).contains(&path);
            if rules.is_empty() || rules.iter().any(is_stated) {
                return Err(namesake.error_message());
            }
            namesakes.push(namesake);
        }
        Ok(namesakes)
    }

    /// Returns a nested occurrence of the absent key `path` in `line` that the mapping does not
    /// read. Occurrences within strings have priority.
    fn find_unread_occurrence(&self, line: &Object, path: &str) -> Option<Place> {
        let places = line.nested_occurrences(path);
        if places.is_empty() {
            return None;
        }
        let mut read = self.all_paths();
        read.retain(|other| !is_within(path, other));
        let is_read = |place: &Place| {
            let is_key = |it: &str| is_within(it, &place.path) && last_key(it) == last_key(path);
            read.iter().any(|other| is_within(&place.path, other) || is_key(other))
        };
        places.into_iter().filter(|place| !is_read(place)).min_by_key(|place| !place.is_text)
    }
}

impl Namesake {
    /// Returns whether the lines so far show that the nested field is unrelated to the key: some
    /// line has the key itself, but no line of this entry has it.
    pub fn is_unrelated_value(&self, usage: &Usage) -> bool {
        !usage.is_never_found(&self.path) && !usage.is_found_for(&self.entry, &self.path)
    }

    /// Returns the error message for a nested field that may be the absent key, with a suggested
    /// fix.
    pub fn error_message(&self) -> String {
        let Self { path, member, .. } = self;
        let keys = member.split('.').map(|key| if is_index(key) { "*" } else { key });
        let each = Vec::from_iter(keys).join(".");
        if each == *member {
            return format!(
                "this line has `{member}` but no `{path}`; to read `{member}` instead, write \
                 `${member}` in the mapping; {HOW_TO_IGNORE}"
            );
        }
        format!(
            "this line has `{member}` where the mapping expects `{path}`; in the mapping, write \
             `[${each}]` to read all items, or `${member}` to read this item; {HOW_TO_IGNORE}"
        )
    }
}
