//! A member of the replicated log, as connections use it.
//!
//! Requests that only read are answered from the member's own [`table`], after the log has
//! confirmed that this is up to date. All others become a [`Script`], which the [`machine`] of each
//! member performs.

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
use self::time::{REPORTS_VERSION, Report};
use crate::order::{Failure, Replies};
use crate::resp::Version;

/// The interval between the reports of a member. No count has to wait if a report is committed
/// within half of the [lead](time::LEAD).
const REPORT_INTERVAL: Duration = Duration::from_millis(200);

/// A member with the settings of its server. Clones share it.
#[derive(Clone)]
pub struct Member<L = Log<Machine>> {
    log: L,
    clock: Clock,
    quota_bytes: u64,
    /// The file for backups, locked while one is written.
    backup: Arc<Mutex<Box<Path>>>,
}

impl From<CallError> for Failure {
    fn from(error: CallError) -> Self {
        match error {
            CallError::Busy | CallError::Behind => Self::Busy,
            CallError::NotSent => Self::NoQuorum,
            CallError::Removed | CallError::Stopped => Self::NoMember,
            CallError::Unsupported { .. } => Self::NotUpgraded,
            CallError::Invalid(why) => unreachable!("scripts are short and can be decoded: {why}"),
            _ => Self::Timeout,
        }
    }
}

impl<L: ScriptLog> Member<L> {
    /// The member that `log` runs, with the clock of its machine.
    pub fn new(log: L, clock: Clock, quota_bytes: u64, backup: PathBuf) -> Self {
        let backup = Arc::new(Mutex::new(backup.into()));
        Self { log, clock, quota_bytes, backup }
    }

    /// Performs requests together; nothing if a watched key has changed.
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
        let mut script = Script { quota, is_resp3, watches, requests, ..Script::default() };
        if script.only_reads() {
            return Ok(self.log.read(move |machine| machine.read(&script)).await?);
        }
        if self.clock.count().is_none() && script.has_lifetime() {
            if self.needs_timestamps().await? {
                script.time = timestamps::for_lifetime(&self.clock);
            } else {
                self.report().await.map_err(|error| match error {
                    // Only the report was sent, and not the script that waits for it.
                    CallError::Unknown => CallError::NotSent,
                    error => error,
                })?;
            }
        }
        Ok(self.log.propose(script).await?)
    }

    /// Whether an earlier version has written to the table, and a member may still run it.
    async fn needs_timestamps(&self) -> Result<bool, CallError> {
        Ok(self.clock.count().is_none()
            && self.log.read(Machine::has_timestamps).await?
            && self.log.status().command_version < REPORTS_VERSION)
    }

    /// Reports the count of this member. A table's first report only makes the members count.
    async fn report(&self) -> Result<(), CallError> {
        let status = self.log.status();
        let voters = status.members.into_iter().filter(|member| member.votes);
        let voters = voters.map(|member| member.name).collect();
        let report = Report { member: status.name, count: self.clock.count().unwrap_or(0), voters };
        self.log.propose(Script { report: Some(report), ..Script::default() }).await.map(drop)
    }

    /// Proposes a script that advances the time, and removes keys that have expired.
    async fn tick(&self) -> Result<(), CallError> {
        if !self.needs_timestamps().await? {
            return self.report().await;
        }
        let script = Script { time: self.clock.timestamp(), ..Script::default() };
        self.log.propose(script).await.map(drop)
    }

    /// Advances the time whenever a key has a lifetime. It never returns.
    pub async fn keep_time(self) {
        let mut ticks = interval(REPORT_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            if self.clock.has_expiries()
                && let Err(error) = self.tick().await
            {
                debug!("lifetimes wait for the next report: {error}");
            }
        }
    }

    /// Watches keys from now on.
    ///
    /// # Errors
    /// If the log gives no result.
    pub async fn watch(&self, keys: &[&[u8]]) -> Result<Vec<Watch>, Failure> {
        let since = self.log.read(Machine::index).await?;
        Ok(keys.iter().map(|key| Watch { key: key.to_vec(), since }).collect())
    }
}
