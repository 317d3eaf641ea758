//! Unix sockets, between programs of one machine.
//!
//! Such a socket is a file. A program that is killed leaves the file behind, and the next program
//! replaces it.

use std::io::{self, ErrorKind};
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::Path;

use tokio::net::{UnixListener, UnixStream};
use tracing::warn;

/// Accepts connections at a path, and removes the file in the end.
#[derive(Debug)]
pub struct Acceptor {
    listener: UnixListener,
    path: Box<str>,
    /// The file, which others may have replaced.
    file: File,
}

/// Identifies a file while it exists: its device and its number there.
type File = (u64, u64);

impl Acceptor {
    /// Creates the socket at a path, which must be free or a socket without a listener.
    pub async fn bind(path: &str) -> io::Result<Self> {
        let listener = match UnixListener::bind(path) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {
                make_room(path, error).await?;
                UnixListener::bind(path)?
            }
            bound => bound?,
        };
        Ok(Self { listener, path: path.into(), file: identify(path)? })
    }

    /// The next connection.
    pub async fn accept(&self) -> io::Result<UnixStream> {
        self.listener.accept().await.map(|(stream, _)| stream)
    }

    /// The path of the socket.
    pub fn path(&self) -> &str {
        &self.path
    }
}

/// Removes a socket that a program has left behind. Returns `in_use` if a program still listens
/// there.
async fn make_room(path: &str, in_use: io::Error) -> io::Result<()> {
    if !std::fs::symlink_metadata(path)?.file_type().is_socket() {
        let why = "the path exists and is not a socket";
        return Err(io::Error::new(ErrorKind::AlreadyExists, why));
    }
    match UnixStream::connect(path).await {
        Err(error) if error.kind() == ErrorKind::ConnectionRefused => std::fs::remove_file(path),
        _ => Err(in_use),
    }
}

fn identify(path: impl AsRef<Path>) -> io::Result<File> {
    let data = std::fs::symlink_metadata(path)?;
    Ok((data.dev(), data.ino()))
}

impl Drop for Acceptor {
    fn drop(&mut self) {
        let is_own = identify(&*self.path).is_ok_and(|file| file == self.file);
        if is_own && let Err(error) = std::fs::remove_file(&*self.path) {
            warn!("cannot remove the socket `{}`: {error}", self.path);
        }
    }
}
