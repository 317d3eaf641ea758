//! The keys of a member, with their values, versions and expiries. A clone takes constant time.
//!
//! Keys are ordered by a hash, which is the cursor of a scan. The table has a time of its own,
//! which only scripts advance, so all members agree on which keys have expired.
//!
//! A snapshot has numbers of 8 bytes, big-endian: the format, the time, the removals and the number
//! of keys; then for each key its version, its expiry or 0, the two lengths, the key and the value.
//!
//! Format 2 also has the length of each lifetime, after the value. It ends with the number of
//! counts, and for each the count, the length of the member's name, and the name. A table has
//! format 1 until its first report, because members of earlier versions may fetch its snapshots.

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

/// The number of classes of keys for which the table remembers the last removal.
const CLASSES: usize = 4096;

/// The memory of an entry besides its key and its value, roughly.
const ENTRY_BYTES: u64 = 108;

/// The length from which a value is large.
const LARGE_BYTES: usize = 1 << 10;

/// The data of a member.
#[derive(Clone, PartialEq, Eq)]
pub struct Table {
    entries: OrdMap<Stored, Entry>,
    /// The keys that expire, by their times.
    expiries: OrdSet<(u64, Stored)>,
    /// For each class of keys, the index of the last script that has removed one.
    removals: Vector<u64>,
    /// The index of the current script.
    pub index: u64,
    /// The time in which lifetimes are measured.
    pub time: Time,
    /// The size of the data, for the quota.
    pub bytes: u64,
}

#[derive(Clone, PartialEq, Eq)]
struct Entry {
    value: Value,
    /// The index of the script that has changed it last.
    version: u64,
    /// The lifetime, behind a pointer because most keys have none. With 8 more bytes in an entry,
    /// the allocator would round each leaf of the tree up by a quarter.
    lifetime: Option<Arc<Lifetime>>,
}

/// A value that clones of the table share. The length of a large one is often a power of two. With
/// the counts of an `Arc` in front, the allocator would round it up by a quarter.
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

/// A key as it is stored. Nearly all comparisons end at the hashes, without following a pointer.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Stored {
    hash: u64,
    key: Arc<[u8]>,
}

impl Stored {
    /// A key with its hash: FNV-1a, with 63 bits, since clients read cursors as signed numbers.
    fn new(key: &[u8]) -> Self {
        let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
        let hash = key.iter().fold(0xcbf2_9ce4_8422_2325, step) & (u64::MAX >> 1);
        Self { hash, key: key.into() }
    }

    /// A lower bound of the keys with a hash.
    fn least(hash: u64) -> Self {
        Self { hash, key: Arc::default() }
    }

    fn class(&self) -> usize {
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

    fn is_live(&self, time: u64) -> bool {
        self.lifetime().is_none_or(|lifetime| lifetime.expiry.get() > time)
    }

    fn bytes(&self, stored: &Stored) -> u64 {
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
    fn live(&self, key: &[u8]) -> Option<&Entry> {
        self.entries.get(&Stored::new(key)).filter(|entry| entry.is_live(self.time.now))
    }

    /// The number of keys, including expired ones that are not removed yet.
    pub fn key_count(&self) -> usize {
        self.entries.len()
    }

    fn insert(&mut self, stored: Stored, entry: Entry) {
        self.bytes += entry.bytes(&stored);
        let lifetime = entry.lifetime();
        if let Some(old) = self.entries.insert(stored.clone(), entry) {
            self.release(&stored, &old);
        }
        if let Some(Lifetime { expiry, .. }) = lifetime {
            self.expiries.insert((expiry.get(), stored));
        }
    }

    /// Forgets the size and the expiry of an entry that is gone.
    fn release(&mut self, stored: &Stored, old: &Entry) {
        self.bytes -= old.bytes(stored);
        if let Some(Lifetime { expiry, .. }) = old.lifetime() {
            self.expiries.remove(&(expiry.get(), stored.clone()));
        }
    }

    fn remove(&mut self, stored: &Stored) -> Option<Entry> {
        let (stored, old) = self.entries.remove_with_key(stored)?;
        self.release(&stored, &old);
        self.removals.set(stored.class(), self.index);
        Some(old)
    }

    /// Gives a key a value and a lifetime.
    pub fn put(&mut self, key: &[u8], value: &[u8], lifetime: Option<Lifetime>) {
        self.insert(Stored::new(key), Entry::new(value.into(), self.index, lifetime));
    }

    /// The lifetime of a key, if the key exists and has one.
    pub fn lifetime(&self, key: &[u8]) -> Option<Lifetime> {
        self.live(key)?.lifetime()
    }

    /// Changes the lifetime of a key; `false` if there is no such key.
    pub fn expire(&mut self, key: &[u8], lifetime: Option<Lifetime>) -> bool {
        let Some(value) = self.live(key).map(|entry| entry.value.clone()) else {
            return false;
        };
        self.insert(Stored::new(key), Entry::new(value, self.index, lifetime));
        true
    }

    /// Whether a key that is stored has an expiry.
    pub fn has_expiries(&self) -> bool {
        !self.expiries.is_empty()
    }

    /// Removes up to so many keys that have expired.
    pub fn sweep(&mut self, count: usize) {
        for _ in 0..count {
            let due = self.expiries.get_min().filter(|(expiry, _)| *expiry <= self.time.now);
            let Some((_, stored)) = due.cloned() else { return };
            self.remove(&stored);
        }
    }

    /// Whether a key may have changed after the script with an index. For a key that does not
    /// exist, the removal of any key of its class counts.
    pub fn has_changed(&mut self, key: &[u8], since: u64) -> bool {
        let stored = Stored::new(key);
        match self.entries.get(&stored) {
            Some(entry) if entry.is_live(self.time.now) => entry.version > since,
            Some(_) => self.remove(&stored).is_some(),
            None => *self.removals.get(stored.class()).expect("each class has an entry") > since,
        }
    }

    /// About `count` keys from a cursor on, and the next cursor; 0 after the last key.
    pub fn scan(&self, cursor: u64, count: usize) -> (Vec<&[u8]>, u64) {
        let mut keys = Vec::new();
        let mut last = None;
        let later = self.entries.range(Stored::least(cursor)..);
        for (seen, (Stored { hash, key }, entry)) in later.enumerate() {
            // Keys with the same hash belong to one reply.
            if last.replace(hash) != Some(hash) && seen >= count {
                return (keys, *hash);
            }
            keys.extend(entry.is_live(self.time.now).then_some(&**key));
        }
        (keys, 0)
    }

    /// Reads a snapshot that was written after the script with an index.
    ///
    /// # Errors
    /// If it is not one of this program.
    pub fn read(index: u64, input: &mut dyn Read) -> io::Result<Self> {
        let [format @ (FORMAT_1 | FORMAT_2), now] = numbers(input)? else {
            return Err(invalid("it is not a snapshot of this version of kv"));
        };
        let removals = numbers::<CLASSES>(input)?.into_iter().collect();
        let mut table = Self { removals, index, ..Self::default() };
        table.time.now = now;
        let [keys] = numbers(input)?;
        for _ in 0..keys {
            let [version, expiry, key_bytes, value_bytes] = numbers(input)?;
            let stored = Stored::new(&string(key_bytes, input)?);
            let value = string(value_bytes, input)?.as_slice().into();
            let has_length = format == FORMAT_2 && expiry != 0;
            let [length] = if has_length { numbers(input)? } else { [UNKNOWN_LENGTH] };
            let lifetime = NonZero::new(expiry).map(|expiry| Lifetime { expiry, length });
            table.insert(stored, Entry::new(value, version, lifetime));
        }
        let [members] = if format == FORMAT_2 { numbers(input)? } else { [0] };
        for _ in 0..members {
            let [count, name_bytes] = numbers(input)?;
            let name = String::from_utf8(string(name_bytes, input)?);
            table.time.counts.insert(name.map_err(|_| invalid("a name in it is no text"))?, count);
        }
        Ok(table)
    }
}

fn invalid(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why)
}

fn string(length: u64, input: &mut dyn Read) -> io::Result<Vec<u8>> {
    if length > REQUEST_BYTES_MAX as u64 {
        return Err(invalid("a key, a value or a name in it is too long"));
    }
    let mut bytes = vec![0; length as usize];
    input.read_exact(&mut bytes)?;
    Ok(bytes)
}

fn numbers<const N: usize>(input: &mut dyn Read) -> io::Result<[u64; N]> {
    let mut bytes = [[0; 8]; N];
    input.read_exact(bytes.as_flattened_mut())?;
    Ok(bytes.map(u64::from_be_bytes))
}

impl WriteTo for Table {
    fn write_to(self, out: &mut dyn Write) -> io::Result<()> {
        let format = if self.time.is_counted() { FORMAT_2 } else { FORMAT_1 };
        let head = [format, self.time.now]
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
            if let Some(lifetime) = lifetime
                && format == FORMAT_2
            {
                out.write_all(&lifetime.length.to_be_bytes())?;
            }
        }
        if format == FORMAT_2 {
            out.write_all(&(self.time.counts.len() as u64).to_be_bytes())?;
            for (name, count) in &self.time.counts {
                out.write_all([*count, name.len() as u64].map(u64::to_be_bytes).as_flattened())?;
                out.write_all(name.as_bytes())?;
            }
        }
        Ok(())
    }
}

impl Keys for Table {
    fn value(&self, key: &[u8]) -> Option<&[u8]> {
        self.live(key).map(|entry| &*entry.value)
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
