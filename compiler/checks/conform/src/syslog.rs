//! The forms of system logs: the repeated messages of syslog, and the binary values of journald.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value as Json;

use crate::object::{Doubt, Object};
use crate::text::{self, Unreadable, regex};

/// The greatest number of times that one line may stand for a message.
const REPEATS_MAX: usize = 100_000;

/// The greatest number of hosts whose latest lines are kept.
const HOSTS_MAX: usize = 1_000;

/// A line that stands for several equal messages.
pub struct Repeat {
    pub count: usize,
    /// The line as syslog writes a single message; `None` if it is the previous line of its host.
    pub line: Option<String>,
}

impl Repeat {
    /// Reads `message repeated 2 times: [ … ]` or `last message repeated 2 times`.
    ///
    /// # Errors
    /// If the number is too large.
    pub fn of(line: &str) -> Result<Option<Self>, Unreadable> {
        static QUOTING: LazyLock<Regex> = LazyLock::new(|| {
            regex(r#"^((?:[^"{]*?[^"{=])??)message repeated ([0-9]+) times?: \[ ?(.*)$"#)
        });
        static LAST: LazyLock<Regex> = LazyLock::new(|| {
            regex(r#"^(?:[^"{]*[^"{=])?[Ll]ast message repeated ([1-9][0-9]*) times?[ .-]*$"#)
        });
        if !line.contains("message repeated") {
            return Ok(None);
        }
        let repeat = |count: &str, line| match count.parse() {
            Ok(count @ 1..=REPEATS_MAX) => Ok(Some(Self { count, line })),
            _ => Err(format!("expected 1 to {REPEATS_MAX} repeats, found {count}").into()),
        };
        if let Some(found) = QUOTING.captures(line) {
            let message = found[3].strip_suffix(']').unwrap_or(&found[3]);
            return repeat(&found[2], Some([&found[1], message.trim_end()].concat()));
        }
        LAST.captures(line).map_or(Ok(None), |found| repeat(&found[1], None))
    }
}

/// The lines that `last message repeated` may stand for. A server writes the lines of several
/// hosts to one file, and each host repeats its own.
#[derive(Default)]
pub struct Previous {
    /// The latest line of each host. Lines without a host have the empty name.
    lines: BTreeMap<String, String>,
    /// The host of the latest line.
    host: String,
}

impl Previous {
    /// Records the latest line.
    pub fn set(&mut self, line: &str) {
        if self.lines.len() > HOSTS_MAX {
            self.lines.clear();
        }
        host(line).unwrap_or("").clone_into(&mut self.host);
        line.clone_into(self.lines.entry(self.host.clone()).or_default());
    }

    /// The line that another one repeats.
    pub fn repeated_by(&self, line: &str) -> Option<&String> {
        let host = host(line).filter(|word| !word.eq_ignore_ascii_case("last"));
        self.lines.get(host.unwrap_or(&self.host))
    }
}

/// The word after a date such as `Mar  1 12:00:01` or `2025-03-01T12:00:01Z`, if it can be a host.
fn host(line: &str) -> Option<&str> {
    let is_time = |word: &str| word.starts_with(|c: char| c.is_ascii_digit()) && word.contains(':');
    let mut words = line.split_ascii_whitespace();
    words.by_ref().take(3).find(|word| is_time(word))?;
    words.next().filter(|word| {
        word.ends_with(char::is_alphanumeric)
            && word.chars().all(|c| c.is_alphanumeric() || ".:_-".contains(c))
    })
}

/// Restores the texts in an entry of `journalctl -o json`, which writes a text with control
/// characters as an array of bytes, and a long one as `null`. An object without journald's
/// `__CURSOR` may come from another program, so only its `MESSAGE` changes.
pub fn decode_journal(entry: &mut Object) {
    let is_whole = entry.has("__CURSOR");
    let keys = entry.outline().as_object().into_iter().flatten();
    let keys = keys.filter(|(key, value)| (is_whole || *key == "MESSAGE") && !value.is_string());
    let keys: Vec<(String, Json)> = keys.map(|(key, value)| (key.clone(), value.clone())).collect();
    for (key, value) in keys {
        let byte = |item: &Json| u8::try_from(item.as_u64()?).ok();
        let bytes: Option<Vec<u8>> = value.as_array().and_then(|it| it.iter().map(byte).collect());
        match bytes {
            Some(bytes) => entry.set(&key, text::plain(&String::from_utf8_lossy(&bytes)).into()),
            None if value.is_null() => entry.doubt(&key, Doubt::Omitted),
            // An entry that has a key several times has the array of its values.
            None if value.get(0).is_some_and(|it| !it.is_object()) => {
                entry.doubt(&key, Doubt::Twice);
            }
            None => {}
        }
    }
}
