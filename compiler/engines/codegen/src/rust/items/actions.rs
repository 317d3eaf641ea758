//! Generates one method of `Node` for each action. The node's `step` method dispatches to them.
//!
//! The methods change the state in place, as [`crate::rust::updates::changes`] describes. Their
//! callers restore the state after a run-time error.

use std::collections::BTreeSet;

use evc_ir::{
    Action, Definition, DefinitionKind, Expr, ExprKind, Pat, Stmt, StmtKind, Trigger, Ty, Unary,
    VarId, visit,
};
use proc_macro2::{Ident, Literal, TokenStream};
use quote::{format_ident, quote};
use syn::ext::IdentExt;

use super::handlers::Methods;
use super::records::emit_field_entry;
use super::shared::Shared;
use super::step::{Needs, emit_body_parameters};
use crate::rust::expressions::Level;
use crate::rust::expressions::scope::Scope;
use crate::rust::machine_context::{MachineContext, any_expr_in_action};
use crate::rust::names::Set;
use crate::rust::order::Next;
use crate::rust::updates::changes::Changes;
use crate::rust::updates::parts::Parts;
use crate::rust::{emit_doc_lines, types};

impl<'a> MachineContext<'a> {
    /// Generates the `impl` blocks with a method for each action. The methods are grouped by the
    /// process or class that they belong to.
    pub fn emit_action_methods(self) -> TokenStream {
        let mut named = BTreeSet::new();
        let busy = self.event_actions().filter(|action| !action.body.is_empty());
        let distinct: Vec<_> =
            busy.filter(|it| named.insert(self.method_name(it.trigger))).collect();
        let mut shared = Shared::new(self, &distinct);
        let mut methods = Methods::new(self);
        for action in distinct {
            self.add_action_method(action, &mut shared, &mut methods);
        }
        let constructor = (!self.is_root()).then(|| self.emit_constructor());
        let handle =
            (self.is_root() && self.has_end_of_event_work()).then(|| self.emit_handle_method());
        let unowned = methods.by_owner.entry(None).or_default();
        unowned.splice(0..0, constructor);
        unowned.extend(handle);
        let bounds = self.context.generics().with_bounds();
        let ty = self.emit_type();
        let blocks = methods.by_owner.iter().filter(|(_, methods)| !methods.is_empty());
        let blocks = blocks.map(|(owner, methods)| {
            let doc = owner.map(|Definition { span, name, kind }| {
                let kind = if *kind == DefinitionKind::Process { "process" } else { "class" };
                format!("The {kind} `{name}`. ({})", self.context.cite_location(*span))
            });
            let doc = emit_doc_lines(doc.as_deref());
            quote!(#doc impl #bounds #ty { #(#methods)* })
        });
        blocks.collect()
    }

    /// Generates the method `offer`, which reports the actions that the process may take. Returns
    /// `None` if the machine offers no actions.
    pub fn emit_offer_method(self) -> Option<TokenStream> {
        let action = self.machine.action_with_trigger(Trigger::Offer)?;
        let mut taken = self.context.names.new_local_scope(&[]);
        let mut scope = Scope::of_action(self, action, &mut taken);
        scope.trigger = Trigger::Offer;
        for (local, (var, index)) in Changes::of_action(self, action).parts {
            scope.bind_local_to_field(local, var, index);
        }
        let body = self.emit_block(&scope, &Parts::new(action), &action.body);
        let guard = self.emit_guard(&scope, action);
        let halts = self.may_halt().then(|| {
            quote!(if self.halted {
                return Ok(());
            })
        });
        // The body may offer nothing, and remain only because it can fail at run time. Then `fx` is
        // unused.
        let fx = if Needs::of_action(self, action).out { quote!(fx) } else { quote!(_) };
        Some(quote! {
            fn offer(&self, #fx: &mut Effects<Self::Msg>) -> Result<(), Fault> {
                #halts
                #guard
                #body
                Ok(())
            }
        })
    }

    /// Returns the name of the method that implements the action for `trigger`.
    pub fn method_name(self, trigger: Trigger) -> Ident {
        let name = match trigger {
            _ if let Some(merged) = self.merged_method_name(trigger) => Some(merged.clone()),
            Trigger::Receive(id) => self.context.names.methods.get(id.index()).cloned(),
            Trigger::Other | Trigger::Offer => None,
        };
        name.unwrap_or_else(|| format_ident!("other"))
    }

    /// Returns the name of the method that the action for `trigger` shares with other actions, if
    /// any.
    fn merged_method_name(self, trigger: Trigger) -> Option<&'a Ident> {
        self.context.names.merged.get(&self.id)?.get(&trigger)
    }

    /// Returns the names of the machine's action methods and accessors, which further methods must
    /// avoid.
    pub fn taken_method_names(self) -> Set {
        let actions = self.event_actions().map(|action| self.method_name(action.trigger));
        let names = actions.chain(self.names.accessors.iter().cloned());
        let mut taken = Set::default();
        taken.reserve(names.map(|name| name.unraw().to_string()));
        taken
    }

    /// Returns the name and type of the parameter that collects the machine's results: `fx` for
    /// effects, or `out` for yielded values.
    pub fn output_parameter(self) -> (Ident, TokenStream) {
        match &self.machine.yields {
            None => (format_ident!("fx"), self.context.emit_effects_type()),
            Some(ty) => {
                let ty = self.context.emit_type(ty);
                (format_ident!("out"), quote!(Vec<#ty>))
            }
        }
    }

    /// Generates the method for `action`, and adds it to `methods` together with any helper methods
    /// that it calls.
    fn add_action_method(
        self,
        action: &'a Action,
        shared: &mut Shared<'a>,
        methods: &mut Methods<'a>,
    ) {
        let name = self.method_name(action.trigger);
        let message = match action.trigger {
            Trigger::Receive(id) => Some(&self.context.system[id]),
            Trigger::Other | Trigger::Offer => None,
        };
        let mut taken = self.context.names.new_local_scope(&["ahead"]);
        let mut scope = Scope::of_action(self, action, &mut taken);
        scope.trigger = action.trigger;
        // At its first event, a machine may have an effect whatever its key is.
        if !any_expr_in_action(action, &|kind| *kind == ExprKind::First) {
            scope.keys.clone_from(&action.key);
        }
        // The guard comes before the old values are saved.
        let guard = self.emit_guard(&scope, action);
        let Changes { old, parts, copied, .. } = Changes::of_action(self, action);
        for (local, (var, index)) in parts {
            scope.bind_local_to_field(local, var, index);
        }
        for local in copied {
            scope.record_read(local, true);
        }
        let first: Vec<_> = old
            .into_iter()
            .map(|var| self.emit_old_value_copy(var, &mut scope, &mut taken))
            .collect();
        let owner = self.add_handlers(&mut scope, action, methods);
        shared.extract_conditionals(&mut scope, action, &action.body, methods);
        let body = self.emit_method_body(&scope, &Parts::new(action), &action.body, true);
        let args = message.map(|message| emit_body_parameters(&scope, &action.pattern, message));
        let mut args: Vec<_> = args.into_iter().flatten().collect();
        let needs = Needs::of_action(self, action);
        if needs.authentic {
            args.insert(0, quote!(authentic: bool));
        }
        if needs.message {
            let msg = self.context.emit_msg_type();
            args.insert(0, quote!(msg: &#msg));
        }
        let doc = match message {
            // The name needs no explanation.
            _ if self.merged_method_name(action.trigger).is_some() => None,
            Some(message) if message.name == name.to_string().as_str() => None,
            Some(message) => Some(format!("On `{}`.", message.name)),
            None => Some("On anything else, such as the boot message.".to_owned()),
        };
        let doc = emit_doc_lines(doc.as_deref());
        let (out, ty) = self.output_parameter();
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

    /// Generates `let old_x = self.x.clone();` for a variable whose old value is read after it has
    /// changed, and records the new name in `scope`.
    fn emit_old_value_copy(
        self,
        var: VarId,
        scope: &mut Scope<'_>,
        taken: &mut Set,
    ) -> TokenStream {
        // Reads of a unit variable are generated as `()`.
        if self.machine[var].ty == Ty::Unit {
            return TokenStream::new();
        }
        self.context.used.copies.record_old_value(self.id, scope.trigger, var);
        let field = self.names.vars.get(var.index());
        let name = taken.claim_snake_case(&format!(
            "old_{}",
            field.map(ToString::to_string).unwrap_or_default()
        ));
        let clone = (!types::is_copy(&self.machine[var].ty)).then(|| quote!(.clone()));
        let definition = quote!(let #name = self.#field #clone;);
        scope.old.insert(var, name);
        definition
    }

    /// Generates the early returns for the cases in which the guard of `action` fails or its key
    /// does not match.
    fn emit_guard(self, scope: &Scope<'_>, action: &Action) -> TokenStream {
        let guard = action.guard.as_ref().map(|guard| {
            let negated = scope.emit_plain_not(guard);
            quote!(if #negated { return Ok(()); })
        });
        let keys = action.key.iter().map(|(arg, value)| {
            let arg = scope.emit_variable_place(*arg, false);
            let value = scope.emit_operand(value, Level::Unary);
            quote!(#arg != #value)
        });
        let keys: Vec<_> = keys.collect();
        // At its first event, a machine may have an effect whatever its key is.
        let old = any_expr_in_action(action, &|kind| *kind == ExprKind::First);
        let differs = match (old, &keys[..]) {
            (_, []) => return guard.unwrap_or_default(),
            (false, keys) => quote!(#(#keys)||*),
            (true, [key]) => quote!(self.begun && #key),
            (true, keys) => quote!(self.begun && (#(#keys)||*)),
        };
        quote!(#guard if #differs { return Ok(()); })
    }

    /// Generates the statements of a method, without the final `Ok(())`. `faults` says whether the
    /// method returns a `Result`.
    pub fn emit_method_body(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        block: &[Stmt],
        faults: bool,
    ) -> TokenStream {
        let exit = if faults { quote!(return Ok(());) } else { quote!(return;) };
        self.emit_statements(scope, parts, block, Some(&exit))
    }

    /// Generates the statements of a block that may be followed by more code, and so cannot return
    /// early.
    fn emit_block(self, scope: &Scope<'_>, parts: &Parts, block: &[Stmt]) -> TokenStream {
        self.emit_statements(scope, parts, block, None)
    }

    /// Generates the statements of `block`. If the block ends its method, `exit` is the statement
    /// that returns early.
    fn emit_statements(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        block: &[Stmt],
        exit: Option<&TokenStream>,
    ) -> TokenStream {
        // Generate only one halt.
        let mut halts = false;
        let order =
            self.execution_order(block, scope.trigger).into_iter().filter(|next| match next {
                Next::Do(stmt) if stmt.kind == StmtKind::Stop => {
                    !std::mem::replace(&mut halts, true)
                }
                _ => true,
            });
        // Go backward: a pattern is generated after all code that reads its locals.
        let order: Vec<_> = order.collect();
        let event_start = scope.event_definition_index(&order);
        scope.has_event.update(|outside| outside || event_start.is_some());
        let mut stmts = Vec::new();
        for (at, next) in order.into_iter().enumerate().rev() {
            stmts.push(match next {
                // A conditional at the end of the method can become a guard clause.
                Next::Do(stmt)
                    if stmts.is_empty()
                        && let Some(exit) = exit
                        && let Some((excluded, rest)) = as_guard_clause(scope, stmt) =>
                {
                    let rest = self.emit_statements(scope, parts, rest, Some(exit));
                    let excluded = scope.emit_without_clone(excluded);
                    quote!(if #excluded { #exit } #rest)
                }
                Next::Do(stmt) => self.emit_stmt(scope, parts, stmt),
                Next::Ahead(group) => {
                    let field = self.group_field(group);
                    quote! {
                        let mut ahead = Effects::new();
                        self.#field.step(msg, &mut ahead)?;
                    }
                }
                Next::Append => quote!(fx.append(ahead);),
            });
            if event_start == Some(at) {
                scope.has_event.set(false);
                let event = scope.emit_event_receiver();
                stmts.push(quote!(let mut cx = #event;));
            }
        }
        stmts.reverse();
        quote! { #(#stmts)* }
    }

    /// Generates the Rust code for one IR statement.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn emit_stmt(self, scope: &Scope<'_>, parts: &Parts, stmt: &Stmt) -> TokenStream {
        match &stmt.kind {
            _ if let Some(call) = scope.replacement(stmt) => call.clone(),
            StmtKind::Let(Pat::Tuple(pats), value)
                if let Some(var) = self.as_struct_variable(value)
                    && !pats.is_empty() =>
            {
                self.emit_destructuring(scope, var, pats, value)
            }
            StmtKind::Let(pat, value) => scope.emit_let(pat, value),
            StmtKind::If(condition, yes, no) => {
                self.emit_if_statement(scope, parts, condition, yes, no)
            }
            StmtKind::Case(value, arms) => {
                scope.emit_case_statement(value, arms, &|arm| self.emit_block(scope, parts, arm))
            }
            StmtKind::For(pat, bag, block) => {
                if let Some(broadcast) = self.try_emit_broadcast(scope, pat, bag, block) {
                    return broadcast;
                }
                // Generate the body first: a pattern is generated after all code that reads its
                // locals.
                let block = self.emit_block(scope, parts, block);
                let (pat, source) = scope.emit_loop_header(pat, bag);
                quote!(for #pat in #source { #block })
            }
            StmtKind::Set(id, value) => self.emit_variable_update(scope, parts, *id, value),
            StmtKind::Send { delay, to, message, body, signed } => {
                let delay = delay.as_ref().map(|delay| {
                    // The delay of an offered action is often a literal, which needs no conversion.
                    if let (Trigger::Offer, ExprKind::Int(ms @ 0..)) = (scope.trigger, &delay.kind)
                    {
                        let ms = Literal::i64_unsuffixed(*ms);
                        return quote!(#ms);
                    }
                    if self.context.facts.is_non_negative_delay(delay) {
                        let value = scope.emit_operand(delay, Level::Postfix);
                        return quote!(#value.unsigned_abs());
                    }
                    let value = scope.emit_value(delay);
                    let site = self.context.emit_site(delay.span);
                    quote!(num::delay(#value, #site)?)
                });
                let to = scope.emit_value(to);
                let msg = scope.emit_sent_message(*message, body, *signed);
                let fx = scope.emit_effects();
                match delay {
                    None => quote!(#fx.send(#to, #msg);),
                    Some(delay) => quote!(#fx.send_after(#delay, #to, #msg);),
                }
            }
            StmtKind::Perform(instruction) => self.emit_perform(scope, instruction),
            StmtKind::Yield(value) => {
                let value = scope.emit_typed_value(value);
                quote!(out.push(#value);)
            }
            StmtKind::Spawn { group, machine, at, args } => {
                self.emit_spawn(scope, *group, *machine, at.as_ref(), args)
            }
            StmtKind::Step { group, message, into } => {
                self.emit_group_step(scope, *group, message.as_ref(), *into)
            }
            StmtKind::Stop => quote!(self.halted = true;),
            StmtKind::InPlace(change) => scope.emit_in_place_stmt(change, stmt.span),
        }
    }

    /// Generates `fx.broadcast(to, msg);` for a loop that sends the same message to every location
    /// in a list or bag. Returns `None` if the loop does not qualify.
    fn try_emit_broadcast(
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
        let to = to.without_conversions();
        let facts = &self.context.facts;
        if !scope.is_place(to)
            || !is_each(&one.kind)
            || visit::any_subexpr(body, &is_each)
            || facts.may_fault(body)
        {
            return None;
        }
        let msg = scope.emit_sent_message(*message, body, *signed);
        let to = scope.emit_list_reference(to);
        let fx = scope.emit_effects();
        Some(quote!(#fx.broadcast(#to, #msg);))
    }

    /// Generates an `if` statement. Nested conditionals without `else` are joined with `&&`, and
    /// tests that the action's key implies are dropped.
    fn emit_if_statement(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        condition: &Expr,
        yes: &[Stmt],
        no: &[Stmt],
    ) -> TokenStream {
        // The definitions in a condition come before the conditional.
        if let ExprKind::Let(pat, value, body) = &condition.kind {
            let rest = self.emit_if_statement(scope, parts, body, yes, no);
            let definition = scope.emit_let(pat, value);
            return quote!(#definition #rest);
        }
        if yes.is_empty() && !no.is_empty() && scope.keys.is_empty() {
            let no = self.emit_block(scope, parts, no);
            let (condition, _) = scope.emit_negation(condition);
            return quote!(if #condition { #no });
        }
        let Some(condition) = scope.remaining_condition(condition) else {
            return self.emit_block(scope, parts, yes);
        };
        let (further, yes) =
            if no.is_empty() { flatten_nested_ifs(scope, yes) } else { (Vec::new(), yes) };
        let level = if further.is_empty() { Level::Block } else { Level::And };
        let all = [condition].into_iter().chain(further).map(|it| scope.emit_operand(it, level));
        let condition = quote!(#(#all)&&*);
        let yes = self.emit_block(scope, parts, yes);
        let other = self.emit_block(scope, parts, no);
        match (yes.is_empty(), other.is_empty()) {
            // Both branches are empty, but the condition may still fail at run time.
            (true, true) => quote!(let _ = #condition;),
            (false, true) => quote!(if #condition { #yes }),
            (_, false) => quote!(if #condition { #yes } else { #other }),
        }
    }

    /// If `value` reads a state variable that is generated as a struct, returns that variable.
    fn as_struct_variable(self, value: &Expr) -> Option<VarId> {
        match value.kind {
            ExprKind::When(id) | ExprKind::After(id) => Some(id).filter(|id| self.has_struct(*id)),
            _ => None,
        }
    }

    /// Generates the destructuring of the struct variable `id` into `pats`, such as
    /// `let Ring { epoch, .. } = self.ring;`.
    fn emit_destructuring(
        self,
        scope: &Scope<'_>,
        id: VarId,
        pats: &[Pat],
        value: &Expr,
    ) -> TokenStream {
        let place = scope.emit_variable_place(id, matches!(value.kind, ExprKind::After(_)));
        let name = self.struct_name(id);
        let fields = self.struct_fields(id);
        if types::is_copy(&value.ty) {
            let read = pats.iter().zip(fields).filter(|(pat, _)| scope.is_pattern_read(pat));
            let named: Vec<_> =
                read.map(|(pat, field)| emit_field_entry(field, scope.emit_pattern(pat))).collect();
            if named.is_empty() {
                return TokenStream::new();
            }
            let rest = (named.len() < pats.len()).then(|| quote!(..));
            return quote!(let #name { #(#named,)* #rest } = #place;);
        }
        // Components that do not become locals are read in place.
        let parts = pats.iter().zip(fields).zip(types::bindable_parts(&value.ty));
        let parts =
            parts.filter(|((pat, _), _)| scope.is_pattern_read(pat) && !scope.is_place_alias(pat));
        let parts = parts.map(|((pat, field), ty)| {
            self.context.used.copies.record_component(pat);
            let pat = scope.emit_pattern(pat);
            let clone = (!types::is_copy(ty)).then(|| quote!(.clone()));
            quote!(let #pat = #place.#field #clone;)
        });
        quote!(#(#parts)*)
    }
}

/// If `stmt` can be written as a guard clause, returns the condition for the early return and the
/// statements after it. This applies if `stmt` acts only when a compound condition is false, as in
/// `if a or b then s else …`.
fn as_guard_clause<'s>(scope: &Scope<'_>, stmt: &'s Stmt) -> Option<(&'s Expr, &'s [Stmt])> {
    let StmtKind::If(condition, yes, no) = &stmt.kind else { return None };
    let (excluded, rest) = match (&condition.kind, &yes[..], &no[..]) {
        (ExprKind::Unary(Unary::Not, excluded), [_, ..], []) => (&**excluded, yes),
        (_, [], [_, ..]) => (condition, no),
        _ => return None,
    };
    let is_compound = matches!(excluded.kind, ExprKind::And(..) | ExprKind::Or(..));
    (is_compound && scope.replacement(stmt).is_none()).then_some((excluded, rest))
}

/// Unwraps `block` as long as it consists of a single `if` without `else`, and returns the
/// conditions and the innermost block. For example, `if a { if b { s } }` gives `[a, b]` and `s`.
fn flatten_nested_ifs<'s>(scope: &Scope<'_>, mut block: &'s [Stmt]) -> (Vec<&'s Expr>, &'s [Stmt]) {
    let mut conditions = Vec::new();
    while let [only @ Stmt { kind: StmtKind::If(condition, yes, no), .. }] = block
        && no.is_empty()
        && !matches!(condition.kind, ExprKind::Let(..))
        && scope.replacement(only).is_none()
    {
        conditions.extend(scope.remaining_condition(condition));
        block = yes;
    }
    (conditions, block)
}
