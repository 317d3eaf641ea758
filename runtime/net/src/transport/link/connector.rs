//! The connections of one link: when it connects, how it retries, and how long it lives.

use std::io;
use std::sync::Arc;

use evc_runtime::Loc;
use evc_runtime::upgrade::Table;
use tokio::time::sleep;

use super::status::{LinkStatus, State};
use super::{BACK_OFF, FLUSH_TIME_MAX, PEER_TIMEOUT, Route, dial};
use crate::connection::Connection;
use crate::handshake::Negotiated;
use crate::latch::Latch;
use crate::queue::Loss;
use crate::report::observe::{DialError, Reporter};
use crate::stop::Stopping;
use crate::versions::Purpose;
use crate::versions::translator::Translator;

/// Opens the connections of a link, and reports how they fare.
pub(super) struct Connector {
    pub route: Route,
    pub reporter: Reporter,
    pub stopping: Stopping,
    pub status: Arc<LinkStatus>,
    /// Why the last connection attempt failed; `None` if it succeeded.
    failing: Option<&'static str>,
}

/// How a connection ended.
pub(super) enum End {
    /// Everything is sent, and the link has ended.
    Done,
    Cut(io::Error),
}

impl Connector {
    pub fn new(route: Route, reporter: Reporter, stopping: Stopping) -> Self {
        Self { route, reporter, stopping, status: Arc::new(LinkStatus::new()), failing: None }
    }

    pub fn destination(&self) -> Loc {
        self.route.hello.to
    }

    /// Returns a latch that fires when the node is excluded, after which it must send nothing.
    pub fn exclusion(&self) -> Latch {
        let admission = self.route.admission.clone();
        Latch::new(async move {
            match &admission {
                Some(admission) => admission.wait_until_excluded().await,
                None => std::future::pending().await,
            }
        })
    }

    /// Returns a latch that fires `FLUSH_TIME_MAX` after a stop or the peer's retirement.
    pub fn deadline(&self) -> Latch {
        let mut stopping = self.stopping.clone();
        let directory = self.route.link_context.versions.directory.clone();
        let to = self.destination();
        let retirement = async move {
            match &directory {
                Some(directory) => directory.wait_until_retired(to).await,
                None => std::future::pending().await,
            }
        };
        Latch::new(async move {
            tokio::select! {
                () = stopping.wait() => {}
                () = retirement => {}
            }
            sleep(FLUSH_TIME_MAX).await;
        })
    }

    /// Waits for the node's admission; `false` if the node is excluded or stopped first.
    pub async fn wait_until_admitted(&mut self) -> bool {
        let Some(admission) = &self.route.admission else { return true };
        admission.wait_until_admitted(&mut self.stopping).await
    }

    /// Waits until there is a reason to connect. `messages` completes with `true` when there is
    /// something to send, and with `false` when the link has ended, which this then returns.
    pub async fn wait_until_needed(&mut self, messages: impl Future<Output = bool>) -> bool {
        if std::mem::take(&mut self.route.at_once) {
            return true;
        }
        let was_cut = self.failing.is_some();
        tokio::select! {
            biased;
            more = messages => more,
            () = self.status.wait_until_wanted() => true,
            () = sleep(BACK_OFF.1), if was_cut && self.route.stays_connected => true,
        }
    }

    /// Records and reports a failed connection attempt or a cut connection.
    pub fn record_failure(&mut self, error: &DialError) {
        let last = self.failing.replace(error.cause());
        self.reporter.report_unreachable(
            self.destination(),
            &self.route.address.current(),
            error,
            last != self.failing,
        );
    }

    /// Connects to the peer, retrying with back-off. `prepare` updates the route before each
    /// attempt. Gives up at the first failure after the node has stopped.
    pub async fn connect_with_retry(
        &mut self,
        prepare: impl Fn(&mut Route),
    ) -> Option<(Connection, Negotiated)> {
        let (mut pause, pause_max) = BACK_OFF;
        loop {
            let last = self.stopping.is_set();
            self.route.address.forget_changes();
            prepare(&mut self.route);
            match dial(&self.route, Purpose::Messages).await {
                Ok((connection, negotiated)) => {
                    self.reporter.report_connected(
                        self.destination(),
                        &self.route.address.current(),
                        self.failing.is_some(),
                    );
                    self.failing = None;
                    self.status.set(State::Connected(Arc::clone(&negotiated.table)));
                    return Some((connection, negotiated));
                }
                Err(error) => self.record_failure(&error),
            }
            self.status.set(State::Failing);
            if last {
                return None;
            }
            tokio::select! {
                () = sleep(pause) => pause = pause_max.min(pause * 2),
                () = self.stopping.wait() => {}
                () = self.route.address.changed() => pause = BACK_OFF.0,
            }
        }
    }

    /// Checks that the node may still send to a peer of the version that was `negotiated`.
    pub fn check_version(&self, negotiated: &Negotiated) -> io::Result<()> {
        let versions = &self.route.link_context.versions;
        let checked = versions.check_peer_version(self.destination(), negotiated.version_info);
        checked.map_err(io::Error::other)
    }

    /// Re-encodes `frames` from the message table `from` for the peer's table `to`. Returns `None`
    /// if the tables are the same.
    pub fn translate(&self, frames: &[u8], from: &Arc<Table>, to: &Table) -> Option<Vec<u8>> {
        let peer = self.destination();
        let signer = self.route.link_context.signer.as_deref();
        let codecs = &self.route.link_context.versions.table.codecs;
        let translator = Translator::new(from, to, codecs, peer, signer)?;
        let has_gaps = self.route.admission.is_some();
        let mut report = |loss| self.reporter.report_loss(peer, &loss);
        Some(translator.translate(frames, has_gaps, &mut report))
    }

    /// Waits for the write `written`, and fails if the peer reads nothing for too long. There is no
    /// time limit for a node of this program, because it cannot fail alone.
    pub async fn with_write_timeout<T>(
        &self,
        written: impl Future<Output = io::Result<T>>,
    ) -> io::Result<T> {
        if self.route.local_dialer.is_some() {
            return written.await;
        }
        tokio::select! {
            biased;
            written = written => written,
            // In a block, so that only a write that has to wait reads the clock.
            () = async { sleep(PEER_TIMEOUT).await } => {
                let why = format!("the peer has read nothing for {} s", PEER_TIMEOUT.as_secs());
                Err(io::Error::new(io::ErrorKind::TimedOut, why))
            }
        }
    }

    /// Reports that the link has ended with `left` messages that it has not sent.
    pub fn report_unsent(&self, left: usize) {
        let directory = self.route.link_context.versions.directory.as_ref();
        if directory.is_some_and(|directory| directory.is_retired(self.destination())) {
            for _ in 0..left {
                self.reporter.report_loss(self.destination(), &Loss::NoPlace);
            }
        } else {
            self.reporter.report_unsent_at_stop(self.destination(), left);
        }
    }
}
