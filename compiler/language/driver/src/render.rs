//! Renders diagnostics as text.

use codespan_reporting::diagnostic as cs;
use codespan_reporting::files::{Error, Files};
use codespan_reporting::term::{self, termcolor};
use evc_base::{Diagnostic, FileId, Label, Position, Severity, SourceMap};

use crate::rust::respelled;

/// The maximum length in bytes of a source line that is shown in an excerpt.
const LINE_BYTES_MAX: usize = 2000;

/// The output format of diagnostics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// With an excerpt of the source text.
    Human,
    /// One line.
    Short,
}

/// Renders diagnostics, each ending in a line break; `color` applies only to [`Format::Human`].
pub fn render(
    sources: &SourceMap,
    diagnostics: &[Diagnostic],
    format: Format,
    color: bool,
) -> String {
    let rendered = |found| render_one(sources, &respelled(sources, found), format, color);
    diagnostics.iter().map(rendered).collect()
}

/// Renders a single `diagnostic` in the given `format`.
fn render_one(sources: &SourceMap, diagnostic: &Diagnostic, format: Format, color: bool) -> String {
    match format {
        Format::Human => render_with_excerpt(sources, diagnostic, color),
        Format::Short => {
            let span = diagnostic.primary.span;
            let name = &sources.source(span.file).name;
            let at = sources.position(span);
            let severity = diagnostic.severity.name();
            let code = diagnostic.code;
            let message = &diagnostic.message;
            format!("{name}:{}:{}: {severity}[{code}]: {message}\n", at.line, at.column)
        }
    }
}

/// Renders `diagnostic` with source excerpts, labels, notes and help. The excerpts are omitted if a
/// line is too long.
fn render_with_excerpt(sources: &SourceMap, diagnostic: &Diagnostic, color: bool) -> String {
    let severity = match diagnostic.severity {
        Severity::Error => cs::Severity::Error,
        Severity::Warning => cs::Severity::Warning,
        Severity::Note => cs::Severity::Note,
    };
    let label = |style, label: &Label| {
        let range = sources.original_byte_range(label.span);
        cs::Label::new(style, label.span.file, range).with_message(&label.text)
    };
    let labels = std::iter::once(label(cs::LabelStyle::Primary, &diagnostic.primary))
        .chain(diagnostic.labels.iter().map(|other| label(cs::LabelStyle::Secondary, other)));
    let mut labels: Vec<_> = labels.collect();
    let mut notes = diagnostic.notes.clone();
    if labels.iter().any(|label| has_long_line(sources, label)) {
        labels.clear();
        let span = diagnostic.primary.span;
        let name = &sources.source(span.file).name;
        let Position { line, column, .. } = sources.position(span);
        notes.insert(0, format!("at {name}:{line}:{column}, in a line that is too long to show"));
    }
    if notes.len() > 1 {
        notes = vec![notes.join("\n")];
    }
    notes.extend(diagnostic.help.iter().map(|help| format!("help: {help}")));
    let report = cs::Diagnostic::new(severity)
        .with_code(diagnostic.code.to_string())
        .with_message(&diagnostic.message)
        .with_labels(labels)
        .with_notes(notes);
    let config = term::Config::default();
    let mut buffer = if color { termcolor::Buffer::ansi() } else { termcolor::Buffer::no_color() };
    let styles = term::Styles::default();
    let mut writer = term::StylesWriter::new(&mut buffer, &styles);
    match term::emit_to_write_style(&mut writer, &config, &Texts(sources), &report) {
        Ok(()) => {
            let text = String::from_utf8_lossy(buffer.as_slice());
            let lines: Vec<_> = text.trim_end().lines().map(str::trim_end).collect();
            format!("{}\n\n", lines.join("\n"))
        }
        // The renderer rejects spans outside the source text, but the diagnostic must still be
        // shown.
        Err(_) => render_one(sources, diagnostic, Format::Short, color),
    }
}

/// Whether a label begins in a line that would fill the screen.
fn has_long_line(sources: &SourceMap, label: &cs::Label<FileId>) -> bool {
    let source = sources.source(label.file_id).original_file();
    let line = source.position(label.range.start as u32).line as usize - 1;
    source.line_bounds(line).is_some_and(|bounds| bounds.len() > LINE_BYTES_MAX)
}

/// Adapts the source map to the renderer's interface.
struct Texts<'a>(&'a SourceMap);

impl<'a> Files<'a> for Texts<'_>
where
    Self: 'a,
{
    type FileId = FileId;
    type Name = &'a str;
    type Source = &'a str;

    fn name(&'a self, id: FileId) -> Result<&'a str, Error> {
        Ok(&self.0.source(id).name)
    }

    fn source(&'a self, id: FileId) -> Result<&'a str, Error> {
        Ok(&self.0.source(id).original_file().text)
    }

    fn line_index(&'a self, id: FileId, byte: usize) -> Result<usize, Error> {
        Ok(self.0.source(id).original_file().position(byte as u32).line as usize - 1)
    }

    fn line_range(&'a self, id: FileId, line: usize) -> Result<std::ops::Range<usize>, Error> {
        let source = self.0.source(id).original_file();
        let bounds = source.line_bounds(line);
        bounds.ok_or(Error::LineTooLarge { given: line, max: source.line_count() - 1 })
    }
}

#[cfg(test)]
mod tests;
