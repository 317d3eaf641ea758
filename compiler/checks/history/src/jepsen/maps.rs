//! Histories that are maps in EDN or objects in JSON, in one list or one after the other.

use super::Mistake;
use super::entry::{Entries, Entry, Kind, NEMESIS, is_query};
use crate::call::Process;
use crate::edn::{self, Notation, Unreadable, Value, blank, quoted};

/// Whether a text begins with a map, or with a list of maps.
pub fn begin(text: &str) -> bool {
    let first = first_item(text);
    let tag = first.strip_prefix('#');
    first.starts_with('{') || tag.is_some_and(|tag| tag.starts_with(char::is_alphabetic))
}

/// Whether the first map of a text has a `:process`. Of a broken map, only the first line counts.
pub fn begin_with_process(text: &str) -> bool {
    match read(first_item(text)) {
        Ok((Value::Map(members), _)) => {
            members.iter().any(|(key, _)| key.name() == Some("process"))
        }
        Ok(_) => false,
        Err(_) => {
            text.lines().take(1).any(|it| it.contains(":process ") || it.contains("\"process\""))
        }
    }
}

/// A text from its first value on, or from the first item if that is a list.
fn first_item(text: &str) -> &str {
    let text = blank(text);
    blank(text.strip_prefix(['[', '(']).unwrap_or(text))
}

/// The first value of a text without its tag, and the text behind it.
fn read(text: &str) -> Result<(Value, &str), Unreadable> {
    let is_json = text.strip_prefix('{').is_some_and(|inside| blank(inside).starts_with('"'));
    match edn::read(text, if is_json { Notation::Json } else { Notation::Edn })? {
        (Value::Tagged(_, value), rest) => Ok((*value, rest)),
        untagged => Ok(untagged),
    }
}

pub fn entries(text: &str) -> Result<Entries, Mistake> {
    let mut line = 1;
    let mut counted = 0;
    let mut line_of = |rest: &str| {
        let start = text.len() - rest.len();
        line += text[counted..start].matches('\n').count();
        counted = start;
        line
    };
    let mut rest = blank(text);
    // The first line of the list that is open.
    let mut list = None;
    if let Some(inside) = rest.strip_prefix(['[', '(']) {
        list = Some(line_of(rest));
        rest = blank(inside);
    }
    let mut entries = Entries::default();
    while !rest.is_empty() {
        let line = line_of(rest);
        if let Some(behind) = rest.strip_prefix([']', ')'])
            && list.take().is_some()
        {
            rest = blank(behind);
            continue;
        }
        let (map, behind) = read(rest)
            .map_err(|why| Mistake::new(line, format!("the map that begins here {why}")))?;
        match entry(map, line)? {
            Some(entry) => entries.all.push(entry),
            None => entries.skipped += 1,
        }
        rest = blank(behind);
    }
    match list {
        Some(line) => Err(Mistake::new(line, "the list that begins here does not end")
            .help("if the history is complete, close its bracket")),
        None => Ok(entries),
    }
}

/// The entry that a map is, unless its process is no client.
fn entry(map: Value, line: usize) -> Result<Option<Entry>, Mistake> {
    let wrong = |reason: String| Mistake::new(line, reason);
    let Value::Map(mut members) = map else {
        let found = quoted(map);
        return Err(wrong(format!(
            "expected a map with `:process`, `:type` and `:f`, found {found}"
        )));
    };
    let mut member = |name: &str| {
        let mut found = members.extract_if(.., |(key, _)| key.name() == Some(name));
        match (found.next(), found.next()) {
            (_, Some(_)) => Err(wrong(format!("this map has `:{name}` twice"))),
            (first, None) => Ok(first.map(|(_, value)| value)),
        }
    };
    let process = match member("process")? {
        None | Some(Value::Nil) => return Err(wrong("this map has no `:process`".to_owned())),
        Some(process) if process.name() == Some(NEMESIS) => return Ok(None),
        Some(process) => match process.integer() {
            Some(number) => Process::Number(number),
            None => Process::Name(process.to_string().into()),
        },
    };
    let no_keyword = |name: &str| wrong(format!("expected a keyword after `:{name}`"));
    let kind = member("type")?;
    let kind = kind.as_ref().and_then(Value::name).ok_or_else(|| no_keyword("type"))?;
    let kind = Kind::named(kind, line)?;
    let function = match member("f")?.as_ref().and_then(Value::name) {
        Some(function) => function.to_owned(),
        None if kind == Kind::Info && matches!(process, Process::Name(_)) => return Ok(None),
        None => return Err(no_keyword("f")),
    };
    let key = member("key")?.filter(|key| *key != Value::Nil);
    let mut value = member("value")?;
    // A writer may leave out `nil`. But a member that Jepsen does not have may be the result.
    let is_usual = |(key, _): &(Value, Value)| matches!(key.name(), Some("time" | "index"));
    if kind == Kind::Ok && is_query(&function) && members.iter().all(is_usual) {
        value.get_or_insert(Value::Nil);
    }
    Ok(Some(Entry { line, process, kind, function, key, value }))
}
