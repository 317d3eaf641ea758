//! Pieces of evml source inside a configuration, with the file offset of each byte.
//!
//! An expression comes from a TOML string or from a part of an `.emlc` file without its comments,
//! and may contain syntax that only configurations have. Errors in it must be shown where the user
//! wrote it.

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Label, Span};

use crate::literal;

/// A name or other short string, with its source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    /// The word.
    pub text: String,
    /// The span of the word in the file.
    pub span: Span,
}

/// A text with the offset in the file of each of its bytes.
#[derive(Clone, Debug)]
pub struct Text {
    file: FileId,
    text: String,
    /// The file offset of each byte, followed by the offset of the end of the text.
    offsets: Vec<usize>,
}

impl Text {
    /// Creates a text from the file `offsets` of its bytes and of its end. If the number of offsets
    /// is wrong, the whole text is mapped to `start`.
    pub fn new(file: FileId, text: String, mut offsets: Vec<usize>, start: usize) -> Self {
        if offsets.len() != text.len() + 1 {
            offsets = vec![start; text.len() + 1];
        }
        Self { file, text, offsets }
    }

    /// Creates the text for `value`, the content of the TOML string at `range` of the file's
    /// `source`.
    pub fn from_toml_string(file: FileId, source: &str, range: Range<usize>, value: &str) -> Self {
        let raw = source.get(range.clone()).unwrap_or("");
        Self::new(file, value.to_owned(), literal::value_offsets(raw, range.start), range.start)
    }

    /// Builds an evml list expression from the `elements` of the TOML array at the span `array`.
    /// For example, `a` and `b` become `[(a); (b)]`.
    pub(crate) fn from_toml_array(array: Span, elements: &[Self]) -> Self {
        let start = array.start as usize;
        let mut list = Self { file: array.file, text: "[".to_owned(), offsets: vec![start] };
        for (index, element) in elements.iter().enumerate() {
            // Each element is parenthesised, because an element such as `\x. x` would otherwise
            // extend past the separator.
            let opening = if index == 0 { "(" } else { "; (" };
            list.text += &format!("{opening}{})", element.text);
            list.offsets.extend(std::iter::repeat_n(element.file_offset(0), opening.len()));
            list.offsets.extend(&element.offsets);
        }
        list.text.push(']');
        list.offsets.extend([array.end as usize - 1, array.end as usize]);
        list
    }

    /// The text.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Returns the span of the whole text in the file.
    pub fn span(&self) -> Span {
        self.span_of_bytes(0, self.text.len())
    }

    /// Converts the byte range from `start` to `end` of the text to a span in the file.
    pub fn span_of_bytes(&self, start: usize, end: usize) -> Span {
        let start = self.file_offset(start);
        let end = self.file_offset(end);
        Span::new(self.file, start as u32, end.max(start) as u32)
    }

    /// Returns the span in the file of the character at `line` and `column` of the text, both
    /// counted from 1.
    pub fn span_at_position(&self, line: u32, column: u32) -> Span {
        let before = self.text.split_inclusive('\n').take(line.saturating_sub(1) as usize);
        let line_start = before.map(str::len).sum::<usize>();
        let rest = self.text.get(line_start..).unwrap_or("");
        let column = column.saturating_sub(1) as usize;
        let length: usize = rest.chars().take(column).map(char::len_utf8).sum();
        let width = rest.chars().nth(column).map_or(0, char::len_utf8);
        self.span_of_bytes(line_start + length, line_start + length + width)
    }

    /// Returns the file offset of the byte at `offset` in the text.
    fn file_offset(&self, offset: usize) -> usize {
        let last = self.offsets.last().copied().unwrap_or(0);
        self.offsets.get(offset).copied().unwrap_or(last)
    }

    /// Rewrites the spans of the diagnostic `finding` from offsets in the text to offsets in the
    /// file.
    pub fn relocate_diagnostic(&self, finding: &mut Diagnostic) {
        let move_label = |label: &mut Label| {
            if label.span.file == self.file {
                label.span = self.span_of_bytes(label.span.start as usize, label.span.end as usize);
            }
        };
        move_label(&mut finding.primary);
        finding.labels.iter_mut().for_each(move_label);
    }
}
