//! The code for places, and the methods that reach the payloads of data types.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::{Projection, Selector};
use evc_ir::{Expr, ExprKind, Ty, Unary};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::exprs::Level;
use super::names::Set;
use super::scope::Scope;
use super::{Context, facts};

/// A place expression, or a reference to a place.
pub struct Lvalue {
    /// The code, which can stand before a method.
    pub code: TokenStream,
    pub is_reference: bool,
}

impl Lvalue {
    /// The left side of an assignment.
    pub fn assigned(&self) -> TokenStream {
        let code = &self.code;
        if self.is_reference { quote!(*#code) } else { quote!(#code) }
    }

    /// A mutable reference.
    pub fn borrowed(&self) -> TokenStream {
        let code = &self.code;
        if self.is_reference { quote!(#code) } else { quote!(&mut #code) }
    }

    /// Returns the vector in this place, which has a list or a bag of the type `ty`.
    pub fn vector(self, ty: &Ty) -> Self {
        let Ty::Bag(_) = ty else { return self };
        let bag = self.code;
        Self { code: quote!(#bag.as_mut_vec()), is_reference: true }
    }

    /// A direct part of this place of a type. An entry needs a reference to its key.
    pub fn part(
        self,
        context: &Context<'_>,
        ty: &Ty,
        selector: Selector,
        key: Option<TokenStream>,
    ) -> Self {
        let whole = self.code;
        match selector {
            Selector::Field(at) => {
                let field = context.member(ty, at);
                Self { code: quote!(#whole.#field), is_reference: false }
            }
            Selector::Payload(number) => {
                let [_, getter] = context.getters(ty, number);
                Self { code: quote!(#whole.#getter()), is_reference: true }
            }
            Selector::Entry => Self { code: quote!(#whole[#key]), is_reference: false },
        }
    }
}

impl Scope<'_> {
    /// A place that changes.
    pub fn lvalue(&self, place: &Expr) -> Lvalue {
        let Some(Projection { whole, selector, key }) = Projection::of(place) else {
            let code = self.at(place, Level::Postfix);
            return Lvalue { code, is_reference: self.is_reference(place) };
        };
        if self.own_struct(whole).is_some() {
            return Lvalue { code: self.at(place, Level::Postfix), is_reference: false };
        }
        self.lvalue(whole).part(self.context, &whole.ty, selector, key.map(|it| self.looked_at(it)))
    }

    /// A shared reference to a payload, or the place expression of an entry.
    pub fn partial(&self, place: &Expr) -> TokenStream {
        let Projection { whole, selector, key } = Projection::of(place).expect("it is a place");
        let code = self.at(whole, Level::Postfix);
        if let Selector::Payload(number) = selector {
            let [getter, _] = self.context.getters(&whole.ty, number);
            return quote!(#code.#getter());
        }
        let key = key.map(|key| self.looked_at(key));
        quote!(#code[#key])
    }
}

impl Context<'_> {
    /// Whether some place is the entry of a map.
    pub(super) fn has_entry_places(&self) -> bool {
        let mut found = false;
        facts::each_expr(self.system, &mut |part| {
            found |= Projection::of(part).is_some_and(|it| it.selector == Selector::Entry);
        });
        found
    }

    /// The methods that give a shared and a mutable reference to a payload.
    fn getters(&self, ty: &Ty, number: u32) -> [Ident; 2] {
        let suffixes = ["", "_mut"];
        let Ty::Named(name) = ty else {
            let side = if number == 0 { "outl" } else { "outr" };
            return suffixes.map(|suffix| format_ident!("{side}{suffix}"));
        };
        let mut taken = Set::default();
        let all = self.system.constructors(name).iter().map(|(constructor, _)| {
            suffixes.map(|suffix| taken.snake(&format!("get_{constructor}{suffix}")))
        });
        Vec::from_iter(all).swap_remove(number as usize)
    }

    /// These methods for the payloads of data types that are places.
    pub(super) fn payload_getters(&self) -> TokenStream {
        let mut payloads = BTreeMap::<&Ty, BTreeSet<u32>>::new();
        facts::each_expr(self.system, &mut |part| {
            if let ExprKind::Unary(Unary::Payload(number), whole) = &part.kind
                && let Ty::Named(_) = whole.ty
            {
                payloads.entry(&whole.ty).or_default().insert(*number);
            }
        });
        let blocks = payloads.into_iter().map(|(ty, numbers)| {
            let methods = numbers.into_iter().map(|number| self.getters_of_payload(ty, number));
            let bounds = self.generics_of([ty]).bounded();
            let ty = self.ty(ty);
            quote! {
                /// The payloads that change in place. Each caller knows the constructor.
                impl #bounds #ty { #(#methods)* }
            }
        });
        blocks.collect()
    }

    fn getters_of_payload(&self, ty: &Ty, number: u32) -> TokenStream {
        let Ty::Named(name) = ty else { panic!("the runtime has those of disjoint unions") };
        let all = self.system.constructors(name);
        let (constructor, payload) = all.get(number as usize).expect("its type declares it");
        let (variant, _) = self.variant(ty, constructor);
        let otherwise = (all.len() > 1).then(|| quote!(else { unreachable!() }));
        let body = quote!(let #variant(it) = self #otherwise; it);
        let [shared, mutable] = self.getters(ty, number);
        let payload = self.ty(payload);
        quote! {
            #[inline(always)]
            fn #shared(&self) -> &#payload { #body }

            #[inline(always)]
            fn #mutable(&mut self) -> &mut #payload { #body }
        }
    }
}
