//! Generates the named functions of the system, function values, and calls of both.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::recursion::TailCalls;
use evc_ir::{Expr, ExprKind, Function, FunctionId, LocalId, Pat, Reason, Ty, Unary, visit};
use proc_macro2::TokenStream;
use quote::{format_ident, quote};

use crate::rust::expressions::scope::Scope;
use crate::rust::expressions::{Level, strip_question_mark, tight};
use crate::rust::{Context, emit_declaration_doc, types};

impl Context<'_> {
    /// Generates all used functions in source order: first the methods of `Spec`, then the free
    /// functions.
    pub(crate) fn emit_functions(&self) -> TokenStream {
        let all = (0..).map(FunctionId).take(self.system.functions.len());
        let mut used: Vec<_> = all.filter(|id| self.facts.function(*id).is_used).collect();
        used.sort_by_key(|id| self.system[*id].span);
        let mut methods = Vec::new();
        let mut free = Vec::new();
        for id in used {
            let items = if self.facts.function(id).is_method { &mut methods } else { &mut free };
            items.push(self.emit_function(id, &self.system[id]));
        }
        let spec = self.emit_spec_struct(&methods);
        quote!(#spec #(#free)*)
    }

    /// Generates the `fn` item for `function`. It returns a `Result` if it may fail, and its tail
    /// calls become a loop.
    fn emit_function(&self, id: FunctionId, function: &Function) -> TokenStream {
        let known = self.facts.function(id);
        let scope = Scope::of_function(self, id);
        let result = self.emit_type_of(&function.body);
        let is_accessor = self.facts.accessors.contains_key(&id);
        // Without a lifetime, the result of a method would borrow the receiver.
        let lifetime = (is_accessor && known.is_method).then(|| quote!('a));
        let result = if is_accessor { quote!(&#lifetime #result) } else { result };
        let (opened, body) =
            if known.loops { Default::default() } else { split_parameter_patterns(function) };
        let body = body.unwrap_or(&function.body);
        let mut changed = BTreeSet::new();
        let (body, result) = match (known.loops, known.faults) {
            (_, faults) if function.is_range() => {
                let range = scope.try_emit_range(body).expect("the body is a range");
                let result = quote!(std::ops::Range<i64>);
                if faults {
                    // In `from..to?`, the final `?` belongs to the upper end.
                    let call =
                        strip_question_mark(&range).filter(|_| !self.facts.is_short_range(body));
                    (call.unwrap_or_else(|| quote!(Ok(#range))), quote!(Result<#result, Fault>))
                } else {
                    (quote!(#range), result)
                }
            }
            (true, _) => {
                let turn = scope.emit_loop_iteration(id, body, &mut changed);
                let body = quote!(let mut turns = depth::Turns::new(); loop { #turn });
                (body, quote!(Result<#result, Fault>))
            }
            (false, true) => (scope.emit_tail_result(body), quote!(Result<#result, Fault>)),
            (false, false) => (scope.emit_tail_expr(body), result),
        };
        let receiver = known.is_method.then(|| quote!(&self));
        let declared =
            function.locals.iter().take(function.params).enumerate().map(|(index, local)| {
                let is_option = self.facts.options.is_option_param(id, LocalId(index as u32));
                let id = LocalId(index as u32);
                let pat = opened.get(&id).map_or_else(
                    || scope.emit_pattern(&Pat::Local(id)),
                    |it| scope.emit_pattern_for_type(it, &local.ty),
                );
                let name = pat;
                let ty = match &local.ty {
                    Ty::List(element) if scope.slices.is_slice(id) => {
                        let element = self.emit_type(element);
                        quote!(&[#element])
                    }
                    ty if is_option => self.emit_option_type(ty),
                    ty => self.emit_type(ty),
                };
                let changes = changed.contains(&index).then(|| quote!(mut));
                let borrows = scope.borrows.is_reference(id).then(|| quote!(&#lifetime));
                quote!(#changes #name: #borrows #ty)
            });
        let args: Vec<_> = receiver.into_iter().chain(declared).collect();
        let doc = self.emit_function_doc(function);
        let name = self.names.functions.get(id.index());
        let generics = lifetime.map(|lifetime| quote!(<#lifetime>));
        quote!(#doc fn #name #generics (#(#args),*) -> #result { #body })
    }

    /// Generates the doc comment of `function`, with its source location.
    pub(crate) fn emit_function_doc(&self, function: &Function) -> TokenStream {
        let otherwise = format!("The function `{}`.", function.name);
        emit_declaration_doc(
            function.doc.as_deref(),
            &otherwise,
            &self.cite_location(function.span),
        )
    }
}

/// Splits off the `let`s that destructure parameters at the start of `function`. Returns their
/// patterns by parameter, and the rest of the body. A pattern is split off only if its parameter is
/// not read elsewhere.
fn split_parameter_patterns(function: &Function) -> (BTreeMap<LocalId, &Pat>, Option<&Expr>) {
    let mut patterns = BTreeMap::new();
    let mut body = &function.body;
    while let ExprKind::Let(pat @ Pat::Tuple(_), value, rest) = &body.kind
        && let ExprKind::Local(id) = value.kind
        && id.index() < function.params
        && !visit::any_subexpr(rest, &|kind| *kind == value.kind)
    {
        patterns.insert(id, pat);
        body = rest;
    }
    (patterns, Some(body))
}

/// Returns whether `expr` does more with `param` than pass it on unchanged in tail calls.
fn is_param_needed(tail_calls: TailCalls<'_>, param: LocalId, expr: &Expr) -> bool {
    let is_param = |expr: &Expr| expr.kind == ExprKind::Local(param);
    let recurs = tail_calls.tail_call_arguments(expr).is_some();
    let passes_on = |at: usize, part: &Expr| recurs && at == param.index() && is_param(part);
    let mut parts = visit::parts(expr).into_iter().enumerate();
    is_param(expr)
        || parts.any(|(at, part)| !passes_on(at, part) && is_param_needed(tail_calls, param, part))
}

impl Scope<'_> {
    /// Generates the loop body for function `id`, which has tail calls. Each path either returns a
    /// value, or assigns new values to the parameters. The indices of assigned parameters are added
    /// to `changed`.
    fn emit_loop_iteration(
        &self,
        id: FunctionId,
        expr: &Expr,
        changed: &mut BTreeSet<usize>,
    ) -> TokenStream {
        let tail_calls = TailCalls::of_function(id, &self.context.system[id]);
        match &expr.kind {
            ExprKind::And(first, last) if tail_calls.may_end_in_tail_call(last) => {
                let last = self.emit_loop_iteration(id, last, changed);
                let first = self.emit_without_clone(first);
                quote!(if #first { #last } else { return Ok(false); })
            }
            ExprKind::Or(first, last) if tail_calls.may_end_in_tail_call(last) => {
                let last = self.emit_loop_iteration(id, last, changed);
                let first = self.emit_without_clone(first);
                quote!(if #first { return Ok(true); } else { #last })
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.emit_loop_iteration(id, body, changed);
                let definition = self.emit_let(pat, value);
                quote!(#definition #body)
            }
            ExprKind::If(condition, yes, no) => {
                let yes = self.emit_loop_iteration(id, yes, changed);
                let no = self.emit_loop_iteration(id, no, changed);
                let condition = self.emit_without_clone(condition);
                quote!(if #condition { #yes } else { #no })
            }
            ExprKind::Case(value, arms) => {
                let arms = arms
                    .iter()
                    .map(|(shape, arm)| (shape, self.emit_loop_iteration(id, arm, changed)));
                self.emit_case_of_blocks(value, arms.collect())
            }
            _ if let Some(args) = tail_calls.tail_call_arguments(expr) => {
                let next = self.emit_tail_call_assignment(id, args, changed);
                let site = self.context.emit_site(expr.span);
                quote!(turns.next(#site)?; #next)
            }
            _ => {
                let value = self.emit_tail_result(expr);
                quote!(return #value;)
            }
        }
    }

    /// Generates the assignment of a tail call's `args` to the parameters, such as
    /// `(n, sum) = (a, b);`. The indices of assigned parameters are added to `changed`.
    fn emit_tail_call_assignment(
        &self,
        id: FunctionId,
        args: &[Expr],
        changed: &mut BTreeSet<usize>,
    ) -> TokenStream {
        let function = &self.context.system[id];
        let args = args.iter().zip((0..).map(LocalId));
        let (same, new): (Vec<_>, Vec<_>) =
            args.partition(|(arg, param)| arg.kind == ExprKind::Local(*param));
        // The next iteration needs the parameters that keep their values, so no argument may move
        // them.
        let same: Vec<_> = same.into_iter().map(|(arg, _)| arg).collect();
        let assigned = new.into_iter().map(|(arg, param)| {
            if arg.ty != Ty::Unit
                && is_param_needed(TailCalls::of_function(id, function), param, &function.body)
            {
                changed.insert(param.index());
                self.record_read(param, true);
                let name = self.local_name(param);
                if self.slices.is_slice(param) {
                    return (quote!(#name), self.emit_list_reference(arg));
                }
                return (quote!(#name), self.with_later_reads(&same, || self.emit_value(arg)));
            }
            (quote!(_), self.with_later_reads(&same, || self.emit_typed_value(arg)))
        });
        let (names, values): (Vec<_>, Vec<_>) = assigned.unzip();
        match (&names[..], &values[..]) {
            ([], []) => TokenStream::new(),
            ([name], [value]) => quote!(#name = #value;),
            _ => quote!((#(#names),*) = (#(#values),*);),
        }
    }

    /// Generates the arguments for a call of function `id`. A borrowed argument lives until the
    /// call, so later arguments do not move it. If `are_defined`, the arguments are bound to
    /// variables first, so none may point into a temporary value.
    fn emit_arguments(&self, id: FunctionId, args: &[Expr], are_defined: bool) -> Vec<TokenStream> {
        let borrowed = self.context.facts.borrowed_params_of(id);
        let mut lent = Vec::new();
        let args = args.iter().zip((0..).map(LocalId)).map(|(arg, param)| {
            if !borrowed.contains(&param) && !self.context.facts.slices(id).is_slice(param) {
                return self.with_later_reads(&lent, || self.emit_inferred_value(arg));
            }
            if are_defined && let Some(shared) = self.try_emit_reborrow(arg) {
                return shared;
            }
            if are_defined && self.is_place(arg) && !arg.is_path() {
                let copy = self.with_later_reads(&lent, || self.emit_value(arg));
                return quote!(&#copy);
            }
            let reference = self.with_later_reads(&lent, || self.emit_list_reference(arg));
            lent.extend(self.is_place(arg).then_some(arg));
            reference
        });
        args.collect()
    }

    /// Generates a call of the named function `id`, with `?` if it may fail. A call that counts
    /// towards the recursion depth is wrapped in `depth::deeper`.
    pub fn emit_function_call(
        &self,
        id: FunctionId,
        args: &[Expr],
        span: evc_base::Span,
    ) -> TokenStream {
        let known = self.context.facts.function(id);
        let name = self.context.names.functions.get(id.index());
        let receiver = known.is_method.then(|| self.emit_spec_receiver()).into_iter();
        let is_deeper = known.counts;
        let (early, values) = if is_deeper && args.iter().any(|arg| self.must_evaluate_early(arg)) {
            self.emit_argument_variables(id, args)
        } else {
            (TokenStream::new(), self.emit_arguments(id, args, false))
        };
        let call = quote!(#(#receiver.)* #name(#(#values),*));
        let site = self.context.emit_site(span);
        let placed = (known.is_placeless && !self.context.sources.is_library(span))
            .then(|| quote!(.map_err(|fault| fault.at(#site))));
        match (is_deeper, known.faults) {
            (true, faults) => {
                let call = if faults { call } else { quote!(Ok(#call)) };
                let deeper = quote!(depth::deeper(#site, || #call)#placed?);
                if early.is_empty() { deeper } else { quote!({ #early #deeper }) }
            }
            (false, true) => quote!(#call #placed?),
            (false, false) => call,
        }
    }

    /// Returns whether `arg` must be evaluated outside the closure that is passed to
    /// `depth::deeper`. There are two reasons: recursion in `arg` counts from the caller's depth,
    /// and a closure that moves one field of a record may capture all its fields.
    fn must_evaluate_early(&self, arg: &Expr) -> bool {
        let mut moves_field = false;
        visit::each_subexpr(arg, &mut |part| {
            let is_field = matches!(part.kind, ExprKind::Unary(Unary::Field(_), _));
            moves_field |= is_field && !types::is_copy(&part.ty) && self.is_last_read(part);
        });
        moves_field || self.may_recur(arg)
    }

    /// Returns whether `expr` may call a recursive function.
    fn may_recur(&self, expr: &Expr) -> bool {
        visit::any_subexpr(expr, &|kind| match kind {
            ExprKind::Invoke(id, _) => {
                let known = self.context.facts.function(*id);
                known.counts || known.faults
            }
            ExprKind::Call(..) => true,
            _ => false,
        })
    }

    /// Generates a `let` that binds `args` to variables before a call, as in
    /// `let (f_1, f_2) = (a, b);`. Returns it with the names of these variables.
    fn emit_argument_variables(
        &self,
        id: FunctionId,
        args: &[Expr],
    ) -> (TokenStream, Vec<TokenStream>) {
        let function = self.context.names.functions.get(id.index()).expect("it has a name");
        // A keyword is escaped as `r#loop` or `self_`.
        let function = function.to_string();
        let stem = function.trim_start_matches("r#").trim_end_matches('_');
        let names: Vec<_> = (1..=args.len()).map(|n| format_ident!("{stem}_{n}")).collect();
        let values = self.emit_arguments(id, args, true);
        let definition = match &names[..] {
            [only] => quote!(let #only = #(#values)*;),
            // Evaluate all arguments before binding any name, because a name may shadow a local.
            names => {
                let values = quote!((#(#values),*));
                quote!(let (#(#names),*) = #values;)
            }
        };
        (definition, names.iter().map(|name| quote!(#name)).collect())
    }

    /// Generates `let f = |x| …;` for the local `id`, a function value that is only ever called.
    pub fn emit_closure_definition(
        &self,
        id: LocalId,
        parameter: &Pat,
        body: &Expr,
        ty: &Ty,
    ) -> TokenStream {
        let name = self.emit_pattern(&Pat::Local(id));
        let closure = self.emit_closure(parameter, body, ty);
        quote!(let #name = #closure;)
    }

    /// Generates the closure `|parameter: A| -> Result<B, Fault> { body }` for a lambda of type
    /// `ty`.
    fn emit_closure(&self, parameter: &Pat, body: &Expr, ty: &Ty) -> TokenStream {
        let (from, to) = match ty {
            Ty::Function(from, to) => (self.emit_type(from), self.emit_type(to)),
            other => (self.emit_type(other), self.emit_type(other)),
        };
        // Generate the body first: a pattern is generated after all code that reads its locals.
        let body = self.emit_tail_result(body);
        let parameter = self.emit_pattern(parameter);
        quote!(|#parameter: #from| -> Result<#to, Fault> { #body })
    }

    /// Generates a lambda as `Function::new(move |…| …)`, preceded by copies of the values that it
    /// captures.
    pub fn emit_function_value(
        &self,
        parameter: &Pat,
        body: &Expr,
        ty: &Ty,
    ) -> (TokenStream, Level) {
        let captures = self.emit_captured_copies(parameter, body);
        let closure = self.with_captured_view(|| self.emit_closure(parameter, body, ty));
        let function = quote!(Function::new(move #closure));
        if captures.is_empty() {
            tight(function)
        } else {
            (quote!({ #(#captures)* #function }), Level::Block)
        }
    }

    /// Generates a call of the function value `function` with `argument`.
    pub fn emit_indirect_call(
        &self,
        function: &Expr,
        argument: &Expr,
        span: evc_base::Span,
    ) -> TokenStream {
        if let ExprKind::Local(id) = function.kind
            && self.is_closure(id)
        {
            self.record_read(id, true);
            let name = self.local_name(id);
            let argument = self.emit_value(argument);
            return quote!(#name(#argument)?);
        }
        if let (ExprKind::Param(id), ExprKind::SelfLoc) = (&function.kind, &argument.kind)
            && let Some(constant) = self.try_emit_cached_param(*id)
        {
            let site = self.context.emit_site(span);
            return quote!(#constant.get(#site)?);
        }
        if let ExprKind::Call(decider, first) = &function.kind
            && let ExprKind::Param(_) = decider.kind
            && first.ty == argument.ty
            && function.ty == Ty::Function(argument.ty.clone().into(), Ty::Bool.into())
        {
            let decider = self.emit_operand(decider, Level::Postfix);
            let site = self.context.emit_site(span);
            let first = self.emit_reference(first);
            let second = self.emit_reference(argument);
            return quote!(#decider.decide(#first, #second, #site)?);
        }
        let function = self.emit_operand(function, Level::Postfix);
        let argument = self.emit_value(argument);
        let site = self.context.emit_site(span);
        quote!(#function.call_at(#argument, #site)?)
    }

    /// Generates code that raises a run-time error for `reason`, such as
    /// `fault::raise(kind, site)?`. If `is_typed`, the call states the type of `expr`.
    pub fn emit_fault(&self, reason: &Reason, expr: &Expr, is_typed: bool) -> TokenStream {
        let site = self.context.emit_site(expr.span);
        let ty = is_typed.then(|| {
            let ty = self.context.emit_type_of(expr);
            let lent = self.borrows.must_yield_reference(expr).then(|| quote!(&));
            quote!(::<#lent #ty>)
        });
        let kind = match reason {
            Reason::Raised(text) => {
                let text = match &text.kind {
                    ExprKind::Str(text) => {
                        let text = text.as_str();
                        quote!(#text)
                    }
                    _ => self.emit_value(text),
                };
                return quote!(fault::raised #ty (#text, #site)?);
            }
            Reason::Hole => quote!(FaultKind::Hole),
            Reason::NoValue(name) => {
                let name = name.as_str();
                quote!(FaultKind::NoValue(#name.to_owned()))
            }
            Reason::WrongConstructor(name) => {
                let name = name.as_str();
                quote!(FaultKind::WrongConstructor(#name.to_owned()))
            }
        };
        quote!(fault::raise #ty (#kind, #site)?)
    }
}
