//! The text of a log that is not read, and the signs of a call in it.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::Regex;

use super::Mistake;
use crate::call::Object;
use crate::edn::quoted;

/// The remains of a call: a type, or a number and a word, before the function of an object. Unless
/// both are keywords, a value has to follow, since prose has `retry 2 fail write`.
static TRACE: LazyLock<Regex> = LazyLock::new(|| {
    let function = format!("(?i-u:{})", Vec::from_iter(functions()).join("|"));
    let gap = r#"[ \t,;|"[^\x00-\x7f]]"#;
    let number = format!("(?:^|{gap})[0-9]+{gap}+");
    let keyword = format!(r"(?::(?i-u:invoke|ok|fail|info){gap}*|{number}:(?-u:\w\w+){gap}+)");
    let word = format!("{number}(?i-u:invoke|ok|fail){gap}+");
    let value = r#"(?:[-0-9\[({":]|nil|null|true|false)"#;
    let sure = format!("{keyword}:{function}(?:$|{gap})");
    let call = format!("{sure}|(?:{keyword}|{word}):?{function}{gap}+{value}");
    Regex::new(&call).expect("the pattern is valid")
});

/// The functions of all objects.
pub fn functions() -> impl Iterator<Item = &'static str> {
    [Object::Register, Object::Store, Object::Queue]
        .into_iter()
        .flat_map(Object::functions)
        .copied()
}

/// Fails if a text that is not read seems to have a call.
pub fn check_unread(text: &str, line: usize) -> Result<(), Mistake> {
    if !text.is_empty() && TRACE.is_match(text) { Err(mistake(text, line)) } else { Ok(()) }
}

fn mistake(text: &str, line: usize) -> Mistake {
    let found = quoted(text.trim());
    Mistake::new(line, format!("{found} looks like a call, but is no line of Jepsen's log"))
        .help("write each call on a line of its own, as in `0 :ok :read 1`, or remove this text")
}

/// The processes with an open call, each with the first skipped line that may be its completion.
///
/// A call without a completion fits any order. So such a line is an error if no entry completes
/// the call. Otherwise the line has only quoted it.
#[derive(Default)]
pub struct OpenCalls<'t>(BTreeMap<&'t str, Option<Mistake>>);

impl<'t> OpenCalls<'t> {
    pub fn invoke(&mut self, process: &'t str) {
        self.0.insert(bare(process), None);
    }

    pub fn complete(&mut self, process: &'t str) {
        self.0.remove(bare(process));
    }

    /// Looks for completions in a skipped line, whatever is between its words.
    pub fn skip(&mut self, text: &str, line: usize) {
        if self.0.is_empty() {
            return;
        }
        let words = text.split(|c: char| !c.is_alphanumeric() && !"-_.".contains(c));
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        let is_end = |word: &str| ["ok", "fail"].iter().any(|it| word.eq_ignore_ascii_case(it));
        let is_function = |word: &str| functions().any(|it| word.eq_ignore_ascii_case(it));
        let types = words.windows(2).filter(|two| two[0] == "type");
        let types = Vec::from_iter(types.map(|two| two[1]));
        // A map over several lines may have its type in another one.
        let is_map = [":process", "\"process\""].iter().any(|key| text.contains(key))
            && (types.is_empty() || types.into_iter().any(is_end));
        for at in 0..words.len() {
            let process = match words[at..] {
                ["process", process, ..] if is_map => process,
                [process, kind, function, ..] if is_end(kind) && is_function(function) => process,
                _ => continue,
            };
            if let Some(first) = self.0.get_mut(process) {
                first.get_or_insert_with(|| mistake(text, line));
            }
        }
    }

    /// Fails if a skipped line may be the completion of a call that is still open.
    pub fn end(self) -> Result<(), Mistake> {
        self.0.into_values().flatten().min_by_key(|mistake| mistake.line).map_or(Ok(()), Err)
    }
}

/// A process without the colon of a keyword and the quotes of a string.
pub fn bare(process: &str) -> &str {
    process.trim_matches([':', '"'])
}
