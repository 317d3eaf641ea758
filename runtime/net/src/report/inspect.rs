//! Inspects the states of running nodes.
//!
//! A node copies its process between two events, and hands out the copy once the preceding events
//! are on disk. An inspection is not an event: it changes neither the state nor the log.

mod pages;

use std::collections::BTreeMap;

use evc_base::unknown_name_hint;
use evc_runtime::{Loc, Process, Value};
use tokio::sync::{mpsc, oneshot};

pub(crate) use pages::serve_state_endpoints;

/// How many inspections may wait for one node; further callers wait until the queue has space.
const WAITING_MAX: usize = 16;

/// The requests for a copy of the process of a node.
pub(crate) type Inspections<P> = mpsc::Receiver<oneshot::Sender<Option<P>>>;

/// Reads the states of the nodes of a [`Cluster`](crate::Cluster) while they run.
#[derive(Clone)]
pub struct Inspector<P>(BTreeMap<Loc, mpsc::Sender<oneshot::Sender<Option<P>>>>);

/// The reason why the state of a node cannot be inspected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InspectError {
    /// The node belongs to another program.
    #[error("`{0}` does not run in this program")]
    NotHere(Loc),
    /// The specification places no process at the node.
    #[error("the specification has no process at `{0}`")]
    NoProcess(Loc),
    /// The node has stopped.
    #[error("`{0}` has stopped")]
    Stopped(Loc),
}

impl<P: Process> Inspector<P> {
    /// An inspector without nodes.
    pub(crate) fn new() -> Self {
        Self(BTreeMap::new())
    }

    /// Registers the node `at`, and returns the channel on which it receives inspection requests.
    pub(crate) fn add_node(&mut self, at: Loc) -> Inspections<P> {
        let (requests, inspections) = mpsc::channel(WAITING_MAX);
        self.0.insert(at, requests);
        inspections
    }

    /// The nodes of this program.
    pub fn nodes(&self) -> impl Iterator<Item = Loc> {
        self.0.keys().copied()
    }

    /// Returns a copy of the process of the node `at`. A generated process has a method for each
    /// part of its state.
    ///
    /// # Errors
    /// If the node does not run here, has no process, or has stopped.
    pub async fn process(&self, at: Loc) -> Result<P, InspectError> {
        let requests = self.0.get(&at).ok_or(InspectError::NotHere(at))?;
        let (reply, copy) = oneshot::channel();
        requests.send(reply).await.map_err(|_| InspectError::Stopped(at))?;
        copy.await.map_err(|_| InspectError::Stopped(at))?.ok_or(InspectError::NoProcess(at))
    }

    /// Returns the state variables of the node `at`, with their values.
    ///
    /// # Errors
    /// As for [`Inspector::process`].
    pub async fn state(&self, at: Loc) -> Result<Vec<(String, Value)>, InspectError> {
        self.process(at).await.map(|process| process.state())
    }
}

/// Returns the part of `state` at `path`, which is a variable followed by fields, such as
/// `Server.view`.
///
/// # Errors
/// The reason, with the names that exist, if the state has no such part.
pub fn select(state: &[(String, Value)], path: &str) -> Result<Value, String> {
    // The name of a variable may contain dots, too.
    let matches = state.iter().filter_map(|(name, value)| {
        let rest = path.strip_prefix(name.as_str())?;
        (rest.is_empty() || rest.starts_with('.')).then_some((rest, value))
    });
    let Some((fields, mut value)) = matches.min_by_key(|(rest, _)| rest.len()) else {
        let name = path.split('.').next().unwrap_or(path);
        let names: Vec<&str> = state.iter().map(|(name, _)| name.as_str()).collect();
        let help = unknown_name_hint(name, "part", "parts", &names);
        return Err(format!("the state has no part `{name}`: {help}"));
    };
    for field in fields.split('.').skip(1) {
        let entries: Vec<(&str, &Value)> = match value {
            Value::Record(record) => record.entries().collect(),
            _ => return Err(format!("`{path}` selects `{field}` from a value that is no record")),
        };
        value = entries.iter().find(|(name, _)| *name == field).map(|(_, it)| *it).ok_or_else(
            || {
                let names: Vec<&str> = entries.iter().map(|(name, _)| *name).collect();
                format!(
                    "there is no field `{field}`: {}",
                    unknown_name_hint(field, "field", "fields", &names)
                )
            },
        )?;
    }
    Ok(value.clone())
}
