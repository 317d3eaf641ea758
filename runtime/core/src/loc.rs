//! Locations of processes and clients.
//!
//! A [`Loc`] is as cheap as a number, because protocols compare and copy locations all the time.
//! Names are interned for the life of the program. So the names that peers send are either rejected
//! or [limited](Loc::admit).

use std::cell::Cell;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::atomic::{self, AtomicUsize};
use std::sync::{Mutex, OnceLock, PoisonError};

/// The maximum number of new names that a program interns from outside input.
const ADMITTED_MAX: usize = 1 << 16;
/// The maximum length in bytes of a new name from outside input.
const ADMITTED_BYTES_MAX: usize = 255;

/// An interned name.
#[derive(Debug)]
struct Entry {
    name: Box<str>,
    /// Hash of the name, so that hashing a location is the same in every run.
    digest: u64,
    /// The first eight bytes of the name as a big-endian number, for fast comparisons.
    prefix: u64,
}

/// A location. Copying is cheap; order and hash are those of the name.
#[derive(Clone, Copy)]
pub struct Loc(&'static Entry);

/// Returns the global table of interned locations, by name.
fn intern_table() -> &'static Mutex<BTreeMap<&'static str, Loc>> {
    static NAMES: OnceLock<Mutex<BTreeMap<&'static str, Loc>>> = OnceLock::new();
    NAMES.get_or_init(Mutex::default)
}

/// How many locations a thread caches.
const CACHED: usize = 64;

thread_local! {
    /// A cache of [`intern_table`], indexed by hash, so that decoding a location takes no lock.
    static CACHE: [Cell<Option<Loc>>; CACHED] = const { [const { Cell::new(None) }; CACHED] };
}

/// Hashes `name` with 64-bit FNV-1a, which suits names of a few bytes.
fn hash_name(name: &str) -> u64 {
    name.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

impl Loc {
    /// Returns the location called `name`, and interns the name for the life of the program. Use
    /// [`Loc::lookup`] for names that come from outside.
    pub fn new(name: &str) -> Self {
        let mut names = intern_table().lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(loc) = names.get(name) {
            return *loc;
        }
        let padded = name.bytes().chain(std::iter::repeat(0)).take(8);
        let prefix = padded.fold(0, |prefix, byte| prefix << 8 | u64::from(byte));
        let entry: &'static Entry =
            Box::leak(Box::new(Entry { name: name.into(), digest: hash_name(name), prefix }));
        names.insert(&entry.name, Self(entry));
        Self(entry)
    }

    /// Returns the location called `name`, if [`Loc::new`] has created it before. Names from peers
    /// are looked up here, so that they cannot fill the memory.
    pub fn lookup(name: &str) -> Option<Self> {
        CACHE.with(|cache| {
            let slot =
                cache.get(hash_name(name) as usize % CACHED).expect("a remainder is an index");
            if slot.get().is_none_or(|loc| loc.name() != name) {
                slot.set(
                    intern_table()
                        .lock()
                        .unwrap_or_else(PoisonError::into_inner)
                        .get(name)
                        .copied(),
                );
            }
            slot.get()
        })
    }

    /// Returns the location for a `name` from outside input, and interns the name if it is new.
    /// Returns `None` if a new name is longer than 255 bytes, or if 65,536 new names have already
    /// been admitted.
    pub fn admit(name: &str) -> Option<Self> {
        static ADMITTED: AtomicUsize = AtomicUsize::new(0);
        Self::lookup(name).or_else(|| {
            let is_admitted = name.len() <= ADMITTED_BYTES_MAX
                && ADMITTED.fetch_add(1, atomic::Ordering::Relaxed) < ADMITTED_MAX;
            is_admitted.then(|| Self::new(name))
        })
    }

    /// Returns the hash of the location's name.
    pub(crate) fn name_hash(self) -> u64 {
        self.0.digest
    }

    /// Returns the name of the location.
    pub fn name(self) -> &'static str {
        &self.0.name
    }
}

impl PartialEq for Loc {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Eq for Loc {}

impl Ord for Loc {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        if self.0.prefix == other.0.prefix && self != other {
            return compare_full_names(*self, *other);
        }
        self.0.prefix.cmp(&other.0.prefix)
    }
}

/// Compares two locations by their full names. This is the slow path for names with the same first
/// eight bytes.
#[cold]
#[inline(never)]
fn compare_full_names(a: Loc, b: Loc) -> Ordering {
    a.name().cmp(b.name())
}

impl PartialOrd for Loc {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Loc {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.digest);
    }
}

impl fmt::Display for Loc {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.name)
    }
}

impl fmt::Debug for Loc {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.name)
    }
}

#[cfg(test)]
mod tests {
    use super::{CACHED, Loc};

    #[test]
    fn names_that_share_a_slot_of_the_cache_stay_apart() {
        let names: Vec<String> = (0..4 * CACHED).map(|n| format!("cached-{n}")).collect();
        for name in &names {
            assert_eq!(Loc::lookup(name), None);
            let loc = Loc::new(name);
            assert_eq!(Loc::lookup(name), Some(loc));
        }
        assert!(names.iter().all(|name| Loc::lookup(name) == Some(Loc::new(name))));
    }

    #[test]
    fn locations_have_the_order_of_their_names() {
        let names = ["", "a", "a\0", "a1", "b", "replica-", "replica-10", "replica-2", "z", "é"];
        for a in names {
            for b in names {
                assert_eq!(Loc::new(a).cmp(&Loc::new(b)), a.cmp(b), "{a:?} and {b:?}");
            }
        }
    }
}
