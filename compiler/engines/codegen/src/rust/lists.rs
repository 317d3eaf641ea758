//! Generates lists and bags that loops build, and folds over lists.
//!
//! Code that cannot fault uses iterators. Code that may fault uses loops, because `?` has to leave
//! them.

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Ty, Unary, visit};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use super::exprs::{Level, tight};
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

/// The element of a list or bag that is written with exactly one.
fn single(list: &Expr) -> Option<&Expr> {
    match &list.bare().kind {
        ExprKind::List(parts) | ExprKind::Bag(parts) if let [only] = &parts[..] => Some(only),
        _ => None,
    }
}

impl Scope<'_> {
    /// Whether a loop over a list must leave its elements in place.
    fn is_lent(&self, list: &Expr) -> bool {
        self.slices.slice(list).is_some() || (self.is_place(list) && !self.is_spent(list))
    }

    /// The source of a loop: the elements of a list or bag, by value.
    pub fn source(&self, expr: &Expr) -> TokenStream {
        let expr = expr.bare();
        if let ExprKind::Primitive(Primitive::FromUpto, args) = &expr.kind
            && let [from, to] = &args[..]
        {
            let from = self.typed(from, Level::Unary, true);
            let to = self.at(to, Level::Unary);
            return quote!(#from..#to);
        }
        if let Some(items) = self.fused(expr) {
            return items;
        }
        if !self.is_lent(expr) {
            return self.told(expr);
        }
        let list = self.list(expr);
        match expr.ty.element().is_some_and(types::is_copy) {
            true => quote!(#list.iter().copied()),
            false => quote!(#list.iter().cloned()),
        }
    }

    /// An iterator that computes the elements of a list one by one, if its loop allows that.
    fn fused(&self, list: &Expr) -> Option<TokenStream> {
        match &list.kind {
            _ if !self.borrows.is_fused(list) || self.slices.slice(list).is_some() => None,
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.told(first);
                let rest = self.source(rest);
                Some(quote!(std::iter::once(#first).chain(#rest)))
            }
            ExprKind::Each(pat, source, body) if !self.may_fault(body) => {
                let only = single(body)?;
                if matches!(only.kind, ExprKind::Local(id) if *pat == Pat::Local(id)) {
                    return Some(self.items(source));
                }
                let only = self.told(only);
                let (pat, items) = self.through_items(pat, source);
                Some(quote!(#items.map(|#pat| #only)))
            }
            _ => None,
        }
    }

    /// The pattern of a loop, and what it iterates over. To iterate over the entries of a map, no
    /// list is built. The code that reads the elements must be generated first.
    pub fn through(&self, pat: &Pat, list: &Expr) -> (TokenStream, TokenStream) {
        if self.borrows.is_iterated(list) {
            let (pat, source) =
                self.entry(pat, list).unwrap_or_else(|| (self.pat(pat), list.bare()));
            if let Ty::Bag(_) = source.ty {
                let source = self.list(source);
                return (pat, quote!(#source.iter()));
            }
            return (pat, self.elements_of(source));
        }
        if let Some((pat, map)) = self.entry(pat, list) {
            return (pat, self.value(map));
        }
        (self.pat(pat), self.source(list))
    }

    /// Like [`Self::through`], with an iterator.
    fn through_items(&self, pat: &Pat, list: &Expr) -> (TokenStream, TokenStream) {
        if self.borrows.is_iterated(list) {
            let (pat, source) =
                self.entry(pat, list).unwrap_or_else(|| (self.pat(pat), list.bare()));
            let source = self.list(source);
            return (pat, quote!(#source.iter()));
        }
        if let Some((pat, map)) = self.entry(pat, list) {
            let clone = (self.is_place(map) && !self.is_spent(map)).then(|| quote!(.clone()));
            let map = self.at(map, Level::Postfix);
            return (pat, quote!(#map #clone.into_iter()));
        }
        (self.pat(pat), self.items(list))
    }

    /// If a list consists of the entries of a map, returns the map and a pattern for its entries.
    /// The map has pairs of key and value, while in the list the components of the value follow the
    /// key directly. `None` if the pattern binds a whole entry and this makes a difference.
    fn entry<'e>(&self, pat: &Pat, list: &'e Expr) -> Option<(TokenStream, &'e Expr)> {
        let ExprKind::Primitive(Primitive::MapEntries, args) = &list.bare().kind else {
            return None;
        };
        let [map] = &args[..] else { return None };
        let Ty::Map(_, value) = &map.ty else { return None };
        let pat = match (pat, &**value) {
            _ if !types::is_flat_entry(list.bare().ty.element()?) => self.pat(pat),
            (Pat::Tuple(pats), Ty::Tuple(_)) => {
                let (key, value) = pats.split_first()?;
                let key = self.pat(key);
                let value = value.iter().map(|pat| self.pat(pat));
                quote!((#key, (#(#value),*)))
            }
            (Pat::Local(id), Ty::Tuple(_)) if self.reads(*id) => return None,
            _ => self.pat(pat),
        };
        Some((pat, map))
    }

    /// An iterator over the elements of a list or bag, by value.
    fn items(&self, expr: &Expr) -> TokenStream {
        let expr = expr.bare();
        if matches!(expr.kind, ExprKind::Primitive(Primitive::FromUpto, _)) {
            let source = self.source(expr);
            return quote!((#source));
        }
        if let Some(items) = self.fused(expr) {
            return items;
        }
        if self.is_lent(expr) {
            return self.source(expr);
        }
        let list = self.typed(expr, Level::Postfix, true);
        quote!(#list.into_iter())
    }

    /// A list or bag that joins the results of a loop body for each element of a source.
    pub fn each(&self, pat: &Pat, source: &Expr, body: &Expr, expr: &Expr) -> (TokenStream, Level) {
        let ty = self.ty(&expr.ty);
        if self.may_fault(body) {
            return self.joined(expr);
        }
        let same = |expr: &Expr| match (pat, &expr.kind) {
            (Pat::Local(a), ExprKind::Local(b)) => a == b,
            _ => false,
        };
        match single(body) {
            Some(only) if same(only) => {
                let items = self.items(source);
                tight(quote!(#items.collect::<#ty>()))
            }
            Some(only) => {
                if let Some(parts) = self.parts_of_entries(pat, source, only) {
                    return tight(quote!(#parts.collect::<#ty>()));
                }
                let only = self.value(only);
                let (pat, items) = self.through_items(pat, source);
                tight(quote!(#items.map(|#pat| #only).collect::<#ty>()))
            }
            None if same(body.bare()) => {
                let items = self.items(source);
                tight(quote!(#items.flatten().collect::<#ty>()))
            }
            None => self.joined(expr),
        }
    }

    /// The keys or the values of a map that is read again later; only these are copied.
    fn parts_of_entries(&self, pat: &Pat, list: &Expr, only: &Expr) -> Option<TokenStream> {
        let (Pat::Tuple(pats), ExprKind::Local(id)) = (pat, &only.kind) else { return None };
        let (ExprKind::Primitive(Primitive::MapEntries, args), [key, value]) =
            (&list.bare().kind, &pats[..])
        else {
            return None;
        };
        let map = args.first().filter(|map| self.is_place(map) && !self.is_spent(map))?;
        let part = self.local(*id);
        let copied = if types::is_copy(&only.ty) { quote!(*#part) } else { quote!(#part.clone()) };
        let entry = match (*key == Pat::Local(*id), *value == Pat::Local(*id)) {
            (true, _) => quote!((#part, _)),
            (_, true) => quote!((_, #part)),
            _ => return None,
        };
        let map = self.at(map, Level::Postfix);
        Some(quote!(#map.iter().map(|#entry| #copied)))
    }

    /// A list or bag that statements build step by step.
    pub fn joined(&self, expr: &Expr) -> (TokenStream, Level) {
        let ty = self.ty(&expr.ty);
        let parts = self.parts(expr);
        let new = match expr.ty {
            Ty::List(_) => quote!(Vec::new()),
            _ => quote!(Bag::new()),
        };
        let block = match adds(expr) {
            true => quote!({ let mut joined: #ty = #new; #parts joined }),
            false => quote!({ #parts let joined: #ty = #new; joined }),
        };
        (block, Level::Block)
    }

    /// Statements that append the elements of a list or bag to `joined`.
    fn parts(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let parts = parts.iter().map(|part| self.value(part));
                quote!(#(joined.push(#parts);)*)
            }
            ExprKind::Each(pat, source, body) => {
                let body = self.parts(body);
                let (pat, source) = self.through(pat, source);
                quote!(for #pat in #source { #body })
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.place(condition);
                let yes = self.parts(yes);
                let no = self.parts(no);
                match (yes.is_empty(), no.is_empty()) {
                    (_, true) => quote!(if #condition { #yes }),
                    (true, false) => quote!(if !(#condition) { #no }),
                    (false, false) => quote!(if #condition { #yes } else { #no }),
                }
            }
            ExprKind::Case(value, arms) => {
                let arms = arms.iter().map(|(shape, arm)| (shape, self.parts(arm)));
                self.block_choice(value, arms.collect())
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.parts(body);
                let definition = self.definition(pat, value);
                quote!(#definition #body)
            }
            ExprKind::Binary(Binary::Append, a, b) => {
                let a = self.parts(a);
                let b = self.parts(b);
                quote!(#a #b)
            }
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.value(first);
                let rest = self.parts(rest);
                quote!(joined.push(#first); #rest)
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => self.parts(inner),
            _ => {
                let source = self.source(expr);
                quote!(joined.extend(#source);)
            }
        }
    }

    /// A fold over a list.
    pub fn fold(&self, fold: &Fold, expr: &Expr) -> (TokenStream, Level) {
        let faults = self.may_fault(&fold.step);
        let plain = !self.may_fault(expr);
        match fold.kind {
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
        let condition = match keeps_yes {
            true => self.place(condition),
            false => self.negation(condition).0,
        };
        // The closure gets references; it can only use parts that are `Copy`.
        let Ty::Map(key_ty, value_ty) = &map.ty else { return None };
        let copied = |pat: &Pat, ty: &Ty| match (self.reads_any(pat), types::is_copy(ty)) {
            (false, _) => Some(quote!(_)),
            (true, true) => {
                let pat = self.pat(pat);
                Some(quote!(&#pat))
            }
            (true, false) => None,
        };
        let value = match (value, &**value_ty) {
            ([value], ty) => copied(value, ty)?,
            (values, ty) => copied(&Pat::Tuple(values.to_vec()), ty)?,
        };
        let key = copied(key, key_ty)?;
        Some(quote!(|#key, #value| #condition))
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
        let test = self.value(test);
        let (element, items) = self.through_items(&fold.element, &fold.list);
        Some(tight(quote!(#items.#method(|#element| #test))))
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
        // The closure gets a reference to an item, and has to copy it.
        let are_copied = self.borrows.is_iterated(&fold.list) || fold.list.ty.element()?.is_plain();
        if !counts || !is_from_zero || !are_copied {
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
