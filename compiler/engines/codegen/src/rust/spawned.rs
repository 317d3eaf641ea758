//! Spawned machines: what their groups need to know about them.

use std::collections::BTreeSet;

use evc_ir::{Action, Expr, ExprKind, MessageId, Pat, Trigger, Ty, VarId, visit};
use proc_macro2::TokenStream;
use quote::quote;

use super::machine_context::MachineContext;
use super::messages::letters;
use super::rollback::risk::Risk;
use super::scope::Scope;
use super::{docs, types};

impl MachineContext<'_> {
    /// The trait implementation that spawning machines need.
    pub fn spawned(self) -> TokenStream {
        let bounds = self.context.generics().bounded();
        let name = self.ty();
        let message = self.context.msg();
        let label = self.machine.name.as_str();
        let (_, out) = self.out();
        let busy = self.is_busy();
        let (out_name, _) = self.out();
        let (msg, out_name) = match busy {
            true => (quote!(msg), quote!(#out_name)),
            false => (quote!(_), quote!(_)),
        };
        let halted = self.stops().then(|| {
            quote!(
                fn halted(&self) -> bool {
                    self.halted
                }
            )
        });
        let handled = match busy {
            true => self.dispatch(true),
            false => quote!(Ok(())),
        };
        let begun = self.reads_first().then(|| quote!(self.begun |= kept;));
        let groups = self.group_fields();
        let parts = self.parts();
        let end = self
            .is_kept()
            .then(|| quote!(fn end(&mut self, kept: bool) { #begun #(self.#groups.end(kept);)* }));
        let save = self.spawned_save();
        let key = self.key();
        let concerned = self.concerned();
        let ty = self.key_type().map(|ty| quote!(<#ty>));
        quote! {
            impl #bounds Spawned #ty for #name {
                type Msg = #message;
                type Out = #out;

                #key
                #concerned

                fn handle(
                    &mut self,
                    #msg: &Self::Msg,
                    #out_name: &mut Self::Out,
                ) -> Result<(), Fault> {
                    #handled
                }

                #halted
                #end
                #save

                fn shown(&self) -> Value {
                    shown::machine(#label, [#(#parts),*])
                }
            }
        }
    }

    /// An enum for each group with machines of several kinds.
    pub fn group_types(self) -> TokenStream {
        let groups = self.groups().map(|(id, _)| (id, self.kinds(id)));
        let several = groups.filter(|(_, kinds)| kinds.len() > 1);
        let enums = several.map(|(id, kinds)| {
            let group = &self.machine[id];
            let first = kinds.first();
            let bounds = self.context.generics().bounded();
            let ty = self.group_type(id);
            let name = self.names.groups.get(id.index()).map(|(_, name)| name);
            let generics = self.context.generics();
            let message = self.context.msg();
            let kinds = kinds.iter().map(|id| &self.context.machine(*id).names.ty);
            let kinds: Vec<_> = kinds.collect();
            let out = first.map(|id| self.context.machine(*id).out().1);
            let doc = docs([format!("A machine of the group `{}`.", group.name).as_str()]);
            let save = self.context.storage.is_some().then(|| {
                quote! {
                    fn save(&self, out: &mut Vec<u8>) {
                        match self { #(Self::#kinds(machine) => machine.save(out)),* }
                    }
                }
            });
            quote! {
                #doc
                #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
                enum #name #bounds { #(#kinds(#kinds #generics)),* }

                impl #bounds Spawned for #ty {
                    type Msg = #message;
                    type Out = #out;

                    fn concerned(_: &Self::Msg) -> Concerned {
                        Concerned::Any(Risk::Any)
                    }

                    fn handle(
                        &mut self,
                        msg: &Self::Msg,
                        out: &mut #out,
                    ) -> Result<(), Fault> {
                        match self { #(Self::#kinds(machine) => machine.handle(msg, out)),* }
                    }

                    fn halted(&self) -> bool {
                        match self { #(Self::#kinds(machine) => machine.halted()),* }
                    }

                    fn end(&mut self, kept: bool) {
                        match self { #(Self::#kinds(machine) => machine.end(kept)),* }
                    }

                    #save

                    fn shown(&self) -> Value {
                        match self { #(Self::#kinds(machine) => machine.shown()),* }
                    }
                }
            }
        });
        quote!(#(#enums)*)
    }

    /// The arguments by which the machine is looked up.
    fn key_args(self) -> Vec<VarId> {
        let keyed = self.machine.actions.iter().find(|action| self.finds(action));
        keyed.map(arguments).unwrap_or_default()
    }

    /// Whether the key of an action determines which machines a message concerns.
    fn finds(self, action: &Action) -> bool {
        !self.context.facts.has_foreign && !action.key.is_empty() && is_closed(action)
    }

    /// The type of its key, if it has one.
    pub fn key_type(self) -> Option<TokenStream> {
        let types = self.key_args().into_iter().map(|arg| self.context.ty(&self.machine[arg].ty));
        let types: Vec<_> = types.collect();
        (!types.is_empty()).then(|| quote!((#(#types,)*)))
    }

    fn key(self) -> Option<TokenStream> {
        let ty = self.key_type()?;
        let values = self.key_args().into_iter().map(|arg| {
            let clone = (!types::is_copy(&self.machine[arg].ty)).then(|| quote!(.clone()));
            let name = self.names.vars.get(arg.index());
            quote!(self.#name #clone)
        });
        Some(quote!(fn key(&self) -> Option<#ty> { Some((#(#values,)*)) }))
    }

    /// The method that says which machines a message concerns, and what may fault after they have
    /// handled it.
    fn concerned(self) -> TokenStream {
        self.record_snapshots();
        let wanted = self.key_args();
        let keyed = self.machine.actions.iter().filter(|action| self.finds(action));
        let keyed = keyed.filter(|action| arguments(action) == wanted);
        let mut found = BTreeSet::new();
        let keyed = keyed.filter_map(|action| {
            let Trigger::Receive(id) = action.trigger else { return None };
            found.insert(id);
            Some(self.found(action, id))
        });
        let keyed: Vec<_> = keyed.collect();
        let asked = |trigger| match trigger {
            Trigger::Receive(id) if found.contains(&id) => None,
            _ if self.answer(trigger).is_none_or(Action::only_begins) => Some(None),
            _ => Some(Some(self.risk(trigger))),
        };
        let answers = [Some(Risk::Any), Some(Risk::Group), Some(Risk::None), None];
        let arms = answers.into_iter().filter_map(|answer| {
            let pattern = self.pattern(&|trigger| asked(trigger) == Some(answer))?;
            let answer = answer.map_or_else(
                || quote!(Concerned::None),
                |risk| {
                    let risk = risk.name();
                    quote!(Concerned::Any(#risk))
                },
            );
            Some((pattern, answer))
        });
        let mut arms: Vec<_> = arms.collect();
        let rest = arms.pop().map(|(_, answer)| answer);
        let (msg, opened) = self.opened(keyed.is_empty() && arms.is_empty());
        let body = match (keyed.is_empty() && arms.is_empty(), &rest) {
            (true, Some(rest)) => rest.clone(),
            _ => {
                let arms = arms.iter().map(|(pattern, answer)| quote!(#pattern => #answer,));
                let rest = rest.map(|rest| quote!(_ => #rest,));
                quote!(match #opened { #(#keyed)* #(#arms)* #rest })
            }
        };
        let ty = self.key_type().map(|ty| quote!(<#ty>));
        quote!(fn concerned(#msg: &Self::Msg) -> Concerned #ty { #body })
    }

    /// Records the events at which its group copies the machine, because a later fault can undo
    /// them.
    fn record_snapshots(self) {
        for action in
            self.reactions().filter(|action| !action.body.is_empty() && !action.only_begins())
        {
            let mut messages = self.messages_at(action.trigger).into_iter();
            if messages.any(|message| self.risk(message) != Risk::None) {
                self.context.used.copies.record_snapshot(self.id, action.trigger);
            }
        }
    }

    /// The arm for a message that contains the key of the machines that it concerns.
    fn found(self, action: &Action, id: MessageId) -> TokenStream {
        let variant = self.context.names.variants.get(id.index());
        let message = &self.context.system[id];
        let mut taken = self.context.names.locals(&[]);
        let scope = Scope::method(self, action, &mut taken);
        let risk = self.risk(action.trigger).name();
        let is_boxed = message.ty.fields().is_some() && self.context.holds(&message.ty, &Ty::Msg);
        let plain = |(_, value): &(VarId, Expr)| match value.kind {
            ExprKind::Local(id) if types::is_copy(&value.ty) => Some(id),
            _ => None,
        };
        if let (Pat::Tuple(pats), Some(keys)) =
            (&action.pattern, action.key.iter().map(plain).collect::<Option<Vec<_>>>())
            && !is_boxed
        {
            // The keys are parts of the message and read in place.
            keys.iter().for_each(|id| scope.note(*id, true));
            let keys = keys.iter().map(|id| scope.local(*id));
            let pats = match message.ty {
                Ty::Record(..) => vec![scope.pat_of(&action.pattern, &message.ty)],
                _ => pats.iter().map(|pat| scope.pat(pat)).collect(),
            };
            return quote!(Msg::#variant(#(#pats),*) => Concerned::Key((#(*#keys,)*), #risk),);
        }
        let keys: Vec<_> = action.key.iter().map(|(_, value)| scope.told(value)).collect();
        let (pats, copies) = lent(&scope, &action.pattern, &message.ty);
        quote!(Msg::#variant(#(#pats),*) => { #copies Concerned::Key((#(#keys,)*), #risk) })
    }

    /// A pattern for the messages whose triggers satisfy a condition, if there are any.
    fn pattern(self, holds: &dyn Fn(Trigger) -> bool) -> Option<TokenStream> {
        let mut found = Vec::new();
        let mut add = |trigger, pattern| {
            if holds(trigger) {
                found.push(pattern);
            }
        };
        add(Trigger::Other, quote!(Msg::Boot));
        if self.context.facts.has_foreign {
            add(Trigger::Other, quote!(Msg::Foreign(_)));
        }
        for (index, message) in self.context.system.messages.iter().enumerate() {
            let variant = self.context.names.variants.get(index);
            let parts = (!types::components(&message.ty).is_empty()).then(|| quote!((..)));
            add(Trigger::Receive(MessageId(index as u32)), quote!(Msg::#variant #parts));
        }
        (!found.is_empty()).then(|| quote!(#(#found)|*))
    }

    /// The name of the message argument, `_` if it is `ignored`, and the message without its
    /// signature.
    fn opened(self, ignored: bool) -> (TokenStream, TokenStream) {
        match (ignored, self.context.facts.authenticates) {
            (true, _) => (quote!(_), TokenStream::new()),
            (false, true) => (quote!(msg), quote!(msg.opened().0)),
            (false, false) => (quote!(msg), quote!(msg)),
        }
    }
}

/// Patterns for the parts of a borrowed message, and copies of the parts that are read.
fn lent(scope: &Scope<'_>, pattern: &Pat, ty: &Ty) -> (Vec<TokenStream>, TokenStream) {
    let parts = types::components(ty);
    match pattern {
        Pat::Tuple(_) if let Ty::Record(..) = ty => {
            let fields = scope.pat_of(pattern, ty);
            let copies = scope.copies(pattern, ty);
            // The record may be in a box.
            let record = scope.ty(ty);
            (vec![quote!(boxed)], quote!(let #fields: &#record = boxed; #copies))
        }
        Pat::Tuple(pats) => {
            let copies = pats.iter().zip(parts).map(|(pat, ty)| scope.copies(pat, ty));
            (pats.iter().map(|pat| scope.pat(pat)).collect(), quote!(#(#copies)*))
        }
        Pat::Local(id) if parts.len() > 1 => {
            let names = letters(parts.len());
            let name = scope.local(*id);
            let copies = quote!(let #name = (#(#names.clone()),*););
            (names.iter().map(|name| quote!(#name)).collect(), copies)
        }
        pat => (vec![scope.pat(pat)], scope.copies(pat, ty)),
    }
}

/// The arguments that occur in the key of an action.
fn arguments(action: &Action) -> Vec<VarId> {
    action.key.iter().map(|(arg, _)| *arg).collect()
}

/// Whether the key of an action depends only on the message.
fn is_closed(action: &Action) -> bool {
    let mut seen = BTreeSet::new();
    let open = |kind: &ExprKind| {
        matches!(kind, ExprKind::Param(_) | ExprKind::SelfLoc | ExprKind::Invoke(..))
    };
    action.key.iter().all(|(arg, value)| seen.insert(*arg) && !visit::any(value, &open))
}
