//! A process of any specification.

use std::cell::RefCell;

use super::message::{AnyMsg, Comparable, comparisons};
use crate::wire::{Reader, WireError};
use crate::{Effects, Fault, Process, Storage, Value};

/// A boxed process.
pub struct AnyProcess(Box<dyn DynProcess>);

impl AnyProcess {
    /// Boxes `process`.
    pub fn new(process: impl Process) -> Self {
        Self(Box::new(Boxing { process, effects: RefCell::default() }))
    }

    /// Boxes the result of an installation.
    ///
    /// # Errors
    /// Its fault.
    pub fn installed(result: Result<Option<impl Process>, Fault>) -> Result<Option<Self>, Fault> {
        Ok(result?.map(Self::new))
    }

    fn comparable(&self) -> &dyn Comparable {
        self.0.comparable()
    }
}

impl Clone for AnyProcess {
    fn clone(&self) -> Self {
        self.0.boxed_clone()
    }
}

comparisons!(AnyProcess);

#[deny(clippy::missing_trait_methods, reason = "a default would hide the method of the process")]
impl Process for AnyProcess {
    type Msg = AnyMsg;

    fn step(&mut self, msg: AnyMsg, fx: &mut Effects<AnyMsg>) -> Result<(), Fault> {
        self.0.step(msg, fx)
    }

    fn offer(&self, fx: &mut Effects<AnyMsg>) -> Result<(), Fault> {
        self.0.offer(fx)
    }

    fn halted(&self) -> bool {
        self.0.halted()
    }

    fn storage(&self) -> Storage {
        self.0.storage()
    }

    fn save(&self, out: &mut Vec<u8>) {
        self.0.save(out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        self.0.restore(input)
    }

    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
        self.0.carry(number, old)
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.0.state()
    }
}

/// [`Process`] in a form that allows trait objects.
trait DynProcess: Send {
    fn boxed_clone(&self) -> AnyProcess;
    fn comparable(&self) -> &dyn Comparable;
    fn step(&mut self, msg: AnyMsg, fx: &mut Effects<AnyMsg>) -> Result<(), Fault>;
    fn offer(&self, fx: &mut Effects<AnyMsg>) -> Result<(), Fault>;
    fn halted(&self) -> bool;
    fn storage(&self) -> Storage;
    fn save(&self, out: &mut Vec<u8>);
    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError>;
    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault>;
    fn state(&self) -> Vec<(String, Value)>;
}

/// An adapter that boxes the messages of a process.
struct Boxing<P: Process> {
    process: P,
    /// A buffer, which is empty between calls.
    effects: RefCell<Effects<P::Msg>>,
}

impl<P: Process> Boxing<P> {
    /// Moves the effects from the buffer to `fx`.
    fn move_effects_to(&self, fx: &mut Effects<AnyMsg>) {
        for send in self.effects.borrow_mut().drain() {
            fx.send_after(send.delay_ms, send.to, AnyMsg::new(send.msg));
        }
    }
}

impl<P: Process> DynProcess for Boxing<P> {
    fn boxed_clone(&self) -> AnyProcess {
        AnyProcess::new(self.process.clone())
    }

    fn comparable(&self) -> &dyn Comparable {
        &self.process
    }

    fn step(&mut self, msg: AnyMsg, fx: &mut Effects<AnyMsg>) -> Result<(), Fault> {
        let result = self.process.step(msg.into_typed(), self.effects.get_mut());
        self.move_effects_to(fx);
        result
    }

    fn offer(&self, fx: &mut Effects<AnyMsg>) -> Result<(), Fault> {
        let result = self.process.offer(&mut self.effects.borrow_mut());
        self.move_effects_to(fx);
        result
    }

    fn halted(&self) -> bool {
        self.process.halted()
    }

    fn storage(&self) -> Storage {
        self.process.storage()
    }

    fn save(&self, out: &mut Vec<u8>) {
        self.process.save(out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        self.process.restore(input)
    }

    fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
        self.process.carry(number, old)
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.process.state()
    }
}
