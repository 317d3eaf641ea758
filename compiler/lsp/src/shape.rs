//! Computes folding ranges, and the selection ranges around a cursor position.

use std::ops::Range;

use evc_syntax::ast::{ItemKind, Program};

use crate::source;

/// The content of a folding range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fold {
    /// A comment.
    Comment,
    /// Imports.
    Imports,
    /// Anything else.
    Code,
}

/// Returns the byte ranges of `text` that can be folded, including ranges on a single line.
pub fn folding_ranges(program: &Program, text: &str) -> Vec<(Range<usize>, Fold)> {
    let mut found: Vec<(Range<usize>, Fold)> = Vec::new();
    for item in program.items.iter().chain(&program.properties) {
        let place = item.span.start as usize..item.span.end as usize;
        let is_import = matches!(item.kind, ItemKind::Import(_) | ItemKind::ImportType(_));
        match found.last_mut() {
            Some((last, Fold::Imports)) if is_import => last.end = place.end,
            _ => found.push((place, if is_import { Fold::Imports } else { Fold::Code })),
        }
    }
    if let Some(main) = &program.main {
        found.push((main.span.start as usize..main.span.end as usize, Fold::Code));
    }
    let mut open = Vec::new();
    let mut end = 0;
    for (place, sort) in source::tokens(text) {
        add_comment_fold(text, end..place.start, &mut found);
        end = place.end;
        match text.get(place.clone()).unwrap_or("") {
            "(" | "[" | "{" => open.push(place.start),
            ")" | "]" | "}" => found.extend(open.pop().map(|start| (start..place.end, Fold::Code))),
            _ if sort == "doc" => found.push((place, Fold::Comment)),
            _ => {}
        }
    }
    add_comment_fold(text, end..text.len(), &mut found);
    found
}

/// Adds to `found` one range that covers all comments in `gap`, the text between two tokens.
fn add_comment_fold(text: &str, gap: Range<usize>, found: &mut Vec<(Range<usize>, Fold)>) {
    let between = text.get(gap.clone()).unwrap_or("");
    if let (Some(first), Some(last)) = (between.find("(*"), between.rfind("*)")) {
        found.push((gap.start + first..gap.start + last + 2, Fold::Comment));
    }
}

/// Returns the nested byte ranges around `offset`, from the innermost to the whole text.
pub fn selection_ranges(program: &Program, text: &str, offset: u32) -> Vec<Range<usize>> {
    let contains =
        |place: &Range<usize>| place.start <= offset as usize && offset as usize <= place.end;
    let whole = 0..text.len();
    let mut found = vec![whole];
    let top = program.parts().filter(|part| {
        let span = part.span();
        contains(&(span.start as usize..span.end as usize))
    });
    if let Some(top) = top.last() {
        let spans = top.path_to_offset(offset).into_iter().map(|part| part.span());
        found.extend(spans.map(|span| span.start as usize..span.end as usize));
    }
    found.extend(source::tokens(text).into_iter().map(|(place, _)| place).find(contains));
    found.reverse();
    found.dedup();
    // Each range must be inside the next one. A token may extend beyond a part that ends inside it.
    let mut last: Option<Range<usize>> = None;
    found.retain(|place| {
        let fits = last
            .as_ref()
            .is_none_or(|last| place.start <= last.start && last.end <= place.end && place != last);
        if fits {
            last = Some(place.clone());
        }
        fits
    });
    found
}
