//! The scope of a verification: everything that its verdicts cover, as one value.
//!
//! Searches, Byzantine nodes, upgrades and the last line of the report all read the scope, and none
//! has a bound of its own.

use std::sync::Arc;

use evc_deployment::Deployment;
use evc_runtime::sim::Recovery;
use evc_runtime::{Header, Loc};
use evc_search::{Delays, Network};

use crate::error::{Conflict, Outcome};
use crate::upgrade::Upgrade;
use bounds::Bounds;

pub(crate) mod bounds;
pub(crate) mod budget;
pub(crate) mod fairness;
pub(crate) mod mixing;
pub(crate) mod round;
pub(crate) mod settings;
pub(crate) mod shortcuts;
pub(crate) mod supervisor;
pub(crate) mod suspicion;

/// The runs that a verification covers. It is created by
/// [`Settings::resolve`](crate::Settings::resolve).
#[derive(Clone)]
pub struct Scope {
    /// The nodes, the clients, the nodes and links that may fail, and the messages that
    /// `[verify.only]` allows.
    pub deployment: Deployment,
    /// The bounds on failures, Byzantine messages and values, and the limits of the searches.
    pub bounds: Bounds,
    /// The sets of nodes that may be Byzantine. Without Byzantine nodes, this is one empty set.
    pub liars: Vec<Vec<Loc>>,
    /// The upgrade that the nodes go through, if any.
    pub upgrade: Option<Arc<Upgrade>>,
}

impl Scope {
    /// Splits this scope into one scope for each set of Byzantine nodes. Together they have the
    /// same runs.
    pub fn cases(&self) -> impl Iterator<Item = Self> {
        self.liars.iter().map(|liars| Self {
            deployment: if liars.is_empty() {
                self.deployment.clone()
            } else {
                self.deployment.with_liars(liars)
            },
            bounds: self.bounds.clone(),
            liars: vec![liars.clone()],
            upgrade: self.upgrade.clone(),
        })
    }

    /// Returns whether this scope has exactly one set of Byzantine nodes, which is that of its
    /// deployment.
    pub(crate) fn is_single_case(&self) -> bool {
        self.liars == [self.deployment.liars.clone()]
    }

    /// Makes each node start with the `old` version and be upgraded later. Initial messages with
    /// the header `held` are sent only once all nodes are upgraded.
    ///
    /// # Errors
    /// If the scope has timed delays or liars, a version cannot run, or there is no such message.
    pub fn begin_with(&mut self, old: &Deployment, held: Option<&Header>) -> Outcome {
        if self.bounds.network.delays == Delays::Timed {
            return Err(Conflict::TimedUpgrade.into());
        }
        if self.liars.iter().any(|set| !set.is_empty()) {
            return Err(Conflict::UpgradeWithLiars.into());
        }
        self.upgrade = Some(Upgrade::new(old, &mut self.deployment, held)?);
        // Perhaps only the old version notices restarts, or has deadlines.
        self.deployment.allow(self.deployment.failures.clone())?;
        self.resolve_restarts();
        Ok(())
    }

    /// Whether the nodes of some version handle an event when they restart with their state. In an
    /// upgrade, the deployment has the messages of both versions.
    pub fn notices_restarts(&self) -> bool {
        self.deployment.notices_restarts()
    }

    /// Returns whether, on `network`, a node that restarts with its state behaves like a slow node.
    /// A search without crashes then covers any number of such restarts.
    pub fn restart_is_delay(&self, network: Network) -> bool {
        !network.waits() && !self.notices_restarts()
    }

    /// Sets the bounds that depend on the effect of a restart.
    fn resolve_restarts(&mut self) {
        let Deployment { environment, config, .. } = &self.deployment;
        let mut crashing = config.internal().filter(|node| environment.crashes.includes(*node));
        let all_keep = crashing.all(|node| environment.kept.contains(&node));
        let are_delays = all_keep && self.restart_is_delay(self.bounds.given);
        for network in [&mut self.bounds.given, &mut self.bounds.network] {
            network.recovery = if all_keep { Recovery::Kept } else { Recovery::Fresh };
            network.crash = if are_delays { 0 } else { environment.crashes.count };
        }
    }
}
