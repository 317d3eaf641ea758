//! The address of one location, which may change while nodes run.

use tokio::sync::watch;

/// The current address of one location.
#[derive(Clone, Debug)]
pub(crate) struct Address(pub(super) watch::Receiver<String>);

impl Address {
    /// An address that never changes.
    pub fn fixed(address: &str) -> Self {
        Self(watch::Sender::new(address.to_owned()).subscribe())
    }

    /// Returns the current address.
    pub fn current(&self) -> String {
        self.0.borrow().clone()
    }

    /// Makes [`changed`](Self::changed) wait for changes from now on.
    pub fn forget_changes(&mut self) {
        self.0.mark_unchanged();
    }

    /// Completes when the address has changed.
    pub async fn changed(&mut self) {
        if self.0.changed().await.is_err() {
            // The sender is gone, so the address cannot change any more.
            std::future::pending::<()>().await;
        }
    }
}
