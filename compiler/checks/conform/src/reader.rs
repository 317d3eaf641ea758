//! Reads the text of a log, line by line.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::{discriminant, take};

use evc_base::Diagnostic;
use evc_deployment::columns::printable;
use evc_deployment::contrast::shortened;

use crate::guess::{Guess, Reading};
use crate::hiding::last_key;
use crate::line::{Line, Origin, Statement};
use crate::mapping::{MappedLine, MappedStatement, Mapping, Namesake, Usage};
use crate::merge::{LogError, Merged, merge_files};
use crate::model::Model;
use crate::parts::Parts;
use crate::payloads::{Finder, Payload};
use crate::records::{Assembler, Record};
use crate::text::{self, Unread, Unreadable};
use crate::timestamp::{Clock, ClockForm, Time, Timestamp};

/// The maximum number of line names without a mapping entry that are remembered.
const UNLISTED_MAX: usize = 100;

/// The maximum width of a log line that a diagnostic quotes.
const QUOTED_COLUMNS_MAX: usize = 100;

/// Counts of the non-empty lines that were read. Each JSON object counts as a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Lines that state an event, a send or a state.
    pub stating: u64,
    /// Lines that are irrelevant to the specification.
    pub skipped: u64,
    /// The first line that was skipped although the mapping has neither an entry nor a `skip`
    /// condition for it.
    pub first_unknown: Option<Origin>,
}

/// A reader of the files of one log.
pub struct Reader<'m> {
    model: &'m Model,
    mapping: &'m Mapping,
    /// The names that mark a relevant line; see [`Mapping::relevant_line_names`].
    names: BTreeSet<String>,
    assemblers: BTreeMap<usize, Assembler>,
    /// A summary of each non-empty file, by file index.
    files: BTreeMap<usize, Content>,
    usage: Usage,
    totals: Totals,
    unlisted: BTreeSet<String>,
    /// The first unknown line with each name, and the first one without a name.
    unknown: Vec<UnknownLine>,
    /// For each file, the error in its latest line, if that line may be incomplete because the
    /// program was killed. The error is reported as soon as another line follows.
    torn: BTreeMap<usize, Unread>,
    /// The files whose last line was ignored because it may be incomplete.
    truncated: Vec<usize>,
    /// The first guess of each kind.
    readings: Vec<(Origin, Reading)>,
    /// For each path that the mapping reads, the first `key={…}` pair whose nested object has that
    /// path: the line of the pair and its key.
    nested: BTreeMap<String, (Origin, String)>,
    /// Each nested field that may be an absent state key, with the first line that has it.
    namesakes: BTreeMap<Namesake, Origin>,
}

/// What is left when a log file ends.
#[derive(Debug)]
#[non_exhaustive]
pub struct FileEnd {
    /// The statements of the lines that were buffered until later lines arrived.
    pub lines: Vec<Line>,
    /// The error in the last line, if that line is ignored because the program may have been killed
    /// while writing it.
    pub ignored: Option<Unread>,
}

/// A summary of a file that is not empty.
#[derive(Clone, Debug)]
pub struct Content {
    /// The line number and the beginning of the file's first line.
    pub first: (usize, String),
    /// Whether some line contains a JSON object or other keys.
    pub has_objects: bool,
    /// Whether the mapping recognised some line of the file.
    pub is_understood: bool,
}

/// A line that was skipped although the mapping has neither an entry nor a `skip` condition for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownLine {
    /// Its position in the log.
    pub origin: Origin,
    /// Its name, if the mapping finds one in it.
    pub name: Option<String>,
    /// The number of such lines with this name.
    pub count: u64,
}

impl<'m> Reader<'m> {
    /// Creates a reader for logs in the format that `mapping` describes. The default mapping
    /// describes evc's native format.
    pub fn new(model: &'m Model, mapping: &'m Mapping) -> Self {
        Self {
            model,
            mapping,
            names: mapping.relevant_line_names(model),
            assemblers: BTreeMap::new(),
            files: BTreeMap::new(),
            usage: Usage::default(),
            totals: Totals::default(),
            unlisted: BTreeSet::new(),
            unknown: Vec::new(),
            torn: BTreeMap::new(),
            truncated: Vec::new(),
            readings: Vec::new(),
            nested: BTreeMap::new(),
            namesakes: BTreeMap::new(),
        }
    }

    /// Returns the counts of the lines read so far.
    pub fn totals(&self) -> Totals {
        self.totals
    }

    /// Returns the number of lines read so far, which is also the `order` of the next line.
    pub fn count(&self) -> u64 {
        self.totals.stating + self.totals.skipped
    }

    /// Returns the line names that occurred in the log but have no entry in the mapping.
    pub fn unlisted(&self) -> Vec<&String> {
        self.unlisted.iter().collect()
    }

    /// Returns the lines that the mapping does not recognise, in order: the first line with each
    /// name, and the first line without a name.
    pub fn unknown(&self) -> &[UnknownLine] {
        &self.unknown
    }

    /// Returns a summary of each non-empty file, by file index.
    pub fn files(&self) -> &BTreeMap<usize, Content> {
        &self.files
    }

    /// Returns a warning for each field that the mapping reads but no line has had.
    pub fn warnings(&self) -> Vec<Diagnostic> {
        self.usage.missing_field_warnings()
    }

    /// Returns the first guess of each kind that evc made to interpret the log.
    pub fn guesses(&self) -> Vec<Guess> {
        self.readings.iter().map(|(origin, reading)| reading.to_guess(*origin)).collect()
    }

    /// Returns the number of lines of `file` that are buffered because their meaning depends on
    /// later lines.
    pub fn waiting(&self, file: usize) -> usize {
        let torn = usize::from(self.torn.contains_key(&file));
        torn + self.assemblers.get(&file).map_or(0, Assembler::buffered_line_count)
    }

    /// Fails if a nested object has a key that the mapping reads, unless the log shows that it is
    /// an unrelated value. The mapping probably means the nested key, and would silently compare
    /// nothing.
    pub fn check_nested(&self) -> Result<(), LogError> {
        let unused = self.nested.iter().find(|(path, _)| self.usage.is_never_found(path));
        let Some((path, (origin, key))) = unused else {
            let doubtful =
                self.namesakes.iter().filter(|(it, _)| !it.is_unrelated_value(&self.usage));
            let first = doubtful.min_by_key(|(_, origin)| origin.order);
            return first.map_or(Ok(()), |(it, &origin)| {
                Err(LogError { origin, reason: it.error_message() })
            });
        };
        let reason = format!(
            "no line has `{path}` at the top level, but the object after `{key}=` has this key; \
             in the mapping, write `${key}.{path}` or `objects = \"merged\"`"
        );
        Err(LogError { origin: *origin, reason })
    }

    /// Sorts `lines`, which holds the statements of all files one file after another, into the
    /// order for the search.
    ///
    /// # Errors
    /// If their times cannot be compared.
    pub fn merge(&mut self, lines: Vec<Line>) -> Result<Merged, LogError> {
        merge_files(lines, self.mapping, |origin, reading| self.record_guess(origin, reading))
    }

    /// Reads one line of the file with index `file`, and returns the statements of the records that
    /// the line completes. `text` includes the line break. A line that names no node belongs to the
    /// node named `stem`, the file name without its extensions.
    ///
    /// # Errors
    /// If the record is malformed, or the mapping cannot be applied to it.
    pub fn line(
        &mut self,
        file: usize,
        stem: &str,
        number: usize,
        text: &str,
    ) -> Result<Vec<Line>, Unread> {
        let assembler = self.assemblers.entry(file).or_default();
        let records = assembler.push_line(&self.mapping.format, number, text);
        if records.first().is_some_and(Result::is_err) {
            self.file_summary_mut(file, number, text);
        }
        self.read_records(file, stem, records)
    }

    /// Finishes reading a file, and returns its remaining statements. The arguments are those of
    /// [`Self::line`].
    ///
    /// # Errors
    /// If it ends within a record, although its last line is complete.
    pub fn end(&mut self, file: usize, stem: &str) -> Result<FileEnd, Unread> {
        let records = self.assemblers.entry(file).or_default().finish_file(&self.mapping.format);
        let lines = self.read_records(file, stem, records)?;
        let ignored = self.torn.remove(&file);
        if ignored.is_some() {
            self.truncated.push(file);
        }
        Ok(FileEnd { lines, ignored })
    }

    /// Returns the indexes of the files whose last line was [ignored](FileEnd::ignored).
    pub fn truncated_files(&self) -> &[usize] {
        &self.truncated
    }

    /// Finishes reading a file that should have no buffered lines left. [`Self::end`] also handles
    /// files that have some.
    ///
    /// # Errors
    /// If it ends within a record.
    pub fn finish(&mut self, file: usize) -> Result<(), Unread> {
        let FileEnd { lines, ignored } = self.end(file, "")?;
        let reason = || Unreadable::from("the file ends in the middle of a log record".to_owned());
        lines
            .first()
            .map(|line| reason().at_line(line.origin.number))
            .or(ignored)
            .map_or(Ok(()), Err)
    }

    /// Returns the summary of `file`. If there is none yet, creates it with the line `text` at
    /// `number` as the first line.
    fn file_summary_mut(&mut self, file: usize, number: usize, text: &str) -> &mut Content {
        let first = || (number, shortened(&printable(text.trim()), QUOTED_COLUMNS_MAX));
        let content = || Content { first: first(), has_objects: false, is_understood: false };
        self.files.entry(file).or_insert_with(content)
    }

    /// Converts `records` of one file to statements. An error in a record that may be incomplete is
    /// deferred until another record follows.
    fn read_records(
        &mut self,
        file: usize,
        stem: &str,
        records: Vec<Result<Record, Unread>>,
    ) -> Result<Vec<Line>, Unread> {
        let mut lines = Vec::new();
        for record in records {
            if let Some(Unread { number, reason }) = self.torn.remove(&file) {
                return Err(reason.into_fatal().at_line(number));
            }
            let may_be_torn = match &record {
                Ok(record) => record.may_be_torn,
                Err(error) => error.reason == Unreadable::Cut,
            };
            match record.and_then(|record| self.read_record(file, stem, record)) {
                Ok(more) => lines.extend(more),
                Err(error) if may_be_torn => drop(self.torn.insert(file, error)),
                Err(error) => return Err(error),
            }
        }
        Ok(lines)
    }

    /// Applies the mapping to `record`, updates the totals, and returns its statements. Fails if
    /// the record would be skipped although it looks relevant.
    fn read_record(
        &mut self,
        file: usize,
        stem: &str,
        mut record: Record,
    ) -> Result<Vec<Line>, Unread> {
        let parts = take(&mut record.parts);
        let has_keys = !record.is_guessed || !parts.around.is_empty();
        self.file_summary_mut(file, record.number, &record.text).has_objects |= has_keys;
        // A regular expression accounts for the whole line, so there is no remaining text to check.
        let rest = if parts.is_described { "" } else { parts.around.unread() }.to_owned();
        let wrong = |reason: String| Unreadable::from(reason).at_line(record.number);
        let items = self.map_payloads(file, &record, parts)?;
        let is_known = items.iter().any(Item::is_known);
        // Without objects, check the raw text: an unfinished escape sequence hides what follows it
        // from the plain text.
        let has_objects = !items.is_empty();
        if text::has_json_field(if has_objects { &rest } else { &record.text })
            && !(record.is_guessed && has_objects)
        {
            let reason = "this line seems to contain broken JSON: it has a key that is not inside \
                          a complete `{…}`";
            return Err(wrong(reason.to_owned()));
        }
        self.file_summary_mut(file, record.number, &record.text).is_understood |= is_known;
        if !is_known && text::is_binary(&record.text) {
            return Err(wrong("this line is binary data, not text".to_owned()));
        }
        let origin = |this: &Self, number, item| Origin { file, number, item, order: this.count() };
        if items.is_empty() {
            let plain = text::to_plain_text(&record.text);
            self.check_skipped(&plain)
                .and_then(|()| self.check_unmatched(&plain))
                .map_err(wrong)?;
            self.count_unknown_line(origin(self, record.number, 0), None);
        } else if !is_known && items.iter().all(|item| item.mapped.unlisted.is_none()) {
            self.check_unmatched(&rest).map_err(wrong)?;
        }
        let is_named = |item: &Item| item.mapped.is_known || item.mapped.unlisted.is_some();
        if record.is_guessed && !items.iter().any(is_named) {
            self.check_nameless(&text::to_plain_text(&record.text)).map_err(wrong)?;
        }
        let mut lines = Vec::new();
        for mut item in items {
            let origin = origin(self, item.number, item.index);
            for namesake in take(&mut item.mapped.namesakes) {
                let Namesake { member, path, .. } = namesake.clone();
                self.record_guess(origin, Reading::Namesake { member, path });
                self.namesakes.entry(namesake).or_insert(origin);
            }
            let wrong = |reason| item_error(item.number, item.index, reason);
            let unlisted = item.mapped.unlisted.clone();
            if self.unlisted.len() < UNLISTED_MAX {
                self.unlisted.extend(unlisted.clone());
            }
            if !item.is_known() {
                // If the line has a name, check only that name: its other fields may mention known
                // names.
                self.check_skipped(unlisted.as_ref().unwrap_or(&item.text)).map_err(wrong)?;
                // Loggers put context objects next to the event's object. These do not count as
                // skipped lines.
                if !is_known || unlisted.is_some() {
                    self.count_unknown_line(origin, unlisted);
                }
            } else if item.mapped.is_relevant() {
                match item.mapped.time.as_ref().and_then(|time| time.guessed) {
                    Some(ClockForm::Vector) => self.record_guess(origin, Reading::VectorClock),
                    Some(ClockForm::Seconds) => self.record_guess(origin, Reading::Seconds),
                    None => {}
                }
                lines.extend(self.build_lines(origin, stem, item.mapped).map_err(wrong)?);
                self.totals.stating += 1;
            } else {
                self.totals.skipped += 1;
            }
        }
        Ok(lines)
    }

    /// Finds the payloads of `record` and applies the mapping to each.
    fn map_payloads(
        &mut self,
        file: usize,
        record: &Record,
        parts: Parts,
    ) -> Result<Vec<Item>, Unread> {
        let mut finder = Finder::new(self.model, self.mapping);
        let payloads = finder.find_payloads(record.number, parts)?;
        let origin = Origin { file, number: record.number, item: 0, order: self.count() };
        for reading in finder.readings {
            self.record_guess(origin, reading);
        }
        let payloads: Vec<_> = std::iter::repeat_n(payloads, record.count).flatten().collect();
        let mut items = Vec::new();
        for line in payloads.chunk_by(|one, other| one.number == other.number) {
            let indices = usize::from(line.len() > 1)..;
            for (Payload { number, event, part }, index) in line.iter().zip(indices) {
                let number = *number;
                let mapped =
                    self.mapping.apply(self.model, event, part.as_deref(), &mut self.usage);
                let mapped = mapped.map_err(|reason| item_error(number, index, reason))?;
                let mut item = Item { number, index, mapped, text: String::new() };
                if !item.is_known() {
                    item.text = match index {
                        0 => text::to_plain_text(&record.text).into_owned(),
                        _ => part.as_ref().unwrap_or(event).unchecked_json().to_string(),
                    };
                }
                items.push(item);
            }
        }
        // Plain text may contain something like `port=80`, so guessed pairs count only if the
        // mapping recognises them.
        items.retain(|Item { mapped, .. }| {
            let is_named = mapped.is_known || mapped.unlisted.is_some();
            let is_relevant =
                !mapped.statements.is_empty() || mapped.node.is_some() && mapped.is_relevant();
            !record.is_guessed || is_named || is_relevant
        });
        Ok(items)
    }

    /// Records a guess, if it is the first of its kind.
    fn record_guess(&mut self, origin: Origin, reading: Reading) {
        if let Reading::Nested { key, paths } = &reading {
            for path in paths {
                self.nested.entry(path.clone()).or_insert_with(|| (origin, key.clone()));
            }
        }
        if self.readings.iter().all(|(_, known)| discriminant(known) != discriminant(&reading)) {
            self.readings.push((origin, reading));
        }
    }

    /// Counts a skipped line that the mapping does not recognise. `name` is its name, if it has
    /// one.
    fn count_unknown_line(&mut self, origin: Origin, name: Option<String>) {
        self.totals.skipped += 1;
        self.totals.first_unknown.get_or_insert(origin);
        let has_room = self.unknown.len() < UNLISTED_MAX;
        match self.unknown.iter_mut().find(|known| known.name == name) {
            Some(known) => known.count += 1,
            None => self.unknown.extend(has_room.then_some(UnknownLine { origin, name, count: 1 })),
        }
    }

    /// Fails if the skipped `text` has a relevant line name as the value of a key. Such a line is
    /// probably relevant, and skipping it would hide an event.
    fn check_skipped(&self, text: &str) -> Result<(), String> {
        match self.names.iter().find(|name| text::has_value(text, name)) {
            Some(name) => Err(format!(
                "this line seems to log `{name}`, but is not in a format that evc reads; write it \
                 like the other lines, or remove it from the log"
            )),
            None => Ok(()),
        }
    }

    /// Fails if the mapping has regular expressions and `text`, which none of them matched,
    /// contains a relevant line name.
    fn check_unmatched(&self, text: &str) -> Result<(), String> {
        let is_plain = !self.mapping.format.patterns.is_empty();
        match self.names.iter().find(|name| is_plain && text::has_word(text, name)) {
            Some(name) => Err(format!(
                "this line mentions `{name}`, but no `pattern` of the mapping matches it"
            )),
            None => Ok(()),
        }
    }

    /// Fails if `text`, a plain-text line in which the mapping finds no name, contains both a
    /// relevant line name and a key of a statement or a state. One of the two is not enough,
    /// because a banner or a stack trace may contain it.
    fn check_nameless(&self, text: &str) -> Result<(), String> {
        let is_meant = |name: &&String| !self.mapping.is_native() && text::has_word(text, name);
        let Some(name) = self.names.iter().find(is_meant) else { return Ok(()) };
        let heading = self.mapping.name_node_and_time_paths();
        let paths = self.mapping.all_paths().into_iter().filter(|path| !heading.contains(path));
        match paths.map(last_key).find(|key| text::has_key(text, key)) {
            Some(key) => Err(format!(
                "this line mentions `{name}` and `{key}`, but evc cannot parse it; describe its \
                 format with `pattern` in the mapping, or remove it from the log"
            )),
            None => Ok(()),
        }
    }

    /// Converts the statements of `mapped` to `Line`s with their nodes and timestamps. `stem` names
    /// the node if the line does not.
    fn build_lines(
        &self,
        origin: Origin,
        stem: &str,
        mapped: MappedLine,
    ) -> Result<Vec<Line>, String> {
        let MappedLine { node, mut statements, state, time, .. } = mapped;
        let node_of = |name: Option<&String>| match name.or(node.as_ref()) {
            Some(name) => self.model.node(name),
            None => self.model.node(stem).map_err(|_| {
                "this line does not name its node, and its file is not named after a node"
                    .to_owned()
            }),
        };
        let place = ((origin.number as i128) << 32) + origin.item as i128;
        let (timestamp, vector) = match time {
            Some(Time { timestamp, vector, .. }) => (Some(timestamp), vector),
            None if self.mapping.has_time() => (None, None),
            None => (Some(Timestamp { clock: Clock::File(origin.file), time: place }), None),
        };
        // The state belongs to the line's node, or else to the node of the line's last statement.
        let is_elsewhere =
            |last: &MappedStatement| node.is_some() && last.node.is_some() && last.node != node;
        if statements.last().is_none_or(|last| is_elsewhere(last) && !state.is_empty()) {
            statements.push(MappedStatement {
                node: None,
                statement: Statement::Nothing,
                is_optional: false,
            });
        }
        let mut lines = Vec::new();
        for MappedStatement { node, statement, is_optional } in statements {
            let line = Line::new(origin, node_of(node.as_ref())?, statement);
            lines.push(Line { is_optional, timestamp, vector: vector.clone(), ..line });
        }
        lines.last_mut().expect("there is a statement").state = state;
        Ok(lines)
    }
}

/// A payload of a record, with the result of applying the mapping to it.
struct Item {
    /// The number of its line.
    number: usize,
    /// As [`Origin::item`].
    index: usize,
    mapped: MappedLine,
    /// The text of the payload; empty if the mapping recognises it.
    text: String,
}

impl Item {
    fn is_known(&self) -> bool {
        self.mapped.is_known || self.mapped.is_relevant()
    }
}

/// Returns the error `reason` for line `number`, prefixed with the number of the `item` unless that
/// is 0.
fn item_error(number: usize, item: usize, reason: String) -> Unread {
    Unreadable::from(if item == 0 { reason } else { format!("item {item}: {reason}") })
        .at_line(number)
}
