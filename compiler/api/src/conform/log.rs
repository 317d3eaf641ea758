//! The files of a log.

use std::path::{Path, PathBuf};

use evc_base::listed;
use evc_conform::{Line, Mapping, Origin, Reader, Search, Unread, Unreadable, merge};
use evc_driver::Files;

use crate::error::{Error, Result};
use crate::host::Host;
use crate::source;

/// The number of lines with errors that are reported.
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

    /// The file and the number of a line.
    pub fn place(&self, origin: Origin) -> String {
        format!("{}:{}", self.path(origin.file).display(), number(origin))
    }

    /// The statements of the record that ends with a line of text.
    pub fn line(&mut self, file: usize, number: usize, text: &str) -> Result<Vec<Line>, Unread> {
        let path = self.paths.get(file).expect("the line is from one of the files");
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let name = Path::new(name.strip_suffix(".gz").unwrap_or(&name));
        let stem = name.file_stem().unwrap_or_default().to_string_lossy();
        self.reader.line(file, &stem, number, text)
    }

    /// The place of a line, followed by the reason why it cannot be read.
    pub fn told(&self, file: usize, Unread { number, reason }: &Unread) -> String {
        format!("{}:{number}: {reason}", self.path(file).display())
    }

    /// Fails if any specification would explain the log, or one of its files.
    pub(super) fn check_understood(&self, mapping: &Mapping) -> Result {
        let files = self.reader.files();
        let unread = files.iter().find(|(_, content)| !content.is_understood);
        let subject = match unread {
            _ if self.reader.totals().stating == 0 => "the log".to_owned(),
            Some((file, _)) => format!("`{}`", self.path(*file).display()),
            None => return Ok(()),
        };
        let help = match &self.reader.unlisted()[..] {
            _ if unread.is_some_and(|(_, content)| !content.has_objects) => {
                "no line is JSON or logfmt: describe plain text with `pattern` in a mapping"
                    .to_owned()
            }
            _ if mapping.is_native() => {
                let line = r#"{"node":"a","receives":"ask","value":1}"#;
                format!("a line is like {line}; for other lines, `--propose` writes a mapping")
            }
            [] => "compare `event`, `name` and `skip` of the mapping with the lines".to_owned(),
            names => format!("the lines are named {}: list them under `[lines]`", listed(names)),
        };
        let first = unread.map(|(file, content)| {
            let (number, text) = &content.first;
            format!("\n       {}:{number}: {text}", self.path(*file).display())
        });
        let message = format!("no line of {subject} says anything about the specification");
        Err(Error::input(message + first.as_deref().unwrap_or("")).help(help))
    }

    /// Gives all lines to a search.
    pub(super) fn read(
        &mut self,
        files: &dyn Files,
        search: &mut Search<'_>,
        host: &dyn Host,
    ) -> Result {
        let mut statements = Vec::new();
        let mut errors = Vec::new();
        let mut count = 0;
        for (file, path) in self.paths.iter().enumerate() {
            let mut report = |log: &Self, error: Unread, is_last: bool| match error.reason {
                // A program that is killed may leave half a line.
                Unreadable::Cut if is_last => {
                    let error = log.told(file, &error);
                    host.note(&format!("{error}; it is the last one, and is ignored"));
                }
                _ => {
                    count += 1;
                    errors.extend((count <= ERRORS_MAX).then(|| log.told(file, &error)));
                }
            };
            let mut is_cut = false;
            source::lines(files, path, |number, line| {
                is_cut = !line.ends_with('\n');
                match self.line(file, number, line) {
                    Ok(lines) => statements.extend(lines),
                    Err(error) => report(self, error, is_cut),
                }
                Ok(())
            })?;
            if let Err(error) = self.reader.finish(file) {
                report(self, error, is_cut);
            }
        }
        if errors.is_empty() {
            merge(statements).into_iter().for_each(|line| search.add(line));
            return Ok(());
        }
        errors.extend((count > ERRORS_MAX).then(|| format!("and {} more", count - ERRORS_MAX)));
        Err(Error::input(errors.join("\n       ")))
    }
}

/// The number of a line, and that of an object in it if it has several.
pub(super) fn number(origin: Origin) -> String {
    match origin.item {
        0 => origin.number.to_string(),
        item => format!("{} (item {item})", origin.number),
    }
}
