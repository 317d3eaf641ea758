//! Parses histories that consist of EDN maps or JSON objects, either in one list or one after
//! another.

use super::Mistake;
use super::entry::{Entries, Entry, Kind, NEMESIS, is_query};
use crate::call::Process;
use crate::edn::{self, Notation, Unreadable, Value, quoted, skip_blanks};

/// Returns whether `text` begins with a map, or with a list of maps.
pub fn begins_with_map(text: &str) -> bool {
    let first = skip_to_first_item(text);
    let tag = first.strip_prefix('#');
    first.starts_with('{') || tag.is_some_and(|tag| tag.starts_with(char::is_alphabetic))
}

/// Returns whether the first map in `text` has a `:process`. If the map is malformed, only its
/// first line is searched.
pub fn first_map_has_process(text: &str) -> bool {
    match read_untagged_value(skip_to_first_item(text)) {
        Ok((Value::Map(members), _)) => {
            members.iter().any(|(key, _)| key.as_name() == Some("process"))
        }
        Ok(_) => false,
        Err(_) => {
            text.lines().take(1).any(|it| it.contains(":process ") || it.contains("\"process\""))
        }
    }
}

/// Returns the suffix of `text` that starts at its first value, or at the first item if that value
/// is a list.
fn skip_to_first_item(text: &str) -> &str {
    let text = skip_blanks(text);
    skip_blanks(text.strip_prefix(['[', '(']).unwrap_or(text))
}

/// Parses the first value of `text` as EDN or JSON. Returns the value without its tag, and the
/// remaining text.
fn read_untagged_value(text: &str) -> Result<(Value, &str), Unreadable> {
    let is_json = text.strip_prefix('{').is_some_and(|inside| skip_blanks(inside).starts_with('"'));
    match edn::read(text, if is_json { Notation::Json } else { Notation::Edn })? {
        (Value::Tagged(_, value), rest) => Ok((*value, rest)),
        untagged => Ok(untagged),
    }
}

/// Parses `text` as a sequence or a list of maps, and returns their entries.
pub fn entries(text: &str) -> Result<Entries, Mistake> {
    let mut line = 1;
    let mut counted = 0;
    let mut line_of = |rest: &str| {
        let start = text.len() - rest.len();
        line += text[counted..start].matches('\n').count();
        counted = start;
        line
    };
    let mut rest = skip_blanks(text);
    // The first line of the list that is open.
    let mut list = None;
    if let Some(inside) = rest.strip_prefix(['[', '(']) {
        list = Some(line_of(rest));
        rest = skip_blanks(inside);
    }
    let mut entries = Entries::default();
    while !rest.is_empty() {
        let line = line_of(rest);
        if let Some(behind) = rest.strip_prefix([']', ')'])
            && list.take().is_some()
        {
            rest = skip_blanks(behind);
            continue;
        }
        let (map, behind) = read_untagged_value(rest)
            .map_err(|why| Mistake::new(line, format!("the map that begins here {why}")))?;
        match entry_from_map(map, line)? {
            Some(entry) => entries.all.push(entry),
            None => entries.skipped += 1,
        }
        rest = skip_blanks(behind);
    }
    match list {
        Some(line) => Err(Mistake::new(line, "the list that begins here does not end")
            .with_help("if the history is complete, close its bracket")),
        None => Ok(entries),
    }
}

/// Converts `map` to an entry. Returns `None` if its process is not a client.
fn entry_from_map(map: Value, line: usize) -> Result<Option<Entry>, Mistake> {
    let wrong = |reason: String| Mistake::new(line, reason);
    let Value::Map(mut members) = map else {
        let found = quoted(map);
        return Err(wrong(format!(
            "expected a map with `:process`, `:type` and `:f`, found {found}"
        )));
    };
    let mut member = |name: &str| {
        let mut found = members.extract_if(.., |(key, _)| key.as_name() == Some(name));
        match (found.next(), found.next()) {
            (_, Some(_)) => Err(wrong(format!("this map has `:{name}` twice"))),
            (first, None) => Ok(first.map(|(_, value)| value)),
        }
    };
    let process = match member("process")? {
        None | Some(Value::Nil) => return Err(wrong("this map has no `:process`".to_owned())),
        Some(process) if process.as_name() == Some(NEMESIS) => return Ok(None),
        Some(process) => match process.as_integer() {
            Some(number) => Process::Number(number),
            None => Process::Name(process.to_string().into()),
        },
    };
    let no_keyword = |name: &str| wrong(format!("expected a keyword after `:{name}`"));
    let kind = member("type")?;
    let kind = kind.as_ref().and_then(Value::as_name).ok_or_else(|| no_keyword("type"))?;
    let kind = Kind::from_name(kind, line)?;
    let function = match member("f")?.as_ref().and_then(Value::as_name) {
        Some(function) => function.to_owned(),
        None if kind == Kind::Info && matches!(process, Process::Name(_)) => return Ok(None),
        None => return Err(no_keyword("f")),
    };
    let key = member("key")?.filter(|key| *key != Value::Nil);
    let mut value = member("value")?;
    // The writer of a history may omit a `nil` value. But if the map has a non-standard key, that
    // key may hold the result.
    let is_usual = |(key, _): &(Value, Value)| matches!(key.as_name(), Some("time" | "index"));
    if kind == Kind::Ok && is_query(&function) && members.iter().all(is_usual) {
        value.get_or_insert(Value::Nil);
    }
    Ok(Some(Entry { line, process, kind, function, key, value }))
}
