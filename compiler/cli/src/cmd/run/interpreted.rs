//! Runs interpreted nodes in this process.

use std::sync::Arc;

use evc_api::upgrade::OldVersion;
use evc_deployment::install_interpreted;
use evc_net::{Console, Gateways, Log, Options, Silent};
use evc_node::{Nodes, Settings};
use evc_runtime::{Header, Loc};

use super::arguments::Arguments;
use crate::deployment::Session;
use crate::failure::{Outcome, environment_error, error_with_exit_code, input_error};
use crate::{predecessor, terminal};

/// Runs the nodes until they are stopped, or send an output with the header `until`.
pub fn run(
    arguments: &Arguments,
    deployment: &Session,
    old: Option<OldVersion>,
    until: Option<Header>,
    gateways: Gateways,
) -> Outcome {
    let level = arguments.log_level().parse().map_err(environment_error)?;
    let colours = terminal::is_stderr_coloured();
    Log { level, time: arguments.log_time, colours }.start();
    let program =
        deployment.program()?.with_storage(&deployment.system, &deployment.analysis.sources);
    let nodes = install_interpreted(&program, selected_nodes(arguments, deployment)?)?;
    let listen = arguments.listen.clone();
    let metrics = arguments.metrics.clone();
    let trace = arguments.trace.clone();
    let data = arguments.data.clone();
    let observer =
        if arguments.no_outputs { Arc::new(Silent) } else { Console::of(&program.schema()) };
    let options = Options { until, observer, listen, metrics, trace, data };
    let failed = |error: evc_net::RunError| error_with_exit_code(&error, error.exit_code());
    let schema = program.schema();
    let mut config = deployment.config.clone();
    config.only_inputs |= arguments.only_inputs;
    let nodes = match &arguments.byzantine {
        Some(names) => {
            let liars = evc_sim::parse_byzantine_nodes(names, deployment)?;
            Nodes::with_liars(deployment, &deployment.system, nodes, &liars, arguments.seed)?
        }
        None => Nodes::honest(nodes),
    };
    let predecessor = predecessor::of(deployment, old)?;
    let settings = Settings {
        options,
        keeps_history: arguments.history,
        without_peers: arguments.without_peers,
        changing: arguments.change.clone(),
        predecessor,
        gateways,
    };
    nodes.run(&config, schema, settings).map_err(failed)
}

/// Returns the nodes that `--node` and `--node-number` select, or all nodes if neither is given.
fn selected_nodes(arguments: &Arguments, deployment: &Session) -> Outcome<Vec<Loc>> {
    let named = arguments.node.iter().map(|name| deployment.named(name));
    let mut locs = named.collect::<Result<Vec<_>, _>>()?;
    if let Some(number) = arguments.node_number {
        locs.push(deployment.config.numbered(number).map_err(input_error)?);
    }
    locs.sort_unstable();
    locs.dedup();
    if locs.is_empty() { Ok(deployment.config.internal().collect()) } else { Ok(locs) }
}
