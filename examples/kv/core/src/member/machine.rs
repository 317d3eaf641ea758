//! The state machine that the log replicates: it executes scripts on a table.

#[cfg(test)]
mod tests;

use std::io::{self, Read};

use evc_log::StateMachine;
use serde::{Deserialize, Serialize};

use super::clock::Clock;
use super::command::Command;
use super::table::Table;
use super::time::{REPORTS_VERSION, Report};
use super::timestamps::Inquiry;
use crate::budget::Budget;
use crate::order::{REPLIES_BYTES_MAX, Replies};
use crate::resp::{self, Reply, Version};
use crate::store::write_if_it_fits;

/// How many expired keys are removed with each script that has requests, and with each script that
/// has none.
const SWEPT_KEYS: usize = 16;
const SWEPT_KEYS_ALONE: usize = 4096;

const OVER_QUOTA: &str = "OOM the data have reached the quota; delete keys, or raise `--quota-mib`";

/// Requests that are executed atomically. A script contains everything that its effect depends on.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Script {
    /// A [timestamp](super::timestamps) in milliseconds, or 0.
    pub time: u64,
    /// The data size, in bytes, from which writes that add data are rejected.
    pub quota: u64,
    /// Whether the replies use RESP version 3.
    pub is_resp3: bool,
    /// The keys that must not have changed.
    pub watches: Vec<Watch>,
    /// Requests in the form of [`put_request`](resp::put_request).
    #[serde(with = "serde_bytes")]
    pub requests: Vec<u8>,
    /// A message that only version 0.1.1 has written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inquiry: Option<Inquiry>,
    /// The proposer's report of its clock, which advances the table's time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub report: Option<Report>,
}

/// A key that must not have changed after the script with the index `since`.
#[derive(Clone, Serialize, Deserialize)]
pub struct Watch {
    /// The key.
    #[serde(with = "serde_bytes")]
    pub key: Vec<u8>,
    /// The index of the last script that was applied when the watch began.
    pub since: u64,
}

impl Script {
    /// Returns whether the script only reads and watches no key, so that it need not be replicated.
    pub fn only_reads(&self) -> bool {
        let reads =
            |request: &[&[u8]]| matches!(Command::read(request), Ok(Some(it)) if it.only_reads());
        self.watches.is_empty()
            && resp::requests(&self.requests).all(|(request, _)| reads(&request))
    }

    /// Returns whether any request of the script may give a key a TTL.
    pub fn has_lifetime(&self) -> bool {
        let has =
            |request: &[&[u8]]| matches!(Command::read(request), Ok(Some(it)) if it.has_lifetime());
        resp::requests(&self.requests).any(|(request, _)| has(&request))
    }
}

/// The replicated table, with the memory budget for replies and the clock that follows the table's
/// time.
pub struct Machine {
    table: Table,
    budget: Budget,
    clock: Clock,
}

impl Machine {
    /// A machine without keys.
    pub fn new(budget: Budget, clock: Clock) -> Self {
        Self { table: Table::default(), budget, clock }
    }

    /// The index of the last script.
    pub fn index(&self) -> u64 {
        self.table.index
    }

    /// Executes the read-only `script`, and returns its replies.
    pub fn read(&self, script: &Script) -> Option<Replies> {
        let replies = execute_script(&mut self.table.clone(), script, &self.budget);
        replies.expect("`only_reads` has read all commands")
    }
}

/// Executes the requests of `script` on `table`, and returns their replies. Returns `None`, and
/// executes nothing, if a watched key has changed.
fn execute_script(
    table: &mut Table,
    script: &Script,
    budget: &Budget,
) -> io::Result<Option<Replies>> {
    if script.watches.iter().any(|watch| table.has_changed(&watch.key, watch.since)) {
        return Ok(None);
    }
    let version = if script.is_resp3 { Version::Three } else { Version::Two };
    let adds = |request: &[&[u8]]| matches!(Command::read(request), Ok(Some(it)) if it.adds());
    // Reject either all writes of a script or none, so that a transaction has no partial effect.
    let is_refused = table.bytes >= script.quota
        && resp::requests(&script.requests).any(|(request, _)| adds(&request));
    let mut share = budget.share();
    let mut out = Vec::new();
    for (request, _) in resp::requests(&script.requests) {
        let Ok(Some(command)) = Command::read(&request) else {
            return Err(io::Error::other("a script has a command of a newer version of kv"));
        };
        let reply = if is_refused && !command.only_reads() {
            Reply::Error(OVER_QUOTA.to_owned())
        } else {
            command.perform(table)
        };
        let fits = |bytes| bytes <= REPLIES_BYTES_MAX && share.resize(bytes);
        write_if_it_fits(&reply, version, fits, &mut out);
    }
    let mut replies = Replies::new(out, share);
    replies.is_over_quota = is_refused;
    Ok(Some(replies))
}

impl StateMachine for Machine {
    type Command = Script;
    type Reply = Option<Replies>;
    type Snapshot = Table;

    fn command_version(&self) -> u32 {
        REPORTS_VERSION
    }

    fn required_version(script: &Script) -> u32 {
        if script.report.is_some() { REPORTS_VERSION } else { 0 }
    }

    fn apply(&mut self, index: u64, mut script: Script) -> io::Result<Option<Replies>> {
        self.table.index = index;
        self.table.time.apply_timestamp(script.time);
        if let Some(report) = script.report.take() {
            self.table.time.apply_report(report);
        }
        self.table.sweep(if script.requests.is_empty() { SWEPT_KEYS_ALONE } else { SWEPT_KEYS });
        let replies = execute_script(&mut self.table, &script, &self.budget);
        self.clock.follow(&self.table);
        replies
    }

    fn snapshot(&mut self) -> io::Result<Table> {
        Ok(self.table.clone())
    }

    fn restore(&mut self, index: u64, from: &mut dyn Read) -> io::Result<()> {
        // Drop the old table first, so that both tables are never in memory together.
        self.table = Table::default();
        self.table = Table::read(index, from)?;
        self.clock.follow(&self.table);
        Ok(())
    }
}
