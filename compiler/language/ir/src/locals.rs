//! Local variables: which ones code binds, and how to copy and renumber them.

use std::collections::BTreeMap;

use crate::system::{Action, Local, LocalId, System};

mod copy;
mod rename;
mod separate;

pub use copy::{copy_block, copy_expr};
pub use rename::{
    binds, bound_in_action, bound_in_block, bound_in_expr, rename_block, rename_expr, rename_pat,
};
pub use separate::separate;

/// Numbers all locals of a system in the order in which they are bound, and removes unbound ones.
/// Systems that differ only in source locations and in the numbers of locals become equal except
/// for the locations. A local that is bound twice remains so, for the verifier to report.
pub fn number(system: &mut System) {
    for function in &mut system.functions {
        let mut order = Order::default();
        (0..function.params as u32).for_each(|id| order.see(LocalId(id)));
        bound_in_expr(&function.body, &mut |id| order.see(id));
        rename_expr(&mut function.body, &|id| order.new_id(id));
        function.locals = order.kept(&function.locals);
    }
    for machine in &mut system.machines {
        let mut order = Order::default();
        let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
        for expr in std::iter::once(&machine.placement).chain(inits) {
            bound_in_expr(expr, &mut |id| order.see(id));
        }
        let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
        for expr in std::iter::once(&mut machine.placement).chain(inits) {
            rename_expr(expr, &|id| order.new_id(id));
        }
        machine.locals = order.kept(&machine.locals);
        machine.actions.iter_mut().for_each(compact);
    }
}

/// New numbers of locals, in the order in which they are bound.
#[derive(Default)]
struct Order(BTreeMap<LocalId, LocalId>);

impl Order {
    /// Numbers a bound local.
    fn see(&mut self, id: LocalId) {
        let next = LocalId(self.0.len() as u32);
        self.0.entry(id).or_insert(next);
    }

    fn new_id(&self, id: LocalId) -> LocalId {
        *self.0.get(&id).expect("every local that is left is bound")
    }

    fn kept(&self, locals: &[Local]) -> Vec<Local> {
        let mut kept: Vec<_> = self.0.iter().collect();
        kept.sort_by_key(|(_, place)| **place);
        kept.into_iter().filter_map(|(id, _)| locals.get(id.index())).cloned().collect()
    }
}

/// Removes the locals that an action does not bind from its table, and numbers the others in the
/// order in which they are bound.
pub fn compact(action: &mut Action) {
    let mut order = Order::default();
    bound_in_action(action, &mut |id| order.see(id));
    let new_id = |id: LocalId| order.new_id(id);
    rename_pat(&mut action.pattern, &new_id);
    let keys = action.key.iter_mut().map(|(_, value)| value);
    keys.chain(&mut action.guard).for_each(|expr| rename_expr(expr, &new_id));
    rename_block(&mut action.body, &new_id);
    action.locals = order.kept(&action.locals);
}
