//! Reads traces for replaying, both from the simulator and from real nodes.

use std::io::{self, BufRead};
use std::ops::ControlFlow;

use evc_config::node::{Config, Initial};
use evc_runtime::trace::live::{Deployment, is_start, join};
use evc_runtime::trace::{End, Entry, Head, Line, Parser, Posted, TraceError, Written};
use evc_runtime::{Loc, Schema};

use crate::error::{Outcome, SimError, invalid_input_error};

/// A function that opens a file at its beginning.
pub type Opener = Box<dyn Fn() -> io::Result<Box<dyn BufRead>> + Send + Sync>;

/// A trace to replay.
pub struct Recorded {
    source: Source,
    /// The first line of the trace.
    pub head: Head,
    /// The messages that were posted besides those of the configuration.
    pub posted: Vec<Posted>,
    /// Notes for the user, one per line.
    pub notes: String,
}

/// The origin of the lines of a trace.
enum Source {
    /// A file that is read line by line for each replay.
    File { name: String, open: Opener },
    /// A trace in memory, with the names of its files, and whether real nodes have written them.
    Text { name: String, text: String, is_live: bool },
}

impl Recorded {
    /// Opens a simulator trace that is read line by line for each replay, instead of being held in
    /// memory.
    pub fn streamed(name: String, open: Opener) -> Outcome<Self> {
        Self::new(Source::File { name, open }, String::new())
    }

    /// Builds a trace in memory from `texts`, which are pairs of a file name and its contents. A
    /// run of real nodes has one file for each program, and these are joined.
    pub fn from_texts(mut texts: Vec<(String, String)>, config: &Config) -> Outcome<Self> {
        if let [(name, only)] = &mut texts[..]
            && !only.trim_start().lines().next().is_some_and(is_start)
        {
            let text = std::mem::take(only);
            let source = Source::Text { name: name.clone(), text, is_live: false };
            return Self::new(source, String::new());
        }
        let named: Vec<_> = texts.iter().map(|(name, text)| (&**name, &**text)).collect();
        let deployment = Deployment {
            nodes: config.internal().collect(),
            boot: config.boot,
            initial: config.messages.iter().map(|message| message.to).collect(),
        };
        let joined = join(&named, &deployment).map_err(invalid_input_error)?;
        let notes = match joined.left_out {
            0 => String::new(),
            1 => "1 event is left out: it depends on a message that its sender has not recorded \
                  (yet)\n"
                .to_owned(),
            count => format!(
                "{count} events are left out: they depend on messages that their senders have not \
                 recorded (yet)\n"
            ),
        };
        let name = named.iter().map(|(name, _)| *name).collect::<Vec<_>>().join("`, `");
        Self::new(Source::Text { name, text: joined.trace, is_live: true }, notes)
    }

    fn new(source: Source, notes: String) -> Outcome<Self> {
        let mut posted = Vec::new();
        let head = source.parse_entries(|entry| {
            let Entry::Posted(message) = entry else { return Ok(ControlFlow::Break(())) };
            posted.push(message);
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(Self { source, head, posted, notes })
    }

    /// Returns the name of the trace's file, or the names of its files.
    pub fn name(&self) -> &str {
        self.source.name()
    }

    /// Returns whether real nodes have written the trace. They may have been stopped at any time.
    pub fn is_live(&self) -> bool {
        matches!(self.source, Source::Text { is_live: true, .. })
    }

    /// Calls `visit` with each step of the trace, and returns its summary line.
    pub fn for_each_step(&self, mut visit: impl FnMut(&Line<'_>) -> Outcome) -> Outcome<String> {
        let mut summary = String::new();
        self.source.parse_entries(|entry| {
            match entry {
                Entry::Posted(_) => {}
                Entry::Step(line) => visit(&line)?,
                Entry::Summary(text) => text.clone_into(&mut summary),
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(summary)
    }

    /// Parses and returns all steps of a trace that is held in memory.
    ///
    /// # Panics
    /// If the trace is streamed.
    pub fn parse_all_steps(&self) -> Outcome<Written<'_>> {
        let Source::Text { text, .. } = &self.source else { panic!("the trace is in memory") };
        let written =
            Written::read(text).map_err(|error| self.source.invalid_trace_error(&error))?;
        Ok(if self.is_live() { Written { end: End::Cut, ..written } } else { written })
    }
}

impl Source {
    /// Parses the lines of the trace and passes each entry to `visit`, until it breaks. Returns the
    /// first line of the trace.
    fn parse_entries(
        &self,
        mut visit: impl FnMut(Entry<'_>) -> Outcome<ControlFlow<()>>,
    ) -> Outcome<Head> {
        let unreadable = |reason| SimError::Unreadable { name: self.name().to_owned(), reason };
        let reader: Box<dyn BufRead> = match self {
            Self::File { open, .. } => open().map_err(|error| unreadable(error.to_string()))?,
            Self::Text { text, .. } => Box::new(text.as_bytes()),
        };
        let mut parser = Parser::default();
        for (index, line) in reader.lines().enumerate() {
            let line = line.map_err(|error| unreadable(format!("line {}: {error}", index + 1)))?;
            if let Some(entry) =
                parser.parse(&line).map_err(|error| self.invalid_trace_error(&error))?
                && visit(entry)?.is_break()
            {
                return Ok(parser.head().expect("entries follow the head").clone());
            }
        }
        parser.finish().map_err(|error| self.invalid_trace_error(&error))
    }

    fn name(&self) -> &str {
        let (Self::File { name, .. } | Self::Text { name, .. }) = self;
        name
    }

    fn invalid_trace_error(&self, error: &TraceError) -> SimError {
        invalid_input_error(format!("`{}`: {error}", self.name()))
    }
}

/// Converts `posted`, the messages of a trace that are not initial messages of the configuration,
/// to typed messages with their destinations.
pub fn typed_posted_messages<S: Schema>(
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
    Ok(config.recorded(schema, &messages)?)
}
