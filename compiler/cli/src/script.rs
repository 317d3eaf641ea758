//! Reads lines from standard input: typed, piped, or from a saved script.

use std::io::{BufRead, Cursor, Error, ErrorKind, Read, Result};

use evc_runtime::encoding::decode;

#[cfg(test)]
mod tests;

/// Reads lines, without a byte order mark. UTF-16 text is read completely before the first line is
/// returned: it comes from a file, so no user is waiting for answers.
pub struct Script<R> {
    input: R,
    /// The decoded text, if the input is UTF-16.
    decoded: Option<Cursor<Vec<u8>>>,
    has_begun: bool,
}

impl<R: BufRead> Script<R> {
    /// Reads from the start of an input.
    pub fn new(input: R) -> Self {
        Self { input, decoded: None, has_begun: false }
    }

    /// Skips a UTF-8 byte order mark, or decodes the whole input if it begins with a UTF-16 mark.
    fn handle_byte_order_mark(&mut self) -> Result<()> {
        self.has_begun = true;
        let start = self.input.fill_buf()?;
        if start.starts_with(&[0xef, 0xbb, 0xbf]) {
            self.input.consume(3);
        } else if start.starts_with(&[0xff, 0xfe]) || start.starts_with(&[0xfe, 0xff]) {
            let mut bytes = Vec::new();
            self.input.read_to_end(&mut bytes)?;
            let saved = decode(bytes).map_err(|error| Error::new(ErrorKind::InvalidData, error))?;
            self.decoded = Some(Cursor::new(saved.text.into_bytes()));
        }
        Ok(())
    }
}

impl<R: BufRead> Read for Script<R> {
    fn read(&mut self, buffer: &mut [u8]) -> Result<usize> {
        let length = self.fill_buf()?.read(buffer)?;
        self.consume(length);
        Ok(length)
    }
}

impl<R: BufRead> BufRead for Script<R> {
    fn fill_buf(&mut self) -> Result<&[u8]> {
        if !self.has_begun {
            self.handle_byte_order_mark()?;
        }
        match &mut self.decoded {
            Some(decoded) => decoded.fill_buf(),
            None => self.input.fill_buf(),
        }
    }

    fn consume(&mut self, amount: usize) {
        match &mut self.decoded {
            Some(decoded) => decoded.consume(amount),
            None => self.input.consume(amount),
        }
    }
}
