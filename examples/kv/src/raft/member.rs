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
use tokio::time::{Instant, timeout};

use self::clock::{Inquiry, Round};
use self::machine::{Machine, Script, Watch};
use self::time::Time;
use crate::order::{Failure, Replies};
use crate::resp::Version;

/// The least time for which a member waits for answers after a question about the time.
const ANSWER_TIME: Duration = Duration::from_secs(1);

/// A member with the settings of its server. Clones share it.
#[derive(Clone)]
pub struct Member {
    log: Log<Machine>,
    time: Time,
    answer_time: Duration,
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
            CallError::Invalid(why) => unreachable!("scripts are short and can be decoded: {why}"),
            _ => Self::Timeout,
        }
    }
}

impl Member {
    /// The member that `log` runs, with the clock of its machine.
    pub fn new(log: Log<Machine>, time: Time, quota_bytes: u64, backup: PathBuf) -> Self {
        let backup = Arc::new(Mutex::new(backup.into()));
        Self { log, time, answer_time: ANSWER_TIME, quota_bytes, backup }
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
    /// a change of the leader may have lost them.
    async fn agree_on_time(&self) -> Result<(), CallError> {
        let began = self.time.reading();
        let wait = self.ask_for_time().await?;
        let question = self.time.question();
        let status = self.log.status();
        let voters = status.members.into_iter().filter(|member| member.votes);
        let voters: Vec<String> = voters.map(|member| member.name).collect();
        let round =
            Round { began, question, member: &status.name, voters: &voters, is_over: false };
        if timeout(wait, self.time.agree(&round)).await.is_ok() {
            return Ok(());
        }
        let wait = self.ask_for_time().await?;
        if timeout(wait, self.time.agree(&round)).await.is_err() {
            self.time.agree(&Round { is_over: true, ..round }).await;
        }
        Ok(())
    }

    /// Proposes a question about the time, and returns how long to wait for the answers. They are
    /// proposals, too, so they take about as long as the question.
    async fn ask_for_time(&self) -> Result<Duration, CallError> {
        let asked = Instant::now();
        match self.propose_empty(Some(Inquiry::Question)).await {
            Ok(()) => Ok(self.answer_time.max(asked.elapsed())),
            // Only the question was sent, and not the script that waits for it.
            Err(CallError::Unknown) => Err(CallError::NotSent),
            Err(error) => Err(error),
        }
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
