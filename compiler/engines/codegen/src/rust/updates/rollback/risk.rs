//! Finds the machines that an event may roll back.
//!
//! A machine that has handled an event is rolled back if another machine of its group, or the
//! machine that spawned it, fails later in the same event. Where nothing later can fail, generated
//! code keeps no snapshot of the machine.

use evc_ir::{Action, GroupId, InPlace, MachineId, MessageId, Stmt, StmtKind, Trigger, visit};
use proc_macro2::TokenStream;
use quote::quote;

use crate::rust::machine_context::MachineContext;
use crate::rust::order::Next;

/// Which run-time errors are still possible after a machine has handled an event. See
/// `evc_runtime::Risk`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Risk {
    None,
    Group,
    Any,
}

impl Risk {
    /// Generates the runtime's variant for this risk, such as `Risk::Group`.
    pub fn emit_variant(self) -> TokenStream {
        match self {
            Self::None => quote!(Risk::None),
            Self::Group => quote!(Risk::Group),
            Self::Any => quote!(Risk::Any),
        }
    }
}

/// The context in which a machine is stepped.
#[derive(Clone, Copy)]
struct At {
    /// The trigger of the parent's action that steps the machine.
    action: Trigger,
    /// The message that is being handled, as a trigger.
    message: Trigger,
}

impl<'a> MachineContext<'a> {
    /// Returns the messages for which the action of `trigger` runs, each as a trigger. The action
    /// of `Trigger::Other` covers several messages, and the machines that it steps may have a
    /// different action for each.
    pub fn messages_handled_by(self, trigger: Trigger) -> Vec<Trigger> {
        if trigger != Trigger::Other {
            return vec![trigger];
        }
        let all = (0..self.context.system.messages.len() as u32).map(MessageId);
        let others = all
            .map(Trigger::Receive)
            .filter(|other| self.machine.action_with_trigger(*other).is_none());
        others.chain([trigger]).collect()
    }

    /// Returns the action that the machine runs for `trigger`, unless there is none or its body is
    /// empty.
    pub fn effective_action(self, trigger: Trigger) -> Option<&'a Action> {
        let action = match trigger {
            Trigger::Receive(id) => self.machine.action_for_message(id),
            trigger => self.machine.action_with_trigger(trigger),
        };
        action.filter(|action| !action.body.is_empty())
    }

    /// Returns whether `stmt` may fail at run time while handling the message `trigger`, apart from
    /// its expressions and nested blocks.
    pub fn faults_by_itself(self, stmt: &Stmt, trigger: Trigger) -> bool {
        match &stmt.kind {
            // A delay may be negative, and the delay of an instruction value is unknown.
            StmtKind::Send { delay, .. } => {
                delay.as_ref().is_some_and(|delay| !self.context.facts.is_non_negative_delay(delay))
            }
            StmtKind::Perform(_) => true,
            StmtKind::InPlace(InPlace::Run(id, _)) => {
                let facts = &self.context.facts;
                facts.procedure_may_fault(*id)
                    || facts.function(self.context.system[*id].function).counts
            }
            StmtKind::Spawn { machine, .. } => {
                self.context.machine(*machine).construction_may_fault()
            }
            StmtKind::Step { group, message, .. } => {
                message.is_some() || self.group_may_fault(*group, trigger, &mut Vec::new())
            }
            _ => false,
        }
    }

    /// Returns whether a machine of `group` may fail at run time while handling `trigger`. `seen`
    /// lists the kinds of machines that were already checked.
    pub fn group_may_fault(
        self,
        group: GroupId,
        trigger: Trigger,
        seen: &mut Vec<MachineId>,
    ) -> bool {
        self.spawned_kinds(group).into_iter().any(|kind| {
            if seen.contains(&kind) {
                return false;
            }
            seen.push(kind);
            let child = self.context.machine(kind);
            child
                .effective_action(trigger)
                .is_some_and(|action| child.action_may_fault(action, trigger, seen))
        })
    }

    /// Returns whether `action`, or a machine that it steps, may fail at run time while handling
    /// `trigger`.
    fn action_may_fault(
        self,
        action: &Action,
        trigger: Trigger,
        seen: &mut Vec<MachineId>,
    ) -> bool {
        let facts = &self.context.facts;
        let mut faults = action.guard.as_ref().is_some_and(|guard| facts.may_fault(guard));
        visit::each_stmt(&action.body, &mut |stmt| {
            faults |= visit::exprs(stmt).into_iter().any(|expr| facts.may_fault(expr));
            faults |= match &stmt.kind {
                StmtKind::Step { group, message: None, .. } => {
                    self.group_may_fault(*group, trigger, seen)
                }
                _ => self.faults_by_itself(stmt, trigger),
            };
        });
        faults
    }

    /// Returns which run-time errors are still possible after this machine has handled `trigger`,
    /// and would roll it back.
    pub fn rollback_risk(self, trigger: Trigger) -> Risk {
        let mut risk = Risk::None;
        for parent in self.context.reachable_machines() {
            let mut simulates = false;
            for action in &parent.machine.actions {
                visit::each_stmt(&action.body, &mut |stmt| {
                    simulates |= matches!(&stmt.kind, StmtKind::Step { group, message: Some(_), .. }
                        if parent.spawned_kinds(*group).contains(&self.id));
                });
            }
            if simulates {
                return Risk::Any;
            }
            if let Some(action) = parent.effective_action(trigger) {
                let at = At { action: action.trigger, message: trigger };
                self.accumulate_risk(parent, &action.body, at, false, &mut risk);
            }
        }
        risk
    }

    /// Walks backward through a `block` of `parent`, and raises `risk` at each statement that steps
    /// this machine. `later` says whether code after the block may fail. Returns whether the block
    /// or that code may fail.
    fn accumulate_risk(
        self,
        parent: MachineContext<'a>,
        block: &[Stmt],
        at: At,
        mut later: bool,
        risk: &mut Risk,
    ) -> bool {
        for next in parent.execution_order(block, at.action).into_iter().rev() {
            let group = match next {
                Next::Append => continue,
                Next::Ahead(group) => Some(group),
                Next::Do(stmt) => match stmt.kind {
                    StmtKind::Step { group, .. } => Some(group),
                    _ => None,
                },
            };
            if let Some(group) =
                group.filter(|group| parent.spawned_kinds(*group).contains(&self.id))
            {
                let added =
                    match (later, parent.group_may_fault(group, at.message, &mut Vec::new())) {
                        (true, _) => Risk::Any,
                        (false, true) => Risk::Group,
                        (false, false) => Risk::None,
                    };
                *risk = added.max(*risk);
            }
            let Next::Do(stmt) = next else {
                later = true;
                continue;
            };
            // The next iteration of a loop comes after this one.
            let repeats = matches!(stmt.kind, StmtKind::For(..));
            let mut inner = false;
            for block in visit::blocks(stmt) {
                inner |= self.accumulate_risk(parent, block, at, later || repeats, risk);
            }
            let faults = |expr| parent.context.facts.may_fault(expr);
            later |= inner && !repeats
                || visit::exprs(stmt).into_iter().any(faults)
                || parent.faults_by_itself(stmt, at.message);
            later |= repeats && nested_blocks_may_fault(parent, stmt, at.message);
        }
        later
    }
}

/// Returns whether anything in the nested blocks of `stmt` may fail at run time.
fn nested_blocks_may_fault(machine: MachineContext<'_>, stmt: &Stmt, trigger: Trigger) -> bool {
    let mut found = false;
    for block in visit::blocks(stmt) {
        visit::each_stmt(block, &mut |stmt| {
            found |=
                visit::exprs(stmt).into_iter().any(|expr| machine.context.facts.may_fault(expr))
                    || machine.faults_by_itself(stmt, trigger);
        });
    }
    found
}
