//! Determines the versions that a starting node works with, from its process, its data folder and
//! `--from`.

use evc_runtime::upgrade::Table;
use evc_runtime::{Loc, Process};

use super::start::Start;
use crate::directory::Directory;
use crate::journal::{DataError, Predecessor};
use crate::signing::PublicKeys;
use crate::versions::lineage::{self, ANY, Agreement, Lineage, UNKNOWN};
use crate::versions::parameters::Parameters;
use crate::versions::{VersionSettings, Versions};

/// The inputs that determine the versions of a starting node.
pub(super) struct Node<'n> {
    pub at: Loc,
    pub directory: &'n Directory,
    /// The node's message types.
    pub table: Table,
    pub parameters: Parameters,
    pub predecessor: Option<&'n Predecessor>,
}

impl Node<'_> {
    /// Returns the versions that the node works with. Also records in `keys` the versions for which
    /// values may have been signed.
    ///
    /// # Errors
    /// If neither the configuration nor the folder says which version `--from` names.
    pub fn resolve_versions<P: Process>(
        self,
        start: &mut Start<P>,
        keys: &PublicKeys,
    ) -> Result<Versions, DataError> {
        let Self { at, directory, table, parameters, predecessor } = self;
        let version = start
            .process
            .as_ref()
            .map_or(ANY, |process| lineage::version_digest(&process.storage()));
        let (lineage, notes) = start.lineage.take().unzip();
        let Lineage { predecessor: remembered, mut former, agreement, signed_for } =
            lineage.unwrap_or_default();
        // The configuration may have lost a parameter that only the old version has.
        let named = match predecessor.and_then(|named| named.old_digest_and_table(at)).transpose() {
            Err(_) if remembered != UNKNOWN => None,
            named => named?,
        };
        let (named, old) = named.unzip();
        let named = named.filter(|named| ![version, ANY].contains(named));
        former.push(remembered);
        let agreement =
            Agreement::carry_over_to(agreement, version, named.unwrap_or(remembered), &former);

        let fingerprints = signed_for.into_iter().chain(old.as_ref().map(|old| old.fingerprint));
        fingerprints.for_each(|fingerprint| keys.scopes.accept_fingerprint(fingerprint));
        let has_named_predecessor = named.is_some();
        let directory = Some(directory.clone());
        Ok(Versions::new(VersionSettings {
            table,
            parameters,
            has_named_predecessor,
            directory,
            agreement,
            notes,
        }))
    }
}
