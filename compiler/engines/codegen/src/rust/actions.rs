//! Actions: one method of `Node` for each, and `step`, which dispatches to them.
//!
//! The methods change the state in place, as [`super::changes`] describes. Their callers restore
//! the state after a fault.

use std::collections::BTreeSet;

use evc_ir::{
    Action, Definition, DefinitionKind, Expr, ExprKind, Pat, Stmt, StmtKind, Trigger, Ty, Unary,
    VarId, visit,
};
use proc_macro2::{Ident, Literal, TokenStream};
use quote::{format_ident, quote};
use syn::ext::IdentExt;

use super::changes::Changes;
use super::exprs::Level;
use super::handlers::Methods;
use super::machine_context::{MachineContext, reads};
use super::names::Set;
use super::order::Next;
use super::parts::Parts;
use super::records::member;
use super::scope::Scope;
use super::shared::Shared;
use super::step::{Needs, arguments};
use super::{docs, types};

impl<'a> MachineContext<'a> {
    /// A method for each action.
    pub fn actions(self) -> TokenStream {
        let mut named = BTreeSet::new();
        let busy = self.reactions().filter(|action| !action.body.is_empty());
        let distinct: Vec<_> = busy.filter(|it| named.insert(self.method(it.trigger))).collect();
        let mut shared = Shared::new(self, &distinct);
        let mut methods = Methods::new(self);
        distinct.into_iter().for_each(|action| self.action(action, &mut shared, &mut methods));
        let constructor = (!self.is_root()).then(|| self.constructor());
        let handle = (self.is_root() && self.is_kept()).then(|| self.handle());
        let unowned = methods.by_owner.entry(None).or_default();
        unowned.splice(0..0, constructor);
        unowned.extend(handle);
        let bounds = self.context.generics().bounded();
        let ty = self.ty();
        let blocks = methods.by_owner.iter().filter(|(_, methods)| !methods.is_empty());
        let blocks = blocks.map(|(owner, methods)| {
            let doc = owner.map(|Definition { span, name, kind }| {
                let kind = if *kind == DefinitionKind::Process { "process" } else { "class" };
                format!("The {kind} `{name}`. ({})", self.context.cite(*span))
            });
            let doc = docs(doc.as_deref());
            quote!(#doc impl #bounds #ty { #(#methods)* })
        });
        blocks.collect()
    }

    /// The method of a process that says which actions may happen.
    pub fn offer(self) -> Option<TokenStream> {
        let action = self.machine.action(Trigger::Offer)?;
        let mut taken = self.context.names.locals(&[]);
        let mut scope = Scope::method(self, action, &mut taken);
        scope.trigger = Trigger::Offer;
        for (local, (var, index)) in Changes::of(self, action).parts {
            scope.is_part(local, var, index);
        }
        let body = self.block(&scope, &Parts::new(action), &action.body);
        let guard = self.guard(&scope, action);
        let halts = self.stops().then(|| {
            quote!(if self.halted {
                return Ok(());
            })
        });
        // The code may remain only because it can fault.
        let fx = if Needs::of(self, action).out { quote!(fx) } else { quote!(_) };
        Some(quote! {
            fn offer(&self, #fx: &mut Effects<Self::Msg>) -> Result<(), Fault> {
                #halts
                #guard
                #body
                Ok(())
            }
        })
    }

    /// The name of the method of an action.
    pub fn method(self, trigger: Trigger) -> Ident {
        let name = match trigger {
            _ if let Some(merged) = self.merged(trigger) => Some(merged.clone()),
            Trigger::Receive(id) => self.context.names.methods.get(id.index()).cloned(),
            Trigger::Other | Trigger::Offer => None,
        };
        name.unwrap_or_else(|| format_ident!("other"))
    }

    fn merged(self, trigger: Trigger) -> Option<&'a Ident> {
        self.context.names.merged.get(&self.id)?.get(&trigger)
    }

    /// The names that further methods must avoid.
    pub fn method_names(self) -> Set {
        let actions = self.reactions().map(|action| self.method(action.trigger));
        let names = actions.chain(self.names.accessors.iter().cloned());
        let mut taken = Set::default();
        taken.take(names.map(|name| name.unraw().to_string()));
        taken
    }

    /// Where the machine's results go: the name and type of the argument.
    pub fn out(self) -> (Ident, TokenStream) {
        match &self.machine.yields {
            None => (format_ident!("fx"), self.context.effects()),
            Some(ty) => {
                let ty = self.context.ty(ty);
                (format_ident!("out"), quote!(Vec<#ty>))
            }
        }
    }

    /// Adds the method of an action.
    fn action(self, action: &'a Action, shared: &mut Shared<'a>, methods: &mut Methods<'a>) {
        let name = self.method(action.trigger);
        let message = match action.trigger {
            Trigger::Receive(id) => Some(&self.context.system[id]),
            Trigger::Other | Trigger::Offer => None,
        };
        let mut taken = self.context.names.locals(&["ahead"]);
        let mut scope = Scope::method(self, action, &mut taken);
        scope.trigger = action.trigger;
        // At its first event, a machine may have an effect whatever its key is.
        if !reads(action, &|kind| *kind == ExprKind::First) {
            scope.keys.clone_from(&action.key);
        }
        // The guard comes before the old values are saved.
        let guard = self.guard(&scope, action);
        let Changes { old, parts, copied, .. } = Changes::of(self, action);
        for (local, (var, index)) in parts {
            scope.is_part(local, var, index);
        }
        copied.into_iter().for_each(|local| scope.note(local, true));
        let first: Vec<_> =
            old.into_iter().map(|var| self.kept(var, &mut scope, &mut taken)).collect();
        let owner = self.add_handlers(&mut scope, action, methods);
        shared.replace(&mut scope, action, &action.body, methods);
        let body = self.body(&scope, &Parts::new(action), &action.body, true);
        let args = message.map(|message| arguments(&scope, &action.pattern, message));
        let mut args: Vec<_> = args.into_iter().flatten().collect();
        let needs = Needs::of(self, action);
        if needs.authentic {
            args.insert(0, quote!(authentic: bool));
        }
        if needs.message {
            let msg = self.context.msg();
            args.insert(0, quote!(msg: &#msg));
        }
        let doc = match message {
            // The name needs no explanation.
            _ if self.merged(action.trigger).is_some() => None,
            Some(message) if message.name == name.to_string().as_str() => None,
            Some(message) => Some(format!("On `{}`.", message.name)),
            None => Some("On anything else, such as the boot message.".to_owned()),
        };
        let doc = docs(doc.as_deref());
        let (out, ty) = self.out();
        let out = if needs.out { quote!(#out) } else { quote!(_) };
        let method = quote! {
            #doc
            fn #name(&mut self, #(#args,)* #out: &mut #ty) -> Result<(), Fault> {
                #guard
                #(#first)*
                #body
                Ok(())
            }
        };
        methods.add(owner, method);
    }

    /// Saves the old value of a variable that is read after the variable has changed.
    fn kept(self, var: VarId, scope: &mut Scope<'_>, taken: &mut Set) -> TokenStream {
        // Reads of a unit variable are generated as `()`.
        if self.machine[var].ty == Ty::Unit {
            return TokenStream::new();
        }
        self.context.used.copies.record_old_value(self.id, scope.trigger, var);
        let field = self.names.vars.get(var.index());
        let name =
            taken.snake(&format!("old_{}", field.map(ToString::to_string).unwrap_or_default()));
        let clone = (!types::is_copy(&self.machine[var].ty)).then(|| quote!(.clone()));
        let definition = quote!(let #name = self.#field #clone;);
        scope.old.insert(var, name);
        definition
    }

    /// Returns early from a method if the action has no effect.
    fn guard(self, scope: &Scope<'_>, action: &Action) -> TokenStream {
        let guard = action.guard.as_ref().map(|guard| {
            let negated = scope.negated(guard);
            quote!(if #negated { return Ok(()); })
        });
        let keys = action.key.iter().map(|(arg, value)| {
            let arg = scope.var(*arg, false);
            let value = scope.at(value, Level::Unary);
            quote!(#arg != #value)
        });
        let keys: Vec<_> = keys.collect();
        // At its first event, a machine may have an effect whatever its key is.
        let old = reads(action, &|kind| *kind == ExprKind::First);
        let differs = match (old, &keys[..]) {
            (_, []) => return guard.unwrap_or_default(),
            (false, keys) => quote!(#(#keys)||*),
            (true, [key]) => quote!(self.begun && #key),
            (true, keys) => quote!(self.begun && (#(#keys)||*)),
        };
        quote!(#guard if #differs { return Ok(()); })
    }

    /// The body of a method, without its result. If it `faults`, that result is a `Result`.
    pub fn body(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        block: &[Stmt],
        faults: bool,
    ) -> TokenStream {
        let exit = if faults { quote!(return Ok(());) } else { quote!(return;) };
        self.statements(scope, parts, block, Some(&exit))
    }

    fn block(self, scope: &Scope<'_>, parts: &Parts, block: &[Stmt]) -> TokenStream {
        self.statements(scope, parts, block, None)
    }

    /// The code of a block. If the block ends its method, `exit` is the statement that returns.
    fn statements(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        block: &[Stmt],
        exit: Option<&TokenStream>,
    ) -> TokenStream {
        // Generate only one halt.
        let mut halts = false;
        let order = self.in_order(block, scope.trigger).into_iter().filter(|next| match next {
            Next::Do(stmt) if stmt.kind == StmtKind::Stop => !std::mem::replace(&mut halts, true),
            _ => true,
        });
        // Go backward: a pattern is generated after all code that reads its locals.
        let order: Vec<_> = order.collect();
        let event_start = scope.event_start(&order);
        scope.has_event.update(|outside| outside || event_start.is_some());
        let mut stmts = Vec::new();
        for (at, next) in order.into_iter().enumerate().rev() {
            stmts.push(match next {
                Next::Do(stmt)
                    if let Some(exit) = exit.filter(|_| stmts.is_empty())
                        && let Some((excluded, rest)) = exclusion(scope, stmt) =>
                {
                    let rest = self.statements(scope, parts, rest, Some(exit));
                    let excluded = scope.place(excluded);
                    quote!(if #excluded { #exit } #rest)
                }
                Next::Do(stmt) => self.stmt(scope, parts, stmt),
                Next::Ahead(group) => {
                    let field = self.group(group);
                    quote! {
                        let mut ahead = Effects::new();
                        self.#field.step(msg, &mut ahead)?;
                    }
                }
                Next::Append => quote!(fx.append(ahead);),
            });
            if event_start == Some(at) {
                scope.has_event.set(false);
                let event = scope.event();
                stmts.push(quote!(let mut cx = #event;));
            }
        }
        stmts.reverse();
        quote! { #(#stmts)* }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(self, scope: &Scope<'_>, parts: &Parts, stmt: &Stmt) -> TokenStream {
        match &stmt.kind {
            _ if let Some(call) = scope.replacement(stmt) => call.clone(),
            StmtKind::Let(Pat::Tuple(pats), value)
                if let Some(var) = self.structure(value)
                    && !pats.is_empty() =>
            {
                self.take_apart(scope, var, pats, value)
            }
            StmtKind::Let(pat, value) => scope.definition(pat, value),
            StmtKind::If(condition, yes, no) => self.conditional(scope, parts, condition, yes, no),
            StmtKind::Case(value, arms) => {
                scope.statement_choice(value, arms, &|arm| self.block(scope, parts, arm))
            }
            StmtKind::For(pat, bag, block) => {
                if let Some(broadcast) = self.broadcast(scope, pat, bag, block) {
                    return broadcast;
                }
                // Generate the body first: a pattern is generated after all code that reads its
                // locals.
                let block = self.block(scope, parts, block);
                let (pat, source) = scope.through(pat, bag);
                quote!(for #pat in #source { #block })
            }
            StmtKind::Set(id, value) => self.set(scope, parts, *id, value),
            StmtKind::Send { delay, to, message, body, signed } => {
                let delay = delay.as_ref().map(|delay| {
                    // The pace of an action is often a literal.
                    if let (Trigger::Offer, ExprKind::Int(ms @ 0..)) = (scope.trigger, &delay.kind)
                    {
                        let ms = Literal::i64_unsuffixed(*ms);
                        return quote!(#ms);
                    }
                    if self.context.facts.waits(delay) {
                        let value = scope.at(delay, Level::Postfix);
                        return quote!(#value.unsigned_abs());
                    }
                    let value = scope.value(delay);
                    let site = self.context.site(delay.span);
                    quote!(num::delay(#value, #site)?)
                });
                let to = scope.value(to);
                let msg = scope.message(*message, body, *signed);
                let fx = scope.fx();
                match delay {
                    None => quote!(#fx.send(#to, #msg);),
                    Some(delay) => quote!(#fx.send_after(#delay, #to, #msg);),
                }
            }
            StmtKind::Perform(instruction) => self.perform(scope, instruction),
            StmtKind::Yield(value) => {
                let value = scope.told(value);
                quote!(out.push(#value);)
            }
            StmtKind::Spawn { group, machine, at, args } => {
                self.spawn(scope, *group, *machine, at.as_ref(), args)
            }
            StmtKind::Step { group, message, into } => {
                self.step(scope, *group, message.as_ref(), *into)
            }
            StmtKind::Stop => quote!(self.halted = true;),
            StmtKind::InPlace(change) => scope.in_place(change, stmt.span),
        }
    }

    /// A loop that sends the same message to all locations in a list or bag.
    fn broadcast(
        self,
        scope: &Scope<'_>,
        pat: &Pat,
        to: &Expr,
        block: &[Stmt],
    ) -> Option<TokenStream> {
        let ([stmt], Pat::Local(each)) = (block, pat) else { return None };
        let StmtKind::Send { delay: None, to: one, message, body, signed } = &stmt.kind else {
            return None;
        };
        let is_each = |kind: &ExprKind| *kind == ExprKind::Local(*each);
        let to = to.bare();
        let facts = &self.context.facts;
        if !scope.is_place(to)
            || !is_each(&one.kind)
            || visit::any(body, &is_each)
            || facts.may_fault(body)
        {
            return None;
        }
        let msg = scope.message(*message, body, *signed);
        let to = scope.elements_of(to);
        let fx = scope.fx();
        Some(quote!(#fx.broadcast(#to, #msg);))
    }

    fn conditional(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        condition: &Expr,
        yes: &[Stmt],
        no: &[Stmt],
    ) -> TokenStream {
        // The definitions in a condition come before the conditional.
        if let ExprKind::Let(pat, value, body) = &condition.kind {
            let rest = self.conditional(scope, parts, body, yes, no);
            let definition = scope.definition(pat, value);
            return quote!(#definition #rest);
        }
        if yes.is_empty() && !no.is_empty() && scope.keys.is_empty() {
            let no = self.block(scope, parts, no);
            let (condition, _) = scope.negation(condition);
            return quote!(if #condition { #no });
        }
        let Some(condition) = scope.asked(condition) else { return self.block(scope, parts, yes) };
        let (further, yes) = if no.is_empty() { nested(scope, yes) } else { (Vec::new(), yes) };
        let level = if further.is_empty() { Level::Block } else { Level::And };
        let all = [condition].into_iter().chain(further).map(|it| scope.at(it, level));
        let condition = quote!(#(#all)&&*);
        let yes = self.block(scope, parts, yes);
        let other = self.block(scope, parts, no);
        match (yes.is_empty(), other.is_empty()) {
            // The condition may still fault.
            (true, true) => quote!(let _ = #condition;),
            (false, true) => quote!(if #condition { #yes }),
            (_, false) => quote!(if #condition { #yes } else { #other }),
        }
    }

    /// The variable that an expression reads, if it is a struct.
    fn structure(self, value: &Expr) -> Option<VarId> {
        match value.kind {
            ExprKind::When(id) | ExprKind::After(id) => Some(id).filter(|id| self.has_struct(*id)),
            _ => None,
        }
    }

    /// `let Ring { epoch, .. } = self.ring;`
    fn take_apart(self, scope: &Scope<'_>, id: VarId, pats: &[Pat], value: &Expr) -> TokenStream {
        let place = scope.var(id, matches!(value.kind, ExprKind::After(_)));
        let name = self.struct_name(id);
        let fields = self.fields(id);
        if types::is_copy(&value.ty) {
            let read = pats.iter().zip(fields).filter(|(pat, _)| scope.reads_any(pat));
            let named: Vec<_> = read.map(|(pat, field)| member(field, scope.pat(pat))).collect();
            if named.is_empty() {
                return TokenStream::new();
            }
            let rest = (named.len() < pats.len()).then(|| quote!(..));
            return quote!(let #name { #(#named,)* #rest } = #place;);
        }
        // Components that do not become locals are read in place.
        let parts = pats.iter().zip(fields).zip(types::parts(&value.ty));
        let parts = parts.filter(|((pat, _), _)| scope.reads_any(pat) && !scope.names_part(pat));
        let parts = parts.map(|((pat, field), ty)| {
            self.context.used.copies.record_component(pat);
            let pat = scope.pat(pat);
            let clone = (!types::is_copy(ty)).then(|| quote!(.clone()));
            quote!(let #pat = #place.#field #clone;)
        });
        quote!(#(#parts)*)
    }
}

/// The condition for a guard clause and the code behind it, if a conditional acts only where
/// several conditions fail, as in `if a or b then s else …`.
fn exclusion<'s>(scope: &Scope<'_>, stmt: &'s Stmt) -> Option<(&'s Expr, &'s [Stmt])> {
    let StmtKind::If(condition, yes, no) = &stmt.kind else { return None };
    let (excluded, rest) = match (&condition.kind, &yes[..], &no[..]) {
        (ExprKind::Unary(Unary::Not, excluded), [_, ..], []) => (&**excluded, yes),
        (_, [], [_, ..]) => (condition, no),
        _ => return None,
    };
    let is_compound = matches!(excluded.kind, ExprKind::And(..) | ExprKind::Or(..));
    (is_compound && scope.replacement(stmt).is_none()).then_some((excluded, rest))
}

/// The conditions of the nested conditionals without `else` that are all of a block, and the
/// innermost block.
fn nested<'s>(scope: &Scope<'_>, mut block: &'s [Stmt]) -> (Vec<&'s Expr>, &'s [Stmt]) {
    let mut conditions = Vec::new();
    while let [only @ Stmt { kind: StmtKind::If(condition, yes, no), .. }] = block
        && no.is_empty()
        && !matches!(condition.kind, ExprKind::Let(..))
        && scope.replacement(only).is_none()
    {
        conditions.extend(scope.asked(condition));
        block = yes;
    }
    (conditions, block)
}
