//! The repair of an archive that is damaged when its member starts.
//!
//! An archive contains only committed batches, so any peer's archive can replace it. The member
//! fetches a copy into the subfolder `repair`, and touches its own files only when the copy is
//! complete. A crash during the swap leaves a mixture of old and new files with genuine data, which
//! the next start accepts or repairs again.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_net::host;
use evc_runtime::Loc;
use evc_store::fs;
use tokio::time::Instant;
use tracing::{info, warn};

use crate::base::blocking::run_blocking;
use crate::base::error::Failure;
use crate::base::files::{self, if_found, is_damage};
use crate::batch::Batch;
use crate::storage::archive::Archive;
use crate::storage::catalog::{Catalog, incoming_path, snapshot_path};
use crate::storage::segment;
use crate::storage::snapshot::Header;
use crate::transfer::fetch::{Client, Sink, catch_up};

/// The archive that is being fetched. Clones share it.
#[derive(Clone)]
struct Replacement(Arc<Mutex<Archive>>);

impl Replacement {
    fn lock(&self) -> MutexGuard<'_, Archive> {
        host::lock(&self.0)
    }
}

impl Sink for Replacement {
    fn sync_archive(&self) -> io::Result<Catalog> {
        let mut archive = self.lock();
        archive.sync().map_err(io::Error::other)?;
        Ok(archive.catalog().clone())
    }

    fn append(&self, batches: Vec<(u64, Batch)>) -> io::Result<()> {
        let mut archive = self.lock();
        let mut batches = batches.iter();
        batches
            .try_for_each(|(position, batch)| archive.append(*position, batch))
            .map_err(io::Error::other)
    }

    fn install(&self, header: Header) -> io::Result<()> {
        let mut archive = self.lock();
        let path = incoming_path(&archive.catalog().folder);
        archive.install_snapshot(&path, header).map_err(io::Error::other)
    }
}

/// Everything needed to check an archive and to repair it from peers.
pub(crate) struct Repair {
    pub at: Loc,
    pub folder: PathBuf,
    /// The position that the archive has to reach.
    pub synced: u64,
    pub peers: Vec<Client>,
    /// The initial time for which a peer may be silent before the member tries another peer.
    pub patience: Duration,
    /// How long the member keeps trying to fetch a replacement.
    pub timeout: Duration,
}

impl Repair {
    /// Checks the archive, and replaces it with a peer's copy if it is damaged. Returns whether the
    /// archive was replaced. If no peer supplies a copy in time, fails with the error that
    /// describes the damage.
    pub async fn check_and_repair(self) -> Result<bool, Failure> {
        let Self { at, synced, .. } = self;
        let folder = self.folder.clone();
        let damage = match run_blocking(move || check_archive(&folder, synced)).await {
            Err(Failure::File { path, source }) if is_damage(&source) => {
                warn!("{at}: `{}` is damaged, so it asks its peers for theirs", path.display());
                Failure::File { path, source }
            }
            checked => return checked.map(|()| false),
        };
        let subfolder = repair_folder(&self.folder);
        let archive = run_blocking(move || {
            files::create_folder(&subfolder).map_err(Failure::for_file(&subfolder))?;
            Archive::open(&subfolder, 0, u64::MAX, |_, _| Ok(()))
        });
        let replacement = Replacement(Arc::new(Mutex::new(archive.await?)));
        let peer = self.fetch_replacement(&replacement).await;
        drop(replacement);
        let folder = self.folder;
        let finish = move || {
            let replaced = if peer.is_some() { swap_in_replacement(&folder) } else { Ok(()) };
            replaced
                .and_then(|()| remove_repair_folder(&folder))
                .map_err(Failure::for_file(&folder))
        };
        run_blocking(finish).await?;
        info!("{at}: has repaired its archive from {}", peer.ok_or(damage)?);
        Ok(true)
    }

    /// Fetches into `replacement` from the peers in turn. Returns the peer that completed it, or
    /// `None` after the timeout.
    async fn fetch_replacement(&self, replacement: &Replacement) -> Option<Loc> {
        let deadline = Instant::now() + self.timeout;
        loop {
            match catch_up(self.at, &self.peers, replacement, self.synced, self.patience).await {
                None if Instant::now() < deadline => {}
                caught_up => return caught_up.map(|(peer, _)| peer),
            }
        }
    }
}

fn repair_folder(folder: &Path) -> PathBuf {
    folder.join("repair")
}

fn remove_repair_folder(folder: &Path) -> io::Result<()> {
    if_found(fs::remove_dir_all(&repair_folder(folder))).map(drop)
}

/// Verifies the snapshot and the segments from which a member restores its state machine. First
/// removes the leftovers of an earlier repair.
fn check_archive(folder: &Path, synced: u64) -> Result<(), Failure> {
    remove_repair_folder(folder).map_err(Failure::for_file(repair_folder(folder)))?;
    let archive = Archive::open(folder, synced, u64::MAX, |_, _| Ok(()))?;
    let checked = archive.catalog().check_snapshot(&AtomicBool::new(false));
    checked.map_err(Failure::for_member_file(snapshot_path(folder)))
}

/// Replaces the archive in `folder` with the archive in its subfolder `repair`.
fn swap_in_replacement(folder: &Path) -> io::Result<()> {
    let subfolder = repair_folder(folder);
    for first in segment::list_first_positions(folder)? {
        files::remove_if_exists(&segment::path(folder, first))?;
    }
    files::remove_if_exists(&snapshot_path(folder))?;
    files::sync_parent(&snapshot_path(folder))?;
    if_found(files::rename_durably(&snapshot_path(&subfolder), &snapshot_path(folder)))?;
    for first in segment::list_first_positions(&subfolder)? {
        files::rename_durably(&segment::path(&subfolder, first), &segment::path(folder, first))?;
    }
    Ok(())
}
