//! Unix sockets, between programs of one machine.
//!
//! Such a socket is a file. A program that is killed leaves the file behind, and the next program
//! replaces it.

use std::fs::Permissions;
use std::io::{self, ErrorKind};
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt};
use std::path::Path;

use tokio::net::{UnixListener, UnixSocket, UnixStream};
use tracing::warn;

use super::tcp::BACKLOG;

/// A listener on a Unix socket, which removes the socket file when it is dropped.
#[derive(Debug)]
pub struct Acceptor {
    listener: UnixListener,
    path: Box<str>,
    /// The identity of the socket file, which another program may have replaced since.
    file: File,
}

/// The device and inode number, which identify a file while it exists.
type File = (u64, u64);

impl Acceptor {
    /// Creates the socket at a path, which must be free or a socket without a listener. If it
    /// `is_private`, only its owner can connect.
    pub async fn bind(path: &str, is_private: bool) -> io::Result<Self> {
        let socket = UnixSocket::new_stream()?;
        match socket.bind(path) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {
                remove_stale_socket(path, error).await?;
                socket.bind(path)?;
            }
            bound => bound?,
        }
        if is_private {
            // Nobody can connect before the socket listens.
            std::fs::set_permissions(path, Permissions::from_mode(0o600))?;
        }
        let listener = socket.listen(BACKLOG)?;
        Ok(Self { listener, path: path.into(), file: file_identity(path)? })
    }

    /// Waits for the next connection.
    pub async fn accept(&self) -> io::Result<UnixStream> {
        self.listener.accept().await.map(|(stream, _)| stream)
    }

    /// The path of the socket.
    pub fn path(&self) -> &str {
        &self.path
    }
}

/// Removes the socket at `path` that an earlier program has left behind. Returns the error `in_use`
/// if a program still listens there.
async fn remove_stale_socket(path: &str, in_use: io::Error) -> io::Result<()> {
    if !std::fs::symlink_metadata(path)?.file_type().is_socket() {
        let why = "the path exists and is not a socket";
        return Err(io::Error::new(ErrorKind::AlreadyExists, why));
    }
    match UnixStream::connect(path).await {
        Err(error) if error.kind() == ErrorKind::ConnectionRefused => std::fs::remove_file(path),
        _ => Err(in_use),
    }
}

fn file_identity(path: impl AsRef<Path>) -> io::Result<File> {
    let data = std::fs::symlink_metadata(path)?;
    Ok((data.dev(), data.ino()))
}

impl Drop for Acceptor {
    fn drop(&mut self) {
        let is_own = file_identity(&*self.path).is_ok_and(|file| file == self.file);
        if is_own && let Err(error) = std::fs::remove_file(&*self.path) {
            warn!("cannot remove the socket `{}`: {error}", self.path);
        }
    }
}
