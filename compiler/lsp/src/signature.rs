//! Signature help: shows the argument types of the function that is applied at the cursor.

use std::ops::Range;

use evc_base::Span;

use crate::complete::completions_at;
use crate::documents::Checked;
use crate::names::declared_types;
use crate::source;

/// The signature of a function.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signature {
    /// The name with its type.
    pub label: String,
    /// The byte ranges of the argument types in the label.
    pub arguments: Vec<Range<usize>>,
    /// The index of the argument that is being written.
    pub active: usize,
}

/// Returns the signature of the function that has, or could have, an argument at `offset`.
pub fn signature_at(checked: &Checked, offset: u32) -> Option<Signature> {
    let text = checked.text();
    let mut row = application_operands(text, offset as usize);
    let function = if row.is_empty() { return None } else { row.remove(0) };
    let name = text.get(function.clone())?;
    let (arguments, result) = argument_and_result_types(checked, name, &function)?;
    let mut label = format!("{name} : ");
    let mut places = Vec::new();
    for argument in arguments {
        let start = label.len();
        label.push_str(&argument);
        places.push(start..label.len());
        label.push_str(" -> ");
    }
    label.push_str(&result);
    let behind = row.iter().filter(|operand| operand.end < offset as usize).count();
    let active = behind.min(places.len().checked_sub(1)?);
    (behind < places.len()).then_some(Signature { label, arguments: places, active })
}

/// Returns the byte ranges of the function and the arguments of the application before `offset`, as
/// in `f x (y, z)`.
fn application_operands(text: &str, offset: usize) -> Vec<Range<usize>> {
    let tokens = source::tokens(text);
    let before: Vec<_> = tokens.into_iter().take_while(|(place, _)| place.start < offset).collect();
    let mut found: Vec<Range<usize>> = Vec::new();
    let mut depth = 0_usize;
    let mut end = 0;
    for (place, sort) in before.iter().rev() {
        let word = text.get(place.clone()).unwrap_or("");
        match word {
            ")" | "]" | "}" => {
                end = if depth == 0 { place.end } else { end };
                depth += 1;
            }
            "(" | "[" | "{" if depth == 0 => break,
            "(" | "[" | "{" => {
                depth -= 1;
                if depth == 0 {
                    found.push(place.start..end);
                }
            }
            _ if depth > 0 => {}
            _ if is_operand(sort, word) => found.push(place.clone()),
            _ => break,
        }
    }
    found.reverse();
    found
}

fn is_operand(sort: &str, word: &str) -> bool {
    match sort {
        "name" => word.starts_with(|c: char| c.is_ascii_alphabetic()),
        "integer" | "real" | "string" | "token" | "token-list" => true,
        _ => false,
    }
}

/// Returns the argument types and the result type, as text, of the function `name` that occurs at
/// `place`.
fn argument_and_result_types(
    checked: &Checked,
    name: &str,
    place: &Range<usize>,
) -> Option<(Vec<String>, String)> {
    let analysis = &checked.analysis;
    let span = Span::new(checked.file(), place.start as u32, place.end as u32);
    let known = checked.names().name_with_span(span).and_then(|found| {
        let general = found.place.and_then(|place| declared_types(analysis).remove(&place));
        general.or(found.ty).map(|ty| analysis.hir.types.show(ty))
    });
    // If the document cannot be parsed yet, the names in scope at this position are used.
    let ty = known.or_else(|| {
        let mut all = completions_at(checked, span.start).proposals.into_iter();
        all.find(|proposal| proposal.label == name)?.detail
    })?;
    let mut parts = split_function_type(&ty);
    let result = parts.pop()?;
    Some((parts, result))
}

/// Splits the function type `ty` at the arrows outside parentheses. For example, `(a -> b) -> c`
/// gives `(a -> b)` and `c`.
fn split_function_type(ty: &str) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut depth = 0_usize;
    for word in ty.split(' ') {
        if depth == 0 && word == "->" {
            parts.push(String::new());
            continue;
        }
        depth += word.matches('(').count();
        depth = depth.saturating_sub(word.matches(')').count());
        if let Some(part) = parts.last_mut() {
            let gap = if part.is_empty() { "" } else { " " };
            part.push_str(gap);
            part.push_str(word);
        }
    }
    parts
}
