//! Reads a mapping from TOML, and checks it against the specification.

use evc_base::{Diagnostic, FileId, codes};
use evc_config::Text;
use evc_config::fields::{Field, File, Findings, Read, Table, error};
use evc_runtime::trace::Recovery;
use serde_json::Value as Json;

use super::fill::{Filler, Usage, unknown};
use super::template::{Parser, Sentence, Template};
use super::{Mapping, Rule, Verb};
use crate::model::Model;
use crate::native;

const KEYS: [&str; 11] =
    ["event", "name", "node", "time", "from", "to", "skip", "omits", "words", "state", "lines"];

impl Mapping {
    /// Reads the text of a file.
    ///
    /// # Errors
    /// All mistakes in it.
    pub fn read(model: &Model, file: FileId, text: &str) -> Result<Self, Vec<Diagnostic>> {
        let toml = File::parse(file, text, "name = \"$event\"")?;
        let mut reader = Reader { model, mapping: Self::default(), found: Findings::default() };
        reader.entries(toml.table(), Reader::key);
        reader.check();
        let Reader { mapping, found: Findings(mut found), .. } = reader;
        found.sort_by_key(|diagnostic| diagnostic.primary.span);
        found.dedup();
        if found.is_empty() { Ok(mapping) } else { Err(found) }
    }
}

struct Reader<'a> {
    model: &'a Model,
    mapping: Mapping,
    found: Findings,
}

impl Reader<'_> {
    /// Reads each field of a table in the order of the keys, and collects the errors.
    fn entries(&mut self, mut table: Table<'_>, read: impl Fn(&mut Self, Field<'_>) -> Read) {
        table.fields.sort_by_key(|field| field.key);
        for field in table.fields {
            let read = read(self, field);
            self.found.keep(read);
        }
    }

    fn key(&mut self, field: Field<'_>) -> Read {
        match field.key {
            "event" => self.mapping.event = text(field)?.as_str().trim_start_matches('$').into(),
            "name" => self.mapping.name = Parser::whole(&text(field)?, Parser::atoms)?,
            "node" => self.mapping.node = Some(template(field)?),
            "time" => self.mapping.time = Some(template(field)?),
            "from" => self.mapping.from = Some(template(field)?),
            "to" => self.mapping.to = Some(template(field)?),
            "skip" => {
                for condition in field.one_or_more() {
                    if condition.as_table().is_none() {
                        let help = "write it as in `skip = { level = \"debug\" }`";
                        return Err(condition.wrong_form("a table", help));
                    }
                    self.mapping.skip.push(json(condition));
                }
            }
            "omits" => {
                for name in field.one_or_more() {
                    let text = text(name)?;
                    let name = text.as_str();
                    let kinds = self.model.omitted(name);
                    let unknown =
                        |hint| unknown(codes::UNKNOWN_MESSAGE, text.span(), "message", name, hint);
                    self.mapping.omits.extend(kinds.map_err(unknown)?);
                }
            }
            "words" => self.entries(field.table("words")?, Self::words),
            "state" => self.entries(field.table("state")?, Self::state),
            "lines" => {
                self.entries(field.table("lines")?, Self::rules);
                self.mapping.lines_at = Some(field.key_span);
            }
            _ => return Err(field.unknown_key("a mapping", &KEYS)),
        }
        Ok(())
    }

    fn words(&mut self, field: Field<'_>) -> Read {
        let path = field.key.trim_start_matches('$');
        self.entries(field.table(&format!("words.{:?}", field.key))?, |this, word| {
            let template = template(word)?;
            let words = this.mapping.words.entry(path.to_owned()).or_default();
            words.insert(word.key.to_owned(), template);
            Ok(())
        });
        Ok(())
    }

    fn state(&mut self, field: Field<'_>) -> Read {
        let unknown = |hint| unknown(codes::UNKNOWN_NAME, field.key_span, "state", field.key, hint);
        let (index, ty) = self.model.variable(field.key).map_err(unknown)?;
        self.mapping.state.push((index, ty.clone(), template(field)?));
        Ok(())
    }

    fn rules(&mut self, field: Field<'_>) -> Read {
        let mut rules = Vec::new();
        for rule in field.one_or_more() {
            let text = text(rule)?;
            if text.as_str().trim().is_empty() {
                continue;
            }
            let Sentence { is_optional, verb, name: (name, span), body, peer } =
                Parser::whole(&text, Parser::sentence)?;
            let error =
                |code, problem, hint| Box::new(Diagnostic::error(code, span, problem).help(hint));
            let kind = || {
                let kind = native::kind(self.model, verb, &name);
                kind.map_err(|(problem, hint)| error(codes::UNKNOWN_MESSAGE, problem, hint))
            };
            let verb = match (verb, name.as_str()) {
                ("receives", _) => Verb::Receives(kind()?),
                ("does", _) => Verb::Does(kind()?),
                ("sends", _) => Verb::Sends(kind()?),
                (_, "fresh") if body.is_none() => Verb::Restarts(Recovery::Fresh),
                (_, "kept") if body.is_none() => Verb::Restarts(Recovery::Kept),
                _ => {
                    let problem =
                        "a node restarts with its initial state, or with its last one".into();
                    let hint = "write `restarts fresh` or `restarts kept`".into();
                    return Err(error(codes::SYNTAX, problem, hint));
                }
            };
            rules.push(Rule { is_optional, verb, body, peer });
        }
        self.mapping.lines.insert(field.key.split_whitespace().map(str::to_owned).collect(), rules);
        Ok(())
    }

    /// Checks the types of all templates.
    fn check(&mut self) {
        let Self { model, mapping, found, .. } = self;
        let usage = &mut Usage::default();
        let mut filler = Filler { model, words: &mapping.words, line: None, usage };
        let mut report = |error: Option<Box<Diagnostic>>| found.0.extend(error.map(|error| *error));
        let names = [&mapping.node, &mapping.from, &mapping.to].into_iter().flatten();
        names.chain(&mapping.name).for_each(|name| report(filler.text(name).err()));
        mapping.time.iter().for_each(|time| report(filler.stamp(time).err()));
        for (_, ty, template) in &mapping.state {
            report(filler.pattern(template, ty).err());
        }
        for rule in mapping.lines.values().flatten() {
            report(mapping.statement(rule, &mut filler).err());
        }
        if let Some(span) = mapping.lines_at.filter(|_| mapping.name.is_empty()) {
            let message = "the mapping does not say which member names a line";
            found.add(error(span, message).help("add a line such as `name = \"$msg\"` at the top"));
        }
    }
}

fn text(field: Field<'_>) -> Read<Text> {
    field.text("a text in quotes")
}

fn template(field: Field<'_>) -> Read<Template> {
    Parser::whole(&text(field)?, Parser::template)
}

/// A TOML value as JSON, in which all scalars are strings.
fn json(field: Field<'_>) -> Json {
    match (field.as_scalar(), field.as_table()) {
        (Some(scalar), _) => scalar.into(),
        (_, Some(table)) => table.fields.iter().map(|field| (field.key, json(*field))).collect(),
        (None, None) => field.one_or_more().into_iter().map(json).collect(),
    }
}
