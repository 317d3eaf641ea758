//! The contents of strings, tokens and token lists: where they end and what their escapes mean
//! (`types.md` of the manual).
//!
//! The lexer needs the end of a literal and its invalid escapes, the parser its value. Both use the
//! same function [`read_char_or_escape`], so they cannot disagree.

use smol_str::SmolStr;

/// Where a literal ends.
pub(crate) struct Scanned {
    /// The number of bytes before the closing delimiter, or before the end of an unclosed literal.
    pub(crate) length: usize,
    /// Whether the closing delimiter follows.
    pub(crate) closed: bool,
    /// The byte ranges of invalid escapes.
    pub(crate) bad_escapes: Vec<(usize, usize)>,
}

/// A character of a literal, or an escape.
enum Step {
    /// A character.
    Char(char),
    /// A line gap, which adds nothing to the value.
    Gap,
    /// An invalid escape.
    Bad,
}

/// Reads the first character or escape of the non-empty `text`, and returns it with its length in
/// bytes.
fn read_char_or_escape(text: &str) -> (usize, Step) {
    let mut chars = text.chars();
    let Some(first) = chars.next() else { return (0, Step::Gap) };
    if first != '\\' {
        return (first.len_utf8(), Step::Char(first));
    }
    let Some(letter) = chars.next() else { return (1, Step::Bad) };
    let simple = match letter {
        'a' => '\u{7}',
        'b' => '\u{8}',
        't' => '\t',
        'n' => '\n',
        'v' => '\u{b}',
        'f' => '\u{c}',
        'r' => '\r',
        '\\' | '"' | '`' => letter,
        'u' => return read_numeric_escape(text, 2, 4, 16),
        '0'..='9' => return read_numeric_escape(text, 1, 3, 10),
        ' ' | '\t' | '\r' | '\n' => return read_line_gap(text),
        _ => return (1 + letter.len_utf8(), Step::Bad),
    };
    (2, Step::Char(simple))
}

/// Reads the escape `\ddd` or `\uXXXX`, which has `count` digits in base `radix` after the first
/// `skip` bytes.
fn read_numeric_escape(text: &str, skip: usize, count: usize, radix: u32) -> (usize, Step) {
    let digits = text.get(skip..skip + count).unwrap_or("");
    let proper = digits.len() == count && digits.chars().all(|c| c.is_digit(radix));
    match u32::from_str_radix(digits, radix).ok().and_then(char::from_u32) {
        Some(c) if proper => (skip + count, Step::Char(c)),
        _ => (2, Step::Bad),
    }
}

/// Reads a line gap, which is white space between two backslashes.
fn read_line_gap(text: &str) -> (usize, Step) {
    let inside = text.get(1..).unwrap_or("");
    let rest = inside.trim_start_matches([' ', '\t', '\r', '\n']);
    if rest.starts_with('\\') {
        (1 + inside.len() - rest.len() + 1, Step::Gap)
    } else {
        (1, Step::Bad)
    }
}

/// Finds the delimiter `close` in `text`, which follows an opening delimiter. An unclosed literal
/// ends with its line. If `lines` is set, a literal may span several lines but then cannot contain
/// `;;`, so that a stray delimiter does not swallow the following declarations.
pub(crate) fn scan_literal(text: &str, close: &str, lines: bool) -> Scanned {
    let mut found = Scanned { length: 0, closed: false, bad_escapes: Vec::new() };
    let mut at = 0;
    while let Some(rest) = text.get(at..).filter(|rest| !rest.is_empty()) {
        if rest.starts_with(close) {
            // Searches for the end of the line only if a line was passed, because lines can be
            // long.
            let inside = text.get(..at).unwrap_or("");
            if inside.contains('\n') && inside.contains(";;") && at > first_line_length(text) {
                break;
            }
            found.length = at;
            found.closed = true;
            return found;
        }
        if rest.starts_with('\n') && !lines {
            break;
        }
        let (length, step) = read_char_or_escape(rest);
        if matches!(step, Step::Bad) {
            found.bad_escapes.push((at, at + length));
        }
        at += length;
    }
    let line_end = first_line_length(text);
    found.length = at.min(line_end);
    found.bad_escapes.retain(|(_, end)| *end <= line_end);
    found
}

/// Returns the length of the first line without a final `;;`, so that an unclosed literal does not
/// also cause an error about a missing `;;`.
fn first_line_length(text: &str) -> usize {
    let line = text.lines().next().unwrap_or("").trim_end();
    line.strip_suffix(";;").unwrap_or(line).len()
}

/// Returns the content `text` of a literal with its escapes resolved. An invalid escape, which the
/// lexer has reported, becomes a backslash.
pub(crate) fn value(text: &str) -> SmolStr {
    decoded_chars(text).map(|(_, c)| c).collect::<String>().into()
}

/// Splits the content `text` of a token list at unescaped white space, and resolves the escapes.
pub(crate) fn words(text: &str) -> Vec<SmolStr> {
    let mut words: Vec<String> = vec![String::new()];
    for (escaped, c) in decoded_chars(text) {
        if c.is_whitespace() && !escaped {
            words.push(String::new());
        } else if let Some(last) = words.last_mut() {
            last.push(c);
        }
    }
    words.into_iter().filter(|word| !word.is_empty()).map(SmolStr::from).collect()
}

/// Returns the characters of a literal's value, each with whether it was written as an escape.
fn decoded_chars(text: &str) -> impl Iterator<Item = (bool, char)> + '_ {
    let mut at = 0;
    std::iter::from_fn(move || {
        loop {
            let rest = text.get(at..).filter(|rest| !rest.is_empty())?;
            let (length, step) = read_char_or_escape(rest);
            at += length;
            match step {
                Step::Char(c) => return Some((length > c.len_utf8(), c)),
                Step::Gap => {}
                Step::Bad => return Some((true, '\\')),
            }
        }
    })
}
