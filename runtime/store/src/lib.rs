//! Stores the events that a node has handled on disk, so that the node survives a crash.
//!
//! A [`Store`] is a folder with a *log*, to which batches of bytes are appended, and from time to
//! time a *state*, which replaces all batches before it. The caller gives the bytes their meaning.
//! [`format`](mod@format) describes the files.
//!
//! Guarantees, however a program or a machine ends:
//! - a batch survives if it and all earlier batches are [written](BatchWriter::write);
//! - batches come back whole and in order, and none is missing before another one;
//! - any other batch comes back only if no earlier batch is missing;
//! - a damaged, shortened, missing or older log or state is an error, never an omission. Only
//!   batches after the `watermark` are cut off, and [reported](Notice): a crash may have
//!   interrupted them.
//!
//! A [`Disk`] is the store's folder in the [`fs`]. Tests and simulations replace that file system
//! by one that loses, tears and reorders what was not synced.

pub mod cause;
mod direct;
pub mod disk;
mod folder;
pub mod format;
pub mod fs;
mod history;
mod note;
mod problems;
mod reading;
pub mod shortage;
pub mod store;
mod watermark;

pub use cause::Cause;
pub use disk::Disk;
pub use history::keep_history;
pub use note::Note;
pub use problems::{Notice, StoreError};
pub use reading::{History, Kept, Log, read, read_history};
pub use store::{BatchWriter, Notes, Placed, States, Store, Untouched};
