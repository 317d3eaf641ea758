//! The keys of a member, with their values, versions and expiries. A clone takes constant time.
//!
//! Keys are ordered by a hash, which is the cursor of a scan. The table has a time of its own,
//! which only scripts advance, so all members agree on which keys have expired.
//!
//! A snapshot has numbers of 8 bytes, big-endian: the format, the time, the removals and the number
//! of keys; then for each key its version, its expiry or 0, the two lengths, the key, the value,
//! and the length of its TTL if it has one. It ends with the number of clock counts, and for each
//! of them the count, the length of the member's name, and the name. Format 1, which is only read,
//! lacks the lengths of TTLs and the counts.

use std::io::{self, Read, Write};
use std::num::NonZero;
use std::ops::Deref;
use std::sync::Arc;

use evc_log::WriteTo;
use imbl::{OrdMap, OrdSet, Vector};

use super::time::{Lifetime, Time, UNKNOWN_LENGTH};
use crate::resp::REQUEST_BYTES_MAX;
use crate::store::Keys;

const FORMAT_1: u64 = u64::from_be_bytes(*b"kv\0\0\0\0\0\x01");
const FORMAT_2: u64 = u64::from_be_bytes(*b"kv\0\0\0\0\0\x02");

/// The number of hash buckets (*classes*) of keys. The table remembers the last removal in each
/// class.
const CLASSES: usize = 4096;

/// The memory of an entry besides its key and its value, roughly.
const ENTRY_BYTES: u64 = 108;

/// The length from which a value is stored as `Value::Large`.
const LARGE_BYTES: usize = 1 << 10;

/// The data of a member.
#[derive(Clone, PartialEq, Eq)]
pub struct Table {
    entries: OrdMap<Stored, Entry>,
    /// The keys that have a TTL, ordered by expiry time.
    expiries: OrdSet<(u64, Stored)>,
    /// For each class of keys, the index of the last script that removed a key of that class.
    removals: Vector<u64>,
    /// The index of the current script.
    pub index: u64,
    /// The logical time in which TTLs are measured.
    pub time: Time,
    /// The size of the data, for the quota.
    pub bytes: u64,
}

#[derive(Clone, PartialEq, Eq)]
struct Entry {
    value: Value,
    /// The index of the script that last changed the entry.
    version: u64,
    /// The TTL, stored through a pointer because most keys have none. With 8 more bytes in an
    /// entry, the allocator would round each leaf of the tree up by a quarter.
    lifetime: Option<Arc<Lifetime>>,
}

/// A value that clones of the table share. A large value gets its own allocation because its length
/// is often a power of two: with the reference counts of an `Arc` in front, the allocator would
/// round it up by a quarter.
#[derive(Clone, PartialEq, Eq)]
enum Value {
    Small(Arc<[u8]>),
    Large(Arc<Vec<u8>>),
}

impl From<&[u8]> for Value {
    fn from(bytes: &[u8]) -> Self {
        match bytes.len() {
            ..LARGE_BYTES => Self::Small(bytes.into()),
            _ => Self::Large(bytes.to_vec().into()),
        }
    }
}

impl Deref for Value {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Self::Small(bytes) => bytes,
            Self::Large(bytes) => bytes,
        }
    }
}

/// A key with its hash. The hashes decide nearly all comparisons, without following a pointer.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Stored {
    hash: u64,
    key: Arc<[u8]>,
}

impl Stored {
    /// Pairs `key` with its FNV-1a hash, cut to 63 bits because clients read cursors as signed
    /// numbers.
    fn new(key: &[u8]) -> Self {
        let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
        let hash = key.iter().fold(0xcbf2_9ce4_8422_2325, step) & (u64::MAX >> 1);
        Self { hash, key: key.into() }
    }

    /// Returns a lower bound for all keys whose hash is `hash`.
    fn lower_bound(hash: u64) -> Self {
        Self { hash, key: Arc::default() }
    }

    fn removal_class(&self) -> usize {
        (self.hash % CLASSES as u64) as usize
    }
}

impl Entry {
    fn new(value: Value, version: u64, lifetime: Option<Lifetime>) -> Self {
        Self { value, version, lifetime: lifetime.map(Arc::new) }
    }

    fn lifetime(&self) -> Option<Lifetime> {
        self.lifetime.as_deref().copied()
    }

    /// Returns whether the entry has not expired at `time`.
    fn is_live(&self, time: u64) -> bool {
        self.lifetime().is_none_or(|lifetime| lifetime.expiry.get() > time)
    }

    /// Returns the size of the entry with the key `stored`, as counted against the quota.
    fn size_in_bytes(&self, stored: &Stored) -> u64 {
        ENTRY_BYTES + (stored.key.len() + self.value.len()) as u64
    }
}

impl Default for Table {
    fn default() -> Self {
        let removals = std::iter::repeat_n(0, CLASSES).collect();
        let entries = OrdMap::new();
        Self {
            entries,
            expiries: OrdSet::new(),
            removals,
            index: 0,
            time: Time::default(),
            bytes: 0,
        }
    }
}

impl Table {
    /// Returns the entry of `key`, unless it is missing or has expired.
    fn live_entry(&self, key: &[u8]) -> Option<&Entry> {
        self.entries.get(&Stored::new(key)).filter(|entry| entry.is_live(self.time.now))
    }

    /// The number of keys, including expired ones that are not removed yet.
    pub fn key_count(&self) -> usize {
        self.entries.len()
    }

    fn insert(&mut self, stored: Stored, entry: Entry) {
        self.bytes += entry.size_in_bytes(&stored);
        let lifetime = entry.lifetime();
        if let Some(old) = self.entries.insert(stored.clone(), entry) {
            self.account_for_removal(&stored, &old);
        }
        if let Some(Lifetime { expiry, .. }) = lifetime {
            self.expiries.insert((expiry.get(), stored));
        }
    }

    /// Subtracts the size of the removed entry `old`, and deletes its expiry.
    fn account_for_removal(&mut self, stored: &Stored, old: &Entry) {
        self.bytes -= old.size_in_bytes(stored);
        if let Some(Lifetime { expiry, .. }) = old.lifetime() {
            self.expiries.remove(&(expiry.get(), stored.clone()));
        }
    }

    fn remove(&mut self, stored: &Stored) -> Option<Entry> {
        let (stored, old) = self.entries.remove_with_key(stored)?;
        self.account_for_removal(&stored, &old);
        self.removals.set(stored.removal_class(), self.index);
        Some(old)
    }

    /// Sets `key` to `value`, with the TTL `lifetime`.
    pub fn put(&mut self, key: &[u8], value: &[u8], lifetime: Option<Lifetime>) {
        self.insert(Stored::new(key), Entry::new(value.into(), self.index, lifetime));
    }

    /// Returns the TTL of `key`, if the key exists and has one.
    pub fn lifetime(&self, key: &[u8]) -> Option<Lifetime> {
        self.live_entry(key)?.lifetime()
    }

    /// Sets or removes the TTL of `key`. Returns `false` if there is no such key.
    pub fn expire(&mut self, key: &[u8], lifetime: Option<Lifetime>) -> bool {
        let Some(value) = self.live_entry(key).map(|entry| entry.value.clone()) else {
            return false;
        };
        self.insert(Stored::new(key), Entry::new(value, self.index, lifetime));
        true
    }

    /// Returns whether any stored key has a TTL.
    pub fn has_expiries(&self) -> bool {
        !self.expiries.is_empty()
    }

    /// Removes up to `count` expired keys.
    pub fn sweep(&mut self, count: usize) {
        for _ in 0..count {
            let due = self.expiries.get_min().filter(|(expiry, _)| *expiry <= self.time.now);
            let Some((_, stored)) = due.cloned() else { return };
            self.remove(&stored);
        }
    }

    /// Returns whether `key` may have changed after the script with the index `since`. For a key
    /// that does not exist, the removal of any key in the same hash class counts as a change.
    pub fn has_changed(&mut self, key: &[u8], since: u64) -> bool {
        let stored = Stored::new(key);
        match self.entries.get(&stored) {
            Some(entry) if entry.is_live(self.time.now) => entry.version > since,
            Some(_) => self.remove(&stored).is_some(),
            None => {
                *self.removals.get(stored.removal_class()).expect("each class has an entry") > since
            }
        }
    }

    /// Returns about `count` keys starting at `cursor`, and the next cursor, which is 0 after the
    /// last key.
    pub fn scan(&self, cursor: u64, count: usize) -> (Vec<&[u8]>, u64) {
        let mut keys = Vec::new();
        let mut last = None;
        let later = self.entries.range(Stored::lower_bound(cursor)..);
        for (seen, (Stored { hash, key }, entry)) in later.enumerate() {
            // Keys with the same hash belong to one reply.
            if last.replace(hash) != Some(hash) && seen >= count {
                return (keys, *hash);
            }
            keys.extend(entry.is_live(self.time.now).then_some(&**key));
        }
        (keys, 0)
    }

    /// Reads a table from a snapshot that was written after the script `index`.
    ///
    /// # Errors
    /// If `input` is not a snapshot that this program can read.
    pub fn read(index: u64, input: &mut dyn Read) -> io::Result<Self> {
        let [format @ (FORMAT_1 | FORMAT_2), now] = read_u64s(input)? else {
            return Err(invalid_data_error("it is not a snapshot of this version of kv"));
        };
        let removals = read_u64s::<CLASSES>(input)?.into_iter().collect();
        let mut table = Self { removals, index, ..Self::default() };
        table.time.now = now;
        let [keys] = read_u64s(input)?;
        for _ in 0..keys {
            let [version, expiry, key_bytes, value_bytes] = read_u64s(input)?;
            let stored = Stored::new(&read_bytes(key_bytes, input)?);
            let value = read_bytes(value_bytes, input)?.as_slice().into();
            let has_length = format == FORMAT_2 && expiry != 0;
            let [length] = if has_length { read_u64s(input)? } else { [UNKNOWN_LENGTH] };
            let lifetime = NonZero::new(expiry).map(|expiry| Lifetime { expiry, length });
            table.insert(stored, Entry::new(value, version, lifetime));
        }
        let [members] = if format == FORMAT_2 { read_u64s(input)? } else { [0] };
        for _ in 0..members {
            let [count, name_bytes] = read_u64s(input)?;
            let name = String::from_utf8(read_bytes(name_bytes, input)?);
            table
                .time
                .counts
                .insert(name.map_err(|_| invalid_data_error("a name in it is no text"))?, count);
        }
        Ok(table)
    }
}

fn invalid_data_error(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why)
}

/// Reads `length` bytes from `input`. Fails if that is more than a request can contain.
fn read_bytes(length: u64, input: &mut dyn Read) -> io::Result<Vec<u8>> {
    if length > REQUEST_BYTES_MAX as u64 {
        return Err(invalid_data_error("a key, a value or a name in it is too long"));
    }
    let mut bytes = vec![0; length as usize];
    input.read_exact(&mut bytes)?;
    Ok(bytes)
}

/// Reads `N` big-endian numbers from `input`.
fn read_u64s<const N: usize>(input: &mut dyn Read) -> io::Result<[u64; N]> {
    let mut bytes = [[0; 8]; N];
    input.read_exact(bytes.as_flattened_mut())?;
    Ok(bytes.map(u64::from_be_bytes))
}

impl WriteTo for Table {
    fn write_to(self, out: &mut dyn Write) -> io::Result<()> {
        let head = [FORMAT_2, self.time.now]
            .into_iter()
            .chain(self.removals)
            .chain([self.entries.len() as u64]);
        out.write_all(&head.flat_map(u64::to_be_bytes).collect::<Vec<_>>())?;
        for (Stored { key, .. }, Entry { value, version, lifetime }) in &self.entries {
            let expiry = lifetime.as_ref().map_or(0, |lifetime| lifetime.expiry.get());
            let numbers = [*version, expiry, key.len() as u64, value.len() as u64];
            out.write_all(numbers.map(u64::to_be_bytes).as_flattened())?;
            out.write_all(key)?;
            out.write_all(value)?;
            if let Some(lifetime) = lifetime {
                out.write_all(&lifetime.length.to_be_bytes())?;
            }
        }
        out.write_all(&(self.time.counts.len() as u64).to_be_bytes())?;
        for (name, count) in &self.time.counts {
            out.write_all([*count, name.len() as u64].map(u64::to_be_bytes).as_flattened())?;
            out.write_all(name.as_bytes())?;
        }
        Ok(())
    }
}

impl Keys for Table {
    fn value(&self, key: &[u8]) -> Option<&[u8]> {
        self.live_entry(key).map(|entry| &*entry.value)
    }

    fn set(&mut self, key: &[u8], value: &[u8]) {
        self.put(key, value, None);
    }

    fn update(&mut self, key: &[u8], value: &[u8]) {
        self.put(key, value, self.lifetime(key));
    }

    fn forget(&mut self, key: &[u8]) -> bool {
        self.remove(&Stored::new(key)).is_some_and(|old| old.is_live(self.time.now))
    }
}
