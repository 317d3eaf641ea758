//! A member of the replicated log, as connections use it.
//!
//! Requests that only read are answered from the member's own [`table`], after the log has
//! confirmed that this is up to date. All others become a [`Script`], which the [`machine`] of each
//! member performs.

pub mod admin;
mod clock;
pub mod command;
pub mod machine;
mod pattern;
pub mod table;
#[cfg(test)]
mod tests;
pub mod time;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use evc_log::{CallError, Log};
use tokio::sync::Mutex;
use tokio::time::timeout;

use self::clock::{Inquiry, Round};
use self::machine::{Machine, Script, Watch};
use self::time::Time;
use crate::order::{Failure, Replies};
use crate::resp::Version;

/// How long a member waits for answers after a question about the time.
const PATIENCE: Duration = Duration::from_secs(1);

/// A member with the settings of its server. Clones share it.
#[derive(Clone)]
pub struct Member {
    log: Log<Machine>,
    time: Time,
    patience: Duration,
    quota_bytes: u64,
    /// The file for backups, locked while one is written.
    backup: Arc<Mutex<Box<Path>>>,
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
    /// The member that `log` runs, with the clock of its machine.
    pub fn new(log: Log<Machine>, time: Time, quota_bytes: u64, backup: PathBuf) -> Self {
        let backup = Arc::new(Mutex::new(backup.into()));
        Self { log, time, patience: PATIENCE, quota_bytes, backup }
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
            let is_agreed = self.time.is_agreed();
            script.time = self.time.now();
            match self.log.read(move |machine| machine.read(script, is_agreed)).await? {
                Ok(replies) => return Ok(replies),
                Err(unanswered) => script = unanswered,
            }
        }
        if !self.time.is_agreed() && (self.time.has_expiries() || script.has_lifetime()) {
            self.agree_on_time().await?;
        }
        script.time = self.time.now();
        Ok(self.log.propose(script).await?)
    }

    /// Proposes a script without requests.
    async fn propose_empty(&self, inquiry: Option<Inquiry>) -> Result<(), CallError> {
        let script = Script { time: self.time.now(), inquiry, ..Script::default() };
        self.log.propose(script).await.map(drop)
    }

    /// Asks the members for the time. It asks twice before it does without their answers, because
    /// a change of the leader may have delayed them.
    async fn agree_on_time(&self) -> Result<(), CallError> {
        for is_last in [false, true] {
            let began = self.time.reading();
            self.propose_empty(Some(Inquiry::Question)).await.map_err(|error| match error {
                // Only the question was sent, and not the script that waits for it.
                CallError::Unknown => CallError::NotSent,
                error => error,
            })?;
            let question = self.time.question();
            let status = self.log.status();
            let voters = status.members.into_iter().filter(|member| member.votes);
            let voters: Vec<String> = voters.map(|member| member.name).collect();
            let round =
                Round { began, question, member: &status.name, voters: &voters, is_over: false };
            if timeout(self.patience, self.time.agree(&round)).await.is_ok() {
                break;
            }
            if is_last {
                self.time.agree(&Round { is_over: true, ..round }).await;
            }
        }
        Ok(())
    }

    /// Answers the questions about the time, until the member has stopped.
    pub async fn answer_questions(self) {
        let mut answered = 0;
        loop {
            answered = tokio::select! {
                question = self.time.question_after(answered) => question,
                _ = self.log.stopped() => return,
            };
            // If this fails, the member that has asked does without the answer, or asks again.
            drop(self.propose_empty(Some(self.time.answer(self.log.status().name))).await);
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

    /// Removes the keys that have expired, if this member leads.
    pub async fn sweep(&self) {
        while self.log.status().is_leader() && self.time.has_expiries() {
            if !self.time.is_agreed() && self.agree_on_time().await.is_err() {
                return;
            }
            let now = self.time.now();
            let is_due = self.log.read(move |machine| machine.has_expired_keys(now)).await;
            if is_due != Ok(true) || self.propose_empty(None).await.is_err() {
                return;
            }
        }
    }
}
