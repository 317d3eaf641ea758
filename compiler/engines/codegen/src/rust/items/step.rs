//! Dispatches messages to the methods of machines, and generates the statements that spawn and step
//! machines.

use evc_ir::simplify::ANONYMOUS;
use evc_ir::{
    Action, Expr, ExprKind, GroupId, InPlace, LocalId, MachineId, Message, MessageId, Pat, Stmt,
    StmtKind, Trigger, Ty, visit,
};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use crate::rust::expressions::scope::Scope;
use crate::rust::machine_context::{MachineContext, any_expr_in_action};
use crate::rust::types;
use crate::rust::updates::changes::Changes;

/// The arguments that the method of an action needs besides the parts of its message.
pub struct Needs {
    /// Whether the method needs the whole message, to pass it to the machines of a group.
    pub message: bool,
    /// Whether the method needs to know if the message is authentic.
    pub authentic: bool,
    /// Whether the method needs the parameter that collects effects or yielded values.
    pub out: bool,
}

impl Needs {
    /// Determines which extra arguments the method for `action` needs, including those for its
    /// guard.
    pub fn of_action(machine: MachineContext<'_>, action: &Action) -> Self {
        let authentic = any_expr_in_action(action, &|kind| *kind == ExprKind::Authentic);
        Self { authentic, ..Self::of_block(machine, &action.body) }
    }

    /// Determines which extra arguments a method with the body `block` needs.
    pub fn of_block(machine: MachineContext<'_>, block: &[Stmt]) -> Self {
        let mut needs = Self { message: false, authentic: false, out: false };
        visit::each_expr(block, &mut |part| needs.authentic |= part.kind == ExprKind::Authentic);
        visit::each_stmt(block, &mut |stmt| match &stmt.kind {
            StmtKind::Step { group, message, into } if machine.group_field(*group).is_some() => {
                needs.message |= message.is_none();
                needs.out |= into.is_none();
            }
            StmtKind::Send { .. }
            | StmtKind::Perform(_)
            | StmtKind::Yield(_)
            | StmtKind::InPlace(InPlace::Run(..)) => needs.out = true,
            _ => {}
        });
        needs
    }
}

impl MachineContext<'_> {
    /// Generates `fx.perform(instruction, site)?;`, which executes a send that is given as a value.
    pub fn emit_perform(self, scope: &Scope<'_>, instruction: &Expr) -> TokenStream {
        let site = self.context.emit_site(instruction.span);
        let instruction = scope.emit_typed_value(instruction);
        let fx = scope.emit_effects();
        if self.context.facts.has_foreign {
            // Only messages that the specification declares can be sent.

            quote!({
                let instruction = #instruction;
                if matches!(instruction.2, Msg::Foreign(_)) {
                    return Err(Fault::new(FaultKind::IllTyped, #site));
                }
                #fx.perform(instruction, #site)?;
            })
        } else {
            quote!(#fx.perform(#instruction, #site)?;)
        }
    }

    /// Generates the statement that constructs `machine` with `args` and adds it to `group`. The
    /// machine runs at the location `at`, or else at this machine's location.
    pub fn emit_spawn(
        self,
        scope: &Scope<'_>,
        group: GroupId,
        machine: MachineId,
        at: Option<&Expr>,
        args: &[Expr],
    ) -> TokenStream {
        let other = self.context.machine(machine);
        let ty = &other.names.ty;
        let field = self.group_field(group);
        let params = scope.emit_params_reference();
        let loc = at.map_or_else(|| scope.emit_own_location(), |at| scope.emit_value(at));
        let args = args.iter().map(|arg| scope.emit_value(arg));
        let optional = other.is_optional();
        let faults = other.construction_may_fault();
        let question = faults.then(|| quote!(?));
        let new = quote!(#ty::new(#params, #loc, #(#args),*) #question);
        let as_member = |new: TokenStream| match self.emit_group_variant(group, machine) {
            Some(variant) => quote!(#variant(#new)),
            None => new,
        };
        if optional {
            let machine = as_member(quote!(machine));
            return quote!(if let Some(machine) = #new { self.#field.spawn(#machine); });
        }
        let new = as_member(new);
        quote!(self.#field.spawn(#new);)
    }

    /// Generates the statement that lets the machines of `group` handle `message`, or else the
    /// current message. Their results go to the local `into`, or else to this machine's output.
    pub fn emit_group_step(
        self,
        scope: &Scope<'_>,
        group: GroupId,
        message: Option<&Expr>,
        into: Option<LocalId>,
    ) -> TokenStream {
        let Some(field) = self.group_field(group) else {
            return self.emit_empty_group_step(scope, into);
        };
        let msg = match message {
            Some(message) => scope.emit_reference(message),
            None => quote!(msg),
        };
        match into {
            None => {
                let (out, _) = self.output_parameter();
                quote!(self.#field.step(#msg, #out)?;)
            }
            Some(id) if scope.is_local_read(id) => {
                let name = scope.local_name(id);
                quote! {
                    let mut #name = Vec::new();
                    self.#field.step(#msg, &mut #name)?;
                    let #name = Bag::from(#name);
                }
            }
            Some(_) => quote!(self.#field.step(#msg, &mut Vec::new())?;),
        }
    }

    /// Generates the step of a group that never has a machine: it only defines `into` as an empty
    /// bag, if that local is read.
    fn emit_empty_group_step(self, scope: &Scope<'_>, into: Option<LocalId>) -> TokenStream {
        match into.filter(|id| scope.is_local_read(*id)) {
            Some(id) => {
                let name = scope.local_name(id);
                let action = self
                    .machine
                    .action_with_trigger(scope.trigger)
                    .expect("a step is in an action");
                let ty = scope.emit_type(&action[id].ty);
                quote!(let #name: #ty = Bag::new();)
            }
            None => TokenStream::new(),
        }
    }

    /// Generates the element type of the group `id`: the struct of its only kind of machine, or an
    /// enum of its kinds.
    pub fn emit_group_element_type(self, id: GroupId) -> TokenStream {
        match &self.spawned_kinds(id)[..] {
            [only] => self.context.machine(*only).emit_type(),
            _ => {
                let name = self.names.groups.get(id.index()).map(|(_, ty)| ty);
                let generics = self.context.generics();
                quote!(#name #generics)
            }
        }
    }

    /// Generates the variant for `machine` in the enum of the group `id`. Returns `None` if the
    /// group has only one kind of machine.
    pub fn emit_group_variant(self, id: GroupId, machine: MachineId) -> Option<TokenStream> {
        let several = self.spawned_kinds(id).len() != 1;
        several.then(|| {
            let group = self.names.groups.get(id.index()).map(|(_, ty)| ty);
            let name = &self.context.machine(machine).names.ty;
            quote!(#group::#name)
        })
    }

    /// Generates the match arms that dispatch a message to the methods of the actions. If `by_ref`,
    /// the message is borrowed.
    fn emit_dispatch_arms(self, by_ref: bool) -> Vec<TokenStream> {
        let system = self.context.system;
        let mut calls: Vec<(Option<Ident>, Vec<TokenStream>, TokenStream)> = Vec::new();
        let mut other = Vec::new();
        let mut idle = Vec::new();
        let mut left = |action: Option<&Action>, pattern| match action {
            Some(action) if !action.body.is_empty() => other.push(pattern),
            _ => idle.push(pattern),
        };
        let of_others = self.machine.action_with_trigger(Trigger::Other);
        left(of_others, quote!(Msg::Boot));
        if self.context.facts.has_foreign {
            left(of_others, quote!(Msg::Foreign(_)));
        }
        if self.context.facts.authenticates {
            left(of_others, quote!(Msg::Signed(_)));
        }
        for (index, message) in system.messages.iter().enumerate() {
            let id = MessageId(index as u32);
            let variant = self.context.names.variants.get(index);
            let count = types::components(&message.ty).len();
            match self.machine.action_with_trigger(Trigger::Receive(id)) {
                Some(action) if !action.body.is_empty() => {
                    let (pattern, args) = self.emit_patterns_and_arguments(action, message, by_ref);
                    let pattern = (count > 0).then(|| quote!((#(#pattern),*)));
                    let pattern = quote!(Msg::#variant #pattern);
                    // Messages with one method share an arm, unless that arm restores the state.
                    let is_plain = Changes::of_action(self, action).torn.is_empty();
                    let method = is_plain.then(|| self.method_name(action.trigger));
                    match calls.iter_mut().find(|(other, ..)| is_plain && *other == method) {
                        Some((_, patterns, _)) => patterns.push(pattern),
                        None => calls.push((
                            method,
                            vec![pattern],
                            self.emit_call_with_rollback(action, &args, by_ref),
                        )),
                    }
                }
                action => {
                    let parts = (count > 0).then(|| quote!((..)));
                    left(action.or(of_others), quote!(Msg::#variant #parts));
                }
            }
        }
        let arms = calls.iter().map(|(_, patterns, call)| quote!(#(#patterns)|* => #call));
        let mut arms: Vec<_> = arms.collect();
        if let (Some(action), false) = (of_others, other.is_empty()) {
            let call = self.emit_call_with_rollback(action, &[], by_ref);
            // The arm for all remaining messages comes last.
            if idle.is_empty() && other.len() > 2 {
                arms.push(quote!(_ => #call))
            } else {
                arms.insert(0, quote!(#(#other)|* => #call))
            }
        }
        if !idle.is_empty() {
            let pattern = if idle.len() > 2 { quote!(_) } else { quote!(#(#idle)|*) };
            arms.push(quote!(#pattern => Ok(())));
        }
        arms
    }

    /// Generates the code that dispatches `msg` to the methods of the actions. If `by_ref`, the
    /// message is borrowed.
    pub fn emit_dispatch(self, by_ref: bool) -> TokenStream {
        let arms = self.emit_dispatch_arms(by_ref);
        let reads = |action: &Action| Needs::of_action(self, action).authentic;
        let reads = self.event_actions().any(reads);
        let authenticates = self.context.facts.authenticates;
        if self.event_actions().all(|action| action.trigger == Trigger::Other) {
            let action = self.effective_action(Trigger::Other);
            let call = action
                .map_or(quote!(Ok(())), |action| self.emit_call_with_rollback(action, &[], by_ref));
            if authenticates && reads {
                return quote!(let (_, authentic) = msg.opened(); #call);
            }
            let is_passed = action.is_some_and(|action| Needs::of_action(self, action).message);
            return if is_passed { call } else { quote!(let _ = msg; #call) };
        }
        if !authenticates {
            return quote!(match msg { #(#arms),* });
        }
        let authentic = if reads { quote!(authentic) } else { quote!(_) };
        quote!(let (inner, #authentic) = msg.opened(); match inner { #(#arms),* })
    }

    /// Generates the call of the method for `action` with `args`, and the code that restores the
    /// state if the call fails. If `by_ref`, the message is borrowed.
    fn emit_call_with_rollback(
        self,
        action: &Action,
        args: &[TokenStream],
        by_ref: bool,
    ) -> TokenStream {
        let method = self.method_name(action.trigger);
        let needs = Needs::of_action(self, action);
        let msg = needs.message.then(|| quote!(msg,));
        let authentic = needs.authentic.then(|| quote!(authentic,));
        let (out, _) = self.output_parameter();
        let call = self.emit_atomic_call(action, &quote!(#method(#msg #authentic #(#args,)* #out)));
        let Changes { torn, apart, .. } = Changes::of_action(self, action);
        if torn.is_empty() {
            return call;
        }
        let vars: Vec<_> = torn.iter().copied().collect();
        if let (true, true, Some((before, restore))) =
            (by_ref, apart.is_empty(), self.emit_partial_rollback(action, &vars))
        {
            return quote!({
                let before = #before;
                let done = #call;
                if done.is_err() { #restore }
                done
            });
        }
        // Copy the changed variables whole, in order to restore them after a run-time error.
        for var in &torn {
            self.context.used.copies.record_rollback(self.id, action.trigger, *var);
        }
        let places = torn.iter().map(|var| match self.names.vars.get(var.index()) {
            Some(name) => (quote!(self.#name), types::is_copy(&self.machine[*var].ty)),
            None => (quote!(self.halted), true),
        });
        let (places, kept): (Vec<_>, Vec<_>) = places
            .map(|(place, copy)| (place.clone(), if copy { place } else { quote!(#place.clone()) }))
            .unzip();
        let kept = emit_tuple_or_single(&kept);
        let places = emit_tuple_or_single(&places);
        // The copy is needed only at locations where both a change and a later error can happen.
        if !apart.is_empty() {
            let within = |group: &Expr| match &group.kind {
                ExprKind::Binary(_, group, _) => self.emit_location_test(group),
                _ => quote!(true),
            };
            let both = apart.iter().map(|(a, b)| {
                let a = within(a);
                let b = within(b);
                quote!(#a && #b)
            });
            return quote!({
                let before = (#(#both)||*).then(|| #kept);
                let done = #call;
                if let (Err(_), Some(before)) = (&done, before) {
                    #places = before;
                }
                done
            });
        }
        quote!({
            let before = #kept;
            let done = #call;
            if done.is_err() {
                #places = before;
            }
            done
        })
    }

    /// Generates the test of whether the machine's location is in the parameter `group`. Generates
    /// `true` if `group` is not a parameter.
    fn emit_location_test(self, group: &Expr) -> TokenStream {
        let ExprKind::Param(id) = group.kind else { return quote!(true) };
        let name = self.context.names.params.get(id.index());
        let spec = self.context.spec_field_name();
        quote!(self.#spec.#name.contains(&self.loc))
    }

    /// Returns the names of the variables that the dispatch arm for `action` binds to the
    /// components of the message `body`.
    pub fn body_variable_names(self, action: &Action, body: &Ty) -> Vec<Ident> {
        // Actions with one method may share an arm, whose patterns have to bind the same names.
        let method = self.method_name(action.trigger);
        let mut alike =
            self.event_actions().filter(|other| self.method_name(other.trigger) == method);
        let first = alike.next().expect("the action is one of the machine");
        let name = |pat: Option<&Pat>| match pat {
            Some(Pat::Local(id)) if first[*id].name != ANONYMOUS => {
                Some(first[*id].name.to_string())
            }
            _ => None,
        };
        let whole = name(Some(&first.pattern)).unwrap_or_else(|| "body".to_owned());
        let mut taken = self.context.names.new_local_scope(&["before", "done", "inner"]);
        let Ty::Tuple(components) = body else {
            return Vec::from_iter((*body != Ty::Unit).then(|| taken.claim_snake_case(&whole)));
        };
        let pats = if let Pat::Tuple(pats) = &first.pattern { &pats[..] } else { &[] };
        let component = |at| name(pats.get(at)).unwrap_or_else(|| format!("{whole}_{at}"));
        (0..components.len()).map(|at| taken.claim_snake_case(&component(at))).collect()
    }

    /// Generates the patterns for the fields of the variant of `message`, and the arguments that
    /// pass these fields to the method for `action`.
    fn emit_patterns_and_arguments(
        self,
        action: &Action,
        message: &Message,
        by_ref: bool,
    ) -> (Vec<TokenStream>, Vec<TokenStream>) {
        let parts = types::components(&message.ty);
        let names = self.body_variable_names(action, &message.ty);
        let value = |name: &Ident, ty: &Ty| {
            let boxed = self.context.contains_directly(ty, &Ty::Msg);
            match (boxed, by_ref) {
                (true, true) => quote!((**#name).clone()),
                (true, false) => quote!(*#name),
                (false, true) if types::is_copy(ty) => quote!(*#name),
                (false, true) => quote!(#name.clone()),
                (false, false) => quote!(#name),
            }
        };
        let all = names.iter().zip(parts);
        match &action.pattern {
            Pat::Wild => (vec![quote!(..)], Vec::new()),
            Pat::Tuple(pats) if let Ty::Record(_, types) = &message.ty => {
                let fields =
                    self.context.names.record_names(&message.ty).fields.iter().zip(types.iter());
                let read = fields.zip(pats).filter(|(_, pat)| **pat != Pat::Wild);
                let values = read.map(|((field, ty), _)| {
                    let clone = (by_ref && !types::is_copy(ty)).then(|| quote!(.clone()));
                    quote!(#(#names)*.#field #clone)
                });
                (vec![quote!(#(#names)*)], values.collect())
            }
            Pat::Tuple(pats) => {
                let patterns = names.iter().zip(pats).map(|(name, pat)| match pat {
                    Pat::Wild => quote!(_),
                    _ => quote!(#name),
                });
                let named = all.zip(pats).filter(|(_, pat)| **pat != Pat::Wild);
                let values = named.map(|((name, ty), _)| value(name, ty));
                (patterns.collect(), values.collect())
            }
            Pat::Local(_) => {
                let values: Vec<_> = all.map(|(name, ty)| value(name, ty)).collect();
                let whole = match &values[..] {
                    [] => quote!(()),
                    [only] => quote!(#only),
                    values => quote!((#(#values),*)),
                };
                (names.iter().map(|name| quote!(#name)).collect(), vec![whole])
            }
        }
    }

    /// Generates the method `handle`, which dispatches a message. A process needs it if `step` has
    /// more work to do after each event.
    pub fn emit_handle_method(self) -> TokenStream {
        let fx = if self.reacts_to_any_event() { quote!(fx) } else { quote!(_) };
        let handled = self.emit_dispatch(true);
        let msg = self.context.emit_msg_type();
        quote! {
            #[inline(always)]
            fn handle(&mut self, msg: &#msg, #fx: &mut Effects<#msg>) -> Result<(), Fault> {
                #handled
            }
        }
    }

    /// Generates `impl Process for Node`.
    pub fn emit_process_impl(self) -> TokenStream {
        let authenticates = self.context.facts.authenticates;
        let lends = self.has_end_of_event_work() || authenticates;
        let fx = if self.reacts_to_any_event() { quote!(fx) } else { quote!(_) };
        let halts = self.may_halt().then(|| {
            quote!(if self.halted {
                return Ok(());
            })
        });
        let halted = self.may_halt().then(|| {
            quote! {
                fn halted(&self) -> bool {
                    self.halted
                }
            }
        });
        let handled = match self.has_end_of_event_work() {
            false => self.emit_dispatch(lends),
            true if self.group_fields().is_empty() => quote! {
                self.handle(&msg, fx)?;
                self.begun = true;
                Ok(())
            },
            true => {
                let groups = self.group_fields();
                let begun = self.tests_first_event().then(|| quote!(self.begun |= done.is_ok();));
                quote! {
                    let done = self.handle(&msg, fx);
                    #begun
                    #(self.#groups.end(done.is_ok());)*
                    done
                }
            }
        };
        let offer = self.emit_offer_method();
        let state = self.emit_state_method();
        let storage = self.emit_storage_methods();
        let bounds = self.context.generics().with_bounds();
        let node = self.emit_type();
        let msg = self.context.emit_msg_type();
        quote! {
            impl #bounds Process for #node {
                type Msg = #msg;

                #[inline]
                fn step(&mut self, msg: #msg, #fx: &mut Effects<#msg>) -> Result<(), Fault> {
                    #halts
                    #handled
                }

                #offer
                #halted
                #storage
                #state
            }
        }
    }
}

/// Generates a tuple of `parts`, or the part itself if there is only one.
fn emit_tuple_or_single(parts: &[TokenStream]) -> TokenStream {
    match parts {
        [only] => only.clone(),
        parts => quote!((#(#parts),*)),
    }
}

/// Generates the parameters of an action's method: one for each part of the message body that
/// `pattern` binds, or one for the whole body.
pub fn emit_body_parameters(
    scope: &Scope<'_>,
    pattern: &Pat,
    message: &Message,
) -> Vec<TokenStream> {
    match pattern {
        Pat::Wild => Vec::new(),
        Pat::Tuple(pats) => {
            let parts = pats.iter().zip(types::bindable_parts(&message.ty));
            let named = parts.filter(|(pat, _)| **pat != Pat::Wild);
            named
                .map(|(pat, ty)| {
                    let pat = scope.emit_pattern(pat);
                    let ty = scope.emit_type(ty);
                    quote!(#pat: #ty)
                })
                .collect()
        }
        Pat::Local(_) => {
            let pat = scope.emit_pattern(pattern);
            let ty = scope.emit_type(&message.ty);
            vec![quote!(#pat: #ty)]
        }
    }
}
