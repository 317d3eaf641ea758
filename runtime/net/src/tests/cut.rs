//! Connections in memory that are cut at a given byte.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncWrite, DuplexStream, WriteHalf, duplex, join, split};

use crate::connection::Connection;

/// Both ends of a connection that buffers `capacity` bytes. The first end can write `bytes` bytes.
pub fn cut_after(bytes: usize, capacity: usize) -> (Connection, Connection) {
    let (local, far) = duplex(capacity);
    let (reader, writer) = split(local);
    (Connection::plain(join(reader, Limited { writer, left: bytes })), Connection::plain(far))
}

/// A writer that fails when no bytes are left.
#[derive(Debug)]
struct Limited {
    writer: WriteHalf<DuplexStream>,
    left: usize,
}

impl AsyncWrite for Limited {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        if self.left == 0 {
            return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
        }
        let bytes = &bytes[..bytes.len().min(self.left)];
        let count = ready!(Pin::new(&mut self.writer).poll_write(context, bytes))?;
        self.left -= count;
        Poll::Ready(Ok(count))
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.writer).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.writer).poll_shutdown(context)
    }
}
