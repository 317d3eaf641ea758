//! Converts between evml's syntax and the syntax used inside the Rust macro.
//!
//! Rust's lexer accepts no backslash, and no names that contain a quote or a hyphen. So a program
//! inside Rust has `m::base` for `m'base`, `bag_map` for `bag-map` and `fn x => e` for `\x. e`. The
//! first and the last are valid evml too. Diagnostics use the other syntax, and are translated
//! here.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use evc_base::{Diagnostic, SourceMap, Span, codes};

use crate::library::{library_files, library_names};

/// The hyphenated names that every program may use, indexed by their names in Rust, which have
/// underscores.
static HYPHENATED: LazyLock<BTreeMap<String, &'static str>> = LazyLock::new(|| {
    let names = library_names().chain(["l-before"]);
    names.filter(|name| name.contains('-')).map(|name| (name.replace('-', "_"), name)).collect()
});

/// Returns the evml name for the Rust identifier `name`: `bag_map` becomes `bag-map`. Any name that
/// is not a hyphenated library name is unchanged.
pub fn evml_name(name: &str) -> &str {
    HYPHENATED.get(name).copied().unwrap_or(name)
}

/// Returns whether the underscore form of the library name `name` is translated to its hyphenated
/// form even without an `import`. The functions of `collection.evml` are not, so that a message
/// that a program calls `set_map` keeps its header.
pub fn is_always_hyphenated(name: &str) -> bool {
    let files = library_files().iter();
    let mut newer = files.filter(|(file, _)| *file == "collection.evml");
    !newer.any(|(_, text)| text.contains(&format!("\nlet {name} ")))
}

/// Returns `found` with the code in its messages rewritten in the macro's syntax, if it points into
/// the tokens of a Rust macro. Otherwise returns it unchanged.
pub fn respelled<'d>(sources: &SourceMap, found: &'d Diagnostic) -> Cow<'d, Diagnostic> {
    if !super::IS_SUPPORTED || !sources.uses_host_syntax(found.primary.span) {
        return Cow::Borrowed(found);
    }
    let mut found = found.clone();
    let name = sources.text(found.primary.span);
    if found.code == codes::UNKNOWN_NAME && HYPHENATED.contains_key(name) {
        found.help = Some(format!("inside the macro, this function needs `import {name}`"));
    }
    let labels = found.labels.iter_mut().chain([&mut found.primary]).map(|label| &mut label.text);
    for words in labels.chain([&mut found.message]).chain(&mut found.notes).chain(&mut found.help) {
        *words = message_to_rust_syntax(words);
    }
    Cow::Owned(found)
}

/// Like [`respelled`], but for the plain text `remark` about `span`.
pub fn respelled_remark(sources: &SourceMap, span: Span, remark: &str) -> String {
    if super::IS_SUPPORTED && sources.uses_host_syntax(span) {
        message_to_rust_syntax(remark)
    } else {
        remark.into()
    }
}

/// Rewrites the code between backticks in the diagnostic text `words` in the macro's syntax. For
/// example, `m'send` becomes `m::send`.
fn message_to_rust_syntax(words: &str) -> String {
    let words = replace_delimiters(words, "`` `", "` ``", ["`tok!(\"", "\")`"]);
    let words = replace_delimiters(&words, ", ``", "``", [", evml!(\"``", "``\")"]);
    let parts = words.split('`').enumerate();
    let parts = parts
        .map(|(at, part)| if at % 2 == 1 { code_to_rust_syntax(part) } else { part.to_owned() });
    parts.collect::<Vec<_>>().join("`")
}

/// Replaces the first pair of the delimiters `open` and `close` in `words` by `signs`.
fn replace_delimiters(words: &str, open: &str, close: &str, signs: [&str; 2]) -> String {
    let found = words.split_once(open).and_then(|(before, rest)| {
        let (inside, behind) = rest.split_once(close)?;
        Some([before, signs[0], inside, signs[1], behind].concat())
    });
    found.unwrap_or_else(|| words.to_owned())
}

/// Rewrites the code fragment `evml` in the macro's syntax. For example, `\x. bag-map f x` becomes
/// `fn x => bag_map f x`.
fn code_to_rust_syntax(evml: &str) -> String {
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
                _ => rust.push_str(&rust_name(word)),
            }
            rest.get(word.len()..)
        } else if let Some((pattern, body)) =
            lambda.filter(|(pattern, _)| starts_lambda_pattern(pattern))
        {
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

/// Replaces the hyphens in `word` by underscores if it is a hyphenated library name.
fn rust_name(word: &str) -> String {
    let known = HYPHENATED.values().any(|name| *name == word);
    if known { word.replace('-', "_") } else { word.to_owned() }
}

/// Whether a backslash before `text` begins a function, rather than the operator `\/`.
fn starts_lambda_pattern(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic() || "_(".contains(c))
}

#[cfg(test)]
mod tests;
