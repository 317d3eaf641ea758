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

/// The operations on the state that an action performs for a message, in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Response(Vec<Operation>);

/// A part of an action that depends on the state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Operation {
    place: Place,
    operands: Vec<Operand>,
}

/// Identifies an operation in an action: the address of an expression or statement, and a number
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
    /// The result of the operation with this index.
    Result(usize),
    Tuple(Vec<Operand>),
    Inl(Box<Operand>),
    Inr(Box<Operand>),
}

impl Operand {
    /// Returns whether the operand contains the result of an operation whose index is in `numbers`.
    fn uses_any_result(&self, numbers: &BTreeSet<usize>) -> bool {
        match self {
            Self::Known(_) => false,
            Self::Result(number) => numbers.contains(number),
            Self::Tuple(parts) => parts.iter().any(|part| part.uses_any_result(numbers)),
            Self::Inl(inner) | Self::Inr(inner) => inner.uses_any_result(numbers),
        }
    }
}

/// Computes the responses of a system's processes to messages.
pub struct Responses<'s> {
    system: Arc<System>,
    known: Known<'s>,
}

impl<'s> Responses<'s> {
    /// Prepares to compute the responses of `program`, which was compiled from `system` and
    /// `sources`.
    pub fn new(program: &Program, system: System, sources: &'s SourceMap) -> Self {
        let known = Known::new(program, &system, sources);
        Self { system: Arc::new(system), known }
    }

    /// Returns the response of the process at location `at` to `message`. Returns `None` if the
    /// process spawns others, or the response has too many operations.
    pub fn response_to(&self, at: Loc, message: &Message) -> Option<Response> {
        let root = &self.system[self.system.root];
        let Some(action) = root.action_for_message(MessageId(message.index?)) else {
            return Some(Response(Vec::new()));
        };
        Residue::new(&self.system, &self.known, at).into_response(action, message)
    }

    /// Returns whether the response of the process at location `at` to `message` can depend on the
    /// message's body.
    pub fn depends_on_body(&self, at: Loc, message: MessageId) -> bool {
        let action = self.system[self.system.root].action_for_message(message);
        action.is_some_and(|action| {
            Residue::new(&self.system, &self.known, at).depends_on_message(action)
        })
    }
}
