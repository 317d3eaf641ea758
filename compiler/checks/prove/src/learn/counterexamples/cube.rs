//! Cubes: conjunctions of literals over variables. A lemma says that a cube holds for no values.

use std::collections::BTreeSet;

/// A predicate with arguments, or its negation. Predicates and variables are indices.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Literal {
    pub(super) predicate: usize,
    pub(super) args: Vec<usize>,
    pub(super) is_positive: bool,
}

impl Literal {
    /// Returns a literal with the same atom that is positive if `truth` is true, and negated
    /// otherwise.
    pub(super) fn with_truth(&self, truth: bool) -> Self {
        Self { is_positive: truth, ..self.clone() }
    }
}

/// A conjunction of literals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cube(pub(super) Vec<Literal>);

impl Cube {
    pub(super) fn variables(&self) -> BTreeSet<usize> {
        self.0.iter().flat_map(|literal| literal.args.iter().copied()).collect()
    }

    /// Returns the cube with its literals sorted and its variables renumbered in order of first
    /// occurrence.
    pub(super) fn normalised(mut self) -> Self {
        self.0.sort();
        let mut cube = self.renumbered();
        cube.0.sort();
        cube
    }

    /// Returns the cube with its variables renumbered in order of first occurrence.
    fn renumbered(&self) -> Self {
        let mut cube = self.clone();
        let mut seen = Vec::new();
        for arg in cube.0.iter_mut().flat_map(|literal| &mut literal.args) {
            if !seen.contains(arg) {
                seen.push(*arg);
            }
            *arg = seen.iter().position(|known| known == arg).expect("it has just been added");
        }
        cube
    }
}
