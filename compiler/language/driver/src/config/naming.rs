//! Adds hints for location names that are not evml identifiers and so must be written as
//! `LOC(name)`.

use evc_base::{Diagnostic, FileId, Span, codes};
use evc_config::Text;
use evc_runtime::text::{RESERVED, named};

use super::forms::tokens_from;

/// Adds a hint to each error in `found` that is caused by a location name that needs `LOC(…)` but
/// is written without it. A name that is also a number counts as a number, unless the error is a
/// type mismatch and the expected type `has_locations`.
pub(super) fn suggest_loc_syntax<'n>(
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
    for (start, word) in tokens_from(file, text.as_str(), 0) {
        let rest = text.as_str().get(start..).unwrap_or("");
        // A name that is a single evml token must match the whole token; any other name may span
        // several tokens.
        let is_here = |name: &str| {
            if is_number_or_reserved(name) { word == name } else { rest.starts_with(name) }
        };
        let here = locations.iter().filter(|name| is_here(name)).max_by_key(|name| name.len());
        bare.extend(here.map(|name| (*name, text.span_of_bytes(start, start + name.len()))));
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

/// Returns whether `name` is a number or a reserved word, which evml reads as one token.
fn is_number_or_reserved(name: &str) -> bool {
    is_number(name) || RESERVED.contains(&name)
}
