//! The formulas that claims become.

use evc_hir::{Expr, LocalId};

/// A statement about the events so far.
#[derive(Clone, Debug)]
pub(crate) enum Formula {
    Literal(Atom, bool),
    All(Vec<Formula>),
    Any(Vec<Formula>),
    Forall(Vec<LocalId>, Box<Formula>),
    Exists(Vec<LocalId>, Box<Formula>),
}

/// An atomic statement. Each value is given as the index of the function that computes it.
#[derive(Clone, Debug)]
pub(crate) enum Atom {
    Holds(usize),
    Member {
        value: usize,
        list: usize,
    },
    /// The event has happened, at the location that its location variable stands for.
    Happened(LocalId),
    /// A class produces a value that is equal to `value`, or identical to it if `is_identical`.
    Observes {
        class: usize,
        value: usize,
        event: LocalId,
        is_identical: bool,
    },
    /// The first event is earlier in the run.
    Earlier(LocalId, LocalId),
    Together(LocalId, LocalId),
    Same(LocalId, LocalId),
}

/// A claim: its matrix holds for all values of its variables.
#[derive(Clone, Debug)]
pub(crate) struct Claim {
    pub(crate) variables: Vec<LocalId>,
    pub(crate) body: Formula,
    /// The negation of its assumptions.
    pub(crate) excuse: Formula,
    /// Those of its assumptions that can be stated.
    pub(crate) assumed: Vec<Expr>,
}

impl Claim {
    /// The formula that an assumption is false, or the body holds.
    pub(crate) fn matrix(&self) -> Formula {
        Formula::Any(vec![self.excuse.clone(), self.body.clone()])
    }

    /// The same claim without assumptions.
    pub(crate) fn unconditional(&self) -> Self {
        Self { excuse: Formula::Any(Vec::new()), assumed: Vec::new(), ..self.clone() }
    }
}

/// The conjunction or disjunction of some formulas.
pub(super) fn join(is_all: bool, parts: Vec<Formula>) -> Formula {
    match <[Formula; 1]>::try_from(parts) {
        Ok([only]) => only,
        Err(parts) if is_all => Formula::All(parts),
        Err(parts) => Formula::Any(parts),
    }
}

/// Whether one event is before another at the same location, or its negation.
pub(super) fn locally_before(first: LocalId, second: LocalId, truth: bool) -> Formula {
    let atoms = [Atom::Earlier(first, second), Atom::Together(first, second)];
    join(truth, atoms.map(|atom| Formula::Literal(atom, truth)).into())
}
