//! Processes that send only what `[verify.only]` allows.

use std::sync::Arc;

use evc_deployment::MessageFilter;
use evc_interp::{Machine, Message};
use evc_runtime::{Effects, Fault, Fixed, Process, Value};

/// An interpreted process with the filter for its messages, if there is one.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Filtered {
    machine: Machine,
    filter: Fixed<Option<Arc<MessageFilter>>>,
}

impl Filtered {
    pub(crate) fn new(machine: Machine, filter: Option<Arc<MessageFilter>>) -> Self {
        Self { machine, filter: Fixed::new(filter) }
    }
}

impl Process for Filtered {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        self.machine.step(msg, fx)?;
        for filter in self.filter.iter() {
            filter.retain_allowed(fx);
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        self.machine.offer(fx)?;
        for filter in self.filter.iter() {
            filter.retain_allowed(fx);
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.machine.halted()
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.machine.state()
    }
}
