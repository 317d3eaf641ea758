//! The states of the nodes of a data folder, after all their events.

use evc_net::inspect::select;
use evc_net::journal::history::Contents;
use evc_net::printable;
use evc_node::history;
use evc_runtime::Value;

use super::listing::Reader;
use crate::failure::{Outcome, input};

/// One line for each part of the state of each node, or for the part at `path`.
pub fn states(nodes: &[Contents], reader: &Reader<'_>, path: Option<&str>) -> Outcome<String> {
    let remembered = reader.deployment.remembered();
    let mut text = String::new();
    for contents in nodes {
        let at = &contents.at;
        let state = state(contents, reader)?;
        let parts = match path {
            Some(path) => vec![(path.to_owned(), select(&state, path).map_err(input)?)],
            None => state,
        };
        for (name, value) in parts {
            let value = remembered.spellings.variable(&name).write(&value);
            text += &(printable(&format!("{at}: {name} = {value}")) + "\n");
        }
    }
    Ok(text)
}

/// The state variables of one node.
fn state(contents: &Contents, reader: &Reader<'_>) -> Outcome<Vec<(String, Value)>> {
    let Reader { folder, deployment, old: predecessor } = *reader;
    let at = deployment.named(&contents.at)?;
    let program = reader.program_of(contents)?.ok_or_else(|| {
        let labels = contents.rust_types.as_ref().expect("the interpreter has all other types");
        let problem = format!(
            "only the program of `{at}` can read its state: it has the Rust types `{labels}`"
        );
        input(problem).help("start it with `--inspect`, or use `Cluster::inspector`")
    })?;
    let installed = program.at(at).map_err(|fault| input(format!("{at}: {fault}")))?;
    let process =
        installed.ok_or_else(|| input(format!("the specification has no process at `{at}`")))?;
    let schema = &program.schema();
    let node = history::Node { at, config: &deployment.config, schema, process, predecessor };
    let state = match contents.rust_types {
        None => history::state(folder, node),
        Some(_) => history::imitated_state(folder, node),
    };
    state.map_err(|error| input(format!("{at}: {error}")))
}
