//! Selects the part of the library that a program needs.
//!
//! Parsing the whole library takes longer than parsing a small program. So the library is only
//! split into declarations, each with the names that it mentions. Only the imported declarations
//! are parsed, with everything that they mention in turn. Of the others, only the names are known,
//! for hints. If a text uses a name without importing it, the names that it mentions count as
//! imported. So a text with all its imports has the same tree however large the library grows.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::LazyLock;

use evc_base::{FileId, SourceMap};
use evc_sema::Library;
use evc_stdlib::LIBRARY;
use evc_syntax::ast::{ItemKind, Program};

/// The library, split once per process.
static OUTLINE: LazyLock<Outline> = LazyLock::new(Outline::read);

/// The declarations of the library.
struct Outline {
    declarations: Vec<Declaration>,
    /// Their indices in the list, by name.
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
    /// All names in it.
    mentions: Vec<&'static str>,
}

/// The parsed part of the library.
pub struct Part {
    files: Vec<Program>,
    other_values: Vec<&'static str>,
    other_types: Vec<&'static str>,
}

impl Part {
    /// Converts it to the form that analysis needs.
    pub fn as_library(&self) -> Library<'_> {
        Library {
            files: &self.files,
            other_values: &self.other_values,
            other_types: &self.other_types,
        }
    }
}

/// The names that the library defines, including types, in no particular order.
pub fn library_names() -> impl Iterator<Item = &'static str> {
    OUTLINE.declarations.iter().map(|declaration| declaration.name)
}

/// The files of the library: the names that diagnostics show, and their texts.
pub fn library_files() -> &'static [(&'static str, &'static str)] {
    LIBRARY
}

/// Adds the files of the library to `sources`, and returns the id of the first one.
pub fn add(sources: &mut SourceMap) -> FileId {
    let ids: Vec<_> =
        LIBRARY.iter().map(|(name, text)| sources.add_library(*name, *text)).collect();
    ids.first().copied().expect("the library has files")
}

/// The whole library. Its files were added to the sources from `first` on.
pub fn whole(first: FileId) -> Part {
    let files = (first.0..).zip(LIBRARY);
    let files = files.map(|(file, (_, text))| evc_syntax::parse(FileId(file), text).0).collect();
    Part { files, other_values: Vec::new(), other_types: Vec::new() }
}

/// Whether the text with a name sees the library without imports. Those of EventML do not.
pub fn needs_no_imports(name: &str) -> bool {
    !name.ends_with(".esh") && !name.ends_with(".eml")
}

/// The names of the library that occur in a text.
pub fn mentioned(text: &str) -> impl Iterator<Item = &'static str> {
    let (tokens, _) = evc_syntax::tokens(FileId(0), text);
    let words =
        tokens.into_iter().filter_map(|(span, _)| text.get(span.start as usize..span.end as usize));
    words.filter_map(|word| Some(*OUTLINE.named.get_key_value(word)?.0))
}

/// The part of the library that some programs import, with some `more` names. Its files were added
/// from `first` on.
pub fn needed<'p>(
    first: FileId,
    programs: impl Iterator<Item = &'p Program>,
    more: &[&'static str],
) -> Part {
    let needed = OUTLINE.needed(programs, more);
    let mut texts: BTreeMap<usize, String> = BTreeMap::new();
    let mut other_values = Vec::new();
    let mut other_types = Vec::new();
    for (at, declaration) in OUTLINE.declarations.iter().enumerate() {
        if needed.contains(&at) {
            let text = texts.entry(declaration.file).or_default();
            declaration.write(text);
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
    /// Appends the declaration to a text, with blanks for everything omitted before it, so that
    /// every place is the same as in the library's file.
    fn write(&self, text: &mut String) {
        let whole = LIBRARY.get(self.file).map_or("", |(_, text)| text);
        let blanks = self.bytes.start - text.len();
        text.extend(std::iter::repeat_n(' ', blanks));
        text.push_str(whole.get(self.bytes.clone()).unwrap_or(""));
    }
}

impl Outline {
    fn read() -> Self {
        let mut declarations = Vec::new();
        for (file, (_, text)) in LIBRARY.iter().enumerate() {
            split(file, text, &mut declarations);
        }
        let named = declarations.iter().enumerate().map(|(at, each)| (each.name, at)).collect();
        Self { declarations, named }
    }

    /// The declarations that the programs import or the language itself uses, with everything that
    /// they depend on.
    fn needed<'p>(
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

/// Splits a file into its declarations. A line that starts with documentation or, if there is none,
/// with a reserved word begins a declaration; no other line does.
fn split(file: usize, text: &'static str, declarations: &mut Vec<Declaration>) {
    let (tokens, _) = evc_syntax::tokens(FileId(0), text);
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
