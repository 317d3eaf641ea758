//! The data commands of a Raft server: the commands of the [store], plus conditional writes, expiry
//! and scans.

use super::pattern;
use super::table::Table;
use crate::resp::{Reply, integer};
use crate::store::{self, Keys, wrong_number};

const NAMES: [&[u8]; 10] = [
    b"setnx", b"setex", b"psetex", b"expire", b"pexpire", b"persist", b"ttl", b"pttl", b"scan",
    b"dbsize",
];

const SYNTAX: &str = "ERR syntax error";
const NO_INTEGER: &str = "ERR value is not an integer or out of range";

/// The maximum number of keys that one `SCAN` examines, and the maximum length of its pattern.
const SCAN_KEYS_MAX: usize = 10_000;
const PATTERN_BYTES_MAX: usize = 256;

/// The expiry that `SET` gives a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    /// The key does not expire.
    Never,
    /// The key keeps its current TTL (`KEEPTTL`).
    Keep,
    /// The key expires after this many milliseconds.
    After(u64),
}

/// The arguments of `SET`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Put<'a> {
    key: &'a [u8],
    value: &'a [u8],
    /// Whether the key has to exist (`XX`), or must not (`NX`).
    exists: Option<bool>,
    expiry: Expiry,
}

/// A command that reads or writes keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command<'a> {
    /// A command that all back ends support.
    Plain(store::Command<'a>),
    /// `SET` with options.
    Set(Put<'a>),
    /// `SETNX`, which replies with a number.
    SetNew(Put<'a>),
    /// Makes a key expire after this many milliseconds, or at once if the number is 0.
    Expire(&'a [u8], u64),
    /// Removes the TTL of a key.
    Persist(&'a [u8]),
    /// Returns the time until a key expires. The number is the unit of the reply, in milliseconds.
    Ttl(&'a [u8], u64),
    /// Returns the next keys that match a pattern.
    Scan {
        /// 0, or the cursor of the last reply.
        cursor: u64,
        /// The pattern.
        pattern: &'a [u8],
        /// How many keys to examine.
        count: usize,
    },
    /// The number of keys.
    Size,
}

/// Parses `time`, which counts units of `unit` milliseconds, and returns it in milliseconds. A
/// negative time becomes 0.
fn parse_milliseconds(time: &[u8], unit: i64) -> Result<u64, String> {
    let time = integer(time).and_then(|time| time.checked_mul(unit)).ok_or(NO_INTEGER)?;
    Ok(time.max(0).unsigned_abs())
}

/// Parses the TTL of a `SET`, which counts units of `unit` milliseconds and must be positive.
fn parse_ttl(time: &[u8], unit: i64) -> Result<Expiry, String> {
    match parse_milliseconds(time, unit)? {
        0 => Err("ERR invalid expire time in 'set' command".to_owned()),
        time => Ok(Expiry::After(time)),
    }
}

/// Parses the `options` of `SET key value`: `NX` or `XX`, and `EX`, `PX` or `KEEPTTL`.
fn parse_set<'a>(key: &'a [u8], value: &'a [u8], mut options: &[&[u8]]) -> Result<Put<'a>, String> {
    let mut put = Put { key, value, exists: None, expiry: Expiry::Never };
    while let [option, rest @ ..] = options {
        options = rest;
        let is_timed = put.expiry != Expiry::Never;
        match (option.to_ascii_lowercase().as_slice(), rest) {
            (b"nx", _) if put.exists != Some(true) => put.exists = Some(false),
            (b"xx", _) if put.exists != Some(false) => put.exists = Some(true),
            (b"keepttl", _) if !is_timed => put.expiry = Expiry::Keep,
            (unit @ (b"ex" | b"px"), [time, rest @ ..]) if !is_timed => {
                put.expiry = parse_ttl(time, if unit == b"ex" { 1000 } else { 1 })?;
                options = rest;
            }
            _ => return Err(format!("{SYNTAX}; SET takes NX or XX, and EX, PX or KEEPTTL")),
        }
    }
    Ok(put)
}

/// Parses the arguments of `SCAN`: the `cursor`, and the options `MATCH` and `COUNT`.
fn parse_scan<'a>(cursor: &[u8], options: &[&'a [u8]]) -> Result<Command<'a>, String> {
    let cursor =
        integer(cursor).and_then(|it| u64::try_from(it).ok()).ok_or("ERR invalid cursor")?;
    let mut pattern: &[u8] = b"*";
    let mut count = 10;
    for option in options.chunks(2) {
        match option {
            [name, text] if name.eq_ignore_ascii_case(b"match") => pattern = text,
            [name, number] if name.eq_ignore_ascii_case(b"count") => {
                let number = integer(number).and_then(|it| usize::try_from(it).ok());
                count = number.filter(|number| *number > 0).ok_or(NO_INTEGER)?;
            }
            _ => return Err(format!("{SYNTAX}; SCAN takes MATCH and COUNT")),
        }
    }
    if pattern.len() > PATTERN_BYTES_MAX {
        return Err(format!("ERR a pattern has at most {PATTERN_BYTES_MAX} bytes"));
    }
    Ok(Command::Scan { cursor, pattern, count: count.min(SCAN_KEYS_MAX) })
}

impl<'a> Command<'a> {
    /// Parses `request` as a data command. Returns `None` if it is a different kind of command.
    ///
    /// # Errors
    /// The error message for the client, if the arguments are wrong.
    pub fn read(request: &'a [&'a [u8]]) -> Result<Option<Self>, String> {
        let Some((name, arguments)) = request.split_first() else { return Ok(None) };
        let command = match (name.to_ascii_lowercase().as_slice(), arguments) {
            (b"set", [key, value, options @ ..]) => Self::Set(parse_set(key, value, options)?),
            (b"setnx", [key, value]) => Self::SetNew(parse_set(key, value, &[b"nx"])?),
            (b"setex", [key, time, value]) => Self::Set(parse_set(key, value, &[b"ex", time])?),
            (b"psetex", [key, time, value]) => Self::Set(parse_set(key, value, &[b"px", time])?),
            (b"expire", [key, time]) => Self::Expire(key, parse_milliseconds(time, 1000)?),
            (b"pexpire", [key, time]) => Self::Expire(key, parse_milliseconds(time, 1)?),
            (b"persist", [key]) => Self::Persist(key),
            (b"ttl", [key]) => Self::Ttl(key, 1000),
            (b"pttl", [key]) => Self::Ttl(key, 1),
            (b"scan", [cursor, options @ ..]) => parse_scan(cursor, options)?,
            (b"dbsize", []) => Self::Size,
            (name, _) if NAMES.contains(&name) => return Err(wrong_number(name)),
            _ => return Ok(store::Command::read(request)?.map(Self::Plain)),
        };
        Ok(Some(command))
    }

    /// Returns whether the command leaves the data unchanged.
    pub fn only_reads(&self) -> bool {
        match self {
            Self::Plain(command) => command.only_reads(),
            Self::Ttl(..) | Self::Scan { .. } | Self::Size => true,
            Self::Set(_) | Self::SetNew(_) | Self::Expire(..) | Self::Persist(_) => false,
        }
    }

    /// Returns whether the command can make the data larger.
    pub fn adds(&self) -> bool {
        let frees = matches!(
            self,
            Self::Plain(store::Command::Del(_)) | Self::Expire(..) | Self::Persist(_)
        );
        !frees && !self.only_reads()
    }

    /// Returns whether the command may give a key a TTL.
    pub fn has_lifetime(&self) -> bool {
        matches!(self, Self::Set(Put { expiry: Expiry::After(_), .. }) | Self::Expire(_, 1..))
    }

    /// Executes the command on `table`, and returns its reply.
    pub fn perform(self, table: &mut Table) -> Reply<'_> {
        match self {
            Self::Plain(command) => command.perform(table),
            Self::Set(put) if put.set_if_allowed(table) => Reply::Done("OK"),
            Self::Set(_) => Reply::String(None),
            Self::SetNew(put) => Reply::Integer(put.set_if_allowed(table).into()),
            Self::Expire(key, 0) => Reply::Integer(table.forget(key).into()),
            Self::Expire(key, time) => {
                Reply::Integer(table.expire(key, Some(table.time.lifetime(time))).into())
            }
            Self::Persist(key) => {
                Reply::Integer((table.lifetime(key).is_some() && table.expire(key, None)).into())
            }
            Self::Ttl(key, unit) => Reply::Integer(match table.lifetime(key) {
                Some(lifetime) => {
                    i64::try_from(table.time.left_of(lifetime).saturating_add(unit / 2) / unit)
                        .unwrap_or(i64::MAX)
                }
                None if table.value(key).is_some() => -1,
                None => -2,
            }),
            Self::Scan { cursor, pattern, count } => {
                let (keys, next) = table.scan(cursor, count);
                let keys = keys.into_iter().filter(|key| pattern::matches(pattern, key));
                let keys = keys.map(|key| Reply::String(Some(key))).collect();
                Reply::Array(vec![Reply::Text(next.to_string()), Reply::Array(keys)])
            }
            Self::Size => Reply::Integer(table.key_count() as i64),
        }
    }
}

impl Put<'_> {
    /// Sets the key if the `NX` or `XX` condition holds, and returns whether the key was set.
    fn set_if_allowed(self, table: &mut Table) -> bool {
        let Self { key, value, exists, expiry } = self;
        if exists.is_some_and(|exists| exists != table.value(key).is_some()) {
            return false;
        }
        let lifetime = match expiry {
            Expiry::Never => None,
            Expiry::Keep => table.lifetime(key),
            Expiry::After(time) => Some(table.time.lifetime(time)),
        };
        table.put(key, value, lifetime);
        true
    }
}
