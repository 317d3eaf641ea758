//! The input of the model checker: processes, initial messages, and what the environment may do.

use std::collections::BTreeSet;

use evc_runtime::sim::Recovery;
use evc_runtime::{Loc, Process};

use crate::flight::{DeliveryConstraint, Flight};

/// The order in which messages from one node to another, or to itself, are delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Links {
    /// Any order.
    Unordered,
    /// Messages are delivered once each, in the order in which they were sent. Messages sent with a
    /// delay are not ordered. A crash cuts the links of its node, and the messages on these links
    /// lose their order.
    Fifo,
}

/// The meaning of the delay of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delays {
    /// The delay is a lower bound on the delivery time. Since other messages may take arbitrarily
    /// long, the message can be delivered at any point.
    Any,
    /// The delay is the time after which the message departs. Time passes only while no message is
    /// on its way and all nodes have booted: delays are assumed to be longer than any number of
    /// deliveries.
    Timed,
}

/// The network between the nodes: it may reorder, lose and duplicate messages.
///
/// With unordered links and untimed delays, a message that is never delivered has the same effect
/// on processes as a lost one. Losses then only matter for properties of the messages in flight,
/// such as a condition on states without any, and cost additional states. With FIFO links or timed
/// delays, a lost message makes way for others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Network {
    /// The order of delivery.
    pub links: Links,
    /// The meaning of delays.
    pub delays: Delays,
    /// The maximum number of lost messages.
    pub drop: u32,
    /// The maximum number of additional deliveries, of which several can repeat the same message.
    /// Messages on FIFO links are never duplicated. With [`ANY`](Self::ANY), a delivery does not
    /// remove its message: messages stay in flight for ever, and equal messages count once, apart
    /// from the copies that are [`due`](Self::due).
    pub duplicate: u32,
    /// The maximum number of crashes with a restart, summed over all nodes. A crash cuts the links
    /// of its node. Permanent crashes need no budget: they have the same effect as messages that
    /// are never delivered.
    pub crash: u32,
    /// The state with which a node restarts. If that state is fresh, the messages that the node
    /// sent to itself are lost. Otherwise the crash affects only FIFO links.
    pub recovery: Recovery,
    /// The maximum number of equal messages in flight to a node; further ones are not sent. Without
    /// this limit, a node that repeats a message until it is answered has infinitely many states.
    pub copies: u32,
    /// The maximum number of equal messages that must arrive. It applies if messages are expected
    /// to arrive and stay in flight after delivery. Further copies may arrive but need not, so a
    /// lower number allows more runs.
    pub due: u32,
    /// The maximum number of [Byzantine messages](crate::Lies) in a run. Some processes have
    /// infinitely many states if they can receive any number of such messages.
    pub lies: u32,
    /// Whether messages are expected to arrive, so that it matters which messages are in flight. If
    /// not, a message that Byzantine nodes could replay is not kept in flight, because the replay
    /// takes its place.
    pub expects: bool,
    /// The maximum percentage by which one node's clock may be slower than another's, if
    /// [deadlines](crate::Deadlines) rely on such a bound.
    pub drift: Option<u32>,
}

impl Network {
    /// No limit.
    pub const ANY: u32 = u32::MAX;

    /// A network that loses and duplicates nothing, between nodes that do not crash. Messages are
    /// still delivered in any order.
    pub const RELIABLE: Self = Self {
        links: Links::Unordered,
        delays: Delays::Any,
        drop: 0,
        duplicate: 0,
        crash: 0,
        recovery: Recovery::Fresh,
        copies: u32::MAX,
        due: 1,
        lies: Self::ANY,
        expects: false,
        drift: None,
    };

    /// Returns a network that allows the same steps with fewer states, for a system with Byzantine
    /// nodes. If their messages are unlimited, they can replay the messages of other nodes in any
    /// order, so links can be unordered and duplicating.
    #[must_use]
    pub fn with_liars(self) -> Self {
        match self.lies {
            Self::ANY => Self { links: Links::Unordered, duplicate: Self::ANY, copies: 1, ..self },
            _ => self,
        }
    }

    /// Whether an undelivered message can block others, so that losing it makes a difference.
    pub fn waits(self) -> bool {
        self.links == Links::Fifo || self.delays == Delays::Timed
    }

    /// Whether a message stays in flight after it is delivered, because the network may duplicate
    /// it any number of times.
    pub fn keeps<M>(self, flight: &Flight<M>) -> bool {
        self.keeps_after_delivery(flight.local, flight.turn)
    }

    /// Returns whether a message with the constraint `turn` stays in flight after it is delivered.
    /// `is_local` says whether a node sent it to itself.
    pub(crate) fn keeps_after_delivery(self, is_local: bool, turn: DeliveryConstraint) -> bool {
        let is_free = matches!(turn, DeliveryConstraint::Free | DeliveryConstraint::Again);
        self.duplicate == Self::ANY && !is_local && is_free
            || turn == DeliveryConstraint::Request(None)
    }

    /// Returns the constraint that replaces `turn` after the first delivery of a message that stays
    /// in flight.
    pub(crate) fn turn_after_delivery(self, turn: DeliveryConstraint) -> DeliveryConstraint {
        if self.expects && !turn.is_request() { DeliveryConstraint::Again } else { turn }
    }

    /// Returns how many equal messages with the constraint `turn` can be in flight at once.
    /// `is_local` says whether a node sent them to itself.
    pub(crate) fn max_copies(self, is_local: bool, turn: DeliveryConstraint) -> u32 {
        match turn {
            DeliveryConstraint::Free
                if self.expects && self.keeps_after_delivery(is_local, turn) =>
            {
                self.due.min(self.copies)
            }
            _ if self.keeps_after_delivery(is_local, turn) => 1,
            DeliveryConstraint::Request(_) => u32::MAX,
            _ => self.copies,
        }
    }

    /// Returns the delivery constraint of a message that `from` sends with the delay `delay_ms`.
    pub(crate) fn delivery_constraint(self, from: Loc, delay_ms: u64) -> DeliveryConstraint {
        match self.delays {
            Delays::Timed if delay_ms > 0 => DeliveryConstraint::Later(delay_ms),
            _ if self.links == Links::Fifo && delay_ms == 0 => DeliveryConstraint::Link(from),
            _ => DeliveryConstraint::Free,
        }
    }

    /// Whether a crash can reset a process to its initial state.
    pub fn forgets(self) -> bool {
        self.crash > 0 && self.recovery == Recovery::Fresh
    }

    /// Returns whether a message can be sent again and again without its copies accumulating in
    /// flight.
    pub fn repeats(self) -> bool {
        self.copies != u32::MAX || self.duplicate == Self::ANY
    }

    /// Returns whether the steps of a node can be postponed, because nothing that happens elsewhere
    /// can prevent them.
    pub(crate) fn can_postpone_steps(self) -> bool {
        self.crash == 0 && self.exchanges()
    }

    /// Whether any two steps of a run commute if neither causes the other.
    fn exchanges(self) -> bool {
        let is_free = self.links == Links::Unordered && self.duplicate == Self::ANY;
        // With a limit on copies, a message in flight suppresses an equal new message. So it
        // matters when the first message arrives, unless it stays in flight.
        let is_counted = self.copies < u32::MAX && !is_free;
        // A crash removes the order of the messages that other nodes have put on the node's links
        // until then.
        let cuts_links = self.crash > 0 && self.links == Links::Fifo;
        // Time orders deadlines and timers of different nodes.
        self.delays == Delays::Any && self.drift.is_none() && !is_counted && !cuts_links
    }

    /// Returns whether the network loses or duplicates messages, or nodes crash. Only then do the
    /// messages that a node sends to itself differ from other messages.
    pub fn is_harmful(self) -> bool {
        self.drop > 0 || self.duplicate > 0 || self.crash > 0
    }
}

/// The failures of single nodes and links, within the budgets of the [`Network`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Failures {
    /// The nodes that may crash; `None` for all.
    pub crashing: Option<BTreeSet<Loc>>,
    /// The nodes that keep their state across a restart, regardless of the network's `recovery`
    /// setting.
    pub kept: BTreeSet<Loc>,
    /// The links that may be cut and repaired at any time, in both directions: any of their
    /// messages may be lost.
    pub cuts: BTreeSet<[Loc; 2]>,
}

/// The nodes that may stop permanently, so that messages to them need not arrive.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stops {
    /// The maximum number of nodes that stop.
    pub count: u32,
    /// The nodes that may stop, or `None` if any node may.
    pub nodes: Option<BTreeSet<Loc>>,
}

impl Stops {
    /// Allows up to `count` arbitrary nodes to stop.
    pub fn any(count: u32) -> Self {
        Self { count, nodes: None }
    }

    /// Whether a node may stop.
    pub fn includes(&self, node: Loc) -> bool {
        self.nodes.as_ref().is_none_or(|nodes| nodes.contains(&node))
    }

    /// Whether these nodes may all stop in one run.
    pub fn allow(&self, nodes: &BTreeSet<Loc>) -> bool {
        nodes.len() <= self.count as usize && nodes.iter().all(|node| self.includes(*node))
    }
}

/// A client outside the system. Its requests may arrive at any time, and none has to.
#[derive(Clone, Debug)]
pub struct Client<M> {
    /// The requests that the client can send, each with its destination node.
    pub requests: Vec<(Loc, M)>,
    /// The maximum number of its requests that arrive; `None` for any number.
    pub times: Option<u32>,
}

/// A system to be checked. Its states do not include messages to locations that are not nodes.
#[derive(Clone)]
pub struct Model<P: Process> {
    /// The nodes. A node without a process, because the specification puts none there, behaves like
    /// one whose process has halted.
    pub nodes: Vec<(Loc, Option<P>)>,
    /// The initial messages in flight, each with the node that it goes to. The network may lose and
    /// duplicate them.
    pub initial: Vec<(Loc, P::Msg)>,
    /// The message that every node handles first, if there is one.
    pub boot: Option<P::Msg>,
    /// The failures of messages and nodes.
    pub network: Network,
}

/// Why a model is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ModelError {
    /// Two nodes have the same location.
    #[error("duplicate node `{0}`")]
    DuplicateNode(Loc),
    /// An initial message goes to a location that is not a node.
    #[error("an initial message goes to `{0}`, which is not a node")]
    NoSuchNode(Loc),
    /// Timed delays are combined with crashes. Nodes can crash at any time, but time only jumps
    /// from the end of one delay to the next.
    #[error(
        "timed delays cannot be combined with crashes: a node can crash at any moment, but a \
         timed search jumps from one timer to the next"
    )]
    TimedCrashes,
    /// Timed delays are combined with any number of duplicates: time passes only while no message
    /// is on its way, and then some message always is.
    #[error(
        "timed delays cannot be combined with any number of duplicates: time passes only \
         while no message is on its way, and then some message always is"
    )]
    TimedCopies,
    /// Timed delays are combined with Byzantine nodes. They can send at any time, but time only
    /// jumps from the end of one delay to the next.
    #[error(
        "timed delays cannot be combined with Byzantine nodes: they can send at any moment, but a \
         timed search jumps from one timer to the next"
    )]
    TimedLies,
    /// Timed delays are combined with clients, which send at any time.
    #[error(
        "timed delays cannot be combined with clients: they can send at any moment, but a timed \
         search jumps from one timer to the next"
    )]
    TimedRequests,
}
