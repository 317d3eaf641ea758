//! The formatter: converts syntax trees to text.
//!
//! [`print`] writes a tree in the standard layout. [`format`] also preserves what only the source
//! contains: comments, empty lines between declarations, the spelling of literals, and the author's
//! choice to put a body on its own line. `items`, `exprs` and `terms` convert the tree to a
//! document (`doc`), `source` extracts what the tree lacks, `weave` adds that to the document, and
//! `layout` breaks the lines.
//!
//! Parsing the printed text gives the same tree, and formatting a formatted text changes nothing.

mod clauses;
mod doc;
mod exprs;
mod fragments;
mod items;
mod layout;
mod records;
mod source;
mod terms;
#[cfg(test)]
pub(crate) mod tests;
mod weave;

use evc_base::{Diagnostic, FileId};

use crate::ast::{Item, Program};
use crate::fixity::Scope;
use crate::parser::parse_including;
use crate::reading::Fields;
use crate::relaxed::is_reserved;
use doc::{Doc, concat, end, nest, token};
pub use fragments::Fragments;

/// Formats a text. The result ends in a line break, unless it is empty. All line ends are like the
/// first one of the text.
///
/// # Errors
/// A text with errors is not formatted; its diagnostics are returned.
pub fn format(file: FileId, text: &str) -> Result<String, Vec<Diagnostic>> {
    format_including(&Fields::default(), file, text)
}

/// Like [`format()`], for a text whose includes declare fields.
///
/// # Errors
/// A text with errors is not formatted; its diagnostics are returned.
pub fn format_including(
    included: &Fields,
    file: FileId,
    text: &str,
) -> Result<String, Vec<Diagnostic>> {
    let format = |text: &str| format_lines(included, file, text);
    match line_end(text) {
        "\n" => format(text),
        // Both line ends have one byte, so the places in diagnostics remain correct.
        "\r" => format(&text.replace('\r', "\n")).map(|text| text.replace('\n', "\r")),
        end => format(text).map(|text| text.replace('\n', end)),
    }
}

/// The first line end of a text.
fn line_end(text: &str) -> &'static str {
    match text.split_once('\n') {
        Some((first, _)) if first.ends_with('\r') => "\r\n",
        None if text.contains('\r') => "\r",
        _ => "\n",
    }
}

/// Formats a text. Its lines, and those of the result, end in line feeds.
fn format_lines(included: &Fields, file: FileId, text: &str) -> Result<String, Vec<Diagnostic>> {
    let (program, diagnostics) = parse_including(included, file, text);
    if diagnostics.iter().any(Diagnostic::is_error) {
        return Err(diagnostics);
    }
    let mut doc = Printer::default().program(&program, false);
    weave::weave(&mut doc, text);
    Ok(layout::render(&doc))
}

/// The text of a tree, with its documentation. It ends in a line break, unless it is empty.
///
/// The tree must come from a text without errors, or be equal to such a tree: the text of an error
/// node cannot be parsed again.
pub fn print(program: &Program) -> String {
    layout::render(&Printer::default().program(program, true))
}

/// Turns trees into documents.
#[derive(Debug, Default)]
struct Printer {
    /// The operators declared so far.
    scope: Scope,
}

impl Printer {
    /// Converts a whole program. Documentation is taken from the tree if `documented` holds;
    /// otherwise it is among the comments of the source.
    fn program(&mut self, program: &Program, documented: bool) -> Doc {
        let mut parts = Vec::new();
        if let Some(name) = &program.name {
            parts.push(concat([token("specification"), Doc::Space, terms::name(name)]));
        }
        let items = |this: &mut Self, list: &[Item], parts: &mut Vec<Doc>| {
            for item in list {
                if let Some(doc) = item.doc.as_ref().filter(|_| documented) {
                    parts.push(documentation(doc));
                }
                parts.push(this.item(&item.kind));
            }
        };
        items(self, &program.items, &mut parts);
        if let Some(main) = &program.main {
            let main = self.whole(main);
            parts.push(concat([token("main"), Doc::Space, nest(5, [main])]));
        }
        items(self, &program.properties, &mut parts);
        parts.push(end());
        let mut doc = concat(parts.into_iter().flat_map(|part| [part.begin(), Doc::Hard]));
        glue_reserved_names(&mut doc);
        doc
    }
}

/// Keeps blanks away from a dot before a reserved word, as in the pattern `head.data`. With blanks,
/// the word would be no name.
fn glue_reserved_names(doc: &mut Doc) {
    let mut leaves = Vec::new();
    doc.leaves(&mut leaves);
    for at in 1..leaves.len() {
        if let Some([dot, word]) = leaves.get_mut(at - 1..=at)
            && dot.text == "."
            && word.is_name
            && is_reserved(&word.text)
        {
            dot.is_glued = true;
            word.is_glued = true;
        }
    }
}

/// A documentation comment, with its lines aligned.
fn documentation(text: &str) -> Doc {
    let mut comment = String::from("(** ");
    for (at, line) in text.lines().enumerate() {
        if at > 0 {
            comment.push('\n');
            if !line.is_empty() {
                comment.push_str("    ");
            }
        }
        comment.push_str(line);
    }
    token(&(comment + " *)"))
}
