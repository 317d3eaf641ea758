//! Reads traces for replaying: those of the simulator, and those that real nodes have written.

use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use evc_net::Config;
use evc_net::config::Initial;
use evc_runtime::trace::live::{Deployment, is_start, join};
use evc_runtime::trace::{Entry, Head, Line, Parser, Posted, TraceError, Written};
use evc_runtime::{Loc, Schema};

use crate::failure::{Failure, Outcome, environment, input};

/// The first bytes of a trace as evc writes it.
const START: &[u8] = br#"{"trace":"#;

/// The greatest length of the first line of a streamed trace, in bytes.
const HEAD_MAX: u64 = 1 << 16;

/// A trace to replay.
pub struct Recorded {
    source: Source,
    /// Its first line.
    pub head: Head,
    /// The messages that were posted besides those of the configuration.
    pub posted: Vec<Posted>,
    /// Notes for the user, one per line.
    pub notes: String,
}

/// The origin of the lines of a trace.
enum Source {
    /// A file that is read line by line for each replay.
    File(PathBuf),
    /// A text in memory, with the names of its files, and whether real nodes have written them.
    Text { name: String, text: String, is_live: bool },
}

impl Recorded {
    /// Opens a trace; `None` if no files are given. A run of real nodes has one file for each
    /// program. An interactive run can go back, so it needs the `whole` text.
    pub fn open(files: &[PathBuf], config: &Config, whole: bool) -> Outcome<Option<Self>> {
        let mut notes = String::new();
        let source = match files {
            [] => return Ok(None),
            [only] if !whole && is_streamable(only) => Source::File(only.clone()),
            _ => load(files, config, &mut notes)?,
        };
        let mut posted = Vec::new();
        let head = source.parse(|entry| {
            let Entry::Posted(message) = entry else { return Ok(ControlFlow::Break(())) };
            posted.push(message);
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(Some(Self { source, head, posted, notes }))
    }

    /// Whether real nodes have written it. They may have been stopped at any time.
    pub fn is_live(&self) -> bool {
        matches!(self.source, Source::Text { is_live: true, .. })
    }

    /// Calls a function with each step, and returns the line with the totals.
    pub fn each_step(&self, mut visit: impl FnMut(&Line<'_>) -> Outcome) -> Outcome<String> {
        let mut summary = String::new();
        self.source.parse(|entry| {
            match entry {
                Entry::Posted(_) => {}
                Entry::Step(line) => visit(&line)?,
                Entry::Summary(text) => text.clone_into(&mut summary),
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(summary)
    }

    /// All steps of a trace that was opened whole.
    pub fn whole(&self) -> Outcome<Written<'_>> {
        let Source::Text { text, .. } = &self.source else { panic!("it was opened whole") };
        let written = Written::read(text).map_err(|error| self.source.invalid(&error))?;
        Ok(Written { is_cut: written.is_cut || self.is_live(), ..written })
    }
}

impl Source {
    /// Parses the lines until `visit` breaks, and returns the head.
    fn parse(&self, mut visit: impl FnMut(Entry<'_>) -> Outcome<ControlFlow<()>>) -> Outcome<Head> {
        let unreadable = |error| environment(format!("cannot read `{}`: {error}", self.name()));
        let reader: Box<dyn BufRead> = match self {
            Self::File(path) => Box::new(BufReader::new(File::open(path).map_err(unreadable)?)),
            Self::Text { text, .. } => Box::new(text.as_bytes()),
        };
        let mut parser = Parser::default();
        for (index, line) in reader.lines().enumerate() {
            let line = line.map_err(|error| {
                environment(format!("cannot read `{}`: line {}: {error}", self.name(), index + 1))
            })?;
            if let Some(entry) = parser.parse(&line).map_err(|error| self.invalid(&error))?
                && visit(entry)?.is_break()
            {
                return Ok(parser.head().expect("entries follow the head").clone());
            }
        }
        parser.finish().map_err(|error| self.invalid(&error))
    }

    fn name(&self) -> String {
        match self {
            Self::File(path) => path.display().to_string(),
            Self::Text { name, .. } => name.clone(),
        }
    }

    fn invalid(&self, error: &TraceError) -> Failure {
        input(format!("`{}`: {error}", self.name()))
    }
}

/// Whether a file can be read line by line, and more than once. Pipes, other encodings, lines that
/// end in a carriage return alone, and the traces of real nodes cannot. [`load`] reports a file
/// that cannot be read at all.
fn is_streamable(path: &Path) -> bool {
    let mut head = Vec::new();
    let read = |file: File| BufReader::new(file.take(HEAD_MAX)).read_until(b'\n', &mut head);
    path.is_file()
        && File::open(path).and_then(read).is_ok()
        && head.starts_with(START)
        && head.ends_with(b"\n")
        && !head.trim_ascii_end().contains(&b'\r')
}

/// Reads files into memory, and joins them if real nodes have written them.
fn load(files: &[PathBuf], config: &Config, notes: &mut String) -> Outcome<Source> {
    let texts = files.iter().map(|path| evc_driver::loader::read(path));
    let mut texts = texts.collect::<Result<Vec<_>, _>>().map_err(environment)?;
    let names: Vec<_> = files.iter().map(|path| path.display().to_string()).collect();
    let name = names.join("`, `");
    if let [only] = &mut texts[..]
        && !only.trim_start().lines().next().is_some_and(is_start)
    {
        return Ok(Source::Text { name, text: std::mem::take(only), is_live: false });
    }
    let named: Vec<_> =
        names.iter().map(String::as_str).zip(texts.iter().map(String::as_str)).collect();
    let deployment = Deployment {
        nodes: config.internal().collect(),
        boot: config.boot,
        initial: config.messages.iter().map(|message| message.to).collect(),
    };
    let joined = join(&named, &deployment).map_err(input)?;
    if joined.left_out > 0 {
        *notes = format!(
            "{} events are left out: they depend on messages that their senders have not \
             recorded (yet)\n",
            joined.left_out
        );
    }
    Ok(Source::Text { name, text: joined.trace, is_live: true })
}

/// The messages of a trace that are not initial messages of the configuration.
pub fn posted<S: Schema>(
    posted: &[Posted],
    config: &Config,
    schema: &S,
) -> Outcome<Vec<(Loc, S::Msg)>> {
    let initial = |posted: &Posted| {
        let Posted { to, header, text, signed } = posted.clone();
        Initial { to, header, text, signed, line: 0 }
    };
    let messages: Vec<_> = posted.iter().map(initial).collect();
    let config = Config { file: "the trace".to_owned(), ..config.clone() };
    config.recorded(schema, &messages).map_err(input)
}
