//! A finished run as the domain of propositions.
//!
//! Events that faulted and messages to a crashed node do not count as events. A node that recovers
//! with its initial state is the same location, so its later events follow the earlier ones; but
//! its classes restart, like its process.
//!
//! An output is an event too: at its external location, directly after the event that sends it. Its
//! delivery is ignored, because the system does not control it. An output with a delay leaves later
//! than others that are sent after it, so their order is unknown. Only claims that observe outputs
//! depend on these events.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use evc_hir::DefId;
use evc_runtime::ordering::{self, EventOrdering, OrderingError};
use evc_runtime::sim::Recovery;
use evc_runtime::trace::{Happening, Incident, Record, SendRecord, Trace};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc};

use crate::partial::{Gap, Partial, PartialOrder, Point};
use crate::traffic::Traffic;
use crate::upgrade::{Takeover, Upgrade};

/// The events of a finished run, in order, identified by index.
#[derive(Debug, Default)]
pub struct Run {
    events: Vec<Happened>,
    /// The events of each location.
    places: BTreeMap<Loc, Vec<usize>>,
    lives: Vec<Life>,
    /// The steps at which each node has restarted without its state.
    fresh_starts: BTreeMap<Loc, Vec<u64>>,
    /// The outputs.
    outputs: Vec<(Sent, Output)>,
    /// The messages that each event has received and sent to nodes.
    traffic: Traffic,
    /// Further messages whose values count as occurring.
    others: Vec<Msg>,
    /// The liars. Messages to them are no outputs, because claims are about honest locations.
    liars: Vec<Loc>,
    /// In an upgrade, the classes that produce nothing at the events of the old version.
    changed: BTreeSet<DefId>,
    /// Those of them that produce at its boot event.
    pub(crate) altered: BTreeSet<DefId>,
    has_delays: bool,
    order: OnceLock<EventOrdering>,
    /// For the run of a log, the part of the order that is known.
    partial: Option<Partial>,
    end: End,
}

/// The state of the system after the last event.
#[derive(Clone, Debug, Default)]
struct End {
    /// The number of messages in flight.
    pending: u64,
    /// The locations at which nodes were started, as far as known.
    nodes: BTreeSet<Loc>,
    /// The nodes that have crashed or stopped.
    stopped: BTreeSet<Loc>,
    /// Whether the run stays as it is, or returns to its last state for ever.
    is_known: bool,
    /// Whether the run has to go on, so that it is only the beginning of complete runs.
    is_cut: bool,
    /// The current part of each location's history, if it has begun.
    lives: BTreeMap<Loc, usize>,
}

/// An event that happened.
#[derive(Clone, Debug)]
pub(crate) struct Happened {
    /// Its number in the trace.
    pub event: u64,
    /// Its step in the trace.
    pub step: u64,
    pub loc: Loc,
    /// The index of the event that sent the message.
    cause: Option<u64>,
    /// Whether a liar has sent the message, and whether the event tells liars something.
    is_lie: bool,
    tells_liars: bool,
    /// The part of the location's history in which its classes run, and the position in it.
    pub life: usize,
    pub place: usize,
    /// For an output: the index of the send in its event.
    pub send: Option<usize>,
    /// Whether it has a delay.
    pub is_delayed: bool,
}

/// An output.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Output {
    /// The external location that it is sent to.
    pub to: Loc,
    /// The message.
    pub msg: Msg,
    /// Whether it is sent with a delay.
    pub is_delayed: bool,
}

/// The index of the event that sent an output, and that of the send.
type Sent = (usize, usize);

/// The history of a location since its process started or restarted.
#[derive(Clone, Debug)]
pub(crate) struct Life {
    pub loc: Loc,
    /// The messages received, in order.
    pub received: Vec<Msg>,
    /// Whether the location is external.
    pub is_outside: bool,
    /// Where this version has taken over, in an upgrade.
    pub takeover: Option<Takeover>,
}

impl Life {
    fn at(loc: Loc) -> Self {
        Self { loc, received: Vec::new(), is_outside: false, takeover: None }
    }
}

impl Run {
    /// The run of a trace.
    ///
    /// # Errors
    /// If an event comes before the one that causes it.
    pub fn of(trace: &Trace) -> Result<Self, OrderingError> {
        Self::of_upgrade(trace, &Upgrade::default())
    }

    /// The run of a trace in which nodes turn from an older version to this one.
    ///
    /// # Errors
    /// As for [`Run::of`].
    pub fn of_upgrade(trace: &Trace, upgrade: &Upgrade) -> Result<Self, OrderingError> {
        let liars = trace.liars().to_vec();
        let mut run = Self { liars, changed: upgrade.changed.clone(), ..Self::default() };
        run.altered.clone_from(&upgrade.altered);
        let mut present = Present::default();
        let mut incidents = trace.incidents().iter().peekable();
        for record in trace.records() {
            while let Some(incident) = incidents.next_if(|incident| incident.step < record.step) {
                present.suffer(incident);
            }
            if record.cause.is_some_and(|cause| cause.event >= record.event) {
                return Err(OrderingError::NotCausal(record.event));
            }
            if let Some(states) = upgrade.takeovers.get(&record.event) {
                let life = run.life(record.loc, &mut present);
                let life = run.lives.get_mut(life).expect("it has begun");
                life.takeover =
                    Some(Takeover { place: life.received.len(), states: states.clone() });
            }
            let is_handled = record.fault.is_none() && !upgrade.unhandled.contains(&record.event);
            if is_handled && !present.crashed.contains(&record.loc) {
                run.enter(record, &mut present);
            }
        }
        incidents.for_each(|incident| present.suffer(incident));
        let Present { crashed: stopped, lives, fresh_starts, .. } = present;
        run.fresh_starts = fresh_starts;
        run.end = End { pending: trace.summary().pending, stopped, lives, ..End::default() };
        Ok(run)
    }

    /// The run before any event, in a system with these liars.
    pub(crate) fn without_events(liars: &[Loc]) -> Self {
        Self { liars: liars.to_vec(), ..Self::default() }
    }

    /// The same run, with the locations at which nodes were started. Without this call, only the
    /// locations with events are known.
    #[must_use]
    pub fn among(mut self, nodes: impl IntoIterator<Item = Loc>) -> Self {
        self.end.nodes.extend(nodes);
        self
    }

    /// The same run, in which the values of some messages occur even if these are not received.
    #[must_use]
    pub fn knowing(mut self, messages: Vec<Msg>) -> Self {
        self.others = messages;
        self
    }

    /// The same run, which has begun with these messages in flight. Without this call, its
    /// undelivered messages are unknown.
    #[must_use]
    pub fn beginning_with(mut self, first_messages: Vec<(Loc, Msg)>) -> Self {
        self.traffic.first = Some(first_messages);
        self
    }

    /// Returns the messages that its events have received and sent to nodes.
    pub(crate) fn traffic(&self) -> &Traffic {
        &self.traffic
    }

    /// The same run, as the beginning of longer ones if it `is_cut`. A cut run violates a claim
    /// only if no later event can fulfil the claim.
    #[must_use]
    pub fn with_cut(mut self, is_cut: bool) -> Self {
        self.end.is_cut = is_cut;
        self
    }

    /// The same run, of whose order only a part is known.
    #[must_use]
    pub fn partially_ordered(mut self, order: Arc<dyn PartialOrder>) -> Self {
        self.partial = Some(Partial::new(order));
        self
    }

    /// Whether the run is only the beginning of complete runs.
    pub(crate) fn is_cut(&self) -> bool {
        self.end.is_cut
    }

    /// The same run, marked as ended: it stays as it is, or returns to its last state for ever. The
    /// messages in flight never arrive, because the nodes `stopped` have stopped.
    #[must_use]
    pub fn ended(mut self, stopped: impl IntoIterator<Item = Loc>) -> Self {
        self.end.pending = 0;
        self.end.is_known = true;
        self.end.stopped.extend(stopped);
        self
    }

    /// Whether the run is known to stay as it is, or to return to its last state for ever.
    pub(crate) fn is_ended(&self) -> bool {
        self.end.is_known
    }

    /// The number of messages that are in flight at the end.
    pub(crate) fn pending(&self) -> u64 {
        self.end.pending
    }

    /// The nodes that still run at the end, each with the messages that its process has received. A
    /// location is not a node if no process was started there.
    pub(crate) fn at_the_end(&self) -> Vec<(Loc, &[Msg])> {
        let End { stopped, lives, .. } = &self.end;
        let all = self.nodes();
        let received = |loc: &Loc| {
            let life = lives.get(loc).and_then(|life| self.lives.get(*life));
            life.map_or(&[][..], |life| &life.received)
        };
        all.iter().filter(|loc| !stopped.contains(loc)).map(|loc| (*loc, received(loc))).collect()
    }

    /// Whether a node has crashed or stopped by the end.
    pub(crate) fn has_stopped(&self, node: Loc) -> bool {
        self.end.stopped.contains(&node)
    }

    /// The locations at which nodes were started, or have events.
    pub(crate) fn nodes(&self) -> BTreeSet<Loc> {
        let inside = self.lives.iter().filter(|life| !life.is_outside).map(|life| life.loc);
        self.end.nodes.iter().copied().chain(inside).collect()
    }

    /// Whether a location is a liar.
    pub(crate) fn is_liar(&self, loc: Loc) -> bool {
        self.liars.contains(&loc)
    }

    /// The indexes of the events of a node, in order. An output is none.
    pub(crate) fn events_of(&self, node: Loc) -> impl Iterator<Item = usize> {
        let all = self.places.get(&node).into_iter().flatten().copied();
        all.filter(|at| self.event(*at).send.is_none())
    }

    /// The steps at which a node has restarted without its state, in order.
    pub(crate) fn fresh_starts(&self, node: Loc) -> impl Iterator<Item = u64> {
        self.fresh_starts.get(&node).into_iter().flatten().copied()
    }

    /// The last event since the process of a location started or restarted, by index.
    pub(crate) fn last_at(&self, loc: Loc) -> Option<usize> {
        let last = self.places.get(&loc)?.last()?;
        let life = self.end.lives.get(&loc)?;
        (self.event(*last).life == *life).then_some(*last)
    }

    /// A run with events at these locations and with these messages, of which nothing else is
    /// known. Each event is at the end of its own history, and causes the next one. For outputs, it
    /// is known whether they have a delay.
    pub(crate) fn excerpt(
        events: impl Iterator<Item = (Loc, Option<bool>)>,
        messages: &[Msg],
    ) -> Self {
        let mut run = Self { others: messages.to_vec(), ..Self::default() };
        for (at, (loc, output)) in events.enumerate() {
            run.lives.push(Life::at(loc));
            run.happen(Happened {
                event: at as u64,
                step: at as u64,
                loc,
                cause: at.checked_sub(1).map(|cause| cause as u64),
                is_lie: false,
                tells_liars: false,
                life: at,
                place: 0,
                send: output.map(|_| 0),
                is_delayed: output == Some(true),
            });
        }
        run
    }

    /// Whether there are outputs with that header.
    pub(crate) fn sends_outside(&self, header: &Header) -> bool {
        self.outputs.iter().any(|(_, output)| output.msg.header == *header)
    }

    /// The same run with an event for each output with one of those headers.
    pub(crate) fn with_outputs(&self, headers: &BTreeSet<Header>) -> Self {
        let outputs =
            self.outputs.iter().filter(|(_, output)| headers.contains(&output.msg.header));
        let mut outputs = outputs.peekable();
        let mut run = Self { lives: self.lives.clone(), end: self.end.clone(), ..Self::default() };
        run.fresh_starts.clone_from(&self.fresh_starts);
        run.traffic.clone_from(&self.traffic);
        run.others.clone_from(&self.others);
        run.liars.clone_from(&self.liars);
        run.changed.clone_from(&self.changed);
        run.altered.clone_from(&self.altered);
        run.outputs.clone_from(&self.outputs);
        run.partial = self.partial.as_ref().map(|partial| Partial::new(partial.order.clone()));
        // Maps the events of this run to the other one, with the lives of external locations.
        let mut places = Vec::new();
        let mut outside = BTreeMap::new();
        for (at, event) in self.events.iter().enumerate() {
            let cause = event.cause.and_then(|cause| places.get(cause as usize)).copied();
            places.push(run.events.len() as u64);
            run.happen(Happened { cause, ..event.clone() });
            while let Some((sent, output)) = outputs.next_if(|(sent, _)| sent.0 == at) {
                let Output { to, msg, is_delayed } = output;
                let life = *outside.entry(*to).or_insert_with(|| {
                    run.lives.push(Life { is_outside: true, ..Life::at(*to) });
                    run.lives.len() - 1
                });
                let Some(Life { received, .. }) = run.lives.get_mut(life) else { continue };
                let place = received.len();
                received.push(msg.clone());
                run.happen(Happened {
                    loc: *to,
                    cause: places.last().copied(),
                    is_lie: false,
                    tells_liars: false,
                    life,
                    place,
                    send: Some(sent.1),
                    is_delayed: *is_delayed,
                    ..*event
                });
                let point = run.point(run.events.len() - 1);
                run.partial.iter_mut().for_each(|partial| partial.add(*to, point, &msg.header));
            }
        }
        run
    }

    fn happen(&mut self, event: Happened) {
        self.has_delays |= event.is_delayed;
        self.places.entry(event.loc).or_default().push(self.events.len());
        self.events.push(event);
    }

    /// The current life of a location, which begins if there is none.
    fn life(&mut self, loc: Loc, present: &mut Present) -> usize {
        *present.lives.entry(loc).or_insert_with(|| {
            self.lives.push(Life::at(loc));
            self.lives.len() - 1
        })
    }

    fn enter(&mut self, record: &Record, present: &mut Present) {
        let loc = record.loc;
        let life = self.life(loc, present);
        let Some(Life { received, .. }) = self.lives.get_mut(life) else { return };
        let event = record.event;
        let step = record.step;
        let place = received.len();
        let header = record.header.clone();
        let body = record.value.clone();
        received.push(Msg { header, body, authentic: record.signed });
        let cause = record.cause.and_then(|cause| present.numbers.get(&cause.event).copied());
        let at = self.events.len();
        present.numbers.insert(event, at as u64);
        let tells = |send: &SendRecord| ordering::tells_liars(&self.liars, send.to, &send.value);
        self.happen(Happened {
            event,
            step,
            loc,
            cause,
            is_lie: record.liar.is_some(),
            tells_liars: record.sends.iter().any(tells),
            life,
            place,
            send: None,
            is_delayed: false,
        });
        self.traffic.record(record, &self.liars);
        let is_output = |send: &SendRecord| send.external && !self.liars.contains(&send.to);
        let external = record.sends.iter().enumerate().filter(|(_, send)| is_output(send));
        self.outputs.extend(external.map(|(number, send)| {
            let header = send.header.clone();
            let body = send.value.clone();
            let msg = Msg { header, body, authentic: send.signed };
            ((at, number), Output { to: send.to, msg, is_delayed: send.delay_ms > 0 })
        }));
    }

    pub(crate) fn events(&self) -> &[Happened] {
        &self.events
    }

    pub(crate) fn event(&self, at: usize) -> &Happened {
        self.events.get(at).expect("an event is asked for in its own run")
    }

    /// Whether an output has a delay.
    pub(crate) fn has_delays(&self) -> bool {
        self.has_delays
    }

    /// Whether the order of two events, given by index, is unknown: both are outputs to one
    /// location, and the one sent first has a delay.
    pub(crate) fn is_open(&self, one: usize, other: usize) -> bool {
        let first = self.event(one.min(other));
        let second = self.event(one.max(other));
        first.is_delayed && second.send.is_some() && first.loc == second.loc && one != other
    }

    /// The node at which an event happens, or which sends an output.
    pub(crate) fn node(&self, at: usize) -> Loc {
        let event = self.event(at);
        let sender = event.send.and(event.cause);
        sender.map_or(event.loc, |sender| self.event(sender as usize).loc)
    }

    fn point(&self, at: usize) -> Point {
        let Happened { event, loc, send, .. } = *self.event(at);
        Point { event, node: self.node(at), output: send.map(|send| (loc, send)) }
    }

    /// Whether only a part of the order is known.
    pub(crate) fn is_partially_ordered(&self) -> bool {
        self.partial.is_some()
    }

    /// Whether one event certainly happened at an earlier time than another, delays apart.
    pub(crate) fn is_earlier(&self, one: usize, other: usize) -> bool {
        match &self.partial {
            Some(partial) => partial.is_earlier(self.point(one), self.point(other)),
            None => one < other,
        }
    }

    /// Whether one event causally precedes another, delays apart.
    pub(crate) fn is_before(&self, one: usize, other: usize) -> Result<bool, Gap> {
        match &self.partial {
            Some(partial) => partial.is_before(self.point(one), self.point(other)),
            None => Ok(self.order().before(one as u64, other as u64)),
        }
    }

    /// The headers of the outputs to a location, if a log leaves the order of these outputs open.
    pub(crate) fn unordered_outputs(&self, to: Loc) -> Option<&BTreeSet<Header>> {
        self.partial.as_ref()?.unordered_outputs(to)
    }

    /// The indexes of the events at each location, in order.
    pub(crate) fn locations(&self) -> impl Iterator<Item = &[usize]> {
        self.places.values().map(Vec::as_slice)
    }

    /// In an upgrade, the classes that produce nothing at the events of the old version.
    pub(crate) fn changed(&self) -> &BTreeSet<DefId> {
        &self.changed
    }

    pub(crate) fn lives(&self) -> &[Life] {
        &self.lives
    }

    /// All received messages and outputs.
    pub(crate) fn messages(&self) -> impl Iterator<Item = &Msg> {
        let received = self.lives.iter().filter(|life| !life.is_outside);
        let received = received.flat_map(|life| &life.received);
        received.chain(self.outputs.iter().map(|(_, output)| &output.msg)).chain(&self.others)
    }

    /// The causal order of the events, computed on first use.
    pub(crate) fn order(&self) -> &EventOrdering {
        self.order.get_or_init(|| {
            let events = self.events.iter().map(|event| {
                let Happened { loc, cause, is_lie, tells_liars, .. } = *event;
                ordering::Happened { loc, cause, is_lie, tells_liars }
            });
            EventOrdering::new(events).expect("causes come before what they cause")
        })
    }
}

/// The state while a trace is read.
#[derive(Default)]
struct Present {
    crashed: BTreeSet<Loc>,
    /// The current life of each location.
    lives: BTreeMap<Loc, usize>,
    fresh_starts: BTreeMap<Loc, Vec<u64>>,
    /// The indexes of events by their numbers in the trace.
    numbers: BTreeMap<u64, u64>,
}

impl Present {
    fn suffer(&mut self, incident: &Incident) {
        match incident.happening {
            Happening::Crashed(loc) => {
                self.crashed.insert(loc);
            }
            Happening::Recovered(loc, recovery) => {
                self.crashed.remove(&loc);
                if recovery == Recovery::Fresh {
                    self.lives.remove(&loc);
                    self.fresh_starts.entry(loc).or_default().push(incident.step);
                }
            }
            Happening::Lost { .. } | Happening::Duplicated { .. } => {}
        }
    }
}
