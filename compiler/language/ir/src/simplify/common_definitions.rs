//! Removes repeated definitions of the same value.
//!
//! Each class destructures its input separately, so an action often destructures the same value
//! several times. Locals and state do not change within an action, so the locals of the first
//! definition can replace those of the others, unless the value tests whether a group has machines.
//!
//! *After this* no statement computes a value that an earlier statement in the same or an enclosing
//! block has defined.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::ANONYMOUS;
use crate::expr::{Expr, ExprKind, Pat, Primitive};
use crate::locals;
use crate::system::{Action, Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::visit;

/// Removes the definitions in `action` that repeat an earlier one, and reuses the earlier locals.
pub fn remove_repeated_definitions(action: &mut Action) {
    let mut definitions =
        Definitions { locals: std::mem::take(&mut action.locals), replaced: BTreeMap::new() };
    definitions.reuse_in_block(&mut action.body, &mut Vec::new());
    action.locals = definitions.locals;
}

struct Definitions {
    locals: Vec<Local>,
    /// Maps each removed local to the earlier local that replaces it.
    replaced: BTreeMap<LocalId, LocalId>,
}

impl Definitions {
    /// Removes the repeated definitions in `block`. `known` lists the values that are defined in
    /// scope, with their patterns.
    fn reuse_in_block(&mut self, block: &mut Vec<Stmt>, known: &mut Vec<(Expr, Pat)>) {
        let outside = known.len();
        let mut kept = Vec::with_capacity(block.len());
        for mut stmt in block.drain(..) {
            if let StmtKind::Let(pat, mut value) = stmt.kind {
                let span = stmt.span;
                self.apply_replacements(&mut value);
                self.reuse_in_parts(&mut value, known);
                for (pat, value) in self.reuse_earlier_definition(pat, value, known) {
                    kept.push(Stmt { kind: StmtKind::Let(pat, value), span });
                }
                continue;
            }
            for expr in visit::exprs_mut(&mut stmt) {
                self.apply_replacements(expr);
                self.reuse_in_expr(expr, known);
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.reuse_in_block(inner, known);
            }
            kept.push(stmt);
        }
        known.truncate(outside);
        *block = kept;
    }

    /// Replaces the reads of removed locals in `expr` by the locals that replace them.
    fn apply_replacements(&self, expr: &mut Expr) {
        if !self.replaced.is_empty() {
            locals::rename_expr(expr, &|id| self.replaced.get(&id).copied().unwrap_or(id));
        }
    }

    /// Replaces `expr`, or else its subexpressions, by locals that already hold their values.
    fn reuse_in_expr(&mut self, expr: &mut Expr, known: &mut Vec<(Expr, Pat)>) {
        // The pass `generators` recognises a loop that begins with the literal empty map.
        if expr.is_atomic() || matches!(expr.kind, ExprKind::Primitive(Primitive::MapEmpty, _)) {
            return;
        }
        let local = known.iter().find_map(|(value, pat)| match pat {
            Pat::Local(id) if value.is_same(expr) => Some(*id),
            _ => None,
        });
        match local {
            Some(id) => expr.kind = ExprKind::Local(id),
            None => self.reuse_in_parts(expr, known),
        }
    }

    /// Replaces the subexpressions of `expr` by locals that already hold their values, and removes
    /// its repeated `let`s.
    fn reuse_in_parts(&mut self, expr: &mut Expr, known: &mut Vec<(Expr, Pat)>) {
        let outside = known.len();
        let ty = expr.ty.clone();
        let span = expr.span;
        match std::mem::replace(&mut expr.kind, ExprKind::Unit) {
            ExprKind::Let(pat, mut value, mut body) => {
                self.reuse_in_expr(&mut value, known);
                let replaced = self.replaced.len();
                let left = self.reuse_earlier_definition(pat, *value, known);
                // The locals that were replaced before are renamed already.
                if self.replaced.len() > replaced {
                    self.apply_replacements(&mut body);
                }
                self.reuse_in_expr(&mut body, known);
                *expr = left.into_iter().rev().fold(*body, |body, (pat, value)| {
                    Expr::new(ExprKind::Let(pat, value.into(), body.into()), ty.clone(), span)
                });
            }
            kind => {
                expr.kind = kind;
                for part in visit::parts_mut(expr) {
                    // No renaming is needed between parts: a local that was replaced in an earlier
                    // part is in scope only in that part.
                    self.reuse_in_expr(part, known);
                }
            }
        }
        known.truncate(outside);
    }

    /// Reuses the locals of an earlier definition of `value` for `pat`, where possible. Returns the
    /// definitions that are still needed.
    fn reuse_earlier_definition(
        &mut self,
        pat: Pat,
        value: Expr,
        known: &mut Vec<(Expr, Pat)>,
    ) -> Vec<(Pat, Expr)> {
        let changes = |kind: &ExprKind| matches!(kind, ExprKind::Childless(_));
        let is_function = matches!(value.kind, ExprKind::Lambda(..));
        if pat == Pat::Wild || is_function || visit::any_subexpr(&value, &changes) {
            return vec![(pat, value)];
        }
        let Some((_, earlier)) = known.iter().find(|(other, _)| other.is_same(&value)) else {
            let pat = self.with_wildcards_named(pat, &value.ty);
            known.push((value.clone(), pat.clone()));
            return vec![(pat, value)];
        };
        match self.unify_patterns(&earlier.clone(), &pat, &value) {
            Some(rest) => rest
                .into_iter()
                .flat_map(|(pat, value)| self.reuse_earlier_definition(pat, value, known))
                .collect(),
            None => vec![(pat, value)],
        }
    }

    /// Returns `pat` with a new local for each tuple component that it ignores, so that later
    /// definitions can reuse it. Unread locals are removed later.
    fn with_wildcards_named(&mut self, pat: Pat, ty: &Ty) -> Pat {
        match (pat, ty) {
            (Pat::Tuple(parts), Ty::Tuple(types) | Ty::Record(_, types)) => {
                let parts = parts.into_iter().zip(types.iter()).map(|(part, ty)| match part {
                    Pat::Wild => {
                        let name = SmolStr::new_static(ANONYMOUS);
                        self.locals.push(Local { name, ty: ty.clone() });
                        Pat::Local(LocalId(self.locals.len() as u32 - 1))
                    }
                    part => self.with_wildcards_named(part, ty),
                });
                Pat::Tuple(parts.collect())
            }
            (pat, _) => pat,
        }
    }

    /// Replaces the locals of `pat` by those of `earlier`, a pattern for the same value. Returns
    /// definitions for the parts that `pat` destructures further, or `None` if `pat` binds a value
    /// that `earlier` destructures.
    fn unify_patterns(
        &mut self,
        earlier: &Pat,
        pat: &Pat,
        value: &Expr,
    ) -> Option<Vec<(Pat, Expr)>> {
        match (earlier, pat) {
            (_, Pat::Wild) => Some(Vec::new()),
            (Pat::Local(id), Pat::Local(other)) => {
                self.record_replacement(*id, *other);
                Some(Vec::new())
            }
            (Pat::Local(id), pat) => {
                let local = ExprKind::Local(*id);
                Some(vec![(pat.clone(), Expr::new(local, value.ty.clone(), value.span))])
            }
            (Pat::Tuple(parts), Pat::Tuple(pats)) => {
                let types = value.ty.components()?;
                // Check everything first: nothing may be renamed if a part does not fit.
                let fits = |(earlier, pat): (&Pat, &Pat)| {
                    matches!((earlier, pat), (_, Pat::Wild) | (Pat::Local(_), _))
                };
                if parts.len() != pats.len() || !parts.iter().zip(pats).all(fits) {
                    return None;
                }
                let mut rest = Vec::new();
                for ((earlier, pat), ty) in parts.iter().zip(pats).zip(types.iter()) {
                    let part = Expr::new(ExprKind::Unit, ty.clone(), value.span);
                    rest.extend(self.unify_patterns(earlier, pat, &part)?);
                }
                Some(rest)
            }
            (Pat::Tuple(_) | Pat::Wild, _) => None,
        }
    }

    /// Records that the local `id` replaces `other`. If `id` is anonymous, it takes over the name
    /// of `other`.
    fn record_replacement(&mut self, id: LocalId, other: LocalId) {
        self.replaced.insert(other, id);
        let name = self.locals.get(other.index()).map(|local| local.name.clone());
        if let (Some(name), Some(local)) = (name, self.locals.get_mut(id.index()))
            && local.name == ANONYMOUS
        {
            local.name = name;
        }
    }
}
