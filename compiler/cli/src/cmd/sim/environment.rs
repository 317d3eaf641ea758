//! Combines the options and the network file to the environment of a run.

use evc_deployment::Deployment;
use evc_runtime::sim::{Delay, Effect, Network};

use super::arguments::{Arguments, Order};
use super::crash;
use super::network::{self, Environment};
use crate::failure::{Outcome, environment};
use crate::output::Output;

/// The default delivery time of a message, in milliseconds.
const DELAY: Delay = Delay::Uniform(1, 20);

/// The environment of the requested run. Options are added to the contents of the file.
pub fn read(
    arguments: &Arguments,
    deployment: &Deployment,
    output: &Output,
) -> Outcome<Environment> {
    if deployment.environment.is_ordered && arguments.schedule == Order::Random {
        return Err(environment("`--schedule random` does not keep the order of links")
            .help("leave it out, or add `--links unordered`"));
    }
    let said = match &arguments.network {
        Some(path) => {
            let mut sources = deployment.analysis.sources.clone();
            let text = evc_driver::loader::read(path).map_err(environment)?;
            let name = path.to_string_lossy();
            let (said, found) = network::read(&mut sources, &deployment.config, &name, &text);
            output.report(&sources, &found)?;
            said
        }
        None => Environment::default(),
    };
    let usual = arguments.network.is_none().then_some(DELAY);
    let delay = arguments.delay.or(usual).map(Effect::Delay);
    let others = [Effect::Loss(arguments.drop_rate), Effect::Duplication(arguments.dup_rate)];
    let given = delay.into_iter().chain(others).fold(Network::PERFECT, Network::with);
    let mut crashes = said.crashes;
    for text in &arguments.crash_at {
        crashes.push(crash::parse(text, deployment)?.into());
    }
    Ok(Environment { network: given.and(said.network), crashes })
}
