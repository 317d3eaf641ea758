//! Clients within the program of the nodes.
//!
//! A server that applies commands in the order of a protocol is such a client: it forwards requests
//! to the nodes, and applies what the node beside it delivers. Unlike a [`Client`](crate::Client),
//! which sends one message at a time, it has links like a node.
//!
//! Messages from nodes of its program are passed without encoding, in order, and are never lost or
//! refused, no matter how many wait. For other connections, the guarantees of [`link`](crate::link)
//! apply.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use evc_runtime::upgrade::Table;
use evc_runtime::{Loc, Schema};
use tokio::task::JoinSet;

use crate::client::{ClientError, listen};
use crate::config::Config;
use crate::connection::LocalDialer;
use crate::counters::Counters;
use crate::directory::Directory;
use crate::frame;
use crate::handshake::Hello;
use crate::inbox::{Delivery, Inbox, LocalClient};
use crate::inputs::InputRule;
use crate::link::{Link, Route, Speaker};
use crate::metrics::{Gauge, Gauges};
use crate::observe::{Loss, Watch};
use crate::security::Security;
use crate::signing::{PublicKeys, Signer, Signers};
use crate::stop::Stopping;
use crate::versions::Versions;

/// An external location within the program of running nodes; created by
/// [`Cluster::client`](crate::Cluster::client).
pub struct EmbeddedClient<S: Schema> {
    sender: Sender<S>,
    receiver: Receiver<S::Msg>,
}

/// The messages for a client.
pub(crate) struct Receiver<M> {
    inbox: Inbox<M>,
    /// The task of the listener; it ends with the client.
    _listening: JoinSet<()>,
}

/// The links of a client to the nodes.
pub(crate) struct Sender<S: Schema> {
    pub schema: Arc<S>,
    pub counters: Arc<Counters>,
    input_rule: InputRule,
    links: BTreeMap<Loc, Link>,
    /// The keys for signed values, if messages contain signed ones.
    keys: Option<(Signers, Option<Signer>)>,
    /// The last frame that was written; the next one reuses its memory.
    frame: Vec<u8>,
    /// The tasks of the links; they end with the client.
    _tasks: JoinSet<()>,
}

/// The data that a client needs to create its links.
pub(crate) struct Reach<'a, S, F> {
    pub config: &'a Config,
    pub schema: &'a Arc<S>,
    pub keys: &'a Arc<PublicKeys>,
    /// The messages of the version that the nodes take over from.
    pub old: Option<&'a Table>,
    pub watch: Watch,
    pub security: Security,
    pub stopping: Stopping,
    pub directory: &'a Directory,
    /// Its introduction to each location, and the dialers of nodes in this program.
    pub route: F,
}

impl<S: Schema, F> Reach<'_, S, F> {
    fn versions(&self) -> Versions {
        Versions::of_client(Table::of(&**self.schema), self.old.cloned())
    }
}

impl<S: Schema> Sender<S> {
    /// Creates links to all nodes.
    pub fn open<F>(reach: &Reach<'_, S, F>) -> Result<Self, ClientError>
    where
        F: Fn(Loc) -> (Hello, Option<LocalDialer>),
    {
        let config = reach.config;
        let at = reach.watch.at;
        let fingerprint = reach.schema.fingerprint();
        let input_rule = InputRule::of(config, &**reach.schema)?;
        let keys = match reach.schema.has_signed_values() {
            true => {
                let signers = Signers::new(at, Arc::clone(reach.keys));
                Some((signers, Signer::of(config, at, fingerprint)?))
            }
            false => None,
        };
        let versions = Arc::new(reach.versions());
        let speaker = Speaker { versions, keys: Arc::clone(reach.keys), signer: None };
        let mut tasks = JoinSet::new();
        let mut links = BTreeMap::new();
        for place in reach.config.places.iter().filter(|place| !place.external) {
            let Some(address) = reach.directory.follow(place.loc) else { continue };
            let (hello, local_dialer) = (reach.route)(place.loc);
            let security = reach.security.clone();
            let route = Route {
                hello,
                speaker: speaker.clone(),
                address,
                security,
                local_dialer,
                at_once: false,
                stays_connected: false,
                standing: None,
            };
            let (link, work) = Link::new(route, reach.watch.clone(), reach.stopping.clone());
            tasks.spawn(work);
            links.insert(place.loc, link);
        }
        let schema = Arc::clone(reach.schema);
        let frame = Vec::new();
        let counters = Arc::clone(&reach.watch.counters);
        Ok(Self { schema, counters, input_rule, links, keys, frame, _tasks: tasks })
    }

    /// The source of the metrics of the client that `reach` describes.
    pub fn gauges<F>(&self, reach: &Reach<'_, S, F>, inbox: Gauge) -> Gauges {
        let counters = Arc::clone(&self.counters);
        let queues = self.links.iter().map(|(to, link)| (*to, link.waiting())).collect();
        let queues = Arc::new(Mutex::new(queues));
        let expiries = reach.security.expiries();
        Gauges { at: reach.watch.at, counters, inbox, queues, expiries }
    }

    /// Queues `msg` for the node `to`. A loss is counted but not logged, since the caller gets it.
    pub fn send(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        self.queue(to, msg).inspect_err(|loss| {
            let of = (!matches!(loss, Loss::Input(_))).then_some(to);
            self.counters.add(loss.cause(), of);
        })
    }

    fn queue(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        let link = self.links.get(&to).ok_or(Loss::NoPlace)?;
        self.input_rule.enforce(&*self.schema, msg).map_err(Loss::Input)?;
        if let Some((signers, signer)) = &self.keys {
            let signer = || signer.as_ref().ok_or(signers.nobody());
            let proven = signers.prove(&*self.schema, msg, signer);
            proven.map_err(Loss::Signature)?;
        }
        frame::write(&mut self.frame, |out| self.schema.encode(msg, out)).map_err(Loss::TooLong)?;
        link.push(&self.frame)
    }
}

impl<M> Receiver<M> {
    /// As [`EmbeddedClient::receive`].
    pub async fn receive(&mut self) -> Option<(Loc, M)> {
        let Delivery { from, msg, .. } = self.inbox.next().await?;
        from.map(|(from, _)| (from, msg))
    }
}

impl<S: Schema> EmbeddedClient<S> {
    /// Creates a client, the connection to it for nodes of this program, and its metrics.
    pub(crate) async fn open<F>(
        reach: Reach<'_, S, F>,
    ) -> Result<(Self, LocalClient<S::Msg>, Gauges), ClientError>
    where
        F: Fn(Loc) -> (Hello, Option<LocalDialer>),
    {
        let watch = reach.watch.clone();
        let stopping = reach.stopping.clone();
        let (mut listener, inbox) =
            listen(reach.config, reach.schema, reach.keys, &reach.security, watch, stopping)
                .await?;
        listener.versions = Arc::new(reach.versions());
        listener.directory = reach.directory.clone();
        let local = listener.inbox.local();
        let sender = Sender::open(&reach)?;
        let gauges = sender.gauges(&reach, listener.waiting());
        let mut listening = JoinSet::new();
        listening.spawn(listener.run());
        let receiver = Receiver { inbox, _listening: listening };
        Ok((Self { sender, receiver }, local, gauges))
    }

    /// Its two halves, for separate tasks.
    pub(crate) fn split(self) -> (Sender<S>, Receiver<S::Msg>) {
        (self.sender, self.receiver)
    }

    /// Queues `msg` for the node `to`. Like all messages on a link, it may be lost.
    ///
    /// # Errors
    /// If there is no such node, its queue is full, the message is longer than a frame, a signed
    /// value in it has no valid signature, or [`only-inputs`](crate::inputs) forbids it.
    pub fn send(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        self.sender.send(to, msg)
    }

    /// The next message with its sender; `None` when the nodes have stopped. Cancelling the future
    /// loses nothing.
    pub async fn receive(&mut self) -> Option<(Loc, S::Msg)> {
        self.receiver.receive().await
    }
}
