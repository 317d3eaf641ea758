//! Writes strings as YAML scalars.

/// Returns whether `c` must be escaped, because YAML would read it as a line break or reject it.
fn needs_escape(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// Returns `text` as a double-quoted scalar, which is also a valid JSON string. Without quotes, a
/// name such as `no` would be a boolean.
pub(super) fn quoted_scalar(text: &str) -> String {
    let json = serde_json::Value::from(text).to_string();
    let escaped =
        |c: char| if needs_escape(c) { format!("\\u{:04x}", u32::from(c)) } else { c.to_string() };
    json.chars().map(escaped).collect()
}

/// Formats the file content `text` as the value of a key, with a final line break. Uses a literal
/// block with `indentation`, which people can edit, if that preserves every character, and
/// otherwise a quoted string.
pub(super) fn multiline_scalar(text: &str, indentation: &str) -> String {
    let is_plain = |line: &str| !line.contains(needs_escape) && !line.ends_with(' ');
    if text.starts_with([' ', '\n']) || !text.split('\n').all(is_plain) {
        return quoted_scalar(text) + "\n";
    }
    let indented = |line: &str| match line {
        "" => "\n".to_owned(),
        line => format!("{indentation}{line}\n"),
    };
    format!("|\n{}", text.lines().map(indented).collect::<String>())
}
