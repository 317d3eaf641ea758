//! The request to close all connections, which begins the clean stop of a server.

use std::sync::Arc;

use tokio::sync::SetOnce;

/// The signal that the server stops. Clones share it.
#[derive(Clone, Default)]
pub struct Shutdown(Arc<SetOnce<()>>);

impl Shutdown {
    /// Tells the listeners to accept no more clients, and each connection to close as soon as it
    /// has answered the commands that it has read.
    pub fn request(&self) {
        self.0.set(()).expect("a server stops once");
    }

    /// Waits for that request.
    pub async fn requested(&self) {
        self.0.wait().await;
    }
}
