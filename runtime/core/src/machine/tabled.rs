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
/// A message that is not among the messages of the table is a fault, and so is a step to a state
/// beyond the bound of the table.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tabled<M> {
    table: Fixed<Table<M>>,
    state: u32,
}

impl<M> Tabled<M> {
    /// The process in the initial state of a table, which several processes may share.
    pub const fn new(table: Fixed<Table<M>>) -> Self {
        Self { table, state: 0 }
    }

    /// The index of its state.
    pub const fn place(&self) -> usize {
        self.state as usize
    }
}

impl<M> Table<M> {
    /// A process in the initial state.
    pub fn process(self) -> Tabled<M> {
        Tabled::new(Fixed::new(self))
    }
}

/// The fault of a step that the table does not describe.
#[cold]
fn missing(what: &str) -> Fault {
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
        let Some(message) = table.place(&msg) else {
            return Err(missing("it was made without this message"));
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
            return Err(missing("the next state is beyond its bound"));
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
        // Digests take any text.
        let _ = write!(digest, "{:?}", *self.table);
        let behaviour = digest.value();
        // A number means the same state only in the same table.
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
