//! Interpreted nodes over TCP, as `evc run` starts them, some of which may lie.
//!
//! - [`history`] reads the data folders of interpreted nodes.
//! - `liar` is the process of a lying node.
//! - [`service`] writes the files with which service managers and clusters start nodes.

pub mod history;
mod liar;
pub mod service;

use evc_deployment::{Deployment, DeploymentError};
use evc_interp::{Machine, Messages};
use evc_ir::System;
use evc_net::{Config, Options, RunError};
use evc_runtime::Loc;

use liar::Actor;

/// The nodes that run in this program.
pub struct Nodes {
    nodes: Vec<(Loc, Option<Actor>)>,
    liars: Vec<Loc>,
}

impl Nodes {
    /// Nodes that follow their specification. A location without a process has `None`.
    pub fn honest(nodes: Vec<(Loc, Option<Machine>)>) -> Self {
        let honest = |(at, process): (Loc, Option<Machine>)| (at, process.map(Actor::Honest));
        Self { nodes: nodes.into_iter().map(honest).collect(), liars: Vec::new() }
    }

    /// Nodes of which some lie. The seed determines what the liars do.
    ///
    /// # Errors
    /// If a liar is not one of the nodes, or its lies cannot be determined.
    pub fn with_liars(
        deployment: &Deployment,
        system: &System,
        nodes: Vec<(Loc, Option<Machine>)>,
        liars: &[Loc],
        seed: u64,
    ) -> Result<Self, DeploymentError> {
        let nodes = liar::with_liars(deployment, system, nodes, liars, seed)?;
        Ok(Self { nodes, liars: liars.to_vec() })
    }

    /// Runs the nodes until they are stopped.
    ///
    /// # Errors
    /// If a node cannot start or go on. Liars run only where all addresses are of this machine.
    pub fn run(self, config: &Config, schema: Messages, options: Options) -> Result<(), RunError> {
        match self.liars.as_slice() {
            [] => evc_net::run(config, schema, self.nodes, options),
            liars => evc_net::run_with_liars(config, schema, self.nodes, options, liars),
        }
    }
}
