//! Transactions: the commands between `MULTI` and `EXEC`, which are executed atomically.
//!
//! A replica broadcasts each order as part of a single message, so no other command can come in
//! between.

use kv_core::resp::{REQUEST_BYTES_MAX, Reply, put_request};

/// The commands of a transaction that has begun.
#[derive(Debug, Default)]
pub struct Transaction {
    /// The encoded commands, concatenated.
    pub requests: Vec<u8>,
    /// The number of commands.
    pub count: usize,
    /// Whether a command was rejected, so that the whole transaction must be discarded.
    pub spoiled: bool,
}

impl Transaction {
    /// Adds the data command `request`, and returns the reply `QUEUED`. Rejects the command if the
    /// transaction would become too long.
    pub fn queue_command(&mut self, request: &[&[u8]]) -> Reply<'static> {
        let before = self.requests.len();
        put_request(request, &mut self.requests);
        if self.requests.len() > REQUEST_BYTES_MAX {
            self.requests.truncate(before);
            let limit = REQUEST_BYTES_MAX >> 10;
            return self.reject_command(format!("ERR a transaction has at most {limit} KiB"));
        }
        self.count += 1;
        Reply::Done("QUEUED")
    }

    /// Marks the transaction as failed, and returns `problem` as an error reply.
    pub fn reject_command(&mut self, problem: String) -> Reply<'static> {
        self.spoiled = true;
        Reply::Error(problem)
    }
}
