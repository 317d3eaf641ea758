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
//! For an action, the line instead contains its place among the actions that the process offered:
//!
//! ```text
//! {"loc":"n1","time":60,"action":0,"header":["vote"],"value":3,"sends":[…]}
//! ```
//!
//! If a process cannot say in its first state which actions may happen, a line contains the fault:
//!
//! ```text
//! {"loc":"n1","time":0,"offering":"vote.evml:7:3: division by zero"}
//! ```
//!
//! Messages are sent in the order of the sends of an event. A delayed message gets a line when it
//! is sent, and a message that cannot be sent also gets a line. Both lines contain the number of
//! the event, from 0 at each node of a run, and the index of the send:
//!
//! ```text
//! {"loc":"n1","time":90,"departed":4,"send":1}
//! {"loc":"n1","time":91,"lost":5,"send":0,"why":"the node stops"}
//! ```
//!
//! Some nodes of a program may be *liars*, which follow no specification. The first line then has
//! version 2, and the events of a liar contain the bodies of its messages as evml expressions:
//!
//! ```text
//! {"loc":"r4","time":12,"from":"n1","run":9162,"number":3,"lies":["5"],"header":["ping"],…}
//! ```

use super::Record;
use super::write::{write_member, write_outcome};
use crate::fault::Fault;
use crate::json;
use crate::loc::Loc;

mod join;

pub use join::{Deployment, JoinError, Joined, is_start, join};

/// The newest version of the format.
pub const VERSION: u64 = 2;

/// The version without liars.
const HONEST_VERSION: u64 = 1;

/// The origin of a message that a node has received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The configuration: the node had the message when it started.
    Start,
    /// No sender: it is an action, at this place among those that the process offered.
    Action(usize),
    /// A client, which does not record a trace.
    Client(Loc),
    /// A node.
    Node {
        /// The node.
        from: Loc,
        /// The run of its program.
        run: u64,
        /// The number of earlier messages on the same link in that run.
        number: u64,
    },
}

/// A message that an event has sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sent {
    /// The event, counted from 0 at its node in this run.
    pub event: u64,
    /// The index of the send, from 0.
    pub send: usize,
}

/// Appends the line with which a program begins.
pub fn write_start(run: u64, time_ms: u64, out: &mut String) {
    start(HONEST_VERSION, run, time_ms, out);
}

/// Appends the first line of a program in which some nodes lie.
pub fn write_start_with_liars(run: u64, time_ms: u64, out: &mut String) {
    start(VERSION, run, time_ms, out);
}

fn start(version: u64, run: u64, time_ms: u64, out: &mut String) {
    out.push_str("{\"live\":{\"version\":");
    json::write_number(version, out);
    write_member("run", run, out);
    write_member("time", time_ms, out);
    out.push_str("}}\n");
}

/// Appends the line of an event. Ignores the numbers, the cause and the action's place in `record`.
/// The time of `record` is relative to the start of the program.
pub fn write_event(record: &Record, origin: Origin, out: &mut String) {
    write_origin(record, origin, out);
    write_outcome(record, out);
    out.push('\n');
}

/// Appends the line of an event of a liar.
pub fn write_event_of_liar(record: &Record, origin: Origin, out: &mut String) {
    write_origin(record, origin, out);
    out.push_str(",\"lies\":");
    json::write_array(&record.sends, out, |send, out| {
        json::write_str(&format!("{:#}", send.value), out);
    });
    write_outcome(record, out);
    out.push('\n');
}

fn write_origin(record: &Record, origin: Origin, out: &mut String) {
    write_place(record.loc, record.time_ms, out);
    match origin {
        Origin::Action(_) => {}
        Origin::Start => out.push_str(",\"from\":null"),
        Origin::Client(from) | Origin::Node { from, .. } => {
            out.push_str(",\"from\":");
            json::write_str(from.name(), out);
        }
    }
    match origin {
        Origin::Action(place) => write_member("action", place as u64, out),
        Origin::Node { run, number, .. } => {
            write_member("run", run, out);
            write_member("number", number, out);
        }
        Origin::Start | Origin::Client(_) => {
            out.push_str(",\"text\":");
            json::write_str(&record.value.to_string(), out);
        }
    }
}

/// Appends the line of a process that faults when it computes the actions of its first state.
pub fn write_offer_fault(at: Loc, time_ms: u64, fault: &Fault, out: &mut String) {
    write_place(at, time_ms, out);
    out.push_str(",\"offering\":");
    json::write_str(&fault.to_string(), out);
    out.push_str("}\n");
}

/// Appends the line of a delayed message that leaves its node now.
pub fn write_departed(at: Loc, time_ms: u64, sent: Sent, out: &mut String) {
    write_place(at, time_ms, out);
    write_member("departed", sent.event, out);
    write_member("send", sent.send as u64, out);
    out.push_str("}\n");
}

/// Appends the line of a message that cannot be sent.
pub fn write_lost(at: Loc, time_ms: u64, sent: Sent, why: &str, out: &mut String) {
    write_place(at, time_ms, out);
    write_member("lost", sent.event, out);
    write_member("send", sent.send as u64, out);
    out.push_str(",\"why\":");
    json::write_str(why, out);
    out.push_str("}\n");
}

fn write_place(at: Loc, time_ms: u64, out: &mut String) {
    out.push_str("{\"loc\":");
    json::write_str(at.name(), out);
    write_member("time", time_ms, out);
}
