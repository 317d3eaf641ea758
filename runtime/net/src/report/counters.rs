//! The counters of a node.
//!
//! Every error is counted by cause. The counters also decide whether the error is logged, so that
//! neither a hostile nor an unreachable peer can fill a disk.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use evc_runtime::{Header, Loc};
use tokio::time::Instant;

use crate::report::instruments::Instrument;
use crate::report::readiness::Readiness;

/// The minimum time between two log lines about the same cause and peer. It doubles while the cause
/// persists, up to [`LINE_INTERVAL_MAX`].
pub const LINE_INTERVAL: Duration = Duration::from_secs(1);

/// The maximum time between two log lines about a persistent cause.
pub const LINE_INTERVAL_MAX: Duration = Duration::from_secs(600);

/// The locations for which the errors of a cause are counted separately.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// One count for the node.
    Node,
    /// One count for each other location in the configuration.
    Other,
    /// One count for each location that is not in the configuration.
    Unknown,
    /// One count for a client within the nodes' program.
    Client,
}

/// The causes of all errors that [`Counters`] count.
pub(crate) const CAUSES: [(&str, Scope); 37] = [
    ("fault", Scope::Node),
    ("lost: backlog full", Scope::Client),
    ("lost: missed", Scope::Other),
    ("lost: no such location", Scope::Unknown),
    ("lost: not connected", Scope::Unknown),
    ("lost: only-inputs", Scope::Client),
    ("lost: peer away", Scope::Other),
    ("lost: queue full", Scope::Other),
    ("lost: signature", Scope::Other),
    ("lost: stopped", Scope::Other),
    ("lost: too long", Scope::Other),
    ("lost: version", Scope::Other),
    ("rejected: TLS", Scope::Node),
    ("rejected: cannot accept", Scope::Node),
    ("rejected: certificate", Scope::Node),
    ("rejected: cut", Scope::Node),
    ("rejected: cut in handshake", Scope::Node),
    ("rejected: fingerprint", Scope::Node),
    ("rejected: garbage", Scope::Node),
    ("rejected: message", Scope::Node),
    ("rejected: no handshake in time", Scope::Node),
    ("rejected: only-inputs", Scope::Node),
    ("rejected: oversized frame", Scope::Node),
    ("rejected: parameters", Scope::Node),
    ("rejected: protocol version", Scope::Node),
    ("rejected: refused", Scope::Node),
    ("rejected: restarted", Scope::Node),
    ("rejected: signature", Scope::Node),
    ("rejected: too many connections", Scope::Node),
    ("rejected: truncated frame", Scope::Node),
    ("rejected: unknown peer", Scope::Node),
    ("rejected: version", Scope::Node),
    ("rejected: wrong location", Scope::Node),
    ("unreached: cut", Scope::Other),
    ("unreached: handshake", Scope::Other),
    ("unreached: no connection", Scope::Other),
    ("unsigned", Scope::Other),
];

/// The counters of one node.
#[derive(Debug, Default)]
pub struct Counters {
    /// The number of events. Only the node's task writes it, so it needs no atomic addition.
    events: AtomicU64,
    sends: AtomicU64,
    connections: AtomicUsize,
    /// Messages received and sent by header, if metrics are enabled.
    headers: Option<Mutex<BTreeMap<Header, (u64, u64)>>>,
    /// The counts of errors by cause, and by the location concerned, if any.
    causes: Mutex<Causes>,
    readiness: Readiness,
    figures: Mutex<Vec<Figure>>,
    instruments: Mutex<Instruments>,
    /// The time of the last message from each peer, if metrics are enabled.
    contacts: Option<Mutex<BTreeMap<Loc, Instant>>>,
}

/// Instruments by their names, each with its description.
type Instruments = BTreeMap<&'static str, (&'static str, Instrument)>;

/// The current value of a gauge of the application.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Figure {
    /// The name of the metric after `evc_`.
    pub name: &'static str,
    /// The metric's help text.
    pub help: &'static str,
    /// The peer that the value concerns, if any.
    pub peer: Option<Loc>,
    /// The value.
    pub value: u64,
}

type Causes = BTreeMap<(&'static str, Option<Loc>), Entry>;

#[derive(Debug, Default)]
struct Entry {
    count: u64,
    /// When the last log line about this cause was written.
    logged: Option<Instant>,
    /// The minimum time until the next log line.
    interval: Duration,
    /// How often the cause has occurred since the last log line.
    suppressed: u64,
}

impl Counters {
    /// Creates counters with a zero entry for each known header, cause and location, because
    /// monitoring cannot see an increase in a counter that appears later. Messages are counted by
    /// header, which takes some time per message.
    pub(crate) fn with_zeroed_series<'h>(
        headers: impl IntoIterator<Item = &'h Header>,
        others: impl Iterator<Item = Loc> + Clone,
    ) -> Self {
        let headers = headers.into_iter().map(|header| (header.clone(), (0, 0))).collect();
        let causes = CAUSES.into_iter().flat_map(|(cause, scope)| {
            let itself = (scope == Scope::Node).then_some(None);
            let others = others.clone().filter(move |_| scope == Scope::Other).map(Some);
            itself.into_iter().chain(others).map(move |of| ((cause, of), Entry::default()))
        });
        let causes = Mutex::new(causes.collect());
        let contacts = Some(Mutex::default());
        Self { headers: Some(Mutex::new(headers)), causes, contacts, ..Self::default() }
    }

    /// Returns the set of reasons why the node is not ready.
    pub fn readiness(&self) -> &Readiness {
        &self.readiness
    }

    /// Replaces the gauges of the application in the node's metrics.
    pub fn publish(&self, figures: Vec<Figure>) {
        *lock_counts(&self.figures) = figures;
    }

    /// Returns the gauges that the application published most recently.
    pub fn figures(&self) -> Vec<Figure> {
        lock_counts(&self.figures).clone()
    }

    /// Adds an instrument to the node's metrics, in place of an earlier one with this name.
    pub fn register(&self, name: &'static str, help: &'static str, instrument: Instrument) {
        lock_counts(&self.instruments).insert(name, (help, instrument));
    }

    pub(crate) fn instruments(&self) -> Instruments {
        lock_counts(&self.instruments).clone()
    }

    /// Starts to track when `peer` was last heard from. Its silence is counted from now.
    pub(crate) fn add_peer(&self, peer: Loc) {
        if let Some(contacts) = &self.contacts {
            lock_counts(contacts).insert(peer, Instant::now());
        }
    }

    pub(crate) fn remove_peer(&self, peer: Loc) {
        if let Some(contacts) = &self.contacts {
            lock_counts(contacts).remove(&peer);
        }
    }

    /// Records that a message has just arrived from `from`, if that is a tracked peer.
    #[inline]
    pub(crate) fn record_contact(&self, from: Loc) {
        if let Some(contacts) = &self.contacts {
            lock_counts(contacts).entry(from).and_modify(|last| *last = Instant::now());
        }
    }

    /// Returns the time of the last message from each peer.
    pub(crate) fn last_contacts(&self) -> BTreeMap<Loc, Instant> {
        self.contacts.as_ref().map_or_else(BTreeMap::new, |contacts| lock_counts(contacts).clone())
    }

    /// Creates zeroed counters for a client within the nodes' program.
    pub(crate) fn for_client(others: impl Iterator<Item = Loc> + Clone) -> Self {
        let counters = Self::with_zeroed_series([], others);
        let own = CAUSES.into_iter().filter(|(_, scope)| *scope == Scope::Client);
        lock_counts(&counters.causes)
            .extend(own.map(|(cause, _)| ((cause, None), Entry::default())));
        counters
    }

    /// Returns how many events the node has handled.
    #[inline]
    pub fn events(&self) -> u64 {
        self.events.load(Ordering::Relaxed)
    }

    /// Returns how many messages the node has written to a connection or sent to itself, including
    /// those that were lost when a connection broke.
    pub fn sends(&self) -> u64 {
        self.sends.load(Ordering::Relaxed)
    }

    /// The number of open connections from peers.
    pub fn connections(&self) -> u64 {
        self.connections.load(Ordering::Relaxed) as u64
    }

    /// Returns how many messages with each header the node has received and sent, ordered by
    /// header. The result is empty unless [`Options::metrics`](crate::Options::metrics) is set.
    pub fn headers_counted(&self) -> Vec<(Header, (u64, u64))> {
        let headers = self.headers.as_ref().map(lock_counts);
        headers.iter().flat_map(|headers| headers.iter().map(|(h, n)| (h.clone(), *n))).collect()
    }

    /// Returns how many errors with this `cause` have occurred.
    pub fn count(&self, cause: &str) -> u64 {
        self.causes_counted().iter().find(|(other, _)| *other == cause).map_or(0, |(_, n)| *n)
    }

    /// Returns each cause of errors that has occurred, with its count, ordered by cause.
    pub fn causes_counted(&self) -> Vec<(&'static str, u64)> {
        let mut counted: Vec<(&'static str, u64)> = Vec::new();
        let causes = lock_counts(&self.causes);
        for ((cause, _), entry) in causes.iter().filter(|(_, entry)| entry.count > 0) {
            match counted.last_mut().filter(|(last, _)| last == cause) {
                Some((_, count)) => *count += entry.count,
                None => counted.push((cause, entry.count)),
            }
        }
        counted
    }

    /// Returns the error count for each known pair of a cause and the location that it concerns, if
    /// any, ordered by cause and location.
    pub(crate) fn counts_by_cause_and_peer(&self) -> Vec<(&'static str, Option<Loc>, u64)> {
        let causes = lock_counts(&self.causes);
        causes.iter().map(|((cause, of), entry)| (*cause, *of, entry.count)).collect()
    }

    /// Counts a message that the node receives.
    #[inline]
    pub(crate) fn count_event<'h>(&self, header: impl FnOnce() -> &'h Header) {
        self.events.store(self.events() + 1, Ordering::Relaxed);
        self.count_header(header, 1, 0);
    }

    /// Counts a message that the process sends, even if it is then lost.
    #[inline]
    pub(crate) fn count_send_attempt<'h>(&self, header: impl FnOnce() -> &'h Header) {
        self.count_header(header, 0, 1);
    }

    #[inline]
    fn count_header<'h>(&self, header: impl FnOnce() -> &'h Header, events: u64, sends: u64) {
        if let Some(headers) = &self.headers {
            add_to_header(headers, header(), events, sends);
        }
    }

    pub(crate) fn set_connection_count(&self, connections: usize) {
        self.connections.store(connections, Ordering::Relaxed);
    }

    /// Counts `messages` that were written to a connection or delivered within the program.
    #[inline]
    pub(crate) fn count_sent(&self, messages: usize) {
        self.sends.fetch_add(messages as u64, Ordering::Relaxed);
    }

    /// Counts an error with this `cause`, which may concern the location `of`. If the error should
    /// be logged now, returns the number of log lines suppressed since the last one.
    pub(crate) fn count_error(&self, cause: &'static str, of: Option<Loc>) -> Option<u64> {
        self.count_errors(cause, of, 1)
    }

    /// Counts `count` errors that share one log line, like [`Self::count_error`].
    pub(crate) fn count_errors(
        &self,
        cause: &'static str,
        of: Option<Loc>,
        count: u64,
    ) -> Option<u64> {
        let now = Instant::now();
        let mut causes = lock_counts(&self.causes);
        let entry = causes.entry((cause, of)).or_default();
        entry.count = entry.count.saturating_add(count);
        let quiet = entry.logged.map(|last| now.duration_since(last));
        if quiet.is_some_and(|quiet| quiet < entry.interval) {
            entry.suppressed += 1;
            return None;
        }
        let goes_on = quiet.is_some_and(|quiet| quiet < 2 * entry.interval);
        entry.interval =
            if goes_on { LINE_INTERVAL_MAX.min(2 * entry.interval) } else { LINE_INTERVAL };
        entry.logged = Some(now);
        Some(std::mem::take(&mut entry.suppressed))
    }
}

fn add_to_header(
    all: &Mutex<BTreeMap<Header, (u64, u64)>>,
    header: &Header,
    events: u64,
    sends: u64,
) {
    let mut all = lock_counts(all);
    match all.get_mut(header) {
        Some(counts) => *counts = (counts.0 + events, counts.1 + sends),
        None => drop(all.insert(header.clone(), (events, sends))),
    }
}

/// Locks `counts`, even if poisoned, because counts stay valid after a panic.
fn lock_counts<T>(counts: &Mutex<T>) -> MutexGuard<'_, T> {
    counts.lock().unwrap_or_else(PoisonError::into_inner)
}
