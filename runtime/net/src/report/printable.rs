//! Escapes untrusted text for a terminal or a log.
//!
//! The name of a location may contain any character, and so may a string from a client.

/// Returns `text` as one line that cannot control a terminal. Line breaks, other control characters
/// and characters that change the text direction are escaped as in Rust.
pub fn printable(text: &str) -> String {
    let mut line = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}') {
            line.extend(c.escape_default());
        } else {
            line.push(c);
        }
    }
    line
}

/// Applies [`printable`] to each line of `text`, keeping the line feeds.
pub fn printable_lines(text: &str) -> String {
    text.split('\n').map(printable).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::{printable, printable_lines};

    #[test]
    fn only_characters_that_control_a_terminal_are_escaped() {
        let text = "a\n\r\t\u{1b}[2J\u{7f}\u{85}\u{9b}\u{2028}\u{202e}\u{2066}";
        let line = r"a\n\r\t\u{1b}[2J\u{7f}\u{85}\u{9b}\u{2028}\u{202e}\u{2066}";
        assert_eq!(printable(text), line);
        assert_eq!(printable_lines(text), line.replace(r"\n", "\n"));
        let ordinary = "Zürich \"2\" \\ 日本 👩\u{200d}💻";
        assert_eq!(printable(ordinary), ordinary);
    }
}
