//! Parses configurations in TOML into a [`Document`].

use evc_base::{Diagnostic, FileId, Span};

use crate::document::{
    Content, Declared, Document, Format, Given, Group, Header, KEYS, Message, Parameter, Tls,
};
use crate::failures::{Failures, Selection};
use crate::fields::{Field, File, Findings, Read, Table, missing_key_error, structure_error};
use crate::guests::WILDCARD;
use crate::text::{Text, Word};
use crate::verify::{Byzantine, Limits};

mod environment;
mod suite;

/// Which kind of program reads a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// The compiler.
    Compiler,
    /// A node. It ignores what is in `[verify]` and `[[clients]]`, so that it accepts the options
    /// of later versions.
    Node,
}

/// Parses the TOML configuration `text`, and returns the document with the errors in its structure.
/// There is no document if the text is not valid TOML.
pub fn read(reader: Reader, file: FileId, text: &str) -> (Option<Document>, Vec<Diagnostic>) {
    let toml = match File::parse(file, text, "name = \"value\"") {
        Ok(toml) => toml,
        Err(found) => return (None, found),
    };
    let document = Document::new(Format::Toml, Span::new(file, 0, 0));
    let mut tables = Tables { reader, document, found: Findings::default() };
    for field in toml.root_table().fields {
        let read = tables.read_section(field);
        tables.found.ok_or_report(read);
    }
    if tables.document.restart == Some(true) {
        // Nodes may do only what the checks try.
        tables.document.environment.crashes.get_or_insert(Selection { count: 1, nodes: None });
    }
    (Some(tables.document), tables.found.0)
}

/// The keys of the top-level table.
pub const SECTIONS: [&str; 15] = [
    "boot",
    "restart",
    "only-inputs",
    "drop",
    "retired",
    "keys",
    "locations",
    "groups",
    "parameters",
    "messages",
    "clients",
    "signers",
    "tls",
    "environment",
    "verify",
];

struct Tables {
    reader: Reader,
    document: Document,
    found: Findings,
}

impl Tables {
    /// Reads `field`, an entry of the top-level table, into the document.
    fn read_section(&mut self, field: Field<'_>) -> Read {
        let table = || field.read_table(field.key);
        let array = || field.as_array().ok_or_else(|| field.expected_tables_error());
        match field.key {
            "boot" => self.document.boot = field.read_bool()?,
            "restart" => self.document.restart = Some(field.read_bool()?),
            "only-inputs" => self.document.only_inputs = field.read_bool()?,
            "drop" => self.document.drop = read_drop_list(field)?,
            "retired" => {
                self.document.retired = self.read_location_names(field, "retired = [\"s1\"]")?
            }
            "keys" => {
                let help = format!("write it as in `keys = {KEYS:?}`");
                let path = field.as_str().ok_or_else(|| field.wrong_type_error(PATH, help))?;
                self.document.keys = Some(path.to_owned());
            }
            "locations" => {
                let declared = |(name, address)| Declared { name, address: Some(address) };
                self.document.locations.extend(string_entries(table()?).map(declared));
            }
            "groups" => self.read_each(table()?.fields, Self::read_group),
            "parameters" => {
                self.document.parameters_at = field.key_span;
                self.document.has_parameters = true;
                // After this error, missing parameters are not reported as well.
                let table = table().inspect_err(|_| self.document.parameters_unread = true)?;
                self.read_parameters(&table);
            }
            "messages" => self.read_each(array()?, Self::read_message),
            "tls" if field.source_text() == "false" => self.document.waives_tls = true,
            "tls" => self.read_tls_table(&table()?),
            "signers" => self.document.signers.extend(string_entries(table()?)),
            "verify" if self.reader == Reader::Node => _ = table()?,
            "clients" if self.reader == Reader::Node => _ = array()?,
            "verify" => self.read_verify_table(&table()?),
            "environment" => self.read_environment(&table()?),
            "clients" => self.read_each(array()?, Self::read_client),
            _ => return Err(field.unknown_key_error("a configuration", &SECTIONS)),
        }
        Ok(())
    }

    /// Calls `read` for each of the `fields`, and collects the errors.
    fn read_each(&mut self, fields: Vec<Field<'_>>, read: impl Fn(&mut Self, Field<'_>) -> Read) {
        for field in fields {
            let read = read(self, field);
            self.found.ok_or_report(read);
        }
    }

    /// Reads an entry of `[groups]`, which must be `external` or `guests`.
    fn read_group(&mut self, field: Field<'_>) -> Read {
        if field.key == "guests" {
            return self.read_guests(field);
        }
        if field.key != "external" {
            let unknown =
                structure_error(field.key_span, format!("there is no group `{}`", field.key));
            return Err(unknown
                .here("unknown")
                .help("the groups are `external` and `guests`")
                .into());
        }
        let members = self.read_location_names(field, "external = [\"client\"]")?;
        self.document.groups.push(Group { name: key_as_word(field), external: true, members });
        Ok(())
    }

    /// Reads the patterns of guest names, and reports a `*` that is not at the end of a pattern.
    fn read_guests(&mut self, field: Field<'_>) -> Read {
        for Word { text, span } in self.read_location_names(field, "guests = [\"front-*\"]")? {
            if text.strip_suffix(WILDCARD).unwrap_or(&text).contains(WILDCARD) {
                let misplaced =
                    structure_error(span, format!("`{text}` has a `{WILDCARD}` before its end"));
                let help = "write a name, or its beginning followed by `*`, as in `front-*`";
                self.found.add(misplaced.here("not a pattern").help(help));
            }
            self.document.guests.push(text);
        }
        Ok(())
    }

    /// Reads `field` as an array of location names. `example` shows the correct syntax in the hint.
    fn read_location_names(&mut self, field: Field<'_>, example: &str) -> Read<Vec<Word>> {
        let help = format!("write it as in `{example}`");
        let names = field.as_array();
        let names =
            names.ok_or_else(|| field.wrong_type_error("an array of location names", help))?;
        Ok(names
            .into_iter()
            .filter_map(|name| self.found.ok_or_report(read_location_name(name)))
            .collect())
    }

    fn read_parameters(&mut self, table: &Table<'_>) {
        for field in &table.fields {
            let given = self
                .found
                .ok_or_report(read_parameter_value(*field))
                .map_or(Given::Unread, Given::Any);
            self.document.parameters.push(Parameter { name: key_as_word(*field), given });
        }
    }

    fn read_tls_table(&mut self, table: &Table<'_>) {
        let mut tls = Tls::default();
        self.found.check_keys(table, "`[tls]`", &tls.paths().map(|(key, _)| key));
        for (key, path) in tls.paths() {
            let given =
                table.get(key).and_then(|field| self.found.ok_or_report(field.read_string(PATH)));
            if let Some(given) = given {
                given.clone_into(path);
            }
        }
        self.document.tls = Some(tls);
    }

    fn read_verify_table(&mut self, table: &Table<'_>) {
        let limits = Limits::KEYS.map(|(key, _)| key);
        let tables = ["only", "forget", "expect", "scenarios"];
        let keys =
            [&Failures::KEYS[..], &["delays", "byzantine", "claims", "bound"], &limits, &tables];
        self.found.check_keys(table, "`[verify]`", &keys.concat());
        self.document.verify.is_there = true;
        self.document.verify.failures = self.read_failures(table);
        self.document.only = self.read_header_functions(table, "only");
        self.document.forget = self.read_header_functions(table, "forget");
        self.read_suite(table);
        let Self { document, found, .. } = self;
        document.verify.byzantine = found.read_optional(table, "byzantine", read_byzantine);
        let delays =
            found.read_optional(table, "delays", |field| field.read_one_of(["any", "timed"]));
        document.verify.is_timed = delays == Some("timed");
        document.verify.limits = Limits::new(Limits::KEYS.map(|(key, most)| {
            found.read_optional(table, key, |field| match (key, field.as_str()) {
                ("lies", Some("any")) => Ok(most),
                _ => field.read_number(most),
            })
        }));
    }

    /// Reads the table `[verify.key]`, which maps message headers to evml functions.
    fn read_header_functions(&mut self, verify: &Table<'_>, key: &str) -> Vec<(Header, Text)> {
        let table = self
            .found
            .read_optional(verify, key, |field| field.read_table(&format!("verify.{key}")));
        let function = |field: Field<'_>| {
            let header = Header { tokens: split_header_tokens(field.key), span: field.key_span };
            Some((header, self.found.ok_or_report(read_expression(field))?))
        };
        table.into_iter().flat_map(|table| table.fields).filter_map(function).collect()
    }

    /// Reads an entry of `[[messages]]`.
    fn read_message(&mut self, field: Field<'_>) -> Read {
        let table = &field.as_table().ok_or_else(|| field.expected_tables_error())?;
        let found = &mut self.found;
        found.check_keys(table, "a message", &["to", "header", "value", "signed", "at"]);
        for key in ["to", "header", "value"].into_iter().filter(|key| table.get(key).is_none()) {
            found.add(missing_key_error(table.span, "a message", key, "\"…\""));
        }
        let to = found.read_optional(table, "to", read_location_name);
        let header = found.read_optional(table, "header", read_header);
        // Without a header, the value cannot be checked.
        let value = header.as_ref().and_then(|_| found.read_optional(table, "value", read_body));
        let signed = found.read_optional(table, "signed", read_signed_flag).flatten();
        let at = found.read_optional(table, "at", environment::read_time_range);
        let content = Content::Full { header, ty: None, value };
        self.document.messages.push(Message { span: table.span, to, content, signed, at });
        Ok(())
    }
}

/// The expected form of a path.
const PATH: &str = "a path in quotes";

fn key_as_word(field: Field<'_>) -> Word {
    Word { text: field.key.into(), span: field.key_span }
}

/// Iterates over the keys of `table` with their string values. A value that is not a string becomes
/// empty here, and is reported later as an invalid address or public key.
fn string_entries(table: Table<'_>) -> impl Iterator<Item = (Word, Word)> {
    table.fields.into_iter().map(|field| {
        (key_as_word(field), Word { text: field.as_str().unwrap_or("").into(), span: field.span })
    })
}

/// Reads the list `drop`: the names of the state parts that an upgrade may discard.
fn read_drop_list(field: Field<'_>) -> Read<Vec<String>> {
    let name = |name: Field<'_>| name.as_str().map(str::to_owned);
    let names = field.as_array().and_then(|names| names.into_iter().map(name).collect());
    let help = "write it as in `drop = [\"Sum\"]`";
    names.ok_or_else(|| field.wrong_type_error("a list of names in quotes", help))
}

/// Reads the Byzantine nodes, which are given as a number or as a set of names.
fn read_byzantine(field: Field<'_>) -> Read<Byzantine> {
    if field.is_integer() {
        return Ok(Byzantine::Any(field.read_number(u8::MAX.into())? as usize));
    }
    let help = "write it as in `byzantine = \"{n4}\"` or `byzantine = 1`";
    let text = read_expression(field);
    let text =
        text.map_err(|_| field.wrong_type_error("locations in quotes, or a number", help))?;
    Ok(Byzantine::read(text.as_str(), |start, end| text.span_of_bytes(start, end)))
}

/// Converts the value of a parameter to an evml expression. The TOML value may be a string, a
/// number, a Boolean or an array.
fn read_parameter_value(field: Field<'_>) -> Read<Text> {
    if let Some(elements) = field.as_array() {
        let elements: Read<Vec<Text>> = elements.into_iter().map(read_parameter_value).collect();
        return Ok(Text::from_toml_array(field.span, &elements?));
    }
    read_literal_or_text(field, "an expression in quotes, a number, a boolean or an array")
}

/// Converts the body of a message, which is a TOML string, number or Boolean, to an evml
/// expression.
fn read_body(field: Field<'_>) -> Read<Text> {
    read_literal_or_text(field, "an expression in quotes, a number or a boolean")
}

/// Converts a TOML number or Boolean to an evml literal, or returns the content of a TOML string.
/// `expected` describes the allowed forms, for the error message.
fn read_literal_or_text(field: Field<'_>, expected: &str) -> Read<Text> {
    let Some(literal) = field.as_evml_literal() else { return field.read_located_text(expected) };
    let mut offsets = vec![field.span.start as usize; literal.len()];
    offsets.push(field.span.end as usize);
    Ok(Text::new(field.span.file, literal, offsets, field.span.start as usize))
}

/// Reads the evml expression in a TOML string.
fn read_expression(field: Field<'_>) -> Read<Text> {
    field.read_located_text("an expression in quotes")
}

fn read_location_name(field: Field<'_>) -> Read<Word> {
    Ok(Word { text: field.read_string("the name of a location")?.into(), span: field.span })
}

fn read_header(field: Field<'_>) -> Read<Header> {
    let text = field.read_string("a string of tokens separated by spaces")?;
    Ok(Header { tokens: split_header_tokens(text), span: field.span })
}

fn split_header_tokens(header: &str) -> Vec<String> {
    header.split_whitespace().map(str::to_owned).collect()
}

/// Reads the Boolean `signed`, and returns the span of its key if it is true.
fn read_signed_flag(field: Field<'_>) -> Read<Option<Span>> {
    Ok(field.read_bool()?.then_some(field.key_span))
}
