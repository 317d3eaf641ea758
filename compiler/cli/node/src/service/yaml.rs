//! Scalars of YAML.

/// Whether YAML reads a character as a line break, or refuses it, unless it is escaped.
fn is_special(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// A text between double quotes, which is also a string of JSON. Without quotes, a name such as
/// `no` would be a boolean.
pub(super) fn quoted(text: &str) -> String {
    let json = serde_json::Value::from(text).to_string();
    let escaped = |c: char| match is_special(c) {
        true => format!("\\u{:04x}", u32::from(c)),
        false => c.to_string(),
    };
    json.chars().map(escaped).collect()
}

/// The lines of a file as the value of a key, with a final line break. They form a block, which
/// people can edit, if that keeps every character.
pub(super) fn lines(text: &str, indentation: &str) -> String {
    let is_plain = |line: &str| !line.contains(is_special) && !line.ends_with(' ');
    if text.starts_with([' ', '\n']) || !text.split('\n').all(is_plain) {
        return quoted(text) + "\n";
    }
    let indented = |line: &str| match line {
        "" => "\n".to_owned(),
        line => format!("{indentation}{line}\n"),
    };
    format!("|\n{}", text.lines().map(indented).collect::<String>())
}
