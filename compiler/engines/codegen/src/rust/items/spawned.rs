//! Generates the implementations of `Spawned`, through which a group finds and steps its machines.

use std::collections::BTreeSet;

use evc_ir::{Action, Expr, ExprKind, MessageId, Pat, Trigger, Ty, VarId, visit};
use proc_macro2::TokenStream;
use quote::quote;

use super::messages::component_variables;
use crate::rust::expressions::scope::Scope;
use crate::rust::machine_context::MachineContext;
use crate::rust::updates::rollback::risk::Risk;
use crate::rust::{emit_doc_lines, types};

impl MachineContext<'_> {
    /// Generates `impl Spawned` for this machine, through which its group steps it.
    pub fn emit_spawned_impl(self) -> TokenStream {
        let bounds = self.context.generics().with_bounds();
        let name = self.emit_type();
        let message = self.context.emit_msg_type();
        let label = self.machine.name.as_str();
        let (_, out) = self.output_parameter();
        let busy = self.reacts_to_any_event();
        let (out_name, _) = self.output_parameter();
        let (msg, out_name) =
            if busy { (quote!(msg), quote!(#out_name)) } else { (quote!(_), quote!(_)) };
        let halted = self.may_halt().then(|| {
            quote!(
                fn halted(&self) -> bool {
                    self.halted
                }
            )
        });
        let handled = if busy { self.emit_dispatch(true) } else { quote!(Ok(())) };
        let begun = self.tests_first_event().then(|| quote!(self.begun |= kept;));
        let groups = self.group_fields();
        let parts = self.emit_state_references();
        let end = self
            .has_end_of_event_work()
            .then(|| quote!(fn end(&mut self, kept: bool) { #begun #(self.#groups.end(kept);)* }));
        let save = self.emit_spawned_save();
        let key = self.emit_key_method();
        let concerned = self.emit_concerned_method();
        let ty = self.emit_key_type().map(|ty| quote!(<#ty>));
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

    /// Generates an enum that implements `Spawned` for each group with machines of several kinds.
    pub fn emit_group_enums(self) -> TokenStream {
        let groups = self.groups().map(|(id, _)| (id, self.spawned_kinds(id)));
        let several = groups.filter(|(_, kinds)| kinds.len() > 1);
        let enums = several.map(|(id, kinds)| {
            let group = &self.machine[id];
            let first = kinds.first();
            let bounds = self.context.generics().with_bounds();
            let ty = self.emit_group_element_type(id);
            let name = self.names.groups.get(id.index()).map(|(_, name)| name);
            let generics = self.context.generics();
            let message = self.context.emit_msg_type();
            let kinds = kinds.iter().map(|id| &self.context.machine(*id).names.ty);
            let kinds: Vec<_> = kinds.collect();
            let out = first.map(|id| self.context.machine(*id).output_parameter().1);
            let doc =
                emit_doc_lines([format!("A machine of the group `{}`.", group.name).as_str()]);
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

                    fn save(&self, out: &mut Vec<u8>) {
                        match self { #(Self::#kinds(machine) => machine.save(out)),* }
                    }

                    fn shown(&self) -> Value {
                        match self { #(Self::#kinds(machine) => machine.shown()),* }
                    }
                }
            }
        });
        quote!(#(#enums)*)
    }

    /// Returns the arguments of the machine that form the key by which its group looks it up.
    fn key_args(self) -> Vec<VarId> {
        let keyed = self.machine.actions.iter().find(|action| self.has_lookup_key(action));
        keyed.map(arguments_in_key).unwrap_or_default()
    }

    /// Returns whether the key of `action` can be used to look up the machines that a message
    /// concerns.
    fn has_lookup_key(self, action: &Action) -> bool {
        !self.context.facts.has_foreign && !action.key.is_empty() && is_key_from_message(action)
    }

    /// Generates the tuple type of the machine's lookup key, if it has one.
    pub fn emit_key_type(self) -> Option<TokenStream> {
        let types =
            self.key_args().into_iter().map(|arg| self.context.emit_type(&self.machine[arg].ty));
        let types: Vec<_> = types.collect();
        (!types.is_empty()).then(|| quote!((#(#types,)*)))
    }

    /// Generates the method `Spawned::key`, if the machine has a lookup key.
    fn emit_key_method(self) -> Option<TokenStream> {
        let ty = self.emit_key_type()?;
        let values = self.key_args().into_iter().map(|arg| {
            let clone = (!types::is_copy(&self.machine[arg].ty)).then(|| quote!(.clone()));
            let name = self.names.vars.get(arg.index());
            quote!(self.#name #clone)
        });
        Some(quote!(fn key(&self) -> Option<#ty> { Some((#(#values,)*)) }))
    }

    /// Generates the method `Spawned::concerned`, which returns the machines that a message
    /// concerns, and what may fail after they have handled it.
    fn emit_concerned_method(self) -> TokenStream {
        self.record_snapshots();
        let wanted = self.key_args();
        let keyed = self.machine.actions.iter().filter(|action| self.has_lookup_key(action));
        let keyed = keyed.filter(|action| arguments_in_key(action) == wanted);
        let mut found = BTreeSet::new();
        let keyed = keyed.filter_map(|action| {
            let Trigger::Receive(id) = action.trigger else { return None };
            found.insert(id);
            Some(self.emit_key_arm(action, id))
        });
        let keyed: Vec<_> = keyed.collect();
        let asked = |trigger| match trigger {
            Trigger::Receive(id) if found.contains(&id) => None,
            _ if self.effective_action(trigger).is_none_or(Action::acts_only_at_first_event) => {
                Some(None)
            }
            _ => Some(Some(self.rollback_risk(trigger))),
        };
        let answers = [Some(Risk::Any), Some(Risk::Group), Some(Risk::None), None];
        let arms = answers.into_iter().filter_map(|answer| {
            let pattern = self.emit_messages_pattern(&|trigger| asked(trigger) == Some(answer))?;
            let answer = answer.map_or_else(
                || quote!(Concerned::None),
                |risk| {
                    let risk = risk.emit_variant();
                    quote!(Concerned::Any(#risk))
                },
            );
            Some((pattern, answer))
        });
        let mut arms: Vec<_> = arms.collect();
        let rest = arms.pop().map(|(_, answer)| answer);
        let (msg, opened) = self.emit_msg_param_and_scrutinee(keyed.is_empty() && arms.is_empty());
        let body = match (keyed.is_empty() && arms.is_empty(), &rest) {
            (true, Some(rest)) => rest.clone(),
            _ => {
                let arms = arms.iter().map(|(pattern, answer)| quote!(#pattern => #answer,));
                let rest = rest.map(|rest| quote!(_ => #rest,));
                quote!(match #opened { #(#keyed)* #(#arms)* #rest })
            }
        };
        let ty = self.emit_key_type().map(|ty| quote!(<#ty>));
        quote!(fn concerned(#msg: &Self::Msg) -> Concerned #ty { #body })
    }

    /// Records the actions before which the group takes a snapshot of this machine, because a later
    /// run-time error can roll them back.
    fn record_snapshots(self) {
        for action in self
            .event_actions()
            .filter(|action| !action.body.is_empty() && !action.acts_only_at_first_event())
        {
            let mut messages = self.messages_handled_by(action.trigger).into_iter();
            if messages.any(|message| self.rollback_risk(message) != Risk::None) {
                self.context.used.copies.record_snapshot(self.id, action.trigger);
            }
        }
    }

    /// Generates the match arm that extracts the lookup key from the message `id`, such as
    /// `Msg::Vote(n, _) => Concerned::Key((*n,), risk)`.
    fn emit_key_arm(self, action: &Action, id: MessageId) -> TokenStream {
        let variant = self.context.names.variants.get(id.index());
        let message = &self.context.system[id];
        let mut taken = self.context.names.new_local_scope(&[]);
        let scope = Scope::of_action(self, action, &mut taken);
        let risk = self.rollback_risk(action.trigger).emit_variant();
        let is_boxed = message.ty.field_names().is_some()
            && self.context.contains_directly(&message.ty, &Ty::Msg);
        let plain = |(_, value): &(VarId, Expr)| match value.kind {
            ExprKind::Local(id) if types::is_copy(&value.ty) => Some(id),
            _ => None,
        };
        if let (Pat::Tuple(pats), Some(keys)) =
            (&action.pattern, action.key.iter().map(plain).collect::<Option<Vec<_>>>())
            && !is_boxed
        {
            // The keys are parts of the message and read in place.
            for id in &keys {
                scope.record_read(*id, true);
            }
            let keys = keys.iter().map(|id| scope.local_name(*id));
            let pats = match message.ty {
                Ty::Record(..) => vec![scope.emit_pattern_for_type(&action.pattern, &message.ty)],
                _ => pats.iter().map(|pat| scope.emit_pattern(pat)).collect(),
            };
            return quote!(Msg::#variant(#(#pats),*) => Concerned::Key((#(*#keys,)*), #risk),);
        }
        let keys: Vec<_> =
            action.key.iter().map(|(_, value)| scope.emit_typed_value(value)).collect();
        let (pats, copies) = emit_borrowed_body_patterns(&scope, &action.pattern, &message.ty);
        quote!(Msg::#variant(#(#pats),*) => { #copies Concerned::Key((#(#keys,)*), #risk) })
    }

    /// Generates an or-pattern for the variants of `Msg` whose triggers satisfy `holds`, or `None`
    /// if there are none.
    fn emit_messages_pattern(self, holds: &dyn Fn(Trigger) -> bool) -> Option<TokenStream> {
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

    /// Generates the name of the message parameter, which is `_` if `ignored`, and the expression
    /// for the message without its signature.
    fn emit_msg_param_and_scrutinee(self, ignored: bool) -> (TokenStream, TokenStream) {
        match (ignored, self.context.facts.authenticates) {
            (true, _) => (quote!(_), TokenStream::new()),
            (false, true) => (quote!(msg), quote!(msg.opened().0)),
            (false, false) => (quote!(msg), quote!(msg)),
        }
    }
}

/// Generates the patterns for the components of a borrowed message, and the statements that copy
/// the components that are read.
fn emit_borrowed_body_patterns(
    scope: &Scope<'_>,
    pattern: &Pat,
    ty: &Ty,
) -> (Vec<TokenStream>, TokenStream) {
    let parts = types::components(ty);
    match pattern {
        Pat::Tuple(_) if let Ty::Record(..) = ty => {
            let fields = scope.emit_pattern_for_type(pattern, ty);
            let copies = scope.emit_binding_copies(pattern, ty);
            // The record may be in a box.
            let record = scope.emit_type(ty);
            (vec![quote!(boxed)], quote!(let #fields: &#record = boxed; #copies))
        }
        Pat::Tuple(pats) => {
            let copies = pats.iter().zip(parts).map(|(pat, ty)| scope.emit_binding_copies(pat, ty));
            (pats.iter().map(|pat| scope.emit_pattern(pat)).collect(), quote!(#(#copies)*))
        }
        Pat::Local(id) if parts.len() > 1 => {
            let names = component_variables(parts.len());
            let name = scope.local_name(*id);
            let copies = quote!(let #name = (#(#names.clone()),*););
            (names.iter().map(|name| quote!(#name)).collect(), copies)
        }
        pat => (vec![scope.emit_pattern(pat)], scope.emit_binding_copies(pat, ty)),
    }
}

/// Returns the machine's arguments that occur in the key of `action`.
fn arguments_in_key(action: &Action) -> Vec<VarId> {
    action.key.iter().map(|(arg, _)| *arg).collect()
}

/// Returns whether the key of `action` depends only on the message, and names no argument twice.
fn is_key_from_message(action: &Action) -> bool {
    let mut seen = BTreeSet::new();
    let open = |kind: &ExprKind| {
        matches!(kind, ExprKind::Param(_) | ExprKind::SelfLoc | ExprKind::Invoke(..))
    };
    action.key.iter().all(|(arg, value)| seen.insert(*arg) && !visit::any_subexpr(value, &open))
}
