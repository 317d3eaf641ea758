//! Notes are small metadata files in a data folder, independent of logs and states.

/// The kinds of small metadata files (notes) in a data folder. Each kind has its own file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Note {
    /// The versions of its specification that the node rejects.
    Agreement,
    /// The starts of the node.
    Starts,
    /// The last start of each of its peers.
    Peers,
    /// A second copy of `Peers`, in case the disk reverts one file to an older version.
    PeersMirror,
    /// The time at which the folder was created, which a copy does not share.
    Origin,
    /// The reason for which the node must not use this folder.
    Refusal,
    /// The locations that were added or retired while the node ran.
    Directory,
}

impl Note {
    /// All kinds of notes.
    pub const ALL: [Self; 7] = [
        Self::Agreement,
        Self::Starts,
        Self::Peers,
        Self::PeersMirror,
        Self::Origin,
        Self::Refusal,
        Self::Directory,
    ];

    /// Returns the name of the note's file.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Agreement => "note",
            Self::Starts => "starts",
            Self::Peers => "peers",
            Self::PeersMirror => "peers-mirror",
            Self::Origin => "origin",
            Self::Refusal => "refused",
            Self::Directory => "directory",
        }
    }
}
