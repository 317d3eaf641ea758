//! A member of the replicated log, as connections use it.
//!
//! Requests that only read are answered from the member's own [`table`], after the log has
//! confirmed that this is up to date. All others become a [`Script`], which the [`machine`] of each
//! member performs.

pub mod admin;
pub mod command;
pub mod machine;
mod pattern;
pub mod table;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use evc_log::{CallError, Log};
use tokio::sync::Mutex;

use self::machine::{Machine, Script, Watch};
use crate::order::{Failure, Replies};
use crate::resp::Version;

/// A member with the settings of its server. Clones share it.
#[derive(Clone)]
pub struct Member {
    log: Log<Machine>,
    quota_bytes: u64,
    /// The file for backups, locked while one is written.
    backup: Arc<Mutex<Box<Path>>>,
}

/// The time of this server, in milliseconds since 1970.
#[expect(clippy::disallowed_methods, reason = "scripts carry the time of their proposer")]
fn now() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.map_or(0, |since| u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}

impl From<CallError> for Failure {
    fn from(error: CallError) -> Self {
        match error {
            CallError::Busy => Self::Busy,
            CallError::NotSent => Self::NoQuorum,
            CallError::Removed | CallError::Stopped => Self::NoMember,
            CallError::Invalid(why) => unreachable!("scripts are short and can be decoded: {why}"),
            _ => Self::Timeout,
        }
    }
}

impl Member {
    /// The member that `log` runs.
    pub fn new(log: Log<Machine>, quota_bytes: u64, backup: PathBuf) -> Self {
        Self { log, quota_bytes, backup: Arc::new(Mutex::new(backup.into())) }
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
        let mut script =
            Script { time: now(), quota: self.quota_bytes, is_resp3, watches, requests };
        if script.only_reads() {
            match self.log.read(move |machine| machine.read(script)).await? {
                Ok(replies) => return Ok(replies),
                Err(unanswered) => script = unanswered,
            }
        }
        Ok(self.log.propose(script).await?)
    }

    /// Watches keys from now on.
    ///
    /// # Errors
    /// If the log gives no result.
    pub async fn watch(&self, keys: &[&[u8]]) -> Result<Vec<Watch>, Failure> {
        let since = self.log.read(Machine::index).await?;
        Ok(keys.iter().map(|key| Watch { key: key.to_vec(), since }).collect())
    }

    /// Removes the keys that have expired, if this member leads.
    pub async fn sweep(&self) {
        while self.log.status().is_leader()
            && self.log.read(|machine| machine.has_expired_keys(now())).await == Ok(true)
        {
            let script = Script { time: now(), ..Script::default() };
            if self.log.propose(script).await.is_err() {
                return;
            }
        }
    }
}
