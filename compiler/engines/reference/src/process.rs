//! Runs the reference evaluator as a process, for simulators and checkers.

use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;

use evc_runtime::value::Msg;
use evc_runtime::{Effects, Fault, Header, Loc, Process, Value};

use crate::past::Past;
use crate::{Instruction, Reference};

/// A message type for any specification.
pub trait Carrier: Clone + Eq + Ord + Hash + Debug + Send + 'static {
    /// Creates the declared message number `index` with `body`. `authentic` says whether it is
    /// signed.
    fn from_parts(index: u32, body: Value, authentic: bool) -> Self;

    /// The index of the declared message; `None` for the boot message.
    fn index(&self) -> Option<u32>;

    /// The body.
    fn body(&self) -> &Value;

    /// Whether a process has signed it.
    fn authentic(&self) -> bool;
}

impl Carrier for evc_runtime::dynamic::Message {
    fn from_parts(index: u32, body: Value, authentic: bool) -> Self {
        Self { index: Some(index), body, authentic }
    }

    fn index(&self) -> Option<u32> {
        self.index
    }

    fn body(&self) -> &Value {
        &self.body
    }

    fn authentic(&self) -> bool {
        self.authentic
    }
}

/// A process: the messages that it has handled, with the main class evaluated at each.
///
/// Its state is its history, so two processes are equal only if they have handled the same messages
/// in the same order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReferenceProcess<M> {
    reference: Reference,
    past: Past,
    carrier: PhantomData<fn() -> M>,
}

impl<M: Carrier> ReferenceProcess<M> {
    /// Creates the process at `loc`, or returns `None` if the specification places no process
    /// there.
    ///
    /// # Errors
    /// If computing the locations of the classes, their initial states or the first offers fails.
    pub fn at(reference: &Reference, loc: Loc) -> Result<Option<Self>, Fault> {
        let mut past = Past::new(loc);
        let absent = past.install_and_check_absent(reference)?;
        let reference = reference.clone();
        let process = (!absent).then_some(Self { reference, past, carrier: PhantomData });
        process.iter().try_for_each(|process| process.offer(&mut Effects::new()))?;
        Ok(process)
    }
}

impl<M: Carrier> Process for ReferenceProcess<M> {
    type Msg = M;

    fn step(&mut self, msg: M, fx: &mut Effects<M>) -> Result<(), Fault> {
        let headers = self.reference.headers();
        let header = match msg.index().and_then(|index| headers.get(index as usize)) {
            Some(header) => header.clone(),
            None => Header::boot(),
        };
        let content = Msg { header, body: msg.body().clone(), authentic: msg.authentic() };
        for Instruction { delay_ms, to, message, content } in
            self.past.receive(&self.reference, content)?
        {
            fx.send_after(delay_ms, to, M::from_parts(message.0, content.body, content.authentic));
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<M>) -> Result<(), Fault> {
        if self.past.halted || self.reference.offering_classes()?.is_empty() {
            return Ok(());
        }
        // Computing offers memoizes results in the history, so it works on a clone.
        for Instruction { delay_ms, to, message, content } in
            self.past.clone().offers(&self.reference)?
        {
            fx.send_after(delay_ms, to, M::from_parts(message.0, content.body, content.authentic));
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.past.halted
    }

    /// Returns no variables, because this process stores its history instead.
    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}
