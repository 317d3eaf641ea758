mod crashes;
mod damage;
mod real;
mod versions;
mod world;

use crate::files::Files;
use crate::{Store, StoreError};

/// Appends a batch, and waits until it would survive a crash.
fn append<F: Files>(store: &mut Store<F>, batch: &[u8]) -> Result<(), StoreError> {
    let placed = store.place(batch)?.expect("nothing is being written");
    store.batch_writer().write(&placed)?;
    store.written(&placed)
}
