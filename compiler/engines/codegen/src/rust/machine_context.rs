//! A machine of the system with its names in generated code, for all sections of the generator.

use std::collections::BTreeSet;

use evc_ir::borrows::mutated;
use evc_ir::place::Root;
use evc_ir::{
    Action, Binary, Expr, ExprKind, GroupId, Machine, MachineId, ParamId, StateVar, Stmt, StmtKind,
    Trigger, Ty, VarId, visit,
};
use proc_macro2::{Ident, Literal, TokenStream};
use quote::{ToTokens, quote};

use super::Context;
use super::names::MachineNames;

/// A machine with its names.
#[derive(Clone, Copy)]
pub struct MachineContext<'a> {
    pub context: &'a Context<'a>,
    pub id: MachineId,
    pub machine: &'a Machine,
    pub names: &'a MachineNames,
}

impl Context<'_> {
    /// A machine of the system.
    pub(super) fn machine(&self, id: MachineId) -> MachineContext<'_> {
        let names = self.names.machines.get(id.index()).expect("every machine has names");
        MachineContext { context: self, id, machine: &self.system[id], names }
    }

    /// The machine that is installed at locations.
    pub(super) fn root(&self) -> MachineContext<'_> {
        self.machine(self.system.root)
    }

    /// Returns the name of a record's field, or the index of a tuple's component.
    pub(super) fn member(&self, ty: &Ty, at: u32) -> TokenStream {
        if let Ty::Tuple(_) = ty {
            return Literal::u32_unsuffixed(at).into_token_stream();
        }
        self.names.record(ty).field(at as usize).to_token_stream()
    }

    /// All machines that may exist, the installed one first.
    pub(super) fn machines(&self) -> Vec<MachineContext<'_>> {
        let mut found = vec![self.system.root];
        let mut next = 0;
        while let Some(id) = found.get(next) {
            next += 1;
            let machine = self.machine(*id);
            for kind in machine.groups().flat_map(|(id, _)| machine.kinds(id)) {
                if !found.contains(&kind) {
                    found.push(kind);
                }
            }
        }
        found.into_iter().map(|id| self.machine(id)).collect()
    }
}

impl<'a> MachineContext<'a> {
    /// Its type.
    pub fn ty(self) -> TokenStream {
        let name = &self.names.ty;
        let generics = self.context.generics();
        quote!(#name #generics)
    }

    /// Its actions at events.
    pub fn reactions(self) -> impl Iterator<Item = &'a Action> + Clone {
        self.machine.actions.iter().filter(|action| action.trigger != Trigger::Offer)
    }

    /// Whether any action at an event does something.
    pub fn is_busy(self) -> bool {
        self.reactions().any(|action| !action.body.is_empty())
    }

    /// Whether it is the machine that is installed at locations.
    pub fn is_root(self) -> bool {
        self.id == self.context.system.root
    }

    /// The variables with their ids.
    pub fn vars(self) -> impl Iterator<Item = (VarId, &'a StateVar)> {
        self.machine.vars.iter().enumerate().map(|(index, var)| (VarId(index as u32), var))
    }

    /// Whether a variable is a struct: a record, or a tuple whose components have names.
    pub fn has_struct(self, id: VarId) -> bool {
        self.machine[id].ty.fields().is_some() || self.has_own_struct(id)
    }

    /// Whether a variable has a struct that stands for a tuple.
    pub fn has_own_struct(self, id: VarId) -> bool {
        let var = &self.machine[id];
        !var.fields.is_empty() && var.init.is_some()
    }

    /// The name of its struct.
    pub fn struct_name(self, id: VarId) -> &'a Ident {
        match &self.machine[id].ty {
            ty @ Ty::Record(..) => &self.context.names.record(ty).ty,
            _ => self.names.structs.get(id.index()).expect("every variable has a name"),
        }
    }

    /// The fields of its struct.
    pub fn fields(self, id: VarId) -> &'a [Ident] {
        match &self.machine[id].ty {
            ty @ Ty::Record(..) => &self.context.names.record(ty).fields,
            _ => self.names.fields.get(id.index()).expect("every variable has a name"),
        }
    }

    /// Returns the name of a field or a component of a variable, such as `epoch` or `0`.
    pub fn member(self, id: VarId, at: u32) -> TokenStream {
        if !self.has_own_struct(id) {
            return self.context.member(&self.machine[id].ty, at);
        }
        self.fields(id).get(at as usize).expect("each component has a name").to_token_stream()
    }

    /// The field of a group; `None` if the group never has a machine.
    pub fn group(self, id: GroupId) -> Option<&'a Ident> {
        let name = self.names.groups.get(id.index()).map(|(name, _)| name);
        name.filter(|_| !self.kinds(id).is_empty())
    }

    /// The kinds of machines that are spawned in a group.
    pub fn kinds(self, id: GroupId) -> Vec<MachineId> {
        let mut spawned = BTreeSet::new();
        for action in &self.machine.actions {
            visit::each_stmt(&action.body, &mut |stmt| match stmt.kind {
                StmtKind::Spawn { group, machine, .. } if group == id => {
                    spawned.insert(machine);
                }
                _ => {}
            });
        }
        let kinds = self.machine[id].machines.iter().copied();
        kinds.filter(|kind| spawned.contains(kind)).collect()
    }

    /// The groups with their fields.
    pub fn groups(self) -> impl Iterator<Item = (GroupId, Option<&'a Ident>)> {
        (0..self.machine.groups.len() as u32).map(GroupId).map(move |id| (id, self.group(id)))
    }

    /// The fields of all groups.
    pub fn group_fields(self) -> Vec<&'a Ident> {
        self.groups().filter_map(|(_, name)| name).collect()
    }

    /// The parameters that are applied to the machine's location, or tested for containing that
    /// location. The installed machine computes the results once; other machines may live only for
    /// a single event.
    pub fn constants(self) -> Vec<(ParamId, &'a Ident)> {
        let mut applied = BTreeSet::new();
        for action in self.machine.actions.iter().filter(|_| self.is_root()) {
            let mut see = |part: &Expr| {
                if let ExprKind::Call(asked, argument)
                | ExprKind::Binary(Binary::Contains, asked, argument) = &part.kind
                    && let ExprKind::Param(id) = asked.bare().kind
                    && argument.kind == ExprKind::SelfLoc
                {
                    applied.insert(id);
                }
            };
            action.guard.iter().for_each(|guard| visit::each(guard, &mut see));
            visit::each_expr(&action.body, &mut see);
        }
        let names = &self.names.constants;
        applied.into_iter().filter_map(|id| Some((id, names.get(id.index())?))).collect()
    }

    /// The variables that never change and are tested for containing the machine's location. The
    /// installed machine does each test once.
    pub fn memberships(self) -> Vec<(VarId, &'a Ident)> {
        let mut searched = BTreeSet::new();
        let mut changed = BTreeSet::new();
        for action in self.machine.actions.iter().filter(|_| self.is_root()) {
            visit::each_expr(&action.body, &mut |part| {
                if let ExprKind::Binary(Binary::Contains, bag, element) = &part.kind
                    && let (ExprKind::When(id), ExprKind::SelfLoc) = (&bag.kind, &element.kind)
                {
                    searched.insert(*id);
                }
            });
            visit::each_stmt(&action.body, &mut |stmt| {
                for place in mutated(&self.context.system.procedures, stmt) {
                    if let Root::After(id) = place.root {
                        changed.insert(id);
                    }
                }
            });
        }
        // A part may take another value from an older version.
        let fixed = searched.difference(&changed).filter(|id| self.machine[**id].parts.is_empty());
        fixed.filter_map(|id| Some((*id, self.names.memberships.get(id.index())?))).collect()
    }

    /// Whether the machine may halt.
    pub fn stops(self) -> bool {
        self.machine.actions.iter().any(|action| stops(&action.body))
    }

    /// Whether any action tests for the first event.
    pub fn reads_first(self) -> bool {
        self.machine.actions.iter().any(|action| reads(action, &|kind| *kind == ExprKind::First))
    }

    /// Whether something has to be done after each event.
    pub fn is_kept(self) -> bool {
        self.reads_first() || !self.group_fields().is_empty()
    }
}

/// Whether any expression in an action satisfies a condition.
pub fn reads(action: &Action, holds: &dyn Fn(&ExprKind) -> bool) -> bool {
    let mut found = action.guard.as_ref().is_some_and(|guard| visit::any(guard, holds));
    visit::each_expr(&action.body, &mut |part| found |= holds(&part.kind));
    found
}

/// Whether a block may halt the machine.
pub fn stops(block: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(block, &mut |stmt| found |= stmt.kind == StmtKind::Stop);
    found
}
