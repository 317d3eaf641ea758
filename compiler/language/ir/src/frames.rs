//! Computes frame conditions: which actions may change a variable, and which may send a message.
//! The module also finds the effects of single expressions and blocks.
//!
//! In the logic of message automata, frame conditions are what lets automata be composed by a union
//! of their clauses. A clause that does not mention a variable leaves it unchanged, because a frame
//! condition says which clauses may change it.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::{Expr, ExprKind, Primitive, Unary};
use crate::ranges::are_close_literals;
use crate::system::{
    GroupId, Machine, MachineId, MessageId, Stmt, StmtKind, System, Trigger, TypeKind, VarId,
};
use crate::ty::Ty;
use crate::{constructor, literal, visit};

impl Machine {
    /// Returns the kinds of machine that this machine can spawn in the group `wanted`, or in any
    /// group if `wanted` is `None`.
    pub fn spawned_machines(&self, wanted: Option<GroupId>) -> BTreeSet<MachineId> {
        let mut found = BTreeSet::new();
        for action in &self.actions {
            visit::each_stmt(&action.body, &mut |stmt| match &stmt.kind {
                StmtKind::Spawn { group, machine, .. } if wanted.is_none_or(|it| it == *group) => {
                    found.insert(*machine);
                }
                _ => {}
            });
        }
        found
    }
}

impl System {
    /// Returns whether the system signs any message, or tests whether a message is signed.
    pub fn uses_authentication(&self) -> bool {
        let asks =
            |kind: &ExprKind| matches!(kind, ExprKind::Authentic | ExprKind::Message(_, _, true));
        let mut found =
            self.functions.iter().any(|function| visit::any_subexpr(&function.body, &asks));
        for machine in &self.machines {
            let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
            found |= inits.into_iter().any(|init| visit::any_subexpr(init, &asks));
            for action in &machine.actions {
                let guards = action.guard.iter().chain(action.key.iter().map(|(_, value)| value));
                found |= guards.into_iter().any(|guard| visit::any_subexpr(guard, &asks));
                visit::each_expr(&action.body, &mut |part| found |= asks(&part.kind));
                visit::each_stmt(&action.body, &mut |stmt| {
                    found |= matches!(stmt.kind, StmtKind::Send { signed: true, .. });
                });
            }
        }
        found
    }

    /// Whether messages may contain signed values.
    pub fn has_signed_values(&self) -> bool {
        fn mentions_signed(ty: &Ty) -> bool {
            matches!(ty, Ty::Signed(_)) || ty.parts().into_iter().any(mentions_signed)
        }
        let constructors = self.types.iter().filter_map(|def| match &def.kind {
            TypeKind::Data(constructors) => Some(constructors.iter().map(|(_, ty)| ty)),
            _ => None,
        });
        let bodies = self.messages.iter().map(|message| &message.ty);
        bodies.chain(constructors.flatten()).any(mentions_signed)
    }
}

/// The frame conditions of a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frames {
    /// For each state variable that is not an argument, the triggers of the actions that may change
    /// it.
    pub affects: Vec<(VarId, Vec<Trigger>)>,
    /// For each message that is sent, the triggers of the actions that may send it.
    pub sends: Vec<(MessageId, Vec<Trigger>)>,
}

/// Computes the frame conditions of `machine`. An instruction value may send any message that is
/// not an input, so an action counts as sending every message that it constructs.
pub fn frame_conditions(machine: &Machine) -> Frames {
    let vars = (machine.argument_count() as u32..machine.vars.len() as u32).map(VarId);
    let mut affects: BTreeMap<VarId, Vec<Trigger>> = vars.map(|var| (var, Vec::new())).collect();
    let mut sends: BTreeMap<MessageId, Vec<Trigger>> = BTreeMap::new();
    for action in &machine.actions {
        let mut set = BTreeSet::new();
        let mut sent = BTreeSet::new();
        visit::each_stmt(&action.body, &mut |stmt| match stmt.kind {
            StmtKind::Set(var, _) => _ = set.insert(var),
            StmtKind::Send { message, .. } => _ = sent.insert(message),
            _ => {}
        });
        visit::each_expr(&action.body, &mut |part| {
            if let ExprKind::Message(message, ..) = part.kind {
                sent.insert(message);
            }
        });
        for var in set {
            affects.entry(var).or_default().push(action.trigger);
        }
        for message in sent {
            sends.entry(message).or_default().push(action.trigger);
        }
    }
    Frames { affects: affects.into_iter().collect(), sends: sends.into_iter().collect() }
}

impl Expr {
    /// Returns whether evaluating the expression may fail at run time. Every function call counts
    /// as one that may fail.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn may_fault(&self) -> bool {
        match &self.kind {
            // The body of a lambda can fail only when the lambda is applied.
            ExprKind::Lambda(..) => false,
            ExprKind::Lazy(_)
            | ExprKind::Unary(Unary::Negate, _)
            | ExprKind::Call(..)
            | ExprKind::Invoke(..)
            | ExprKind::Fault(_)
            | ExprKind::Primitive(Primitive::SameLists | Primitive::SameBags, _) => true,
            ExprKind::Binary(op, ..) if op.may_fault() => true,
            ExprKind::Primitive(Primitive::FromUpto, ends) => !are_close_literals(ends),
            literal!()
            | ExprKind::SelfLoc
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::Local(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_)
            | constructor!()
            | ExprKind::Let(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Each(..)
            | ExprKind::Fold(_) => visit::parts(self).into_iter().any(Self::may_fault),
        }
    }
}

/// Returns whether any statement in `block` may fail at run time.
pub fn may_fault(block: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(block, &mut |stmt| {
        // A negative delay is a run-time error, and stepping other machines can fail too.
        found |= matches!(
            stmt.kind,
            StmtKind::Send { delay: Some(_), .. }
                | StmtKind::Perform(_)
                | StmtKind::Spawn { .. }
                | StmtKind::Step { .. }
        ) || visit::exprs(stmt).into_iter().any(Expr::may_fault);
    });
    found
}

/// Whether a block does more than bind and compute values.
pub fn has_effect(block: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(block, &mut |stmt| {
        found |= matches!(
            stmt.kind,
            StmtKind::Set(..)
                | StmtKind::Send { .. }
                | StmtKind::Perform(_)
                | StmtKind::Yield(_)
                | StmtKind::Spawn { .. }
                | StmtKind::Step { .. }
                | StmtKind::Stop
        );
    });
    found
}

/// Whether a block reads the value of a state variable after the event.
pub fn reads_after(block: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_expr(block, &mut |part| found |= matches!(part.kind, ExprKind::After(_)));
    found
}

/// Returns whether `stmt` tests whether a group has machines, and `other` may spawn or halt
/// machines of that group.
pub fn tests_group_changed_by(stmt: &Stmt, other: &Stmt) -> bool {
    let mut asked = Vec::new();
    visit::each_expr(std::slice::from_ref(stmt), &mut |part| asked.extend(as_childless_test(part)));
    changes_any_group(std::slice::from_ref(other), &asked)
}

/// Returns whether `block` can change the value of `condition`. Within an action, only one input of
/// an expression can change: whether a group has machines.
pub fn is_condition_changed_by(condition: &Expr, block: &[Stmt]) -> bool {
    let mut asked = Vec::new();
    visit::each_subexpr(condition, &mut |part| asked.extend(as_childless_test(part)));
    changes_any_group(block, &asked)
}

/// If `part` tests whether a group has no machines, returns that group.
fn as_childless_test(part: &Expr) -> Option<GroupId> {
    match part.kind {
        ExprKind::Childless(group) => Some(group),
        _ => None,
    }
}

/// Returns whether `block` spawns or steps machines of any of `groups`.
fn changes_any_group(block: &[Stmt], groups: &[GroupId]) -> bool {
    let mut found = false;
    visit::each_stmt(block, &mut |stmt| {
        found |= matches!(
            &stmt.kind,
            StmtKind::Spawn { group, .. } | StmtKind::Step { group, .. } if groups.contains(group)
        );
    });
    found
}
