//! The files in a data folder with which a node and its peers detect stale copies of a folder.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::UNIX_EPOCH;

use evc_runtime::Loc;
use evc_runtime::wire::WireError;
use evc_store::{Kept, Note, Notes, StoreError};

use crate::admission::{DataFolder, Unconfirmed};
use crate::handshake::{MessageId, Peers};
use crate::note_writer::NoteWriter;
use crate::starts::Starts;
use crate::stop::Stopping;

/// The records for detecting stale data folders, after the current start has been added.
pub(crate) struct RestartNotes {
    pub folder: DataFolder,
    pub peers: Peers,
}

/// The records for detecting stale data folders, as a starting node reads them from disk. Folders
/// of formats 1 to 3 have none.
pub(super) struct Stored {
    starts: Starts,
    peers: [Peers; 2],
    origin: Option<Vec<u8>>,
    refusal: Option<String>,
}

impl Stored {
    pub fn read(kept: &Kept) -> Result<Self, WireError> {
        let note = |note| kept.notes.get(&note).map(Vec::as_slice);
        let [peers, mirror] = Peers::NOTES.map(|it| note(it).map(Peers::from_bytes).transpose());
        Ok(Self {
            starts: note(Note::Starts).map(Starts::from_bytes).transpose()?.unwrap_or_default(),
            peers: [peers?, mirror?].map(Option::unwrap_or_default),
            origin: note(Note::Origin).map(<[u8]>::to_vec),
            refusal: note(Note::Refusal).map(|text| String::from_utf8_lossy(text).into_owned()),
        })
    }

    /// Records the current start in the data folder, and determines whether all peers must confirm
    /// the folder. `sent` counts the messages sent before this start. A new folder gets its file
    /// `origin` only then, if `if_new` has a reason to wait for the peers.
    pub fn record_start(
        self,
        at: Loc,
        path: &Path,
        sent: &BTreeMap<Loc, u64>,
        mut notes: Notes,
        if_new: Option<Unconfirmed>,
        stopping: Stopping,
    ) -> Result<RestartNotes, StoreError> {
        let Self { mut starts, peers: found, origin, refusal } = self;
        starts.push_start(MessageId::begin().run, sent.clone());
        notes.write(Note::Starts, &starts.to_bytes())?;
        let peers = Peers::merge(&found);
        for (note, found) in Peers::NOTES.into_iter().zip(found) {
            if found != peers {
                notes.write(note, &peers.to_bytes())?;
            }
        }
        let unconfirmed = match (origin, creation_time(path), if_new) {
            (None, created, Some(reason)) => Some((reason, created.unwrap_or_default())),
            (Some(origin), Some(created), _) if origin != created => {
                Some((Unconfirmed::Copy, created))
            }
            (None, Some(created), None) => notes.write(Note::Origin, &created).map(|()| None)?,
            (Some(_), _, _) | (None, None, None) => None,
        };
        let note_writer = NoteWriter::new(at, notes, stopping);
        let folder =
            DataFolder { path: path.to_owned(), note_writer, starts, unconfirmed, refusal };
        Ok(RestartNotes { folder, peers })
    }
}

/// Returns the creation time of `folder`, encoded as nanoseconds since 1970, if the file system
/// records it.
fn creation_time(folder: &Path) -> Option<Vec<u8>> {
    if evc_store::fs::is_simulated() {
        return None;
    }
    let created = std::fs::metadata(folder).and_then(|metadata| metadata.created()).ok()?;
    Some(created.duration_since(UNIX_EPOCH).ok()?.as_nanos().to_be_bytes().to_vec())
}
