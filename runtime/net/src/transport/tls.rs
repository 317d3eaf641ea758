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
mod pem;

use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::time::timeout;
use tracing::info;

use self::expiry::Reports;
use self::keyring::{Dependency, Endpoints, Keyring, is_for, server_name};
use crate::config::{ConfigError, Tls};
use crate::report::readiness::Readiness;
use crate::transport::connection::Connection;
use crate::transport::handshake::{HANDSHAKE_TIME_MAX, HandshakeError, Proof, linger};

pub use certificate::{Certificate, DAY, Time, Validity};

/// The first byte of a TLS connection: a record of the handshake.
pub(crate) const FIRST_BYTE: u8 = 0x16;

/// The certificate of a location, and the authorities that it trusts.
pub(crate) struct Identity {
    at: Loc,
    files: Tls,
    loaded: Mutex<Loaded>,
}

/// The files of a location as they were read last.
struct Loaded {
    keyring: Keyring,
    endpoints: Endpoints,
    /// The number of authorities that the endpoints trust.
    trusted: usize,
    reports: Reports,
}

impl Loaded {
    /// Reads the files and checks all but their dates.
    fn read(files: &Tls, at: Loc) -> Result<Self, ConfigError> {
        const BEFORE_ALL_ENDS: Time = Time(0);
        let keyring = Keyring::load(files, at)?;
        let endpoints = keyring.endpoints(BEFORE_ALL_ENDS)?;
        let trusted = keyring.trusted(BEFORE_ALL_ENDS).count();
        Ok(Self { keyring, endpoints, trusted, reports: Reports::default() })
    }
}

impl Identity {
    /// Reads the certificate and the key of the location `at`, and the authority's certificate.
    /// They may have expired: a node then starts, says why it is not ready, and waits for renewed
    /// ones.
    pub fn load(files: &Tls, at: Loc) -> Result<Self, ConfigError> {
        Ok(Self { at, files: files.clone(), loaded: Mutex::new(Loaded::read(files, at)?) })
    }

    /// Reads the files again, for new connections. Keeps the old ones if peers would refuse
    /// the new ones.
    pub fn reload(&self, now: Time) -> Result<(), ConfigError> {
        let new = Loaded::read(&self.files, self.at)?;
        new.keyring.check_dates(now)?;
        if new.keyring.has_issuer() || self.lock().keyring.has_issuer() {
            new.keyring.verify(now)?;
        }
        let [own, authority] = new.keyring.dependencies().map(|it| it.expiry(now));
        *self.lock() = new;
        info!("{}: the certificates are read again: {own}, {authority}", self.at);
        Ok(())
    }

    /// Reports certificates that expire soon or have expired.
    pub fn report(&self, readiness: &Readiness, now: Time) {
        let Loaded { keyring, reports, .. } = &mut *self.lock();
        reports.update(self.at, keyring, readiness, now);
    }

    /// The expiry times of its certificate and of the authority's, with their labels in metrics.
    pub fn expiries(&self) -> [(&'static str, u64); 2] {
        let expiry =
            |dependency: Dependency<'_>| (dependency.label, dependency.certificate.end().0);
        self.lock().keyring.dependencies().map(expiry)
    }

    fn lock(&self) -> MutexGuard<'_, Loaded> {
        // No code under the lock can panic and leave an inconsistent state.
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The connector and the acceptor for new connections, which trust no authority that has
    /// expired.
    fn endpoints(&self, now: Time) -> Result<Endpoints, HandshakeError> {
        let mut loaded = self.lock();
        let trusted = loaded.keyring.trusted(now).count();
        if trusted != loaded.trusted {
            let endpoints = loaded.keyring.endpoints(now);
            loaded.endpoints = endpoints.map_err(|error| HandshakeError::Tls(error.to_string()))?;
            loaded.trusted = trusted;
        }
        Ok(loaded.endpoints.clone())
    }

    /// Secures a connection to `to`, whose certificate must contain `to`.
    pub async fn dial(&self, stream: Connection, to: Loc) -> Result<Connection, HandshakeError> {
        let connected = self.endpoints(Time::now())?.connector.connect(server_name(to), stream);
        let secured = timeout(HANDSHAKE_TIME_MAX, connected).await;
        let secured = secured.map_err(|_| HandshakeError::TimedOut)??;
        Ok(Connection::over_tls(secured))
    }

    /// Secures a connection from a peer with a certificate. A connection without TLS is left
    /// unchanged, so that the handshake can send a refusal.
    pub async fn accept(&self, stream: Connection) -> Result<(Connection, Proof), HandshakeError> {
        let secure = async {
            // Lets the node see the first byte before TLS reads it. All later bytes bypass the
            // buffer.
            let mut stream = BufReader::with_capacity(1, stream);
            if stream.fill_buf().await? != [FIRST_BYTE] {
                return Ok((Connection::over(stream), Proof::Missing));
            }
            let acceptor = self.endpoints(Time::now())?.acceptor;
            let accepted = acceptor.accept(stream).into_fallible().await;
            let secured = match accepted {
                Ok(secured) => secured,
                Err((error, mut stream)) => {
                    // The peer is being sent the reason, and has to read it.
                    linger(&mut stream).await;
                    return Err(error.into());
                }
            };
            let shown = secured.get_ref().1.peer_certificates().and_then(<[_]>::first);
            let shown = shown.cloned();
            let proof = Proof::Of(Box::new(move |loc| is_for(shown.as_ref(), loc).is_ok()));
            Ok((Connection::over_tls(secured), proof))
        };
        timeout(HANDSHAKE_TIME_MAX, secure).await.unwrap_or(Err(HandshakeError::TimedOut))
    }
}

/// Whether the certificate in a file is for a location.
pub fn certifies(path: &Path, loc: Loc) -> bool {
    Certificate::read(path).is_ok_and(|found| is_for(found.first().map(|it| &it.der), loc).is_ok())
}
