//! Reports expiring certificates in the log and in the node's readiness.

use evc_runtime::Loc;
use tracing::{error, warn};

use super::certificate::{DAY, Time, Validity};
use super::keyring::Keyring;
use crate::report::readiness::{Readiness, Unready};

/// A record of what was last logged about the expiry of one location's certificates.
#[derive(Default)]
pub(super) struct Reports {
    /// The validity of each certificate when it was last logged, and the time of that.
    logged: Option<([Validity; 2], Time)>,
}

impl Reports {
    /// Updates `readiness` from the certificates in `keyring`. Logs those that are due for renewal
    /// or expired, at each change and once a day.
    pub fn update(&mut self, at: Loc, keyring: &Keyring, readiness: &Readiness, now: Time) {
        let dependencies = keyring.dependencies();
        let validities = dependencies.each_ref().map(|it| it.certificate.validity(now));
        readiness.set(Unready::CertificateExpired, validities.contains(&Validity::Expired));
        let is_logged =
            |(old, time): ([Validity; 2], Time)| old == validities && now.0.abs_diff(time.0) < DAY;
        if self.logged.is_some_and(is_logged) {
            return;
        }
        self.logged = Some((validities, now));
        let fix = "renew it with `evc certs`, and send SIGHUP";
        for (dependency, validity) in dependencies.iter().zip(validities) {
            let expiry = dependency.describe_expiry(now);
            match validity {
                Validity::Valid => {}
                Validity::Due => warn!("{at}: the certificate {expiry}; {fix}"),
                Validity::Expired => {
                    error!("{at}: the certificate {expiry}, so new connections fail; {fix}");
                }
            }
        }
    }
}
