//! Interpreted nodes over TCP, as `evc run` starts them. Some of them may be Byzantine.
//!
//! The node of `evc-net` is generic, so it is compiled in the crate that names its process. This
//! crate does that once for the command, which is compiled without optimisation. So the functions
//! here are neither generic nor `async`.
//!
//! - `liar` is the process of a node, either honest or Byzantine.
//! - `program` is the `main` of an interpreted node program.
//! - [`history`] replays the events in data folders.
//! - [`service`] writes the files with which service managers and clusters start nodes.

pub mod history;
mod liar;
mod program;
pub mod service;

use evc_deployment::{Deployment, DeploymentError};
use evc_interp::{Machine, Messages};
use evc_ir::System;
use evc_net::{Cluster, Config, Gateways, Options, Predecessor, RunError};
use evc_runtime::Loc;

use liar::Actor;
pub use program::{Interpreted, interpreted_predecessor};

/// How nodes run. Each field is a setting of [`Cluster::builder`].
pub struct Settings {
    /// The basic settings.
    pub options: Options,
    /// Whether data folders keep their old logs.
    pub keeps_history: bool,
    /// Whether nodes without a state start without the peers that are down.
    pub without_peers: bool,
    /// The parameters that are being changed.
    pub changing: Vec<String>,
    /// The versions from which the nodes take over.
    pub predecessor: Predecessor,
    /// The gateways, and the address for inspection.
    pub gateways: Gateways,
}

/// The nodes that run in this program.
pub struct Nodes {
    nodes: Vec<(Loc, Option<Actor>)>,
    liars: Vec<Loc>,
}

impl Nodes {
    /// Creates nodes that all follow their specification. A location without a process has `None`.
    pub fn honest(nodes: Vec<(Loc, Option<Machine>)>) -> Self {
        let honest = |(at, process): (Loc, Option<Machine>)| (at, process.map(Actor::Honest));
        Self { nodes: nodes.into_iter().map(honest).collect(), liars: Vec::new() }
    }

    /// Creates nodes of which `liars` are Byzantine. `seed` determines what the Byzantine nodes do.
    ///
    /// # Errors
    /// If a location in `liars` is not one of the nodes, or its Byzantine messages cannot be
    /// determined.
    pub fn with_liars(
        deployment: &Deployment,
        system: &System,
        nodes: Vec<(Loc, Option<Machine>)>,
        liars: &[Loc],
        seed: u64,
    ) -> Result<Self, DeploymentError> {
        let nodes = liar::build_actors(deployment, system, nodes, liars, seed)?;
        Ok(Self { nodes, liars: liars.to_vec() })
    }

    /// Runs the nodes until they are stopped.
    ///
    /// # Errors
    /// If a node cannot start or continue. Byzantine nodes run only if all addresses are on this
    /// machine.
    pub fn run(
        self,
        config: &Config,
        schema: Messages,
        settings: Settings,
    ) -> Result<(), RunError> {
        let Settings { options, keeps_history, without_peers, changing, predecessor, gateways } =
            settings;
        let builder = Cluster::builder(config, schema)
            .nodes(self.nodes)
            .options(options)
            .history(keeps_history)
            .without_peers(without_peers)
            .changing(changing)
            .predecessor(predecessor)
            .gateways(gateways);
        if self.liars.is_empty() { builder.run() } else { builder.liars(self.liars).run() }
    }
}
