//! The formulas that claims become.

use evc_hir::LocalId;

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
    pub(crate) matrix: Formula,
    /// The negation of its assumptions.
    pub(crate) excuse: Formula,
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
