//! The undo log of a node, with which a fault takes back the changes of its records.

use evc_ir::place::Place;
use evc_ir::{Action, Edit, InPlace, Save, StmtKind, Ty, visit};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use super::lvalue::Lvalue;
use super::machine_context::MachineContext;
use super::saves::{Change, Variant, read};
use super::scope::Scope;

impl<'a> MachineContext<'a> {
    /// The field with the undo log, if the machine has one.
    pub fn undo_field(self) -> Option<&'a Ident> {
        (self.is_root() && !self.context.saves.logged.is_empty()).then_some(&self.names.undo)
    }

    /// The call of an action's method, such that a fault undoes its changes in place.
    pub fn atomic(self, action: &Action, call: &TokenStream) -> TokenStream {
        let mut saves = false;
        visit::each_stmt_run(self.context.system, &action.body, &mut |stmt, _| {
            if let StmtKind::InPlace(InPlace::Write { save, .. }) = stmt.kind {
                saves |= save != Save::Needless;
            }
        });
        let atomically = &self.names.atomically;
        if saves { quote!(self.#atomically(|this| this.#call)) } else { quote!(self.#call) }
    }

    fn saved_place(self, home: &Place) -> TokenStream {
        let place = Scope::start(self).place(&read(self.context.system, home));
        quote!(self.#place)
    }

    /// The type of the log's entries, and the methods that undo an event.
    pub fn undo_log(self) -> TokenStream {
        let saves = &self.context.saves;
        if saves.on_entry.is_empty() && saves.logged.is_empty() {
            return TokenStream::new();
        }
        let places: Vec<_> = saves.on_entry.iter().map(|home| self.saved_place(home)).collect();
        let places = match &places[..] {
            [] => None,
            [only] => Some(only.clone()),
            all => Some(quote!((#(#all),*))),
        };
        let save = places.as_ref().map(|places| quote!(let before = #places;));
        let restore = places.map(|places| quote!(#places = before;));
        let log = self.undo_field();
        let (declaration, method) = log.map(|log| self.entries(log)).unzip();
        let undo = log.map(|log| quote!(self.#log();));
        let clear = log.map(|log| quote!(self.#log.clear();));
        let atomically = &self.names.atomically;
        quote! {
            #declaration

            impl Node {
                /// Handles an event, and takes its changes back if it faults.
                fn #atomically(
                    &mut self,
                    handle: impl FnOnce(&mut Self) -> Result<(), Fault>,
                ) -> Result<(), Fault> {
                    #save
                    let done = handle(self);
                    if done.is_err() { #undo #restore }
                    #clear
                    done
                }

                #method
            }
        }
    }

    /// The type of the entries, and the method that takes them back.
    fn entries(self, log: &Ident) -> (TokenStream, TokenStream) {
        let context = self.context;
        let entry = &context.names.undo;
        let mut variants = Vec::new();
        let mut arms = Vec::new();
        for (Change { home, payload, ty, edit }, Variant { name, is_boxed }) in
            &context.saves.logged
        {
            let old = context.ty(ty);
            let (fields, names) = match (edit, ty) {
                (Edit::Insert, Ty::Map(key, value)) => {
                    let [key, value] = [key, value].map(|ty| context.ty(ty));
                    (quote!(#key, Option<#value>), quote!(key, old))
                }
                (Edit::Prepend | Edit::Append, _) => (quote!(usize), quote!(length)),
                _ if *is_boxed => (quote!(Box<#old>), quote!(old)),
                _ => (old, quote!(old)),
            };
            let restore = |place: Lvalue| {
                let [assigned, borrowed, list] = [place.assigned(), place.borrowed(), place.code];
                match edit {
                    Edit::Insert | Edit::Remove => quote!(map::restore(#borrowed, &key, old)),
                    Edit::Prepend => quote!(list::restore(#borrowed, length)),
                    Edit::Append => quote!(#list.truncate(length)),
                    Edit::Assign if *is_boxed => quote!(#assigned = *old),
                    Edit::Assign => quote!(#assigned = old),
                }
            };
            let place = Lvalue { code: self.saved_place(home), is_reference: false };
            let restore =
                place.change(context, &read(context.system, home).ty, payload.as_ref(), restore);
            variants.push(quote!(#name(#fields)));
            arms.push(quote!(#entry::#name(#names) => #restore));
        }
        // A map is `Unpin` whatever it holds, and its entries in the log must not change that.
        let unpin =
            context.type_params().next().map(|_| quote!(impl std::marker::Unpin for #entry {}));
        let declaration = quote! {
            /// A part of the state before a change. Between events, a node has none.
            #[allow(clippy::all, reason = "the names and types are those of the specification")]
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            enum #entry { #(#variants),* }

            #unpin
        };
        let method = quote! {
            #[cold]
            fn #log(&mut self) {
                while let Some(change) = self.#log.pop() {
                    match change { #(#arms),* }
                }
            }
        };
        (declaration, method)
    }
}
