//! Writes the acknowledgements for the messages of a reliable link.
//!
//! An acknowledgement only frees memory at the sender, so it can wait. One then covers all messages
//! of its interval, and a busy link needs hardly more system calls than a lossy one.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::io::{AsyncWrite, AsyncWriteExt};
use tokio::sync::Notify;
use tokio::time::sleep;
use tracing::debug;

use crate::receipts::{Acknowledgement, Receipts};

/// The time between a message and its acknowledgement, and between two acknowledgements.
const INTERVAL: Duration = Duration::from_millis(20);

/// Acknowledges the messages of the `run` of `from` on `writer`. `has_read` is notified whenever
/// the listener has read some. Never completes, because the listener reads on even if nothing can
/// be written.
pub(super) async fn acknowledge(
    mut writer: impl AsyncWrite + Unpin,
    receipts: &Receipts,
    has_read: &Notify,
    from: Loc,
    run: u64,
) -> Infallible {
    let writing = async {
        let mut last = None;
        loop {
            has_read.notified().await;
            loop {
                sleep(INTERVAL).await;
                let Some(Acknowledgement { number, is_complete }) =
                    receipts.acknowledgement(from, run)
                else {
                    break;
                };
                if last.replace(number) != Some(number) {
                    writer.write_u64(number).await?;
                    writer.flush().await?;
                }
                if is_complete {
                    break;
                }
            }
        }
    };
    let Err(error): io::Result<Infallible> = writing.await;
    debug!("cannot acknowledge the messages of {from}: {error}");
    std::future::pending().await
}
