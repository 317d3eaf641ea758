//! The formatter: converts syntax trees to text.
//!
//! [`print`] writes a tree in the standard layout. [`format`] also preserves what only the source
//! contains: comments, empty lines between declarations, the way literals are written, and the
//! author's choice to put a body on its own line. `items`, `exprs` and `terms` convert the tree to
//! a document (`doc`), `source` extracts what the tree lacks, `weave` adds that to the document,
//! and `layout` breaks the lines.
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
use doc::{Doc, concat, end_of_file_token, nest, token};
pub use fragments::Fragments;

/// Formats the source `text`. The result ends in a line break unless it is empty, and uses the same
/// line ending as the first line of `text`.
///
/// # Errors
/// A text with errors is not formatted; its diagnostics are returned.
pub fn format(file: FileId, text: &str) -> Result<String, Vec<Diagnostic>> {
    format_including(&Fields::default(), file, text)
}

/// Like [`format()`], for a source file whose includes declare the record fields `included`.
///
/// # Errors
/// A text with errors is not formatted; its diagnostics are returned.
pub fn format_including(
    included: &Fields,
    file: FileId,
    text: &str,
) -> Result<String, Vec<Diagnostic>> {
    let format = |text: &str| format_lines(included, file, text);
    match detect_line_ending(text) {
        "\n" => format(text),
        // Both line endings are one byte long, so the spans of diagnostics remain correct.
        "\r" => format(&text.replace('\r', "\n")).map(|text| text.replace('\n', "\r")),
        end => format(text).map(|text| text.replace('\n', end)),
    }
}

/// Returns the line ending that the first line of `text` uses.
fn detect_line_ending(text: &str) -> &'static str {
    match text.split_once('\n') {
        Some((first, _)) if first.ends_with('\r') => "\r\n",
        None if text.contains('\r') => "\r",
        _ => "\n",
    }
}

/// Formats `text`, whose lines end in line feeds, as do the lines of the result.
fn format_lines(included: &Fields, file: FileId, text: &str) -> Result<String, Vec<Diagnostic>> {
    let (program, diagnostics) = parse_including(included, file, text);
    if diagnostics.iter().any(Diagnostic::is_error) {
        return Err(diagnostics);
    }
    let mut doc = Printer::default().program_doc(&program, false);
    weave::weave_in_source(&mut doc, text);
    Ok(layout::render(&doc))
}

/// Prints `program` with its documentation comments. The result ends in a line break unless it is
/// empty.
///
/// The tree must come from a text without errors, or be equal to such a tree: the text of an error
/// node cannot be parsed again.
pub fn print(program: &Program) -> String {
    layout::render(&Printer::default().program_doc(program, true))
}

/// Turns trees into documents.
#[derive(Debug, Default)]
struct Printer {
    /// The operators declared so far.
    scope: Scope,
}

impl Printer {
    /// Converts `program` to a document. If `documented` is set, documentation comments are taken
    /// from the tree; otherwise they are added later with the other comments of the source.
    fn program_doc(&mut self, program: &Program, documented: bool) -> Doc {
        let mut parts = Vec::new();
        if let Some(name) = &program.name {
            parts.push(concat([token("specification"), Doc::Space, terms::name_doc(name)]));
        }
        let items = |this: &mut Self, list: &[Item], parts: &mut Vec<Doc>| {
            for item in list {
                if documented && let Some(doc) = item.doc.as_ref() {
                    parts.push(doc_comment_doc(doc));
                }
                parts.push(this.item_doc(&item.kind));
            }
        };
        items(self, &program.items, &mut parts);
        if let Some(main) = &program.main {
            let main = self.whole_expr_doc(main);
            parts.push(concat([token("main"), Doc::Space, nest(5, [main])]));
        }
        items(self, &program.properties, &mut parts);
        parts.push(end_of_file_token());
        let mut doc =
            concat(parts.into_iter().flat_map(|part| [part.starting_declaration(), Doc::Hard]));
        glue_reserved_names(&mut doc);
        doc
    }
}

/// Removes the spaces around a dot that precedes a reserved word, as in the pattern `head.data`.
/// With spaces, the word would not be parsed as a name.
fn glue_reserved_names(doc: &mut Doc) {
    let mut leaves = Vec::new();
    doc.collect_leaves(&mut leaves);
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

/// Returns the document for the documentation comment `(** text *)`, with its lines aligned.
fn doc_comment_doc(text: &str) -> Doc {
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
