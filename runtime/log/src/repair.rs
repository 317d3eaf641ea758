//! The repair of an archive that is damaged when its member starts.
//!
//! An archive has only committed batches, so that of any peer can replace it. The member fetches
//! one into the subfolder `repair`, and touches its own files only when that is complete. A crash
//! in between leaves a mixture of true files, which the next start accepts or repairs again.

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

use crate::archive::Archive;
use crate::batch::Batch;
use crate::blocking::blocking;
use crate::catalog::{Catalog, incoming_path, snapshot_path};
use crate::error::Failure;
use crate::files::{self, if_found, is_damage};
use crate::segment;
use crate::snapshot::Header;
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
    fn sync(&self) -> io::Result<Catalog> {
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

/// The check of an archive, with the means to repair it.
pub(crate) struct Repair {
    pub at: Loc,
    pub folder: PathBuf,
    /// The position that the archive has to reach.
    pub synced: u64,
    pub peers: Vec<Client>,
    /// How long a peer may be silent before the member first tries another one.
    pub patience: Duration,
    /// How long the member tries.
    pub timeout: Duration,
}

impl Repair {
    /// Checks the archive, and replaces it if it is damaged. If no peer helps in time, the result
    /// is the damage. Returns whether it has replaced the archive.
    pub async fn run(self) -> Result<bool, Failure> {
        let Self { at, synced, .. } = self;
        let folder = self.folder.clone();
        let damage = match blocking(move || check(&folder, synced)).await {
            Err(Failure::File { path, source }) if is_damage(&source) => {
                warn!("{at}: `{}` is damaged, so it asks its peers for theirs", path.display());
                Failure::File { path, source }
            }
            checked => return checked.map(|()| false),
        };
        let subfolder = subfolder(&self.folder);
        let archive = blocking(move || {
            files::create_folder(&subfolder).map_err(Failure::of_file(&subfolder))?;
            Archive::open(&subfolder, 0, u64::MAX, |_, _| Ok(()))
        });
        let replacement = Replacement(Arc::new(Mutex::new(archive.await?)));
        let peer = self.fetch(&replacement).await;
        drop(replacement);
        let folder = self.folder;
        let finish = move || {
            let replaced = if peer.is_some() { replace(&folder) } else { Ok(()) };
            replaced.and_then(|()| remove_subfolder(&folder)).map_err(Failure::of_file(&folder))
        };
        blocking(finish).await?;
        info!("{at}: has repaired its archive from {}", peer.ok_or(damage)?);
        Ok(true)
    }

    /// Asks the peers in turn, and returns the one that has completed the replacement.
    async fn fetch(&self, replacement: &Replacement) -> Option<Loc> {
        let deadline = Instant::now() + self.timeout;
        loop {
            match catch_up(self.at, &self.peers, replacement, self.synced, self.patience).await {
                None if Instant::now() < deadline => {}
                caught_up => return caught_up.map(|(peer, _)| peer),
            }
        }
    }
}

fn subfolder(folder: &Path) -> PathBuf {
    folder.join("repair")
}

fn remove_subfolder(folder: &Path) -> io::Result<()> {
    if_found(fs::remove_dir_all(&subfolder(folder))).map(drop)
}

/// Reads the files from which a member restores its state machine.
fn check(folder: &Path, synced: u64) -> Result<(), Failure> {
    remove_subfolder(folder).map_err(Failure::of_file(subfolder(folder)))?;
    let archive = Archive::open(folder, synced, u64::MAX, |_, _| Ok(()))?;
    let checked = archive.catalog().check_snapshot(&AtomicBool::new(false));
    checked.map_err(Failure::of_own_file(snapshot_path(folder)))
}

/// Replaces the archive in a folder by the one in its subfolder.
fn replace(folder: &Path) -> io::Result<()> {
    let subfolder = subfolder(folder);
    for first in segment::list(folder)? {
        files::remove(&segment::path(folder, first))?;
    }
    files::remove(&snapshot_path(folder))?;
    files::sync_parent(&snapshot_path(folder))?;
    if_found(files::rename(&snapshot_path(&subfolder), &snapshot_path(folder)))?;
    for first in segment::list(&subfolder)? {
        files::rename(&segment::path(&subfolder, first), &segment::path(folder, first))?;
    }
    Ok(())
}
