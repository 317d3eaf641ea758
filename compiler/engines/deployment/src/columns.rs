//! Measures text, and breaks it into lines.
//!
//! The layout assumes a fixed-width font, so no font is needed to measure text.

use unicode_width::UnicodeWidthChar;

/// Replaces all characters that would break a line, a terminal or an XML parser.
pub fn printable(text: &str) -> String {
    let confuses = |c: char| match c {
        '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}'..='\u{ffff}' => true,
        _ => c.is_control(),
    };
    text.chars().map(|c| if confuses(c) { '\u{fffd}' } else { c }).collect()
}

/// Wraps `text` into lines, with `head` before the first line and `margin` before the others. A
/// line is wider than `columns_max` only if it has a single word.
pub fn wrap_lines(head: &str, margin: &str, text: &str, columns_max: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut words = text.split_whitespace();
    let mut line = format!("{head}{}", words.next().unwrap_or_default());
    for word in words {
        if columns(&line) + 1 + columns(word) > columns_max {
            lines.push(std::mem::replace(&mut line, margin.to_owned()));
        } else {
            line.push(' ');
        }
        line.push_str(word);
    }
    lines.push(line.trim_end().to_owned());
    lines
}

/// The width of a text in columns.
pub fn columns(text: &str) -> usize {
    text.chars().map(char_columns).sum()
}

/// The width of a character in columns: 2 for scripts with square characters and for emoji, 0 for
/// combining marks. A control character is printed as a replacement character.
pub fn char_columns(c: char) -> usize {
    c.width().unwrap_or(1)
}
