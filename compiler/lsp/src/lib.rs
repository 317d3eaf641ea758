//! Language server for evml.
//!
//! An editor sends its open documents. The server answers with the same diagnostics as `evc check`,
//! and with information about positions: what a name refers to, where it is used, and what can be
//! written there. All answers are derived from the compiler's trees.
//!
//! Reading order: `server` handles messages, for `serve` or `embedded`. `documents` stores
//! documents and analyses, `closer` computes slow diagnostics, and `answers` lists all requests.
//! Each request calls one module: `hover`, `complete`, `signature`, `rename`, `outline`, `colours`,
//! `hints`, `shape`, `layout` or `fixes`. These work on bytes and trees, and do not depend on the
//! protocol; they use `names` and `source` to search trees. `storage` and `disk` access files,
//! `address` identifies documents by URI, `lines` converts positions, `client` contains the
//! editor's capabilities, and `convert` converts diagnostics to the protocol.

mod address;
mod answers;
mod client;
mod closer;
mod colours;
mod complete;
mod convert;
mod disk;
mod documents;
mod embedded;
mod fields;
mod fixes;
mod hints;
mod hover;
mod layout;
mod lines;
mod names;
mod outline;
mod rename;
mod serve;
mod server;
mod shape;
mod signature;
mod source;
mod storage;

#[cfg(test)]
mod tests;

pub use disk::cache_folder;
pub use embedded::Embedded;
use lsp_server::Connection;
pub use storage::{Entry, Stamp, Storage};

/// Why the server ended without being asked to.
#[derive(Debug, thiserror::Error)]
pub enum LspError {
    /// Standard input or output failed, or a message violated the protocol.
    #[error("the connection to the editor failed: {0}")]
    Transport(#[from] std::io::Error),
    /// The editor disconnected without `shutdown` and `exit`.
    #[error("the editor closed the connection without `shutdown`")]
    Closed,
    /// The editor sent `exit` without `shutdown`.
    #[error("the editor sent `exit` without `shutdown`")]
    ExitWithoutShutdown,
}

impl LspError {
    /// Returns the exit status: 1 for `exit` without `shutdown`, as the protocol prescribes, and 2
    /// if the connection fails.
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::ExitWithoutShutdown => 1,
            Self::Transport(_) | Self::Closed => 2,
        }
    }
}

/// Serves an editor over standard input and output until it sends `exit`. Blocks.
///
/// # Errors
/// If the connection fails, or ends without the messages that the protocol prescribes.
pub fn serve_stdio() -> Result<(), LspError> {
    let (connection, threads) = Connection::stdio();
    let served = serve::serve(&connection);
    // The writer thread ends when its channel is closed.
    drop(connection);
    // If both the I/O thread and `serve` fail, the thread's error is the cause, so it has priority.
    threads.join()?;
    served
}
