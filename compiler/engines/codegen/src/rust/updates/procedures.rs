//! Generates the statements that change records in place, and those that run procedures.

use evc_base::Span;
use evc_ir::borrows::mentioned_places;
use evc_ir::place::{Place, entry_keys};
use evc_ir::{
    Edit, Expr, ExprKind, FoldKind, InPlace, LocalId, Pat, ProcedureId, Save, StmtKind, visit,
};
use proc_macro2::TokenStream;
use quote::quote;

use super::sublists::cutting_function;
use crate::rust::expressions::scope::Scope;

impl Scope<'_> {
    /// Generates an in-place statement: a procedure call, the declaration or initialisation of a
    /// local, or a write to a place.
    pub fn emit_in_place_stmt(&self, change: &InPlace, span: Span) -> TokenStream {
        match change {
            InPlace::Run(id, args) => {
                let undo =
                    self.uses_undo_log(*id).then(|| self.emit_undo_cursor_calls(change)).flatten();
                let undo = undo.map(|undo| quote!(#undo;));
                let run = self.emit_procedure_call(*id, args, span);
                quote!(#undo #run)
            }
            InPlace::Narrow(_) => TokenStream::new(),
            InPlace::Declare(pat) => self.emit_local_declaration(pat),
            InPlace::Initialise { value, .. } => {
                self.emit_initialisation(change.initialised_local().expect("it has a local"), value)
            }
            InPlace::Write { operands, .. } if let Some(fault) = self.raised_fault_in(operands) => {
                let fault = self.emit_value(fault);
                quote!(#fault;)
            }
            InPlace::Write { place, edit: Edit::Assign, operands, save: Save::Needless }
                if let Some(keeps) = self.try_emit_removal_filter(place, operands) =>
            {
                let map = self.emit_lvalue(place).code;
                quote!(#map.retain(#keeps);)
            }
            InPlace::Write { place, edit, operands, save: Save::Logged } => {
                self.emit_logged_write(change, place, *edit, operands)
            }
            InPlace::Write { place, edit, operands, .. } => {
                let edit = self.emit_direct_write(place, *edit, operands);
                quote!(#edit;)
            }
        }
    }

    /// Generates `let name;` if later code reads the local, and otherwise nothing.
    fn emit_local_declaration(&self, pat: &Pat) -> TokenStream {
        if !self.is_pattern_read(pat) {
            return TokenStream::new();
        }
        let name = self.emit_pattern(pat);
        quote!(let #name;)
    }

    /// Generates `name = value;`. If no code reads `local`, the value is evaluated only if it may
    /// fail at run time.
    fn emit_initialisation(&self, local: LocalId, value: &Expr) -> TokenStream {
        if self.is_local_read(local) {
            let name = self.local_name(local);
            let value = self.emit_typed_value(value);
            quote!(#name = #value;)
        } else if self.may_fault(value) {
            self.emit_let(&Pat::Wild, value)
        } else {
            TokenStream::new()
        }
    }

    /// If the value that a write stores raises an error, possibly inside constructors, returns the
    /// raising expression. This occurs for a missing payload of `outl`.
    fn raised_fault_in<'e>(&self, operands: &'e [Expr]) -> Option<&'e Expr> {
        let payload =
            |value: &&'e Expr| Some(self.context.system.as_constructor_application(value)?.1);
        std::iter::successors(operands.last(), payload)
            .find(|it| matches!(it.kind, ExprKind::Fault(_)))
    }

    /// If an assignment of `operands` to `map` only removes entries from it, generates the closure
    /// for `map.retain(…)`.
    fn try_emit_removal_filter(&self, map: &Expr, operands: &[Expr]) -> Option<TokenStream> {
        let [Expr { kind: ExprKind::Fold(fold), .. }] = operands else { return None };
        let is_apart =
            !Place::from_expr(map)?.enclosing_total_place().overlaps(&mentioned_places(&fold.step));
        if fold.kind == FoldKind::Forward && fold.start.is_same(map) && is_apart {
            self.try_emit_retain_closure(fold)
        } else {
            None
        }
    }

    /// Generates a write through the undo log, which saves the old value, such as
    /// `self.undo.set_epoch(value, &mut place);`.
    fn emit_logged_write(
        &self,
        write: &InPlace,
        place: &Expr,
        edit: Edit,
        operands: &[Expr],
    ) -> TokenStream {
        let home = write
            .changed_state_place(self.context.system, self.procedure)
            .expect("a write has a place");
        let slot = self.context.saves.logged.get(&self.context.saves.change_for_edit(home, edit));
        let method = slot.and_then(|slot| slot.methods.get(&edit)).expect("an action runs it");
        let undo = self.emit_undo_cursor_calls(write).unwrap_or_else(|| self.emit_undo_log_place());
        let operands = operands.iter().map(|operand| match (edit, &operand.kind) {
            (Edit::Append, ExprKind::List(more)) => {
                let more = more.iter().map(|element| self.emit_inferred_value(element));
                quote!([#(#more),*])
            }
            (Edit::Append, _) => self.emit_added_elements(operand),
            _ => self.emit_inferred_value(operand),
        });
        let changed = self.emit_lvalue(place);
        let place = if edit == Edit::Assign { changed } else { changed.into_vec_place(&place.ty) }
            .emit_mut_reference();
        quote!(#undo.#method(#(#operands,)* #place);)
    }

    /// Generates the undo log followed by the calls that set its cursors to the map keys of the
    /// place that `change` modifies. Returns `None` if no cursor must be set. The cursors for a
    /// procedure's target are set by its callers.
    fn emit_undo_cursor_calls(&self, change: &InPlace) -> Option<TokenStream> {
        let system = self.context.system;
        let keys = entry_keys(change.changed_expr(&system.procedures)?);
        let maps =
            Vec::from_iter(change.changed_state_place(system, self.procedure)?.enclosing_maps());
        let calls = maps.iter().skip(maps.len() - keys.len()).zip(keys).filter_map(|(map, key)| {
            let method = &self.context.saves.cursors.get(map)?.method;
            let key = self.with_later_reads(&[key], || self.emit_value(key));
            Some(quote!(.#method(#key)))
        });
        let calls: Vec<_> = calls.collect();
        let undo = self.emit_undo_log_place();
        (!calls.is_empty()).then(|| quote!(#undo #(#calls)*))
    }

    /// Generates a direct write to `place` without the undo log, such as `place = value` or
    /// `place.push(x)`.
    fn emit_direct_write(&self, place: &Expr, edit: Edit, operands: &[Expr]) -> TokenStream {
        let is_set = self.context.is_set(&place.ty);
        let mut changed = self.emit_lvalue(place);
        if edit == Edit::Prepend {
            changed = changed.into_vec_place(&place.ty);
        }
        let place = &changed.code;
        match (edit, operands) {
            (Edit::Assign, [value]) => {
                let place = changed.emit_assignment_target();
                let value = self.emit_inferred_value(value);
                quote!(#place = #value)
            }
            (Edit::Insert, [element, Expr { kind: ExprKind::Unit, .. }]) if is_set => {
                let element = self.emit_inferred_value(element);
                quote!(#place.add(#element))
            }
            (Edit::Insert, [key, value]) => {
                let [key, value] = [key, value].map(|operand| self.emit_inferred_value(operand));
                quote!(#place.insert(#key, #value))
            }
            (Edit::Remove, [key]) => {
                let key = self.emit_reference(key);
                quote!(#place.remove(#key))
            }
            (Edit::ReplaceKey, [key]) => {
                let map = changed.emit_mut_reference();
                let key = self.emit_reference(key);
                quote!(map::replace_key(#map, #key))
            }
            (Edit::Prepend, [first]) => {
                let first = self.emit_inferred_value(first);
                quote!(#place.insert(0, #first))
            }
            (Edit::Append, [Expr { kind: ExprKind::List(more), .. }]) if let [last] = &more[..] => {
                let last = self.emit_inferred_value(last);
                quote!(#place.push(#last))
            }
            (Edit::Append, [more]) => {
                let more = self.emit_added_elements(more);
                quote!(#place.extend(#more))
            }
            (_, [count]) if let Some(primitive) = edit.as_sublist_primitive() => {
                let cut = cutting_function(primitive);
                let count = self.emit_value(count);
                let list = changed.emit_mut_reference();
                quote!(list::#cut(#count, #list))
            }
            _ => panic!("verified IR gives a write its operands"),
        }
    }

    /// If `expr` is the target of the current procedure, generates the shared reborrow `&*target`.
    /// Without a declared type, Rust would move the mutable reference.
    pub fn try_emit_reborrow(&self, expr: &Expr) -> Option<TokenStream> {
        let target = self.procedure?.target.as_ref()?;
        (expr.kind == ExprKind::Local(target.param)).then(|| {
            let reference = self.emit_reference(expr);
            quote!(&*#reference)
        })
    }

    /// Returns whether the procedure `id`, or a procedure that it calls, writes through the undo
    /// log.
    fn uses_undo_log(&self, id: ProcedureId) -> bool {
        let system = self.context.system;
        let mut logs = false;
        visit::each_stmt_with_procedures(system, &system[id].body, &mut |stmt, _| {
            logs |=
                matches!(stmt.kind, StmtKind::InPlace(InPlace::Write { save: Save::Logged, .. }));
        });
        logs
    }

    /// Generates the statement that calls the procedure `id`, with its target as the last argument.
    fn emit_procedure_call(&self, id: ProcedureId, args: &[Expr], span: Span) -> TokenStream {
        let facts = &self.context.facts;
        let procedure = &self.context.system[id];
        let borrowed = facts.borrowed_params_of(procedure.function);
        let mut values = Vec::new();
        let target = procedure.target.as_ref().and_then(|target| args.get(target.param.index()));
        let mut lent = target.map(entry_keys).unwrap_or_default();
        let args = args.iter().zip((0..).map(LocalId));
        for (arg, param) in args.filter(|(_, param)| !procedure.is_place_param(*param)) {
            if borrowed.contains(&param) {
                values.push(self.with_later_reads(&lent, || self.emit_reference(arg)));
                lent.push(arg);
            } else {
                values.push(self.with_later_reads(&lent, || self.emit_inferred_value(arg)));
            }
        }
        values.extend(target.map(|target| self.emit_lvalue(target).emit_mut_reference()));
        let event = self.emit_event_receiver();
        let name = self.context.names.procedures.get(&id);
        let call = quote!(#event.#name(#(#values),*));
        let known = facts.function(procedure.function);
        let site = self.context.emit_site(span);
        let placed = (known.is_placeless && !self.context.sources.is_library(span))
            .then(|| quote!(.map_err(|fault| fault.at(#site))));
        match (known.counts, facts.procedure_may_fault(id)) {
            (true, true) => quote!(depth::deeper(#site, || #call)#placed?;),
            (true, false) => quote!(depth::deeper(#site, || { #call; Ok(()) })?;),
            (false, true) => quote!(#call #placed?;),
            (false, false) => quote!(#call;),
        }
    }
}
