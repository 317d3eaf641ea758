//! Assembles the lines of one file into records: removes the wrapping of container runtimes, and
//! joins lines that belong together.
//!
//! A record has several lines if its JSON object or a match of a regular expression spans them.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value as Json;

use crate::container::ContainerLine;
use crate::parts::{self, Parts};
use crate::syslog::{Previous, Repeat};
use crate::text::{self, Unread, Unreadable};

/// The maximum length of a line, and of an object that spans several lines.
pub const LINE_BYTES_MAX: usize = 64 << 20;

/// The settings of a mapping for parsing lines.
#[derive(Default)]
pub struct Format {
    /// Regular expressions for plain text. The first one that matches is used.
    pub patterns: Vec<TextPattern>,
    /// The path of the part of an object that is read; empty for the whole object.
    pub payload_path: String,
}

/// A regular expression for a record in plain text.
pub struct TextPattern {
    pub regex: Regex,
    /// The maximum number of lines that a match can span.
    lines: usize,
}

impl TextPattern {
    /// Creates a pattern from `regex`. A match may span one more line for each `\n` outside a
    /// negated character class.
    pub fn new(regex: Regex) -> Self {
        static TOKENS: LazyLock<Regex> =
            LazyLock::new(|| text::compile_regex(r"\[\^(?:\\.|[^\]\\])*\]|\\.|\n"));
        let tokens = TOKENS.find_iter(regex.as_str());
        let breaks = tokens.filter(|token| ["\\n", "\n"].contains(&token.as_str())).count();
        Self { regex, lines: breaks + 1 }
    }
}

/// A log record: one line, or all the lines that one JSON object or one match of a regular
/// expression spans.
pub struct Record {
    /// The number of its first line.
    pub number: usize,
    /// Its text, without the wrapping of a container runtime.
    pub text: String,
    /// The parts of the record. The capture groups of a regular expression count as `key=value`
    /// pairs.
    pub parts: Parts,
    /// The number of times that the record occurred; more than 1 if syslog has collapsed repeats.
    pub count: usize,
    /// Whether the only keys come from `key=value` pairs, which may just be part of plain text.
    pub is_guessed: bool,
    /// Whether the record is truncated, and the program may have been killed before finishing the
    /// line.
    pub may_be_torn: bool,
}

/// A line as the program wrote it, without the wrapping of a container runtime.
struct ProgramLine {
    number: usize,
    text: String,
    /// The timestamp that a container runtime has added.
    time: Option<String>,
    /// The number of times that the line occurred; more than 1 if syslog has collapsed repeats.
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
    /// Whether all lines after the first are indented, so that none of them can be a separate
    /// record.
    is_indented: bool,
    /// As [`ProgramLine::is_ended`], for its last line.
    is_ended: bool,
}

/// The result of matching the regular expressions at the first buffered line.
enum Matching {
    /// A regular expression matches. Holds the number of lines in the match, and the capture
    /// groups.
    Found(usize, Vec<(String, Json)>),
    None,
    /// The result depends on lines that have not come yet.
    Open,
}

/// Joins the lines of a file into records. It reports [`Unreadable::Cut`] only if the program may
/// have been killed while writing the line.
#[derive(Default)]
pub struct Assembler {
    /// For each output stream, the fragments of an unfinished line, with the line number of the
    /// first fragment.
    partial: BTreeMap<String, (usize, String)>,
    /// The lines that a regular expression may join with later ones.
    waiting: VecDeque<ProgramLine>,
    open: Option<PartialRecord>,
    previous: Previous,
}

impl Assembler {
    /// Adds the next `line`, including its line break, and returns the records that are now
    /// complete.
    pub fn push_line(
        &mut self,
        format: &Format,
        number: usize,
        line: &str,
    ) -> Vec<Result<Record, Unread>> {
        match self.unwrap_container_line(format, number, line.trim_start_matches('\u{feff}')) {
            Ok(line) => self.waiting.extend(line),
            Err(error) => return vec![Err(error)],
        }
        self.take_complete_records(format, false)
    }

    /// Ends the file, and returns its remaining records.
    pub fn finish_file(&mut self, format: &Format) -> Vec<Result<Record, Unread>> {
        let mut torn = Vec::new();
        for (number, text) in std::mem::take(&mut self.partial).into_values() {
            // Only a closed object shows that the program has written all but the line break.
            let plain = text::to_plain_text(&text);
            if plain.ends_with('}') && Parts::of(&plain).flaw.is_none() {
                let line = ProgramLine { number, text, time: None, count: 1, is_ended: false };
                self.waiting.push_back(line);
            } else {
                torn.push(Err(Unreadable::Cut.at_line(number)));
            }
        }
        let mut records = self.take_complete_records(format, true);
        records.extend(self.open.take().map(|open| Err(open.into_truncation_error())));
        records.extend(torn);
        records
    }

    /// Returns the number of buffered lines that a regular expression may still join with later
    /// lines.
    pub fn buffered_line_count(&self) -> usize {
        self.waiting.len()
    }

    /// Removes the Docker or Kubernetes wrapping from `line`, and returns the program's own line.
    /// Returns `None` if `line` is a fragment that a later line continues.
    fn unwrap_container_line(
        &mut self,
        format: &Format,
        number: usize,
        line: &str,
    ) -> Result<Option<ProgramLine>, Unread> {
        let is_log_payload = format.payload_path.split('.').next() == Some("log");
        let docker = || if is_log_payload { None } else { ContainerLine::parse_docker(line) };
        let program_line = |number, text: String, time| {
            Some(ProgramLine { number, is_ended: text.ends_with('\n'), text, time, count: 1 })
        };
        let Some(wrapped) = ContainerLine::parse_kubernetes(line).or_else(docker) else {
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

    /// Removes and returns the records among the buffered lines that later lines can no longer
    /// change. `is_last` says that the file has ended.
    fn take_complete_records(
        &mut self,
        format: &Format,
        is_last: bool,
    ) -> Vec<Result<Record, Unread>> {
        let mut records = Vec::new();
        while let Some(mut line) = self.waiting.pop_front() {
            if let Some(open) = self.open.take() {
                records.extend(self.continue_record(open, line).transpose());
                continue;
            }
            // The brackets of an array of objects may have lines of their own.
            if line.text.chars().all(|c| c.is_whitespace() || "\0[],".contains(c)) {
                continue;
            }
            if let Err(error) = self.expand_repeat(&mut line) {
                records.push(Err(error.at_line(line.number)));
                continue;
            }
            match self.match_patterns(format, &line, is_last) {
                Matching::Open => {
                    self.waiting.push_front(line);
                    break;
                }
                Matching::Found(count, groups) => {
                    for next in self.waiting.drain(..count - 1) {
                        line.text =
                            [text::to_plain_text(&line.text), text::to_plain_text(&next.text)]
                                .join("\n");
                        line.is_ended = next.is_ended;
                    }
                    let mut parts = Parts::of(&text::to_plain_text(&line.text));
                    for (name, value) in groups {
                        parts.around.set(&name, value);
                    }
                    records
                        .push(Ok(self.build_record(line, Parts { is_described: true, ..parts })));
                }
                Matching::None => records.extend(self.start_record(line).map(Ok)),
            }
        }
        records
    }

    /// If `line` is a syslog "message repeated" notice, replaces its text with the repeated message
    /// and sets its count.
    fn expand_repeat(&self, line: &mut ProgramLine) -> Result<(), Unreadable> {
        let Some(repeat) = Repeat::parse(&text::to_plain_text(&line.text))? else { return Ok(()) };
        line.count = repeat.count;
        let text = repeat.line.or_else(|| self.previous.repeated_by(&line.text).cloned());
        line.text = text.ok_or_else(|| {
            "this line is syslog's `message repeated` notice, but the repeated line is not \
             in this file"
                .to_owned()
        })?;
        Ok(())
    }

    /// Finds the first regular expression that matches at the line `first`, spanning as many
    /// buffered lines as possible. The later lines are tried without their indentation, and then
    /// with it.
    fn match_patterns(&self, format: &Format, first: &ProgramLine, is_last: bool) -> Matching {
        for TextPattern { regex, lines } in &format.patterns {
            if *lines > self.waiting.len() + 1 && !is_last {
                return Matching::Open;
            }
            let all = [first].into_iter().chain(&self.waiting).take(*lines);
            let all: Vec<&ProgramLine> = all.collect();
            for count in (1..=all.len()).rev() {
                let lines = || all.iter().take(count);
                let trimmed = Vec::from_iter(lines().map(|line| text::to_plain_text(&line.text)));
                let mut found = named_captures(regex, &trimmed);
                if found.is_none() && count > 1 {
                    let later = lines().skip(1).map(|line| Cow::Owned(line.indented_text()));
                    let indented = [text::to_plain_text(&first.text)].into_iter().chain(later);
                    found = named_captures(regex, &Vec::from_iter(indented));
                }
                if let Some(groups) = found {
                    return Matching::Found(count, groups);
                }
            }
        }
        Matching::None
    }

    /// Returns the record for `line`. If its JSON object continues on the next line, keeps the
    /// record open and returns `None`.
    fn start_record(&mut self, line: ProgramLine) -> Option<Record> {
        let plain = text::to_plain_text(&line.text);
        let parts = Parts::of(&plain);
        if parts.flaw == Some(Unreadable::Cut)
            && line.count == 1
            && let Some(depth @ 1..) = text::brace_balance(parts::suffix_from_first_object(&plain))
        {
            let ProgramLine { number, is_ended, .. } = line;
            let text = plain.into_owned();
            self.open = Some(PartialRecord { number, text, depth, is_indented: true, is_ended });
            return None;
        }
        Some(self.build_record(line, parts))
    }

    /// Appends `line` to the unfinished object `open`, and returns the record if the object ends
    /// there.
    fn continue_record(
        &mut self,
        mut open: PartialRecord,
        line: ProgramLine,
    ) -> Result<Option<Record>, Unread> {
        let plain = text::to_plain_text(&line.text);
        let is_indented = line.text.starts_with([' ', '\t']);
        let expects_object = open.text.ends_with(['[', ':']) || open.text.ends_with("},");
        let is_new = !is_indented && plain.starts_with('{') && !expects_object;
        open.is_indented &= is_indented || !plain.contains('"');
        open.is_ended = line.is_ended;
        open.text.extend(["\n", &plain]);
        let Some(braces) = text::brace_balance(&plain) else {
            return Err(open.into_truncation_error());
        };
        if is_new {
            return Err(open.into_truncation_error());
        }
        open.depth += braces;
        check_length(open.number, &open.text)?;
        if open.depth > 0 {
            self.open = Some(open);
            return Ok(None);
        }
        let parts = Parts::of(&open.text);
        // The lines that were joined into the malformed object may be separate records, so the
        // error must not be ignored.
        if let Some(flaw) = parts.flaw {
            return Err(flaw.into_fatal().at_line(open.number));
        }
        Ok(Some(
            self.build_record(ProgramLine { number: open.number, text: open.text, ..line }, parts),
        ))
    }

    /// Builds the record for `line` and its `parts`, and remembers the line for later syslog
    /// repeats.
    fn build_record(&mut self, line: ProgramLine, mut parts: Parts) -> Record {
        let ProgramLine { number, text, time, count, is_ended } = line;
        self.previous.record_line(&text);
        let is_guessed = !parts.has_json && !parts.is_described;
        let has_keys = !is_guessed || !parts.around.is_empty();
        if let Some(time) = time
            && has_keys
            && !parts.around.has_path("time")
        {
            parts.around.set("time", time.into());
        }
        let is_malformed = matches!(parts.flaw, Some(Unreadable::Meaningless(_)));
        let may_be_torn = !is_ended && parts.around.is_cut() && !is_malformed;
        Record { number, text, parts, count, is_guessed, may_be_torn }
    }
}

impl ProgramLine {
    /// Returns the line's [plain](text::to_plain_text) text with its original indentation.
    fn indented_text(&self) -> String {
        let blanks = self.text.chars().take_while(|c| [' ', '\t'].contains(c));
        blanks.chain(text::to_plain_text(&self.text).chars()).collect()
    }
}

/// Matches `regex` against the joined `lines`, and returns the named groups if the match extends
/// from the first line to the last.
fn named_captures(regex: &Regex, lines: &[Cow<'_, str>]) -> Option<Vec<(String, Json)>> {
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
    /// Returns the error for this unfinished record. Callers may ignore `Unreadable::Cut`, so that
    /// reason is used only if the record cannot have absorbed another record.
    fn into_truncation_error(self) -> Unread {
        let is_prefix = || Parts::of(&self.text).flaw == Some(Unreadable::Cut);
        let may_be_torn = !self.is_ended && self.is_indented && is_prefix();
        if may_be_torn { Unreadable::Cut } else { Unreadable::Cut.into_fatal() }
            .at_line(self.number)
    }
}

fn check_length(number: usize, text: &str) -> Result<(), Unread> {
    let reason = || {
        format!("the object that begins in this line has more than {} MiB", LINE_BYTES_MAX >> 20)
    };
    if text.len() > LINE_BYTES_MAX {
        Err(Unreadable::from(reason()).at_line(number))
    } else {
        Ok(())
    }
}
