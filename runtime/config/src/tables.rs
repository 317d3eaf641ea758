//! Parses configurations in TOML into a [`Document`].

use evc_base::{Diagnostic, FileId, Span};

use crate::document::{
    Content, Declared, Document, Format, Given, Group, Header, KEYS, Message, Parameter, Tls,
};
use crate::failures::Failures;
use crate::fields::{Field, File, Findings, Read, Table, error, missing_key};
use crate::guests::WILDCARD;
use crate::text::{Text, Word};
use crate::verify::{Byzantine, Limits};

mod environment;
mod suite;

/// The reader of a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// The compiler.
    Compiler,
    /// A node. It ignores what is in `[verify]`, `[environment]` and `[[clients]]`, so that it
    /// accepts the options of later versions.
    Node,
}

/// Reads a configuration in TOML, and reports errors in its structure. An invalid TOML text gives
/// no document.
pub fn read(reader: Reader, file: FileId, text: &str) -> (Option<Document>, Vec<Diagnostic>) {
    let toml = match File::parse(file, text, "name = \"value\"") {
        Ok(toml) => toml,
        Err(found) => return (None, found),
    };
    let document = Document::new(Format::Toml, Span::new(file, 0, 0));
    let mut tables = Tables { reader, document, found: Findings::default() };
    for field in toml.table().fields {
        let read = tables.section(field);
        tables.found.keep(read);
    }
    (Some(tables.document), tables.found.0)
}

/// The keys of the outermost table.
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
    /// Reads a field of the outermost table.
    fn section(&mut self, field: Field<'_>) -> Read {
        let table = || field.table(field.key);
        let array = || field.as_array().ok_or_else(|| field.expected_tables());
        match field.key {
            "boot" => self.document.boot = field.boolean()?,
            "restart" => self.document.restart = field.boolean()?,
            "only-inputs" => self.document.only_inputs = Some(field.boolean()?),
            "drop" => self.document.drop = dropped(field)?,
            "retired" => self.document.retired = self.names(field, "retired = [\"s1\"]")?,
            "keys" => {
                let help = format!("write it as in `keys = {KEYS:?}`");
                let path = field.as_str().ok_or_else(|| field.wrong_form(PATH, help))?;
                self.document.keys = Some(path.to_owned());
            }
            "locations" => {
                let declared = |(name, address)| Declared { name, address: Some(address) };
                self.document.locations.extend(words(table()?).map(declared));
            }
            "groups" => self.each(table()?.fields, Self::group),
            "parameters" => {
                self.document.parameters_at = field.key_span;
                self.document.has_parameters = true;
                // After this error, missing parameters are not reported as well.
                let table = table().inspect_err(|_| self.document.parameters_unread = true)?;
                self.parameters(&table);
            }
            "messages" => self.each(array()?, Self::message),
            "tls" => self.tls(&table()?),
            "signers" => self.document.signers.extend(words(table()?)),
            "verify" | "environment" if self.reader == Reader::Node => _ = table()?,
            "clients" if self.reader == Reader::Node => _ = array()?,
            "verify" => self.verify(&table()?),
            "environment" => self.environment(&table()?),
            "clients" => self.each(array()?, Self::client),
            _ => return Err(field.unknown_key("a configuration", &SECTIONS)),
        }
        Ok(())
    }

    /// Reads some fields, and collects the errors.
    fn each(&mut self, fields: Vec<Field<'_>>, read: impl Fn(&mut Self, Field<'_>) -> Read) {
        for field in fields {
            let read = read(self, field);
            self.found.keep(read);
        }
    }

    fn group(&mut self, field: Field<'_>) -> Read {
        if field.key == "guests" {
            return self.guests(field);
        }
        if field.key != "external" {
            let unknown = error(field.key_span, format!("there is no group `{}`", field.key));
            return Err(unknown
                .here("unknown")
                .help("the groups are `external` and `guests`")
                .into());
        }
        let members = self.names(field, "external = [\"client\"]")?;
        self.document.groups.push(Group { name: key(field), external: true, members });
        Ok(())
    }

    fn guests(&mut self, field: Field<'_>) -> Read {
        for Word { text, span } in self.names(field, "guests = [\"front-*\"]")? {
            if text.strip_suffix(WILDCARD).unwrap_or(&text).contains(WILDCARD) {
                let misplaced = error(span, format!("`{text}` has a `{WILDCARD}` before its end"));
                let help = "write a name, or its beginning followed by `*`, as in `front-*`";
                self.found.add(misplaced.here("not a pattern").help(help));
            }
            self.document.guests.push(text);
        }
        Ok(())
    }

    /// An array of locations, which is written as in `example`.
    fn names(&mut self, field: Field<'_>, example: &str) -> Read<Vec<Word>> {
        let help = format!("write it as in `{example}`");
        let names = field.as_array();
        let names = names.ok_or_else(|| field.wrong_form("an array of location names", help))?;
        Ok(names.into_iter().filter_map(|name| self.found.keep(location(name))).collect())
    }

    fn parameters(&mut self, table: &Table<'_>) {
        for field in &table.fields {
            let given = self.found.keep(parameter(*field)).map_or(Given::Unread, Given::Any);
            self.document.parameters.push(Parameter { name: key(*field), given });
        }
    }

    fn tls(&mut self, table: &Table<'_>) {
        let mut tls = Tls::default();
        self.found.check_keys(table, "`[tls]`", &tls.paths().map(|(key, _)| key));
        for (key, path) in tls.paths() {
            let given = table.get(key).and_then(|field| self.found.keep(field.string(PATH)));
            given.into_iter().for_each(|given| given.clone_into(path));
        }
        self.document.tls = Some(tls);
    }

    fn verify(&mut self, table: &Table<'_>) {
        let limits = Limits::KEYS.map(|(key, _)| key);
        let tables = ["only", "forget", "expect", "scenarios"];
        let keys = [&Failures::KEYS[..], &["delays", "byzantine", "claims"], &limits, &tables];
        self.found.check_keys(table, "`[verify]`", &keys.concat());
        self.document.verify.is_there = true;
        self.document.verify.failures = self.failures(table);
        self.document.only = self.functions(table, "only");
        self.document.forget = self.functions(table, "forget");
        self.suite(table);
        let Self { document, found, .. } = self;
        document.verify.byzantine = found.optional(table, "byzantine", byzantine);
        let delays = found.optional(table, "delays", |field| field.one_of(["any", "timed"]));
        document.verify.is_timed = delays == Some("timed");
        document.verify.limits = Limits::new(Limits::KEYS.map(|(key, most)| {
            found.optional(table, key, |field| match (key, field.as_str()) {
                ("lies", Some("any")) => Ok(most),
                _ => field.number(most),
            })
        }));
    }

    /// Reads a table within `[verify]` that maps headers to functions.
    fn functions(&mut self, verify: &Table<'_>, key: &str) -> Vec<(Header, Text)> {
        let table = self.found.optional(verify, key, |field| field.table(&format!("verify.{key}")));
        let function = |field: Field<'_>| {
            let header = Header { tokens: tokens(field.key), span: field.key_span };
            Some((header, self.found.keep(expression(field))?))
        };
        table.into_iter().flat_map(|table| table.fields).filter_map(function).collect()
    }

    fn message(&mut self, field: Field<'_>) -> Read {
        let table = &field.as_table().ok_or_else(|| field.expected_tables())?;
        let found = &mut self.found;
        found.check_keys(table, "a message", &["to", "header", "value", "signed", "at"]);
        for key in ["to", "header", "value"].into_iter().filter(|key| table.get(key).is_none()) {
            found.add(missing_key(table.span, "a message", key, "\"…\""));
        }
        let to = found.optional(table, "to", location);
        let header = found.optional(table, "header", header);
        // Without a header, the value cannot be checked.
        let value = header.as_ref().and_then(|_| found.optional(table, "value", body));
        let signed = found.optional(table, "signed", signed).flatten();
        let at = found.optional(table, "at", environment::interval);
        let content = Content::Full { header, ty: None, value };
        self.document.messages.push(Message { span: table.span, to, content, signed, at });
        Ok(())
    }
}

/// The expected form of a path.
const PATH: &str = "a path in quotes";

fn key(field: Field<'_>) -> Word {
    Word { text: field.key.into(), span: field.key_span }
}

/// The keys of a table with their strings. A value that is no string is empty here, and is reported
/// together with invalid addresses and public keys.
fn words(table: Table<'_>) -> impl Iterator<Item = (Word, Word)> {
    table.fields.into_iter().map(|field| {
        (key(field), Word { text: field.as_str().unwrap_or("").into(), span: field.span })
    })
}

/// The names of the parts that an upgrade may lose.
fn dropped(field: Field<'_>) -> Read<Vec<String>> {
    let name = |name: Field<'_>| name.as_str().map(str::to_owned);
    let names = field.as_array().and_then(|names| names.into_iter().map(name).collect());
    let help = "write it as in `drop = [\"Sum\"]`";
    names.ok_or_else(|| field.wrong_form("a list of names in quotes", help))
}

/// The locations that lie.
fn byzantine(field: Field<'_>) -> Read<Byzantine> {
    if field.is_integer() {
        return Ok(Byzantine::Any(field.number(u8::MAX.into())? as usize));
    }
    let help = "write it as in `byzantine = \"{n4}\"` or `byzantine = 1`";
    let text = expression(field);
    let text = text.map_err(|_| field.wrong_form("locations in quotes, or a number", help))?;
    Ok(Byzantine::read(text.as_str(), |start, end| text.place(start, end)))
}

/// The evml text for the value of a parameter: a string, or a number, a boolean or an array of
/// TOML.
fn parameter(field: Field<'_>) -> Read<Text> {
    if let Some(elements) = field.as_array() {
        let elements: Read<Vec<Text>> = elements.into_iter().map(parameter).collect();
        return Ok(Text::list(field.span, &elements?));
    }
    literal_or_text(field, "an expression in quotes, a number, a boolean or an array")
}

/// The evml text for the body of a message.
fn body(field: Field<'_>) -> Read<Text> {
    literal_or_text(field, "an expression in quotes, a number or a boolean")
}

/// The evml text for a number, a boolean or a string of TOML.
fn literal_or_text(field: Field<'_>, expected: &str) -> Read<Text> {
    let Some(literal) = field.as_literal() else { return field.text(expected) };
    let mut offsets = vec![field.span.start as usize; literal.len()];
    offsets.push(field.span.end as usize);
    Ok(Text::new(field.span.file, literal, offsets, field.span.start as usize))
}

/// The evml text in a TOML string.
fn expression(field: Field<'_>) -> Read<Text> {
    field.text("an expression in quotes")
}

fn location(field: Field<'_>) -> Read<Word> {
    Ok(Word { text: field.string("the name of a location")?.into(), span: field.span })
}

fn header(field: Field<'_>) -> Read<Header> {
    let text = field.string("a string of tokens separated by spaces")?;
    Ok(Header { tokens: tokens(text), span: field.span })
}

fn tokens(header: &str) -> Vec<String> {
    header.split_whitespace().map(str::to_owned).collect()
}

/// The place where a message is marked as signed, if it is.
fn signed(field: Field<'_>) -> Read<Option<Span>> {
    Ok(field.boolean()?.then_some(field.key_span))
}
