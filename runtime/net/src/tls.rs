//! Mutual TLS: certificates prove the locations of both ends.
//!
//! Certificates contain locations as DNS names, so that the standard rules for comparing names
//! apply, and any tool can make them: see [`dns_name`]. Only TLS 1.3 is supported, without session
//! resumption: connections are long, and new ones must not accept an expired certificate or one of
//! a replaced authority.

use std::path::Path;
use std::sync::Arc;

use evc_runtime::Loc;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::time::timeout;
use tokio_rustls::rustls::client::{Resumption, verify_server_name};
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use tokio_rustls::rustls::version::TLS13;
use tokio_rustls::rustls::{
    ClientConfig, Error, RootCertStore, ServerConfig, SupportedProtocolVersion,
};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::config::{ConfigError, Tls, dns_name, file_name};
use crate::connection::Connection;
use crate::files;
use crate::handshake::{HANDSHAKE_TIME_MAX, HandshakeError, Proof, linger};

/// The first byte of a TLS connection: a record of the handshake.
pub(crate) const FIRST_BYTE: u8 = 0x16;

/// The cryptography provider, which needs only a C compiler to build. It is marked as deprecated
/// because its key exchange is not safe from quantum computers.
#[allow(deprecated)]
fn provider() -> CryptoProvider {
    ring::default_provider()
}

fn server_name(loc: Loc) -> ServerName<'static> {
    let name = ServerName::try_from(dns_name(loc));
    name.unwrap_or_else(|error| panic!("`{loc}` has no DNS name, though each has: {error}"))
}

/// The certificate of a location, and the authority that it trusts.
pub(crate) struct Identity {
    connector: TlsConnector,
    acceptor: TlsAcceptor,
}

impl Identity {
    /// Reads the certificate and the key of the location `at`, and the authority's certificate.
    pub fn load(files: &Tls, at: Loc) -> Result<Self, ConfigError> {
        let unusable = |path: &Path, problem: &dyn std::fmt::Display| ConfigError::Certificate {
            path: path.display().to_string(),
            problem: problem.to_string(),
        };
        let name = file_name(at);
        let certificate = files.certificate_of(&name);
        let key = files.key_of(&name);
        let mut roots = RootCertStore::empty();
        for root in certificates(&files.authority)? {
            roots.add(root).map_err(|error| unusable(&files.authority, &error))?;
        }
        let chain = certificates(&certificate)?;
        is_for(chain.first(), at).map_err(|error| unusable(&certificate, &error))?;
        let pem = files::pem(&key).map_err(|error| unusable(&key, &error))?;
        let secret = PrivateKeyDer::from_pem_slice(&pem).map_err(|error| unusable(&key, &error))?;

        let provider = Arc::new(provider());
        let versions: &[&'static SupportedProtocolVersion] = &[&TLS13];
        let roots = Arc::new(roots);
        let client = ClientConfig::builder_with_provider(Arc::clone(&provider))
            .with_protocol_versions(versions)
            .and_then(|builder| {
                let builder = builder.with_root_certificates(Arc::clone(&roots));
                builder.with_client_auth_cert(chain.clone(), secret.clone_key())
            });
        let mut client = client.map_err(|error| unusable(&key, &error))?;
        client.resumption = Resumption::disabled();
        let verifier = WebPkiClientVerifier::builder_with_provider(roots, Arc::clone(&provider));
        let verifier = verifier.build().map_err(|error| unusable(&files.authority, &error))?;
        let server = ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(versions)
            .and_then(|builder| {
                builder.with_client_cert_verifier(verifier).with_single_cert(chain, secret)
            });
        let mut server = server.map_err(|error| unusable(&key, &error))?;
        // Unread session tickets would make the system reset the connection when it is closed.
        server.send_tls13_tickets = 0;
        Ok(Self { connector: Arc::new(client).into(), acceptor: Arc::new(server).into() })
    }

    /// Secures a connection to `to`, whose certificate must contain `to`.
    pub async fn dial(&self, stream: Connection, to: Loc) -> Result<Connection, HandshakeError> {
        let connected = self.connector.connect(server_name(to), stream);
        let secured = timeout(HANDSHAKE_TIME_MAX, connected).await;
        let secured = secured.map_err(|_| HandshakeError::TimedOut)??;
        Ok(Connection::over_tls(secured))
    }

    /// Secures a connection from a peer with a certificate, and finds out which of the locations
    /// `known` it contains. A connection without TLS is left unchanged, so that the handshake can
    /// send a refusal.
    pub async fn accept(
        &self,
        stream: Connection,
        known: &[Loc],
    ) -> Result<(Connection, Proof), HandshakeError> {
        let secure = async {
            // Lets the node see the first byte before TLS reads it. All later bytes bypass the
            // buffer.
            let mut stream = BufReader::with_capacity(1, stream);
            if stream.fill_buf().await? != [FIRST_BYTE] {
                return Ok((Connection::over(stream), Proof::Missing));
            }
            let accepted = self.acceptor.accept(stream).into_fallible().await;
            let secured = match accepted {
                Ok(secured) => secured,
                Err((error, mut stream)) => {
                    // The peer is being sent the reason, and has to read it.
                    linger(&mut stream).await;
                    return Err(error.into());
                }
            };
            let shown = secured.get_ref().1.peer_certificates().and_then(<[_]>::first);
            let owned = known.iter().filter(|loc| is_for(shown, **loc).is_ok());
            let proof = Proof::Of(owned.copied().collect());
            Ok((Connection::over_tls(secured), proof))
        };
        timeout(HANDSHAKE_TIME_MAX, secure).await.unwrap_or(Err(HandshakeError::TimedOut))
    }
}

/// The certificates of a file, at least one.
fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, ConfigError> {
    let found = |pem: Vec<u8>| CertificateDer::pem_slice_iter(&pem).collect::<Result<Vec<_>, _>>();
    let problem = match files::pem(path).map(found) {
        Ok(Ok(found)) if !found.is_empty() => return Ok(found),
        Ok(Ok(_)) => "there is no certificate in it".to_owned(),
        Ok(Err(error)) => error.to_string(),
        Err(error) => error.to_string(),
    };
    Err(ConfigError::Certificate { path: path.display().to_string(), problem })
}

/// Whether the certificate in a file is for a location.
pub fn certifies(path: &Path, loc: Loc) -> bool {
    certificates(path).is_ok_and(|found| is_for(found.first(), loc).is_ok())
}

/// Whether a certificate is for a location.
fn is_for(certificate: Option<&CertificateDer<'_>>, loc: Loc) -> Result<(), Error> {
    let certificate = certificate.ok_or(Error::NoCertificatesPresented)?;
    verify_server_name(&ParsedCertificate::try_from(certificate)?, &server_name(loc))
}
