//! Reports signatures for locations that are certainly not the process's own.
//!
//! These are locations from outside: parameters, components of messages, and values computed from
//! them. A condition that mentions the location, like `if slf = leader then … sign leader v …`, may
//! ensure that it is the process's own. In that case the signer can be checked only at run time, as
//! for locations that a process remembers.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, codes};
use evc_ir::{
    Direction, Expr, ExprKind, LocalId, Machine, Message, Pat, Reason, Stmt, StmtKind, System,
    Trigger, visit,
};

use crate::program::signing::SIGNS_FOR_ANOTHER;

/// The signatures for other locations in a system that is not simplified yet.
pub(crate) fn signatures(system: &System) -> Vec<Diagnostic> {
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
                walk.bind(&action.pattern, true);
            }
            walk.block(&action.body);
            found = walk.found;
        }
    }
    found.dedup_by(|one, other| one.primary.span == other.primary.span);
    found
}

/// An action under examination.
struct Action<'s> {
    system: &'s System,
    /// The message that it handles, if that comes from elsewhere.
    message: Option<&'s Message>,
    machine: &'s Machine,
    /// The conditions around the current place.
    known: Vec<&'s Expr>,
    /// The locals whose values come from outside, each with whether it comes from the message.
    outside: BTreeMap<LocalId, bool>,
    found: Vec<Diagnostic>,
}

impl<'s> Action<'s> {
    fn bind(&mut self, pat: &Pat, is_received: bool) {
        visit::bound(pat, &mut |id| {
            self.outside.insert(id, is_received);
        });
    }

    /// Whether a value from outside comes from the message.
    fn is_received(&self, value: &Expr) -> bool {
        let received = |id: &LocalId| self.outside.get(id) == Some(&true);
        visit::any(value, &|kind| matches!(kind, ExprKind::Local(id) if received(id)))
    }

    /// Binds patterns to a value or its parts.
    fn bind_to(&mut self, value: &Expr, pats: Vec<&Pat>) {
        if self.is_outside(value) {
            let is_received = self.is_received(value);
            pats.into_iter().for_each(|pat| self.bind(pat, is_received));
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
                // The patterns in it were bound when it was examined.
                parts.iter().all(|part| self.is_outside(part))
            }
        }
    }

    fn under(&mut self, condition: &'s Expr, examine: impl FnOnce(&mut Self)) {
        self.known.push(condition);
        examine(self);
        self.known.pop();
    }

    fn block(&mut self, block: &'s [Stmt]) {
        for stmt in block {
            visit::exprs(stmt).into_iter().for_each(|expr| self.expr(expr));
            match &stmt.kind {
                StmtKind::Let(_, value) | StmtKind::Case(value, _) | StmtKind::For(_, value, _) => {
                    self.bind_to(value, visit::stmt_patterns(stmt));
                }
                StmtKind::If(condition, yes, no) => {
                    self.under(condition, |this| {
                        this.block(yes);
                        this.block(no);
                    });
                    continue;
                }
                _ => {}
            }
            visit::blocks(stmt).into_iter().for_each(|block| self.block(block));
        }
    }

    fn expr(&mut self, expr: &'s Expr) {
        match &expr.kind {
            ExprKind::If(condition, yes, no) => {
                if let Some(signer) = checked_signer(condition, no) {
                    self.signature(signer);
                }
                self.expr(condition);
                self.under(condition, |this| {
                    this.expr(yes);
                    this.expr(no);
                });
            }
            ExprKind::And(a, b) | ExprKind::Or(a, b) => {
                self.expr(a);
                self.under(a, |this| this.expr(b));
            }
            ExprKind::Let(_, value, _) | ExprKind::Case(value, _) | ExprKind::Each(_, value, _) => {
                self.expr(value);
                self.bind_to(value, visit::patterns(expr));
                visit::parts(expr).into_iter().skip(1).for_each(|part| self.expr(part));
            }
            ExprKind::Fold(fold) => {
                self.bind_to(&fold.list, vec![&fold.element, &fold.tail]);
                visit::parts(expr).into_iter().for_each(|part| self.expr(part));
            }
            _ => visit::parts(expr).into_iter().for_each(|part| self.expr(part)),
        }
    }

    /// Reports the signature of a location, unless the location may be the process's own.
    fn signature(&mut self, signer: &Expr) {
        let mentions = |condition: &Expr| {
            let mut found = false;
            visit::each(condition, &mut |part| found |= part.is_same(signer));
            found
        };
        let is_placed =
            |condition: &&Expr| visit::any(condition, &|kind| *kind == ExprKind::SelfLoc);
        let own_place = !self.known.iter().any(is_placed) && mentions(&self.machine.placement);
        if !self.is_outside(signer) || own_place || self.known.iter().any(|known| mentions(known)) {
            return;
        }
        let from = match (&signer.kind, self.message.filter(|_| self.is_received(signer))) {
            (_, Some(message)) => format!("a location from the message `{}`", message.name),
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

/// The location of a signature that is checked when the system runs.
fn checked_signer<'s>(condition: &'s Expr, otherwise: &Expr) -> Option<&'s Expr> {
    let ExprKind::Fault(Reason::Raised(text)) = &otherwise.kind else { return None };
    let ExprKind::Binary(_, _, signer) = &condition.kind else { return None };
    let is_ours = matches!(&text.kind, ExprKind::Str(text) if text == SIGNS_FOR_ANOTHER);
    is_ours.then_some(signer)
}
