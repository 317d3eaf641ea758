//! Queries for the values of a variable for which a proposition can have a given truth value.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Expr, LocalId};

use super::path::mentioned_locals;
use crate::extent::Interval;

/// Which parts of a proposition a query may use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    /// Observations and equations with known values. That is quick, and enough for most variables.
    Direct,
    /// Like `Direct`, but an observation counts only if the variable's values are among those that
    /// occur in the run. So the variable must not stand for the tail of a list or for a summand.
    Parts,
    /// All parts that do not refer to events.
    Text,
    /// All parts.
    Run,
}

/// A variable whose candidate values are wanted, and what is known about the other variables.
#[derive(Clone)]
pub(super) struct Query {
    pub variable: LocalId,
    pub basis: Basis,
    /// The unbound variables, including `variable`.
    pub unbound: Vec<LocalId>,
    /// The variables of inner quantifiers that have values already.
    pub chosen: BTreeSet<LocalId>,
    /// The known bounds of some unbound variables.
    pub bounds: BTreeMap<LocalId, Interval>,
}

impl Query {
    /// Creates a query for `variable`, with all other variables bound.
    pub fn new(variable: LocalId, basis: Basis) -> Self {
        let unbound = vec![variable];
        Self { variable, basis, unbound, chosen: BTreeSet::new(), bounds: BTreeMap::new() }
    }

    /// Returns the same query for another `variable`.
    pub fn for_variable(&self, variable: LocalId) -> Self {
        Self { variable, ..self.clone() }
    }

    /// Returns the same query with `variables` also unbound, unless their values are already
    /// chosen.
    pub fn with_unbound(&self, variables: &[LocalId]) -> Self {
        let mut inner = self.clone();
        inner.unbound.extend(variables.iter().filter(|id| !self.chosen.contains(id)));
        inner
    }

    /// Returns the same query after a value has been chosen for `variable`.
    pub fn with_chosen(&self, variable: LocalId) -> Self {
        let mut inner = self.clone();
        inner.unbound.retain(|id| *id != variable);
        inner.chosen.insert(variable);
        inner
    }

    /// Returns whether the query uses only observations and equations.
    pub fn is_direct(&self) -> bool {
        matches!(self.basis, Basis::Direct | Basis::Parts)
    }

    /// Whether all variables of an expression have values.
    pub fn is_known(&self, expr: &Expr) -> bool {
        !mentioned_locals(expr).iter().any(|local| self.unbound.contains(local))
    }
}
