//! Pairs a machine of the system with its Rust names, and provides the queries that all parts of
//! the generator need.

use std::collections::BTreeSet;

use evc_ir::borrows::mutably_borrowed_places;
use evc_ir::place::Root;
use evc_ir::{
    Action, Binary, Expr, ExprKind, GroupId, Machine, MachineId, ParamId, StateVar, Stmt, StmtKind,
    Trigger, Ty, VarId, visit,
};
use proc_macro2::{Ident, Literal, TokenStream};
use quote::{ToTokens, quote};

use super::Context;
use super::names::MachineNames;

/// A machine together with its Rust names and the context of its system.
#[derive(Clone, Copy)]
pub struct MachineContext<'a> {
    pub context: &'a Context<'a>,
    pub id: MachineId,
    pub machine: &'a Machine,
    pub names: &'a MachineNames,
}

impl Context<'_> {
    /// Returns the machine `id` together with its Rust names.
    pub(super) fn machine(&self, id: MachineId) -> MachineContext<'_> {
        let names = self.names.machines.get(id.index()).expect("every machine has names");
        MachineContext { context: self, id, machine: &self.system[id], names }
    }

    /// Returns the root machine, which runs at the locations and spawns all other machines.
    pub(super) fn root_machine(&self) -> MachineContext<'_> {
        self.machine(self.system.root)
    }

    /// Generates the selector for part `at` of `ty`: the name of a record's field, or the index of
    /// a tuple's component.
    pub(super) fn emit_field_selector(&self, ty: &Ty, at: u32) -> TokenStream {
        if let Ty::Tuple(_) = ty {
            return Literal::u32_unsuffixed(at).into_token_stream();
        }
        self.names.record_names(ty).field(at as usize).to_token_stream()
    }

    /// Returns the root machine, followed by all machines that it may spawn directly or indirectly.
    pub(super) fn reachable_machines(&self) -> Vec<MachineContext<'_>> {
        let mut found = vec![self.system.root];
        let mut next = 0;
        while let Some(id) = found.get(next) {
            next += 1;
            let machine = self.machine(*id);
            for kind in machine.groups().flat_map(|(id, _)| machine.spawned_kinds(id)) {
                if !found.contains(&kind) {
                    found.push(kind);
                }
            }
        }
        found.into_iter().map(|id| self.machine(id)).collect()
    }
}

impl<'a> MachineContext<'a> {
    /// Generates the Rust type of the machine, with its type arguments.
    pub fn emit_type(self) -> TokenStream {
        let name = &self.names.ty;
        let generics = self.context.generics();
        quote!(#name #generics)
    }

    /// Returns the actions that react to events, which excludes the action that computes offers.
    pub fn event_actions(self) -> impl Iterator<Item = &'a Action> + Clone {
        self.machine.actions.iter().filter(|action| action.trigger != Trigger::Offer)
    }

    /// Returns whether any action that reacts to an event has a non-empty body.
    pub fn reacts_to_any_event(self) -> bool {
        self.event_actions().any(|action| !action.body.is_empty())
    }

    /// Returns whether this is the root machine, rather than a spawned machine.
    pub fn is_root(self) -> bool {
        self.id == self.context.system.root
    }

    /// The variables with their ids.
    pub fn vars(self) -> impl Iterator<Item = (VarId, &'a StateVar)> {
        self.machine.vars.iter().enumerate().map(|(index, var)| (VarId(index as u32), var))
    }

    /// Whether a variable is a struct: a record, or a tuple whose components have names.
    pub fn has_struct(self, id: VarId) -> bool {
        self.machine[id].ty.field_names().is_some() || self.has_own_struct(id)
    }

    /// Returns whether the variable `id` is a tuple with named components, for which a separate
    /// struct is generated.
    pub fn has_own_struct(self, id: VarId) -> bool {
        let var = &self.machine[id];
        !var.fields.is_empty() && var.init.is_some()
    }

    /// Returns the name of the struct that is the type of the variable `id`.
    pub fn struct_name(self, id: VarId) -> &'a Ident {
        match &self.machine[id].ty {
            ty @ Ty::Record(..) => &self.context.names.record_names(ty).ty,
            _ => self.names.structs.get(id.index()).expect("every variable has a name"),
        }
    }

    /// Returns the field names of the struct that is the type of the variable `id`.
    pub fn struct_fields(self, id: VarId) -> &'a [Ident] {
        match &self.machine[id].ty {
            ty @ Ty::Record(..) => &self.context.names.record_names(ty).fields,
            _ => self.names.fields.get(id.index()).expect("every variable has a name"),
        }
    }

    /// Generates the selector for part `at` of the variable `id`, such as `epoch` or `0`.
    pub fn emit_field_selector(self, id: VarId, at: u32) -> TokenStream {
        if !self.has_own_struct(id) {
            return self.context.emit_field_selector(&self.machine[id].ty, at);
        }
        self.struct_fields(id)
            .get(at as usize)
            .expect("each component has a name")
            .to_token_stream()
    }

    /// Returns the name of the field that holds the group `id`, or `None` if no machine is ever
    /// spawned in it.
    pub fn group_field(self, id: GroupId) -> Option<&'a Ident> {
        let (name, _) = self.names.groups.get(id.index())?;
        if self.spawned_kinds(id).is_empty() { None } else { Some(name) }
    }

    /// Returns the kinds of machines that some action spawns in the group `id`.
    pub fn spawned_kinds(self, id: GroupId) -> Vec<MachineId> {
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

    /// Returns each group with the name of its field, which is `None` if no machine is ever spawned
    /// in it.
    pub fn groups(self) -> impl Iterator<Item = (GroupId, Option<&'a Ident>)> {
        (0..self.machine.groups.len() as u32).map(GroupId).map(move |id| (id, self.group_field(id)))
    }

    /// Returns the field names of all groups in which machines are spawned.
    pub fn group_fields(self) -> Vec<&'a Ident> {
        self.groups().filter_map(|(_, name)| name).collect()
    }

    /// Returns the parameters that are applied to the machine's location or tested for containing
    /// it, each with the field that caches the result. Only the root machine caches results,
    /// because other machines may live for just one event.
    pub fn cached_param_results(self) -> Vec<(ParamId, &'a Ident)> {
        if !self.is_root() {
            return Vec::new();
        }
        let mut applied = BTreeSet::new();
        for action in &self.machine.actions {
            let mut see = |part: &Expr| {
                if let ExprKind::Call(asked, argument)
                | ExprKind::Binary(Binary::Contains, asked, argument) = &part.kind
                    && let ExprKind::Param(id) = asked.without_conversions().kind
                    && argument.kind == ExprKind::SelfLoc
                {
                    applied.insert(id);
                }
            };
            if let Some(guard) = &action.guard {
                visit::each_subexpr(guard, &mut see);
            }
            visit::each_expr(&action.body, &mut see);
        }
        let names = &self.names.constants;
        applied.into_iter().filter_map(|id| Some((id, names.get(id.index())?))).collect()
    }

    /// Returns the constant variables that are tested for containing the machine's location, each
    /// with the field that caches the result. Only the root machine caches results.
    pub fn cached_memberships(self) -> Vec<(VarId, &'a Ident)> {
        if !self.is_root() {
            return Vec::new();
        }
        let mut searched = BTreeSet::new();
        let mut changed = BTreeSet::new();
        for action in &self.machine.actions {
            visit::each_expr(&action.body, &mut |part| {
                if let ExprKind::Binary(Binary::Contains, bag, element) = &part.kind
                    && let (ExprKind::When(id), ExprKind::SelfLoc) = (&bag.kind, &element.kind)
                {
                    searched.insert(*id);
                }
            });
            visit::each_stmt(&action.body, &mut |stmt| {
                for place in mutably_borrowed_places(&self.context.system.procedures, stmt) {
                    if let Root::After(id) = place.root {
                        changed.insert(id);
                    }
                }
            });
        }
        // A named part of the state may take over a different value from an older version in an
        // upgrade.
        let fixed = searched.difference(&changed).filter(|id| self.machine[**id].parts.is_empty());
        fixed.filter_map(|id| Some((*id, self.names.memberships.get(id.index())?))).collect()
    }

    /// Whether the machine may halt.
    pub fn may_halt(self) -> bool {
        self.machine.actions.iter().any(|action| contains_halt(&action.body))
    }

    /// Returns whether any action tests whether the current event is the machine's first.
    pub fn tests_first_event(self) -> bool {
        self.machine
            .actions
            .iter()
            .any(|action| any_expr_in_action(action, &|kind| *kind == ExprKind::First))
    }

    /// Returns whether the machine must update its `begun` flag or its groups after each event.
    pub fn has_end_of_event_work(self) -> bool {
        self.tests_first_event() || !self.group_fields().is_empty()
    }
}

/// Returns whether any expression in the guard or the body of `action` satisfies `holds`.
pub fn any_expr_in_action(action: &Action, holds: &dyn Fn(&ExprKind) -> bool) -> bool {
    let mut found = action.guard.as_ref().is_some_and(|guard| visit::any_subexpr(guard, holds));
    visit::each_expr(&action.body, &mut |part| found |= holds(&part.kind));
    found
}

/// Whether a block may halt the machine.
pub fn contains_halt(block: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(block, &mut |stmt| found |= stmt.kind == StmtKind::Stop);
    found
}
