//! The files of a log.

use std::io::{Read, Write};
use std::path::{Path, PathBuf};

use evc_conform::{Origin, Reader, Search};

use crate::failure::{Outcome, environment, input};

/// The number of lines with errors that are reported.
const ERRORS_MAX: usize = 10;

/// The files of a log, with their reader.
pub struct Log<'a> {
    pub paths: &'a [PathBuf],
    pub reader: Reader<'a>,
}

/// Whether a path stands for standard input.
pub fn is_standard(path: &Path) -> bool {
    path == Path::new("-")
}

/// The message for a file that cannot be read.
pub fn unreadable(path: &Path, error: &std::io::Error) -> String {
    format!("cannot read `{}`: {error}", path.display())
}

impl Log<'_> {
    fn path(&self, file: usize) -> &Path {
        self.paths.get(file).expect("a line comes from one of the files")
    }

    /// The file and the number of a line.
    pub fn place(&self, origin: Origin) -> String {
        format!("{}:{}", self.path(origin.file).display(), origin.number)
    }

    /// Gives a line of text to a search.
    ///
    /// # Errors
    /// The place of the line, followed by the reason why the line has no meaning.
    pub fn add(
        &mut self,
        search: &mut Search<'_>,
        file: usize,
        number: usize,
        text: &str,
    ) -> Result<(), String> {
        let stem = self.path(file).file_stem().map(|stem| stem.to_string_lossy().into_owned());
        let lines = self.reader.line(file, stem.as_deref().unwrap_or_default(), number, text);
        let placed = |error| format!("{}:{number}: {error}", self.path(file).display());
        lines.map_err(placed)?.into_iter().for_each(|line| search.add(line));
        Ok(())
    }

    /// Gives all lines to a search. Files are interleaved so that they end together.
    pub fn read(&mut self, search: &mut Search<'_>) -> Outcome {
        let texts = self.paths.iter().map(|path| text(path)).collect::<Outcome<Vec<_>>>()?;
        let mut lines = Vec::new();
        for (file, text) in texts.iter().enumerate() {
            let count = text.lines().count() as u64;
            let numbered = text.split_inclusive('\n').zip(1..);
            lines.extend(
                numbered
                    .map(|(line, number)| (((number as u64) << 32) / count, file, number, line)),
            );
        }
        lines.sort_unstable();
        let mut errors = Vec::new();
        for (_, file, number, line) in lines {
            match self.add(search, file, number, line) {
                // A program that is killed may leave half a line.
                Err(error) if !line.ends_with('\n') && !line.trim_end().ends_with('}') => {
                    // If standard error is closed, the note is lost, but the result is still valid.
                    let _ = writeln!(
                        std::io::stderr(),
                        "note: {error}; it is the last one, and is ignored"
                    );
                }
                Err(error) => errors.push(error),
                Ok(()) => {}
            }
        }
        if errors.is_empty() {
            return Ok(());
        }
        let more = errors.len().saturating_sub(ERRORS_MAX);
        errors.truncate(ERRORS_MAX);
        errors.extend((more > 0).then(|| format!("and {more} more")));
        Err(input(errors.join("\n       ")))
    }
}

/// The text of a file. Bytes that are not UTF-8 are replaced: logs may quote any input.
fn text(path: &Path) -> Outcome<String> {
    let mut bytes = Vec::new();
    let read = match is_standard(path) {
        true => std::io::stdin().read_to_end(&mut bytes),
        false => std::fs::File::open(path).and_then(|mut file| file.read_to_end(&mut bytes)),
    };
    read.map_err(|error| environment(unreadable(path, &error)))?;
    // The byte order mark of UTF-16, which PowerShell writes.
    if bytes.starts_with(&[0xff, 0xfe]) && !is_standard(path) {
        return evc_driver::loader::read(path).map_err(environment);
    }
    Ok(String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned()))
}
