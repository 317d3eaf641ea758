//! Finds, copies and renumbers the local variables that code binds.

use std::collections::BTreeMap;

use crate::system::{Action, Local, LocalId, System};

mod copy;
mod rename;
mod separate;

pub use copy::{copy_block, copy_expr};
pub use rename::{
    binds_any_local, bound_in_action, bound_in_block, bound_in_expr, rename_block, rename_expr,
    rename_pat,
};
pub use separate::make_bindings_unique;

/// Renumbers all locals of `system` in the order in which they are bound, and removes the unbound
/// ones. Two systems that differ only in source locations and local IDs then differ only in the
/// locations. A local that is bound twice stays bound twice, so that the verifier reports it.
pub fn renumber_locals(system: &mut System) {
    for function in &mut system.functions {
        let mut order = Order::default();
        for id in 0..function.params as u32 {
            order.assign_next_id(LocalId(id));
        }
        bound_in_expr(&function.body, &mut |id| order.assign_next_id(id));
        rename_expr(&mut function.body, &|id| order.new_id(id));
        function.locals = order.renumbered_table(&function.locals);
    }
    for machine in &mut system.machines {
        let mut order = Order::default();
        let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
        for expr in std::iter::once(&machine.placement).chain(inits) {
            bound_in_expr(expr, &mut |id| order.assign_next_id(id));
        }
        let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
        for expr in std::iter::once(&mut machine.placement).chain(inits) {
            rename_expr(expr, &|id| order.new_id(id));
        }
        machine.locals = order.renumbered_table(&machine.locals);
        machine.actions.iter_mut().for_each(compact_locals);
    }
}

/// Maps the old ID of each local to a new one, assigned in the order in which the locals are bound.
#[derive(Default)]
struct Order(BTreeMap<LocalId, LocalId>);

impl Order {
    /// Gives the local `id` the next free ID, unless it has a new ID already.
    fn assign_next_id(&mut self, id: LocalId) {
        let next = LocalId(self.0.len() as u32);
        self.0.entry(id).or_insert(next);
    }

    fn new_id(&self, id: LocalId) -> LocalId {
        *self.0.get(&id).expect("every local that is left is bound")
    }

    /// Returns the entries of `locals` that have a new ID, sorted by that ID.
    fn renumbered_table(&self, locals: &[Local]) -> Vec<Local> {
        let mut kept: Vec<_> = self.0.iter().collect();
        kept.sort_by_key(|(_, place)| **place);
        kept.into_iter().filter_map(|(id, _)| locals.get(id.index())).cloned().collect()
    }
}

/// Removes the locals that `action` does not bind from its table, and renumbers the others in the
/// order in which they are bound.
pub fn compact_locals(action: &mut Action) {
    let mut order = Order::default();
    bound_in_action(action, &mut |id| order.assign_next_id(id));
    let new_id = |id: LocalId| order.new_id(id);
    rename_pat(&mut action.pattern, &new_id);
    let keys = action.key.iter_mut().map(|(_, value)| value);
    for expr in keys.chain(&mut action.guard) {
        rename_expr(expr, &new_id);
    }
    rename_block(&mut action.body, &new_id);
    action.locals = order.renumbered_table(&action.locals);
}
