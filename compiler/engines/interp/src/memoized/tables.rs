//! Tables that several threads fill and read.
//!
//! Which number a value gets depends on the threads, so no result may depend on it.

use std::hash::{BuildHasher, Hash};
use std::sync::{PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use foldhash::fast::FixedState;
use hashbrown::HashTable;

/// The number of parts of a table. Each part has its own lock, so that threads seldom wait.
const PARTS: usize = 1 << PART_BITS;

/// The number of bits of a value's number that select its part.
const PART_BITS: u32 = 6;

/// The maximum number of values in a part. The numbers above those of values have other meanings.
const PLACES_MAX: u32 = (1 << (31 - PART_BITS)) - 1;

fn read<T>(part: &RwLock<T>) -> RwLockReadGuard<'_, T> {
    part.read().unwrap_or_else(PoisonError::into_inner)
}

fn write<T>(part: &RwLock<T>) -> RwLockWriteGuard<'_, T> {
    part.write().unwrap_or_else(PoisonError::into_inner)
}

fn hash(key: &(impl Hash + ?Sized)) -> u64 {
    FixedState::default().hash_one(key)
}

/// The part of a table for a hash. Within the part, other bits of the hash matter.
fn part_of<T>(parts: &[RwLock<T>], hash: u64) -> (usize, &RwLock<T>) {
    let part = (hash >> 24) as usize % PARTS;
    (part, parts.get(part).expect("a table has all its parts"))
}

/// Distinct values with their numbers.
pub(super) struct Values<T> {
    parts: Vec<RwLock<Part<T>>>,
}

struct Part<T> {
    /// The place of each value among all.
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

    /// The number of a value, whose highest bit is 0. A new value gets a new number.
    pub fn number(&self, value: &T) -> u32 {
        let hash = hash(&Some(value));
        let (at, part) = part_of(&self.parts, hash);
        let known = read(part).find(hash, value);
        let place = known.unwrap_or_else(|| {
            let mut part = write(part);
            // Another thread may have added it.
            part.find(hash, value).unwrap_or_else(|| part.add(hash, value.clone()))
        });
        place << PART_BITS | at as u32
    }

    /// Looks at the value with a number.
    pub fn with<R>(&self, number: u32, look: impl FnOnce(&T) -> R) -> R {
        let part = self.parts.get(number as usize % PARTS).expect("a table has all its parts");
        let part = read(part);
        look(part.all.get((number >> PART_BITS) as usize).expect("a number has a value"))
    }

    /// The value with a number.
    pub fn get(&self, number: u32) -> T {
        self.with(number, T::clone)
    }
}

/// A cache of results, keyed by the inputs that they depend on.
pub(super) struct Table<K, V>(Vec<RwLock<HashTable<(K, V)>>>);

impl<K: Eq + Hash, V: Clone> Table<K, V> {
    pub fn new() -> Self {
        Self((0..PARTS).map(|_| RwLock::default()).collect())
    }

    /// The result for a key, computed if it is not known.
    pub fn get(&self, key: K, compute: impl FnOnce(&K) -> V) -> V {
        let hash = hash(&key);
        let (_, part) = part_of(&self.0, hash);
        if let Some((_, result)) = read(part).find(hash, |(known, _)| *known == key) {
            return result.clone();
        }
        let result = compute(&key);
        let mut part = write(part);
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
