//! The state of the connection of a link, for senders that must know whether a message can leave.

use std::sync::Arc;

use evc_runtime::upgrade::Table;
use tokio::sync::{Notify, watch};

/// The state of a link's connection.
#[derive(Debug)]
pub(crate) struct LinkStatus {
    state: watch::Sender<State>,
    /// The signal that a sender waits for a connection.
    wanted: Notify,
}

#[derive(Clone, Debug)]
pub(super) enum State {
    /// The link has no connection, and does not try to make one.
    Idle,
    /// Its last attempt has failed.
    Failing,
    /// It is connected to a peer with these messages.
    Connected(Arc<Table>),
}

impl LinkStatus {
    pub(super) fn new() -> Self {
        Self { state: watch::Sender::new(State::Idle), wanted: Notify::new() }
    }

    pub(super) fn set(&self, state: State) {
        self.state.send_replace(state);
    }

    /// Completes when a sender waits for a connection.
    pub(super) async fn wanted(&self) {
        self.wanted.notified().await;
    }

    /// The messages of the peer, if the link is connected. An idle link tries to connect first.
    pub async fn peer(&self) -> Option<Arc<Table>> {
        let mut states = self.state.subscribe();
        loop {
            match &*states.borrow_and_update() {
                State::Connected(table) => return Some(Arc::clone(table)),
                State::Failing => return None,
                State::Idle => self.wanted.notify_one(),
            }
            states.changed().await.expect("the contact has the sender");
        }
    }
}
