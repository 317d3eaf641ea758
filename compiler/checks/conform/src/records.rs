//! Records: the lines of one file, unwrapped and joined.
//!
//! A record has several lines if its JSON object has, or if a regular expression spans them.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value as Json;

use crate::container::ContainerLine;
use crate::parts::{self, Parts};
use crate::syslog::{Previous, Repeat};
use crate::text::{self, Unread, Unreadable};

/// The greatest length of a line, and of an object over several lines.
pub const LINE_BYTES_MAX: usize = 64 << 20;

/// The settings of a mapping for parsing lines.
#[derive(Default)]
pub struct Format {
    /// Regular expressions for plain text. The first one that matches counts.
    pub patterns: Vec<TextPattern>,
    /// The path of the part of an object that is read; empty for the whole object.
    pub payload_path: String,
}

/// A regular expression for a record in plain text.
pub struct TextPattern {
    pub regex: Regex,
    /// The greatest number of lines in a match.
    lines: usize,
}

impl TextPattern {
    /// A pattern that may span one more line for each `\n` outside a negated class.
    pub fn new(regex: Regex) -> Self {
        static TOKENS: LazyLock<Regex> =
            LazyLock::new(|| text::regex(r"\[\^(?:\\.|[^\]\\])*\]|\\.|\n"));
        let tokens = TOKENS.find_iter(regex.as_str());
        let breaks = tokens.filter(|token| ["\\n", "\n"].contains(&token.as_str())).count();
        Self { regex, lines: breaks + 1 }
    }
}

/// A line, or the lines of one object or of one match.
pub struct Record {
    /// The number of its first line.
    pub number: usize,
    /// Its text, without the wrapping of a container runtime.
    pub text: String,
    /// Its parts. The groups of a regular expression are among its pairs.
    pub parts: Parts,
    /// The number of times that it has happened.
    pub count: usize,
    /// Whether its only keys are those of `key=value` pairs, which may just be part of plain text.
    pub is_guessed: bool,
    /// Whether it is cut, and its program may have been killed before the end of the line.
    pub may_be_torn: bool,
}

/// A line of a program.
struct ProgramLine {
    number: usize,
    text: String,
    /// The time that a container runtime has given it.
    time: Option<String>,
    /// The number of times that it has happened.
    count: usize,
    /// Whether the program has certainly written its line break.
    is_ended: bool,
}

/// A record whose JSON object is not closed yet.
struct PartialRecord {
    number: usize,
    text: String,
    /// The number of braces that are open.
    depth: isize,
    /// Whether all later lines are indented, so that none of them is a record of its own.
    is_indented: bool,
    /// As [`ProgramLine::is_ended`], for its last line.
    is_ended: bool,
}

/// The result of the regular expressions for the first line that waits.
enum Matching {
    /// One matches this number of lines, and has these groups.
    Found(usize, Vec<(String, Json)>),
    None,
    /// The result depends on lines that have not come yet.
    Open,
}

/// Joins the lines of a file to records. The reason of an error is [`Unreadable::Cut`] only if the
/// program may have been killed within the line.
#[derive(Default)]
pub struct Assembler {
    /// For each stream, the parts of a line so far, with the number of the first.
    partial: BTreeMap<String, (usize, String)>,
    /// The lines that a regular expression may join with later ones.
    waiting: VecDeque<ProgramLine>,
    open: Option<PartialRecord>,
    previous: Previous,
}

impl Assembler {
    /// Takes the next line with its line break, and returns the records that are complete now.
    pub fn line(
        &mut self,
        format: &Format,
        number: usize,
        line: &str,
    ) -> Vec<Result<Record, Unread>> {
        match self.unwrapped(format, number, line.trim_start_matches('\u{feff}')) {
            Ok(line) => self.waiting.extend(line),
            Err(error) => return vec![Err(error)],
        }
        self.records(format, false)
    }

    /// Ends the file, and returns its remaining records.
    pub fn end(&mut self, format: &Format) -> Vec<Result<Record, Unread>> {
        let mut torn = Vec::new();
        for (number, text) in std::mem::take(&mut self.partial).into_values() {
            // Only a closed object shows that the program has written all but the line break.
            let plain = text::plain(&text);
            if plain.ends_with('}') && Parts::of(&plain).flaw.is_none() {
                let line = ProgramLine { number, text, time: None, count: 1, is_ended: false };
                self.waiting.push_back(line);
            } else {
                torn.push(Err(Unreadable::Cut.at(number)));
            }
        }
        let mut records = self.records(format, true);
        records.extend(self.open.take().map(|open| Err(open.cut())));
        records.extend(torn);
        records
    }

    /// The number of lines that a regular expression may still join with later ones.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// The line of the program that ends with a line of the file.
    fn unwrapped(
        &mut self,
        format: &Format,
        number: usize,
        line: &str,
    ) -> Result<Option<ProgramLine>, Unread> {
        let is_log_payload = format.payload_path.split('.').next() == Some("log");
        let docker = || if is_log_payload { None } else { ContainerLine::of_docker(line) };
        let program_line = |number, text: String, time| {
            Some(ProgramLine { number, is_ended: text.ends_with('\n'), text, time, count: 1 })
        };
        let Some(wrapped) = ContainerLine::of_kubernetes(line).or_else(docker) else {
            return Ok(program_line(number, line.to_owned(), None));
        };
        let (first, mut text) =
            self.partial.remove(&wrapped.stream).unwrap_or((number, String::new()));
        text.push_str(&wrapped.text);
        check_length(first, &text)?;
        if wrapped.is_partial {
            self.partial.insert(wrapped.stream, (first, text));
            return Ok(None);
        }
        Ok(program_line(first, text, Some(wrapped.time)))
    }

    /// The records of the waiting lines, as far as later lines cannot change them.
    fn records(&mut self, format: &Format, is_last: bool) -> Vec<Result<Record, Unread>> {
        let mut records = Vec::new();
        while let Some(mut line) = self.waiting.pop_front() {
            if let Some(open) = self.open.take() {
                records.extend(self.continued(open, line).transpose());
                continue;
            }
            // The brackets of an array of objects may have lines of their own.
            if line.text.chars().all(|c| c.is_whitespace() || "\0[],".contains(c)) {
                continue;
            }
            if let Err(error) = self.expand_repeat(&mut line) {
                records.push(Err(error.at(line.number)));
                continue;
            }
            match self.matching(format, &line, is_last) {
                Matching::Open => {
                    self.waiting.push_front(line);
                    break;
                }
                Matching::Found(count, groups) => {
                    for next in self.waiting.drain(..count - 1) {
                        line.text = [text::plain(&line.text), text::plain(&next.text)].join("\n");
                        line.is_ended = next.is_ended;
                    }
                    let mut parts = Parts::of(&text::plain(&line.text));
                    groups.into_iter().for_each(|(name, value)| parts.around.set(&name, value));
                    records.push(Ok(self.record(line, Parts { is_described: true, ..parts })));
                }
                Matching::None => records.extend(self.begun(line).map(Ok)),
            }
        }
        records
    }

    /// Replaces a line of syslog that stands for several messages by one of these messages.
    fn expand_repeat(&self, line: &mut ProgramLine) -> Result<(), Unreadable> {
        let Some(repeat) = Repeat::of(&text::plain(&line.text))? else { return Ok(()) };
        line.count = repeat.count;
        let text = repeat.line.or_else(|| self.previous.repeated_by(&line.text).cloned());
        line.text =
            text.ok_or_else(|| "this line repeats a line that is not in its file".to_owned())?;
        Ok(())
    }

    /// Finds the first regular expression that matches from a line on, with as many of the waiting
    /// lines as possible. The later lines are tried without their indentation, and then with it.
    fn matching(&self, format: &Format, first: &ProgramLine, is_last: bool) -> Matching {
        for TextPattern { regex, lines } in &format.patterns {
            if *lines > self.waiting.len() + 1 && !is_last {
                return Matching::Open;
            }
            let all = [first].into_iter().chain(&self.waiting).take(*lines);
            let all: Vec<&ProgramLine> = all.collect();
            for count in (1..=all.len()).rev() {
                let lines = || all.iter().take(count);
                let trimmed = Vec::from_iter(lines().map(|line| text::plain(&line.text)));
                let mut found = groups(regex, &trimmed);
                if found.is_none() && count > 1 {
                    let later = lines().skip(1).map(|line| Cow::Owned(line.indented()));
                    let indented = [text::plain(&first.text)].into_iter().chain(later);
                    found = groups(regex, &Vec::from_iter(indented));
                }
                if let Some(groups) = found {
                    return Matching::Found(count, groups);
                }
            }
        }
        Matching::None
    }

    /// The record of a line, unless its object goes on in the next line.
    fn begun(&mut self, line: ProgramLine) -> Option<Record> {
        let plain = text::plain(&line.text);
        let parts = Parts::of(&plain);
        if parts.flaw == Some(Unreadable::Cut)
            && line.count == 1
            && let Some(depth @ 1..) = text::braces(parts::from_object(&plain))
        {
            let ProgramLine { number, is_ended, .. } = line;
            let text = plain.into_owned();
            self.open = Some(PartialRecord { number, text, depth, is_indented: true, is_ended });
            return None;
        }
        Some(self.record(line, parts))
    }

    /// Adds a line to an open object, and returns the record if the object ends there.
    fn continued(
        &mut self,
        mut open: PartialRecord,
        line: ProgramLine,
    ) -> Result<Option<Record>, Unread> {
        let plain = text::plain(&line.text);
        let is_indented = line.text.starts_with([' ', '\t']);
        let expects_object = open.text.ends_with(['[', ':']) || open.text.ends_with("},");
        let is_new = !is_indented && plain.starts_with('{') && !expects_object;
        open.is_indented &= is_indented || !plain.contains('"');
        open.is_ended = line.is_ended;
        open.text.extend(["\n", &plain]);
        let Some(braces) = text::braces(&plain) else { return Err(open.cut()) };
        if is_new {
            return Err(open.cut());
        }
        open.depth += braces;
        check_length(open.number, &open.text)?;
        if open.depth > 0 {
            self.open = Some(open);
            return Ok(None);
        }
        let parts = Parts::of(&open.text);
        // The lines that the object has swallowed may be records of their own.
        if let Some(flaw) = parts.flaw {
            return Err(flaw.certain().at(open.number));
        }
        Ok(Some(self.record(ProgramLine { number: open.number, text: open.text, ..line }, parts)))
    }

    fn record(&mut self, line: ProgramLine, mut parts: Parts) -> Record {
        let ProgramLine { number, text, time, count, is_ended } = line;
        self.previous.set(&text);
        let is_guessed = !parts.has_json && !parts.is_described;
        let has_keys = !is_guessed || !parts.around.is_empty();
        if let Some(time) = time
            && has_keys
            && !parts.around.has("time")
        {
            parts.around.set("time", time.into());
        }
        let is_malformed = matches!(parts.flaw, Some(Unreadable::Meaningless(_)));
        let may_be_torn = !is_ended && parts.around.is_cut() && !is_malformed;
        Record { number, text, parts, count, is_guessed, may_be_torn }
    }
}

impl ProgramLine {
    /// Its [plain](text::plain) text, after its indentation.
    fn indented(&self) -> String {
        let blanks = self.text.chars().take_while(|c| [' ', '\t'].contains(c));
        blanks.chain(text::plain(&self.text).chars()).collect()
    }
}

/// The named groups of a match that reaches from the first line to the last.
fn groups(regex: &Regex, lines: &[Cow<'_, str>]) -> Option<Vec<(String, Json)>> {
    let text = lines.join("\n");
    let found = regex.captures(&text)?;
    let whole = found.get(0)?;
    let spans_all =
        whole.start() <= lines.first()?.len() && whole.end() > text.len() - lines.last()?.len();
    let group = |name: &str| Some((name.to_owned(), found.name(name)?.as_str().into()));
    (lines.len() == 1 || spans_all)
        .then(|| regex.capture_names().flatten().filter_map(group).collect())
}

impl PartialRecord {
    /// The error for an unfinished record. Callers may ignore `Unreadable::Cut`, so that is the
    /// reason only if the unfinished record cannot have swallowed another one.
    fn cut(self) -> Unread {
        let is_prefix = || Parts::of(&self.text).flaw == Some(Unreadable::Cut);
        let may_be_torn = !self.is_ended && self.is_indented && is_prefix();
        if may_be_torn { Unreadable::Cut } else { Unreadable::Cut.certain() }.at(self.number)
    }
}

fn check_length(number: usize, text: &str) -> Result<(), Unread> {
    let reason = || {
        format!("the object that begins in this line has more than {} MiB", LINE_BYTES_MAX >> 20)
    };
    if text.len() > LINE_BYTES_MAX { Err(Unreadable::from(reason()).at(number)) } else { Ok(()) }
}
