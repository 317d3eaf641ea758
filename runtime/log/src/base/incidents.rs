//! Counters for the failures that a member has survived since its start.

use evc_net::Counters;
use evc_net::instruments::{Counter, Instrument};

/// One counter for each kind of failure.
#[derive(Debug, Default)]
pub(crate) struct Incidents {
    pub repairs: Counter,
    pub disputes: Counter,
    pub failed_snapshots: Counter,
}

impl Incidents {
    /// Adds the counters to the metrics of a node.
    pub fn register(&self, counters: &Counters) {
        let Self { repairs, disputes, failed_snapshots } = self;
        for (name, help, counter) in [
            ("log_repairs", "Repairs of damaged files that the member has begun.", repairs),
            ("log_disputes", "Disputes about the commands of the member.", disputes),
            ("log_failed_snapshots", "Snapshots that could not be written.", failed_snapshots),
        ] {
            counters.register(name, help, Instrument::Counter(counter.clone()));
        }
    }
}
