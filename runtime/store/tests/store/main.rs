//! The store on a simulated disk, and on a real one.

#![allow(clippy::unwrap_used, reason = "a test ends at what it does not expect")]
#![allow(clippy::indexing_slicing, reason = "a test ends at what it does not expect")]

mod crashes;
mod damage;
mod real;
mod versions;

use std::path::Path;

use evc_disk::{Machine, path};
use evc_store::{Disk, Store, StoreError, fs};

/// Enters a machine, and opens its folder.
fn folder(machine: &Machine) -> Disk {
    Disk::open(machine.enter()).unwrap()
}

/// Enters a machine, and reads one of its files.
fn content(machine: &Machine, name: &str) -> Vec<u8> {
    fs::read(&machine.enter().join(name)).unwrap()
}

/// Whether the path in an error is that of a file.
fn is_path_of(shown: &str, name: &str) -> bool {
    Path::new(shown) == path(name)
}

/// Appends a batch, and waits until it would survive a crash.
fn append(store: &mut Store, batch: &[u8]) -> Result<(), StoreError> {
    let placed = store.place_batch(batch)?.expect("nothing is being written");
    store.batch_writer().write(&placed)?;
    store.mark_written(&placed)
}
