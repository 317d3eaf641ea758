//! The states of the nodes of a data folder, after all their events.

use evc_net::inspect::select;
use evc_net::journal::history::Contents;
use evc_net::printable;
use evc_node::history;
use evc_runtime::Value;

use super::listing::Reader;
use crate::failure::{Outcome, input_error};

/// Returns a line `NODE: NAME = VALUE` for each state variable of each node, or only for the part
/// at `path`.
pub fn format_states(
    nodes: &[Contents],
    reader: &Reader<'_>,
    path: Option<&str>,
) -> Outcome<String> {
    let remembered = reader.deployment.remembered();
    let mut text = String::new();
    for contents in nodes {
        let at = &contents.at;
        let state = read_node_state(contents, reader)?;
        let parts = match path {
            Some(path) => vec![(path.to_owned(), select(&state, path).map_err(input_error)?)],
            None => state,
        };
        for (name, value) in parts {
            let value = remembered.spellings.variable(&name).write(&value);
            text += &(printable(&format!("{at}: {name} = {value}")) + "\n");
        }
    }
    Ok(text)
}

/// Returns the state variables of one node after replaying all its events.
fn read_node_state(contents: &Contents, reader: &Reader<'_>) -> Outcome<Vec<(String, Value)>> {
    let Reader { folder, deployment, old: predecessor } = *reader;
    let at = deployment.named(&contents.at)?;
    let program = reader.program_of(contents)?.ok_or_else(|| {
        let labels = contents.rust_types.as_ref().expect("the interpreter has all other types");
        let problem = format!(
            "evc cannot read the state of `{at}`, because only that node's program has the Rust \
             types `{labels}`"
        );
        input_error(problem).help("start it with `--inspect`, or use `Cluster::inspector`")
    })?;
    let installed = program.at(at).map_err(|fault| input_error(format!("{at}: {fault}")))?;
    let process = installed
        .ok_or_else(|| input_error(format!("the specification has no process at `{at}`")))?;
    let schema = &program.schema();
    let node = history::Node { at, config: &deployment.config, schema, process, predecessor };
    let state = match contents.rust_types {
        None => history::state(folder, node),
        Some(_) => history::imitated_state(folder, node),
    };
    state.map_err(|error| input_error(format!("{at}: {error}")))
}
