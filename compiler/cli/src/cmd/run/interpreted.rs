//! Runs interpreted nodes in this process.

use evc_api::upgrade::OldVersion;
use evc_deployment::machines;
use evc_net::{Console, Gateways, Log, Options};
use evc_node::Nodes;
use evc_runtime::{Header, Loc};

use super::arguments::Arguments;
use crate::deployment::Session;
use crate::failure::{Outcome, environment, input, status};
use crate::{predecessor, terminal};

/// Runs the nodes until they are stopped, or send an output with the header `until`.
pub fn run(
    arguments: &Arguments,
    deployment: &Session,
    old: Option<OldVersion>,
    until: Option<Header>,
    gateways: Gateways,
) -> Outcome {
    let level = arguments.level().parse().map_err(environment)?;
    let colours = terminal::colours_errors();
    Log { level, time: arguments.log_time, colours }.start();
    let program = deployment.program()?.stored(&deployment.system, &deployment.analysis.sources);
    let nodes = machines(&program, chosen(arguments, deployment)?)?;
    let listen = arguments.listen.clone();
    let metrics = arguments.metrics.clone();
    let trace = arguments.trace.clone();
    let data = arguments.data.clone();
    let observer = Console::of(&program.schema());
    let options = Options { until, observer, listen, metrics, trace, data };
    let failed = |error: evc_net::RunError| status(&error, error.exit_code());
    let schema = program.schema();
    let mut config = deployment.config.clone();
    if arguments.only_inputs {
        config.only_inputs = Some(true);
    }
    let nodes = match &arguments.byzantine {
        Some(names) => {
            let liars = evc_sim::named_liars(names, deployment)?;
            Nodes::with_liars(deployment, &deployment.system, nodes, &liars, arguments.seed)?
        }
        None => Nodes::honest(nodes),
    };
    let predecessor = predecessor::of(deployment, old)?;
    nodes.run(&config, schema, options, arguments.history, predecessor, gateways).map_err(failed)
}

/// The nodes to run: all if none is chosen.
fn chosen(arguments: &Arguments, deployment: &Session) -> Outcome<Vec<Loc>> {
    let named = arguments.node.iter().map(|name| deployment.named(name));
    let mut locs = named.collect::<Result<Vec<_>, _>>()?;
    if let Some(number) = arguments.node_number {
        locs.push(deployment.config.numbered(number).map_err(input)?);
    }
    locs.sort_unstable();
    locs.dedup();
    if locs.is_empty() { Ok(deployment.config.internal().collect()) } else { Ok(locs) }
}
