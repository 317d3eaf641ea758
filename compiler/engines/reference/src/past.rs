//! The history of one location, with the memoized results of classes.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use evc_runtime::value::Msg;
use evc_runtime::{Fault, Header, Loc, Value};

use crate::meaning::{Bag, Part};
use crate::upgrade::Takeover;
use crate::{Instruction, Reference, stack};

/// The history of a location: its events that did not fail, oldest first, identified by position.
///
/// Classes depend on no other part of an event ordering. Memoized results follow from the events,
/// so comparisons ignore them.
#[derive(Clone, Debug)]
pub(crate) struct Past {
    pub loc: Loc,
    events: Vec<Msg>,
    /// The results of the classes, each for the last two events at which it was evaluated: no
    /// equation refers to more than the preceding event.
    known: BTreeMap<Key, Vec<(usize, Known)>>,
    /// Whether the main class will never produce again.
    pub halted: bool,
    /// Whether the location is external: its events are the outputs that were sent there.
    pub is_outside: bool,
    /// The point at which this version took over from another in an upgrade, if it did.
    pub takeover: Option<Takeover>,
    /// The IDs of the states that ignore all events, and so keep their initial values.
    pub frozen_states: BTreeSet<u32>,
}

/// The events of a location that a class sees: all events from `from` on. Inside a simulated
/// location, it sees only the events of that location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Order {
    /// The first possible event.
    pub from: usize,
    /// The location of the events, `loc(e)`.
    pub loc: Loc,
    /// The simulated locations, outermost first, with the headers of the messages that carry their
    /// events.
    pub inside: Vec<(Header, Loc)>,
}

/// The key of a memoized result: the ID of the class, its ordering, and the kind of result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key {
    pub class: u32,
    pub order: Arc<Order>,
    pub what: What,
}

/// The kinds of result that are memoized for a class at an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum What {
    /// The bag that it produces.
    Produced,
    /// The last bag that was not empty.
    Last,
    /// For a `State` or `Memory`: the states after the event.
    After,
    /// For a delegation or a recursive class: the running sub-processes after the event.
    Copies,
    /// Whether it had halted before the event.
    Halted,
}

/// A memoized result.
#[derive(Clone, Debug)]
pub(crate) enum Known {
    Bag(Bag),
    Copies(Arc<[Copy]>),
    Truth(bool),
}

/// A sub-process: a copy of a class that runs on its own ordering. For a delegation, it is the
/// `F x` that a value `x` started. For a recursive class `F v`, it consists of `X[v]` and `Y[v]`.
#[derive(Clone, Debug)]
pub(crate) struct Copy {
    /// The class that produces the values.
    pub class: Part,
    /// The class that starts more copies.
    pub starter: Option<Part>,
    /// The ordering that begins at the event `e'` that started the sub-process, `eo.e'`.
    pub order: Arc<Order>,
}

/// Evaluates classes at the events of one location.
pub(crate) struct Here<'a> {
    pub reference: &'a Reference,
    pub past: &'a mut Past,
}

impl Here<'_> {
    /// Evaluates the latest event `e`. Returns the values of the main class, and whether that class
    /// halts after `e`.
    pub fn eval_event(&mut self, e: usize) -> Result<(Vec<Instruction>, bool), Fault> {
        let made = self.main(e)?;
        if !self.past.halted {
            self.update_offer_states(e)?;
        }
        Ok((made, self.has_main_halted(e + 1)?))
    }
}

impl Past {
    /// Creates the empty history of `loc`.
    pub fn new(loc: Loc) -> Self {
        Self {
            loc,
            events: Vec::new(),
            known: BTreeMap::new(),
            halted: false,
            is_outside: false,
            takeover: None,
            frozen_states: BTreeSet::new(),
        }
    }

    /// Creates the history of `loc` with the received messages `events`.
    pub fn with_events(loc: Loc, events: Vec<Msg>) -> Self {
        Self { events, ..Self::new(loc) }
    }

    /// Sets whether this is the history of an external location, such as a client.
    pub fn with_outside(self, is_outside: bool) -> Self {
        Self { is_outside, ..self }
    }

    /// Sets the point at which this version took over from another.
    pub fn with_takeover(self, takeover: Option<Takeover>) -> Self {
        Self { takeover, ..self }
    }

    /// Returns a copy of the history in which the states with the IDs `frozen_states` keep their
    /// initial values.
    pub fn with_frozen_states(&self, frozen_states: BTreeSet<u32>) -> Self {
        Self { frozen_states, known: BTreeMap::new(), ..self.clone() }
    }

    /// The number of events.
    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// Returns the number of keys with memoized results.
    pub fn memo_size(&self) -> usize {
        self.known.len()
    }

    /// Drops all memoized results. This only costs the time to recompute them.
    pub fn clear_memo(&mut self) {
        self.known.clear();
    }

    /// The ordering of all events of the location.
    pub fn full_order(&self) -> Arc<Order> {
        Arc::new(Order { from: 0, loc: self.loc, inside: Vec::new() })
    }

    /// Adds an event that receives `msg`, and returns the values of the main class.
    ///
    /// # Errors
    /// If the event fails at run time. It is then not added.
    pub fn receive(&mut self, reference: &Reference, msg: Msg) -> Result<Vec<Instruction>, Fault> {
        let (made, halted) = self.try_add_event(reference, msg, |here, e| here.eval_event(e))?;
        self.halted = halted;
        Ok(made)
    }

    /// Adds an event that receives `msg`, and calls `evaluate` with its position.
    ///
    /// # Errors
    /// If `evaluate` fails. The event and its memoized results are then removed.
    pub fn try_add_event<T: Send>(
        &mut self,
        reference: &Reference,
        msg: Msg,
        evaluate: impl FnOnce(&mut Here<'_>, usize) -> Result<T, Fault> + Send,
    ) -> Result<T, Fault> {
        let e = self.events.len();
        self.events.push(msg);
        let outcome = stack::with_large_stack_at(self.loc, || {
            evaluate(&mut Here { reference, past: self }, e)
        });
        if outcome.is_err() {
            self.events.pop();
            for known in self.known.values_mut() {
                known.retain(|(at, _)| *at != e);
            }
        }
        outcome
    }

    /// The actions that may happen at the next event.
    ///
    /// # Errors
    /// If computing the actions fails.
    pub fn offers(&mut self, reference: &Reference) -> Result<Vec<Instruction>, Fault> {
        stack::with_large_stack_at(self.loc, || Here { reference, past: self }.offers())
    }

    /// Evaluates the initial states, and returns whether the main class can never produce at this
    /// location, in which case no process is installed.
    ///
    /// # Errors
    /// If computing the locations of classes or the initial states fails.
    pub fn install_and_check_absent(&mut self, reference: &Reference) -> Result<bool, Fault> {
        stack::with_large_stack_at(self.loc, || {
            let mut here = Here { reference, past: self };
            let absent = here.has_main_halted(0)?;
            reference.check_initial_states(&*reference.main()?, here.past.loc)?;
            if !absent {
                here.check_initial_offer_states()?;
            }
            Ok(absent)
        })
    }

    /// Returns `info(e)`: the message received at event `e`, if the event belongs to `order`.
    /// Inside a simulated location, that is the unwrapped inner message.
    pub fn message_at(&self, order: &Order, e: usize) -> Option<&Msg> {
        if e < order.from {
            return None;
        }
        let mut msg = self.events.get(e)?;
        for (header, loc) in &order.inside {
            let Value::Tuple(parts) = &msg.body else { return None };
            match &**parts {
                [Value::Loc(to), Value::Msg(inner)] if msg.header == *header && to == loc => {
                    msg = inner;
                }
                _ => return None,
            }
        }
        Some(msg)
    }

    /// Returns `pred(e)`: the last event of `order` before `e`, if there is one.
    pub fn preceding_event(&self, order: &Order, e: usize) -> Option<usize> {
        (order.from..e).rev().find(|e| self.message_at(order, *e).is_some())
    }

    /// Returns the result that is memoized under `key` for event `e`.
    pub fn memoized(&self, e: usize, key: &Key) -> Option<Known> {
        let known = self.known.get(key)?.iter().find(|(at, _)| *at == e);
        known.map(|(_, known)| known.clone())
    }

    /// Memoizes a result for event `e`, unless that event has not happened. Results of events that
    /// fail are dropped again.
    pub fn memoize(&mut self, e: usize, key: Key, known: Known) {
        if e < self.events.len() {
            let all = self.known.entry(key).or_default();
            if all.len() > 1 {
                all.remove(0);
            }
            all.push((e, known));
        }
    }
}

impl PartialEq for Past {
    fn eq(&self, other: &Self) -> bool {
        self.loc == other.loc && self.events == other.events
    }
}

impl Eq for Past {}

impl Ord for Past {
    fn cmp(&self, other: &Self) -> Ordering {
        self.loc.cmp(&other.loc).then_with(|| self.events.cmp(&other.events))
    }
}

impl PartialOrd for Past {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Past {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.loc.hash(state);
        self.events.hash(state);
    }
}
