//! The status of a link's connection, for senders that must know whether a message can be sent.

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
    /// The last connection attempt failed.
    Failing,
    /// The link is connected to a peer with these message types.
    Connected(Arc<Table>),
}

impl LinkStatus {
    pub(super) fn new() -> Self {
        Self { state: watch::Sender::new(State::Idle), wanted: Notify::new() }
    }

    pub(super) fn set(&self, state: State) {
        self.state.send_replace(state);
    }

    pub(super) fn is_connected(&self) -> bool {
        matches!(*self.state.borrow(), State::Connected(_))
    }

    /// Completes when a sender waits for a connection.
    pub(super) async fn wait_until_wanted(&self) {
        self.wanted.notified().await;
    }

    /// Returns the peer's message table if the link is connected, and `None` if it is failing. An
    /// idle link tries to connect first.
    pub async fn wait_for_peer_table(&self) -> Option<Arc<Table>> {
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
