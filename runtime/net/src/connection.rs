//! Connections between two nodes: plain, or over mutual TLS.
//!
//! Two nodes of one program use no socket: the bytes stay in memory, and need no authentication.

use std::fmt;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf, duplex};
use tokio::sync::mpsc;

/// The error text for a peer that has ended a connection.
pub(crate) const GONE: &str = "the peer closed it";

/// The capacity of an in-memory connection in bytes, for each direction.
const LOCAL_BYTES: usize = 1 << 16;

/// The capacity of a TLS record in bytes.
const RECORD_BYTES: usize = 1 << 14;

/// Opens connections in memory to a node of the same program.
#[derive(Clone, Debug)]
pub(crate) struct LocalDialer(mpsc::UnboundedSender<Connection>);

impl LocalDialer {
    /// Creates a dialer, and the receiver of its connections.
    pub fn new() -> (Self, mpsc::UnboundedReceiver<Connection>) {
        let (local_dialer, dialled) = mpsc::unbounded_channel();
        (Self(local_dialer), dialled)
    }

    /// Opens a new in-memory connection to the node.
    ///
    /// # Errors
    /// If the node has stopped listening.
    pub fn dial(&self) -> io::Result<Connection> {
        let (local, far) = duplex(LOCAL_BYTES);
        let dialled = self.0.send(Connection::plain(far));
        dialled.map_err(|_| io::ErrorKind::ConnectionRefused)?;
        Ok(Connection::plain(local))
    }
}

/// A bidirectional byte stream.
pub trait Stream: AsyncRead + AsyncWrite + fmt::Debug + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + fmt::Debug + Send + Unpin> Stream for T {}

/// A connection, secured or not. If a write fails, none of its bytes reaches the peer.
#[derive(Debug)]
pub(crate) struct Connection {
    stream: Box<dyn Stream>,
    is_tls: bool,
}

impl Connection {
    /// Wraps a socket or an in-memory `stream` without TLS.
    pub fn plain(
        stream: impl AsyncRead + AsyncWrite + fmt::Debug + Send + Unpin + 'static,
    ) -> Self {
        Self { stream: Box::new(stream), is_tls: false }
    }

    /// Wraps a TLS `stream`.
    #[cfg(feature = "tls")]
    pub fn over_tls(
        stream: impl AsyncRead + AsyncWrite + fmt::Debug + Send + Unpin + 'static,
    ) -> Self {
        Self { stream: Box::new(stream), is_tls: true }
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let read = Pin::new(&mut self.stream).poll_read(context, buffer);
        // TLS reports a closed connection in several ways.
        read.map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => io::Error::new(error.kind(), GONE),
            _ => error,
        })
    }
}

impl AsyncWrite for Connection {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        if !self.is_tls {
            return Pin::new(&mut self.stream).poll_write(context, bytes);
        }
        // TLS may send some records of a write and then fail, without saying how many. So each
        // write is one record, which the peer can read only if it is complete. Only an empty buffer
        // is certain to take the record in one piece.
        ready!(Pin::new(&mut self.stream).poll_flush(context))?;
        Pin::new(&mut self.stream).poll_write(context, bytes.get(..RECORD_BYTES).unwrap_or(bytes))
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }

    /// Writes several buffers at once, as the TLS library does to the underlying connection. On a
    /// TLS connection, only the first non-empty buffer is written.
    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffers: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        if self.is_tls {
            let first = buffers.iter().find(|buffer| !buffer.is_empty());
            return self.poll_write(context, first.map_or(&[], |buffer| buffer));
        }
        Pin::new(&mut self.stream).poll_write_vectored(context, buffers)
    }

    fn is_write_vectored(&self) -> bool {
        !self.is_tls && self.stream.is_write_vectored()
    }
}
