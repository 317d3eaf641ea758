//! The functions of [`evc_net::journal::history`] for interpreted nodes.
//!
//! Generic code is compiled with the crate that names its types. These functions name them here, so
//! that cargo optimises the reading of long logs, although it does not optimise the command.

use std::path::Path;

use evc_base::SourceMap;
use evc_interp::{Machine, Messages, Program};
use evc_ir::System;
use evc_net::journal::Report;
use evc_net::journal::history::{self, Happened, Logged, Node};
use evc_net::{Config, DataError, Predecessor};
use evc_runtime::Loc;

/// [`history::replay`] for the interpreter.
pub fn replay(
    folder: &Path,
    node: Node<'_, Machine, Messages>,
    see: &mut dyn FnMut(u64, Happened),
) -> Result<Option<Report>, DataError> {
    history::replay(folder, node, see)
}

/// [`history::process`] for the interpreter.
pub fn process(folder: &Path, node: Node<'_, Machine, Messages>) -> Result<Machine, DataError> {
    history::process(folder, node)
}

/// [`history::imitated_process`] for the interpreter.
pub fn imitated_process(
    folder: &Path,
    node: Node<'_, Machine, Messages>,
) -> Result<Machine, DataError> {
    history::imitated_process(folder, node)
}

/// [`history::list`] for the interpreter.
pub fn list(
    folder: &Path,
    at: Loc,
    schema: &Messages,
    see: &mut dyn FnMut(u64, Logged),
) -> Result<bool, DataError> {
    history::list(folder, at, schema, see)
}

/// A version whose stored events the interpreter repeats.
pub fn predecessor(system: System, sources: SourceMap, config: Config) -> Predecessor {
    let name = system.file.to_string();
    Predecessor::new(&name, config, move |config, at| {
        let names: Vec<&str> = system.params.iter().map(|param| param.name.as_str()).collect();
        let values = config.values(&names).map_err(|error| error.to_string())?;
        let program = Program::new(&system, values, &sources).map_err(|error| error.to_string())?;
        let program = program.stored(&system, &sources);
        Ok((program.schema(), program.at(at).map_err(|fault| fault.to_string())?))
    })
}
