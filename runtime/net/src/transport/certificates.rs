//! The certificates of all locations of a program, while its nodes run.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::config::ConfigError;
use crate::report::counters::Counters;
use crate::transport::security::Security;

/// The time between two checks of the dates. A timer for the expiry of a certificate would miss a
/// jump of the system's clock.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The certificates of the nodes of a [`Cluster`](crate::Cluster), and of the clients in its
/// program. There are none without TLS.
#[derive(Clone, Default)]
pub struct Certificates(Arc<Mutex<Vec<Owner>>>);

/// A location with a certificate.
#[derive(Clone)]
struct Owner {
    security: Security,
    counters: Arc<Counters>,
}

impl Certificates {
    /// Adds a location, if it has a certificate.
    pub(crate) fn add(&self, security: &Security, counters: &Arc<Counters>) {
        if !matches!(security, Security::Open) {
            let owner = Owner { security: security.clone(), counters: Arc::clone(counters) };
            self.0.lock().unwrap_or_else(PoisonError::into_inner).push(owner);
        }
    }

    /// Reads the files of each location again, as SIGHUP does. New connections use them, and open
    /// ones stay. Blocks. Returns an error for each location that keeps its old certificates,
    /// because the new ones cannot be used.
    #[must_use = "the errors are not logged"]
    pub fn reload(&self) -> Vec<ConfigError> {
        let owners = self.owners();
        let errors = owners.iter().filter_map(|owner| owner.security.reload().err()).collect();
        self.report();
        errors
    }

    /// Reports certificates that expire, now and until the result is dropped.
    pub(crate) fn monitor(self) -> JoinSet<()> {
        self.report();
        let mut task = JoinSet::new();
        if !self.owners().is_empty() {
            task.spawn(async move {
                loop {
                    sleep(CHECK_INTERVAL).await;
                    self.report();
                }
            });
        }
        task
    }

    fn report(&self) {
        for Owner { security, counters } in self.owners() {
            security.report(counters.readiness());
        }
    }

    fn owners(&self) -> Vec<Owner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}
