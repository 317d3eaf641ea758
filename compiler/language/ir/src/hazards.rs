//! Finds the statements that may fail at run time, in the actions of the installed machine and in
//! procedures.

use std::collections::BTreeSet;

use crate::ranges::Ranges;
use crate::summaries::Summaries;
use crate::system::{
    Action, InPlace, Machine, MachineId, ProcedureId, Stmt, StmtKind, System, Trigger,
};
use crate::visit;

/// The addresses of the statements that may fail at run time. A statement is not included because
/// of its nested blocks, but it is included if it runs a procedure that may fail.
pub struct Hazards(BTreeSet<usize>);

fn address(stmt: &Stmt) -> usize {
    std::ptr::from_ref(stmt).addr()
}

impl Hazards {
    /// Finds the statements of `system` that may fail at run time. The statements must not move in
    /// memory afterwards.
    pub fn analyse(system: &System) -> Self {
        let mut analysis = Analysis {
            system,
            summaries: Summaries::with_ranges(&system.functions, Ranges::analyse(system)),
            faulting: BTreeSet::new(),
        };
        while analysis.add_faulting_procedures() {}
        let root = &system[system.root];
        let actions = root.actions.iter().map(|action| (&action.body, action.trigger));
        let procedures =
            system.procedures.iter().map(|procedure| (&procedure.body, Trigger::Other));
        let mut found = BTreeSet::new();
        for (block, trigger) in actions.chain(procedures) {
            visit::each_stmt(block, &mut |stmt| {
                if analysis.stmt_may_fault(root, trigger, stmt, &mut BTreeSet::new()) {
                    found.insert(address(stmt));
                }
            });
        }
        Self(found)
    }

    /// Returns whether `stmt` may fail at run time.
    pub fn may_fault(&self, stmt: &Stmt) -> bool {
        self.0.contains(&address(stmt))
    }
}

struct Analysis<'a> {
    system: &'a System,
    summaries: Summaries,
    /// The procedures that may fail at run time.
    faulting: BTreeSet<ProcedureId>,
}

impl Analysis<'_> {
    /// Adds further procedures that may fail at run time to `faulting`. Returns whether it added
    /// any.
    fn add_faulting_procedures(&mut self) -> bool {
        let system = self.system;
        let known = self.faulting.len();
        let ids = (0..system.procedures.len() as u32).map(ProcedureId);
        // Going over the procedures in both directions settles a chain of calls in one round,
        // whether its IDs ascend or descend.
        for id in ids.clone().chain(ids.rev()) {
            let mut faults = system[system[id].function].is_recursive;
            visit::each_stmt(&system[id].body, &mut |stmt| {
                faults |= self.procedure_stmt_may_fault(stmt)
            });
            self.faulting.extend(faults.then_some(id));
        }
        self.faulting.len() > known
    }

    /// Returns whether `stmt`, which is of a kind that can occur in a procedure, may fail at run
    /// time.
    fn procedure_stmt_may_fault(&self, stmt: &Stmt) -> bool {
        match stmt.kind {
            StmtKind::InPlace(InPlace::Run(id, _)) if self.faulting.contains(&id) => true,
            _ => self.summaries.stmt_may_fault(stmt),
        }
    }

    /// Returns whether `stmt`, a statement of `machine`, may fail while it handles `event`. `seen`
    /// holds the spawned machines that have been checked already.
    fn stmt_may_fault(
        &self,
        machine: &Machine,
        event: Trigger,
        stmt: &Stmt,
        seen: &mut BTreeSet<MachineId>,
    ) -> bool {
        let may_fault = |expr| self.summaries.may_fault(expr);
        match &stmt.kind {
            StmtKind::Spawn { machine, .. } => {
                let spawned = &self.system[*machine];
                let starts = spawned.vars.iter().filter_map(|var| var.init.as_ref());
                starts.chain([&spawned.placement]).chain(visit::exprs(stmt)).any(may_fault)
            }
            StmtKind::Step { group, message: None, .. } => {
                machine[*group].machines.iter().any(|id| {
                    let child = &self.system[*id];
                    let actions = match event {
                        Trigger::Receive(message) => {
                            Vec::from_iter(child.action_for_message(message))
                        }
                        Trigger::Other | Trigger::Offer => child.actions.iter().collect(),
                    };
                    seen.insert(*id)
                        && actions
                            .into_iter()
                            .any(|it| self.action_may_fault(child, event, it, seen))
                })
            }
            _ => self.procedure_stmt_may_fault(stmt),
        }
    }

    /// Returns whether the guard or the body of `action` may fail while `machine` handles `event`.
    fn action_may_fault(
        &self,
        machine: &Machine,
        event: Trigger,
        action: &Action,
        seen: &mut BTreeSet<MachineId>,
    ) -> bool {
        let mut faults = action.guard.as_ref().is_some_and(|guard| self.summaries.may_fault(guard));
        visit::each_stmt(&action.body, &mut |stmt| {
            faults |= self.stmt_may_fault(machine, event, stmt, seen)
        });
        faults
    }
}
