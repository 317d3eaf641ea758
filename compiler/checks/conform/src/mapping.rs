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

use crate::json::{mismatch_message, scalar_text, value_at_path};
use crate::line::{MessagePattern, Statement};
use crate::model::{Kind, Model};
use crate::native;
use crate::object::Object;
use crate::pattern::Pattern;
use crate::records::Format;
use crate::timestamp::{ClockForm, Time};
pub(crate) use absent::Namesake;
pub(crate) use fill::Usage;
use fill::{Filler, Source, Substitutions, unknown_name_error};
pub(crate) use keys::Naming;
use template::Template;

/// The description of a program's log format. If it has neither `name` nor `[state]`, the lines are
/// in evc's native format.
#[derive(Default)]
pub struct Mapping {
    pub(crate) format: Format,
    /// How to interpret objects that are embedded in text; `None` if evc guesses.
    pub(crate) objects: Option<Objects>,
    /// The templates that yield the words of a line's name.
    name: Vec<Template>,
    node: Option<Template>,
    time: Option<Template>,
    /// How to interpret a timestamp that consists of several numbers; `None` if evc guesses.
    pub(crate) clock: Option<ClockForm>,
    /// How to order a node's lines if their timestamps go backwards; `None` if evc guesses.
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
    /// The defaults for missing fields, each as the first words of a line's name, a path and a
    /// value.
    missing: Vec<(Vec<String>, String, Json)>,
    uncompared: Vec<Uncompared>,
    /// The state variables that every line logs: their indices, types and templates.
    state: Vec<(usize, Ty, Template)>,
    /// The rules that produce the statements of a line, keyed by the first words of the line's
    /// name.
    lines: BTreeMap<Vec<String>, Vec<Rule>>,
    /// The source location of the table `lines` in the mapping file.
    lines_at: Option<Span>,
}

/// The values of the key `objects`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Objects {
    /// Each object is an event, and its keys override those of the text around it.
    Merged,
    /// An object that is the value of a `key=value` pair stays nested under that key. The text
    /// around an object overrides the object's keys.
    Nested,
}

/// The values of the key `order`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    Time,
    File,
}

/// A part of a state variable that is not compared in lines with certain names.
struct Uncompared {
    /// The first words of the names of the lines to which this applies.
    words: Vec<String>,
    /// The index of the variable.
    index: usize,
    /// The path from the variable to the part, as field names and as field indices.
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
    /// The name of the statement's node, if the rule names one instead of using the line's node.
    pub node: Option<String>,
    pub statement: Statement,
    pub is_optional: bool,
}

/// The result of applying the mapping to a line.
#[derive(Default)]
pub(crate) struct MappedLine {
    /// The name of the line's node, if the line contains it.
    pub node: Option<String>,
    pub statements: Vec<MappedStatement>,
    pub state: Vec<(usize, Pattern)>,
    /// The name of the line, if the mapping has no entry for it.
    pub unlisted: Option<String>,
    /// Whether the mapping has an entry for the line, or skips it.
    pub is_known: bool,
    /// Its time, if the mapping reads one.
    pub time: Option<Time>,
    /// Nested fields of the line that may be the state keys that it lacks.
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

    /// Returns whether the log is in evc's native format, that is, the mapping has neither `name`
    /// nor `[state]`.
    pub fn is_native(&self) -> bool {
        self.name.is_empty() && self.state.is_empty()
    }

    /// Returns whether the mapping reads a timestamp from each line.
    pub fn has_time(&self) -> bool {
        self.time.is_some()
    }

    /// Returns the names that mark a line as relevant: the message names for evc's native format,
    /// or else the keys of `[lines]` that have statements. If `name` has several parts, only the
    /// first word of each key counts.
    pub(crate) fn relevant_line_names(&self, model: &Model) -> BTreeSet<String> {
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
        if self.skips(payload.unwrap_or(whole)) {
            return Ok(MappedLine { is_known: true, ..MappedLine::default() });
        }
        let Some(line) = payload else { return Ok(MappedLine::default()) };
        let error_text = |error: Box<Diagnostic>| match error.help {
            Some(hint) => format!("{}: {hint}", error.message),
            None => error.message,
        };
        let line = if line.may_hide_keys() && self.is_certainly_unlisted(model, line) {
            &line.as_complete()
        } else {
            line
        };
        let source = Some(Source::Line(line));
        let mut filler = Filler::new(model, &self.substitutions, source, usage);
        let name = self.read_line_name(&mut filler).map_err(error_text)?;
        filler.usage.begin_lookups();
        let completed = self.with_defaults(line, &name);
        filler.line = Some(Source::Line(&completed));
        let mut mapped = if self.is_native() {
            read_native(model, &completed)?
        } else {
            self.fill_statements_and_state(&name, &mut filler).map_err(error_text)?
        };
        let is_relevant = mapped.is_relevant();
        // Without `name`, each line that gives a state is listed.
        if mapped.is_known || self.name.is_empty() && is_relevant {
            let entry =
                self.longest_matching_entry(&name).map_or(&[][..], |(words, _)| words.as_slice());
            mapped.namesakes = self.check_absent_keys(&completed, entry, filler.usage)?;
        }
        mapped.node.take_if(|_| self.node.is_some());
        // Loggers put the node and the time beside the member that `event` names.
        for line in [&*completed, whole] {
            filler.line = Some(if is_relevant {
                Source::Line(line)
            } else {
                Source::Value(line.unchecked_json())
            });
            if mapped.node.is_none()
                && let Some(node) = &self.node
            {
                mapped.node = filler.fill_text(node).map_err(error_text)?;
            }
            if is_relevant
                && mapped.time.is_none()
                && let Some(time) = &self.time
            {
                mapped.time = filler.fill_time(time, self.clock).map_err(error_text)?;
            }
        }
        Ok(mapped)
    }

    /// Returns whether `line` certainly meets one of the mapping's `skip` conditions.
    pub(crate) fn skips(&self, line: &Object) -> bool {
        self.skip.iter().any(|condition| {
            let mut paths = condition.as_object().into_iter().flatten();
            meets_condition(line.unchecked_json(), condition)
                && paths.all(|(path, _)| line.get(path).is_ok())
        })
    }

    /// Returns whether the mapping certainly does not list `line`, whatever its unparsed text
    /// contains. A truncated line may have lost its name, so it qualifies only if it has no key
    /// that the mapping reads.
    fn is_certainly_unlisted(&self, model: &Model, line: &Object) -> bool {
        match self.look_up_name(model, line) {
            Naming::Listed { .. } => false,
            Naming::Unlisted => true,
            Naming::Nameless => {
                !line.is_cut() || !self.all_paths().iter().any(|path| line.has_path(path))
            }
        }
    }

    /// Returns the entry of `[lines]` whose key is the longest prefix of `name`.
    fn longest_matching_entry(&self, name: &[String]) -> Option<(&Vec<String>, &Vec<Rule>)> {
        (1..=name.len()).rev().find_map(|count| self.lines.get_key_value(name.get(..count)?))
    }

    /// Returns the rules of the [entry](Self::longest_matching_entry) that matches `name`.
    fn rules_for_name(&self, name: &[String]) -> Option<&Vec<Rule>> {
        self.longest_matching_entry(name).map(|(_, rules)| rules)
    }

    /// Returns the words of the current line's name, by filling in the `name` templates.
    fn read_line_name(&self, filler: &mut Filler<'_>) -> Result<Vec<String>, Box<Diagnostic>> {
        let mut name = Vec::new();
        for word in &self.name {
            let text = filler.fill_text(word)?;
            name.extend(text.iter().flat_map(|text| text.split_whitespace()).map(str::to_owned));
        }
        Ok(name)
    }

    /// Returns `line` with the defaults from `[missing]` filled in for its missing fields. Entries
    /// with longer names have priority.
    fn with_defaults<'j>(&self, line: &'j Object, name: &[String]) -> Cow<'j, Object> {
        let mut line = Cow::Borrowed(line);
        // An entry may match only the first words of a name such as `"sent ack sum=5"`, so the name
        // may hide unparsed keys. A name with braces or quotes is a capture group around values
        // that are parsed.
        if name.iter().any(|word| word.contains([':', '=']))
            && !name.iter().any(|word| word.contains(['{', '"']))
            && self.rules_for_name(name).is_some()
        {
            line.to_mut().add_unread_text(&format!(" {}", name.join(" ")));
        }
        let mut entries: Vec<_> =
            self.missing.iter().filter(|(words, ..)| name.starts_with(words)).collect();
        entries.sort_by_key(|(words, ..)| Reverse(words.len()));
        for (_, path, value) in entries {
            for path in items::expand_wildcards(line.unchecked_json(), path) {
                if line.get(&path).is_ok_and(|found| found.is_none_or(Json::is_null)) {
                    line.to_mut().set(&path, value.clone());
                }
            }
        }
        line
    }

    /// Returns the statements and the state of the current line, by filling in the rules for `name`
    /// and the `[state]` templates.
    fn fill_statements_and_state(
        &self,
        name: &[String],
        filler: &mut Filler<'_>,
    ) -> Result<MappedLine, Box<Diagnostic>> {
        let rules = self.rules_for_name(name);
        let mut statements = Vec::new();
        for rule in rules.into_iter().flatten() {
            let node = rule.node.as_ref().map(|node| filler.fill_text(node)).transpose()?.flatten();
            let statement = self.fill_statement(rule, filler)?;
            statements.push(MappedStatement { node, statement, is_optional: rule.is_optional });
        }
        let mut state = Vec::new();
        for (index, ty, template) in &self.state {
            let mut pattern =
                filler.fill_pattern(&self.compared_template(*index, template, name), ty)?;
            for it in self.uncompared_parts(*index, name) {
                pattern.ignore_at(&it.path);
            }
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

    /// Returns the parts of state variable `index` that `[uncompared]` excludes for lines named
    /// `name`.
    fn uncompared_parts(&self, index: usize, name: &[String]) -> impl Iterator<Item = &Uncompared> {
        self.uncompared.iter().filter(move |it| it.index == index && name.starts_with(&it.words))
    }

    /// Returns `whole`, the template of state variable `index`, with `_` for the parts that are
    /// [uncompared](Self::uncompared_parts) in lines named `name`.
    fn compared_template<'t>(
        &self,
        index: usize,
        whole: &'t Template,
        name: &[String],
    ) -> Cow<'t, Template> {
        let mut template = Cow::Borrowed(whole);
        for it in self.uncompared_parts(index, name) {
            template.to_mut().ignore_at(&it.fields);
        }
        template
    }

    /// Builds the statement of `rule` by filling in its templates from the current line.
    fn fill_statement(
        &self,
        rule: &Rule,
        filler: &mut Filler<'_>,
    ) -> Result<Statement, Box<Diagnostic>> {
        let model = filler.model;
        let mut message_pattern = |kind: Kind, usual: Option<&Template>| {
            let ty = model.resolve_type(&model.declaration(kind).ty);
            let body = rule
                .body
                .as_ref()
                .map_or(Ok(Pattern::any(ty)), |it| filler.fill_pattern(it, ty))?;
            let mut peer = None;
            if let Some(template) = rule.peer.as_ref().or(usual)
                && let Some(name) = filler.fill_text(template)?
            {
                let unknown = |hint| {
                    unknown_name_error(
                        codes::UNKNOWN_LOCATION,
                        template.span,
                        "location",
                        &name,
                        hint,
                    )
                };
                peer = Some(model.find_location(&name).map_err(unknown)?);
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

/// Extracts the node, the statements and the state from a line in evc's native format.
fn read_native(model: &Model, line: &Object) -> Result<MappedLine, String> {
    keys::native_keys().try_for_each(|key| line.get(key).map(drop))?;
    let line = line.unchecked_json();
    let name = |it| scalar_text(it).ok_or_else(|| mismatch_message("the name of a node", it));
    let node = line.get("node").map(name).transpose()?;
    let statements = native::parse_statements(model, line)?.into_iter();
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

/// Returns whether `value` meets a `skip` condition. All scalars in `condition` are strings.
fn meets_condition(value: &Json, condition: &Json) -> bool {
    match condition {
        Json::Object(members) if !members.is_empty() => members.iter().all(|(path, wanted)| {
            value_at_path(value, path).is_some_and(|it| meets_condition(it, wanted))
        }),
        Json::Array(wanted) => value.as_array().is_some_and(|all| {
            all.len() == wanted.len()
                && all.iter().zip(wanted).all(|(it, wanted)| meets_condition(it, wanted))
        }),
        Json::String(text) => scalar_text(value).as_ref() == Some(text),
        _ => value == condition,
    }
}
