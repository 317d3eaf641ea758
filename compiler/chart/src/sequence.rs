//! Sequence charts of runs: which location sent which message to which, in order.
//!
//! A [`Chart`] is pure data: lanes for locations, and rows for what happened, independent of any
//! output format. [`render_svg`] draws it for documents, [`render_html`] as an interactive page,
//! [`render_text`] for terminals. [`render_steps`] lists the effects of each event. Equal traces
//! give identical charts.

use evc_runtime::text::Spellings;
use evc_runtime::trace::Trace;
use evc_runtime::{Header, Loc};

use evc_deployment::history::{Incident, Journal, Moment, Variables};

mod build;
mod colours;
mod html;
mod label;
mod place;
mod steps;
mod svg;
#[cfg(test)]
pub(crate) mod tests;
mod text;
mod window;

pub use html::render_html;
pub use label::Label;
pub use steps::render_steps;
pub use svg::render_svg;
pub use text::{render_coloured_text, render_text};

/// Information for a chart that the trace does not contain.
#[derive(Clone, Copy, Debug)]
pub struct Scene<'a> {
    /// The name of the specification.
    pub spec: &'a str,
    /// The schedule of the run: `timed`, `random`, `fifo` or `network`.
    pub schedule: &'a str,
    /// The seed of the run; `None` if nothing was random.
    pub seed: Option<u64>,
    /// The nodes, in the order of their lanes.
    pub nodes: &'a [Loc],
    /// The external locations, whose lanes are to the right of the nodes.
    pub external: &'a [Loc],
    /// The actions of the environment, in the order of steps. If they are `None`, the fate of
    /// unreceived messages is inferred from the number of messages pending at the end.
    pub incidents: Option<&'a [Incident]>,
    /// Times and states, if they were recorded.
    pub journal: Option<&'a Journal>,
    /// The headers of the specification, in the order of their declarations.
    pub headers: &'a [Header],
    /// The violated claim, if there is one.
    pub violated: Option<&'a Violated>,
}

/// The start of the title of a run that violates a lemma. The label of its event is the lemma's
/// name.
pub const VIOLATES_LEMMA: &str = "violates lemma";

/// The result of a run, usually a violated claim, with the events that show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violated {
    /// The result, such as ``violates invariant `in_stock` ``.
    pub title: String,
    /// The events that violate the claim. Each has a label: the claim's name for the event, or the
    /// observed value.
    pub events: Vec<(u64, String)>,
}

/// A sequence chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chart {
    /// The name of the specification.
    pub spec: String,
    /// A description of the run: schedule, seed, number of events.
    pub circumstances: String,
    /// The lanes, one per location.
    pub lanes: Vec<Lane>,
    /// The rows, from top to bottom.
    pub rows: Vec<Row>,
    /// The initial state of each lane, if known.
    pub starts: Vec<Variables>,
    /// Further facts about each event; empty if there are none.
    pub events: Vec<Event>,
    /// The violated claim, if there is one.
    pub violated: Option<Violated>,
}

/// The facts about an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The lane of its location.
    pub lane: usize,
    /// Its time, and the state variables that it changed.
    pub moment: Moment,
    /// All messages that it sent, whether or not they arrived.
    pub sends: Vec<Sent>,
}

/// A message from the sender's point of view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sent {
    /// Its destination.
    pub to: String,
    /// Its text.
    pub label: Label,
    /// The colour of its header.
    pub colour: usize,
}

/// The lane of one location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// The location's name.
    pub name: String,
    /// Whether the location is external.
    pub external: bool,
}

/// A row of a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Row {
    /// All ordinary boot events.
    Boots(Vec<Boot>),
    /// A message.
    Arrow(Arrow),
    /// An action of the environment.
    Change(Change),
    /// Omitted rows.
    Fold(Fold),
}

/// An action of the environment on nodes or on the network.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// The node of this lane crashed.
    Crash(usize),
    /// The node of this lane restarted.
    Recovery(usize),
    /// From this row on, no message passes between these groups of lanes.
    Partition(Vec<Vec<usize>>),
    /// From this row on, messages pass between these groups again.
    Heal(Vec<Vec<usize>>),
    /// The following rows repeat forever.
    Repeat,
}

/// An omitted part of a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fold {
    /// The first and the last omitted event, if there are any.
    pub events: Option<(u64, u64)>,
    /// The number of omitted messages that were not received.
    pub messages: usize,
    /// The omitted actions of the environment.
    pub changes: Vec<Change>,
}

/// The start of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Boot {
    /// The node's lane.
    pub lane: usize,
    /// The number of the boot event.
    pub event: u64,
    /// Whether the node has no process.
    pub halted: bool,
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The event that sent it; `None` if it came from outside the system.
    pub from: Option<Point>,
    /// The lane of its destination; `None` if that is not a location of the system.
    pub to: Option<usize>,
    /// What happened to the message.
    pub end: End,
    /// Its text.
    pub label: Label,
    /// The colour of its header.
    pub colour: usize,
}

/// The position of an event in the chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Point {
    /// The lane of its location.
    pub lane: usize,
    /// Its row, or the fold that replaces it.
    pub row: usize,
    /// Its number.
    pub event: u64,
}

/// What finally happened to a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// It was received by an event.
    Event {
        /// The number of the event.
        number: u64,
        /// Whether the destination no longer had a process.
        halted: bool,
        /// The run-time error, if the event had one.
        fault: Option<String>,
        /// Whether it is an action, which has no sender.
        is_action: bool,
    },
    /// It was sent to a client.
    Output,
    /// It was lost, or its destination does not exist.
    Lost,
    /// It was in flight when the run ended.
    Pending,
    /// It was not received; whether it was lost or still in flight is unknown.
    Undelivered,
}

impl Chart {
    /// Creates the chart of a run.
    ///
    /// Locations in the trace that `scene` does not list get additional lanes. Locations with
    /// events are placed after the nodes, and destinations of outputs after the external locations.
    pub fn new(trace: &Trace, scene: &Scene<'_>) -> Self {
        build::build_chart(trace, scene, None, false)
    }

    /// Creates the chart of a run like [`Chart::new`], but omits the messages that are still in
    /// flight at the end.
    pub fn brief(trace: &Trace, scene: &Scene<'_>) -> Self {
        build::build_chart(trace, scene, None, true)
    }

    /// Creates a chart like [`Chart::new`] or, if `is_brief` is set, [`Chart::brief`]. Message
    /// bodies are written in the syntax that `spellings` gives.
    #[doc(hidden)]
    pub fn spelled(
        trace: &Trace,
        scene: &Scene<'_>,
        spellings: &Spellings,
        is_brief: bool,
    ) -> Self {
        build::build_chart(trace, scene, Some(spellings), is_brief)
    }
}

impl Arrow {
    /// Returns whether the message was received at the location that sent it.
    pub fn returns(&self) -> bool {
        let loops = self.from.map(|point| point.lane) == self.to;
        loops && self.from.is_some() && self.arrives()
    }

    /// Returns whether the arrow is an action that a process took by itself.
    pub fn is_action(&self) -> bool {
        matches!(self.end, End::Event { is_action: true, .. })
    }

    /// Returns whether the message reached a node or a client.
    pub fn arrives(&self) -> bool {
        matches!(self.end, End::Event { .. } | End::Output)
    }
}

/// Formats `groups` of lanes by their names, as in `n1 n2 | n3`.
fn format_lane_groups(chart: &Chart, groups: &[Vec<usize>]) -> String {
    let name = |lane: &usize| chart.lanes.get(*lane).map_or("", |lane| lane.name.as_str());
    let group = |group: &Vec<usize>| group.iter().map(name).collect::<Vec<_>>().join(" ");
    groups.iter().map(group).collect::<Vec<_>>().join(" | ")
}

impl Change {
    /// The lane that it affects; `None` if it affects the network.
    pub fn lane(&self) -> Option<usize> {
        match self {
            Self::Crash(lane) | Self::Recovery(lane) => Some(*lane),
            Self::Partition(_) | Self::Heal(_) | Self::Repeat => None,
        }
    }

    /// Describes the change, as in `crashed` or `partition: n1 n2 | n3`.
    pub fn words(&self, chart: &Chart) -> String {
        match self {
            Self::Crash(_) => "crashed".to_owned(),
            Self::Recovery(_) => "recovered".to_owned(),
            Self::Partition(parts) => format!("partition: {}", format_lane_groups(chart, parts)),
            Self::Heal(parts) => format!("healed: {}", format_lane_groups(chart, parts)),
            Self::Repeat => "the rest repeats forever".to_owned(),
        }
    }
}

impl Chart {
    /// The virtual time of an event in milliseconds, if known.
    pub fn time_ms(&self, event: u64) -> Option<u64> {
        self.events.get(usize::try_from(event).ok()?)?.moment.time_ms
    }

    /// Returns the label with which the violated claim marks `event`, or `None` if the claim does
    /// not involve that event.
    pub fn mark(&self, event: u64) -> Option<String> {
        let names = self.names_in_claim(event);
        (!names.is_empty()).then(|| names.join(" "))
    }

    /// Returns the names that the violated claim has for `event` and for the values observed there.
    fn names_in_claim(&self, event: u64) -> Vec<&str> {
        let seen = self.violated.iter().flat_map(|violated| &violated.events);
        let mut names: Vec<&str> =
            seen.filter(|(number, _)| *number == event).map(|(_, name)| name.as_str()).collect();
        names.dedup();
        names
    }

    /// All actions of the environment, each with its row or the fold that replaces it.
    pub fn changes(&self) -> impl Iterator<Item = (usize, &Change)> {
        self.rows.iter().enumerate().flat_map(|(number, row)| {
            let changes = match row {
                Row::Change(change) => std::slice::from_ref(change),
                Row::Fold(fold) => fold.changes.as_slice(),
                Row::Boots(_) | Row::Arrow(_) => &[],
            };
            changes.iter().map(move |change| (number, change))
        })
    }

    /// The periods in which nodes were down: the lane, the first row, and the last one if the node
    /// restarted.
    pub fn downs(&self) -> Vec<(usize, usize, Option<usize>)> {
        let mut downs: Vec<(usize, usize, Option<usize>)> = Vec::new();
        for (row, change) in self.changes() {
            let Some(lane) = change.lane() else { continue };
            let open = downs.iter_mut().find(|(down, _, end)| *down == lane && end.is_none());
            match (change, open) {
                (Change::Recovery(_), Some((_, _, end))) => *end = Some(row),
                (Change::Crash(_), None) => downs.push((lane, row, None)),
                _ => {}
            }
        }
        downs
    }

    /// The periods in which the network was partitioned: the first row, and the last one if it was
    /// reconnected.
    pub fn partitions(&self) -> Vec<(usize, Option<usize>)> {
        let changes: Vec<(usize, &Change)> = self.changes().collect();
        let heals = |after: usize, parts: &Vec<Vec<usize>>| {
            let mut later = changes.iter().skip(after + 1);
            later.find(|(_, change)| matches!(change, Change::Heal(healed) if healed == parts))
        };
        let begun = changes.iter().enumerate().filter_map(|(number, (row, change))| {
            let Change::Partition(parts) = change else { return None };
            Some((*row, heals(number, parts).map(|(row, _)| *row)))
        });
        begun.collect()
    }
}
