//! Reads the text of a log, line by line.

use std::collections::BTreeSet;

use evc_base::Diagnostic;
use serde_json::Value as Json;

use crate::json::{mismatch, scalar};
use crate::line::{Line, Origin, Statement};
use crate::mapping::{Mapping, Usage};
use crate::model::Model;
use crate::native;

/// The greatest number of names to keep for lines that have no entry in the mapping.
const UNLISTED_MAX: usize = 100;

/// The numbers of lines that were read, apart from empty ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Lines that state an event, a send or a state.
    pub stating: u64,
    /// Lines that say nothing about the specification.
    pub skipped: u64,
}

/// A reader of the files of one log.
pub struct Reader<'m> {
    model: &'m Model,
    mapping: Option<&'m Mapping>,
    usage: Usage,
    totals: Totals,
    unlisted: BTreeSet<String>,
}

impl<'m> Reader<'m> {
    /// A reader of lines in the format of `mapping`, or in evc's own form if there is no mapping.
    pub fn new(model: &'m Model, mapping: Option<&'m Mapping>) -> Self {
        Self {
            model,
            mapping,
            usage: Usage::default(),
            totals: Totals::default(),
            unlisted: BTreeSet::new(),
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
    ) -> Result<Vec<Line>, String> {
        let text = text.trim_start_matches('\u{feff}').trim();
        if text.is_empty() {
            return Ok(Vec::new());
        }
        let origin = Origin { file, number, order: self.count() };
        // Programs also print banners and stack traces.
        let lines =
            if text.starts_with('{') { self.object(origin, stem, text)? } else { Vec::new() };
        let total =
            if lines.is_empty() { &mut self.totals.skipped } else { &mut self.totals.stating };
        *total += 1;
        Ok(lines)
    }

    fn object(&mut self, origin: Origin, stem: &str, text: &str) -> Result<Vec<Line>, String> {
        let json: Json = serde_json::from_str(text).map_err(|error| match error.is_eof() {
            true => "this line ends within its JSON object".to_owned(),
            false => format!("this line is not JSON at column {}", error.column()),
        })?;
        let model = self.model;
        let node_or_stem = |name: Option<String>| match name {
            Some(name) => model.node(&name),
            None => model.node(stem).map_err(|_| {
                "this line does not say its node, and its file is not named like one".to_owned()
            }),
        };
        let (node, statements, state) = match self.mapping {
            Some(mapping) => {
                let Some(meaning) = mapping.meaning(model, &json, &mut self.usage)? else {
                    return Ok(Vec::new());
                };
                if self.unlisted.len() < UNLISTED_MAX {
                    self.unlisted.extend(meaning.unlisted);
                }
                (meaning.node, meaning.statements, meaning.state)
            }
            None => {
                let name = |it| scalar(it).ok_or_else(|| mismatch("the name of a node", it));
                let node = json.get("node").map(name).transpose()?;
                let statements = native::statements(model, &json)?.into_iter();
                let statements = statements.map(|statement| (statement, false)).collect();
                (node, statements, native::state(model, &json)?)
            }
        };
        if statements.is_empty() && state.is_empty() {
            return Ok(Vec::new());
        }
        let node = node_or_stem(node)?;
        let line =
            |(statement, is_optional)| Line { is_optional, ..Line::new(origin, node, statement) };
        let mut lines: Vec<Line> = statements.into_iter().map(line).collect();
        if lines.is_empty() {
            lines.push(Line::new(origin, node, Statement::Nothing));
        }
        lines.last_mut().expect("there is a statement").state = state;
        Ok(lines)
    }
}
