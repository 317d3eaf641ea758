//! Tracks the *origins* of values. A place is an origin of a value if the value may be an updated
//! version of that place.
//!
//! Origins only decide whether an update in place is worth trying. A wrong guess costs a copy.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive, Shape, Unary};
use crate::lookup::{Lookup, payload_bindings};
use crate::place::{Place, Projection, Selector};
use crate::system::{Function, LocalId, Stmt, StmtKind, System};
use crate::visit;

/// Returns the parameter that `function` updates and returns. If several parameters have the type
/// of the returned state, it picks the one that is read most often, because an update reads each
/// unchanged field.
pub(super) fn threaded_state_param(function: &Function) -> Option<LocalId> {
    let result = &function.body.ty;
    let state = result.state_of_step().or(result.is_large_record().then_some(result))?;
    let params = function.locals.iter().take(function.params).zip((0..).map(LocalId));
    let candidates: Vec<_> =
        params.filter(|(param, _)| param.ty == *state).map(|(_, id)| id).collect();
    if let [only] = candidates[..] {
        return Some(only);
    }
    candidates.into_iter().max_by_key(|id| {
        let mut reads = 0;
        visit::each_subexpr(&function.body, &mut |part| {
            reads += u32::from(part.kind == ExprKind::Local(*id))
        });
        reads
    })
}

/// Returns component `at` of each tuple literal that a branch of `value` yields.
fn components_of_results(value: &Expr, at: usize) -> Vec<&Expr> {
    let tuples = value.tail_expressions().into_iter().filter_map(|result| match &result.kind {
        ExprKind::Tuple(components) => Some(components),
        _ => None,
    });
    tuples.filter_map(|components| components.get(at)).collect()
}

/// The origins of the locals of an action or a procedure.
pub(super) struct Origins<'s> {
    system: &'s System,
    locals: BTreeMap<LocalId, BTreeSet<Place>>,
}

impl<'s> Origins<'s> {
    pub fn new(system: &'s System) -> Self {
        Self { system, locals: BTreeMap::new() }
    }

    pub fn insert(&mut self, local: LocalId, origin: Place) {
        self.locals.entry(local).or_default().insert(origin);
    }

    /// Records the origins of the locals that `block` binds.
    pub fn record_block(&mut self, block: &[Stmt]) {
        visit::each_stmt(block, &mut |stmt| {
            for expr in visit::exprs(stmt) {
                self.record_expr(expr);
            }
            match &stmt.kind {
                StmtKind::Let(pat, value) => self.bind_pattern(pat, value),
                StmtKind::Case(matched, arms) => self.bind_arms(matched, arms),
                _ => {}
            }
        });
    }

    /// Records the origins of the locals that `expr` binds.
    fn record_expr(&mut self, expr: &Expr) {
        let (pat, value, scope) = match &expr.kind {
            ExprKind::Let(pat, value, body) => (pat, &**value, &**body),
            ExprKind::Fold(fold) => (&fold.state, &fold.start, &fold.step),
            ExprKind::Case(matched, arms) => {
                self.record_expr(matched);
                self.bind_arms(matched, arms);
                return arms.iter().for_each(|(_, arm)| self.record_expr(arm));
            }
            _ => return visit::parts(expr).into_iter().for_each(|part| self.record_expr(part)),
        };
        self.record_expr(value);
        self.bind_pattern(pat, value);
        self.record_expr(scope);
    }

    /// Records the origins of the locals that `arms` bind to payloads of `matched`.
    fn bind_arms<T>(&mut self, matched: &Expr, arms: &[(Shape, T)]) {
        for (local, payload) in payload_bindings(self.system, matched, arms) {
            self.bind_pattern(&Pat::Local(local), &payload);
        }
    }

    /// Records the origins of `value` for the locals of `pat`.
    pub fn bind_pattern(&mut self, pat: &Pat, value: &Expr) {
        match pat {
            Pat::Wild => {}
            Pat::Local(local) => {
                for origin in self.origins_of(value) {
                    self.insert(*local, origin);
                }
            }
            Pat::Tuple(pats) if value.ty.state_of_step().is_some() => {
                self.bind_pattern(pats.first().expect("a step has a state"), value);
            }
            Pat::Tuple(pats) => {
                for (at, pat) in pats.iter().enumerate() {
                    for component in components_of_results(value, at) {
                        self.bind_pattern(pat, component);
                    }
                }
            }
        }
    }

    /// Returns whether `local` may hold a version of `place`.
    pub fn local_may_be_version_of(&self, local: LocalId, place: &Expr) -> bool {
        let origins = self.locals.get(&local);
        Place::from_expr(place)
            .zip(origins)
            .is_some_and(|(place, origins)| origins.contains(&place))
    }

    /// Returns whether `value` may be a version of `place`. For a step, the question is about its
    /// state.
    pub fn may_be_version_of(&self, value: &Expr, place: &Expr) -> bool {
        Place::from_expr(place).is_some_and(|place| self.origins_of(value).contains(&place))
    }

    /// Returns the places that `value` may be a version of, in any of its branches.
    fn origins_of(&self, value: &Expr) -> BTreeSet<Place> {
        value
            .tail_expressions()
            .into_iter()
            .flat_map(|result| self.origins_of_result(result))
            .collect()
    }

    /// Returns the origins of `part` that end in `selector`, with that selector removed. For
    /// example, the origin `s.a` gives `s` if `selector` is the field `a`.
    fn enclosing_origins(&self, part: &Expr, selector: Selector) -> BTreeSet<Place> {
        let whole = |mut it: Place| (it.path.pop() == Some(selector)).then_some(it);
        self.origins_of(part).into_iter().filter_map(whole).collect()
    }

    /// Returns the places that `result`, a single branch of an expression, may be a version of.
    fn origins_of_result(&self, result: &Expr) -> BTreeSet<Place> {
        let earlier = match &result.kind {
            ExprKind::Local(id) => return self.locals.get(id).cloned().unwrap_or_default(),
            _ if let Some(Projection { whole, selector, .. }) = Projection::from_expr(result) => {
                return self
                    .origins_of(whole)
                    .iter()
                    .map(|place| place.join(&[selector]))
                    .collect();
            }
            _ if let Some((number, payload)) = self.system.as_constructor_application(result) => {
                return self.enclosing_origins(payload, Selector::Payload(number));
            }
            _ if let Some(lookup) = Lookup::from_expr(self.system, result) => {
                return self.origins_of(&lookup.place);
            }
            ExprKind::Tuple(parts) if result.ty.state_of_step().is_some() => parts.first(),
            ExprKind::Tuple(parts) => {
                let fields = parts.iter().zip((0..).map(Selector::Field));
                return fields
                    .flat_map(|(part, field)| self.enclosing_origins(part, field))
                    .collect();
            }
            ExprKind::Primitive(
                Primitive::MapPut | Primitive::MapRemove | Primitive::Take | Primitive::Drop,
                args,
            ) => args.last(),
            ExprKind::Binary(Binary::Cons, _, list)
            | ExprKind::Binary(Binary::Append, list, _)
            | ExprKind::Unary(Unary::ToBag | Unary::ToList, list) => Some(&**list),
            ExprKind::Fold(fold) => Some(&fold.start),
            ExprKind::Invoke(id, args) => {
                threaded_state_param(&self.system[*id]).and_then(|param| args.get(param.index()))
            }
            _ => None,
        };
        earlier.map(|earlier| self.origins_of(earlier)).unwrap_or_default()
    }
}
