//! Mutual TLS: certificates prove the locations of both ends.
//!
//! Certificates contain locations as DNS names, so that the standard rules for comparing names
//! apply, and any tool can make them: see [`crate::config::dns_name`]. Only TLS 1.3 is supported,
//! without session resumption: connections are long, and new ones must not accept an expired
//! certificate or one of a replaced authority.
//!
//! Reading order: `certificate` reads one certificate, and `keyring` all files of a location; this
//! module secures connections with them; `expiry` reports when they expire.

mod certificate;
mod expiry;
mod keyring;

use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::time::timeout;
use tracing::info;

use self::expiry::Reports;
use self::keyring::{Dependency, Endpoints, Keyring, check_names_location, server_name};
use crate::config::{ConfigError, Tls};
use crate::connection::Connection;
use crate::handshake::{HANDSHAKE_TIME_MAX, HandshakeError, Proof, linger_after_refusal};
use crate::report::readiness::Readiness;

pub use certificate::{Certificate, DAY, Time, Validity};

/// The first byte of a TLS connection: a record of the handshake.
pub(crate) const FIRST_BYTE: u8 = 0x16;

/// The certificate of a location, and the authorities that it trusts.
pub(crate) struct Identity {
    at: Loc,
    files: Tls,
    loaded: Mutex<Loaded>,
}

/// The most recently loaded certificate files of a location.
struct Loaded {
    keyring: Keyring,
    endpoints: Endpoints,
    /// The number of authorities that the endpoints trust.
    trusted: usize,
    reports: Reports,
}

impl Loaded {
    /// Reads the certificate files of the location `at`, and checks everything but their expiry
    /// dates.
    fn read(files: &Tls, at: Loc) -> Result<Self, ConfigError> {
        const BEFORE_ALL_ENDS: Time = Time(0);
        let keyring = Keyring::load(files, at)?;
        let endpoints = keyring.build_endpoints(BEFORE_ALL_ENDS)?;
        let trusted = keyring.unexpired_authorities(BEFORE_ALL_ENDS).count();
        Ok(Self { keyring, endpoints, trusted, reports: Reports::default() })
    }
}

impl Identity {
    /// Reads the certificate and the key of the location `at`, and the authority's certificate. The
    /// certificates may have expired: a node then starts, reports why it is not ready, and waits
    /// for renewed ones.
    pub fn load(files: &Tls, at: Loc) -> Result<Self, ConfigError> {
        Ok(Self { at, files: files.clone(), loaded: Mutex::new(Loaded::read(files, at)?) })
    }

    /// Reloads the certificate files for new connections. Keeps the old certificates if peers would
    /// reject the new ones.
    pub fn reload(&self, now: Time) -> Result<(), ConfigError> {
        let new = Loaded::read(&self.files, self.at)?;
        new.keyring.check_dates(now)?;
        if new.keyring.trusts_own_issuer() || self.lock().keyring.trusts_own_issuer() {
            new.keyring.verify_own_chain(now)?;
        }
        let [own, authority] = new.keyring.dependencies().map(|it| it.describe_expiry(now));
        *self.lock() = new;
        info!("{}: the certificates are read again: {own}, {authority}", self.at);
        Ok(())
    }

    /// Reports certificates that expire soon or have expired.
    pub fn report_expiry(&self, readiness: &Readiness, now: Time) {
        let Loaded { keyring, reports, .. } = &mut *self.lock();
        reports.update(self.at, keyring, readiness, now);
    }

    /// Returns the expiry times of the location's and the authority's certificate, each with its
    /// label in metrics.
    pub fn expiries(&self) -> [(&'static str, u64); 2] {
        let expiry =
            |dependency: Dependency<'_>| (dependency.label, dependency.certificate.end().0);
        self.lock().keyring.dependencies().map(expiry)
    }

    fn lock(&self) -> MutexGuard<'_, Loaded> {
        // No code under the lock can panic and leave an inconsistent state.
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the connector and the acceptor for new connections, and rebuilds them if an
    /// authority has expired.
    fn endpoints(&self, now: Time) -> Result<Endpoints, HandshakeError> {
        let mut loaded = self.lock();
        let trusted = loaded.keyring.unexpired_authorities(now).count();
        if trusted != loaded.trusted {
            let endpoints = loaded.keyring.build_endpoints(now);
            loaded.endpoints = endpoints.map_err(|error| HandshakeError::Tls(error.to_string()))?;
            loaded.trusted = trusted;
        }
        Ok(loaded.endpoints.clone())
    }

    /// Secures a connection to `to`, whose certificate must contain `to`.
    pub async fn secure_outgoing(
        &self,
        stream: Connection,
        to: Loc,
    ) -> Result<Connection, HandshakeError> {
        let connected = self.endpoints(Time::now())?.connector.connect(server_name(to), stream);
        let secured = timeout(HANDSHAKE_TIME_MAX, connected).await;
        let secured = secured.map_err(|_| HandshakeError::TimedOut)??;
        Ok(Connection::over_tls(secured))
    }

    /// Secures a connection from a peer with a certificate. A connection without TLS is left
    /// unchanged, so that the handshake can send a refusal.
    pub async fn secure_incoming(
        &self,
        stream: Connection,
    ) -> Result<(Connection, Proof), HandshakeError> {
        let secure = async {
            // Lets the node see the first byte before TLS reads it. All later bytes bypass the
            // buffer.
            let mut stream = BufReader::with_capacity(1, stream);
            if stream.fill_buf().await? != [FIRST_BYTE] {
                return Ok((Connection::plain(stream), Proof::Missing));
            }
            let acceptor = self.endpoints(Time::now())?.acceptor;
            let accepted = acceptor.accept(stream).into_fallible().await;
            let secured = match accepted {
                Ok(secured) => secured,
                Err((error, mut stream)) => {
                    // The peer is being sent the reason, and has to read it.
                    linger_after_refusal(&mut stream).await;
                    return Err(error.into());
                }
            };
            let shown = secured.get_ref().1.peer_certificates().and_then(<[_]>::first);
            let shown = shown.cloned();
            let proof =
                Proof::Of(Box::new(move |loc| check_names_location(shown.as_ref(), loc).is_ok()));
            Ok((Connection::over_tls(secured), proof))
        };
        timeout(HANDSHAKE_TIME_MAX, secure).await.unwrap_or(Err(HandshakeError::TimedOut))
    }
}

/// Returns whether the certificate in the file at `path` is valid for the name of `loc`.
pub fn certifies(path: &Path, loc: Loc) -> bool {
    Certificate::read(path)
        .is_ok_and(|found| check_names_location(found.first().map(|it| &it.der), loc).is_ok())
}
