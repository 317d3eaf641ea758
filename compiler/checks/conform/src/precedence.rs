//! The order of events that a log establishes.
//!
//! An explanation fixes one order of events, and assigns each receipt to one of several equal
//! messages. The log may allow other choices. So there are three relations, each stored as vector
//! clocks: the certain order in time, the certain causal order, and the possible causal order.
//!
//! A receipt certainly follows the `k`-th of a node's equal sends if the receipts so far cannot be
//! explained by fewer than `k` of those sends. It possibly follows the last send that is not
//! certainly later than the receipt.

use std::collections::BTreeMap;

use evc_interp::Message;
use evc_runtime::trace::{Recovery, Trace};
use evc_runtime::{Header, Loc};

use crate::candidates::matching_inputs;
use crate::explanation::Explanation;
use crate::line::{MessagePattern, Statement};
use crate::mapping::Mapping;
use crate::model::Model;
use crate::run::entry::{Entry, Trigger};
use crate::timestamp::{Clock, Timestamp, VectorClock};

/// The partial order that a log establishes between the events of a trace. Events are identified by
/// their indices.
#[derive(Debug)]
pub struct Precedence {
    earlier: Relation,
    certain: Relation,
    possible: Relation,
}

/// A set of events that consists of a prefix of each node's history, stored as the length of each
/// prefix.
type Frontier = BTreeMap<Loc, u32>;

/// A relation between events, which includes the order at each node.
#[derive(Debug, Default)]
struct Relation {
    /// The node of each event, and the number of earlier events there.
    places: Vec<(Loc, u32)>,
    /// The past of each event: the event itself and all that precede it.
    pasts: Vec<Frontier>,
}

/// An event of the trace.
struct TraceEvent<'e> {
    node: Loc,
    entry: &'e Entry,
    timestamp: Option<Timestamp>,
    /// The maximum skew between its clock and those of other nodes.
    tolerance: i128,
}

impl TraceEvent<'_> {
    /// Returns the event's vector clock, unless its timestamp was discarded.
    fn vector(&self) -> Option<&VectorClock> {
        self.timestamp.and(self.entry.line.as_ref()?.vector.as_ref())
    }
}

/// The pasts of the events whose timestamps come from one clock.
#[derive(Default)]
struct ClockHistory {
    /// For each time at which no further event can occur, the union of the pasts of all events up
    /// to that time.
    closed: Vec<(i128, Frontier)>,
    /// For each time after those in `closed`, the union of the pasts of the events at that time.
    recent: BTreeMap<i128, Frontier>,
}

impl ClockHistory {
    /// Returns the union of the pasts of all events before `time`. Events that are added afterwards
    /// must not be earlier than `time`.
    fn past_before(&mut self, time: i128) -> Option<&Frontier> {
        while let Some(first) = self.recent.first_entry().filter(|first| *first.key() < time) {
            let (then, mut past) = first.remove_entry();
            if let Some((_, earlier)) = self.closed.last() {
                extend_frontier(&mut past, earlier);
            }
            self.closed.push((then, past));
        }
        let count = self.closed.partition_point(|(then, _)| *then < time);
        self.closed.get(count.checked_sub(1)?).map(|(_, past)| past)
    }
}

/// The send events that certainly, or possibly, precede a receipt. Each list has at most one event
/// of each node.
#[derive(Default)]
struct Causes {
    certain: Vec<usize>,
    possible: Vec<usize>,
}

/// The sends and receipts of all copies of one message to one node.
#[derive(Default)]
struct EqualMessages {
    /// The events that send a copy, by sending node.
    sends: BTreeMap<Loc, Vec<usize>>,
    /// The number of copies that are in flight at the start.
    initial: usize,
    /// The number of copies received so far, by the sender that the log line names.
    receipts: BTreeMap<Option<Loc>, usize>,
}

impl Precedence {
    /// Computes the order of the events in the [trace](Explanation::trace) of `explanation`.
    /// `has_duplicates` says whether a message may be received several times.
    pub fn new(
        explanation: &Explanation,
        model: &Model,
        mapping: &Mapping,
        trace: &Trace,
        has_duplicates: bool,
    ) -> Self {
        let events = trace_events(explanation, trace, mapping.tolerance);
        let approximate = causes_of_events(&events, model, has_duplicates, None);
        let earlier = Relation::from_certain_causes(&events, &approximate, |event| event.timestamp);
        let causes = causes_of_events(&events, model, has_duplicates, Some(&earlier));
        let certain = Relation::from_certain_causes(&events, &causes, |_| None);
        Self {
            earlier: Relation::from_certain_causes(&events, &causes, |event| event.timestamp),
            possible: Relation::from_possible_causes(&certain.places, &causes),
            certain,
        }
    }

    /// Returns whether event `one` certainly happened at an earlier time than event `other`.
    pub fn is_earlier(&self, one: u64, other: u64) -> bool {
        self.earlier.precedes(one as usize, other as usize)
    }

    /// Returns whether event `one` causally precedes event `other`, or `None` if the log leaves
    /// that open.
    pub fn is_before(&self, one: u64, other: u64) -> Option<bool> {
        let is_certain = self.certain.precedes(one as usize, other as usize);
        let is_possible =
            self.possible.precedes(one as usize, other as usize) && !self.is_earlier(other, one);
        (is_certain || !is_possible).then_some(is_certain)
    }
}

/// Returns the events of `trace` with their timestamps. If a clock contradicts the order of the
/// trace by more than `tolerance`, all its timestamps are discarded. That happens if a message
/// seems to be received before it is sent.
fn trace_events<'e>(
    explanation: &'e Explanation,
    trace: &Trace,
    tolerance: i128,
) -> Vec<TraceEvent<'e>> {
    let mut events = Vec::new();
    for (node, entry) in explanation.events() {
        let record = trace.records().get(events.len());
        let is_recorded = match entry.event.as_ref().map(|event| &event.trigger) {
            // A restart is an event only if the node boots, or notices that it has kept its state.
            Some(Trigger::Restart(recovery)) => record.is_some_and(|it| {
                let header = match recovery {
                    Recovery::Fresh => Header::boot(),
                    Recovery::Kept => Header::restarted(),
                };
                it.loc == node && it.header == header
            }),
            _ => true,
        };
        if is_recorded {
            let timestamp = entry.line.as_ref().and_then(|line| line.timestamp);
            let is_shared = timestamp.is_some_and(|timestamp| timestamp.clock == Clock::Shared);
            let tolerance = if is_shared { tolerance } else { 0 };
            events.push(TraceEvent { node, entry, timestamp, tolerance });
        }
    }
    assert_eq!(events.len(), trace.records().len(), "the trace is that of the explanation");
    // The latest time on each clock; `None` once the clock has gone back.
    let mut clocks: BTreeMap<Clock, Option<i128>> = BTreeMap::new();
    for event in &events {
        let Some(Timestamp { clock, time }) = event.timestamp else { continue };
        let latest = clocks.entry(clock).or_insert(Some(time));
        let is_valid = |latest: &i128| latest.saturating_sub(event.tolerance) <= time;
        *latest = latest.filter(is_valid).map(|latest| latest.max(time));
    }
    for event in &mut events {
        event.timestamp.take_if(|timestamp| clocks.get(&timestamp.clock) == Some(&None));
    }
    events
}

/// Returns, for each event, the sends that certainly or possibly caused it. A send that follows the
/// receipt in the relation `earlier` is not a cause.
fn causes_of_events(
    events: &[TraceEvent<'_>],
    model: &Model,
    has_duplicates: bool,
    earlier: Option<&Relation>,
) -> Vec<Causes> {
    let mut all: BTreeMap<(Loc, &Message), EqualMessages> = BTreeMap::new();
    for (at, TraceEvent { node, entry, .. }) in events.iter().enumerate() {
        for sent in entry.sent() {
            let copies = all.entry((sent.to, &sent.message)).or_default();
            copies.sends.entry(*node).or_default().push(at);
        }
    }
    for (to, message) in &model.setting.initial {
        all.entry((*to, message)).or_default().initial += 1;
    }
    let mut found = Vec::new();
    for (at, TraceEvent { node, entry, .. }) in events.iter().enumerate() {
        let trigger = entry.event.as_ref().map(|event| &event.trigger);
        let is_input = matches!(trigger, Some(Trigger::Input(_)));
        let is_received = is_input || entry.received().is_some();
        let message = if is_received { trigger.and_then(Trigger::message) } else { None };
        let Some((message, copies)) = message.and_then(|it| Some((it, all.get_mut(&(*node, it))?)))
        else {
            found.push(Causes::default());
            continue;
        };
        let named = entry.line.as_ref().and_then(|line| match &line.statement {
            Statement::Receives(wanted) => wanted.peer,
            _ => None,
        });
        let is_available =
            |send: usize| send != at && earlier.is_none_or(|earlier| !earlier.precedes(at, send));
        let mut causes = copies.record_receipt(named, has_duplicates, is_available);
        if is_input
            || !matching_inputs(model, *node, &MessagePattern::exactly(message, named)).is_empty()
        {
            // The message may come from outside, and then uses up no send.
            *copies.receipts.entry(named).or_default() -= 1;
            causes.certain.clear();
        }
        causes.certain.retain(|send| *send < at);
        found.push(causes);
    }
    found
}

impl EqualMessages {
    /// Counts one receipt of the message, and returns the sends that certainly or possibly caused
    /// it. `named` is the sender that the log line names, if any.
    fn record_receipt(
        &mut self,
        named: Option<Loc>,
        has_duplicates: bool,
        is_available: impl Fn(usize) -> bool,
    ) -> Causes {
        *self.receipts.entry(named).or_default() += 1;
        let receipts: usize = self.receipts.values().sum();
        let available = self.sends.iter().map(|(sender, sends)| {
            (*sender, sends.split_at(sends.partition_point(|send| is_available(*send))).0)
        });
        let available: Vec<_> = available.collect();
        let total: usize = available.iter().map(|(_, sends)| sends.len()).sum();
        let mut causes = Causes::default();
        for (sender, sends) in available {
            let others = total - sends.len();
            let is_named = named == Some(sender);
            let needed = if has_duplicates {
                usize::from(is_named || others == 0)
            } else {
                let own = self.receipts.get(&Some(sender)).copied().unwrap_or(0);
                own.max(receipts.saturating_sub(others))
            };
            causes
                .certain
                .extend(needed.checked_sub(self.initial + 1).and_then(|at| sends.get(at)));
            if is_named || named.is_none() {
                causes.possible.extend(sends.last());
            }
        }
        causes
    }
}

impl Relation {
    /// Builds the transitive closure of the order at each node, the certain causes, and the order
    /// of the timestamps.
    fn from_certain_causes(
        events: &[TraceEvent<'_>],
        causes: &[Causes],
        timestamp: fn(&TraceEvent<'_>) -> Option<Timestamp>,
    ) -> Self {
        let mut relation = Self::default();
        let mut nodes: BTreeMap<Loc, Frontier> = BTreeMap::new();
        let mut clocks: BTreeMap<Clock, ClockHistory> = BTreeMap::new();
        let mut vectors: BTreeMap<Loc, Vec<(&VectorClock, usize)>> = BTreeMap::new();
        for (event, causes) in events.iter().zip(causes) {
            let past = nodes.entry(event.node).or_default();
            let count = past.entry(event.node).or_default();
            relation.places.push((event.node, *count));
            *count += 1;
            for send in &causes.certain {
                extend_frontier(past, relation.past(*send));
            }
            if let Some(vector) = timestamp(event).and(event.vector()) {
                for earlier in vectors.values() {
                    let is_earlier = |(other, _): &(&VectorClock, usize)| other.is_earlier(vector);
                    let (before, _) = earlier.split_at(earlier.partition_point(is_earlier));
                    let last = before.last().filter(|last| is_earlier(last));
                    if let Some((_, at)) = last {
                        extend_frontier(past, relation.past(*at));
                    }
                }
                vectors.entry(event.node).or_default().push((vector, relation.pasts.len()));
            } else if let Some(Timestamp { clock, time }) = timestamp(event) {
                let history = clocks.entry(clock).or_default();
                let before = history.past_before(time.saturating_sub(event.tolerance));
                if let Some(before) = before {
                    extend_frontier(past, before);
                }
                extend_frontier(history.recent.entry(time).or_default(), past);
            }
            relation.pasts.push(past.clone());
        }
        relation
    }

    /// Builds the transitive closure of the order at each node and the possible causes. The result
    /// may have cycles.
    fn from_possible_causes(places: &[(Loc, u32)], causes: &[Causes]) -> Self {
        let mut successors: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut latest = BTreeMap::new();
        for (at, ((node, _), causes)) in places.iter().zip(causes).enumerate() {
            for cause in latest.insert(*node, at).iter().chain(&causes.possible) {
                successors.entry(*cause).or_default().push(at);
            }
        }
        let mut pasts = vec![Frontier::new(); places.len()];
        // Events are visited backwards, so each event is first reached from the latest event of
        // each node that can reach it.
        for (start, (node, earlier)) in places.iter().enumerate().rev() {
            let mut left = vec![start];
            while let Some(at) = left.pop() {
                let past = pasts.get_mut(at).expect("each event has a past");
                if !past.contains_key(node) {
                    past.insert(*node, earlier + 1);
                    left.extend(successors.get(&at).into_iter().flatten());
                }
            }
        }
        Self { places: places.to_vec(), pasts }
    }

    fn past(&self, event: usize) -> &Frontier {
        self.pasts.get(event).expect("the event is one of the trace")
    }

    /// Returns whether event `one` precedes event `other` in this relation.
    fn precedes(&self, one: usize, other: usize) -> bool {
        let (node, earlier) = self.places.get(one).expect("the event is one of the trace");
        one != other && self.past(other).get(node).is_some_and(|count| earlier < count)
    }
}

/// Adds the events of `other` to `frontier`.
fn extend_frontier(frontier: &mut Frontier, other: &Frontier) {
    for (node, count) in other {
        let known = frontier.entry(*node).or_default();
        *known = (*known).max(*count);
    }
}
