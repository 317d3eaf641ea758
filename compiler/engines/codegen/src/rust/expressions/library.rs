//! Generates calls of primitives: the library functions that each engine implements natively.

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Pat, Primitive, Ty};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::iterators::emit_copy_adapter;
use super::scope::Scope;
use super::{Level, tight};
use crate::rust::types;

impl Scope<'_> {
    /// Generates `expr`, which calls the built-in library function `primitive` with `args`.
    pub fn emit_primitive_call(
        &self,
        primitive: Primitive,
        args: &[Expr],
        expr: &Expr,
    ) -> (TokenStream, Level) {
        match (primitive, args) {
            (Primitive::Length, [of]) if let Some(count) = self.try_emit_counting_loop(of) => count,
            (Primitive::Length | Primitive::MapSize, [of]) => {
                let of = self.emit_length(of);
                (quote!(#of as i64), Level::Compare)
            }
            (Primitive::Nth, [index, list]) => {
                self.context.used.copies.record_value(expr);
                let index = self.emit_value(index);
                let list = self.emit_list_reference(list);
                tight(quote!(list::nth(#index, #list)))
            }
            (Primitive::FromUpto, _) => self.emit_collect(expr),
            (Primitive::MapEmpty, _) if self.context.is_set(&expr.ty) => {
                let element = expr.ty.parts().first().map(|ty| self.emit_type(ty));
                tight(quote!(Set::<#element>::new()))
            }
            (Primitive::Identical, [a, b]) => self.emit_structural_equality(a, b),
            (Primitive::MapEmpty, _) => {
                let types = expr.ty.parts().into_iter().map(|ty| self.emit_type(ty));
                tight(quote!(Map::<#(#types),*>::new()))
            }
            (Primitive::MapFind, [key, map]) if self.is_option(expr) => {
                let map = self.with_later_reads(&[key], || {
                    self.emit_typed_operand(map, Level::Postfix, true)
                });
                let key = self.emit_reference(key);
                let copy = emit_copy_adapter(&expr.ty);
                self.context.used.copies.record_value(expr);
                tight(quote!(#map.get(#key) #copy))
            }
            (Primitive::MapFind, [key, map]) => {
                let key = self.emit_reference(key);
                let map = self.emit_reference(map);
                self.context.used.copies.record_value(expr);
                tight(quote!(map::find(#key, #map)))
            }
            (Primitive::MapPut, [element, unit, set])
                if self.context.is_set(&set.ty)
                    && unit.is_literal()
                    && !self.may_fault(element) =>
            {
                tight(self.emit_set_with_element(set, element))
            }
            (Primitive::MapPut, [key, value, map]) => {
                let key = self.emit_value(key);
                let value = self.emit_value(value);
                let map = self.emit_value(map);
                tight(quote!(map::put(#key, #value, #map)))
            }
            (Primitive::MapRemove, [key, map]) => {
                let key = self.emit_reference(key);
                let map = self.emit_value(map);
                tight(quote!(map::remove(#key, #map)))
            }
            (Primitive::MapEntries, [map]) => {
                self.context.used.copies.record_elements(map);
                tight(self.emit_map_entries(map, &expr.ty))
            }
            (Primitive::SameLists | Primitive::SameBags, [decider, a, b]) => {
                let decider = eta_reduce_decider(decider, expr.span).unwrap_or(decider);
                let decider = self.emit_reference(decider);
                let a = self.emit_list_reference(a);
                let b = self.emit_list_reference(b);
                let site = self.context.emit_site(expr.span);
                let module = match primitive {
                    Primitive::SameLists => quote!(list::same_lists),
                    _ => quote!(list::same_bags),
                };
                tight(quote!(#module(#decider, #a, #b, #site)?))
            }
            (Primitive::Sign, [signer, content]) => {
                let signer = self.emit_value(signer);
                let content = self.emit_value(content);
                tight(quote!(Signed::new(#signer, #content)))
            }
            (Primitive::Signer, [signed]) => {
                let signed = self.emit_typed_operand(signed, Level::Postfix, true);
                (quote!(*#signed.signer()), Level::Unary)
            }
            (Primitive::Digest, [of]) => {
                let of = self.emit_reference(of);
                tight(quote!(Digest::of(#of)))
            }
            _ => panic!("verified IR applies a function of the library to its arguments"),
        }
    }

    /// Generates `set.with(element)`, or `Set::of([element])` if `set` is the empty set.
    fn emit_set_with_element(&self, set: &Expr, element: &Expr) -> TokenStream {
        if let ExprKind::Primitive(Primitive::MapEmpty, _) = set.kind {
            let element = self.emit_typed_value(element);
            return quote!(Set::of([#element]));
        }
        let set = self.with_later_reads(&[element], || self.emit_owned_receiver(set));
        let element = self.emit_value(element);
        quote!(#set.with(#element))
    }

    /// Generates the length of the filtered list `of` as a counting loop, if the filter's test may
    /// fail at run time. Returns `None` otherwise.
    fn try_emit_counting_loop(&self, of: &Expr) -> Option<(TokenStream, Level)> {
        let ExprKind::Each(pat, list, body) = &of.without_conversions().kind else { return None };
        let ExprKind::If(test, yes, no) = &body.without_conversions().kind else { return None };
        let ([only], []) = (self.added_item(yes, None)?, self.added_item(no, None)?) else {
            return None;
        };
        (only.is_path() && self.may_fault(test)).then(|| {
            let test = self.emit_value(test);
            let (pat, list) = self.emit_loop_header(pat, list);
            let counting = quote!(for #pat in #list { if #test { matching += 1; } });
            (quote!({ let mut matching: i64 = 0; #counting matching }), Level::Block)
        })
    }

    /// Generates a test of whether `a` and `b` are structurally equal.
    fn emit_structural_equality(&self, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        // A type parameter may be `Value`, whose `==` depends on the order of bags.
        let mut is_open =
            |ty: &Ty| matches!(ty, Ty::Named(name) if self.context.enum_names(name).is_none());
        if self.context.system.any_nested_type(&a.ty, &mut is_open) {
            let a = self.emit_typed_operand(a, Level::Postfix, true);
            let b = self.emit_typed_operand(b, Level::Postfix, true);
            return (quote!(#a.to_value().equals(&#b.to_value()) == Some(true)), Level::Compare);
        }
        let a = self.emit_typed_operand(a, Level::Unary, true);
        let b = self.emit_operand(b, Level::Unary);
        (quote!(#a == #b), Level::Compare)
    }

    /// Generates the entries of `map` as a list of type `ty`, and flattens tuple values if that
    /// type requires it.
    fn emit_map_entries(&self, map: &Expr, ty: &Ty) -> TokenStream {
        let flat = ty.element_type().filter(|entry| types::is_flat_entry(entry));
        let Some([key, parts @ ..]) = flat.map(types::components) else {
            let map = self.emit_reference(map);
            return quote!(map::entries(#map));
        };
        let map = self.emit_typed_operand(map, Level::Postfix, true);
        let copy = |name: &Ident, ty: &Ty| {
            if types::is_copy(ty) { quote!(*#name) } else { quote!(#name.clone()) }
        };
        let names: Vec<_> = (1..=parts.len()).map(|index| format_ident!("part{index}")).collect();
        let key = copy(&format_ident!("key"), key);
        let values = names.iter().zip(parts).map(|(name, ty)| copy(name, ty));
        let flat = quote!(|(key, (#(#names),*))| (#key, #(#values),*));
        quote!(#map.iter().map(#flat).collect::<Vec<_>>())
    }
}

/// If `decider` is `\x. \y. d x y` for a parameter `d`, and both calls have the span `place`,
/// returns `d`. Run-time errors then have the same source location whether the code uses `d` or
/// `decider`.
fn eta_reduce_decider(decider: &Expr, place: Span) -> Option<&Expr> {
    let ExprKind::Lambda(Pat::Local(x), inner) = &decider.kind else { return None };
    let ExprKind::Lambda(Pat::Local(y), body) = &inner.kind else { return None };
    let ExprKind::Call(first, b) = &body.kind else { return None };
    let ExprKind::Call(parameter, a) = &first.kind else { return None };
    let is_plain = matches!(parameter.kind, ExprKind::Param(_))
        && a.kind == ExprKind::Local(*x)
        && b.kind == ExprKind::Local(*y);
    (is_plain && body.span == place && first.span == place).then_some(parameter)
}
