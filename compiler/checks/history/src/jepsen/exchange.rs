//! Pairs each invocation with its completion. Such a pair is called an exchange.

use std::collections::BTreeMap;

use super::Mistake;
use super::entry::{Entry, Kind, is_query};
use crate::call::{Moment, Process};
use crate::edn::{Value, quoted};

/// A call as it is written in the history: an invocation, and its completion if there is one.
pub struct Exchange {
    pub invocation: Entry,
    pub began: Moment,
    pub completion: Option<(Moment, Entry)>,
}

impl Exchange {
    /// Returns the completion, if its `:type` is `kind`.
    pub fn completion_of_kind(&self, kind: Kind) -> Option<&(Moment, Entry)> {
        self.completion.as_ref().filter(|(_, entry)| entry.kind == kind)
    }

    pub fn has_failed(&self) -> bool {
        self.completion_of_kind(Kind::Fail).is_some()
    }

    /// Whether the call has a result and no argument.
    pub fn is_query(&self) -> bool {
        is_query(&self.invocation.function)
    }

    /// Returns the value of the invocation, unless it is `nil`.
    pub fn argument(&self) -> Option<&Value> {
        self.invocation.value.as_ref().filter(|value| **value != Value::Nil)
    }

    /// Returns the value of the `:ok` completion, or `nil` if that value is only an
    /// [acknowledgement](Self::is_acknowledgement).
    pub fn result(&self) -> Option<&Value> {
        let result = self.completion_of_kind(Kind::Ok)?.1.value.as_ref()?;
        Some(if self.is_acknowledgement(self.argument(), result) { &Value::Nil } else { result })
    }

    /// Returns whether `result` only says that an update has succeeded. If there is no `argument`,
    /// `true` and `"ok"` count as the value of the update instead.
    pub fn is_acknowledgement(&self, argument: Option<&Value>, result: &Value) -> bool {
        let has_argument = argument.is_some_and(|argument| *argument != Value::Nil);
        let is_success = match result {
            Value::Keyword(name) => name == "ok",
            Value::String(text) => has_argument && text.eq_ignore_ascii_case("ok"),
            Value::Atom(text) => has_argument && text == "true",
            _ => false,
        };
        is_success && !self.is_query() && argument != Some(result)
    }
}

/// Pairs the invocations in `entries` with their completions. Returns the pairs in the order of
/// their invocations, and the number of notes. A note is an `:info` entry of a named process that
/// has no open call.
pub fn join(entries: Vec<Entry>) -> Result<(Vec<Exchange>, usize), Mistake> {
    let mut exchanges: Vec<Exchange> = Vec::new();
    let mut notes = 0;
    let mut open: BTreeMap<Process, usize> = BTreeMap::new();
    for (index, entry) in entries.into_iter().enumerate() {
        let now = Moment { index, line: entry.line };
        let wrong = |reason: String| Err(Mistake::new(now.line, reason));
        let process = &entry.process;
        match (entry.kind, open.remove(process).map(|at| &mut exchanges[at])) {
            (Kind::Invoke, None) => {
                open.insert(process.clone(), exchanges.len());
                exchanges.push(Exchange { invocation: entry, began: now, completion: None });
            }
            (Kind::Invoke, Some(earlier)) => {
                let first = earlier.began.line;
                return wrong(format!(
                    "process {process} invokes a call while its call from line {first} is still \
                     open"
                ));
            }
            (Kind::Info, None) if matches!(process, Process::Name(_)) => notes += 1,
            (_, None) => {
                return wrong(format!(
                    "process {process} completes a call that it has not invoked"
                ));
            }
            (_, Some(call)) if call.invocation.function != entry.function => {
                let expected = quoted(format!(":{}", call.invocation.function));
                let found = quoted(format!(":{}", entry.function));
                let first = call.began.line;
                return wrong(format!(
                    "expected the completion of the {expected} from line {first}, found {found}"
                ));
            }
            (_, Some(call)) => call.completion = Some((now, entry)),
        }
    }
    Ok((exchanges, notes))
}
