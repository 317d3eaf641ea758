//! Settings, and the rules that resolve them into the [`Scope`] of a verification.
//!
//! An option takes precedence over `[verify]`, then comes `[environment]`, and last the defaults in
//! this file.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_config::{Byzantine, Failures, Limits, Selection, Verify};
use evc_deployment::{Deployment, Quota};
use evc_liars::BODIES;
use evc_runtime::sim::Recovery;
use evc_search::{Delays, Disk, Faults, Keeping, Links, Network, Stops, Strategy};

use crate::error::{Conflict, Outcome};
use crate::scope::Scope;
use crate::scope::bounds::Bounds;
use crate::scope::budget::THRESHOLDS;
use crate::scope::mixing::Mixing;
use crate::scope::shortcuts::Shortcut;

/// How often Byzantine nodes may receive new values from each source.
const NEW_LIES: usize = 3;

/// The state limit of the search for the honest messages that Byzantine nodes have to imitate.
const HONEST_STATES: u64 = 100_000;

/// The maximum number of equal messages that a search counts if they pile up.
const DUE: u32 = 16;

/// The maximum number of instances of a claim.
const INSTANCES: usize = 64;

/// The number of states of a search that has no reductions, because it follows the causal order or
/// uses `[verify.forget]`.
const UNREDUCED_STATES: u64 = 300_000;

/// The distance from the latest round beyond which `[verify.forget]` counts rounds as old.
const LAG: u32 = 1;

/// The number of random runs against which verdicts are checked.
const RUNS: u32 = 50;

/// The options of a verification. `None` leaves a choice to the configuration.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The failures of links and nodes.
    pub failures: Failures,
    /// The meaning of delays.
    pub delays: Option<Delays>,
    /// The nodes that may be Byzantine.
    pub byzantine: Option<Byzantine>,
    /// The bounds on copies and Byzantine messages, and the limits of the searches.
    pub limits: Limits,
    /// The maximum number of visited states if the configuration has none either.
    pub states_default: Option<u64>,
    /// Whether a step may fail at run time. Such a step then has no effect.
    pub allows_faults: bool,
    /// When liveness properties count as fulfilled.
    pub keeping: Option<Keeping>,
    /// The shortcuts that searches must not take.
    pub without: BTreeSet<Shortcut>,
    /// The order of the search with the seed of its random choices; `None` for breadth first.
    pub route: Option<(Strategy, u64)>,
    /// The mixed runs.
    pub mixing: Mixing,
    /// The number of random runs against which verdicts are checked.
    pub runs: Option<u32>,
}

/// The resources that the machine has for a search.
#[derive(Clone)]
pub struct Resources<'a> {
    /// The number of threads.
    pub threads: usize,
    /// Returns the bytes of memory that a search gets, given the amount that was requested, if any.
    pub memory: &'a dyn Fn(Option<u64>) -> u64,
    /// Where visited states go if memory runs out.
    pub disk: Option<Arc<dyn Disk>>,
}

impl Settings {
    /// Resolves these settings and the configuration of `deployment` into the scope of a
    /// verification.
    ///
    /// # Errors
    /// If the settings name a location that is not a node, or exclude each other.
    pub fn resolve(self, mut deployment: Deployment, resources: Resources<'_>) -> Outcome<Scope> {
        let settings = self.with_defaults_from(&deployment.configuration.verify);
        let mut failures = settings.failures.clone().or(&deployment.configuration.environment);
        if settings.delays == Some(Delays::Timed) {
            // A timed search cannot have the default restart. Its report says so.
            failures.crashes.get_or_insert(Selection { count: 0, nodes: None });
        }
        deployment.allow(failures)?;
        let liars = match &settings.byzantine {
            Some(byzantine) => deployment.liars_of(byzantine)?,
            None => vec![Vec::new()],
        };
        let has_liars = liars.iter().any(|set| !set.is_empty());
        let given = settings.network(&deployment);
        let network = if has_liars { given.with_liars() } else { given };
        let Quota { count, nodes } = deployment.environment.stops.clone();
        if network.delays == Delays::Timed {
            if network.crash > 0 || count > 0 {
                return Err(Conflict::TimedCrashes.into());
            }
            if !deployment.analysis.hir.enables.is_empty() {
                return Err(Conflict::TimedActions.into());
            }
            if has_liars {
                return Err(Conflict::TimedLiars.into());
            }
        }
        if network.drift.is_some() && !deployment.configuration.forget.is_empty() {
            return Err(Conflict::ForgottenDeadlines.into());
        }
        let Resources { threads, memory, disk } = resources;
        let limits = settings.limits;
        let states_max = limits.states.or(settings.states_default);
        let bytes = limits.memory_mib.map(|mib| mib.saturating_mul(1 << 20));
        let bounds = Bounds {
            // If no message waits for another one, losing a message is the same as delaying it
            // forever, which the search includes anyway.
            network: Network { drop: if network.waits() { network.drop } else { 0 }, ..network },
            given,
            drop: network.drop,
            stops: Stops { count, nodes },
            keeping: settings.keeping.unwrap_or(Keeping::Always),
            faults: if settings.allows_faults { Faults::Allowed } else { Faults::Violations },
            lag: limits.lag.unwrap_or(LAG),
            bodies: limits.bodies.map_or(BODIES, |bodies| bodies as usize),
            new_lies_max: NEW_LIES,
            honest_states_max: states_max.unwrap_or(0).max(HONEST_STATES),
            due_max: DUE,
            lies: None,
            instances_max: INSTANCES,
            states_max,
            unreduced_states_max: states_max.unwrap_or(UNREDUCED_STATES),
            depth_max: limits.depth,
            local_max: limits.local,
            thresholds: THRESHOLDS,
            memory_max_bytes: memory(bytes),
            seconds_max: limits.seconds,
            disk,
            threads,
            shortcuts: &BTreeSet::from(Shortcut::ALL) - &settings.without,
            route: settings.route,
            mixing: settings.mixing,
            runs: settings.runs.unwrap_or(RUNS),
        };
        let mut scope = Scope { deployment, bounds, liars, upgrade: None };
        scope.resolve_restarts();
        Ok(scope)
    }

    /// Fills in each unset choice from `table`, the `[verify]` section of the configuration.
    fn with_defaults_from(self, table: &Verify) -> Self {
        Self {
            failures: self.failures.or(&table.failures),
            delays: self.delays.or(table.is_timed.then_some(Delays::Timed)),
            byzantine: self.byzantine.or_else(|| table.byzantine.clone()),
            limits: self.limits.or(table.limits),
            ..self
        }
    }

    /// Returns the network that allows all the failures of `deployment`.
    fn network(&self, deployment: &Deployment) -> Network {
        let failures = &deployment.environment;
        let links = if failures.is_ordered { Links::Fifo } else { Links::Unordered };
        let delays = self.delays.unwrap_or(Delays::Any);
        Network {
            links,
            delays,
            // `Scope::resolve_restarts` decides what a crash does.
            recovery: Recovery::Fresh,
            drop: failures.drop,
            duplicate: failures.dup,
            crash: failures.crashes.count,
            copies: self.limits.copies.filter(|copies| *copies > 0).unwrap_or(u32::MAX),
            due: 1,
            lies: self.limits.lies.unwrap_or(Network::ANY),
            expects: false,
            drift: deployment.analysis.hir.has_deadlines().then_some(failures.drift),
        }
    }
}

#[cfg(test)]
mod tests;
