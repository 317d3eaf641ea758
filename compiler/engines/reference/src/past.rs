//! The history of one location, with the stored results of classes.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use evc_runtime::value::Msg;
use evc_runtime::{Fault, Header, Loc, Value};

use crate::meaning::{Bag, Part};
use crate::upgrade::Takeover;
use crate::{Instruction, Reference, stack};

/// The events of a location that did not fault, oldest first, identified by position.
///
/// Classes depend on nothing else of an event ordering. Stored results follow from the events, so
/// comparisons ignore them.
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
    /// Where this version has taken over from another, if it has.
    pub takeover: Option<Takeover>,
    /// The numbers of the states that ignore all events, and so keep their initial values.
    pub frozen_states: BTreeSet<u32>,
}

/// An ordering in which a class runs, restricted to its location: the events from `from` on. Inside
/// a simulated location, it has only the events of that location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Order {
    /// The first possible event.
    pub from: usize,
    /// `loc(e)` of its events.
    pub loc: Loc,
    /// The simulated locations, outermost first, with the headers of the messages that carry their
    /// events.
    pub inside: Vec<(Header, Loc)>,
}

/// The stored result of a class, given by its number, at an event of an ordering.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key {
    pub class: u32,
    pub order: Arc<Order>,
    pub what: What,
}

/// The result of a class at an event.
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

/// A copy of a class that runs on an ordering of its own. For a delegation, it is the `F x` that a
/// value `x` started. For a recursive class `F v`, it is the `X[v]` and the `Y[v]` of a value.
#[derive(Clone, Debug)]
pub(crate) struct Copy {
    /// The class that produces the values.
    pub class: Part,
    /// The class that starts more copies.
    pub starter: Option<Part>,
    /// `eo.e'`, where `e'` is the event that started it.
    pub order: Arc<Order>,
}

/// The classes at the events of one location.
pub(crate) struct Here<'a> {
    pub reference: &'a Reference,
    pub past: &'a mut Past,
}

impl Here<'_> {
    /// The values of the main class at the last event, and whether the class halts after it.
    pub fn receive(&mut self, e: usize) -> Result<(Vec<Instruction>, bool), Fault> {
        let made = self.main(e)?;
        if !self.past.halted {
            self.remember_for_offers(e)?;
        }
        Ok((made, self.main_halted(e + 1)?))
    }
}

impl Past {
    /// Nothing has happened.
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

    /// A history of those received messages.
    pub fn of(loc: Loc, events: Vec<Msg>) -> Self {
        Self { events, ..Self::new(loc) }
    }

    /// The history for the location of a client, if `is_outside`.
    pub fn placed(self, is_outside: bool) -> Self {
        Self { is_outside, ..self }
    }

    /// The history with a takeover from another version.
    pub fn upgraded(self, takeover: Option<Takeover>) -> Self {
        Self { takeover, ..self }
    }

    /// The same history, in which the states with these numbers keep their initial values.
    pub fn with_frozen_states(&self, frozen_states: BTreeSet<u32>) -> Self {
        Self { frozen_states, known: BTreeMap::new(), ..self.clone() }
    }

    /// The number of events.
    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// The number of stored results.
    pub fn size(&self) -> usize {
        self.known.len()
    }

    /// Drops all stored results, which only costs time to recompute them.
    pub fn forget(&mut self) {
        self.known.clear();
    }

    /// The ordering of all events of the location.
    pub fn order(&self) -> Arc<Order> {
        Arc::new(Order { from: 0, loc: self.loc, inside: Vec::new() })
    }

    /// Adds an event and returns the values of the main class. An event that faults does not count
    /// as one.
    ///
    /// # Errors
    /// Its fault.
    pub fn receive(&mut self, reference: &Reference, msg: Msg) -> Result<Vec<Instruction>, Fault> {
        let (made, halted) = self.event(reference, msg, |here, e| here.receive(e))?;
        self.halted = halted;
        Ok(made)
    }

    /// Adds an event, unless `evaluate` faults there.
    ///
    /// # Errors
    /// Its fault.
    pub fn event<T: Send>(
        &mut self,
        reference: &Reference,
        msg: Msg,
        evaluate: impl FnOnce(&mut Here<'_>, usize) -> Result<T, Fault> + Send,
    ) -> Result<T, Fault> {
        let e = self.events.len();
        self.events.push(msg);
        let outcome =
            stack::ample_at(self.loc, || evaluate(&mut Here { reference, past: self }, e));
        if outcome.is_err() {
            self.events.pop();
            self.known.values_mut().for_each(|known| known.retain(|(at, _)| *at != e));
        }
        outcome
    }

    /// The actions that may happen at the next event.
    ///
    /// # Errors
    /// A fault while they are computed.
    pub fn offers(&mut self, reference: &Reference) -> Result<Vec<Instruction>, Fault> {
        stack::ample_at(self.loc, || Here { reference, past: self }.offers())
    }

    /// Whether the main class can never produce at this location, so that no process is installed.
    /// The initial states are evaluated anyway.
    ///
    /// # Errors
    /// A fault while the locations of classes or the initial states are computed.
    pub fn install(&mut self, reference: &Reference) -> Result<bool, Fault> {
        stack::ample_at(self.loc, || {
            let mut here = Here { reference, past: self };
            let absent = here.main_halted(0)?;
            reference.install(&*reference.main()?, here.past.loc)?;
            if !absent {
                here.install_for_offers()?;
            }
            Ok(absent)
        })
    }

    /// `info(e)`: the message received at an event, if the event belongs to the ordering.
    pub fn info(&self, order: &Order, e: usize) -> Option<&Msg> {
        let mut msg = self.events.get(e).filter(|_| order.from <= e)?;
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

    /// `pred(e)`: the last event of an ordering before `e`; `None` if there is none.
    pub fn pred(&self, order: &Order, e: usize) -> Option<usize> {
        (order.from..e).rev().find(|e| self.info(order, *e).is_some())
    }

    /// The stored result at an event.
    pub fn known(&self, e: usize, key: &Key) -> Option<Known> {
        let known = self.known.get(key)?.iter().find(|(at, _)| *at == e);
        known.map(|(_, known)| known.clone())
    }

    /// Stores a result at an event. Results of events that faulted are dropped.
    pub fn remember(&mut self, e: usize, key: Key, known: Known) {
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
