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
use crate::journal::restore::{Predecessor, Restorer, is_signer};
use crate::journal::snapshot::{self, Snapshot, Stored};
use crate::journal::takeover::Report;

pub use crate::journal::replay::Happened;

/// The contents of the data folder of a node.
#[derive(Clone, Debug)]
pub struct Contents {
    /// The name of the node.
    pub at: String,
    /// The node's run ID, by which peers recognise it.
    pub run: u64,
    /// The parts of the node's state, with their types; empty if the state cannot be stored.
    pub shape: Vec<String>,
    /// The labels of the Rust types that its program has for type parameters, if it has any.
    pub rust_types: Option<String>,
    /// The number of events that the stored snapshot covers, and its length in bytes.
    pub state: Option<(u64, usize)>,
    /// The number of writes after the snapshot, and their total length in bytes.
    pub writes: (usize, usize),
    /// Irregularities, such as an incomplete write at the end.
    pub notices: Vec<String>,
}

/// Checks the files in a node's data folder, and summarises what they contain. The node may be
/// running.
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
    let head = Head::from_bytes(&last.head).map_err(|error| unreadable(&error))?;
    let state = kept.state.as_ref().map(|state| match snapshot::read_event_count(state) {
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

/// The information about a node that is needed to read its data folder.
pub struct Node<'n, P, S> {
    /// Its location.
    pub at: Loc,
    /// Its configuration.
    pub config: &'n Config,
    /// The schema of its messages.
    pub schema: &'n S,
    /// The process that was installed there.
    pub process: P,
    /// The version that it takes over from, if one is named.
    pub predecessor: Option<&'n Predecessor>,
}

/// Recovers a node as at start-up, but without changing its data folder. Replays the events since
/// the stored state, and passes each to `on_event` with the node's age in milliseconds. Returns the
/// report of the migration, if one would take place.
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

/// Returns the process with which `node` would start, without changing its data folder.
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

/// Replays all events in the data folder of a program with Rust types, and returns the resulting
/// process. The schema and the process of `node` know the encodings of these types, but not their
/// names.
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
    check_written_by_node(&name, &kept, &node)?;
    let Node { at, config, schema, mut process, .. } = node;
    let snapshot = match &kept.state {
        None => Snapshot::initial(process),
        Some(state) => {
            let stored = Stored::from_bytes(state).map_err(unreadable)?;
            restore_process(&mut process, &stored).map_err(unreadable)?;
            stored.convert_with(process, |msg| {
                let read = schema.message(&msg.header, &msg.body);
                Some(schema.mark(read.expect("this version has stored it"), msg.authentic))
            })
        }
    };
    let run = kept.run.expect("a folder with a log has a run");
    let signs = is_signer(config, at);
    let mut replay = Replay {
        at,
        run,
        is_reliable: false,
        schema,
        signs,
        snapshot,
        fx: Effects::new(),
        on_event: None,
    };
    for batch in kept.logs.iter().flat_map(|log| &log.batches) {
        replay
            .replay_batch(batch, None)
            .map_err(|problem| DataError::unreadable(&name, problem))?;
    }
    Ok(replay.snapshot.process)
}

/// Replays all events of a node since its very first start, and passes each to `on_event` with the
/// node's age in milliseconds. If a snapshot has replaced some events, the data folder must have
/// kept its [history](crate::cluster::ClusterBuilder::history). As for [`imitated_process`], `node`
/// need only know the encodings of the program's Rust types.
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
    check_written_by_node(&name, &kept, &node)?;
    let Node { at, config, schema, process: installed, .. } = node;
    let mut snapshot = Snapshot::initial(installed.clone());
    for loc in config.external() {
        snapshot.outputs.entry(loc).or_default();
    }
    let run = kept.run.expect("a folder with a log has a run");
    let signs = is_signer(config, at);
    let on_event = Some(on_event);
    let mut replay = Replay {
        at,
        run,
        is_reliable: false,
        schema,
        signs,
        snapshot,
        fx: Effects::new(),
        on_event,
    };
    for (position, log) in kept.logs.iter().enumerate() {
        if position == logs_before_state
            && let Some(state) = kept.state.as_ref()
        {
            let mut stored = installed.clone();
            restore_process(&mut stored, &Stored::from_bytes(state).map_err(unreadable)?)
                .map_err(unreadable)?;
            let Snapshot { process, events, .. } = &replay.snapshot;
            if *events != snapshot::read_event_count(state).map_err(unreadable)?
                || process.state() != stored.state()
            {
                let problem = format!("its first {events} events do not lead to its stored state");
                return Err(DataError::unreadable(&name, problem));
            }
        }
        for batch in &log.batches {
            replay
                .replay_batch(batch, None)
                .map_err(|problem| DataError::unreadable(&name, problem))?;
        }
    }
    Ok(())
}

/// Checks that all logs in `kept` were written with the version and the parameters of the given
/// node.
fn check_written_by_node<P: Process, S: Schema<Msg = P::Msg>>(
    folder_name: &str,
    kept: &Kept,
    Node { at, config, schema, process, .. }: &Node<'_, P, S>,
) -> Result<(), DataError> {
    let heads = Head::read_all(&kept.logs);
    let heads = heads.map_err(|error| DataError::unreadable(folder_name, error))?;
    let own =
        Head::for_new_process(*at, &config.parameters, is_signer(config, *at), *schema, process);
    let table = Table::of(*schema);
    let is_own = |head: &Head| {
        head.version() == own.version()
            && head.has_same_parameters(&own)
            && head.has_same_messages(&table)
    };
    if heads.iter().all(is_own) {
        return Ok(());
    }
    let has_takeover = heads.iter().zip(heads.iter().skip(1)).any(|(earlier, later)| {
        earlier.version() != later.version() || !earlier.has_same_parameters(later)
    });
    let problem = if has_takeover {
        "its node has changed its version or its parameters, and no replay can follow a takeover"
    } else {
        "it was written by another version or with other parameters: pass the specification and the \
         configuration that its node ran with"
    };
    Err(DataError::unreadable(folder_name, problem))
}

/// Loads the `stored` state into a freshly installed `process`.
fn restore_process(process: &mut impl Process, stored: &Stored<'_>) -> Result<(), WireError> {
    let mut input = Reader::trusting(stored.process);
    process.restore(&mut input)?;
    input.finish()
}

/// An event as it is recorded in a log.
#[derive(Clone, Debug)]
pub enum Logged {
    /// The node handled this initial message, or the message that tells it of a restart.
    Initial(Header, Value),
    /// The node received this message from a location.
    Received(Loc, Header, Value),
    /// The node took this action.
    Action(Header, Value),
    /// The node received a message from itself.
    Own,
    /// A delayed message was due.
    Due,
}

/// Passes each event since the stored state of the node `at` to `on_event`, with the node's age in
/// milliseconds, without replaying it. Returns whether the log records the length of every message.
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
    let mut age = kept.state.as_deref().map_or(Ok(0), snapshot::read_age).map_err(unreadable)?;
    let mut has_lengths = true;
    let table = Table::of(schema);
    for log in kept.logs.iter().filter(|log| !log.batches.is_empty()) {
        if !Head::from_bytes(&log.head).map_err(unreadable)?.has_same_messages(&table) {
            let problem = "its log has other messages than this specification: name the \
                           specification that wrote the folder";
            return Err(DataError::unreadable(&name, problem));
        }
        for mut input in log.batches.iter().map(|batch| Reader::trusting(batch)) {
            while input.remaining() > 0 {
                let taken = entry::take_entry_with(&mut input, |input| {
                    has_lengths &= entry::has_length(input);
                    let msg = entry::take_msg(schema, None, input)?;
                    Ok((schema.header(&msg).clone(), schema.body(&msg)))
                });
                let (pause, entry) = taken.map_err(unreadable)?;
                age = age.saturating_add(pause);
                if let Some(logged) = Logged::from_entry(entry) {
                    on_event(age, logged);
                }
            }
        }
    }
    Ok(has_lengths)
}

impl Logged {
    /// Converts a log entry to an event; returns `None` for a barrier.
    fn from_entry(entry: Entry<(Header, Value)>) -> Option<Self> {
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
