//! The interpreted processes of a search.

use evc_interp::{Machine, Memoized, Message};
use evc_runtime::{Effects, Fault, Process, Value};

use crate::upgrade::UpgradingNode;

/// An interpreted process, whose steps may be memoized.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Interpreted {
    /// It computes each step.
    Machine(Box<Machine>),
    /// It memoizes the parts of its steps.
    Memoized(Memoized),
    /// It is upgraded from one version to another.
    Upgrading(Box<UpgradingNode>),
}

impl Interpreted {
    /// Wraps `machine` for a search, memoizing its steps if possible. If `is_compared` is set, it
    /// is compared with a generated process and stays a plain machine.
    pub(crate) fn new(machine: Machine, is_compared: bool) -> Self {
        let memoized = if is_compared { None } else { Memoized::new(&machine) };
        memoized.map_or_else(|| Self::Machine(machine.into()), Self::Memoized)
    }

    /// Handles `msg`, and returns whether that counts as an event. The takeover by the new version
    /// in an upgrade need not be an event.
    pub(crate) fn handle_message(
        &mut self,
        msg: Message,
        fx: &mut Effects<Message>,
    ) -> Result<bool, Fault> {
        match self {
            Self::Machine(machine) => machine.step(msg, fx).map(|()| true),
            Self::Memoized(machine) => machine.step(msg, fx).map(|()| true),
            Self::Upgrading(node) => node.try_handle(msg, fx),
        }
    }
}

impl Process for Interpreted {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        self.handle_message(msg, fx).map(drop)
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        match self {
            Self::Machine(machine) => machine.offer(fx),
            Self::Memoized(machine) => machine.offer(fx),
            Self::Upgrading(node) => node.offer(fx),
        }
    }

    fn halted(&self) -> bool {
        match self {
            Self::Machine(machine) => machine.halted(),
            Self::Memoized(machine) => machine.halted(),
            Self::Upgrading(_) => false,
        }
    }

    fn state(&self) -> Vec<(String, Value)> {
        match self {
            Self::Machine(machine) => machine.state(),
            Self::Memoized(machine) => machine.state(),
            Self::Upgrading(node) => node.state(),
        }
    }
}
