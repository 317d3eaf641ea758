//! The keyring of a location: its certificate and key, and the authorities that it trusts.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_runtime::Loc;
use tokio_rustls::rustls::client::danger::ServerCertVerifier;
use tokio_rustls::rustls::client::{Resumption, WebPkiServerVerifier, verify_server_name};
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::danger::ClientCertVerifier;
use tokio_rustls::rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use tokio_rustls::rustls::version::TLS13;
use tokio_rustls::rustls::{
    ClientConfig, Error, RootCertStore, ServerConfig, SupportedProtocolVersion,
};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::certificate::{Certificate, Time, Validity, unusable_file_error};
use crate::config::{ConfigError, Tls, dns_name, file_name, read_bytes};

/// Returns the cryptography provider, which needs only a C compiler to build. It is marked as
/// deprecated because its key exchange is not safe from quantum computers.
#[allow(deprecated)]
fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// Returns the DNS name that stands for `loc` in certificates.
pub(super) fn server_name(loc: Loc) -> ServerName<'static> {
    let name = ServerName::try_from(dns_name(loc));
    name.unwrap_or_else(|error| panic!("the DNS name made for `{loc}` is invalid: {error}"))
}

/// Checks that `certificate` is present and contains the name of `loc`.
pub(super) fn check_names_location(
    certificate: Option<&CertificateDer<'_>>,
    loc: Loc,
) -> Result<(), Error> {
    let certificate = certificate.ok_or(Error::NoCertificatesPresented)?;
    verify_server_name(&ParsedCertificate::try_from(certificate)?, &server_name(loc))
}

/// The TLS settings for outgoing and for incoming connections.
#[derive(Clone)]
pub(super) struct Endpoints {
    pub connector: TlsConnector,
    pub acceptor: TlsAcceptor,
}

/// A certificate on which the connections of a location depend.
pub(super) struct Dependency<'c> {
    /// The certificate's label in metrics.
    pub label: &'static str,
    pub path: &'c Path,
    pub certificate: &'c Certificate,
}

impl Dependency<'_> {
    /// Describes the expiry for the log, such as "`a.pem` expires at …".
    pub fn describe_expiry(&self, now: Time) -> String {
        let verb = if self.is_expired(now) { "expired" } else { "expires" };
        format!("`{}` {verb} at {}", self.path.display(), self.certificate.end())
    }

    pub fn is_expired(&self, now: Time) -> bool {
        self.certificate.validity(now) == Validity::Expired
    }
}

/// The certificates and the private key of a location, as read from its files.
pub(super) struct Keyring {
    at: Loc,
    authority_path: PathBuf,
    certificate_path: PathBuf,
    key_path: PathBuf,
    /// The trusted authorities; there is at least one.
    authorities: Vec<Certificate>,
    /// The certificate of the location, followed by intermediate ones.
    chain: Vec<Certificate>,
    key: PrivateKeyDer<'static>,
}

impl Keyring {
    /// Reads the files of the location `at`.
    pub fn load(files: &Tls, at: Loc) -> Result<Self, ConfigError> {
        let name = file_name(at);
        let authority_path = files.authority.clone();
        let certificate_path = files.certificate_of(&name);
        let key_path = files.key_of(&name);
        let authorities = Certificate::read(&authority_path)?;
        let chain = Certificate::read(&certificate_path)?;
        let own = chain.first().map(|own| &own.der);
        check_names_location(own, at)
            .map_err(|error| unusable_file_error(&certificate_path, error))?;
        let pem = read_bytes(&key_path).map_err(|error| unusable_file_error(&key_path, error))?;
        let key = PrivateKeyDer::from_pem_slice(&pem)
            .map_err(|error| unusable_file_error(&key_path, error))?;
        Ok(Self { at, authority_path, certificate_path, key_path, authorities, chain, key })
    }

    /// Returns the authorities that have not expired at `now`. This filter is needed because rustls
    /// trusts an authority regardless of its dates.
    pub fn unexpired_authorities(&self, now: Time) -> impl Iterator<Item = &Certificate> {
        self.authorities.iter().filter(move |it| it.validity(now) != Validity::Expired)
    }

    /// Returns the authority that issued the chain. If there are several, returns the one that
    /// expires last.
    fn issuer(&self) -> Option<&Certificate> {
        let has_issued = |authority: &&Certificate| {
            self.chain.iter().any(|certificate| certificate.names_as_issuer(authority))
        };
        self.authorities.iter().filter(has_issued).max_by_key(|authority| authority.end())
    }

    /// Returns whether the location trusts its own issuer. A location that trusts only the issuers
    /// of its peers cannot verify its own certificate.
    pub fn trusts_own_issuer(&self) -> bool {
        self.issuer().is_some()
    }

    /// Returns the two certificates whose expiry matters: the one in the chain that expires first,
    /// and its authority.
    pub fn dependencies(&self) -> [Dependency<'_>; 2] {
        // A chain may end with an old copy of the authority, which TLS ignores.
        let intermediates = self.chain.iter().skip(1).filter(|it| !it.names_as_issuer(it));
        let own = self.chain.iter().take(1).chain(intermediates).min_by_key(|it| it.end());
        let authority = self.issuer().or(self.authorities.iter().max_by_key(|it| it.end()));
        let own = own.expect("a file has a certificate");
        let authority = authority.expect("a file has a certificate");
        [
            Dependency { label: "location", path: &self.certificate_path, certificate: own },
            Dependency { label: "authority", path: &self.authority_path, certificate: authority },
        ]
    }

    /// Checks that neither the location's chain nor its authority has expired at `now`.
    pub fn check_dates(&self, now: Time) -> Result<(), ConfigError> {
        match self.dependencies().into_iter().find(|dependency| dependency.is_expired(now)) {
            Some(Dependency { path, certificate, .. }) => {
                Err(unusable_file_error(path, format_args!("it expired at {}", certificate.end())))
            }
            None => Ok(()),
        }
    }

    /// Checks that a peer with the same authorities would accept the chain, at both ends of a
    /// connection.
    pub fn verify_own_chain(&self, now: Time) -> Result<(), ConfigError> {
        let roots = self.build_root_store(now)?;
        let chain = self.chain_der();
        let (own, rest) = chain.split_first().expect("a file has a certificate");
        let now = UnixTime::since_unix_epoch(std::time::Duration::from_secs(now.0));
        let servers =
            WebPkiServerVerifier::builder_with_provider(Arc::clone(&roots), crypto_provider());
        let servers =
            servers.build().map_err(|error| unusable_file_error(&self.authority_path, error))?;
        let clients = self.client_verifier(roots)?;
        let verified = servers.verify_server_cert(own, rest, &server_name(self.at), &[], now);
        let verified = verified.and_then(|_| clients.verify_client_cert(own, rest, now));
        verified.map(drop).map_err(|error| {
            let authority = self.authority_path.display();
            let problem =
                format_args!("a peer that trusts `{authority}` would refuse it ({error})");
            unusable_file_error(&self.certificate_path, problem)
        })
    }

    /// Builds a TLS connector and acceptor that trust the authorities that are valid at `now`.
    pub fn build_endpoints(&self, now: Time) -> Result<Endpoints, ConfigError> {
        let roots = self.build_root_store(now)?;
        let versions: &[&'static SupportedProtocolVersion] = &[&TLS13];
        let client = ClientConfig::builder_with_provider(crypto_provider())
            .with_protocol_versions(versions)
            .and_then(|builder| {
                let builder = builder.with_root_certificates(Arc::clone(&roots));
                builder.with_client_auth_cert(self.chain_der(), self.key.clone_key())
            });
        let mut client = client.map_err(|error| unusable_file_error(&self.key_path, error))?;
        client.resumption = Resumption::disabled();
        let verifier = self.client_verifier(roots)?;
        let server = ServerConfig::builder_with_provider(crypto_provider())
            .with_protocol_versions(versions)
            .and_then(|builder| {
                let builder = builder.with_client_cert_verifier(verifier);
                builder.with_single_cert(self.chain_der(), self.key.clone_key())
            });
        let mut server = server.map_err(|error| unusable_file_error(&self.key_path, error))?;
        // Unread session tickets would make the system reset the connection when it is closed.
        server.send_tls13_tickets = 0;
        Ok(Endpoints { connector: Arc::new(client).into(), acceptor: Arc::new(server).into() })
    }

    fn chain_der(&self) -> Vec<CertificateDer<'static>> {
        self.chain.iter().map(|certificate| certificate.der.clone()).collect()
    }

    /// Returns a root store with the authorities that have not expired, and fails if there are
    /// none.
    fn build_root_store(&self, now: Time) -> Result<Arc<RootCertStore>, ConfigError> {
        let mut roots = RootCertStore::empty();
        for authority in self.unexpired_authorities(now) {
            let added = roots.add(authority.der.clone());
            added.map_err(|error| unusable_file_error(&self.authority_path, error))?;
        }
        match self.authorities.iter().map(Certificate::end).max() {
            Some(end) if roots.is_empty() => {
                Err(unusable_file_error(&self.authority_path, format_args!("it expired at {end}")))
            }
            _ => Ok(Arc::new(roots)),
        }
    }

    fn client_verifier(
        &self,
        roots: Arc<RootCertStore>,
    ) -> Result<Arc<dyn ClientCertVerifier>, ConfigError> {
        let verifier = WebPkiClientVerifier::builder_with_provider(roots, crypto_provider());
        verifier.build().map_err(|error| unusable_file_error(&self.authority_path, error))
    }
}
