//! Diagnostics as JSON, for other programs.

use evc_base::{Diagnostic, Label, Position, SourceMap, Span};
use evc_driver::rust::respelled;
use serde_json::{Value, json};

/// One object per line.
pub(super) fn lines(sources: &SourceMap, diagnostics: &[Diagnostic]) -> String {
    diagnostics.iter().map(|diagnostic| format!("{}\n", object(sources, diagnostic))).collect()
}

/// A diagnostic as a JSON object; lines and columns count from 1.
fn object(sources: &SourceMap, diagnostic: &Diagnostic) -> Value {
    let diagnostic = respelled(sources, diagnostic);
    let label = |label: &Label| {
        json!({
            "file": sources.source(label.span.file).name,
            "span": range(sources, label.span),
            "message": label.text,
        })
    };
    json!({
        "code": diagnostic.code.to_string(),
        "severity": diagnostic.severity.name(),
        "message": diagnostic.message,
        "file": sources.source(diagnostic.primary.span.file).name,
        "span": range(sources, diagnostic.primary.span),
        "labels": std::iter::once(&diagnostic.primary)
            .chain(&diagnostic.labels)
            .map(label)
            .collect::<Vec<_>>(),
        "notes": diagnostic.notes,
        "help": diagnostic.help,
    })
}

fn range(sources: &SourceMap, span: Span) -> Value {
    let object = |at: Position| json!({ "line": at.line, "column": at.column });
    let place = sources.place(span);
    json!({ "start": object(place.start), "end": object(place.end) })
}

#[cfg(test)]
mod tests;
