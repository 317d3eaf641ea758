//! `evc log`

mod folders;
mod listing;
mod state;
mod trace;

use std::path::PathBuf;

use evc_api::Disk;
use evc_api::upgrade::OldVersion;
use evc_net::journal::history::{self, Contents};
use evc_options::overrides::{Overrides, requiring_config};

use crate::deployment::Session;
use crate::failure::{Outcome, error_with_exit_code, input_error};
use crate::files::write_private;
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::predecessor;
use folders::{entries, node_folders};
use listing::{Listing, Reader, cannot_replay_error};

/// Check the data folder of nodes, and show what they have done
#[derive(Debug, clap::Args)]
#[command(mut_arg("with", requiring_config))]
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
    #[command(flatten)]
    overrides: Overrides,
    /// The older version that has written the folder
    #[arg(long, value_name = "OLD", requires = "file")]
    from: Option<String>,
    /// Show the state of each node instead of its events, or one part, as in `--state Server.view`
    #[arg(long, value_name = "PART", requires = "file", conflicts_with = "trace")]
    state: Option<Option<String>>,
    /// Write the events to a file, for `evc sim --replay`
    #[arg(long, value_name = "FILE", requires = "file")]
    trace: Option<PathBuf>,
}

/// Checks the folders of all nodes, and prints what they contain.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let folders = node_folders(&arguments.folder)?;
    let read = |folder: &PathBuf| {
        history::contents(folder).map_err(|error| error_with_exit_code(&error, 1))
    };
    let nodes: Vec<Contents> = folders.iter().map(read).collect::<Outcome<_>>()?;
    let deployment = match (&arguments.file, &arguments.config) {
        (Some(file), Some(config)) => {
            Some(Session::open(file, config, &arguments.overrides, output)?)
        }
        _ => None,
    };
    if let Some(deployment) = &deployment {
        let mut inputs = Inputs::from_analysis(&deployment.analysis)
            .with_files(&arguments.config)
            .with_files(&arguments.from);
        for folder in &folders {
            inputs = inputs.with_files(entries(folder)?);
        }
        inputs.check_outputs(&arguments.trace)?;
    }
    let old = arguments.from.as_ref().map(|old| OldVersion::load(&Disk, old)).transpose()?;
    let predecessor = deployment.as_ref().map(|session| predecessor::of(session, old));
    let predecessor = predecessor.transpose()?;
    let folder = &arguments.folder;
    let reader = deployment.as_ref().map(|deployment| Reader {
        folder,
        deployment,
        old: predecessor.as_ref(),
    });
    for contents in nodes.iter().filter(|contents| contents.rust_types.is_some()) {
        let Some(reader) = &reader else { break };
        let has_only_payloads = reader.program_of(contents)?.is_some();
        if arguments.from.is_some() || arguments.trace.is_some() && !has_only_payloads {
            return Err(cannot_replay_error(contents));
        }
    }
    if let (Some(path), Some(reader)) = (&arguments.state, &reader) {
        return print(&state::format_states(&nodes, reader, path.as_deref())?);
    }
    let Listing { mut text, mut traces, refusals } = Listing::from_nodes(&nodes, reader.as_ref())?;
    if !refusals.is_empty() {
        print(&text)?;
        return Err(input_error(refusals.join("\n")));
    }
    if let (Some(path), Some(reader)) = (&arguments.trace, &reader) {
        if deployment.iter().any(|deployment| deployment.notices_restarts()) {
            let why = "a node with volatile state may lose events whose messages have arrived";
            return Err(input_error(format!("the folders have no complete trace: {why}")));
        }
        for (contents, trace) in nodes.iter().zip(&mut traces) {
            // The listing has replayed only the events since the stored state, and no events with
            // payloads.
            if contents.state.is_some() || contents.rust_types.is_some() {
                *trace = trace::trace_of_node(contents, reader)?;
            }
        }
        text += &trace::describe_absent_nodes(&nodes, reader)?;
        write_private(path, &traces.concat())?;
    }
    print(&text)
}
