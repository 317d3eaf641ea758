//! Jepsen's histories: maps in EDN or JSON, or the lines of its log.
//!
//! `maps` and `log` find the entries of a text. `exchange` joins each invocation with its
//! completion, `keys` finds out whether values have keys, and `meaning` makes the calls. A step
//! that cannot account for a part of a call fails: a verdict on the rest could be wrong. So
//! `mention` finds the parts of entries in a log's other lines, and `unread` accounts for them.

mod entry;
mod exchange;
mod keys;
mod log;
mod maps;
mod meaning;
mod mention;
mod unread;

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::Regex;

use crate::call::{Call, Object, Text};
use crate::edn::{self, Notation, quoted};

/// The calls of a history.
#[derive(Clone, Debug)]
pub struct History {
    /// Those that may have had an effect, in the order of their invocations.
    pub calls: Vec<Call>,
    /// The number of those that have failed.
    pub failed: usize,
    /// The number of lines and maps that are no part of a client's call.
    pub skipped: usize,
    /// Whether a pair was taken for `[KEY VALUE]`, if that was asked for or the question arises.
    pub has_keys_in_values: Option<bool>,
}

/// Why a text is no history of an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The number of the line.
    pub line: usize,
    /// What was expected and found.
    pub reason: String,
    /// A fix, if one is known.
    pub help: Option<&'static str>,
}

impl Mistake {
    fn new(line: usize, reason: impl Into<String>) -> Self {
        Self { line, reason: reason.into(), help: None }
    }

    fn help(self, help: &'static str) -> Self {
        Self { help: Some(help), ..self }
    }
}

impl History {
    /// Reads a history. Entries of the nemesis, and other lines of a log, are left out. Unless
    /// `has_keys_in_values` says whether values have the form `[KEY VALUE]`, the calls show it.
    ///
    /// # Errors
    /// An entry that is broken or ambiguous, or that the object does not have.
    pub fn read(
        object: Object,
        text: &str,
        has_keys_in_values: Option<bool>,
    ) -> Result<Self, Mistake> {
        let text = plain(text);
        let entries = if maps::begin(&text) { maps::entries(&text)? } else { log::entries(&text)? };
        let (exchanges, notes) = exchange::join(entries.all)?;
        exchanges.iter().try_for_each(|exchange| meaning::check_form(object, exchange))?;
        let pairs = match has_keys_in_values {
            Some(given) => Some(given),
            None => keys::guess(object, &exchanges)?,
        };
        let calls = meaning::calls(object, &exchanges, pairs == Some(true))?;
        Ok(Self {
            failed: exchanges.len() - calls.len(),
            calls,
            skipped: entries.skipped + notes,
            has_keys_in_values: pairs,
        })
    }
}

/// The first value of a register or a store, from its text in EDN.
///
/// # Errors
/// What was expected and found, if the text is not one value of the object.
pub fn first_value(object: Object, text: &str) -> Result<Text, String> {
    if object == Object::Queue {
        return Err("a queue begins empty, and has no first value".to_owned());
    }
    match edn::read(text, Notation::Edn) {
        Ok((value, rest)) if edn::blank(rest).is_empty() => meaning::text(object, &value),
        _ => Err(format!("expected one value in EDN, found {}", quoted(text))),
    }
}

/// A text whose lines end in `\n`, without colour codes, zero bytes and byte order marks outside
/// its strings.
fn plain(text: &str) -> Cow<'_, str> {
    static INVISIBLE: LazyLock<Regex> = LazyLock::new(|| {
        let string = r#""(?:[^"\\\n]|\\.)*""#;
        // The quote in the character `\"` begins no string.
        let character = r#"\\["\\]"#;
        let colour = r"\x1b(?:\[[0-9;:?]*[A-Za-z]|\(B)";
        Regex::new(&format!(r"({string}|{character})|{colour}|[\x00\x{{feff}}]"))
            .expect("the pattern is valid")
    });
    if !['\r', '\x1b', '\0', '\u{feff}'].iter().any(|c| text.contains(*c)) {
        return text.into();
    }
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    INVISIBLE.replace_all(&text, "$1").into_owned().into()
}
