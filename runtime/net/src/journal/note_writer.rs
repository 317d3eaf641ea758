//! The notes of a data folder, written without blocking the nodes.

use std::sync::Arc;

use evc_store::{Disk, Note, Notes, StoreError};
use tokio::sync::{Mutex, OwnedMutexGuard};

use crate::host;

/// A writer of the notes of one folder. Clones share it. It is `None` when it is closed.
#[derive(Clone, Debug)]
pub(crate) struct NoteWriter(Arc<Mutex<Option<Notes<Disk>>>>);

impl NoteWriter {
    pub fn new(notes: Notes<Disk>) -> Self {
        Self(Arc::new(Mutex::new(Some(notes))))
    }

    /// Replaces a note. Once this returns, the content survives a crash. A write that has begun
    /// goes on if the call is cancelled, and later ones wait for it.
    pub async fn write(&self, note: Note, content: Vec<u8>) -> Result<(), StoreError> {
        let notes = Arc::clone(&self.0).lock_owned().await;
        let Ok(mut notes) = OwnedMutexGuard::try_map(notes, Option::as_mut) else {
            // The node has stopped, so the caller is a task that is being aborted.
            return std::future::pending().await;
        };
        host::blocking(move || notes.write(note, &content)).await.expect("it does not panic")
    }

    /// Waits for the last write, and releases the lock on the folder.
    pub async fn close(&self) {
        *self.0.lock().await = None;
    }
}
