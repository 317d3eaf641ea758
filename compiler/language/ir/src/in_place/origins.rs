//! The origins of values: the places of which each may be a later version.
//!
//! They only decide whether an update in place is worth trying. A wrong guess costs a copy.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive, Shape, Unary};
use crate::lookup::{Lookup, payloads};
use crate::place::{Place, Projection, Selector};
use crate::system::{Function, LocalId, Stmt, StmtKind, System};
use crate::visit;

/// The parameter whose next version a function returns. Of several with that type, it is the one
/// that the function reads most often, because an update reads each field that stays.
pub(super) fn threaded(function: &Function) -> Option<LocalId> {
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
        visit::each(&function.body, &mut |part| {
            reads += u32::from(part.kind == ExprKind::Local(*id))
        });
        reads
    })
}

/// Returns the component at an index of each tuple that a branch of an expression writes out.
fn components_of_results(value: &Expr, at: usize) -> Vec<&Expr> {
    let tuples = value.results().into_iter().filter_map(|result| match &result.kind {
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

    /// Adds the locals that a block binds.
    pub fn learn(&mut self, block: &[Stmt]) {
        visit::each_stmt(block, &mut |stmt| {
            visit::exprs(stmt).into_iter().for_each(|expr| self.learn_expr(expr));
            match &stmt.kind {
                StmtKind::Let(pat, value) => self.bind(pat, value),
                StmtKind::Case(matched, arms) => self.bind_arms(matched, arms),
                _ => {}
            }
        });
    }

    fn learn_expr(&mut self, expr: &Expr) {
        let (pat, value, scope) = match &expr.kind {
            ExprKind::Let(pat, value, body) => (pat, &**value, &**body),
            ExprKind::Fold(fold) => (&fold.state, &fold.start, &fold.step),
            ExprKind::Case(matched, arms) => {
                self.learn_expr(matched);
                self.bind_arms(matched, arms);
                return arms.iter().for_each(|(_, arm)| self.learn_expr(arm));
            }
            _ => return visit::parts(expr).into_iter().for_each(|part| self.learn_expr(part)),
        };
        self.learn_expr(value);
        self.bind(pat, value);
        self.learn_expr(scope);
    }

    fn bind_arms<T>(&mut self, matched: &Expr, arms: &[(Shape, T)]) {
        for (local, payload) in payloads(self.system, matched, arms) {
            self.bind(&Pat::Local(local), &payload);
        }
    }

    pub fn bind(&mut self, pat: &Pat, value: &Expr) {
        match pat {
            Pat::Wild => {}
            Pat::Local(local) => {
                for origin in self.of(value) {
                    self.insert(*local, origin);
                }
            }
            Pat::Tuple(pats) if value.ty.state_of_step().is_some() => {
                self.bind(pats.first().expect("a step has a state"), value);
            }
            Pat::Tuple(pats) => {
                for (at, pat) in pats.iter().enumerate() {
                    for component in components_of_results(value, at) {
                        self.bind(pat, component);
                    }
                }
            }
        }
    }

    /// Whether a local may hold a version of a place.
    pub fn local_has(&self, local: LocalId, place: &Expr) -> bool {
        let origins = self.locals.get(&local);
        Place::of(place).zip(origins).is_some_and(|(place, origins)| origins.contains(&place))
    }

    /// Whether a value, or the state of a step, may be a version of a place.
    pub fn has(&self, value: &Expr, place: &Expr) -> bool {
        Place::of(place).is_some_and(|place| self.of(value).contains(&place))
    }

    fn of(&self, value: &Expr) -> BTreeSet<Place> {
        value.results().into_iter().flat_map(|result| self.of_result(result)).collect()
    }

    /// The places from which a selector leads to an origin of a value.
    fn around(&self, part: &Expr, selector: Selector) -> BTreeSet<Place> {
        let whole = |mut it: Place| (it.path.pop() == Some(selector)).then_some(it);
        self.of(part).into_iter().filter_map(whole).collect()
    }

    fn of_result(&self, result: &Expr) -> BTreeSet<Place> {
        let earlier = match &result.kind {
            ExprKind::Local(id) => return self.locals.get(id).cloned().unwrap_or_default(),
            _ if let Some(Projection { whole, selector, .. }) = Projection::of(result) => {
                return self.of(whole).iter().map(|place| place.join(&[selector])).collect();
            }
            _ if let Some((number, payload)) = self.system.construction(result) => {
                return self.around(payload, Selector::Payload(number));
            }
            _ if let Some(lookup) = Lookup::of(self.system, result) => {
                return self.of(&lookup.place);
            }
            ExprKind::Tuple(parts) if result.ty.state_of_step().is_some() => parts.first(),
            ExprKind::Tuple(parts) => {
                let fields = parts.iter().zip((0..).map(Selector::Field));
                return fields.flat_map(|(part, field)| self.around(part, field)).collect();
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
                threaded(&self.system[*id]).and_then(|param| args.get(param.index()))
            }
            _ => None,
        };
        earlier.map(|earlier| self.of(earlier)).unwrap_or_default()
    }
}
