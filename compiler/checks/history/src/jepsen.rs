//! Jepsen's histories: maps in EDN or JSON, or the lines of its log.
//!
//! `maps` and `log` find the entries in the input. `exchange` joins each invocation with its
//! completion, `keys` determines whether values have keys, and `meaning` builds the calls. A step
//! that cannot account for a part of a call fails, because a verdict on the rest could be wrong. So
//! `mention` finds fragments of entries in the other lines of a log, and `unread` accounts for
//! them.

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
    /// The calls that may have had an effect, in the order of their invocations.
    pub calls: Vec<Call>,
    /// The number of calls that completed with `:fail`.
    pub failed: usize,
    /// The number of lines and maps that are not part of a client's call.
    pub skipped: usize,
    /// Whether pairs were interpreted as `[KEY VALUE]`; `None` if the caller did not specify it and
    /// the question did not arise.
    pub has_keys_in_values: Option<bool>,
}

/// An error that prevents the input from being read as a history of the object.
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

    fn with_help(self, help: &'static str) -> Self {
        Self { help: Some(help), ..self }
    }
}

impl History {
    /// Parses `text` as a history of `object`, leaving out the entries of the nemesis and unrelated
    /// log lines. `has_keys_in_values` says whether values have the form `[KEY VALUE]`; with
    /// `None`, this is inferred from the calls.
    ///
    /// # Errors
    /// If an entry is malformed or ambiguous, or has an operation that the object does not support.
    pub fn read(
        object: Object,
        text: &str,
        has_keys_in_values: Option<bool>,
    ) -> Result<Self, Mistake> {
        let text = clean_up_text(text);
        let entries =
            if maps::begins_with_map(&text) { maps::entries(&text)? } else { log::entries(&text)? };
        let (exchanges, notes) = exchange::join(entries.all)?;
        exchanges
            .iter()
            .try_for_each(|exchange| meaning::check_call_is_supported(object, exchange))?;
        let pairs = match has_keys_in_values {
            Some(given) => Some(given),
            None => keys::guess_keys_in_values(object, &exchanges)?,
        };
        let calls = meaning::calls_from_exchanges(object, &exchanges, pairs == Some(true))?;
        Ok(Self {
            failed: exchanges.len() - calls.len(),
            calls,
            skipped: entries.skipped + notes,
            has_keys_in_values: pairs,
        })
    }
}

/// Parses the EDN `text` as the initial value of a register or a store.
///
/// # Errors
/// What was expected and found, if the text is not one value of the object.
pub fn parse_initial_value(object: Object, text: &str) -> Result<Text, String> {
    if object == Object::Queue {
        return Err("a queue begins empty, so it takes no initial value".to_owned());
    }
    match edn::read(text, Notation::Edn) {
        Ok((value, rest)) if edn::skip_blanks(rest).is_empty() => {
            meaning::stored_text(object, &value)
        }
        _ => Err(format!("expected one value in EDN, found {}", quoted(text))),
    }
}

/// Returns `text` with `\n` as its line ending, and without colour codes, zero bytes and byte order
/// marks outside its strings.
fn clean_up_text(text: &str) -> Cow<'_, str> {
    static INVISIBLE: LazyLock<Regex> = LazyLock::new(|| {
        let string = r#""(?:[^"\\\n]|\\.)*""#;
        // The quote in the character literal `\"` does not begin a string.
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
