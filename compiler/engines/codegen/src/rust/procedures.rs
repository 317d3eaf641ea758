//! Generates the statements that change records in place, and those that run procedures.

use evc_base::Span;
use evc_ir::borrows::mentions;
use evc_ir::place::{Place, keys};
use evc_ir::{
    Edit, Expr, ExprKind, FoldKind, InPlace, LocalId, Pat, ProcedureId, Save, StmtKind, visit,
};
use proc_macro2::TokenStream;
use quote::quote;

use super::scope::Scope;
use super::sublists::cutting_function;

impl Scope<'_> {
    pub fn in_place(&self, change: &InPlace, span: Span) -> TokenStream {
        match change {
            InPlace::Run(id, args) => {
                let undo = self.logs(*id).then(|| self.undo_at(change)).flatten();
                let undo = undo.map(|undo| quote!(#undo;));
                let run = self.run(*id, args, span);
                quote!(#undo #run)
            }
            InPlace::Narrow(_) => TokenStream::new(),
            InPlace::Declare(pat) => self.declaration(pat),
            InPlace::Initialise { value, .. } => {
                self.initialisation(change.initialised_local().expect("it has a local"), value)
            }
            InPlace::Write { operands, .. } if let Some(fault) = self.fault_in(operands) => {
                let fault = self.value(fault);
                quote!(#fault;)
            }
            InPlace::Write { place, edit: Edit::Assign, operands, save: Save::Needless }
                if let Some(keeps) = self.filter_of(place, operands) =>
            {
                let map = self.lvalue(place).code;
                quote!(#map.retain(#keeps);)
            }
            InPlace::Write { place, edit, operands, save: Save::Logged } => {
                self.logged(change, place, *edit, operands)
            }
            InPlace::Write { place, edit, operands, .. } => {
                let edit = self.edit(place, *edit, operands);
                quote!(#edit;)
            }
        }
    }

    /// Returns `let name;`, if later code reads the local.
    fn declaration(&self, pat: &Pat) -> TokenStream {
        if !self.reads_any(pat) {
            return TokenStream::new();
        }
        let name = self.pat(pat);
        quote!(let #name;)
    }

    /// Returns `name = value;`. If no code reads the local, only the faults of the value matter.
    fn initialisation(&self, local: LocalId, value: &Expr) -> TokenStream {
        if self.reads(local) {
            let name = self.local(local);
            let value = self.told(value);
            quote!(#name = #value;)
        } else if self.may_fault(value) {
            self.definition(&Pat::Wild, value)
        } else {
            TokenStream::new()
        }
    }

    /// The fault that stands for the value of a write, as for a missing payload of `outl`.
    fn fault_in<'e>(&self, operands: &'e [Expr]) -> Option<&'e Expr> {
        let payload = |value: &&'e Expr| Some(self.context.system.construction(value)?.1);
        std::iter::successors(operands.last(), payload)
            .find(|it| matches!(it.kind, ExprKind::Fault(_)))
    }

    /// The condition on the entries that stay, if an assignment only removes some from a map.
    fn filter_of(&self, map: &Expr, operands: &[Expr]) -> Option<TokenStream> {
        let [Expr { kind: ExprKind::Fold(fold), .. }] = operands else { return None };
        let is_apart = !Place::of(map)?.total().overlaps(&mentions(&fold.step));
        if fold.kind == FoldKind::Forward && fold.start.is_same(map) && is_apart {
            self.keeps(fold)
        } else {
            None
        }
    }

    /// A write by a method of the undo log.
    fn logged(&self, write: &InPlace, place: &Expr, edit: Edit, operands: &[Expr]) -> TokenStream {
        let home = write.home(self.context.system, self.procedure).expect("a write has a place");
        let slot = self.context.saves.logged.get(&self.context.saves.change(home, edit));
        let method = slot.and_then(|slot| slot.methods.get(&edit)).expect("an action runs it");
        let undo = self.undo_at(write).unwrap_or_else(|| self.undo());
        let operands = operands.iter().map(|operand| match (edit, &operand.kind) {
            (Edit::Append, ExprKind::List(more)) => {
                let more = more.iter().map(|element| self.fitted(element));
                quote!([#(#more),*])
            }
            (Edit::Append, _) => self.added_elements(operand),
            _ => self.fitted(operand),
        });
        let changed = self.lvalue(place);
        let place =
            if edit == Edit::Assign { changed } else { changed.vector(&place.ty) }.borrowed();
        quote!(#undo.#method(#(#operands,)* #place);)
    }

    /// The undo log with its cursors at the keys of a changed place, if it needs any of them.
    /// Callers have set those of a procedure's target.
    fn undo_at(&self, change: &InPlace) -> Option<TokenStream> {
        let system = self.context.system;
        let keys = keys(change.changed(&system.procedures)?);
        let maps = Vec::from_iter(change.home(system, self.procedure)?.maps());
        let calls = maps.iter().skip(maps.len() - keys.len()).zip(keys).filter_map(|(map, key)| {
            let method = &self.context.saves.cursors.get(map)?.method;
            let key = self.before(&[key], || self.value(key));
            Some(quote!(.#method(#key)))
        });
        let calls: Vec<_> = calls.collect();
        let undo = self.undo();
        (!calls.is_empty()).then(|| quote!(#undo #(#calls)*))
    }

    fn edit(&self, place: &Expr, edit: Edit, operands: &[Expr]) -> TokenStream {
        let is_set = self.context.is_set(&place.ty);
        let mut changed = self.lvalue(place);
        if edit == Edit::Prepend {
            changed = changed.vector(&place.ty);
        }
        let place = &changed.code;
        match (edit, operands) {
            (Edit::Assign, [value]) => {
                let place = changed.assigned();
                let value = self.fitted(value);
                quote!(#place = #value)
            }
            (Edit::Insert, [element, Expr { kind: ExprKind::Unit, .. }]) if is_set => {
                let element = self.fitted(element);
                quote!(#place.add(#element))
            }
            (Edit::Insert, [key, value]) => {
                let [key, value] = [key, value].map(|operand| self.fitted(operand));
                quote!(#place.insert(#key, #value))
            }
            (Edit::Remove, [key]) => {
                let key = self.looked_at(key);
                quote!(#place.remove(#key))
            }
            (Edit::ReplaceKey, [key]) => {
                let map = changed.borrowed();
                let key = self.looked_at(key);
                quote!(map::replace_key(#map, #key))
            }
            (Edit::Prepend, [first]) => {
                let first = self.fitted(first);
                quote!(#place.insert(0, #first))
            }
            (Edit::Append, [Expr { kind: ExprKind::List(more), .. }]) if let [last] = &more[..] => {
                let last = self.fitted(last);
                quote!(#place.push(#last))
            }
            (Edit::Append, [more]) => {
                let more = self.added_elements(more);
                quote!(#place.extend(#more))
            }
            (_, [count]) if let Some(primitive) = edit.as_cut() => {
                let cut = cutting_function(primitive);
                let count = self.value(count);
                let list = changed.borrowed();
                quote!(list::#cut(#count, #list))
            }
            _ => panic!("verified IR gives a write its operands"),
        }
    }

    /// A shared reference, if an expression is the target of the procedure. Without a declared
    /// type, Rust would move the mutable one.
    pub fn reborrowed(&self, expr: &Expr) -> Option<TokenStream> {
        let target = self.procedure?.target.as_ref()?;
        (expr.kind == ExprKind::Local(target.param)).then(|| {
            let reference = self.looked_at(expr);
            quote!(&*#reference)
        })
    }

    /// Whether a procedure uses the undo log.
    fn logs(&self, id: ProcedureId) -> bool {
        let system = self.context.system;
        let mut logs = false;
        visit::each_stmt_run(system, &system[id].body, &mut |stmt, _| {
            logs |=
                matches!(stmt.kind, StmtKind::InPlace(InPlace::Write { save: Save::Logged, .. }));
        });
        logs
    }

    fn run(&self, id: ProcedureId, args: &[Expr], span: Span) -> TokenStream {
        let facts = &self.context.facts;
        let procedure = &self.context.system[id];
        let borrowed = facts.borrowed(procedure.function);
        let mut values = Vec::new();
        let target = procedure.target.as_ref().and_then(|target| args.get(target.param.index()));
        let mut lent = target.map(keys).unwrap_or_default();
        let args = args.iter().zip((0..).map(LocalId));
        for (arg, param) in args.filter(|(_, param)| !procedure.is_place(*param)) {
            if borrowed.contains(&param) {
                values.push(self.before(&lent, || self.looked_at(arg)));
                lent.push(arg);
            } else {
                values.push(self.before(&lent, || self.fitted(arg)));
            }
        }
        values.extend(target.map(|target| self.lvalue(target).borrowed()));
        let event = self.event();
        let name = self.context.names.procedures.get(&id);
        let call = quote!(#event.#name(#(#values),*));
        let known = facts.function(procedure.function);
        let site = self.context.site(span);
        let placed = (known.is_placeless && !self.context.sources.is_library(span))
            .then(|| quote!(.map_err(|fault| fault.at(#site))));
        match (known.counts, facts.procedure_faults(id)) {
            (true, true) => quote!(depth::deeper(#site, || #call)#placed?;),
            (true, false) => quote!(depth::deeper(#site, || { #call; Ok(()) })?;),
            (false, true) => quote!(#call #placed?;),
            (false, false) => quote!(#call;),
        }
    }
}
