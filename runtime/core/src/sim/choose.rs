//! Lets the caller choose the steps of a world, by hand or from a trace.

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
    /// Its number.
    pub message: u64,
    /// The sender; `None` if it came from outside.
    pub from: Option<Loc>,
    /// Where it goes.
    pub to: Loc,
    /// The send that it comes from; `None` if it came from outside.
    pub cause: Option<Cause>,
    /// Whether it is ordered with other messages on its link: it was sent without a delay, and
    /// neither node has crashed since.
    pub linked: bool,
    /// When it arrives, in virtual milliseconds. Only the timed schedule looks at it.
    pub due_ms: u64,
    /// Its header.
    pub header: Header,
    /// Its body.
    pub value: Value,
    /// Whether it is signed.
    pub signed: bool,
}

impl Pending {
    /// Whether `other` is an earlier message on the same link, which this message could overtake in
    /// this world.
    pub fn is_behind(&self, other: &Self) -> bool {
        let is_same = self.linked && other.linked && (self.from, self.to) == (other.from, other.to);
        is_same && other.message < self.message
    }
}

/// Why a choice cannot be made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// No message of this number is in flight.
    NotInFlight(u64),
    /// The message does not pass the network, so it cannot be lost or duplicated.
    Local(u64),
    /// The message is lost: its node sent it to itself before it restarted.
    Forgotten(u64),
    /// No node is there.
    NoNode(Loc),
    /// The node has crashed already.
    Crashed(Loc),
    /// The node has not crashed.
    Running(Loc),
    /// The node offers no action at this place.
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
    /// Another step or other totals, as they would be written.
    Line(String),
    /// The recorded choice is impossible.
    Refused(Refusal),
}

/// The first difference between a replayed run and its trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The line of the trace with the difference, from 1; `None` for the totals.
    pub line: Option<usize>,
    /// The line of the trace.
    pub recorded: String,
    /// The actual step.
    pub made: Made,
}

impl fmt::Display for Divergence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "the run leaves the trace at line {line}")?,
            None => f.write_str("the run ends with other totals than the trace")?,
        }
        write!(f, "\n  recorded  {}", self.recorded)?;
        match &self.made {
            Made::Line(line) => write!(f, "\n  now       {line}"),
            Made::Refused(refusal) => write!(f, "\n  now       {refusal}"),
        }
    }
}

impl std::error::Error for Divergence {}

/// Whether two lines describe the same step, ignoring the place of a fault: places change when the
/// text is edited, without changing the specification.
fn same_but_for_place(made: &str, recorded: &str) -> bool {
    let step = |line| {
        let mut json = Json::parse(line).ok()?;
        if let Json::Object(members) = &mut json {
            for (name, value) in members {
                if let ("fault" | "offering", Json::Str(fault)) = (name.as_str(), value)
                    && let Some(what) = without_place(fault)
                {
                    *fault = what.to_owned();
                }
            }
        }
        Some(json)
    };
    step(made).is_some_and(|made| Some(made) == step(recorded))
}

/// The fault without its file, line and column.
fn without_place(fault: &str) -> Option<&str> {
    let mut place = fault.splitn(4, ':');
    let _ = place.next()?;
    let line = place.next()?;
    let column = place.next()?;
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    place.next().filter(|_| is_number(line) && is_number(column))
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// The messages in flight, boot messages included, in the order of their numbers.
    pub fn pending(&self) -> Vec<Pending> {
        let pending = |flight: &Flight<P::Msg>| Pending {
            message: flight.id,
            from: flight.from.map(|from| self.node(from).loc),
            to: self.node(flight.to).loc,
            cause: flight.cause,
            linked: flight.linked,
            due_ms: flight.due_ms,
            header: self.schema.header(&flight.msg).clone(),
            value: self.schema.body(&flight.msg),
            signed: self.schema.authentic(&flight.msg),
        };
        self.in_flight.flights().into_iter().map(pending).collect()
    }

    /// Takes the chosen step, regardless of the schedule. If the network copies a message that is
    /// sent, the copy is a separate step of [`World::settle`].
    ///
    /// In timed order, messages can be delivered in any order. Delivering a message that is not yet
    /// due advances the time; delivering an overdue message does not.
    ///
    /// # Errors
    /// If the choice is impossible; nothing has changed then.
    pub fn choose(&mut self, choice: Choice) -> Result<Step, Refusal> {
        let incident = match choice {
            Choice::Deliver(message) => return self.receive(message),
            Choice::Act(loc, place) => return self.choose_action(loc, place),
            Choice::Lose(message) => {
                let flight = self.find(message, |flight, forgotten| {
                    if flight.local && !forgotten { Err(Refusal::Local(message)) } else { Ok(()) }
                })?;
                self.tick(self.now_ms);
                self.lose(flight)
            }
            Choice::Duplicate(message) => {
                let ticket = self.in_flight.find(message).ok_or(Refusal::NotInFlight(message))?;
                if self.in_flight.get(ticket).is_some_and(|flight| flight.local) {
                    return Err(Refusal::Local(message));
                }
                self.duplicate(ticket)
            }
            Choice::Crash(loc) => {
                let node = self.number(loc).ok_or(Refusal::NoNode(loc))?;
                self.tick(self.now_ms);
                self.crash(node).ok_or(Refusal::Crashed(loc))?
            }
            Choice::Recover(loc, recovery) => {
                let node = self.number(loc).ok_or(Refusal::NoNode(loc))?;
                self.tick(self.now_ms);
                self.recover(node, recovery).ok_or(Refusal::Running(loc))?
            }
        };
        Ok(Step::Incident(incident))
    }

    /// Like [`World::choose`], at a given time instead of the one that the network has drawn.
    ///
    /// # Errors
    /// If the choice is impossible; only the time has changed then.
    pub fn choose_at(&mut self, choice: Choice, time_ms: u64) -> Result<Step, Refusal> {
        (self.following, self.now_ms) = (true, time_ms);
        let chosen = self.choose(choice);
        self.following = false;
        chosen
    }

    /// Makes the copies of the messages that were sent last.
    pub fn settle(&mut self) -> Vec<Step> {
        let mut steps = Vec::new();
        while let Some(ticket) = self.copies.pop_front() {
            steps.push(Step::Incident(self.duplicate(ticket)));
        }
        steps
    }

    fn receive(&mut self, message: u64) -> Result<Step, Refusal> {
        let flight =
            self.find(
                message,
                |_, forgotten| {
                    if forgotten { Err(Refusal::Forgotten(message)) } else { Ok(()) }
                },
            )?;
        self.tick(flight.due_ms);
        let mut record: Option<Box<Record>> = None;
        self.deliver(flight, None, Some(&mut |made| record = Some(Box::new(made))));
        Ok(Step::Event(record.expect("every event is recorded when asked")))
    }

    /// Takes a message out of flight, unless `look` refuses it. `look` gets the message, and
    /// whether its node sent it to itself and has restarted since.
    fn find(
        &mut self,
        message: u64,
        look: impl FnOnce(&Flight<P::Msg>, bool) -> Result<(), Refusal>,
    ) -> Result<Flight<P::Msg>, Refusal> {
        let absent = Refusal::NotInFlight(message);
        let ticket = self.in_flight.find(message).ok_or(absent)?;
        let flight = self.in_flight.get(ticket).ok_or(absent)?;
        look(flight, self.forgotten(flight))?;
        // A delivered message can no longer be copied.
        self.copies.retain(|copied| *copied != ticket);
        self.in_flight.redeem(ticket).ok_or(absent)
    }

    /// Replays one recorded step at its time, regardless of schedule and network.
    ///
    /// # Errors
    /// If the step differs from the recorded one. If it was possible, it has happened anyway.
    pub fn follow(&mut self, line: &Line<'_>) -> Result<Step, Box<Divergence>> {
        let diverges = |made| {
            let recorded = line.text.to_owned();
            Box::new(Divergence { line: Some(line.number), recorded, made })
        };
        // Random copies of the network are ignored: those that happened are among the recorded
        // steps.
        self.copies.clear();
        (self.following, self.now_ms) = (true, line.time_ms);
        let chosen = if line.is_lie { self.lie_again(line) } else { self.choose(line.choice) };
        self.following = false;
        self.copies.clear();
        let step = chosen.map_err(|refusal| diverges(Made::Refused(refusal)))?;
        let mut text = String::with_capacity(line.text.len());
        match &step {
            Step::Event(record) => write_record(&record.of_version(line.version), &mut text),
            Step::Incident(incident) => write_incident(incident, &mut text),
        }
        if text == line.text || same_but_for_place(&text, line.text) {
            return Ok(step);
        }
        Err(diverges(Made::Line(text)))
    }

    /// Replays a recorded run in a new world where the same messages were posted. Seed, schedule,
    /// network and crashes of its options have no effect.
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
        Ok(trace.with_posted(written.posted.clone()).with_cut(written.is_cut))
    }

    /// Compares the totals with the last line of a trace.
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
