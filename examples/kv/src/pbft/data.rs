//! The data of a replica, which can be copied in constant time.
//!
//! Replicas keep the data as they were at checkpoints. So the data are a persistent tree: copies
//! share all unchanged subtrees, and each subtree caches its hash (R. Merkle, 1987), by which trees
//! are compared. A key's position in the tree follows from its hash, so equal data have equal
//! trees, whatever the order of insertion.

#[cfg(test)]
mod tests;

use std::cmp::Ordering;
use std::hash::Hasher;
use std::sync::{Arc, OnceLock};

use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Parameter, Value};
use kv_core::store::Keys;
use sha2::{Digest as _, Sha256};

use crate::bytes;

/// The maximum number of keys in a leaf.
const LEAF_MAX: usize = 8;

/// The number of children of an inner node: one for each value of four bits.
const PARTS: u8 = 16;

type Hash = [u8; 32];

/// A key with its value.
#[derive(Debug)]
struct Entry {
    /// The hash of the key, whose leading bits give the entry's path in the tree.
    place: Hash,
    /// The hash of the key and the value.
    digest: Hash,
    key: Box<[u8]>,
    value: Box<[u8]>,
}

impl Entry {
    fn new(key: &[u8], value: &[u8]) -> Self {
        let place = hash_key(key);
        let digest = Sha256::new().chain_update(place).chain_update(value).finalize().into();
        Self { place, digest, key: key.into(), value: value.into() }
    }
}

fn hash_key(key: &[u8]) -> Hash {
    Sha256::digest(key).into()
}

/// Returns the index of the child, in a node at `depth`, that holds the key with the hash `place`.
fn child_index(place: &Hash, depth: usize) -> u8 {
    let byte = place.get(depth / 2).copied().expect("no two keys have the same hash");
    if depth.is_multiple_of(2) { byte >> 4 } else { byte & 15 }
}

#[derive(Clone, Debug)]
enum Parts {
    /// The entries of a leaf, sorted by the hashes of their keys.
    Few(Vec<Arc<Entry>>),
    Many(Vec<Arc<Node>>),
}

/// A subtree of the Merkle tree.
#[derive(Clone, Debug)]
struct Node {
    /// The number of keys in the subtree.
    count: usize,
    parts: Parts,
    /// The digest of the subtree, computed on first use.
    digest: OnceLock<Hash>,
}

impl Node {
    /// Builds the subtree at `depth` from `entries`, which must be sorted by the hashes of their
    /// keys.
    fn new(entries: Vec<Arc<Entry>>, depth: usize) -> Self {
        let count = entries.len();
        let parts = if count <= LEAF_MAX {
            Parts::Few(entries)
        } else {
            let within = |number| {
                let all = entries.iter().filter(|entry| child_index(&entry.place, depth) == number);
                Arc::new(Self::new(all.cloned().collect(), depth + 1))
            };
            Parts::Many((0..PARTS).map(within).collect())
        };
        Self { count, parts, digest: OnceLock::new() }
    }

    fn get(&self, place: &Hash, depth: usize) -> Option<&Entry> {
        match &self.parts {
            Parts::Few(entries) => {
                entries.iter().find(|entry| entry.place == *place).map(|entry| &**entry)
            }
            Parts::Many(parts) => {
                parts.get(usize::from(child_index(place, depth)))?.get(place, depth + 1)
            }
        }
    }

    fn insert(&mut self, entry: Arc<Entry>, depth: usize) {
        match &mut self.parts {
            Parts::Few(entries) => {
                let found = entries.binary_search_by(|other| other.place.cmp(&entry.place));
                match found.map(|index| entries.get_mut(index)) {
                    Ok(Some(old)) => *old = entry,
                    Ok(None) => unreachable!("what is found is there"),
                    Err(index) => entries.insert(index, entry),
                }
                *self = Self::new(std::mem::take(entries), depth);
            }
            Parts::Many(parts) => {
                let number = usize::from(child_index(&entry.place, depth));
                let node = Arc::make_mut(parts.get_mut(number).expect("there are 16"));
                let before = node.count;
                node.insert(entry, depth + 1);
                self.count += node.count - before;
                self.digest = OnceLock::new();
            }
        }
    }

    /// Removes the entry whose key has the hash `place`. The entry must exist.
    fn remove(&mut self, place: &Hash, depth: usize) {
        self.count -= 1;
        self.digest = OnceLock::new();
        match &mut self.parts {
            Parts::Few(entries) => entries.retain(|entry| entry.place != *place),
            Parts::Many(parts) => {
                let number = usize::from(child_index(place, depth));
                let node = parts.get_mut(number).expect("there are 16");
                Arc::make_mut(node).remove(place, depth + 1);
                if self.count <= LEAF_MAX {
                    // Collapse the subtree into a leaf, so that its shape depends only on its
                    // content.
                    let mut entries = Vec::new();
                    self.for_each_entry(&mut |entry| entries.push(Arc::clone(entry)));
                    self.parts = Parts::Few(entries);
                }
            }
        }
    }

    fn for_each_entry<'a>(&'a self, visit: &mut dyn FnMut(&'a Arc<Entry>)) {
        match &self.parts {
            Parts::Few(entries) => entries.iter().for_each(visit),
            Parts::Many(parts) => {
                for node in parts.iter() {
                    node.for_each_entry(visit);
                }
            }
        }
    }

    fn digest(&self) -> &Hash {
        self.digest.get_or_init(|| {
            let mut hash = Sha256::new();
            match &self.parts {
                Parts::Few(entries) => {
                    hash.update([0]);
                    for entry in entries.iter() {
                        hash.update(entry.digest);
                    }
                }
                Parts::Many(parts) => {
                    hash.update([1]);
                    for node in parts.iter() {
                        hash.update(node.digest());
                    }
                }
            }
            hash.finalize().into()
        })
    }
}

/// Keys with their values.
#[derive(Clone, Debug)]
pub struct Data(Arc<Node>);

impl Data {
    fn entries(&self) -> Vec<&Entry> {
        let mut entries = Vec::with_capacity(self.0.count);
        self.0.for_each_entry(&mut |entry| entries.push(&**entry));
        entries
    }
}

impl Default for Data {
    fn default() -> Self {
        Self(Arc::new(Node::new(Vec::new(), 0)))
    }
}

impl Keys for Data {
    fn value(&self, key: &[u8]) -> Option<&[u8]> {
        self.0.get(&hash_key(key), 0).map(|entry| &*entry.value)
    }

    fn set(&mut self, key: &[u8], value: &[u8]) {
        Arc::make_mut(&mut self.0).insert(Arc::new(Entry::new(key, value)), 0);
    }

    fn forget(&mut self, key: &[u8]) -> bool {
        let place = hash_key(key);
        let found = self.0.get(&place, 0).is_some();
        if found {
            Arc::make_mut(&mut self.0).remove(&place, 0);
        }
        found
    }
}

/// Compares only the digests, because it is infeasible to find different data with the same digest.
impl PartialEq for Data {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.0.digest() == other.0.digest()
    }
}

impl Eq for Data {}

impl Ord for Data {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.digest().cmp(other.0.digest())
    }
}

impl PartialOrd for Data {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl std::hash::Hash for Data {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.digest().hash(state);
    }
}

impl Datum for Data {
    const TYPE_NAME: Option<&'static str> = Some("Data");

    fn to_value(&self) -> Value {
        let text = |entry: &Entry| (bytes::to_value(&entry.key), bytes::to_value(&entry.value));
        Value::Map(self.entries().into_iter().map(text).collect())
    }

    fn from_value(value: &Value) -> Option<Self> {
        let Value::Map(entries) = value else { return None };
        let mut data = Self::default();
        for (key, value) in entries {
            data.set(&bytes::from_value(key)?, &bytes::from_value(value)?);
        }
        Some(data)
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_len(self.0.count, out);
        for entry in self.entries() {
            bytes::encode(&entry.key, out);
            bytes::encode(&entry.value, out);
        }
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut data = Self::default();
        for _ in 0..input.take_len()? {
            let key = bytes::decode(input)?;
            data.set(key, bytes::decode(input)?);
        }
        Ok(data)
    }
}

impl Parameter for Data {
    fn from_value(value: &Value) -> Option<Self> {
        Datum::from_value(value)
    }

    fn into_value(self) -> Value {
        self.to_value()
    }
}
