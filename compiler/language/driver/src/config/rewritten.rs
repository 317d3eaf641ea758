//! Builds a source text from parts of an original text and generated code, and keeps track of the
//! original positions.

use evc_config::Text;

/// A text that is being assembled from an original text and generated code. Each byte keeps its
/// offset in the file.
#[derive(Debug)]
pub(super) struct Rewritten<'t> {
    from: &'t Text,
    text: String,
    offsets: Vec<usize>,
}

impl<'t> Rewritten<'t> {
    /// Creates an empty rewrite of the original text `from`.
    pub(super) fn new(from: &'t Text) -> Self {
        Self { from, text: String::new(), offsets: Vec::new() }
    }

    /// Returns the file offset of the byte at `offset` of the original text.
    fn file_offset(&self, offset: usize) -> usize {
        self.from.span_of_bytes(offset, offset).start as usize
    }

    /// Appends the bytes from `start` to `end` of the original text.
    pub(super) fn append_original(&mut self, start: usize, end: usize) {
        if let Some(part) = self.from.as_str().get(start..end) {
            self.text.push_str(part);
            self.offsets
                .extend((start..end).map(|at| self.from.span_of_bytes(at, at).start as usize));
        }
    }

    /// Appends the generated code `words`, attributed to the offset `start` of the original text.
    pub(super) fn append_generated(&mut self, words: &str, start: usize) {
        self.text.push_str(words);
        self.offsets.extend(std::iter::repeat_n(self.file_offset(start), words.len()));
    }

    /// Returns the assembled text, whose end is mapped to the end of the original text.
    pub(super) fn finish(mut self) -> Text {
        let end = self.file_offset(self.from.as_str().len());
        self.offsets.push(end);
        Text::new(self.from.span().file, self.text, self.offsets, end)
    }
}
