//! Merkle trees, with which one signature covers several values.
//!
//! A leaf is the SHA-256 of a byte 0, a salt and the digest of a value. An inner node is the
//! SHA-256 of a byte 1 and its two children, the smaller one first. A node without a sibling moves
//! up to the next level unchanged. So the root follows from a value and the siblings on its path to
//! the root.

#[cfg(test)]
mod tests;

use evc_runtime::digest::Digest;
use evc_runtime::signed::{HASH_BYTES, Place, SALT_BYTES};
use sha2::{Digest as _, Sha256};

type Hash = [u8; HASH_BYTES];

fn leaf(salt: &[u8; SALT_BYTES], value: &Digest) -> Hash {
    Sha256::new().chain_update([0]).chain_update(salt).chain_update(value.bytes()).finalize().into()
}

fn join(one: &Hash, other: &Hash) -> Hash {
    let first = one.min(other);
    let second = one.max(other);
    Sha256::new().chain_update([1]).chain_update(first).chain_update(second).finalize().into()
}

/// The root of the tree in which a value has that place.
pub(super) fn root(value: &Digest, place: &Place) -> Hash {
    place.beside.iter().fold(leaf(&place.salt, value), |node, beside| join(&node, beside))
}

/// The root of a tree with these values, each with its salt, and their places in the same order.
pub(super) fn build(values: &[([u8; SALT_BYTES], &Digest)]) -> (Hash, Vec<Place>) {
    let place = |(salt, _): &([u8; SALT_BYTES], _)| Place { salt: *salt, beside: Vec::new() };
    let mut places: Vec<Place> = values.iter().map(place).collect();
    let mut level: Vec<Hash> = values.iter().map(|(salt, value)| leaf(salt, value)).collect();
    let mut height = 0;
    while level.len() > 1 {
        for (number, place) in places.iter_mut().enumerate() {
            place.beside.extend(level.get((number >> height) ^ 1));
        }
        level = level
            .chunks(2)
            .map(|pair| match pair {
                [one, other] => join(one, other),
                _ => *pair.first().expect("no chunk is empty"),
            })
            .collect();
        height += 1;
    }
    (*level.first().expect("a tree has values"), places)
}
