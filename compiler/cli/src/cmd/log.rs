//! `evc log`

use std::fs;
use std::path::{Path, PathBuf};

use evc_api::Disk;
use evc_api::upgrade::OldVersion;
use evc_net::journal::history::{self, Contents, Happened, Logged};
use evc_net::{DataError, Predecessor, printable};
use evc_runtime::rust_type::TypeNames;
use evc_runtime::trace::live::{self, Origin};
use evc_runtime::{Loc, Record};

use crate::deployment::Session;
use crate::failure::{Outcome, environment, input, status};
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::predecessor;

/// Check the data folder of nodes, and show what they have done
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The folder that nodes were given with `--data`
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// The specification, to show the events since the last stored state
    #[arg(requires = "config")]
    file: Option<String>,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG", requires = "file")]
    config: Option<PathBuf>,
    /// The older version that has written the folder
    #[arg(long, value_name = "OLD", requires = "file")]
    from: Option<String>,
    /// Write the events to a file, for `evc sim --replay`
    #[arg(long, value_name = "FILE", requires = "file")]
    trace: Option<PathBuf>,
}

/// Checks the folders of all nodes, and prints what they contain.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let folders = folders(&arguments.folder)?;
    let read = |folder: &PathBuf| history::contents(folder).map_err(|error| status(&error, 1));
    let nodes: Vec<Contents> = folders.iter().map(read).collect::<Outcome<_>>()?;
    let deployment = match (&arguments.file, &arguments.config) {
        (Some(file), Some(config)) => Some(Session::open(file, config, output)?),
        _ => None,
    };
    if let Some(deployment) = &deployment {
        let mut inputs =
            Inputs::of(&deployment.analysis).and(&arguments.config).and(&arguments.from);
        for folder in &folders {
            inputs = inputs.and(entries(folder)?);
        }
        inputs.protect(&arguments.trace)?;
    }
    let mut text = String::new();
    let mut trace = String::new();
    let old = arguments.from.as_ref().map(|old| OldVersion::load(&Disk, old)).transpose()?;
    let predecessor = deployment.as_ref().map(|session| predecessor::of(session, old));
    let predecessor = predecessor.transpose()?;
    if arguments.from.is_some() || arguments.trace.is_some() {
        nodes.iter().try_for_each(can_be_repeated)?;
    }
    let mut refusals = Vec::new();
    for contents in &nodes {
        text += &summary(contents);
        if let Some(deployment) = &deployment {
            let reader =
                Reader { folder: &arguments.folder, deployment, old: predecessor.as_ref() };
            let refusal = match &contents.rust_types {
                None => reader.events(contents, &mut text, &mut trace)?.err(),
                Some(labels) => reader.entries(contents, labels, &mut text)?.err(),
            };
            refusals.extend(refusal.map(|error| format!("{}: {error}", printable(&contents.at))));
        }
    }
    if !refusals.is_empty() {
        print(&text)?;
        return Err(input(refusals.join("\n")));
    }
    if let Some(path) = &arguments.trace {
        if let Some(cut) = nodes.iter().find(|contents| contents.state.is_some()) {
            let why = "a stored state has replaced its first events";
            return Err(input(format!("`{}` has no complete trace: {why}", cut.at)));
        }
        let failed =
            |error| environment(format!("cannot write the trace to `{}`: {error}", path.display()));
        fs::write(path, trace).map_err(failed)?;
    }
    print(&text)
}

/// Checks that the interpreter can repeat the events of a node.
fn can_be_repeated(contents: &Contents) -> Outcome {
    let Some(labels) = &contents.rust_types else { return Ok(()) };
    let at = printable(&contents.at);
    let problem = format!(
        "only the program of `{at}` can repeat its events: it has the Rust types `{labels}`"
    );
    Err(input(problem).help("leave out `--from` and `--trace`"))
}

/// The folders of the nodes, in the order of their names.
fn folders(data: &Path) -> Outcome<Vec<PathBuf>> {
    let mut folders = entries(data)?;
    // Each node has a folder of its own, which it locks.
    folders.retain(|folder| folder.join("lock").exists());
    folders.sort();
    if folders.is_empty() {
        return Err(input(format!("`{}` is not a folder for `--data`", data.display())));
    }
    Ok(folders)
}

/// The paths of all that a folder contains.
fn entries(folder: &Path) -> Outcome<Vec<PathBuf>> {
    let paths = fs::read_dir(folder).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    paths.map_err(|error| {
        environment(format!("cannot read the folder `{}`: {error}", folder.display()))
    })
}

fn summary(contents: &Contents) -> String {
    let Contents { at, state, writes: (writes, bytes), notices, .. } = contents;
    let state = match state {
        Some((events, bytes)) => format!("the state after {events} events ({bytes} bytes), and "),
        None => String::new(),
    };
    let mut text =
        line(format!("{at}: {state}{writes} writes with events ({bytes} bytes); intact"));
    text.extend(notices.iter().map(|notice| line(format!("  {notice}"))));
    text
}

/// One line of the output, whatever characters its names and values have.
fn line(text: String) -> String {
    printable(&text) + "\n"
}

/// A specification that reads a data folder.
struct Reader<'r> {
    folder: &'r Path,
    deployment: &'r Session,
    old: Option<&'r Predecessor>,
}

impl Reader<'_> {
    /// Adds the events of a node as text and as a trace, and its takeover if there would be one.
    /// Returns the error with which the node would not start.
    fn events(
        &self,
        contents: &Contents,
        text: &mut String,
        trace: &mut String,
    ) -> Outcome<Result<(), DataError>> {
        let Self { folder, deployment, old: predecessor } = *self;
        let at = deployment.named(&contents.at)?;
        let program =
            deployment.program()?.stored(&deployment.system, &deployment.analysis.sources);
        let installed = program.at(at).map_err(|fault| input(format!("{at}: {fault}")))?;
        let process = installed
            .ok_or_else(|| input(format!("the specification has no process at `{at}`")))?;
        let config = &deployment.config;
        let schema = &program.schema();
        live::write_start(contents.run, 0, trace);
        let mut see = |age: u64, happened: Happened| match happened {
            Happened::Event(record, origin) => {
                write_event(age, &record, origin, text);
                live::write_event(&record, origin, trace);
            }
            Happened::Departed(sent) => live::write_departed(at, age, sent, trace),
        };
        let node = history::Node { at, config, schema, process, predecessor };
        Ok(history::replay(folder, node, &mut see).map(|takeover| {
            if let Some(takeover) = takeover {
                *text += &line(format!("  fits: {takeover}"));
                text.extend(
                    takeover.warnings().map(|warning| line(format!("  warning: {warning}"))),
                );
            }
        }))
    }

    /// Adds the events of a node with Rust types, which the interpreter cannot repeat.
    fn entries(
        &self,
        contents: &Contents,
        labels: &str,
        text: &mut String,
    ) -> Outcome<Result<(), DataError>> {
        let Self { folder, deployment, .. } = *self;
        let at = deployment.named(&contents.at)?;
        let schema = deployment.program()?.schema();
        let schema = schema.with_rust_types(&deployment.system, labels, TypeNames::default());
        *text +=
            &line(format!("  its program has the Rust types `{labels}`, so sends are not shown"));
        let listed = history::list(folder, at, &schema, &mut |age, logged| {
            *text += &line(format!("{age:>8} ms  {}", shown(logged)));
        });
        Ok(listed.map(|has_lengths| {
            if !has_lengths {
                *text += "  an older evc has written this log: `bytes` may include later events\n";
            }
        }))
    }
}

/// An event that is not repeated.
fn shown(logged: Logged) -> String {
    match logged {
        Logged::Initial(header, body) => format!("{header} {body:#}  (at the start)"),
        Logged::Received(from, header, body) => format!("{header} {body:#}  (from {from})"),
        Logged::Action(header, body) => format!("{header} {body:#}  (an action)"),
        Logged::Own => "a message  (from itself)".to_owned(),
        Logged::Due => "a delayed message is due".to_owned(),
    }
}

/// An event, and below it the messages that it has sent.
fn write_event(age: u64, record: &Record, origin: Origin, text: &mut String) {
    let from = match origin {
        Origin::Start => "at the start".to_owned(),
        Origin::Action(_) => "an action".to_owned(),
        Origin::Client(from) | Origin::Node { from, .. } if from != record.loc => {
            format!("from {from}")
        }
        Origin::Client(_) | Origin::Node { .. } => "from itself".to_owned(),
    };
    let Record { header, value, sends, fault, .. } = record;
    *text += &line(format!("{age:>8} ms  {header} {value:#}  ({from})"));
    if let Some(fault) = fault {
        *text += &line(format!("{:13}{fault}", ""));
    }
    for send in sends {
        let delay = match send.delay_ms {
            0 => String::new(),
            delay => format!(" after {delay} ms"),
        };
        let to: Loc = send.to;
        *text += &line(format!("{:13}-> {to}  {} {:#}{delay}", "", send.header, send.value));
    }
}
