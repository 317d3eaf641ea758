//! Hints for values that name a location which only `LOC(name)` can name.

use evc_base::{Diagnostic, FileId, Span, codes};
use evc_config::Text;
use evc_runtime::text::{RESERVED, named};

use super::forms::words;

/// Adds a hint to each error that is caused by writing such a name without `LOC`. A name that is
/// also a number counts as a number, unless the error is a type mismatch in a text that
/// `has_locations`.
pub(super) fn explain<'n>(
    file: FileId,
    text: &Text,
    locations: impl Iterator<Item = &'n str>,
    has_locations: bool,
    found: &mut [Diagnostic],
) {
    if !found.iter().any(Diagnostic::is_error) {
        return;
    }
    let locations: Vec<_> = locations.filter(|name| named(name) != *name).collect();
    let mut bare: Vec<(&str, Span)> = Vec::new();
    for (start, word) in words(file, text.as_str(), 0) {
        let rest = text.as_str().get(start..).unwrap_or("");
        // An evml word must match completely; any other name may span several words.
        let is_here =
            |name: &str| if is_word(name) { word == name } else { rest.starts_with(name) };
        let here = locations.iter().filter(|name| is_here(name)).max_by_key(|name| name.len());
        bare.extend(here.map(|name| (*name, text.place(start, start + name.len()))));
    }
    for finding in found.iter_mut().filter(|finding| finding.is_error()) {
        let place = finding.primary.span;
        let touches = |span: &Span| span.start <= place.end && place.start <= span.end;
        let is_it = |(name, span): &&(&str, Span)| {
            let is_meant = has_locations && finding.code == codes::TYPE_MISMATCH;
            touches(span) && (is_meant || !is_number(name))
        };
        if let Some((name, _)) = bare.iter().find(is_it) {
            let alone = match *name {
                name if is_number(name) => "a number",
                name if RESERVED.contains(&name) => "a reserved word",
                _ => "not a valid name in evml",
            };
            let help =
                format!("write `{}` for the location: `{name}` alone is {alone}", named(name));
            finding.help = Some(help);
            finding.fix.clear();
        }
    }
}

fn is_number(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_digit())
}

fn is_word(name: &str) -> bool {
    is_number(name) || RESERVED.contains(&name)
}
