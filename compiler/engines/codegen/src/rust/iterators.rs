//! Generates iterators: the sources of loops, and chains of adapters for comprehensions.
//!
//! A comprehension is a chain if it cannot fault, because `?` would leave only a closure.

use evc_ir::moves::free;
use evc_ir::{Binary, Expr, ExprKind, FoldKind, LocalId, Pat, Primitive, Shape, Ty, Unary, visit};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::quote;

use super::exprs::{Level, tight};
use super::scope::Scope;
use super::types;

/// A loop that only adds to a new collection: `[result | pat in list, conditions]`.
struct Comprehension<'e> {
    pat: &'e Pat,
    list: &'e Expr,
    /// The conditions, each with the value that selects an element.
    conditions: Vec<(&'e Expr, bool)>,
    result: Contribution<'e>,
}

/// The contribution of a selected element. An item has one part, or a key and its value.
enum Contribution<'e> {
    Item(&'e [Expr]),
    /// An item if an option has a content, which the shape binds.
    Optional(&'e Expr, &'e Shape, &'e [Expr]),
    Nested(Box<Comprehension<'e>>),
}

impl Scope<'_> {
    /// The comprehension that builds a list, a bag or a map, if it can be a chain.
    fn comprehension<'e>(&self, expr: &'e Expr) -> Option<Comprehension<'e>> {
        let (pat, list, mut body, map) = match &expr.bare().kind {
            ExprKind::Each(pat, list, body) => (pat, &**list, &**body, None),
            ExprKind::Fold(fold)
                if let (FoldKind::Forward, Pat::Local(map)) = (fold.kind, &fold.state)
                    && let ExprKind::Primitive(Primitive::MapEmpty, _) = fold.start.kind =>
            {
                (&fold.element, &fold.list, &fold.step, Some(*map))
            }
            _ => return None,
        };
        if self.may_fault(body) || map.is_some_and(|map| !only_grows(map, body)) {
            return None;
        }
        let is_nothing = |it: &Expr| self.item(it, map).is_some_and(<[_]>::is_empty);
        let item = |it| self.item(it, map).filter(|parts| !parts.is_empty());
        let mut conditions = Vec::new();
        while let ExprKind::If(condition, yes, no) = &body.bare().kind
            && is_nothing(yes) != is_nothing(no)
        {
            conditions.push((&**condition, is_nothing(no)));
            body = if is_nothing(no) { yes } else { no };
        }
        let result = match &body.bare().kind {
            ExprKind::Case(option, arms)
                if let [(shape, some), (_, none)] = &arms[..]
                    && self.has_option_methods(option)
                    && is_nothing(none) =>
            {
                Contribution::Optional(option, shape, item(some)?)
            }
            // The inner iterator outlives the variables of the closure that makes it.
            ExprKind::Each(_, inner, rest)
                if self.borrows.is_iterated(list)
                    && self.borrows.is_iterated(inner)
                    && read_by(pat, &[rest]) == Pat::Wild =>
            {
                Contribution::Nested(self.comprehension(body)?.into())
            }
            _ => Contribution::Item(item(body)?),
        };
        let can_filter = conditions.iter().all(|(condition, _)| {
            self.can_copy(pat, list, condition) || self.only_inspects(pat, condition)
        });
        can_filter.then_some(Comprehension { pat, list, conditions, result })
    }

    /// The parts of the item that an expression adds to a list, or to a map; none if it adds
    /// nothing.
    pub fn item<'e>(&self, expr: &'e Expr, map: Option<LocalId>) -> Option<&'e [Expr]> {
        let is_map = |it: &Expr| map.is_some_and(|map| it.kind == ExprKind::Local(map));
        match &expr.bare().kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) if parts.len() <= 1 => Some(parts),
            ExprKind::Primitive(Primitive::MapPut, args) if args.last().is_some_and(is_map) => {
                if self.context.is_set(&expr.ty) {
                    return args.get(..1).filter(|_| args.get(1).is_some_and(Expr::is_literal));
                }
                args.get(..2)
            }
            _ => is_map(expr).then_some(&[]),
        }
    }

    /// Whether a closure with a reference to an item of a list can copy all that a condition reads.
    pub fn can_copy(&self, pat: &Pat, list: &Expr, condition: &Expr) -> bool {
        let mut moves = false;
        visit::each(condition, &mut |part| {
            moves |=
                part.is_atomic() && !types::is_copy(&part.ty) && read_by(pat, &[part]) != Pat::Wild;
        });
        self.borrows.is_iterated(list) || !moves
    }

    /// Whether the code of an expression stays the same if a pattern binds references.
    pub fn only_inspects(&self, pat: &Pat, expr: &Expr) -> bool {
        let dereferences = match &expr.kind {
            ExprKind::Local(_) | ExprKind::Lambda(..) => return read_by(pat, &[expr]) == Pat::Wild,
            ExprKind::Unary(Unary::Field(_), _)
            | ExprKind::Primitive(Primitive::Content | Primitive::Signer, _)
            | ExprKind::Invoke(..) => true,
            _ => false,
        };
        visit::parts(expr).into_iter().all(|part| {
            let is_struct = part.ty.is_large_record() || matches!(part.ty, Ty::Signed(_));
            dereferences && is_struct && part.is_atomic() || self.only_inspects(pat, part)
        })
    }

    /// A condition or its negation, in a closure that does not own its arguments.
    pub fn predicate(&self, condition: &Expr, holds: bool) -> TokenStream {
        self.before(&[condition], || {
            if holds { self.place(condition) } else { self.negation(condition).0 }
        })
    }

    /// The iterator over the elements that a comprehension selects, and the pattern for its items.
    fn selected(&self, of: &Comprehension<'_>) -> (Pat, TokenStream) {
        let tests = of.conditions.iter().map(|(it, holds)| (*it, self.predicate(it, *holds)));
        let tests: Vec<_> = tests.collect();
        let (pat, items) = self.bound_items(of.pat, of.list);
        let filters = tests.iter().map(|(condition, test)| {
            let pat = self.pat(&read_by(&pat, &[condition]));
            let copy = self.can_copy(of.pat, of.list, condition).then(|| quote!(&));
            quote!(.filter(|#copy #pat| #test))
        });
        let selected = quote!(#items #(#filters)*);
        (pat, selected)
    }

    fn chain(&self, of: &Comprehension<'_>) -> TokenStream {
        let item = |parts: &[Expr]| match parts {
            [only] => self.told(only),
            parts => {
                let parts = parts.iter().map(|part| self.told(part));
                quote!((#(#parts),*))
            }
        };
        let (adapter, result, read) = match &of.result {
            Contribution::Item(parts) => (quote!(map), item(parts), parts.iter().collect()),
            Contribution::Optional(option, shape, parts) => {
                let read: Vec<_> = parts.iter().chain([*option]).collect();
                let content = self.before(&read, || item(parts));
                let mapped = self.option_method(option, &quote!(map), shape, content);
                (quote!(filter_map), mapped, read)
            }
            Contribution::Nested(inner) => (quote!(flat_map), self.chain(inner), vec![inner.list]),
        };
        let (pat, selected) = self.selected(of);
        match (&of.result, &pat) {
            (Contribution::Item([only]), Pat::Local(id)) if only.kind == ExprKind::Local(*id) => {
                let copies = self.borrows.is_iterated(of.list).then(|| copies(&only.ty));
                quote!(#selected #copies)
            }
            _ => {
                let pat = self.pat(&read_by(&pat, &read));
                quote!(#selected.#adapter(|#pat| #result))
            }
        }
    }

    /// Whether a collection is [collected](Self::collected) from an iterator.
    pub fn is_collected(&self, expr: &Expr) -> bool {
        match &expr.bare().kind {
            ExprKind::Binary(Binary::Append, a, b) => {
                [a, b].iter().all(|it| it.bare().is_path() || self.is_collected(it))
            }
            _ => self.comprehension(expr).is_some(),
        }
    }

    /// A collection that an iterator fills.
    pub fn collected(&self, expr: &Expr) -> (TokenStream, Level) {
        let items = self.contents(expr);
        tight(match &expr.ty {
            ty if self.context.is_set(ty) => quote!(Set::of(#items)),
            Ty::Map(..) => quote!(#items.collect::<Map<_, _>>()),
            Ty::List(_) => quote!(#items.collect::<Vec<_>>()),
            _ => quote!(#items.collect::<Bag<_>>()),
        })
    }

    /// An iterator for a consumer that changes nothing.
    fn contents(&self, expr: &Expr) -> TokenStream {
        if let ExprKind::Binary(Binary::Append, a, b) = &expr.bare().kind {
            for part in [a, b] {
                if self.is_lent(part.bare()) {
                    self.context.used.copies.record_value(part.bare());
                }
            }
            let [a, b] = [a, b].map(|part| self.contents(part));
            let b = without_parentheses(b);
            return quote!(#a.chain(#b));
        }
        self.comprehension(expr).map_or_else(|| self.items(expr), |it| self.chain(&it))
    }

    /// The number of elements of a list, a bag or a map, as a `usize`.
    pub fn size(&self, of: &Expr) -> TokenStream {
        if let Some(filter) = of.ty.element().and_then(|_| self.comprehension(of))
            && let Contribution::Item([Expr { kind: ExprKind::Local(_), .. }]) = filter.result
        {
            let (_, selected) = self.selected(&filter);
            return quote!(#selected.count());
        }
        let of = self.list(of.bare());
        quote!(#of.len())
    }

    /// Whether a loop over a list must leave its elements in place.
    fn is_lent(&self, list: &Expr) -> bool {
        let is_slice = self.slices.slice(list).is_some() || list.as_sublist().is_some();
        is_slice || (self.is_place(list) && !self.is_spent(list))
    }

    /// The `Range` of a list of consecutive integers.
    pub fn range(&self, list: &Expr) -> Option<TokenStream> {
        match &list.kind {
            ExprKind::Primitive(Primitive::FromUpto, ends) if let [from, to] = &ends[..] => {
                let from = self.typed(from, Level::Sum, true);
                let to = self.at(to, Level::Sum);
                Some(quote!(#from..#to))
            }
            ExprKind::Invoke(id, args) if self.context.system[*id].is_range() => {
                Some(self.invocation(*id, args, list.span))
            }
            _ => None,
        }
    }

    /// Returns the elements that are added to another collection, by value.
    pub fn added_elements(&self, list: &Expr) -> TokenStream {
        if self.is_lent(list.bare()) {
            self.context.used.copies.record_value(list.bare());
        }
        self.source(list)
    }

    /// The source of a loop: the elements of a list or bag, by value.
    pub fn source(&self, list: &Expr) -> TokenStream {
        let list = list.bare();
        self.range(list).or_else(|| self.unbuilt(list)).unwrap_or_else(|| self.told(list))
    }

    /// An iterator over the elements of a list or bag, by value.
    pub fn items(&self, list: &Expr) -> TokenStream {
        let list = list.bare();
        match (self.range(list), &list.kind) {
            (Some(call), ExprKind::Invoke(..)) => call,
            (Some(range), _) => quote!((#range)),
            (None, _) => self.unbuilt(list).unwrap_or_else(|| {
                let list = self.typed(list, Level::Postfix, true);
                quote!(#list.into_iter())
            }),
        }
    }

    /// An iterator that copies or computes the elements of a list one by one, if its loop allows.
    fn unbuilt(&self, list: &Expr) -> Option<TokenStream> {
        match &list.kind {
            _ if self.is_lent(list) => {
                self.context.used.copies.record_elements(list);
                let copies = copies(list.ty.element()?);
                let list = self.list(list);
                Some(quote!(#list.iter() #copies))
            }
            _ if !self.borrows.is_fused(list) => None,
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.told(first);
                let rest = self.source(rest);
                Some(quote!(std::iter::once(#first).chain(#rest)))
            }
            _ => self.comprehension(list).map(|it| self.chain(&it)),
        }
    }

    /// The pattern of a loop, and what it iterates over. To iterate over the entries of a map, no
    /// list is built. The code that reads the elements must be generated first.
    pub fn through(&self, pat: &Pat, list: &Expr) -> (TokenStream, TokenStream) {
        let is_iterated = self.borrows.is_iterated(list);
        match self.entry(pat, list) {
            Some((entry, map)) if !is_iterated => (self.pat(&entry), self.value(map)),
            Some((entry, map)) if self.half(&entry).is_none() => {
                (self.pat(&entry), self.looked_at(map))
            }
            None if !is_iterated => (self.pat(pat), self.source(list)),
            None if matches!(list.bare().ty, Ty::List(_)) => {
                (self.pat(pat), self.elements_of(list.bare()))
            }
            _ => self.through_items(pat, list),
        }
    }

    /// Like [`Self::through`], with an iterator.
    pub fn through_items(&self, pat: &Pat, list: &Expr) -> (TokenStream, TokenStream) {
        let (pat, items) = self.bound_items(pat, list);
        (self.pat(&pat), items)
    }

    fn bound_items(&self, pat: &Pat, list: &Expr) -> (Pat, TokenStream) {
        let is_iterated = self.borrows.is_iterated(list);
        match self.entry(pat, list) {
            Some((entry, map)) if is_iterated => {
                let (pat, method) = self.half(&entry).unwrap_or((&entry, quote!(iter)));
                let map = self.list(map);
                (pat.clone(), quote!(#map.#method()))
            }
            Some((entry, map)) => {
                self.context.used.copies.record_elements(map);
                let clone = self.is_lent(map).then(|| quote!(.clone()));
                let map = self.at(map, Level::Postfix);
                (entry, quote!(#map #clone.into_iter()))
            }
            None if is_iterated => {
                let list = self.list(list.bare());
                (pat.clone(), quote!(#list.iter()))
            }
            None => (pat.clone(), self.items(list)),
        }
    }

    /// The only half of an entry that is read, and the method of a map that gives it.
    fn half<'p>(&self, entry: &'p Pat) -> Option<(&'p Pat, TokenStream)> {
        let Pat::Tuple(halves) = entry else { return None };
        match &halves[..] {
            _ if !self.context.has_shorthands => None,
            [key, value] if !self.reads_any(value) => Some((key, quote!(keys))),
            [key, value] if !self.reads_any(key) => Some((value, quote!(values))),
            _ => None,
        }
    }

    /// If a list consists of the entries of a map, returns a pattern for these, and the map.
    /// The map has pairs of key and value, while in the list the components of the value follow the
    /// key directly. `None` if the pattern binds a whole entry and this makes a difference.
    pub fn entry<'e>(&self, pat: &Pat, list: &'e Expr) -> Option<(Pat, &'e Expr)> {
        let ExprKind::Primitive(Primitive::MapEntries, args) = &list.bare().kind else {
            return None;
        };
        let entry = match pat {
            _ if !types::is_flat_entry(list.ty.element()?) => pat.clone(),
            Pat::Tuple(pats) => {
                let (key, value) = pats.split_first()?;
                Pat::Tuple(vec![key.clone(), Pat::Tuple(value.to_vec())])
            }
            _ if self.reads_any(pat) => return None,
            _ => Pat::Wild,
        };
        Some((entry, args.first()?))
    }
}

/// Returns `0..n` for `(0..n)`, because rustc warns of parentheses around an argument.
fn without_parentheses(code: TokenStream) -> TokenStream {
    let mut tokens = code.clone().into_iter();
    match (tokens.next(), tokens.next()) {
        (Some(TokenTree::Group(group)), None) if group.delimiter() == Delimiter::Parenthesis => {
            group.stream()
        }
        _ => code,
    }
}

/// The adapter from references to values of a type.
pub fn copies(ty: &Ty) -> TokenStream {
    if types::is_copy(ty) { quote!(.copied()) } else { quote!(.cloned()) }
}

/// A pattern without the locals that some expressions do not read.
pub fn read_by(pat: &Pat, exprs: &[&Expr]) -> Pat {
    match pat {
        Pat::Local(id) if exprs.iter().any(|expr| free(expr).contains(id)) => pat.clone(),
        Pat::Local(_) | Pat::Wild => Pat::Wild,
        Pat::Tuple(parts) => {
            let parts: Vec<_> = parts.iter().map(|part| read_by(part, exprs)).collect();
            if parts.iter().all(|part| *part == Pat::Wild) { Pat::Wild } else { Pat::Tuple(parts) }
        }
    }
}

/// Whether the step of a fold reads its map only once for each of its results.
fn only_grows(map: LocalId, step: &Expr) -> bool {
    let mut reads = 0;
    visit::each(step, &mut |part| reads += usize::from(part.kind == ExprKind::Local(map)));
    reads == step.results().len()
}
