//! Dispatches messages to the methods of machines, and generates the statements that spawn and step
//! machines.

use evc_ir::simplify::ANONYMOUS;
use evc_ir::{
    Action, Expr, ExprKind, GroupId, InPlace, LocalId, MachineId, Message, MessageId, Pat, Stmt,
    StmtKind, Trigger, Ty, visit,
};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use super::changes::Changes;
use super::machine_context::{MachineContext, reads};
use super::scope::Scope;
use super::types;

/// The arguments that the method of an action needs besides the parts of its message.
pub struct Needs {
    /// The message itself, for the machines of a group.
    pub message: bool,
    /// Whether the message is authentic.
    pub authentic: bool,
    /// Where the machine's results go.
    pub out: bool,
}

impl Needs {
    pub fn of(machine: MachineContext<'_>, action: &Action) -> Self {
        let authentic = reads(action, &|kind| *kind == ExprKind::Authentic);
        Self { authentic, ..Self::of_block(machine, &action.body) }
    }

    pub fn of_block(machine: MachineContext<'_>, block: &[Stmt]) -> Self {
        let mut needs = Self { message: false, authentic: false, out: false };
        visit::each_expr(block, &mut |part| needs.authentic |= part.kind == ExprKind::Authentic);
        visit::each_stmt(block, &mut |stmt| match &stmt.kind {
            StmtKind::Step { group, message, into } if machine.group(*group).is_some() => {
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
    /// Sends an instruction value.
    pub fn perform(self, scope: &Scope<'_>, instruction: &Expr) -> TokenStream {
        let site = self.context.site(instruction.span);
        let instruction = scope.told(instruction);
        let fx = scope.fx();
        match self.context.facts.has_foreign {
            false => quote!(#fx.perform(#instruction, #site)?;),
            // Only messages that the specification declares can be sent.
            true => quote!({
                let instruction = #instruction;
                if matches!(instruction.2, Msg::Foreign(_)) {
                    return Err(Fault::new(FaultKind::IllTyped, #site));
                }
                #fx.perform(instruction, #site)?;
            }),
        }
    }

    /// Spawns a machine.
    pub fn spawn(
        self,
        scope: &Scope<'_>,
        group: GroupId,
        machine: MachineId,
        at: Option<&Expr>,
        args: &[Expr],
    ) -> TokenStream {
        let other = self.context.machine(machine);
        let ty = &other.names.ty;
        let field = self.group(group);
        let params = scope.params_ref();
        let loc = at.map_or_else(|| scope.loc(), |at| scope.value(at));
        let args = args.iter().map(|arg| scope.value(arg));
        let (optional, faults) = other.start();
        let question = faults.then(|| quote!(?));
        let new = quote!(#ty::new(#params, #loc, #(#args),*) #question);
        let as_member = |new: TokenStream| match self.variant(group, machine) {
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

    /// Lets the machines of a group handle the event.
    pub fn step(
        self,
        scope: &Scope<'_>,
        group: GroupId,
        message: Option<&Expr>,
        into: Option<LocalId>,
    ) -> TokenStream {
        let Some(field) = self.group(group) else { return self.step_nothing(scope, into) };
        let msg = match message {
            Some(message) => scope.looked_at(message),
            None => quote!(msg),
        };
        match into {
            None => {
                let (out, _) = self.out();
                quote!(self.#field.step(#msg, #out)?;)
            }
            Some(id) if scope.reads(id) => {
                let name = scope.local(id);
                quote! {
                    let mut #name = Vec::new();
                    self.#field.step(#msg, &mut #name)?;
                    let #name = Bag::from(#name);
                }
            }
            Some(_) => quote!(self.#field.step(#msg, &mut Vec::new())?;),
        }
    }

    /// Steps a group that never has a machine.
    fn step_nothing(self, scope: &Scope<'_>, into: Option<LocalId>) -> TokenStream {
        match into.filter(|id| scope.reads(*id)) {
            Some(id) => {
                let name = scope.local(id);
                let action = self.machine.action(scope.trigger).expect("a step is in an action");
                let ty = scope.ty(&action[id].ty);
                quote!(let #name: #ty = Bag::new();)
            }
            None => TokenStream::new(),
        }
    }

    /// The type of a group's elements: its machine, or an enum of its machines.
    pub fn group_type(self, id: GroupId) -> TokenStream {
        match &self.kinds(id)[..] {
            [only] => self.context.machine(*only).ty(),
            _ => {
                let name = self.names.groups.get(id.index()).map(|(_, ty)| ty);
                let generics = self.context.generics();
                quote!(#name #generics)
            }
        }
    }

    /// The variant for a machine in the enum of its group.
    pub fn variant(self, id: GroupId, machine: MachineId) -> Option<TokenStream> {
        let several = self.kinds(id).len() != 1;
        several.then(|| {
            let group = self.names.groups.get(id.index()).map(|(_, ty)| ty);
            let name = &self.context.machine(machine).names.ty;
            quote!(#group::#name)
        })
    }

    /// The match arms that dispatch a message to the methods. If `by_ref`, the message is borrowed.
    fn arms(self, by_ref: bool) -> Vec<TokenStream> {
        let system = self.context.system;
        let mut calls: Vec<(Option<Ident>, Vec<TokenStream>, TokenStream)> = Vec::new();
        let mut other = Vec::new();
        let mut idle = Vec::new();
        let mut left = |action: Option<&Action>, pattern| match action {
            Some(action) if !action.body.is_empty() => other.push(pattern),
            _ => idle.push(pattern),
        };
        let of_others = self.machine.action(Trigger::Other);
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
            match self.machine.action(Trigger::Receive(id)) {
                Some(action) if !action.body.is_empty() => {
                    let (pattern, args) = self.passed(action, message, by_ref);
                    let pattern = (count > 0).then(|| quote!((#(#pattern),*)));
                    let pattern = quote!(Msg::#variant #pattern);
                    // Messages with one method share an arm, unless that arm restores the state.
                    let is_plain = Changes::of(self, action).torn.is_empty();
                    let method = is_plain.then(|| self.method(action.trigger));
                    match calls.iter_mut().find(|(other, ..)| is_plain && *other == method) {
                        Some((_, patterns, _)) => patterns.push(pattern),
                        None => {
                            calls.push((method, vec![pattern], self.handled(action, &args, by_ref)))
                        }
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
            let call = self.handled(action, &[], by_ref);
            // The arm for all remaining messages comes last.
            match idle.is_empty() && other.len() > 2 {
                true => arms.push(quote!(_ => #call)),
                false => arms.insert(0, quote!(#(#other)|* => #call)),
            }
        }
        if !idle.is_empty() {
            let pattern = if idle.len() > 2 { quote!(_) } else { quote!(#(#idle)|*) };
            arms.push(quote!(#pattern => Ok(())));
        }
        arms
    }

    /// The code that dispatches a message to the methods.
    pub fn dispatch(self, by_ref: bool) -> TokenStream {
        let arms = self.arms(by_ref);
        let reads = |action: &Action| Needs::of(self, action).authentic;
        let reads = self.reactions().any(reads);
        let authenticates = self.context.facts.authenticates;
        if self.reactions().all(|action| action.trigger == Trigger::Other) {
            let action = self.answer(Trigger::Other);
            let call = action.map_or(quote!(Ok(())), |action| self.handled(action, &[], by_ref));
            if authenticates && reads {
                return quote!(let (_, authentic) = msg.opened(); #call);
            }
            let is_passed = action.is_some_and(|action| Needs::of(self, action).message);
            return if is_passed { call } else { quote!(let _ = msg; #call) };
        }
        if !authenticates {
            return quote!(match msg { #(#arms),* });
        }
        let authentic = if reads { quote!(authentic) } else { quote!(_) };
        quote!(let (inner, #authentic) = msg.opened(); match inner { #(#arms),* })
    }

    /// The call of an action's method with the parts of a message, which may be borrowed.
    fn handled(self, action: &Action, args: &[TokenStream], by_ref: bool) -> TokenStream {
        let method = self.method(action.trigger);
        let needs = Needs::of(self, action);
        let msg = needs.message.then(|| quote!(msg,));
        let authentic = needs.authentic.then(|| quote!(authentic,));
        let (out, _) = self.out();
        let call = self.atomic(action, &quote!(#method(#msg #authentic #(#args,)* #out)));
        let Changes { torn, apart, .. } = Changes::of(self, action);
        if torn.is_empty() {
            return call;
        }
        let vars: Vec<_> = torn.iter().copied().collect();
        if let (true, true, Some((before, restore))) =
            (by_ref, apart.is_empty(), self.undone(action, &vars))
        {
            return quote!({
                let before = #before;
                let done = #call;
                if done.is_err() { #restore }
                done
            });
        }
        // Restores the state after a fault.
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
        let kept = joined(&kept);
        let places = joined(&places);
        if !apart.is_empty() {
            let within = |group: &Expr| match &group.kind {
                ExprKind::Binary(_, group, _) => self.group_of(group),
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

    /// Whether the machine's location is in a group, which is a parameter.
    fn group_of(self, group: &Expr) -> TokenStream {
        let ExprKind::Param(id) = group.kind else { return quote!(true) };
        let name = self.context.names.params.get(id.index());
        let spec = self.context.spec();
        quote!(self.#spec.#name.contains(&self.loc))
    }

    /// The variables for the components of a message's body, in the arm for an action.
    pub fn part_names(self, action: &Action, body: &Ty) -> Vec<Ident> {
        // Actions with one method may share an arm, whose patterns have to bind the same names.
        let method = self.method(action.trigger);
        let mut alike = self.reactions().filter(|other| self.method(other.trigger) == method);
        let first = alike.next().expect("the action is one of the machine");
        let name = |pat: Option<&Pat>| match pat {
            Some(Pat::Local(id)) if first[*id].name != ANONYMOUS => {
                Some(first[*id].name.to_string())
            }
            _ => None,
        };
        let whole = name(Some(&first.pattern)).unwrap_or_else(|| "body".to_owned());
        let mut taken = self.context.names.locals(&["before", "done", "inner"]);
        let Ty::Tuple(components) = body else {
            return Vec::from_iter((*body != Ty::Unit).then(|| taken.snake(&whole)));
        };
        let pats = if let Pat::Tuple(pats) = &first.pattern { &pats[..] } else { &[] };
        let component = |at| name(pats.get(at)).unwrap_or_else(|| format!("{whole}_{at}"));
        (0..components.len()).map(|at| taken.snake(&component(at))).collect()
    }

    /// How a message is passed on: the patterns for the parts of its variant, and the arguments.
    fn passed(
        self,
        action: &Action,
        message: &Message,
        by_ref: bool,
    ) -> (Vec<TokenStream>, Vec<TokenStream>) {
        let parts = types::components(&message.ty);
        let names = self.part_names(action, &message.ty);
        let value = |name: &Ident, ty: &Ty| {
            let boxed = self.context.holds(ty, &Ty::Msg);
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
                let fields = self.context.names.record(&message.ty).fields.iter().zip(types.iter());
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

    /// The method that dispatches a message, for processes that also do other work at an event.
    pub fn handle(self) -> TokenStream {
        let fx = if self.is_busy() { quote!(fx) } else { quote!(_) };
        let handled = self.dispatch(true);
        let msg = self.context.msg();
        quote! {
            #[inline(always)]
            fn handle(&mut self, msg: &#msg, #fx: &mut Effects<#msg>) -> Result<(), Fault> {
                #handled
            }
        }
    }

    /// The implementation of `Process` for a node.
    pub fn process(self) -> TokenStream {
        let authenticates = self.context.facts.authenticates;
        let lends = self.is_kept() || authenticates;
        let fx = if self.is_busy() { quote!(fx) } else { quote!(_) };
        let halts = self.stops().then(|| {
            quote!(if self.halted {
                return Ok(());
            })
        });
        let halted = self.stops().then(|| {
            quote! {
                fn halted(&self) -> bool {
                    self.halted
                }
            }
        });
        let handled = match self.is_kept() {
            false => self.dispatch(lends),
            true if self.group_fields().is_empty() => quote! {
                self.handle(&msg, fx)?;
                self.begun = true;
                Ok(())
            },
            true => {
                let groups = self.group_fields();
                let begun = self.reads_first().then(|| quote!(self.begun |= done.is_ok();));
                quote! {
                    let done = self.handle(&msg, fx);
                    #begun
                    #(self.#groups.end(done.is_ok());)*
                    done
                }
            }
        };
        let offer = self.offer();
        let state = self.state();
        let storage = self.storage();
        let bounds = self.context.generics().bounded();
        let node = self.ty();
        let msg = self.context.msg();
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

/// A single value or place, or a tuple of several.
fn joined(parts: &[TokenStream]) -> TokenStream {
    match parts {
        [only] => only.clone(),
        parts => quote!((#(#parts),*)),
    }
}

/// The parameters of an action's method: one for each part of the message's body, or one for all of
/// it.
pub fn arguments(scope: &Scope<'_>, pattern: &Pat, message: &Message) -> Vec<TokenStream> {
    match pattern {
        Pat::Wild => Vec::new(),
        Pat::Tuple(pats) => {
            let parts = pats.iter().zip(types::parts(&message.ty));
            let named = parts.filter(|(pat, _)| **pat != Pat::Wild);
            named
                .map(|(pat, ty)| {
                    let pat = scope.pat(pat);
                    let ty = scope.ty(ty);
                    quote!(#pat: #ty)
                })
                .collect()
        }
        Pat::Local(_) => {
            let pat = scope.pat(pattern);
            let ty = scope.ty(&message.ty);
            vec![quote!(#pat: #ty)]
        }
    }
}
