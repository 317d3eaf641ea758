//! The question for which values of a variable a proposition can have a truth value.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Expr, LocalId};

use super::path::locals;
use crate::extent::Interval;

/// The parts of a proposition from which an answer may follow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    /// Observations and equations with known values. That is quick, and enough for most variables.
    Direct,
    /// The same, but an observation counts only if the variable's values are among those that
    /// occur: it stands for no tail of a list, and for no summand.
    Parts,
    /// All parts that say nothing of events.
    Text,
    /// All parts.
    Run,
}

/// A variable whose values are sought, and what is known of the others.
#[derive(Clone)]
pub(super) struct Query {
    pub variable: LocalId,
    pub basis: Basis,
    /// The variables without values, including this one.
    pub unbound: Vec<LocalId>,
    /// The variables of inner quantifiers that have values already.
    pub chosen: BTreeSet<LocalId>,
    /// The bounds of some variables without values.
    pub bounds: BTreeMap<LocalId, Interval>,
}

impl Query {
    /// The question for a variable, if all others have values.
    pub fn new(variable: LocalId, basis: Basis) -> Self {
        let unbound = vec![variable];
        Self { variable, basis, unbound, chosen: BTreeSet::new(), bounds: BTreeMap::new() }
    }

    /// The same question for another variable.
    pub fn about(&self, variable: LocalId) -> Self {
        Self { variable, ..self.clone() }
    }

    /// The same question in the scope of further variables.
    pub fn under(&self, variables: &[LocalId]) -> Self {
        let mut inner = self.clone();
        inner.unbound.extend(variables.iter().filter(|id| !self.chosen.contains(id)));
        inner
    }

    /// The same question if another variable has a value.
    pub fn choosing(&self, variable: LocalId) -> Self {
        let mut inner = self.clone();
        inner.unbound.retain(|id| *id != variable);
        inner.chosen.insert(variable);
        inner
    }

    /// Whether only observations and equations count.
    pub fn is_direct(&self) -> bool {
        matches!(self.basis, Basis::Direct | Basis::Parts)
    }

    /// Whether all variables of an expression have values.
    pub fn is_known(&self, expr: &Expr) -> bool {
        !locals(expr).iter().any(|local| self.unbound.contains(local))
    }
}
