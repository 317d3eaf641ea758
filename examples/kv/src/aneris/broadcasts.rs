//! The broadcasts of a replica: their numbers, and the connections that wait for them.
//!
//! A replica that is started again does not know which of its last broadcasts are on their way. It
//! broadcasts something empty under their numbers, so that each number is delivered once.
//!
//! After a start from an old copy of the data folder, later numbers may be used already, too. So
//! each broadcast begins with a nonce of the run, and answers connections only if it is delivered
//! with that nonce.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use kv_core::order::{Answer, Failure, Order};
use kv_core::resp::{REQUEST_BYTES_MAX, Version, put_request};
use tokio::time::Instant;

use crate::script::Script;

/// How many bytes of a replica's broadcasts may be on their way. All that waits at all replicas is
/// proposed in one message, which has to fit a frame.
const FLIGHT_BYTES_MAX: usize = REQUEST_BYTES_MAX;

/// How many of a replica's broadcasts may be on their way.
const FLIGHTS_MAX: usize = 64;

/// After what time a broadcast is repeated that is not delivered.
const REPEAT_AFTER: Duration = Duration::from_millis(250);

/// A connection that waits for replies to a part of a broadcast.
pub struct Waiter {
    /// Where its requests are in the script.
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
    /// When it is sent next.
    due: Instant,
}

/// Which broadcasts of a replica are delivered: all up to a number, and some behind it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delivered {
    /// The last number before the first gap.
    pub before: i64,
    /// The numbers behind that gap.
    pub behind: BTreeSet<i64>,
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

/// The broadcasts of one run of a replica.
pub struct Broadcasts {
    /// A request that is no command, so that every version of the server skips it.
    nonce: Vec<u8>,
    delivered: Delivered,
    /// The greatest number that this run has used.
    last: i64,
    /// Those that are on their way, by number.
    flights: BTreeMap<i64, Flight>,
}

impl Broadcasts {
    /// The broadcasts of a run, which has a random number.
    pub fn new(run: u64, delivered: Delivered) -> Self {
        let mut nonce = Vec::new();
        put_request(&[format!("#{run:x}").as_bytes()], &mut nonce);
        Self { nonce, last: delivered.before, delivered, flights: BTreeMap::new() }
    }

    /// Those that are delivered, in all runs.
    pub fn delivered(&self) -> &Delivered {
        &self.delivered
    }

    /// Fills the numbers of broadcasts that may be on their way since an earlier run: not more than
    /// there may be at once.
    pub fn resume(&mut self) {
        let end = self.delivered.count() + FLIGHTS_MAX as i64;
        self.last = self.delivered.before;
        while self.next_number() <= end {
            self.launch(Script::new(&[]), Vec::new());
        }
    }

    /// Makes one broadcast of the first orders of a queue, as far as there is room. Drops orders
    /// whose connections have given up.
    pub fn take(&mut self, queue: &mut VecDeque<Order>) {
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
            self.launch(Script::new(&script), waiting);
        }
    }

    fn next_number(&self) -> i64 {
        let first = self.last.max(self.delivered.before) + 1;
        (first..).find(|number| !self.delivered.has(*number)).expect("few numbers are delivered")
    }

    fn launch(&mut self, script: Script, waiting: Vec<Waiter>) {
        self.last = self.next_number();
        self.flights.insert(self.last, Flight { script, waiting, due: Instant::now() });
    }

    /// The broadcasts that have to be sent now, for the first time or again, with their numbers.
    pub fn due(&mut self) -> Vec<(i64, Script)> {
        let now = Instant::now();
        let due = self.flights.iter_mut().filter(|(_, flight)| flight.due <= now);
        let postpone = |(number, flight): (&i64, &mut Flight)| {
            flight.due = now + REPEAT_AFTER;
            (*number, flight.script.clone())
        };
        due.map(postpone).collect()
    }

    /// When the next one has to be sent.
    pub fn next_due(&self) -> Option<Instant> {
        self.flights.values().map(|flight| flight.due).min()
    }

    /// Notes that a script is delivered under a number of this replica, and returns the connections
    /// that wait for it.
    pub fn deliver(&mut self, number: i64, script: &Script) -> Vec<Waiter> {
        self.delivered.add(number);
        match self.flights.remove(&number) {
            Some(flight) if flight.script == *script => return flight.waiting,
            // An earlier run has used the number, so this script is never delivered under it.
            Some(flight) if !flight.waiting.is_empty() => {
                self.launch(flight.script, flight.waiting)
            }
            _ => {}
        }
        Vec::new()
    }

    /// Tells all connections that wait why they get no replies.
    pub fn fail(&mut self, failure: Failure) {
        let waiting = self.flights.values_mut().flat_map(|flight| flight.waiting.drain(..));
        waiting.for_each(|waiter| waiter.answer.fail(failure));
    }
}
