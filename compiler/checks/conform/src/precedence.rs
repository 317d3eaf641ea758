//! The order of events that a log establishes.
//!
//! An explanation has its events in one order, and gives each receipt one of the equal messages
//! that it may have received. The log may allow other choices. So there are three relations, each
//! stored as vector clocks: the order in time that is certain, the causal order that is certain,
//! and the causal order that is possible.
//!
//! A receipt certainly follows the `k`-th of a node's equal messages if the receipts so far cannot
//! do with fewer of them. It possibly follows the last one that is not certainly later.

use std::collections::BTreeMap;

use evc_interp::Message;
use evc_runtime::trace::{Recovery, Trace};
use evc_runtime::{Header, Loc};

use crate::explanation::Explanation;
use crate::line::{Described, Statement};
use crate::mapping::Mapping;
use crate::model::Model;
use crate::run::entry::{Entry, Trigger};
use crate::stamp::{Clock, Stamp, Vector};
use crate::ways::inputs;

/// The order of the events of a trace, by their numbers, as far as a log establishes it.
#[derive(Debug)]
pub struct Precedence {
    earlier: Relation,
    certain: Relation,
    possible: Relation,
}

/// For each node, a number of its first events.
type Counts = BTreeMap<Loc, u32>;

/// A relation between events, which includes the order at each node.
#[derive(Debug, Default)]
struct Relation {
    /// The node of each event, and the number of earlier events there.
    places: Vec<(Loc, u32)>,
    /// For each event, the events that precede it or are equal to it.
    pasts: Vec<Counts>,
}

/// An event of the trace.
struct Happened<'e> {
    node: Loc,
    entry: &'e Entry,
    stamp: Option<Stamp>,
    /// By how much its stamp may differ from those of other nodes at the same moment.
    tolerance: i128,
}

impl Happened<'_> {
    /// Its vector clock, if that counts.
    fn vector(&self) -> Option<&Vector> {
        self.stamp.and(self.entry.line.as_ref()?.vector.as_ref())
    }
}

/// The pasts of the events on a clock.
#[derive(Default)]
struct Passed {
    /// For each time that no later event can have, the pasts of all events up to it.
    settled: Vec<(i128, Counts)>,
    /// For each later time, the pasts of its events.
    recent: BTreeMap<i128, Counts>,
}

impl Passed {
    /// The pasts of all events before a time. No event that is added later is before it.
    fn before(&mut self, time: i128) -> Option<&Counts> {
        while let Some(first) = self.recent.first_entry().filter(|first| *first.key() < time) {
            let (then, mut past) = first.remove_entry();
            self.settled.last().into_iter().for_each(|(_, earlier)| join(&mut past, earlier));
            self.settled.push((then, past));
        }
        let count = self.settled.partition_point(|(then, _)| *then < time);
        self.settled.get(count.checked_sub(1)?).map(|(_, past)| past)
    }
}

/// The events that send the message of an event: at most one of each node in each list.
#[derive(Default)]
struct Causes {
    certain: Vec<usize>,
    possible: Vec<usize>,
}

/// The equal messages to one node.
#[derive(Default)]
struct Copies {
    /// The events that send them, by node.
    sends: BTreeMap<Loc, Vec<usize>>,
    /// The number of those that are in flight at the start.
    initial: usize,
    /// The number of their receipts so far, by the sender that the line names.
    receipts: BTreeMap<Option<Loc>, usize>,
}

impl Precedence {
    /// The precedence in the [trace](Explanation::trace) of an explanation. `has_duplicates` says
    /// whether a message may be received several times.
    pub fn new(
        explanation: &Explanation,
        model: &Model,
        mapping: &Mapping,
        trace: &Trace,
        has_duplicates: bool,
    ) -> Self {
        let events = happened(explanation, trace, mapping.tolerance);
        let roughly = causes(&events, model, has_duplicates, None);
        let earlier = Relation::closure(&events, &roughly, |event| event.stamp);
        let causes = causes(&events, model, has_duplicates, Some(&earlier));
        let certain = Relation::closure(&events, &causes, |_| None);
        Self {
            earlier: Relation::closure(&events, &causes, |event| event.stamp),
            possible: Relation::reachability(&certain.places, &causes),
            certain,
        }
    }

    /// Whether one event certainly happened at an earlier time than another.
    pub fn is_earlier(&self, one: u64, other: u64) -> bool {
        self.earlier.holds(one as usize, other as usize)
    }

    /// Whether one event causally precedes another; `None` if the log leaves that open.
    pub fn is_before(&self, one: u64, other: u64) -> Option<bool> {
        let is_certain = self.certain.holds(one as usize, other as usize);
        let is_possible =
            self.possible.holds(one as usize, other as usize) && !self.is_earlier(other, one);
        (is_certain || !is_possible).then_some(is_certain)
    }
}

/// The events of a trace. A clock that contradicts the order of the trace gives no stamps: then
/// a message is received before it is sent, by more than the tolerance.
fn happened<'e>(explanation: &'e Explanation, trace: &Trace, tolerance: i128) -> Vec<Happened<'e>> {
    let mut events = Vec::new();
    for (node, entry) in explanation.events() {
        let record = trace.records().get(events.len());
        let is_recorded = match entry.event.as_ref().map(|event| &event.trigger) {
            // A restart is an event only if the node boots.
            Some(Trigger::Restart(recovery)) => {
                *recovery == Recovery::Fresh
                    && record.is_some_and(|it| it.loc == node && it.header == Header::boot())
            }
            _ => true,
        };
        if is_recorded {
            let stamp = entry.line.as_ref().and_then(|line| line.stamp);
            let is_shared = stamp.is_some_and(|stamp| stamp.clock == Clock::Shared);
            let tolerance = if is_shared { tolerance } else { 0 };
            events.push(Happened { node, entry, stamp, tolerance });
        }
    }
    assert_eq!(events.len(), trace.records().len(), "the trace is that of the explanation");
    // The latest time on each clock; `None` once the clock has gone back.
    let mut clocks: BTreeMap<Clock, Option<i128>> = BTreeMap::new();
    for event in &events {
        let Some(Stamp { clock, time }) = event.stamp else { continue };
        let latest = clocks.entry(clock).or_insert(Some(time));
        let fits = |latest: &i128| latest.saturating_sub(event.tolerance) <= time;
        *latest = latest.filter(fits).map(|latest| latest.max(time));
    }
    for event in &mut events {
        event.stamp.take_if(|stamp| clocks.get(&stamp.clock) == Some(&None));
    }
    events
}

/// The causes of each event. A send that is later in the relation `earlier` is no cause.
fn causes(
    events: &[Happened<'_>],
    model: &Model,
    has_duplicates: bool,
    earlier: Option<&Relation>,
) -> Vec<Causes> {
    let mut all: BTreeMap<(Loc, &Message), Copies> = BTreeMap::new();
    for (at, Happened { node, entry, .. }) in events.iter().enumerate() {
        for sent in entry.sent() {
            let copies = all.entry((sent.to, &sent.message)).or_default();
            copies.sends.entry(*node).or_default().push(at);
        }
    }
    for (to, message) in &model.setting.initial {
        all.entry((*to, message)).or_default().initial += 1;
    }
    let mut found = Vec::new();
    for (at, Happened { node, entry, .. }) in events.iter().enumerate() {
        let trigger = entry.event.as_ref().map(|event| &event.trigger);
        let is_input = matches!(trigger, Some(Trigger::Input(_)));
        let message = trigger.filter(|_| is_input || entry.received().is_some());
        let message = message.and_then(Trigger::message);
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
            |send: usize| send != at && earlier.is_none_or(|earlier| !earlier.holds(at, send));
        let mut causes = copies.receive(named, has_duplicates, is_available);
        if is_input || !inputs(model, *node, &Described::exactly(message, named)).is_empty() {
            // The message may come from outside, and then uses up no send.
            *copies.receipts.entry(named).or_default() -= 1;
            causes.certain.clear();
        }
        causes.certain.retain(|send| *send < at);
        found.push(causes);
    }
    found
}

impl Copies {
    /// Counts a receipt whose line may name the sender, and returns its causes.
    fn receive(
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
            let needed = match has_duplicates {
                true => usize::from(is_named || others == 0),
                false => {
                    let own = self.receipts.get(&Some(sender)).copied().unwrap_or(0);
                    own.max(receipts.saturating_sub(others))
                }
            };
            causes
                .certain
                .extend(needed.checked_sub(self.initial + 1).and_then(|at| sends.get(at)));
            causes.possible.extend(sends.last().filter(|_| is_named || named.is_none()));
        }
        causes
    }
}

impl Relation {
    /// The transitive closure of the order at each node, the certain causes, and the stamps.
    fn closure(
        events: &[Happened<'_>],
        causes: &[Causes],
        stamp: fn(&Happened<'_>) -> Option<Stamp>,
    ) -> Self {
        let mut relation = Self::default();
        let mut nodes: BTreeMap<Loc, Counts> = BTreeMap::new();
        let mut clocks: BTreeMap<Clock, Passed> = BTreeMap::new();
        let mut vectors: BTreeMap<Loc, Vec<(&Vector, usize)>> = BTreeMap::new();
        for (event, causes) in events.iter().zip(causes) {
            let past = nodes.entry(event.node).or_default();
            let count = past.entry(event.node).or_default();
            relation.places.push((event.node, *count));
            *count += 1;
            causes.certain.iter().for_each(|send| join(past, relation.past(*send)));
            if let Some(vector) = stamp(event).and(event.vector()) {
                for earlier in vectors.values() {
                    let is_earlier = |(other, _): &(&Vector, usize)| other.is_earlier(vector);
                    let (before, _) = earlier.split_at(earlier.partition_point(is_earlier));
                    let last = before.last().filter(|last| is_earlier(last));
                    last.into_iter().for_each(|(_, at)| join(past, relation.past(*at)));
                }
                vectors.entry(event.node).or_default().push((vector, relation.pasts.len()));
            } else if let Some(Stamp { clock, time }) = stamp(event) {
                let passed = clocks.entry(clock).or_default();
                let before = passed.before(time.saturating_sub(event.tolerance));
                before.into_iter().for_each(|before| join(past, before));
                join(passed.recent.entry(time).or_default(), past);
            }
            relation.pasts.push(past.clone());
        }
        relation
    }

    /// The transitive closure of the order at each node and the possible causes. It may have
    /// cycles.
    fn reachability(places: &[(Loc, u32)], causes: &[Causes]) -> Self {
        let mut successors: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut latest = BTreeMap::new();
        for (at, ((node, _), causes)) in places.iter().zip(causes).enumerate() {
            for cause in latest.insert(*node, at).iter().chain(&causes.possible) {
                successors.entry(*cause).or_default().push(at);
            }
        }
        let mut pasts = vec![Counts::new(); places.len()];
        // The latest event of a node that reaches another event is the first to visit it.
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

    fn past(&self, event: usize) -> &Counts {
        self.pasts.get(event).expect("the event is one of the trace")
    }

    /// Whether one event precedes another.
    fn holds(&self, one: usize, other: usize) -> bool {
        let (node, earlier) = self.places.get(one).expect("the event is one of the trace");
        one != other && self.past(other).get(node).is_some_and(|count| earlier < count)
    }
}

/// Adds the events of `other` to `counts`.
fn join(counts: &mut Counts, other: &Counts) {
    for (node, count) in other {
        let known = counts.entry(*node).or_default();
        *known = (*known).max(*count);
    }
}
