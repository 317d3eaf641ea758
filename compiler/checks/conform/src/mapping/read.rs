//! Reads a mapping from TOML, and checks it against the specification.

use evc_base::{Diagnostic, FileId, codes, unknown_name_hint};
use evc_config::Text;
use evc_config::fields::{Field, File, Findings, Read, Table, structure_error};
use evc_runtime::trace::Recovery;
use regex::Regex;
use serde_json::Value as Json;

use super::fill::{Filler, Usage, unknown_name_error};
use super::template::{ParsedStatement, Parser, Template};
use super::{Mapping, Objects, Order, Rule, Uncompared, Verb};
use crate::model::Model;
use crate::records::TextPattern;
use crate::timestamp::ClockForm;
use crate::{native, timestamp};

const KEYS: [&str; 19] = [
    "event",
    "pattern",
    "objects",
    "name",
    "node",
    "time",
    "clock",
    "order",
    "tolerance",
    "from",
    "to",
    "skip",
    "omits",
    "late",
    "words",
    "missing",
    "state",
    "uncompared",
    "lines",
];

impl Mapping {
    /// Parses the TOML `text` of a mapping file, and checks it against `model`.
    ///
    /// # Errors
    /// Returns all errors in the file.
    pub fn read(model: &Model, file: FileId, text: &str) -> Result<Self, Vec<Diagnostic>> {
        let toml = File::parse(file, text, "name = \"$event\"")?;
        let mut reader = Reader { model, mapping: Self::default(), found: Findings::default() };
        reader.read_each_field(toml.root_table(), Reader::read_top_level_key);
        reader.check_templates();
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
    fn read_each_field(
        &mut self,
        mut table: Table<'_>,
        read: impl Fn(&mut Self, Field<'_>) -> Read,
    ) {
        table.fields.sort_by_key(|field| field.key);
        for field in table.fields {
            let read = read(self, field);
            self.found.ok_or_report(read);
        }
    }

    /// Reads one top-level key of the mapping file into the mapping.
    fn read_top_level_key(&mut self, field: Field<'_>) -> Read {
        match field.key {
            "event" => {
                self.mapping.format.payload_path = normalise_path(read_text(field)?.as_str())
            }
            "objects" => {
                let is_merged = field.read_one_of(["merged", "nested"])? == "merged";
                self.mapping.objects =
                    Some(if is_merged { Objects::Merged } else { Objects::Nested });
            }
            "clock" => {
                let is_vector = field.read_one_of(["vector", "seconds"])? == "vector";
                self.mapping.clock =
                    Some(if is_vector { ClockForm::Vector } else { ClockForm::Seconds });
            }
            "order" => {
                let is_time = field.read_one_of(["time", "file"])? == "time";
                self.mapping.order = Some(if is_time { Order::Time } else { Order::File });
            }
            "pattern" => {
                for pattern in field.one_or_more() {
                    self.mapping.format.patterns.push(TextPattern::new(read_regex(pattern)?));
                }
            }
            "tolerance" => {
                let number = field.as_scalar().and_then(|text| timestamp::ticks_from_number(&text));
                let help =
                    "write it in the unit of `time`; for dates, 5 ms are `tolerance = 0.005`";
                let wrong = || field.wrong_type_error("a number that is not negative", help);
                self.mapping.tolerance = number.filter(|ticks| *ticks >= 0).ok_or_else(wrong)?;
            }
            "missing" => {
                self.read_each_field(field.read_table("missing")?, Self::read_missing_entry)
            }
            "uncompared" => {
                self.read_each_field(field.read_table("uncompared")?, Self::read_uncompared_entry)
            }
            "name" => {
                self.mapping.name = Parser::parse_complete(&read_text(field)?, Parser::parse_atoms)?
            }
            "node" => self.mapping.node = Some(read_template(field)?),
            "time" => self.mapping.time = Some(read_template(field)?),
            "from" => self.mapping.from = Some(read_template(field)?),
            "to" => self.mapping.to = Some(read_template(field)?),
            "skip" => {
                for condition in field.one_or_more() {
                    if condition.as_table().is_none() {
                        let help = "write it as in `skip = { level = \"debug\" }`";
                        return Err(condition.wrong_type_error("a table", help));
                    }
                    self.mapping.skip.push(toml_to_json(condition));
                }
            }
            "omits" => {
                for name in field.one_or_more() {
                    let text = read_text(name)?;
                    let name = text.as_str();
                    let kinds = self.model.omitted(name);
                    let unknown = |hint| {
                        unknown_name_error(
                            codes::UNKNOWN_MESSAGE,
                            text.span(),
                            "message",
                            name,
                            hint,
                        )
                    };
                    self.mapping.omits.extend(kinds.map_err(unknown)?);
                }
            }
            "late" => {
                for name in field.one_or_more() {
                    let text = read_text(name)?;
                    let kind = native::message_kind_for_verb(self.model, "sends", text.as_str());
                    let kind = kind.map_err(|(problem, _)| {
                        let help = "list messages that nodes send, as in `late = [\"reply\"]`";
                        Diagnostic::error(codes::UNKNOWN_MESSAGE, text.span(), problem).help(help)
                    })?;
                    self.mapping.late.push(kind);
                }
            }
            "words" => self.read_each_field(field.read_table("words")?, Self::read_words_entry),
            "state" => self.read_each_field(field.read_table("state")?, Self::read_state_entry),
            "lines" => {
                self.read_each_field(field.read_table("lines")?, Self::read_lines_entry);
                self.mapping.lines_at = Some(field.key_span);
            }
            _ => return Err(field.unknown_key_error("a mapping", &KEYS)),
        }
        Ok(())
    }

    /// Reads one entry of `[words]`: the substitutions for the values of one field.
    fn read_words_entry(&mut self, field: Field<'_>) -> Read {
        let path = normalise_path(field.key);
        self.read_each_field(field.read_table(&format!("words.{:?}", field.key))?, |this, word| {
            let template = read_template(word)?;
            let words = this.mapping.substitutions.entry(path.clone()).or_default();
            words.insert(word.key.to_owned(), template);
            Ok(())
        });
        Ok(())
    }

    /// Reads one entry of `[state]`: the template for one state variable.
    fn read_state_entry(&mut self, field: Field<'_>) -> Read {
        let unknown = |hint| {
            unknown_name_error(codes::UNKNOWN_NAME, field.key_span, "state", field.key, hint)
        };
        let (index, ty) = self.model.find_variable(field.key).map_err(unknown)?;
        self.mapping.state.push((index, ty.clone(), read_template(field)?));
        Ok(())
    }

    /// Reads one entry of `[missing]`: the default field values for lines with a given name.
    fn read_missing_entry(&mut self, field: Field<'_>) -> Read {
        let members = field.read_table(&format!("missing.{:?}", field.key))?.fields;
        let member =
            |it: Field<'_>| (line_name_prefix(field), normalise_path(it.key), toml_to_json(it));
        self.mapping.missing.extend(members.into_iter().map(member));
        Ok(())
    }

    /// Reads one entry of `[uncompared]`: the parts of the state to ignore in lines with a given
    /// name.
    fn read_uncompared_entry(&mut self, field: Field<'_>) -> Read {
        for part in field.one_or_more() {
            let text = read_text(part)?;
            let span = text.span();
            let mut names = text.as_str().split('.');
            let state = names.next().expect("a text has a first part");
            let unknown_state =
                |hint| unknown_name_error(codes::UNKNOWN_NAME, span, "state", state, hint);
            let (index, mut ty) = self.model.find_variable(state).map_err(unknown_state)?;
            let fields = names.clone().map(str::to_owned).collect();
            let mut path = Vec::new();
            for name in names {
                let fields = ty.field_names().unwrap_or(&[]);
                let at = fields.iter().position(|field| field == name).ok_or_else(|| {
                    let hint = unknown_name_hint(name, "field", "fields", fields);
                    unknown_name_error(codes::UNKNOWN_FIELD, span, "field", name, hint)
                })?;
                ty =
                    ty.components().and_then(|all| all.get(at)).expect("the record has this field");
                path.push(at);
            }
            self.mapping.uncompared.push(Uncompared {
                words: line_name_prefix(field),
                index,
                fields,
                path,
            });
        }
        Ok(())
    }

    /// Reads one entry of `[lines]`: the rules for lines with a given name.
    fn read_lines_entry(&mut self, field: Field<'_>) -> Read {
        let mut rules = Vec::new();
        for rule in field.one_or_more() {
            let text = read_text(rule)?;
            if text.as_str().trim().is_empty() {
                continue;
            }
            let ParsedStatement { node, is_optional, verb, name: (name, span), body, peer } =
                Parser::parse_complete(&text, Parser::parse_statement)?;
            let error =
                |code, problem, hint| Box::new(Diagnostic::error(code, span, problem).help(hint));
            let kind = || {
                let kind = native::message_kind_for_verb(self.model, verb, &name);
                kind.map_err(|(problem, hint)| error(codes::UNKNOWN_MESSAGE, problem, hint))
            };
            let verb = match (verb, name.as_str()) {
                ("receives", _) => Verb::Receives(kind()?),
                ("does", _) => Verb::Does(kind()?),
                ("sends", _) => Verb::Sends(kind()?),
                (_, "fresh") if body.is_none() => Verb::Restarts(Recovery::Fresh),
                (_, "kept") if body.is_none() => Verb::Restarts(Recovery::Kept),
                _ => {
                    let problem = "expected only `fresh` or `kept` after `restarts`".into();
                    let hint =
                        "write `restarts fresh` if the state is lost, else `restarts kept`".into();
                    return Err(error(codes::SYNTAX, problem, hint));
                }
            };
            rules.push(Rule { node, is_optional, verb, body, peer });
        }
        self.mapping.lines.insert(field.key.split_whitespace().map(str::to_owned).collect(), rules);
        Ok(())
    }

    /// Checks the types of all templates.
    fn check_templates(&mut self) {
        let Self { model, mapping, found, .. } = self;
        let usage = &mut Usage::default();
        let mut filler = Filler::new(model, &mapping.substitutions, None, usage);
        let mut report = |error: Option<Box<Diagnostic>>| found.0.extend(error.map(|error| *error));
        let names = [&mapping.node, &mapping.from, &mapping.to].into_iter().flatten();
        for name in names.chain(&mapping.name) {
            report(filler.fill_text(name).err());
        }
        if let Some(time) = &mapping.time {
            report(filler.fill_time(time, None).err());
        }
        for (_, ty, template) in &mapping.state {
            report(filler.fill_pattern(template, ty).err());
        }
        for rule in mapping.lines.values().flatten() {
            report(mapping.fill_statement(rule, &mut filler).err());
            if let Some(node) = &rule.node {
                let name =
                    filler.fill_text(node).map_err(|error| report(Some(error))).ok().flatten();
                let wrong = name.and_then(|name| model.node(&name).err());
                let code = codes::UNKNOWN_LOCATION;
                report(wrong.map(|reason| Diagnostic::error(code, node.span, reason).into()));
            }
        }
        if mapping.name.is_empty()
            && let Some(span) = mapping.lines_at
        {
            let message =
                "the mapping does not say which JSON key identifies the kind of a log line";
            found.add(
                structure_error(span, message)
                    .help("add a line such as `name = \"$msg\"` at the top"),
            );
        }
    }
}

/// Normalises a path that is written outside a template, by removing the optional leading `$` and
/// all quotes.
fn normalise_path(text: &str) -> String {
    text.strip_prefix('$').unwrap_or(text).replace('"', "")
}

/// Splits the key of `field` into the words with which the selected line names begin. The key `*`
/// gives no words, so it selects all lines.
fn line_name_prefix(field: Field<'_>) -> Vec<String> {
    field.key.split_whitespace().filter(|word| *word != "*").map(str::to_owned).collect()
}

/// Compiles the value of `field` as a regular expression, which must have a named group.
fn read_regex(field: Field<'_>) -> Read<Regex> {
    let help = r"write one with named groups, as in `pattern = '(?<host>\S+): (?<msg>.*)'`";
    let regex = Regex::new(field.read_string("a regular expression")?).map_err(|error| {
        let text = error.to_string();
        let reason =
            text.lines().last().expect("an error has a text").trim_start_matches("error: ");
        error_at(field, format!("this regular expression is wrong: {reason}"), help)
    })?;
    match regex.capture_names().flatten().next() {
        Some(_) => Ok(regex),
        None => Err(error_at(field, "this regular expression has no named group".to_owned(), help)),
    }
}

fn error_at(field: Field<'_>, message: String, help: &str) -> Box<Diagnostic> {
    let span = read_text(field).map_or(field.key_span, |text| text.span());
    structure_error(span, message).help(help).into()
}

fn read_text(field: Field<'_>) -> Read<Text> {
    field.read_located_text("a text in quotes")
}

fn read_template(field: Field<'_>) -> Read<Template> {
    Parser::parse_complete(&read_text(field)?, Parser::parse_template)
}

/// Converts the TOML value of `field` to JSON in which all scalars are strings.
fn toml_to_json(field: Field<'_>) -> Json {
    match (field.as_scalar(), field.as_table()) {
        (Some(scalar), _) => scalar.into(),
        (_, Some(table)) => {
            table.fields.iter().map(|field| (field.key, toml_to_json(*field))).collect()
        }
        (None, None) => field.one_or_more().into_iter().map(toml_to_json).collect(),
    }
}
