//! The folder of a member. It is named after the member's host, and contains:
//!
//! | file | is |
//! |---|---|
//! | `member.json` | its identity |
//! | `snapshot`, `batches-*` | its archive |
//! | `repair` | the archive of a peer, while it is fetched to replace a damaged one |
//! | `disputed` | an undecided audit: the position, and then one opponent on each line |
//! | `diverged` | the verdict that it was outvoted in an audit: the name of a peer in the majority
//! |
//! | `contradicted` | the verdict that a leader's log contradicts its commands; it has no text |
//! | `second-cluster` | the verdict that it was founded by accident: a peer in the first cluster |
//! | `intended` | the operator's mark that overrules this verdict |
//! | `node` | the data folder of its node |

use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf, absolute};

use evc_net::Config;
use evc_net::config::file_name;
use evc_net::directory::INCARNATION;
use evc_net::handshake::MessageId;
use evc_runtime::Loc;
use evc_store::Note;
use evc_store::fs::{self, File};
use tracing::warn;

use crate::base::error::Failure;
use crate::base::files::{self, corruption_error};
use crate::base::settings::Start;
use crate::storage::catalog::snapshot_path;
use crate::storage::identity::{self, FORMAT, Identity, founding_hash};
use crate::storage::segment;
use crate::storage::snapshot::{self, Header};
use crate::storage::standing::Dispute;

/// The data folder of a member's node.
pub(crate) fn node_folder(folder: &Path) -> PathBuf {
    folder.join("node")
}

/// Returns the path of a note of the member's node.
fn note_path(identity: &Identity, folder: &Path, note: Note) -> PathBuf {
    node_folder(folder).join(file_name(identity.loc())).join(note.name())
}

fn dispute_path(folder: &Path) -> PathBuf {
    folder.join("disputed")
}

/// Writes `dispute` to the member's folder, or removes the file if the dispute has no opponents.
pub(crate) fn store_dispute(folder: &Path, dispute: &Dispute) -> Result<(), Failure> {
    let path = dispute_path(folder);
    let names: Vec<&str> = dispute.opponents.iter().map(|peer| peer.name()).collect();
    let stored = if names.is_empty() {
        files::remove_if_exists(&path).and_then(|()| files::sync_parent(&path))
    } else {
        files::replace_atomically(&path, &format!("{}\n{}", dispute.position, names.join("\n")))
    };
    stored.map_err(Failure::for_file(path))
}

/// Reads the dispute that was open when the member stopped. If there was none, returns a dispute
/// without opponents.
pub(crate) fn read_dispute(folder: &Path) -> Result<Dispute, Failure> {
    let path = dispute_path(folder);
    let Some(bytes) = files::if_found(fs::read(&path)).map_err(Failure::for_file(&path))? else {
        return Ok(Dispute::default());
    };
    let dispute = String::from_utf8_lossy(&bytes).split_once('\n').and_then(|(position, names)| {
        let opponents = names.lines().map(Loc::new).collect();
        Some(Dispute { position: position.trim().parse().ok()?, opponents })
    });
    dispute.ok_or_else(|| {
        Failure::for_irreplaceable_file(path)(corruption_error("expected a position and names"))
    })
}

fn divergence_path(folder: &Path) -> PathBuf {
    folder.join("diverged")
}

/// Records that a majority, which includes `peer`, has applied different commands, so that the
/// member cannot start again. Also removes the stored dispute.
pub(crate) fn store_divergence(folder: &Path, peer: Loc) -> Result<(), Failure> {
    let path = divergence_path(folder);
    files::replace_atomically(&path, peer.name()).map_err(Failure::for_file(path))?;
    store_dispute(folder, &Dispute::default())
}

fn contradiction_path(folder: &Path) -> PathBuf {
    folder.join("contradicted")
}

/// Records that a leader's log has contradicted the member's log, so that the member cannot start
/// again.
pub(crate) fn store_contradiction(folder: &Path) -> Result<(), Failure> {
    let path = contradiction_path(folder);
    files::replace_atomically(&path, "").map_err(Failure::for_file(path))
}

/// Fails if `folder` contains the file `diverged` or `contradicted`, whatever its content.
fn check_not_diverged(folder: &Path) -> Result<(), Failure> {
    let path = divergence_path(folder);
    match files::if_found(fs::read(&path)).map_err(Failure::for_file(path))? {
        Some(peer) => Err(Failure::Diverged { peer: String::from_utf8_lossy(&peer).trim().into() }),
        None if fs::exists(&contradiction_path(folder)) => Err(Failure::Contradicted),
        None => Ok(()),
    }
}

/// Reads the identity in a member's folder. If there is none, creates the folder and the identity,
/// provided that `start` allows it. Fails if the member has diverged.
pub(crate) fn open_identity(
    config: &Config,
    name: &str,
    folder: &Path,
    start: &Start,
) -> Result<Identity, Failure> {
    let identity = Identity::read(folder)?;
    check_not_diverged(folder)?;
    let Some(identity) = identity else {
        return create_identity(config, name, folder, start);
    };
    let starts = note_path(&identity, folder, Note::Starts);
    if identity.has_run && !fs::exists(&starts) {
        let lost = corruption_error("it is missing, so the votes of the member are lost");
        return Err(Failure::for_irreplaceable_file(starts)(lost));
    }
    if !identity.has_run {
        // After a kill, the directory entry of the identity file may be only in the cache. A power
        // loss must not leave the node's folder without an identity.
        fs::sync_folder(folder).map_err(Failure::for_file(folder))?;
    }
    check_start(&identity, folder, start)?;
    Ok(identity)
}

/// Fails if the member in `folder` cannot do what `start` asks. A service passes the same `start`
/// each time, so a member that belongs to a cluster goes on with both `Found` and `Join`.
fn check_start(identity: &Identity, folder: &Path, start: &Start) -> Result<(), Failure> {
    let has_cluster = identity.cluster != 0;
    // The others may have founded the cluster with a founder that has met only some of them.
    let has_met_a_founder = fs::exists(&note_path(identity, folder, Note::Peers));
    match start {
        Start::Restore(backup) => check_restored_from(identity, folder, backup),
        Start::Join if !has_cluster && identity.is_founder() && !has_met_a_founder => {
            Err(Failure::CannotJoin {
                folder: folder.to_owned(),
                reason: "has only begun to found a cluster",
            })
        }
        Start::Found if !has_cluster && !identity.is_founder() => {
            Err(Failure::CannotFound(folder.to_owned()))
        }
        Start::Existing | Start::Found | Start::Join => Ok(()),
    }
}

/// Checks that `folder` was restored from `backup`. A service may pass the same `Start::Restore` at
/// every start, while later backups replace that file. But an operator who names a different
/// backup, or puts an older backup in its place, expects that backup's data, so both cases are
/// errors.
fn check_restored_from(identity: &Identity, folder: &Path, backup: &Path) -> Result<(), Failure> {
    let was_founded_with = |header| identity.founding == founding_hash(&identity.founders, header);
    let is_same_path = identity.is_restored()
        && identity.backup.iter().all(|path| absolute(path).ok() == absolute(backup).ok());
    let is_restored_from_it = match snapshot::Reader::open(backup).map(|it| it.cursor.header) {
        // Until all founders have run, the cluster has made no backup.
        Ok(header) if is_same_path && identity.has_run => header.position >= identity.inherited,
        Ok(header) => was_founded_with(Some(header)),
        // The member no longer needs the file, so it may be deleted, damaged or half copied.
        Err(_) if is_same_path => true,
        Err(error) if error.kind() == ErrorKind::NotFound => false,
        Err(error) => return Err(Failure::for_file(backup)(error)),
    };
    if !is_restored_from_it {
        return Err(Failure::NotRestored { folder: folder.to_owned(), backup: backup.to_owned() });
    }
    if identity.has_run {
        warn!(
            "{}: does not restore the backup `{}` again, but goes on from `{}`. To go back to the \
             backup, stop all members and empty their folders",
            identity.name,
            backup.display(),
            folder.display()
        );
    }
    Ok(())
}

/// Creates the folder and the identity of a new member, and imports the backup if `start` names
/// one. Fails if the folder has other files of a member, or if `start` is `Existing`.
fn create_identity(
    config: &Config,
    name: &str,
    folder: &Path,
    start: &Start,
) -> Result<Identity, Failure> {
    let segments = files::if_found(segment::list_first_positions(folder))
        .map_err(Failure::for_file(folder))?;
    if fs::exists(&node_folder(folder)) || segments.is_some_and(|segments| !segments.is_empty()) {
        let lost = corruption_error("it is missing, but the folder has other files of a member");
        return Err(Failure::for_irreplaceable_file(identity::path(folder))(lost));
    }
    if *start == Start::Existing {
        return Err(Failure::NoFolder(folder.to_owned()));
    }
    let make = || {
        if fs::exists(&folder.join(Note::Starts.name())) {
            return Err(corruption_error("it has the data of a node, but no `member.json`"));
        }
        files::create_folder(folder)?;
        // An earlier attempt may have left a backup.
        files::remove_if_exists(&snapshot_path(folder))
    };
    make().map_err(Failure::for_file(folder))?;
    let mut identity = Identity {
        format: FORMAT,
        name: name.to_owned(),
        founders: Vec::new(),
        inherited: 0,
        backup: None,
        founding: 0,
        cluster: 0,
        has_run: false,
    };
    if *start == Start::Join {
        identity.name = format!("{name}{INCARNATION}{:08x}", MessageId::begin().run as u32);
    } else {
        let mut header = None;
        if let Start::Restore(backup) = start {
            header = Some(
                import_backup(backup, &snapshot_path(folder)).map_err(Failure::for_file(backup))?,
            );
            identity.backup = Some(backup.display().to_string());
        }
        identity.founders = config.internal().map(|loc| loc.name().to_owned()).collect();
        identity.founders.sort();
        identity.inherited = header.map_or(0, |header| header.position);
        identity.founding = founding_hash(&identity.founders, header);
    }
    // Otherwise a power loss could leave the identity without the backup, or with an earlier one.
    files::sync_parent(&snapshot_path(folder)).map_err(Failure::for_file(folder))?;
    identity.write(folder)?;
    Ok(identity)
}

/// Copies `backup` to `to` while verifying it, and returns its header. The file is opened only
/// once, because a new backup may replace it.
fn import_backup(backup: &Path, to: &Path) -> io::Result<Header> {
    let reader = snapshot::Reader::open(backup)?;
    let first = reader.cursor;
    let write_copy = || {
        let mut copy = File::create(to)?;
        copy.write_all(&first.header.to_bytes())?;
        reader.copy_chunks(first, &mut copy)?;
        copy.sync()
    };
    // A part of the copy could leave the disk full.
    write_copy().or_else(|error| files::remove_if_exists(to).and(Err(error)))?;
    Ok(first.header)
}
