//! The trace format of real nodes, and its conversion to a [trace](super).
//!
//! Nodes share no clock and no memory, so none of them can number the events of a run. Each program
//! writes the events of its own nodes to a file, a line at a time, before any resulting message
//! leaves the node. So if a node has received a message, the file of the sender contains it, even
//! if the sender was killed. A restarted program appends to its file. [`join`] joins the files of
//! all programs.
//!
//! The first line of a program contains the time in milliseconds since 1970, and the number of its
//! run. The program's messages carry the number of the run over the network:
//!
//! ```text
//! {"live":{"version":1,"run":9162,"time":1766000000000}}
//! ```
//!
//! A line for each event follows, with the milliseconds since that time. It identifies the received
//! message by its sender, the sender's run, and the number of earlier messages on the same link in
//! that run. The rest is as in a trace:
//!
//! ```text
//! {"loc":"n2","time":12,"from":"n1","run":9162,"number":3,"header":["ping"],"value":3,"sends":[…]}
//! ```
//!
//! For a message from a client or the configuration, the line contains the body as an evml
//! expression instead, because no other program has recorded the message. For a message from the
//! configuration, `from` is `null`:
//!
//! ```text
//! {"loc":"n1","time":40,"from":"user","text":"(user, 3)","header":["ask"],"value":["user",3],…}
//! ```
//!
//! For an action, the line instead contains its index among the actions that the process offered:
//!
//! ```text
//! {"loc":"n1","time":60,"action":0,"header":["vote"],"value":3,"sends":[…]}
//! ```
//!
//! If computing the enabled actions fails in the first state of a process, a line contains the
//! run-time error:
//!
//! ```text
//! {"loc":"n1","time":0,"offering":"vote.evml:7:3: division by zero"}
//! ```
//!
//! Messages are sent in the order of the sends of an event. A line is written when a delayed
//! message is sent, and when a message cannot be sent. Both lines contain the number of the event,
//! from 0 at each node of a run, and the index of the send:
//!
//! ```text
//! {"loc":"n1","time":90,"departed":4,"send":1}
//! {"loc":"n1","time":91,"lost":5,"send":0,"why":"the node stops"}
//! ```
//!
//! Some nodes of a program may be Byzantine, and follow no specification. The first line then has
//! version 2, and the events of a Byzantine node contain the bodies of its messages as evml
//! expressions:
//!
//! ```text
//! {"loc":"r4","time":12,"from":"n1","run":9162,"number":3,"lies":["5"],"header":["ping"],…}
//! ```

use super::Record;
use super::write::{write_number_field, write_outcome};
use crate::fault::Fault;
use crate::json;
use crate::loc::Loc;

mod join;

pub use join::{Deployment, JoinError, Joined, is_start, join};

/// The newest version of the format.
pub const VERSION: u64 = 2;

/// The version of files without Byzantine nodes.
const HONEST_VERSION: u64 = 1;

/// The origin of a message that a node has received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The configuration: the node had the message when it started.
    Start,
    /// The message is an action, with this index among the actions that the process offered.
    Action(usize),
    /// A client, which does not record a trace.
    Client(Loc),
    /// A node.
    Node {
        /// The sending node.
        from: Loc,
        /// The number that identifies the run of the sender's program.
        run: u64,
        /// The number of earlier messages on the same link in that run.
        number: u64,
    },
}

/// Identifies a sent message by its event and its index among the sends of that event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sent {
    /// The event, counted from 0 at its node in this run.
    pub event: u64,
    /// The index of the send, from 0.
    pub send: usize,
}

/// Appends the first line of a program's trace file, with the `run` number and the start time.
pub fn write_start(run: u64, time_ms: u64, out: &mut String) {
    write_start_line(HONEST_VERSION, run, time_ms, out);
}

/// Appends the first line of the trace file of a program that has Byzantine nodes.
pub fn write_start_with_liars(run: u64, time_ms: u64, out: &mut String) {
    write_start_line(VERSION, run, time_ms, out);
}

fn write_start_line(version: u64, run: u64, time_ms: u64, out: &mut String) {
    out.push_str("{\"live\":{\"version\":");
    json::write_number(version, out);
    write_number_field("run", run, out);
    write_number_field("time", time_ms, out);
    out.push_str("}}\n");
}

/// Appends the line for the event `record`, whose message came from `origin`. The numbers, the
/// cause and the action index in `record` are ignored. Its time is relative to the start of the
/// program.
pub fn write_event(record: &Record, origin: Origin, out: &mut String) {
    write_origin(record, origin, out);
    write_outcome(record, out);
    out.push('\n');
}

/// Appends the line for an event of a Byzantine node, which includes the bodies of its sends as
/// evml expressions.
pub fn write_event_of_liar(record: &Record, origin: Origin, out: &mut String) {
    write_origin(record, origin, out);
    out.push_str(",\"lies\":");
    json::write_array(&record.sends, out, |send, out| {
        json::write_str(&format!("{:#}", send.value), out);
    });
    write_outcome(record, out);
    out.push('\n');
}

/// Opens the JSON object of an event, and writes its location, its time and the `origin` of its
/// message.
fn write_origin(record: &Record, origin: Origin, out: &mut String) {
    write_loc_and_time(record.loc, record.time_ms, out);
    match origin {
        Origin::Action(_) => {}
        Origin::Start => out.push_str(",\"from\":null"),
        Origin::Client(from) | Origin::Node { from, .. } => {
            out.push_str(",\"from\":");
            json::write_str(from.name(), out);
        }
    }
    match origin {
        Origin::Action(place) => write_number_field("action", place as u64, out),
        Origin::Node { run, number, .. } => {
            write_number_field("run", run, out);
            write_number_field("number", number, out);
        }
        Origin::Start | Origin::Client(_) => {
            out.push_str(",\"text\":");
            json::write_str(&record.value.to_string(), out);
        }
    }
}

/// Appends the line for a process that fails with `fault` when it computes the actions of its first
/// state.
pub fn write_offer_fault(at: Loc, time_ms: u64, fault: &Fault, out: &mut String) {
    write_loc_and_time(at, time_ms, out);
    out.push_str(",\"offering\":");
    json::write_str(&fault.to_string(), out);
    out.push_str("}\n");
}

/// Appends the line of a delayed message that leaves its node now.
pub fn write_departed(at: Loc, time_ms: u64, sent: Sent, out: &mut String) {
    write_loc_and_time(at, time_ms, out);
    write_number_field("departed", sent.event, out);
    write_number_field("send", sent.send as u64, out);
    out.push_str("}\n");
}

/// Appends the line of a message that cannot be sent.
pub fn write_lost(at: Loc, time_ms: u64, sent: Sent, why: &str, out: &mut String) {
    write_loc_and_time(at, time_ms, out);
    write_number_field("lost", sent.event, out);
    write_number_field("send", sent.send as u64, out);
    out.push_str(",\"why\":");
    json::write_str(why, out);
    out.push_str("}\n");
}

/// Opens a JSON object with a location and a time, as in `{"loc":"n1","time":12`.
fn write_loc_and_time(at: Loc, time_ms: u64, out: &mut String) {
    out.push_str("{\"loc\":");
    json::write_str(at.name(), out);
    write_number_field("time", time_ms, out);
}
