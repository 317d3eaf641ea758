//! Pipelines: commands that arrive together, but are not a transaction.
//!
//! A pipeline is one script, and the log refuses a script as a whole. Client libraries combine the
//! commands of unrelated callers, so a refused pipeline is split, and its parts are tried again.

use kv_core::member::command::Command;
use kv_core::order::{Failure, Replies};
use kv_core::resp;

/// A reason for which the log refuses a whole script because of some of its commands.
#[derive(Clone, Copy)]
pub enum Refusal {
    /// A command would add to data that have reached the quota.
    Quota,
    /// A command gives a key the first lifetime of the cluster, and a server is down.
    FirstLifetime,
}

/// Consecutive commands of a pipeline, to all or none of which a refusal applies.
pub struct Part {
    /// The commands, in the form of [`resp::put_request`].
    pub requests: Vec<u8>,
    /// How many they are.
    pub count: usize,
    /// Whether the refusal applies to them.
    pub is_refused: bool,
}

impl Refusal {
    /// Returns the refusal in the result of a script, if there is one. That script had no effect.
    pub fn in_result(result: &Result<Replies, Failure>) -> Option<Self> {
        match result {
            Ok(replies) if replies.is_over_quota => Some(Self::Quota),
            Err(Failure::NotUpgraded) => Some(Self::FirstLifetime),
            Ok(_) | Err(_) => None,
        }
    }

    /// Splits `requests` where this refusal begins or ceases to apply. At the quota, `DEL a; GET b;
    /// SET c 1` becomes the two parts `DEL a; GET b` and `SET c 1`.
    pub fn split(self, requests: &[u8]) -> Vec<Part> {
        let mut parts: Vec<Part> = Vec::new();
        for (request, _) in resp::requests(requests) {
            let command = Command::read(&request).ok().flatten();
            let command = command.expect("a pipeline has only commands on the data");
            let is_refused = match self {
                Self::Quota => command.adds(),
                Self::FirstLifetime => command.has_lifetime(),
            };
            if parts.last().is_none_or(|part| part.is_refused != is_refused) {
                parts.push(Part { requests: Vec::new(), count: 0, is_refused });
            }
            let part = parts.last_mut().expect("there is a part now");
            resp::put_request(&request, &mut part.requests);
            part.count += 1;
        }
        parts
    }
}
