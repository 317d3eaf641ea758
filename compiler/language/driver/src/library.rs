//! Selects the part of the library that a program needs.
//!
//! Parsing the whole library takes longer than parsing a small program. So the library is only
//! split into declarations, each with the names that it mentions. Only the imported declarations
//! are parsed, with everything that they mention in turn. Of the others, only the names are known,
//! for hints. If a file uses a name without importing it, the library names that the file mentions
//! count as imported. So a file with all its imports has the same tree however large the library
//! grows.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::LazyLock;

use evc_base::{FileId, SourceMap};
use evc_sema::Library;
use evc_stdlib::LIBRARY;
use evc_syntax::ast::{ItemKind, Program};

/// The library, split once per process.
static OUTLINE: LazyLock<Outline> = LazyLock::new(Outline::from_library);

/// The declarations of the library.
struct Outline {
    declarations: Vec<Declaration>,
    /// The index of each declaration in `declarations`, by name.
    named: BTreeMap<&'static str, usize>,
}

/// A declaration of the library.
struct Declaration {
    /// The index of its file in the library.
    file: usize,
    /// Its byte range in the file, including its documentation.
    bytes: Range<usize>,
    name: &'static str,
    is_type: bool,
    /// The names that occur in the declaration after its own name.
    mentions: Vec<&'static str>,
}

/// The parsed part of the library.
pub struct Part {
    files: Vec<Program>,
    other_values: Vec<&'static str>,
    other_types: Vec<&'static str>,
}

impl Part {
    /// Borrows this part as the `Library` that semantic analysis takes.
    pub fn as_library(&self) -> Library<'_> {
        Library {
            files: &self.files,
            other_values: &self.other_values,
            other_types: &self.other_types,
        }
    }
}

/// Returns the names of all values and types that the library defines, in no particular order.
pub fn library_names() -> impl Iterator<Item = &'static str> {
    OUTLINE.declarations.iter().map(|declaration| declaration.name)
}

/// Returns the name, as diagnostics show it, and the source text of each library file.
pub fn library_files() -> &'static [(&'static str, &'static str)] {
    LIBRARY
}

/// Adds the files of the library to `sources`, and returns the id of the first one.
pub fn add_to_sources(sources: &mut SourceMap) -> FileId {
    let ids: Vec<_> =
        LIBRARY.iter().map(|(name, text)| sources.add_library(*name, *text)).collect();
    ids.first().copied().expect("the library has files")
}

/// Parses the whole library. `first` is the ID of its first file in the source map.
pub fn parse_whole_library(first: FileId) -> Part {
    let files = (first.0..).zip(LIBRARY);
    let files = files.map(|(file, (_, text))| evc_syntax::parse(FileId(file), text).0).collect();
    Part { files, other_values: Vec::new(), other_types: Vec::new() }
}

/// Returns whether the file `name` may use the library without imports. EventML files (`.esh`,
/// `.eml`) may not.
pub fn needs_no_imports(name: &str) -> bool {
    !name.ends_with(".esh") && !name.ends_with(".eml")
}

/// Returns the library names that occur as tokens in `text`.
pub fn mentioned_names(text: &str) -> impl Iterator<Item = &'static str> {
    let (tokens, _) = evc_syntax::classify_tokens(FileId(0), text);
    let words =
        tokens.into_iter().filter_map(|(span, _)| text.get(span.start as usize..span.end as usize));
    words.filter_map(|word| Some(*OUTLINE.named.get_key_value(word)?.0))
}

/// Parses the part of the library that `programs` import, plus the names in `more`, with all
/// dependencies. `first` is the ID of the library's first file in the source map.
pub fn parse_needed_part<'p>(
    first: FileId,
    programs: impl Iterator<Item = &'p Program>,
    more: &[&'static str],
) -> Part {
    let needed = OUTLINE.needed_declarations(programs, more);
    let mut texts: BTreeMap<usize, String> = BTreeMap::new();
    let mut other_values = Vec::new();
    let mut other_types = Vec::new();
    for (at, declaration) in OUTLINE.declarations.iter().enumerate() {
        if needed.contains(&at) {
            let text = texts.entry(declaration.file).or_default();
            declaration.append_at_original_offset(text);
        } else if declaration.is_type {
            other_types.push(declaration.name);
        } else {
            other_values.push(declaration.name);
        }
    }
    let read =
        |(file, text): (usize, String)| evc_syntax::parse(FileId(first.0 + file as u32), &text).0;
    Part { files: texts.into_iter().map(read).collect(), other_values, other_types }
}

impl Declaration {
    /// Appends the declaration's source to `text`, padded with spaces so that it has the same
    /// offset as in the library file.
    fn append_at_original_offset(&self, text: &mut String) {
        let whole = LIBRARY.get(self.file).map_or("", |(_, text)| text);
        let blanks = self.bytes.start - text.len();
        text.extend(std::iter::repeat_n(' ', blanks));
        text.push_str(whole.get(self.bytes.clone()).unwrap_or(""));
    }
}

impl Outline {
    /// Splits all library files into declarations and indexes them by name.
    fn from_library() -> Self {
        let mut declarations = Vec::new();
        for (file, (_, text)) in LIBRARY.iter().enumerate() {
            split_into_declarations(file, text, &mut declarations);
        }
        let named = declarations.iter().enumerate().map(|(at, each)| (each.name, at)).collect();
        Self { declarations, named }
    }

    /// Returns the indices of the declarations that `programs` import, that `more` names or that
    /// the language itself uses, with everything that they depend on.
    fn needed_declarations<'p>(
        &self,
        programs: impl Iterator<Item = &'p Program>,
        more: &[&'static str],
    ) -> BTreeSet<usize> {
        let items = programs.flat_map(|program| &program.items);
        let imported = items.flat_map(|item| match &item.kind {
            ItemKind::Import(names) | ItemKind::ImportType(names) => {
                names.iter().map(|name| name.text.as_str()).collect()
            }
            // The default implementations, which a configuration may use.
            ItemKind::SetParameter { .. } => vec!["ordered-set"],
            ItemKind::MapParameter { .. } => vec!["ordered-map"],
            _ => Vec::new(),
        });
        let roots = imported.chain(evc_sema::USED_BY_THE_LANGUAGE.iter().chain(more).copied());
        let mut left: Vec<usize> = roots.filter_map(|name| self.named.get(name)).copied().collect();
        let mut needed = BTreeSet::new();
        while let Some(at) = left.pop() {
            if needed.insert(at)
                && let Some(declaration) = self.declarations.get(at)
            {
                left.extend(declaration.mentions.iter().filter_map(|name| self.named.get(name)));
            }
        }
        needed
    }
}

/// Splits the library file `text` into declarations without parsing it, and appends them to
/// `declarations`. A declaration begins at a line that starts with a doc comment or, if it has
/// none, with a reserved word.
fn split_into_declarations(file: usize, text: &'static str, declarations: &mut Vec<Declaration>) {
    let (tokens, _) = evc_syntax::classify_tokens(FileId(0), text);
    let mut after_doc = false;
    for (span, sort) in tokens {
        let start = span.start as usize;
        let end = span.end as usize;
        let slice = text.get(start..end).unwrap_or("");
        let first_in_line = text.get(..start).is_some_and(|t| t.is_empty() || t.ends_with('\n'));
        if first_in_line && (sort == "doc" || sort == "word") && !after_doc {
            let name = "";
            let mentions = Vec::new();
            declarations.push(Declaration {
                file,
                bytes: start..end,
                name,
                is_type: false,
                mentions,
            });
        }
        after_doc = sort == "doc";
        let Some(declaration) = declarations.last_mut() else { continue };
        declaration.bytes.end = end;
        match sort {
            // `type T = …`, and `constant 'a T : Type`
            "word" if slice == "type" => declaration.is_type |= declaration.name.is_empty(),
            "type-variable" => declaration.is_type |= declaration.name.is_empty(),
            "name" if declaration.name.is_empty() => declaration.name = slice,
            "name" => {
                // `constant T : Type`
                let before = text.get(..start).and_then(|text| text.trim_end().strip_suffix(':'));
                let name = before.map_or("", str::trim_end);
                declaration.is_type |= slice == "Type" && name.ends_with(declaration.name);
                declaration.mentions.push(slice);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests;
