//! Finds the places at which an event still copies a whole list or bag of the state.
//!
//! Whenever the generator emits a `clone` or a `to_vec`, it records that in [`Copies`], so the
//! notes always agree with the module. `search` then selects the copies of the state's collections,
//! and `note` turns them into diagnostics. Two kinds of copies cost no more than a message does,
//! and get no note: a copy that goes into a message, and a copy of a list that arrived in a message
//! and never grows.

mod note;
mod search;

use std::cell::RefCell;
use std::collections::BTreeSet;

use evc_ir::{Expr, LocalId, MachineId, Pat, Shape, System, Trigger, Ty, VarId};

/// The copies that the code generated so far makes.
#[derive(Default)]
pub struct Copies(RefCell<BTreeSet<Copied>>);

/// Something that the generated code copies. An IR node is identified by its memory address.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Copied {
    /// The value of an expression.
    Value(usize),
    /// Each element of a list, or each entry of a map, in turn.
    Elements(usize),
    /// The value that a shape binds to a local.
    Binding(usize, LocalId),
    /// The component of a variable that a pattern binds.
    Component(usize),
    /// A variable whose old value an action reads after its update.
    OldValue(MachineId, Trigger, VarId),
    /// A variable that is saved so that it can be restored if the same action fails.
    Rollback(MachineId, Trigger, VarId),
    /// A spawned machine that is saved so that it can be restored after a run-time error outside
    /// it.
    Snapshot(MachineId, Trigger),
}

impl Copies {
    /// Records that the code copies the value of an expression.
    pub fn record_value(&self, expr: &Expr) {
        self.record(Copied::Value(address(expr)));
    }

    /// Records that the code copies each element of a list, or each entry of a map.
    pub fn record_elements(&self, collection: &Expr) {
        self.record(Copied::Elements(address(collection)));
    }

    /// Records that the match arm for `shape` copies `local`, which the shape binds.
    pub fn record_binding(&self, shape: &Shape, local: LocalId) {
        self.record(Copied::Binding(address(shape), local));
    }

    /// Records that `pat` is bound to a copy of a state variable's component.
    pub fn record_component(&self, pat: &Pat) {
        self.record(Copied::Component(address(pat)));
    }

    /// Records that an action copies a variable in order to read its old value.
    pub fn record_old_value(&self, machine: MachineId, trigger: Trigger, var: VarId) {
        self.record(Copied::OldValue(machine, trigger, var));
    }

    /// Records that `var` is copied before an action, so that it can be restored if the action
    /// fails.
    pub fn record_rollback(&self, machine: MachineId, trigger: Trigger, var: VarId) {
        self.record(Copied::Rollback(machine, trigger, var));
    }

    /// Records that a group copies `machine` before an action, so that it can be restored if a
    /// later step fails.
    pub fn record_snapshot(&self, machine: MachineId, trigger: Trigger) {
        self.record(Copied::Snapshot(machine, trigger));
    }

    fn record(&self, copied: Copied) {
        self.0.borrow_mut().insert(copied);
    }

    fn contains(&self, copied: Copied) -> bool {
        self.0.borrow().contains(&copied)
    }
}

/// Whether a value of a type can contain a list or a bag. A map alone is cheap to copy, because its
/// copies share their entries. But the next write to a shared entry copies the lists in it.
pub fn has_collection(system: &System, ty: &Ty) -> bool {
    let mut is_collection = |part: &Ty| part.element_type().is_some();
    ty.is_data() && system.any_nested_type(ty, &mut is_collection)
}

/// Returns the memory address of an IR node, which serves as its identity.
fn address<T>(part: &T) -> usize {
    std::ptr::from_ref(part).addr()
}
