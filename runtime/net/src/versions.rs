//! The versions of a specification with which a node works.
//!
//! A node works with every version whose messages fit its own, with two exceptions. If `--from`
//! names its predecessor, it accepts only that predecessor, its own version and its successor. And
//! once it has agreed to a [switch](crate::switch), it rejects older versions. Clients are never
//! rejected for their version.

pub(crate) mod lineage;
pub(crate) mod parameters;
pub(crate) mod renumbering;
pub(crate) mod translator;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use evc_runtime::upgrade::Table;
use evc_store::{Note, Notes};

use crate::directory::Directory;
use crate::versions::lineage::{ANY, Agreement, Stage, UNKNOWN};
use crate::versions::parameters::Parameters;

/// The version of its specification that one side of a connection announces in the handshake.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct VersionInfo {
    pub stage: Stage,
    /// The digest of this side's version, or [`UNKNOWN`]. `predecessor` is the same for the
    /// previous version.
    pub version: u128,
    pub predecessor: u128,
}

/// The purpose of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Messages,
    /// Asks the node to reject older versions.
    Agree,
    /// Asks the node to accept older versions again, unless it has switched.
    Withdraw,
    /// Asks the node to reject older versions permanently, before it receives the messages of this
    /// connection.
    Switch,
    /// Asks the node only to test whether the connecting node has lost state.
    Inquiry,
    /// Asks the node to hand the connection to its application.
    Bulk,
    /// Asks the node to send its outputs for the connecting guest.
    Outputs,
}

impl Purpose {
    /// Returns the purpose that `number` encodes in a hello.
    pub fn from_number(number: u8) -> Option<Self> {
        use Purpose::{Agree, Bulk, Inquiry, Messages, Outputs, Switch, Withdraw};
        [Messages, Agree, Withdraw, Switch, Inquiry, Bulk, Outputs]
            .get(usize::from(number))
            .copied()
    }
}

/// The versions that a node or a client knows.
#[derive(Debug)]
pub(crate) struct Versions {
    /// The message types of this side's version.
    pub table: Arc<Table>,
    /// The directory, if this is a node. Only the versions of the nodes in it are checked.
    pub directory: Option<Directory>,
    pub parameters: Parameters,
    /// Whether `--from` names the previous version.
    has_named_predecessor: bool,
    /// Whether this side only queries the message types of its peers, and sends no messages.
    is_probe: bool,
    agreement: Mutex<Agreement>,
    /// The writer that stores the agreement in a data folder. Its lock is held while the agreement
    /// is changed.
    notes: Arc<tokio::sync::Mutex<Option<Notes>>>,
}

/// The versions that a node knows when it starts.
pub(crate) struct VersionSettings {
    pub table: Table,
    pub parameters: Parameters,
    pub has_named_predecessor: bool,
    pub directory: Option<Directory>,
    pub agreement: Agreement,
    pub notes: Option<Notes>,
}

impl Versions {
    /// Creates the version state of a node from `settings`.
    pub fn new(settings: VersionSettings) -> Self {
        let VersionSettings {
            table,
            parameters,
            has_named_predecessor,
            directory,
            agreement,
            notes,
        } = settings;
        let agreement = Mutex::new(agreement);
        let notes = Arc::new(notes.into());
        Self {
            table: Arc::new(table),
            directory,
            parameters,
            has_named_predecessor,
            is_probe: false,
            agreement,
            notes,
        }
    }

    /// Creates the version state of a client.
    pub fn for_client(table: Table) -> Self {
        let agreement = Agreement::default();
        Self::new(VersionSettings {
            table,
            parameters: Parameters::default(),
            has_named_predecessor: false,
            directory: None,
            agreement,
            notes: None,
        })
    }

    /// Creates the version state of a client that asks nodes to agree on `version`.
    pub fn for_coordinator(table: Table, version: u128) -> Self {
        let versions = Self::for_client(table);
        versions.lock_agreement().version = version;
        versions
    }

    /// Creates the version state of a probe, which is a client that only queries nodes for their
    /// message types.
    pub fn for_probe(table: Table) -> Self {
        Self { is_probe: true, ..Self::for_client(table) }
    }

    /// Returns the message table to send in reply to the peer's table `theirs`. A probe echoes the
    /// peer's table, so that every peer accepts it.
    pub fn table_to_answer_with<'t>(&'t self, theirs: &'t Table) -> &'t Table {
        if self.is_probe { theirs } else { &self.table }
    }

    fn is_node(&self, loc: Loc) -> bool {
        self.directory.as_ref().is_some_and(|directory| directory.is_node(loc))
    }

    fn lock_agreement(&self) -> MutexGuard<'_, Agreement> {
        // No code under the lock can panic.
        self.agreement.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns this side's version info for a handshake.
    pub fn version_info(&self) -> VersionInfo {
        let Agreement { stage, version, predecessor, .. } = *self.lock_agreement();
        VersionInfo { stage, version, predecessor }
    }

    /// Checks that this side may exchange messages now with `loc`, which runs the version `peer`.
    pub fn check_peer_version(&self, loc: Loc, peer: VersionInfo) -> Result<(), String> {
        let own = self.lock_agreement();
        if peer.version == own.version || [own.version, peer.version].contains(&ANY) {
            return Ok(());
        }
        let is_successor = peer.predecessor == own.version;
        let is_adjacent = is_successor || [own.predecessor, UNKNOWN].contains(&peer.version);
        let why = match () {
            () if !self.is_node(loc) => return Ok(()),
            () if own.rejected_versions().contains(&peer.version) => {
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

    /// Applies the step of a version switch that `purpose` requests, if any. Once this returns, the
    /// effect survives a crash.
    pub async fn apply_switch_request(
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
        let before = self.lock_agreement().clone();
        if ![peer.version, ANY].contains(&before.version) || before.version == UNKNOWN {
            return Err("it runs another version of the specification".to_owned());
        }
        let stage = if before.stage == Stage::Switched { Stage::Switched } else { wanted };
        let after = Agreement { stage, ..before };
        let bytes = after.to_bytes();
        let write = move || {
            (notes.as_mut().map(|notes| notes.write(Note::Agreement, &bytes)).transpose(), notes)
        };
        let (written, _notes) =
            tokio::task::spawn_blocking(write).await.expect("it does not panic");
        written.map_err(|error| error.to_string())?;
        *self.lock_agreement() = after;
        Ok(())
    }
}
