//! Guests: external locations that a configuration admits by a pattern, without an address.

/// The sign at the end of a pattern that stands for any rest of a name.
pub const WILDCARD: char = '*';

/// The first of the patterns that a name matches.
pub fn pattern_of<'p>(patterns: &'p [String], name: &str) -> Option<&'p str> {
    let matches = |pattern: &&str| match pattern.strip_suffix(WILDCARD) {
        Some(start) => name.starts_with(start) && !name.is_empty(),
        None => name == *pattern,
    };
    patterns.iter().map(String::as_str).find(matches)
}
