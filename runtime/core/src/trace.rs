//! The record of a run, step by step.
//!
//! Simulated, real and verified runs are recorded in the same format: JSON Lines, one object per
//! line. Equal runs give equal bytes, so comparing two engines means comparing two texts. A trace
//! contains every choice of the environment, so the run can be replayed from it.
//!
//! The first line contains the version of the format. Readers reject unknown versions:
//!
//! ```text
//! {"trace":{"version":3}}
//! ```
//!
//! A line for each step follows, in order. All have the number of the step and the virtual time in
//! milliseconds. Messages in flight are numbered: boot messages and messages from outside first,
//! then those that events send to nodes, and copies when they appear. An event is the receipt of a
//! message:
//!
//! ```text
//! {"step":7,"time":12,"event":6,"loc":"n2","message":8,"cause":5,"send":0,"header":["ping"],
//!  "value":3,"sends":[{"to":"n1","delay":0,"header":["pong"],"value":null}]}
//! ```
//!
//! (The example is a single line.) `cause` is the event that sent the message, and `send` is the
//! index of the send; a message that no event sent has `"cause":null` and no `send`. A send to an
//! external location has `"external":true`, and a send to an unknown location has `"unknown":true`.
//! A signed message has `"signed":true` after its value, both where it is sent and where it is
//! received. An event without a process to handle the message has `"halted":true`. An event that
//! failed has the run-time error in `fault`. Values are written as in [`json`](crate::json).
//!
//! An action is an event without a sender, so its cause is `null`. The cause is followed by the
//! action's index among the actions that the process offered, such as `"action":1`. Its message
//! receives the next number when it happens. If computing the enabled actions fails after an event,
//! the run-time error is in `offering`. The process then offers no action until its next event.
//!
//! The other steps are not events. They name the message or the node:
//!
//! ```text
//! {"step":8,"time":12,"lost":9,"to":"n1","cause":6,"send":0}
//! {"step":9,"time":13,"duplicated":10,"copy":11,"to":"n1","cause":6,"send":1}
//! {"step":10,"time":14,"crashed":"n3"}
//! {"step":11,"time":64,"recovered":"n3","state":"fresh"}
//! ```
//!
//! A node recovers with its initial state, `fresh`, or with the one it crashed with, `kept`. The
//! last line contains the totals; a text without it is incomplete:
//!
//! ```text
//! {"summary":{"events":7,"outputs":0,"pending":1,"faults":0,"lost":1,"duplicated":1,
//!  "crashed":1,"recovered":1}}
//! ```
//!
//! Messages that clients have sent during a run are not in the configuration. They follow the first
//! line, with their bodies as evml expressions, and are in flight from the start:
//!
//! ```text
//! {"posted":"n1","header":["ask"],"text":"(user, 3)"}
//! ```
//!
//! A signed posted message has `"signed":true` at the end.
//!
//! Some locations may be Byzantine nodes (`liars`), which run no process and send arbitrary
//! messages. The first line then contains their names. An event that receives a Byzantine message
//! has the cause `null`, followed by the sender's name and the body as an evml expression. The
//! message receives the next number when the event happens:
//!
//! ```text
//! {"trace":{"version":6,"liars":["r4"]}}
//! {"step":7,"time":12,"event":6,"loc":"n2","message":8,"cause":null,"liar":"r4","text":"5",…}
//! ```
//!
//! The first line also says how the run [ends](End), unless its steps show that nothing is left to
//! do. Nodes that have crashed and not recovered have stopped for good.
//!
//! | member | the run |
//! |---|---|
//! | `"cut":true` | was stopped although more had to happen, so it violates no liveness property |
//! | `"complete":true` | ends here; no message that is still in flight has to arrive |
//! | `"cycle":12` | repeats its steps from the step 12 on for ever |
//!
//! A trace with posted messages has version 4, a trace with actions has version 5, a trace with
//! Byzantine nodes has version 6, and a trace with `complete` or `cycle` has version 7; all others
//! have version 3. Real nodes write another format,
//! [`live`], which is converted to such a trace.
//!
//! Lines with a `claim`, the verdicts on the properties of the specification, may follow; they are
//! not part of the trace.
//!
//! Version 2 did not record signatures; its traces are replayed without comparing signatures.
//! Version 1, which had no first line, recorded only events.

use crate::fault::Fault;
use crate::header::Header;
use crate::loc::Loc;
use crate::value::Value;

pub mod live;
mod read;
#[cfg(test)]
mod tests;
mod write;

pub use read::{Entry, Head, Line, Parser, TraceError, Written};
pub use write::{write_incident, write_record, write_summary};

/// The newest version of the format.
pub const VERSION: u64 = 7;

/// The version of traces with Byzantine nodes that are neither complete nor have a cycle.
const LIARS_VERSION: u64 = 6;

/// The version of traces with actions, but without Byzantine nodes.
const ACTIONS_VERSION: u64 = 5;

/// The version of traces with posted messages, but without actions.
const POSTED_VERSION: u64 = 4;

/// The version of traces with neither actions nor posted messages.
const PLAIN_VERSION: u64 = 3;

/// The oldest version that can be read.
pub const OLDEST_VERSION: u64 = 2;

/// The first version that records which messages are signed.
const SIGNED_SINCE: u64 = 3;

/// Identifies the send that produced a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Cause {
    /// The event that sent the message.
    pub event: u64,
    /// The index of the send among the sends of that event.
    pub send: usize,
}

/// One message sent at an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SendRecord {
    /// The destination.
    pub to: Loc,
    /// The delay in milliseconds.
    pub delay_ms: u64,
    /// The header of the message.
    pub header: Header,
    /// The body of the message.
    pub value: Value,
    /// Whether a process has signed the message.
    pub signed: bool,
    /// Whether its destination is external, so that it is an output.
    pub external: bool,
    /// Whether its destination is unknown to the system.
    pub unknown: bool,
}

/// The record of one event: the message that a node received, and what it did in response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The number of the step, from 0. Losses, duplications, crashes and recoveries are steps but
    /// not events, so the step numbers of events have gaps.
    pub step: u64,
    /// The number of the event, counted from 0 without gaps.
    pub event: u64,
    /// When it happened, in virtual milliseconds.
    pub time_ms: u64,
    /// The ID of the message received.
    pub message: u64,
    /// The location at which the event happened.
    pub loc: Loc,
    /// The send that produced the message, or `None` if it came from outside or is an action.
    pub cause: Option<Cause>,
    /// If the event is an action, its index among the actions that the process offered.
    pub action: Option<usize>,
    /// The Byzantine node that sent the message, if any.
    pub liar: Option<Loc>,
    /// The header of the message received.
    pub header: Header,
    /// The body of the message received.
    pub value: Value,
    /// Whether a process has signed the message received.
    pub signed: bool,
    /// The sent messages, in order.
    pub sends: Vec<SendRecord>,
    /// Whether no process handled the message: the process had halted or crashed, or never existed.
    pub halted: bool,
    /// The run-time error of the event, if it failed.
    pub fault: Option<Fault>,
    /// The run-time error, if any, that occurred when the process computed its actions after the
    /// event.
    pub offer_fault: Option<Fault>,
}

/// A step that is not an event: a loss, a duplication, a crash or a recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    /// The number of the step.
    pub step: u64,
    /// When it happened, in virtual milliseconds.
    pub time_ms: u64,
    /// What happened.
    pub happening: Happening,
}

/// A step of the environment that is not an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Happening {
    /// A message was lost.
    Lost {
        /// The ID of the lost message.
        message: u64,
        /// The destination of the message.
        to: Loc,
        /// The send that produced the message, or `None` if it came from outside.
        cause: Option<Cause>,
    },
    /// A message was duplicated.
    Duplicated {
        /// The ID of the original message.
        message: u64,
        /// The ID of the copy.
        copy: u64,
        /// The destination of both messages.
        to: Loc,
        /// The send that produced the original, or `None` if it came from outside.
        cause: Option<Cause>,
    },
    /// A node crashed.
    Crashed(Loc),
    /// A node recovered.
    Recovered(Loc, Recovery),
}

/// The state with which a node recovers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Recovery {
    /// The node restarts in its initial state. It boots again if nodes boot, and the messages that
    /// it had sent to itself are lost.
    Fresh,
    /// The state that it had when it crashed.
    Kept,
}

/// A message from a client, which neither an event nor the configuration has sent. It is in flight
/// from the start of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Posted {
    /// The destination.
    pub to: Loc,
    /// The header of the message.
    pub header: Header,
    /// The body of the message, as an evml expression.
    pub text: String,
    /// Whether the message is signed.
    pub signed: bool,
}

/// A choice of the environment: the part of a step that no process decides. Messages are identified
/// by their IDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Choice {
    /// A message is received.
    Deliver(u64),
    /// A node takes the action with this index among the actions that it offers.
    Act(Loc, usize),
    /// A message is lost.
    Lose(u64),
    /// A message is duplicated.
    Duplicate(u64),
    /// A node crashes.
    Crash(Loc),
    /// A node recovers.
    Recover(Loc, Recovery),
}

impl Record {
    /// The choice that led to the event.
    pub fn choice(&self) -> Choice {
        match self.action {
            Some(place) => Choice::Act(self.loc, place),
            None => Choice::Deliver(self.message),
        }
    }

    /// Returns a copy of the event as a trace of format `version` records it. Old versions omit the
    /// `signed` flags.
    pub(crate) fn as_recorded_in_version(&self, version: u64) -> Self {
        let mut record = self.clone();
        if version < SIGNED_SINCE {
            record.signed = false;
            for send in &mut record.sends {
                send.signed = false;
            }
        }
        record
    }
}

impl Incident {
    /// The choice that led to this step.
    pub fn choice(&self) -> Choice {
        match self.happening {
            Happening::Lost { message, .. } => Choice::Lose(message),
            Happening::Duplicated { message, .. } => Choice::Duplicate(message),
            Happening::Crashed(loc) => Choice::Crash(loc),
            Happening::Recovered(loc, recovery) => Choice::Recover(loc, recovery),
        }
    }
}

/// Totals of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// How many events there were.
    pub events: u64,
    /// How many messages went to external locations.
    pub outputs: u64,
    /// How many messages were still in flight at the end.
    pub pending: u64,
    /// The number of run-time errors, in events and in the computation of offered actions.
    pub faults: u64,
    /// How many messages were lost.
    pub lost: u64,
    /// How many messages were duplicated.
    pub duplicated: u64,
    /// How many times a node crashed.
    pub crashed: u64,
    /// How many times a node recovered.
    pub recovered: u64,
}

/// How a run goes on after the last step of its trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum End {
    /// The trace does not say. The run is judged as it stands.
    #[default]
    Unstated,
    /// The run was stopped although more had to happen.
    Cut,
    /// The run ends. Messages may be in flight and actions enabled, but none of them has to happen.
    Complete,
    /// The last steps repeat for ever.
    Cycle {
        /// The number of the first step that repeats.
        first: u64,
    },
}

impl End {
    /// Returns whether the run is complete or has a cycle, so that all its future is known.
    pub fn is_known(self) -> bool {
        matches!(self, Self::Complete | Self::Cycle { .. })
    }
}

/// A recorded run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    liars: Vec<Loc>,
    posted: Vec<Posted>,
    records: Vec<Record>,
    incidents: Vec<Incident>,
    summary: Summary,
    end: End,
}

impl Trace {
    /// Creates a trace from the event `records` and the totals in `summary`, without other steps.
    pub fn new(records: Vec<Record>, summary: Summary) -> Self {
        let liars = Vec::new();
        let posted = Vec::new();
        Self { liars, posted, records, incidents: Vec::new(), summary, end: End::Unstated }
    }

    /// Returns the trace with `incidents` as its losses, duplications, crashes and recoveries, in
    /// order.
    #[must_use]
    pub fn with_incidents(self, incidents: Vec<Incident>) -> Self {
        Self { incidents, ..self }
    }

    /// Returns the trace with `liars` as its Byzantine nodes.
    #[must_use]
    pub fn with_liars(self, liars: Vec<Loc>) -> Self {
        Self { liars, ..self }
    }

    /// Returns the trace with `posted` as the messages that clients sent, besides the messages of
    /// the configuration.
    #[must_use]
    pub fn with_posted(self, posted: Vec<Posted>) -> Self {
        Self { posted, ..self }
    }

    /// Returns the trace with a flag for whether a limit stopped the run early. Such a run violates
    /// no liveness property.
    #[must_use]
    pub fn with_cut(self, is_cut: bool) -> Self {
        self.with_end(if is_cut { End::Cut } else { End::Unstated })
    }

    /// Returns the trace with `end` as the way in which its run goes on.
    #[must_use]
    pub fn with_end(self, end: End) -> Self {
        Self { end, ..self }
    }

    /// Returns how the run goes on after the last step.
    pub fn end(&self) -> End {
        self.end
    }

    /// Returns whether the run was stopped early, although more had to happen.
    pub fn is_cut(&self) -> bool {
        self.end == End::Cut
    }

    /// Appends `later`, the continuation of this run. The totals of `later` must cover both parts.
    #[must_use]
    pub fn followed_by(mut self, later: Self) -> Self {
        self.records.extend(later.records);
        self.incidents.extend(later.incidents);
        Self { summary: later.summary, ..self }
    }

    /// The events in the order they happened.
    pub fn records(&self) -> &[Record] {
        &self.records
    }

    /// Returns the messages that clients sent, besides the messages of the configuration.
    pub fn posted(&self) -> &[Posted] {
        &self.posted
    }

    /// Returns the Byzantine nodes of the run.
    pub fn liars(&self) -> &[Loc] {
        &self.liars
    }

    /// The steps that are not events, in order.
    pub fn incidents(&self) -> &[Incident] {
        &self.incidents
    }

    /// Returns the counts of events, outputs and failures.
    pub fn summary(&self) -> Summary {
        self.summary
    }

    /// Returns the lines of the trace that precede the steps: the version line and the posted
    /// messages.
    pub fn preamble(&self) -> String {
        let mut out = String::new();
        let acts = |record: &Record| record.action.is_some() || record.offer_fault.is_some();
        let has_actions = self.records.iter().any(acts);
        write::write_head(&self.liars, &self.posted, has_actions, self.end, &mut out);
        out
    }

    /// The trace as JSON Lines.
    pub fn to_json_lines(&self) -> String {
        let mut out = self.preamble();
        let mut incidents = self.incidents.iter().peekable();
        for record in &self.records {
            while let Some(incident) = incidents.next_if(|incident| incident.step < record.step) {
                write_incident(incident, &mut out);
                out.push('\n');
            }
            write_record(record, &mut out);
            out.push('\n');
        }
        for incident in incidents {
            write_incident(incident, &mut out);
            out.push('\n');
        }
        write_summary(self.summary, &mut out);
        out.push('\n');
        out
    }
}
