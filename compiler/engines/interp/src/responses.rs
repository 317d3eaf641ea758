//! The response of a process to a message, independent of its state.
//!
//! Many messages have the same effect: for example, a process uses only the fact that a certificate
//! proves, regardless of the signers. To find such messages, an action runs with a known message
//! and an unknown state. Everything that follows from the message alone is computed, and a list of
//! operations on the state remains (N. Jones, C. Gomard, P. Sestoft, "Partial Evaluation and
//! Automatic Program Generation", 1993). If two messages leave the same operations, no state
//! distinguishes them.

mod expressions;
mod known;
mod part;
mod residue;

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_base::SourceMap;
use evc_ir::{MessageId, System};
use evc_runtime::dynamic::Message;
use evc_runtime::{Loc, Value};

use crate::program::Program;
use known::Known;
use residue::Residue;

/// The operations on the state that an action does for a message, in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Response(Vec<Operation>);

/// A part of an action that depends on the state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Operation {
    place: Place,
    operands: Vec<Operand>,
}

/// The place of an operation in an action: the address of an expression or statement, and a number
/// that distinguishes the operations there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Expr(usize, usize),
    Stmt(usize, usize),
    /// A component of a tuple.
    Component(usize),
}

/// An operand of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Operand {
    Known(Value),
    /// The result of the operation with that number.
    Result(usize),
    Tuple(Vec<Operand>),
    Inl(Box<Operand>),
    Inr(Box<Operand>),
}

impl Operand {
    /// Whether it contains the result of one of these operations.
    fn contains(&self, numbers: &BTreeSet<usize>) -> bool {
        match self {
            Self::Known(_) => false,
            Self::Result(number) => numbers.contains(number),
            Self::Tuple(parts) => parts.iter().any(|part| part.contains(numbers)),
            Self::Inl(inner) | Self::Inr(inner) => inner.contains(numbers),
        }
    }
}

/// The responses of the processes of a system.
pub struct Responses<'s> {
    system: Arc<System>,
    known: Known<'s>,
}

impl<'s> Responses<'s> {
    /// The responses of a program, which was compiled from this system and these sources.
    pub fn new(program: &Program, system: System, sources: &'s SourceMap) -> Self {
        let known = Known::new(program, &system, sources);
        Self { system: Arc::new(system), known }
    }

    /// The response of the process at a location to a message. `None` if the process spawns others,
    /// or the response has too many operations.
    pub fn of(&self, at: Loc, message: &Message) -> Option<Response> {
        let root = &self.system[self.system.root];
        let Some(action) = root.on(MessageId(message.index?)) else {
            return Some(Response(Vec::new()));
        };
        Residue::new(&self.system, &self.known, at).of(action, message)
    }

    /// Whether the response of the process at a location to a message can depend on the body.
    pub fn look_at(&self, at: Loc, message: MessageId) -> bool {
        let action = self.system[self.system.root].on(message);
        action.is_some_and(|action| {
            Residue::new(&self.system, &self.known, at).looks_at_message(action)
        })
    }
}
