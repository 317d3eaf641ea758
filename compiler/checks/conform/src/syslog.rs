//! The forms of system logs: the repeated messages of syslog, and the binary values of journald.

use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value as Json;

use crate::object::{Doubt, Object};
use crate::text::{self, Unreadable, regex};

/// The greatest number of times that one line may stand for a message.
const REPEATS_MAX: usize = 100_000;

/// A line that stands for several equal messages.
pub struct Repeat {
    pub count: usize,
    /// The line as syslog writes a single message; `None` if it is the previous line.
    pub line: Option<String>,
}

impl Repeat {
    /// Reads `message repeated 2 times: [ … ]` or `last message repeated 2 times`.
    ///
    /// # Errors
    /// If the number is too large.
    pub fn of(line: &str) -> Result<Option<Self>, Unreadable> {
        static QUOTING: LazyLock<Regex> =
            LazyLock::new(|| regex(r#"^([^"{]*?)message repeated ([0-9]+) times?: \[ ?(.*)$"#));
        static LAST: LazyLock<Regex> =
            LazyLock::new(|| regex(r#"^[^"{]*[Ll]ast message repeated ([0-9]+) times?[ .-]*$"#));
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
