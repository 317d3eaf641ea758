//! Finds all references to a name in the specifications of the open folders, and renames it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use evc_base::{FileId, Span};
use evc_driver::Analysis;
use evc_hir::{DefKind, Referent, Use};

use crate::address::{Address, is_uri};
use crate::documents::{Changed, Checked, Documents};
use crate::layout::Change;
use crate::names::{self, Names, Symbol, referenced_symbol};
use crate::storage;

/// A byte range in a document.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The document. The library's files are identified by their names.
    pub text: Address,
    /// The first byte.
    pub start: u32,
    /// The offset after the last byte.
    pub end: u32,
}

impl Place {
    /// Converts `span` in `analysis` to a document address and a byte range.
    pub fn from_span(analysis: &Analysis, span: Span) -> Self {
        let text = Address::from_uri(&analysis.sources.source(span.file).name);
        Self { text, start: span.start, end: span.end }
    }
}

/// The references to a name. Each location maps to whether it is a declaration, and to its source
/// text.
pub type References = BTreeMap<Place, (bool, String)>;

/// Returns all references to the name at `offset`, in all open documents and in the specifications
/// in `folders`.
pub fn find_all_references(
    documents: &mut Documents,
    folders: &[String],
    checked: &Checked,
    offset: u32,
) -> References {
    let mut found = References::new();
    let Some(here) = checked.names().name_at(checked.file(), offset) else { return found };
    let Some(wanted) = referenced_symbol(here) else { return found };
    let mut declared = BTreeSet::new();
    add_uses_of_symbol(&checked.analysis, checked.names(), wanted, &mut found, &mut declared);
    if matches!(here.referent, Referent::Local(_)) {
        return found;
    }
    let name = checked.analysis.sources.text(here.span);
    let name = name.split(['\'', ':']).next().unwrap_or(name);
    let mut texts: BTreeSet<Address> =
        storage::find_specifications(&*documents.storage, folders).into_iter().collect();
    texts.extend(documents.addresses().cloned());
    let others: Vec<Address> =
        texts.into_iter().filter(|text| may_reference(documents, text, name)).collect();
    // A document may connect two declarations of the same message, one of which was unknown before,
    // so a second pass is needed.
    for _ in 0..2 {
        for text in &others {
            let Ok(other) = documents.get_or_analyse(text) else { continue };
            let names = other.names();
            let is_wanted =
                |span: Span| declared.contains(&Place::from_span(&other.analysis, span));
            let spans = names.all().filter(|found| found.place.is_some_and(is_wanted));
            let wanted: BTreeSet<Symbol> = spans.filter_map(referenced_symbol).collect();
            for wanted in wanted {
                add_uses_of_symbol(&other.analysis, names, wanted, &mut found, &mut declared);
            }
        }
    }
    found
}

/// Returns whether the document `address` may contain references to `name`: it contains that name,
/// `include` or `refines`.
fn may_reference(documents: &Documents, address: &Address, name: &str) -> bool {
    let words = [name, "include", "refines"];
    documents.text(address).is_some_and(|text| words.iter().any(|word| text.contains(word)))
}

/// Adds the uses of the symbol `wanted` to `found`, and its declarations to `declared`.
fn add_uses_of_symbol(
    analysis: &Analysis,
    names: &Names,
    wanted: Symbol,
    found: &mut References,
    declared: &mut BTreeSet<Place>,
) {
    for usage in names.uses_of(wanted) {
        let place = Place::from_span(analysis, usage.span);
        let is_declared = usage.place == Some(usage.span);
        if is_declared {
            declared.insert(place.clone());
        }
        found.insert(place, (is_declared, analysis.sources.text(usage.span).to_owned()));
    }
    // The declaration may be in the library, whose names are not listed.
    if let Symbol::Declared(place) = wanted {
        declared.insert(Place::from_span(analysis, place));
    }
}

/// Why a name cannot be renamed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// There is no name at the cursor.
    #[error("there is nothing to rename here")]
    Nothing,
    /// The language or its library defines the name.
    #[error("`{0}` belongs to the language or its library, so it cannot be renamed")]
    NotOwn(String),
    /// The name is derived from another name.
    #[error("`{0}` is named after the included specification: rename the specification")]
    Derived(String),
    /// The new name is not a valid name.
    #[error("`{0}` is not a valid name here")]
    NoName(String),
    /// The change would alter the meaning of the specification.
    #[error("renaming to `{name}` would change the meaning of the specification: {why}")]
    Clash {
        /// The new name.
        name: String,
        /// The conflict.
        why: String,
    },
}

/// Returns the span and the text of the renamable part of the name at `offset`: `ping` in
/// `ping'send`.
///
/// # Errors
/// If the name cannot be changed.
pub fn renamable_part(checked: &Checked, offset: u32) -> Result<(Span, String), Refused> {
    let found = checked.names().name_at(checked.file(), offset).ok_or(Refused::Nothing)?;
    let text = checked.analysis.sources.text(found.span).to_owned();
    let place = found.place.ok_or_else(|| Refused::NotOwn(text.clone()))?;
    if !is_uri(&checked.analysis.sources.source(place.file).name) {
        return Err(Refused::NotOwn(text));
    }
    let is_derived = |found: &Use| match found.referent {
        Referent::Def(id) => checked.analysis.hir[id].kind == DefKind::Main,
        Referent::Include => true,
        _ => false,
    };
    if is_derived(found) {
        return Err(Refused::Derived(text));
    }
    let declared = checked.analysis.sources.text(place);
    let part = declared_name_range(&text, declared).ok_or(Refused::Derived(text.clone()))?;
    let start = found.span.start + part.start as u32;
    let span = Span { start, end: start + part.len() as u32, ..found.span };
    Ok((span, declared.to_owned()))
}

/// Returns the range of the `declared` name within the derived name `text`. Derived names have
/// forms such as `ping'send`, `is_Some`, `rep_T`, or `ring_X` for the `X` of an included
/// specification `ring`.
fn declared_name_range(text: &str, declared: &str) -> Option<Range<usize>> {
    if let Some(rest) = text.strip_prefix(declared)
        && (rest.is_empty() || rest.starts_with(['\'', ':']))
    {
        return Some(0..declared.len());
    }
    let before = text.strip_suffix(declared)?;
    before.ends_with('_').then_some(before.len()..text.len())
}

/// Returns the changes, by document, that rename the symbol at `offset` to `name` everywhere.
///
/// # Errors
/// If the new name is invalid, or the change would alter the meaning of a specification.
pub fn rename_symbol(
    documents: &mut Documents,
    folders: &[String],
    checked: &Checked,
    offset: u32,
    name: &str,
) -> Result<BTreeMap<Address, Vec<Change>>, Refused> {
    let (_, old) = renamable_part(checked, offset)?;
    if !is_valid_new_name(&old, name) {
        return Err(Refused::NoName(name.to_owned()));
    }
    let here = checked.names().name_at(checked.file(), offset);
    let is_field = here.is_some_and(|found| found.referent == Referent::Field);
    // In the shorthand form, one name is both a field and a variable. Whichever is not being
    // renamed keeps the old name.
    let long = if is_field { format!("{name} := {old}") } else { format!("{old} := {name}") };
    let references = find_all_references(documents, folders, checked, offset);
    let mut changes: BTreeMap<Address, Vec<Change>> = BTreeMap::new();
    let mut short: BTreeMap<&Address, BTreeSet<u32>> = BTreeMap::new();
    for (place, (_, text)) in &references {
        let Some(part) = declared_name_range(text, &old) else { continue };
        let short = short
            .entry(&place.text)
            .or_insert_with(|| shorthand_field_offsets(documents, &place.text));
        let start = place.start as usize + part.start;
        let text = if short.contains(&place.start) { long.clone() } else { name.to_owned() };
        let change = Change { place: start..start + part.len(), text };
        changes.entry(place.text.clone()).or_default().push(change);
    }
    let mut texts = BTreeMap::new();
    for (address, changes) in &changes {
        if let Some(mut text) = documents.text(address) {
            for it in changes.iter().rev() {
                text.replace_range(it.place.clone(), &it.text);
            }
            texts.insert(address.clone(), text);
        }
    }
    // Each changed document must keep its meaning. The document of the request is one of them.
    for address in texts.keys() {
        let Ok(before) = documents.get_or_analyse(address) else { continue };
        let changed = Changed { documents, texts: &texts };
        if let Some(why) = find_rename_conflict(&before, &changed) {
            return Err(Refused::Clash { name: name.to_owned(), why });
        }
    }
    Ok(changes)
}

/// Returns the start offsets of the record fields in shorthand form in the document `address`.
fn shorthand_field_offsets(documents: &mut Documents, address: &Address) -> BTreeSet<u32> {
    let Ok(checked) = documents.get_or_analyse(address) else { return BTreeSet::new() };
    names::shorthand_field_spans(&checked.analysis).into_iter().map(|span| span.start).collect()
}

/// Returns whether `new` is a single name of the same kind as `old`: alphanumeric or symbolic.
fn is_valid_new_name(old: &str, new: &str) -> bool {
    let (tokens, found) = evc_syntax::classify_tokens(FileId(0), new);
    let is_word = |text: &str| text.starts_with(|c: char| c.is_ascii_alphabetic());
    let is_one = matches!(tokens[..], [(span, "name")] if span.end as usize == new.len());
    is_one && found.is_empty() && is_word(old) == is_word(new)
}

/// Reanalyses the document `checked` with the contents in `changed`. Returns the first new error,
/// or a message if a name would refer to another declaration. Returns `None` if the document
/// already had errors.
fn find_rename_conflict(checked: &Checked, changed: &Changed<'_>) -> Option<String> {
    let uri = &checked.analysis.sources.source(checked.file()).name;
    let after = evc_driver::analyse_text(changed, uri).ok()?;
    if !checked.analysis.has_no_errors() {
        return None;
    }
    if let Some(error) = after.diagnostics.iter().find(|found| found.is_error()) {
        return Some(error.message.clone());
    }
    // Each name must refer to the same declaration as before, identified by its position in source
    // order.
    let same =
        declaration_indices(checked.names()) == declaration_indices(&Names::from_analysis(&after));
    (!same).then(|| "another declaration has that name".to_owned())
}

/// Returns, for each name in source order, the index of its declaration. Fields are left out: the
/// shorthand form has one name fewer, and two fields with the same name are an error anyway.
fn declaration_indices(names: &Names) -> Vec<Option<usize>> {
    let all = || names.all().filter(|found| found.referent != Referent::Field);
    let order: BTreeMap<Span, usize> = all().enumerate().map(|(at, it)| (it.span, at)).collect();
    all().map(|found| order.get(&found.place?).copied()).collect()
}
