//! A member of the replicated log, with the interface that client connections use.
//!
//! Read-only requests are answered from the member's own [`table`], after the log has confirmed
//! that the table is up to date. All other requests become a [`Script`], which the [`machine`] of
//! each member executes.

pub mod admin;
pub mod clock;
pub mod command;
pub mod log;
pub mod machine;
mod pattern;
pub mod table;
#[cfg(test)]
mod tests;
pub mod time;
pub mod timestamps;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use evc_log::{CallError, Log};
use tokio::sync::Mutex;
use tokio::time::{MissedTickBehavior, interval};
use tracing::debug;

use self::clock::Clock;
use self::log::ScriptLog;
use self::machine::{Machine, Script, Watch};
use self::time::Report;
use crate::order::{Failure, Replies};
use crate::resp::Version;

/// The interval at which a member reports its clock. No clock has to pause if each report is
/// committed within half of the [lead](time::LEAD).
const REPORT_INTERVAL: Duration = Duration::from_millis(200);

/// A member with the settings of its server. Clones share it.
#[derive(Clone)]
pub struct Member<L = Log<Machine>> {
    log: L,
    clock: Clock,
    quota_bytes: u64,
    /// The path of the backup file. It is locked while a backup is written.
    backup: Arc<Mutex<Box<Path>>>,
}

impl From<CallError> for Failure {
    fn from(error: CallError) -> Self {
        match error {
            CallError::Busy | CallError::Behind => Self::Busy,
            CallError::NotSent => Self::NoQuorum,
            CallError::Removed => Self::NoMember,
            CallError::Stopped => Self::Stopping,
            CallError::Unsupported { .. } => Self::NotUpgraded,
            CallError::Invalid(why) => unreachable!("scripts are short and can be decoded: {why}"),
            _ => Self::Timeout,
        }
    }
}

impl<L: ScriptLog> Member<L> {
    /// Creates a member on top of `log`. `clock` must be the clock of the log's state machine.
    pub fn new(log: L, clock: Clock, quota_bytes: u64, backup: PathBuf) -> Self {
        let backup = Arc::new(Mutex::new(backup.into()));
        Self { log, clock, quota_bytes, backup }
    }

    /// Executes `requests` atomically, and returns their replies. Returns `None`, and executes
    /// nothing, if a key in `watches` has changed.
    ///
    /// # Errors
    /// If the log gives no result.
    pub async fn perform(
        &self,
        requests: Vec<u8>,
        watches: Vec<Watch>,
        version: Version,
    ) -> Result<Option<Replies>, Failure> {
        let is_resp3 = version == Version::Three;
        let quota = self.quota_bytes;
        let script = Script { quota, is_resp3, watches, requests, ..Script::default() };
        if script.only_reads() {
            return Ok(self.log.read(move |machine| machine.read(&script)).await?);
        }
        // The table has no clock report yet, so the script that sets a TTL first needs a time base.
        if self.clock.count().is_none() && script.has_lifetime() {
            self.propose_clock_report().await.map_err(|error| match error {
                // Only the report was sent, so the client's script is known to have no effect.
                CallError::Unknown => CallError::NotSent,
                error => error,
            })?;
        }
        Ok(self.log.propose(script).await?)
    }

    /// Proposes a report with this member's clock count, which advances the table's time and
    /// removes expired keys. A table's first report only starts the members' clocks.
    async fn propose_clock_report(&self) -> Result<(), CallError> {
        let status = self.log.status();
        let voters = status.members.into_iter().filter(|member| member.votes);
        let voters = voters.map(|member| member.name).collect();
        let report = Report { member: status.name, count: self.clock.count().unwrap_or(0), voters };
        self.log.propose(Script { report: Some(report), ..Script::default() }).await.map(drop)
    }

    /// Advances the table's time periodically while any key has a TTL. Never returns.
    pub async fn keep_time(self) {
        let mut ticks = interval(REPORT_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            if self.clock.has_expiries()
                && let Err(error) = self.propose_clock_report().await
            {
                debug!("lifetimes wait for the next report: {error}");
            }
        }
    }

    /// Returns a `Watch` for each of `keys`, which detects changes from now on.
    ///
    /// # Errors
    /// If the log gives no result.
    pub async fn watch(&self, keys: &[&[u8]]) -> Result<Vec<Watch>, Failure> {
        let since = self.log.read(Machine::index).await?;
        Ok(keys.iter().map(|key| Watch { key: key.to_vec(), since }).collect())
    }
}
