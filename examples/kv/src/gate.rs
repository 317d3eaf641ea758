//! Access control for clients: a password, and TLS.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};

use evc_net::bulk::Stream;
use evc_net::config::{read_bytes, read_text};
use sha2::{Digest, Sha256};
use subtle::ConstantTimeEq;
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::trouble::Trouble;

/// The paths of the password file and the TLS files for client connections.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The file with the password.
    pub password: Option<PathBuf>,
    /// The server's certificate, followed by any intermediate certificates, in PEM.
    pub certificate: Option<PathBuf>,
    /// The private key of the certificate.
    pub key: Option<PathBuf>,
}

/// The loaded password and TLS settings for client connections. Clones share them.
#[derive(Clone)]
pub struct Gate {
    access: Arc<Access>,
    loaded: Arc<RwLock<Loaded>>,
}

#[derive(Clone)]
struct Loaded {
    /// The digest of the password, so that comparisons do not reveal its length.
    password: Option<[u8; 32]>,
    tls: Option<TlsAcceptor>,
}

fn access_error(path: &Path, problem: impl Display) -> Trouble {
    Trouble::Access { path: path.display().to_string(), problem: problem.to_string() }
}

/// Returns the SHA-256 digest of the first line in the file `path`.
fn read_password_digest(path: &Path) -> Result<[u8; 32], Trouble> {
    let text = read_text(path).map_err(|error| access_error(path, error))?;
    match text.lines().next().filter(|line| !line.is_empty()) {
        Some(line) => Ok(Sha256::digest(line).into()),
        None => Err(access_error(path, "expected a password in its first line")),
    }
}

/// Builds a TLS acceptor from the PEM files `certificate` and `key`. The crypto provider is marked
/// as deprecated because its key exchange is not safe from quantum computers.
#[allow(deprecated)]
fn load_tls_acceptor(certificate: &Path, key: &Path) -> Result<TlsAcceptor, Trouble> {
    let read = |path| read_bytes(path).map_err(|error| access_error(path, error));
    let chain: Result<_, _> = CertificateDer::pem_slice_iter(&read(certificate)?).collect();
    let chain = chain.map_err(|error| access_error(certificate, error))?;
    let secret =
        PrivateKeyDer::from_pem_slice(&read(key)?).map_err(|error| access_error(key, error))?;
    let provider = Arc::new(tokio_rustls::rustls::crypto::ring::default_provider());
    let config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, secret));
    Ok(Arc::new(config.map_err(|error| access_error(certificate, error))?).into())
}

impl Loaded {
    fn read(access: &Access) -> Result<Self, Trouble> {
        let files = access.certificate.as_deref().zip(access.key.as_deref());
        Ok(Self {
            password: access.password.as_deref().map(read_password_digest).transpose()?,
            tls: files.map(|(certificate, key)| load_tls_acceptor(certificate, key)).transpose()?,
        })
    }
}

impl Gate {
    /// Reads the password and the TLS files that `access` names.
    ///
    /// # Errors
    /// If a file cannot be used.
    pub fn new(access: &Access) -> Result<Self, Trouble> {
        Ok(Self {
            access: Arc::new(access.clone()),
            loaded: Arc::new(Loaded::read(access)?.into()),
        })
    }

    /// Reads the password and the TLS files again, for new connections.
    ///
    /// # Errors
    /// If a file cannot be used. The old contents then stay in use.
    pub fn reload(&self) -> Result<(), Trouble> {
        let loaded = Loaded::read(&self.access)?;
        *self.loaded.write().unwrap_or_else(PoisonError::into_inner) = loaded;
        Ok(())
    }

    fn loaded(&self) -> Loaded {
        self.loaded.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Whether clients need a password.
    pub fn requires_password(&self) -> bool {
        self.access.password.is_some()
    }

    /// Checks a user and a password. There is only the user `default`.
    ///
    /// # Errors
    /// The error message for the client, if the credentials are wrong or the server has no
    /// password.
    pub fn check_credentials(&self, user: &[u8], password: &[u8]) -> Result<(), &'static str> {
        let expected = self.loaded().password.ok_or("ERR there are no passwords here")?;
        let is_right = bool::from(Sha256::digest(password).as_slice().ct_eq(&expected));
        if is_right && user == b"default" {
            Ok(())
        } else {
            Err("WRONGPASS invalid username-password pair")
        }
    }

    /// Performs the TLS handshake on `stream` if the server has a certificate, and otherwise
    /// returns it unchanged.
    ///
    /// # Errors
    /// If the handshake fails.
    pub async fn accept_tls_if_enabled(&self, stream: TcpStream) -> io::Result<Box<dyn Stream>> {
        Ok(match self.loaded().tls {
            Some(tls) => Box::new(tls.accept(stream).await?),
            None => Box::new(stream),
        })
    }
}
