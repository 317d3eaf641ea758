//! Jepsen's log, whose entries are lines that end like `3 :ok :read 5`, perhaps with an error.
//!
//! The log has other lines, too. One of them is skipped only if nothing in it looks like a call.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex::Regex;

use super::entry::{Entries, Entry, Kind, NEMESIS};
use super::{Mistake, maps};
use crate::call::{Object, Process};
use crate::edn::{self, Notation, Unreadable, Value, quoted};

/// A process, a type, and perhaps a function.
static HEAD: LazyLock<Regex> = LazyLock::new(|| {
    let head = r#"("[^"]*"|[^ \t]+)[ \t]+:(invoke|ok|fail|info)(?:[ \t]+:([^ \t]+)|[ \t]|$)"#;
    Regex::new(head).expect("the pattern is valid")
});

/// The remains of a call: a type, or a number and a word, before the function of an object.
static TRACE: LazyLock<Regex> = LazyLock::new(|| {
    let functions = Vec::from_iter(functions()).join("|");
    let typed = r":(?:invoke|ok|fail|info)[\s,]*";
    let numbered = r"(?:^|\s)\d+\s+(?::\w\w+|invoke|ok|fail)\s+";
    let call = format!(r#"(?:{typed}|{numbered})[:"]?(?:{functions})(?:$|[\s,"])"#);
    Regex::new(&format!("(?i-u){call}")).expect("the pattern is valid")
});

/// The functions of all objects.
fn functions() -> impl Iterator<Item = &'static str> {
    [Object::Register, Object::Store, Object::Queue]
        .into_iter()
        .flat_map(Object::functions)
        .copied()
}

/// The parts of a line that has an entry.
struct Head<'t> {
    process: &'t str,
    kind: &'t str,
    function: Option<&'t str>,
    rest: &'t str,
}

pub fn entries(log: &str) -> Result<Entries, Mistake> {
    let mut entries = Entries::default();
    let mut clients = BTreeSet::new();
    let mut rest = log;
    // Jepsen's analysis quotes entries as maps. They are indented, and follow its other lines.
    let mut follows_prose = false;
    for (text, line) in log.split('\n').zip(1..) {
        let from_here = rest;
        rest = rest.get(text.len() + 1..).unwrap_or("");
        if text.trim().is_empty() {
            continue;
        }
        let is_quoted = follows_prose && text.starts_with([' ', '\t']);
        if !is_quoted && maps::begin(text) && maps::begin_with_process(from_here) {
            return Err(Mistake::new(line, "expected a line of Jepsen's log, found a map")
                .help("write all entries in one form, and no other text before a first map"));
        }
        let head = head(text, &clients);
        follows_prose = head.is_none();
        let Some(head) = head else {
            check_unread(text, line)?;
            entries.skipped += 1;
            continue;
        };
        if head.process.trim_matches([':', '"']) == NEMESIS {
            loose_value(head.rest, line)?;
            entries.skipped += 1;
            continue;
        }
        if head.kind == "invoke" {
            clients.insert(head.process);
        }
        entries.all.push(entry(&head, line)?);
    }
    Ok(entries)
}

/// The first process and type of a line that begin an entry. `clients` have invoked a call.
fn head<'t>(text: &'t str, clients: &BTreeSet<&str>) -> Option<Head<'t>> {
    HEAD.captures_iter(text).find_map(|found| {
        let process = found.get(1)?;
        let head = Head {
            process: process.as_str(),
            kind: found.get(2)?.as_str(),
            function: found.get(3).map(|function| function.as_str()),
            rest: &text[found.get(0)?.end()..],
        };
        let is_client = head.process.parse::<i64>().is_ok() || clients.contains(head.process);
        let is_call = head.function.is_some_and(|function| {
            let is_member = head.process == ":type";
            functions().any(|known| known == function)
                || ["invoke", "info"].contains(&head.kind) && !is_member
        });
        ((is_client || is_call) && !ends_inside_value(&text[..process.end()])).then_some(head)
    })
}

/// Whether a bracket or a string is open at the end of a text.
fn ends_inside_value(text: &str) -> bool {
    text.matches(['[', '(', '{']).count() > text.matches([']', ')', '}']).count()
        || text.matches('"').count() % 2 == 1
}

fn entry(head: &Head<'_>, line: usize) -> Result<Entry, Mistake> {
    let incomplete = || {
        let kind = head.kind;
        Mistake::new(
            line,
            format!("expected a function and a value after `:{kind}`, as in `:read nil`"),
        )
    };
    let kind = Kind::named(head.kind, line)?;
    let function = head.function.ok_or_else(incomplete)?.to_owned();
    let value = match kind {
        Kind::Fail | Kind::Info => loose_value(head.rest, line)?,
        Kind::Invoke | Kind::Ok if edn::blank(head.rest).is_empty() => return Err(incomplete()),
        Kind::Invoke | Kind::Ok => {
            let unreadable = |why: Unreadable| Mistake::new(line, format!("this value {why}"));
            let (value, rest) = edn::read(head.rest, Notation::Edn).map_err(unreadable)?;
            check_unread(rest, line)?;
            if !(edn::blank(rest).is_empty() || kind == Kind::Ok && is_error(rest)) {
                let found = quoted(rest.trim());
                let reason = format!("expected the end of the line after the value, found {found}");
                return Err(Mistake::new(line, reason).help("write several parts as `[1 2]`"));
            }
            Some(value)
        }
    };
    let process = match head.process.parse() {
        Ok(number) => Process::Number(number),
        Err(_) => Process::Name(head.process.into()),
    };
    Ok(Entry { line, process, kind, function, key: None, value })
}

/// Whether the text behind a value is the error of a call: a column of its own, and no number.
fn is_error(rest: &str) -> bool {
    (rest.starts_with('\t') || rest.starts_with("  "))
        && !rest.trim_start().starts_with(|c: char| c.is_ascii_digit())
}

/// The value of an entry that may have any text in its place.
fn loose_value(text: &str, line: usize) -> Result<Option<Value>, Mistake> {
    match edn::read(text, Notation::Edn) {
        Ok((value, rest)) => check_unread(rest, line).map(|()| Some(value)),
        Err(_) => check_unread(text, line).map(|()| None),
    }
}

/// Fails if a text that is not read seems to have a call.
fn check_unread(text: &str, line: usize) -> Result<(), Mistake> {
    if text.is_empty() || !TRACE.is_match(text) {
        return Ok(());
    }
    let found = quoted(text.trim());
    Err(Mistake::new(line, format!("{found} looks like a call, but is no line of Jepsen's log"))
        .help("write each call on a line of its own, as in `0 :ok :read 1`, or remove this text"))
}
