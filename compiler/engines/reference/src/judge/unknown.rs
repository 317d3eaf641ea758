//! Finds the relevant values of a variable, as far as they can be determined without a run.
//!
//! A search uses these values where the judge would use the range of a quantifier.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Expr, LocalId};

use super::candidates::Goal;
use super::conditions::parts_at_path;
use super::query::{Basis, Query};
use super::{Judge, WORK_MAX};
use crate::comparable::Datum;
use crate::extent::{Extent, Interval};
use crate::meaning::Env;
use crate::run::Run;
use crate::{Reference, stack};

/// A variable to solve for, in an expression that does not refer to events.
pub struct Unknown<'a> {
    /// The variable.
    pub variable: LocalId,
    /// The expression, which has to be [adopted](Reference::adopt).
    pub expr: &'a Expr,
    /// The values of some other variables.
    pub known: BTreeMap<LocalId, &'a Datum>,
    /// The known bounds of some unbound variables.
    pub bounds: &'a BTreeMap<LocalId, Interval>,
}

/// What is required of an expression.
#[derive(Clone, Copy)]
pub enum Demand<'a> {
    /// That it has this truth value.
    Truth(bool),
    /// That it has this value.
    Value(&'a Datum),
    /// That it is not `none`.
    Something,
}

impl Reference {
    /// Returns an extent that contains every value of the `unknown` variable for which its
    /// expression can meet `demand`.
    ///
    /// Must run inside [`Reference::at_ease`].
    pub fn extent(&self, unknown: &Unknown<'_>, demand: Demand<'_>) -> Extent {
        let Unknown { variable, expr, known, bounds } = unknown;
        stack::set_work_limit(WORK_MAX);
        let run = Run::default();
        let mut judge = Judge::new(self, &run);
        let mut query = Query { bounds: (*bounds).clone(), ..Query::new(*variable, Basis::Text) };
        query.unbound.extend(expr.free_variables().iter().filter(|id| !known.contains_key(id)));
        let bind =
            |env: Env, (id, value): (&LocalId, &&Datum)| env.with(*id, value.meaning.clone());
        let env = known.iter().fold(Env::default(), bind);
        let extent = match demand {
            Demand::Truth(truth) => Some(judge.solve_goal(&[], Goal { expr, truth }, &query, &env)),
            Demand::Value(value) if let Some(steps) = self.path_to_variable(expr, *variable) => {
                parts_at_path(self, [value.meaning.clone()], &steps).map(Extent::Values)
            }
            Demand::Value(value) if !value.is_left() => None,
            Demand::Value(_) | Demand::Something => judge.candidates_for_lookup(expr, &query, &env),
        };
        extent.unwrap_or(Extent::ALL)
    }

    /// Returns the values of `variable` for which the proposition `body` can be false, if they can
    /// be listed without a run. The variables `others` are unbound.
    ///
    /// Must run inside [`Reference::at_ease`].
    pub fn listed_exceptions(
        &self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
    ) -> Option<BTreeSet<Datum>> {
        self.falsifying_values(others, body, &Query::new(variable, Basis::Text))
    }

    /// Returns the values of `variable` for which `body` can be false, like `listed_exceptions`,
    /// but without the values that an observation in `body` gives to the variable.
    ///
    /// Must run inside [`Reference::at_ease`].
    pub fn unobserved_exceptions(
        &self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
    ) -> Option<BTreeSet<Datum>> {
        self.falsifying_values(others, body, &Query::new(variable, Basis::Parts))
    }

    /// Returns the values of the queried variable for which `expr` can be false, if they can be
    /// listed without a run.
    fn falsifying_values(
        &self,
        others: &[LocalId],
        expr: &Expr,
        query: &Query,
    ) -> Option<BTreeSet<Datum>> {
        stack::set_work_limit(WORK_MAX);
        let run = Run::default();
        let goal = Goal { expr, truth: false };
        let extent = Judge::new(self, &run).solve_goal(others, goal, query, &Env::default());
        let ty = self.program.hir[query.variable].scheme.ty;
        let mut values = extent.meet(self.extent_of(ty)).listed()?;
        values.retain(|value| self.type_contains(ty, &value.meaning));
        Some(values)
    }
}
