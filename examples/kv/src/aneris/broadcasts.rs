//! The broadcasts of a replica: their numbers, and the connections that wait for them.
//!
//! A restarted replica does not know which of its last broadcasts are still in flight. It
//! broadcasts an empty script under each of their numbers, so that each number is delivered once.
//!
//! After a start from an old copy of the data folder, later numbers may also be in use already. So
//! each broadcast begins with a nonce of the current run, and its connections are answered only if
//! it is delivered with that nonce.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use kv_core::order::{Answer, Failure, Order};
use kv_core::resp::{REQUEST_BYTES_MAX, Version, put_request};
use tokio::time::Instant;

use crate::script::Script;

/// How many bytes of a replica's broadcasts may be in flight. The pending broadcasts of all
/// replicas are proposed in one message, which has to fit a frame.
const FLIGHT_BYTES_MAX: usize = REQUEST_BYTES_MAX;

/// How many of a replica's broadcasts may be in flight.
const FLIGHTS_MAX: usize = 64;

/// The time after which an undelivered broadcast is sent again.
const REPEAT_AFTER: Duration = Duration::from_millis(250);

/// A connection that waits for replies to a part of a broadcast.
pub struct Waiter {
    /// The byte range of the connection's requests in the script.
    pub requests: std::ops::Range<usize>,
    /// The version of the protocol in which the replies are written.
    pub version: Version,
    /// Where the replies go.
    pub answer: Answer,
}

/// A broadcast that is not delivered yet.
struct Flight {
    script: Script,
    /// The connections that wait for the replies, in the order of the requests.
    waiting: Vec<Waiter>,
    /// When the broadcast is next sent.
    due: Instant,
}

/// The numbers of a replica's delivered broadcasts: all up to `before`, and some after it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delivered {
    /// The last number before the first gap.
    pub before: i64,
    /// The delivered numbers after the first gap.
    pub behind: BTreeSet<i64>,
}

impl Delivered {
    fn insert(&mut self, number: i64) {
        self.behind.insert(number);
        while self.behind.remove(&(self.before + 1)) {
            self.before += 1;
        }
    }

    fn contains(&self, number: i64) -> bool {
        number <= self.before || self.behind.contains(&number)
    }

    fn count(&self) -> i64 {
        self.before + self.behind.len() as i64
    }
}

/// The broadcasts of one run of a replica.
pub struct Broadcasts {
    /// A request that is unique to this run. It is not a command, so every version of the server
    /// skips it.
    nonce: Vec<u8>,
    delivered: Delivered,
    /// The highest number that this run has used.
    last: i64,
    /// The broadcasts in flight, by number.
    flights: BTreeMap<i64, Flight>,
}

impl Broadcasts {
    /// Creates the state for a new run. `run` is a random number for the nonce, and `delivered` has
    /// the numbers from earlier runs.
    pub fn new(run: u64, delivered: Delivered) -> Self {
        let mut nonce = Vec::new();
        put_request(&[format!("#{run:x}").as_bytes()], &mut nonce);
        Self { nonce, last: delivered.before, delivered, flights: BTreeMap::new() }
    }

    /// Returns the numbers that have been delivered, in this run or an earlier run.
    pub fn delivered(&self) -> &Delivered {
        &self.delivered
    }

    /// Queues an empty broadcast for each number that an earlier run may have left in flight, which
    /// are at most `FLIGHTS_MAX` numbers.
    pub fn fill_earlier_numbers(&mut self) {
        let end = self.delivered.count() + FLIGHTS_MAX as i64;
        self.last = self.delivered.before;
        while self.next_number() <= end {
            self.start_broadcast(Script::new(&[]), Vec::new());
        }
    }

    /// Combines the first orders in `queue` into one broadcast, as far as the in-flight limits
    /// allow. Drops orders whose connections have given up.
    pub fn take_orders(&mut self, queue: &mut VecDeque<Order>) {
        queue.retain(|order| !order.answer.sender.is_closed());
        if queue.is_empty() || self.flights.len() >= FLIGHTS_MAX {
            return;
        }
        let mut flying: usize = self.flights.values().map(|flight| flight.script.len()).sum();
        let mut script = self.nonce.clone();
        let mut waiting = Vec::new();
        while let Some(Order { requests, version, answer }) =
            queue.pop_front_if(|next| flying + next.requests.len() <= FLIGHT_BYTES_MAX)
        {
            let begin = script.len();
            flying += requests.len();
            script.extend(requests);
            waiting.push(Waiter { requests: begin..script.len(), version, answer });
        }
        if !waiting.is_empty() {
            self.start_broadcast(Script::new(&script), waiting);
        }
    }

    /// Returns the next broadcast number that is neither used by this run nor delivered.
    fn next_number(&self) -> i64 {
        let first = self.last.max(self.delivered.before) + 1;
        (first..)
            .find(|number| !self.delivered.contains(*number))
            .expect("few numbers are delivered")
    }

    /// Assigns the next number to `script`, and schedules it to be sent at once.
    fn start_broadcast(&mut self, script: Script, waiting: Vec<Waiter>) {
        self.last = self.next_number();
        self.flights.insert(self.last, Flight { script, waiting, due: Instant::now() });
    }

    /// Returns the broadcasts that must be sent or resent now, with their numbers, and schedules
    /// their next retransmission.
    pub fn take_due(&mut self) -> Vec<(i64, Script)> {
        let now = Instant::now();
        let due = self.flights.iter_mut().filter(|(_, flight)| flight.due <= now);
        let postpone = |(number, flight): (&i64, &mut Flight)| {
            flight.due = now + REPEAT_AFTER;
            (*number, flight.script.clone())
        };
        due.map(postpone).collect()
    }

    /// Returns the time at which the next broadcast must be sent or resent.
    pub fn next_due(&self) -> Option<Instant> {
        self.flights.values().map(|flight| flight.due).min()
    }

    /// Records that `script` was delivered under this replica's `number`, and returns the
    /// connections that wait for it.
    pub fn mark_delivered(&mut self, number: i64, script: &Script) -> Vec<Waiter> {
        self.delivered.insert(number);
        match self.flights.remove(&number) {
            Some(flight) if flight.script == *script => return flight.waiting,
            // An earlier run has used this number, so the pending script needs a new number.
            Some(flight) if !flight.waiting.is_empty() => {
                self.start_broadcast(flight.script, flight.waiting)
            }
            _ => {}
        }
        Vec::new()
    }

    /// Sends `failure` to all waiting connections.
    pub fn fail_waiters(&mut self, failure: Failure) {
        let waiting = self.flights.values_mut().flat_map(|flight| flight.waiting.drain(..));
        for waiter in waiting {
            waiter.answer.fail(failure);
        }
    }
}
