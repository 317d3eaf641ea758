//! Assignments to payloads and entries.
//!
//! During the transformation, such an assignment creates its place: `p.C := v` stands for
//! `p := C v`, and `m[k] := v` for an insertion. So the passes treat it like that of a field, and a
//! write of a part can follow it.

use std::collections::BTreeMap;

use super::body::{Program, Reach, as_assignment, assignment, write};
use crate::expr::{Expr, ExprKind, Pat};
use crate::lookup::{Lookup, payloads};
use crate::place::{Place, Projection, Selector};
use crate::system::{Edit, InPlace, LocalId, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::{locals, visit};

impl Program<'_> {
    /// Whether a direct part of the values of a type is worth a place, and can have one.
    pub fn reaches(&self, whole: &Ty, part: &Ty) -> bool {
        let is_possible = match whole {
            // A recursive function would need a procedure for each depth.
            Ty::Named(_) => !self.system.any_type(part, &mut |inner| inner == whole),
            _ => self.reach >= Reach::Entries,
        };
        is_possible && !part.is_plain()
    }

    /// Whether an expression can be repeated as the key in each write to an entry.
    pub fn is_key(&self, key: &Expr) -> bool {
        let changes = |kind: &ExprKind| matches!(kind, ExprKind::After(_) | ExprKind::Childless(_));
        !(self.summaries.may_fault(key) || locals::binds(key) || visit::any(key, &changes))
    }
}

/// The place that an assignment changes in order to create its own.
pub(super) fn container(mut place: Place) -> Place {
    while place.path.pop_if(|last| matches!(last, Selector::Payload(_))).is_some() {}
    place.path.pop_if(|last| *last == Selector::Entry);
    place
}

/// The *views* of a block: the locals that a match or a lookup binds to a payload or an entry. The
/// view of a match has no arms.
pub(super) fn views(program: &Program<'_>, block: &[Stmt]) -> BTreeMap<LocalId, Lookup> {
    let system = program.system;
    let mut views = BTreeMap::new();
    visit::each_stmt(block, &mut |stmt| match &stmt.kind {
        StmtKind::Let(Pat::Local(local), value) => {
            views.extend(Lookup::of(system, value).map(|lookup| (*local, lookup)));
        }
        StmtKind::Case(matched, arms) => {
            let payloads = payloads(system, matched, arms);
            views.extend(payloads.map(|(local, place)| {
                (local, Lookup { lender: place.clone(), place, arms: Vec::new() })
            }));
        }
        _ => {}
    });
    views.retain(|_, view| !view.place.ty.is_plain());
    views
}

/// Makes each narrowing to an entry replace its key, as the insertion does for which it stands.
/// That only matters for a key with a type parameter, which may hold a bag.
pub(super) fn replace_keys(program: &Program<'_>, block: &mut Vec<Stmt>) {
    if program.reach != Reach::All {
        return;
    }
    for mut stmt in std::mem::take(block) {
        for inner in visit::blocks_mut(&mut stmt) {
            replace_keys(program, inner);
        }
        let replacement = key_replacement(program.system, &stmt);
        block.push(stmt);
        block.extend(replacement);
    }
}

fn key_replacement(system: &System, stmt: &Stmt) -> Option<Stmt> {
    let StmtKind::InPlace(InPlace::Narrow(place)) = &stmt.kind else { return None };
    let Projection { whole, key: Some(key), .. } = Projection::of(place)? else { return None };
    system.has_type_parameter(&key.ty).then(|| write(whole, Edit::ReplaceKey, vec![key.clone()]))
}

/// Replaces each such assignment by the write for which it stands.
pub(super) fn write_containers(system: &System, block: &mut [Stmt]) {
    visit::each_stmt_mut(block, &mut |stmt| {
        while let Some(written) = write_of_container(system, stmt) {
            *stmt = written;
        }
    });
}

fn write_of_container(system: &System, stmt: &Stmt) -> Option<Stmt> {
    let (place, value) = as_assignment(stmt)?;
    let Projection { whole, selector, key } = Projection::of(place)?;
    let Selector::Payload(number) = selector else {
        return Some(write(whole, Edit::Insert, vec![key?.clone(), value.clone()]));
    };
    let payload = value.clone().into();
    let kind = match &whole.ty {
        Ty::Named(name) => {
            ExprKind::Data(system.constructors(name).get(number as usize)?.0.clone(), payload)
        }
        _ if number == 0 => ExprKind::Inl(payload),
        _ => ExprKind::Inr(payload),
    };
    Some(assignment(whole, Expr::new(kind, whole.ty.clone(), value.span)))
}
