//! The functions of [`evc_net::journal::history`] for the interpreter, as `evc log` calls them.

use std::path::Path;

use evc_interp::{Machine, Messages};
use evc_net::DataError;
use evc_net::journal::Report;
use evc_net::journal::history::{self, Happened, Logged};
use evc_runtime::{Loc, Process, Value};

use crate::liar::Actor;

/// An interpreted node in its initial state, ready for a replay.
pub type Node<'n> = history::Node<'n, Machine, Messages>;

/// Replays the events since the node's stored state, by calling [`history::replay`] with the
/// interpreter.
pub fn replay(
    folder: &Path,
    node: Node<'_>,
    on_event: &mut dyn FnMut(u64, Happened),
) -> Result<Option<Report>, DataError> {
    history::replay(folder, as_honest_actor(node), on_event)
}

/// Replays all events since the node's first start, by calling [`history::replay_from_start`] with
/// the interpreter.
pub fn replay_from_start(
    folder: &Path,
    node: Node<'_>,
    on_event: &mut dyn FnMut(u64, Happened),
) -> Result<(), DataError> {
    history::replay_from_start(folder, as_honest_actor(node), on_event)
}

/// Restores the node from `folder` with [`history::process`], and returns its state variables.
pub fn state(folder: &Path, node: Node<'_>) -> Result<Vec<(String, Value)>, DataError> {
    Ok(history::process(folder, as_honest_actor(node))?.state())
}

/// Restores a node whose program has Rust types with [`history::imitated_process`], and returns its
/// state variables.
pub fn imitated_state(folder: &Path, node: Node<'_>) -> Result<Vec<(String, Value)>, DataError> {
    Ok(history::imitated_process(folder, as_honest_actor(node))?.state())
}

/// Passes the logged events to `on_event` without replaying them, by calling [`history::list`].
pub fn list(
    folder: &Path,
    at: Loc,
    schema: &Messages,
    on_event: &mut dyn FnMut(u64, Logged),
) -> Result<bool, DataError> {
    history::list(folder, at, schema, on_event)
}

/// Wraps the process of `node` in `Actor::Honest`, the process type of running nodes, so that both
/// share the compiled code for replays.
fn as_honest_actor(node: Node<'_>) -> history::Node<'_, Actor, Messages> {
    let Node { at, config, schema, process, predecessor } = node;
    history::Node { at, config, schema, process: Actor::Honest(process), predecessor }
}
