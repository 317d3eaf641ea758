//! The versions that a node has run, and the versions that it rejects.

use std::collections::BTreeSet;

use evc_runtime::Storage;
use evc_runtime::wire::{self, Reader, WireError};

/// The version of a peer or a module that does not state its version, because it was built by an
/// older evc.
pub(crate) const UNKNOWN: u128 = 0;

/// The version of a node without a process, which is compatible with every other version.
pub(crate) const ANY: u128 = u128::MAX;

/// Returns the version digest in a process's `storage` description, or `UNKNOWN`.
pub(crate) fn version_digest(storage: &Storage) -> u128 {
    storage.description.as_ref().and_then(|described| described.version().ok()).unwrap_or(UNKNOWN)
}

/// The versions that a node has run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Lineage {
    /// The version before this one, or [`UNKNOWN`].
    pub predecessor: u128,
    /// The other versions that the node has run before.
    pub former: Vec<u128>,
    pub agreement: Agreement,
    /// The fingerprints for which an older evc may have signed values.
    pub signed_for: Vec<u128>,
}

/// The stage of a node in a version switch, after which it rejects older versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// The node still works with its predecessor.
    #[default]
    Open,
    /// The node rejects older versions, unless a client withdraws the request.
    Agreed,
    /// The node rejects older versions permanently, and may have received the message of the
    /// switch.
    Switched,
}

impl Stage {
    /// Returns the stage that `number` encodes.
    pub fn from_number(number: u8) -> Option<Self> {
        [Self::Open, Self::Agreed, Self::Switched].get(usize::from(number)).copied()
    }
}

/// A node's agreement to a version switch, which is stored in its data folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Agreement {
    /// The version that has agreed. `predecessor` is the version before it.
    pub version: u128,
    pub predecessor: u128,
    /// The other versions that the node had run by then.
    pub former: Vec<u128>,
    pub stage: Stage,
    /// The versions that the node rejects because of earlier agreements.
    pub retired: Vec<u128>,
}

impl Agreement {
    /// Returns the versions that the node rejects, sorted.
    pub fn rejected_versions(&self) -> Vec<u128> {
        let mut refused = self.retired.clone();
        if self.stage > Stage::Open {
            refused.extend([self.predecessor, UNKNOWN]);
            refused.extend(self.former.iter().copied());
        }
        refused.sort_unstable();
        refused.dedup();
        refused
    }

    /// Returns the agreement of a node that now starts with `version`, after it has run the
    /// `earlier` versions. What an earlier version agreed to can no longer be withdrawn.
    pub fn carry_over_to(self, version: u128, predecessor: u128, earlier: &[u128]) -> Self {
        if self.version == version && self.stage > Stage::Open {
            return self;
        }
        let former = known_versions_except(earlier.iter().copied(), [version, predecessor]);
        Self { version, predecessor, former, stage: Stage::Open, retired: self.rejected_versions() }
    }

    /// Encodes the agreement for the data folder.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = vec![self.stage as u8];
        out.extend(self.version.to_be_bytes());
        out.extend(self.predecessor.to_be_bytes());
        put_digests(&self.retired, &mut out);
        put_last_digests(&self.former, &mut out);
        out
    }

    /// Decodes an agreement from `bytes`.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, WireError> {
        let mut input = Reader::trusting(bytes);
        let number = input.take_byte()?;
        let agreement = Self {
            stage: Stage::from_number(number).ok_or(WireError::UnknownVariant(number.into()))?,
            version: take_digest(&mut input)?,
            predecessor: take_digest(&mut input)?,
            retired: take_digests(&mut input)?,
            former: take_last_digests(&mut input)?,
        };
        input.finish().map(|()| agreement)
    }
}

/// Returns `versions` sorted and deduplicated, without `UNKNOWN`, `ANY` and the two in `except`.
pub(crate) fn known_versions_except(
    versions: impl Iterator<Item = u128>,
    except: [u128; 2],
) -> Vec<u128> {
    let is_other = |version: &u128| !except.contains(version) && ![UNKNOWN, ANY].contains(version);
    versions.filter(is_other).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Appends digests as the last part of a record, or nothing if there are none.
pub(crate) fn put_last_digests(digests: &[u128], out: &mut Vec<u8>) {
    if !digests.is_empty() {
        put_digests(digests, out);
    }
}

/// Reads digests that are the last part of a record, if it has that part.
pub(crate) fn take_last_digests(input: &mut Reader<'_>) -> Result<Vec<u128>, WireError> {
    if input.remaining() == 0 { Ok(Vec::new()) } else { take_digests(input) }
}

/// Appends `digests` to `out`, preceded by their count.
pub(crate) fn put_digests(digests: &[u128], out: &mut Vec<u8>) {
    wire::put_len(digests.len(), out);
    out.extend(digests.iter().flat_map(|digest| digest.to_be_bytes()));
}

/// Reads a list of digests that is preceded by its count.
pub(crate) fn take_digests(input: &mut Reader<'_>) -> Result<Vec<u128>, WireError> {
    (0..input.take_len()?).map(|_| take_digest(input)).collect()
}

/// Reads a digest.
pub(crate) fn take_digest(input: &mut Reader<'_>) -> Result<u128, WireError> {
    let bytes = input.take_bytes(size_of::<u128>())?;
    Ok(u128::from_be_bytes(bytes.try_into().expect("the slice has 16 bytes")))
}
