//! The causal order of the events of a recorded run.
//!
//! Events at one location follow each other, and an event that sends a message precedes its
//! receipt. The causal order is the transitive closure of both. It is stored as vector clocks (C.
//! Fidge, "Timestamps in message-passing systems that preserve the partial ordering", 1988; F.
//! Mattern, "Virtual time and global states of distributed systems", 1989), so two events are
//! compared in constant time, with one number stored for each event and location.
//!
//! Byzantine nodes share the messages that they receive, and see the signed values in all other
//! messages. They may pass this information on at any time. So each Byzantine message is ordered
//! after all earlier events that [reveal](tells_liars) something to them.

use std::collections::BTreeMap;
use std::fmt;

use crate::loc::Loc;
use crate::trace::{Record, Trace};
use crate::value::Value;

#[cfg(test)]
mod tests;

/// The events of a run with their causal order. Events are identified by their numbers, as in
/// [`Record::event`](crate::trace::Record::event).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventOrdering {
    events: Vec<Event>,
    locations: Vec<Location>,
    /// The vector clock of each event: for each location, the number of its events that precede or
    /// equal that event. A clock omits trailing locations that first occur after its event.
    clocks: Vec<Vec<u32>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Event {
    /// The index of the event's location in `locations`.
    location: usize,
    /// The position of the event among the events of its location, from 0.
    index: u32,
    cause: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Location {
    loc: Loc,
    events: Vec<u64>,
}

/// The facts about an event that determine its position in the causal order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Happened {
    /// The location at which the event happened.
    pub loc: Loc,
    /// The number of the event that sent the message, or `None` if the message came from outside or
    /// from a Byzantine node.
    pub cause: Option<u64>,
    /// Whether a Byzantine node has sent the message.
    pub is_lie: bool,
    /// Whether the event sends a message that [reveals](tells_liars) something to the Byzantine
    /// nodes.
    pub tells_liars: bool,
}

/// Returns whether the Byzantine nodes `liars` learn something from a message: either its
/// destination `to` is Byzantine, or its `body` contains a value that an honest location has
/// signed.
pub fn tells_liars(liars: &[Loc], to: Loc, body: &Value) -> bool {
    !liars.is_empty() && (liars.contains(&to) || has_honest_signature(body, liars))
}

/// Returns whether `value` contains a value signed by a location that is not among the Byzantine
/// nodes `liars`.
fn has_honest_signature(value: &Value, liars: &[Loc]) -> bool {
    let mut found = matches!(value, Value::Signed(signed) if !liars.contains(signed.signer()));
    value.each_inside(&mut |part| found = found || has_honest_signature(part, liars));
    found
}

/// Why the events of a trace cannot be ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderingError {
    /// The event with this number was recorded out of order: numbers start at 0 and have no gaps.
    Number(u64),
    /// The event with this number was caused by a later event, or by itself.
    NotCausal(u64),
}

impl fmt::Display for OrderingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(event) => {
                write!(f, "the number of event {event} does not match its position")
            }
            Self::NotCausal(event) => {
                write!(f, "event {event} happens before the event that causes it")
            }
        }
    }
}

impl std::error::Error for OrderingError {}

impl EventOrdering {
    /// Computes the causal order of the events in `trace`.
    ///
    /// # Errors
    /// If the trace does not start at the beginning of the run, or contains an event before its
    /// cause.
    pub fn of(trace: &Trace) -> Result<Self, OrderingError> {
        let numbered = (0..).zip(trace.records());
        if let Some((_, record)) = numbered.into_iter().find(|(at, record)| record.event != *at) {
            return Err(OrderingError::Number(record.event));
        }
        let happened = |record: &Record| Happened {
            loc: record.loc,
            cause: record.cause.map(|cause| cause.event),
            is_lie: record.liar.is_some(),
            tells_liars: record
                .sends
                .iter()
                .any(|send| tells_liars(trace.liars(), send.to, &send.value)),
        };
        Self::new(trace.records().iter().map(happened))
    }

    /// Computes the causal order of `events`, which are listed in the order in which they happened.
    ///
    /// # Errors
    /// If an event comes before its cause.
    pub fn new(events: impl IntoIterator<Item = Happened>) -> Result<Self, OrderingError> {
        let mut ordering = Self::default();
        let mut numbers: BTreeMap<Loc, usize> = BTreeMap::new();
        // The vector clock of everything that the Byzantine nodes have learnt.
        let mut heard = Vec::new();
        for Happened { loc, cause, is_lie, tells_liars } in events {
            let location = *numbers.entry(loc).or_insert_with(|| {
                ordering.locations.push(Location { loc, events: Vec::new() });
                ordering.locations.len() - 1
            });
            ordering.push_event(location, cause, if is_lie { &heard } else { &[] })?;
            if tells_liars {
                merge_clock(&mut heard, ordering.vector_clock(ordering.len() - 1));
            }
        }
        Ok(ordering)
    }

    /// Appends an event at `location`. It causally follows its `cause` and all events in the vector
    /// clock `heard`.
    fn push_event(
        &mut self,
        location: usize,
        cause: Option<u64>,
        heard: &[u32],
    ) -> Result<(), OrderingError> {
        let event = self.events.len() as u64;
        if cause.is_some_and(|cause| cause >= event) {
            return Err(OrderingError::NotCausal(event));
        }
        let here = self.locations.get_mut(location).expect("the location was added before");
        let index = here.events.len() as u32;
        let pred = here.events.last().copied();
        here.events.push(event);
        let mut clock = pred.map(|pred| self.vector_clock(pred).to_vec()).unwrap_or_default();
        merge_clock(&mut clock, cause.map_or(&[], |cause| self.vector_clock(cause)));
        merge_clock(&mut clock, heard);
        if clock.len() <= location {
            clock.resize(location + 1, 0);
        }
        if let Some(count) = clock.get_mut(location) {
            *count = index + 1;
        }
        self.clocks.push(clock);
        self.events.push(Event { location, index, cause });
        Ok(())
    }

    /// The number of events.
    pub fn len(&self) -> u64 {
        self.events.len() as u64
    }

    /// Whether nothing happened.
    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// The location of an event; `None` if there is no such event.
    pub fn loc(&self, event: u64) -> Option<Loc> {
        self.event_location(event).map(|location| location.loc)
    }

    /// Returns the event that sent the message which `event` received, or `None` if that message
    /// came from outside.
    pub fn cause(&self, event: u64) -> Option<u64> {
        self.event(event)?.cause
    }

    /// Returns the event before `event` at the same location, or `None` if `event` is the first
    /// there.
    pub fn pred(&self, event: u64) -> Option<u64> {
        let before = (self.event(event)?.index as usize).checked_sub(1)?;
        self.event_location(event)?.events.get(before).copied()
    }

    /// Whether the event is the first one at its location.
    pub fn first(&self, event: u64) -> bool {
        self.event(event).is_some_and(|event| event.index == 0)
    }

    /// Returns whether `earlier` happened before `later` at the same location.
    pub fn locally_before(&self, earlier: u64, later: u64) -> bool {
        let events = self.event(earlier).zip(self.event(later));
        events.is_some_and(|(e, f)| e.location == f.location && e.index < f.index)
    }

    /// Returns whether `earlier` causally precedes `later` (the happens-before relation). No event
    /// precedes itself, and two events can be concurrent.
    pub fn before(&self, earlier: u64, later: u64) -> bool {
        if earlier == later {
            return false;
        }
        let Some(event) = self.event(earlier) else { return false };
        self.vector_clock(later).get(event.location).is_some_and(|count| event.index < *count)
    }

    /// Returns the numbers of the events at `loc`, in order.
    pub fn at(&self, loc: Loc) -> &[u64] {
        let location = self.locations.iter().find(|location| location.loc == loc);
        location.map_or(&[], |location| &location.events)
    }

    fn event(&self, event: u64) -> Option<&Event> {
        self.events.get(usize::try_from(event).ok()?)
    }

    fn event_location(&self, event: u64) -> Option<&Location> {
        self.locations.get(self.event(event)?.location)
    }

    fn vector_clock(&self, event: u64) -> &[u32] {
        usize::try_from(event).ok().and_then(|event| self.clocks.get(event)).map_or(&[], |c| c)
    }
}

/// Sets `clock` to the pointwise maximum of itself and `other`.
fn merge_clock(clock: &mut Vec<u32>, other: &[u32]) {
    for (location, count) in other.iter().enumerate() {
        match clock.get_mut(location) {
            Some(known) => *known = (*known).max(*count),
            None => clock.push(*count),
        }
    }
}
