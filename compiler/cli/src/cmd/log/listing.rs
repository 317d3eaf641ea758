//! Lists the contents of the nodes' folders, as text and as a trace.

use std::path::Path;

use evc_base::count_with_noun;
use evc_interp::Program;
use evc_net::journal::history::{Contents, Happened, Logged};
use evc_net::{DataError, Predecessor, printable};
use evc_node::history;
use evc_runtime::rust_type::TypeNames;
use evc_runtime::text::Spellings;
use evc_runtime::trace::live::{self, Origin};
use evc_runtime::{Loc, Record};

use crate::deployment::Session;
use crate::failure::{Failure, Outcome, input_error};

/// What the folders of some nodes contain.
#[derive(Default)]
pub struct Listing {
    /// The sizes of each folder, and its events if there is a specification.
    pub text: String,
    /// For each node, its listed events as lines of a trace.
    pub traces: Vec<String>,
    /// For each node that would not start, the reason.
    pub refusals: Vec<String>,
}

impl Listing {
    /// Builds the listing for `nodes`. With a `reader`, also replays and lists their events.
    pub fn from_nodes(nodes: &[Contents], reader: Option<&Reader<'_>>) -> Outcome<Self> {
        let mut listing = Self::default();
        let Self { text, traces, refusals } = &mut listing;
        for contents in nodes {
            let mut trace = String::new();
            *text += &folder_summary(contents);
            let refusal = match (reader, &contents.rust_types) {
                (None, _) => None,
                (Some(reader), None) => reader.replay_events(contents, text, &mut trace)?.err(),
                (Some(reader), Some(labels)) => {
                    reader.list_logged_events(contents, labels, text)?.err()
                }
            };
            refusals.extend(refusal.map(|error| format!("{}: {error}", printable(&contents.at))));
            traces.push(trace);
        }
        Ok(listing)
    }
}

/// Returns the error for a node with Rust types whose events the interpreter cannot replay.
pub fn cannot_replay_error(contents: &Contents) -> Failure {
    let labels = contents.rust_types.as_ref().expect("the interpreter has all other types");
    let at = printable(&contents.at);
    let problem = format!(
        "evc cannot replay the events of `{at}`, because only that node's program has the Rust \
         types `{labels}`"
    );
    input_error(problem).help("leave out `--from` and `--trace`")
}

/// Returns a line with the sizes of a node's stored state and log, followed by a line for each
/// notice.
fn folder_summary(contents: &Contents) -> String {
    let Contents { at, state, writes: (writes, bytes), notices, .. } = contents;
    let state = match state {
        Some((events, bytes)) => {
            format!("a snapshot after {} ({bytes} bytes) and ", count_with_noun(*events, "event"))
        }
        None => String::new(),
    };
    let batches = if *writes == 1 { "batch" } else { "batches" };
    let mut text = printable_line(format!(
        "{at}: the log is intact; it holds {state}{writes} {batches} of events ({bytes} bytes)"
    ));
    text.extend(notices.iter().map(|notice| printable_line(format!("  {notice}"))));
    text
}

/// Returns `text` as one printable line of output, whatever characters it contains.
fn printable_line(text: String) -> String {
    printable(&text) + "\n"
}

/// A data folder, together with the specification that is needed to interpret it.
pub struct Reader<'r> {
    /// The data folder.
    pub folder: &'r Path,
    /// The specification with its configuration.
    pub deployment: &'r Session,
    /// The older version of the specification that wrote the folder, if there is one.
    pub old: Option<&'r Predecessor>,
}

impl Reader<'_> {
    /// Returns an interpreted program that uses the same storage format as the node's own program.
    /// Returns `None` if that program has Rust types other than payloads.
    pub fn program_of(&self, contents: &Contents) -> Outcome<Option<Program>> {
        let system = &self.deployment.system;
        let analysis = &self.deployment.analysis;
        let program = self.deployment.program()?;
        Ok(match &contents.rust_types {
            None => Some(program.with_storage(system, &analysis.sources)),
            Some(labels) => program.with_storage_as(system, &analysis.sources, labels),
        })
    }

    /// Replays the events of a node, and appends them to `text` and `trace`. Also reports the
    /// takeover from an older version, if there would be one. The inner error is the reason why the
    /// node would not start.
    fn replay_events(
        &self,
        contents: &Contents,
        text: &mut String,
        trace: &mut String,
    ) -> Outcome<Result<(), DataError>> {
        let Self { folder, deployment, old: predecessor } = *self;
        let at = deployment.named(&contents.at)?;
        let program =
            deployment.program()?.with_storage(&deployment.system, &deployment.analysis.sources);
        let installed = program.at(at).map_err(|fault| input_error(format!("{at}: {fault}")))?;
        let process = installed
            .ok_or_else(|| input_error(format!("the specification has no process at `{at}`")))?;
        let config = &deployment.config;
        let schema = &program.schema();
        let spellings = &deployment.remembered().spellings;
        live::write_start(contents.run, 0, trace);
        let mut see = |age: u64, happened: Happened| match happened {
            Happened::Event(record, origin) => {
                write_event(age, &record, origin, spellings, text);
                live::write_event(&record, origin, trace);
            }
            Happened::Departed(sent) => live::write_departed(at, age, sent, trace),
        };
        let node = history::Node { at, config, schema, process, predecessor };
        Ok(history::replay(folder, node, &mut see).map(|takeover| {
            if let Some(takeover) = takeover {
                *text += &printable_line(format!("  fits: {takeover}"));
                text.extend(
                    takeover
                        .warnings()
                        .map(|warning| printable_line(format!("  warning: {warning}"))),
                );
            }
        }))
    }

    /// Appends the logged events of a node with Rust types to `text`, without replaying them,
    /// because the interpreter cannot.
    fn list_logged_events(
        &self,
        contents: &Contents,
        labels: &str,
        text: &mut String,
    ) -> Outcome<Result<(), DataError>> {
        let Self { folder, deployment, .. } = *self;
        let at = deployment.named(&contents.at)?;
        let schema = deployment.program()?.schema();
        let schema = schema.with_rust_types(&deployment.system, labels, TypeNames::default());
        *text += &printable_line(format!(
            "  its program has the Rust types `{labels}`, so sends are not shown"
        ));
        let spellings = &deployment.remembered().spellings;
        let listed = history::list(folder, at, &schema, &mut |age, logged| {
            *text +=
                &printable_line(format!("{age:>8} ms  {}", format_logged_event(logged, spellings)));
        });
        Ok(listed.map(|has_lengths| {
            if !has_lengths {
                *text += "  an older evc has written this log: `bytes` may include later events\n";
            }
        }))
    }
}

/// Formats a logged event that is not replayed, as in `ping 1  (from a)`.
fn format_logged_event(logged: Logged, spellings: &Spellings) -> String {
    let message = |header, body| format!("{header} {}", spellings.body(&header, &body));
    match logged {
        Logged::Initial(header, body) => format!("{}  (at the start)", message(header, body)),
        Logged::Received(from, header, body) => format!("{}  (from {from})", message(header, body)),
        Logged::Action(header, body) => format!("{}  (an action)", message(header, body)),
        Logged::Own => "a message  (from itself)".to_owned(),
        Logged::Due => "a delayed message is due".to_owned(),
    }
}

/// Appends a line for the event `record` to `text`, followed by its run-time error, if any, and a
/// line for each message that it sent.
fn write_event(
    age: u64,
    record: &Record,
    origin: Origin,
    spellings: &Spellings,
    text: &mut String,
) {
    let from = match origin {
        Origin::Start => "at the start".to_owned(),
        Origin::Action(_) => "an action".to_owned(),
        Origin::Client(from) | Origin::Node { from, .. } if from != record.loc => {
            format!("from {from}")
        }
        Origin::Client(_) | Origin::Node { .. } => "from itself".to_owned(),
    };
    let Record { header, value, sends, fault, .. } = record;
    *text += &printable_line(format!(
        "{age:>8} ms  {header} {}  ({from})",
        spellings.body(header, value)
    ));
    if let Some(fault) = fault {
        *text += &printable_line(format!("{:13}{fault}", ""));
    }
    for send in sends {
        let delay = match send.delay_ms {
            0 => String::new(),
            delay => format!(" after {delay} ms"),
        };
        let to: Loc = send.to;
        let body = spellings.body(&send.header, &send.value);
        *text += &printable_line(format!("{:13}-> {to}  {} {body}{delay}", "", send.header));
    }
}
