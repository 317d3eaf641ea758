//! Maps the characters of a TOML string to their offsets in the file.
//!
//! The value of a string differs from its source by quotes, escapes and folded lines. Errors in an
//! expression must be shown where the user wrote it.

#[cfg(test)]
mod tests;

/// Returns the file offset of each byte of a TOML string's value, followed by the offset of its
/// end. `raw` is the source of the string with its quotes, and begins at the offset `start`.
pub(super) fn value_offsets(raw: &str, start: usize) -> Vec<usize> {
    let mut reader = Reader { rest: raw, at: start, offsets: Vec::new() };
    reader.scan_string();
    reader.offsets
}

struct Reader<'t> {
    rest: &'t str,
    /// The offset of `rest` in the file.
    at: usize,
    offsets: Vec<usize>,
}

impl Reader<'_> {
    fn skip(&mut self, bytes: usize) {
        self.rest = self.rest.get(bytes..).unwrap_or("");
        self.at += bytes;
    }

    /// Maps the next `bytes` bytes of the value to the current file offset, and skips `width` bytes
    /// of source.
    fn map_and_skip(&mut self, bytes: usize, width: usize) {
        self.offsets.extend(std::iter::repeat_n(self.at, bytes));
        self.skip(width);
    }

    /// Scans the whole string literal, and records the file offset of each byte of its value.
    fn scan_string(&mut self) {
        let Some(quote) = self.rest.chars().next() else { return };
        let triple = quote.to_string().repeat(3);
        let long = self.rest.len() >= 6 && self.rest.starts_with(&triple);
        let width = if long { 3 } else { 1 };
        self.rest = self.rest.get(..self.rest.len().saturating_sub(width)).unwrap_or("");
        self.skip(width);
        if long {
            let newline = ["\r\n", "\n"].into_iter().find(|line| self.rest.starts_with(line));
            self.skip(newline.map_or(0, str::len));
        }
        while let Some(c) = self.rest.chars().next() {
            match c {
                '\\' if quote == '"' => self.scan_escape(),
                c => {
                    let at = self.at;
                    self.offsets.extend(at..at + c.len_utf8());
                    self.skip(c.len_utf8());
                }
            }
        }
        self.offsets.push(self.at);
    }

    /// Scans an escape sequence, and maps the bytes of its character to the offset of the
    /// backslash.
    fn scan_escape(&mut self) {
        let digits = match self.rest.chars().nth(1) {
            Some('x') => 2,
            Some('u') => 4,
            Some('U') => 8,
            Some(c) if c.is_whitespace() => return self.skip_line_continuation(),
            _ => return self.map_and_skip(1, 2),
        };
        let code = self.rest.get(2..2 + digits).and_then(|hex| u32::from_str_radix(hex, 16).ok());
        let character = code.and_then(char::from_u32).unwrap_or('\u{fffd}');
        self.map_and_skip(character.len_utf8(), 2 + digits);
    }

    /// Skips a `\` at the end of a line, and the white space after it.
    fn skip_line_continuation(&mut self) {
        self.skip(1);
        let blanks = self.rest.len() - self.rest.trim_start().len();
        self.skip(blanks);
    }
}
