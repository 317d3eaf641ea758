//! The keys and their values, and the commands on them.
//!
//! Every replica executes the same commands in the same order, so this module must be
//! deterministic: it uses no clock and no randomness.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use evc_runtime::wire::{self, Reader, WireError};

use crate::resp::{self, Reply, Version, integer};

/// The names of the commands on the data.
const NAMES: [&[u8]; 11] = [
    b"get", b"set", b"mget", b"mset", b"exists", b"del", b"unlink", b"incr", b"decr", b"incrby",
    b"decrby",
];

/// The error for a read whose reply does not fit.
const TOO_LARGE: &str = "OOM the reply is too large for the memory that is left; read less at once";

/// A command that reads or writes keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command<'a> {
    /// Returns the value of a key.
    Get(&'a [u8]),
    /// Sets the value of a key.
    Set(&'a [u8], &'a [u8]),
    /// Sets several keys. Each key in the list is followed by its value.
    MSet(&'a [&'a [u8]]),
    /// Adds one to the integer value of a key.
    Incr(&'a [u8]),
    /// Subtracts one from the integer value of a key.
    Decr(&'a [u8]),
    /// Adds an integer to the value of a key.
    IncrBy(&'a [u8], &'a [u8]),
    /// Subtracts an integer from the value of a key.
    DecrBy(&'a [u8], &'a [u8]),
    /// Removes keys, and returns how many existed.
    Del(&'a [&'a [u8]]),
    /// Returns how many of the keys exist.
    Exists(&'a [&'a [u8]]),
    /// Returns the values of several keys.
    MGet(&'a [&'a [u8]]),
}

impl<'a> Command<'a> {
    /// Parses `request` as a data command. Returns `None` if it is a different kind of command.
    ///
    /// # Errors
    /// The error message for the client, if the arguments are wrong.
    pub fn read(request: &'a [&'a [u8]]) -> Result<Option<Self>, String> {
        let Some((name, arguments)) = request.split_first() else { return Ok(None) };
        let lower = name.to_ascii_lowercase();
        let command = match (lower.as_slice(), arguments) {
            (b"get", [key]) => Self::Get(key),
            (b"set", [key, value]) => Self::Set(key, value),
            (b"set", [_, _, ..]) => return Err("ERR SET takes no options here".to_owned()),
            (b"mset", pairs @ [_, _, ..]) if pairs.len().is_multiple_of(2) => Self::MSet(pairs),
            (b"incr", [key]) => Self::Incr(key),
            (b"decr", [key]) => Self::Decr(key),
            (b"incrby", [key, amount]) => Self::IncrBy(key, amount),
            (b"decrby", [key, amount]) => Self::DecrBy(key, amount),
            (b"del" | b"unlink", keys @ [_, ..]) => Self::Del(keys),
            (b"exists", keys @ [_, ..]) => Self::Exists(keys),
            (b"mget", keys @ [_, ..]) => Self::MGet(keys),
            (name, _) if NAMES.contains(&name) => return Err(wrong_number(name)),
            _ => return Ok(None),
        };
        Ok(Some(command))
    }

    /// Returns whether the command leaves the data unchanged.
    pub fn only_reads(&self) -> bool {
        matches!(self, Self::Get(_) | Self::Exists(_) | Self::MGet(_))
    }
}

/// The error for a command with too many or too few arguments.
pub fn wrong_number(name: &[u8]) -> String {
    let name = String::from_utf8_lossy(name).to_lowercase();
    format!("ERR wrong number of arguments for '{name}' command")
}

/// A map from keys to values, on which commands run.
pub trait Keys {
    /// The value of a key.
    fn value(&self, key: &[u8]) -> Option<&[u8]>;

    /// Sets `key` to `value`.
    fn set(&mut self, key: &[u8], value: &[u8]);

    /// Sets `key` to a `value` that was computed from its old value. Unlike `set`, this keeps a
    /// TTL.
    fn update(&mut self, key: &[u8], value: &[u8]) {
        self.set(key, value);
    }

    /// Removes `key`, and returns whether it existed.
    fn forget(&mut self, key: &[u8]) -> bool;
}

/// The default key-value map, which is updated in place and never copied.
type Table = BTreeMap<Vec<u8>, Vec<u8>>;

impl Keys for Table {
    fn value(&self, key: &[u8]) -> Option<&[u8]> {
        self.get(key).map(Vec::as_slice)
    }

    fn set(&mut self, key: &[u8], value: &[u8]) {
        self.insert(key.into(), value.into());
    }

    fn forget(&mut self, key: &[u8]) -> bool {
        self.remove(key).is_some()
    }
}

/// The data of one replica.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Store<K = Table>(K);

impl Store {
    /// Iterates over the keys with their values.
    pub fn entries(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        self.0.iter().map(|(key, value)| (&key[..], &value[..]))
    }

    /// Appends all keys with their values.
    pub fn encode(&self, out: &mut Vec<u8>) {
        wire::put_len(self.0.len(), out);
        for bytes in self.0.iter().flat_map(|(key, value)| [key, value]) {
            wire::put_len(bytes.len(), out);
            out.extend_from_slice(bytes);
        }
    }

    /// Reads a store that `encode` has written.
    ///
    /// # Errors
    /// If `input` does not contain an encoded store.
    pub fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut data = BTreeMap::new();
        for _ in 0..input.take_len()? {
            let mut bytes = || {
                let length = input.take_len()?;
                input.take_bytes(length).map(<[u8]>::to_vec)
            };
            data.insert(bytes()?, bytes()?);
        }
        Ok(Self(data))
    }
}

impl<K: Keys> Store<K> {
    /// Creates a store that holds the map `keys`.
    pub fn of(keys: K) -> Self {
        Self(keys)
    }

    /// Returns the store's key-value map.
    pub fn into_keys(self) -> K {
        self.0
    }

    /// Executes the data commands in `requests` and discards the replies, for when no client is
    /// waiting.
    pub fn apply(&mut self, requests: &[u8]) {
        for (request, _) in resp::requests(requests) {
            if let Ok(Some(command)) = Command::read(&request) {
                self.perform(command);
            }
        }
    }

    /// Executes the data commands in `requests`, and returns the encoded replies. `fits` reports
    /// whether the replies may grow to a given number of bytes. If not, a read receives an error
    /// instead of its values; other replies are short.
    pub fn answer(
        &mut self,
        requests: &[u8],
        version: Version,
        mut fits: impl FnMut(usize) -> bool,
    ) -> Vec<u8> {
        let mut out = Vec::new();
        for (request, _) in resp::requests(requests) {
            let Ok(Some(command)) = Command::read(&request) else { continue };
            write_if_it_fits(&self.perform(command), version, &mut fits, &mut out);
        }
        out
    }

    /// Performs a command.
    pub fn perform(&mut self, command: Command<'_>) -> Reply<'_> {
        command.perform(&mut self.0)
    }
}

/// Appends `reply` to `out`. If `fits` rejects the length that `out` would reach with the reply's
/// strings, appends an error instead.
pub fn write_if_it_fits(
    reply: &Reply<'_>,
    version: Version,
    fits: impl FnOnce(usize) -> bool,
    out: &mut Vec<u8>,
) {
    match reply.string_bytes() {
        bytes if bytes == 0 || fits(out.len() + bytes) => reply.write(version, out),
        _ => Reply::Error(TOO_LARGE.to_owned()).write(version, out),
    }
}

impl Command<'_> {
    /// Executes the command on `data`, and returns its reply.
    pub fn perform(self, data: &mut impl Keys) -> Reply<'_> {
        match self {
            Self::Get(key) => Reply::String(data.value(key)),
            Self::Set(key, value) => {
                data.set(key, value);
                Reply::Done("OK")
            }
            Self::MSet(pairs) => {
                for pair in pairs.chunks_exact(2) {
                    if let [key, value] = pair {
                        data.set(key, value);
                    }
                }
                Reply::Done("OK")
            }
            Self::Incr(key) => increment_key(data, key, Some(1)),
            Self::Decr(key) => increment_key(data, key, Some(-1)),
            Self::IncrBy(key, amount) => increment_key(data, key, integer(amount)),
            Self::DecrBy(key, amount) => match integer(amount) {
                Some(i64::MIN) => Reply::Error("ERR decrement would overflow".to_owned()),
                amount => increment_key(data, key, amount.map(|amount| -amount)),
            },
            Self::Del(keys) => {
                let removed = keys.iter().filter(|key| data.forget(key)).count();
                Reply::Integer(removed as i64)
            }
            Self::Exists(keys) => {
                let there = keys.iter().filter(|key| data.value(key).is_some()).count();
                Reply::Integer(there as i64)
            }
            Self::MGet(keys) => {
                Reply::Array(keys.iter().map(|key| Reply::String(data.value(key))).collect())
            }
        }
    }
}

/// Adds `amount` to the integer value of `key`, and returns the sum as a reply. Replies with an
/// error if `amount` is `None`, the value is not an integer, or the sum overflows.
fn increment_key(data: &mut impl Keys, key: &[u8], amount: Option<i64>) -> Reply<'static> {
    let value = data.value(key).map_or(Some(0), integer);
    let Some((value, amount)) = value.zip(amount) else {
        return Reply::Error("ERR value is not an integer or out of range".to_owned());
    };
    let Some(sum) = value.checked_add(amount) else {
        return Reply::Error("ERR increment or decrement would overflow".to_owned());
    };
    data.update(key, sum.to_string().as_bytes());
    Reply::Integer(sum)
}
