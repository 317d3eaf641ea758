//! Mappings: what the lines of a program's own log mean in the words of the specification.
//!
//! `template` has the syntax of their patterns, `fill` applies a pattern to a line, and `read`
//! reads a mapping file. The page `conform.md` of the manual describes that file.

mod fill;
mod read;
mod template;

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span, codes};
use evc_ir::{Direction, Ty};
use evc_runtime::trace::Recovery;
use serde_json::Value as Json;

use crate::json::{member, mismatch, scalar};
use crate::line::{Described, Statement};
use crate::model::{Kind, Model};
use crate::native;
use crate::pattern::Pattern;
use crate::records::Format;
use crate::stamp::Time;
pub(crate) use fill::Usage;
use fill::{Filler, Words, unknown};
use template::Template;

/// The description of a format of lines. Without `name` and `[state]`, lines have evc's own form.
#[derive(Default)]
pub struct Mapping {
    pub(crate) format: Format,
    /// The words of the name of a line.
    name: Vec<Template>,
    node: Option<Template>,
    time: Option<Template>,
    /// By how much the clocks of two nodes may differ, in the parts of the unit of times.
    pub(crate) tolerance: i128,
    from: Option<Template>,
    to: Option<Template>,
    /// The conditions for lines that say nothing: objects with paths and their values.
    skip: Vec<Json>,
    omits: Vec<Kind>,
    words: Words,
    /// The values of missing members: the first words of a line's name, a path and a value.
    missing: Vec<(Vec<String>, String, Json)>,
    /// The parts of states that are not compared: the first words of a line's name, the index of a
    /// variable, and a path of fields.
    uncompared: Vec<(Vec<String>, usize, Vec<usize>)>,
    /// The state variables that all lines give: their indices, types and templates.
    state: Vec<(usize, Ty, Template)>,
    /// The statements of lines, by the first words of their names.
    lines: BTreeMap<Vec<String>, Vec<Rule>>,
    /// The place of the table `lines` in the file.
    lines_at: Option<Span>,
}

/// The template of a statement.
struct Rule {
    node: Option<Template>,
    is_optional: bool,
    verb: Verb,
    body: Option<Template>,
    peer: Option<Template>,
}

#[derive(Clone, Copy)]
enum Verb {
    Receives(Kind),
    Does(Kind),
    Sends(Kind),
    Restarts(Recovery),
}

/// A statement of a line.
pub(crate) struct Stated {
    /// The name of its node, if that is not the line's.
    pub node: Option<String>,
    pub statement: Statement,
    pub is_optional: bool,
}

/// The content of a line.
#[derive(Default)]
pub(crate) struct Meaning {
    /// The name of its node, if it gives one.
    pub node: Option<String>,
    pub statements: Vec<Stated>,
    pub state: Vec<(usize, Pattern)>,
    /// Its name, if the mapping has no entry for it.
    pub unlisted: Option<String>,
    /// Whether the mapping has an entry for the line, or skips it.
    pub is_known: bool,
    /// Its time, if the mapping reads one.
    pub time: Option<Time>,
}

impl Mapping {
    /// The messages whose events may be missing from the log.
    pub fn omits(&self) -> &[Kind] {
        &self.omits
    }

    /// Whether lines have evc's own form.
    pub fn is_native(&self) -> bool {
        self.name.is_empty() && self.state.is_empty()
    }

    /// Whether lines have times.
    pub fn has_time(&self) -> bool {
        self.time.is_some()
    }

    /// The texts by which a line that says something can be recognised: the names of messages, or
    /// the first member of the names of lines.
    pub(crate) fn names(&self, model: &Model) -> BTreeSet<String> {
        if self.is_native() {
            return model.messages.iter().map(|message| message.name.clone()).collect();
        }
        let stating = self.lines.iter().filter(|(_, rules)| !rules.is_empty());
        let first = |words: &Vec<String>| match self.name.len() {
            1 => Some(words.join(" ")),
            _ => words.first().cloned(),
        };
        stating.filter_map(|(words, _)| first(words)).filter(|name| !name.is_empty()).collect()
    }

    /// The content of an [event](crate::events) of an object, or of an object without any.
    pub(crate) fn meaning(
        &self,
        model: &Model,
        whole: &Json,
        event: Option<&Json>,
        usage: &mut Usage,
    ) -> Result<Meaning, String> {
        let is_skipped = self.skip.iter().any(|it| meets(event.unwrap_or(whole), it));
        let Some(line) = event.filter(|_| !is_skipped) else {
            return Ok(Meaning { is_known: is_skipped, ..Meaning::default() });
        };
        let told = |error: Box<Diagnostic>| match error.help {
            Some(hint) => format!("{}: {hint}", error.message),
            None => error.message,
        };
        let mut filler = Filler { model, words: &self.words, line: Some(line), usage };
        let name = self.name(&mut filler).map_err(told)?;
        let completed = self.completed(line, &name);
        filler.line = Some(&completed);
        let mut meaning = match self.is_native() {
            true => native_meaning(model, &completed)?,
            false => self.filled(&name, &mut filler).map_err(told)?,
        };
        let is_stating = meaning.says_something();
        meaning.node.take_if(|_| self.node.is_some());
        // Loggers put the node and the time beside the member that `event` names.
        for line in [&*completed, whole] {
            filler.line = Some(line);
            if let Some(node) = self.node.as_ref().filter(|_| meaning.node.is_none()) {
                meaning.node = filler.text(node).map_err(told)?;
            }
            if let Some(time) = self.time.as_ref().filter(|_| is_stating && meaning.time.is_none())
            {
                meaning.time = filler.time(time).map_err(told)?;
            }
        }
        Ok(meaning)
    }

    /// The words of the name of a line.
    fn name(&self, filler: &mut Filler<'_>) -> Result<Vec<String>, Box<Diagnostic>> {
        let mut name = Vec::new();
        for word in &self.name {
            let text = filler.text(word)?;
            name.extend(text.iter().flat_map(|text| text.split_whitespace()).map(str::to_owned));
        }
        Ok(name)
    }

    /// A line with the values of its missing members. Entries with longer names have priority.
    fn completed<'j>(&self, line: &'j Json, name: &[String]) -> Cow<'j, Json> {
        let mut line = Cow::Borrowed(line);
        let mut entries: Vec<_> =
            self.missing.iter().filter(|(words, ..)| name.starts_with(words)).collect();
        entries.sort_by_key(|(words, ..)| Reverse(words.len()));
        for (_, path, value) in entries {
            if member(&line, path).is_none_or(Json::is_null)
                && let Some(members) = line.to_mut().as_object_mut()
            {
                members.insert(path.clone(), value.clone());
            }
        }
        line
    }

    fn filled(&self, name: &[String], filler: &mut Filler<'_>) -> Result<Meaning, Box<Diagnostic>> {
        let rules = (1..=name.len()).rev().find_map(|count| self.lines.get(name.get(..count)?));
        let mut statements = Vec::new();
        for rule in rules.into_iter().flatten() {
            let node = rule.node.as_ref().map(|node| filler.text(node)).transpose()?.flatten();
            let statement = self.statement(rule, filler)?;
            statements.push(Stated { node, statement, is_optional: rule.is_optional });
        }
        let mut state = Vec::new();
        for (index, ty, template) in &self.state {
            let mut pattern = filler.pattern(template, ty)?;
            for (words, variable, path) in &self.uncompared {
                if variable == index && name.starts_with(words) {
                    pattern.free(path);
                }
            }
            state.push((*index, pattern));
        }
        state.retain(|(_, pattern)| pattern.says_something());
        let unlisted = (rules.is_none() && !name.is_empty()).then(|| name.join(" "));
        Ok(Meaning { statements, state, unlisted, is_known: rules.is_some(), ..Meaning::default() })
    }

    fn statement(
        &self,
        rule: &Rule,
        filler: &mut Filler<'_>,
    ) -> Result<Statement, Box<Diagnostic>> {
        let model = filler.model;
        let mut described = |kind: Kind, usual: Option<&Template>| {
            let ty = model.resolved(&model.of(kind).ty);
            let body =
                rule.body.as_ref().map_or(Ok(Pattern::any(ty)), |it| filler.pattern(it, ty))?;
            let mut peer = None;
            if let Some(template) = rule.peer.as_ref().or(usual)
                && let Some(name) = filler.text(template)?
            {
                let unknown =
                    |hint| unknown(codes::UNKNOWN_LOCATION, template.span, "location", &name, hint);
                peer = Some(model.location(&name).map_err(unknown)?);
            }
            Ok::<_, Box<Diagnostic>>(Described { kind, body, peer })
        };
        Ok(match rule.verb {
            // The clients of a program need not be locations.
            Verb::Receives(kind) if model.of(kind).direction == Direction::Input => {
                Statement::Receives(described(kind, None)?)
            }
            Verb::Receives(kind) => Statement::Receives(described(kind, self.from.as_ref())?),
            Verb::Does(kind) => Statement::Does(described(kind, None)?),
            Verb::Sends(kind) => Statement::Sends(described(kind, self.to.as_ref())?),
            Verb::Restarts(recovery) => Statement::Restarts(recovery),
        })
    }
}

impl Meaning {
    /// Whether the line states an event, a send or a state.
    pub fn says_something(&self) -> bool {
        !self.statements.is_empty() || !self.state.is_empty()
    }
}

/// The content of a line in evc's own form.
fn native_meaning(model: &Model, line: &Json) -> Result<Meaning, String> {
    let name = |it| scalar(it).ok_or_else(|| mismatch("the name of a node", it));
    let node = line.get("node").map(name).transpose()?;
    let statements = native::statements(model, line)?.into_iter();
    Ok(Meaning {
        node,
        statements: statements
            .map(|statement| Stated { node: None, statement, is_optional: false })
            .collect(),
        state: native::state(model, line)?,
        is_known: line.get("sends").is_some(),
        ..Meaning::default()
    })
}

/// Whether a value meets a condition of `skip`, in which all scalars are strings.
fn meets(value: &Json, condition: &Json) -> bool {
    match condition {
        Json::Object(members) if !members.is_empty() => members
            .iter()
            .all(|(path, wanted)| member(value, path).is_some_and(|it| meets(it, wanted))),
        Json::Array(wanted) => value.as_array().is_some_and(|all| {
            all.len() == wanted.len()
                && all.iter().zip(wanted).all(|(it, wanted)| meets(it, wanted))
        }),
        Json::String(text) => scalar(value).as_ref() == Some(text),
        _ => value == condition,
    }
}
