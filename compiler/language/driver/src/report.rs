//! Diagnostics for Rust programs that report their errors with miette.

use std::fmt::Display;

use evc_base::{Diagnostic, Label, Severity, SourceMap, Span};
use miette::{LabeledSpan, NamedSource, SourceCode};

use crate::LoadError;
use crate::rust::respelled;

/// A diagnostic together with the source file that it refers to, in the form that miette can print.
#[derive(Debug, thiserror::Error)]
#[error("{}", .diagnostic.message)]
pub struct Finding {
    diagnostic: Diagnostic,
    text: NamedSource<String>,
}

impl Finding {
    /// Pairs `diagnostic` with its source file from `sources`.
    pub fn new(diagnostic: Diagnostic, sources: &SourceMap) -> Self {
        let mut diagnostic = respelled(sources, &diagnostic).into_owned();
        for label in diagnostic.labels.iter_mut().chain([&mut diagnostic.primary]) {
            let bytes = sources.original_byte_range(label.span);
            label.span = Span::new(label.span.file, bytes.start as u32, bytes.end as u32);
        }
        let source = sources.source(diagnostic.primary.span.file).original_file();
        let text = NamedSource::new(&source.name, source.text.clone());
        Self { diagnostic, text }
    }
}

impl miette::Diagnostic for Finding {
    fn code(&self) -> Option<Box<dyn Display + '_>> {
        Some(Box::new(self.diagnostic.code))
    }

    fn severity(&self) -> Option<miette::Severity> {
        Some(match self.diagnostic.severity {
            Severity::Note => miette::Severity::Advice,
            Severity::Warning => miette::Severity::Warning,
            Severity::Error => miette::Severity::Error,
        })
    }

    /// Returns the notes, such as the expected and the actual type, followed by the help text.
    fn help(&self) -> Option<Box<dyn Display + '_>> {
        let Diagnostic { notes, help, .. } = &self.diagnostic;
        let lines: Vec<&str> = notes.iter().chain(help).map(String::as_str).collect();
        if lines.is_empty() { None } else { Some(Box::new(lines.join("\n"))) }
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        Some(&self.text)
    }

    /// Returns the labels that are in the same file as the primary label, because miette shows only
    /// one file per diagnostic.
    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        let Diagnostic { primary, labels, .. } = &self.diagnostic;
        let text = |label: &Label| Some(label.text.clone()).filter(|text| !text.is_empty());
        let bytes = |label: &Label| label.span.start as usize..label.span.end as usize;
        let first = LabeledSpan::new_primary_with_span(text(primary), bytes(primary));
        let others = labels.iter().filter(|label| label.span.file == primary.span.file);
        let others = others.map(move |label| LabeledSpan::new_with_span(text(label), bytes(label)));
        Some(Box::new([first].into_iter().chain(others)))
    }
}

impl miette::Diagnostic for LoadError {
    fn help(&self) -> Option<Box<dyn Display + '_>> {
        let help = match self {
            Self::Io { .. } if self.is_not_found() => "a path is relative to the current folder",
            Self::TooLarge { .. } => "check the path, or split the text into several files",
            Self::Io { .. } => return None,
        };
        Some(Box::new(help))
    }
}
