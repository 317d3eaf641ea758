//! Reads the data folder of a node without changing it, for `evc log`: its contents and its events.

use std::path::Path;

use evc_runtime::upgrade::Table;
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Effects, Header, Loc, Process, Schema, Value};
use evc_store::{Disk, History, Kept, read, read_history};

use crate::config::{Config, file_name};
use crate::journal::entry::{self, Entry};
use crate::journal::error::DataError;
use crate::journal::head::Head;
use crate::journal::replay::Replay;
use crate::journal::restore::{Predecessor, Restorer, signs};
use crate::journal::snapshot::{self, Snapshot, Stored};
use crate::journal::takeover::Report;

pub use crate::journal::replay::Happened;

/// The contents of the data folder of a node.
#[derive(Clone, Debug)]
pub struct Contents {
    /// The name of the node.
    pub at: String,
    /// The number of its run, by which others recognise it.
    pub run: u64,
    /// The parts of its state, with their types; none if its states cannot be stored.
    pub shape: Vec<String>,
    /// The labels of the Rust types that its program has for type parameters, if it has any.
    pub rust_types: Option<String>,
    /// The stored state: how many events it comprises, and its length in bytes.
    pub state: Option<(u64, usize)>,
    /// How many writes followed, and their length in bytes.
    pub writes: (usize, usize),
    /// Irregularities, such as an incomplete write at the end.
    pub notices: Vec<String>,
}

/// Checks the files of a node, and tells what they contain. The node may be running.
///
/// # Errors
/// If a file is damaged or missing, or the folder is not that of a node.
pub fn contents(folder: &Path) -> Result<Contents, DataError> {
    let kept = read(&Disk::reader(folder))?;
    let unreadable = |problem: &dyn std::fmt::Display| DataError::Unreadable {
        folder: folder.display().to_string(),
        problem: problem.to_string(),
    };
    let last = kept.logs.last().ok_or_else(|| unreadable(&"it contains no log"))?;
    let head = Head::read(&last.head).map_err(|error| unreadable(&error))?;
    let state = kept.state.as_ref().map(|state| match snapshot::events(state) {
        Ok(events) => Ok((events, state.len())),
        Err(error) => Err(unreadable(&error)),
    });
    let batches = kept.logs.iter().flat_map(|log| &log.batches);
    Ok(Contents {
        rust_types: head.rust_types().map(str::to_owned),
        at: head.at,
        run: kept.run.expect("a folder with a log has a run"),
        shape: head.shape,
        state: state.transpose()?,
        writes: (batches.clone().count(), batches.map(Vec::len).sum()),
        notices: kept.notices.iter().map(ToString::to_string).collect(),
    })
}

/// The description of a node, with which its folder is read.
pub struct Node<'n, P, S> {
    /// Its location.
    pub at: Loc,
    /// Its configuration.
    pub config: &'n Config,
    /// Its messages.
    pub schema: &'n S,
    /// The process that was installed there.
    pub process: P,
    /// The version that it takes over from, if one is named.
    pub predecessor: Option<&'n Predecessor>,
}

/// Recovers a node as at its start, without changing its folder: replays the events since its
/// stored state, and shows each with the age of the node in milliseconds. Returns the takeover, if
/// there would be one.
///
/// # Errors
/// The errors that would keep the node from starting.
pub fn replay<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Path,
    node: Node<'_, P, S>,
    on_event: &mut dyn FnMut(u64, Happened),
) -> Result<Option<Report>, DataError> {
    let Node { at, config, schema, process, predecessor } = node;
    let path = folder.join(file_name(at));
    let kept = read(&Disk::reader(&path))?;
    let restorer = Restorer { at, config, schema, process, predecessor };
    Ok(restorer.restore(&path.display().to_string(), &kept, Some(on_event))?.takeover)
}

/// The process with which a node would start, without changing its folder.
///
/// # Errors
/// The errors that would keep the node from starting.
pub fn process<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Path,
    node: Node<'_, P, S>,
) -> Result<P, DataError> {
    let Node { at, config, schema, process, predecessor } = node;
    let path = folder.join(file_name(at));
    let kept = read(&Disk::reader(&path))?;
    let restorer = Restorer { at, config, schema, process, predecessor };
    Ok(restorer.restore(&path.display().to_string(), &kept, None)?.snapshot.process)
}

/// The process after all events in the folder of a program with Rust types. The schema and the
/// process of `node` have the bytes of these types, but not their names.
///
/// # Errors
/// If the folder is damaged, or another version or other parameters have written it.
pub fn imitated_process<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Path,
    node: Node<'_, P, S>,
) -> Result<P, DataError> {
    let path = folder.join(file_name(node.at));
    let name = path.display().to_string();
    let unreadable = |error| DataError::unreadable(&name, error);
    let kept = read(&Disk::reader(&path))?;
    check_writer(&name, &kept, &node)?;
    let Node { at, config, schema, mut process, .. } = node;
    let snapshot = match &kept.state {
        None => Snapshot::initial(process),
        Some(state) => {
            let stored = Stored::read(state).map_err(unreadable)?;
            restore(&mut process, &stored).map_err(unreadable)?;
            stored.with(process, |msg| {
                let read = schema.message(&msg.header, &msg.body);
                Some(schema.mark(read.expect("this version has stored it"), msg.authentic))
            })
        }
    };
    let run = kept.run.expect("a folder with a log has a run");
    let signs = signs(config, at);
    let mut replay =
        Replay { at, run, schema, signs, snapshot, fx: Effects::new(), on_event: None };
    for batch in kept.logs.iter().flat_map(|log| &log.batches) {
        replay.batch(batch, None).map_err(|problem| DataError::unreadable(&name, problem))?;
    }
    Ok(replay.snapshot.process)
}

/// Replays all events of a node since its very first start, and shows each with the age of the node
/// in milliseconds. If a state has replaced some, the folder must have kept its
/// [history](crate::cluster::ClusterBuilder::history). As for [`imitated_process`], `node` may have
/// only the bytes of the program's Rust types.
///
/// # Errors
/// If a log is damaged or missing, another version or other parameters have written one, or the
/// events do not lead to the stored state.
pub fn replay_from_start<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Path,
    node: Node<'_, P, S>,
    on_event: &mut dyn FnMut(u64, Happened),
) -> Result<(), DataError> {
    let path = folder.join(file_name(node.at));
    let name = path.display().to_string();
    let unreadable = |error| DataError::unreadable(&name, error);
    let History { kept, logs_before_state, .. } = read_history(&Disk::reader(&path))?;
    check_writer(&name, &kept, &node)?;
    let Node { at, config, schema, process: installed, .. } = node;
    let mut snapshot = Snapshot::initial(installed.clone());
    for loc in config.external() {
        snapshot.outputs.entry(loc).or_default();
    }
    let run = kept.run.expect("a folder with a log has a run");
    let signs = signs(config, at);
    let on_event = Some(on_event);
    let mut replay = Replay { at, run, schema, signs, snapshot, fx: Effects::new(), on_event };
    for (position, log) in kept.logs.iter().enumerate() {
        if let Some(state) = kept.state.as_ref().filter(|_| position == logs_before_state) {
            let mut stored = installed.clone();
            restore(&mut stored, &Stored::read(state).map_err(unreadable)?).map_err(unreadable)?;
            let Snapshot { process, events, .. } = &replay.snapshot;
            if *events != snapshot::events(state).map_err(unreadable)?
                || process.state() != stored.state()
            {
                let problem = format!("its first {events} events do not lead to its stored state");
                return Err(DataError::unreadable(&name, problem));
            }
        }
        for batch in &log.batches {
            replay.batch(batch, None).map_err(|problem| DataError::unreadable(&name, problem))?;
        }
    }
    Ok(())
}

/// Checks that the version and the parameters of `node` have written all logs of a folder.
fn check_writer<P: Process, S: Schema<Msg = P::Msg>>(
    folder_name: &str,
    kept: &Kept,
    Node { at, config, schema, process, .. }: &Node<'_, P, S>,
) -> Result<(), DataError> {
    let heads = Head::read_all(&kept.logs);
    let heads = heads.map_err(|error| DataError::unreadable(folder_name, error))?;
    let own = Head::of(*at, &config.parameters, signs(config, *at), *schema, process);
    let table = Table::of(*schema);
    let is_own = |head: &Head| {
        head.version() == own.version() && head.has_parameters_of(&own) && head.has_messages(&table)
    };
    if heads.iter().all(is_own) {
        return Ok(());
    }
    let has_takeover = heads.iter().zip(heads.iter().skip(1)).any(|(earlier, later)| {
        earlier.version() != later.version() || !earlier.has_parameters_of(later)
    });
    let problem = if has_takeover {
        "its node has changed its version or its parameters, and no replay can follow a takeover"
    } else {
        "it was written by another version or with other parameters: pass the specification and the \
         configuration that its node ran with"
    };
    Err(DataError::unreadable(folder_name, problem))
}

/// Gives an installed process a stored state.
fn restore(process: &mut impl Process, stored: &Stored<'_>) -> Result<(), WireError> {
    let mut input = Reader::trusting(stored.process);
    process.restore(&mut input)?;
    input.finish()
}

/// An event as a log has it.
#[derive(Clone, Debug)]
pub enum Logged {
    /// The node had this message at its first start, or it is the message of a restart.
    Initial(Header, Value),
    /// It has received this message from a location.
    Received(Loc, Header, Value),
    /// It has taken this action.
    Action(Header, Value),
    /// It has received a message from itself.
    Own,
    /// A delayed message was due.
    Due,
}

/// Shows the events since the stored state of a node without replaying them, each with the age of
/// the node in milliseconds. Returns whether the log has the lengths of all messages.
///
/// # Errors
/// If the folder is damaged, or its events have other messages than `schema`.
pub fn list<S: Schema>(
    folder: &Path,
    at: Loc,
    schema: &S,
    on_event: &mut dyn FnMut(u64, Logged),
) -> Result<bool, DataError> {
    let path = folder.join(file_name(at));
    let name = path.display().to_string();
    let unreadable = |error| DataError::unreadable(&name, error);
    let kept = read(&Disk::reader(&path))?;
    let mut age = kept.state.as_deref().map_or(Ok(0), snapshot::age).map_err(unreadable)?;
    let mut has_lengths = true;
    let table = Table::of(schema);
    for log in kept.logs.iter().filter(|log| !log.batches.is_empty()) {
        if !Head::read(&log.head).map_err(unreadable)?.has_messages(&table) {
            let problem = "its log has other messages than this specification: name the \
                           specification that wrote the folder";
            return Err(DataError::unreadable(&name, problem));
        }
        for mut input in log.batches.iter().map(|batch| Reader::trusting(batch)) {
            while input.remaining() > 0 {
                let taken = entry::take_with(&mut input, |input| {
                    has_lengths &= entry::has_length(input);
                    let msg = entry::take_msg(schema, None, input)?;
                    Ok((schema.header(&msg).clone(), schema.body(&msg)))
                });
                let (pause, entry) = taken.map_err(unreadable)?;
                age = age.saturating_add(pause);
                Logged::of(entry).into_iter().for_each(|logged| on_event(age, logged));
            }
        }
    }
    Ok(has_lengths)
}

impl Logged {
    fn of(entry: Entry<(Header, Value)>) -> Option<Self> {
        Some(match entry {
            Entry::Initial((header, body)) => Self::Initial(header, body),
            Entry::Received(from, _, (header, body)) => Self::Received(from, header, body),
            Entry::Action((header, body)) => Self::Action(header, body),
            Entry::Own => Self::Own,
            Entry::Due(_) => Self::Due,
            Entry::Barrier => return None,
        })
    }
}
