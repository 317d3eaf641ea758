//! The draft of a mapping, for `--propose`: the kinds of lines in a log with their members, and the
//! statements that the specification allows.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::counted;
use evc_deployment::columns::{printable, shortened};
use evc_ir::{Direction, Ty};
use serde_json::Value as Json;

use crate::json::scalar;
use crate::mapping::Mapping;
use crate::model::{Declaration, Model};
use crate::payloads::Finder;
use crate::records::Assembler;
use crate::text::Unread;
use crate::timestamp::Time;

/// The greatest numbers of lines of a file that are looked at, and of kinds that are listed.
const LINES_MAX: usize = 50_000;
const KINDS_MAX: usize = 100;

/// The greatest depth of a member, and the greatest width of its example.
const DEPTH_MAX: usize = 4;
const EXAMPLE_COLUMNS_MAX: usize = 30;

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
    lines: Vec<Members>,
}

impl<'m> LogSample<'m> {
    /// An empty sample. Only the keys `event` and `pattern` of the mapping are used.
    pub fn new(model: &'m Model, mapping: &'m Mapping) -> Self {
        Self { model, mapping, assembler: Assembler::default(), lines: Vec::new() }
    }

    /// Takes the next line. A file begins with the number 1.
    ///
    /// # Errors
    /// If the line cannot be read.
    pub fn line(&mut self, number: usize, text: &str) -> Result<(), Unread> {
        if number == 1 {
            self.assembler = Assembler::default();
        }
        if number > LINES_MAX {
            return Ok(());
        }
        for record in self.assembler.line(&self.mapping.format, number, text) {
            let mut record = record?;
            // No name is known yet, so the groups of a regular expression count as one.
            if record.parts.is_described {
                record.parts.flaw = None;
            }
            let mut finder = Finder::new(self.model, self.mapping);
            let payloads = finder.payloads(record.number, record.parts)?;
            for part in payloads.into_iter().filter_map(|payload| payload.part) {
                let mut members = Members::new();
                flatten(part.outline(), "", 0, &mut members);
                self.lines.push(members);
            }
        }
        Ok(())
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
            self.lines.iter().flatten().map(|(path, _)| (path.clone(), Json::Null)).collect();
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
        for (path, value) in self.lines.iter().flatten() {
            values.entry(path).or_default().push(value);
        }
        values.retain(|_, values| 2 * values.len() >= self.lines.len());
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
        for line in &self.lines {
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
