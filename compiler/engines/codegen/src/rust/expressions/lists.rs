//! Generates lists and bags that loops build, and folds over lists.
//!
//! Code that cannot fail at run time uses iterators. Code that may fail uses loops, because a `?`
//! in a closure would leave only the closure.

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Ty, Unary, visit};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::iterators::without_unread_locals;
use super::scope::Scope;
use super::{Level, as_min_or_max, tight};
use crate::rust::types;
use crate::rust::updates::Target;

/// Returns whether the statements that build the list or bag `expr` add an element on any path.
fn adds_any_element(expr: &Expr) -> bool {
    expr.tail_expressions().into_iter().any(|result| match &result.kind {
        ExprKind::List(parts) | ExprKind::Bag(parts) => !parts.is_empty(),
        ExprKind::Each(_, _, inner) | ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
            adds_any_element(inner)
        }
        ExprKind::Binary(Binary::Append, a, b) => adds_any_element(a) || adds_any_element(b),
        _ => true,
    })
}

impl Scope<'_> {
    /// Generates a list or bag that loops build: by `collect` if possible, and otherwise by a block
    /// that fills a variable.
    pub fn emit_built_collection(&self, expr: &Expr) -> (TokenStream, Level) {
        if self.can_collect(expr) {
            return self.emit_collect(expr);
        }
        let filled = self.emit_filled_variable(&format_ident!("joined"), expr);
        (quote!({ #filled joined }), Level::Block)
    }

    /// Generates `let mut name = Vec::new();` (or a `Bag`), followed by the statements that add the
    /// elements of `expr`.
    pub fn emit_filled_variable(&self, name: &Ident, expr: &Expr) -> TokenStream {
        let ty = self.emit_type(&expr.ty);
        let parts = self.emit_append_statements(name, expr);
        let kind = if matches!(expr.ty, Ty::List(_)) { quote!(Vec) } else { quote!(Bag) };
        let changes = adds_any_element(expr).then(|| quote!(mut));
        quote!(let #changes #name: #ty = #kind::new(); #parts)
    }

    /// Generates statements that append the elements of the list or bag `expr` to the variable
    /// `to`. For example, `[x]` becomes `to.push(x);`.
    fn emit_append_statements(&self, to: &Ident, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let parts = parts.iter().map(|part| self.emit_value(part));
                quote!(#(#to.push(#parts);)*)
            }
            ExprKind::Each(pat, source, body) => {
                let body = self.emit_append_statements(to, body);
                let (pat, source) = self.emit_loop_header(pat, source);
                quote!(for #pat in #source { #body })
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.emit_without_clone(condition);
                let yes = self.emit_append_statements(to, yes);
                let no = self.emit_append_statements(to, no);
                match (yes.is_empty(), no.is_empty()) {
                    (_, true) => quote!(if #condition { #yes }),
                    (true, false) => quote!(if !(#condition) { #no }),
                    (false, false) => quote!(if #condition { #yes } else { #no }),
                }
            }
            ExprKind::Case(value, arms) => {
                let arms =
                    arms.iter().map(|(shape, arm)| (shape, self.emit_append_statements(to, arm)));
                self.emit_case_of_blocks(value, arms.collect())
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.emit_append_statements(to, body);
                let definition = self.emit_let(pat, value);
                quote!(#definition #body)
            }
            ExprKind::Binary(Binary::Append, a, b) => {
                let a = self.emit_append_statements(to, a);
                let b = self.emit_append_statements(to, b);
                quote!(#a #b)
            }
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.emit_value(first);
                let rest = self.emit_append_statements(to, rest);
                quote!(#to.push(#first); #rest)
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
                self.emit_append_statements(to, inner)
            }
            _ => {
                let source = self.emit_added_elements(expr);
                quote!(#to.extend(#source);)
            }
        }
    }

    /// Generates `fold` as an iterator method such as `any` or `fold` where possible, and otherwise
    /// as a loop.
    pub fn emit_fold(&self, fold: &Fold, expr: &Expr) -> (TokenStream, Level) {
        let faults = self.may_fault(&fold.step);
        let plain = !self.may_fault(expr);
        match fold.kind {
            FoldKind::Forward if self.can_collect(expr) => self.emit_collect(expr),
            FoldKind::Forward if let Some(extreme) = self.try_emit_min_max_fold(fold) => {
                tight(extreme)
            }
            FoldKind::Forward => {
                if let Some(keeps) = self.try_emit_retain_closure(fold) {
                    let map = self.emit_value(&fold.start);
                    return tight(quote!(map::retained(#map, #keeps)));
                }
                let known = if plain {
                    self.try_emit_any_or_all(fold).or_else(|| self.try_emit_count(fold))
                } else {
                    None
                };
                known.or_else(|| self.try_emit_in_place_fold(fold)).unwrap_or_else(|| {
                    if plain {
                        let step = self.emit_value(&fold.step);
                        let (element, items) =
                            self.emit_pattern_and_iterator(&fold.element, &fold.list);
                        self.emit_iterator_fold(fold, &step, &element, &items)
                    } else {
                        self.emit_forward_loop(fold)
                    }
                })
            }
            FoldKind::Writing => self.emit_writing_fold(fold),
            FoldKind::Backward if plain && fold.tail == Pat::Wild => {
                let step = self.emit_value(&fold.step);
                let element = self.emit_pattern(&fold.element);
                let items = self.emit_owned_iterator(&fold.list);
                self.emit_iterator_fold(fold, &step, &element, &quote!(#items.rev()))
            }
            FoldKind::Backward => self.emit_backward_loop(fold, faults),
        }
    }

    /// If `fold` only removes entries from a map, generates the closure for `retain`. For example,
    /// `map-fold (\rest. \k. \v. if p k then map-remove k rest else rest) m m` gives `|&k, _|
    /// !p(k)`.
    pub fn try_emit_retain_closure(&self, fold: &Fold) -> Option<TokenStream> {
        let (ExprKind::If(condition, yes, no), Pat::Local(rest)) = (&fold.step.kind, &fold.state)
        else {
            return None;
        };
        let (Pat::Tuple(pats), ExprKind::Primitive(Primitive::MapEntries, of)) =
            (&fold.element, &fold.list.without_conversions().kind)
        else {
            return None;
        };
        let [map] = &of[..] else { return None };
        let is_rest = |part: &Expr| part.kind == ExprKind::Local(*rest);
        let (key, value) = pats.split_first()?;
        let removes = |part: &Expr| match &part.kind {
            ExprKind::Primitive(Primitive::MapRemove, args) => {
                let is_key =
                    |of: &Expr| matches!(of.kind, ExprKind::Local(id) if *key == Pat::Local(id));
                matches!(&args[..], [of, map] if is_key(of) && is_rest(map))
            }
            _ => false,
        };
        let keeps_yes = match (removes(yes) && is_rest(no), is_rest(yes) && removes(no)) {
            (true, _) => false,
            (_, true) => true,
            _ => return None,
        };
        if !map.is_same(&fold.start)
            || self.borrows.is_iterated_by_reference(&fold.list)
            || self.may_fault(condition)
            || visit::any_subexpr(condition, &|kind| *kind == ExprKind::Local(*rest))
        {
            return None;
        }
        // The closure gets references.
        let test = self.emit_predicate(condition, keeps_yes);
        let Ty::Map(key_ty, value_ty) = &map.ty else { return None };
        let copied = |pat: &Pat, ty: &Ty| {
            let read = without_unread_locals(pat, &[condition]);
            let copy = (self.is_pattern_read(&read) && types::is_copy(ty)).then(|| quote!(&));
            let code = self.emit_pattern(&read);
            (types::is_copy(ty) || self.works_with_references(pat, condition))
                .then(|| quote!(#copy #code))
        };
        let value = match (value, &**value_ty) {
            ([value], ty) => copied(value, ty)?,
            (values, ty) => copied(&Pat::Tuple(values.to_vec()), ty)?,
        };
        let key = copied(key, key_ty)?;
        Some(quote!(|#key, #value| #test))
    }

    /// If `fold` finds the maximum or minimum, generates it with `i64::max` or `i64::min`. For
    /// example, `list_accum imax 0 xs` becomes `items.fold(0, i64::max)`.
    pub fn try_emit_min_max_fold(&self, fold: &Fold) -> Option<TokenStream> {
        let (function, a, b) = as_min_or_max(&fold.step)?;
        let binds =
            |pat: &Pat, it: &Expr| matches!(it.kind, ExprKind::Local(id) if *pat == Pat::Local(id));
        let is_ordered = self.may_fault(&fold.list) && self.may_fault(&fold.start);
        (binds(&fold.state, a) && binds(&fold.element, b) && !is_ordered).then(|| {
            let items = self.emit_owned_iterator(&fold.list);
            let start = self.emit_value(&fold.start);
            quote!(#items.fold(#start, #function))
        })
    }

    /// Generates `fold` as a block with a loop that updates a mutable accumulator in place, if its
    /// step allows that.
    fn try_emit_in_place_fold(&self, fold: &Fold) -> Option<(TokenStream, Level)> {
        let Pat::Local(id) = fold.state else { return None };
        let state = self.local_name(id);
        let changes = self.try_emit_update_loop(fold, &quote!(#state))?;
        let ty = self.emit_type(&fold.start.ty);
        let start = self.emit_inferred_value(&fold.start);
        Some((quote!({ let mut #state: #ty = #start; #changes #state }), Level::Block))
    }

    /// Generates a loop for `fold` that uses the existing `place` as its accumulator and updates it
    /// in place. Returns `None` if the step does not allow that, or if a lambda captures the
    /// accumulator.
    pub fn try_emit_fold_into_place(
        &self,
        fold: &Fold,
        place: &TokenStream,
    ) -> Option<TokenStream> {
        let Pat::Local(id) = fold.state else { return None };
        // A function value captures a local by its name.
        let captures = |kind: &ExprKind| match kind {
            ExprKind::Lambda(_, body) => {
                visit::any_subexpr(body, &|kind| *kind == ExprKind::Local(id))
            }
            _ => false,
        };
        if visit::any_subexpr(&fold.step, &captures) {
            return None;
        }
        self.with_local_as_place(id, place.clone(), || self.try_emit_update_loop(fold, place))
    }

    /// Generates the `for` loop of a fold whose accumulator is `place`. Returns `None` if the step
    /// never changes the accumulator, or cannot change it in place.
    fn try_emit_update_loop(&self, fold: &Fold, place: &TokenStream) -> Option<TokenStream> {
        let Pat::Local(id) = fold.state else { return None };
        let is_state = |part: &Expr| part.kind == ExprKind::Local(id);
        if fold.step.tail_expressions().into_iter().all(is_state) {
            return None;
        }
        let step = self.try_emit_in_place_update(&Target::new(place, &is_state), &fold.step)?;
        let (element, source) = self.emit_loop_header(&fold.element, &fold.list);
        Some(quote!(for #element in #source { #step }))
    }

    /// If `fold` tests whether any element or all elements satisfy a condition, generates it with
    /// `any` or `all`. For example, `list_accum (\found. \x. found or p x) false
    /// xs` becomes `items.any(|x| p(x))`.
    fn try_emit_any_or_all(&self, fold: &Fold) -> Option<(TokenStream, Level)> {
        let Pat::Local(state) = fold.state else { return None };
        let (so_far, test, method) = match (&fold.step.kind, &fold.start.kind) {
            (ExprKind::Or(found, test), ExprKind::Bool(false)) => (found, test, quote!(any)),
            (ExprKind::And(holds, test), ExprKind::Bool(true)) => (holds, test, quote!(all)),
            _ => return None,
        };
        let is_state = |kind: &ExprKind| *kind == ExprKind::Local(state);
        if !is_state(&so_far.kind) || visit::any_subexpr(test, &is_state) {
            return None;
        }
        if let Some(membership) = self.try_emit_contains(fold, test) {
            return Some(membership);
        }
        let test = self.emit_value(test);
        let (element, items) = self.emit_pattern_and_iterator(&fold.element, &fold.list);
        Some(tight(quote!(#items.#method(|#element| #test))))
    }

    /// If the quantifier `fold` only searches for a value, generates it with `contains`. For
    /// example, `exists x in xs : x = y` becomes `xs.contains(&y)`. The negated form is handled
    /// too.
    fn try_emit_contains(&self, fold: &Fold, test: &Expr) -> Option<(TokenStream, Level)> {
        let (ExprKind::Binary(op, a, b), Pat::Local(id)) = (&test.kind, &fold.element) else {
            return None;
        };
        let is_element = |kind: &ExprKind| *kind == ExprKind::Local(*id);
        let (element, sought) = if is_element(&a.kind) { (a, b) } else { (b, a) };
        let is_negated = match (op, &fold.start.kind) {
            (Binary::Equal, ExprKind::Bool(false)) => false,
            (Binary::Unequal, ExprKind::Bool(true)) => true,
            _ => return None,
        };
        let is_search = is_element(&element.kind)
            && sought.is_path()
            && !visit::any_subexpr(sought, &is_element);
        (is_search && self.is_place(fold.list.without_conversions())).then(|| {
            let list = self.emit_list_receiver(fold.list.without_conversions());
            let sought = self.emit_reference(sought);
            let test = quote!(#list.contains(#sought));
            if is_negated { (quote!(!#test), Level::Unary) } else { tight(test) }
        })
    }

    /// If `fold` counts the elements that satisfy a condition, generates
    /// `items.filter(…).count() as i64`. An example is `list_accum (\count. \x. if p x then count +
    /// 1 else count) 0 xs`.
    fn try_emit_count(&self, fold: &Fold) -> Option<(TokenStream, Level)> {
        let (Pat::Local(state), ExprKind::If(test, yes, no)) = (&fold.state, &fold.step.kind)
        else {
            return None;
        };
        let ExprKind::Binary(Binary::Add, count, one) = &yes.kind else { return None };
        let is_state = |kind: &ExprKind| *kind == ExprKind::Local(*state);
        let counts =
            is_state(&count.kind) && is_state(&no.kind) && !visit::any_subexpr(test, &is_state);
        let is_from_zero = fold.start.kind == ExprKind::Int(0) && one.kind == ExprKind::Int(1);
        if !counts || !is_from_zero || !self.can_filter_by_copy(&fold.element, &fold.list, test) {
            return None;
        }
        let test = self.emit_value(test);
        let (element, items) = self.emit_pattern_and_iterator(&fold.element, &fold.list);
        Some((quote!(#items.filter(|&#element| #test).count() as i64), Level::Compare))
    }

    /// Generates `items.fold(start, |state, element| step)` for a fold that cannot fail at run
    /// time.
    fn emit_iterator_fold(
        &self,
        fold: &Fold,
        step: &TokenStream,
        element: &TokenStream,
        items: &TokenStream,
    ) -> (TokenStream, Level) {
        let state = self.emit_pattern(&fold.state);
        let start = self.emit_typed_value(&fold.start);
        tight(quote!(#items.fold(#start, |#state, #element| #step)))
    }

    /// Generates the name of the variable that holds a fold's accumulator, and the `let` that
    /// destructures it into `pat` inside the loop, if one is needed.
    fn emit_accumulator_binding(&self, pat: &Pat) -> (TokenStream, TokenStream) {
        match pat {
            Pat::Local(id) => {
                let name = self.local_name(*id);
                (quote!(#name), TokenStream::new())
            }
            pat if self.is_pattern_read(pat) => {
                let pat = self.emit_pattern(pat);
                (quote!(folded), quote!(let #pat = folded;))
            }
            _ => (quote!(folded), TokenStream::new()),
        }
    }

    /// Generates a forward fold as a block with a `for` loop that reassigns the accumulator, so
    /// that the step can use `?`.
    fn emit_forward_loop(&self, fold: &Fold) -> (TokenStream, Level) {
        let step = self.emit_value(&fold.step);
        let (element, source) = self.emit_loop_header(&fold.element, &fold.list);
        let ty = self.emit_type(&fold.start.ty);
        let start = self.emit_inferred_value(&fold.start);
        let block = match self.component_names(&fold.state) {
            Some(names) => quote!({
                let (#(mut #names),*): #ty = #start;
                for #element in #source {
                    (#(#names),*) = #step;
                }
                (#(#names),*)
            }),
            None => {
                let (state, open) = self.emit_accumulator_binding(&fold.state);
                quote!({
                    let mut #state: #ty = #start;
                    for #element in #source {
                        #open
                        #state = #step;
                    }
                    #state
                })
            }
        };
        (block, Level::Block)
    }

    /// Generates `let (a, b) = fold` as a loop that updates each component in its own mutable
    /// variable. The loop already uses the names in `parts`. A component that is not read
    /// afterwards keeps its name from the fold. Returns `None` unless both patterns are flat
    /// tuples.
    pub fn try_emit_tuple_fold(&self, parts: &[Pat], fold: &Fold) -> Option<TokenStream> {
        let (FoldKind::Forward, Pat::Tuple(pats)) = (fold.kind, &fold.state) else { return None };
        let ids = pats.iter().map(|pat| if let Pat::Local(id) = pat { Some(*id) } else { None });
        let ids: Vec<_> = ids.collect::<Option<_>>()?;
        for (id, part) in ids.iter().zip(parts) {
            match part {
                Pat::Local(name) if self.is_local_read(*name) => {
                    self.rename_local(*id, self.local_name(*name))
                }
                Pat::Local(_) | Pat::Wild => {}
                Pat::Tuple(_) => return None,
            }
        }
        let step = self.emit_value(&fold.step);
        let names = self.component_names(&fold.state)?;
        let (element, source) = self.emit_loop_header(&fold.element, &fold.list);
        let ty = self.emit_type(&fold.start.ty);
        let start = self.emit_value(&fold.start);
        Some(quote! {
            let (#(mut #names),*): #ty = #start;
            for #element in #source {
                (#(#names),*) = #step;
            }
        })
    }

    /// If `pat` is a tuple of locals that are all read, returns their names.
    fn component_names(&self, pat: &Pat) -> Option<Vec<Ident>> {
        let Pat::Tuple(pats) = pat else { return None };
        let names = pats.iter().map(|pat| match pat {
            Pat::Local(id) if self.is_local_read(*id) => Some(self.local_name(*id)),
            _ => None,
        });
        names.collect()
    }

    /// Generates a loop for a fold whose step returns a new accumulator and a list of outputs. The
    /// result is the final accumulator and all outputs.
    fn emit_writing_fold(&self, fold: &Fold) -> (TokenStream, Level) {
        let step = self.emit_value(&fold.step);
        let (state, open) = self.emit_accumulator_binding(&fold.state);
        let (element, source) = self.emit_loop_header(&fold.element, &fold.list);
        let ty = self.emit_type(&fold.start.ty);
        let start = self.emit_inferred_value(&fold.start);
        let part = types::components(&fold.step.ty).last().map(|ty| self.emit_type(ty));
        let block = quote!({
            let mut #state: #ty = #start;
            let mut written: #part = Vec::new();
            for #element in #source {
                #open
                let made = #step;
                #state = made.0;
                written.extend(made.1);
            }
            (#state, written)
        });
        (block, Level::Block)
    }

    /// Generates a fold from the right as a loop. If `faults`, a step may fail, so the accumulator
    /// is a `Result` whose error is raised only when it is read.
    fn emit_backward_loop(&self, fold: &Fold, faults: bool) -> (TokenStream, Level) {
        if let (Pat::Local(id), true) = (&fold.state, faults) {
            self.make_lazy(*id);
        }
        let step = if faults {
            let step = self.emit_tail_result(&fold.step);
            quote!(fault::attempt(|| { #step }))
        } else {
            self.emit_value(&fold.step)
        };
        let (state, _) = self.emit_accumulator_binding(&fold.state);
        let element = self.emit_pattern(&fold.element);
        let ty = self.emit_type(&fold.start.ty);
        let start = self.emit_inferred_value(&fold.start);
        let (ty, start, end) = if faults {
            (quote!(Result<#ty, Fault>), quote!(Ok(#start)), quote!(#state?))
        } else {
            (ty, start, state.clone())
        };
        let (element, source) = if self.is_pattern_read(&fold.tail) {
            self.context.used.copies.record_value(&fold.list);
            let tail = self.emit_pattern(&fold.tail);
            let list = self.emit_list_reference(&fold.list);
            (quote!((#element, #tail)), quote!(list::backward(#list)))
        } else {
            let items = self.emit_owned_iterator(&fold.list);
            (element, quote!(#items.rev()))
        };
        let block = quote!({
            let mut #state: #ty = #start;
            for #element in #source {
                #state = #step;
            }
            #end
        });
        (block, Level::Block)
    }
}
