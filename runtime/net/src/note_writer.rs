//! Writes the notes (small metadata files) of a data folder without blocking the nodes.

use std::sync::Arc;

use evc_runtime::Loc;
use evc_store::{Note, Notes, StoreError};
use tokio::sync::{Mutex, OwnedMutexGuard};

use crate::host;
use crate::stop::Stopping;

/// A writer of the small metadata files (notes) in one data folder. Clones share the writer.
#[derive(Clone, Debug)]
pub(crate) struct NoteWriter {
    at: Loc,
    /// The notes; `None` when the writer is closed.
    notes: Arc<Mutex<Option<Notes>>>,
    stopping: Stopping,
}

impl NoteWriter {
    pub fn new(at: Loc, notes: Notes, stopping: Stopping) -> Self {
        Self { at, notes: Arc::new(Mutex::new(Some(notes))), stopping }
    }

    /// Replaces the file `note` with `content`, which survives a crash once this returns. If the
    /// call is cancelled, a write that has begun continues, and later writes wait for it.
    pub async fn write(&self, note: Note, content: Vec<u8>) -> Result<(), StoreError> {
        let Self { at, notes, stopping } = self.clone();
        let notes = notes.lock_owned().await;
        let Ok(mut notes) = OwnedMutexGuard::try_map(notes, Option::as_mut) else {
            // The node has stopped, so the caller is a task that is being aborted.
            return std::future::pending().await;
        };
        let write = move || stopping.waiting_for_files(at, || notes.write(note, &content));
        host::blocking(write).await.expect("it does not panic")
    }

    /// Waits for the last write, and releases the lock on the folder.
    pub async fn close(&self) {
        *self.notes.lock().await = None;
    }
}
