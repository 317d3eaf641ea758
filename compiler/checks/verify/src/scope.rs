//! The scope of a verification: everything that its verdicts cover, as one value.
//!
//! Searches, liars, upgrades and the last line of the report all read it, and none has a bound of
//! its own.

use std::sync::Arc;

use evc_deployment::Deployment;
use evc_runtime::{Header, Loc};
use evc_search::Delays;

use crate::error::{Conflict, Outcome, input};
use crate::system::upgrade::Upgrade;
use bounds::Bounds;

pub(crate) mod bounds;
pub(crate) mod fairness;
pub(crate) mod mixing;
pub(crate) mod settings;
pub(crate) mod supervisor;
pub(crate) mod suspicion;

/// The runs that a verification is about. [`Settings::resolve`](crate::Settings::resolve) makes it.
#[derive(Clone)]
pub struct Scope {
    /// The nodes, the clients, the nodes and links that may fail, and the messages that
    /// `[verify.only]` allows.
    pub deployment: Deployment,
    /// The numbers of failures, lies and values, and the limits of the searches.
    pub bounds: Bounds,
    /// The sets of nodes that may lie. Without liars, this is one empty set.
    pub liars: Vec<Vec<Loc>>,
    /// The upgrade that the nodes go through, if any.
    pub upgrade: Option<Arc<Upgrade>>,
}

impl Scope {
    /// The scopes with one set of liars each, which together have the runs of this one.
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

    /// Whether the deployment has the only set of liars of this scope.
    pub(crate) fn is_case(&self) -> bool {
        self.liars == [self.deployment.liars.clone()]
    }

    /// Lets each node begin with an older version. The first messages with the header `held` are
    /// sent when all nodes are new.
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
        let [was_aware, is_aware] =
            [old, &self.deployment].map(|it| it.analysis.hir.notices_restarts());
        if was_aware && !is_aware && !self.deployment.environment.kept.is_empty() {
            return Err(input(
                "only the old version notices restarts, so a search would leave them out: declare \
                 `input restarted, ``evc restarted`` : Unit` in the new one, or verify without \
                 `recovery = kept`",
            ));
        }
        self.upgrade = Some(Upgrade::new(old, &mut self.deployment, held)?);
        Ok(())
    }
}
