//! Lets the caller choose the steps of a simulation, either directly or by replaying a trace.

use std::fmt;

use super::{Flight, Step, World};
use crate::header::Header;
use crate::json::{self, Json};
use crate::loc::Loc;
use crate::process::Process;
use crate::schema::Schema;
use crate::trace::{Cause, Choice, Line, Record, Trace, Written};
use crate::trace::{write_incident, write_record, write_summary};
use crate::value::Value;

/// A message in flight that can be chosen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pending {
    /// The ID of the message.
    pub message: u64,
    /// The sender; `None` if it came from outside.
    pub from: Option<Loc>,
    /// The destination.
    pub to: Loc,
    /// The send that produced the message, or `None` if it came from outside.
    pub cause: Option<Cause>,
    /// Whether the message is ordered with the other messages on its link. That is so if it was
    /// sent without a delay, and neither node has crashed since.
    pub linked: bool,
    /// Whether the receiver has sent the message to itself, and has restarted without its state
    /// since. The message is then lost instead of delivered.
    pub is_forgotten: bool,
    /// The arrival time in virtual milliseconds. Only the timed schedule uses it.
    pub due_ms: u64,
    /// The header of the message.
    pub header: Header,
    /// The body of the message.
    pub value: Value,
    /// Whether the message is signed.
    pub signed: bool,
}

impl Pending {
    /// Returns whether `other` is an earlier message on the same link, so that delivering this
    /// message first would overtake it.
    pub fn is_behind(&self, other: &Self) -> bool {
        let is_same = self.linked && other.linked && (self.from, self.to) == (other.from, other.to);
        is_same && other.message < self.message
    }
}

/// Why a choice cannot be made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// No message with this ID is in flight.
    NotInFlight(u64),
    /// The message does not pass through the network, so it cannot be lost or duplicated.
    Local(u64),
    /// The message is lost: its node sent it to itself before it restarted.
    Forgotten(u64),
    /// The location is not a node.
    NoNode(Loc),
    /// The node has crashed already.
    Crashed(Loc),
    /// The node has not crashed.
    Running(Loc),
    /// The node offers no action with this index.
    NotOffered(Loc, usize),
    /// The specification has no such message, so it cannot be sent to the node.
    NoMessage(Loc),
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotInFlight(message) => write!(f, "no message {message} is in flight"),
            Self::Local(message) => {
                write!(
                    f,
                    "message {message} is for the node that sent it: it does not pass the network"
                )
            }
            Self::Forgotten(message) => {
                write!(f, "message {message} is lost: its node restarted after sending it")
            }
            Self::NoNode(loc) => write!(f, "`{loc}` is not a node"),
            Self::Crashed(loc) => write!(f, "`{loc}` has crashed already"),
            Self::Running(loc) => write!(f, "`{loc}` has not crashed"),
            Self::NotOffered(loc, place) => write!(f, "`{loc}` offers no action {place}"),
            Self::NoMessage(loc) => write!(f, "`{loc}` handles no such message"),
        }
    }
}

impl std::error::Error for Refusal {}

/// The step that a replayed run took instead of the recorded one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Made {
    /// The replay produced a different step or different totals, which are given as a line of a
    /// trace.
    Line(String),
    /// The recorded choice is impossible.
    Refused(Refusal),
}

/// The first difference between a replayed run and its trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The line of the trace with the difference, from 1; `None` for the totals.
    pub line: Option<usize>,
    /// The text of the recorded line.
    pub recorded: String,
    /// The actual step.
    pub made: Made,
}

impl fmt::Display for Divergence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "the replay differs from the trace at line {line}")?,
            None => f.write_str("the replay ends with other totals than the trace")?,
        }
        write!(f, "\n  recorded  {}", self.recorded)?;
        match &self.made {
            Made::Line(line) => write!(f, "\n  now       {line}"),
            Made::Refused(refusal) => write!(f, "\n  now       {refusal}"),
        }
    }
}

impl std::error::Error for Divergence {}

/// Returns whether the trace lines `made` and `recorded` describe the same step, ignoring the
/// source locations of run-time errors. An edit can move these locations without changing the
/// meaning of the specification.
fn same_ignoring_error_sites(made: &str, recorded: &str) -> bool {
    let step = |line| {
        let mut json = Json::parse(line).ok()?;
        if let Json::Object(members) = &mut json {
            for (name, value) in members {
                if let ("fault" | "offering", Json::Str(fault)) = (name.as_str(), value)
                    && let Some(what) = strip_error_site(fault)
                {
                    *fault = what.to_owned();
                }
            }
        }
        Some(json)
    };
    step(made).is_some_and(|made| Some(made) == step(recorded))
}

/// Strips the `file:line:column:` prefix from the error message `fault`. Returns `None` if there is
/// no such prefix.
fn strip_error_site(fault: &str) -> Option<&str> {
    let mut place = fault.splitn(4, ':');
    let _ = place.next()?;
    let line = place.next()?;
    let column = place.next()?;
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    if is_number(line) && is_number(column) { place.next() } else { None }
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// Returns the messages in flight, including boot messages, in the order of their IDs.
    pub fn pending(&self) -> Vec<Pending> {
        let pending = |flight: &Flight<P::Msg>| Pending {
            message: flight.id,
            from: flight.from.map(|from| self.node(from).loc),
            to: self.node(flight.to).loc,
            cause: flight.cause,
            linked: flight.linked,
            is_forgotten: self.is_stale_self_message(flight),
            due_ms: flight.due_ms,
            header: self.schema.header(&flight.msg).clone(),
            value: self.schema.body(&flight.msg),
            signed: self.schema.authentic(&flight.msg),
        };
        self.in_flight.sorted_messages().into_iter().map(pending).collect()
    }

    /// Takes the step that `choice` describes, regardless of the schedule. If the network
    /// duplicates a message that the step sends, the copy is made in a separate step by
    /// [`World::settle`].
    ///
    /// With the timed schedule, messages can still be delivered in any order. Delivering a message
    /// that is not yet due advances the time; delivering an overdue message does not.
    ///
    /// # Errors
    /// If the choice is impossible; nothing has changed then.
    pub fn choose(&mut self, choice: Choice) -> Result<Step, Refusal> {
        let incident = match choice {
            Choice::Deliver(message) => return self.deliver_chosen_message(message),
            Choice::Act(loc, place) => return self.choose_action(loc, place),
            Choice::Lose(message) => {
                let flight = self.take_message_if(message, |flight, forgotten| {
                    if flight.local && !forgotten { Err(Refusal::Local(message)) } else { Ok(()) }
                })?;
                self.advance_clock(self.now_ms);
                self.lose_message(flight)
            }
            Choice::Duplicate(message) => {
                let ticket =
                    self.in_flight.find_ticket(message).ok_or(Refusal::NotInFlight(message))?;
                if self.in_flight.get(ticket).is_some_and(|flight| flight.local) {
                    return Err(Refusal::Local(message));
                }
                self.duplicate_message(ticket)
            }
            Choice::Crash(loc) => {
                let node = self.node_id(loc).ok_or(Refusal::NoNode(loc))?;
                self.advance_clock(self.now_ms);
                self.crash_node(node).ok_or(Refusal::Crashed(loc))?
            }
            Choice::Recover(loc, recovery) => {
                let node = self.node_id(loc).ok_or(Refusal::NoNode(loc))?;
                self.advance_clock(self.now_ms);
                self.recover_node(node, recovery).ok_or(Refusal::Running(loc))?
            }
        };
        Ok(Step::Incident(incident))
    }

    /// Like [`World::choose`], but the step happens at `time_ms` and not at the time that the
    /// network has picked.
    ///
    /// # Errors
    /// If the choice is impossible; only the time has changed then.
    pub fn choose_at(&mut self, choice: Choice, time_ms: u64) -> Result<Step, Refusal> {
        (self.following, self.now_ms) = (true, time_ms);
        let chosen = self.choose(choice);
        self.following = false;
        chosen
    }

    /// Makes the pending duplicates of the messages that were just sent, and returns one step for
    /// each.
    pub fn settle(&mut self) -> Vec<Step> {
        let mut steps = Vec::new();
        while let Some(ticket) = self.copies.pop_front() {
            steps.push(Step::Incident(self.duplicate_message(ticket)));
        }
        steps
    }

    /// Delivers the message with the ID `message`, and returns the recorded event.
    fn deliver_chosen_message(&mut self, message: u64) -> Result<Step, Refusal> {
        let flight = self.take_message_if(message, |_, forgotten| {
            if forgotten { Err(Refusal::Forgotten(message)) } else { Ok(()) }
        })?;
        self.advance_clock(flight.due_ms);
        let mut record: Option<Box<Record>> = None;
        self.deliver_message(flight, None, Some(&mut |made| record = Some(Box::new(made))));
        Ok(Step::Event(record.expect("every event is recorded when asked")))
    }

    /// Removes and returns the in-flight message with the ID `message`, unless `look` rejects it.
    /// `look` receives the message, and a flag for whether its node sent it to itself and has
    /// restarted since.
    fn take_message_if(
        &mut self,
        message: u64,
        look: impl FnOnce(&Flight<P::Msg>, bool) -> Result<(), Refusal>,
    ) -> Result<Flight<P::Msg>, Refusal> {
        let absent = Refusal::NotInFlight(message);
        let ticket = self.in_flight.find_ticket(message).ok_or(absent)?;
        let flight = self.in_flight.get(ticket).ok_or(absent)?;
        look(flight, self.is_stale_self_message(flight))?;
        // A delivered message can no longer be copied.
        self.copies.retain(|copied| *copied != ticket);
        self.in_flight.take_by_ticket(ticket).ok_or(absent)
    }

    /// Replays the recorded step in `line` at its recorded time, regardless of the schedule and the
    /// network.
    ///
    /// # Errors
    /// If the step differs from the recorded one. If it was possible, it has happened anyway.
    pub fn follow(&mut self, line: &Line<'_>) -> Result<Step, Box<Divergence>> {
        let diverges = |made| {
            let recorded = line.text.to_owned();
            Box::new(Divergence { line: Some(line.number), recorded, made })
        };
        // The network's random duplicates are discarded, because the duplicates of the recorded run
        // are steps of the trace.
        self.copies.clear();
        (self.following, self.now_ms) = (true, line.time_ms);
        let chosen = if line.is_lie {
            self.replay_byzantine_message(line)
        } else {
            self.choose(line.choice)
        };
        self.following = false;
        self.copies.clear();
        let step = chosen.map_err(|refusal| diverges(Made::Refused(refusal)))?;
        let mut text = String::with_capacity(line.text.len());
        match &step {
            Step::Event(record) => {
                write_record(&record.as_recorded_in_version(line.version), &mut text)
            }
            Step::Incident(incident) => write_incident(incident, &mut text),
        }
        if text == line.text || same_ignoring_error_sites(&text, line.text) {
            return Ok(step);
        }
        Err(diverges(Made::Line(text)))
    }

    /// Replays the recorded run `written`. This world must be new, and the same messages must have
    /// been posted to it. The seed, schedule, network and crashes in its options have no effect.
    ///
    /// # Errors
    /// If the run diverges from the trace.
    pub fn replay(&mut self, written: &Written<'_>) -> Result<Trace, Box<Divergence>> {
        let mut records = Vec::new();
        let mut incidents = Vec::new();
        for line in &written.lines {
            match self.follow(line)? {
                Step::Event(record) => records.push(*record),
                Step::Incident(incident) => incidents.push(incident),
            }
        }
        self.confirm(written.summary)?;
        let trace = Trace::new(records, self.summary()).with_incidents(incidents);
        Ok(trace.with_posted(written.posted.clone()).with_end(written.end))
    }

    /// Checks that the totals of this run equal `summary`, the last line of a trace.
    ///
    /// # Errors
    /// If they differ.
    pub fn confirm(&self, summary: &str) -> Result<(), Box<Divergence>> {
        let mut text = String::new();
        write_summary(self.summary(), &mut text);
        if json::same(&text, summary) {
            return Ok(());
        }
        let recorded = summary.to_owned();
        Err(Box::new(Divergence { line: None, recorded, made: Made::Line(text) }))
    }
}
