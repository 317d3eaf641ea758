//! The source files of a compilation, and the conversion of byte offsets to lines and columns.

use std::ops::Range;

use crate::embedding::Embedding;
pub use crate::position::Position;
use crate::span::{FileId, Span};

/// A source text, with the file name that diagnostics show for it.
#[derive(Clone, Debug)]
pub struct Source {
    /// The name shown to users: the path as they wrote it, or `<stdin>`.
    pub name: String,
    /// The whole text. If it is embedded in another file, this is its translation to evml.
    pub text: String,
    /// Whether the source belongs to the standard library, whose files users do not have.
    is_library: bool,
    /// Byte offset of the start of every line.
    lines: Vec<u32>,
    embedding: Option<Embedding>,
    /// The file in which this text is embedded, if any. It is `None` inside a macro, which receives
    /// only tokens.
    host: Option<Box<Source>>,
}

impl Source {
    /// Creates a source called `name`, and indexes the lines of `text`.
    fn new(name: String, text: String, is_library: bool) -> Self {
        let starts = text.bytes().enumerate().filter(|(_, b)| *b == b'\n');
        let lines = std::iter::once(0).chain(starts.map(|(i, _)| i as u32 + 1)).collect();
        Self { name, text, is_library, lines, embedding: None, host: None }
    }

    /// Returns the map back to the host file, if this source is embedded in another file.
    pub fn embedding(&self) -> Option<&Embedding> {
        self.embedding.as_ref()
    }

    /// Returns the path with which this source can be loaded again. Unlike `name`, it selects one
    /// specification in a file that contains several.
    pub fn path(&self) -> &str {
        self.embedding.as_ref().map_or(&self.name, |embedding| &embedding.path)
    }

    /// Returns the file as its author wrote it: the host file if this source is embedded, and
    /// otherwise this source itself.
    pub fn original_file(&self) -> &Self {
        self.host.as_deref().unwrap_or(self)
    }

    /// Returns the number of lines. A final line break starts an additional, empty line.
    pub fn line_count(&self) -> usize {
        self.lines.len()
    }

    /// Returns the byte range of `line` (counted from 0), including its line break, or `None` if
    /// there is no such line.
    pub fn line_bounds(&self, line: usize) -> Option<Range<usize>> {
        let start = *self.lines.get(line)? as usize;
        let end = self.lines.get(line + 1).map_or(self.text.len(), |next| *next as usize);
        Some(start..end)
    }

    /// Returns the line and column of the byte at `offset`. An offset past the end counts as the
    /// end, and an offset inside a character as the start of that character. For an embedded
    /// source, the position refers to the host file.
    pub fn position(&self, offset: u32) -> Position {
        if let Some(embedding) = &self.embedding {
            return embedding.host_start_position(offset);
        }
        let offset = self.text.floor_char_boundary(offset as usize) as u32;
        let line = self.lines.partition_point(|start| *start <= offset).max(1) - 1;
        let start = self.lines.get(line).copied().unwrap_or(0);
        let before = self.text.get(start as usize..offset as usize).unwrap_or("");
        Position { line: line as u32 + 1, column: before.chars().count() as u32 + 1 }
    }

    /// Converts the range of positions `place` to a range of bytes. The source must not be
    /// embedded.
    pub fn byte_range_of(&self, place: &Range<Position>) -> Range<usize> {
        let offset = |Position { line, column }| {
            let bounds = self.line_bounds(line as usize - 1).expect("the text has this line");
            let text = self.text.get(bounds.clone()).expect("a line has whole characters");
            let found = text.char_indices().nth(column as usize - 1);
            found.map_or(bounds.end, |(offset, _)| bounds.start + offset)
        };
        offset(place.start)..offset(place.end)
    }
}

/// All source files of one compilation, in the order in which they were loaded.
#[derive(Clone, Debug, Default)]
pub struct SourceMap {
    files: Vec<Source>,
}

impl SourceMap {
    /// Creates an empty source map.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a source file of the user, and returns the ID for its spans.
    pub fn add(&mut self, name: impl Into<String>, text: impl Into<String>) -> FileId {
        self.push(Source::new(name.into(), text.into(), false))
    }

    /// Adds a source file of the standard library, and returns its ID.
    pub fn add_library(&mut self, name: impl Into<String>, text: impl Into<String>) -> FileId {
        self.push(Source::new(name.into(), text.into(), true))
    }

    /// Adds `text`, which was translated from a part of the file `name`, and returns its ID. `host`
    /// is the whole content of that file, if it is available.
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

    /// Returns the source with the ID `file`.
    ///
    /// # Panics
    /// If the id comes from another map: ids are only made by [`SourceMap::add`].
    pub fn source(&self, file: FileId) -> &Source {
        self.files.get(file.0 as usize).expect("a file id comes from its own source map")
    }

    /// Returns the contents of the user's source files, in the order in which they were added. The
    /// standard library is left out.
    pub fn own_texts(&self) -> impl Iterator<Item = &str> {
        let sources = self.files.iter().filter(|source| !source.is_library);
        sources.map(|source| source.text.as_str())
    }

    /// Returns the source text that `span` covers.
    pub fn text(&self, span: Span) -> &str {
        let text = &self.source(span.file).text;
        text.get(span.start as usize..span.end as usize).unwrap_or("")
    }

    /// Returns the source text of `span` in the syntax that its author used, for a report. If that
    /// is the syntax of a host file, the tokens are joined on one line, without the comments
    /// between them.
    pub fn quote(&self, span: Span) -> String {
        let source = self.source(span.file);
        let (embedding, host) = match (&source.embedding, &source.host) {
            (Some(embedding), Some(host)) if embedding.is_respelled => (embedding, host),
            _ => return self.text(span).to_owned(),
        };
        let mut quoted = String::new();
        let mut last_end = None;
        for place in embedding.host_ranges(span.start..span.end) {
            if last_end.is_some_and(|end| end != place.start) {
                quoted.push(' ');
            }
            quoted.push_str(
                host.text.get(host.byte_range_of(place)).expect("the host has this place"),
            );
            last_end = Some(place.end);
        }
        quoted
    }

    /// Returns whether the author wrote `span` in the syntax of a host file, such as Rust, and not
    /// in evml's.
    pub fn uses_host_syntax(&self, span: Span) -> bool {
        self.source(span.file).embedding().is_some_and(|embedding| embedding.is_respelled)
    }

    /// Returns the byte range of `span` in the [original file](Source::original_file), which is the
    /// host file for an embedded source.
    pub fn original_byte_range(&self, span: Span) -> Range<usize> {
        match &self.source(span.file).host {
            Some(host) => host.byte_range_of(&self.position_range(span)),
            None => span.start as usize..span.end as usize,
        }
    }

    /// Returns the line and column at which `span` starts.
    pub fn position(&self, span: Span) -> Position {
        self.source(span.file).position(span.start)
    }

    /// Returns the positions (line and column) at which `span` starts and ends.
    pub fn position_range(&self, span: Span) -> Range<Position> {
        let source = self.source(span.file);
        let start = source.position(span.start);
        match &source.embedding {
            Some(_) if span.start == span.end => start..start,
            // One Rust macro can pass tokens to another in any order, so the last token may precede
            // the first in the host file.
            Some(embedding) => start..embedding.host_end_position(span.end).max(start),
            None => start..source.position(span.end),
        }
    }

    /// Returns whether `span` is in the standard library.
    pub fn is_library(&self, span: Span) -> bool {
        self.source(span.file).is_library
    }

    /// Returns the location that a run-time error reports for `span`: the file name without
    /// directories, and the start position. Returns `None` for a span in the standard library,
    /// because users do not have its source and want to know where their own code called it.
    pub fn cited(&self, span: Span) -> Option<(&str, Position)> {
        let source = self.source(span.file);
        let name = source.name.rsplit(['/', '\\']).next().unwrap_or(&source.name);
        (!source.is_library).then(|| (name, source.position(span.start)))
    }
}

#[cfg(test)]
mod tests;
