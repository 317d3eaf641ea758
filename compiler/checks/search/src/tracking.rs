//! Lets the states of a search record the messages that were sent and have not arrived.
//!
//! These undelivered messages are not the same as the messages in flight. Initially they are the
//! system's initial messages. A step that does not fail removes one copy of the message that it
//! handles, if there is one, and then adds the messages that it sends to nodes. So a lost message
//! stays undelivered, and a duplicate or a Byzantine message arrives without having been sent.

use std::sync::Arc;

use evc_runtime::Loc;

/// Returns the form in which a message counts as undelivered, or `None` if it is not tracked.
pub type TrackedForm<M> = dyn Fn(&M) -> Option<M> + Send + Sync;

/// Specifies the messages whose undelivered copies are recorded in each state.
#[derive(Clone)]
pub struct Tracking<M> {
    /// Selects the tracked messages. It may strip a part of a message that does not distinguish two
    /// copies.
    pub form: Arc<TrackedForm<M>>,
    /// The initial messages of the system, tracked or not.
    pub first: Vec<(Loc, M)>,
}

impl<M> Tracking<M> {
    /// Returns the messages that are undelivered before any step.
    pub(crate) fn initially_undelivered(&self) -> impl Iterator<Item = (Loc, M)> {
        self.first.iter().filter_map(|(to, msg)| Some((*to, (self.form)(msg)?)))
    }
}
