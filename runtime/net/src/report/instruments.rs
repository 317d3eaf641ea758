//! Counters and histograms that their owner updates, and that a node's metrics show once they are
//! [registered](crate::Counters::register).
//!
//! The metrics thread reads the instruments directly, so they stay current while their owner waits
//! for a disk.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::time::Instant;

use crate::host::lock;

/// The number of buckets with an upper bound. Each bound is twice the one before, up to 16 s.
const BUCKETS: usize = 18;

/// The upper bound of the first bucket.
const FIRST_BOUND: Duration = Duration::from_micros(125);

/// A counter or histogram that is exported as a metric.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Instrument {
    /// The counter `evc_NAME_total`.
    Counter(Counter),
    /// The histogram `evc_NAME_seconds`. An operation that hangs is never recorded in it, so the
    /// gauge `evc_NAME_pending_seconds` reports the age of the oldest unfinished operation.
    Histogram(Histogram),
}

/// A counter. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Counter(Arc<AtomicU64>);

impl Counter {
    /// Adds 1.
    pub fn increment(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// A histogram of the durations of operations, of which only a few run at a time. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Histogram(Arc<Mutex<Durations>>);

impl Histogram {
    /// Starts to time an operation.
    pub fn start(&self) -> Stopwatch {
        let begun = Instant::now();
        lock(&self.0).pending.push(begun);
        Stopwatch { histogram: self.clone(), begun, is_cancelled: false }
    }

    pub(crate) fn get(&self) -> Durations {
        lock(&self.0).clone()
    }
}

/// The content of a [`Histogram`].
#[derive(Clone, Debug, Default)]
pub(crate) struct Durations {
    /// For each bucket, the number of durations between the previous bound and its own.
    buckets: [u64; BUCKETS],
    pub count: u64,
    pub sum: Duration,
    /// The start times of the unfinished operations.
    pending: Vec<Instant>,
}

fn bucket_bounds() -> impl Iterator<Item = Duration> {
    (0..BUCKETS).map(|bucket| FIRST_BOUND * (1 << bucket))
}

impl Durations {
    fn record(&mut self, duration: Duration) {
        self.count += 1;
        self.sum += duration;
        let mut buckets = bucket_bounds().zip(&mut self.buckets);
        if let Some((_, count)) = buckets.find(|(bound, _)| duration <= *bound) {
            *count += 1;
        }
    }

    /// Returns each bucket's upper bound, with the number of durations up to that bound.
    pub fn cumulative_counts(&self) -> impl Iterator<Item = (Duration, u64)> {
        bucket_bounds().zip(self.buckets).scan(0, |total, (bound, count)| {
            *total += count;
            Some((bound, *total))
        })
    }

    /// The age of the oldest unfinished operation, or zero if there is none.
    pub fn longest_pending(&self) -> Duration {
        self.pending.iter().min().map_or(Duration::ZERO, Instant::elapsed)
    }
}

/// The timer of one operation. Dropping it records the duration, so failed operations count, too.
#[derive(Debug)]
#[must_use]
pub struct Stopwatch {
    histogram: Histogram,
    begun: Instant,
    is_cancelled: bool,
}

impl Stopwatch {
    /// Stops the timer without recording a duration, because the operation did not take place.
    pub(crate) fn cancel(mut self) {
        self.is_cancelled = true;
    }
}

impl Drop for Stopwatch {
    fn drop(&mut self) {
        let mut durations = lock(&self.histogram.0);
        let place = durations.pending.iter().position(|begun| *begun == self.begun);
        durations.pending.swap_remove(place.expect("each stopwatch has an entry"));
        if !self.is_cancelled {
            durations.record(self.begun.elapsed());
        }
    }
}
