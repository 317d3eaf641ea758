//! The files of a log.

use std::path::{Path, PathBuf};

use evc_base::listed;
use evc_conform::{Line, Mapping, Origin, Reader, Search, Unreadable, merge};
use evc_driver::Files;

use crate::error::{Error, Result};
use crate::host::Host;

/// The number of lines with errors that are reported.
const ERRORS_MAX: usize = 10;

/// The first bytes of compressed files, each with the program that makes them.
const COMPRESSIONS: [(&[u8], &str); 6] = [
    (b"\x1f\x8b", "gzip"),
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"\xfd7zXZ\0", "xz"),
    (b"BZh", "bzip2"),
    (b"\x04\x22\x4d\x18", "lz4"),
    (b"PK\x03\x04", "zip"),
];

/// The files of a log, with their reader.
pub struct Log<'a> {
    /// The paths of the files.
    pub paths: &'a [PathBuf],
    /// Turns lines into statements, and counts them.
    pub reader: Reader<'a>,
}

/// The error for a file that cannot be read.
pub fn unreadable(path: &Path, error: &std::io::Error) -> Error {
    Error::environment(format!("cannot read `{}`: {error}", path.display()))
}

/// Fails if a file that begins with some bytes is compressed.
pub fn check_plain(path: &Path, start: &[u8]) -> Result {
    match COMPRESSIONS.iter().find(|(magic, _)| start.starts_with(magic)) {
        Some((_, program)) => {
            let error = Error::input(format!("`{}` is compressed with {program}", path.display()));
            Err(error.help("decompress it: a log is text"))
        }
        None => Ok(()),
    }
}

impl Log<'_> {
    pub(super) fn path(&self, file: usize) -> &Path {
        self.paths.get(file).expect("a line comes from one of the files")
    }

    /// The file and the number of a line.
    pub fn place(&self, origin: Origin) -> String {
        format!("{}:{}", self.path(origin.file).display(), origin.number)
    }

    /// The statements of a line of text.
    pub fn line(
        &mut self,
        file: usize,
        number: usize,
        text: &str,
    ) -> Result<Vec<Line>, Unreadable> {
        let stem = self.path(file).file_stem().map(|stem| stem.to_string_lossy().into_owned());
        self.reader.line(file, stem.as_deref().unwrap_or_default(), number, text)
    }

    /// The place of a line, followed by the reason why it cannot be read.
    pub fn told(&self, file: usize, number: usize, error: &Unreadable) -> String {
        format!("{}:{number}: {error}", self.path(file).display())
    }

    /// Fails if any specification would explain the log, or one of its files.
    pub(super) fn check_understood(&self, mapping: &Mapping) -> Result {
        let subject = match self.reader.unread_files().next() {
            _ if self.reader.totals().stating == 0 => "the log".to_owned(),
            Some(file) => format!("`{}`", self.path(file).display()),
            None => return Ok(()),
        };
        let help = match &self.reader.unlisted()[..] {
            _ if mapping.is_native() => {
                let line = r#"{"node":"a","receives":"ask","value":1}"#;
                format!("a line is like {line}; describe other lines with `--map`")
            }
            [] => "compare `event`, `name` and `skip` of the mapping with the lines".to_owned(),
            names => format!("the lines are named {}: list them under `[lines]`", listed(names)),
        };
        Err(Error::input(format!("no line of {subject} says anything about the specification"))
            .help(help))
    }

    /// Gives all lines to a search. Unless [`merge`] has a better order, files are interleaved so
    /// that they end together.
    pub(super) fn read(
        &mut self,
        files: &dyn Files,
        search: &mut Search<'_>,
        host: &dyn Host,
    ) -> Result {
        let texts = self.paths.iter().map(|path| text(files, path)).collect::<Result<Vec<_>>>()?;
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
        let mut statements = Vec::new();
        let mut errors = Vec::new();
        for (_, file, number, line) in lines {
            match self.line(file, number, line) {
                // A program that is killed may leave half a line.
                Err(error @ Unreadable::Cut) if !line.ends_with('\n') => {
                    let error = self.told(file, number, &error);
                    host.note(&format!("{error}; it is the last one, and is ignored"));
                }
                Err(error) => errors.push(self.told(file, number, &error)),
                Ok(lines) => statements.extend(lines),
            }
        }
        if errors.is_empty() {
            merge(statements).into_iter().for_each(|line| search.add(line));
            return Ok(());
        }
        let more = errors.len().saturating_sub(ERRORS_MAX);
        errors.truncate(ERRORS_MAX);
        errors.extend((more > 0).then(|| format!("and {more} more")));
        Err(Error::input(errors.join("\n       ")))
    }
}

/// The text of a file. Bytes that are not UTF-8 are replaced: logs may quote any input.
fn text(files: &dyn Files, path: &Path) -> Result<String> {
    let bytes = files.bytes(path).map_err(|error| unreadable(path, &error))?;
    check_plain(path, &bytes)?;
    // The byte order mark of UTF-16, which PowerShell writes.
    if bytes.starts_with(&[0xff, 0xfe]) && path != Path::new("-") {
        return Ok(files.text(path)?);
    }
    Ok(String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned()))
}
