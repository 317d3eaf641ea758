//! Generates matches on the shape of a value, as `match` or as a shorter equivalent.
//!
//! A place expression is matched without moving it, and each arm copies only the parts that it
//! reads. A computed value is matched by value.

use evc_ir::{Expr, ExprKind, LocalId, Pat, Primitive, Shape, Stmt, Ty, visit};
use proc_macro2::TokenStream;
use quote::quote;

use super::scope::Scope;
use super::{Level, tight};
use crate::rust::{options, types};

/// An arm whose body has been generated.
struct Arm<'e> {
    shape: &'e Shape,
    body: TokenStream,
    /// The local that the body consists of, if the body is a single local.
    only: Option<LocalId>,
    source: Source<'e>,
}

/// The IR from which the body of an arm was generated.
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
    /// By a `&` pattern, which copies the parts out of the reference that an option holds.
    Copied,
}

/// Returns whether `value` is simple enough to be a macro argument. The printer does not format the
/// arguments of macros.
fn fits_macro_argument(value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Unary(..) | ExprKind::Invoke(..) | ExprKind::Primitive(Primitive::Content, _) => {
            visit::parts(value).into_iter().all(fits_macro_argument)
        }
        _ => value.is_path(),
    }
}

impl Scope<'_> {
    /// Generates a match on `value` whose arms are expressions. Uses a shorter form, such as
    /// `is_some()` or `unwrap_or(…)`, where possible.
    pub fn emit_case_expr(&self, value: &Expr, arms: &[(Shape, Expr)]) -> (TokenStream, Level) {
        if let Some(test) = self.try_emit_shape_test(value, arms) {
            return test;
        }
        if let Some(method) = self.try_emit_option_default(value, arms) {
            return tight(method);
        }
        let all: Vec<_> = arms.iter().map(|(_, arm)| arm).collect();
        let only = |arm: &Expr| if let ExprKind::Local(id) = arm.kind { Some(id) } else { None };
        (
            self.emit_match_with(value, arms, &|arm| (self.emit_branch(arm, &all), only(arm))),
            Level::Block,
        )
    }

    /// Generates a match on `value`. `generate` returns the code of an arm and, if that code is
    /// just a local, the local.
    pub fn emit_match_with(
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
            self.emit_list_match(value, &arms)
        } else {
            self.emit_variant_match(value, &arms)
        }
    }

    /// Returns whether `value` is an `Option`, or a `Sum` that can be converted to an `Option`.
    pub fn has_option_methods(&self, value: &Expr) -> bool {
        self.is_option(value) || options::content_type(&value.ty).is_some()
    }

    /// Generates a match on an option as a method call, if the arm for `None` is simple. That arm
    /// selects the method: `is_some_and` for `false`, `is_none_or` for `true`, and `unwrap_or` for
    /// a default value.
    fn try_emit_option_default(
        &self,
        option: &Expr,
        arms: &[(Shape, Expr)],
    ) -> Option<TokenStream> {
        let [(shape @ Shape::Inl(content), some), (_, none)] = arms else { return None };
        let is_content = matches!(some.kind, ExprKind::Local(id) if *content == Pat::Local(id));
        let method = match none.kind {
            _ if !self.has_option_methods(option) || self.may_fault(some) => return None,
            _ if is_content && none.is_path() && types::is_copy(&none.ty) => {
                let converted = (!self.is_option(option)).then(|| quote!(.into_option()));
                let option = self.emit_owned_receiver(option);
                let default = self.emit_value(none);
                return Some(quote!(#option #converted.unwrap_or(#default)));
            }
            ExprKind::Bool(false) => quote!(is_some_and),
            ExprKind::Bool(true) => quote!(is_none_or),
            _ => return None,
        };
        // The closure must move nothing, because the option may still borrow those values.
        let test = self.with_later_reads(&[some], || self.emit_value(some));
        Some(self.emit_option_method(option, &method, shape, test))
    }

    /// Generates `option.method(|content| body)`, where `shape` binds the content. `body` has
    /// already been generated.
    pub fn emit_option_method(
        &self,
        option: &Expr,
        method: &TokenStream,
        shape: &Shape,
        body: TokenStream,
    ) -> TokenStream {
        let arm = Arm { shape, body, only: None, source: Source::Unknown };
        let (receiver, binding) =
            self.emit_scrutinee(option, std::slice::from_ref(&arm), Level::Postfix);
        let content = self.emit_content_pattern(shape, binding);
        let body = self.emit_arm_body(&arm, &option.ty, binding);
        let parts = self.subpatterns_with_types(shape, &option.ty).into_iter();
        let mut read = parts.flat_map(|(pat, ty)| self.read_locals_with_types(pat, ty));
        let has_copies =
            binding == Binding::Borrowed && read.any(|(id, _)| self.must_own_value(id));
        let body = if has_copies { quote!({ #body }) } else { body };
        quote!(#receiver.#method(|#content| #body))
    }

    /// Generates a match whose arms are all `true` or `false` as a test, such as `xs.is_empty()` or
    /// `matches!(…)`. Returns `None` for any other match, or if all arms agree.
    fn try_emit_shape_test(
        &self,
        value: &Expr,
        arms: &[(Shape, Expr)],
    ) -> Option<(TokenStream, Level)> {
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
            let list = self.emit_list_receiver(value);
            return Some(match shape {
                Shape::Nil => tight(quote!(#list.is_empty())),
                _ => (quote!(!#list.is_empty()), Level::Unary),
            });
        }
        if self.has_option_methods(value) {
            return Some(self.emit_option_test(value, matches!(shapes[..], [Shape::Inl(_)])));
        }
        let shapes =
            shapes.into_iter().map(|shape| self.emit_variant_pattern(shape, value, Binding::Owned));
        Some(self.emit_matches_macro(value, &quote!(#(#shapes)|*)))
    }

    /// Generates `matches!(value, pattern)` for a pattern without variables. A complex value is
    /// bound to a variable first.
    pub fn emit_matches_macro(&self, value: &Expr, pattern: &TokenStream) -> (TokenStream, Level) {
        let tokens = self.emit_typed_operand(value, Level::Block, true);
        if fits_macro_argument(value) {
            return tight(quote!(matches!(#tokens, #pattern)));
        }
        let tokens = if self.is_place(value) { self.emit_reference(value) } else { tokens };
        (quote!({ let matched = #tokens; matches!(matched, #pattern) }), Level::Block)
    }

    /// Generates a match statement on `value`, from arms whose bodies have already been generated.
    pub fn emit_case_of_blocks(
        &self,
        value: &Expr,
        arms: Vec<(&Shape, TokenStream)>,
    ) -> TokenStream {
        let arms: Vec<_> = arms
            .into_iter()
            .map(|(shape, body)| Arm { shape, body, only: None, source: Source::Unknown })
            .collect();
        self.emit_match_statement(value, &arms)
    }

    /// Generates a match statement on `value`, and calls `generate` for the statements of each arm.
    pub fn emit_case_statement(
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
        self.emit_match_statement(value, &Vec::from_iter(arms))
    }

    /// Generates a match that has no result. It becomes an `if` or `if let` when only one of
    /// several arms has a body.
    fn emit_match_statement(&self, value: &Expr, arms: &[Arm<'_>]) -> TokenStream {
        let busy: Vec<_> = arms.iter().filter(|arm| !arm.body.is_empty()).collect();
        match (&value.ty, &busy[..]) {
            (Ty::List(_), [only]) => self.emit_single_list_arm(value, only),
            (_, [only]) if arms.len() > 1 => self.emit_single_variant_arm(value, only),
            (Ty::List(_), _) => self.emit_list_match(value, arms),
            _ => self.emit_variant_match(value, arms),
        }
    }

    /// Generates a match on a list in which only `arm` has an effect, such as
    /// `if xs.is_empty() { … }` or `if let Some(x) = xs.first() { … }`.
    fn emit_single_list_arm(&self, value: &Expr, arm: &Arm<'_>) -> TokenStream {
        let list = self.emit_list_receiver(value);
        let body = &arm.body;
        if matches!(arm.shape, Shape::Nil) {
            return quote!(if #list.is_empty() { #body });
        }
        if !self.reads_shape(arm.shape) {
            return quote!(if !#list.is_empty() { #body });
        }
        let (pattern, method, body) = self.emit_cons_arm(arm, &value.ty);
        quote!(if let Some(#pattern) = #list.#method() { #body })
    }

    /// Generates a match on a sum or data type in which only `arm` has an effect, as an `if` or
    /// `if let`.
    fn emit_single_variant_arm(&self, value: &Expr, arm: &Arm<'_>) -> TokenStream {
        if self.has_option_methods(value) && !self.reads_shape(arm.shape) {
            let (test, _) = self.emit_option_test(value, matches!(arm.shape, Shape::Inl(_)));
            let body = &arm.body;
            return quote!(if #test { #body });
        }
        let (scrutinee, binding) =
            self.emit_scrutinee(value, std::slice::from_ref(arm), Level::Block);
        let pattern = self.emit_variant_pattern(arm.shape, value, binding);
        if !self.reads_shape(arm.shape) && fits_macro_argument(value) {
            let body = &arm.body;
            return quote!(if matches!(#scrutinee, #pattern) { #body });
        }
        let body = self.emit_arm_body(arm, &value.ty, binding);
        quote!(if let #pattern = #scrutinee { #body })
    }

    /// Generates a match on a list, given the arm for the empty list and then the arm for a
    /// non-empty list.
    fn emit_list_match(&self, value: &Expr, arms: &[Arm<'_>]) -> TokenStream {
        let [empty, full] = arms else { return TokenStream::new() };
        let list = self.emit_list_receiver(value);
        let nothing = &empty.body;
        if !self.reads_shape(full.shape) {
            let body = &full.body;
            return quote!(if #list.is_empty() { #nothing } else { #body });
        }
        let (pattern, method, body) = self.emit_cons_arm(full, &value.ty);
        quote! {
            match #list.#method() {
                None => { #nothing }
                Some(#pattern) => { #body }
            }
        }
    }

    /// Generates a `match` on a sum or data type. If there are more than two arms, equal arms are
    /// merged with `|`.
    fn emit_variant_match(&self, value: &Expr, arms: &[Arm<'_>]) -> TokenStream {
        let (scrutinee, binding) = self.emit_scrutinee(value, arms, Level::Block);
        let mut merged: Vec<(Vec<TokenStream>, &Arm<'_>)> = Vec::new();
        for arm in arms {
            let pattern = self.emit_variant_pattern(arm.shape, value, binding);
            match merged
                .iter_mut()
                .find(|(_, other)| arms.len() > 2 && self.can_merge_arms(arm, other))
            {
                Some((patterns, _)) => patterns.push(pattern),
                None => merged.push((vec![pattern], arm)),
            }
        }
        let arms = merged.iter().map(|(patterns, arm)| {
            let body = self.emit_arm_body(arm, &value.ty, binding);
            quote!(#(#patterns)|* => { #body })
        });
        quote!(match #scrutinee { #(#arms)* })
    }

    /// Returns whether two arms bind nothing and do the same, so that they can be merged.
    fn can_merge_arms(&self, one: &Arm<'_>, other: &Arm<'_>) -> bool {
        let facts = &self.context.facts;
        let is_same = match (one.source, other.source) {
            (Source::Expr(a), Source::Expr(b)) => {
                a.is_same(b) && facts.fault_sites(a) == facts.fault_sites(b)
            }
            (Source::Block(a), Source::Block(b)) => a == b,
            _ => one.body.is_empty() && other.body.is_empty(),
        };
        is_same && !self.reads_shape(one.shape) && !self.reads_shape(other.shape)
    }

    /// Generates the expression to match on, with precedence `level` or tighter, and returns how
    /// the patterns of `arms` bind its parts. If these parts are `Copy`, no reference is needed.
    fn emit_scrutinee(
        &self,
        value: &Expr,
        arms: &[Arm<'_>],
        level: Level,
    ) -> (TokenStream, Binding) {
        let mut binds_reference = false;
        for pat in arms.iter().flat_map(|arm| arm.shape.pats()) {
            visit::each_bound_local(pat, &mut |id| {
                binds_reference |= self.is_local_read(id) && self.borrows.is_reference(id)
            });
        }
        let copies = arms.iter().all(|arm| self.reads_only_copy_parts(arm, &value.ty));
        let lent = if copies { Binding::Copied } else { Binding::Borrowed };
        if let ExprKind::Primitive(Primitive::MapFind, args) = &value.kind
            && let [key, map] = &args[..]
            && self.is_option(value)
            && self.is_place(map)
        {
            let map = self.with_later_reads(&[key], || self.emit_operand(map, Level::Postfix));
            let key = self.emit_reference(key);
            return (quote!(#map.get(#key)), lent);
        }
        let is_consumed = !binds_reference && (!self.is_place(value) || self.is_last_read(value));
        if self.has_option_methods(value) {
            let is_owned = is_consumed || types::is_copy(&value.ty);
            let (conversion, binding) = match (self.is_option(value), is_owned) {
                (true, true) => {
                    return (self.emit_typed_operand(value, level, true), Binding::Owned);
                }
                (true, false) => (quote!(as_ref), lent),
                (false, true) => (quote!(into_option), Binding::Owned),
                (false, false) => (quote!(as_option), lent),
            };
            let option = self.emit_typed_operand(value, Level::Postfix, true);
            return (quote!(#option.#conversion()), binding);
        }
        if is_consumed {
            (self.emit_typed_value(value), Binding::Owned)
        } else if copies {
            (self.emit_without_clone(value), Binding::Owned)
        } else {
            (self.emit_reference(value), Binding::Borrowed)
        }
    }

    /// Returns whether all parts that `arm` reads are `Copy` and not boxed, so that its pattern can
    /// copy them.
    fn reads_only_copy_parts(&self, arm: &Arm<'_>, ty: &Ty) -> bool {
        let parts = self.subpatterns_with_types(arm.shape, ty).into_iter();
        let mut read = parts.flat_map(|(pat, ty)| self.read_locals_with_types(pat, ty));
        read.all(|(_, part)| types::is_copy(part) && !self.is_boxed(arm.shape, ty))
    }

    /// Generates the pattern for the first part of `shape` that is read, or `_` if no part is read.
    fn emit_content_pattern(&self, shape: &Shape, binding: Binding) -> TokenStream {
        let Some(pat) = shape.pats().into_iter().find(|it| self.is_pattern_read(it)) else {
            return quote!(_);
        };
        let pat = self.emit_pattern(pat);
        if binding == Binding::Copied { quote!(&#pat) } else { pat }
    }

    /// Generates the Rust pattern for `shape`, such as `Sum::Inl(a)`, `Some(a)` or an enum variant.
    fn emit_variant_pattern(&self, shape: &Shape, value: &Expr, binding: Binding) -> TokenStream {
        let content = self.emit_content_pattern(shape, binding);
        match shape {
            Shape::Inl(_) if self.has_option_methods(value) => quote!(Some(#content)),
            Shape::Inr(_) if self.has_option_methods(value) => quote!(None),
            Shape::Inl(_) => quote!(Sum::Inl(#content)),
            Shape::Data(name, _) => match self.context.emit_variant_path(&value.ty, name) {
                (variant, None) => variant,
                (variant, Some(true)) if self.reads_shape(shape) => quote!(#variant(boxed)),
                (variant, Some(_)) => quote!(#variant(#content)),
            },
            _ => quote!(Sum::Inr(#content)),
        }
    }

    /// Returns whether the payload of `shape` is in a `Box`, which a Rust pattern cannot look into.
    fn is_boxed(&self, shape: &Shape, ty: &Ty) -> bool {
        match shape {
            Shape::Data(name, _) => self.context.emit_variant_path(ty, name).1 == Some(true),
            _ => false,
        }
    }

    /// Generates the body of an arm whose pattern binds by value. A boxed payload is unpacked
    /// first, with `let … = *boxed;`.
    fn emit_owned_arm_body(&self, arm: &Arm<'_>, ty: &Ty) -> TokenStream {
        let body = &arm.body;
        if !self.reads_shape(arm.shape) || !self.is_boxed(arm.shape, ty) {
            return body.clone();
        }
        if arm.only.is_some_and(|id| arm.shape.pats() == [&Pat::Local(id)]) {
            return quote!(*boxed);
        }
        let pats = arm.shape.pats().into_iter().map(|pat| self.emit_pattern(pat));
        quote!(let #(#pats)* = *boxed; #body)
    }

    /// Generates the arm for a non-empty list. Returns the pattern, the method whose result it
    /// matches (`first` or `split_first`), and the body.
    fn emit_cons_arm(&self, arm: &Arm<'_>, ty: &Ty) -> (TokenStream, TokenStream, TokenStream) {
        let Shape::Cons(head, tail) = arm.shape else { panic!("a list has two shapes") };
        if self.is_pattern_read(tail) {
            let [head, tail] = [head, tail].map(|pat| self.emit_pattern(pat));
            return (
                quote!((#head, #tail)),
                quote!(split_first),
                self.emit_borrowed_arm_body(arm, ty),
            );
        }
        let binding =
            if self.reads_only_copy_parts(arm, ty) { Binding::Copied } else { Binding::Borrowed };
        (
            self.emit_content_pattern(arm.shape, binding),
            quote!(first),
            self.emit_arm_body(arm, ty, binding),
        )
    }

    /// Generates the body of `arm`, preceded by the code that copies or unboxes its locals as
    /// `binding` requires.
    fn emit_arm_body(&self, arm: &Arm<'_>, ty: &Ty, binding: Binding) -> TokenStream {
        if binding == Binding::Borrowed {
            self.emit_borrowed_arm_body(arm, ty)
        } else {
            self.emit_owned_arm_body(arm, ty)
        }
    }

    /// Generates the body of an arm whose pattern binds by reference, preceded by copies of the
    /// parts that it reads. Lists that the body only destructures are not copied.
    fn emit_borrowed_arm_body(&self, arm: &Arm<'_>, ty: &Ty) -> TokenStream {
        let mut copies = Vec::new();
        if self.reads_shape(arm.shape) && self.is_boxed(arm.shape, ty) {
            let pats = arm.shape.pats().into_iter().map(|pat| self.emit_pattern(pat));
            copies.push(quote!(let #(#pats)* = &**boxed;));
        }
        for (index, (pat, ty)) in self.subpatterns_with_types(arm.shape, ty).into_iter().enumerate()
        {
            let is_rest = matches!(arm.shape, Shape::Cons(..)) && index == 1;
            for (id, ty) in self.read_locals_with_types(pat, ty) {
                let name = self.local_name(id);
                let copy = match is_rest {
                    true => quote!(#name.to_vec()),
                    false if types::is_copy(ty) => quote!(*#name),
                    false => quote!(#name.clone()),
                };
                if !self.must_own_value(id) {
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

    /// Returns whether the code generated so far reads any local that `shape` binds.
    fn reads_shape(&self, shape: &Shape) -> bool {
        shape.pats().into_iter().any(|pat| self.is_pattern_read(pat))
    }

    /// Generates `let x = x.clone();` or `let x = *x;` for each local of `pat` that is read. `pat`
    /// must bind by reference.
    pub fn emit_binding_copies(&self, pat: &Pat, ty: &Ty) -> TokenStream {
        let copies = self.read_locals_with_types(pat, ty).into_iter().map(|(id, ty)| {
            let name = self.local_name(id);
            if types::is_copy(ty) {
                quote!(let #name = *#name;)
            } else {
                quote!(let #name = #name.clone();)
            }
        });
        quote!(#(#copies)*)
    }

    /// Returns the locals of `pat` that the code generated so far reads, with their types.
    fn read_locals_with_types<'t>(&self, pat: &Pat, ty: &'t Ty) -> Vec<(LocalId, &'t Ty)> {
        match pat {
            Pat::Local(id) if self.is_local_read(*id) => vec![(*id, ty)],
            Pat::Local(_) | Pat::Wild => Vec::new(),
            Pat::Tuple(pats) => {
                let parts = pats.iter().zip(types::bindable_parts(ty));
                parts.flat_map(|(pat, ty)| self.read_locals_with_types(pat, ty)).collect()
            }
        }
    }

    /// Returns the patterns in `shape`, each with the type that it matches.
    fn subpatterns_with_types<'e>(
        &'e self,
        shape: &'e Shape,
        ty: &'e Ty,
    ) -> Vec<(&'e Pat, &'e Ty)> {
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
