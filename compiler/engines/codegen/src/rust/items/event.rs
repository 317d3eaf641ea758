//! Generates the struct `Event`, whose methods are the procedures. It holds what every procedure
//! needs: the parameters, the undo log and the effects.
//!
//! `Event` does not hold the state, so that a procedure can borrow a part of the state as its
//! target. The target is the last argument, so that the other arguments can still read it.

use std::slice;

use evc_ir::{InPlace, LocalId, Pat, ProcedureId, Stmt, StmtKind, visit};
use proc_macro2::TokenStream;
use quote::quote;

use crate::rust::Context;
use crate::rust::expressions::scope::Scope;
use crate::rust::order::Next;
use crate::rust::updates::parts::Parts;

impl Context<'_> {
    /// Generates the struct `Event` with a method for each used procedure, in source order. Returns
    /// `None` if no procedure is used.
    pub(crate) fn emit_event_struct(&self) -> Option<TokenStream> {
        let mut procedures: Vec<_> = self.facts.used_procedures().collect();
        if procedures.is_empty() {
            return None;
        }
        procedures.sort_by_key(|id| self.system[self.system[*id].function].span);
        let procedures = procedures.into_iter().map(|id| self.emit_procedure(id));
        let name = &self.names.event;
        let types = self.generics().0;
        let spec = self.spec_field_name();
        let spec_type = self.emit_spec_type();
        let undo = Vec::from_iter(self.root_machine().undo_field());
        let undo_type = self.emit_undo_type();
        let effects = self.emit_effects_type();
        let fields =
            quote!(#spec: &'a #spec_type, #(#undo: &'a mut #undo_type,)* fx: &'a mut #effects);
        Some(quote! {
            /// The context of the functions that change the state or send messages.
            struct #name<'a, #(#types: Datum),*> { #fields }

            impl<'a, #(#types: Datum),*> #name<'a, #(#types),*> {
                #[inline(always)]
                fn new(#fields) -> Self { Self { #spec, #(#undo,)* fx } }

                #(#procedures)*
            }
        })
    }

    /// Generates the method of `Event` for procedure `id`. The target, if any, is the last
    /// parameter and is passed as `&mut`.
    fn emit_procedure(&self, id: ProcedureId) -> TokenStream {
        let procedure = &self.system[id];
        let function = &self.system[procedure.function];
        let scope = Scope::of_procedure(self, procedure);
        let faults = self.facts.procedure_may_fault(id);
        let body = self.root_machine().emit_method_body(
            &scope,
            &Parts::default(),
            &procedure.body,
            faults,
        );
        let mut args = Vec::new();
        let mut target = None;
        for (local, param) in function.locals.iter().take(function.params).zip((0..).map(LocalId)) {
            let name = scope.emit_pattern(&Pat::Local(param));
            let ty = self.emit_type(&local.ty);
            if procedure.target.as_ref().is_some_and(|target| target.param == param) {
                target = Some(quote!(#name: &mut #ty));
            } else if !procedure.is_place_param(param) {
                let borrows = scope.borrows.is_reference(param).then(|| quote!(&));
                args.push(quote!(#name: #borrows #ty));
            }
        }
        args.extend(target);
        let doc = self.emit_function_doc(function);
        let name = self.names.procedures.get(&id);
        let body =
            if faults { quote!(-> Result<(), Fault> { #body Ok(()) }) } else { quote!({ #body }) };
        quote!(#doc fn #name(&mut self, #(#args),*) #body)
    }
}

impl Scope<'_> {
    /// Returns the variable that holds the `Event`, if any: `self` in a procedure, or `cx` in an
    /// action.
    fn event_variable(&self) -> Option<TokenStream> {
        if self.procedure.is_some() {
            return Some(quote!(self));
        }
        self.has_event.get().then(|| quote!(cx))
    }

    /// Returns the index in `order` before which `let mut cx = Event::new(…)` should be inserted,
    /// if any. That is the first procedure call, provided that another call follows and no later
    /// code needs the whole machine.
    pub fn event_definition_index(&self, order: &[Next<'_>]) -> Option<usize> {
        let is_call = |stmt: &Stmt| matches!(stmt.kind, StmtKind::InPlace(InPlace::Run(..)));
        let start = order.iter().position(|next| matches!(next, Next::Do(it) if is_call(it)))?;
        let mut calls = 0;
        let mut is_free = self.event_variable().is_none();
        for next in order.iter().skip(start) {
            let Next::Do(stmt) = next else { return None };
            visit::each_stmt(slice::from_ref(stmt), &mut |stmt| {
                calls += usize::from(is_call(stmt));
                is_free &= self.replacement(stmt).is_none();
                is_free &= !matches!(stmt.kind, StmtKind::Step { .. });
            });
        }
        (is_free && calls > 1).then_some(start)
    }

    /// Generates the receiver of a procedure call: the variable that holds the `Event`, or else a
    /// new `Event`.
    pub fn emit_event_receiver(&self) -> TokenStream {
        if let Some(variable) = self.event_variable() {
            return variable;
        }
        let name = &self.context.names.event;
        let spec = self.emit_params_reference();
        let undo = self.machine().undo_field().into_iter();
        quote!(#name::new(#spec, #(&mut self.#undo,)* fx))
    }

    /// Generates the expression for the effects, to call a method on: `fx`, `self.fx` or `cx.fx`.
    pub fn emit_effects(&self) -> TokenStream {
        self.event_variable().map_or(quote!(fx), |event| quote!(#event.fx))
    }

    /// Generates the expression for the undo log, to call a method on: `self.undo` or `cx.undo`.
    pub fn emit_undo_log_place(&self) -> TokenStream {
        let holder = self.event_variable().unwrap_or(quote!(self));
        let field = &self.machine().names.undo;
        quote!(#holder.#field)
    }
}
