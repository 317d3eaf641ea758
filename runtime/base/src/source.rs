//! The texts a compilation reads, with line and column of every byte.

use std::ops::Range;

use crate::embedding::Embedding;
pub use crate::position::Position;
use crate::span::{FileId, Span};

/// One text with the name it is reported under.
#[derive(Clone, Debug)]
pub struct Source {
    /// The name shown to users: the path as they wrote it, or `<stdin>`.
    pub name: String,
    /// The whole text. If it is embedded in another file, this is its translation to evml.
    pub text: String,
    /// Whether it is a text of the library, which users do not have.
    is_library: bool,
    /// Byte offset of the start of every line.
    lines: Vec<u32>,
    embedding: Option<Embedding>,
    /// The text is embedded in this file. A macro gets only tokens, and so has no such file.
    host: Option<Box<Source>>,
}

impl Source {
    /// A text under a name.
    fn new(name: String, text: String, is_library: bool) -> Self {
        let starts = text.bytes().enumerate().filter(|(_, b)| *b == b'\n');
        let lines = std::iter::once(0).chain(starts.map(|(i, _)| i as u32 + 1)).collect();
        Self { name, text, is_library, lines, embedding: None, host: None }
    }

    /// Tells where the text comes from, if it is embedded in another file.
    pub fn embedding(&self) -> Option<&Embedding> {
        self.embedding.as_ref()
    }

    /// Returns the path that loads this text again. Unlike the name, it chooses among the texts of
    /// one file.
    pub fn path(&self) -> &str {
        self.embedding.as_ref().map_or(&self.name, |embedding| &embedding.path)
    }

    /// Returns the file as its author has written it: the host of an embedded text, or else the
    /// text itself.
    pub fn written(&self) -> &Self {
        self.host.as_deref().unwrap_or(self)
    }

    /// How many lines the text has; a line break at the end starts one more.
    pub fn line_count(&self) -> usize {
        self.lines.len()
    }

    /// The bytes of a line, counted from 0, with its line break; `None` past the last.
    pub fn line_bounds(&self, line: usize) -> Option<Range<usize>> {
        let start = *self.lines.get(line)? as usize;
        let end = self.lines.get(line + 1).map_or(self.text.len(), |next| *next as usize);
        Some(start..end)
    }

    /// Line and column of a byte offset; an offset past the end counts as the end, and one inside
    /// a character as its start. For an embedded text, they are those in its host.
    pub fn position(&self, offset: u32) -> Position {
        if let Some(embedding) = &self.embedding {
            return embedding.start_of(offset);
        }
        let offset = self.text.floor_char_boundary(offset as usize) as u32;
        let line = self.lines.partition_point(|start| *start <= offset).max(1) - 1;
        let start = self.lines.get(line).copied().unwrap_or(0);
        let before = self.text.get(start as usize..offset as usize).unwrap_or("");
        Position { line: line as u32 + 1, column: before.chars().count() as u32 + 1 }
    }

    /// Finds the bytes between two positions of a text that is not embedded.
    pub fn bytes_at(&self, place: &Range<Position>) -> Range<usize> {
        let offset = |Position { line, column }| {
            let bounds = self.line_bounds(line as usize - 1).expect("the text has this line");
            let text = self.text.get(bounds.clone()).expect("a line has whole characters");
            let found = text.char_indices().nth(column as usize - 1);
            found.map_or(bounds.end, |(offset, _)| bounds.start + offset)
        };
        offset(place.start)..offset(place.end)
    }
}

/// All texts of one compilation, in the order they were loaded.
#[derive(Clone, Debug, Default)]
pub struct SourceMap {
    files: Vec<Source>,
}

impl SourceMap {
    /// No texts.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a text and returns the id its spans carry.
    pub fn add(&mut self, name: impl Into<String>, text: impl Into<String>) -> FileId {
        self.push(Source::new(name.into(), text.into(), false))
    }

    /// Adds a text of the library.
    pub fn add_library(&mut self, name: impl Into<String>, text: impl Into<String>) -> FileId {
        self.push(Source::new(name.into(), text.into(), true))
    }

    /// Adds a text that was translated from a part of the file `name`, whose whole text is `host`.
    pub fn add_embedded(
        &mut self,
        name: &str,
        text: String,
        embedding: Embedding,
        host: Option<String>,
    ) -> FileId {
        let host = host.map(|host| Box::new(Source::new(name.to_owned(), host, false)));
        let source = Source::new(name.to_owned(), text, false);
        self.push(Source { embedding: Some(embedding), host, ..source })
    }

    fn push(&mut self, source: Source) -> FileId {
        let id = FileId(self.files.len() as u32);
        self.files.push(source);
        id
    }

    /// The text behind an id.
    ///
    /// # Panics
    /// If the id comes from another map: ids are only made by [`SourceMap::add`].
    pub fn source(&self, file: FileId) -> &Source {
        self.files.get(file.0 as usize).expect("a file id comes from its own source map")
    }

    /// The texts of all files that are not part of the library, in the order in which they were
    /// added.
    pub fn own_texts(&self) -> impl Iterator<Item = &str> {
        let sources = self.files.iter().filter(|source| !source.is_library);
        sources.map(|source| source.text.as_str())
    }

    /// The characters a span covers.
    pub fn text(&self, span: Span) -> &str {
        let text = &self.source(span.file).text;
        text.get(span.start as usize..span.end as usize).unwrap_or("")
    }

    /// Returns the characters of a span in the spelling of their author, for a report. Tokens of a
    /// host are written on one line, without the comments between them.
    pub fn quote(&self, span: Span) -> String {
        let source = self.source(span.file);
        let (embedding, host) = match (&source.embedding, &source.host) {
            (Some(embedding), Some(host)) if embedding.is_respelled => (embedding, host),
            _ => return self.text(span).to_owned(),
        };
        let mut quoted = String::new();
        let mut last_end = None;
        for place in embedding.places_of(span.start..span.end) {
            if last_end.is_some_and(|end| end != place.start) {
                quoted.push(' ');
            }
            quoted.push_str(host.text.get(host.bytes_at(place)).expect("the host has this place"));
            last_end = Some(place.end);
        }
        quoted
    }

    /// Whether the author of a span has written it in another spelling than that of evml.
    pub fn is_respelled(&self, span: Span) -> bool {
        self.source(span.file).embedding().is_some_and(|embedding| embedding.is_respelled)
    }

    /// Finds the bytes of a span in the [written](Source::written) file.
    pub fn written_bytes(&self, span: Span) -> Range<usize> {
        match &self.source(span.file).host {
            Some(host) => host.bytes_at(&self.place(span)),
            None => span.start as usize..span.end as usize,
        }
    }

    /// Where a span starts.
    pub fn position(&self, span: Span) -> Position {
        self.source(span.file).position(span.start)
    }

    /// Tells where a span starts and where it ends.
    pub fn place(&self, span: Span) -> Range<Position> {
        let source = self.source(span.file);
        let start = source.position(span.start);
        match &source.embedding {
            Some(_) if span.start == span.end => start..start,
            // The tokens that one macro of Rust gives to another can come in any order.
            Some(embedding) => start..embedding.end_of(span.end).max(start),
            None => start..source.position(span.end),
        }
    }

    /// Whether a place is in the library.
    pub fn is_library(&self, span: Span) -> bool {
        self.source(span.file).is_library
    }

    /// How a fault cites a place: the name of its file without directories, and where the span
    /// starts. A place in the library is not cited: users do not have its text, and want to know
    /// where their own text called the library.
    pub fn cited(&self, span: Span) -> Option<(&str, Position)> {
        let source = self.source(span.file);
        let name = source.name.rsplit(['/', '\\']).next().unwrap_or(&source.name);
        (!source.is_library).then(|| (name, source.position(span.start)))
    }
}

#[cfg(test)]
mod tests;
