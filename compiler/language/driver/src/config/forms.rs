//! The syntax that configurations have and evml does not: `LOC(name)` and `DEQ(type)`.
//!
//! `LOC(name)` is a location even if a parameter or variable has the same name, so it is replaced
//! by a unique name. `DEQ(type)` is the equality of the type.

use std::ops::Range;

use evc_base::FileId;
use evc_config::Text;
use evc_runtime::text::LocForm;
use smol_str::SmolStr;

use super::rewritten::Rewritten;

/// The name that replaces `LOC(name)`. It is unique, whatever the location is called.
pub(super) fn qualified(location: &str) -> SmolStr {
    let letter = |c: char| match c {
        '_' | '-' => c.to_string(),
        _ if c.is_ascii_alphanumeric() => c.to_string(),
        _ => format!("'{:x}-", u32::from(c)),
    };
    let letters: String = location.chars().map(letter).collect();
    format!("LOC'{letters}''").into()
}

/// Replaces [`qualified`] names in a message by what the user wrote.
pub(super) fn as_written(words: &str, locations: &[(SmolStr, Range<usize>)]) -> String {
    locations.iter().fold(words.to_owned(), |words, (name, _)| {
        words.replace(qualified(name).as_str(), &format!("LOC({name})"))
    })
}

/// An expression of a configuration, translated to evml.
#[derive(Debug)]
pub(super) struct Expression {
    /// The text for the compiler.
    pub(super) read: Text,
    /// The text for a node, which supports `LOC(name)`.
    pub(super) run: Text,
    /// The names in `LOC(name)`, with their places in the written text.
    pub(super) locations: Vec<(SmolStr, Range<usize>)>,
}

impl Expression {
    /// Translates `LOC` and `DEQ` in a text.
    pub(super) fn new(file: FileId, text: &Text) -> Self {
        let whole = text.as_str();
        let mut read = Rewritten::new(text);
        let mut run = Rewritten::new(text);
        let mut locations = Vec::new();
        let mut copied = 0;
        let mut words = words(file, whole, 0);
        let mut next = 0;
        while let Some(&(start, word)) = words.get(next) {
            let rest = whole.get(start..).unwrap_or("");
            if let Some(form) = LocForm::at_start(rest).filter(|_| word == "LOC") {
                let end = start + form.end;
                read.copy(copied, start);
                read.put(&qualified(&form.name), start);
                run.copy(copied, end);
                locations.push((form.name.into(), start + form.at.start..start + form.at.end));
                copied = end;
                next += 4;
                // A location may have any name, which need not be a single evml word.
                if words.get(next - 1).is_none_or(|(last, word)| last + word.len() != end) {
                    (words, next) = (self::words(file, whole, end), 0);
                }
            } else if let Some(inside) = decider(words.get(next..).unwrap_or(&[])) {
                let inside = next + inside.start..next + inside.end;
                let (from, to) = extent(&words, &inside);
                let last = words.get(inside.end).map_or(to, |(at, word)| at + word.len());
                read.copy(copied, start);
                run.copy(copied, start);
                read.put("((op =)", start);
                read.put(" : (", last);
                read.copy(from, to);
                read.put(") Deq)", last);
                run.put("(op =)", start);
                copied = last;
                next = inside.end + 1;
            } else {
                next += 1;
            }
        }
        read.copy(copied, whole.len());
        run.copy(copied, whole.len());
        Self { read: read.finish(), run: run.finish(), locations }
    }
}

/// The words of a text from an offset on, with their offsets.
pub(super) fn words(file: FileId, text: &str, from: usize) -> Vec<(usize, &str)> {
    let rest = text.get(from..).unwrap_or("");
    let (tokens, _) = evc_syntax::tokens(file, rest);
    let word = |span: &evc_base::Span| {
        let start = span.start as usize;
        let end = span.end as usize;
        Some((from + start, rest.get(start..end)?))
    };
    tokens.iter().filter_map(|(span, _)| word(span)).collect()
}

/// The indices of the words inside the parentheses of `DEQ(type)`, if the words begin with it.
fn decider(words: &[(usize, &str)]) -> Option<Range<usize>> {
    let word = |at: usize| words.get(at).map(|(_, word)| *word);
    if word(0) != Some("DEQ") || word(1) != Some("(") {
        return None;
    }
    let mut depth = 0_usize;
    for (at, (_, word)) in words.iter().enumerate().skip(1) {
        match *word {
            "(" => depth += 1,
            ")" => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return (at > 2).then_some(2..at);
        }
    }
    None
}

/// The byte range of some words.
fn extent(words: &[(usize, &str)], range: &Range<usize>) -> (usize, usize) {
    let words = words.get(range.clone()).unwrap_or(&[]);
    let start = words.first().map_or(0, |(at, _)| *at);
    let end = words.last().map_or(start, |(at, word)| at + word.len());
    (start, end)
}
