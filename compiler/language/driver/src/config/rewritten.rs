//! Texts that are assembled from parts of another one and generated words.

use evc_config::Text;

/// An unfinished text. Its characters keep their places in the file.
#[derive(Debug)]
pub(super) struct Rewritten<'t> {
    from: &'t Text,
    text: String,
    offsets: Vec<usize>,
}

impl<'t> Rewritten<'t> {
    /// An empty text.
    pub(super) fn new(from: &'t Text) -> Self {
        Self { from, text: String::new(), offsets: Vec::new() }
    }

    /// The offset in the file of the byte at `offset` of the other text.
    fn at(&self, offset: usize) -> usize {
        self.from.place(offset, offset).start as usize
    }

    /// Appends a byte range of the other text.
    pub(super) fn copy(&mut self, start: usize, end: usize) {
        if let Some(part) = self.from.as_str().get(start..end) {
            self.text.push_str(part);
            self.offsets.extend((start..end).map(|at| self.from.place(at, at).start as usize));
        }
    }

    /// Appends generated words, placed at `start` of the other text.
    pub(super) fn put(&mut self, words: &str, start: usize) {
        self.text.push_str(words);
        self.offsets.extend(std::iter::repeat_n(self.at(start), words.len()));
    }

    /// The finished text. Its end is that of the other text.
    pub(super) fn finish(mut self) -> Text {
        let end = self.at(self.from.as_str().len());
        self.offsets.push(end);
        Text::new(self.from.span().file, self.text, self.offsets, end)
    }
}
