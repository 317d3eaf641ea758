//! Network files: what happens to messages and nodes, as TOML.
//!
//! ```toml
//! [groups]                        # names for several nodes, to be used below
//! west = ["n1", "n2"]
//!
//! [network]                       # on all links, always
//! delay = "1..20"                 # in ms: 5, or "1..20", or "exponential 12"
//! drop = 0.01                     # the share of messages that are lost
//! duplicate = 0.02                # the share that is in flight twice
//! reorder = 0.1                   # the share that is held back,
//! hold = "1..50"                  # and for how long
//! ordered = true                  # nothing overtakes on a link
//!
//! [[links]]                       # besides, on some links
//! from = "west"                   # a location, a group, or an array of them;
//! to = ["n3"]                     # all of them if absent
//! delay = 100                     # and the other keys of [network]
//! begins = 500                    # in ms; 0 if absent
//! ends = 900                      # in ms; never if absent
//!
//! [[partitions]]                  # messages between the sides are lost
//! sides = ["west", ["n3"]]
//! begins = 100
//! heals = 400
//!
//! [[crashes]]
//! node = "n1"                     # of several, or of a group, the seed chooses one
//! step = 12                       # or: time = 300, in ms; or "10..50", by the seed
//! recovers = 200                  # ms later; never if absent
//! state = "kept"                  # or "fresh", as if absent
//! ```
//!
//! All parts are cumulative: the delays of several parts are added, and a message is lost if any
//! part loses it. Messages that a node sends to itself do not pass the network. Times are virtual;
//! schedules that ignore time count each step as a millisecond.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, SourceMap, Span};
use evc_config::fields::{Field, File, Findings, Table, missing_key_error, structure_error};
use evc_config::node::Config;
use evc_runtime::Loc;
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Crash, Delay, Effect, Layer, Links, Network, Recovery, When};

mod partition;
#[cfg(test)]
mod tests;
mod value;

pub use partition::partition_incidents;
use value::{read_delay, read_milliseconds, read_probability};

/// The keys that affect messages.
const EFFECTS: &[&str] = &["delay", "drop", "duplicate", "reorder", "hold", "ordered"];

/// The contents of a network file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Environment {
    /// The effects on messages.
    pub network: Network,
    /// The crashes of nodes.
    pub crashes: Vec<Outage>,
}

/// A crash whose details depend on the seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The candidate nodes, one of which crashes.
    nodes: Vec<Loc>,
    /// Whether `after` is a time, not a number of steps.
    timed: bool,
    /// The number of milliseconds or steps before the crash.
    after: Delay,
    /// The recovery, as in [`Crash`].
    recovery: Option<(u64, Recovery)>,
}

impl From<Crash> for Outage {
    fn from(crash: Crash) -> Self {
        let (timed, after) = match crash.when {
            When::Step(step) => (false, step),
            When::Time(ms) => (true, ms),
        };
        let nodes = vec![crash.loc];
        let after = Delay::Constant(after);
        Self { nodes, timed, after, recovery: crash.recovery }
    }
}

impl Environment {
    /// Picks the node and the moment of each crash for the run with `seed`.
    pub fn pick_crashes(&self, seed: u64) -> Vec<Crash> {
        // Independent of the random numbers of the run itself.
        let mut rng = Rng::new(seed ^ 0x6372_6173_6865_7321);
        let crash = |outage: &Outage| {
            let place = rng.below(outage.nodes.len() as u64) as usize;
            let after = match outage.after {
                Delay::Constant(after) => after,
                Delay::Uniform(least, most) => rng.within(least, most),
                Delay::Exponential(mean) => rng.exponential(mean),
            };
            let when = if outage.timed { When::Time(after) } else { When::Step(after) };
            Some(Crash { loc: *outage.nodes.get(place)?, when, recovery: outage.recovery })
        };
        self.crashes.iter().filter_map(crash).collect()
    }
}

/// Reads a network file for a configuration, and adds it to `sources` under `name`.
pub fn read(
    sources: &mut SourceMap,
    config: &Config,
    name: &str,
    text: &str,
) -> (Environment, Vec<Diagnostic>) {
    let file = sources.add(name, text);
    let (environment, mut found) = match File::parse(file, text, "name = value") {
        Ok(toml) => {
            let mut reader = Reader { config, groups: BTreeMap::new(), found: Findings::default() };
            (reader.read_document(&toml.root_table()), reader.found.0)
        }
        Err(found) => (Environment::default(), found),
    };
    found.sort_by_key(|diagnostic| diagnostic.primary.span);
    (environment, found)
}

struct Reader<'a> {
    config: &'a Config,
    groups: BTreeMap<String, BTreeSet<Loc>>,
    found: Findings,
}

impl Reader<'_> {
    fn report_error(&mut self, span: Span, message: impl Into<String>, here: &str, help: &str) {
        self.found.add(structure_error(span, message).here(here).help(help));
    }

    /// Reads all sections of a network file.
    fn read_document(&mut self, document: &Table<'_>) -> Environment {
        let parts = ["groups", "network", "links", "partitions", "crashes"];
        self.found.check_keys(document, "a network file", &parts);
        // Groups are read first, because the other sections refer to them.
        if let Some(table) =
            self.found.read_optional(document, "groups", |it| it.read_table("groups"))
        {
            self.read_groups(&table);
        }
        let mut network = Network::PERFECT;
        if let Some(table) =
            self.found.read_optional(document, "network", |it| it.read_table("network"))
        {
            self.found.check_keys(&table, "`[network]`", EFFECTS);
            network = self.read_effects(&table).into_iter().fold(network, Network::with);
        }
        for link in self.read_table_array(document, "links") {
            network = self.read_link(&link).into_iter().fold(network, Network::with);
        }
        for partition in self.read_table_array(document, "partitions") {
            network = self.read_partition(&partition).into_iter().fold(network, Network::with);
        }
        let crashes = self.read_table_array(document, "crashes");
        let crashes = crashes.iter().filter_map(|crash| self.read_crash(crash)).collect();
        Environment { network, crashes }
    }

    /// Returns the tables of the array `[[name]]` in `document`.
    fn read_table_array<'t>(&mut self, document: &Table<'t>, name: &str) -> Vec<Table<'t>> {
        let tables = self.found.read_optional(document, name, |field| {
            let tables =
                field.as_array().and_then(|all| all.into_iter().map(Field::as_table).collect());
            tables.ok_or_else(|| field.expected_tables_error())
        });
        tables.unwrap_or_default()
    }

    fn read_groups(&mut self, table: &Table<'_>) {
        let mut groups = BTreeMap::new();
        for group in &table.fields {
            if self.config.places.iter().any(|place| place.loc.name() == group.key) {
                let message = format!("`{}` is already a location", group.key);
                self.report_error(
                    group.key_span,
                    message,
                    "taken",
                    "give the group a name of its own",
                );
            }
            if let Some(members) = self.read_nodes(*group) {
                groups.insert(group.key.to_owned(), members);
            }
        }
        self.groups = groups;
    }

    /// Reads the effects on messages from `table`: delay, reordering, loss, duplication and
    /// ordering.
    fn read_effects(&mut self, table: &Table<'_>) -> Vec<Effect> {
        let mut effects = Vec::new();
        effects.extend(self.found.read_optional(table, "delay", read_delay).map(Effect::Delay));
        let share = self.found.read_optional(table, "reorder", read_probability);
        let hold = self.found.read_optional(table, "hold", read_delay);
        effects.extend(share.zip(hold).map(|(share, hold)| Effect::Reordering(share, hold)));
        match (table.get("reorder"), table.get("hold")) {
            (Some(reorder), None) => {
                self.found.add(missing_key_error(reorder.span, "`reorder`", "hold", "\"1..50\""));
            }
            (None, Some(hold)) => {
                self.found.add(missing_key_error(hold.span, "`hold`", "reorder", "0.1"))
            }
            _ => {}
        }
        let found = &mut self.found;
        effects.extend(found.read_optional(table, "drop", read_probability).map(Effect::Loss));
        effects.extend(
            found.read_optional(table, "duplicate", read_probability).map(Effect::Duplication),
        );
        if found.read_optional(table, "ordered", Field::read_bool) == Some(true) {
            effects.push(Effect::InOrder);
        }
        effects
    }

    /// Reads one `[[links]]` table, and returns a network layer for each of its effects.
    fn read_link(&mut self, table: &Table<'_>) -> Vec<Layer> {
        let keys = [&["from", "to", "begins", "ends"], EFFECTS].concat();
        self.found.check_keys(table, "`[[links]]`", &keys);
        let [from, to] =
            ["from", "to"].map(|key| Some(self.read_nodes(table.get(key)?).unwrap_or_default()));
        let links = Links { from, to };
        let (begins_ms, ends_ms) = self.read_time_span(table, "ends");
        let layer = |effect| Layer::from(effect).on(links.clone()).during(begins_ms, ends_ms);
        self.read_effects(table).into_iter().map(layer).collect()
    }

    fn read_partition(&mut self, table: &Table<'_>) -> Option<Layer> {
        const EXAMPLE: &str = "[[\"n1\"], [\"n2\", \"n3\"]]";
        let known = self.found.check_keys(table, "`[[partitions]]`", &["sides", "begins", "heals"]);
        let (begins_ms, ends_ms) = self.read_time_span(table, "heals");
        if known && table.get("sides").is_none() {
            self.found.add(missing_key_error(
                first_key_span(table),
                "a partition",
                "sides",
                EXAMPLE,
            ));
        }
        let written = self.found.read_optional(table, "sides", |field| {
            let help = format!("write it as in `sides = {EXAMPLE}`");
            let sides = field.as_array().filter(|sides| sides.len() > 1);
            sides.ok_or_else(|| field.invalid_value_error("not two sides or more", help))
        })?;
        let mut sides: Vec<BTreeSet<Loc>> = Vec::new();
        for side in written {
            let members = self.read_nodes(side)?;
            let twice = sides.iter().find_map(|other| other.intersection(&members).next());
            if let Some(loc) = twice {
                let message = format!("`{loc}` is on two sides");
                self.report_error(side.span, message, "the second", "remove it from one of them");
            }
            sides.push(members);
        }
        Some(Layer::from(Effect::Partition(sides)).during(begins_ms, ends_ms))
    }

    /// Reads the start and end times of the effects in `table`, from the keys `begins` and `end`.
    /// Reports an end that is not after the start.
    fn read_time_span(&mut self, table: &Table<'_>, end: &str) -> (u64, Option<u64>) {
        let begins_ms = self.found.read_optional(table, "begins", read_milliseconds).unwrap_or(0);
        let ends_ms = self.found.read_optional(table, end, read_milliseconds);
        if let (Some(ends_ms), Some(field)) = (ends_ms, table.get(end))
            && ends_ms <= begins_ms
        {
            let message = format!("`{end}` is {ends_ms} ms, but `begins` is {begins_ms} ms");
            let help = format!("make `{end}` greater than `begins`");
            self.report_error(field.span, message, "too early", &help);
        }
        (begins_ms, ends_ms)
    }

    fn read_crash(&mut self, table: &Table<'_>) -> Option<Outage> {
        let found = &mut self.found;
        let keys = ["node", "step", "time", "recovers", "state"];
        let known = found.check_keys(table, "`[[crashes]]`", &keys);
        let after_ms = found.read_optional(table, "recovers", read_milliseconds);
        let state =
            found.read_optional(table, "state", |field| field.read_one_of(["fresh", "kept"]));
        let state = if state == Some("kept") { Recovery::Kept } else { Recovery::Fresh };
        if let (None, Some(state), true) = (table.get("recovers"), table.get("state"), known) {
            found.add(missing_key_error(state.span, "`state`", "recovers", "100"));
        }
        let when = self.read_crash_moment(table, known);
        if known && table.get("node").is_none() {
            self.found.add(missing_key_error(first_key_span(table), "a crash", "node", "\"n1\""));
        }
        let nodes = self.read_nodes(table.get("node")?)?.into_iter().collect();
        let (timed, after) = when?;
        Some(Outage { nodes, timed, after, recovery: after_ms.map(|after_ms| (after_ms, state)) })
    }

    /// Reads when a crash happens, and returns whether that is a time (`true`) or a step (`false`),
    /// with its value. The lack of both keys is reported only if all keys are `known`.
    fn read_crash_moment(&mut self, table: &Table<'_>, known: bool) -> Option<(bool, Delay)> {
        let step = self.found.read_optional(table, "step", read_delay);
        let time = self.found.read_optional(table, "time", read_delay);
        match (table.get("step"), table.get("time")) {
            (Some(_), None) => return step.map(|step| (false, step)),
            (None, Some(_)) => return time.map(|time| (true, time)),
            (Some(_), Some(time)) => {
                let help = "leave one of them out";
                self.report_error(time.span, "a crash with `step` and `time`", "the second", help);
            }
            (None, None) if known => {
                let help = "add `step = 12` or `time = 300`";
                self.report_error(
                    first_key_span(table),
                    "a crash needs `step` or `time`",
                    "incomplete",
                    help,
                );
            }
            (None, None) => {}
        }
        None
    }
}

/// Returns the source location at which a missing key is reported: that of the table's first key in
/// alphabetical order.
fn first_key_span(table: &Table<'_>) -> Span {
    table.fields.iter().min_by_key(|field| field.key).map_or(table.span, |field| field.key_span)
}
