//! Reads the text of a log, line by line.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Diagnostic;

use crate::line::{Line, Origin, Statement};
use crate::mapping::{Mapping, Meaning, Usage};
use crate::model::Model;
use crate::stamp::{Clock, Stamp};
use crate::text::{self, Parts, Unreadable};

/// The greatest number of names to keep for lines that have no entry in the mapping.
const UNLISTED_MAX: usize = 100;

/// The numbers of lines that were read, apart from empty ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Lines that state an event, a send or a state.
    pub stating: u64,
    /// Lines that say nothing about the specification.
    pub skipped: u64,
    /// The first skipped line that the mapping neither lists nor skips.
    pub first_unknown: Option<Origin>,
}

/// A reader of the files of one log.
pub struct Reader<'m> {
    model: &'m Model,
    mapping: &'m Mapping,
    /// The texts by which a line that says something can be recognised.
    names: BTreeSet<String>,
    /// For each file with content, whether one of its lines was understood.
    files: BTreeMap<usize, bool>,
    usage: Usage,
    totals: Totals,
    unlisted: BTreeSet<String>,
    /// The first unknown line with each name, and the first one without a name.
    unknown: Vec<UnknownLine>,
}

/// A skipped line that the mapping neither lists nor skips.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownLine {
    /// Its place.
    pub origin: Origin,
    /// Its name, if the mapping finds one in it.
    pub name: Option<String>,
}

impl<'m> Reader<'m> {
    /// A reader of lines in the format of a mapping. The default mapping is evc's own form.
    pub fn new(model: &'m Model, mapping: &'m Mapping) -> Self {
        Self {
            model,
            mapping,
            names: mapping.names(model),
            files: BTreeMap::new(),
            usage: Usage::default(),
            totals: Totals::default(),
            unlisted: BTreeSet::new(),
            unknown: Vec::new(),
        }
    }

    /// The totals so far.
    pub fn totals(&self) -> Totals {
        self.totals
    }

    /// The number of lines so far, which is the order of the next one.
    pub fn count(&self) -> u64 {
        self.totals.stating + self.totals.skipped
    }

    /// The names of lines for which the mapping has no entry.
    pub fn unlisted(&self) -> Vec<&String> {
        self.unlisted.iter().collect()
    }

    /// The first unknown line with each name, and the first one without a name, in order.
    pub fn unknown(&self) -> &[UnknownLine] {
        &self.unknown
    }

    /// The indexes of the files that have content, and no line that was understood.
    pub fn unread_files(&self) -> impl Iterator<Item = usize> {
        self.files.iter().filter(|(_, is_understood)| !**is_understood).map(|(file, _)| *file)
    }

    /// The warnings for members that the mapping reads, and that no line has had.
    pub fn warnings(&self) -> Vec<Diagnostic> {
        self.usage.warnings()
    }

    /// The statements of a line; `file` is the index of its file. A line that names no node belongs
    /// to the node named `stem`, which is the name of the file without its extension.
    ///
    /// # Errors
    /// Why the line has no meaning.
    pub fn line(
        &mut self,
        file: usize,
        stem: &str,
        number: usize,
        text: &str,
    ) -> Result<Vec<Line>, Unreadable> {
        let plain = text::plain(text);
        if text.trim_matches(|c: char| c.is_whitespace() || "\0\u{feff}".contains(c)).is_empty() {
            return Ok(Vec::new());
        }
        let origin = Origin { file, number, order: self.count() };
        self.files.entry(file).or_default();
        let Parts { objects, rest } = text::parts(&plain)?;
        // An escape sequence that does not end hides the text after it.
        let rest = if objects.is_empty() { text } else { &rest };
        let mut lines = Vec::new();
        let mut is_known = false;
        let mut name = None;
        for object in &objects {
            let mut meaning = self.mapping.meaning(self.model, object, &mut self.usage)?;
            is_known |= meaning.is_known || meaning.says_something();
            if let Some(unlisted) = meaning.unlisted.take() {
                name = Some(unlisted.clone());
                self.unlisted.extend((self.unlisted.len() < UNLISTED_MAX).then_some(unlisted));
            }
            lines.extend(self.statements(origin, stem, meaning)?);
        }
        if text::has_member(rest) {
            return Err("this line has members of a JSON object outside an object"
                .to_owned()
                .into());
        }
        if !is_known {
            // A line with a name of its own may mention another name.
            self.check_skipped(text, name.as_deref().unwrap_or(&plain))?;
            self.totals.first_unknown.get_or_insert(origin);
            if self.unknown.len() < UNLISTED_MAX && self.unknown.iter().all(|it| it.name != name) {
                self.unknown.push(UnknownLine { origin, name });
            }
        }
        self.files.extend(is_known.then_some((file, true)));
        let total =
            if lines.is_empty() { &mut self.totals.skipped } else { &mut self.totals.stating };
        *total += 1;
        Ok(lines)
    }

    /// Fails if a line that was not understood looks like data. `part` is searched for names.
    fn check_skipped(&self, text: &str, part: &str) -> Result<(), String> {
        if text::is_binary(text) {
            return Err("this line is binary data, not text".to_owned());
        }
        match self.names.iter().find(|name| text::has_value(part, name)) {
            Some(name) => Err(format!(
                "this line has `{name}` as a value, but not in a member that evc reads: convert \
                 the line, or leave it out"
            )),
            None => Ok(()),
        }
    }

    /// The statements of an object.
    fn statements(
        &self,
        origin: Origin,
        stem: &str,
        meaning: Meaning,
    ) -> Result<Vec<Line>, String> {
        if !meaning.says_something() {
            return Ok(Vec::new());
        }
        let node = match meaning.node {
            Some(name) => self.model.node(&name)?,
            None => self.model.node(stem).map_err(|_| {
                "this line does not name its node, and its file is not named after a node"
                    .to_owned()
            })?,
        };
        let stamp = match self.mapping.has_time() {
            true => meaning.stamp,
            false => Some(Stamp { clock: Clock::File(origin.file), time: origin.number as i128 }),
        };
        let line = |(statement, is_optional)| Line {
            is_optional,
            stamp,
            ..Line::new(origin, node, statement)
        };
        let mut lines: Vec<Line> = meaning.statements.into_iter().map(line).collect();
        if lines.is_empty() {
            lines.push(line((Statement::Nothing, false)));
        }
        lines.last_mut().expect("there is a statement").state = meaning.state;
        Ok(lines)
    }
}
