//! The values of a variable that matter, as far as they are known without a run.
//!
//! A search asks for them where the judge asks for a range.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Expr, LocalId};

use super::candidates::Goal;
use super::conditions::parts;
use super::query::{Basis, Query};
use super::{Judge, WORK_MAX};
use crate::comparable::Datum;
use crate::extent::{Extent, Interval};
use crate::meaning::Env;
use crate::run::Run;
use crate::{Reference, stack};

/// A variable in an expression that says nothing of events.
pub struct Unknown<'a> {
    /// The variable.
    pub variable: LocalId,
    /// The expression, which has to be [adopted](Reference::adopt).
    pub expr: &'a Expr,
    /// The values of some other variables.
    pub known: BTreeMap<LocalId, &'a Datum>,
    /// The bounds of some variables without values.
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
    /// The values of a variable for which its expression can meet a demand.
    ///
    /// Must run inside [`Reference::at_ease`].
    pub fn extent(&self, unknown: &Unknown<'_>, demand: Demand<'_>) -> Extent {
        let Unknown { variable, expr, known, bounds } = unknown;
        stack::allow(WORK_MAX);
        let run = Run::default();
        let mut judge = Judge::new(self, &run);
        let mut query = Query { bounds: (*bounds).clone(), ..Query::new(*variable, Basis::Text) };
        query.unbound.extend(expr.free_variables().iter().filter(|id| !known.contains_key(id)));
        let bind =
            |env: Env, (id, value): (&LocalId, &&Datum)| env.with(*id, value.meaning.clone());
        let env = known.iter().fold(Env::default(), bind);
        let extent = match demand {
            Demand::Truth(truth) => Some(judge.solutions(&[], Goal { expr, truth }, &query, &env)),
            Demand::Value(value) if let Some(steps) = self.path(expr, *variable) => {
                parts(self, [value.meaning.clone()], &steps).map(Extent::Values)
            }
            Demand::Value(value) if !value.is_left() => None,
            Demand::Value(_) | Demand::Something => judge.keys(expr, &query, &env),
        };
        extent.unwrap_or(Extent::ALL)
    }

    /// The values of a variable for which a proposition can be false, if its text lists them. The
    /// `others` have no values.
    ///
    /// Must run inside [`Reference::at_ease`].
    pub fn listed_exceptions(
        &self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
    ) -> Option<BTreeSet<Datum>> {
        self.exceptions(others, body, &Query::new(variable, Basis::Text))
    }

    /// The same values, apart from those that an observation in the proposition gives to the
    /// variable.
    ///
    /// Must run inside [`Reference::at_ease`].
    pub fn unobserved_exceptions(
        &self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
    ) -> Option<BTreeSet<Datum>> {
        self.exceptions(others, body, &Query::new(variable, Basis::Parts))
    }

    fn exceptions(
        &self,
        others: &[LocalId],
        expr: &Expr,
        query: &Query,
    ) -> Option<BTreeSet<Datum>> {
        stack::allow(WORK_MAX);
        let run = Run::default();
        let goal = Goal { expr, truth: false };
        let extent = Judge::new(self, &run).solutions(others, goal, query, &Env::default());
        let ty = self.program.hir[query.variable].scheme.ty;
        let mut values = extent.meet(self.extent_of(ty)).listed()?;
        values.retain(|value| self.contains(ty, &value.meaning));
        Some(values)
    }
}
