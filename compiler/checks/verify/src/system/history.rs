//! Histories: the messages that a process has handled, as linked lists that share their prefixes.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use evc_interp::Message;
use evc_runtime::Loc;
use rustc_stable_hash::StableSipHasher128;

/// The messages that the process of a location has handled since it was installed.
#[derive(Clone)]
pub(crate) struct History {
    pub(crate) loc: Loc,
    last: Option<Arc<Link>>,
}

/// The last message of a history.
struct Link {
    before: Option<Arc<Link>>,
    msg: Message,
    digest: u64,
}

/// Hashes `value` independently of the pointer width, so that a browser takes the same sample.
fn stable_hash(value: &impl Hash) -> u64 {
    let mut hasher = StableSipHasher128::new();
    value.hash(&mut hasher);
    Hasher::finish(&hasher)
}

impl History {
    /// The history of a process that has handled nothing.
    pub(crate) fn empty(loc: Loc) -> Self {
        Self { loc, last: None }
    }

    /// Returns this history extended by `msg`.
    pub(crate) fn extended_with(&self, msg: Message) -> Self {
        let digest = stable_hash(&(self.digest(), &msg));
        Self {
            loc: self.loc,
            last: Some(Arc::new(Link { before: self.last.clone(), msg, digest })),
        }
    }

    /// The history before the last message, and that message; `None` if the history is empty.
    pub(crate) fn split_last(&self) -> Option<(Self, &Message)> {
        let link = self.last.as_ref()?;
        Some((Self { loc: self.loc, last: link.before.clone() }, &link.msg))
    }

    /// Returns a hash of the location and all messages. It only identifies the history in a sample,
    /// so a collision merely leaves a history out.
    pub(crate) fn digest(&self) -> u64 {
        let link = self.last.as_ref();
        link.map_or_else(|| stable_hash(&self.loc), |link| link.digest)
    }

    /// The messages, oldest first.
    pub(crate) fn messages(&self) -> Vec<&Message> {
        let links = std::iter::successors(self.last.as_deref(), |link| link.before.as_deref());
        let mut messages: Vec<_> = links.map(|link| &link.msg).collect();
        messages.reverse();
        messages
    }
}

/// Drops the list in a loop, because recursion over a long history could overflow the stack.
impl Drop for Link {
    fn drop(&mut self) {
        let mut before = self.before.take();
        while let Some(mut link) = before.and_then(Arc::into_inner) {
            before = link.before.take();
        }
    }
}
