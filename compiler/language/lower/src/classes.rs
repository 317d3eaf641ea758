//! The graph of event classes of a machine.
//!
//! Equivalent classes are one node, however often they are written: a state class that is named
//! four times is one state variable. A class that needs memory has a variable in the machine, and
//! one that spawns machines has a group.

mod build;
pub(crate) mod constants;
pub(crate) mod halting;
mod naming;
pub(crate) mod plan;
pub(crate) mod scope;
pub(crate) mod triggers;

use std::rc::Rc;

use evc_base::Span;
use evc_hir as hir;
use evc_ir::{Expr, GroupId, Ty, VarId};

use crate::program::value::{ClassValue, Closure, Deferred, Value};

/// Identifies a node of the graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct NodeId(pub u32);

/// A node: an event class.
#[derive(Debug)]
pub(crate) struct Node<'a> {
    pub form: Form<'a>,
    /// The type of its values.
    pub ty: Ty,
    pub span: Span,
}

/// The forms of class.
#[derive(Debug)]
pub(crate) enum Form<'a> {
    Null,
    /// The bodies of a message. If the flag is set, only signed messages count.
    Base(hir::MessageId, bool),
    /// A function of the values of other classes.
    Compose(Deferred<'a>, Vec<NodeId>),
    /// Like `Compose`, with the last non-empty bag of the class itself as an additional input. A
    /// variable stores this bag; until there is one, the initial value is used.
    Feedback(Deferred<'a>, Vec<NodeId>, Option<Deferred<'a>>, VarId),
    /// A function of the bags of other classes.
    ComposeBags(Deferred<'a>, Vec<NodeId>),
    /// The value of a state variable after the event, with its transitions.
    State(VarId, Vec<(Deferred<'a>, NodeId)>),
    /// The value of a state's variable before the event.
    Before(NodeId),
    /// The values of both classes.
    Parallel(NodeId, NodeId),
    /// A class that exists only if a condition on location and arguments holds.
    Guard(Expr, NodeId),
    /// The values of the machines that are spawned for each value of a class.
    Delegate(NodeId, Deferred<'a>, GroupId),
    /// A recursive class with its first argument and two groups: the machines that produce values,
    /// and the machines that start further copies.
    Recursive(Rc<Closure<'a>>, Value<'a>, [GroupId; 2]),
    /// A class that is selected at run time.
    Choice(ClassValue<'a>, GroupId),
    /// A class that ends when another class has produced a value. A variable records the end.
    Until(NodeId, NodeId, VarId),
    /// A class that ends when it has produced a value. A variable records the end.
    Once(NodeId, VarId),
    /// The last non-empty bag of a class, which a variable stores.
    Prior(NodeId, VarId),
    Skip(NodeId),
    Default(NodeId, Deferred<'a>),
    Otherwise(NodeId, NodeId),
    Output(Deferred<'a>),
    /// A class at a simulated location, which receives messages wrapped with a header. A variable
    /// records whether such a message has arrived.
    Simulated(Deferred<'a>, Expr, Expr, (GroupId, VarId)),
    /// The main class together with the observed classes. If actions are offered, a variable
    /// records whether the main class has halted.
    Observed(NodeId, Rc<[NodeId]>, Option<VarId>),
    /// The main class, with the memories on which the offers of actions depend.
    Remembering(NodeId, Rc<[NodeId]>),
}

impl Node<'_> {
    /// Returns whether the class stores a value, so that its values before an event do not depend
    /// on the event.
    pub fn is_memory(&self) -> bool {
        matches!(self.form, Form::State(..) | Form::Before(_) | Form::Prior(..))
    }

    /// Returns the classes that this class depends on directly.
    pub fn inputs(&self) -> Vec<NodeId> {
        match &self.form {
            Form::Null
            | Form::Base(..)
            | Form::Recursive(..)
            | Form::Choice(..)
            | Form::Output(_)
            | Form::Simulated(..) => Vec::new(),
            Form::Compose(_, inputs)
            | Form::Feedback(_, inputs, ..)
            | Form::ComposeBags(_, inputs) => inputs.clone(),
            Form::State(_, transitions) => transitions.iter().map(|(_, input)| *input).collect(),
            Form::Parallel(a, b) | Form::Until(a, b, _) | Form::Otherwise(a, b) => vec![*a, *b],
            Form::Observed(main, others, _) | Form::Remembering(main, others) => {
                [*main].into_iter().chain(others.iter().copied()).collect()
            }
            Form::Guard(_, inner)
            | Form::Delegate(inner, ..)
            | Form::Before(inner)
            | Form::Once(inner, _)
            | Form::Prior(inner, _)
            | Form::Skip(inner)
            | Form::Default(inner, _) => vec![*inner],
        }
    }
}
