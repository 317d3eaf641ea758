//! The draft of a mapping, for `--propose`: the kinds of lines in a log with their members, and the
//! statements that the specification allows.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::counted;
use evc_deployment::columns::printable;
use evc_deployment::contrast::shortened;
use evc_ir::{Direction, Ty};
use serde_json::Value as Json;

use crate::json::scalar;
use crate::mapping::Mapping;
use crate::model::{Declaration, Model};
use crate::payloads::Finder;
use crate::records::{Assembler, Record};
use crate::text::{Unread, Unreadable};
use crate::timestamp::Time;

/// The greatest numbers of lines of a file that are looked at, and of kinds that are listed.
const LINES_MAX: usize = 50_000;
const KINDS_MAX: usize = 100;

/// The greatest depth of a member, and the greatest width of its example.
const DEPTH_MAX: usize = 4;
const EXAMPLE_COLUMNS_MAX: usize = 30;

/// The greatest width of the example of a line that is left out.
const LINE_COLUMNS_MAX: usize = 100;

/// The usual names of members, the likeliest first.
const NAMES: [&str; 10] =
    ["event", "name", "msg", "message", "body", "type", "kind", "op", "action", "desc"];
const NODES: [&str; 7] = ["node", "host", "nid", "self", "server", "pod", "id"];
const TIMES: [&str; 8] =
    ["time", "ts", "timestamp", "@timestamp", "timeUnixNano", "clock", "vc", "t"];

/// The members of a line by their paths.
type Members = BTreeMap<String, Json>;

/// A sample of a log: the members of its first lines.
pub struct LogSample<'m> {
    model: &'m Model,
    /// The mapping, which is used only to find the payloads.
    mapping: &'m Mapping,
    assembler: Assembler,
    lines: Vec<SampledLine>,
    /// The name of the current file.
    file: String,
    /// The number of lines beyond the limit of their files.
    later_lines: u64,
}

/// A line of a sample.
struct SampledLine {
    /// It has no members if it cannot be read.
    members: Members,
    /// Its file and its number.
    place: String,
    /// Its text, which the events of one line share, or why it is incomplete.
    text: Rc<str>,
}

impl<'m> LogSample<'m> {
    /// An empty sample. Only the keys `event` and `pattern` of the mapping are used.
    pub fn new(model: &'m Model, mapping: &'m Mapping) -> Self {
        Self {
            model,
            mapping,
            assembler: Assembler::default(),
            lines: Vec::new(),
            file: String::new(),
            later_lines: 0,
        }
    }

    /// Begins a file with this name.
    pub fn begin(&mut self, file: String) {
        self.assembler = Assembler::default();
        self.file = file;
    }

    /// Takes the next line of the file.
    ///
    /// # Errors
    /// If the line is malformed.
    pub fn line(&mut self, number: usize, text: &str) -> Result<(), Unread> {
        if number > LINES_MAX {
            self.later_lines += 1;
            return Ok(());
        }
        for record in self.assembler.line(&self.mapping.format, number, text) {
            match record.and_then(|record| self.record(record)) {
                Err(error) if error.reason == Unreadable::Cut => self.add_unread(&error),
                result => result?,
            }
        }
        Ok(())
    }

    /// Ends the file. Its last lines may be incomplete, so they count as left out if malformed.
    pub fn end(&mut self) {
        for record in self.assembler.end(&self.mapping.format) {
            if let Err(error) = record.and_then(|record| self.record(record)) {
                self.add_unread(&error);
            }
        }
    }

    fn record(&mut self, mut record: Record) -> Result<(), Unread> {
        // No name is known yet, so the groups of a regular expression count as one.
        if record.parts.is_described {
            record.parts.flaw = None;
        }
        let mut finder = Finder::new(self.model, self.mapping);
        let payloads = finder.payloads(record.number, record.parts)?;
        let text = &Rc::<str>::from(record.text.trim());
        if payloads.is_empty() && !text.is_empty() {
            self.add(record.number, text, Members::new());
        }
        for payload in payloads {
            let mut members = Members::new();
            if let Some(part) = payload.part {
                flatten(part.outline(), "", 0, &mut members);
            }
            self.add(payload.number, text, members);
        }
        Ok(())
    }

    fn add_unread(&mut self, error: &Unread) {
        self.add(error.number, &error.reason.to_string().into(), Members::new());
    }

    fn add(&mut self, number: usize, text: &Rc<str>, members: Members) {
        let place = format!("{}:{number}", self.file);
        self.lines.push(SampledLine { members, place, text: Rc::clone(text) });
    }

    /// The members of each line that has some.
    fn members(&self) -> impl Iterator<Item = &Members> {
        self.lines.iter().map(|line| &line.members).filter(|members| !members.is_empty())
    }

    /// The comments on the lines that the draft leaves out, if the member `name` names the lines.
    fn left_out(&self, name: &str) -> String {
        let mut text = String::new();
        let is_unread = |line: &&SampledLine| !line.members.get(name).is_some_and(Json::is_string);
        let mut unread = self.lines.iter().filter(is_unread);
        if let Some(first) = unread.next() {
            let count = counted(1 + unread.count() as u64, "line");
            text += &format!("# left out: {count} not read, because evc finds no `{name}` there; ");
            text += "a `pattern` can describe other lines\n";
            let quoted = shortened(&printable(&first.text), LINE_COLUMNS_MAX);
            text += &format!("#   {}: {quoted}\n", printable(&first.place));
        }
        if self.later_lines > 0 {
            let count = counted(self.later_lines, "line");
            text += &format!("# left out: {count} after the first {LINES_MAX} of a file\n");
        }
        text
    }

    /// The text of a mapping to fill in; `None` if no line has a member that could name it.
    pub fn mapping(&self) -> Option<String> {
        let node = self.node();
        let name = self.name(node.as_ref().map(|(path, _)| *path))?;
        let time =
            self.first(&TIMES, |values| values.iter().all(|value| Time::of(value, None).is_ok()));
        let quoted = |text: &str| Json::from(text).to_string();
        let format = &self.mapping.format;
        let mut text =
            "# A first mapping. Remove the `#` before each entry that you complete.\n".to_owned();
        text += &self.left_out(name);
        if !format.patterns.is_empty() {
            let patterns: Vec<_> =
                format.patterns.iter().map(|it| quoted(it.regex.as_str())).collect();
            text += &format!("pattern = [{}]\n", patterns.join(", "));
        }
        text.extend(
            (!format.payload_path.is_empty())
                .then(|| format!("event = {}\n", quoted(&format.payload_path))),
        );
        text += &format!("name = \"${name}\"\n");
        text += &match &node {
            Some((path, prefix)) => format!("node = \"{prefix}${path}\"\n"),
            None => "# No member names a node: name each file after its node, or set `node`.\n"
                .to_owned(),
        };
        text.extend(time.map(|path| format!("time = \"${path}\"\n")));

        let all: Members =
            self.members().flatten().map(|(path, _)| (path.clone(), Json::Null)).collect();
        text += "\n[state]\n";
        for (state, ty) in &self.model.variables {
            text += &format!("# {} = \"{}\"\n", quoted(state), template(ty, state, &all));
        }
        text += "\n# The statements of the specification:\n";
        for message in &self.model.messages {
            let template = template(&message.ty, &message.name, &Members::new());
            let verbs = verbs(message).join(" or ");
            text += &format!(
                "#   {verbs} {} {template}   where the body is {}\n",
                message.name, message.ty
            );
        }
        text += "[lines]\n";
        let used = [Some(name), node.map(|(path, _)| path), time];
        let kinds = self.kinds(name);
        for (kind, count, members) in kinds.iter().take(KINDS_MAX) {
            let example = |(path, value): (&String, &Json)| {
                format!(
                    "${path} = {}",
                    shortened(&printable(&value.to_string()), EXAMPLE_COLUMNS_MAX)
                )
            };
            let others = members.iter().filter(|(path, _)| !used.contains(&Some(path.as_str())));
            let examples: Vec<_> = others.map(example).collect();
            let with = if examples.is_empty() { "" } else { " with " };
            text += &format!("\n# {}{with}{}\n", counted(*count, "line"), examples.join(", "));
            text += &format!(
                "# {} = \"{}\"\n",
                quoted(&printable(kind)),
                self.statement(kind, members)
            );
        }
        let more = kinds.len().saturating_sub(KINDS_MAX);
        text.extend(
            (more > 0)
                .then(|| format!("\n# and {more} more: a `pattern` can split names from values\n")),
        );
        Some(text)
    }

    /// The values of each member that at least half the lines have.
    fn common(&self) -> BTreeMap<&str, Vec<&Json>> {
        let mut values: BTreeMap<&str, Vec<&Json>> = BTreeMap::new();
        for (path, value) in self.members().flatten() {
            values.entry(path).or_default().push(value);
        }
        let lines = self.members().count();
        values.retain(|_, values| 2 * values.len() >= lines);
        values
    }

    /// The path of a common member that has one of `names`, and whose values satisfy `is_valid`.
    /// Earlier names have priority.
    fn first(&self, names: &[&str], is_valid: impl Fn(&[&Json]) -> bool) -> Option<&str> {
        let common = self.common();
        let named = |name: &&str| {
            common.iter().find(|(path, values)| last(path) == *name && is_valid(values))
        };
        names.iter().find_map(named).map(|(path, _)| *path)
    }

    /// The member whose values are the names of nodes after a prefix, and that prefix.
    fn node(&self) -> Option<(&str, &str)> {
        let prefix = |values: &[&Json]| {
            let first = scalar(values.first()?)?;
            let mut prefixes =
                self.model.nodes().filter_map(|node| node.name().strip_suffix(&first));
            let names = |prefix: &str, value| {
                scalar(value).is_some_and(|it| self.model.node(&format!("{prefix}{it}")).is_ok())
            };
            prefixes.find(|prefix| values.iter().all(|value| names(prefix, value)))
        };
        let common = self.common();
        let usual = self.first(&NODES, |values| prefix(values).is_some());
        let other =
            || common.iter().find(|(_, values)| prefix(values) == Some("")).map(|(path, _)| *path);
        let path = usual.or_else(other)?;
        Some((path, prefix(common.get(path)?)?))
    }

    /// The member that names a line: one with a usual name, or else the string member with the
    /// fewest distinct values. A constant member is the last choice.
    fn name(&self, node: Option<&str>) -> Option<&str> {
        let are_texts = |values: &[&Json]| values.iter().all(|value| value.is_string());
        let counted = self.common().into_iter().filter(|(path, values)| {
            are_texts(values) && Some(*path) != node && last(path) != "level"
        });
        let counted = counted.map(|(path, values)| {
            (values.iter().map(|value| value.as_str()).collect::<BTreeSet<_>>().len(), path)
        });
        let fewest = counted.min_by_key(|(count, _)| (*count == 1, *count));
        self.first(&NAMES, are_texts).or(fewest.map(|(_, path)| path))
    }

    /// The names of lines in their order, each with its number of lines and all their members.
    fn kinds(&self, name: &str) -> Vec<(&str, u64, Members)> {
        let mut kinds: Vec<(&str, u64, Members)> = Vec::new();
        let mut places = BTreeMap::new();
        for line in self.members() {
            let Some(kind) = line.get(name).and_then(Json::as_str) else { continue };
            let place = *places.entry(kind).or_insert(kinds.len());
            kinds.extend((place == kinds.len()).then(|| (kind, 0, Members::new())));
            let (_, count, members) = kinds.get_mut(place).expect("each kind has its place");
            *count += 1;
            for (path, value) in line {
                members.entry(path.clone()).or_insert_with(|| value.clone());
            }
        }
        kinds
    }

    /// A guess for the statement of a line: it is about the longest message name that occurs in the
    /// line's name. Empty if no message name occurs there.
    fn statement(&self, kind: &str, members: &Members) -> String {
        let kind = normalised(kind);
        let named =
            self.model.messages.iter().filter(|message| kind.contains(&normalised(&message.name)));
        let Some(message) = named.max_by_key(|message| message.name.len()) else {
            return String::new();
        };
        let verbs = verbs(message);
        let is_send = kind.contains("send") || kind.contains("sent");
        let verb = verbs.iter().find(|verb| is_send && **verb == "sends").or(verbs.first());
        let verb = verb.expect("each direction has a verb");
        format!("{verb} {} {}", message.name, template(&message.ty, &message.name, members))
    }
}

fn verbs(message: &Declaration) -> &'static [&'static str] {
    match message.direction {
        Direction::Input => &["receives"],
        Direction::Internal => &["receives", "sends"],
        Direction::Output => &["sends"],
        Direction::Action => &["does"],
    }
}

/// The last name of a path.
fn last(path: &str) -> &str {
    path.rsplit('.').next().expect("a text has a last part")
}

/// Normalises a name, so that `last_index` and `lastIndex` are equal.
fn normalised(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

/// A template for a value of type `ty`. Each part gets a placeholder if a member has the same name,
/// and `_` otherwise.
fn template(ty: &Ty, name: &str, members: &Members) -> String {
    let placeholder = |name: &str| {
        let path = members.keys().find(|path| normalised(last(path)) == normalised(name));
        path.map_or("_".to_owned(), |path| format!("${path}"))
    };
    match ty {
        Ty::Unit => "()".to_owned(),
        Ty::Tuple(types) => format!("({})", vec!["_"; types.len()].join(", ")),
        Ty::Record(fields, _) => {
            let fields = fields.iter().map(|field| format!("{field} := {}", placeholder(field)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join("; "))
        }
        _ => placeholder(name),
    }
}

/// Adds the members of a value that a placeholder can name. A vector clock stays whole.
fn flatten(json: &Json, path: &str, depth: usize, members: &mut Members) {
    match json {
        Json::Object(inner) if depth < DEPTH_MAX && !TIMES.contains(&last(path)) => {
            let is_sign = |c: char| c.is_ascii_alphanumeric() || "_.@#:/-".contains(c);
            let is_plain = |name: &str| name.strip_prefix('$').unwrap_or(name).chars().all(is_sign);
            for (name, value) in inner.iter().filter(|(name, _)| is_plain(name)) {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                flatten(value, &path, depth + 1, members);
            }
        }
        _ => drop(members.insert(path.to_owned(), json.clone())),
    }
}
