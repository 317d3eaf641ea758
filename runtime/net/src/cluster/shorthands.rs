//! Shorthands for the [builder](Cluster::builder), each with a fixed set of its settings.
//!
//! Released programs call these functions. A new setting gets a builder method, not a function
//! here.

use evc_runtime::{Loc, Process, Schema};

use super::open::OpenNode;
use super::{Cluster, Options, RunError};
use crate::clients::gateway::Gateways;
use crate::config::Config;
use crate::journal::Predecessor;

impl<P: Process, S: Schema<Msg = P::Msg>> Cluster<P, S> {
    /// A shorthand for [`Cluster::builder`] with `nodes`, `options` and
    /// [`bind`](super::ClusterBuilder::bind), which lists the errors.
    pub async fn bind(
        config: &Config,
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        options: Options,
    ) -> Result<Self, RunError> {
        Self::builder(config, schema).nodes(nodes).options(options).bind().await
    }

    /// Like [`Cluster::bind`], with the builder's
    /// [`predecessor`](super::ClusterBuilder::predecessor).
    pub async fn bind_from(
        config: &Config,
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        options: Options,
        predecessor: Predecessor,
    ) -> Result<Self, RunError> {
        let builder = Self::builder(config, schema).nodes(nodes).options(options);
        builder.predecessor(predecessor).bind().await
    }

    /// Like [`Cluster::bind`], with the builder's [`open_node`](super::ClusterBuilder::open_node).
    ///
    /// # Panics
    /// If the options have no data folder.
    pub async fn bind_open(
        config: &Config,
        schema: S,
        node: OpenNode<P>,
        options: Options,
    ) -> Result<Self, RunError> {
        Self::builder(config, schema).open_node(node).options(options).bind().await
    }

    /// Like [`Cluster::bind_open`], with the builder's
    /// [`predecessor`](super::ClusterBuilder::predecessor).
    ///
    /// # Panics
    /// If the options have no data folder.
    pub async fn bind_open_from(
        config: &Config,
        schema: S,
        node: OpenNode<P>,
        options: Options,
        predecessor: Predecessor,
    ) -> Result<Self, RunError> {
        let builder = Self::builder(config, schema).open_node(node).options(options);
        builder.predecessor(predecessor).bind().await
    }
}

/// A shorthand for [`Cluster::builder`] with `nodes`, `options` and
/// [`run`](super::ClusterBuilder::run), which lists the errors. Blocks.
pub fn run<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
) -> Result<(), RunError> {
    Cluster::builder(config, schema).nodes(nodes).options(options).run()
}

/// Like [`run`], with the builder's [`predecessor`](super::ClusterBuilder::predecessor).
pub fn run_from<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    predecessor: Predecessor,
) -> Result<(), RunError> {
    Cluster::builder(config, schema).nodes(nodes).options(options).predecessor(predecessor).run()
}

/// Like [`run`], with the builder's [`predecessor`](super::ClusterBuilder::predecessor) and
/// [`gateways`](super::ClusterBuilder::gateways).
pub fn run_with_gateways<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    predecessor: Option<Predecessor>,
    gateways: &Gateways,
) -> Result<(), RunError> {
    let builder = Cluster::builder(config, schema).nodes(nodes).options(options);
    builder.predecessor(predecessor).gateways(gateways.clone()).run()
}

/// Like [`run`], with the builder's [`liars`](super::ClusterBuilder::liars).
pub fn run_with_liars<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    liars: &[Loc],
) -> Result<(), RunError> {
    let builder = Cluster::builder(config, schema).nodes(nodes).options(options);
    builder.liars(liars.iter().copied()).run()
}
