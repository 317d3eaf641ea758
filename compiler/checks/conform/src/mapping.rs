//! Mappings: translations from a program's own log lines to statements about the specification.
//!
//! `template` has the syntax of their patterns, `fill` applies a pattern to a line, `keys` lists
//! the keys that they read, `items` resolves the `*` of a path, `absent` checks the keys that a
//! line lacks, and `read` reads a mapping file. The manual's page `conform.md` describes that file.

mod absent;
mod fill;
mod items;
mod keys;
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
use crate::line::{MessagePattern, Statement};
use crate::model::{Kind, Model};
use crate::native;
use crate::object::Object;
use crate::pattern::Pattern;
use crate::records::Format;
use crate::timestamp::{ClockForm, Time};
pub(crate) use absent::Namesake;
pub(crate) use fill::Usage;
use fill::{Filler, Source, Substitutions, unknown};
pub(crate) use keys::Naming;
use template::Template;

/// The description of a format of lines. Without `name` and `[state]`, lines have evc's own form.
#[derive(Default)]
pub struct Mapping {
    pub(crate) format: Format,
    /// The meaning of objects within text; `None` if evc guesses it.
    pub(crate) objects: Option<Objects>,
    /// The words of the name of a line.
    name: Vec<Template>,
    node: Option<Template>,
    time: Option<Template>,
    /// The meaning of a time with several numbers; `None` if evc guesses it.
    pub(crate) clock: Option<ClockForm>,
    /// The order of a node's lines if their time goes back; `None` if evc guesses it.
    pub(crate) order: Option<Order>,
    /// The maximum clock skew between two nodes, in billionths of the unit of `time`.
    pub(crate) tolerance: i128,
    from: Option<Template>,
    to: Option<Template>,
    /// The conditions for skipping a line. Each is an object of paths and their required values.
    skip: Vec<Json>,
    omits: Vec<Kind>,
    late: Vec<Kind>,
    substitutions: Substitutions,
    /// The defaults for missing members: the first words of a line's name, a path and a value.
    missing: Vec<(Vec<String>, String, Json)>,
    uncompared: Vec<Uncompared>,
    /// The state variables that all lines give: their indices, types and templates.
    state: Vec<(usize, Ty, Template)>,
    /// The statements of lines, by the first words of their names.
    lines: BTreeMap<Vec<String>, Vec<Rule>>,
    /// The place of the table `lines` in the file.
    lines_at: Option<Span>,
}

/// The values of the key `objects`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Objects {
    /// Each object is an event, and its keys override those of the text around it.
    Merged,
    /// The value of a pair stays in that pair, and the text around an object overrides its keys.
    Nested,
}

/// The values of the key `order`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    Time,
    File,
}

/// A part of a state that is not compared in some lines.
struct Uncompared {
    /// The first words of the names of these lines.
    words: Vec<String>,
    /// The index of the variable.
    index: usize,
    /// The fields that lead to the part, by their names and by their indices.
    fields: Vec<String>,
    path: Vec<usize>,
}

/// A rule of the table `[lines]`: the template of one statement.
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

/// A statement that the mapping has produced for a line.
pub(crate) struct MappedStatement {
    /// The name of its node, if that is not the line's.
    pub node: Option<String>,
    pub statement: Statement,
    pub is_optional: bool,
}

/// The result of applying the mapping to a line.
#[derive(Default)]
pub(crate) struct MappedLine {
    /// The name of its node, if it gives one.
    pub node: Option<String>,
    pub statements: Vec<MappedStatement>,
    pub state: Vec<(usize, Pattern)>,
    /// Its name, if the mapping has no entry for it.
    pub unlisted: Option<String>,
    /// Whether the mapping has an entry for the line, or skips it.
    pub is_known: bool,
    /// Its time, if the mapping reads one.
    pub time: Option<Time>,
    /// The inner members that may be keys of its state.
    pub namesakes: Vec<Namesake>,
}

impl Mapping {
    /// The messages whose events may be missing from the log.
    pub fn omits(&self) -> &[Kind] {
        &self.omits
    }

    /// The messages whose sends are always logged, but perhaps after later events.
    pub fn late(&self) -> &[Kind] {
        &self.late
    }

    /// Whether lines have evc's own form.
    pub fn is_native(&self) -> bool {
        self.name.is_empty() && self.state.is_empty()
    }

    /// Whether lines have times.
    pub fn has_time(&self) -> bool {
        self.time.is_some()
    }

    /// The names that mark a relevant line: the names of messages in evc's own form, or else the
    /// keys of `[lines]` that have statements. If `name` has several parts, only the first word of
    /// each key counts.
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

    /// Applies the mapping to a [payload](crate::payloads) of the object `whole`. `payload` is
    /// `None` if the object has none.
    pub(crate) fn apply(
        &self,
        model: &Model,
        whole: &Object,
        payload: Option<&Object>,
        usage: &mut Usage,
    ) -> Result<MappedLine, String> {
        let is_skipped = self.skips(payload.unwrap_or(whole));
        let Some(line) = payload.filter(|_| !is_skipped) else {
            return Ok(MappedLine { is_known: is_skipped, ..MappedLine::default() });
        };
        let error_text = |error: Box<Diagnostic>| match error.help {
            Some(hint) => format!("{}: {hint}", error.message),
            None => error.message,
        };
        let line = if line.is_partial() && self.is_foreign(model, line) {
            &line.as_complete()
        } else {
            line
        };
        let source = Some(Source::Line(line));
        let mut filler = Filler::new(model, &self.substitutions, source, usage);
        let name = self.name(&mut filler).map_err(error_text)?;
        filler.usage.begin_lookups();
        let completed = self.completed(line, &name);
        filler.line = Some(Source::Line(&completed));
        let mut mapped = if self.is_native() {
            read_native(model, &completed)?
        } else {
            self.filled(&name, &mut filler).map_err(error_text)?
        };
        let is_relevant = mapped.is_relevant();
        // Without `name`, each line that gives a state is listed.
        if mapped.is_known || self.name.is_empty() && is_relevant {
            let entry = self.entry(&name).map_or(&[][..], |(words, _)| words.as_slice());
            mapped.namesakes = self.check_absent(&completed, entry, filler.usage)?;
        }
        mapped.node.take_if(|_| self.node.is_some());
        // Loggers put the node and the time beside the member that `event` names.
        for line in [&*completed, whole] {
            filler.line =
                Some(if is_relevant { Source::Line(line) } else { Source::Value(line.outline()) });
            if let Some(node) = self.node.as_ref().filter(|_| mapped.node.is_none()) {
                mapped.node = filler.text(node).map_err(error_text)?;
            }
            if let Some(time) = self.time.as_ref().filter(|_| is_relevant && mapped.time.is_none())
            {
                mapped.time = filler.time(time, self.clock).map_err(error_text)?;
            }
        }
        Ok(mapped)
    }

    /// Whether a line certainly meets a condition of `skip`.
    pub(crate) fn skips(&self, line: &Object) -> bool {
        self.skip.iter().any(|condition| {
            let mut paths = condition.as_object().into_iter().flatten();
            meets(line.outline(), condition) && paths.all(|(path, _)| line.get(path).is_ok())
        })
    }

    /// Whether a line is none of the mapping's, whatever is in the text that evc has not read. A
    /// line that is cut may have lost its name, so it is foreign only if it has no known key.
    fn is_foreign(&self, model: &Model, line: &Object) -> bool {
        match self.naming(model, line) {
            Naming::Listed { .. } => false,
            Naming::Unlisted => true,
            Naming::Nameless => !line.is_cut() || !self.paths().iter().any(|path| line.has(path)),
        }
    }

    /// The longest entry with which a name begins.
    fn entry(&self, name: &[String]) -> Option<(&Vec<String>, &Vec<Rule>)> {
        (1..=name.len()).rev().find_map(|count| self.lines.get_key_value(name.get(..count)?))
    }

    /// The rules of the [entry](Self::entry) for a name.
    fn rules(&self, name: &[String]) -> Option<&Vec<Rule>> {
        self.entry(name).map(|(_, rules)| rules)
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

    /// A line with defaults for its missing members. Entries with longer names have priority.
    fn completed<'j>(&self, line: &'j Object, name: &[String]) -> Cow<'j, Object> {
        let mut line = Cow::Borrowed(line);
        // An entry needs only the first words of a name, as of `"sent ack sum=5"`. A name with
        // braces or quotes is a group around values that are read.
        if name.iter().any(|word| word.contains([':', '=']))
            && !name.iter().any(|word| word.contains(['{', '"']))
            && self.rules(name).is_some()
        {
            line.to_mut().leave_unread(&format!(" {}", name.join(" ")));
        }
        let mut entries: Vec<_> =
            self.missing.iter().filter(|(words, ..)| name.starts_with(words)).collect();
        entries.sort_by_key(|(words, ..)| Reverse(words.len()));
        for (_, path, value) in entries {
            for path in items::expanded(line.outline(), path) {
                if line.get(&path).is_ok_and(|found| found.is_none_or(Json::is_null)) {
                    line.to_mut().set(&path, value.clone());
                }
            }
        }
        line
    }

    fn filled(
        &self,
        name: &[String],
        filler: &mut Filler<'_>,
    ) -> Result<MappedLine, Box<Diagnostic>> {
        let rules = self.rules(name);
        let mut statements = Vec::new();
        for rule in rules.into_iter().flatten() {
            let node = rule.node.as_ref().map(|node| filler.text(node)).transpose()?.flatten();
            let statement = self.statement(rule, filler)?;
            statements.push(MappedStatement { node, statement, is_optional: rule.is_optional });
        }
        let mut state = Vec::new();
        for (index, ty, template) in &self.state {
            let mut pattern = filler.pattern(&self.compared(*index, template, name), ty)?;
            self.uncompared(*index, name).for_each(|it| pattern.ignore_at(&it.path));
            state.push((*index, pattern));
        }
        state.retain(|(_, pattern)| pattern.is_restrictive());
        let unlisted = (rules.is_none() && !name.is_empty()).then(|| name.join(" "));
        Ok(MappedLine {
            statements,
            state,
            unlisted,
            is_known: rules.is_some(),
            ..MappedLine::default()
        })
    }

    /// The parts of the variable with an index that the lines with a name do not give.
    fn uncompared(&self, index: usize, name: &[String]) -> impl Iterator<Item = &Uncompared> {
        self.uncompared.iter().filter(move |it| it.index == index && name.starts_with(&it.words))
    }

    /// The template of a variable, without its [uncompared](Self::uncompared) parts.
    fn compared<'t>(
        &self,
        index: usize,
        whole: &'t Template,
        name: &[String],
    ) -> Cow<'t, Template> {
        let mut template = Cow::Borrowed(whole);
        self.uncompared(index, name).for_each(|it| template.to_mut().ignore_at(&it.fields));
        template
    }

    fn statement(
        &self,
        rule: &Rule,
        filler: &mut Filler<'_>,
    ) -> Result<Statement, Box<Diagnostic>> {
        let model = filler.model;
        let mut message_pattern = |kind: Kind, usual: Option<&Template>| {
            let ty = model.resolved(&model.declaration(kind).ty);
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
            Ok::<_, Box<Diagnostic>>(MessagePattern { kind, body, peer })
        };
        Ok(match rule.verb {
            // The clients of a program need not be locations.
            Verb::Receives(kind) if model.declaration(kind).direction == Direction::Input => {
                Statement::Receives(message_pattern(kind, None)?)
            }
            Verb::Receives(kind) => Statement::Receives(message_pattern(kind, self.from.as_ref())?),
            Verb::Does(kind) => Statement::Does(message_pattern(kind, None)?),
            Verb::Sends(kind) => Statement::Sends(message_pattern(kind, self.to.as_ref())?),
            Verb::Restarts(recovery) => Statement::Restarts(recovery),
        })
    }
}

impl MappedLine {
    /// Whether the line states an event, a send or a state.
    pub fn is_relevant(&self) -> bool {
        !self.statements.is_empty() || !self.state.is_empty()
    }
}

/// Reads a line in evc's own form.
fn read_native(model: &Model, line: &Object) -> Result<MappedLine, String> {
    keys::native_keys().try_for_each(|key| line.get(key).map(drop))?;
    let line = line.outline();
    let name = |it| scalar(it).ok_or_else(|| mismatch("the name of a node", it));
    let node = line.get("node").map(name).transpose()?;
    let statements = native::statements(model, line)?.into_iter();
    Ok(MappedLine {
        node,
        statements: statements
            .map(|statement| MappedStatement { node: None, statement, is_optional: false })
            .collect(),
        state: native::state(model, line)?,
        is_known: line.get("sends").is_some(),
        ..MappedLine::default()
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
