//! Diagnostics as JSON, for other programs.

use evc_base::{Diagnostic, Label, Position, SourceMap, Span};
use evc_driver::rust::respelled;
use serde_json::{Value, json};

/// Formats `diagnostics` as JSON, one object per line.
pub(super) fn diagnostics_to_lines(sources: &SourceMap, diagnostics: &[Diagnostic]) -> String {
    diagnostics
        .iter()
        .map(|diagnostic| format!("{}\n", diagnostic_to_json(sources, diagnostic)))
        .collect()
}

/// Converts `diagnostic` to a JSON object. Lines and columns count from 1.
fn diagnostic_to_json(sources: &SourceMap, diagnostic: &Diagnostic) -> Value {
    let diagnostic = respelled(sources, diagnostic);
    let label = |label: &Label| {
        json!({
            "file": sources.source(label.span.file).name,
            "span": span_to_json(sources, label.span),
            "message": label.text,
        })
    };
    json!({
        "code": diagnostic.code.to_string(),
        "severity": diagnostic.severity.name(),
        "message": diagnostic.message,
        "file": sources.source(diagnostic.primary.span.file).name,
        "span": span_to_json(sources, diagnostic.primary.span),
        "labels": std::iter::once(&diagnostic.primary)
            .chain(&diagnostic.labels)
            .map(label)
            .collect::<Vec<_>>(),
        "notes": diagnostic.notes,
        "help": diagnostic.help,
    })
}

fn span_to_json(sources: &SourceMap, span: Span) -> Value {
    let object = |at: Position| json!({ "line": at.line, "column": at.column });
    let place = sources.position_range(span);
    json!({ "start": object(place.start), "end": object(place.end) })
}

#[cfg(test)]
mod tests;
