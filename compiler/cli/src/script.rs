//! Reads lines from standard input: typed, piped, or from a saved script.

use std::io::{self, BufRead, BufReader, IsTerminal};

use evc_config::encoding::decoded;

/// The length of the longest byte-order mark.
const MARK_BYTES: usize = 3;

/// Returns the lines of standard input. Waits for the first bytes of a pipe.
pub fn open_script() -> io::Result<Box<dyn BufRead>> {
    let mut input = io::stdin().lock();
    // The decoder would wait for a whole mark, while the sender of `1\n` waits for the answer.
    let is_short_line = |bytes: &[u8]| bytes.len() < MARK_BYTES && bytes.is_ascii();
    if input.is_terminal() || is_short_line(input.fill_buf()?) {
        return Ok(Box::new(input));
    }
    Ok(Box::new(BufReader::new(decoded(input))))
}
