//! Reports code that signs for a location that is certainly not the process's own.
//!
//! These locations come from outside the process: parameters, components of messages, and values
//! computed from them. A condition that mentions the location, like
//! `if slf = leader then … sign leader v …`, may ensure that it is the process's own. In that case
//! the signer can be checked only at run time, as for locations that a process stores in its state.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, codes};
use evc_ir::{
    Direction, Expr, ExprKind, LocalId, Machine, Message, Pat, Reason, Stmt, StmtKind, System,
    Trigger, visit,
};

use crate::program::signing::SIGNS_FOR_ANOTHER;

/// Returns an error for each place where a process signs for another location. `system` must not be
/// simplified yet.
pub(crate) fn check_signers(system: &System) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for machine in &system.machines {
        for action in &machine.actions {
            // The process itself chooses the value of an action.
            let message = match action.trigger {
                Trigger::Receive(id) => system.messages.get(id.index()),
                Trigger::Other | Trigger::Offer => None,
            };
            let message = message.filter(|message| message.direction != Direction::Action);
            let known = Vec::new();
            let outside = BTreeMap::new();
            let mut walk = Action { system, machine, message, known, outside, found };
            if message.is_some() {
                walk.mark_as_outside(&action.pattern, true);
            }
            walk.check_block(&action.body);
            found = walk.found;
        }
    }
    found.dedup_by(|one, other| one.primary.span == other.primary.span);
    found
}

/// The state of checking one action.
struct Action<'s> {
    system: &'s System,
    /// The message that it handles, if that comes from elsewhere.
    message: Option<&'s Message>,
    machine: &'s Machine,
    /// The conditions that enclose the current expression.
    known: Vec<&'s Expr>,
    /// The locals whose values come from outside, each with whether it comes from the message.
    outside: BTreeMap<LocalId, bool>,
    found: Vec<Diagnostic>,
}

impl<'s> Action<'s> {
    /// Marks the locals of `pat` as coming from outside. `is_received` says whether they come from
    /// the message.
    fn mark_as_outside(&mut self, pat: &Pat, is_received: bool) {
        visit::each_bound_local(pat, &mut |id| {
            self.outside.insert(id, is_received);
        });
    }

    /// Returns whether `value` reads a local that comes from the message.
    fn is_received(&self, value: &Expr) -> bool {
        let received = |id: &LocalId| self.outside.get(id) == Some(&true);
        visit::any_subexpr(value, &|kind| matches!(kind, ExprKind::Local(id) if received(id)))
    }

    /// Marks the locals of `pats` as coming from outside, if the `value` that they match does.
    fn propagate_origin(&mut self, value: &Expr, pats: Vec<&Pat>) {
        if self.is_outside(value) {
            let is_received = self.is_received(value);
            for pat in pats {
                self.mark_as_outside(pat, is_received);
            }
        }
    }

    /// Whether a value depends only on parameters and the message.
    fn is_outside(&self, expr: &Expr) -> bool {
        match (&expr.kind, &visit::parts(expr)[..]) {
            (ExprKind::Param(_), _) => true,
            (ExprKind::Local(id), _) => self.outside.contains_key(id),
            (ExprKind::Primitive(..) | ExprKind::Invoke(..), []) => false,
            (_, []) => expr.is_literal(),
            (_, parts) => {
                // The locals that the expression binds were marked when it was checked.
                parts.iter().all(|part| self.is_outside(part))
            }
        }
    }

    /// Runs `examine` with `condition` added to the enclosing conditions.
    fn with_condition(&mut self, condition: &'s Expr, examine: impl FnOnce(&mut Self)) {
        self.known.push(condition);
        examine(self);
        self.known.pop();
    }

    /// Checks the signers in all statements of `block`.
    fn check_block(&mut self, block: &'s [Stmt]) {
        for stmt in block {
            for expr in visit::exprs(stmt) {
                self.check_expr(expr);
            }
            match &stmt.kind {
                StmtKind::Let(_, value) | StmtKind::Case(value, _) | StmtKind::For(_, value, _) => {
                    self.propagate_origin(value, visit::stmt_patterns(stmt));
                }
                StmtKind::If(condition, yes, no) => {
                    self.with_condition(condition, |this| {
                        this.check_block(yes);
                        this.check_block(no);
                    });
                    continue;
                }
                _ => {}
            }
            for block in visit::blocks(stmt) {
                self.check_block(block);
            }
        }
    }

    /// Checks the signers in `expr` and its subexpressions.
    fn check_expr(&mut self, expr: &'s Expr) {
        match &expr.kind {
            ExprKind::If(condition, yes, no) => {
                if let Some(signer) = checked_signer(condition, no) {
                    self.check_signer(signer);
                }
                self.check_expr(condition);
                self.with_condition(condition, |this| {
                    this.check_expr(yes);
                    this.check_expr(no);
                });
            }
            ExprKind::And(a, b) | ExprKind::Or(a, b) => {
                self.check_expr(a);
                self.with_condition(a, |this| this.check_expr(b));
            }
            ExprKind::Let(_, value, _) | ExprKind::Case(value, _) | ExprKind::Each(_, value, _) => {
                self.check_expr(value);
                self.propagate_origin(value, visit::patterns(expr));
                for part in visit::parts(expr).into_iter().skip(1) {
                    self.check_expr(part);
                }
            }
            ExprKind::Fold(fold) => {
                self.propagate_origin(&fold.list, vec![&fold.element, &fold.tail]);
                for part in visit::parts(expr) {
                    self.check_expr(part);
                }
            }
            _ => {
                for part in visit::parts(expr) {
                    self.check_expr(part);
                }
            }
        }
    }

    /// Reports an error for signing as `signer`, unless that location may be the process's own.
    fn check_signer(&mut self, signer: &Expr) {
        let mentions = |condition: &Expr| {
            let mut found = false;
            visit::each_subexpr(condition, &mut |part| found |= part.is_same(signer));
            found
        };
        let is_placed =
            |condition: &&Expr| visit::any_subexpr(condition, &|kind| *kind == ExprKind::SelfLoc);
        let own_place = !self.known.iter().any(is_placed) && mentions(&self.machine.placement);
        if !self.is_outside(signer) || own_place || self.known.iter().any(|known| mentions(known)) {
            return;
        }
        let from = match (&signer.kind, self.message) {
            (_, Some(message)) if self.is_received(signer) => {
                format!("a location from the message `{}`", message.name)
            }
            (ExprKind::Param(id), _) if let Some(param) = self.system.params.get(id.index()) => {
                format!("the parameter `{}`", param.name)
            }
            _ => "a location from parameters".to_owned(),
        };
        self.found.push(
            Diagnostic::error(
                codes::SIGNS_FOR_ANOTHER,
                signer.span,
                "a process can sign only for itself",
            )
            .expected("the process's own location", from)
            .help("sign with the location that the class passes to its function: `sign slf …`"),
        );
    }
}

/// If `condition` and its else branch `otherwise` form the run-time check of a signer, returns the
/// signer's location.
fn checked_signer<'s>(condition: &'s Expr, otherwise: &Expr) -> Option<&'s Expr> {
    let ExprKind::Fault(Reason::Raised(text)) = &otherwise.kind else { return None };
    let ExprKind::Binary(_, _, signer) = &condition.kind else { return None };
    let is_ours = matches!(&text.kind, ExprKind::Str(text) if text == SIGNS_FOR_ANOTHER);
    is_ours.then_some(signer)
}
