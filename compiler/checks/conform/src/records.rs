//! Records: the objects in the lines of one file, whatever their form.
//!
//! An object is JSON, which may span lines, or is made from logfmt pairs or from the groups of a
//! regular expression. Pairs and groups that surround a JSON object become further members of it.

use std::collections::BTreeMap;

use regex::Regex;
use serde_json::{Map, Value as Json};

use crate::container::ContainerLine;
use crate::text::{self, Parts, Unread, Unreadable};

/// The greatest length of a line, and of an object over several lines.
pub const LINE_BYTES_MAX: usize = 64 << 20;

/// The settings of a mapping for parsing lines.
#[derive(Default)]
pub struct Format {
    /// Regular expressions for plain text. The first one that matches counts.
    pub patterns: Vec<Regex>,
    /// The path of the part of an object that is read; empty for the whole object.
    pub payload_path: String,
}

/// A line, or the lines of one object.
pub struct Record {
    /// The number of its first line.
    pub number: usize,
    /// Its text, without the wrapping of a container runtime.
    pub text: String,
    /// Its objects, each with the number of the line in which it begins.
    pub objects: Vec<(usize, Json)>,
    /// The text outside the objects.
    pub rest: String,
    /// Whether its only object was made from `key=value` pairs, which may just be part of plain
    /// text.
    pub is_guessed: bool,
}

/// A record whose JSON object is not closed yet.
struct PartialRecord {
    number: usize,
    text: String,
    /// The number of braces that are open.
    depth: isize,
    /// Whether all later lines are indented, so that none of them is a record of its own.
    is_indented: bool,
}

/// Joins the lines of a file to records.
#[derive(Default)]
pub struct Assembler {
    /// For each stream, the parts of a line so far, with the number of the first.
    partial: BTreeMap<String, (usize, String)>,
    open: Option<PartialRecord>,
}

impl Assembler {
    /// Takes the next line, and returns the record that ends with it.
    ///
    /// # Errors
    /// If the record cannot be read.
    pub fn line(
        &mut self,
        format: &Format,
        number: usize,
        line: &str,
    ) -> Result<Option<Record>, Unread> {
        let line = line.trim_start_matches('\u{feff}');
        let is_log_payload = format.payload_path.split('.').next() == Some("log");
        let docker = || ContainerLine::of_docker(line).filter(|_| !is_log_payload);
        let Some(wrapped) = ContainerLine::of_kubernetes(line).or_else(docker) else {
            return self.unwrapped(format, number, line, None);
        };
        let (first, mut text) =
            self.partial.remove(&wrapped.stream).unwrap_or((number, String::new()));
        text.push_str(&wrapped.text);
        check_length(first, &text)?;
        if wrapped.is_partial {
            self.partial.insert(wrapped.stream, (first, text));
            return Ok(None);
        }
        self.unwrapped(format, first, &text, Some(wrapped.time))
    }

    /// Ends the file.
    ///
    /// # Errors
    /// If it ends within a record.
    pub fn finish(&mut self) -> Result<(), Unread> {
        match (self.open.take(), self.partial.pop_first()) {
            (Some(open), _) => Err(open.cut()),
            (None, Some((_, (number, _)))) => Err(Unreadable::Cut.at(number)),
            (None, None) => Ok(()),
        }
    }

    fn unwrapped(
        &mut self,
        format: &Format,
        number: usize,
        line: &str,
        time: Option<String>,
    ) -> Result<Option<Record>, Unread> {
        let plain = text::plain(line);
        if let Some(mut open) = self.open.take() {
            let is_indented = line.starts_with([' ', '\t']);
            let expects_object = open.text.ends_with(['[', ':']) || open.text.ends_with("},");
            open.is_indented &= is_indented || !plain.contains('"');
            let braces = text::braces(&plain);
            let is_new = !is_indented && plain.starts_with('{') && !expects_object;
            let Some(braces) = braces.filter(|_| !is_new) else { return Err(open.cut()) };
            open.text.extend(["\n", &plain]);
            open.depth += braces;
            check_length(open.number, &open.text)?;
            if open.depth > 0 {
                self.open = Some(open);
                return Ok(None);
            }
            let parts = text::parts(&open.text).map_err(|error| error.at(open.number))?;
            return Ok(Some(record(open.number, open.text, parts, None, time)));
        }
        // The brackets of an array of objects may have lines of their own.
        if line.chars().all(|c| c.is_whitespace() || "\0[],".contains(c)) {
            return Ok(None);
        }
        let groups = format.patterns.iter().find_map(|pattern| groups(pattern, &plain));
        let parts = match text::parts(&plain) {
            Ok(parts) => parts,
            Err(_) if groups.is_some() => Parts { objects: Vec::new(), rest: String::new() },
            Err(Unreadable::Cut)
                if let Some(depth @ 1..) = text::braces(text::from_object(&plain)) =>
            {
                self.open = Some(PartialRecord {
                    number,
                    text: plain.into_owned(),
                    depth,
                    is_indented: true,
                });
                return Ok(None);
            }
            Err(error) => return Err(error.at(number)),
        };
        Ok(Some(record(number, line.to_owned(), parts, groups, time)))
    }
}

impl PartialRecord {
    /// The error for an unfinished record. Callers may ignore `Unreadable::Cut`, so that is the
    /// reason only if the unfinished record cannot have swallowed another one.
    fn cut(self) -> Unread {
        let cut = Unreadable::Cut;
        if self.is_indented { cut } else { cut.to_string().into() }.at(self.number)
    }
}

fn check_length(number: usize, text: &str) -> Result<(), Unread> {
    let reason = || {
        format!("the object that begins in this line has more than {} MiB", LINE_BYTES_MAX >> 20)
    };
    if text.len() > LINE_BYTES_MAX { Err(Unreadable::from(reason()).at(number)) } else { Ok(()) }
}

/// The named groups of a regular expression, if it matches.
fn groups(pattern: &Regex, text: &str) -> Option<Map<String, Json>> {
    let found = pattern.captures(text)?;
    let group = |name: &str| Some((name.to_owned(), found.name(name)?.as_str().into()));
    Some(pattern.capture_names().flatten().filter_map(group).collect())
}

/// Builds a record. The pairs and groups around its objects become members of each object.
fn record(
    number: usize,
    text: String,
    Parts { mut objects, rest }: Parts,
    groups: Option<Map<String, Json>>,
    time: Option<String>,
) -> Record {
    let is_guessed = objects.is_empty() && groups.is_none();
    let has_groups = groups.is_some();
    let mut around = text::pairs(&rest);
    // A pair may have the object as its value.
    if let [(_, only)] = &objects[..] {
        around.values_mut().filter(|value| *value == "{}").for_each(|value| *value = only.clone());
    }
    around.extend(groups.into_iter().flatten());
    if objects.is_empty() && (has_groups || !around.is_empty()) {
        objects.push((0, Json::Object(Map::new())));
    }
    if let Some(time) = time {
        around.entry("time").or_insert(time.into());
    }
    for (line, object) in &mut objects {
        *line += number;
        let members = object.as_object_mut().expect("it began with a brace");
        for (name, value) in &around {
            members.entry(name).or_insert_with(|| value.clone());
        }
    }
    // A regular expression accounts for the whole line, so no rest has to be checked.
    let rest = if has_groups { String::new() } else { rest };
    Record { number, text, objects, rest, is_guessed }
}
