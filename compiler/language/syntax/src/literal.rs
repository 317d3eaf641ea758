//! The contents of strings, tokens and token lists: where they end and what their escapes mean
//! (`types.md` of the manual).
//!
//! The lexer needs the end of a literal and its invalid escapes, the parser its value. Both use the
//! same function [`step`], so they cannot disagree.

use smol_str::SmolStr;

/// Where a literal ends.
pub(crate) struct Scanned {
    /// Bytes before the closing delimiter, or before the place where an unclosed literal ends.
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

/// Reads the first character or escape of a non-empty text, and returns its length in bytes.
fn step(text: &str) -> (usize, Step) {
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
        'u' => return numeric(text, 2, 4, 16),
        '0'..='9' => return numeric(text, 1, 3, 10),
        ' ' | '\t' | '\r' | '\n' => return gap(text),
        _ => return (1 + letter.len_utf8(), Step::Bad),
    };
    (2, Step::Char(simple))
}

/// `\ddd` and `\uXXXX`: `count` digits after `skip` bytes.
fn numeric(text: &str, skip: usize, count: usize, radix: u32) -> (usize, Step) {
    let digits = text.get(skip..skip + count).unwrap_or("");
    let proper = digits.len() == count && digits.chars().all(|c| c.is_digit(radix));
    match u32::from_str_radix(digits, radix).ok().and_then(char::from_u32) {
        Some(c) if proper => (skip + count, Step::Char(c)),
        _ => (2, Step::Bad),
    }
}

/// A backslash, white space, a backslash.
fn gap(text: &str) -> (usize, Step) {
    let inside = text.get(1..).unwrap_or("");
    let rest = inside.trim_start_matches([' ', '\t', '\r', '\n']);
    if rest.starts_with('\\') {
        (1 + inside.len() - rest.len() + 1, Step::Gap)
    } else {
        (1, Step::Bad)
    }
}

/// Finds `close` in the text after an opening delimiter. An unclosed literal ends with its line. If
/// `lines` holds, a literal may span several lines, but then it cannot contain `;;`: a single stray
/// delimiter must not swallow all declarations up to the next literal.
pub(crate) fn scan(text: &str, close: &str, lines: bool) -> Scanned {
    let mut found = Scanned { length: 0, closed: false, bad_escapes: Vec::new() };
    let mut at = 0;
    while let Some(rest) = text.get(at..).filter(|rest| !rest.is_empty()) {
        if rest.starts_with(close) {
            // Searches for the end of the line only if a line was passed, because lines can be
            // long.
            let inside = text.get(..at).unwrap_or("");
            if inside.contains('\n') && inside.contains(";;") && at > line_end(text) {
                break;
            }
            found.length = at;
            found.closed = true;
            return found;
        }
        if rest.starts_with('\n') && !lines {
            break;
        }
        let (length, step) = step(rest);
        if matches!(step, Step::Bad) {
            found.bad_escapes.push((at, at + length));
        }
        at += length;
    }
    let line_end = line_end(text);
    found.length = at.min(line_end);
    found.bad_escapes.retain(|(_, end)| *end <= line_end);
    found
}

/// The end of the first line, without a final `;;`: an unclosed literal should not also cause an
/// error about a missing `;;`.
fn line_end(text: &str) -> usize {
    let line = text.lines().next().unwrap_or("").trim_end();
    line.strip_suffix(";;").unwrap_or(line).len()
}

/// The value of a literal. Invalid escapes, which the lexer has reported, are kept as written.
pub(crate) fn value(text: &str) -> SmolStr {
    steps(text).map(|(_, c)| c).collect::<String>().into()
}

/// The tokens of a token list, which are separated by unescaped white space.
pub(crate) fn words(text: &str) -> Vec<SmolStr> {
    let mut words: Vec<String> = vec![String::new()];
    for (escaped, c) in steps(text) {
        if c.is_whitespace() && !escaped {
            words.push(String::new());
        } else if let Some(last) = words.last_mut() {
            last.push(c);
        }
    }
    words.into_iter().filter(|word| !word.is_empty()).map(SmolStr::from).collect()
}

/// The characters of a literal's value, and whether each was written as an escape.
fn steps(text: &str) -> impl Iterator<Item = (bool, char)> + '_ {
    let mut at = 0;
    std::iter::from_fn(move || {
        loop {
            let rest = text.get(at..).filter(|rest| !rest.is_empty())?;
            let (length, step) = step(rest);
            at += length;
            match step {
                Step::Char(c) => return Some((length > c.len_utf8(), c)),
                Step::Gap => {}
                Step::Bad => return Some((true, '\\')),
            }
        }
    })
}
