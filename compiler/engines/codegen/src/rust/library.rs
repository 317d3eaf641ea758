//! Generates applications of the library functions that engines implement.

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Pat, Primitive, Ty, visit};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::exprs::{Level, tight};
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
                let of = self.list(of.bare());
                (quote!(#of.len() as i64), Level::Compare)
            }
            (Primitive::Nth, [index, list]) => {
                let index = self.value(index);
                let list = self.elements_of(list);
                tight(quote!(list::nth(#index, #list)))
            }
            (Primitive::FromUpto, [from, to]) => {
                let from = self.typed(from, Level::Unary, true);
                let to = self.at(to, Level::Unary);
                tight(quote!((#from..#to).collect::<Vec<i64>>()))
            }
            (Primitive::Identical, [a, b]) => self.identical(a, b),
            (Primitive::MapEmpty, _) => {
                let types = expr.ty.parts().into_iter().map(|ty| self.ty(ty));
                tight(quote!(Map::<#(#types),*>::new()))
            }
            (Primitive::MapFind, [key, map]) if self.is_option(expr) => {
                let map = self.before(&[key], || self.typed(map, Level::Postfix, true));
                let key = self.looked_at(key);
                let copy = if types::is_copy(&expr.ty) { quote!(copied) } else { quote!(cloned) };
                tight(quote!(#map.get(#key).#copy()))
            }
            (Primitive::MapFind, [key, map]) => {
                let key = self.looked_at(key);
                let map = self.looked_at(map);
                tight(quote!(map::find(#key, #map)))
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
            (Primitive::MapEntries, [map]) => tight(self.entries(map, &expr.ty)),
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
                tight(quote!(Signed::new(#signer, #content)))
            }
            (Primitive::Signer, [signed]) => {
                let signed = self.typed(signed, Level::Postfix, true);
                (quote!(*#signed.signer()), Level::Unary)
            }
            (Primitive::Digest, [of]) => {
                let of = self.looked_at(of);
                tight(quote!(Digest::of(#of)))
            }
            _ => panic!("verified IR applies a function of the library to its arguments"),
        }
    }

    /// The number of elements that equal a value according to a decider:
    /// `length (filter (\x. eqof d x y) xs)`.
    fn counted(&self, of: &Expr) -> Option<(TokenStream, Level)> {
        let ExprKind::Each(Pat::Local(id), source, body) = &of.bare().kind else { return None };
        let ExprKind::If(test, yes, no) = &body.bare().kind else { return None };
        let count = |part: &Expr| match &part.bare().kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => Some(parts.len()),
            _ => None,
        };
        let ExprKind::Call(first, b) = &test.kind else { return None };
        let ExprKind::Call(decider, a) = &first.kind else { return None };
        let is = |part: &Expr| part.kind == ExprKind::Local(*id);
        let reads = |part: &Expr| visit::any(part, &|kind| *kind == ExprKind::Local(*id));
        let source = source.bare();
        let other = if is(a) { b } else { a };
        if (count(yes), count(no)) != (Some(1), Some(0))
            || !matches!(decider.kind, ExprKind::Param(_))
            || !self.is_place(source)
            || is(a) == is(b)
            || reads(other)
            || self.may_fault(other)
            || self.may_fault(yes)
            || a.ty != b.ty
        {
            return None;
        }
        let name = self.local(*id);
        let site = self.context.site(test.span);
        let decider = self.at(decider, Level::Postfix);
        let other = self.looked_at(other);
        let (a, b) = if is(a) { (quote!(#name), other) } else { (other, quote!(#name)) };
        let source = self.elements_of(source);
        let test = quote!(#decider.decide(#a, #b, #site));
        Some(tight(quote!(list::count(#source, |#name| #test)?)))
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
