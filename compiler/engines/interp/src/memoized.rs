//! A process that computes an effect once for all states in which the effect is the same.
//!
//! Each state of an algorithm occurs once, but its parts recur in many states: the variables, the
//! components of variables that hold tuples, and the components of map entries. The effect of an
//! event depends on the message and on few parts, so each value of a part has a number, and a state
//! is a row of numbers.
//!
//! Actions are divided into [slices](evc_ir::slices) and their
//! [factors](evc_ir::slices::factors). For each of these, a decision tree says which part of the
//! state to read next, and its leaves say what happens. Where the tree has no node yet, the
//! interpreter runs the code with all unread parts [open](crate::execution::open).

mod change;
mod contents;
mod decisions;
mod evaluation;
mod messages;
mod place;
mod reaction;
mod tables;

use std::cmp::Ordering;
use std::convert::Infallible;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use evc_runtime::dynamic::Message;
use evc_runtime::{Effects, Fault, Process, Send, Value};
use smallvec::SmallVec;

use crate::execution::calls::Calls;
use crate::execution::plan::Plan;
use crate::machine::Machine;
use change::{Change, after};
use contents::Contents;
use decisions::Decisions;
use evaluation::Evaluation;
use messages::Messages;
use tables::Values;

pub use reaction::{Reaction, unknown};

/// The numbers of the values of the parts of a state. Few processes have more than 8 parts.
type Row = SmallVec<[u32; 8]>;

/// A [`Machine`] without spawned machines that remembers what its steps depend on. All processes
/// that result from its steps share its cache.
#[derive(Clone)]
pub struct Memoized {
    shared: Arc<Shared>,
    /// The number of the value of each part of its state.
    parts: Row,
    begun: bool,
    stopped: bool,
}

/// The data that all states of a process share.
struct Shared {
    /// The process in its first state.
    first: Machine,
    contents: Contents,
    messages: Messages,
    /// The messages that processes send in an event.
    sends: Values<Arc<[Send<Message>]>>,
    changes: Values<Arc<Change>>,
    decisions: Decisions,
    calls: Calls,
}

impl Shared {
    fn plan(&self) -> &Plan {
        let plan = self.first.compiled.plan.as_ref();
        plan.expect("a machine without a plan is not memoized")
    }

    /// Adds the messages that a change sends.
    fn send(&self, change: u32, fx: &mut Effects<Message>) {
        let Some(sends) = self.changes.with(change, |change| change.sends) else { return };
        self.sends.with(sends, |sends| {
            for Send { delay_ms, to, msg } in sends.iter() {
                fx.send_after(*delay_ms, *to, msg.clone());
            }
        });
    }
}

impl Memoized {
    /// Remembers the steps of a machine. Returns `None` if its specification offers no actions or
    /// spawns machines.
    pub fn new(machine: &Machine) -> Option<Self> {
        let plan = machine.compiled.plan.as_ref()?;
        let shared = Shared {
            first: machine.clone(),
            contents: Contents::new(plan.opens),
            messages: Messages::new(),
            sends: Values::new(),
            changes: Values::new(),
            decisions: Decisions::new(),
            calls: Calls::new(),
        };
        let shared = Arc::new(shared);
        let mut memoized = Self { shared, parts: Row::new(), begun: false, stopped: false };
        memoized.become_like(machine);
        Some(memoized)
    }

    fn become_like(&mut self, machine: &Machine) {
        let Shared { contents, .. } = &*self.shared;
        let layout = &self.shared.plan().stored;
        let vars = machine.instance.vars.iter().enumerate();
        let parts = vars.flat_map(|(var, value)| layout.split(var, value));
        self.parts = parts.map(|value| contents.number(value)).collect();
        (self.begun, self.stopped) = (machine.begun, machine.instance.stopped);
    }

    /// The same process, without its cache.
    pub fn machine(&self) -> Machine {
        let Shared { first, contents, .. } = &*self.shared;
        let mut machine = first.clone();
        let layout = &self.shared.plan().stored;
        let part = |part: usize| -> Result<Value, Infallible> {
            Ok(contents.get(*self.parts.get(part).expect("a state has all its parts")))
        };
        let vars = machine.instance.vars.iter_mut().enumerate();
        vars.for_each(|(var, value)| {
            let Ok(joined) = layout.join(var, part);
            *value = joined;
        });
        (machine.begun, machine.instance.stopped) = (self.begun, self.stopped);
        machine
    }

    fn evaluation<'a>(&'a self, message: &'a Message, number: u32) -> Evaluation<'a> {
        let Self { shared, parts, begun, .. } = self;
        Evaluation { shared, parts, message, number, is_first: !begun, is_vague: false }
    }

    /// The data that distinguish it from the other states of the same process.
    fn own(&self) -> (&[u32], bool, bool) {
        (&self.parts, self.begun, self.stopped)
    }
}

impl Process for Memoized {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let action = self.shared.plan().on(&msg).filter(|_| !self.stopped);
        if let Some(action) = action {
            let evaluation = self.evaluation(&msg, self.shared.messages.number(&msg));
            let Some(changes) = evaluation.changes(action) else {
                // Run the whole action to find out which fault comes first.
                let mut machine = self.machine();
                machine.step(msg, fx)?;
                self.become_like(&machine);
                return Ok(());
            };
            let (parts, stops) = after(&self.parts, &changes, &self.shared);
            self.parts = parts;
            self.stopped |= stops;
            changes.iter().for_each(|change| self.shared.send(*change, fx));
        }
        self.begun = self.shared.first.compiled.asks_first;
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let action = self.shared.plan().offers.as_ref().filter(|_| !self.stopped);
        let Some(action) = action else { return Ok(()) };
        let message = &Message { index: None, body: Value::Unit, authentic: false };
        // No message has this number, and none matters.
        let Some(changes) = self.evaluation(message, u32::MAX).changes(action) else {
            return self.machine().offer(fx);
        };
        changes.iter().for_each(|change| self.shared.send(*change, fx));
        Ok(())
    }

    fn halted(&self) -> bool {
        self.stopped
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.machine().state()
    }
}

impl PartialEq for Memoized {
    fn eq(&self, other: &Self) -> bool {
        if Arc::ptr_eq(&self.shared, &other.shared) {
            return self.own() == other.own();
        }
        // Processes of different nodes often have the same numbers.
        let loc = |process: &Self| process.shared.first.instance.loc;
        loc(self) == loc(other) && self.machine() == other.machine()
    }
}

impl Eq for Memoized {}

impl Ord for Memoized {
    fn cmp(&self, other: &Self) -> Ordering {
        // The order of the numbers depends on the order in which threads compute steps.
        if self == other { Ordering::Equal } else { self.machine().cmp(&other.machine()) }
    }
}

impl PartialOrd for Memoized {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Memoized {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.parts.hash(state);
    }
}
