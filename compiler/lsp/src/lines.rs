//! Converts between byte offsets and positions in the editor.
//!
//! Editors differ from the compiler in three ways: lines and columns count from 0, columns count
//! code units of an agreed encoding, and a lone carriage return ends a line.

/// The unit of columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// Bytes.
    Utf8,
    /// 16-bit code units, which every editor supports.
    Utf16,
}

/// A position: line and column, both from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The line, from 0.
    pub line: u32,
    /// The column in code units, from 0.
    pub column: u32,
}

/// A text with the starts of its lines.
pub struct Lines<'t> {
    text: &'t str,
    /// The byte offset of the start of each line; the first is 0.
    starts: Vec<usize>,
}

impl<'t> Lines<'t> {
    /// Finds the lines of a text.
    pub fn new(text: &'t str) -> Self {
        let bytes = text.as_bytes();
        let ends_line = |at: usize, byte: u8| match byte {
            b'\n' => true,
            b'\r' => bytes.get(at + 1) != Some(&b'\n'),
            _ => false,
        };
        let ends = bytes.iter().enumerate().filter(|(at, byte)| ends_line(*at, **byte));
        let starts = std::iter::once(0).chain(ends.map(|(at, _)| at + 1)).collect();
        Self { text, starts }
    }

    /// Converts the byte `offset` to a line and a column. Offsets after the end are treated as the
    /// end.
    pub fn position_of(&self, offset: u32, encoding: Encoding) -> Place {
        let offset = self.text.floor_char_boundary(offset as usize);
        let line = self.starts.partition_point(|start| *start <= offset).saturating_sub(1);
        let start = self.starts.get(line).copied().unwrap_or(0);
        let before = self.text.get(start..offset).unwrap_or("");
        let column = match encoding {
            Encoding::Utf8 => before.len(),
            Encoding::Utf16 => before.encode_utf16().count(),
        };
        Place { line: line as u32, column: column as u32 }
    }

    /// Converts the position `place` to a byte offset. As the protocol prescribes, a column past
    /// the end of its line means the end of that line. A line past the last line means the end of
    /// the text, and a position inside a character means the start of that character.
    pub fn offset_of(&self, place: Place, encoding: Encoding) -> u32 {
        let line = place.line as usize;
        let Some(start) = self.starts.get(line).copied() else { return self.text.len() as u32 };
        let end = self.starts.get(line + 1).copied().unwrap_or(self.text.len());
        let whole = self.text.get(start..end).unwrap_or("");
        let content = whole.trim_end_matches(['\n', '\r']);
        let column = place.column as usize;
        let within = match encoding {
            Encoding::Utf8 => content.floor_char_boundary(column),
            Encoding::Utf16 => {
                let mut units = 0;
                let fits = |c: &char| {
                    units += c.len_utf16();
                    units <= column
                };
                content.chars().take_while(fits).map(char::len_utf8).sum()
            }
        };
        (start + within) as u32
    }
}
