//! The environment of a deployment: failures of nodes and links, and messages from outside.
//!
//! `evc verify` explores everything that the environment allows. `evc sim` picks one such run at
//! random.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use evc_config::node::Config;
use evc_config::node::Initial;
use evc_config::{Failures, Order, Recoveries, Selection};
use evc_runtime::sim::Recovery;
use evc_runtime::trace::Posted;
use evc_runtime::{Loc, Schema};

/// The drift of clocks, in percent, that a specification with deadlines has to tolerate by default.
pub(crate) const DEFAULT_DRIFT: u32 = 1;

/// Allows one restart, unless `failures` has a number of crashes. By default the node keeps its
/// durable state, as a node with a data folder does.
pub(crate) fn allow_default_restart(failures: &mut Failures) {
    if failures.crashes.is_none() {
        failures.crashes = Some(Selection { count: 1, nodes: None });
        failures.recovery.get_or_insert(Recoveries { others_keep: true, nodes: Vec::new() });
    }
}

/// The failures that may happen in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Environment {
    /// Whether messages from one node to another arrive in order.
    pub is_ordered: bool,
    /// The maximum number of lost messages, apart from those on links that are cut.
    pub drop: u32,
    /// The maximum number of duplicates; `u32::MAX` for any number.
    pub dup: u32,
    /// The nodes that may stop for good.
    pub stops: Quota,
    /// The crashes after which a node restarts at once.
    pub crashes: Quota,
    /// The nodes that keep their state when they restart. All other nodes restart with their
    /// initial state.
    pub kept: BTreeSet<Loc>,
    /// The links that may be cut and repaired at any time. The two nodes of each link are sorted.
    pub cuts: BTreeSet<[Loc; 2]>,
    /// By how many percent the clock of a node may be slower than that of another.
    pub drift: u32,
}

/// A maximum number of failures, and the nodes to which they may happen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Quota {
    /// The maximum number of failures.
    pub count: u32,
    /// The nodes that may fail, or `None` if any node may.
    pub nodes: Option<BTreeSet<Loc>>,
}

impl Quota {
    /// Returns whether `node` may fail under this quota.
    pub fn includes(&self, node: Loc) -> bool {
        self.nodes.as_ref().is_none_or(|nodes| nodes.contains(&node))
    }
}

impl Environment {
    /// Builds the environment from `failures`, and resolves its node names in `config`.
    ///
    /// # Errors
    /// If a name is not that of a node.
    pub(crate) fn new(failures: &Failures, config: &Config) -> Result<Self, String> {
        let node = |name: &String| {
            config.internal().find(|node| node.name() == name).ok_or_else(|| {
                let nodes: Vec<&str> = config.internal().map(Loc::name).collect();
                let help = evc_base::unknown_name_hint(name, "node", "nodes", &nodes);
                format!("`{name}` is not a node of `{}`: {help}", config.file)
            })
        };
        let quota = |selection: Option<&Selection>| -> Result<Quota, String> {
            let Some(Selection { count, nodes }) = selection else { return Ok(Quota::default()) };
            let nodes = nodes.as_ref().map(|names| names.iter().map(node).collect());
            Ok(Quota { count: *count, nodes: nodes.transpose()? })
        };
        let recovery = failures.recovery.clone().unwrap_or_default();
        let mut kept: BTreeSet<Loc> =
            if recovery.others_keep { config.internal().collect() } else { BTreeSet::new() };
        for (name, keeps) in &recovery.nodes {
            if *keeps {
                kept.insert(node(name)?)
            } else {
                kept.remove(&node(name)?)
            };
        }
        let mut cuts = BTreeSet::new();
        for [one, other] in failures.cuts.iter().flat_map(|cuts| &cuts.0) {
            let mut link = [node(one)?, node(other)?];
            link.sort_unstable();
            cuts.insert(link);
        }
        Ok(Self {
            is_ordered: failures.links == Some(Order::Fifo),
            drop: failures.drop.unwrap_or(0),
            dup: failures.dup.unwrap_or(0),
            stops: quota(failures.stops.as_ref())?,
            crashes: quota(failures.crashes.as_ref())?,
            kept,
            cuts,
            drift: failures.drift.unwrap_or(0),
        })
    }

    /// Returns whether `node` restarts with its previous state or with its initial state.
    pub fn recovery(&self, node: Loc) -> Recovery {
        if self.kept.contains(&node) { Recovery::Kept } else { Recovery::Fresh }
    }
}

/// The times at which a message may arrive, in milliseconds.
pub type Interval = RangeInclusive<u64>;

/// A request: the destination node, and the message in the representation of the schema `S`.
pub type Request<S> = (Loc, <S as Schema>::Msg);

/// A client, which may send requests at any time. `R` is the type of a request.
#[derive(Clone, Debug)]
pub struct Client<R> {
    /// The requests among which it chooses.
    pub requests: Vec<R>,
    /// The maximum number of its requests that arrive; `None` for any number.
    pub times: Option<u32>,
    /// When the requests arrive in a simulation, if the configuration specifies that.
    pub at: Option<Interval>,
}

impl Client<Initial> {
    /// Converts the client's requests to messages of `schema`, and drops the requests to locations
    /// that are not nodes.
    pub(crate) fn with_typed_requests<S: Schema>(
        &self,
        config: &Config,
        schema: &S,
    ) -> Result<Client<Request<S>>, evc_config::node::ConfigError> {
        let mut messages = self.requests.clone();
        messages.retain(|request| config.internal().any(|node| node == request.to));
        let requests = Config { messages, ..config.clone() }.messages(schema)?;
        Ok(Client { requests, times: self.times, at: self.at.clone() })
    }
}

/// Converts the request `msg` for the node `to` into the form in which a trace records it.
pub fn posted_from_message<S: Schema>(schema: &S, to: Loc, msg: &S::Msg) -> Posted {
    let text = format!("{:#}", schema.body(msg));
    Posted { to, header: schema.header(msg).clone(), text, signed: schema.authentic(msg) }
}
