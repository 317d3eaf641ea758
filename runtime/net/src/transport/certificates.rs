//! The certificates of all locations of a program, while its nodes run.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::config::ConfigError;
use crate::report::counters::Counters;
use crate::transport::security::Security;

/// The time between two checks of the expiry dates. A timer set for the expiry itself would miss a
/// jump of the system clock.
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
    /// Registers a location's `security` settings and `counters`, if it has a certificate.
    pub(crate) fn add(&self, security: &Security, counters: &Arc<Counters>) {
        if !matches!(security, Security::Open) {
            let owner = Owner { security: security.clone(), counters: Arc::clone(counters) };
            self.0.lock().unwrap_or_else(PoisonError::into_inner).push(owner);
        }
    }

    /// Reloads the certificate files of each location, as SIGHUP does. New connections use the new
    /// certificates, and open connections stay open. Blocks. Returns an error for each location
    /// that keeps its old certificates, because the new ones cannot be used.
    #[must_use = "the errors are not logged"]
    pub fn reload(&self) -> Vec<ConfigError> {
        let owners = self.owners();
        let errors = owners.iter().filter_map(|owner| owner.security.reload().err()).collect();
        self.report_expiry();
        errors
    }

    /// Reports expiring certificates now, and periodically until the returned task set is dropped.
    pub(crate) fn monitor_expiry(self) -> JoinSet<()> {
        self.report_expiry();
        let mut task = JoinSet::new();
        if !self.owners().is_empty() {
            task.spawn(async move {
                loop {
                    sleep(CHECK_INTERVAL).await;
                    self.report_expiry();
                }
            });
        }
        task
    }

    fn report_expiry(&self) {
        for Owner { security, counters } in self.owners() {
            security.report_expiry(counters.readiness());
        }
    }

    fn owners(&self) -> Vec<Owner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}
