//! A process that computes an effect once for all states in which the effect is the same.
//!
//! Each state of an algorithm occurs once, but its parts recur in many states: the variables, the
//! components of variables that hold tuples, and the components of map entries. The effect of an
//! event depends on the message and on few parts. So the values of parts are interned, and a state
//! is a row of their IDs.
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
use change::{Change, apply_changes};
use contents::Contents;
use decisions::Decisions;
use evaluation::Evaluation;
use messages::Messages;
use tables::Values;

pub use reaction::{Reaction, unknown};

/// The ID of the value of each part of a state. Few processes have more than 8 parts.
type Row = SmallVec<[u32; 8]>;

/// A [`Machine`] without spawned machines that caches its steps by the inputs that they depend on.
/// All processes that result from its steps share its cache.
#[derive(Clone)]
pub struct Memoized {
    shared: Arc<Shared>,
    /// The ID of the value of each part of its state.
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
    /// The interned lists of messages that events send.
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

    /// Adds to `fx` the messages that the change with ID `change` sends.
    fn emit_sends(&self, change: u32, fx: &mut Effects<Message>) {
        let Some(sends) = self.changes.with_value(change, |change| change.sends) else { return };
        self.sends.with_value(sends, |sends| {
            for Send { delay_ms, to, msg } in sends.iter() {
                fx.send_after(*delay_ms, *to, msg.clone());
            }
        });
    }
}

impl Memoized {
    /// Creates a memoized process in the state of `machine`. Returns `None` if its specification
    /// offers no actions or spawns machines.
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
        memoized.copy_state_from(machine);
        Some(memoized)
    }

    /// Sets this process's state to that of `machine`, interning each part.
    fn copy_state_from(&mut self, machine: &Machine) {
        let Shared { contents, .. } = &*self.shared;
        let layout = &self.shared.plan().stored;
        let vars = machine.instance.vars.iter().enumerate();
        let parts = vars.flat_map(|(var, value)| layout.split(var, value));
        self.parts = parts.map(|value| contents.intern(value)).collect();
        (self.begun, self.stopped) = (machine.begun, machine.instance.stopped);
    }

    /// Returns a plain `Machine` in the same state, without the cache.
    pub fn to_machine(&self) -> Machine {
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

    /// Prepares to evaluate a step of this state for `message`, whose ID is `number`.
    fn new_evaluation<'a>(&'a self, message: &'a Message, number: u32) -> Evaluation<'a> {
        let Self { shared, parts, begun, .. } = self;
        Evaluation { shared, parts, message, number, is_first: !begun, is_vague: false }
    }

    /// Returns the fields that distinguish this state from the other states of the same process.
    fn state_key(&self) -> (&[u32], bool, bool) {
        (&self.parts, self.begun, self.stopped)
    }
}

impl Process for Memoized {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        if !self.stopped
            && let Some(action) = self.shared.plan().action_for(&msg)
        {
            let evaluation = self.new_evaluation(&msg, self.shared.messages.intern(&msg));
            let Some(changes) = evaluation.action_changes(action) else {
                // Run the whole action to find out which run-time error comes first.
                let mut machine = self.to_machine();
                machine.step(msg, fx)?;
                self.copy_state_from(&machine);
                return Ok(());
            };
            let (parts, stops) = apply_changes(&self.parts, &changes, &self.shared);
            self.parts = parts;
            self.stopped |= stops;
            for change in &changes {
                self.shared.emit_sends(*change, fx);
            }
        }
        self.begun = self.shared.first.compiled.asks_first;
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        if self.stopped {
            return Ok(());
        }
        let Some(action) = &self.shared.plan().offers else { return Ok(()) };
        let message = &Message { index: None, body: Value::Unit, authentic: false };
        // Offers do not depend on a message, so use an ID that no message has.
        let Some(changes) = self.new_evaluation(message, u32::MAX).action_changes(action) else {
            return self.to_machine().offer(fx);
        };
        for change in &changes {
            self.shared.emit_sends(*change, fx);
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.stopped
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.to_machine().state()
    }
}

impl PartialEq for Memoized {
    fn eq(&self, other: &Self) -> bool {
        if Arc::ptr_eq(&self.shared, &other.shared) {
            return self.state_key() == other.state_key();
        }
        // Processes of different nodes often have the same IDs.
        let loc = |process: &Self| process.shared.first.instance.loc;
        loc(self) == loc(other) && self.to_machine() == other.to_machine()
    }
}

impl Eq for Memoized {}

impl Ord for Memoized {
    fn cmp(&self, other: &Self) -> Ordering {
        // Compare the values, because the order of IDs depends on the order in which threads
        // compute steps.
        if self == other { Ordering::Equal } else { self.to_machine().cmp(&other.to_machine()) }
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
