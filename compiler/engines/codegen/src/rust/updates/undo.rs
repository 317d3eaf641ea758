//! Generates a node's undo log, which rolls back the changes to its records after a run-time error.
//!
//! The log has one field for each kind of [`Change`], and keeps only the first old value of a place
//! in an event. So its size depends on the state, not on the number of writes.
//!
//! Once the log has saved a whole value, it ignores changes to the parts of that value. A saved
//! part is thus older than the saved whole, and a rollback restores the whole first. So each saved
//! payload or entry exists again by the time it is restored.
//!
//! For a place inside map entries, the log keeps one old value for each tuple of keys.

use evc_ir::place::{Place, Root, Selector};
use evc_ir::{Action, Edit, InPlace, Save, StmtKind, Ty, visit};
use proc_macro2::{Ident, TokenStream};
use quote::{ToTokens, format_ident, quote};

use super::lvalue::Lvalue;
use super::saves::{self, Change, Cursor, Old, Slot};
use super::sublists::cutting_function;
use crate::rust::machine_context::MachineContext;
use crate::rust::{Context, types};

/// The code for a field of the undo log.
struct Field {
    ty: TokenStream,
    /// The value of the field between events.
    empty: TokenStream,
    /// The statement with which the log resets the field to `empty`.
    clear: TokenStream,
    /// The statement with which the node restores the saved place from the field.
    restore: TokenStream,
}

impl Context<'_> {
    /// Generates the type of the undo log, with its type arguments.
    pub(crate) fn emit_undo_type(&self) -> TokenStream {
        let name = &self.names.undo;
        let generics = self.generics();
        quote!(#name #generics)
    }
}

impl<'a> MachineContext<'a> {
    /// Returns the name of the field that holds the undo log, if the machine has one.
    pub fn undo_field(self) -> Option<&'a Ident> {
        (self.is_root() && !self.context.saves.logged.is_empty()).then_some(&self.names.undo)
    }

    /// Generates `self.call`, wrapped in `self.atomically(…)` if `action` has in-place writes that
    /// a run-time error must undo.
    pub fn emit_atomic_call(self, action: &Action, call: &TokenStream) -> TokenStream {
        let mut saves = false;
        visit::each_stmt_with_procedures(self.context.system, &action.body, &mut |stmt, _| {
            if let StmtKind::InPlace(InPlace::Write { save, .. }) = stmt.kind {
                saves |= save != Save::Needless;
            }
        });
        let atomically = &self.names.atomically;
        if saves { quote!(self.#atomically(|this| this.#call)) } else { quote!(self.#call) }
    }

    /// Generates the place `home` in the node's state. Its map keys are the variables that
    /// [`key_variables`] names.
    fn emit_saved_place(self, home: &Place) -> Lvalue {
        let Root::After(id) = home.root else { panic!("a home is a part of the state") };
        let var = self.names.vars.get(id.index());
        let mut place = Lvalue { code: quote!(self.#var), is_reference: false };
        let mut keys = key_variables(home).into_iter().map(|key| quote!(&#key));
        let mut steps = saves::types_along_path(self.context.system, home)
            .into_iter()
            .zip(&home.path)
            .peekable();
        if let Some((_, Selector::Field(at))) = steps.next_if(|_| self.has_own_struct(id)) {
            let field = self.emit_field_selector(id, *at);
            place.code = quote!(self.#var.#field);
        }
        for (ty, selector) in steps {
            let key = if *selector == Selector::Entry { keys.next() } else { None };
            place = place.project(self.context, ty, *selector, key);
        }
        place
    }

    /// Generates the undo log's type, and the node's methods that roll back a failed event.
    /// Generates nothing if no write is saved.
    pub fn emit_undo_log(self) -> TokenStream {
        let saves = &self.context.saves;
        if saves.on_entry.is_empty() && saves.logged.is_empty() {
            return TokenStream::new();
        }
        let places = saves.on_entry.iter().map(|home| self.emit_saved_place(home).code);
        let places = (!saves.on_entry.is_empty()).then(|| emit_tuple_or_single(places));
        let save = places.as_ref().map(|places| quote!(let before = #places;));
        let restore = places.map(|places| quote!(#places = before;));
        let log = self.undo_field();
        let (declaration, method) = log.map(|log| self.emit_log_struct_and_restore(log)).unzip();
        let undo = log.map(|log| quote!(self.#log();));
        let clear = log.map(|log| quote!(self.#log.clear();));
        let atomically = &self.names.atomically;
        let bounds = self.context.generics().with_bounds();
        let node = self.emit_type();
        quote! {
            #declaration

            impl #bounds #node {
                /// Handles an event, and takes its changes back if it faults.
                fn #atomically(
                    &mut self,
                    handle: impl std::ops::FnOnce(&mut Self) -> Result<(), Fault>,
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

    /// Generates the undo log's struct with its methods, and separately the node's method that
    /// restores all saved places.
    fn emit_log_struct_and_restore(self, log: &Ident) -> (TokenStream, TokenStream) {
        let context = self.context;
        let name = &context.names.undo;
        let mut fields = Vec::new();
        let mut empties = Vec::new();
        let mut clears = Vec::new();
        let mut restores = Vec::new();
        let mut saves = Vec::new();
        for (change, Slot { field, methods }) in &context.saves.logged {
            let Field { ty, empty, clear, restore } = self.emit_log_field(change, log, field);
            fields.push(quote!(#field: #ty));
            empties.push(quote!(#field: #empty));
            clears.push(clear);
            restores.push(restore);
            saves.extend(
                methods
                    .iter()
                    .map(|(edit, name)| self.emit_saving_method(change, field, *edit, name)),
            );
        }
        for (map, Cursor { field, method }) in &context.saves.cursors {
            let key = context.emit_type(self.key_type_of_map(map));
            fields.push(quote!(#field: Option<#key>));
            empties.push(quote!(#field: None));
            clears.push(quote!(self.#field = None;));
            saves.push(quote! {
                /// Selects the entry in which the next writes lie.
                fn #method(&mut self, key: #key) -> &mut Self { self.#field = Some(key); self }
            });
        }
        let ty = context.emit_undo_type();
        let bounds = context.generics().with_bounds();
        if let Some(marker) = context.generics().phantom_data_type() {
            fields.push(quote!(types: #marker));
            empties.push(quote!(types: std::marker::PhantomData));
        }
        // A map is `Unpin` whatever it holds, and its entries in the log must not change that.
        let unpin =
            bounds.as_ref().map(|bounds| quote!(impl #bounds std::marker::Unpin for #ty {}));
        let declaration = quote! {
            /// The first old value of each place that an event has changed; empty between events.
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            struct #name #bounds { #(#fields),* }

            #unpin

            impl #bounds #ty {
                fn new() -> Self { Self { #(#empties),* } }

                #(#saves)*

                fn clear(&mut self) { #(#clears)* }
            }
        };
        let method = quote! {
            /// Restores each whole before its parts, whose old values are older.
            #[cold]
            fn #log(&mut self) { #(#restores)* }
        };
        (declaration, method)
    }

    /// Generates the type of the undo log's `field` for `change`, and the code that initialises it,
    /// clears it and restores the place from it.
    fn emit_log_field(self, change: &Change, log: &Ident, field: &Ident) -> Field {
        let saved = change.saved_place();
        let keys = key_variables(&saved);
        let mut place = self.emit_saved_place(&change.home);
        if change.old == Old::Range {
            place = place.into_vec_place(self.type_of_place(&change.home));
        }
        let [assigned, borrowed, list] =
            [place.emit_assignment_target(), place.emit_mut_reference(), place.code];
        let value = self.context.emit_type(self.type_of_place(&saved));
        let (old, write) = match change.old {
            Old::Value => (value, quote!(#assigned = old;)),
            Old::Entries => {
                let key = keys.last();
                (quote!(Option<#value>), quote!(map::restore(#borrowed, &#key, old);))
            }
            Old::Range => {
                (quote!((usize, usize)), quote!(#list.drain(..old.0); #list.truncate(old.1);))
            }
            Old::Ends => {
                let element =
                    self.type_of_place(&saved).element_type().expect("only a list is shortened");
                let element = self.context.emit_type(element);
                (quote!(list::OldEnds<#element>), quote!(old.restore(#borrowed);))
            }
        };
        if keys.is_empty() {
            return Field {
                ty: quote!(Option<#old>),
                empty: quote!(None),
                // The test is cheaper than the call that drops a large value.
                clear: quote!(if self.#field.is_some() { self.#field = None; }),
                restore: quote!(if let Some(old) = self.#log.#field.take() { #write }),
            };
        }
        let key_type = emit_tuple_or_single(
            saved.enclosing_maps().map(|map| self.context.emit_type(self.key_type_of_map(&map))),
        );
        let key_type =
            if self.has_generic_keys(&saved) { quote!(map::Key<#key_type>) } else { key_type };
        let keys = self.emit_log_key(&saved, emit_tuple_or_single(keys));
        Field {
            ty: quote!(map::OldEntries<#key_type, #old>),
            empty: quote!(map::OldEntries::default()),
            clear: quote!(self.#field.clear();),
            restore: quote!(for (#keys, old) in self.#log.#field.take() { #write }),
        }
    }

    /// Generates the undo log's method `name`, which performs `edit` and saves the old value in
    /// `field`. The method takes the place last, so that the operands can still read it.
    fn emit_saving_method(
        self,
        change: &Change,
        field: &Ident,
        edit: Edit,
        name: &Ident,
    ) -> TokenStream {
        let saved = change.saved_place();
        let ty = self.type_of_place(&change.home);
        let [first, second] =
            [0, 1].map(|at| ty.parts().get(at).map(|it| self.context.emit_type(it)));
        // The caller passes the vector of a bag.
        let is_vector = matches!(change.old, Old::Range | Old::Ends);
        let ty = if is_vector { quote!(Vec<#first>) } else { self.context.emit_type(ty) };
        let key = key_variables(&saved).pop();
        let is_open = self.has_generic_keys(&saved);
        let (operands, write) = match edit {
            // A rollback must restore the key that the map held, which may differ from the equal
            // key that is passed.
            Edit::Insert if is_open => (
                quote!(#key: #first, new: #second),
                quote! {
                    let own_key = map::own_key(place, &#key);
                    let old = place.insert(#key, new);
                    let #key = own_key;
                },
            ),
            Edit::Remove if is_open => (
                quote!(#key: #first),
                quote! {
                    let #key = map::own_key(place, &#key);
                    let Some(old) = place.remove(&#key) else { return };
                },
            ),
            Edit::ReplaceKey => (
                quote!(#key: #first),
                quote! {
                    let Some((#key, old)) = map::replace_key(place, &#key) else { return };
                    let old = Some(old);
                },
            ),
            Edit::Assign => (quote!(new: #ty), quote!(let old = std::mem::replace(place, new);)),
            Edit::Insert => {
                let clone = self.emit_key_clone(&change.home);
                (
                    quote!(#key: #first, new: #second),
                    quote!(let old = place.insert(#key #clone, new);),
                )
            }
            Edit::Remove => {
                (quote!(#key: #first), quote!(let Some(old) = place.remove(&#key) else { return };))
            }
            Edit::Prepend => (quote!(new: #first), quote!(place.insert(0, new);)),
            Edit::Append => (
                quote!(new: impl std::iter::IntoIterator<Item = #first>),
                quote!(place.extend(new);),
            ),
            Edit::Take | Edit::Drop => {
                let cut = edit.as_sublist_primitive().map(cutting_function);
                (quote!(count: i64), quote!(list::#cut(count, place);))
            }
        };
        let all = self.emit_log_key(&saved, emit_tuple_or_single(key_variables(&saved)));
        let save = match (edit, key) {
            (Edit::Remove, _) => quote!(self.#field.save_removed(#all, old)),
            (_, Some(_)) => quote!(self.#field.get_or_insert(#all, old)),
            (_, None) => quote!(self.#field.get_or_insert(old)),
        };
        let (before, save) = match change.old {
            Old::Value | Old::Entries => {
                (write, self.emit_save_unless_covered(change, quote!(#save;), None))
            }
            Old::Range => {
                let shift = (edit == Edit::Prepend).then(|| quote!(.0 += 1));
                let save = self.emit_save_unless_covered(change, quote!(#save #shift;), None);
                (quote!(let old = (0, place.len()); #write), save)
            }
            // `OldEnds` performs the edit itself, because it takes ownership of the removed
            // elements.
            Old::Ends => {
                let recorded = match edit.as_sublist_primitive().map(cutting_function) {
                    Some(cut) => quote!(#save.#cut(count, place);),
                    None if edit == Edit::Prepend => quote!(#save.prepend(new, place);),
                    None => quote!(#save; #write),
                };
                let recorded = quote!(let old = list::OldEnds::of(place); #recorded);
                (TokenStream::new(), self.emit_save_unless_covered(change, recorded, Some(write)))
            }
        };
        let cursors = change.home.enclosing_maps().zip(key_variables(&saved)).map(|(map, key)| {
            let cursor = self.context.saves.cursors.get(&map).map(|cursor| &cursor.field);
            let clone = self.emit_key_clone(&map);
            quote!(let #key = self.#cursor #clone.expect("an entry is selected");)
        });
        quote! {
            #[inline]
            fn #name(&mut self, #operands, place: &mut #ty) { #before #(#cursors)* #save }
        }
    }

    /// Generates code that runs `save` unless the log has already saved a value that contains
    /// `change`, and runs `otherwise` if it has.
    fn emit_save_unless_covered(
        self,
        change: &Change,
        save: TokenStream,
        otherwise: Option<TokenStream>,
    ) -> TokenStream {
        let wholes = self.context.saves.logged.iter().filter(|(whole, _)| whole.covers(change));
        let lacks = wholes.map(|(whole, Slot { field, .. })| {
            match &key_variables(&whole.saved_place())[..] {
                [] => quote!(self.#field.is_none()),
                [key] if !self.has_generic_keys(&whole.saved_place()) => {
                    quote!(!self.#field.contains(&#key))
                }
                keys => {
                    let clones = Vec::from_iter(
                        whole.saved_place().enclosing_maps().map(|it| self.emit_key_clone(&it)),
                    );
                    let keys = keys.iter().zip(clones).map(|(key, clone)| quote!(#key #clone));
                    let key = self.emit_log_key(&whole.saved_place(), emit_tuple_or_single(keys));
                    quote!(!self.#field.contains(&#key))
                }
            }
        });
        let lacks: Vec<_> = lacks.collect();
        let otherwise = otherwise.into_iter();
        if lacks.is_empty() {
            save
        } else {
            quote!(if #(#lacks)&&* { #save } #(else { #otherwise })*)
        }
    }

    /// Returns whether the type of any map key on the path to `place` contains a type parameter.
    /// The Rust type of such a key may distinguish values that a map treats as equal.
    fn has_generic_keys(self, place: &Place) -> bool {
        let is_open =
            |map: Place| self.context.system.has_type_parameter(self.key_type_of_map(&map));
        place.enclosing_maps().any(is_open)
    }

    /// Generates the key under which the log stores the old value of `place`: the tuple `keys`,
    /// wrapped in `map::Key` if their types are generic.
    fn emit_log_key(self, place: &Place, keys: TokenStream) -> TokenStream {
        if self.has_generic_keys(place) { quote!(map::Key(#keys)) } else { keys }
    }

    fn type_of_place(self, home: &Place) -> &'a Ty {
        saves::types_along_path(self.context.system, home).pop().expect("a variable has a type")
    }

    fn key_type_of_map(self, map: &Place) -> &'a Ty {
        let Ty::Map(key, _) = self.type_of_place(map) else { panic!("only a map has entries") };
        key
    }

    /// Generates `.clone()` for a key of `map`, or `None` if its keys are `Copy`.
    fn emit_key_clone(self, map: &Place) -> Option<TokenStream> {
        (!types::is_copy(self.key_type_of_map(map))).then(|| quote!(.clone()))
    }
}

/// Returns the variable names for the map keys on the path to `place`, outermost first: `key`,
/// `inner_key` and so on.
fn key_variables(place: &Place) -> Vec<Ident> {
    let name = |depth| format_ident!("{}key", "inner_".repeat(depth));
    (0..place.enclosing_maps().count()).map(name).collect()
}

/// Generates a tuple of `parts`, or the part itself if there is only one.
fn emit_tuple_or_single(parts: impl IntoIterator<Item = impl ToTokens>) -> TokenStream {
    match &Vec::from_iter(parts)[..] {
        [only] => quote!(#only),
        all => quote!((#(#all),*)),
    }
}
