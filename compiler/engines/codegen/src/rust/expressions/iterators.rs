//! Generates iterators: the sources of loops, and chains of adapters for comprehensions.
//!
//! A comprehension becomes a chain only if it cannot fail at run time, because a `?` would leave
//! only the closure.

use evc_ir::moves::free_locals;
use evc_ir::{Binary, Expr, ExprKind, FoldKind, LocalId, Pat, Primitive, Shape, Ty, Unary, visit};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::quote;

use super::scope::Scope;
use super::{Level, tight};
use crate::rust::types;

/// A loop that only adds to a new collection: `[result | pat in list, conditions]`.
struct Comprehension<'e> {
    pat: &'e Pat,
    list: &'e Expr,
    /// The conditions, each with the truth value for which an element is selected.
    conditions: Vec<(&'e Expr, bool)>,
    result: Contribution<'e>,
}

/// What a selected element adds to the result. An item is one expression, or a key and a value for
/// a map.
enum Contribution<'e> {
    Item(&'e [Expr]),
    /// Adds the item only if the option is `Some`. The shape binds the option's content.
    Optional(&'e Expr, &'e Shape, &'e [Expr]),
    Nested(Box<Comprehension<'e>>),
}

impl Scope<'_> {
    /// Returns `expr` as a comprehension, if it builds a list, a bag or a map and can be written as
    /// a chain of iterator adapters.
    fn as_comprehension<'e>(&self, expr: &'e Expr) -> Option<Comprehension<'e>> {
        let (pat, list, mut body, map) = match &expr.without_conversions().kind {
            ExprKind::Each(pat, list, body) => (pat, &**list, &**body, None),
            ExprKind::Fold(fold)
                if let (FoldKind::Forward, Pat::Local(map)) = (fold.kind, &fold.state)
                    && let ExprKind::Primitive(Primitive::MapEmpty, _) = fold.start.kind =>
            {
                (&fold.element, &fold.list, &fold.step, Some(*map))
            }
            _ => return None,
        };
        // A `?` in the body would leave only the closure, so a body that can fail stays a loop.
        if self.may_fault(body) || map.is_some_and(|map| !reads_map_once_per_branch(map, body)) {
            return None;
        }
        let is_nothing = |it: &Expr| self.added_item(it, map).is_some_and(<[_]>::is_empty);
        let item = |it| self.added_item(it, map).filter(|parts| !parts.is_empty());
        let mut conditions = Vec::new();
        while let ExprKind::If(condition, yes, no) = &body.without_conversions().kind
            && is_nothing(yes) != is_nothing(no)
        {
            conditions.push((&**condition, is_nothing(no)));
            body = if is_nothing(no) { yes } else { no };
        }
        let result = match &body.without_conversions().kind {
            ExprKind::Case(option, arms)
                if let [(shape, some), (_, none)] = &arms[..]
                    && self.has_option_methods(option)
                    && is_nothing(none) =>
            {
                Contribution::Optional(option, shape, item(some)?)
            }
            // The inner iterator outlives the variables of the closure that makes it.
            ExprKind::Each(_, inner, rest)
                if self.borrows.is_iterated_by_reference(list)
                    && self.borrows.is_iterated_by_reference(inner)
                    && without_unread_locals(pat, &[rest]) == Pat::Wild =>
            {
                Contribution::Nested(self.as_comprehension(body)?.into())
            }
            _ => Contribution::Item(item(body)?),
        };
        let can_filter = conditions.iter().all(|(condition, _)| {
            self.can_filter_by_copy(pat, list, condition)
                || self.works_with_references(pat, condition)
        });
        can_filter.then_some(Comprehension { pat, list, conditions, result })
    }

    /// Returns the item that `expr` adds to a list, or to the map in the local `map`: `[x]` gives
    /// `x`, and an insertion gives its key and value. The slice is empty if `expr` adds nothing.
    /// Returns `None` if `expr` has another form.
    pub fn added_item<'e>(&self, expr: &'e Expr, map: Option<LocalId>) -> Option<&'e [Expr]> {
        let is_map = |it: &Expr| map.is_some_and(|map| it.kind == ExprKind::Local(map));
        match &expr.without_conversions().kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) if parts.len() <= 1 => Some(parts),
            ExprKind::Primitive(Primitive::MapPut, args) if args.last().is_some_and(is_map) => {
                if self.context.is_set(&expr.ty) {
                    return if args.get(1)?.is_literal() { args.get(..1) } else { None };
                }
                args.get(..2)
            }
            _ => is_map(expr).then_some(&[]),
        }
    }

    /// Returns whether a `filter` closure over `list` can bind `&pat`, and so copy everything that
    /// `condition` reads from the element.
    pub fn can_filter_by_copy(&self, pat: &Pat, list: &Expr, condition: &Expr) -> bool {
        let mut moves = false;
        visit::each_subexpr(condition, &mut |part| {
            moves |= part.is_atomic()
                && !types::is_copy(&part.ty)
                && without_unread_locals(pat, &[part]) != Pat::Wild;
        });
        self.borrows.is_iterated_by_reference(list) || !moves
    }

    /// Returns whether the code for `expr` stays the same if `pat` binds references instead of
    /// values.
    pub fn works_with_references(&self, pat: &Pat, expr: &Expr) -> bool {
        let dereferences = match &expr.kind {
            ExprKind::Local(_) | ExprKind::Lambda(..) => {
                return without_unread_locals(pat, &[expr]) == Pat::Wild;
            }
            ExprKind::Unary(Unary::Field(_), _)
            | ExprKind::Primitive(Primitive::Content | Primitive::Signer, _)
            | ExprKind::Invoke(..) => true,
            _ => false,
        };
        visit::parts(expr).into_iter().all(|part| {
            let is_struct = part.ty.is_large_record() || matches!(part.ty, Ty::Signed(_));
            dereferences && is_struct && part.is_atomic() || self.works_with_references(pat, part)
        })
    }

    /// Generates `condition`, or its negation if `holds` is false, as the body of a closure that
    /// must move nothing.
    pub fn emit_predicate(&self, condition: &Expr, holds: bool) -> TokenStream {
        self.with_later_reads(&[condition], || {
            if holds { self.emit_without_clone(condition) } else { self.emit_negation(condition).0 }
        })
    }

    /// Generates the iterator over the elements that the comprehension `of` selects, such as
    /// `xs.iter().filter(|x| c)`. Also returns the pattern for its items.
    fn emit_filter_chain(&self, of: &Comprehension<'_>) -> (Pat, TokenStream) {
        let tests = of.conditions.iter().map(|(it, holds)| (*it, self.emit_predicate(it, *holds)));
        let tests: Vec<_> = tests.collect();
        let (pat, items) = self.emit_iterator_for_pattern(of.pat, of.list);
        let filters = tests.iter().map(|(condition, test)| {
            let pat = self.emit_pattern(&without_unread_locals(&pat, &[condition]));
            let copy = self.can_filter_by_copy(of.pat, of.list, condition).then(|| quote!(&));
            quote!(.filter(|#copy #pat| #test))
        });
        let selected = quote!(#items #(#filters)*);
        (pat, selected)
    }

    /// Generates the whole iterator chain for the comprehension `of`: its filters, followed by
    /// `map`, `filter_map` or `flat_map` as needed.
    fn emit_iterator_chain(&self, of: &Comprehension<'_>) -> TokenStream {
        let item = |parts: &[Expr]| match parts {
            [only] => self.emit_typed_value(only),
            parts => {
                let parts = parts.iter().map(|part| self.emit_typed_value(part));
                quote!((#(#parts),*))
            }
        };
        let (adapter, result, read) = match &of.result {
            Contribution::Item(parts) => (quote!(map), item(parts), parts.iter().collect()),
            Contribution::Optional(option, shape, parts) => {
                let read: Vec<_> = parts.iter().chain([*option]).collect();
                let content = self.with_later_reads(&read, || item(parts));
                let mapped = self.emit_option_method(option, &quote!(map), shape, content);
                (quote!(filter_map), mapped, read)
            }
            Contribution::Nested(inner) => {
                (quote!(flat_map), self.emit_iterator_chain(inner), vec![inner.list])
            }
        };
        let (pat, selected) = self.emit_filter_chain(of);
        match (&of.result, &pat) {
            (Contribution::Item([only]), Pat::Local(id)) if only.kind == ExprKind::Local(*id) => {
                let copies = self
                    .borrows
                    .is_iterated_by_reference(of.list)
                    .then(|| emit_copy_adapter(&only.ty));
                quote!(#selected #copies)
            }
            _ => {
                let pat = self.emit_pattern(&without_unread_locals(&pat, &read));
                quote!(#selected.#adapter(|#pat| #result))
            }
        }
    }

    /// Returns whether the collection `expr` can be [collected](Self::emit_collect) from an
    /// iterator chain, rather than filled by a loop.
    pub fn can_collect(&self, expr: &Expr) -> bool {
        match &expr.without_conversions().kind {
            ExprKind::Binary(Binary::Append, a, b) => {
                [a, b].iter().all(|it| it.without_conversions().is_path() || self.can_collect(it))
            }
            _ => self.as_comprehension(expr).is_some(),
        }
    }

    /// Generates the collection `expr` from an iterator, as in `items.collect::<Vec<_>>()`.
    pub fn emit_collect(&self, expr: &Expr) -> (TokenStream, Level) {
        let items = self.emit_iterator_to_collect(expr);
        tight(match &expr.ty {
            ty if self.context.is_set(ty) => quote!(Set::of(#items)),
            Ty::Map(..) => quote!(#items.collect::<Map<_, _>>()),
            Ty::List(_) => quote!(#items.collect::<Vec<_>>()),
            _ => quote!(#items.collect::<Bag<_>>()),
        })
    }

    /// Generates an iterator over the elements of `expr`, for a consumer without side effects. For
    /// example, `a ++ b` becomes `a.chain(b)`.
    fn emit_iterator_to_collect(&self, expr: &Expr) -> TokenStream {
        if let ExprKind::Binary(Binary::Append, a, b) = &expr.without_conversions().kind {
            for part in [a, b] {
                if self.must_borrow_list(part.without_conversions()) {
                    self.context.used.copies.record_value(part.without_conversions());
                }
            }
            let [a, b] = [a, b].map(|part| self.emit_iterator_to_collect(part));
            let b = without_parentheses(b);
            return quote!(#a.chain(#b));
        }
        self.as_comprehension(expr)
            .map_or_else(|| self.emit_owned_iterator(expr), |it| self.emit_iterator_chain(&it))
    }

    /// Generates the number of elements of the list, bag or map `of` as a `usize`: `xs.len()`, or
    /// `.count()` for a filtered list.
    pub fn emit_length(&self, of: &Expr) -> TokenStream {
        if let Some(filter) = of.ty.element_type().and_then(|_| self.as_comprehension(of))
            && let Contribution::Item([Expr { kind: ExprKind::Local(_), .. }]) = filter.result
        {
            let (_, selected) = self.emit_filter_chain(&filter);
            return quote!(#selected.count());
        }
        let of = self.emit_list_receiver(of.without_conversions());
        quote!(#of.len())
    }

    /// Returns whether a loop over `list` must borrow it, rather than consume it.
    fn must_borrow_list(&self, list: &Expr) -> bool {
        let is_slice = self.slices.slice_read_by(list).is_some() || list.as_sublist().is_some();
        is_slice || (self.is_place(list) && !self.can_consume(list))
    }

    /// If `list` is a list of consecutive integers, generates it as a `Range`, such as `from..to`.
    /// A range that may be too long becomes `list::range(from, to, site)?`.
    pub fn try_emit_range(&self, list: &Expr) -> Option<TokenStream> {
        match &list.kind {
            ExprKind::Primitive(Primitive::FromUpto, ends) if let [from, to] = &ends[..] => {
                if !self.context.facts.is_short_range(list) {
                    let from = self.emit_value(from);
                    let to = self.emit_value(to);
                    let site = self.context.emit_site(list.span);
                    return Some(quote!(list::range(#from, #to, #site)?));
                }
                let from = self.emit_typed_operand(from, Level::Sum, true);
                let to = self.emit_operand(to, Level::Sum);
                Some(quote!(#from..#to))
            }
            ExprKind::Invoke(id, args) if self.context.system[*id].is_range() => {
                Some(self.emit_function_call(*id, args, list.span))
            }
            _ => None,
        }
    }

    /// Generates the elements of `list` by value, as the argument of `extend`. Records a copy if
    /// the list is only borrowed.
    pub fn emit_added_elements(&self, list: &Expr) -> TokenStream {
        if self.must_borrow_list(list.without_conversions()) {
            self.context.used.copies.record_value(list.without_conversions());
        }
        self.emit_loop_source(list)
    }

    /// Generates an `IntoIterator` over the elements of a list or bag by value, for use in a `for`
    /// loop.
    pub fn emit_loop_source(&self, list: &Expr) -> TokenStream {
        let list = list.without_conversions();
        self.try_emit_range(list)
            .or_else(|| self.try_emit_lazy_iterator(list))
            .unwrap_or_else(|| self.emit_typed_value(list))
    }

    /// Generates an iterator over the elements of a list or bag by value, such as `xs.into_iter()`.
    pub fn emit_owned_iterator(&self, list: &Expr) -> TokenStream {
        let list = list.without_conversions();
        match self.try_emit_range(list) {
            Some(range) if self.context.facts.is_short_range(list) => quote!((#range)),
            Some(call) => call,
            None => self.try_emit_lazy_iterator(list).unwrap_or_else(|| {
                let list = self.emit_typed_operand(list, Level::Postfix, true);
                quote!(#list.into_iter())
            }),
        }
    }

    /// Generates an iterator that copies or computes the elements of `list` one by one, such as
    /// `xs.iter().cloned()`. Returns `None` if the loop needs the list itself.
    fn try_emit_lazy_iterator(&self, list: &Expr) -> Option<TokenStream> {
        match &list.kind {
            _ if self.must_borrow_list(list) => {
                self.context.used.copies.record_elements(list);
                let copies = emit_copy_adapter(list.ty.element_type()?);
                let list = self.emit_list_receiver(list);
                Some(quote!(#list.iter() #copies))
            }
            _ if !self.borrows.is_fused_with_loop(list) => None,
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.emit_typed_value(first);
                let rest = self.emit_loop_source(rest);
                Some(quote!(std::iter::once(#first).chain(#rest)))
            }
            _ => self.as_comprehension(list).map(|it| self.emit_iterator_chain(&it)),
        }
    }

    /// Generates the pattern and the source for `for pat in list`. The entries of a map are
    /// iterated without building a list. The code that reads the elements must be generated first.
    pub fn emit_loop_header(&self, pat: &Pat, list: &Expr) -> (TokenStream, TokenStream) {
        let is_iterated = self.borrows.is_iterated_by_reference(list);
        match self.as_map_iteration(pat, list) {
            Some((entry, map)) if !is_iterated => (self.emit_pattern(&entry), self.emit_value(map)),
            Some((entry, map)) if self.keys_or_values_only(&entry).is_none() => {
                (self.emit_pattern(&entry), self.emit_reference(map))
            }
            None if !is_iterated => (self.emit_pattern(pat), self.emit_loop_source(list)),
            None if matches!(list.without_conversions().ty, Ty::List(_)) => {
                (self.emit_pattern(pat), self.emit_list_reference(list.without_conversions()))
            }
            _ => self.emit_pattern_and_iterator(pat, list),
        }
    }

    /// Generates a pattern and a source like [`Self::emit_loop_header`], but the source is always
    /// an iterator, to which adapters can be applied.
    pub fn emit_pattern_and_iterator(&self, pat: &Pat, list: &Expr) -> (TokenStream, TokenStream) {
        let (pat, items) = self.emit_iterator_for_pattern(pat, list);
        (self.emit_pattern(&pat), items)
    }

    /// Generates an iterator over `list`, and returns it with `pat` adjusted to its items. A map is
    /// iterated directly, with `keys()` or `values()` if possible.
    fn emit_iterator_for_pattern(&self, pat: &Pat, list: &Expr) -> (Pat, TokenStream) {
        let is_iterated = self.borrows.is_iterated_by_reference(list);
        match self.as_map_iteration(pat, list) {
            Some((entry, map)) if is_iterated => {
                let (pat, method) =
                    self.keys_or_values_only(&entry).unwrap_or((&entry, quote!(iter)));
                let map = self.emit_list_receiver(map);
                (pat.clone(), quote!(#map.#method()))
            }
            Some((entry, map)) => {
                self.context.used.copies.record_elements(map);
                let clone = self.must_borrow_list(map).then(|| quote!(.clone()));
                let map = self.emit_operand(map, Level::Postfix);
                (entry, quote!(#map #clone.into_iter()))
            }
            None if is_iterated => {
                let list = self.emit_list_receiver(list.without_conversions());
                (pat.clone(), quote!(#list.iter()))
            }
            None => (pat.clone(), self.emit_owned_iterator(list)),
        }
    }

    /// If only the key or only the value of the pattern `entry` is read, returns that half with the
    /// map method `keys` or `values`.
    fn keys_or_values_only<'p>(&self, entry: &'p Pat) -> Option<(&'p Pat, TokenStream)> {
        let Pat::Tuple(halves) = entry else { return None };
        match &halves[..] {
            [key, value] if !self.is_pattern_read(value) => Some((key, quote!(keys))),
            [key, value] if !self.is_pattern_read(key) => Some((value, quote!(values))),
            _ => None,
        }
    }

    /// If `list` is the list of a map's entries, returns `pat` rewritten for (key, value) pairs,
    /// and the map. In the list, the components of a tuple value follow the key directly, so
    /// `(k, a, b)` becomes `(k, (a, b))`. Returns `None` if `pat` binds such a flat entry as a
    /// whole.
    pub fn as_map_iteration<'e>(&self, pat: &Pat, list: &'e Expr) -> Option<(Pat, &'e Expr)> {
        let ExprKind::Primitive(Primitive::MapEntries, args) = &list.without_conversions().kind
        else {
            return None;
        };
        let entry = match pat {
            _ if !types::is_flat_entry(list.ty.element_type()?) => pat.clone(),
            Pat::Tuple(pats) => {
                let (key, value) = pats.split_first()?;
                Pat::Tuple(vec![key.clone(), Pat::Tuple(value.to_vec())])
            }
            _ if self.is_pattern_read(pat) => return None,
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

/// Generates `.copied()` or `.cloned()`, which turns an iterator or option over `&T` into one over
/// `T`.
pub fn emit_copy_adapter(ty: &Ty) -> TokenStream {
    if types::is_copy(ty) { quote!(.copied()) } else { quote!(.cloned()) }
}

/// Returns `pat` with `_` in place of each local that none of `exprs` reads.
pub fn without_unread_locals(pat: &Pat, exprs: &[&Expr]) -> Pat {
    match pat {
        Pat::Local(id) if exprs.iter().any(|expr| free_locals(expr).contains(id)) => pat.clone(),
        Pat::Local(_) | Pat::Wild => Pat::Wild,
        Pat::Tuple(parts) => {
            let parts: Vec<_> =
                parts.iter().map(|part| without_unread_locals(part, exprs)).collect();
            if parts.iter().all(|part| *part == Pat::Wild) { Pat::Wild } else { Pat::Tuple(parts) }
        }
    }
}

/// Returns whether the `step` of a fold reads its accumulator `map` only once for each of its
/// result branches.
fn reads_map_once_per_branch(map: LocalId, step: &Expr) -> bool {
    let mut reads = 0;
    visit::each_subexpr(step, &mut |part| reads += usize::from(part.kind == ExprKind::Local(map)));
    reads == step.tail_expressions().len()
}
