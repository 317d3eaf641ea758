//! Parses what a configuration says of the environment: failures, clients and times of arrival.

use std::ops::{Range, RangeInclusive};
use std::str::FromStr;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::{Tables, entries};
use crate::document::Client;
use crate::failures::{Cuts, Failures, Order, Recoveries, Selection};

/// The greatest number of requests of a client, if the client has a limit: each state counts the
/// requests.
const TIMES_MAX: u64 = 1_000;

type Value<'t> = Spanned<DeValue<'t>>;

impl Tables<'_> {
    /// Reads the table `[environment]`.
    pub(super) fn environment(&mut self, table: &DeTable<'_>) {
        self.document.environment = self.failures(table);
        for (key, span, _) in entries(table) {
            if !Failures::KEYS.contains(&key) {
                self.error(span, format!("`[environment]` has no `{key}`"), "unknown").help =
                    Some(evc_base::alternatives(key, "key", "keys", &Failures::KEYS));
            }
        }
    }

    /// Reads the keys of a table that say which failures may happen.
    pub(super) fn failures(&mut self, table: &DeTable<'_>) -> Failures {
        let mut failures = Failures::default();
        for (key, _, value) in entries(table) {
            match key {
                "links" => {
                    let word = self.one_of(key, value, ["unordered", "fifo"]);
                    let order = |word| if word == "fifo" { Order::Fifo } else { Order::Unordered };
                    failures.links = word.map(order);
                }
                "dup" if value.get_ref().as_str() == Some("any") => failures.dup = Some(u32::MAX),
                "dup" => failures.dup = self.count(key, value),
                "drop" => failures.drop = self.count(key, value),
                "stops" => failures.stops = self.selection(key, value),
                "crashes" => failures.crashes = self.selection(key, value),
                "recovery" => {
                    let recovery = self.parsed::<Recoveries>(key, value, "\"kept\"");
                    let nodes = recovery.iter().flat_map(|recovery| &recovery.nodes);
                    self.mention(nodes.map(|(name, _)| name), value);
                    failures.recovery = recovery;
                }
                "cuts" => {
                    let cuts = self.parsed::<Cuts>(key, value, "[\"a:b\"]");
                    self.mention(cuts.iter().flat_map(|cuts| cuts.0.iter().flatten()), value);
                    failures.cuts = cuts;
                }
                _ => {}
            }
        }
        failures
    }

    fn count(&mut self, key: &str, value: &Value<'_>) -> Option<u32> {
        self.number(key, value, u32::MAX.into()).map(|count| count as u32)
    }

    fn selection(&mut self, key: &str, value: &Value<'_>) -> Option<Selection> {
        if value.get_ref().is_integer() {
            return Some(Selection { count: self.count(key, value)?, nodes: None });
        }
        let selection = self.parsed::<Selection>(key, value, "[\"w1\", \"w2\"]")?;
        self.mention(selection.nodes.iter().flatten(), value);
        Some(selection)
    }

    /// Parses a value in the syntax of the command line. An array stands for its strings joined by
    /// commas, and a table for its `key=string` entries joined by commas.
    fn parsed<T: FromStr<Err = String>>(
        &mut self,
        key: &str,
        value: &Value<'_>,
        example: &str,
    ) -> Option<T> {
        let string = |value: &Value<'_>| value.get_ref().as_str().map(str::to_owned);
        let items: Option<Vec<String>> = match value.get_ref() {
            DeValue::Array(items) if items.is_empty() => return None,
            DeValue::Array(items) => items.iter().map(string).collect(),
            DeValue::Table(table) => {
                let entries = entries(table).into_iter();
                entries.map(|(key, _, entry)| Some(format!("{key}={}", string(entry)?))).collect()
            }
            _ => string(value).map(|item| vec![item]),
        };
        let found = match items.map(|items| items.join(",").parse()) {
            Some(Ok(parsed)) => return Some(parsed),
            Some(Err(why)) => self.error(value.span(), format!("`{key}` has the wrong form"), &why),
            None => self.wrong_form(key, value, "text in quotes"),
        };
        found.help = Some(format!("write it as in `{key} = {example}`"));
        None
    }

    /// Records names that must be those of nodes, each with its place in a value.
    fn mention<'n>(&mut self, names: impl Iterator<Item = &'n String>, value: &Value<'_>) {
        let whole = value.span();
        let written = self.text.get(whole.clone()).unwrap_or("");
        let is_letter = |character: char| character.is_alphanumeric() || "_-".contains(character);
        for name in names {
            let mut starts = written.match_indices(name.as_str()).map(|(start, _)| start);
            let start = starts.find(|start| {
                !written[..*start].ends_with(is_letter)
                    && !written[start + name.len()..].starts_with(is_letter)
            });
            let range = start.map(|start| whole.start + start..whole.start + start + name.len());
            let word = self.word(name, range.unwrap_or(whole.clone()));
            self.document.failing.push(word);
        }
    }

    /// Reads `[[clients]]`.
    pub(super) fn clients(&mut self, clients: &[Value<'_>]) {
        for client in clients {
            match client.get_ref() {
                DeValue::Table(table) => self.client(client.span(), table),
                _ => {
                    self.wrong_form("clients", client, "an array of tables").help =
                        Some("write `[[clients]]` above each client".to_owned());
                }
            }
        }
    }

    fn client(&mut self, range: Range<usize>, table: &DeTable<'_>) {
        const KEYS: [&str; 6] = ["to", "header", "values", "times", "at", "signed"];
        const NEEDED: [(&str, &str); 3] =
            [("to", "\"…\""), ("header", "\"…\""), ("values", "[\"…\", \"…\"]")];
        let mut client = Client {
            span: self.span(range.clone()),
            to: Vec::new(),
            header: None,
            values: Vec::new(),
            times: None,
            at: None,
            signed: None,
        };
        let mut has_unknown_key = false;
        for (key, span, value) in entries(table) {
            match key {
                "to" => {
                    let nodes = self.several(key, value);
                    client.to = nodes.iter().filter_map(|to| self.destination(to)).collect();
                }
                "header" => client.header = self.header(value),
                "values" => {
                    let values = self.several(key, value);
                    client.values =
                        values.iter().filter_map(|element| self.quoted(key, element)).collect();
                }
                "times" if value.get_ref().as_str() == Some("any") => {}
                "times" => {
                    client.times = self.number(key, value, TIMES_MAX).map(|times| times as u32)
                }
                "at" => client.at = self.interval(key, value),
                "signed" => client.signed = self.signed(key, span, value),
                _ => {
                    has_unknown_key = true;
                    self.error(span, format!("a client has no `{key}`"), "unknown").help =
                        Some(evc_base::alternatives(key, "key", "keys", &KEYS));
                }
            }
        }
        // An unknown key may be a misspelling of one that seems to be missing.
        for (key, example) in NEEDED.into_iter().filter(|_| !has_unknown_key) {
            if !table.contains_key(key) {
                self.error(range.clone(), format!("a client needs `{key}`"), "incomplete").help =
                    Some(format!("add `{key} = {example}`"));
            }
        }
        self.document.clients.push(client);
    }

    /// The elements of an array, or the value itself if it is not an array. Reports an empty array.
    fn several<'v, 't>(&mut self, key: &str, value: &'v Value<'t>) -> &'v [Value<'t>] {
        let DeValue::Array(items) = value.get_ref() else { return std::slice::from_ref(value) };
        if items.is_empty() {
            self.error(value.span(), format!("`{key}` is empty"), "no request is possible").help =
                Some("add at least one, or remove the client".to_owned());
        }
        items
    }

    /// A time in milliseconds, or a range of times.
    pub(super) fn interval(&mut self, key: &str, value: &Value<'_>) -> Option<RangeInclusive<u64>> {
        if value.get_ref().is_integer() {
            return self.number(key, value, u32::MAX.into()).map(|ms| ms..=ms);
        }
        let ms = |text: &str| text.trim().parse::<u32>().ok().map(u64::from);
        let ends = value.get_ref().as_str().and_then(|text| text.split_once(".."));
        let range = ends.and_then(|(first, last)| Some(ms(first)?..=ms(last)?));
        let range = range.filter(|range| !range.is_empty());
        if range.is_none() {
            self.wrong_form(key, value, "milliseconds, or a range with the earlier time first")
                .help = Some(format!("write it as in `{key} = 300` or `{key} = \"100..500\"`"));
        }
        range
    }
}
