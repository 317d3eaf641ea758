//! The data of a replica, of which a copy costs nothing.
//!
//! Replicas keep the data as they were at checkpoints. So this is a tree whose copies share all
//! that is equal, and whose parts remember their hashes (R. Merkle, 1987), by which two are
//! compared. The places of keys in the tree follow from their hashes, so equal data have equal
//! trees, in whatever order they came.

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

/// How many keys a part has at most that has no parts.
const LEAF_MAX: usize = 8;

/// How many parts there are in a part: one for each half of a byte.
const PARTS: u8 = 16;

type Hash = [u8; 32];

/// A key with its value.
#[derive(Debug)]
struct Entry {
    /// The hash of the key, whose beginning says where the entry is.
    place: Hash,
    /// The hash of both.
    digest: Hash,
    key: Box<[u8]>,
    value: Box<[u8]>,
}

impl Entry {
    fn new(key: &[u8], value: &[u8]) -> Self {
        let place = place(key);
        let digest = Sha256::new().chain_update(place).chain_update(value).finalize().into();
        Self { place, digest, key: key.into(), value: value.into() }
    }
}

fn place(key: &[u8]) -> Hash {
    Sha256::digest(key).into()
}

/// In which of the parts at this depth a key is.
fn part(place: &Hash, depth: usize) -> u8 {
    let byte = place.get(depth / 2).copied().expect("no two keys have the same hash");
    if depth.is_multiple_of(2) { byte >> 4 } else { byte & 15 }
}

#[derive(Clone, Debug)]
enum Parts {
    /// Entries in the order of their places.
    Few(Vec<Arc<Entry>>),
    Many(Vec<Arc<Node>>),
}

/// A part of the data.
#[derive(Clone, Debug)]
struct Node {
    /// How many keys it has.
    count: usize,
    parts: Parts,
    /// Its digest, computed on first use.
    digest: OnceLock<Hash>,
}

impl Node {
    /// The part at that depth with these entries, which are in order.
    fn new(entries: Vec<Arc<Entry>>, depth: usize) -> Self {
        let count = entries.len();
        let parts = if count <= LEAF_MAX {
            Parts::Few(entries)
        } else {
            let within = |number| {
                let all = entries.iter().filter(|entry| part(&entry.place, depth) == number);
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
            Parts::Many(parts) => parts.get(usize::from(part(place, depth)))?.get(place, depth + 1),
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
                let number = usize::from(part(&entry.place, depth));
                let node = Arc::make_mut(parts.get_mut(number).expect("there are 16"));
                let before = node.count;
                node.insert(entry, depth + 1);
                self.count += node.count - before;
                self.digest = OnceLock::new();
            }
        }
    }

    /// Removes a key that is there.
    fn remove(&mut self, place: &Hash, depth: usize) {
        self.count -= 1;
        self.digest = OnceLock::new();
        match &mut self.parts {
            Parts::Few(entries) => entries.retain(|entry| entry.place != *place),
            Parts::Many(parts) => {
                let number = usize::from(part(place, depth));
                let node = parts.get_mut(number).expect("there are 16");
                Arc::make_mut(node).remove(place, depth + 1);
                if self.count <= LEAF_MAX {
                    // As if there had never been more.
                    let mut entries = Vec::new();
                    self.each(&mut |entry| entries.push(Arc::clone(entry)));
                    self.parts = Parts::Few(entries);
                }
            }
        }
    }

    fn each<'a>(&'a self, visit: &mut dyn FnMut(&'a Arc<Entry>)) {
        match &self.parts {
            Parts::Few(entries) => entries.iter().for_each(visit),
            Parts::Many(parts) => parts.iter().for_each(|node| node.each(visit)),
        }
    }

    fn digest(&self) -> &Hash {
        self.digest.get_or_init(|| {
            let mut hash = Sha256::new();
            match &self.parts {
                Parts::Few(entries) => {
                    hash.update([0]);
                    entries.iter().for_each(|entry| hash.update(entry.digest));
                }
                Parts::Many(parts) => {
                    hash.update([1]);
                    parts.iter().for_each(|node| hash.update(node.digest()));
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
        self.0.each(&mut |entry| entries.push(&**entry));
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
        self.0.get(&place(key), 0).map(|entry| &*entry.value)
    }

    fn set(&mut self, key: &[u8], value: &[u8]) {
        Arc::make_mut(&mut self.0).insert(Arc::new(Entry::new(key, value)), 0);
    }

    fn forget(&mut self, key: &[u8]) -> bool {
        let place = place(key);
        let found = self.0.get(&place, 0).is_some();
        if found {
            Arc::make_mut(&mut self.0).remove(&place, 0);
        }
        found
    }
}

/// Finding other data with the same digest is infeasible.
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
