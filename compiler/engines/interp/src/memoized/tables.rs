//! Tables that several threads fill and read.
//!
//! The ID that a value gets depends on the scheduling of threads, so no result may depend on it.

use std::hash::{BuildHasher, Hash};
use std::sync::{PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use foldhash::fast::FixedState;
use hashbrown::HashTable;

/// The number of shards of a table. Each shard has its own lock, so that threads seldom wait.
const PARTS: usize = 1 << PART_BITS;

/// The number of bits of a value's ID that select its shard.
const PART_BITS: u32 = 6;

/// The maximum number of values in a shard. Higher IDs are reserved for other meanings.
const PLACES_MAX: u32 = (1 << (31 - PART_BITS)) - 1;

fn read_lock<T>(part: &RwLock<T>) -> RwLockReadGuard<'_, T> {
    part.read().unwrap_or_else(PoisonError::into_inner)
}

fn write_lock<T>(part: &RwLock<T>) -> RwLockWriteGuard<'_, T> {
    part.write().unwrap_or_else(PoisonError::into_inner)
}

fn hash(key: &(impl Hash + ?Sized)) -> u64 {
    FixedState::default().hash_one(key)
}

/// Returns the index of the shard for `hash`, and the shard. Within the shard, other bits of the
/// hash are used.
fn shard_for_hash<T>(parts: &[RwLock<T>], hash: u64) -> (usize, &RwLock<T>) {
    let part = (hash >> 24) as usize % PARTS;
    (part, parts.get(part).expect("a table has all its parts"))
}

/// A concurrent interner, which gives each distinct value an ID.
pub(super) struct Values<T> {
    parts: Vec<RwLock<Part<T>>>,
}

struct Part<T> {
    /// The index of each value in `all`.
    places: HashTable<u32>,
    all: Vec<T>,
}

impl<T: Eq + Hash> Part<T> {
    fn find(&self, hash: u64, value: &T) -> Option<u32> {
        let is_it = |place: &u32| self.all.get(*place as usize) == Some(value);
        self.places.find(hash, is_it).copied()
    }

    fn add(&mut self, hash: u64, value: T) -> u32 {
        let place = u32::try_from(self.all.len()).expect("memory ends before the numbers");
        assert!(place < PLACES_MAX, "memory ends before the numbers");
        self.all.push(value);
        let hash_of = |place: &u32| self::hash(&self.all.get(*place as usize));
        self.places.insert_unique(hash, place, hash_of);
        place
    }
}

impl<T: Clone + Eq + Hash> Values<T> {
    pub fn new() -> Self {
        let part = |_| RwLock::new(Part { places: HashTable::new(), all: Vec::new() });
        Self { parts: (0..PARTS).map(part).collect() }
    }

    /// Returns the ID of `value`, and assigns a new ID if the value is new. The highest bit of an
    /// ID is 0.
    pub fn intern(&self, value: &T) -> u32 {
        let hash = hash(&Some(value));
        let (at, part) = shard_for_hash(&self.parts, hash);
        let known = read_lock(part).find(hash, value);
        let place = known.unwrap_or_else(|| {
            let mut part = write_lock(part);
            // Another thread may have added it.
            part.find(hash, value).unwrap_or_else(|| part.add(hash, value.clone()))
        });
        place << PART_BITS | at as u32
    }

    /// Calls `look` with the value that has the ID `number`.
    pub fn with_value<R>(&self, number: u32, look: impl FnOnce(&T) -> R) -> R {
        let part = self.parts.get(number as usize % PARTS).expect("a table has all its parts");
        let part = read_lock(part);
        look(part.all.get((number >> PART_BITS) as usize).expect("a number has a value"))
    }

    /// Returns a clone of the value that has the ID `number`.
    pub fn get(&self, number: u32) -> T {
        self.with_value(number, T::clone)
    }
}

/// A cache of results, keyed by the inputs that they depend on.
pub(super) struct Table<K, V>(Vec<RwLock<HashTable<(K, V)>>>);

impl<K: Eq + Hash, V: Clone> Table<K, V> {
    pub fn new() -> Self {
        Self((0..PARTS).map(|_| RwLock::default()).collect())
    }

    /// Returns the cached result for `key`, and calls `compute` if there is none yet.
    pub fn get_or_compute(&self, key: K, compute: impl FnOnce(&K) -> V) -> V {
        let hash = hash(&key);
        let (_, part) = shard_for_hash(&self.0, hash);
        if let Some((_, result)) = read_lock(part).find(hash, |(known, _)| *known == key) {
            return result.clone();
        }
        let result = compute(&key);
        let mut part = write_lock(part);
        // Another thread may have computed it, too. The first result counts.
        match part.find(hash, |(known, _)| *known == key) {
            Some((_, first)) => first.clone(),
            None => {
                part.insert_unique(hash, (key, result.clone()), |(known, _)| self::hash(known));
                result
            }
        }
    }
}
