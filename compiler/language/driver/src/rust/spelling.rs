//! The spellings that differ between evml and Rust's tokens.
//!
//! Rust's lexer knows no names with a quote or a hyphen in them and no backslash. So a program
//! inside Rust has `m::base` for `m'base`, `bag_map` for `bag-map` and `fn x => e` for `\x. e`. The
//! first and the last are evml too; findings use the other spelling, and are translated here.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use evc_base::{Diagnostic, SourceMap, Span, codes};

use crate::library::{library_files, library_names};

/// The names with a hyphen that every program may use, by what they are called in Rust.
static HYPHENATED: LazyLock<BTreeMap<String, &'static str>> = LazyLock::new(|| {
    let names = library_names().chain(["l-before"]);
    names.filter(|name| name.contains('-')).map(|name| (name.replace('-', "_"), name)).collect()
});

/// The name of evml that a name of Rust stands for.
pub fn to_evml(name: &str) -> &str {
    HYPHENATED.get(name).copied().unwrap_or(name)
}

/// Whether a name of the library gets its hyphen without an `import`. The functions for all
/// collections do not: they are newer than the macro, and a message that a program has called
/// `set_map` must keep its header.
pub fn is_always_hyphenated(name: &str) -> bool {
    let files = library_files().iter();
    let mut newer = files.filter(|(file, _)| *file == "collection.evml");
    !newer.any(|(_, text)| text.contains(&format!("\nlet {name} ")))
}

/// Words a diagnostic in the spelling of the file that it is about.
pub fn respelled<'d>(sources: &SourceMap, found: &'d Diagnostic) -> Cow<'d, Diagnostic> {
    if !super::IS_SUPPORTED || !sources.is_respelled(found.primary.span) {
        return Cow::Borrowed(found);
    }
    let mut found = found.clone();
    let name = sources.text(found.primary.span);
    if found.code == codes::UNKNOWN_NAME && HYPHENATED.contains_key(name) {
        found.help = Some(format!("inside the macro, this function needs `import {name}`"));
    }
    let labels = found.labels.iter_mut().chain([&mut found.primary]).map(|label| &mut label.text);
    for words in labels.chain([&mut found.message]).chain(&mut found.notes).chain(&mut found.help) {
        *words = to_rust(words);
    }
    Cow::Owned(found)
}

/// Like [`respelled`], for a remark about a span.
pub fn respelled_remark(sources: &SourceMap, span: Span, remark: &str) -> String {
    if super::IS_SUPPORTED && sources.is_respelled(span) { to_rust(remark) } else { remark.into() }
}

/// The text of a finding, with the code between backticks translated to Rust's spelling.
fn to_rust(words: &str) -> String {
    let words = quoted(words, "`` `", "` ``", ["`tok!(\"", "\")`"]);
    let words = quoted(&words, ", ``", "``", [", evml!(\"``", "``\")"]);
    let parts = words.split('`').enumerate();
    let parts = parts.map(|(at, part)| if at % 2 == 1 { code(part) } else { part.to_owned() });
    parts.collect::<Vec<_>>().join("`")
}

/// The words, with the first pair of the delimiters `open` and `close` replaced by `signs`.
fn quoted(words: &str, open: &str, close: &str, signs: [&str; 2]) -> String {
    let found = words.split_once(open).and_then(|(before, rest)| {
        let (inside, behind) = rest.split_once(close)?;
        Some([before, signs[0], inside, signs[1], behind].concat())
    });
    found.unwrap_or_else(|| words.to_owned())
}

fn code(evml: &str) -> String {
    let mut rust = String::new();
    let mut rest = evml;
    while let Some(first) = rest.chars().next() {
        let is_part = |c: char| c.is_ascii_alphanumeric() || "_'-".contains(c);
        let word = rest.get(..rest.find(|c| !is_part(c)).unwrap_or(rest.len())).unwrap_or("");
        let lambda = rest.strip_prefix('\\').and_then(|behind| behind.split_once('.'));
        rest = if first.is_ascii_alphabetic() {
            match word.split_once('\'') {
                Some((message, member)) if !member.is_empty() => {
                    rust.extend([message, "::", member]);
                }
                _ => rust.push_str(&hyphenless(word)),
            }
            rest.get(word.len()..)
        } else if let Some((pattern, body)) = lambda.filter(|(pattern, _)| is_pattern(pattern)) {
            rust.extend(["fn ", pattern, " =>"]);
            Some(body)
        } else if let Some(sign) = [r"/\", r"\/"].iter().find(|sign| rest.starts_with(**sign)) {
            rust.extend(["evml!(r\"", sign, "\")"]);
            rest.strip_prefix(sign)
        } else {
            rust.push(first);
            rest.get(first.len_utf8()..)
        }
        .unwrap_or("");
    }
    rust
}

fn hyphenless(word: &str) -> String {
    let known = HYPHENATED.values().any(|name| *name == word);
    if known { word.replace('-', "_") } else { word.to_owned() }
}

/// Whether a backslash before `text` begins a function, rather than the operator `\/`.
fn is_pattern(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic() || "_(".contains(c))
}

#[cfg(test)]
mod tests;
