//! Parses the parts of a configuration that describe the environment: failures, clients and arrival
//! times.

use std::ops::RangeInclusive;
use std::str::FromStr;

use evc_base::Span;

use super::{Tables, read_body, read_header, read_location_name, read_signed_flag};
use crate::document::Client;
use crate::failures::{Cuts, Failures, Order, Recoveries, Selection};
use crate::fields::{Field, Read, Table, missing_key_error, structure_error};
use crate::text::Word;

/// The maximum for a client's limit on requests. It is bounded because each state counts the
/// requests.
const TIMES_MAX: u64 = 1_000;

impl Tables {
    /// Reads the table `[environment]`.
    pub(super) fn read_environment(&mut self, table: &Table<'_>) {
        self.document.environment = self.read_failures(table);
        self.found.check_keys(table, "`[environment]`", &Failures::KEYS);
    }

    /// Reads the keys of `table` that specify which failures may happen.
    pub(super) fn read_failures(&mut self, table: &Table<'_>) -> Failures {
        let mut failures = Failures::default();
        for field in &table.fields {
            let read = self.read_failure_setting(*field, &mut failures);
            self.found.ok_or_report(read);
        }
        failures
    }

    /// Stores `field` in `failures` if its key is a failure setting, and ignores other keys.
    fn read_failure_setting(&mut self, field: Field<'_>, failures: &mut Failures) -> Read {
        match field.key {
            "links" => {
                let is_fifo = field.read_one_of(["unordered", "fifo"])? == "fifo";
                failures.links = Some(if is_fifo { Order::Fifo } else { Order::Unordered });
            }
            "dup" if field.as_str() == Some("any") => failures.dup = Some(u32::MAX),
            "dup" => failures.dup = Some(read_count(field)?),
            "drop" => failures.drop = Some(read_count(field)?),
            "drift" => failures.drift = Some(field.read_number(Failures::DRIFT_MAX.into())? as u32),
            "stops" => failures.stops = self.read_selection(field)?,
            "crashes" => failures.crashes = self.read_selection(field)?,
            "recovery" => {
                let recovery = parse_option_syntax::<Recoveries>(field, "\"kept\"")?;
                let nodes = recovery.iter().flat_map(|recovery| &recovery.nodes);
                self.record_node_names(nodes.map(|(name, _)| name), field);
                failures.recovery = recovery;
            }
            "cuts" => {
                let cuts = parse_option_syntax::<Cuts>(field, "[\"a:b\"]")?;
                self.record_node_names(cuts.iter().flat_map(|cuts| cuts.0.iter().flatten()), field);
                failures.cuts = cuts;
            }
            _ => {}
        }
        Ok(())
    }

    /// Reads the value of `stops` or `crashes`: a number of failures, the nodes that may fail, or
    /// both.
    fn read_selection(&mut self, field: Field<'_>) -> Read<Option<Selection>> {
        if field.is_integer() {
            return Ok(Some(Selection { count: read_count(field)?, nodes: None }));
        }
        let selection = parse_option_syntax::<Selection>(field, "[\"w1\", \"w2\"]")?;
        self.record_node_names(selection.iter().flat_map(|it| it.nodes.iter().flatten()), field);
        Ok(selection)
    }

    /// Records `names`, with their spans in the value of `field`, so that they can later be checked
    /// to be nodes.
    fn record_node_names<'n>(&mut self, names: impl Iterator<Item = &'n String>, field: Field<'_>) {
        let whole = field.span;
        let written = field.source_text();
        let is_letter = |character: char| character.is_alphanumeric() || "_-".contains(character);
        for name in names {
            let mut starts = written.match_indices(name.as_str()).map(|(start, _)| start);
            let start = starts.find(|start| {
                !written[..*start].ends_with(is_letter)
                    && !written[start + name.len()..].starts_with(is_letter)
            });
            let start = start.map(|start| whole.start + start as u32);
            let span = start.map(|start| Span::new(whole.file, start, start + name.len() as u32));
            let word = Word { text: name.as_str().into(), span: span.unwrap_or(whole) };
            self.document.failing.push(word);
        }
    }

    /// Reads an entry of `[[clients]]`.
    pub(super) fn read_client(&mut self, field: Field<'_>) -> Read {
        const KEYS: [&str; 6] = ["to", "header", "values", "times", "at", "signed"];
        const NEEDED: [(&str, &str); 3] =
            [("to", "\"…\""), ("header", "\"…\""), ("values", "[\"…\", \"…\"]")];
        let table = &field.as_table().ok_or_else(|| field.expected_tables_error())?;
        if self.found.check_keys(table, "a client", &KEYS) {
            for (key, example) in NEEDED.into_iter().filter(|(key, _)| table.get(key).is_none()) {
                self.found.add(missing_key_error(table.span, "a client", key, example));
            }
        }
        let times = |field: Field<'_>| match field.as_str() {
            Some("any") => Ok(None),
            _ => field.read_number(TIMES_MAX).map(|times| Some(times as u32)),
        };
        let client = Client {
            span: table.span,
            to: self.read_one_or_more(table, "to", read_location_name),
            header: self.found.read_optional(table, "header", read_header),
            values: self.read_one_or_more(table, "values", read_body),
            times: self.found.read_optional(table, "times", times).flatten(),
            at: self.found.read_optional(table, "at", read_time_range),
            signed: self.found.read_optional(table, "signed", read_signed_flag).flatten(),
        };
        self.document.clients.push(client);
        Ok(())
    }

    /// Reads the field `key` of `client` as an array or a single value, using `read` for each
    /// element. Reports an empty array.
    fn read_one_or_more<T>(
        &mut self,
        client: &Table<'_>,
        key: &str,
        read: fn(Field<'_>) -> Read<T>,
    ) -> Vec<T> {
        let Some(field) = client.get(key) else { return Vec::new() };
        let elements = field.one_or_more();
        if elements.is_empty() {
            let empty = structure_error(field.span, format!("`{key}` is empty"));
            let help = "add at least one, or remove the client";
            self.found.add(empty.here("no request is possible").help(help));
        }
        elements.into_iter().filter_map(|element| self.found.ok_or_report(read(element))).collect()
    }
}

fn read_count(field: Field<'_>) -> Read<u32> {
    field.read_number(u32::MAX.into()).map(|count| count as u32)
}

/// Parses a value in the syntax of the command line. An array stands for its strings joined by
/// commas, and a table for its `key=string` entries joined by commas. An empty array is no value.
fn parse_option_syntax<T: FromStr<Err = String>>(
    field: Field<'_>,
    example: &str,
) -> Read<Option<T>> {
    let items: Option<Vec<String>> = match (field.as_table(), &field.one_or_more()[..]) {
        (Some(table), _) => {
            let entry = |entry: &Field<'_>| Some(format!("{}={}", entry.key, entry.as_str()?));
            table.fields.iter().map(entry).collect()
        }
        (None, []) => return Ok(None),
        (None, items) => items.iter().map(|item| item.as_str().map(str::to_owned)).collect(),
    };
    let help = format!("write it as in `{} = {example}`", field.key);
    let items = items.ok_or_else(|| field.wrong_type_error("text in quotes", &help))?;
    items.join(",").parse().map(Some).map_err(|why: String| field.invalid_value_error(&why, help))
}

/// Reads a time in milliseconds, such as `300`, or a range of times, such as `"100..500"`.
pub(super) fn read_time_range(field: Field<'_>) -> Read<RangeInclusive<u64>> {
    if field.is_integer() {
        return field.read_number(u32::MAX.into()).map(|ms| ms..=ms);
    }
    let ms = |text: &str| text.trim().parse::<u32>().ok().map(u64::from);
    let ends = field.as_str().and_then(|text| text.split_once(".."));
    let range = ends.and_then(|(first, last)| Some(ms(first)?..=ms(last)?));
    range.filter(|range| !range.is_empty()).ok_or_else(|| {
        let key = field.key;
        let help = format!("write it as in `{key} = 300` or `{key} = \"100..500\"`");
        field.wrong_type_error("milliseconds, or a range with the earlier time first", help)
    })
}
