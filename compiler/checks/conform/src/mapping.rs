//! Mappings: what the lines of a program's own log mean in the words of the specification.
//!
//! `template` has the syntax of their patterns, `fill` applies a pattern to a line, and `read`
//! reads a mapping file. The page `conform.md` of the manual describes that file.

mod fill;
mod read;
mod template;

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span, codes};
use evc_ir::{Direction, Ty};
use evc_runtime::trace::Recovery;
use serde_json::Value as Json;

use crate::json::{mismatch, scalar};
use crate::line::{Described, Statement};
use crate::model::{Kind, Model};
use crate::native;
use crate::pattern::Pattern;
use crate::stamp::Stamp;
pub(crate) use fill::Usage;
use fill::{Filler, Words, member, unknown};
use template::Template;

/// The description of a format of lines. Without `name` and `[state]`, lines have evc's own form.
#[derive(Default)]
pub struct Mapping {
    /// The path of the part of a line that is read; empty for the whole line.
    event: String,
    /// The words of the name of a line.
    name: Vec<Template>,
    node: Option<Template>,
    time: Option<Template>,
    from: Option<Template>,
    to: Option<Template>,
    /// The conditions for lines that say nothing: objects with paths and their values.
    skip: Vec<Json>,
    omits: Vec<Kind>,
    words: Words,
    /// The state variables that all lines give: their indices, types and templates.
    state: Vec<(usize, Ty, Template)>,
    /// The statements of lines, by the first words of their names.
    lines: BTreeMap<Vec<String>, Vec<Rule>>,
    /// The place of the table `lines` in the file.
    lines_at: Option<Span>,
}

/// The template of a statement.
struct Rule {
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

/// The content of a line.
#[derive(Default)]
pub(crate) struct Meaning {
    /// The name of its node, if it gives one.
    pub node: Option<String>,
    /// Its statements, each with whether it is optional.
    pub statements: Vec<(Statement, bool)>,
    pub state: Vec<(usize, Pattern)>,
    /// Its name, if the mapping has no entry for it.
    pub unlisted: Option<String>,
    /// Whether the mapping has an entry for the line, or skips it.
    pub is_known: bool,
    /// Its time, if the mapping reads one.
    pub stamp: Option<Stamp>,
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

    /// The content of a line.
    pub(crate) fn meaning(
        &self,
        model: &Model,
        whole: &Json,
        usage: &mut Usage,
    ) -> Result<Meaning, String> {
        let event = member(whole, &self.event);
        let is_skipped = self.skip.iter().any(|it| meets(event.unwrap_or(whole), it));
        let Some(line) = event.filter(|_| !is_skipped) else {
            return Ok(Meaning { is_known: is_skipped, ..Meaning::default() });
        };
        let told = |error: Box<Diagnostic>| match error.help {
            Some(hint) => format!("{}: {hint}", error.message),
            None => error.message,
        };
        let mut filler = Filler { model, words: &self.words, line: Some(line), usage };
        let mut meaning = match self.is_native() {
            true => native_meaning(model, line)?,
            false => self.filled(&mut filler).map_err(told)?,
        };
        if let Some(node) = &self.node {
            meaning.node = filler.text(node).map_err(told)?;
        }
        if let Some(time) = self.time.as_ref().filter(|_| meaning.says_something()) {
            meaning.stamp = filler.stamp(time).map_err(told)?;
            if meaning.stamp.is_none() {
                // Loggers put the time beside the member that `event` names.
                filler.line = Some(whole);
                meaning.stamp = filler.stamp(time).map_err(told)?;
            }
        }
        Ok(meaning)
    }

    fn filled(&self, filler: &mut Filler<'_>) -> Result<Meaning, Box<Diagnostic>> {
        let mut name = Vec::new();
        for word in &self.name {
            let text = filler.text(word)?;
            name.extend(text.iter().flat_map(|text| text.split_whitespace()).map(str::to_owned));
        }
        let rules = (1..=name.len()).rev().find_map(|count| self.lines.get(name.get(..count)?));
        let mut statements = Vec::new();
        for rule in rules.into_iter().flatten() {
            statements.push((self.statement(rule, filler)?, rule.is_optional));
        }
        let mut state = Vec::new();
        for (index, ty, template) in &self.state {
            state.push((*index, filler.pattern(template, ty)?));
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
        statements: statements.map(|statement| (statement, false)).collect(),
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
