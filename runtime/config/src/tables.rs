//! Parses configurations in TOML into a [`Document`].

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Span, codes};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::document::{
    Content, Declared, Document, Format, Given, Group, Header, KEYS, Message, Parameter, Tls, Word,
};
use crate::failures::Failures;
use crate::syntax;
use crate::text::Text;
use crate::verify::{Byzantine, Limits};

mod environment;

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
    let (table, found) = syntax::tables(file, text, "name = \"value\"");
    if !found.is_empty() {
        return (None, found);
    }
    let document = Document::new(Format::Toml, Span::new(file, 0, 0));
    let mut tables = Tables { reader, file, text, document, found };
    tables.document(table.get_ref());
    (Some(tables.document), tables.found)
}

type Entry<'t> = (&'t str, Range<usize>, &'t Spanned<DeValue<'t>>);

/// The entries of a table, in the order of the file.
fn entries<'t>(table: &'t DeTable<'t>) -> Vec<Entry<'t>> {
    let mut entries: Vec<Entry<'t>> =
        table.iter().map(|(key, value)| (&**key.get_ref(), key.span(), value)).collect();
    entries.sort_by_key(|(_, span, _)| span.start);
    entries
}

struct Tables<'t> {
    reader: Reader,
    file: FileId,
    text: &'t str,
    document: Document,
    found: Vec<Diagnostic>,
}

impl Tables<'_> {
    fn span(&self, range: Range<usize>) -> Span {
        syntax::place(self.file, self.text, &range)
    }

    fn word(&self, text: &str, range: Range<usize>) -> Word {
        Word { text: text.into(), span: self.span(range) }
    }

    fn error(
        &mut self,
        range: Range<usize>,
        message: impl Into<String>,
        here: &str,
    ) -> &mut Diagnostic {
        let index = self.found.len();
        let span = self.span(range);
        self.found.push(Diagnostic::error(codes::CONFIG_SYNTAX, span, message).here(here));
        self.found.get_mut(index).expect("just pushed")
    }

    fn document(&mut self, document: &DeTable<'_>) {
        let sections = entries(document);
        for (key, span, value) in &sections {
            self.section_form(key, span.clone(), value);
        }
        let section = |name: &str| sections.iter().find(|(key, ..)| *key == name);
        let table = |name: &str| section(name).and_then(|(_, _, value)| value.get_ref().as_table());
        let flag = |key| section(key).and_then(|(_, _, value)| value.get_ref().as_bool());
        let Document { boot, restart, .. } = &mut self.document;
        (*boot, *restart) = (flag("boot").unwrap_or(*boot), flag("restart").unwrap_or(*restart));
        self.document.only_inputs = flag("only-inputs");
        let dropped = section("drop").and_then(|(_, _, value)| value.get_ref().as_array());
        let dropped = dropped.into_iter().flatten().filter_map(|name| name.get_ref().as_str());
        self.document.drop = dropped.map(str::to_owned).collect();
        if let Some(table) = table("locations") {
            self.locations(table);
        }
        if let Some(table) = table("groups") {
            self.groups(table);
        }
        if let Some((_, span, value)) = section("parameters") {
            self.document.parameters_at = self.span(span.clone());
            self.document.has_parameters = true;
            match value.get_ref().as_table() {
                Some(table) => self.parameters(table),
                // An error was reported; missing parameters are not reported as well.
                None => self.document.parameters_unread = true,
            }
        }
        if let Some((_, _, value)) = section("messages")
            && let Some(messages) = value.get_ref().as_array()
        {
            self.messages(messages);
        }
        if let Some(table) = table("tls") {
            self.tls(table);
        }
        if let Some(table) = table("signers") {
            self.signers(table);
        }
        if let Some((_, _, value)) = section("keys") {
            self.document.keys = value.get_ref().as_str().map(str::to_owned);
        }
        if self.reader == Reader::Node {
            return;
        }
        if let Some(table) = table("verify") {
            self.verify(table);
        }
        if let Some(table) = table("environment") {
            self.environment(table);
        }
        if let Some((_, _, value)) = section("clients")
            && let Some(clients) = value.get_ref().as_array()
        {
            self.clients(clients);
        }
    }

    /// Reports an unknown section, or one of the wrong kind.
    fn section_form(&mut self, key: &str, span: Range<usize>, value: &Spanned<DeValue<'_>>) {
        const PARTS: &str = "the parts of a configuration are `boot`, `restart`, `only-inputs`, \
                            `drop`, `keys`, `[locations]`, `[groups]`, `[parameters]`, \
                            `[[messages]]`, `[[clients]]`, `[signers]`, `[tls]`, `[environment]` \
                            and `[verify]`";
        let wanted = match key {
            "boot" | "restart" | "only-inputs" => "`true` or `false`",
            "drop" => "a list of names in quotes",
            "keys" => "a path in quotes",
            "locations" | "groups" | "parameters" | "signers" | "tls" => "a table",
            "environment" | "verify" => "a table",
            "messages" | "clients" => "an array of tables",
            _ => {
                let message = format!("a configuration has no `{key}`");
                self.error(span, message, "unknown").help = Some(PARTS.to_owned());
                return;
            }
        };
        let fits = match (key, value.get_ref()) {
            ("boot" | "restart" | "only-inputs", value) => value.is_bool(),
            ("drop", value) => {
                value.as_array().is_some_and(|names| names.iter().all(|it| it.get_ref().is_str()))
            }
            ("keys", value) => value.is_str(),
            ("messages" | "clients", value) => value.is_array(),
            (_, value) => value.is_table(),
        };
        if !fits {
            self.wrong_form(key, value, wanted).help = Some(match key {
                "boot" | "restart" | "only-inputs" => {
                    format!("write `{key} = true` or `{key} = false`")
                }
                "drop" => "write it as in `drop = [\"Sum\"]`".to_owned(),
                "keys" => format!("write it as in `keys = {KEYS:?}`"),
                "messages" => "write `[[messages]]` above each message".to_owned(),
                "clients" => "write `[[clients]]` above each client".to_owned(),
                _ => format!("write `[{key}]` on a line of its own"),
            });
        }
    }

    /// Reports a value of the wrong kind.
    fn wrong_form(
        &mut self,
        key: &str,
        value: &Spanned<DeValue<'_>>,
        wanted: &str,
    ) -> &mut Diagnostic {
        let kind = match value.get_ref() {
            DeValue::String(_) => "a string",
            DeValue::Integer(_) | DeValue::Float(_) => "a number",
            DeValue::Boolean(_) => "a boolean",
            DeValue::Datetime(_) => "a date",
            DeValue::Array(_) => "an array",
            DeValue::Table(_) => "a table",
        };
        let message = format!("`{key}` has the wrong form");
        let here = format!("this is {kind}");
        let found = self.error(value.span(), message, &here);
        found.notes = vec![format!("expected {wanted}"), format!("   found {kind}")];
        found
    }

    fn locations(&mut self, table: &DeTable<'_>) {
        for (name, span, value) in entries(table) {
            let name = self.word(name, span);
            // A value that is no string is reported together with invalid addresses.
            let address = self.word(value.get_ref().as_str().unwrap_or(""), value.span());
            self.document.locations.push(Declared { name, address: Some(address) });
        }
    }

    fn groups(&mut self, table: &DeTable<'_>) {
        for (group, span, value) in entries(table) {
            if group != "external" {
                let message = format!("there is no group `{group}`");
                self.error(span, message, "unknown").help =
                    Some("the only group is `external`".to_owned());
                continue;
            }
            let DeValue::Array(members) = value.get_ref() else {
                self.wrong_form(group, value, "an array of location names").help =
                    Some("write it as in `external = [\"client\"]`".to_owned());
                continue;
            };
            let name = self.word(group, span);
            let members = members.iter().filter_map(|member| self.member(member)).collect();
            self.document.groups.push(Group { name, external: true, members });
        }
    }

    /// A member of the group `external`.
    fn member(&mut self, member: &Spanned<DeValue<'_>>) -> Option<Word> {
        if let DeValue::String(name) = member.get_ref() {
            return Some(self.word(name, member.span()));
        }
        self.wrong_form("external", member, "an array of location names").help =
            Some("write the names in quotes".to_owned());
        None
    }

    fn parameters(&mut self, table: &DeTable<'_>) {
        for (key, span, value) in entries(table) {
            let name = self.word(key, span);
            let given = self.quoted(key, value).map_or(Given::Unread, Given::Any);
            self.document.parameters.push(Parameter { name, given });
        }
    }

    /// The evml text in a TOML string, the value of `key`.
    fn quoted(&mut self, key: &str, value: &Spanned<DeValue<'_>>) -> Option<Text> {
        let DeValue::String(text) = value.get_ref() else {
            self.wrong_form(key, value, "an expression in quotes").help =
                Some(format!("write it as a string, as in `{key} = \"…\"`"));
            return None;
        };
        Some(Text::of_string(self.file, self.text, value.span(), text))
    }

    fn tls(&mut self, table: &DeTable<'_>) {
        let mut tls = Tls::default();
        for (key, span, value) in entries(table) {
            let mut paths = tls.paths().into_iter();
            let Some((_, path)) = paths.find(|(known, _)| *known == key) else {
                self.error(span, format!("`[tls]` has no `{key}`"), "unknown").help =
                    Some("it may have `authority`, `certificate` and `key`".to_owned());
                continue;
            };
            if let DeValue::String(given) = value.get_ref() {
                *path = given.to_string();
            } else {
                self.wrong_form(key, value, "a path in quotes").help =
                    Some(format!("write it as a string, as in `{key} = \"…\"`"));
            }
        }
        self.document.tls = Some(tls);
    }

    fn signers(&mut self, table: &DeTable<'_>) {
        for (name, span, value) in entries(table) {
            let name = self.word(name, span);
            // A value that is no string is reported together with invalid keys.
            let key = self.word(value.get_ref().as_str().unwrap_or(""), value.span());
            self.document.signers.push((name, key));
        }
    }

    fn verify(&mut self, table: &DeTable<'_>) {
        self.document.verify.is_there = true;
        self.document.verify.failures = self.failures(table);
        let mut numbers = Limits::KEYS.map(|_| None);
        for (key, span, value) in entries(table) {
            if key == "only" {
                self.document.only = self.functions(key, value);
            } else if key == "forget" {
                self.document.forget = self.functions(key, value);
            } else if key == "byzantine" {
                self.byzantine(key, value);
            } else if key == "delays" {
                let word = self.one_of(key, value, ["any", "timed"]);
                self.document.verify.is_timed = word == Some("timed");
            } else if let Some(((_, most), number)) =
                Limits::KEYS.iter().zip(&mut numbers).find(|((known, _), _)| *known == key)
            {
                *number = match key == "lies" && value.get_ref().as_str() == Some("any") {
                    true => Some(*most),
                    false => self.number(key, value, *most),
                };
            } else if !Failures::KEYS.contains(&key) {
                let limits = Limits::KEYS.iter().map(|(key, _)| key);
                let keys = Failures::KEYS.iter().chain(&["delays", "byzantine"]).chain(limits);
                let keys: Vec<_> = keys.map(|key| format!("`{key}`")).collect();
                self.error(span, format!("`[verify]` has no `{key}`"), "unknown").help =
                    Some(format!(
                        "it may have {}, `[verify.only]` and `[verify.forget]`",
                        keys.join(", ")
                    ));
            }
        }
        self.document.verify.limits = Limits::new(numbers);
    }

    /// One of two words, of which the first is the default.
    fn one_of(
        &mut self,
        key: &str,
        value: &Spanned<DeValue<'_>>,
        words: [&'static str; 2],
    ) -> Option<&'static str> {
        let word = words.into_iter().find(|word| value.get_ref().as_str() == Some(word));
        if word.is_none() {
            let [usual, other] = words;
            self.wrong_form(key, value, &format!("`\"{usual}\"` or `\"{other}\"`")).help =
                Some(format!("write it as in `{key} = \"{other}\"`"));
        }
        word
    }

    /// Reads which locations lie.
    fn byzantine(&mut self, key: &str, value: &Spanned<DeValue<'_>>) {
        self.document.verify.byzantine = match value.get_ref() {
            DeValue::Integer(_) => {
                let count = self.number(key, value, u64::from(u8::MAX));
                count.map(|count| Byzantine::Any(count as usize))
            }
            DeValue::String(_) => self
                .quoted(key, value)
                .map(|text| Byzantine::read(text.as_str(), |start, end| text.place(start, end))),
            _ => {
                self.wrong_form(key, value, "locations in quotes, or a number").help =
                    Some(format!("write it as in `{key} = \"{{n4}}\"` or `{key} = 1`"));
                None
            }
        };
    }

    /// An integer from 0 to `most`.
    fn number(&mut self, key: &str, value: &Spanned<DeValue<'_>>, most: u64) -> Option<u64> {
        let DeValue::Integer(written) = value.get_ref() else {
            self.wrong_form(key, value, "a number that is not negative").help =
                Some(format!("write it as in `{key} = 1`"));
            return None;
        };
        let number = u64::from_str_radix(written.as_str(), written.radix());
        if let Some(number) = number.as_ref().ok().filter(|number| **number <= most) {
            return Some(*number);
        }
        let (what, here) = match written.as_str().starts_with('-') {
            true => ("negative", "less than 0".to_owned()),
            false => ("too large", format!("more than {most}")),
        };
        self.error(value.span(), format!("`{key}` is {what}"), &here).help =
            Some(format!("write a number from 0 to {most}"));
        None
    }

    /// Reads a table within `[verify]` that maps headers to functions.
    fn functions(&mut self, key: &str, value: &Spanned<DeValue<'_>>) -> Vec<(Header, Text)> {
        let Some(table) = value.get_ref().as_table() else {
            self.wrong_form(key, value, "a table").help =
                Some(format!("write `[verify.{key}]` on a line of its own"));
            return Vec::new();
        };
        let mut functions = Vec::new();
        for (name, span, value) in entries(table) {
            let tokens = name.split_whitespace().map(str::to_owned).collect();
            let header = Header { tokens, span: self.span(span) };
            functions.extend(self.quoted(name, value).map(|function| (header, function)));
        }
        functions
    }

    fn messages(&mut self, messages: &[Spanned<DeValue<'_>>]) {
        for message in messages {
            match message.get_ref() {
                DeValue::Table(table) => self.message(message.span(), table),
                _ => {
                    self.wrong_form("messages", message, "an array of tables").help =
                        Some("write `[[messages]]` above each message".to_owned());
                }
            }
        }
    }

    fn message(&mut self, range: Range<usize>, table: &DeTable<'_>) {
        const FIELDS: [&str; 3] = ["to", "header", "value"];
        let fields = entries(table);
        for (key, span, _) in &fields {
            if !FIELDS.contains(key) && !["signed", "at"].contains(key) {
                let text = format!("a message has no `{key}`");
                self.error(span.clone(), text, "unknown").help = Some(
                    "a message has `to`, `header` and `value`, and perhaps `signed` and `at`"
                        .to_owned(),
                );
            }
        }
        let field = |name: &str| fields.iter().find(|(key, ..)| *key == name).map(|field| field.2);
        for name in FIELDS.into_iter().filter(|name| field(name).is_none()) {
            let text = format!("a message needs `{name}`");
            self.error(range.clone(), text, "incomplete").help =
                Some(format!("add `{name} = \"…\"`"));
        }
        let to = field("to").and_then(|to| self.destination(to));
        let header = field("header").and_then(|header| self.header(header));
        // Without a header, the value cannot be checked.
        let value = field("value").filter(|_| header.is_some());
        let value = value.and_then(|value| self.quoted("value", value));
        let signed = fields.iter().find(|(key, ..)| *key == "signed");
        let signed = signed.and_then(|(key, span, value)| self.signed(key, span.clone(), value));
        let at = field("at").and_then(|at| self.interval("at", at));
        let content = Content::Full { header, ty: None, value };
        self.document.messages.push(Message { span: self.span(range), to, content, signed, at });
    }

    /// The place where a message is marked as signed, if it is.
    fn signed(
        &mut self,
        key: &str,
        span: Range<usize>,
        value: &Spanned<DeValue<'_>>,
    ) -> Option<Span> {
        match value.get_ref().as_bool() {
            Some(signed) => signed.then(|| self.span(span)),
            None => {
                self.wrong_form(key, value, "`true` or `false`").help =
                    Some("write `signed = true`, or leave it out".to_owned());
                None
            }
        }
    }

    fn destination(&mut self, to: &Spanned<DeValue<'_>>) -> Option<Word> {
        if let DeValue::String(name) = to.get_ref() {
            return Some(self.word(name, to.span()));
        }
        self.wrong_form("to", to, "the name of a location").help =
            Some("write the name in quotes".to_owned());
        None
    }

    fn header(&mut self, header: &Spanned<DeValue<'_>>) -> Option<Header> {
        if let DeValue::String(text) = header.get_ref() {
            let tokens = text.split_whitespace().map(str::to_owned).collect();
            return Some(Header { tokens, span: self.span(header.span()) });
        }
        self.wrong_form("header", header, "a string of tokens separated by spaces").help =
            Some("write the tokens of the header in quotes".to_owned());
        None
    }
}
