//! Generates lists and bags that loops build, and folds over lists.
//!
//! Code that cannot fault uses iterators. Code that may fault uses loops, because `?` has to leave
//! them.

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Ty, Unary, visit};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::exprs::{Level, extremum, tight};
use super::iterators::read_by;
use super::scope::Scope;
use super::types;
use super::updates::Target;

/// Whether the statements that build a list or bag add an element anywhere.
fn adds(expr: &Expr) -> bool {
    expr.results().into_iter().any(|result| match &result.kind {
        ExprKind::List(parts) | ExprKind::Bag(parts) => !parts.is_empty(),
        ExprKind::Each(_, _, inner) | ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
            adds(inner)
        }
        ExprKind::Binary(Binary::Append, a, b) => adds(a) || adds(b),
        _ => true,
    })
}

impl Scope<'_> {
    /// A list or bag that contains the results of loops.
    pub fn joined(&self, expr: &Expr) -> (TokenStream, Level) {
        if self.is_collected(expr) {
            return self.collected(expr);
        }
        let filled = self.filled(&format_ident!("joined"), expr);
        (quote!({ #filled joined }), Level::Block)
    }

    /// Statements that define a list or bag, and build it step by step.
    pub fn filled(&self, name: &Ident, expr: &Expr) -> TokenStream {
        let ty = self.ty(&expr.ty);
        let parts = self.parts(name, expr);
        let kind = if matches!(expr.ty, Ty::List(_)) { quote!(Vec) } else { quote!(Bag) };
        let changes = adds(expr).then(|| quote!(mut));
        quote!(let #changes #name: #ty = #kind::new(); #parts)
    }

    /// Statements that append the elements of a list or bag to another one.
    fn parts(&self, to: &Ident, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let parts = parts.iter().map(|part| self.value(part));
                quote!(#(#to.push(#parts);)*)
            }
            ExprKind::Each(pat, source, body) => {
                let body = self.parts(to, body);
                let (pat, source) = self.through(pat, source);
                quote!(for #pat in #source { #body })
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.place(condition);
                let yes = self.parts(to, yes);
                let no = self.parts(to, no);
                match (yes.is_empty(), no.is_empty()) {
                    (_, true) => quote!(if #condition { #yes }),
                    (true, false) => quote!(if !(#condition) { #no }),
                    (false, false) => quote!(if #condition { #yes } else { #no }),
                }
            }
            ExprKind::Case(value, arms) => {
                let arms = arms.iter().map(|(shape, arm)| (shape, self.parts(to, arm)));
                self.block_choice(value, arms.collect())
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.parts(to, body);
                let definition = self.definition(pat, value);
                quote!(#definition #body)
            }
            ExprKind::Binary(Binary::Append, a, b) => {
                let a = self.parts(to, a);
                let b = self.parts(to, b);
                quote!(#a #b)
            }
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.value(first);
                let rest = self.parts(to, rest);
                quote!(#to.push(#first); #rest)
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => self.parts(to, inner),
            _ => {
                let source = self.added_elements(expr);
                quote!(#to.extend(#source);)
            }
        }
    }

    /// A fold over a list.
    pub fn fold(&self, fold: &Fold, expr: &Expr) -> (TokenStream, Level) {
        let faults = self.may_fault(&fold.step);
        let plain = !self.may_fault(expr);
        match fold.kind {
            FoldKind::Forward if self.is_collected(expr) => self.collected(expr),
            FoldKind::Forward if let Some(extreme) = self.extreme(fold) => tight(extreme),
            FoldKind::Forward => {
                if let Some(keeps) = self.keeps(fold) {
                    let map = self.value(&fold.start);
                    return tight(quote!(map::retained(#map, #keeps)));
                }
                let known = if plain {
                    self.quantified(fold).or_else(|| self.counting(fold))
                } else {
                    None
                };
                known.or_else(|| self.changing(fold)).unwrap_or_else(|| match plain {
                    true => {
                        let step = self.value(&fold.step);
                        let (element, items) = self.through_items(&fold.element, &fold.list);
                        self.folded(fold, &step, &element, &items)
                    }
                    false => self.forward(fold),
                })
            }
            FoldKind::Writing => self.writing(fold),
            FoldKind::Backward if plain && fold.tail == Pat::Wild => {
                let step = self.value(&fold.step);
                let element = self.pat(&fold.element);
                let items = self.items(&fold.list);
                self.folded(fold, &step, &element, &quote!(#items.rev()))
            }
            FoldKind::Backward => self.backward(fold, faults),
        }
    }

    /// If a fold only removes entries from a map, returns the condition under which it keeps an
    /// entry: `map-fold (\rest. \k. \v. if p k then map-remove k rest else rest) m m`
    pub fn keeps(&self, fold: &Fold) -> Option<TokenStream> {
        let (ExprKind::If(condition, yes, no), Pat::Local(rest)) = (&fold.step.kind, &fold.state)
        else {
            return None;
        };
        let (Pat::Tuple(pats), ExprKind::Primitive(Primitive::MapEntries, of)) =
            (&fold.element, &fold.list.bare().kind)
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
            || self.borrows.is_iterated(&fold.list)
            || self.may_fault(condition)
            || visit::any(condition, &|kind| *kind == ExprKind::Local(*rest))
        {
            return None;
        }
        // The closure gets references.
        let test = self.predicate(condition, keeps_yes);
        let Ty::Map(key_ty, value_ty) = &map.ty else { return None };
        let copied = |pat: &Pat, ty: &Ty| {
            let read = read_by(pat, &[condition]);
            let copy = (self.reads_any(&read) && types::is_copy(ty)).then(|| quote!(&));
            let code = self.pat(&read);
            (types::is_copy(ty) || self.only_inspects(pat, condition)).then(|| quote!(#copy #code))
        };
        let value = match (value, &**value_ty) {
            ([value], ty) => copied(value, ty)?,
            (values, ty) => copied(&Pat::Tuple(values.to_vec()), ty)?,
        };
        let key = copied(key, key_ty)?;
        Some(quote!(|#key, #value| #test))
    }

    /// A fold that finds the greatest or the least element: `list_accum imax 0 xs`
    pub fn extreme(&self, fold: &Fold) -> Option<TokenStream> {
        let (function, a, b) = extremum(&fold.step)?;
        let binds =
            |pat: &Pat, it: &Expr| matches!(it.kind, ExprKind::Local(id) if *pat == Pat::Local(id));
        let is_ordered = self.may_fault(&fold.list) && self.may_fault(&fold.start);
        (binds(&fold.state, a) && binds(&fold.element, b) && !is_ordered).then(|| {
            let items = self.items(&fold.list);
            let start = self.value(&fold.start);
            quote!(#items.fold(#start, #function))
        })
    }

    /// A fold that changes its state in place.
    fn changing(&self, fold: &Fold) -> Option<(TokenStream, Level)> {
        let Pat::Local(id) = fold.state else { return None };
        let state = self.local(id);
        let changes = self.changes(fold, &quote!(#state))?;
        let ty = self.ty(&fold.start.ty);
        let start = self.fitted(&fold.start);
        Some((quote!({ let mut #state: #ty = #start; #changes #state }), Level::Block))
    }

    /// The loop of a fold that keeps its state in another place, and changes it there.
    pub fn changes_at(&self, fold: &Fold, place: &TokenStream) -> Option<TokenStream> {
        let Pat::Local(id) = fold.state else { return None };
        // A function value captures a local by its name.
        let captures = |kind: &ExprKind| match kind {
            ExprKind::Lambda(_, body) => visit::any(body, &|kind| *kind == ExprKind::Local(id)),
            _ => false,
        };
        if visit::any(&fold.step, &captures) {
            return None;
        }
        self.standing_for(id, place.clone(), || self.changes(fold, place))
    }

    /// The loop of a fold that changes its state in place, where the state is the given place.
    fn changes(&self, fold: &Fold, place: &TokenStream) -> Option<TokenStream> {
        let Pat::Local(id) = fold.state else { return None };
        let is_state = |part: &Expr| part.kind == ExprKind::Local(id);
        if fold.step.results().into_iter().all(is_state) {
            return None;
        }
        let step = self.changed(&Target::new(place, &is_state), &fold.step)?;
        let (element, source) = self.through(&fold.element, &fold.list);
        Some(quote!(for #element in #source { #step }))
    }

    /// A fold that tests whether any element satisfies a condition, or whether all do:
    /// `list_accum (\found. \x. found or p x) false xs`
    fn quantified(&self, fold: &Fold) -> Option<(TokenStream, Level)> {
        let Pat::Local(state) = fold.state else { return None };
        let (so_far, test, method) = match (&fold.step.kind, &fold.start.kind) {
            (ExprKind::Or(found, test), ExprKind::Bool(false)) => (found, test, quote!(any)),
            (ExprKind::And(holds, test), ExprKind::Bool(true)) => (holds, test, quote!(all)),
            _ => return None,
        };
        let is_state = |kind: &ExprKind| *kind == ExprKind::Local(state);
        if !is_state(&so_far.kind) || visit::any(test, &is_state) {
            return None;
        }
        if let Some(membership) = self.membership_test(fold, test) {
            return Some(membership);
        }
        let test = self.value(test);
        let (element, items) = self.through_items(&fold.element, &fold.list);
        Some(tight(quote!(#items.#method(|#element| #test))))
    }

    /// A quantifier that only searches for a value: `exists x in xs : x = y`, or its negation.
    fn membership_test(&self, fold: &Fold, test: &Expr) -> Option<(TokenStream, Level)> {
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
        let is_search =
            is_element(&element.kind) && sought.is_path() && !visit::any(sought, &is_element);
        (is_search && self.is_place(fold.list.bare())).then(|| {
            let list = self.list(fold.list.bare());
            let sought = self.looked_at(sought);
            let test = quote!(#list.contains(#sought));
            if is_negated { (quote!(!#test), Level::Unary) } else { tight(test) }
        })
    }

    /// A fold that counts the elements that satisfy a condition:
    /// `list_accum (\count. \x. if p x then count + 1 else count) 0 xs`
    fn counting(&self, fold: &Fold) -> Option<(TokenStream, Level)> {
        let (Pat::Local(state), ExprKind::If(test, yes, no)) = (&fold.state, &fold.step.kind)
        else {
            return None;
        };
        let ExprKind::Binary(Binary::Add, count, one) = &yes.kind else { return None };
        let is_state = |kind: &ExprKind| *kind == ExprKind::Local(*state);
        let counts = is_state(&count.kind) && is_state(&no.kind) && !visit::any(test, &is_state);
        let is_from_zero = fold.start.kind == ExprKind::Int(0) && one.kind == ExprKind::Int(1);
        if !counts || !is_from_zero || !self.can_copy(&fold.element, &fold.list, test) {
            return None;
        }
        let test = self.value(test);
        let (element, items) = self.through_items(&fold.element, &fold.list);
        Some((quote!(#items.filter(|&#element| #test).count() as i64), Level::Compare))
    }

    /// A fold that cannot fault, over the elements of an iterator.
    fn folded(
        &self,
        fold: &Fold,
        step: &TokenStream,
        element: &TokenStream,
        items: &TokenStream,
    ) -> (TokenStream, Level) {
        let state = self.pat(&fold.state);
        let start = self.told(&fold.start);
        tight(quote!(#items.fold(#start, |#state, #element| #step)))
    }

    /// The variable that holds the state of a fold, and the code that destructures it in the loop.
    fn state(&self, pat: &Pat) -> (TokenStream, TokenStream) {
        match pat {
            Pat::Local(id) => {
                let name = self.local(*id);
                (quote!(#name), TokenStream::new())
            }
            pat if self.reads_any(pat) => {
                let pat = self.pat(pat);
                (quote!(folded), quote!(let #pat = folded;))
            }
            _ => (quote!(folded), TokenStream::new()),
        }
    }

    fn forward(&self, fold: &Fold) -> (TokenStream, Level) {
        let step = self.value(&fold.step);
        let (element, source) = self.through(&fold.element, &fold.list);
        let ty = self.ty(&fold.start.ty);
        let start = self.fitted(&fold.start);
        let block = match self.named(&fold.state) {
            Some(names) => quote!({
                let (#(mut #names),*): #ty = #start;
                for #element in #source {
                    (#(#names),*) = #step;
                }
                (#(#names),*)
            }),
            None => {
                let (state, open) = self.state(&fold.state);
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

    /// Defines the components of a fold's final state as separate variables. The loop already uses
    /// the names in `parts`; a component that is not read afterwards keeps its name from the fold.
    pub fn folding(&self, parts: &[Pat], fold: &Fold) -> Option<TokenStream> {
        let (FoldKind::Forward, Pat::Tuple(pats)) = (fold.kind, &fold.state) else { return None };
        let ids = pats.iter().map(|pat| if let Pat::Local(id) = pat { Some(*id) } else { None });
        let ids: Vec<_> = ids.collect::<Option<_>>()?;
        for (id, part) in ids.iter().zip(parts) {
            match part {
                Pat::Local(name) if self.reads(*name) => self.rename(*id, self.local(*name)),
                Pat::Local(_) | Pat::Wild => {}
                Pat::Tuple(_) => return None,
            }
        }
        let step = self.value(&fold.step);
        let names = self.named(&fold.state)?;
        let (element, source) = self.through(&fold.element, &fold.list);
        let ty = self.ty(&fold.start.ty);
        let start = self.value(&fold.start);
        Some(quote! {
            let (#(mut #names),*): #ty = #start;
            for #element in #source {
                (#(#names),*) = #step;
            }
        })
    }

    /// The names of a tuple's components, if all are bound and read.
    fn named(&self, pat: &Pat) -> Option<Vec<Ident>> {
        let Pat::Tuple(pats) = pat else { return None };
        let names = pats.iter().map(|pat| match pat {
            Pat::Local(id) if self.reads(*id) => Some(self.local(*id)),
            _ => None,
        });
        names.collect()
    }

    fn writing(&self, fold: &Fold) -> (TokenStream, Level) {
        let step = self.value(&fold.step);
        let (state, open) = self.state(&fold.state);
        let (element, source) = self.through(&fold.element, &fold.list);
        let ty = self.ty(&fold.start.ty);
        let start = self.fitted(&fold.start);
        let part = types::components(&fold.step.ty).last().map(|ty| self.ty(ty));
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

    /// A backward fold. If `faults`, its steps may fault, which matters only if their results are
    /// read.
    fn backward(&self, fold: &Fold, faults: bool) -> (TokenStream, Level) {
        if let (Pat::Local(id), true) = (&fold.state, faults) {
            self.make_lazy(*id);
        }
        let step = match faults {
            true => {
                let step = self.ending_well(&fold.step);
                quote!(fault::attempt(|| { #step }))
            }
            false => self.value(&fold.step),
        };
        let (state, _) = self.state(&fold.state);
        let element = self.pat(&fold.element);
        let ty = self.ty(&fold.start.ty);
        let start = self.fitted(&fold.start);
        let (ty, start, end) = match faults {
            true => (quote!(Result<#ty, Fault>), quote!(Ok(#start)), quote!(#state?)),
            false => (ty, start, state.clone()),
        };
        let (element, source) = match self.reads_any(&fold.tail) {
            true => {
                self.context.used.copies.record_value(&fold.list);
                let tail = self.pat(&fold.tail);
                let list = self.elements_of(&fold.list);
                (quote!((#element, #tail)), quote!(list::backward(#list)))
            }
            false => {
                let items = self.items(&fold.list);
                (element, quote!(#items.rev()))
            }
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
