//! A replica of the store: it executes what Aneris delivers, and answers its own clients.
//!
//! It is the client of the Aneris node in the same process. It broadcasts the commands of its own
//! clients, including reads, to all replicas. When a command is delivered, the store has executed
//! all earlier commands, and computes the reply. So all clients of all replicas see one store that
//! executes commands one at a time.
//!
//! With a data folder, the store is saved together with the state of the Aneris node.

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

/// The error for a gap in the delivered messages, after which a replica must stop.
#[derive(Debug, thiserror::Error)]
#[error("{at}: message {number} is delivered, but {last} was the last one")]
pub struct Gap {
    at: Loc,
    number: i64,
    last: i64,
}

/// The error for a state in the data folder that a replica cannot decode.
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
    fn decode(bytes: &[u8]) -> Result<Self, WireError> {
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
    /// The location of the Aneris node that delivers to this replica.
    node: Loc,
    client: Companion<Messages<Script>>,
    /// The counters and the readiness of the Aneris node.
    counters: Arc<Counters>,
    /// The replicas of aneris.
    replicas: Vec<Loc>,
    orders: mpsc::Receiver<Order>,
    /// The orders that have not been broadcast yet.
    queue: VecDeque<Order>,
    broadcasts: Broadcasts,
    store: Store,
    /// The number of the message that was delivered last.
    last: i64,
    /// Whether the other servers have discarded the next message.
    is_behind: bool,
    /// The bytes in the current segment of the history, and the size at which a segment is full.
    segment_bytes: usize,
    segment_bytes_max: usize,
}

impl Replica {
    /// Creates a replica with its stored data, if any, and returns it with the sender for its
    /// orders. The replica runs at `at`, and talks to the Aneris node `node` through `client`.
    /// Servers keep `history_bytes` of commands.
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
        let kept = client.state().map_or(Ok(Kept::default()), |state| Kept::decode(&state));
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

    /// Executes the commands that the node has delivered since the state was stored, and returns
    /// the data.
    ///
    /// # Errors
    /// If a message is missing in the order.
    pub async fn replay_deliveries(&mut self) -> Result<&Store, Gap> {
        while self.client.forgotten() > 0
            && let Some(turn) = self.client.next().await
        {
            self.handle_turn(turn)?;
        }
        Ok(&self.store)
    }

    /// Broadcasts orders and executes delivered commands, until the nodes of this program stop.
    ///
    /// # Errors
    /// If a message is missing in the order: the store would differ from the others.
    pub async fn run(mut self) -> Result<(), Gap> {
        self.replay_deliveries().await?;
        // An earlier run has counted these messages.
        self.segment_bytes = 0;
        if self.client.has_run() {
            self.broadcasts.fill_earlier_numbers();
        }
        let mut orders = Vec::new();
        loop {
            let obstacle = self.unavailable_reason();
            match obstacle {
                Some(failure) => self.fail_all_orders(failure),
                None => self.send_broadcasts(),
            }
            self.rotate_history_if_full();
            let idle = self.queue.is_empty();
            let due = if obstacle.is_none() { self.broadcasts.next_due() } else { None };
            let late = async {
                match due {
                    Some(due) => sleep_until(due).await,
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                biased;
                turn = self.client.next() => match turn {
                    Some(turn) => self.handle_turn(turn)?,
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

    /// Handles one output of the node: a delivery, a notice that the replica is left behind, or a
    /// request to save the state.
    fn handle_turn(&mut self, turn: Turn<Msg<Script>>) -> Result<(), Gap> {
        match turn {
            Turn::Message(Msg::Deliver(number, id, what)) => self.on_delivery(number, id, what)?,
            Turn::Message(Msg::Behind(number)) => self.mark_left_behind(number),
            Turn::Message(msg) => warn!("{}: its node sent {msg:?}", self.at),
            Turn::Save(save) => save.with(self.encode_state()),
        }
        Ok(())
    }

    /// Encodes the replica's state for the data folder, in the format that [`Kept::decode`] reads.
    fn encode_state(&self) -> Vec<u8> {
        let mut out = Vec::new();
        let delivered = self.broadcasts.delivered();
        for number in [self.last, delivered.before] {
            wire::put_i64(number, &mut out);
        }
        delivered.behind.iter().copied().collect::<Vec<i64>>().encode(&mut out);
        self.store.encode(&mut out);
        out
    }

    /// Broadcasts queued orders as far as the in-flight limits allow, and resends overdue
    /// broadcasts.
    fn send_broadcasts(&mut self) {
        self.broadcasts.take_orders(&mut self.queue);
        for (number, script) in self.broadcasts.take_due() {
            let msg = Msg::Broadcast((self.at, number), script);
            for to in &self.replicas {
                // A lost message is repeated.
                drop(self.client.send(*to, &msg));
            }
        }
    }

    /// Returns the reason why the replica cannot broadcast, if there is one.
    fn unavailable_reason(&self) -> Option<Failure> {
        let has_lost_state = self.counters.readiness().has(Unready::LostState);
        has_lost_state
            .then_some(Failure::LostState)
            .or(self.is_behind.then_some(Failure::LeftBehind))
    }

    /// Fails the queued orders with `failure`, and the orders in flight with `Abandoned`.
    fn fail_all_orders(&mut self, failure: Failure) {
        for order in self.queue.drain(..) {
            order.answer.fail(failure);
        }
        self.broadcasts.fail_waiters(Failure::Abandoned);
    }

    /// Ends the current segment of the history if it is full.
    fn rotate_history_if_full(&mut self) {
        let is_full = self.segment_bytes >= self.segment_bytes_max;
        if is_full && self.client.send(self.node, &Msg::Rotate).is_ok() {
            self.segment_bytes = 0;
        }
    }

    /// Marks the replica as left behind, because the other servers have discarded
    /// message `number`.
    fn mark_left_behind(&mut self, number: i64) {
        if std::mem::replace(&mut self.is_behind, true) {
            return;
        }
        error!(
            "{}: left behind: it needs message {number}, which the other servers have discarded. \
             It proposes nothing, and answers clients with an error. A greater `history` or \
             `--history-mib` lets a server be away for longer",
            self.node
        );
    }

    /// Handles the delivered message `number`, which is a protocol switch or a script to execute.
    /// Fails if it does not directly follow the last message.
    fn on_delivery(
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
        }
        match what {
            Sum::Inl(protocol) => info!("{}: from now on {protocol} decides", self.at),
            Sum::Inr(script) => {
                self.segment_bytes += MESSAGE_BYTES + script.len();
                let is_own = id.0 == self.at;
                let waiting = is_own.then(|| self.broadcasts.mark_delivered(id.1, &script));
                self.execute_script(&script, waiting.unwrap_or_default());
            }
        }
        Ok(())
    }

    /// Executes `script`, and answers the connections in `waiting`. Either `waiting` is empty, or
    /// it covers every command of the script.
    fn execute_script(&mut self, script: &Script, waiting: Vec<Waiter>) {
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
