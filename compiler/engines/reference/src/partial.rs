//! The partial order of a run that was reconstructed from a log.
//!
//! The events of such a run are listed in one of several orders that fit the log. A verdict must be
//! the same for all of these orders, so comparing two events has a third result: the log leaves
//! their order open.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use evc_runtime::{Header, Loc};

/// The facts that a log gives about the order of events, by their numbers in the trace.
///
/// The trace itself has one of the possible orders. Each relation is monotone along the events of
/// a node.
pub trait PartialOrder: fmt::Debug + Send + Sync {
    /// Whether one event certainly happened at an earlier time than another.
    fn is_earlier(&self, one: u64, other: u64) -> bool;

    /// Whether one event causally precedes another; `None` if the log leaves that open.
    fn is_before(&self, one: u64, other: u64) -> Option<bool>;
}

/// A part of the order that a log leaves open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gap {
    /// The order in time of events at different nodes.
    Time,
    /// Which of several sends caused a receipt.
    Cause,
    /// The order of the events of this node.
    Node(Loc),
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Time => f.write_str("the order of events at different nodes"),
            Self::Cause => f.write_str("which of several equal messages was received"),
            Self::Node(node) => write!(f, "the order of the events of {node}"),
        }
    }
}

/// The facts about an event of a run that determine its order.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Point {
    /// The number in the trace of the event, or of the event that sends the output.
    pub event: u64,
    /// The node of that event.
    pub node: Loc,
    /// For an output: its destination, and the index of the send.
    pub output: Option<(Loc, usize)>,
}

/// The outputs to one location.
#[derive(Debug, Default)]
struct Outputs {
    by_sender: BTreeMap<Loc, Vec<Point>>,
    headers: BTreeSet<Header>,
    last: Option<Point>,
    /// Whether the log leaves the order of two of these outputs open.
    has_gap: bool,
}

/// A partial order, extended to the outputs of a run.
#[derive(Debug)]
pub(crate) struct Partial {
    pub order: Arc<dyn PartialOrder>,
    outputs: BTreeMap<Loc, Outputs>,
}

impl Partial {
    pub fn new(order: Arc<dyn PartialOrder>) -> Self {
        Self { order, outputs: BTreeMap::new() }
    }

    /// Adds the next output of the run.
    pub fn add_output(&mut self, to: Loc, point: Point, header: &Header) {
        let last = self.outputs.get(&to).and_then(|outputs| outputs.last);
        let has_gap = last.is_some_and(|last| !self.is_earlier(last, point));
        let outputs = self.outputs.entry(to).or_default();
        outputs.by_sender.entry(point.node).or_default().push(point);
        outputs.headers.insert(header.clone());
        outputs.last = Some(point);
        outputs.has_gap |= has_gap;
    }

    /// The headers of the outputs to a location, if the order of these outputs is open.
    pub fn unordered_outputs(&self, to: Loc) -> Option<&BTreeSet<Header>> {
        self.outputs.get(&to).filter(|outputs| outputs.has_gap).map(|outputs| &outputs.headers)
    }

    /// Whether one event certainly happened at an earlier time than another.
    pub fn is_earlier(&self, one: Point, other: Point) -> bool {
        let send = |point: Point| point.output.map(|(_, send)| send);
        if one.event == other.event {
            send(one) < send(other)
        } else {
            self.order.is_earlier(one.event, other.event)
        }
    }

    /// Returns whether `one` causally precedes `other`, or the `Gap` if the log leaves that open.
    pub fn is_before(&self, one: Point, other: Point) -> Result<bool, Gap> {
        match (one.output, other.output) {
            (None, None) => self.order.is_before(one.event, other.event).ok_or(Gap::Cause),
            (None, Some((to, _))) => self.is_before_output(one, to, other),
            (Some((here, _)), Some((there, _))) if here == there => {
                if self.is_earlier(one, other) {
                    return Ok(true);
                }
                let is_known = one.event == other.event || self.is_earlier(other, one);
                if is_known { Ok(false) } else { Err(Gap::Time) }
            }
            // An output precedes only later outputs to its location.
            (Some(_), _) => Ok(false),
        }
    }

    /// Returns whether `event`, at a node, causally precedes `output`. It does if it leads to that
    /// output, or to an earlier output to the same location `to`.
    fn is_before_output(&self, event: Point, to: Loc, output: Point) -> Result<bool, Gap> {
        let leads_to_last = |sends: &[Point], count: usize| match sends.split_at(count).0.last() {
            None => Some(false),
            Some(last) if last.event == event.event => Some(true),
            Some(last) => self.order.is_before(event.event, last.event),
        };
        let mut result = Ok(false);
        for sends in self.outputs.get(&to).expect("each output was added").by_sender.values() {
            let possible = sends.partition_point(|send| !self.is_earlier(output, *send));
            let certain = sends
                .partition_point(|send| {
                    send.event == output.event || self.is_earlier(*send, output)
                })
                .min(possible);
            match (leads_to_last(sends, certain), leads_to_last(sends, possible)) {
                (Some(true), _) => return Ok(true),
                (_, Some(false)) => {}
                (Some(false), _) => result = Err(Gap::Time),
                (None, _) => result = Err(Gap::Cause),
            }
        }
        result
    }
}
