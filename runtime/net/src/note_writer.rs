//! The notes of a data folder, written without blocking the nodes.

use std::sync::{Arc, Mutex};

use evc_store::{Disk, Note, Notes, StoreError};

use crate::host;

/// A writer of the notes of one folder. Clones share it.
#[derive(Clone, Debug)]
pub(crate) struct NoteWriter(Arc<Mutex<Notes<Disk>>>);

impl NoteWriter {
    pub fn new(notes: Notes<Disk>) -> Self {
        Self(Arc::new(Mutex::new(notes)))
    }

    /// Replaces a note. Once this returns, the content survives a crash.
    pub async fn write(&self, note: Note, content: Vec<u8>) -> Result<(), StoreError> {
        let notes = Arc::clone(&self.0);
        let write = move || host::lock(&notes).write(note, &content);
        host::blocking(write).await.expect("it does not panic")
    }
}
