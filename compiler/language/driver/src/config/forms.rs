//! Translates the syntax that configurations have and evml does not: `LOC(name)` and `DEQ(type)`.
//!
//! `LOC(name)` is a location even if a parameter or variable has the same name, so it is replaced
//! by a unique name. `DEQ(type)` is the equality of the type.

use std::ops::Range;

use evc_base::FileId;
use evc_config::Text;
use evc_runtime::text::LocForm;
use smol_str::SmolStr;

use super::rewritten::Rewritten;

/// Returns the evml identifier that replaces `LOC(location)`, for example `LOC'n1''` for `n1`.
/// Different locations get different identifiers, whatever characters their names contain.
pub(super) fn mangled_location_name(location: &str) -> SmolStr {
    let letter = |c: char| match c {
        '_' | '-' => c.to_string(),
        _ if c.is_ascii_alphanumeric() => c.to_string(),
        _ => format!("'{:x}-", u32::from(c)),
    };
    let letters: String = location.chars().map(letter).collect();
    format!("LOC'{letters}''").into()
}

/// Replaces each [`mangled_location_name`] identifier in the diagnostic text `words` by the
/// `LOC(name)` that the user wrote.
pub(super) fn restore_loc_syntax(words: &str, locations: &[(SmolStr, Range<usize>)]) -> String {
    locations.iter().fold(words.to_owned(), |words, (name, _)| {
        words.replace(mangled_location_name(name).as_str(), &format!("LOC({name})"))
    })
}

/// An expression of a configuration, translated to evml.
#[derive(Debug)]
pub(super) struct Expression {
    /// The expression for the compiler, with both `LOC` and `DEQ` translated.
    pub(super) read: Text,
    /// The expression for a node, which understands `LOC(name)` itself, so only `DEQ` is
    /// translated.
    pub(super) run: Text,
    /// The name in each `LOC(name)`, with its byte range in the original text.
    pub(super) locations: Vec<(SmolStr, Range<usize>)>,
}

impl Expression {
    /// Translates each `LOC(name)` and `DEQ(type)` in `text`. For the compiler, `DEQ(Int)` becomes
    /// `((op =) : (Int) Deq)`; for a node, it becomes `(op =)`.
    pub(super) fn new(file: FileId, text: &Text) -> Self {
        let whole = text.as_str();
        let mut read = Rewritten::new(text);
        let mut run = Rewritten::new(text);
        let mut locations = Vec::new();
        let mut copied = 0;
        let mut words = tokens_from(file, whole, 0);
        let mut next = 0;
        while let Some(&(start, word)) = words.get(next) {
            let rest = whole.get(start..).unwrap_or("");
            if word == "LOC"
                && let Some(form) = LocForm::at_start(rest)
            {
                let end = start + form.end;
                read.append_original(copied, start);
                read.append_generated(&mangled_location_name(&form.name), start);
                run.append_original(copied, end);
                locations.push((form.name.into(), start + form.at.start..start + form.at.end));
                copied = end;
                next += 4;
                // A location may have any name, which need not be a single evml token.
                if words.get(next - 1).is_none_or(|(last, word)| last + word.len() != end) {
                    (words, next) = (self::tokens_from(file, whole, end), 0);
                }
            } else if let Some(inside) = match_deq_form(words.get(next..).unwrap_or(&[])) {
                let inside = next + inside.start..next + inside.end;
                let (from, to) = token_byte_range(&words, &inside);
                let last = words.get(inside.end).map_or(to, |(at, word)| at + word.len());
                read.append_original(copied, start);
                run.append_original(copied, start);
                read.append_generated("((op =)", start);
                read.append_generated(" : (", last);
                read.append_original(from, to);
                read.append_generated(") Deq)", last);
                run.append_generated("(op =)", start);
                copied = last;
                next = inside.end + 1;
            } else {
                next += 1;
            }
        }
        read.append_original(copied, whole.len());
        run.append_original(copied, whole.len());
        Self { read: read.finish(), run: run.finish(), locations }
    }
}

/// Returns the evml tokens of `text` from the byte offset `from` on, each with its offset.
pub(super) fn tokens_from(file: FileId, text: &str, from: usize) -> Vec<(usize, &str)> {
    let rest = text.get(from..).unwrap_or("");
    let (tokens, _) = evc_syntax::classify_tokens(file, rest);
    let word = |span: &evc_base::Span| {
        let start = span.start as usize;
        let end = span.end as usize;
        Some((from + start, rest.get(start..end)?))
    };
    tokens.iter().filter_map(|(span, _)| word(span)).collect()
}

/// If `words` begin with `DEQ(type)`, returns the indices of the tokens inside the parentheses.
fn match_deq_form(words: &[(usize, &str)]) -> Option<Range<usize>> {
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

/// Returns the start and end byte offsets of the tokens with the indices `range`.
fn token_byte_range(words: &[(usize, &str)], range: &Range<usize>) -> (usize, usize) {
    let words = words.get(range.clone()).unwrap_or(&[]);
    let start = words.first().map_or(0, |(at, _)| *at);
    let end = words.last().map_or(start, |(at, word)| at + word.len());
    (start, end)
}
