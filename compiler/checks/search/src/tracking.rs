//! Lets the states of a search know the messages that were sent and have not arrived.
//!
//! These are not the messages in flight. They begin as the first messages. A step that does not
//! fault removes one copy of its own message, if there is one, and then adds what it sends to
//! nodes. So a lost message stays undelivered, and a duplicate or a lie arrives without having been
//! sent.

use std::sync::Arc;

use evc_runtime::Loc;

/// Returns the form in which a message counts as undelivered, or `None` if it is not tracked.
pub type TrackedForm<M> = dyn Fn(&M) -> Option<M> + Send + Sync;

/// The messages whose undelivered copies belong to each state.
#[derive(Clone)]
pub struct Tracking<M> {
    /// Selects the messages. It may leave out a part that does not distinguish two copies.
    pub form: Arc<TrackedForm<M>>,
    /// The first messages of the system, tracked or not.
    pub first: Vec<(Loc, M)>,
}

impl<M> Tracking<M> {
    /// Returns the messages that are undelivered before any step.
    pub(crate) fn first_undelivered(&self) -> impl Iterator<Item = (Loc, M)> {
        self.first.iter().filter_map(|(to, msg)| Some((*to, (self.form)(msg)?)))
    }
}
