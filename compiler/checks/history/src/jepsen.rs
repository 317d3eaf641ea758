//! Jepsen's histories: maps in EDN, or the lines of its log.

use std::collections::BTreeMap;

use clojure_reader::edn::{self, Edn};
use evc_base::listed;
use regex::Regex;

use crate::call::{Call, Moment, NIL, Object, Operation, Text};

/// The greatest depth of a value.
const DEPTH_MAX: usize = 64;

/// The calls of a history.
#[derive(Clone, Debug)]
pub struct History {
    /// Those that may have had an effect, in the order of their invocations.
    pub calls: Vec<Call>,
    /// The number of those that have failed.
    pub failed: usize,
}

/// Why a text is no history of an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The number of the line.
    pub line: usize,
    /// What was expected and found.
    pub reason: String,
}

/// An invocation or a completion, as it is written.
struct Entry<'t> {
    line: usize,
    process: i64,
    /// `invoke`, `ok`, `fail` or `info`.
    kind: String,
    function: String,
    key: Option<Edn<'t>>,
    value: Edn<'t>,
}

impl History {
    /// Reads a history. Entries of the nemesis, and other lines of a log, are left out.
    ///
    /// # Errors
    /// The first entry that is broken, or that the object does not have.
    pub fn read(object: Object, text: &str) -> Result<Self, Mistake> {
        let text = text.trim_start_matches('\u{feff}');
        let start = blank(text).trim_start_matches(['[', '(']);
        let mut entries = match blank(start).starts_with(['{', '#']) {
            true => maps(text, start)?,
            false => log(text)?,
        };
        if object != Object::Queue {
            split_keys(&mut entries);
        }
        let mut history = Self { calls: Vec::new(), failed: 0 };
        let mut open: BTreeMap<i64, (Moment, &Entry<'_>)> = BTreeMap::new();
        for (index, entry) in entries.iter().enumerate() {
            let Entry { line, process, .. } = *entry;
            let wrong = |reason| Err(Mistake { line, reason });
            let now = Moment { index, line };
            match (entry.kind.as_str(), open.remove(&process)) {
                ("invoke", None) => drop(open.insert(process, (now, entry))),
                ("invoke", Some((earlier, _))) => {
                    let first = earlier.line;
                    return wrong(format!(
                        "process {process} invokes a call while that of line {first} is open"
                    ));
                }
                (_, None) => {
                    return wrong(format!(
                        "process {process} completes a call that it has not invoked"
                    ));
                }
                (_, Some((_, call))) if call.function != entry.function => {
                    let Entry { function, line: first, .. } = call;
                    return wrong(format!(
                        "expected the completion of `:{function}` of line {first}, found `:{}`",
                        entry.function
                    ));
                }
                ("ok", Some((began, call))) => {
                    history.calls.push(call.call(object, began, Some((now, entry)))?)
                }
                ("info", Some((began, call))) => {
                    history.calls.push(call.call(object, began, None)?)
                }
                ("fail", Some(_)) => history.failed += 1,
                (other, Some(_)) => {
                    return wrong(format!(
                        "expected `:invoke`, `:ok`, `:fail` or `:info`, found `:{other}`"
                    ));
                }
            }
        }
        for (began, call) in open.into_values() {
            history.calls.push(call.call(object, began, None)?);
        }
        history.calls.sort_by_key(|call| call.began);
        Ok(history)
    }
}

impl Entry<'_> {
    /// The call that this entry invokes, with its completion if it is certain.
    fn call(
        &self,
        object: Object,
        began: Moment,
        end: Option<(Moment, &Self)>,
    ) -> Result<Call, Mistake> {
        let wrong = |reason| Mistake { line: self.line, reason };
        let text = |value: &Edn<'_>| match (object, value) {
            (Object::Store, Edn::Str(text)) => Ok(Text::from(&**text)),
            (Object::Store, Edn::Nil) => Ok(Text::from("")),
            _ => written(value).map_err(wrong),
        };
        let result = end.map(|(_, completion)| text(&completion.value)).transpose();
        let operation = match (object, self.function.as_str(), &self.value) {
            (Object::Register, "read", _) | (Object::Store, "get", _) => Operation::Read(result?),
            (Object::Register, "write", new) | (Object::Store, "put", new) => {
                Operation::Write(text(new)?)
            }
            (Object::Register, "cas", values) => match pair(values) {
                Some([old, new]) => Operation::Swap(text(old)?, text(new)?),
                None => {
                    return Err(wrong(format!(
                        "expected `[OLD NEW]` after `:cas`, found `{}`",
                        text(values)?
                    )));
                }
            },
            (Object::Store, "append", rest) => Operation::Append(text(rest)?),
            (Object::Queue, "enqueue", Edn::Nil) => {
                return Err(wrong(format!(
                    "expected an element, found `{NIL}`, which stands for an empty queue"
                )));
            }
            (Object::Queue, "enqueue", element) => Operation::Enqueue(text(element)?),
            (Object::Queue, "dequeue", _) => Operation::Dequeue(result?),
            (_, other, _) => {
                let known: &[&str] = match object {
                    Object::Register => &[":read", ":write", ":cas"],
                    Object::Store => &[":get", ":put", ":append"],
                    Object::Queue => &[":enqueue", ":dequeue"],
                };
                return Err(wrong(format!("this object has {}, but no `:{other}`", listed(known))));
            }
        };
        let key = self.key.as_ref().map(written).transpose().map_err(wrong)?;
        Ok(Call { process: self.process, key, operation, began, ended: end.map(|(now, _)| now) })
    }
}

/// The text of a value.
fn written(value: &Edn<'_>) -> Result<Text, String> {
    fn is_within(value: &Edn<'_>, depth: usize) -> bool {
        let fits = |part| depth > 0 && is_within(part, depth - 1);
        match value {
            Edn::Vector(parts) | Edn::List(parts) => parts.iter().all(fits),
            Edn::Set(parts) => parts.iter().all(fits),
            Edn::Map(entries) => entries.iter().all(|(key, value)| fits(key) && fits(value)),
            Edn::Tagged(_, part) => fits(part),
            _ => true,
        }
    }
    match is_within(value, DEPTH_MAX) {
        true => Ok(value.to_string().into()),
        false => Err(format!("this value has more than {DEPTH_MAX} levels")),
    }
}

fn pair<'v, 't>(value: &'v Edn<'t>) -> Option<&'v [Edn<'t>; 2]> {
    let (Edn::Vector(parts) | Edn::List(parts)) = value else { return None };
    parts[..].try_into().ok()
}

/// Moves keys out of values, if all calls have the form `[KEY VALUE]` of `jepsen.independent`. The
/// invocation of a read shows that form, since it has no value otherwise.
fn split_keys(entries: &mut [Entry<'_>]) {
    let invocations = || entries.iter().filter(|entry| entry.kind == "invoke");
    let is_keyed = invocations().all(|entry| entry.key.is_none() && pair(&entry.value).is_some())
        && invocations().any(|entry| matches!(entry.function.as_str(), "read" | "get"));
    for entry in entries.iter_mut().filter(|_| is_keyed) {
        if let Edn::Vector(parts) | Edn::List(parts) = &mut entry.value
            && let Ok([key, value]) = <[_; 2]>::try_from(std::mem::take(parts))
        {
            entry.key = Some(key);
            entry.value = value;
        }
    }
}

/// A text without the blanks, commas and comments at its start.
fn blank(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
        match text.strip_prefix(';') {
            Some(comment) => text = comment.split_once('\n').map_or("", |(_, rest)| rest),
            None => return text,
        }
    }
}

/// The entries of a text that has maps from `rest` on.
fn maps<'t>(text: &'t str, mut rest: &'t str) -> Result<Vec<Entry<'t>>, Mistake> {
    let mut entries = Vec::new();
    let mut line = 1;
    let mut counted = 0;
    loop {
        rest = blank(rest);
        if blank(rest.strip_prefix([']', ')']).unwrap_or(rest)).is_empty() {
            return Ok(entries);
        }
        let start = text.len() - rest.len();
        line += text[counted..start].matches('\n').count();
        counted = start;
        let wrong = |reason: &str| Mistake { line, reason: reason.to_owned() };
        let mut form;
        (form, rest) = edn::read(rest)
            .map_err(|_| wrong("the map that begins here is not EDN, or does not end"))?;
        let map = match &mut form {
            Edn::Tagged(_, map) => &mut **map,
            map => map,
        };
        let Edn::Map(members) = map else {
            return Err(wrong("expected a map with `:process`, `:type` and `:f`"));
        };
        let mut member = |name: &'static str| members.remove(&Edn::Key(name.into()));
        match (&member("process"), &member("type"), &member("f")) {
            (Some(Edn::Int(process)), Some(Edn::Key(kind)), Some(Edn::Key(function))) => {
                let [kind, function] = [kind, function].map(ToString::to_string);
                let value = member("value").unwrap_or(Edn::Nil);
                entries.push(Entry {
                    line,
                    process: *process,
                    kind,
                    function,
                    key: member("key"),
                    value,
                });
            }
            (Some(Edn::Key(process)), ..) if process == "nemesis" => {}
            _ => {
                return Err(wrong(
                    "expected a number after `:process`, and keywords after `:type` and `:f`",
                ));
            }
        }
    }
}

/// The entries of a log, whose lines end like `3 :ok :read 5`, perhaps with an error behind it.
fn log(text: &str) -> Result<Vec<Entry<'_>>, Mistake> {
    let form = r"(?:^|[ \t])([0-9]{1,18})[ \t]+:(invoke|ok|fail|info)(?:[ \t]+:([^ \t]+)(.*))?";
    let form = Regex::new(form).expect("the pattern is valid");
    let mut entries = Vec::new();
    for (text, line) in text.lines().zip(1..) {
        let Some(found) = form.captures(text) else { continue };
        let kind = &found[2];
        let value = found.get(4).and_then(|rest| match kind {
            // The value of these does not count, and may be any text.
            "fail" | "info" => Some(Edn::Nil),
            _ => edn::read(rest.as_str()).ok().map(|(value, _)| value),
        });
        let reason =
            || format!("expected a function and a value after `:{kind}`, as in `:read nil`");
        let value = value.ok_or_else(|| Mistake { line, reason: reason() })?;
        let process = found[1].parse().expect("it has few digits");
        entries.push(Entry {
            line,
            process,
            kind: kind.to_owned(),
            function: found[3].to_owned(),
            key: None,
            value,
        });
    }
    Ok(entries)
}
