//! Combines the settings and a network file into the environment of a run.

use evc_deployment::Deployment;
use evc_runtime::sim::{Delay, Effect, Network, Schedule};

use crate::crash;
use crate::error::{Outcome, SimError};
use crate::network::Environment;
use crate::settings::Settings;

/// The default delivery time of a message, in milliseconds.
const DELAY: Delay = Delay::Uniform(1, 20);

/// Checks that the schedule keeps the order of links, if the deployment relies on that order.
pub fn check_schedule(settings: &Settings, deployment: &Deployment) -> Outcome {
    if deployment.environment.is_ordered && settings.schedule == Schedule::Random {
        Err(SimError::Reordering)
    } else {
        Ok(())
    }
}

/// Builds the environment of a run by adding the delays, failures and crashes of `settings` to
/// those of the network `file`.
pub fn build_environment(
    settings: &Settings,
    deployment: &Deployment,
    file: Option<Environment>,
) -> Outcome<Environment> {
    let usual = file.is_none().then_some(DELAY);
    let delay = settings.delay.or(usual).map(Effect::Delay);
    let others = [Effect::Loss(settings.drop_rate), Effect::Duplication(settings.dup_rate)];
    let given = delay.into_iter().chain(others).fold(Network::PERFECT, Network::with);
    let Environment { network, mut crashes } = file.unwrap_or_default();
    for text in &settings.crash_at {
        crashes.push(crash::parse(text, deployment)?.into());
    }
    Ok(Environment { network: given.and(network), crashes })
}
