//! A finished run, over which propositions are evaluated.
//!
//! Events that failed and messages to a crashed node do not count as events. A node that recovers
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
    /// The Byzantine nodes. Messages to them are not outputs, because claims are about honest
    /// locations.
    liars: Vec<Loc>,
    /// In an upgrade, the classes that produce nothing at the events of the old version.
    changed: BTreeSet<DefId>,
    /// The classes in `changed` that do produce at the old version's boot event.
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
    /// Whether the run is truncated: it must continue, so it is only a prefix of complete runs.
    is_cut: bool,
    /// The index of each location's current life, if one has begun.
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
    /// Whether a Byzantine node sent the message, and whether the event reveals something to
    /// Byzantine nodes.
    is_lie: bool,
    tells_liars: bool,
    /// The index of the life that contains the event, and the event's position in that life.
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

/// The index of the event that sent an output, and the index of the send in that event.
type Sent = (usize, usize);

/// The history of a location since its process started or restarted.
#[derive(Clone, Debug)]
pub(crate) struct Life {
    pub loc: Loc,
    /// The messages received, in order.
    pub received: Vec<Msg>,
    /// Whether the location is external.
    pub is_outside: bool,
    /// The point at which this version took over, in an upgrade.
    pub takeover: Option<Takeover>,
}

impl Life {
    fn new(loc: Loc) -> Self {
        Self { loc, received: Vec::new(), is_outside: false, takeover: None }
    }
}

impl Run {
    /// Builds the run that `trace` records.
    ///
    /// # Errors
    /// If an event comes before the one that causes it.
    pub fn of(trace: &Trace) -> Result<Self, OrderingError> {
        Self::of_upgrade(trace, &Upgrade::default())
    }

    /// Builds the run of a `trace` in which nodes are upgraded from an older version to this one.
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
                present.apply_incident(incident);
            }
            if record.cause.is_some_and(|cause| cause.event >= record.event) {
                return Err(OrderingError::NotCausal(record.event));
            }
            if let Some(states) = upgrade.takeovers.get(&record.event) {
                let life = run.current_life(record.loc, &mut present);
                let life = run.lives.get_mut(life).expect("it has begun");
                life.takeover =
                    Some(Takeover { place: life.received.len(), states: states.clone() });
            }
            let is_handled = record.fault.is_none() && !upgrade.unhandled.contains(&record.event);
            if is_handled && !present.crashed.contains(&record.loc) {
                run.add_record(record, &mut present);
            }
        }
        for incident in incidents {
            present.apply_incident(incident);
        }
        let Present { crashed: stopped, lives, fresh_starts, .. } = present;
        run.fresh_starts = fresh_starts;
        run.end = End { pending: trace.summary().pending, stopped, lives, ..End::default() };
        Ok(if trace.end().is_known() { run.ended([]) } else { run })
    }

    /// Creates an empty run of a system with the Byzantine nodes `liars`.
    pub(crate) fn without_events(liars: &[Loc]) -> Self {
        Self { liars: liars.to_vec(), ..Self::default() }
    }

    /// Sets the locations at which nodes were started. Without this call, only the locations with
    /// events are known.
    #[must_use]
    pub fn among(mut self, nodes: impl IntoIterator<Item = Loc>) -> Self {
        self.end.nodes.extend(nodes);
        self
    }

    /// Makes the values in `messages` count as occurring in the run, even if no node receives them.
    #[must_use]
    pub fn knowing(mut self, messages: Vec<Msg>) -> Self {
        self.others = messages;
        self
    }

    /// Sets the messages that are in flight at the start. Without this call, the run's undelivered
    /// messages are unknown.
    #[must_use]
    pub fn with_initial_messages(mut self, first_messages: Vec<(Loc, Msg)>) -> Self {
        self.traffic.first = Some(first_messages);
        self
    }

    /// Returns the messages that its events have received and sent to nodes.
    pub(crate) fn traffic(&self) -> &Traffic {
        &self.traffic
    }

    /// Sets whether the run is truncated, that is, only a prefix of longer runs. A truncated run
    /// violates a claim only if no later event can fulfil the claim.
    #[must_use]
    pub fn with_cut(mut self, is_cut: bool) -> Self {
        self.end.is_cut = is_cut;
        self
    }

    /// Marks the run as only partially ordered, by `order`.
    #[must_use]
    pub fn partially_ordered(mut self, order: Arc<dyn PartialOrder>) -> Self {
        self.partial = Some(Partial::new(order));
        self
    }

    /// Returns whether the run is truncated, that is, only a prefix of complete runs.
    pub(crate) fn is_cut(&self) -> bool {
        self.end.is_cut
    }

    /// Marks the run as ended: it stays as it is, or returns to its last state for ever. The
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
    pub(crate) fn pending_messages(&self) -> u64 {
        self.end.pending
    }

    /// Returns the nodes that still run at the end, each with the messages that its process has
    /// received. A location is not a node if no process was started there.
    pub(crate) fn nodes_running_at_end(&self) -> Vec<(Loc, &[Msg])> {
        let End { stopped, lives, .. } = &self.end;
        let all = self.nodes();
        let received = |loc: &Loc| {
            let life = lives.get(loc).and_then(|life| self.lives.get(*life));
            life.map_or(&[][..], |life| &life.received)
        };
        all.iter().filter(|loc| !stopped.contains(loc)).map(|loc| (*loc, received(loc))).collect()
    }

    /// Returns the point at which the last process of `node` took over in an upgrade, if it did.
    pub(crate) fn last_takeover(&self, node: Loc) -> Option<Takeover> {
        self.lives.get(*self.end.lives.get(&node)?)?.takeover.clone()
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

    /// Returns whether `loc` is a Byzantine node.
    pub(crate) fn is_liar(&self, loc: Loc) -> bool {
        self.liars.contains(&loc)
    }

    /// Returns the indices of the events of `node`, in order, without outputs.
    pub(crate) fn events_of(&self, node: Loc) -> impl Iterator<Item = usize> {
        let all = self.places.get(&node).into_iter().flatten().copied();
        all.filter(|at| self.event(*at).send.is_none())
    }

    /// The steps at which a node has restarted without its state, in order.
    pub(crate) fn fresh_starts(&self, node: Loc) -> impl Iterator<Item = u64> {
        self.fresh_starts.get(&node).into_iter().flatten().copied()
    }

    /// Returns the index of the last event at `loc` since its process started or restarted.
    pub(crate) fn last_event_at(&self, loc: Loc) -> Option<usize> {
        let last = self.places.get(&loc)?.last()?;
        let life = self.end.lives.get(&loc)?;
        (self.event(*last).life == *life).then_some(*last)
    }

    /// Creates a skeleton run, in which only the locations of `events` and the occurring `messages`
    /// are known. Each event has its own life, and causes the next event. An event with
    /// `Some(is_delayed)` is an output.
    pub(crate) fn excerpt(
        events: impl Iterator<Item = (Loc, Option<bool>)>,
        messages: &[Msg],
    ) -> Self {
        let mut run = Self { others: messages.to_vec(), ..Self::default() };
        for (at, (loc, output)) in events.enumerate() {
            run.lives.push(Life::new(loc));
            run.push_event(Happened {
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

    /// Returns whether the run has an output with `header`.
    pub(crate) fn has_output_with(&self, header: &Header) -> bool {
        self.outputs.iter().any(|(_, output)| output.msg.header == *header)
    }

    /// Returns a copy of the run with an added event for each output whose header is in `headers`.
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
        // `places` maps this run's events to their indices in the copy, and `outside` maps each
        // external location to its life.
        let mut places = Vec::new();
        let mut outside = BTreeMap::new();
        for (at, event) in self.events.iter().enumerate() {
            let cause = event.cause.and_then(|cause| places.get(cause as usize)).copied();
            places.push(run.events.len() as u64);
            run.push_event(Happened { cause, ..event.clone() });
            while let Some((sent, output)) = outputs.next_if(|(sent, _)| sent.0 == at) {
                let Output { to, msg, is_delayed } = output;
                let life = *outside.entry(*to).or_insert_with(|| {
                    run.lives.push(Life { is_outside: true, ..Life::new(*to) });
                    run.lives.len() - 1
                });
                let Some(Life { received, .. }) = run.lives.get_mut(life) else { continue };
                let place = received.len();
                received.push(msg.clone());
                run.push_event(Happened {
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
                let point = run.order_point(run.events.len() - 1);
                if let Some(partial) = &mut run.partial {
                    partial.add_output(*to, point, &msg.header);
                }
            }
        }
        run
    }

    fn push_event(&mut self, event: Happened) {
        self.has_delays |= event.is_delayed;
        self.places.entry(event.loc).or_default().push(self.events.len());
        self.events.push(event);
    }

    /// Returns the index of the current life of `loc`, and starts a new life if there is none.
    fn current_life(&mut self, loc: Loc, present: &mut Present) -> usize {
        *present.lives.entry(loc).or_insert_with(|| {
            self.lives.push(Life::new(loc));
            self.lives.len() - 1
        })
    }

    /// Adds the event that `record` describes, with its received message and its outputs.
    fn add_record(&mut self, record: &Record, present: &mut Present) {
        let loc = record.loc;
        let life = self.current_life(loc, present);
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
        self.push_event(Happened {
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
        self.traffic.record_event(record, &self.liars);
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

    /// Returns whether any output has a delay.
    pub(crate) fn has_delays(&self) -> bool {
        self.has_delays
    }

    /// Whether the order of two events, given by index, is unknown: both are outputs to one
    /// location, and the one sent first has a delay.
    pub(crate) fn is_order_unknown(&self, one: usize, other: usize) -> bool {
        let first = self.event(one.min(other));
        let second = self.event(one.max(other));
        first.is_delayed && second.send.is_some() && first.loc == second.loc && one != other
    }

    /// The node at which an event happens, or which sends an output.
    pub(crate) fn node_of_event(&self, at: usize) -> Loc {
        let event = self.event(at);
        let sender = event.send.and(event.cause);
        sender.map_or(event.loc, |sender| self.event(sender as usize).loc)
    }

    /// Returns event `at` in the form that the partial order compares.
    fn order_point(&self, at: usize) -> Point {
        let Happened { event, loc, send, .. } = *self.event(at);
        Point { event, node: self.node_of_event(at), output: send.map(|send| (loc, send)) }
    }

    /// Whether only a part of the order is known.
    pub(crate) fn is_partially_ordered(&self) -> bool {
        self.partial.is_some()
    }

    /// Returns whether event `one` certainly happened at an earlier time than event `other`,
    /// ignoring delays.
    pub(crate) fn is_earlier(&self, one: usize, other: usize) -> bool {
        match &self.partial {
            Some(partial) => partial.is_earlier(self.order_point(one), self.order_point(other)),
            None => one < other,
        }
    }

    /// Returns whether event `one` causally precedes event `other`, ignoring delays. Fails if a log
    /// leaves that open.
    pub(crate) fn is_before(&self, one: usize, other: usize) -> Result<bool, Gap> {
        match &self.partial {
            Some(partial) => partial.is_before(self.order_point(one), self.order_point(other)),
            None => Ok(self.causal_order().before(one as u64, other as u64)),
        }
    }

    /// The headers of the outputs to a location, if a log leaves the order of these outputs open.
    pub(crate) fn unordered_outputs(&self, to: Loc) -> Option<&BTreeSet<Header>> {
        self.partial.as_ref()?.unordered_outputs(to)
    }

    /// The indexes of the events at each location, in order.
    pub(crate) fn events_by_location(&self) -> impl Iterator<Item = &[usize]> {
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
    pub(crate) fn causal_order(&self) -> &EventOrdering {
        self.order.get_or_init(|| {
            let events = self.events.iter().map(|event| {
                let Happened { loc, cause, is_lie, tells_liars, .. } = *event;
                ordering::Happened { loc, cause, is_lie, tells_liars }
            });
            EventOrdering::new(events).expect("causes come before what they cause")
        })
    }
}

/// The current state of the nodes while a trace is read.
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
    /// Updates the state for a crash or a recovery. Other incidents have no effect.
    fn apply_incident(&mut self, incident: &Incident) {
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
