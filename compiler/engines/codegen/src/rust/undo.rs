//! The undo log of a node, with which a fault takes back the changes of its records.
//!
//! The log has one field for each kind of [`Change`], and keeps only the first old value of a place
//! in an event. So its size depends on the state, not on the number of writes.
//!
//! Once the log has a whole value, it ignores the changes of that value's parts. A saved part is
//! thus older than the saved whole, and a fault restores the whole first. So each saved
//! payload or entry exists again when its turn comes.
//!
//! A place in the entries of maps has an old value for each tuple of keys.

use evc_ir::place::{Place, Root, Selector};
use evc_ir::{Action, Edit, InPlace, Save, StmtKind, Ty, visit};
use proc_macro2::{Ident, TokenStream};
use quote::{ToTokens, format_ident, quote};

use super::lvalue::Lvalue;
use super::machine_context::MachineContext;
use super::saves::{self, Change, Cursor, Old, Slot};
use super::sublists::cutting_function;
use super::{Context, types};

/// The code for a field of the undo log.
struct Field {
    ty: TokenStream,
    /// Its value between events.
    empty: TokenStream,
    /// The statement of the log that gives it that value.
    clear: TokenStream,
    /// The statement of the node that restores the place from the field.
    restore: TokenStream,
}

impl Context<'_> {
    /// The type of the undo log.
    pub(super) fn undo_type(&self) -> TokenStream {
        let name = &self.names.undo;
        let generics = self.generics();
        quote!(#name #generics)
    }
}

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

    /// A place of the node, whose [`keys`] are locals.
    fn saved_place(self, home: &Place) -> Lvalue {
        let Root::After(id) = home.root else { panic!("a home is a part of the state") };
        let var = self.names.vars.get(id.index());
        let mut place = Lvalue { code: quote!(self.#var), is_reference: false };
        let mut keys = keys(home).into_iter().map(|key| quote!(&#key));
        let mut steps =
            saves::types(self.context.system, home).into_iter().zip(&home.path).peekable();
        if let Some((_, Selector::Field(at))) = steps.next_if(|_| self.has_own_struct(id)) {
            let field = self.member(id, *at);
            place.code = quote!(self.#var.#field);
        }
        for (ty, selector) in steps {
            let key = if *selector == Selector::Entry { keys.next() } else { None };
            place = place.part(self.context, ty, *selector, key);
        }
        place
    }

    /// The type of the log, and the methods that undo an event.
    pub fn undo_log(self) -> TokenStream {
        let saves = &self.context.saves;
        if saves.on_entry.is_empty() && saves.logged.is_empty() {
            return TokenStream::new();
        }
        let places = saves.on_entry.iter().map(|home| self.saved_place(home).code);
        let places = (!saves.on_entry.is_empty()).then(|| tuple(places));
        let save = places.as_ref().map(|places| quote!(let before = #places;));
        let restore = places.map(|places| quote!(#places = before;));
        let log = self.undo_field();
        let (declaration, method) = log.map(|log| self.log_items(log)).unzip();
        let undo = log.map(|log| quote!(self.#log();));
        let clear = log.map(|log| quote!(self.#log.clear();));
        let atomically = &self.names.atomically;
        let bounds = self.context.generics().bounded();
        let node = self.ty();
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

    /// The type of the log with its methods, and the node's method that restores the places.
    fn log_items(self, log: &Ident) -> (TokenStream, TokenStream) {
        let context = self.context;
        let name = &context.names.undo;
        let mut fields = Vec::new();
        let mut empties = Vec::new();
        let mut clears = Vec::new();
        let mut restores = Vec::new();
        let mut saves = Vec::new();
        for (change, Slot { field, methods }) in &context.saves.logged {
            let Field { ty, empty, clear, restore } = self.log_field(change, log, field);
            fields.push(quote!(#field: #ty));
            empties.push(quote!(#field: #empty));
            clears.push(clear);
            restores.push(restore);
            saves.extend(methods.iter().map(|(edit, name)| self.saver(change, field, *edit, name)));
        }
        for (map, Cursor { field, method }) in &context.saves.cursors {
            let key = context.ty(self.type_of_keys(map));
            fields.push(quote!(#field: Option<#key>));
            empties.push(quote!(#field: None));
            clears.push(quote!(self.#field = None;));
            saves.push(quote! {
                /// Selects the entry in which the next writes lie.
                fn #method(&mut self, key: #key) -> &mut Self { self.#field = Some(key); self }
            });
        }
        let ty = context.undo_type();
        let bounds = context.generics().bounded();
        if let Some(marker) = context.generics().marker() {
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

    fn log_field(self, change: &Change, log: &Ident, field: &Ident) -> Field {
        let saved = change.saved();
        let keys = keys(&saved);
        let mut place = self.saved_place(&change.home);
        if change.old == Old::Range {
            place = place.vector(self.type_of(&change.home));
        }
        let [assigned, borrowed, list] = [place.assigned(), place.borrowed(), place.code];
        let value = self.context.ty(self.type_of(&saved));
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
                let element = self.type_of(&saved).element().expect("only a list is shortened");
                let element = self.context.ty(element);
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
        let entries = &self.context.names.old_entries;
        let key_type = tuple(saved.maps().map(|map| self.context.ty(self.type_of_keys(&map))));
        let key_type =
            if self.has_open_keys(&saved) { quote!(map::Key<#key_type>) } else { key_type };
        let keys = self.logged_key(&saved, tuple(keys));
        Field {
            ty: quote!(#entries<#key_type, #old>),
            empty: quote!(#entries::new()),
            clear: quote!(self.#field.clear();),
            restore: quote!(for (#keys, old) in self.#log.#field.take() { #write }),
        }
    }

    /// The method of the log that does an edit. It takes the place last, so that the operands can
    /// still read it.
    fn saver(self, change: &Change, field: &Ident, edit: Edit, name: &Ident) -> TokenStream {
        let saved = change.saved();
        let ty = self.type_of(&change.home);
        let [first, second] = [0, 1].map(|at| ty.parts().get(at).map(|it| self.context.ty(it)));
        // The caller passes the vector of a bag.
        let is_vector = matches!(change.old, Old::Range | Old::Ends);
        let ty = if is_vector { quote!(Vec<#first>) } else { self.context.ty(ty) };
        let key = keys(&saved).pop();
        let is_open = self.has_open_keys(&saved);
        let (operands, write) = match edit {
            // A fault has to bring back the key that the map had.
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
                let clone = self.clone_of_keys(&change.home);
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
                let cut = edit.as_cut().map(cutting_function);
                (quote!(count: i64), quote!(list::#cut(count, place);))
            }
        };
        let all = self.logged_key(&saved, tuple(keys(&saved)));
        let save = match (edit, key) {
            (Edit::Remove, _) => quote!(self.#field.save_removed(#all, old)),
            (_, Some(_)) => quote!(self.#field.get_or_insert(#all, old)),
            (_, None) => quote!(self.#field.get_or_insert(old)),
        };
        let (before, save) = match change.old {
            Old::Value | Old::Entries => (write, self.unless_covered(change, quote!(#save;), None)),
            Old::Range => {
                let shift = (edit == Edit::Prepend).then(|| quote!(.0 += 1));
                let save = self.unless_covered(change, quote!(#save #shift;), None);
                (quote!(let old = (0, place.len()); #write), save)
            }
            // The record of the ends makes the change itself, because it takes the removed
            // elements.
            Old::Ends => {
                let recorded = match edit.as_cut().map(cutting_function) {
                    Some(cut) => quote!(#save.#cut(count, place);),
                    None if edit == Edit::Prepend => quote!(#save.prepend(new, place);),
                    None => quote!(#save; #write),
                };
                let recorded = quote!(let old = list::OldEnds::of(place); #recorded);
                (TokenStream::new(), self.unless_covered(change, recorded, Some(write)))
            }
        };
        let cursors = change.home.maps().zip(keys(&saved)).map(|(map, key)| {
            let cursor = self.context.saves.cursors.get(&map).map(|cursor| &cursor.field);
            let clone = self.clone_of_keys(&map);
            quote!(let #key = self.#cursor #clone.expect("an entry is selected");)
        });
        quote! {
            #[inline]
            fn #name(&mut self, #operands, place: &mut #ty) { #before #(#cursors)* #save }
        }
    }

    /// Code that saves a change only if the log does not have a whole around it, and else runs
    /// `otherwise`.
    fn unless_covered(
        self,
        change: &Change,
        save: TokenStream,
        otherwise: Option<TokenStream>,
    ) -> TokenStream {
        let wholes = self.context.saves.logged.iter().filter(|(whole, _)| whole.covers(change));
        let lacks = wholes.map(|(whole, Slot { field, .. })| match &keys(&whole.saved())[..] {
            [] => quote!(self.#field.is_none()),
            [key] if !self.has_open_keys(&whole.saved()) => quote!(!self.#field.contains(&#key)),
            keys => {
                let clones = Vec::from_iter(whole.saved().maps().map(|it| self.clone_of_keys(&it)));
                let keys = keys.iter().zip(clones).map(|(key, clone)| quote!(#key #clone));
                let key = self.logged_key(&whole.saved(), tuple(keys));
                quote!(!self.#field.contains(&#key))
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

    /// Whether a key on the way to a place has a type parameter. The Rust type of such a key may
    /// distinguish values that a map takes for equal.
    fn has_open_keys(self, place: &Place) -> bool {
        let is_open = |map: Place| self.context.system.has_type_parameter(self.type_of_keys(&map));
        self.context.has_revision_3 && place.maps().any(is_open)
    }

    /// The key under which the log has the old value of a place, given the tuple of its keys.
    fn logged_key(self, place: &Place, keys: TokenStream) -> TokenStream {
        if self.has_open_keys(place) { quote!(map::Key(#keys)) } else { keys }
    }

    fn type_of(self, home: &Place) -> &'a Ty {
        saves::types(self.context.system, home).pop().expect("a variable has a type")
    }

    fn type_of_keys(self, map: &Place) -> &'a Ty {
        let Ty::Map(key, _) = self.type_of(map) else { panic!("only a map has entries") };
        key
    }

    /// The call that copies a key of a map, unless the key is `Copy`.
    fn clone_of_keys(self, map: &Place) -> Option<TokenStream> {
        (!types::is_copy(self.type_of_keys(map))).then(|| quote!(.clone()))
    }
}

/// The locals for the keys of a place, from the outermost map.
fn keys(place: &Place) -> Vec<Ident> {
    let name = |depth| format_ident!("{}key", "inner_".repeat(depth));
    (0..place.maps().count()).map(name).collect()
}

/// The only one of some parts, or else their tuple.
fn tuple(parts: impl IntoIterator<Item = impl ToTokens>) -> TokenStream {
    match &Vec::from_iter(parts)[..] {
        [only] => quote!(#only),
        all => quote!((#(#all),*)),
    }
}
