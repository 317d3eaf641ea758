//! Generates applications of the library functions that engines implement.

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Pat, Primitive, Ty};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::exprs::{Level, tight};
use super::iterators::copies;
use super::scope::Scope;
use super::types;

impl Scope<'_> {
    /// The application of a library function.
    pub fn library(
        &self,
        primitive: Primitive,
        args: &[Expr],
        expr: &Expr,
    ) -> (TokenStream, Level) {
        match (primitive, args) {
            (Primitive::Length, [of]) if let Some(count) = self.counted(of) => count,
            (Primitive::Length | Primitive::MapSize, [of]) => {
                let of = self.size(of);
                (quote!(#of as i64), Level::Compare)
            }
            (Primitive::Nth, [index, list]) => {
                self.context.used.copies.record_value(expr);
                let index = self.value(index);
                let list = self.elements_of(list);
                tight(quote!(list::nth(#index, #list)))
            }
            (Primitive::FromUpto, _) => self.collected(expr),
            (Primitive::MapEmpty, _) if self.context.is_set(&expr.ty) => {
                let element = expr.ty.parts().first().map(|ty| self.ty(ty));
                tight(quote!(Set::<#element>::new()))
            }
            (Primitive::Identical, [a, b]) => self.identical(a, b),
            (Primitive::MapEmpty, _) => {
                let types = expr.ty.parts().into_iter().map(|ty| self.ty(ty));
                tight(quote!(Map::<#(#types),*>::new()))
            }
            (Primitive::MapFind, [key, map]) if self.is_option(expr) => {
                let map = self.before(&[key], || self.typed(map, Level::Postfix, true));
                let key = self.looked_at(key);
                let copy = copies(&expr.ty);
                self.context.used.copies.record_value(expr);
                tight(quote!(#map.get(#key) #copy))
            }
            (Primitive::MapFind, [key, map]) => {
                let key = self.looked_at(key);
                let map = self.looked_at(map);
                self.context.used.copies.record_value(expr);
                tight(quote!(map::find(#key, #map)))
            }
            (Primitive::MapPut, [element, unit, set])
                if self.context.is_set(&set.ty)
                    && unit.is_literal()
                    && !self.may_fault(element) =>
            {
                tight(self.with(set, element))
            }
            (Primitive::MapPut, [key, value, map]) => {
                let key = self.value(key);
                let value = self.value(value);
                let map = self.value(map);
                tight(quote!(map::put(#key, #value, #map)))
            }
            (Primitive::MapRemove, [key, map]) => {
                let key = self.looked_at(key);
                let map = self.value(map);
                tight(quote!(map::remove(#key, #map)))
            }
            (Primitive::MapEntries, [map]) => {
                self.context.used.copies.record_elements(map);
                tight(self.entries(map, &expr.ty))
            }
            (Primitive::SameLists | Primitive::SameBags, [decider, a, b]) => {
                let decider = applied_parameter(decider, expr.span).unwrap_or(decider);
                let decider = self.looked_at(decider);
                let a = self.elements_of(a);
                let b = self.elements_of(b);
                let site = self.context.site(expr.span);
                let module = match primitive {
                    Primitive::SameLists => quote!(list::same_lists),
                    _ => quote!(list::same_bags),
                };
                tight(quote!(#module(#decider, #a, #b, #site)?))
            }
            (Primitive::Sign, [signer, content]) => {
                let signer = self.value(signer);
                let content = self.value(content);
                let signed = self.context.cryptographic_type("Signed");
                tight(quote!(#signed::new(#signer, #content)))
            }
            (Primitive::Signer, [signed]) => {
                let signed = self.typed(signed, Level::Postfix, true);
                (quote!(*#signed.signer()), Level::Unary)
            }
            (Primitive::Digest, [of]) => {
                let of = self.looked_at(of);
                let digest = self.context.cryptographic_type("Digest");
                tight(quote!(#digest::of(#of)))
            }
            _ => panic!("verified IR applies a function of the library to its arguments"),
        }
    }

    /// A set with a further element.
    fn with(&self, set: &Expr, element: &Expr) -> TokenStream {
        if let ExprKind::Primitive(Primitive::MapEmpty, _) = set.kind {
            let element = self.told(element);
            return quote!(Set::of([#element]));
        }
        let set = self.before(&[element], || self.consumed(set));
        let element = self.value(element);
        quote!(#set.with(#element))
    }

    /// The number of elements that pass a test which may fault.
    fn counted(&self, of: &Expr) -> Option<(TokenStream, Level)> {
        let ExprKind::Each(pat, list, body) = &of.bare().kind else { return None };
        let ExprKind::If(test, yes, no) = &body.bare().kind else { return None };
        let ([only], []) = (self.item(yes, None)?, self.item(no, None)?) else { return None };
        (only.is_path() && self.may_fault(test)).then(|| {
            let test = self.value(test);
            let (pat, list) = self.through(pat, list);
            let counting = quote!(for #pat in #list { if #test { matching += 1; } });
            (quote!({ let mut matching: i64 = 0; #counting matching }), Level::Block)
        })
    }

    /// Whether two values have the same structure.
    fn identical(&self, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        // A type parameter may be `Value`, whose `==` depends on the order of bags.
        let mut is_open =
            |ty: &Ty| matches!(ty, Ty::Named(name) if self.context.data(name).is_none());
        if self.context.system.any_type(&a.ty, &mut is_open) {
            let a = self.typed(a, Level::Postfix, true);
            let b = self.typed(b, Level::Postfix, true);
            return (quote!(#a.to_value().equals(&#b.to_value()) == Some(true)), Level::Compare);
        }
        let a = self.typed(a, Level::Unary, true);
        let b = self.at(b, Level::Unary);
        (quote!(#a == #b), Level::Compare)
    }

    /// The entries of a map, as a list of type `ty`.
    fn entries(&self, map: &Expr, ty: &Ty) -> TokenStream {
        let flat = ty.element().filter(|entry| types::is_flat_entry(entry));
        let Some([key, parts @ ..]) = flat.map(types::components) else {
            let map = self.looked_at(map);
            return quote!(map::entries(#map));
        };
        let map = self.typed(map, Level::Postfix, true);
        let copy = |name: &Ident, ty: &Ty| match types::is_copy(ty) {
            true => quote!(*#name),
            false => quote!(#name.clone()),
        };
        let names: Vec<_> = (1..=parts.len()).map(|index| format_ident!("part{index}")).collect();
        let key = copy(&format_ident!("key"), key);
        let values = names.iter().zip(parts).map(|(name, ty)| copy(name, ty));
        let flat = quote!(|(key, (#(#names),*))| (#key, #(#values),*));
        quote!(#map.iter().map(#flat).collect::<Vec<_>>())
    }
}

/// The parameter `d` of a decider `\x. \y. d x y`, if both applications have the span `place`.
/// Faults then have the same source location whether the code uses `d` or the decider.
fn applied_parameter(decider: &Expr, place: Span) -> Option<&Expr> {
    let ExprKind::Lambda(Pat::Local(x), inner) = &decider.kind else { return None };
    let ExprKind::Lambda(Pat::Local(y), body) = &inner.kind else { return None };
    let ExprKind::Call(first, b) = &body.kind else { return None };
    let ExprKind::Call(parameter, a) = &first.kind else { return None };
    let is_plain = matches!(parameter.kind, ExprKind::Param(_))
        && a.kind == ExprKind::Local(*x)
        && b.kind == ExprKind::Local(*y);
    (is_plain && body.span == place && first.span == place).then_some(parameter)
}
