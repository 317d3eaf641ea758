//! Drafts a mapping for `--propose`. The draft lists the kinds of lines in a log with their fields,
//! and the statements that the specification allows.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::count_with_noun;
use evc_deployment::columns::printable;
use evc_deployment::contrast::shortened;
use evc_ir::{Direction, Ty};
use serde_json::Value as Json;

use crate::json::scalar_text;
use crate::mapping::Mapping;
use crate::model::{Declaration, Model};
use crate::payloads::Finder;
use crate::records::{Assembler, Record};
use crate::text::{Unread, Unreadable};
use crate::timestamp::Time;

/// The maximum number of lines that are sampled from a file. `KINDS_MAX` limits the kinds of lines
/// that are listed.
const LINES_MAX: usize = 50_000;
const KINDS_MAX: usize = 100;

/// The maximum nesting depth of a listed field. `EXAMPLE_COLUMNS_MAX` limits the width of its
/// example value.
const DEPTH_MAX: usize = 4;
const EXAMPLE_COLUMNS_MAX: usize = 30;

/// The maximum width of the line that is quoted as an example of the lines left out.
const LINE_COLUMNS_MAX: usize = 100;

/// The usual names of the fields that hold a line's name, node and time, the likeliest first.
const NAMES: [&str; 10] =
    ["event", "name", "msg", "message", "body", "type", "kind", "op", "action", "desc"];
const NODES: [&str; 7] = ["node", "host", "nid", "self", "server", "pod", "id"];
const TIMES: [&str; 8] =
    ["time", "ts", "timestamp", "@timestamp", "timeUnixNano", "clock", "vc", "t"];

/// The fields of a line, by path.
type Members = BTreeMap<String, Json>;

/// A sample of a log: the fields of its first lines.
pub struct LogSample<'m> {
    model: &'m Model,
    /// The mapping, which is used only to find the payloads.
    mapping: &'m Mapping,
    assembler: Assembler,
    lines: Vec<SampledLine>,
    /// The name of the current file.
    file: String,
    /// The number of lines that were skipped because they come after the first `LINES_MAX` of their
    /// file.
    later_lines: u64,
}

/// A line of a sample.
struct SampledLine {
    /// The fields of the line; empty if the line cannot be parsed.
    members: Members,
    /// The position of the line, as `file:number`.
    place: String,
    /// The text of the line, which all its events share, or the reason why the line is incomplete.
    text: Rc<str>,
}

impl<'m> LogSample<'m> {
    /// Creates an empty sample. Only the keys `event` and `pattern` of `mapping` are used.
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

    /// Starts sampling the file named `file`.
    pub fn begin_file(&mut self, file: String) {
        self.assembler = Assembler::default();
        self.file = file;
    }

    /// Adds the next line of the current file to the sample.
    ///
    /// # Errors
    /// If the line is malformed.
    pub fn add_line(&mut self, number: usize, text: &str) -> Result<(), Unread> {
        if number > LINES_MAX {
            self.later_lines += 1;
            return Ok(());
        }
        for record in self.assembler.push_line(&self.mapping.format, number, text) {
            match record.and_then(|record| self.add_record(record)) {
                Err(error) if error.reason == Unreadable::Cut => self.add_unread(&error),
                result => result?,
            }
        }
        Ok(())
    }

    /// Finishes the current file. Its last lines may be incomplete, so they count as left out if
    /// they are malformed.
    pub fn end_file(&mut self) {
        for record in self.assembler.finish_file(&self.mapping.format) {
            if let Err(error) = record.and_then(|record| self.add_record(record)) {
                self.add_unread(&error);
            }
        }
    }

    /// Adds the fields of each payload of `record` to the sample.
    fn add_record(&mut self, mut record: Record) -> Result<(), Unread> {
        // No line names are known yet, so the capture groups of a regular expression count as a
        // name.
        if record.parts.is_described {
            record.parts.flaw = None;
        }
        let mut finder = Finder::new(self.model, self.mapping);
        let payloads = finder.find_payloads(record.number, record.parts)?;
        let text = &Rc::<str>::from(record.text.trim());
        if payloads.is_empty() && !text.is_empty() {
            self.add_sampled_line(record.number, text, Members::new());
        }
        for payload in payloads {
            let mut members = Members::new();
            if let Some(part) = payload.part {
                flatten_fields(part.unchecked_json(), "", 0, &mut members);
            }
            self.add_sampled_line(payload.number, text, members);
        }
        Ok(())
    }

    fn add_unread(&mut self, error: &Unread) {
        self.add_sampled_line(error.number, &error.reason.to_string().into(), Members::new());
    }

    fn add_sampled_line(&mut self, number: usize, text: &Rc<str>, members: Members) {
        let place = format!("{}:{number}", self.file);
        self.lines.push(SampledLine { members, place, text: Rc::clone(text) });
    }

    /// Returns the fields of each sampled line that has any.
    fn fields_of_lines(&self) -> impl Iterator<Item = &Members> {
        self.lines.iter().map(|line| &line.members).filter(|members| !members.is_empty())
    }

    /// Returns TOML comments about the lines that the draft leaves out: those without the string
    /// field `name`, and those beyond `LINES_MAX`.
    fn comments_on_omitted_lines(&self, name: &str) -> String {
        let mut text = String::new();
        let is_unread = |line: &&SampledLine| !line.members.get(name).is_some_and(Json::is_string);
        let mut unread = self.lines.iter().filter(is_unread);
        if let Some(first) = unread.next() {
            let count = count_with_noun(1 + unread.count() as u64, "line");
            text += &format!("# left out: {count} not read, because evc finds no `{name}` there; ");
            text += "a `pattern` can describe other lines\n";
            let quoted = shortened(&printable(&first.text), LINE_COLUMNS_MAX);
            text += &format!("#   {}: {quoted}\n", printable(&first.place));
        }
        if self.later_lines > 0 {
            let count = count_with_noun(self.later_lines, "line");
            text += &format!("# left out: {count} after the first {LINES_MAX} of a file\n");
        }
        text
    }

    /// Returns the text of a draft mapping for the user to complete, or `None` if no field could
    /// serve as the name of the lines.
    pub fn draft_mapping(&self) -> Option<String> {
        let node = self.guess_node_field();
        let name = self.guess_name_field(node.as_ref().map(|(path, _)| *path))?;
        let time = self.find_common_field(&TIMES, |values| {
            values.iter().all(|value| Time::from_json(value, None).is_ok())
        });
        let quoted = |text: &str| Json::from(text).to_string();
        let format = &self.mapping.format;
        let mut text =
            "# A first mapping. Remove the `#` before each entry that you complete.\n".to_owned();
        text += &self.comments_on_omitted_lines(name);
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
            None => {
                "# No key of the log names a node: name each file after its node, or set `node`.\n"
                    .to_owned()
            }
        };
        text.extend(time.map(|path| format!("time = \"${path}\"\n")));

        let all: Members =
            self.fields_of_lines().flatten().map(|(path, _)| (path.clone(), Json::Null)).collect();
        text += "\n[state]\n";
        for (state, ty) in &self.model.variables {
            text += &format!("# {} = \"{}\"\n", quoted(state), draft_template(ty, state, &all));
        }
        text += "\n# The statements that the entries below can use:\n";
        for message in &self.model.messages {
            let template = draft_template(&message.ty, &message.name, &Members::new());
            let verbs = allowed_verbs(message).join(" or ");
            text += &format!(
                "#   {verbs} {} {template}   where the body is {}\n",
                message.name, message.ty
            );
        }
        text += "[lines]\n";
        let used = [Some(name), node.map(|(path, _)| path), time];
        let kinds = self.group_lines_by_name(name);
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
            text +=
                &format!("\n# {}{with}{}\n", count_with_noun(*count, "line"), examples.join(", "));
            text += &format!(
                "# {} = \"{}\"\n",
                quoted(&printable(kind)),
                self.guess_statement(kind, members)
            );
        }
        let more = kinds.len().saturating_sub(KINDS_MAX);
        text.extend((more > 0).then(|| {
            format!(
                "\n# and {more} more kinds of lines; if their names contain values, separate \
                 those with a `pattern`\n"
            )
        }));
        Some(text)
    }

    /// Returns the values of each field that at least half of the lines have.
    fn common_fields(&self) -> BTreeMap<&str, Vec<&Json>> {
        let mut values: BTreeMap<&str, Vec<&Json>> = BTreeMap::new();
        for (path, value) in self.fields_of_lines().flatten() {
            values.entry(path).or_default().push(value);
        }
        let lines = self.fields_of_lines().count();
        values.retain(|_, values| 2 * values.len() >= lines);
        values
    }

    /// Returns the path of a field that at least half of the lines have, whose name is in `names`,
    /// and whose values satisfy `is_valid`. Earlier names have priority.
    fn find_common_field(
        &self,
        names: &[&str],
        is_valid: impl Fn(&[&Json]) -> bool,
    ) -> Option<&str> {
        let common = self.common_fields();
        let named = |name: &&str| {
            common.iter().find(|(path, values)| last_segment(path) == *name && is_valid(values))
        };
        names.iter().find_map(named).map(|(path, _)| *path)
    }

    /// Guesses which field names the node of a line. Returns its path, and the prefix that turns
    /// its values into node names, such as `n` if the value `1` means node `n1`.
    fn guess_node_field(&self) -> Option<(&str, &str)> {
        let prefix = |values: &[&Json]| {
            let first = scalar_text(values.first()?)?;
            let mut prefixes =
                self.model.nodes().filter_map(|node| node.name().strip_suffix(&first));
            let names = |prefix: &str, value| {
                scalar_text(value)
                    .is_some_and(|it| self.model.node(&format!("{prefix}{it}")).is_ok())
            };
            prefixes.find(|prefix| values.iter().all(|value| names(prefix, value)))
        };
        let common = self.common_fields();
        let usual = self.find_common_field(&NODES, |values| prefix(values).is_some());
        let other =
            || common.iter().find(|(_, values)| prefix(values) == Some("")).map(|(path, _)| *path);
        let path = usual.or_else(other)?;
        Some((path, prefix(common.get(path)?)?))
    }

    /// Guesses which field holds the name of a line: a field with a usual name, or else the string
    /// field with the fewest distinct values. A constant field is the last choice, and the field
    /// `node` is not counted.
    fn guess_name_field(&self, node: Option<&str>) -> Option<&str> {
        let are_texts = |values: &[&Json]| values.iter().all(|value| value.is_string());
        let counted = self.common_fields().into_iter().filter(|(path, values)| {
            are_texts(values) && Some(*path) != node && last_segment(path) != "level"
        });
        let counted = counted.map(|(path, values)| {
            (values.iter().map(|value| value.as_str()).collect::<BTreeSet<_>>().len(), path)
        });
        let fewest = counted.min_by_key(|(count, _)| (*count == 1, *count));
        self.find_common_field(&NAMES, are_texts).or(fewest.map(|(_, path)| path))
    }

    /// Groups the lines by the value of their field `name`. Returns each value, in order of first
    /// occurrence, with its number of lines and all their fields.
    fn group_lines_by_name(&self, name: &str) -> Vec<(&str, u64, Members)> {
        let mut kinds: Vec<(&str, u64, Members)> = Vec::new();
        let mut places = BTreeMap::new();
        for line in self.fields_of_lines() {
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

    /// Guesses the statement for lines named `kind`, using the longest message name that occurs in
    /// `kind`. Returns an empty string if no message name occurs there.
    fn guess_statement(&self, kind: &str, members: &Members) -> String {
        let kind = normalise_name(kind);
        let named = self
            .model
            .messages
            .iter()
            .filter(|message| kind.contains(&normalise_name(&message.name)));
        let Some(message) = named.max_by_key(|message| message.name.len()) else {
            return String::new();
        };
        let verbs = allowed_verbs(message);
        let is_send = kind.contains("send") || kind.contains("sent");
        let verb = verbs.iter().find(|verb| is_send && **verb == "sends").or(verbs.first());
        let verb = verb.expect("each direction has a verb");
        format!("{verb} {} {}", message.name, draft_template(&message.ty, &message.name, members))
    }
}

/// Returns the verbs that a statement may use with `message`, which depend on its direction.
fn allowed_verbs(message: &Declaration) -> &'static [&'static str] {
    match message.direction {
        Direction::Input => &["receives"],
        Direction::Internal => &["receives", "sends"],
        Direction::Output => &["sends"],
        Direction::Action => &["does"],
    }
}

/// Returns the last segment of a dot-separated `path`.
fn last_segment(path: &str) -> &str {
    path.rsplit('.').next().expect("a text has a last part")
}

/// Normalises a name, so that `last_index` and `lastIndex` are equal.
fn normalise_name(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

/// Drafts a template for a value of type `ty` that is called `name`. Each part gets a placeholder
/// if one of `members` has the same name, and `_` otherwise, as in `{term := $term; voter := _}`.
fn draft_template(ty: &Ty, name: &str, members: &Members) -> String {
    let placeholder = |name: &str| {
        let path =
            members.keys().find(|path| normalise_name(last_segment(path)) == normalise_name(name));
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

/// Adds to `members` each nested field of `json` that a placeholder can name, under its dotted
/// path. A vector clock is not split into its entries.
fn flatten_fields(json: &Json, path: &str, depth: usize, members: &mut Members) {
    match json {
        Json::Object(inner) if depth < DEPTH_MAX && !TIMES.contains(&last_segment(path)) => {
            let is_sign = |c: char| c.is_ascii_alphanumeric() || "_.@#:/-".contains(c);
            let is_plain = |name: &str| name.strip_prefix('$').unwrap_or(name).chars().all(is_sign);
            for (name, value) in inner.iter().filter(|(name, _)| is_plain(name)) {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                flatten_fields(value, &path, depth + 1, members);
            }
        }
        _ => drop(members.insert(path.to_owned(), json.clone())),
    }
}
