//! Removes temporaries: the locals that the specification does not name.
//!
//! An inlined function of the library binds each argument, as in
//! `let k = first - 1 in map-has k m`. The value moves to its only read if that is in the next
//! definition or statement, and not in a loop. A value that may fail moves only to where it is
//! evaluated before everything else that may fail.

use std::collections::BTreeMap;

use super::{ANONYMOUS, open};
use crate::expr::{Expr, ExprKind, Pat, Shape};
use crate::system::{Local, LocalId, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// Inlines each unnamed local in `system` that is read only once, in the next statement or
/// expression.
pub fn inline_temporaries(system: &mut System) {
    for function in &mut system.functions {
        inline_temporaries_in_expr(&mut function.body, &function.locals);
    }
    // Initial values that read no parameter stay as they are, because their form is part of the
    // description of stored states.
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for start in root.vars.iter_mut().filter_map(|var| var.init.as_mut()) {
        if visit::any_subexpr(start, &|kind| matches!(kind, ExprKind::Param(_))) {
            inline_temporaries_in_expr(start, &root.locals);
        }
    }
    for machine in &mut system.machines {
        inline_temporaries_in_expr(&mut machine.placement, &machine.locals);
        for action in &mut machine.actions {
            let mut temporaries = Temporaries::default();
            visit::each_expr(&action.body, &mut |part| {
                temporaries.count_read(part, &action.locals)
            });
            temporaries.inline_in_block(&mut action.body);
        }
    }
}

fn inline_temporaries_in_expr(expr: &mut Expr, locals: &[Local]) {
    let mut temporaries = Temporaries::default();
    visit::each_subexpr(expr, &mut |part| temporaries.count_read(part, locals));
    temporaries.inline_in_expr(expr);
}

/// The number of reads of each temporary.
#[derive(Default)]
struct Temporaries(BTreeMap<LocalId, usize>);

impl Temporaries {
    /// Counts `expr` if it is a read of an unnamed local.
    fn count_read(&mut self, expr: &Expr, locals: &[Local]) {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = expr.kind
            && locals.get(id.index()).is_some_and(|local| local.name == ANONYMOUS)
        {
            *self.0.entry(id).or_default() += 1;
        }
    }

    fn inline_in_block(&self, block: &mut Vec<Stmt>) {
        // Go backward, so that a definition is next to its read once the definitions in between
        // have been inlined.
        for mut stmt in std::mem::take(block).into_iter().rev() {
            for expr in visit::exprs_mut(&mut stmt) {
                self.inline_in_expr(expr);
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.inline_in_block(inner);
            }
            // Do not inline into an update, which could not be done in place if its operands read
            // its variable. Nor into a delayed send, which checks its delay between evaluating its
            // operands.
            let next = block.last_mut().filter(|next| {
                !matches!(next.kind, StmtKind::Set(..) | StmtKind::Send { delay: Some(_), .. })
            });
            if let (StmtKind::Let(pat, value), Some(next)) = (&stmt.kind, next)
                && self.try_inline(pat, value, visit::exprs_mut(next))
            {
                continue;
            }
            block.push(stmt);
        }
        block.reverse();
    }

    fn inline_in_expr(&self, expr: &mut Expr) {
        for part in visit::parts_mut(expr) {
            self.inline_in_expr(part);
        }
        match &mut expr.kind {
            ExprKind::Let(pat, value, body) => {
                let is_inlined = self.try_inline(pat, value, vec![body]);
                if is_inlined {
                    *expr = open::take_expr(body);
                }
            }
            ExprKind::Case(option, arms) => {
                if let Ty::Sum(content, _) = &option.ty
                    && let Ty::Tuple(_) = **content
                    && let Some((Shape::Inl(pat), arm)) = arms.first_mut()
                {
                    open::merge_let_into_pattern(pat, arm);
                }
            }
            _ => {}
        }
    }

    /// Substitutes `value` for the only read of the temporary `pat` in the expressions `next`, if
    /// it can. Returns whether it did.
    fn try_inline(&self, pat: &Pat, value: &Expr, next: Vec<&mut Expr>) -> bool {
        let Pat::Local(id) = *pat else { return false };
        if self.0.get(&id) != Some(&1) || !can_inline_as_operand(value) {
            return false;
        }
        find_read(id, value.may_fault(), next).map(|read| *read = value.clone()).is_some()
    }
}

/// Returns whether `value` is still readable when inlined as an operand. Records and instructions
/// are excluded, because [updates in place](crate::in_place) need a local for each version of a
/// record, and for instructions.
fn can_inline_as_operand(value: &Expr) -> bool {
    let ty = &value.ty;
    match &value.kind {
        _ if ty.is_instructions() || ty.state_of_step().is_some() => false,
        ExprKind::Tuple(_) if crate::moves::free_locals(value).is_empty() => true,
        ExprKind::Let(..) | ExprKind::If(..) | ExprKind::Lambda(..) => false,
        ExprKind::Case(..) => ty.element_type().is_some() && !value.may_fault(),
        _ => !ty.is_large_record(),
    }
}

/// Finds the read of the local `id` in `exprs`, which are evaluated in order, if the local's value
/// can move there. A value that `may_fault` moves neither into a branch nor past another expression
/// that may fail.
fn find_read(id: LocalId, may_fault: bool, exprs: Vec<&mut Expr>) -> Option<&mut Expr> {
    for expr in exprs {
        let reached = match expr.kind {
            ExprKind::Local(read) if read == id => return Some(expr),
            ExprKind::Lambda(..) => 0,
            ExprKind::Let(..) | ExprKind::Each(..) | ExprKind::Fold(_) => 1,
            _ if may_fault => visit::always_evaluated_parts(expr).len(),
            _ => usize::MAX,
        };
        if visit::any_subexpr(expr, &|kind| *kind == ExprKind::Local(id)) {
            let parts = visit::parts_mut(expr).into_iter().take(reached);
            return find_read(id, may_fault, parts.collect());
        }
        if may_fault && expr.may_fault() {
            break;
        }
    }
    None
}
