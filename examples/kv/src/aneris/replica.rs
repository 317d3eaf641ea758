//! A replica of the store: performs what aneris delivers, and answers the clients of its own.
//!
//! It is the client of the aneris replica beside it. It broadcasts the commands of its own clients,
//! reads too, to all replicas. When one is delivered, the store has performed all earlier commands,
//! and gives the answer. So all clients of all replicas see one store that does one command after
//! the other.
//!
//! With a data folder, the store is kept with the state of the aneris replica.

use std::collections::VecDeque;
use std::sync::Arc;

use evc_net::companion::Turn;
use evc_net::handshake::MessageId;
use evc_net::{Companion, Counters, Unready};
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Loc, Sum};
use kv_core::order::{Failure, ORDERS_MAX, Order, REPLIES_BYTES_MAX};
use kv_core::store::Store;
use tokio::sync::mpsc;
use tokio::time::sleep_until;
use tracing::{error, info, warn};

use crate::aneris::broadcasts::{Broadcasts, Delivered, Waiter};
use crate::aneris::service::spec::{Messages, Msg};
use crate::script::Script;

/// How many replicas there may be, so that all their broadcasts together fit a frame.
pub const REPLICAS_MAX: usize = 7;

/// How many segments of the history `aneris.evml` keeps.
const SEGMENTS: usize = 8;

/// The memory that a message takes in the history apart from its commands, roughly.
const MESSAGE_BYTES: usize = 64;

/// Why a replica must not go on.
#[derive(Debug, thiserror::Error)]
#[error("{at}: message {number} is delivered, but {last} was the last one")]
pub struct Gap {
    at: Loc,
    number: i64,
    last: i64,
}

/// Why a replica cannot go on with its state from the data folder.
#[derive(Debug, thiserror::Error)]
#[error("{at}: the stored data cannot be read: {error}")]
pub struct Damaged {
    at: Loc,
    error: WireError,
}

/// The state that a replica keeps in the data folder.
#[derive(Default)]
struct Kept {
    store: Store,
    last: i64,
    delivered: Delivered,
}

impl Kept {
    fn read(bytes: &[u8]) -> Result<Self, WireError> {
        let mut input = Reader::trusting(bytes);
        let last = input.take_i64()?;
        let before = input.take_i64()?;
        let behind = Vec::<i64>::decode(&mut input)?.into_iter().collect();
        let store = Store::decode(&mut input)?;
        input.finish()?;
        Ok(Self { store, last, delivered: Delivered { before, behind } })
    }
}

/// A replica of the store.
pub struct Replica {
    at: Loc,
    /// The location of the aneris replica beside it.
    node: Loc,
    client: Companion<Messages<Script>>,
    /// The counters of that node, with its readiness.
    counters: Arc<Counters>,
    /// The replicas of aneris.
    replicas: Vec<Loc>,
    orders: mpsc::Receiver<Order>,
    /// Those that are not broadcast.
    queue: VecDeque<Order>,
    broadcasts: Broadcasts,
    store: Store,
    /// The number of the message that was delivered last.
    last: i64,
    /// Whether the other servers have discarded the next message.
    is_behind: bool,
    /// The bytes in the current segment of the history, and in a full one.
    segment_bytes: usize,
    segment_bytes_max: usize,
}

impl Replica {
    /// A replica, which is `client` at `at` and belongs to `node`, and where it takes its orders.
    /// It has the data that are stored, if any. Servers keep `history_bytes` of commands.
    ///
    /// # Errors
    /// If the data cannot be read.
    pub fn new(
        at: Loc,
        node: Loc,
        mut client: Companion<Messages<Script>>,
        counters: Arc<Counters>,
        replicas: Vec<Loc>,
        history_bytes: usize,
    ) -> Result<(Self, mpsc::Sender<Order>), Damaged> {
        let (sender, orders) = mpsc::channel(ORDERS_MAX);
        let kept = client.state().map_or(Ok(Kept::default()), |state| Kept::read(&state));
        let Kept { store, last, delivered } = kept.map_err(|error| Damaged { at, error })?;
        let replica = Self {
            at,
            node,
            client,
            counters,
            replicas,
            orders,
            queue: VecDeque::new(),
            broadcasts: Broadcasts::new(MessageId::begin().run, delivered),
            store,
            last,
            is_behind: false,
            segment_bytes: 0,
            segment_bytes_max: history_bytes / SEGMENTS,
        };
        Ok((replica, sender))
    }

    /// Performs the commands that the node has delivered since the stored state, and returns the
    /// data.
    ///
    /// # Errors
    /// If a message is missing in the order.
    pub async fn restore(&mut self) -> Result<&Store, Gap> {
        while self.client.forgotten() > 0
            && let Some(turn) = self.client.next().await
        {
            self.take(turn)?;
        }
        Ok(&self.store)
    }

    /// Works until the nodes of this program stop.
    ///
    /// # Errors
    /// If a message is missing in the order: the store would differ from the others.
    pub async fn run(mut self) -> Result<(), Gap> {
        self.restore().await?;
        // An earlier run has counted these messages.
        self.segment_bytes = 0;
        if self.client.has_run() {
            self.broadcasts.resume();
        }
        let mut orders = Vec::new();
        loop {
            let obstacle = self.obstacle();
            match obstacle {
                Some(failure) => self.refuse(failure),
                None => self.broadcast(),
            }
            self.rotate();
            let idle = self.queue.is_empty();
            let due = self.broadcasts.next_due().filter(|_| obstacle.is_none());
            let late = async {
                match due {
                    Some(due) => sleep_until(due).await,
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                biased;
                turn = self.client.next() => match turn {
                    Some(turn) => self.take(turn)?,
                    None => return Ok(()),
                },
                count = self.orders.recv_many(&mut orders, ORDERS_MAX), if idle => {
                    if count == 0 {
                        return Ok(());
                    }
                    self.queue.extend(orders.drain(..));
                }
                () = late => {}
            }
        }
    }

    fn take(&mut self, turn: Turn<Msg<Script>>) -> Result<(), Gap> {
        match turn {
            Turn::Message(Msg::Deliver(number, id, what)) => self.deliver(number, id, what)?,
            Turn::Message(Msg::Behind(number)) => self.fall_behind(number),
            Turn::Message(msg) => warn!("{}: its node sent {msg:?}", self.at),
            Turn::Save(save) => save.with(self.kept()),
        }
        Ok(())
    }

    /// The bytes that [`Kept::read`] reads.
    fn kept(&self) -> Vec<u8> {
        let mut out = Vec::new();
        let delivered = self.broadcasts.delivered();
        for number in [self.last, delivered.before] {
            wire::put_i64(number, &mut out);
        }
        delivered.behind.iter().copied().collect::<Vec<i64>>().encode(&mut out);
        self.store.encode(&mut out);
        out
    }

    /// Broadcasts what is ordered, as far as there is room, and repeats broadcasts that are late.
    fn broadcast(&mut self) {
        self.broadcasts.take(&mut self.queue);
        for (number, script) in self.broadcasts.due() {
            let msg = Msg::Broadcast((self.at, number), script);
            for to in &self.replicas {
                // A lost message is repeated.
                drop(self.client.send(*to, &msg));
            }
        }
    }

    /// The reason for which the replica broadcasts nothing, if there is one.
    fn obstacle(&self) -> Option<Failure> {
        let has_lost_state = self.counters.readiness().has(Unready::LostState);
        has_lost_state
            .then_some(Failure::LostState)
            .or(self.is_behind.then_some(Failure::LeftBehind))
    }

    /// Answers all connections that wait with an error.
    fn refuse(&mut self, failure: Failure) {
        self.queue.drain(..).for_each(|order| order.answer.fail(failure));
        self.broadcasts.fail(Failure::Abandoned);
    }

    /// Ends the current segment of the history if it is full.
    fn rotate(&mut self) {
        let is_full = self.segment_bytes >= self.segment_bytes_max;
        if is_full && self.client.send(self.node, &Msg::Rotate).is_ok() {
            self.segment_bytes = 0;
        }
    }

    fn fall_behind(&mut self, number: i64) {
        if std::mem::replace(&mut self.is_behind, true) {
            return;
        }
        error!(
            "{}: left behind: it needs message {number}, which the other servers have discarded. \
             It proposes nothing, and answers clients with an error. A greater `history` or \
             `--history-mib` lets a server be away for longer",
            self.node
        );
        self.counters.readiness().set(Unready::LeftBehind, true);
    }

    fn deliver(
        &mut self,
        number: i64,
        id: (Loc, i64),
        what: Sum<evc_runtime::Tok, Script>,
    ) -> Result<(), Gap> {
        if number != self.last + 1 {
            return Err(Gap { at: self.at, number, last: self.last });
        }
        self.last = number;
        if std::mem::take(&mut self.is_behind) {
            info!("{}: goes on, because message {number} was still on its way", self.node);
            self.counters.readiness().set(Unready::LeftBehind, false);
        }
        match what {
            Sum::Inl(protocol) => info!("{}: from now on {protocol} decides", self.at),
            Sum::Inr(script) => {
                self.segment_bytes += MESSAGE_BYTES + script.len();
                let is_own = id.0 == self.at;
                let waiting = is_own.then(|| self.broadcasts.deliver(id.1, &script));
                self.perform(&script, waiting.unwrap_or_default());
            }
        }
        Ok(())
    }

    /// Performs the commands, and answers the connections that wait: either one for each command,
    /// or none.
    fn perform(&mut self, script: &Script, waiting: Vec<Waiter>) {
        if waiting.is_empty() {
            self.store.apply(script.bytes());
        }
        for Waiter { requests, version, mut answer } in waiting {
            let requests = script.bytes().get(requests).expect("the script has the requests");
            let fits = |bytes| bytes <= REPLIES_BYTES_MAX && answer.share.resize(bytes);
            let replies = self.store.answer(requests, version, fits);
            answer.reply(replies);
        }
    }
}
