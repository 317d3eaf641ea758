//! A process that follows a table.

use std::fmt::Write;
use std::hash::Hash;

use super::{Step, Table};
use crate::effects::Effects;
use crate::fault::{Fault, FaultKind, Site};
use crate::fixed::Fixed;
use crate::fnv::Fnv;
use crate::process::Process;
use crate::saved::Storage;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// A process that follows a [`Table`]: it behaves like the process from which the table was made.
///
/// A message that is not in the table causes a run-time error, and so does a step to a state
/// outside the table's bound.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tabled<M> {
    table: Fixed<Table<M>>,
    state: u32,
}

impl<M> Tabled<M> {
    /// Creates a process in the initial state of `table`, which several processes may share.
    pub const fn new(table: Fixed<Table<M>>) -> Self {
        Self { table, state: 0 }
    }

    /// Returns the index of the current state.
    pub const fn place(&self) -> usize {
        self.state as usize
    }
}

impl<M> Table<M> {
    /// Turns the table into a process that starts in the initial state.
    pub fn process(self) -> Tabled<M> {
        Tabled::new(Fixed::new(self))
    }
}

/// Creates the run-time error, with the message `what`, for a step that the table does not
/// describe.
#[cold]
fn missing_step_error(what: &str) -> Fault {
    Fault::new(FaultKind::Raised(what.to_owned()), Site::new("finite-state machine", 0, 0))
}

impl<M> Process for Tabled<M>
where
    M: Clone + Eq + Ord + Hash + std::fmt::Debug + std::marker::Send + Sync + 'static,
{
    type Msg = M;

    #[inline]
    fn step(&mut self, msg: M, fx: &mut Effects<M>) -> Result<(), Fault> {
        let table = &*self.table;
        let Some(message) = table.message_index(&msg) else {
            return Err(missing_step_error("it was made without this message"));
        };
        let steps = table.steps(self.state as usize);
        let Some(step) = steps.iter().find(|step| step.message == message) else {
            return Ok(());
        };
        let effect = table.effect(step.effect);
        if let Some(fault) = &effect.fault {
            return Err(fault.clone());
        }
        if step.next == Step::BEYOND {
            return Err(missing_step_error("the next state is beyond its bound"));
        }
        for send in &effect.sends {
            fx.send_after(send.delay_ms, send.to, send.msg.clone());
        }
        self.state = step.next;
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<M>) -> Result<(), Fault> {
        let state = self.table.states().get(self.state as usize);
        let effect = self.table.effect(state.map_or(0, |state| state.offers));
        for send in &effect.sends {
            fx.send_after(send.delay_ms, send.to, send.msg.clone());
        }
        effect.fault.clone().map_or(Ok(()), Err)
    }

    fn halted(&self) -> bool {
        self.table.states().get(self.state as usize).is_some_and(|state| state.halted)
    }

    fn storage(&self) -> Storage {
        let mut digest = Fnv::new();
        // Writing to the hash cannot fail.
        let _ = write!(digest, "{:?}", *self.table);
        let behaviour = digest.value();
        // A state index is only meaningful for the same table, so the stored shape includes the
        // table's hash.
        Storage::new(behaviour, &[&format!("state of table {behaviour:x}")])
    }

    fn save(&self, out: &mut Vec<u8>) {
        wire::put_variant(self.state, out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        let state = input.take_variant()?;
        if state as usize >= self.table.len() {
            return Err(WireError::UnknownVariant(state));
        }
        self.state = state;
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("state".to_owned(), Value::Int(i64::from(self.state)))]
    }
}
