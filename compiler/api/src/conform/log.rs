//! The files of a log.

use std::path::{Path, PathBuf};

use evc_base::{count_with_noun, quoted_list};
use evc_conform::{FileEnd, Line, LogError, Mapping, Merged, Origin, Reader, Unread};
use evc_driver::Files;

use crate::error::{Error, Result};
use crate::host::Host;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::source;

/// The maximum number of unreadable lines that are reported.
const ERRORS_MAX: usize = 10;

/// The files of a log, with their reader.
pub struct Log<'a> {
    /// The paths of the files.
    pub paths: &'a [PathBuf],
    /// Turns lines into statements, and counts them.
    pub reader: Reader<'a>,
}

impl Log<'_> {
    pub(super) fn path(&self, file: usize) -> &Path {
        self.paths.get(file).expect("a line comes from one of the files")
    }

    /// Formats the position of a log line as `file:line`.
    pub fn place(&self, origin: Origin) -> String {
        format!("{}:{}", self.path(origin.file).display(), line_number_text(origin))
    }

    /// Parses the line `text`, and returns the statements of the records that this line completes.
    pub fn line(&mut self, file: usize, number: usize, text: &str) -> Result<Vec<Line>, Unread> {
        self.reader.line(file, &self.file_stem(file), number, text)
    }

    /// Finishes a file, and returns the statements of the lines that were waiting for later lines.
    /// An unreadable last line may be ignored, because a killed program can leave half a line;
    /// `host` then receives a note.
    pub fn end(&mut self, file: usize, host: &dyn Host) -> Result<Vec<Line>, Unread> {
        let FileEnd { lines, ignored, .. } = self.reader.end(file, &self.file_stem(file))?;
        if let Some(error) = ignored {
            host.note(&format!(
                "{}; evc ignores this line, because it is the last of its file",
                self.told(file, &error)
            ));
        }
        Ok(lines)
    }

    /// Lists the lines that were skipped or ignored. These omissions are accepted.
    pub(super) fn unused_lines(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        let skipped = self.reader.totals().skipped;
        if skipped > 0 {
            let reason = "evc has found no event or state there";
            let lines = count_with_noun(skipped, "line");
            left_out.add(Omission::described(OmissionKind::Line, lines, reason).accepted());
        }
        for file in self.reader.truncated_files() {
            let line = format!("the last line of `{}`", self.path(*file).display());
            let reason = "it seems to be cut off";
            left_out.add(Omission::described(OmissionKind::Line, line, reason).accepted());
        }
        left_out
    }

    /// Returns the name of a log file without `.gz` and without its extension.
    fn file_stem(&self, file: usize) -> String {
        let name = self.path(file).file_name().unwrap_or_default().to_string_lossy();
        let name = Path::new(name.strip_suffix(".gz").unwrap_or(&name));
        name.file_stem().unwrap_or_default().to_string_lossy().into_owned()
    }

    /// Converts `error` into an input error that begins with the file and line.
    fn positioned_error(&self, error: LogError) -> Error {
        Error::input(format!("{}: {}", self.place(error.origin), error.reason))
    }

    /// Formats an unreadable line as `file:line: reason`.
    pub fn told(&self, file: usize, Unread { number, reason }: &Unread) -> String {
        format!("{}:{number}: {reason}", self.path(file).display())
    }

    /// Fails if the log, or one of its files, says nothing about the specification. Any
    /// specification would explain such a log.
    pub(super) fn check_understood(&self, mapping: &Mapping) -> Result {
        self.reader.check_nested().map_err(|error| self.positioned_error(error))?;
        let files = self.reader.files();
        let unread = files.iter().find(|(_, content)| !content.is_understood);
        let subject = match unread {
            _ if self.reader.totals().stating == 0 => "the log".to_owned(),
            Some((file, _)) => format!("`{}`", self.path(*file).display()),
            None => return Ok(()),
        };
        let help = match &self.reader.unlisted()[..] {
            _ if unread.is_some_and(|(_, content)| !content.has_objects) => {
                "no line is JSON or logfmt; to read plain text, set `pattern` to a regular \
                 expression in a mapping (`--map`)"
                    .to_owned()
            }
            _ if mapping.is_native() => {
                let line = r#"{"node":"a","receives":"ask","value":1}"#;
                format!(
                    "evc expects lines like {line}; for another format, `--propose` drafts a \
                     mapping"
                )
            }
            [] => "check that the mapping's keys `event`, `name` and `skip` fit the log".to_owned(),
            names => {
                format!(
                    "the log has lines named {}: add entries for them under `[lines]` in the \
                     mapping",
                    quoted_list(names)
                )
            }
        };
        let first = unread.map(|(file, content)| {
            let (number, text) = &content.first;
            format!("\n       {}:{number}: {text}", self.path(*file).display())
        });
        let message =
            format!("no line of {subject} describes an event or state of the specification");
        Err(Error::input(message + first.as_deref().unwrap_or("")).help(help))
    }

    /// Reads all files of the log and merges their statements. The error lists the first unreadable
    /// lines.
    pub(super) fn read_and_merge(&mut self, files: &dyn Files, host: &dyn Host) -> Result<Merged> {
        let mut statements = Vec::new();
        let mut errors = Vec::new();
        let mut count = 0;
        for (file, path) in self.paths.iter().enumerate() {
            let mut keep = |read: Result<Vec<Line>, Unread>, log: &Self| match read {
                Ok(lines) => statements.extend(lines),
                Err(error) => {
                    count += 1;
                    errors.extend((count <= ERRORS_MAX).then(|| log.told(file, &error)));
                }
            };
            source::for_each_line(files, path, |number, line| {
                keep(self.line(file, number, line), self);
                Ok(())
            })?;
            keep(self.end(file, host), self);
        }
        if errors.is_empty() {
            return self.reader.merge(statements).map_err(|error| self.positioned_error(error));
        }
        errors.extend((count > ERRORS_MAX).then(|| format!("and {} more", count - ERRORS_MAX)));
        Err(Error::input(errors.join("\n       ")))
    }
}

/// Formats the line number of `origin`, with the item number if the line has several objects: `12`
/// or `12 (item 2)`.
pub(super) fn line_number_text(origin: Origin) -> String {
    match origin.item {
        0 => origin.number.to_string(),
        item => format!("{} (item {item})", origin.number),
    }
}
