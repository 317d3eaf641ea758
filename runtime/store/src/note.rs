//! Notes: a few bytes each, which are independent of logs and states.

/// The subject of a note. Each has a file of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Note {
    /// The versions of its specification that the node refuses.
    Agreement,
    /// The starts of the node.
    Starts,
    /// The last start of each of its peers.
    Peers,
    /// The same again, in case a disk goes back to an older file.
    PeersMirror,
    /// The time at which the folder was created, which a copy does not share.
    Origin,
    /// The reason for which the node must not use this folder.
    Refusal,
    /// The locations that were added or retired while it ran.
    Directory,
}

impl Note {
    /// All subjects.
    pub const ALL: [Self; 7] = [
        Self::Agreement,
        Self::Starts,
        Self::Peers,
        Self::PeersMirror,
        Self::Origin,
        Self::Refusal,
        Self::Directory,
    ];

    /// The name of its file.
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
