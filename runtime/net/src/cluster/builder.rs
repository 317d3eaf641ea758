//! The builder of a [`Cluster`].

use std::path::PathBuf;
use std::pin::Pin;
use std::sync::Arc;

use evc_runtime::{Header, Loc, Process, Schema};

use super::foreground;
use super::open::OpenNode;
use super::{Cluster, Joining, Options, RunError, Setup};
use crate::addresses::is_of_this_machine;
use crate::clients::gateway::Gateways;
use crate::config::{Config, Place, file_name};
use crate::directory::Directory;
use crate::journal::{DataError, Predecessor};
use crate::report::observe::{Observer, Silent};

/// The nodes to start in this program, and their settings; created by [`Cluster::builder`].
///
/// [`bind`](Self::bind) returns a [`Cluster`] for a program with a tokio runtime of its own.
/// [`run`](Self::run) blocks until the nodes end.
///
/// ```text
/// let cluster = Cluster::builder(&config, program.schema())
///     .node(at, program.at(at)?)
///     .data(PathBuf::from("data"))
///     .bind()
///     .await?;
/// ```
///
/// Each setter of an optional value also accepts an `Option`, such as that of a command-line
/// option.
#[must_use = "no node starts before `bind` or `run`"]
pub struct ClusterBuilder<'c, P: Process, S: Schema<Msg = P::Msg>> {
    config: &'c Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    keeps_history: bool,
    predecessor: Option<Predecessor>,
    gateways: Option<(Gateways, BindGateways<P, S>)>,
    liars: Option<Vec<Loc>>,
    /// The cluster ID, if the directory is open.
    open_cluster: Option<u64>,
    joining: Joining,
}

/// [`Cluster::bind_gateways`] as a pointer, so that a program without gateways does not compile
/// their code for its types.
type BindGateways<P, S> =
    for<'a> fn(&'a mut Cluster<P, S>, &'a Config, &'a Gateways) -> Binding<'a>;

type Binding<'a> = Pin<Box<dyn Future<Output = Result<(), RunError>> + Send + 'a>>;

impl<P: Process, S: Schema<Msg = P::Msg>> Cluster<P, S> {
    /// Returns a builder for nodes of `config` with the messages of `schema`. The builder has no
    /// nodes yet, and its observer is [`Silent`].
    pub fn builder(config: &Config, schema: S) -> ClusterBuilder<'_, P, S> {
        ClusterBuilder {
            config,
            schema,
            nodes: Vec::new(),
            options: Options::watched(Arc::new(Silent)),
            keeps_history: false,
            predecessor: None,
            gateways: None,
            liars: None,
            open_cluster: None,
            joining: Joining::default(),
        }
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> ClusterBuilder<'_, P, S> {
    /// Adds the node at an internal location. `process` is `None` if the specification places no
    /// process there.
    pub fn node(self, at: Loc, process: Option<P>) -> Self {
        self.nodes([(at, process)])
    }

    /// Adds several [nodes](Self::node).
    pub fn nodes(mut self, nodes: impl IntoIterator<Item = (Loc, Option<P>)>) -> Self {
        self.nodes.extend(nodes);
        self
    }

    /// Adds a node with an [open directory](crate::directory). It must be the only node, and needs
    /// a [data folder](Self::data).
    pub fn open_node(mut self, node: OpenNode<P>) -> Self {
        self.open_cluster = Some(node.cluster);
        self.joining.is_founder = node.is_founder;
        self.node(node.at, Some(node.process))
    }

    /// Reports outputs, events and errors to an observer, such as [`Console`](crate::Console).
    pub fn observer(mut self, observer: Arc<dyn Observer>) -> Self {
        self.options.observer = observer;
        self
    }

    /// Stops the run when one of its nodes has sent an output with this header.
    pub fn until(mut self, header: impl Into<Option<Header>>) -> Self {
        self.options.until = header.into();
        self
    }

    /// Listens at `host:port` instead of the node's address in the configuration. The run must have
    /// only one node, which then ignores [changes](Cluster::directory) of its address.
    pub fn listen(mut self, address: impl Into<Option<String>>) -> Self {
        self.options.listen = address.into();
        self
    }

    /// Serves [metrics](crate::metrics) over HTTP at `host:port`.
    pub fn metrics(mut self, address: impl Into<Option<String>>) -> Self {
        self.options.metrics = address.into();
        self
    }

    /// Appends a [live trace](evc_runtime::trace::live) to a file. A run cannot have both a trace
    /// and a data folder.
    pub fn trace(mut self, file: impl Into<Option<PathBuf>>) -> Self {
        self.options.trace = file.into();
        self
    }

    /// Keeps the state of the nodes in a folder, from which they recover after a restart.
    pub fn data(mut self, folder: impl Into<Option<PathBuf>>) -> Self {
        self.options.data = folder.into();
        self
    }

    /// Keeps old logs after a snapshot has replaced them, so that `evc log --trace` can show the
    /// whole run. This needs a [data folder](Self::data). A node's data folder then keeps its logs
    /// even without this setting, until its file `history` is removed.
    pub fn history(self, keeps_history: bool) -> Self {
        Self { keeps_history, ..self }
    }

    /// Lets nodes that have no earlier state start without the peers that are down. Otherwise they
    /// wait for all peers, because any of them may know of a state that was lost. Set this only for
    /// the first start of a cluster.
    pub fn without_peers(mut self, without_peers: bool) -> Self {
        self.joining.without_peers = without_peers;
        self
    }

    /// Lets the parameters `names` have other values than in the data folders and at the peers, for
    /// a change at one node after the other. No check covers such a run.
    pub fn changing(mut self, names: impl IntoIterator<Item = String>) -> Self {
        self.joining.changing.extend(names);
        self
    }

    /// Replaces the six settings that [`Options`] has, including those that earlier calls have set.
    pub fn options(self, options: Options) -> Self {
        Self { options, ..self }
    }

    /// Sets the previous version for an upgrade. The nodes replay the events in their data folders
    /// with the version that handled them.
    pub fn predecessor(self, predecessor: impl Into<Option<Predecessor>>) -> Self {
        Self { predecessor: predecessor.into(), ..self }
    }

    /// Serves [gateways](crate::gateway) and the HTTP endpoints for inspection while the nodes run.
    pub fn gateways(self, gateways: Gateways) -> Self {
        let bind: BindGateways<P, S> =
            |cluster, config, gateways| Box::pin(cluster.bind_gateways(config, gateways));
        Self { gateways: Some((gateways, bind)), ..self }
    }

    /// Declares that the processes at the locations `liars` are Byzantine: they follow no
    /// specification, so traces record what they send. This is for tests: all locations must have
    /// addresses on this machine, even after SIGHUP.
    pub fn liars(self, liars: impl IntoIterator<Item = Loc>) -> Self {
        Self { liars: Some(liars.into_iter().collect()), ..self }
    }

    /// Binds the addresses and reads the data folders. The nodes start with [`Cluster::run`].
    ///
    /// # Errors
    /// If there is no node, a node is not an internal location of the configuration, an initial
    /// message is wrong, an address cannot be bound, a data folder cannot be used, or a rule of one
    /// of the settings is broken.
    ///
    /// # Panics
    /// If an [open node](Self::open_node) is not the only one, or if it or the
    /// [history](Self::history) has no data folder.
    pub async fn bind(self) -> Result<Cluster<P, S>, RunError> {
        let config = self.config;
        if self.liars.is_some() {
            self.check_addresses_for_liars()?;
        }
        let histories = self.folders_with_history();
        let setup = Setup {
            directory: self.create_directory(),
            joining: self.joining,
            predecessor: self.predecessor,
            liars: self.liars.as_deref().unwrap_or_default(),
            check_reload: if self.liars.is_some() { check_addresses_are_local } else { |_| Ok(()) },
        };
        let mut cluster =
            Cluster::bind_nodes(config, self.schema, self.nodes, self.options, setup).await?;
        // Do this after binding, so that a rejected data folder is left unchanged. It is early
        // enough, because no state is stored before the run.
        for (loc, folder) in histories {
            let is_whole = evc_store::keep_history(&folder).map_err(|source| {
                let source = DataError::Folder { folder: folder.display().to_string(), source };
                RunError::Data { loc, source }
            })?;
            if !is_whole {
                tracing::warn!(
                    "{loc}: has dropped its first events, so its history gives no trace"
                );
            }
        }
        if let Some((gateways, bind)) = self.gateways {
            bind(&mut cluster, config, &gateways).await?;
        }
        Ok(cluster)
    }

    /// Runs the nodes on a new runtime, as `evc run` does, until a signal (SIGINT, or SIGTERM where
    /// it exists) or the output of [`until`](Self::until) ends them. Blocks.
    ///
    /// # Errors
    /// As for [`bind`](Self::bind) and [`Cluster::run`], and if the system provides no runtime or
    /// signals.
    ///
    /// # Panics
    /// As for [`bind`](Self::bind).
    pub fn run(self) -> Result<(), RunError> {
        foreground::bind_and_run(self.config, self.bind())
    }

    /// Returns the nodes that have to keep their history, each with its data folder.
    fn folders_with_history(&self) -> Vec<(Loc, PathBuf)> {
        if !self.keeps_history {
            return Vec::new();
        }
        let data = self.options.data.as_ref().expect("a history needs a data folder");
        // A node without a process has no folder.
        let nodes = self.nodes.iter().filter(|(_, process)| process.is_some());
        nodes.map(|(loc, _)| (*loc, data.join(file_name(*loc)))).collect()
    }

    /// Creates the directory of the cluster, which is open if an open node was added.
    fn create_directory(&self) -> Directory {
        let Some(cluster) = self.open_cluster else { return Directory::from_config(self.config) };
        assert!(self.options.data.is_some(), "a node with an open directory needs a data folder");
        assert!(self.nodes.len() == 1, "a node with an open directory is alone in its `Cluster`");
        Directory::new_open(self.config, cluster)
    }

    /// Checks that all addresses, including the one set with `listen`, are on this machine, as
    /// Byzantine nodes require.
    fn check_addresses_for_liars(&self) -> Result<(), RunError> {
        check_addresses_are_local(self.config)?;
        if let (Some(address), Some((loc, _))) = (&self.options.listen, self.nodes.first())
            && !is_of_this_machine(address)
        {
            return Err(RunError::Elsewhere { loc: *loc, address: address.clone() });
        }
        Ok(())
    }
}

/// Checks that all locations in `config` have addresses on this machine.
fn check_addresses_are_local(config: &Config) -> Result<(), RunError> {
    match config.places.iter().find(|place| !is_of_this_machine(&place.address)) {
        Some(Place { loc, address, .. }) => {
            Err(RunError::Elsewhere { loc: *loc, address: address.clone() })
        }
        None => Ok(()),
    }
}
