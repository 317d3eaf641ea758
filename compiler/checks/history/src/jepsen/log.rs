//! Parses Jepsen's log, in which an entry is a line that ends like `3 :ok :read 5`, optionally
//! followed by an error.
//!
//! The log also has other lines. Such a line is skipped only if nothing in it looks like a call.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex::Regex;

use super::entry::{Entries, Entry, Kind, NEMESIS, all_function_names};
use super::mention::Line;
use super::unread::{Clients, Invocation, bare_process_name, check_unread};
use super::{Mistake, maps};
use crate::call::Process;
use crate::edn::{self, Notation, Unreadable, Value, quoted};

/// Matches the start of an entry: a process, a type and an optional function, as in `3 :ok :read`.
static HEAD: LazyLock<Regex> = LazyLock::new(|| {
    let head = r#"("[^"]*"|[^ \t]+)[ \t]+:(invoke|ok|fail|info)(?:[ \t]+:([^ \t]+)|[ \t]|$)"#;
    Regex::new(head).expect("the pattern is valid")
});

/// The parts of a log line that contains an entry.
struct Head<'t> {
    prefix: &'t str,
    process: &'t str,
    kind: &'t str,
    function: Option<&'t str>,
    rest: &'t str,
}

/// Parses the entries in the text of a Jepsen log. Fails if a skipped line looks like a part of a
/// call.
pub fn entries(log: &str) -> Result<Entries, Mistake> {
    let mut entries = Entries::default();
    let mut names = BTreeSet::new();
    let mut clients = Clients::default();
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
        if !is_quoted && maps::begins_with_map(text) && maps::first_map_has_process(from_here) {
            return Err(Mistake::new(line, "expected a line of Jepsen's log, found a map")
                .with_help(
                    "use either log lines or maps for all entries; in a file of maps, remove any \
                     text before the first map",
                ));
        }
        let head = find_entry_head(text, &names);
        follows_prose = head.is_none();
        let Some(head) = head else {
            clients.record_skipped_line(Line { number: line, text })?;
            entries.skipped += 1;
            continue;
        };
        if bare_process_name(head.process) == NEMESIS {
            parse_optional_value(head.rest, line)?;
            entries.skipped += 1;
            continue;
        }
        let entry = parse_entry(&head, line)?;
        match head.function {
            Some(function) if entry.kind == Kind::Invoke => {
                names.insert(head.process);
                clients.record_invocation(
                    head.process,
                    Invocation { line, prefix: head.prefix, function },
                )?;
            }
            _ => clients.record_completion(head.process, entry.kind, line)?,
        }
        entries.all.push(entry);
    }
    clients.finish()?;
    Ok(entries)
}

/// Finds the first process and type in the line `text` that begin an entry, as in `3 :ok`.
/// `clients` are the processes that have invoked a call so far.
fn find_entry_head<'t>(text: &'t str, clients: &BTreeSet<&str>) -> Option<Head<'t>> {
    let mut nesting = Nesting::default();
    HEAD.captures_iter(text).find_map(|found| {
        let process = found.get(1)?;
        let head = Head {
            prefix: &text[..process.start()],
            process: process.as_str(),
            kind: found.get(2)?.as_str(),
            function: found.get(3).map(|function| function.as_str()),
            rest: &text[found.get(0)?.end()..],
        };
        let is_client = head.process.parse::<i64>().is_ok() || clients.contains(head.process);
        let is_call = head.function.is_some_and(|function| {
            let is_member = head.process == ":type";
            all_function_names().any(|known| known == function)
                || ["invoke", "info"].contains(&head.kind) && !is_member
        });
        ((is_client || is_call) && !nesting.is_open_after(&text[..process.end()])).then_some(head)
    })
}

/// The numbers of brackets and quotes in the first `length` bytes of a line.
#[derive(Default)]
struct Nesting {
    length: usize,
    opened: usize,
    closed: usize,
    quotes: usize,
}

impl Nesting {
    /// Returns whether a bracket or a string is open at the end of `prefix`, a prefix of the line.
    /// Successive prefixes must not get shorter, so that each byte is counted once.
    fn is_open_after(&mut self, prefix: &str) -> bool {
        let new = &prefix[self.length..];
        self.length = prefix.len();
        self.opened += new.matches(['[', '(', '{']).count();
        self.closed += new.matches([']', ')', '}']).count();
        self.quotes += new.matches('"').count();
        self.opened > self.closed || self.quotes % 2 == 1
    }
}

/// Parses the process, type, function and value of the entry that `head` has found at `line`.
fn parse_entry(head: &Head<'_>, line: usize) -> Result<Entry, Mistake> {
    let incomplete = || {
        let kind = head.kind;
        Mistake::new(
            line,
            format!("expected a function and a value after `:{kind}`, as in `:read nil`"),
        )
    };
    let kind = Kind::from_name(head.kind, line)?;
    let function = head.function.ok_or_else(incomplete)?.to_owned();
    let value = match kind {
        Kind::Fail | Kind::Info => parse_optional_value(head.rest, line)?,
        Kind::Invoke | Kind::Ok if edn::skip_blanks(head.rest).is_empty() => {
            return Err(incomplete());
        }
        Kind::Invoke | Kind::Ok => {
            let unreadable = |why: Unreadable| Mistake::new(line, format!("this value {why}"));
            let (value, rest) = edn::read(head.rest, Notation::Edn).map_err(unreadable)?;
            check_unread(rest, line)?;
            if !(edn::skip_blanks(rest).is_empty() || kind == Kind::Ok && is_error_column(rest)) {
                let found = quoted(rest.trim());
                let reason = format!("expected the end of the line after the value, found {found}");
                return Err(Mistake::new(line, reason)
                    .with_help("put a value with several parts in brackets, as in `[1 2]`"));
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

/// Returns whether `rest`, the text after a value, is the error of a call: it is a separate column,
/// after a tab or two spaces, and does not begin with a digit.
fn is_error_column(rest: &str) -> bool {
    (rest.starts_with('\t') || rest.starts_with("  "))
        && !rest.trim_start().starts_with(|c: char| c.is_ascii_digit())
}

/// Parses the value of an entry that may have arbitrary text instead. Returns `None` if `text` is
/// not EDN, and fails if the unparsed text looks like a call.
fn parse_optional_value(text: &str, line: usize) -> Result<Option<Value>, Mistake> {
    match edn::read(text, Notation::Edn) {
        Ok((value, rest)) => check_unread(rest, line).map(|()| Some(value)),
        Err(_) => check_unread(text, line).map(|()| None),
    }
}
