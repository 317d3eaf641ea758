//! A replica of the store: performs what aneris delivers, and answers the clients of its own.
//!
//! It is the client of the aneris replica beside it. It broadcasts the commands of its own clients,
//! reads too, to all replicas. When one is delivered, the store has performed all earlier commands,
//! and gives the answer. So all clients of all replicas see one store that does one command after
//! the other.
//!
//! With a data folder, the store is kept with the state of the aneris replica. A replica that is
//! started again does not know which of its last broadcasts are on their way. It broadcasts
//! something empty under their numbers, so that each number is delivered once, as what it is.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use evc_net::Companion;
use evc_net::companion::Turn;
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Loc, Sum};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};
use tracing::{info, warn};

use crate::order::{ORDERS_MAX, Order};
use crate::resp::{REQUEST_BYTES_MAX, Version};
use crate::script::Script;
use crate::service::spec::{Messages, Msg};
use crate::store::{Command, Store};

/// How many bytes of a replica's broadcasts may be on their way. All that waits at all replicas is
/// proposed in one message, which has to fit a frame.
const FLIGHT_BYTES_MAX: usize = REQUEST_BYTES_MAX;

/// How many replicas there may be, so that it does.
pub const REPLICAS_MAX: usize = 7;

/// How many of a replica's broadcasts may be on their way.
const FLIGHTS_MAX: usize = 64;

/// After what time a broadcast is repeated that is not delivered.
const REPEAT_AFTER: Duration = Duration::from_millis(250);

/// A connection that waits for replies to a part of a broadcast.
struct Waiter {
    /// How many bytes the requests have.
    length: usize,
    version: Version,
    answer: oneshot::Sender<Vec<u8>>,
}

/// A broadcast that is not delivered yet.
struct Flight {
    script: Script,
    /// The connections that wait for the replies, in the order of the requests.
    waiting: Vec<Waiter>,
    sent: Instant,
}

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

/// Which broadcasts of a replica are delivered: all before a number, and some behind it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Delivered {
    before: i64,
    behind: BTreeSet<i64>,
}

impl Delivered {
    fn add(&mut self, number: i64) {
        self.behind.insert(number);
        while self.behind.remove(&(self.before + 1)) {
            self.before += 1;
        }
    }

    fn has(&self, number: i64) -> bool {
        number <= self.before || self.behind.contains(&number)
    }

    fn count(&self) -> i64 {
        self.before + self.behind.len() as i64
    }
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
    client: Companion<Messages<Script>>,
    /// The replicas of aneris.
    replicas: Vec<Loc>,
    orders: mpsc::Receiver<Order>,
    /// Those that are not broadcast.
    queue: VecDeque<Order>,
    store: Store,
    /// The number of the message that was delivered last.
    last: i64,
    /// Those of its own that are delivered.
    delivered: Delivered,
    /// How many broadcasts there have been, and those that are on their way, by number.
    broadcasts: i64,
    flights: BTreeMap<i64, Flight>,
    /// How many bytes these have.
    flying: usize,
}

impl Replica {
    /// A replica, which is `client` at `at`, and where it takes its orders. It has the data that
    /// are stored, if any.
    ///
    /// # Errors
    /// If these cannot be read.
    pub fn new(
        at: Loc,
        mut client: Companion<Messages<Script>>,
        replicas: Vec<Loc>,
    ) -> Result<(Self, mpsc::Sender<Order>), Damaged> {
        let (sender, orders) = mpsc::channel(ORDERS_MAX);
        let kept = client.state().map_or(Ok(Kept::default()), |state| Kept::read(&state));
        let Kept { store, last, delivered } = kept.map_err(|error| Damaged { at, error })?;
        let flights = BTreeMap::new();
        let replica = Self {
            at,
            client,
            replicas,
            orders,
            queue: VecDeque::new(),
            store,
            last,
            delivered,
            broadcasts: 0,
            flights,
            flying: 0,
        };
        Ok((replica, sender))
    }

    /// Works until the nodes of this program stop.
    ///
    /// # Errors
    /// If a message is missing in the order: the store would differ from the others.
    pub async fn run(mut self) -> Result<(), Gap> {
        while self.client.forgotten() > 0 {
            match self.client.next().await {
                Some(turn) => self.take(turn)?,
                None => return Ok(()),
            }
        }
        self.resume();
        let mut orders = Vec::new();
        loop {
            self.broadcast();
            let idle = self.queue.is_empty();
            let oldest = self.flights.values().map(|flight| flight.sent).min();
            let late = async {
                match oldest {
                    Some(sent) => sleep_until(sent + REPEAT_AFTER).await,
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
                () = late => self.repeat(),
            }
        }
    }

    fn take(&mut self, turn: Turn<Msg<Script>>) -> Result<(), Gap> {
        match turn {
            Turn::Message(Msg::Deliver(number, id, what)) => self.deliver(number, id, what)?,
            Turn::Message(msg) => warn!("{}: its node sent {msg:?}", self.at),
            Turn::Save(save) => save.with(self.kept()),
        }
        Ok(())
    }

    /// Fills the numbers of broadcasts that may be on their way since an earlier run: not more than
    /// there may be at once.
    fn resume(&mut self) {
        if !self.client.has_run() {
            return;
        }
        self.broadcasts = self.delivered.count() + FLIGHTS_MAX as i64;
        for number in 1 + self.delivered.before..=self.broadcasts {
            if !self.delivered.has(number) {
                let script = Script::new(&[]);
                let waiting = Vec::new();
                self.tell(number, script.clone());
                self.flights.insert(number, Flight { script, waiting, sent: Instant::now() });
            }
        }
    }

    /// The bytes that [`Kept::read`] reads.
    fn kept(&self) -> Vec<u8> {
        let mut out = Vec::new();
        for number in [self.last, self.delivered.before] {
            wire::put_i64(number, &mut out);
        }
        self.delivered.behind.iter().copied().collect::<Vec<i64>>().encode(&mut out);
        self.store.encode(&mut out);
        out
    }

    /// Broadcasts what is ordered, together, as far as there is room.
    fn broadcast(&mut self) {
        let mut requests = Vec::new();
        let mut waiting = Vec::new();
        while self.flights.len() < FLIGHTS_MAX
            && let Some(order) = self.queue.pop_front_if(|next| {
                self.flying + requests.len() + next.requests.len() <= FLIGHT_BYTES_MAX
            })
        {
            requests.extend_from_slice(&order.requests);
            let Order { requests, version, answer } = order;
            waiting.push(Waiter { length: requests.len(), version, answer });
        }
        if waiting.is_empty() {
            return;
        }
        let flight = Flight { script: Script::new(&requests), waiting, sent: Instant::now() };
        self.broadcasts += 1;
        self.flying += flight.script.len();
        self.tell(self.broadcasts, flight.script.clone());
        self.flights.insert(self.broadcasts, flight);
    }

    fn tell(&mut self, number: i64, script: Script) {
        let msg = Msg::Broadcast((self.at, number), script);
        for to in &self.replicas {
            // A lost message is repeated.
            drop(self.client.send(*to, &msg));
        }
    }

    fn repeat(&mut self) {
        let now = Instant::now();
        let late = self.flights.iter_mut().filter(|(_, flight)| flight.sent + REPEAT_AFTER <= now);
        let late = late.map(|(number, flight)| {
            flight.sent = now;
            (*number, flight.script.clone())
        });
        for (number, script) in late.collect::<Vec<_>>() {
            self.tell(number, script);
        }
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
        match what {
            Sum::Inl(protocol) => info!("{}: from now on {protocol} decides", self.at),
            Sum::Inr(script) => {
                let own = if id.0 == self.at { self.flights.remove(&id.1) } else { None };
                if id.0 == self.at {
                    self.delivered.add(id.1);
                }
                self.perform(&script, own);
            }
        }
        Ok(())
    }

    /// Performs the commands, and answers who waits for that.
    fn perform(&mut self, script: &Script, own: Option<Flight>) {
        let mut requests = script.requests();
        for Waiter { mut length, version, answer } in own.into_iter().flat_map(|flight| {
            self.flying -= flight.script.len();
            flight.waiting
        }) {
            let mut replies = Vec::new();
            while length > 0
                && let Some((request, taken)) = requests.next()
            {
                if let Ok(Some(command)) = Command::read(&request) {
                    self.store.perform(command).write(version, &mut replies);
                }
                length = length.saturating_sub(taken);
            }
            // The client may be gone.
            drop(answer.send(replies));
        }
        for (request, _) in requests {
            if let Ok(Some(command)) = Command::read(&request) {
                self.store.perform(command);
            }
        }
    }
}
