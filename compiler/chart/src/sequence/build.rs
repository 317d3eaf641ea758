//! Builds a chart from a trace.
//!
//! The order of a trace respects causality, so the rows have the same order. Each event has a row.
//! Directly below it are the messages that it sent and that no event received.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Loc;
use evc_runtime::header::Header;
use evc_runtime::text::Spellings;
use evc_runtime::trace::{Cause, Record, SendRecord, Trace};

use super::colours::{COUNT, Colours};
use super::label::Labels;
use super::{Arrow, Boot, Change, Chart, End, Event, Label, Lane, Point, Row, Scene, Sent};
use evc_deployment::columns::printable;
use evc_deployment::history::{Deed, Entry, Moment, Variables, entries, originals_of_duplicates};

/// Builds the chart of a run. If `is_brief` holds, messages that are pending at the end are
/// omitted.
pub(super) fn build_chart(
    trace: &Trace,
    scene: &Scene<'_>,
    spellings: Option<&Spellings>,
    is_brief: bool,
) -> Chart {
    let mut builder = Builder { is_brief, ..Builder::new(trace, scene, spellings) };
    let boots = builder.add_boot_row(trace);
    for entry in entries(trace, scene.incidents.unwrap_or_default()) {
        match entry {
            Entry::Deed(deed) => builder.add_incident_row(deed),
            Entry::Event(record) => {
                if !boots.contains(&record.event) {
                    builder.add_event_row(record);
                }
                builder.add_unreceived_rows(record);
            }
        }
    }
    let (starts, events) = builder.starts_and_events(trace, scene);
    let count = trace.records().last().map_or(0, |last| last.event + 1);
    let seed = scene.seed.map_or(String::new(), |seed| format!(", seed {seed}"));
    let plural = if count == 1 { "" } else { "s" };
    Chart {
        spec: printable(scene.spec),
        circumstances: format!(
            "{} schedule{seed}, {count} event{plural}",
            printable(scene.schedule)
        ),
        lanes: builder.lanes,
        rows: builder.rows,
        starts,
        events,
        violated: scene.violated.cloned(),
    }
}

struct Builder {
    lanes: Vec<Lane>,
    lane_of: BTreeMap<Loc, usize>,
    rows: Vec<Row>,
    points: BTreeMap<u64, Point>,
    colours: Colours,
    labels: Labels,
    received: BTreeSet<Cause>,
    /// The sends that already have an arrow.
    drawn: BTreeSet<Cause>,
    /// The numbers of the messages from outside that already have an arrow.
    drawn_first: BTreeSet<u64>,
    /// For the number of each duplicate, the number of the original message.
    originals: BTreeMap<u64, u64>,
    lost: BTreeMap<Cause, usize>,
    /// The delays of delayed messages, in milliseconds.
    delays: BTreeMap<Cause, u64>,
    /// The nodes that are currently down.
    down: BTreeSet<Loc>,
    /// The outcome shown for messages that were neither received nor reported as lost.
    otherwise: End,
    /// Whether to omit messages that are pending at the end.
    is_brief: bool,
}

impl Builder {
    fn new(trace: &Trace, scene: &Scene<'_>, spellings: Option<&Spellings>) -> Self {
        let otherwise = match (scene.incidents, trace.summary().pending) {
            (Some(_), _) => End::Pending,
            (None, 0) => End::Lost,
            (None, _) => End::Undelivered,
        };
        let mut lost = BTreeMap::new();
        for incident in scene.incidents.unwrap_or_default() {
            if let Deed::Lost { cause: Some(cause), .. } = incident.deed {
                *lost.entry(cause).or_default() += 1;
            }
        }
        let (lanes, lane_of) = create_lanes(trace, scene);
        Self {
            lanes,
            lane_of,
            rows: Vec::new(),
            points: BTreeMap::new(),
            colours: Colours::new(scene.headers),
            labels: Labels::new(trace, scene.spec, scene.headers, spellings),
            received: trace.records().iter().filter_map(|record| record.cause).collect(),
            drawn: BTreeSet::new(),
            drawn_first: BTreeSet::new(),
            originals: originals_of_duplicates(trace),
            lost,
            delays: BTreeMap::new(),
            down: BTreeSet::new(),
            otherwise,
            is_brief: false,
        }
    }

    /// Adds the row of boot events, and returns their event numbers. The row contains the boot
    /// events at the start of the run, and later boot events that send nothing and are the first
    /// event of their node.
    fn add_boot_row(&mut self, trace: &Trace) -> BTreeSet<u64> {
        let boot_header = Header::boot();
        let mut boots = Vec::new();
        let mut events = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut first = true;
        for record in trace.records() {
            let quiet = first || record.sends.is_empty();
            let boot = record.cause.is_none() && record.header == boot_header;
            first &= boot;
            let fresh = seen.insert(record.loc);
            let Some(lane) = self.lane_of.get(&record.loc).copied() else { continue };
            if boot && quiet && fresh && record.fault.is_none() {
                boots.push(Boot { lane, event: record.event, halted: record.halted });
                events.insert(record.event);
                self.points.insert(record.event, Point { lane, row: 0, event: record.event });
            }
        }
        if !boots.is_empty() {
            self.rows.push(Row::Boots(boots));
        }
        events
    }

    /// Adds a row for an action of the environment. The loss of a sent message is shown below its
    /// send.
    fn add_incident_row(&mut self, deed: &Deed) {
        let lane = |loc: &Loc| self.lane_of.get(loc).copied();
        let lanes = |groups: &[Vec<Loc>]| {
            groups.iter().map(|group| group.iter().filter_map(lane).collect()).collect()
        };
        match deed {
            Deed::Crash(loc) => drop(self.down.insert(*loc)),
            Deed::Recovery(loc) => drop(self.down.remove(loc)),
            _ => {}
        }
        let change = match deed {
            Deed::Lost { cause: Some(_), .. } => None,
            Deed::Lost { to, cause: None } => {
                let to = lane(to);
                let label = Label::unknown(vec!["lost".to_owned()]);
                let arrow = Arrow { from: None, to, end: End::Lost, label, colour: COUNT };
                self.rows.push(Row::Arrow(arrow));
                None
            }
            Deed::LostFirst { to, header, body } => {
                let to = lane(to);
                let label = self.labels.build_label(header, body, vec!["lost".to_owned()]);
                let colour = self.colours.colour_of(header);
                self.rows.push(Row::Arrow(Arrow { from: None, to, end: End::Lost, label, colour }));
                None
            }
            Deed::Crash(loc) => lane(loc).map(Change::Crash),
            Deed::Recovery(loc) => lane(loc).map(Change::Recovery),
            Deed::Partition(groups) => Some(Change::Partition(lanes(groups))),
            Deed::Heal(groups) => Some(Change::Heal(lanes(groups))),
            Deed::Repeat => Some(Change::Repeat),
        };
        self.rows.extend(change.map(Row::Change));
    }

    /// Returns the initial state of each lane and the details of each event, taken from the scene's
    /// journal. Both are empty without a journal.
    fn starts_and_events(&self, trace: &Trace, scene: &Scene<'_>) -> (Vec<Variables>, Vec<Event>) {
        let Some(journal) = scene.journal else { return (Vec::new(), Vec::new()) };
        let mut starts = vec![Variables::new(); self.lanes.len()];
        for (loc, variables) in &journal.starts {
            let lane = self.lane_of.get(loc).and_then(|lane| starts.get_mut(*lane));
            if let Some(lane) = lane {
                lane.clone_from(variables);
            }
        }
        let event = |(record, moment): (&Record, &Moment)| {
            let lane = *self.lane_of.get(&record.loc)?;
            let sends = record.sends.iter().map(|send| self.sent_message(send)).collect();
            Some(Event { lane, moment: moment.clone(), sends })
        };
        let events = trace.records().iter().zip(&journal.moments).filter_map(event).collect();
        (starts, events)
    }

    /// Converts `send` to its chart form, with a destination, a label and a colour.
    fn sent_message(&self, send: &SendRecord) -> Sent {
        let mut notes = Vec::new();
        if send.delay_ms > 0 {
            notes.push(format!("after {} ms", send.delay_ms));
        }
        Sent {
            to: printable(send.to.name()),
            label: self.labels.build_label(&send.header, &send.value, notes),
            colour: self.colours.colour_of(&send.header),
        }
    }

    /// Adds the row for the event `record`, which is the arrow of the message that it received.
    fn add_event_row(&mut self, record: &Record) {
        let mut notes = Vec::new();
        if let Some(cause) = record.cause {
            notes.extend(self.delays.get(&cause).map(|ms| format!("after {ms} ms")));
            if !self.drawn.insert(cause) {
                notes.push("duplicate".to_owned());
            }
        } else {
            let original = self.originals.get(&record.message).copied().unwrap_or(record.message);
            if !self.drawn_first.insert(original) {
                notes.push("duplicate".to_owned());
            }
        }
        if record.signed {
            notes.push("signed".to_owned());
        }
        notes.extend(
            record.liar.map(|liar| format!("sent by Byzantine {}", printable(liar.name()))),
        );
        if record.halted {
            let why = if self.down.contains(&record.loc) { "crashed" } else { "runs no process" };
            notes.push(format!("receiver {why}"));
        }
        let to = self.lane_of.get(&record.loc).copied();
        if let Some(lane) = to {
            let point = Point { lane, row: self.rows.len(), event: record.event };
            self.points.insert(record.event, point);
        }
        let offers = record
            .offer_fault
            .as_ref()
            .map(|fault| format!("{fault}, while computing the enabled actions"));
        let fault = record.fault.as_ref().map(ToString::to_string).or(offers);
        let end = End::Event {
            number: record.event,
            halted: record.halted,
            fault: fault.map(|fault| printable(&fault)),
            is_action: record.action.is_some(),
        };
        let colour = self.colours.colour_of(&record.header);
        self.rows.push(Row::Arrow(Arrow {
            from: record.cause.and_then(|cause| self.points.get(&cause.event).copied()),
            to,
            end,
            label: self.labels.build_label(&record.header, &record.value, notes),
            colour,
        }));
    }

    /// Adds a row for each message that the event `record` sent and that no event received.
    fn add_unreceived_rows(&mut self, record: &Record) {
        for (index, send) in record.sends.iter().enumerate() {
            let cause = Cause { event: record.event, send: index };
            if send.delay_ms > 0 {
                self.delays.insert(cause, send.delay_ms);
            }
            if send.unknown {
                self.add_send_row(record, send, End::Lost);
            } else if send.external {
                self.add_send_row(record, send, End::Output);
            } else {
                let lost = self.lost.get(&cause).copied().unwrap_or(0);
                for _ in 0..lost {
                    self.drawn.insert(cause);
                    self.add_send_row(record, send, End::Lost);
                }
                let is_told = !self.is_brief || self.otherwise != End::Pending;
                if lost == 0 && is_told && !self.received.contains(&cause) {
                    self.add_send_row(record, send, self.otherwise.clone());
                }
            }
        }
    }

    /// Adds the arrow for `send`, a message of the event `record` that no event received. `end`
    /// says what happened to it.
    fn add_send_row(&mut self, record: &Record, send: &SendRecord, end: End) {
        let mut notes = Vec::new();
        if send.delay_ms > 0 {
            notes.push(format!("after {} ms", send.delay_ms));
        }
        if send.signed {
            notes.push("signed".to_owned());
        }
        if send.to == record.loc {
            notes.push("to itself".to_owned());
        }
        match end {
            End::Lost if send.unknown => {
                notes.push(format!("to unknown {}", printable(send.to.name())));
            }
            End::Lost => notes.push("lost".to_owned()),
            End::Pending => notes.push("pending".to_owned()),
            End::Undelivered => notes.push("undelivered".to_owned()),
            End::Output | End::Event { .. } => {}
        }
        let colour = self.colours.colour_of(&send.header);
        self.rows.push(Row::Arrow(Arrow {
            from: self.points.get(&record.event).copied(),
            to: if send.unknown { None } else { self.lane_of.get(&send.to).copied() },
            end,
            label: self.labels.build_label(&send.header, &send.value, notes),
            colour,
        }));
    }
}

/// Creates a lane for each location of the scene and of the trace, and maps locations to lanes.
fn create_lanes(trace: &Trace, scene: &Scene<'_>) -> (Vec<Lane>, BTreeMap<Loc, usize>) {
    let events = trace.records().iter().map(|record| record.loc);
    let inner = trace.records().iter().flat_map(|record| &record.sends);
    let outer = inner.clone().filter(|send| send.external).map(|send| send.to);
    let inner = inner.filter(|send| !send.external && !send.unknown).map(|send| send.to);
    let nodes = scene.nodes.iter().copied();
    // An external location has its lane on the right, even if it has events.
    let named: BTreeSet<Loc> = scene.external.iter().copied().collect();
    let nodes = nodes.chain(events.chain(inner).filter(|loc| !named.contains(loc)));
    let external = scene.external.iter().copied().chain(outer);
    let all = nodes.map(|loc| (loc, false)).chain(external.map(|loc| (loc, true)));
    let mut lanes = Vec::new();
    let mut lane_of = BTreeMap::new();
    for (loc, external) in all {
        lane_of.entry(loc).or_insert_with(|| {
            lanes.push(Lane { name: printable(loc.name()), external });
            lanes.len() - 1
        });
    }
    (lanes, lane_of)
}
