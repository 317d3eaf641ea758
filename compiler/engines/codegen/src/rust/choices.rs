//! Generates matches on the shape of a value, as `match` or as a shorter equivalent.
//!
//! A place expression is matched without moving it, and each arm copies only the parts that it
//! reads. A computed value is matched by value.

use evc_ir::{Expr, ExprKind, LocalId, Pat, Primitive, Shape, Stmt, Ty, visit};
use proc_macro2::TokenStream;
use quote::quote;

use super::exprs::{Level, tight};
use super::scope::Scope;
use super::{options, types};

/// An arm whose body has been generated.
struct Arm<'e> {
    shape: &'e Shape,
    body: TokenStream,
    /// The local that the body consists of, if the body is a single local.
    only: Option<LocalId>,
    source: Source<'e>,
}

/// The code from which the body of an arm comes.
#[derive(Clone, Copy)]
enum Source<'e> {
    Expr(&'e Expr),
    Block(&'e [Stmt]),
    Unknown,
}

/// How a Rust pattern binds its variables.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Binding {
    /// By value.
    Owned,
    /// By reference.
    Borrowed,
    /// By copying the parts of an option's content, which is a reference.
    Copied,
}

/// Whether a value can be the argument of a macro, which the printer does not format.
fn fits_macro(value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Unary(..) | ExprKind::Invoke(..) | ExprKind::Primitive(Primitive::Content, _) => {
            visit::parts(value).into_iter().all(fits_macro)
        }
        _ => value.is_path(),
    }
}

impl Scope<'_> {
    /// A match whose arms are expressions.
    pub fn choice(&self, value: &Expr, arms: &[(Shape, Expr)]) -> (TokenStream, Level) {
        if let Some(test) = self.test(value, arms) {
            return test;
        }
        if let Some(method) = self.with_default(value, arms) {
            return tight(method);
        }
        let all: Vec<_> = arms.iter().map(|(_, arm)| arm).collect();
        let only = |arm: &Expr| if let ExprKind::Local(id) = arm.kind { Some(id) } else { None };
        (self.matching(value, arms, &|arm| (self.branch(arm, &all), only(arm))), Level::Block)
    }

    /// A `match`. A function gives the code of each arm, and the local if that is all the code.
    pub fn matching(
        &self,
        value: &Expr,
        arms: &[(Shape, Expr)],
        generate: &dyn Fn(&Expr) -> (TokenStream, Option<LocalId>),
    ) -> TokenStream {
        let arms = arms.iter().map(|(shape, arm)| {
            let (body, only) = generate(arm);
            Arm { shape, body, only, source: Source::Expr(arm) }
        });
        let arms: Vec<_> = arms.collect();
        if let Ty::List(_) = value.ty {
            self.by_length(value, &arms)
        } else {
            self.by_side(value, &arms)
        }
    }

    /// Whether a value is an `Option`, or a `Sum` that converts to one.
    pub fn has_option_methods(&self, value: &Expr) -> bool {
        self.is_option(value)
            || self.context.has_shorthands && options::content(&value.ty).is_some()
    }

    /// A match on an option with a simple default, as a method such as `is_some_and`.
    fn with_default(&self, option: &Expr, arms: &[(Shape, Expr)]) -> Option<TokenStream> {
        let [(shape @ Shape::Inl(content), some), (_, none)] = arms else { return None };
        let is_content = matches!(some.kind, ExprKind::Local(id) if *content == Pat::Local(id));
        let method = match none.kind {
            _ if !self.has_option_methods(option) || self.may_fault(some) => return None,
            _ if is_content && none.is_path() && types::is_copy(&none.ty) => {
                let converted = (!self.is_option(option)).then(|| quote!(.into_option()));
                let option = self.consumed(option);
                let default = self.value(none);
                return Some(quote!(#option #converted.unwrap_or(#default)));
            }
            ExprKind::Bool(false) => quote!(is_some_and),
            ExprKind::Bool(true) => quote!(is_none_or),
            _ => return None,
        };
        // The closure would take its values while the option still borrows them.
        let test = self.before(&[some], || self.value(some));
        Some(self.option_method(option, &method, shape, test))
    }

    /// The call of an option's method with a closure, whose body has been generated.
    pub fn option_method(
        &self,
        option: &Expr,
        method: &TokenStream,
        shape: &Shape,
        body: TokenStream,
    ) -> TokenStream {
        let arm = Arm { shape, body, only: None, source: Source::Unknown };
        let (receiver, binding) =
            self.scrutinee(option, std::slice::from_ref(&arm), Level::Postfix);
        let content = self.content(shape, binding);
        let body = self.bound(&arm, &option.ty, binding);
        let parts = self.shape_parts(shape, &option.ty).into_iter();
        let mut read = parts.flat_map(|(pat, ty)| self.read_parts(pat, ty));
        let has_copies = binding == Binding::Borrowed && read.any(|(id, _)| self.takes(id));
        let body = if has_copies { quote!({ #body }) } else { body };
        quote!(#receiver.#method(|#content| #body))
    }

    /// A match whose arms are truth values: a test for some shapes.
    fn test(&self, value: &Expr, arms: &[(Shape, Expr)]) -> Option<(TokenStream, Level)> {
        let truths = arms.iter().map(|(shape, arm)| match arm.kind {
            ExprKind::Bool(truth) => Some((shape, truth)),
            _ => None,
        });
        let truths: Vec<_> = truths.collect::<Option<_>>()?;
        let shapes = truths.iter().filter(|(_, truth)| *truth).map(|(shape, _)| *shape);
        let shapes: Vec<_> = shapes.collect();
        if shapes.is_empty() || shapes.len() == truths.len() {
            return None;
        }
        if let (Ty::List(_), [shape]) = (&value.ty, &shapes[..]) {
            let list = self.list(value);
            return Some(match shape {
                Shape::Nil => tight(quote!(#list.is_empty())),
                _ => (quote!(!#list.is_empty()), Level::Unary),
            });
        }
        if self.has_option_methods(value) {
            return Some(self.is_some(value, matches!(shapes[..], [Shape::Inl(_)])));
        }
        let shapes = shapes.into_iter().map(|shape| self.side(shape, value, Binding::Owned));
        Some(self.matches(value, &quote!(#(#shapes)|*)))
    }

    /// Whether a value matches a pattern without variables.
    pub fn matches(&self, value: &Expr, pattern: &TokenStream) -> (TokenStream, Level) {
        let tokens = self.typed(value, Level::Block, true);
        if fits_macro(value) {
            return tight(quote!(matches!(#tokens, #pattern)));
        }
        let tokens = if self.is_place(value) { self.looked_at(value) } else { tokens };
        (quote!({ let matched = #tokens; matches!(matched, #pattern) }), Level::Block)
    }

    /// A match whose arms are blocks that have been generated.
    pub fn block_choice(&self, value: &Expr, arms: Vec<(&Shape, TokenStream)>) -> TokenStream {
        let arms: Vec<_> = arms
            .into_iter()
            .map(|(shape, body)| Arm { shape, body, only: None, source: Source::Unknown })
            .collect();
        self.without_value(value, &arms)
    }

    /// A match whose arms are statements, which a function generates.
    pub fn statement_choice(
        &self,
        value: &Expr,
        arms: &[(Shape, Vec<Stmt>)],
        generate: &dyn Fn(&[Stmt]) -> TokenStream,
    ) -> TokenStream {
        let arms = arms.iter().map(|(shape, block)| Arm {
            shape,
            body: generate(block),
            only: None,
            source: Source::Block(block),
        });
        self.without_value(value, &Vec::from_iter(arms))
    }

    fn without_value(&self, value: &Expr, arms: &[Arm<'_>]) -> TokenStream {
        let busy: Vec<_> = arms.iter().filter(|arm| !arm.body.is_empty()).collect();
        match (&value.ty, &busy[..]) {
            (Ty::List(_), [only]) => self.one_length(value, only),
            (_, [only]) if arms.len() > 1 => self.one_side(value, only),
            (Ty::List(_), _) => self.by_length(value, arms),
            _ => self.by_side(value, arms),
        }
    }

    /// A match on a list in which only one arm has an effect.
    fn one_length(&self, value: &Expr, arm: &Arm<'_>) -> TokenStream {
        let list = self.list(value);
        let body = &arm.body;
        if matches!(arm.shape, Shape::Nil) {
            return quote!(if #list.is_empty() { #body });
        }
        if !self.reads_shape(arm.shape) {
            return quote!(if !#list.is_empty() { #body });
        }
        let (pattern, method, body) = self.elements(arm, &value.ty);
        quote!(if let Some(#pattern) = #list.#method() { #body })
    }

    /// A match on a value other than a list, in which only one arm has an effect.
    fn one_side(&self, value: &Expr, arm: &Arm<'_>) -> TokenStream {
        if self.has_option_methods(value) && !self.reads_shape(arm.shape) {
            let (test, _) = self.is_some(value, matches!(arm.shape, Shape::Inl(_)));
            let body = &arm.body;
            return quote!(if #test { #body });
        }
        let (scrutinee, binding) = self.scrutinee(value, std::slice::from_ref(arm), Level::Block);
        let pattern = self.side(arm.shape, value, binding);
        if !self.reads_shape(arm.shape) && fits_macro(value) {
            let body = &arm.body;
            return quote!(if matches!(#scrutinee, #pattern) { #body });
        }
        let body = self.bound(arm, &value.ty, binding);
        quote!(if let #pattern = #scrutinee { #body })
    }

    fn by_length(&self, value: &Expr, arms: &[Arm<'_>]) -> TokenStream {
        let [empty, full] = arms else { return TokenStream::new() };
        let list = self.list(value);
        let nothing = &empty.body;
        if !self.reads_shape(full.shape) {
            let body = &full.body;
            return quote!(if #list.is_empty() { #nothing } else { #body });
        }
        let (pattern, method, body) = self.elements(full, &value.ty);
        quote! {
            match #list.#method() {
                None => { #nothing }
                Some(#pattern) => { #body }
            }
        }
    }

    fn by_side(&self, value: &Expr, arms: &[Arm<'_>]) -> TokenStream {
        let (scrutinee, binding) = self.scrutinee(value, arms, Level::Block);
        let mut merged: Vec<(Vec<TokenStream>, &Arm<'_>)> = Vec::new();
        for arm in arms {
            let pattern = self.side(arm.shape, value, binding);
            match merged.iter_mut().find(|(_, other)| arms.len() > 2 && self.are_alike(arm, other))
            {
                Some((patterns, _)) => patterns.push(pattern),
                None => merged.push((vec![pattern], arm)),
            }
        }
        let arms = merged.iter().map(|(patterns, arm)| {
            let body = self.bound(arm, &value.ty, binding);
            quote!(#(#patterns)|* => { #body })
        });
        quote!(match #scrutinee { #(#arms)* })
    }

    /// Whether two arms bind nothing and do the same, so that they can become one.
    fn are_alike(&self, one: &Arm<'_>, other: &Arm<'_>) -> bool {
        let facts = &self.context.facts;
        let is_same = match (one.source, other.source) {
            (Source::Expr(a), Source::Expr(b)) => a.is_same(b) && facts.sites(a) == facts.sites(b),
            (Source::Block(a), Source::Block(b)) => a == b,
            _ => one.body.is_empty() && other.body.is_empty(),
        };
        is_same && !self.reads_shape(one.shape) && !self.reads_shape(other.shape)
    }

    /// The expression that is matched, with at least a precedence, and how patterns bind its parts.
    /// If the parts are `Copy`, no reference is needed.
    fn scrutinee(&self, value: &Expr, arms: &[Arm<'_>], level: Level) -> (TokenStream, Binding) {
        let mut binds_reference = false;
        for pat in arms.iter().flat_map(|arm| arm.shape.pats()) {
            visit::bound(pat, &mut |id| {
                binds_reference |= self.reads(id) && self.borrows.is_reference(id)
            });
        }
        let copies = arms.iter().all(|arm| self.only_copies(arm, &value.ty));
        let lent = if copies { Binding::Copied } else { Binding::Borrowed };
        if let ExprKind::Primitive(Primitive::MapFind, args) = &value.kind
            && let [key, map] = &args[..]
            && self.is_option(value)
            && self.is_place(map)
        {
            let map = self.before(&[key], || self.at(map, Level::Postfix));
            let key = self.looked_at(key);
            return (quote!(#map.get(#key)), lent);
        }
        let is_consumed = !binds_reference && (!self.is_place(value) || self.is_last(value));
        if self.has_option_methods(value) {
            let is_owned = is_consumed || types::is_copy(&value.ty);
            let (conversion, binding) = match (self.is_option(value), is_owned) {
                (true, true) => return (self.typed(value, level, true), Binding::Owned),
                (true, false) => (quote!(as_ref), lent),
                (false, true) => (quote!(into_option), Binding::Owned),
                (false, false) => (quote!(as_option), lent),
            };
            let option = self.typed(value, Level::Postfix, true);
            return (quote!(#option.#conversion()), binding);
        }
        if is_consumed {
            (self.told(value), Binding::Owned)
        } else if copies {
            (self.place(value), Binding::Owned)
        } else {
            (self.looked_at(value), Binding::Borrowed)
        }
    }

    /// Whether the pattern of an arm can copy all parts that the arm reads.
    fn only_copies(&self, arm: &Arm<'_>, ty: &Ty) -> bool {
        let parts = self.shape_parts(arm.shape, ty).into_iter();
        let mut read = parts.flat_map(|(pat, ty)| self.read_parts(pat, ty));
        read.all(|(_, part)| types::is_copy(part) && !self.is_boxed(arm.shape, ty))
    }

    /// The pattern for the first part of a shape.
    fn content(&self, shape: &Shape, binding: Binding) -> TokenStream {
        let Some(pat) = shape.pats().into_iter().find(|it| self.reads_any(it)) else {
            return quote!(_);
        };
        let pat = self.pat(pat);
        if binding == Binding::Copied { quote!(&#pat) } else { pat }
    }

    /// A pattern such as `Sum::Inl(a)`.
    fn side(&self, shape: &Shape, value: &Expr, binding: Binding) -> TokenStream {
        let content = self.content(shape, binding);
        match shape {
            Shape::Inl(_) if self.has_option_methods(value) => quote!(Some(#content)),
            Shape::Inr(_) if self.has_option_methods(value) => quote!(None),
            Shape::Inl(_) => quote!(Sum::Inl(#content)),
            Shape::Data(name, _) => match self.context.variant(&value.ty, name) {
                (variant, None) => variant,
                (variant, Some(true)) if self.reads_shape(shape) => quote!(#variant(boxed)),
                (variant, Some(_)) => quote!(#variant(#content)),
            },
            _ => quote!(Sum::Inr(#content)),
        }
    }

    /// Whether the contents of a shape are in a box, which patterns cannot match.
    fn is_boxed(&self, shape: &Shape, ty: &Ty) -> bool {
        match shape {
            Shape::Data(name, _) => self.context.variant(ty, name).1 == Some(true),
            _ => false,
        }
    }

    /// The body of an arm whose pattern binds by value.
    fn opened(&self, arm: &Arm<'_>, ty: &Ty) -> TokenStream {
        let body = &arm.body;
        if !self.reads_shape(arm.shape) || !self.is_boxed(arm.shape, ty) {
            return body.clone();
        }
        if arm.only.is_some_and(|id| arm.shape.pats() == [&Pat::Local(id)]) {
            return quote!(*boxed);
        }
        let pats = arm.shape.pats().into_iter().map(|pat| self.pat(pat));
        quote!(let #(#pats)* = *boxed; #body)
    }

    /// For the arm of a list with elements: a pattern, the method that it matches, and the body.
    fn elements(&self, arm: &Arm<'_>, ty: &Ty) -> (TokenStream, TokenStream, TokenStream) {
        let Shape::Cons(head, tail) = arm.shape else { panic!("a list has two shapes") };
        if self.reads_any(tail) {
            let [head, tail] = [head, tail].map(|pat| self.pat(pat));
            return (quote!((#head, #tail)), quote!(split_first), self.copied(arm, ty));
        }
        let binding = if self.only_copies(arm, ty) { Binding::Copied } else { Binding::Borrowed };
        (self.content(arm.shape, binding), quote!(first), self.bound(arm, ty, binding))
    }

    /// The body of an arm, after the code that gives its locals their values.
    fn bound(&self, arm: &Arm<'_>, ty: &Ty, binding: Binding) -> TokenStream {
        if binding == Binding::Borrowed { self.copied(arm, ty) } else { self.opened(arm, ty) }
    }

    /// The body of an arm whose pattern binds by reference, preceded by copies of the parts that it
    /// reads, except lists that it only destructures.
    fn copied(&self, arm: &Arm<'_>, ty: &Ty) -> TokenStream {
        let mut copies = Vec::new();
        if self.reads_shape(arm.shape) && self.is_boxed(arm.shape, ty) {
            let pats = arm.shape.pats().into_iter().map(|pat| self.pat(pat));
            copies.push(quote!(let #(#pats)* = &**boxed;));
        }
        for (index, (pat, ty)) in self.shape_parts(arm.shape, ty).into_iter().enumerate() {
            let is_rest = matches!(arm.shape, Shape::Cons(..)) && index == 1;
            for (id, ty) in self.read_parts(pat, ty) {
                let name = self.local(id);
                let copy = match is_rest {
                    true => quote!(#name.to_vec()),
                    false if types::is_copy(ty) => quote!(*#name),
                    false => quote!(#name.clone()),
                };
                if !self.takes(id) {
                    continue;
                }
                self.context.used.copies.record_binding(arm.shape, id);
                if copies.is_empty() && arm.only == Some(id) {
                    return copy;
                }
                copies.push(quote!(let #name = #copy;));
            }
        }
        let body = &arm.body;
        quote!(#(#copies)* #body)
    }

    fn reads_shape(&self, shape: &Shape) -> bool {
        shape.pats().into_iter().any(|pat| self.reads_any(pat))
    }

    /// Copies of the parts that are read, for a pattern that binds by reference.
    pub fn copies(&self, pat: &Pat, ty: &Ty) -> TokenStream {
        let copies = self.read_parts(pat, ty).into_iter().map(|(id, ty)| {
            let name = self.local(id);
            match types::is_copy(ty) {
                true => quote!(let #name = *#name;),
                false => quote!(let #name = #name.clone();),
            }
        });
        quote!(#(#copies)*)
    }

    /// The locals of a pattern that are read, with their types.
    fn read_parts<'t>(&self, pat: &Pat, ty: &'t Ty) -> Vec<(LocalId, &'t Ty)> {
        match pat {
            Pat::Local(id) if self.reads(*id) => vec![(*id, ty)],
            Pat::Local(_) | Pat::Wild => Vec::new(),
            Pat::Tuple(pats) => {
                let parts = pats.iter().zip(types::parts(ty));
                parts.flat_map(|(pat, ty)| self.read_parts(pat, ty)).collect()
            }
        }
    }

    /// The patterns in a shape, each with the type that it matches.
    fn shape_parts<'e>(&'e self, shape: &'e Shape, ty: &'e Ty) -> Vec<(&'e Pat, &'e Ty)> {
        match (shape, ty) {
            (Shape::Inl(pat), Ty::Sum(part, _)) | (Shape::Inr(pat), Ty::Sum(_, part)) => {
                vec![(pat, part)]
            }
            (Shape::Cons(head, tail), Ty::List(element)) => vec![(head, element), (tail, ty)],
            (Shape::Data(name, pat), Ty::Named(owner)) => {
                let all = self.context.system.constructors(owner);
                let found = all.iter().find(|(known, _)| known == name);
                found.map(|(_, ty)| (pat, ty)).into_iter().collect()
            }
            _ => Vec::new(),
        }
    }
}
