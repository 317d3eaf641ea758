//! Formatting as a list of small edits, so that the editor keeps its cursors and marks.

use std::ops::Range;

use evc_base::FileId;
use evc_syntax::Fields;

/// The replacement of a byte range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The range.
    pub place: Range<usize>,
    /// The new text.
    pub text: String,
}

/// Returns the edits that format `text`. There are none if it has errors, because its structure is
/// then uncertain.
pub fn format_document(text: &str, included: &Fields) -> Vec<Change> {
    match evc_syntax::format_including(included, FileId(0), text) {
        Ok(formatted) => diff_whitespace(text, &formatted),
        Err(_) => Vec::new(),
    }
}

/// Returns the edits that format the declarations that `range` touches. Lines between the
/// declarations are unchanged.
pub fn format_range(text: &str, included: &Fields, range: Range<usize>) -> Vec<Change> {
    let (program, _) = evc_syntax::parse_including(included, FileId(0), text);
    let touched = program.parts().map(|part| part.span());
    let touched = touched
        .map(|span| span.start as usize..span.end as usize)
        .filter(|place| place.start <= range.end && range.start <= place.end);
    let touched: Vec<_> = touched.collect();
    let mut found = format_document(text, included);
    found.retain(|change| {
        let inside = |place: &Range<usize>| {
            place.start <= change.place.start && change.place.end <= place.end
        };
        touched.iter().any(inside)
    });
    found
}

/// If `;;` directly precedes `offset`, returns the edits that format the declaration that it ends.
pub fn format_ended_declaration(text: &str, included: &Fields, offset: usize) -> Vec<Change> {
    let before = text.get(..offset).unwrap_or("");
    match before.strip_suffix(";;") {
        Some(rest) => {
            let end = rest.trim_end().len();
            format_range(text, included, end..end)
        }
        None => Vec::new(),
    }
}

/// Returns the edits that turn `old` into `new`. If they differ only in white space, as they do
/// after formatting, only white space is changed. Otherwise everything between the first and the
/// last difference is replaced.
fn diff_whitespace(old: &str, new: &str) -> Vec<Change> {
    let mut found = Vec::new();
    let mut olds = visible_char_ranges(old);
    let mut news = visible_char_ranges(new);
    let mut end_old = 0;
    let mut end_new = 0;
    loop {
        let next_old = olds.next();
        let next_new = news.next();
        let gap_old = end_old..next_old.as_ref().map_or(old.len(), |word| word.start);
        let gap_new = end_new..next_new.as_ref().map_or(new.len(), |word| word.start);
        let text = new.get(gap_new).unwrap_or("");
        if old.get(gap_old.clone()) != Some(text) {
            found.push(Change { place: gap_old, text: text.to_owned() });
        }
        match (next_old, next_new) {
            (Some(one), Some(other)) if old.get(one.clone()) == new.get(other.clone()) => {
                (end_old, end_new) = (one.end, other.end);
            }
            (None, None) => return found,
            _ => return vec![replace_differing_middle(old, new)],
        }
    }
}

/// Returns the byte range of each non-whitespace character of `text`. Characters are compared
/// individually, because white space may be inserted between any two.
fn visible_char_ranges(text: &str) -> impl Iterator<Item = Range<usize>> {
    let visible = text.char_indices().filter(|(_, c)| !c.is_whitespace());
    visible.map(|(at, c)| at..at + c.len_utf8())
}

/// Returns the single edit that turns `old` into `new` by replacing everything between their common
/// prefix and suffix.
fn replace_differing_middle(old: &str, new: &str) -> Change {
    let same = old.char_indices().zip(new.chars()).find(|((_, one), other)| one != other);
    let start = same.map_or(old.len().min(new.len()), |((at, _), _)| at);
    let rest_old = old.get(start..).unwrap_or("");
    let rest_new = new.get(start..).unwrap_or("");
    let tails = rest_old.chars().rev().zip(rest_new.chars().rev());
    let tail: usize = tails.take_while(|(a, b)| a == b).map(|(a, _)| a.len_utf8()).sum();
    let text = rest_new.get(..rest_new.len() - tail).unwrap_or("").to_owned();
    Change { place: start..old.len() - tail, text }
}
