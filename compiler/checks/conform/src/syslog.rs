//! Handles two features of system logs: the repeated messages of syslog, and the binary values of
//! journald.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value as Json;

use crate::object::{Doubt, Object};
use crate::text::{self, Unreadable, compile_regex};

/// The maximum repeat count that a "message repeated" line may have.
const REPEATS_MAX: usize = 100_000;

/// The maximum number of hosts whose latest lines are kept.
const HOSTS_MAX: usize = 1_000;

/// A line that stands for several equal messages.
pub struct Repeat {
    pub count: usize,
    /// The line as syslog would write it for a single message; `None` if the host's previous line
    /// is repeated.
    pub line: Option<String>,
}

impl Repeat {
    /// Parses `message repeated 2 times: [ … ]` or `last message repeated 2 times`. Returns `None`
    /// for any other line.
    ///
    /// # Errors
    /// If the number is too large.
    pub fn parse(line: &str) -> Result<Option<Self>, Unreadable> {
        static QUOTING: LazyLock<Regex> = LazyLock::new(|| {
            compile_regex(r#"^((?:[^"{]*?[^"{=])??)message repeated ([0-9]+) times?: \[ ?(.*)$"#)
        });
        static LAST: LazyLock<Regex> = LazyLock::new(|| {
            compile_regex(
                r#"^(?:[^"{]*[^"{=])?[Ll]ast message repeated ([1-9][0-9]*) times?[ .-]*$"#,
            )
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

/// The lines to which `last message repeated` may refer. A syslog server writes the lines of
/// several hosts to one file, and each host repeats its own latest line.
#[derive(Default)]
pub struct Previous {
    /// The latest line of each host. Lines without a host have the empty name.
    lines: BTreeMap<String, String>,
    /// The host of the latest line.
    host: String,
}

impl Previous {
    /// Records `line` as the latest line of its host.
    pub fn record_line(&mut self, line: &str) {
        if self.lines.len() > HOSTS_MAX {
            self.lines.clear();
        }
        host_name(line).unwrap_or("").clone_into(&mut self.host);
        line.clone_into(self.lines.entry(self.host.clone()).or_default());
    }

    /// Returns the line to which the `last message repeated` notice `line` refers.
    pub fn repeated_by(&self, line: &str) -> Option<&String> {
        let host = host_name(line).filter(|word| !word.eq_ignore_ascii_case("last"));
        self.lines.get(host.unwrap_or(&self.host))
    }
}

/// Returns the host name in a syslog line: the word after a date such as `Mar  1 12:00:01` or
/// `2025-03-01T12:00:01Z`, if that word can be a host name.
fn host_name(line: &str) -> Option<&str> {
    let is_time = |word: &str| word.starts_with(|c: char| c.is_ascii_digit()) && word.contains(':');
    let mut words = line.split_ascii_whitespace();
    words.by_ref().take(3).find(|word| is_time(word))?;
    words.next().filter(|word| {
        word.ends_with(char::is_alphanumeric)
            && word.chars().all(|c| c.is_alphanumeric() || ".:_-".contains(c))
    })
}

/// Restores the strings in an entry of `journalctl -o json`, which writes a string with control
/// characters as an array of bytes, and a long string as `null`. An object without journald's
/// `__CURSOR` may come from another program, so only its `MESSAGE` is changed.
pub fn decode_journal(entry: &mut Object) {
    let is_whole = entry.has_path("__CURSOR");
    let keys = entry.unchecked_json().as_object().into_iter().flatten();
    let keys = keys.filter(|(key, value)| (is_whole || *key == "MESSAGE") && !value.is_string());
    let keys: Vec<(String, Json)> = keys.map(|(key, value)| (key.clone(), value.clone())).collect();
    for (key, value) in keys {
        let byte = |item: &Json| u8::try_from(item.as_u64()?).ok();
        let bytes: Option<Vec<u8>> = value.as_array().and_then(|it| it.iter().map(byte).collect());
        match bytes {
            Some(bytes) => {
                entry.set(&key, text::to_plain_text(&String::from_utf8_lossy(&bytes)).into())
            }
            None if value.is_null() => entry.mark_unknown(&key, Doubt::Omitted),
            // journald writes a key that occurs several times as an array of its values.
            None if value.get(0).is_some_and(|it| !it.is_object()) => {
                entry.mark_unknown(&key, Doubt::Twice);
            }
            None => {}
        }
    }
}
