//! The variables of quantifiers.
//!
//! A predicate can be used several times, so each quantifier of a formula gets fresh variables,
//! distinct from all source variables.

use std::collections::BTreeSet;

use evc_hir::scope::{Scope, apply_scope, local_variable_expr};
use evc_hir::ty::{Con, View};
use evc_hir::{Expr, ExprKind, LocalId};

use super::{Built, Translation};
use crate::formula::{Atom, Events, Formula, Range, Variable};
use crate::term::Term;

impl Translation<'_> {
    /// Returns `scope` extended with fresh variables for the quantified `variables`. The fresh
    /// variables are appended to `made`.
    pub(crate) fn declare_variables(
        &mut self,
        variables: &[LocalId],
        is_existential: bool,
        scope: &Scope,
        made: &mut Vec<LocalId>,
    ) -> Built<Scope> {
        let mut scope = scope.clone();
        for local in variables {
            scope.insert(
                *local,
                self.fresh_variables_like(
                    &local_variable_expr(self.hir, *local),
                    is_existential,
                    made,
                )?,
            );
        }
        Ok(scope)
    }

    /// Creates fresh variables for a value with the type and the span of `like`, and appends them
    /// to `made`. Each component of a tuple or record gets its own variable, so that patterns can
    /// take the value apart.
    pub(crate) fn fresh_variables_like(
        &mut self,
        like: &Expr,
        is_existential: bool,
        made: &mut Vec<LocalId>,
    ) -> Built<Expr> {
        let types = &self.hir.types;
        let expr = |kind| Expr { kind, ty: like.ty, span: like.span };
        let has_no_values = |view: View<'_>| match view {
            View::Con(con, _) => matches!(
                con,
                Con::Event | Con::Arrow | Con::Deq | Con::Class | Con::Prop | Con::Type
            ),
            View::Var | View::Generic(_) => true,
        };
        let id = match types.view(like.ty) {
            View::Con(Con::Unit, _) => return Ok(expr(ExprKind::Unit)),
            View::Con(Con::Product, _) => {
                let parts = types.product_components(like.ty).into_iter();
                let parts = parts.map(|ty| {
                    self.fresh_variables_like(&Expr { ty, ..like.clone() }, is_existential, made)
                });
                return Ok(expr(ExprKind::Tuple(parts.collect::<Built<_>>()?)));
            }
            View::Con(Con::Record(_), fields) => {
                let parts = fields.iter().map(|ty| Expr { ty: *ty, ..like.clone() });
                let parts =
                    parts.map(|like| self.fresh_variables_like(&like, is_existential, made));
                return Ok(expr(ExprKind::Record(parts.collect::<Built<_>>()?)));
            }
            View::Con(Con::Event, _) => self.new_event_variable(made),
            _ if types.any_part(like.ty, &has_no_values) => {
                let ty = types.show(like.ty);
                let reason = format!(
                    "it quantifies over the type `{ty}`, and evc cannot try all values of that type"
                );
                return self.reject(like.span, &reason);
            }
            _ => {
                let span = self.user_span(like.span);
                let range = match self.formulas.reference.all_values(like.ty) {
                    Some(all) => self.listed_range(all),
                    None => {
                        let is_leading = self.events.is_empty();
                        Range::Many { ty: like.ty, span, is_existential, is_leading }
                    }
                };
                let origin = if let ExprKind::Local(id, _) = like.kind { Some(id) } else { None };
                made.push(self.new_value_variable(range, origin));
                made[made.len() - 1]
            }
        };
        Ok(expr(ExprKind::Local(id, Vec::new())))
    }

    /// Returns the range that lists exactly the values `all`.
    fn listed_range(&mut self, all: Vec<evc_reference::datum::Datum>) -> Range {
        Range::Few(
            all.into_iter().map(|value| self.formulas.values.intern_constant(value)).collect(),
        )
    }

    fn new_value_variable(&mut self, range: Range, origin: Option<LocalId>) -> LocalId {
        let id = LocalId(self.next);
        self.next += 1;
        self.formulas.variables.insert(id, Variable { range, origin, met: Vec::new() });
        id
    }

    /// Creates a variable for an event, and appends it to `made`. A second variable is created for
    /// the event's location.
    pub(crate) fn new_event_variable(&mut self, made: &mut Vec<LocalId>) -> LocalId {
        let event = LocalId(self.next);
        self.next += 1;
        let locations = self.formulas.reference.locations();
        let range = self.listed_range(locations.expect("a search knows the locations"));
        let location = self.new_value_variable(range, None);
        self.formulas.locations.insert(event, location);
        self.events.insert(event);
        made.push(event);
        event
    }

    /// Binds the value and event variables `made` in `body`: existentially if `is_some` is set, and
    /// otherwise universally.
    pub(crate) fn quantify(&mut self, is_some: bool, made: &[LocalId], body: Formula) -> Formula {
        let events = match is_some {
            true => Events::Some,
            false if self.is_so_far => Events::EverySoFar,
            false => Events::Every,
        };
        made.iter().rev().fold(body, |mut body, variable| {
            if !self.events.contains(variable) {
                return self.formulas.quantify_value(is_some, *variable, &[], body);
            }
            // An event has exactly one location, so either quantifier can bind it.
            let location = self.formulas.locations[variable];
            if self.formulas.mentions(body, location) {
                let at = self
                    .formulas
                    .literal(Atom::At(*variable, self.event_location(*variable)), is_some);
                body = self.formulas.join_formulas(is_some, [at, body]);
                body = self.formulas.quantify_value(is_some, location, &[], body);
            }
            self.formulas.quantify_event(events, *variable, body)
        })
    }

    /// Returns the variable for the location of `event`, as a term.
    pub(crate) fn event_location(&self, event: LocalId) -> Term {
        Term::Variable(self.formulas.locations[&event])
    }

    /// Returns the event variable that `expr` denotes. Fails if `expr` computes an event.
    pub(super) fn event_variable(&self, expr: &Expr, scope: &Scope) -> Built<LocalId> {
        match apply_scope(expr, scope).kind {
            ExprKind::Local(id, _) if self.events.contains(&id) => Ok(id),
            _ => self.reject(
                expr.span,
                "the search needs an event variable here, not a computed event: quantify over the \
                 event itself, as in `forall e : Event`",
            ),
        }
    }

    /// Returns the quantified variables that are free in `expr`.
    pub(super) fn free_quantified_variables(&self, expr: &Expr) -> BTreeSet<LocalId> {
        let mut found = expr.free_variables();
        found.retain(|id| id.0 as usize >= self.hir.locals.len());
        found
    }
}
