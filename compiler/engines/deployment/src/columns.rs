//! Measures and shortens text.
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

/// The text, or its beginning and end with an ellipsis in between if it is wider than
/// `columns_max`.
pub fn shortened(text: &str, columns_max: usize) -> String {
    if columns(text) <= columns_max {
        return text.to_owned();
    }
    let room = columns_max.saturating_sub(1);
    let tail_columns = room / 3;
    let mut head = fitting(text.chars(), room - tail_columns);
    let mut tail = fitting(text.chars().rev(), tail_columns);
    // Avoids a double ellipsis if the text was shortened before.
    for part in [&mut head, &mut tail] {
        part.pop_if(|last| *last == '…');
    }
    head.into_iter().chain(['…']).chain(tail.into_iter().rev()).collect()
}

/// The longest prefix that is at most `columns_max` wide.
fn fitting(chars: impl Iterator<Item = char>, columns_max: usize) -> Vec<char> {
    let mut taken = 0;
    let mut fits = |c: &char| {
        taken += char_columns(*c);
        taken <= columns_max
    };
    chars.take_while(|c| fits(c)).collect()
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
