//! Test-case reduction: makes a specification smaller while it still fails in the same way.
//!
//! The edits come from the syntax tree, the largest first. Most of them break the types, and the
//! type checker rejects those before any engine runs.

use std::collections::BTreeSet;
use std::ops::Range;

use evc_base::{FileId, Span};
use evc_syntax::ast::{ExprKind, ItemKind};
use evc_syntax::parts::Part;

use crate::comparison::analyse;

/// Small expressions, of which one may have the type of a larger one.
const SMALL: [&str; 8] = ["0", "true", "false", "c", "{}", "[]", "{->}", "Null"];

/// A replacement of a part of a text.
struct Edit {
    bytes: Range<usize>,
    text: String,
}

impl Edit {
    fn new(span: Span, text: &str) -> Self {
        Self { bytes: span.start as usize..span.end as usize, text: text.to_owned() }
    }
}

/// A smaller text that still fails. `fails` is called at most `attempts` times.
pub fn shrink(text: &str, mut attempts: usize, fails: &mut dyn FnMut(&str) -> bool) -> String {
    let mut text = text.to_owned();
    // An edit that did not help is not tried again after others, unless its part has changed.
    let mut tried: BTreeSet<(String, String)> = BTreeSet::new();
    let mut has_changed = false;
    'smaller: loop {
        for Edit { bytes, text: new } in edits(&text) {
            let before = text.get(bytes.start.saturating_sub(12)..bytes.end).unwrap_or_default();
            if attempts == 0 || !tried.insert((before.to_owned(), new.clone())) {
                continue;
            }
            let mut smaller = text.clone();
            smaller.replace_range(bytes, &new);
            if analyse(&smaller).has_no_errors() {
                attempts -= 1;
                if fails(&smaller) {
                    text = smaller;
                    has_changed = true;
                    continue 'smaller;
                }
            }
        }
        // A declaration that was needed may be unused now.
        if !std::mem::take(&mut has_changed) {
            return text;
        }
        tried.retain(|(_, new)| !new.is_empty());
    }
}

/// The edits that shorten a text: first removals of handlers and declarations, then replacements of
/// expressions, each with the largest gain first.
fn edits(text: &str) -> Vec<Edit> {
    let (program, _) = evc_syntax::parse(FileId(0), text);
    let mut edits = Vec::new();
    let mut last = Vec::new();
    let mut left: Vec<Part<'_>> = program.parts().collect();
    while let Some(part) = left.pop() {
        part.for_each_child(&mut |child| left.push(child));
        let mut replace = |span: Span, new: &str| edits.push(Edit::new(span, new));
        match part {
            Part::Item(item) => match &item.kind {
                // The runs depend on these, so they stay until the rest is small.
                ItemKind::Parameter { .. } | ItemKind::Message { .. } => last.push(item.span),
                ItemKind::Import(names) => last.extend(names.iter().map(|name| name.span)),
                ItemKind::Process(process) => {
                    replace(item.span, "");
                    let handlers = &process.handlers;
                    for group in [12, 6, 3, 1].into_iter().flat_map(|size| handlers.chunks(size)) {
                        let span = group.iter().map(|handler| handler.span).reduce(Span::to);
                        replace(span.expect("a group is not empty"), "");
                    }
                }
                _ => replace(item.span, ""),
            },
            Part::Expr(expr) if !matches!(expr.kind, ExprKind::Lit(_) | ExprKind::Name(_)) => {
                for small in SMALL.iter() {
                    replace(expr.span, small);
                }
                for inner in inner(part, 2) {
                    let inner = text.get(inner.start as usize..inner.end as usize);
                    replace(expr.span, &format!("({})", inner.expect("a span is in its text")));
                }
            }
            _ => {}
        }
    }
    edits.retain(|edit| edit.text.len() < edit.bytes.len());
    edits.sort_by_key(|edit| {
        (!edit.text.is_empty(), std::cmp::Reverse(edit.bytes.len()), edit.text.len())
    });
    edits.extend(last.into_iter().map(|span| Edit::new(span, "")));
    edits
}

/// The expressions in a part, down to a depth.
fn inner(part: Part<'_>, depth: u32) -> Vec<Span> {
    let mut spans = Vec::new();
    part.for_each_child(&mut |child| match child {
        Part::Expr(expr) if depth > 0 => {
            spans.push(expr.span);
            spans.extend(inner(child, depth - 1));
        }
        Part::Arm(_) | Part::Binding(_) => spans.extend(inner(child, depth)),
        _ => {}
    });
    spans
}
