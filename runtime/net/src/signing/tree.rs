//! Merkle trees, with which one signature covers several values.
//!
//! A leaf is the SHA-256 of a byte 0, a salt and the digest of a value. An inner node is the
//! SHA-256 of a byte 1 and its two children, the smaller one first. A node without a sibling moves
//! up to the next level unchanged. So the root follows from a value and the siblings on its path to
//! the root.
//!
//! If the signature has to cover the type of a value, the first sibling of its leaf is the 16
//! characters `evml signed type` and the [tag](TypeTag) of the type.

#[cfg(test)]
mod tests;

use evc_runtime::digest::Digest;
use evc_runtime::signed::{HASH_BYTES, Place, SALT_BYTES};
use evc_runtime::signed_types::TypeTag;
use sha2::{Digest as _, Sha256};

type Hash = [u8; HASH_BYTES];

/// The first half of a sibling whose second half is the tag of a type.
const BEFORE_TAG: &[u8; 16] = b"evml signed type";

/// Returns the Merkle path of a value that is alone in its tree. The path contains only the type
/// `tag`, if there is one.
pub(super) fn single_value_path(salt: [u8; SALT_BYTES], tag: Option<TypeTag>) -> Place {
    let sibling = |tag| [*BEFORE_TAG, tag].concat().try_into().expect("two halves fill a hash");
    Place { salt, beside: tag.into_iter().map(sibling).collect() }
}

/// Returns the type tag in the Merkle path `place`, if there is one.
pub(super) fn type_tag_in_path(place: &Place) -> Option<TypeTag> {
    place.beside.first()?.strip_prefix(BEFORE_TAG)?.try_into().ok()
}

fn hash_leaf(salt: &[u8; SALT_BYTES], value: &Digest) -> Hash {
    Sha256::new().chain_update([0]).chain_update(salt).chain_update(value.bytes()).finalize().into()
}

/// Returns the hash of the inner node with the children `one` and `other`, in either order.
fn hash_inner_node(one: &Hash, other: &Hash) -> Hash {
    let first = one.min(other);
    let second = one.max(other);
    Sha256::new().chain_update([1]).chain_update(first).chain_update(second).finalize().into()
}

/// Computes the root hash from the digest `value` and its Merkle path `place`.
pub(super) fn compute_root(value: &Digest, place: &Place) -> Hash {
    place
        .beside
        .iter()
        .fold(hash_leaf(&place.salt, value), |node, beside| hash_inner_node(&node, beside))
}

/// Builds one Merkle tree from `values`, each with its initial [path](single_value_path). Returns
/// the root, and the extended paths in the same order.
pub(super) fn build_merkle_tree(values: Vec<(&Digest, Place)>) -> (Hash, Vec<Place>) {
    let mut level: Vec<Hash> =
        values.iter().map(|(value, place)| compute_root(value, place)).collect();
    let mut places: Vec<Place> = values.into_iter().map(|(_, place)| place).collect();
    let mut height = 0;
    while level.len() > 1 {
        for (number, place) in places.iter_mut().enumerate() {
            place.beside.extend(level.get((number >> height) ^ 1));
        }
        level = level
            .chunks(2)
            .map(|pair| match pair {
                [one, other] => hash_inner_node(one, other),
                _ => *pair.first().expect("no chunk is empty"),
            })
            .collect();
        height += 1;
    }
    (*level.first().expect("a tree has values"), places)
}
