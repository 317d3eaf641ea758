//! Transactions: commands between `MULTI` and `EXEC`, which are performed together.
//!
//! A replica broadcasts what it is ordered at once as one message, so nothing comes in between.

use kv_core::resp::{REQUEST_BYTES_MAX, Reply, put_request};

/// The commands of a transaction that has begun.
#[derive(Debug, Default)]
pub struct Transaction {
    /// One behind the other.
    pub requests: Vec<u8>,
    /// How many there are.
    pub count: usize,
    /// Whether one was refused, so that none may be performed.
    pub spoiled: bool,
}

impl Transaction {
    /// Adds a command on the data.
    pub fn add(&mut self, request: &[&[u8]]) -> Reply<'static> {
        let before = self.requests.len();
        put_request(request, &mut self.requests);
        if self.requests.len() > REQUEST_BYTES_MAX {
            self.requests.truncate(before);
            let limit = REQUEST_BYTES_MAX >> 10;
            return self.refuse(format!("ERR a transaction has at most {limit} KiB"));
        }
        self.count += 1;
        Reply::Done("QUEUED")
    }

    /// Says what is wrong with a command.
    pub fn refuse(&mut self, problem: String) -> Reply<'static> {
        self.spoiled = true;
        Reply::Error(problem)
    }
}
