//! Saves the parts of the state that an action changes, so that they can be restored after a
//! run-time error.
//!
//! An action changes the state in place, and may fail afterwards. Most values are cheap to copy,
//! but a copy of a map or list can cost more than the event itself. If only one entry of a map
//! changes, that entry is saved instead. If a list only grows at one end, its old length is saved.

pub mod risk;

use evc_ir::{
    Action, Binary, Expr, ExprKind, LocalId, Pat, Primitive, StmtKind, Trigger, Ty, VarId, visit,
};
use proc_macro2::{Literal, TokenStream};
use quote::{ToTokens, quote};

use super::changes::HALTED;
use super::copies::has_collection;
use super::parts::Parts;
use crate::rust::machine_context::MachineContext;
use crate::rust::types;

/// How an action changes a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    /// The value does not change.
    None,
    /// Only one map entry changes. Its key is this local, which must be a part of the message.
    Entry(LocalId),
    /// Elements are added at the front of a list.
    Front,
    /// Elements are added at the back of a list.
    Back,
    /// The value changes in any other way.
    Any,
}

impl Change {
    /// Returns a change that covers both `self` and `other`, as for the two branches of a
    /// conditional.
    fn merge(self, other: Self) -> Self {
        match (self, other) {
            (Self::None, change) | (change, Self::None) => change,
            (one, other) if one == other => one,
            _ => Self::Any,
        }
    }

    /// Classifies how `value` differs from the old value, which `is_old` recognises.
    fn classify(value: &Expr, is_old: &dyn Fn(&Expr) -> bool) -> Self {
        match &value.kind {
            _ if is_old(value) => Self::None,
            ExprKind::If(_, yes, no) => {
                Self::classify(yes, is_old).merge(Self::classify(no, is_old))
            }
            ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, args) => {
                match (args.first().map(|key| &key.kind), args.last()) {
                    (Some(ExprKind::Local(key)), Some(map)) if is_old(map) => Self::Entry(*key),
                    _ => Self::Any,
                }
            }
            ExprKind::Binary(Binary::Cons, _, list) if is_old(list) => Self::Front,
            ExprKind::Binary(Binary::Append, list, _)
                if is_old(list) && matches!(list.ty, Ty::List(_)) =>
            {
                Self::Back
            }
            _ => Self::Any,
        }
    }
}

/// The code that saves a place before an action, and restores it afterwards.
struct Kept {
    place: TokenStream,
    before: TokenStream,
    /// The function that restores the place, if an assignment is not enough. The optional argument
    /// comes between the place and the saved value.
    restore: Option<(TokenStream, Option<TokenStream>)>,
    /// Whether the whole value is copied, and may contain a list or bag.
    copies_collection: bool,
}

impl MachineContext<'_> {
    /// Generates the expression that saves `vars` before `action`, and the statements that restore
    /// them. Returns `None` if no map entry or list length can be saved in place of a full copy.
    pub fn emit_partial_rollback(
        self,
        action: &Action,
        vars: &[VarId],
    ) -> Option<(TokenStream, TokenStream)> {
        let known = Parts::new(action);
        let mut all = Vec::new();
        for var in vars {
            let kept = self.saves_for_variable(action, &known, *var)?;
            if kept.iter().any(|kept| kept.copies_collection) {
                self.context.used.copies.record_rollback(self.id, action.trigger, *var);
            }
            all.extend(kept);
        }
        if all.iter().all(|kept| kept.restore.is_none()) {
            return None;
        }
        let before = all.iter().map(|kept| &kept.before);
        let before = if all.len() == 1 { quote!(#(#before)*) } else { quote!((#(#before),*)) };
        let single = all.len() == 1;
        let restored = all.iter().enumerate().map(|(index, kept)| {
            let index = Literal::usize_unsuffixed(index);
            let place = &kept.place;
            let before = if single { quote!(before) } else { quote!(before.#index) };
            match &kept.restore {
                Some((function, key)) => {
                    let key = key.iter();
                    quote!(#function(&mut #place, #(#key,)* #before);)
                }
                None => quote!(#place = #before;),
            }
        });
        Some((before, quote!(#(#restored)*)))
    }

    /// Returns how to save and restore `var`, or each of its fields that `action` changes.
    fn saves_for_variable(self, action: &Action, known: &Parts, var: VarId) -> Option<Vec<Kept>> {
        if var == HALTED {
            let place = quote!(self.halted);
            return Some(vec![Kept {
                before: place.clone(),
                place,
                restore: None,
                copies_collection: false,
            }]);
        }
        let name = self.names.vars.get(var.index())?;
        let mut values = Vec::new();
        visit::each_stmt(&action.body, &mut |stmt| match &stmt.kind {
            StmtKind::Set(id, value) if *id == var => values.push(value),
            _ => {}
        });
        let ty = &self.machine[var].ty;
        if !self.has_struct(var) {
            let is_old = |part: &Expr| part.kind == ExprKind::When(var);
            let change = values.iter().map(|value| Change::classify(value, &is_old));
            let change = change.fold(Change::None, Change::merge);
            let kept = self.save_for_place(action, quote!(self.#name), ty, change);
            return Some(kept.into_iter().collect());
        }
        let mut all = Vec::new();
        for (index, (field, ty)) in
            self.struct_fields(var).iter().zip(types::bindable_parts(ty)).enumerate()
        {
            let is_old = |part: &Expr| known.is_old_component(var, index, part);
            let change = values.iter().map(|value| match &value.kind {
                ExprKind::Tuple(parts) => {
                    parts.get(index).map_or(Change::Any, |part| Change::classify(part, &is_old))
                }
                _ => Change::Any,
            });
            let change = change.fold(Change::None, Change::merge);
            all.extend(self.save_for_place(action, quote!(self.#name.#field), ty, change));
        }
        Some(all)
    }

    /// Returns the cheapest way to save and restore `place` for the given `change`, or `None` if it
    /// does not change.
    fn save_for_place(
        self,
        action: &Action,
        place: TokenStream,
        ty: &Ty,
        change: Change,
    ) -> Option<Kept> {
        let (before, restore) = match change {
            Change::None => return None,
            _ if types::is_copy(ty) => (place.clone(), None),
            Change::Entry(key) if let Some(key) = self.try_emit_key_from_message(action, key) => {
                (quote!(#place.get(#key).cloned()), Some((quote!(map::restore), Some(key))))
            }
            Change::Front => (quote!(#place.len()), Some((quote!(list::restore), None))),
            Change::Back => (quote!(#place.len()), Some((quote!(Vec::truncate), None))),
            Change::Entry(_) | Change::Any => (quote!(#place.clone()), None),
        };
        let copies_collection = !matches!(change, Change::Front | Change::Back)
            && has_collection(self.context.system, ty);
        Some(Kept { place, before, restore, copies_collection })
    }

    /// Generates a reference to the part of the borrowed message that `action` binds to `local`.
    /// Returns `None` if there is no such part, or if it cannot serve as the key for restoring a
    /// map entry.
    fn try_emit_key_from_message(self, action: &Action, local: LocalId) -> Option<TokenStream> {
        let Pat::Tuple(pats) = &action.pattern else { return None };
        let part = pats.iter().position(|pat| *pat == Pat::Local(local))?;
        // A unit has no name. An equal key with bags in another order would replace the old key.
        let key = &action[local].ty;
        let system = self.context.system;
        let has_bag = system.any_nested_type(key, &mut |ty| matches!(ty, Ty::Bag(_)));
        if *key == Ty::Unit || has_bag || system.has_type_parameter(key) {
            return None;
        }
        let Trigger::Receive(message) = action.trigger else { return None };
        Some(self.emit_message_part(action, &self.context.system[message].ty, part))
    }

    /// Generates a reference to component `part` of a borrowed message whose body has the type
    /// `ty`.
    fn emit_message_part(self, action: &Action, ty: &Ty, part: usize) -> TokenStream {
        let names = self.body_variable_names(action, ty);
        let Ty::Record(..) = ty else { return names.get(part).to_token_stream() };
        let field = self.context.names.record_names(ty).field(part);
        quote!(&#(#names)*.#field)
    }
}
