//! The history of a run, in order. Only this module depends on how runs are recorded.
//!
//! A trace contains only events. The actions of the environment and the states of processes are
//! observed while the world is stepped. They are merged with the trace here, by step number.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_runtime::trace::{self, Cause, Happening, Record, Trace};
use evc_runtime::{Header, Loc, Value};

use crate::columns::printable;
use crate::contrast::{Widths, shorten_together, shortened};
use crate::remembered::{Remembered, State};

/// The maximum printed width of a state variable's value.
const STATE_COLUMNS_MAX: usize = 1000;

/// The width limits for showing the old and the new value of a variable together.
const CHANGE_WIDTHS: Widths = Widths { shared: 32, differing: 200, distinct: 200 };

/// An action of the environment, which is not an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    /// The number of its step.
    pub step: u64,
    /// The action.
    pub deed: Deed,
}

impl Incident {
    /// Converts an incident of a trace to the form that a chart shows. Returns `None` for a
    /// duplication, because a duplicate is visible where it arrives.
    pub fn of(incident: &trace::Incident) -> Option<Self> {
        let deed = match incident.happening {
            Happening::Lost { to, cause, .. } => Deed::Lost { to, cause },
            Happening::Crashed(loc) => Deed::Crash(loc),
            Happening::Recovered(loc, _) => Deed::Recovery(loc),
            Happening::Duplicated { .. } => return None,
        };
        Some(Self { step: incident.step, deed })
    }
}

/// Returns the incidents of `trace` that a chart shows. `first` maps the sequence number of a
/// message from outside to its header and body, which the trace contains only if the message
/// arrives.
pub fn chart_incidents(
    trace: &Trace,
    first: impl Fn(u64) -> Option<(Header, Value)>,
) -> Vec<Incident> {
    let originals = originals_of_duplicates(trace);
    let named = |incident: &trace::Incident| {
        let Happening::Lost { message, to, cause: None } = incident.happening else { return None };
        let (header, body) = first(originals.get(&message).copied().unwrap_or(message))?;
        Some(Incident { step: incident.step, deed: Deed::LostFirst { to, header, body } })
    };
    trace
        .incidents()
        .iter()
        .filter_map(|incident| named(incident).or_else(|| Incident::of(incident)))
        .collect()
}

/// Maps the sequence number of each duplicate to that of the original message.
pub fn originals_of_duplicates(trace: &Trace) -> BTreeMap<u64, u64> {
    let mut originals = BTreeMap::new();
    for incident in trace.incidents() {
        if let Happening::Duplicated { message, copy, .. } = incident.happening {
            originals.insert(copy, originals.get(&message).copied().unwrap_or(message));
        }
    }
    originals
}

/// An action of the environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Deed {
    /// One copy of a message was lost.
    Lost {
        /// The destination of the message.
        to: Loc,
        /// The send that produced the message; `None` if it came from outside the system.
        cause: Option<Cause>,
    },
    /// One copy of a message from outside the system was lost, and its content is known.
    LostFirst {
        /// The destination of the message.
        to: Loc,
        /// Its header.
        header: Header,
        /// Its body.
        body: Value,
    },
    /// The process at this location crashed.
    Crash(Loc),
    /// The process at this location restarted.
    Recovery(Loc),
    /// The network was partitioned into these groups of locations: no message passes between them.
    Partition(Vec<Vec<Loc>>),
    /// These groups of locations were reconnected.
    Heal(Vec<Vec<Loc>>),
    /// The rest of the run repeats forever.
    Repeat,
}

/// State variables, each with its value in evml syntax.
pub type Variables = Vec<(String, String)>;

/// The change of a state variable by an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Changed {
    /// The variable.
    pub name: String,
    /// The previous value, without parts that it shares with the new one.
    pub before: String,
    /// The new value, shortened in the same way.
    pub after: String,
    /// The new value in full.
    pub whole: String,
}

/// Facts about an event that its trace does not contain.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// The virtual time, in milliseconds, if the schedule has one.
    pub time_ms: Option<u64>,
    /// The variables that a restart had reset before this event, with their new values.
    pub resets: Variables,
    /// The state variables that the event changed.
    pub changes: Vec<Changed>,
}

/// The states of all processes during a run, stored as changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Journal {
    /// The states before the first event.
    pub starts: Vec<(Loc, Variables)>,
    /// The facts about each event, by its number.
    pub moments: Vec<Moment>,
    /// For each event, the state variables that it changed, with the process's own names and
    /// values.
    pub changed: Vec<State>,
    /// How states are printed.
    remembered: Arc<Remembered>,
    now: Vec<Now>,
}

/// The current state of a location, with which the next one is compared.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Now {
    loc: Loc,
    /// The state as the process reports it.
    whole: State,
    /// The state as it is printed.
    state: State,
    resets: Variables,
}

impl Journal {
    /// Starts with the initial states of the processes.
    pub fn new(states: Vec<(Loc, State)>, remembered: Arc<Remembered>) -> Self {
        let now = |(loc, whole): (Loc, State)| {
            let state = remembered.shown(loc, whole.clone());
            Now { loc, whole, state, resets: Variables::new() }
        };
        let now: Vec<Now> = states.into_iter().map(now).collect();
        let starts = now.iter().map(|now| {
            (
                now.loc,
                now.state.iter().map(|variable| format_variable(&remembered, variable)).collect(),
            )
        });
        let starts = starts.collect();
        Self { starts, moments: Vec::new(), changed: Vec::new(), remembered, now }
    }

    /// Records an event at `loc`, after which the process has the state `whole`.
    pub fn enter(&mut self, loc: Loc, whole: State, time_ms: Option<u64>) {
        let remembered = Arc::clone(&self.remembered);
        let state = remembered.shown(loc, whole.clone());
        let now = self.current_state_mut(loc);
        let changed = whole.iter().filter(|variable| !now.whole.contains(variable));
        let changed = changed.cloned().collect();
        let changes = state.iter().filter(|variable| !now.state.contains(variable));
        let changes = changes.map(|variable @ (name, value)| {
            let spelling = remembered.spellings.variable(name);
            let before = now.state.iter().find(|(other, _)| other == name);
            let values = before.map(|(_, before)| before).into_iter().chain([value]);
            let texts = values.map(|value| printable(&spelling.write(value).to_string()));
            let mut texts = shorten_together(&texts.collect::<Vec<_>>(), CHANGE_WIDTHS);
            let after = texts.pop().expect("the new value has a text");
            let before = texts.pop().unwrap_or_default();
            let (name, whole) = format_variable(&remembered, variable);
            Changed { name, before, after, whole }
        });
        let changes = changes.collect();
        let resets = std::mem::take(&mut now.resets);
        (now.whole, now.state) = (whole, state);
        self.moments.push(Moment { time_ms, resets, changes });
        self.changed.push(changed);
    }

    /// Records that a process has restarted in the given state, which is not an event.
    pub fn begin_anew(&mut self, loc: Loc, whole: State) {
        let remembered = Arc::clone(&self.remembered);
        let state = remembered.shown(loc, whole.clone());
        let now = self.current_state_mut(loc);
        let other = state.iter().filter(|variable| !now.state.contains(variable));
        now.resets = other.map(|variable| format_variable(&remembered, variable)).collect();
        (now.whole, now.state) = (whole, state);
    }

    /// Returns the current state of `loc`, and adds an empty state if the location is new.
    fn current_state_mut(&mut self, loc: Loc) -> &mut Now {
        let place = self.now.iter().position(|known| known.loc == loc).unwrap_or_else(|| {
            let whole = State::new();
            let state = State::new();
            self.now.push(Now { loc, whole, state, resets: Variables::new() });
            self.now.len() - 1
        });
        self.now.get_mut(place).expect("it was found or put there")
    }
}

/// Formats the name and the value of a state variable for printing, and shortens a very long value.
fn format_variable(remembered: &Remembered, (name, value): &(String, Value)) -> (String, String) {
    let text = remembered.spellings.variable(name).write(value).to_string();
    (printable(name), shortened(&printable(&text), STATE_COLUMNS_MAX))
}

/// An entry of a history.
#[derive(Clone, Copy)]
pub enum Entry<'a> {
    /// An event.
    Event(&'a Record),
    /// An action of the environment.
    Deed(&'a Deed),
}

/// Merges the events of `trace` with `incidents`, in the order of their steps.
pub fn entries<'a>(trace: &'a Trace, incidents: &'a [Incident]) -> Vec<Entry<'a>> {
    let mut incidents = incidents.iter().peekable();
    let mut entries = Vec::new();
    for record in trace.records() {
        while let Some(incident) = incidents.next_if(|incident| incident.step <= record.step) {
            entries.push(Entry::Deed(&incident.deed));
        }
        entries.push(Entry::Event(record));
    }
    entries.extend(incidents.map(|incident| Entry::Deed(&incident.deed)));
    entries
}
