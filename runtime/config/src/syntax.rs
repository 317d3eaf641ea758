//! Parses TOML, and turns its syntax errors into diagnostics.

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Span, codes};
use toml::Spanned;
use toml::de::DeTable;

/// Parses `text` as TOML, and returns the top-level table with the syntax errors. `line` is an
/// example of a correct line, for hints.
pub fn parse_toml<'t>(
    file: FileId,
    text: &'t str,
    line: &str,
) -> (Spanned<DeTable<'t>>, Vec<Diagnostic>) {
    let (table, errors) = DeTable::parse_recoverable(text);
    let finding = |error: &toml::de::Error| {
        let span = range_to_span(file, text, &error.span().unwrap_or(0..0));
        let message = format!("this is not TOML: {}", error.message().lines().next().unwrap_or(""));
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, span, message).here("unexpected here");
        let written = text.get(span.start as usize..span.end as usize).unwrap_or("");
        // A missing quote is reported between two characters, before the one that is wrong.
        let rest = text.get(span.start as usize..).unwrap_or("");
        let next = rest.get(..rest.ceil_char_boundary(1)).unwrap_or("");
        match typographic_char_hint(written).or_else(|| typographic_char_hint(next)) {
            Some(help) => found.help(help),
            None => found.help(format!("a line is `{line}` or the head of a section, `[name]`")),
        }
    };
    let found = errors.iter().map(finding).collect();
    (table, found)
}

/// Converts a byte `range` to a span, widened to whole characters, because the TOML parser's ranges
/// may end inside a character.
pub fn range_to_span(file: FileId, text: &str, range: &Range<usize>) -> Span {
    let start = text.floor_char_boundary(range.start);
    let end = text.ceil_char_boundary(range.end).max(start);
    Span::new(file, start as u32, end as u32)
}

/// Returns a hint if `written` contains curly quotes, invisible characters or unusual spaces, as
/// text copied from a formatted document often does.
fn typographic_char_hint(written: &str) -> Option<&'static str> {
    if written.contains(['“', '”', '„', '‘', '’']) {
        return Some("write straight quotes, `\"`");
    }
    let is_strange = |c: char| c.is_whitespace() && !c.is_ascii();
    if written.contains(['\u{200b}', '\u{2060}', '\u{feff}']) {
        return Some("remove the invisible character that stands here");
    }
    let blank = "write an ordinary blank: this one is another character that looks like it";
    written.contains(is_strange).then_some(blank)
}
