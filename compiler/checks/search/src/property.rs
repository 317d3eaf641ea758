//! Invariants.

use evc_runtime::Process;

use crate::state::State;

/// A condition on states. The result must depend only on the state.
pub type Predicate<P> = dyn Fn(&State<P>) -> bool;

/// A property of every reachable state.
pub struct Invariant<P: Process> {
    /// Its name, for reports.
    pub name: String,
    /// Whether it holds in a state.
    pub holds: Box<Predicate<P>>,
}

impl<P: Process> Invariant<P> {
    /// An invariant with that name.
    pub fn new(name: impl Into<String>, holds: impl Fn(&State<P>) -> bool + 'static) -> Self {
        Self { name: name.into(), holds: Box::new(holds) }
    }
}

/// How a search treats steps that fail at run time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Faults {
    /// Failing steps are counted, and are otherwise ordinary steps.
    Allowed,
    /// The first run-time error is a violation.
    Violations,
}
