//! How the connections of a location are secured: not at all, or with mutual TLS.
//!
//! With a table `[tls]` in the configuration, both ends show a certificate of the cluster's
//! authority, and each end may act only as the location that its certificate names. A program
//! without the cargo feature `tls` rejects such a configuration.

use evc_runtime::Loc;

use crate::config::{Config, ConfigError};
use crate::connection::Connection;
use crate::handshake::{HandshakeError, Proof};
use crate::host::BoxFuture;
use crate::report::metrics::Expiries;
use crate::report::readiness::Readiness;
#[cfg(feature = "tls")]
use crate::transport::tls::{Identity, Time};

/// How one location's connections are secured.
#[derive(Clone)]
pub(crate) enum Security {
    /// Connections are neither encrypted nor authenticated.
    Open,
    /// Connections use mutual TLS with the location's certificate.
    #[cfg(feature = "tls")]
    Tls(std::sync::Arc<Identity>),
}

impl Security {
    /// Loads the security settings that `config` requires for the location `at`.
    ///
    /// # Errors
    /// If a certificate or key cannot be used, this program has no TLS, or the addresses need it.
    pub fn from_config(config: &Config, at: Loc) -> Result<Self, ConfigError> {
        config.check_protection()?;
        let Some(files) = &config.tls else { return Ok(Self::Open) };
        let at = config.guest_pattern(at).map_or(at, Loc::new);
        #[cfg(feature = "tls")]
        return Ok(Self::Tls(std::sync::Arc::new(Identity::load(files, at)?)));
        #[cfg(not(feature = "tls"))]
        {
            let _ = (files, at);
            Err(ConfigError::WithoutTls { file: config.file.clone() })
        }
    }

    /// Reads the certificates again, for new connections.
    ///
    /// # Errors
    /// If they cannot be used. The old ones then stay in use.
    pub fn reload(&self) -> Result<(), ConfigError> {
        match self {
            Self::Open => Ok(()),
            #[cfg(feature = "tls")]
            Self::Tls(identity) => identity.reload(Time::now()),
        }
    }

    /// Reports certificates that expire soon or have expired.
    pub fn report_expiry(&self, readiness: &Readiness) {
        match self {
            Self::Open => {
                let _ = readiness;
            }
            #[cfg(feature = "tls")]
            Self::Tls(identity) => identity.report_expiry(readiness, Time::now()),
        }
    }

    /// Returns a function that lists when the location's certificates expire, for metrics.
    pub fn expiry_source(&self) -> Expiries {
        match self.clone() {
            Self::Open => Box::new(Vec::new),
            #[cfg(feature = "tls")]
            Self::Tls(identity) => Box::new(move || identity.expiries().to_vec()),
        }
    }

    /// Secures an outgoing connection to `to`.
    ///
    /// # Errors
    /// If the two ends do not agree on TLS, or the peer cannot prove that it is `to`.
    pub async fn secure_outgoing(
        &self,
        stream: Connection,
        to: Loc,
    ) -> Result<Connection, HandshakeError> {
        match self {
            Self::Open => {
                let _ = to;
                Ok(stream)
            }
            #[cfg(feature = "tls")]
            Self::Tls(identity) => identity.secure_outgoing(stream, to).await,
        }
    }

    /// Secures an incoming connection, and finds out which locations the peer may act as.
    ///
    /// # Errors
    /// If the two ends do not agree on TLS.
    pub fn secure_incoming(
        &self,
        stream: Connection,
    ) -> BoxFuture<'_, Result<(Connection, Proof), HandshakeError>> {
        Box::pin(async move {
            match self {
                Self::Open => Ok((stream, Proof::NotAsked)),
                #[cfg(feature = "tls")]
                Self::Tls(identity) => identity.secure_incoming(stream).await,
            }
        })
    }
}
