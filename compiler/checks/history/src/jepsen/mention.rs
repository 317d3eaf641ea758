//! Finds mentions: text that looks like an entry, or a part of one, in the skipped lines of a log.
//!
//! Adjacent lines are treated as one sequence of words. So a mention does not depend on
//! indentation, line breaks, a logger's prefix, or the punctuation between its words.

use std::collections::BTreeMap;

use super::entry::all_function_names;

/// The values of `:type`.
const TYPES: [&str; 4] = ["invoke", "ok", "fail", "info"];

/// A line of a log.
#[derive(Clone, Copy)]
pub struct Line<'t> {
    pub number: usize,
    pub text: &'t str,
}

/// A sequence of words in skipped log lines that looks like an entry, or like a part of one.
pub struct Mention<'t> {
    /// The line of its first word.
    pub line: Line<'t>,
    pub form: Form<'t>,
    /// Whether the mention is within Jepsen's analysis, which quotes entries in any order.
    pub is_in_analysis: bool,
}

/// The part of an entry that a mention contains. All variants except the last hold the process.
#[derive(Clone, Copy)]
pub enum Form<'t> {
    Invocation(&'t str),
    /// An `:ok`, a `:fail`, or a map whose type is missing.
    Completion(&'t str),
    /// A line that ends within the type, as `1 :o` does.
    CutType(&'t str),
    /// The last word of a line, which may be a process whose type was cut off.
    LastWord {
        process: &'t str,
        prefix: &'t str,
    },
    /// A completion whose process is missing.
    Anonymous {
        function: &'t str,
    },
}

struct Word<'t> {
    text: &'t str,
    line: Line<'t>,
    /// The text of the line before the word; `after` is the text after it.
    before: &'t str,
    after: &'t str,
    /// The index of the innermost map around it.
    map: usize,
    /// Whether the word is inside a string of that map.
    is_in_string: bool,
}

/// The text between two braces. The first map of a passage is the text outside all braces.
struct Map {
    outer: usize,
    is_closed: bool,
    /// Whether this map or an enclosing map has the key `:valid?`.
    is_analysis: bool,
}

/// The words and maps of adjacent lines.
struct Passage<'t> {
    words: Vec<Word<'t>>,
    maps: Vec<Map>,
}

/// The values of `process`, `type` and `f` that one map contains.
#[derive(Default)]
struct Members<'t> {
    /// The index of the first key among the words.
    start: usize,
    values: BTreeMap<&'t str, &'t str>,
}

/// Returns everything in the adjacent `lines` that looks like an entry or a part of one, in order.
pub fn find_mentions<'t>(lines: &[Line<'t>]) -> Vec<Mention<'t>> {
    let passage = Passage::from_lines(lines);
    let mut forms = passage.key_value_mentions();
    let starts = 0..passage.words.len();
    forms.extend(starts.filter_map(|at| Some((at, positional_mention(&passage.words[at..])?))));
    forms.sort_by_key(|(at, _)| *at);
    let mention = |(at, form): (usize, Form<'t>)| {
        let Word { line, map, .. } = passage.words[at];
        Mention { line, form, is_in_analysis: passage.maps[map].is_analysis }
    };
    forms.into_iter().map(mention).collect()
}

/// Returns the texts of `lines` with the keywords inside closed maps replaced by `#`s. In
/// `{:to 3, :type "cas"}`, such keywords only resemble an entry. Types and functions are kept,
/// unless a comma follows them.
pub fn mask_map_keywords(lines: &[Line<'_>]) -> Vec<String> {
    let passage = Passage::from_lines(lines);
    let mut texts: BTreeMap<_, _> =
        lines.iter().map(|it| (it.number, it.text.to_owned())).collect();
    for word in passage.words.iter().filter(|word| word.is_keyword() && !word.is_in_string) {
        let is_of_entry = is_function(word.text)
            || TYPES.iter().any(|kind| equals_ignoring_case(word.text, kind));
        let is_in_map = word.map != 0 && passage.maps[word.map].is_closed;
        // An entry begins with its process, even if it is between braces on other lines.
        let follows_process = word.before.trim_matches([' ', '\t', ':']).parse::<i64>().is_ok();
        if is_in_map && !follows_process && (!is_of_entry || word.after.starts_with(',')) {
            let place = word.before.len()..word.before.len() + word.text.len();
            let text = texts.get_mut(&word.line.number).expect("a word is in one of the lines");
            text.replace_range(place, &"#".repeat(word.text.len()));
        }
    }
    texts.into_values().collect()
}

/// Returns the mention at the start of `words`, if they are in the order of a Jepsen log line:
/// process, type, function.
fn positional_mention<'t>(words: &[Word<'t>]) -> Option<Form<'t>> {
    let first = words.first()?;
    let process = first.text;
    match words {
        [_, kind, function, ..] if is_function(function.text) && is_ok_or_fail(kind.text) => {
            Some(Form::Completion(process))
        }
        [_, kind, function, ..]
            if is_function(function.text) && equals_ignoring_case(kind.text, "invoke") =>
        {
            // Prose may contain `failed to invoke read`.
            let is_process = first.is_keyword() || process.parse::<i64>().is_ok();
            (is_process && process != "type").then_some(Form::Invocation(process))
        }
        [_, kind, ..] if kind.is_cut_type() && kind.line.number == first.line.number => {
            first.after.starts_with([' ', '\t', '"']).then_some(Form::CutType(process))
        }
        _ => {
            let is_last = first.after.chars().all(|c| c.is_whitespace() || ":\"".contains(c));
            is_last.then_some(Form::LastWord { process, prefix: first.before })
        }
    }
}

impl<'t> Passage<'t> {
    /// Splits `lines` into words and maps, and marks the maps that belong to Jepsen's analysis.
    fn from_lines(lines: &[Line<'t>]) -> Self {
        let outside = Map { outer: 0, is_closed: true, is_analysis: false };
        let mut passage = Self { words: Vec::new(), maps: vec![outside] };
        let mut map = 0;
        for line in lines {
            map = passage.add_line(*line, map);
        }
        for word in &passage.words {
            let is_verdict = word.text == "valid" && word.after.starts_with('?');
            passage.maps[word.map].is_analysis |= is_verdict && word.map != 0;
        }
        for at in 0..passage.maps.len() {
            passage.maps[at].is_analysis |= passage.maps[passage.maps[at].outer].is_analysis;
        }
        passage
    }

    /// Adds the words and maps of `line`, which begins inside the map with index `map`. Returns the
    /// index of the map in which the line ends.
    fn add_line(&mut self, line: Line<'t>, mut map: usize) -> usize {
        let is_of_word = |c: char| c.is_alphanumeric() || "-_.".contains(c);
        let mut is_in_string = false;
        let mut rest = line.text;
        while let Some(first) = rest.chars().next() {
            let mut length = first.len_utf8();
            match first {
                '\\' => length += rest[1..].chars().next().map_or(0, char::len_utf8),
                // Prose need not close its quotes.
                '"' => is_in_string = !is_in_string && map != 0,
                '{' if !is_in_string => {
                    self.maps.push(Map { outer: map, is_closed: false, is_analysis: false });
                    map = self.maps.len() - 1;
                }
                '}' if !is_in_string => {
                    self.maps[map].is_closed = true;
                    map = self.maps[map].outer;
                }
                _ if is_of_word(first) => {
                    length = rest.find(|c| !is_of_word(c)).unwrap_or(rest.len());
                    let before = &line.text[..line.text.len() - rest.len()];
                    let (text, after) = rest.split_at(length);
                    if text.contains(char::is_alphanumeric) {
                        self.words.push(Word { text, line, before, after, map, is_in_string });
                    }
                }
                _ => {}
            }
            rest = &rest[length..];
        }
        map
    }

    /// Returns the mentions that consist of keys and values, each with the index of its first word.
    /// A repeated key begins a new mention, since the keys need no braces: `process=1 type=ok`.
    fn key_value_mentions(&self) -> Vec<(usize, Form<'t>)> {
        let mut open: BTreeMap<usize, Members<'t>> = BTreeMap::new();
        let mut all = Vec::new();
        for (start, pair) in self.words.windows(2).enumerate() {
            let [key, value] = [&pair[0], &pair[1]];
            if !["process", "type", "f"].contains(&key.text)
                || !key.is_key()
                || key.map != value.map
            {
                continue;
            }
            if open.get(&key.map).is_some_and(|members| members.values.contains_key(key.text)) {
                all.extend(open.remove(&key.map));
            }
            let members =
                open.entry(key.map).or_insert_with(|| Members { start, ..Members::default() });
            members.values.insert(key.text, value.text);
        }
        all.extend(open.into_values());
        all.iter()
            .filter_map(|members| Some((members.start, self.classify_fields(members)?)))
            .collect()
    }

    /// Classifies `members` as an invocation or a completion, or returns `None` if they are
    /// neither.
    fn classify_fields(&self, members: &Members<'t>) -> Option<Form<'t>> {
        let value = |key: &str| members.values.get(key).copied();
        let process = value("process").filter(|process| !["nil", "null"].contains(process));
        let function = value("f").filter(|function| is_function(function));
        let is_cut = !self.maps[self.words[members.start].map].is_closed;
        let is_completion = match value("type") {
            Some(kind) if equals_ignoring_case(kind, "invoke") => {
                return process.map(Form::Invocation);
            }
            Some(kind) if equals_ignoring_case(kind, "info") => false,
            Some(kind) if is_ok_or_fail(kind) => true,
            _ => is_cut || process.is_some() && function.is_some(),
        };
        match process {
            _ if !is_completion => None,
            Some(process) => Some(Form::Completion(process)),
            None => function.map(|function| Form::Anonymous { function }),
        }
    }
}

impl Word<'_> {
    fn is_keyword(&self) -> bool {
        self.before.ends_with(':')
    }

    fn is_key(&self) -> bool {
        self.is_keyword() || self.after.starts_with([':', '=', '"', '\'', '\\'])
    }

    /// Returns whether the word is a keyword that ends its line and is a proper prefix of a type,
    /// such as `:inv`.
    fn is_cut_type(&self) -> bool {
        let is_begun = |kind: &&str| kind.starts_with(self.text) && *kind != self.text;
        self.is_keyword() && self.after.trim().is_empty() && TYPES.iter().any(is_begun)
    }
}

fn equals_ignoring_case(word: &str, name: &str) -> bool {
    word.eq_ignore_ascii_case(name)
}

/// Returns whether the type `kind` is `ok` or `fail`, and so gives the call a definite outcome.
fn is_ok_or_fail(kind: &str) -> bool {
    equals_ignoring_case(kind, "ok") || equals_ignoring_case(kind, "fail")
}

fn is_function(word: &str) -> bool {
    all_function_names().any(|function| equals_ignoring_case(word, function))
}
