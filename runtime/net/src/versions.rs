//! The versions of a specification with which a node works.
//!
//! A node works with every version whose messages fit its own, with two exceptions. If `--from`
//! names its predecessor, it accepts only that predecessor, its own version and its successor. And
//! once it has agreed to a [switch](crate::switch), it refuses older versions. Clients are never
//! refused for their version.

pub(crate) mod lineage;
pub(crate) mod renumbering;
pub mod switch;
pub(crate) mod translator;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use evc_runtime::upgrade::Table;
use evc_store::{Note, Notes};

use crate::directory::Directory;
use crate::versions::lineage::{ANY, Agreement, Stage, UNKNOWN};

/// The description that one side of a connection gives of its specification.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct VersionInfo {
    pub stage: Stage,
    /// The digests of its version and of the one before it, or [`UNKNOWN`].
    pub version: u128,
    pub predecessor: u128,
}

/// The purpose of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Messages,
    /// The node shall refuse older versions.
    Agree,
    /// It shall accept them again, unless it has switched.
    Withdraw,
    /// It shall refuse them permanently, before it receives the messages of this connection.
    Switch,
    /// It shall only challenge the node that connects.
    Inquiry,
    /// It shall give the connection to its application.
    Bulk,
    /// It shall send its outputs for the guest that connects.
    Outputs,
}

impl Purpose {
    /// The purpose with this number.
    pub fn numbered(number: u8) -> Option<Self> {
        use Purpose::{Agree, Bulk, Inquiry, Messages, Outputs, Switch, Withdraw};
        [Messages, Agree, Withdraw, Switch, Inquiry, Bulk, Outputs]
            .get(usize::from(number))
            .copied()
    }
}

/// The versions that a node or a client knows.
#[derive(Debug)]
pub(crate) struct Versions {
    /// Its messages.
    pub table: Arc<Table>,
    /// The messages of its predecessor, if one is named.
    pub old: Option<Arc<Table>>,
    /// The directory, if this is a node. Only the versions of the nodes in it are checked.
    pub directory: Option<Directory>,
    /// Whether `--from` names its predecessor.
    has_named_predecessor: bool,
    /// Whether it only asks for the messages of its peers, and sends none.
    is_probe: bool,
    agreement: Mutex<Agreement>,
    /// The writer that keeps the agreement in a data folder. Changes of the agreement hold its
    /// lock.
    notes: Arc<tokio::sync::Mutex<Option<Notes>>>,
}

/// The versions that a node knows when it starts.
pub(crate) struct VersionSettings {
    pub table: Table,
    /// The messages of the version after `--from`.
    pub old: Option<Table>,
    pub has_named_predecessor: bool,
    pub directory: Option<Directory>,
    pub agreement: Agreement,
    pub notes: Option<Notes>,
}

impl Versions {
    /// The versions of a node.
    pub fn new(settings: VersionSettings) -> Self {
        let VersionSettings { table, old, has_named_predecessor, directory, agreement, notes } =
            settings;
        let old = old.filter(|old| old.fingerprint != table.fingerprint).map(Arc::new);
        let agreement = Mutex::new(agreement);
        let notes = Arc::new(notes.into());
        Self {
            table: Arc::new(table),
            old,
            directory,
            has_named_predecessor,
            is_probe: false,
            agreement,
            notes,
        }
    }

    /// The versions of a client, which may know the messages of the version before.
    pub fn of_client(table: Table, old: Option<Table>) -> Self {
        let agreement = Agreement::default();
        Self::new(VersionSettings {
            table,
            old,
            has_named_predecessor: false,
            directory: None,
            agreement,
            notes: None,
        })
    }

    /// The versions of a client that asks nodes to agree on a version.
    pub fn of_coordinator(table: Table, version: u128) -> Self {
        let versions = Self::of_client(table, None);
        versions.agreement().version = version;
        versions
    }

    /// The versions of a probe: a client that only asks nodes for their messages.
    pub fn of_probe(table: Table) -> Self {
        Self { is_probe: true, ..Self::of_client(table, None) }
    }

    /// The table that it sends in reply to a peer's table. A probe echoes the peer's, so that every
    /// peer accepts it.
    pub fn answer_to<'t>(&'t self, theirs: &'t Table) -> &'t Table {
        if self.is_probe { theirs } else { &self.table }
    }

    fn is_node(&self, loc: Loc) -> bool {
        self.directory.as_ref().is_some_and(|directory| directory.is_node(loc))
    }

    fn agreement(&self) -> MutexGuard<'_, Agreement> {
        // No code under the lock can panic.
        self.agreement.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Its version info for a handshake.
    pub fn version_info(&self) -> VersionInfo {
        let Agreement { stage, version, predecessor, .. } = *self.agreement();
        VersionInfo { stage, version, predecessor }
    }

    /// Checks that it may exchange messages with a peer now.
    pub fn admit(&self, loc: Loc, peer: VersionInfo) -> Result<(), String> {
        let own = self.agreement();
        if peer.version == own.version || [own.version, peer.version].contains(&ANY) {
            return Ok(());
        }
        let is_successor = peer.predecessor == own.version;
        let is_adjacent = is_successor || [own.predecessor, UNKNOWN].contains(&peer.version);
        let why = match () {
            () if !self.is_node(loc) => return Ok(()),
            () if own.refused().contains(&peer.version) => {
                "runs an old version of the specification, which the nodes have agreed to refuse"
            }
            () if own.stage > Stage::Open && !is_successor => {
                "runs another version of the specification than the one that the nodes have agreed \
                 on; a newer one has to name that with `--from`"
            }
            () if self.has_named_predecessor && !is_adjacent => {
                "runs a third version of the specification: all nodes need the version after \
                 `--from` before one gets the next"
            }
            () => return Ok(()),
        };
        Err(format!("`{loc}` {why}"))
    }

    /// Carries out the purpose of a peer's connection. Once this returns, the effect survives a
    /// crash.
    pub async fn serve(
        &self,
        purpose: Purpose,
        from: Loc,
        peer: VersionInfo,
    ) -> Result<(), String> {
        let wanted = match purpose {
            Purpose::Messages | Purpose::Inquiry | Purpose::Bulk | Purpose::Outputs => {
                return Ok(());
            }
            Purpose::Agree => Stage::Agreed,
            Purpose::Withdraw => Stage::Open,
            Purpose::Switch => Stage::Switched,
        };
        if self.is_node(from) {
            return Err("only a client can ask for a switch".to_owned());
        }
        let mut notes = Arc::clone(&self.notes).lock_owned().await;
        let before = self.agreement().clone();
        if ![peer.version, ANY].contains(&before.version) || before.version == UNKNOWN {
            return Err("it runs another version of the specification".to_owned());
        }
        let stage = if before.stage == Stage::Switched { Stage::Switched } else { wanted };
        let after = Agreement { stage, ..before };
        let bytes = after.bytes();
        let write = move || {
            (notes.as_mut().map(|notes| notes.write(Note::Agreement, &bytes)).transpose(), notes)
        };
        let (written, _notes) =
            tokio::task::spawn_blocking(write).await.expect("it does not panic");
        written.map_err(|error| error.to_string())?;
        *self.agreement() = after;
        Ok(())
    }
}
