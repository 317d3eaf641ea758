//! Assignments to payloads and entries.
//!
//! During the transformation, such an assignment creates its place: `p.C := v` stands for
//! `p := C v`, and `m[k] := v` for an insertion. So the passes treat it like an assignment to a
//! field, and a write to a part of the place can follow it.

use std::collections::BTreeMap;

use super::body::{Program, as_assignment, assignment_stmt, write_stmt};
use crate::expr::{Expr, ExprKind, Pat};
use crate::lookup::{Lookup, payload_bindings};
use crate::place::{Place, Projection, Selector};
use crate::system::{Edit, InPlace, LocalId, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::{locals, visit};

impl Program<'_> {
    /// Returns whether a payload or entry of type `part`, inside a value of type `whole`, can be
    /// updated in place and is large enough to be worth it.
    pub fn can_update_part_in_place(&self, whole: &Ty, part: &Ty) -> bool {
        // A recursive function would need a procedure for each depth.
        let is_recursive = matches!(whole, Ty::Named(_))
            && self.system.any_nested_type(part, &mut |inner| inner == whole);
        !is_recursive && !part.is_plain()
    }

    /// Returns whether `key` can be evaluated again in each write to a map entry: it cannot fail,
    /// binds no local, and reads nothing that changes.
    pub fn is_repeatable_key(&self, key: &Expr) -> bool {
        let changes = |kind: &ExprKind| matches!(kind, ExprKind::After(_) | ExprKind::Childless(_));
        !(self.summaries.may_fault(key)
            || locals::binds_any_local(key)
            || visit::any_subexpr(key, &changes))
    }
}

/// Returns the place that an assignment to `place` really changes. For a payload or a map entry,
/// that is the enclosing value in which the assignment creates it.
pub(super) fn enclosing_container(mut place: Place) -> Place {
    while place.path.pop_if(|last| matches!(last, Selector::Payload(_))).is_some() {}
    place.path.pop_if(|last| *last == Selector::Entry);
    place
}

/// Returns the *views* in `block`: the locals that a match or a lookup binds to a large payload or
/// map entry. For a local that a match binds, the `Lookup` has no arms.
pub(super) fn find_views(program: &Program<'_>, block: &[Stmt]) -> BTreeMap<LocalId, Lookup> {
    let system = program.system;
    let mut views = BTreeMap::new();
    visit::each_stmt(block, &mut |stmt| match &stmt.kind {
        StmtKind::Let(Pat::Local(local), value) => {
            views.extend(Lookup::from_expr(system, value).map(|lookup| (*local, lookup)));
        }
        StmtKind::Case(matched, arms) => {
            let payloads = payload_bindings(system, matched, arms);
            views.extend(payloads.map(|(local, place)| {
                (local, Lookup { lender: place.clone(), place, arms: Vec::new() })
            }));
        }
        _ => {}
    });
    views.retain(|_, view| !view.place.ty.is_plain());
    views
}

/// Adds a write that replaces the key after each narrowing to a map entry, because the insertion
/// that the narrowing stands for replaces it too. That only matters for a key with a type
/// parameter, which may hold a bag.
pub(super) fn add_key_replacements(program: &Program<'_>, block: &mut Vec<Stmt>) {
    for mut stmt in std::mem::take(block) {
        for inner in visit::blocks_mut(&mut stmt) {
            add_key_replacements(program, inner);
        }
        let replacement = key_replacement(program.system, &stmt);
        block.push(stmt);
        block.extend(replacement);
    }
}

/// If `stmt` narrows to a map entry whose key type has a type parameter, returns the write that
/// replaces the key.
fn key_replacement(system: &System, stmt: &Stmt) -> Option<Stmt> {
    let StmtKind::InPlace(InPlace::Narrow(place)) = &stmt.kind else { return None };
    let Projection { whole, key: Some(key), .. } = Projection::from_expr(place)? else {
        return None;
    };
    system
        .has_type_parameter(&key.ty)
        .then(|| write_stmt(whole, Edit::ReplaceKey, vec![key.clone()]))
}

/// Replaces each assignment to a payload or a map entry by a write of its container: `p.C := v`
/// becomes `p := C v`, and `m[k] := v` becomes an insertion.
pub(super) fn rewrite_partial_assignments(system: &System, block: &mut [Stmt]) {
    visit::each_stmt_mut(block, &mut |stmt| {
        while let Some(written) = write_of_container(system, stmt) {
            *stmt = written;
        }
    });
}

/// If `stmt` assigns to a payload or a map entry, returns the equivalent write of the enclosing
/// value.
fn write_of_container(system: &System, stmt: &Stmt) -> Option<Stmt> {
    let (place, value) = as_assignment(stmt)?;
    let Projection { whole, selector, key } = Projection::from_expr(place)?;
    let Selector::Payload(number) = selector else {
        return Some(write_stmt(whole, Edit::Insert, vec![key?.clone(), value.clone()]));
    };
    let payload = value.clone().into();
    let kind = match &whole.ty {
        Ty::Named(name) => {
            ExprKind::Data(system.constructors(name).get(number as usize)?.0.clone(), payload)
        }
        _ if number == 0 => ExprKind::Inl(payload),
        _ => ExprKind::Inr(payload),
    };
    Some(assignment_stmt(whole, Expr::new(kind, whole.ty.clone(), value.span)))
}
