//! Recognises *lookups*: matches that return a payload or a map entry unchanged if it exists, and
//! otherwise return a default or fail. `map-get` and `outl` are lookups.

use crate::expr::{Expr, ExprKind, Pat, Shape};
use crate::place::{Place, Selector};
use crate::system::{Function, LocalId, System};
use crate::{locals, visit};

/// A match that returns a payload or a map entry if it exists, and otherwise a default. The local
/// that the match binds is left out.
#[derive(Clone)]
pub struct Lookup {
    /// The payload or map entry that the lookup reads.
    pub place: Expr,
    /// The value that the result borrows from: `place`, or the whole argument if the lookup is a
    /// function call.
    pub lender: Expr,
    /// The arms of the match. Each has a default, except the arm that returns `place`.
    pub arms: Vec<(Shape, Option<Expr>)>,
}

impl Lookup {
    /// Returns `expr` as a lookup, if it is a match that returns a payload or a map entry with a
    /// default, or a call of a function whose body is such a match.
    pub fn from_expr(system: &System, expr: &Expr) -> Option<Self> {
        let ExprKind::Invoke(id, args) = &expr.kind else { return Self::from_match(expr) };
        let mut lookup = Self::from_function(&system[*id])?;
        lookup.lender.clone_from(args.get(Place::from_expr(&lookup.place)?.root_local()?.index())?);
        let defaults = lookup.arms.iter_mut().filter_map(|(_, default)| default.as_mut());
        for part in defaults.chain([&mut lookup.place]) {
            substitute_arguments(part, args);
        }
        (Place::from_expr(&lookup.place).is_some() && !locals::binds_any_local(expr))
            .then_some(lookup)
    }

    /// Returns the body of `function` as a lookup, if it is one and the function is not recursive.
    pub fn from_function(function: &Function) -> Option<Self> {
        if function.is_recursive { None } else { Self::from_match(&function.body) }
    }

    /// Returns `expr` as a lookup, if it is a match in which one arm returns its payload unchanged
    /// and the others ignore theirs. An example is `case x of inl v => v of inr _ => 0`.
    pub fn from_match(expr: &Expr) -> Option<Self> {
        let ExprKind::Case(matched, cases) = &expr.kind else { return None };
        let mut place = None;
        let mut arms = Vec::new();
        for ((shape, arm), number) in cases.iter().zip(0..) {
            let mut shape = shape.clone();
            let [pat] = &mut shape.pats_mut()[..] else { return None };
            match std::mem::replace(*pat, Pat::Wild) {
                Pat::Local(id) if arm.kind == ExprKind::Local(id) && place.is_none() => {
                    place = Some((**matched).clone().select_payload(number, &arm.ty));
                    arms.push((shape, None));
                }
                pat if !locals::binds_any_local(arm) && !reads_any_local_of(arm, &pat) => {
                    arms.push((shape, Some(arm.clone())))
                }
                _ => return None,
            }
        }
        let place = place
            .filter(|place| Place::from_expr(place).is_some() && !locals::binds_any_local(place))?;
        Some(Self { lender: place.clone(), place, arms })
    }
}

/// Returns whether `expr` reads any local that `pat` binds.
fn reads_any_local_of(expr: &Expr, pat: &Pat) -> bool {
    let mut reads = false;
    visit::each_bound_local(pat, &mut |id| {
        reads |= visit::any_subexpr(expr, &|kind| *kind == ExprKind::Local(id))
    });
    reads
}

/// Returns each local that one of `arms` binds to a whole payload, with the expression that selects
/// this payload from `matched`.
pub fn payload_bindings<T>(
    system: &System,
    matched: &Expr,
    arms: &[(Shape, T)],
) -> impl Iterator<Item = (LocalId, Expr)> {
    arms.iter().zip(0..).filter_map(move |((shape, _), number)| {
        let [Pat::Local(local)] = shape.pats()[..] else { return None };
        let ty = system.type_of_part(&matched.ty, Selector::Payload(number))?;
        Some((*local, matched.clone().select_payload(number, ty)))
    })
}

/// Replaces each parameter in `expr`, a part of a function's body, by its argument in `args`.
/// `expr` must contain no other locals.
pub fn substitute_arguments(expr: &mut Expr, args: &[Expr]) {
    if let ExprKind::Local(param) = expr.kind {
        *expr = args.get(param.index()).expect("a call has all its arguments").clone();
    } else {
        for part in visit::parts_mut(expr) {
            substitute_arguments(part, args);
        }
    }
}
