//! Removes *idle* assignments, which write a value that the place holds already.
//!
//! In the arm `C x` of a match on `p`, the assignment `p.C := x` is idle, too. It becomes a
//! narrowing, which costs nothing, and keeps the later writes to `p.C` from moving before it.

use std::collections::BTreeMap;

use super::body::{Body, as_assignment, assignment_stmt, expect_place};
use super::footprint::Footprint;
use super::partial::find_views;
use crate::expr::{Expr, ExprKind};
use crate::lookup::Lookup;
use crate::place::{Place, Projection, Root, entry_keys};
use crate::system::{InPlace, LocalId, Stmt, StmtKind};
use crate::visit;

/// Records that the place `mutable` has the same value as the place `immutable`, except in the
/// parts that have been `written` since.
#[derive(Clone)]
struct Equality {
    mutable: Expr,
    immutable: Place,
    written: Vec<Place>,
}

impl Equality {
    /// Returns whether this equality shows that the place `to` already has the value of `from`.
    fn implies(&self, to: &Expr, from: &Expr) -> bool {
        let Some(immutable) = Place::from_expr(from) else { return false };
        let mutable = expect_place(to);
        let path = mutable.path_from(&expect_place(&self.mutable));
        path.is_some()
            && path == immutable.path_from(&self.immutable)
            && entry_keys(to)
                .into_iter()
                .zip(entry_keys(&self.mutable))
                .all(|(one, other)| one.is_same(other))
            && !mutable.overlaps(&self.written)
    }
}

/// A function that returns the statements to replace an assignment, given the equalities known
/// before it, the place and the value.
type Replace<'a> = &'a dyn Fn(&[Equality], &Expr, &Expr) -> Option<Vec<Stmt>>;

/// Returns an empty replacement for `to := from` if one of the `known` equalities shows that the
/// assignment changes nothing.
fn removal_if_idle(known: &[Equality], to: &Expr, from: &Expr) -> Option<Vec<Stmt>> {
    known.iter().any(|equality| equality.implies(to, from)).then(Vec::new)
}

impl Body<'_, '_> {
    /// Removes the assignments in `block` whose places hold the assigned value already.
    pub fn remove_idle_assignments(&self, block: &mut Vec<Stmt>) {
        self.replace_assignments(block, Vec::new(), &removal_if_idle);
    }

    /// Replaces each assignment that writes a payload or map entry back to where it was read by a
    /// narrowing, and removes the code that becomes dead.
    pub fn introduce_narrowings(&self, block: &mut Vec<Stmt>) {
        let views = find_views(self.program, block);
        let replace: Replace<'_> =
            &|known, to, from| self.narrowing_replacement(&views, known, to, from);
        self.replace_assignments(block, Vec::new(), replace);
        self.remove_dead_code(block);
    }

    /// Returns the replacement for `to := from`, if `from` is a view or lookup of the partial place
    /// `to` itself. The replacement narrows to the place where it exists, and otherwise writes the
    /// lookup's default.
    fn narrowing_replacement(
        &self,
        views: &BTreeMap<LocalId, Lookup>,
        known: &[Equality],
        to: &Expr,
        from: &Expr,
    ) -> Option<Vec<Stmt>> {
        let faults = |arg| self.program.summaries.may_fault(arg);
        let lookup = match &from.kind {
            ExprKind::Local(local) => views.get(local)?.clone(),
            ExprKind::Invoke(_, args) if args.iter().any(faults) => return None,
            _ => Lookup::from_expr(self.program.system, from)?,
        };
        let written = Projection::from_expr(to)?;
        let read = Projection::from_expr(&lookup.place)?;
        let is_same_key = written.key.zip(read.key).is_none_or(|(one, other)| one.is_same(other));
        if written.selector != read.selector || !is_same_key {
            return None;
        }
        let mut stmts = removal_if_idle(known, written.whole, read.whole)
            .or_else(|| self.narrowing_replacement(views, known, written.whole, read.whole))?;
        let narrow = Stmt { kind: StmtKind::InPlace(InPlace::Narrow(to.clone())), span: to.span };
        let arms = lookup.arms.into_iter().map(|(shape, default)| {
            (
                shape,
                vec![
                    default.map_or_else(|| narrow.clone(), |default| assignment_stmt(to, default)),
                ],
            )
        });
        let arms: Vec<_> = arms.collect();
        stmts.push(match &to.kind {
            ExprKind::Unary(_, matched) if !arms.is_empty() => {
                Stmt { kind: StmtKind::Case((**matched).clone(), arms), span: to.span }
            }
            _ => narrow,
        });
        Some(stmts)
    }

    /// Applies `replace` to each assignment in `block`, and tracks the equalities that hold before
    /// it. `known` holds the equalities at the start of the block.
    fn replace_assignments(
        &self,
        block: &mut Vec<Stmt>,
        mut known: Vec<Equality>,
        replace: Replace<'_>,
    ) {
        let record = |known: &mut [Equality], stmt: &Stmt| {
            let writes = Footprint::of_stmt(self.program, stmt).writes;
            for equality in known.iter_mut() {
                equality.written.extend_from_slice(&writes);
            }
        };
        for mut stmt in std::mem::take(block) {
            let mut inside = known.clone();
            // The body of a loop also runs after its own writes, those of the previous iteration.
            if let StmtKind::For(..) = stmt.kind {
                record(&mut inside, &stmt);
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.replace_assignments(inner, inside.clone(), replace);
            }
            let equality = self.equality_after(&stmt);
            let replacement = as_assignment(&stmt).and_then(|(to, from)| replace(&known, to, from));
            for stmt in replacement.unwrap_or_else(|| vec![stmt]) {
                record(&mut known, &stmt);
                block.push(stmt);
            }
            known.extend(equality);
        }
    }

    /// Returns the equality that `stmt` establishes, if it takes a snapshot or assigns an immutable
    /// place to a mutable one.
    fn equality_after(&self, stmt: &Stmt) -> Option<Equality> {
        let (mutable, immutable) = match as_assignment(stmt) {
            Some((to, from)) => {
                (to, Place::from_expr(from).filter(|it| !self.mutable.contains(&it.root))?)
            }
            None => self.as_snapshot(stmt).map(|(local, of)| (of, Root::Local(local).into()))?,
        };
        Some(Equality { mutable: mutable.clone(), immutable, written: Vec::new() })
    }
}
