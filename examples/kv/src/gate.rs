//! The gate for clients: a password, and TLS.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};

use evc_net::bulk::Stream;
use evc_net::config::read_text;
use sha2::{Digest, Sha256};
use subtle::ConstantTimeEq;
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::trouble::Trouble;

/// The files that protect the server from its clients.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The file with the password.
    pub password: Option<PathBuf>,
    /// The server's certificate, followed by intermediate ones, in PEM.
    pub certificate: Option<PathBuf>,
    /// Its key.
    pub key: Option<PathBuf>,
}

/// The contents of these files. Clones share them.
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

fn unusable(path: &Path, problem: impl Display) -> Trouble {
    Trouble::Access { path: path.display().to_string(), problem: problem.to_string() }
}

fn password(path: &Path) -> Result<[u8; 32], Trouble> {
    let text = read_text(path).map_err(|error| unusable(path, error))?;
    match text.lines().next().filter(|line| !line.is_empty()) {
        Some(line) => Ok(Sha256::digest(line).into()),
        None => Err(unusable(path, "expected a password in its first line")),
    }
}

/// The provider is marked as deprecated because its key exchange is not safe from quantum
/// computers.
#[allow(deprecated)]
fn acceptor(certificate: &Path, key: &Path) -> Result<TlsAcceptor, Trouble> {
    let chain = CertificateDer::pem_file_iter(certificate).and_then(Iterator::collect);
    let chain = chain.map_err(|error| unusable(certificate, error))?;
    let secret = PrivateKeyDer::from_pem_file(key).map_err(|error| unusable(key, error))?;
    let provider = Arc::new(tokio_rustls::rustls::crypto::ring::default_provider());
    let config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, secret));
    Ok(Arc::new(config.map_err(|error| unusable(certificate, error))?).into())
}

impl Loaded {
    fn read(access: &Access) -> Result<Self, Trouble> {
        let files = access.certificate.as_deref().zip(access.key.as_deref());
        Ok(Self {
            password: access.password.as_deref().map(password).transpose()?,
            tls: files.map(|(certificate, key)| acceptor(certificate, key)).transpose()?,
        })
    }
}

impl Gate {
    /// Reads the files.
    ///
    /// # Errors
    /// If one cannot be used.
    pub fn new(access: &Access) -> Result<Self, Trouble> {
        Ok(Self {
            access: Arc::new(access.clone()),
            loaded: Arc::new(Loaded::read(access)?.into()),
        })
    }

    /// Reads the files again, for new connections.
    ///
    /// # Errors
    /// If one cannot be used. The old contents stay then.
    pub fn reload(&self) -> Result<(), Trouble> {
        let loaded = Loaded::read(&self.access)?;
        *self.loaded.write().unwrap_or_else(PoisonError::into_inner) = loaded;
        Ok(())
    }

    fn loaded(&self) -> Loaded {
        self.loaded.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Whether clients need a password.
    pub fn is_locked(&self) -> bool {
        self.access.password.is_some()
    }

    /// Checks a user and a password. There is only the user `default`.
    ///
    /// # Errors
    /// The error for the client.
    pub fn admit(&self, user: &[u8], password: &[u8]) -> Result<(), &'static str> {
        let expected = self.loaded().password.ok_or("ERR there are no passwords here")?;
        let is_right = bool::from(Sha256::digest(password).as_slice().ct_eq(&expected));
        match is_right && user == b"default" {
            true => Ok(()),
            false => Err("WRONGPASS invalid username-password pair"),
        }
    }

    /// Secures the connection of a client, if the server has a certificate.
    ///
    /// # Errors
    /// If the handshake fails.
    pub async fn secure(&self, stream: TcpStream) -> io::Result<Box<dyn Stream>> {
        Ok(match self.loaded().tls {
            Some(tls) => Box::new(tls.accept(stream).await?),
            None => Box::new(stream),
        })
    }
}
