//! Counterexamples to induction, as a report shows them.

use std::collections::BTreeSet;

use evc_base::Span;

/// A counterexample to induction. The state before its step may be unreachable.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The name of the message of the step; `None` if the claim fails at the start.
    pub message: Option<String>,
    /// The values in the step; `None` if the solver gave up.
    pub change: Option<Change>,
    /// The spans of the expressions in the step or the claim that the theory replaces with unknown
    /// values.
    pub unknown: BTreeSet<Span>,
}

/// The values in a step, as evml text. The process that takes the step is listed first.
#[derive(Clone, Debug)]
pub struct Change {
    /// The processes that the step and the claim mention.
    pub processes: Vec<String>,
    /// The body of the message; `None` for the boot message.
    pub body: Option<String>,
    /// The parameters that are functions of a location or that list locations, and then the state
    /// variables before the step.
    pub before: Vec<Row>,
    /// The state variables that the step changes.
    pub after: Vec<Row>,
    /// The messages that were sent before the step, each with its destination. The list has as few
    /// as the failure needs, and at most three of each kind. A message that has arrived ends in
    /// `, and received`.
    pub earlier: Vec<String>,
    /// The messages that the step sends, each with its destination. A broadcast is listed once.
    pub sends: Vec<String>,
    /// The other parameters that name a location, the variables of the claim, and the values that
    /// the step or the claim reads from the remaining parameters, such as `home 3`.
    pub variables: Vec<Row>,
}

/// A row of a counterexample: a name with one value for each process, or with a single value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name.
    pub name: String,
    /// The values.
    pub values: Vec<String>,
}
