//! Quick fixes: the edits that the hint of a diagnostic describes.

use std::ops::Range;

use evc_base::{Diagnostic, Edit, Span};
use evc_syntax::ast::{Item, ItemKind, Name, Program};

use crate::documents::Checked;
use crate::layout::Change;
use crate::source;

/// A quick fix.
pub struct Fix<'d> {
    /// A short description.
    pub title: String,
    /// The diagnostic that it fixes.
    pub finding: &'d Diagnostic,
    /// The changes of the text.
    pub changes: Vec<Change>,
}

/// Returns the quick fixes for the diagnostics that touch a byte range of the document.
pub fn quick_fixes_in_range<'d>(
    checked: &'d Checked,
    Range { start, end }: Range<u32>,
) -> Vec<Fix<'d>> {
    let touches = |found: &&Diagnostic| {
        let place = found.primary.span;
        place.file == checked.file() && place.start <= end && start <= place.end
    };
    checked
        .diagnostics()
        .iter()
        .filter(touches)
        .filter_map(|found| quick_fix_for(checked, found))
        .collect()
}

/// Returns the quick fix for the diagnostic `finding`, if it has edits and all of them apply to
/// this document.
fn quick_fix_for<'d>(checked: &'d Checked, finding: &'d Diagnostic) -> Option<Fix<'d>> {
    let changes = finding.fix.iter().map(|edit| edit_to_change(checked, edit));
    let changes = changes.collect::<Option<Vec<_>>>().filter(|changes| !changes.is_empty())?;
    let title = match (&finding.fix[..], &finding.help) {
        ([Edit::Replace(place, text)], _) if place.start < place.end => {
            format!("Replace with `{text}`")
        }
        ([Edit::Replace(_, text)], _) => format!("Insert `{}`", text.trim()),
        ([Edit::Declare(text)], _) => format!("Add `{text}`"),
        ([Edit::Remove(place)], _) => {
            format!("Remove `{}`", checked.analysis.sources.text(*place))
        }
        (_, Some(help)) => capitalise(help),
        (_, None) => capitalise(&finding.message),
    };
    Some(Fix { title, finding, changes })
}

fn capitalise(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}

/// Converts the `edit` of a diagnostic to a text change. Returns `None` if it concerns another
/// file.
fn edit_to_change(checked: &Checked, edit: &Edit) -> Option<Change> {
    let is_here = |span: &Span| span.file == checked.file();
    match edit {
        Edit::Replace(span, text) => is_here(span)
            .then(|| Change { place: span.start as usize..span.end as usize, text: text.clone() }),
        Edit::Declare(text) => Some(add_import(&checked.analysis.program, checked.text(), text)),
        Edit::Remove(span) => is_here(span)
            .then(|| remove_declaration(&checked.analysis.program, checked.text(), *span))?,
    }
}

/// Returns the change that adds `import` to the last import list of the same kind, or on a new line
/// above the declarations.
pub fn add_import(program: &Program, text: &str, import: &str) -> Change {
    let insert = |at: u32, text: String| Change { place: at as usize..at as usize, text };
    let wants_type = import.starts_with("import type ");
    let same = |item: &&Item| match item.kind {
        ItemKind::Import(_) => !wants_type,
        ItemKind::ImportType(_) => wants_type,
        _ => false,
    };
    let name = import.rsplit(' ').next().unwrap_or(import);
    if let Some(list) = program.items.iter().rfind(same) {
        return insert(list.span.end, format!(" {name}"));
    }
    match &program.name {
        Some(specification) => insert(specification.span.end, format!("\n\n{import}")),
        None => {
            // A documentation comment on the first line belongs to the first declaration.
            let first = source::tokens(text).first().map_or(0, |(place, _)| place.start);
            insert(first as u32, format!("{import}\n\n"))
        }
    }
}

/// Returns the change that removes the declaration of `name` with its doc comment, or only the name
/// if it is one of several in a list.
fn remove_declaration(program: &Program, text: &str, name: Span) -> Option<Change> {
    let around = |item: &&Item| item.span.start <= name.start && name.end <= item.span.end;
    let item = program.items.iter().chain(&program.properties).find(around)?;
    if let Some(place) = range_in_name_list(item, text, name) {
        return Some(Change { place, text: String::new() });
    }
    let tokens = source::tokens(text);
    let first = tokens.partition_point(|(place, _)| place.start < item.span.start as usize);
    let doc = first.checked_sub(1).and_then(|before| tokens.get(before));
    let start = doc.filter(|(_, sort)| *sort == "doc").map(|(place, _)| place.start);
    let mut start = start.unwrap_or(item.span.start as usize);
    let rest = text.get(item.span.end as usize..)?;
    let terminator = rest.trim_start().strip_prefix(";;");
    let rest = terminator.unwrap_or(rest);
    let blank = rest.len() - rest.trim_start_matches([' ', '\t']).len();
    let mut end = text.len() - rest.len() + blank;
    // If the removal leaves an empty line, that line is removed too, and so is one of two adjacent
    // empty lines.
    if text.get(..start)?.ends_with('\n') && text.get(end..)?.starts_with('\n') {
        end += 1;
        if text.get(..start)?.ends_with("\n\n") && text.get(end..)?.starts_with('\n') {
            end += 1;
        }
    } else if text.get(end..)?.is_empty() {
        start = text.get(..start)?.trim_end().len();
    }
    Some(Change { place: start..end, text: String::new() })
}

/// If `name` is one of several names that `item` lists, returns its byte range, including the
/// whitespace before it.
fn range_in_name_list(item: &Item, text: &str, name: Span) -> Option<Range<usize>> {
    let names: &[Name] = match &item.kind {
        ItemKind::Import(names)
        | ItemKind::ImportType(names)
        | ItemKind::Variable { names, .. } => names,
        _ => return None,
    };
    let is_listed = names.len() > 1 && names.iter().any(|listed| listed.span == name);
    let before = text.get(..name.start as usize)?.trim_end().len();
    is_listed.then_some(before..name.end as usize)
}
