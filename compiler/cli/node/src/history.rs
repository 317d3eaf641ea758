//! The functions of [`evc_net::journal::history`] for the interpreter, as `evc log` calls them.

use std::path::Path;

use evc_interp::{Machine, Messages};
use evc_net::DataError;
use evc_net::journal::Report;
use evc_net::journal::history::{self, Happened, Logged};
use evc_runtime::{Loc, Process, Value};

use crate::liar::Actor;

/// An interpreted node as it would start.
pub type Node<'n> = history::Node<'n, Machine, Messages>;

/// Calls [`history::replay`].
pub fn replay(
    folder: &Path,
    node: Node<'_>,
    on_event: &mut dyn FnMut(u64, Happened),
) -> Result<Option<Report>, DataError> {
    history::replay(folder, honest(node), on_event)
}

/// Calls [`history::replay_from_start`].
pub fn replay_from_start(
    folder: &Path,
    node: Node<'_>,
    on_event: &mut dyn FnMut(u64, Happened),
) -> Result<(), DataError> {
    history::replay_from_start(folder, honest(node), on_event)
}

/// The state variables of [`history::process`].
pub fn state(folder: &Path, node: Node<'_>) -> Result<Vec<(String, Value)>, DataError> {
    Ok(history::process(folder, honest(node))?.state())
}

/// The state variables of [`history::imitated_process`], for a program with Rust types.
pub fn imitated_state(folder: &Path, node: Node<'_>) -> Result<Vec<(String, Value)>, DataError> {
    Ok(history::imitated_process(folder, honest(node))?.state())
}

/// Calls [`history::list`].
pub fn list(
    folder: &Path,
    at: Loc,
    schema: &Messages,
    on_event: &mut dyn FnMut(u64, Logged),
) -> Result<bool, DataError> {
    history::list(folder, at, schema, on_event)
}

/// The node with the process type of running nodes, so that both share the code of the replay.
fn honest(node: Node<'_>) -> history::Node<'_, Actor, Messages> {
    let Node { at, config, schema, process, predecessor } = node;
    history::Node { at, config, schema, process: Actor::Honest(process), predecessor }
}
