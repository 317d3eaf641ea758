//! Backups: [snapshots](crate::storage::snapshot) at paths that the user chooses.
//!
//! Backups to the same path may overlap, even from different processes. So each call writes a
//! *draft* with a unique name, `PATH.NONCE.new`, and renames the draft when it is complete.

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use evc_net::host;
use evc_store::fs;
use tracing::warn;

use crate::applier::ledger::Ledger;
use crate::base::blocking::{run_blocking, run_on_large_stack};
use crate::base::error::Failure;
use crate::base::files::{self, if_found};
use crate::base::machine::WriteTo;
use crate::storage::snapshot::{self, Header};

/// The time without a write after which a draft counts as left over by a killed process.
const ABANDONED_AFTER: Duration = Duration::from_secs(3600);

/// The number of hexadecimal digits in the name of a draft.
const NONCE_DIGITS: usize = 16;

/// The destination files of a member's running backups.
#[derive(Default)]
pub(crate) struct Destinations(Mutex<BTreeMap<PathBuf, Arc<Destination>>>);

impl Destinations {
    /// Returns the destination for `path`, creating it if necessary. Overlapping calls share it.
    pub fn get_or_create(&self, path: &Path) -> Arc<Destination> {
        let mut open = host::lock(&self.0);
        open.retain(|_, destination| Arc::strong_count(destination) > 1);
        Arc::clone(open.entry(path.to_owned()).or_insert_with(|| Arc::new(Destination::new(path))))
    }
}

/// The file of a backup.
pub(crate) struct Destination {
    path: PathBuf,
    /// The index of the last command in the file. A slower call must not overwrite the file with an
    /// older state.
    index: Mutex<u64>,
}

/// A guard that cancels the work of a thread when it is dropped.
#[derive(Default)]
struct Cancellation(Arc<AtomicBool>);

impl Drop for Cancellation {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Destination {
    fn new(path: &Path) -> Self {
        Self { path: path.to_owned(), index: Mutex::new(0) }
    }

    /// Replaces the backup file with `state` on another thread, which gives up if the future is
    /// dropped. Returns the index of the last command that the file then contains.
    pub async fn write(
        self: Arc<Self>,
        header: Header,
        state: impl WriteTo + Send + 'static,
    ) -> Result<u64, Failure> {
        let cancellation = Cancellation::default();
        let is_cancelled = Arc::clone(&cancellation.0);
        run_blocking(move || run_on_large_stack(|| self.replace_file(header, state, &is_cancelled)))
            .await
    }

    /// Writes `state` to a draft and renames it to the backup's path, unless the call is cancelled
    /// or a newer state is already there. Returns the index of the last command in the file.
    fn replace_file(
        &self,
        header: Header,
        state: impl WriteTo,
        is_cancelled: &AtomicBool,
    ) -> Result<u64, Failure> {
        if let Err(error) = self.remove_abandoned_drafts() {
            warn!("cannot remove unfinished backups beside `{}`: {error}", self.path.display());
        }
        let draft = self.path.with_added_extension(format!("{:0NONCE_DIGITS$x}.new", header.nonce));
        let replaced =
            snapshot::write_file(&draft, header, None, state, is_cancelled).and_then(|_| {
                let mut index = host::lock(&self.index);
                if header.index >= *index && !is_cancelled.load(Ordering::Relaxed) {
                    files::rename_durably(&draft, &self.path)?;
                    *index = header.index;
                }
                Ok(*index)
            });
        files::remove_if_exists(&draft).and(replaced).map_err(Failure::for_file(&self.path))
    }

    /// Removes the drafts that killed processes have left. If the writer of such a draft is only
    /// slow, its backup fails.
    #[expect(clippy::disallowed_methods, reason = "files have the time of the system")]
    fn remove_abandoned_drafts(&self) -> io::Result<()> {
        // Simulated files have no modification times.
        if fs::is_simulated() {
            return Ok(());
        }
        let Some(own) = self.path.file_name() else { return Ok(()) };
        let prefix = format!("{}.", own.display());
        let is_draft = |name: &&String| {
            let nonce = name.strip_prefix(&prefix).and_then(|rest| rest.strip_suffix(".new"));
            nonce.is_some_and(|it| it.len() == NONCE_DIGITS && u64::from_str_radix(it, 16).is_ok())
        };
        for name in fs::names(files::parent_folder(&self.path))?.iter().filter(is_draft) {
            let draft = self.path.with_file_name(name);
            let modified = if_found(draft.metadata().and_then(|metadata| metadata.modified()))?;
            if modified.is_some_and(|modified| modified + ABANDONED_AFTER < SystemTime::now()) {
                files::remove_if_exists(&draft)?;
            }
        }
        Ok(())
    }
}

/// Writes a backup of data from outside a log, so that a new cluster can [start from
/// it](crate::Start::Restore). The state machine restores the data with the index 1.
///
/// # Errors
/// If the file cannot be written.
pub fn write_backup(path: &Path, state: impl WriteTo) -> Result<(), Failure> {
    Destination::new(path).replace_file(Header::new(1, 1), state, &AtomicBool::new(false)).map(drop)
}

/// The content of a backup, from [`check_backup`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Backup<T> {
    /// The index of its last command.
    pub index: u64,
    /// The [command version](crate::StateMachine::command_version) that a program must support to
    /// restore the backup.
    pub command_version: u32,
    /// The decoded state.
    pub state: T,
}

/// Checks the backup at `path` without a cluster, and returns its content. Blocks. If all checksums
/// are right, calls `decode` with the same arguments as [`restore`](crate::StateMachine::restore).
/// `decode` need not read the state.
///
/// # Errors
/// If the file cannot be read or is damaged, or if `decode` fails.
pub fn check_backup<T>(
    path: &Path,
    decode: impl FnOnce(u64, &mut dyn Read) -> io::Result<T>,
) -> Result<Backup<T>, Failure> {
    let check = || {
        let mut reader = snapshot::Reader::open(path)?;
        reader.verify_remaining_chunks().map_err(|error| {
            let place = reader.cursor.offset;
            io::Error::new(error.kind(), format!("{error}, in the chunk at byte {place}"))
        })?;
        reader.rewind()?;
        let Header { index, has_ledger, .. } = reader.cursor.header;
        let command_version =
            if has_ledger { Ledger::read(index, &mut reader)?.version() } else { 0 };
        let state = decode(index, &mut reader).map_err(|error| {
            let why = format!("its checksums are right, but its state cannot be decoded: {error}");
            io::Error::new(error.kind(), why)
        })?;
        Ok(Backup { index, command_version, state })
    };
    check().map_err(Failure::for_file(path))
}
