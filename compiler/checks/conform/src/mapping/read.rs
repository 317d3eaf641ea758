//! Reads a mapping from TOML, and checks it against the specification.

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Span, alternatives, codes};
use evc_config::{Text, syntax};
use evc_runtime::trace::Recovery;
use serde_json::Value as Json;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::fill::{Filler, Usage, unknown};
use super::template::{Parser, Sentence, Template};
use super::{Mapping, Rule, Verb};
use crate::model::Model;
use crate::native;

const KEYS: [&str; 11] =
    ["event", "name", "node", "time", "from", "to", "skip", "omits", "words", "state", "lines"];

type Item<'t> = Spanned<DeValue<'t>>;

type Read<T = ()> = Result<T, Box<Diagnostic>>;

impl Mapping {
    /// Reads the text of a file.
    ///
    /// # Errors
    /// All mistakes in it.
    pub fn read(model: &Model, file: FileId, text: &str) -> Result<Self, Vec<Diagnostic>> {
        let (table, found) = syntax::tables(file, text, "name = \"$event\"");
        if !found.is_empty() {
            return Err(found);
        }
        let mut reader = Reader { model, file, text, mapping: Self::default(), found };
        reader.entries(table.get_ref(), Reader::key);
        reader.check();
        let Reader { mapping, mut found, .. } = reader;
        found.sort_by_key(|diagnostic| diagnostic.primary.span);
        found.dedup();
        if found.is_empty() { Ok(mapping) } else { Err(found) }
    }
}

struct Reader<'a> {
    model: &'a Model,
    file: FileId,
    text: &'a str,
    mapping: Mapping,
    found: Vec<Diagnostic>,
}

impl Reader<'_> {
    /// Reads each entry of a table, and collects the errors.
    fn entries(
        &mut self,
        table: &DeTable<'_>,
        read: impl Fn(&mut Self, &str, Span, &Item<'_>) -> Read,
    ) {
        for (key, item) in table {
            let span = self.span(key.span());
            if let Err(error) = read(self, key.get_ref(), span, item) {
                self.found.push(*error);
            }
        }
    }

    fn key(&mut self, key: &str, span: Span, item: &Item<'_>) -> Read {
        match key {
            "event" => {
                self.mapping.event = self.string(item)?.as_str().trim_start_matches('$').into()
            }
            "name" => self.mapping.name = Parser::whole(&self.string(item)?, Parser::atoms)?,
            "node" => self.mapping.node = Some(self.template(item)?),
            "time" => self.mapping.time = Some(self.template(item)?),
            "from" => self.mapping.from = Some(self.template(item)?),
            "to" => self.mapping.to = Some(self.template(item)?),
            "skip" => {
                for condition in one_or_more(item) {
                    self.table(condition)?;
                    self.mapping.skip.push(json(condition.get_ref()));
                }
            }
            "omits" => {
                for name in one_or_more(item) {
                    let text = self.string(name)?;
                    let name = text.as_str();
                    let kinds = self.model.omitted(name);
                    let unknown =
                        |hint| unknown(codes::UNKNOWN_MESSAGE, text.span(), "message", name, hint);
                    self.mapping.omits.extend(kinds.map_err(unknown)?);
                }
            }
            "words" => self.entries(self.table(item)?, Self::words),
            "state" => self.entries(self.table(item)?, Self::state),
            "lines" => {
                self.entries(self.table(item)?, Self::rules);
                self.mapping.lines_at = Some(span);
            }
            _ => {
                let hint = alternatives(key, "key", "keys", &KEYS);
                return Err(unknown(codes::CONFIG_SYNTAX, span, "key", key, hint));
            }
        }
        Ok(())
    }

    fn words(&mut self, path: &str, _: Span, item: &Item<'_>) -> Read {
        let path = path.trim_start_matches('$');
        self.entries(self.table(item)?, |this, word, _, item| {
            let template = this.template(item)?;
            this.mapping
                .words
                .entry(path.to_owned())
                .or_default()
                .insert(word.to_owned(), template);
            Ok(())
        });
        Ok(())
    }

    fn state(&mut self, name: &str, span: Span, item: &Item<'_>) -> Read {
        let found = self.model.variable(name);
        let (index, ty) =
            found.map_err(|hint| unknown(codes::UNKNOWN_NAME, span, "state", name, hint))?;
        let template = self.template(item)?;
        self.mapping.state.push((index, ty.clone(), template));
        Ok(())
    }

    fn rules(&mut self, name: &str, _: Span, item: &Item<'_>) -> Read {
        let mut rules = Vec::new();
        for item in one_or_more(item) {
            let text = self.string(item)?;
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
        self.mapping.lines.insert(name.split_whitespace().map(str::to_owned).collect(), rules);
        Ok(())
    }

    /// Checks the types of all templates.
    fn check(&mut self) {
        let Self { model, mapping, found, .. } = self;
        let usage = &mut Usage::default();
        let mut filler = Filler { model, words: &mapping.words, line: None, usage };
        let mut report = |error: Option<Box<Diagnostic>>| found.extend(error.map(|error| *error));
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
            let error = Diagnostic::error(codes::CONFIG_SYNTAX, span, message);
            found.push(error.help("add a line such as `name = \"$msg\"` at the top"));
        }
    }

    fn span(&self, range: Range<usize>) -> Span {
        syntax::place(self.file, self.text, &range)
    }

    fn template(&self, item: &Item<'_>) -> Read<Template> {
        Parser::whole(&self.string(item)?, Parser::template)
    }

    fn string(&self, item: &Item<'_>) -> Read<Text> {
        let text =
            item.get_ref().as_str().ok_or_else(|| self.wrong_form(item, "a text in quotes"))?;
        Ok(Text::of_string(self.file, self.text, item.span(), text))
    }

    fn table<'i, 't>(&self, item: &'i Item<'t>) -> Read<&'i DeTable<'t>> {
        item.get_ref()
            .as_table()
            .ok_or_else(|| self.wrong_form(item, "a table, such as `{ a = \"b\" }`"))
    }

    fn wrong_form(&self, item: &Item<'_>, expected: &str) -> Box<Diagnostic> {
        let message = format!("expected {expected}, found a TOML {}", item.get_ref().type_str());
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, self.span(item.span()), message);
        found.help("if a key contains a dot or a blank, write it in quotes").into()
    }
}

/// The elements of an array, or a single item.
fn one_or_more<'i, 't>(item: &'i Item<'t>) -> &'i [Item<'t>] {
    item.get_ref().as_array().map_or(std::slice::from_ref(item), |all| all)
}

/// A TOML value as JSON, in which all scalars are strings.
fn json(value: &DeValue<'_>) -> Json {
    match value {
        DeValue::String(text) => text.as_ref().into(),
        DeValue::Integer(integer) => integer.to_string().into(),
        DeValue::Float(real) => real.to_string().into(),
        DeValue::Boolean(truth) => truth.to_string().into(),
        DeValue::Datetime(time) => time.to_string().into(),
        DeValue::Array(all) => all.iter().map(|item| json(item.get_ref())).collect(),
        DeValue::Table(table) => table
            .iter()
            .map(|(key, item)| (key.get_ref().to_string(), json(item.get_ref())))
            .collect(),
    }
}
