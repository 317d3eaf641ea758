//! The notes of a data folder, written without blocking the nodes.

use std::sync::Arc;

use evc_runtime::Loc;
use evc_store::{Note, Notes, StoreError};
use tokio::sync::{Mutex, OwnedMutexGuard};

use crate::cluster::stop::Stopping;
use crate::host;

/// A writer of the notes of one folder. Clones share it.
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

    /// Replaces a note. Once this returns, the content survives a crash. A write that has begun
    /// goes on if the call is cancelled, and later ones wait for it.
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
