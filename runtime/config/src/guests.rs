//! Guests: external locations that a configuration admits by a pattern, without an address.

/// The character at the end of a pattern that matches any suffix of a name.
pub const WILDCARD: char = '*';

/// Returns the first of the `patterns` that matches `name`.
pub fn matching_pattern<'p>(patterns: &'p [String], name: &str) -> Option<&'p str> {
    let matches = |pattern: &&str| match pattern.strip_suffix(WILDCARD) {
        Some(start) => name.starts_with(start) && !name.is_empty(),
        None => name == *pattern,
    };
    patterns.iter().map(String::as_str).find(matches)
}
